// Pieces of several views.
import { html, render } from "./lib/lit-html.js";
import { call } from "./api.js";
import { changed, report, state, swarm, update } from "./state.js";

const now = () => (state.past ? Date.parse(state.past.time) : Date.now());

export function ago(time) {
  const seconds = Math.max(0, (now() - new Date(time)) / 1000);
  const [size, unit] = [
    [86400, "d"],
    [3600, "h"],
    [60, "min"],
  ].find(([size]) => seconds >= size) ?? [1, "s"];
  return `${Math.floor(seconds / size)} ${unit} ago`;
}

/** Failures older than a quarter of an hour look old. */
export const freshness = (time) => (now() - time < 900_000 ? "bad" : "dim");

export const clock = (time) => new Date(time).toLocaleString("sv");

/** A list of rows of one height, of which only the visible ones exist. */
export function list(id, items, height, row, empty = "Nothing here.") {
  const count = Math.ceil(innerHeight / height) + 10;
  const scrolled = Math.floor((document.getElementById(id)?.scrollTop ?? 0) / height);
  const first = Math.max(0, Math.min(scrolled - 5, items.length - count));
  return html`<div
    id=${id}
    class="list"
    tabindex="0"
    style="--height: ${height}px"
    @scroll=${changed}
  >
    <div style="height: ${items.length * height}px; padding-top: ${first * height}px">
      ${items.length ? items.slice(first, first + count).map(row) : html`<p class="bar dim">${empty}</p>`}
    </div>
  </div>`;
}

/** Returns the item that is some rows from the current one, and scrolls to it. */
export function step(id, items, isCurrent, by) {
  const at = Math.min(items.length - 1, Math.max(0, items.findIndex(isCurrent) + by));
  const element = document.getElementById(id);
  element?.scrollTo(0, (at * element.scrollHeight) / items.length - element.clientHeight / 2);
  return items[at];
}

export const search = (what) =>
  html`<input
    class="grow"
    type="search"
    aria-label="Search"
    placeholder="Search ${what}  ( / )"
    .value=${state.search}
    @input=${(event) => update({ search: event.target.value })}
  />`;

export const chooser = (view) =>
  html`<select
    aria-label="Service"
    @change=${(event) => (location.hash = `${view}/${event.target.value}`)}
  >
    <option value="">Service…</option>
    ${swarm()
      .services.map((each) => each.name)
      .sort()
      .map((name) => html`<option .selected=${name === state.chosen}>${name}</option>`)}
  </select>`;

const text = (value) => JSON.stringify(value, null, JSON.stringify(value)?.length > 60 ? 2 : 0);

export const differences = (changes) =>
  changes.map(
    ({ path, from, to }) =>
      html`<p>
        <span class="dim">${path}</span><br /><del class="bad">${text(from)}</del>
        <ins class="good">${text(to)}</ins>
      </p>`,
  );

const servicePlan = (plan) =>
  html`${differences(plan.changes)}
    <h3>${plan.moves.length} steps, in at least ${plan.seconds} s</h3>
    ${plan.tasks
      .filter((task) => task.error)
      .slice(0, 5)
      .map((task) => html`<p class="bad">slot ${task.slot} will wait: ${task.error}</p>`)}
    ${plan.moves.slice(0, 20).map((move) => html`<div>${move.action} slot ${move.slot} on ${move.name}</div>`)}`;

/** Shows the dry run of a request, and sends it when the user agrees. */
export async function propose(title, path, json, describe = servicePlan) {
  const plan = await call(`${path}&dryRun=true`, { json });
  const dialog = document.querySelector("dialog");
  const apply = () => call(path, { json }).then(() => update({ error: "" }), report);
  render(
    html`<h2>${title}</h2>
      ${describe(plan)}
      <form method="dialog" class="bar">
        <button autofocus>Cancel</button
        ><button id="apply" class="warn" @click=${apply}>Do it</button>
      </form>`,
    dialog,
  );
  dialog.showModal();
}
