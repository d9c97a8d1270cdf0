// The events with their causes. Its slider takes the other views into the past too.
/** @import { SwarmEvent } from "../types.js" */
/** @import { Rows } from "../parts/list.js" */
import { address, linkTo, linkWith, matches, replace } from "../core/address.js";
import { eventAt, eventsBetween } from "../core/events.js";
import { clock, count } from "../core/format.js";
import { resource } from "../core/resource.js";
import { may } from "../core/session.js";
import { changed, isTroubled, state, swarm } from "../core/state.js";
import { html, live } from "../libraries.js";
import { heading, pending, search, select, valueOf } from "../parts/controls.js";
import { list, step } from "../parts/list.js";

const PAGE = 500;
const LONGEST_CHAIN = 20;

/** @param {SwarmEvent} event */
const isBad = ({ kind, told }) =>
  kind === "refusal" || /-> (failed|rejected|down|\w*paused)/.test(told.what);

/** @type {Record<string, (event: SwarmEvent) => boolean>} */
const FILTERS = {
  All: () => true,
  "By people": (event) => !/^(node|system):/.test(event.principal),
  Failures: isBad,
  Services: (event) => event.kind === "service",
  Nodes: (event) => event.kind === "node",
  Access: (event) => ["access", "exec", "refusal", "request"].includes(event.kind),
};

let depth = PAGE;
/** All events that the user may see after `floor` and up to `top`, the newest first. */
let loaded = { floor: 0, top: 0, events: /** @type {SwarmEvent[]} */ ([]) };

/** Loads only what is missing at both ends. */
const load = resource(async () => {
  const top = swarm().index;
  const floor = Math.max(0, top - depth);
  const usable = loaded.floor < top && top - loaded.top <= PAGE;
  let events = usable ? loaded.events.filter(({ index }) => index <= top && index > floor) : [];
  if (usable && loaded.top < top) events = [...(await eventsBetween(loaded.top, top)), ...events];
  for (let end = usable ? loaded.floor : top; end > floor; end -= PAGE) {
    events = [...events, ...(await eventsBetween(Math.max(floor, end - PAGE), end))];
  }
  loaded = { floor, top, events };
  return loaded;
});

const causes = resource(async (first) => {
  const chain = [];
  for (let index = Number(first); index && chain.length < LONGEST_CHAIN;) {
    const event = loaded.events.find((each) => each.index === index) ?? (await eventAt(index));
    if (!event) break;
    chain.push(event);
    index = Number(/^event:(\d+)/.exec(event.cause)?.[1]);
  }
  return chain;
});

const filter = () =>
  Object.keys(FILTERS).find((name) => name === address.parameters.filter) ?? "All";

/** @param {SwarmEvent} event */
const isChosen = ({ index }) => `${index}` === address.parameters.event;

/** @returns {Rows<SwarmEvent>} */
const rows = () => ({
  id: "events",
  items: loaded.events.filter((event) => {
    const { by, subject, what } = event.told;
    return FILTERS[filter()](event) && matches(by, subject, what);
  }),
  height: () => 50,
  key: (event) => event.index,
  row,
});

/** @param {number} by */
export const move = (by) => replace(linkWith({ event: step(rows(), isChosen, by)?.index }));

export function view() {
  const { value, error } = load("events", `${swarm().index} ${depth}`);
  const deepen = () => {
    depth *= 4;
    changed();
  };
  const filters = Object.keys(FILTERS).map(
    (name) => /** @type {[string, string]} */ ([name, name]),
  );
  const none = `No such event${loaded.floor ? " among the loaded ones" : ""}.`;
  return html`<section>
      ${may("read", "history") ? slider() : ""}
      <div class="bar">
        ${search(count(loaded.events.length, "loaded event"))}
        ${select("Filter", filters, filter(), (name) => replace(linkWith({ filter: name })))}
        <button ?disabled=${depth >= swarm().index} @click=${deepen}>Load older</button>
      </div>
      ${list(rows(), error ?? (value ? none : "Loading…"))}
    </section>
    ${address.parameters.event && details(address.parameters.event)}`;
}

function slider() {
  const last = state.live.index;
  const { services } = swarm();
  const troubled = services.filter(isTroubled).length;
  /** @param {Event} event */
  const drag = (event) => replace(linkWith({ at: +valueOf(event) < last ? valueOf(event) : null }));
  return html`<div class="bar">
    <input
      class="grow"
      type="range"
      aria-label="Moment"
      min="2"
      max=${last}
      .value=${live(address.parameters.at ?? `${last}`)}
      @input=${drag}
    />
    <span class="dim">${count(services.length, "service")}, ${troubled} in trouble</span>
  </div>`;
}

/** @param {SwarmEvent} event */
const row = (event) =>
  html`<a class="row" href=${linkWith({ event: event.index })} aria-current=${isChosen(event)}>
    <div class="line">
      <b class="grow">${event.told.subject}</b><span class="spare">${event.told.by}</span>
      <span class="dim">${clock(event.time)}</span>
    </div>
    <div class=${isBad(event) ? "failing" : "dim"}>${event.told.what}</div>
  </a>`;

/** @param {string} index */
function details(index) {
  const chain = causes(index);
  const then = linkTo("services", "", { at: index });
  return html`<aside>
    ${heading(`Event ${index}`, linkWith({ event: null }))} ${pending(chain)}
    ${chain.value?.map(
      ({ told, time, approver }, at) =>
        html`<h3>
            ${at ? "because" : ""} ${clock(time)},
            ${told.by}${approver && `, approved by ${approver}`}
          </h3>
          <p><b>${told.subject}</b> ${told.what}</p>`,
    )}
    <p class="dim">
      ${chain.value && (chain.value.at(-1)?.cause ?? "There is no such event, or you may not see it.")}
    </p>
    ${may("read", "history") ? html`<div class="bar"><a class="button" href=${then}>Show the swarm then</a></div>` : ""}
  </aside>`;
}
