// All events with their causes. Its slider takes the other views into the past too.
import { html } from "./lib/lit-html.js";
import { clock, list, search, step } from "./parts.js";
import { changed, events, matches, resource, state, swarm, travel } from "./state.js";

const PAGE = 500;
const FILTERS = {
  All: () => true,
  "By people": (event) => !/^(node|system):/.test(event.principal),
  Failures: (event) => isBad(event),
  Services: (event) => event.kind === "service",
  Nodes: (event) => event.kind === "node",
  Access: (event) => ["access", "exec", "refusal"].includes(event.kind),
};

let filter = "All";
let depth = PAGE;
let loaded = []; // without gaps, the newest first
let selected = null;

const isBad = ({ kind, told }) =>
  kind === "refusal" || /-> (failed|rejected|down|\w*paused)/.test(told.what);
const shown = () =>
  loaded.filter((event) => FILTERS[filter](event) && matches(...Object.values(event.told)));

/** Loads only what is missing at both ends. */
const load = resource(async () => {
  const last = swarm().index;
  const floor = Math.max(0, last - depth);
  let all = loaded.filter((event) => event.index <= last && event.index > floor);
  if (last - all[0]?.index > PAGE) all = [];
  if (all[0]?.index < last) all = (await events(all[0].index, last)).concat(all);
  for (let end = last - all.length; end > floor; end -= PAGE)
    all = all.concat(await events(Math.max(floor, end - PAGE), end));
  loaded = all;
});

const causes = resource(async (event) => {
  const chain = [event];
  while (chain.length < 20) {
    const index = Number(/^event:(\d+)/.exec(chain.at(-1).cause)?.[1]);
    if (!index) break;
    chain.push(loaded.find((each) => each.index === index) ?? (await events(index - 1, index))[0]);
  }
  return chain;
});

function select(event) {
  selected = event;
  changed();
}

export const move = (by) =>
  select(step("events", shown(), (each) => each.index === selected?.index, by));

export function view() {
  const { error } = load("events", `${swarm().index} ${depth}`);
  const last = state.live.index;
  const drag = ({ target }) => travel(target.valueAsNumber < last ? target.valueAsNumber : null);
  const deepen = () => {
    depth *= 4;
    changed();
  };
  const choose = ({ target }) => {
    filter = target.value;
    changed();
  };
  return html`<section>
      <div class="bar">
        <input
          class="grow"
          type="range"
          aria-label="Moment"
          min="2"
          max=${last}
          .value=${swarm().index}
          @input=${drag}
        />
        <span class="dim"
          >${swarm().services.filter((each) => each.well).length} of ${swarm().services.length}
          services well</span
        >
      </div>
      <div class="bar">
        ${search(`${loaded.length} events`)}<select aria-label="Filter" @change=${choose}>
          ${Object.keys(FILTERS).map((name) => html`<option .selected=${name === filter}>${name}</option>`)}
        </select>
        <button ?disabled=${depth >= swarm().index} @click=${deepen}>Load older</button>
      </div>
      ${list("events", shown(), 48, row, error)}
    </section>
    ${selected && details(selected)}`;
}

const row = (event) =>
  html`<div
    class="row"
    aria-current=${event.index === selected?.index}
    @click=${() => select(event)}
  >
    <div class="line">
      <b class="grow">${event.told.subject}</b><span>${event.told.by}</span
      ><span class="dim">${clock(event.time)}</span>
    </div>
    <div class=${isBad(event) ? "bad" : "dim"}>${event.told.what}</div>
  </div>`;

function details(event) {
  const { value: chain = [event], error } = causes(event);
  return html`<aside>
    <h2>Event ${event.index}</h2>
    <div class="bar">
      <a class="button" href="#services" @click=${() => travel(event.index)}>Show the swarm then</a>
    </div>
    ${chain.map(
      ({ told, time }, at) =>
        html`<h3>${at ? "because" : ""} ${clock(time)}, ${told.by}</h3>
          <p><b>${told.subject}</b> ${told.what}</p>`,
    )}
    <p class="dim">${error ?? chain.at(-1).cause}</p>
  </aside>`;
}
