// The services, grouped by stack, the worst first.
/** @import { HealthState, Service, Verdict } from "../types.js" */
/** @import { Rows } from "../parts/list.js" */
import { address, linkWith, matches, replace } from "../core/address.js";
import { clock, count, withoutDigest } from "../core/format.js";
import { stackHealth, worstFirst } from "../core/overview.js";
import { changed, chosenService, isTroubled, swarm } from "../core/state.js";
import { html, keyed } from "../libraries.js";
import { badge, heading, replicas, search, sign, stackName } from "../parts/controls.js";
import { list, step } from "../parts/list.js";
import { details } from "./service.js";

/** @typedef {{ kind: "stack", id: string, name: string, health: Verdict, services: Service[] }} Stack */
/** @typedef {{ kind: "more", id: string, stack: string, hidden: number }} More */
/** @typedef {Service | Stack | More} Item */

/** @type {HealthState[]} */
const STATES = ["failing", "degraded", "changing", "healthy", "idle"];
/** How many quiet services a stack shows while another one below it is in trouble. */
const FEW = 5;

/**
 * Whether the user has opened or closed a stack.
 * @type {Map<string, boolean>}
 */
const opened = new Map();

/** @returns {Rows<Item>} */
function rows() {
  const { state, stack } = address.parameters;
  const shown = swarm().services.filter(
    (each) =>
      (!state || each.health.state === state) &&
      (!stack || each.stack === stack) &&
      matches(each.name, each.stack, each.image, each.health.reason),
  );
  /** @type {Stack[]} */
  const stacks = [...Map.groupBy(shown, (each) => each.stack ?? "")].map(([name, services]) => {
    const health = stackHealth(name, services);
    return { kind: "stack", id: `stack ${name}`, name, health, services };
  });
  stacks.sort((a, b) => a.health.rank - b.health.rank || +!a.name - +!b.name || worstFirst(a, b));
  const grouped = stacks.some((each) => each.name);
  return {
    id: "services",
    items: grouped ? stacks.flatMap((each, at) => itemsOf(each, stacks[at + 1])) : shown,
    height: (item) => (item.kind === "service" ? 54 : 36),
    key: (item) => item.id,
    row: (item) =>
      item.kind === "service" ? row(item) : item.kind === "stack" ? head(item) : more(item),
  };
}

/**
 * @param {Stack} stack
 * @param {Stack | undefined} next
 * @returns {Item[]}
 */
function itemsOf(stack, next) {
  const open = opened.get(stack.name);
  if (open === false) return [stack];
  if (open || !next || !isTroubled(next)) return [stack, ...stack.services];
  const few = stack.services.filter(
    (each, at) => at < FEW || isTroubled(each) || each.name === address.service,
  );
  const hidden = stack.services.length - few.length;
  /** @type {More} */
  const rest = { kind: "more", id: `more ${stack.name}`, stack: stack.name, hidden };
  return hidden > 1 ? [stack, ...few, rest] : [stack, ...stack.services];
}

/** @param {number} by */
export function move(by) {
  const isService = (/** @type {Item} */ item) => item.kind === "service";
  const chosen = chosenService();
  const next = step(rows(), (item) => item === chosen, by, isService);
  if (next?.kind === "service") replace(linkWith({}, next.name));
}

export function view() {
  const service = chosenService();
  const empty = swarm().services.length
    ? "No service matches."
    : "No services. Try: docker stack deploy";
  return html`<section>
      <div class="bar">${search("services")}${filters()}</div>
      ${list(rows(), empty)}
    </section>
    ${service ? keyed(service.id, details(service)) : address.service && missing()}`;
}

const missing = () =>
  html`<aside>
    ${heading(address.service, linkWith({}, ""))}
    <p class="dim">There is no such service, or you may not read it.</p>
  </aside>`;

function filters() {
  const { state: chosen, stack } = address.parameters;
  const ofState = Map.groupBy(swarm().services, (each) => each.health.state);
  return html`<div class="filters">
    ${stack && html`<a aria-current="true" href=${linkWith({ stack: null })}>stack ${stack} ✕</a>`}
    ${STATES.filter((state) => ofState.has(state) || state === chosen).map(
      (state) =>
        html`<a
          href=${linkWith({ state: state === chosen ? null : state })}
          aria-current=${state === chosen}
          >${sign({ state })} ${ofState.get(state)?.length ?? 0} ${state}</a
        >`,
    )}
  </div>`;
}

/** @type {(name: string, open: boolean) => () => void} */
const opener = (name, open) => () => {
  opened.set(name, open);
  changed();
};

/** @param {Stack} stack */
function head({ name, health, services }) {
  const open = opened.get(name) !== false;
  return html`<div class="group">
    <button
      class="cover quiet"
      aria-label="Services of ${name || "no stack"}"
      aria-expanded=${open}
      @click=${opener(name, !open)}
    >
      ${open ? "▾" : "▸"}
    </button>
    <b>${stackName(name) || "Without a stack"}</b>
    <span class="dim grow">${count(services.length, "service")}</span>${badge(health)}
  </div>`;
}

/** @param {More} item */
const more = ({ stack, hidden }) =>
  html`<button class="more dim" @click=${opener(stack, true)}>Show ${hidden} more</button>`;

/** @param {Service} service */
function row(service) {
  const { name, image, health, nextRun } = service;
  const said = nextRun && health.state === "idle" ? `next run ${clock(nextRun)}` : health.reason;
  return html`<a
    class="row signed"
    href=${linkWith({}, name)}
    data-service=${name}
    aria-current=${name === address.service}
  >
    ${sign(health)}
    <div class="line">
      <b class="grow">${name}</b><span class="dim spare">${withoutDigest(image)}</span>
      <b class="amount ${health.state}">${replicas(service)}</b>
    </div>
    <div class=${isTroubled(service) ? health.state : "dim"} title=${said}>${said}</div>
  </a>`;
}
