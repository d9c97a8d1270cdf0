// Small pieces of several views.
/** @import { Service, Task, Verdict } from "../types.js" */
import { address, linkTo, linkWith, replace, stackLink } from "../core/address.js";
import { ago, capital, clock, duration } from "../core/format.js";
import { compare } from "../core/overview.js";
import { now, swarm } from "../core/state.js";
import { html, live } from "../libraries.js";

/** @param {Event} event */
export const valueOf = (event) => /** @type {HTMLInputElement} */ (event.target).value;

/** @param {string} what */
export const search = (what) =>
  html`<input
    class="grow"
    type="search"
    aria-label="Search"
    placeholder="Search ${what}"
    .value=${live(address.parameters.q ?? "")}
    @input=${(/** @type {Event} */ event) => replace(linkWith({ q: valueOf(event) }))}
  />`;

/**
 * A list to choose from, which always shows the value that the page uses.
 * @param {string} label
 * @param {[value: string, text: string][]} options
 * @param {string} chosen
 * @param {(value: string) => void} choose
 */
export const select = (label, options, chosen, choose) =>
  html`<select
    aria-label=${label}
    @change=${(/** @type {Event} */ event) => choose(valueOf(event))}
  >
    ${options.map(
      ([value, text]) =>
        html`<option value=${value} .selected=${live(value === chosen)}>${text}</option>`,
    )}
  </select>`;

/** @type {WeakMap<object, [string, string][]>} */
const choices = new WeakMap();

/** @param {string} none the text for no service */
export function serviceChooser(none = "Service…") {
  const names = () => swarm().services.map((each) => each.name);
  /** @type {[string, string][]} */
  const all =
    choices.get(swarm()) ??
    names()
      .sort(compare)
      .map((name) => [name, name]);
  choices.set(swarm(), all);
  return select("Service", [["", none], ...all], address.service, (name) =>
    location.assign(linkTo(address.view, name)),
  );
}

/** Each state has its own shape, for those who cannot tell the colours apart. */
const SIGNS = { failing: "▲", degraded: "◆", changing: "◐", healthy: "●", idle: "○" };

/** @param {Pick<Verdict, "state">} verdict */
export const sign = ({ state }) =>
  html`<span class="sign ${state}" role="img" aria-label=${state}>${SIGNS[state]}</span>`;

/**
 * @param {Pick<Verdict, "state">} verdict
 * @param {unknown} text
 */
export const badge = ({ state }, text = state) => html`<span class="badge ${state}">${text}</span>`;

/** @param {Verdict} verdict */
export const verdict = ({ state, reason }) =>
  html`<p class="verdict ${state}">${badge({ state })} ${reason}</p>`;

/** @param {Service} service */
export function replicas({ job, completed, running, desired, failedDeployment }) {
  if (!desired && failedDeployment) return "failed";
  if (!job) return `${running}/${desired}`;
  return desired ? `${completed ?? 0}/${desired} done` : "not run";
}

/**
 * A bar that is filled to a share of 1.
 * @type {(share: number, look?: string) => unknown}
 */
export const gauge = (share, look = "changing") =>
  html`<span class="gauge ${look}"><i style="width: ${Math.min(100, 100 * share || 0)}%"></i></span>`;

/** @param {number | string} time */
export const age = (time) => html`<time class="dim" title=${clock(time)}>${ago(time)}</time>`;

/**
 * Returns "running for 7 min" for a state that lasts, and "failed 7 min ago" for an end.
 * @param {Task} task
 */
export const taskState = ({ state, time }) =>
  state.endsWith("ing")
    ? html`${state} <time class="dim" title=${clock(time)}>for ${duration(now() - time, 1)}</time>`
    : html`${state} ${age(time)}`;

/**
 * The head of the details of an object, with the way back to the list.
 * @param {unknown} title
 * @param {string} back
 * @param {unknown} [beside]
 */
export const heading = (title, back, beside) =>
  html`<div class="heading">
    <h2>${title}</h2>
    <span class="grow dim">${beside}</span>
    <a class="close button quiet" href=${back} aria-label="Close the details">✕</a>
  </div>`;

/** @param {string | undefined} name that of a stack; without one there is no link */
export const stackName = (name) => name && html`<a class="stack" href=${stackLink(name)}>${name}</a>`;

/** @type {(names: string[], chosen: string) => unknown} */
export const tabBar = (names, chosen) =>
  html`<nav class="tabs" aria-label="Details">
    ${names.map(
      (tab) => html`<a href=${linkWith({ tab })} aria-current=${tab === chosen}>${capital(tab)}</a>`,
    )}
  </nav>`;

/**
 * Names with values. Those without a value are left out.
 * @param {[name: unknown, value: unknown][]} pairs
 */
export const facts = (pairs) =>
  html`<dl>
    ${pairs
      .filter(([, value]) => (Array.isArray(value) ? value.length : value || value === 0))
      .map(
        ([name, value]) =>
          html`<dt>${name}</dt>
            <dd>
              ${Array.isArray(value) ? value.map((each) => html`<div>${each}</div>`) : value}
            </dd>`,
      )}
  </dl>`;

/**
 * What stands in for data that is not there yet, or says that it is outdated.
 * @param {{ value?: unknown, error?: string }} loaded
 */
export const pending = ({ value, error }) =>
  error || value === undefined ? html`<p class="dim">${error ?? "Loading…"}</p>` : "";
