// What people did and what failed, and on request all other events.
/** @import { TimelineEntry, TimelinePage } from "../types.js" */
/** @import { Fold, Line } from "../core/folding.js" */
/** @import { Rows } from "../parts/list.js" */
import { address, linkWith, matches, replace } from "../core/address.js";
import { fold } from "../core/folding.js";
import { clock, count, duration } from "../core/format.js";
import { may } from "../core/session.js";
import { swarm } from "../core/state.js";
import { MOST_ENTRIES, actionsBefore, loadOlder, timeline } from "../core/timeline.js";
import { html } from "../libraries.js";
import { badge, search, select } from "../parts/controls.js";
import { list, step } from "../parts/list.js";
import { slider } from "../parts/slider.js";
import { details } from "./event.js";

/** @typedef {Line | Fold | { role: "note", index: number, text: string }} Item */

/**
 * What each filter asks the daemon for, and what it keeps of that.
 * @type {Record<string, [show: string, keeps?: (entry: TimelineEntry) => boolean]>}
 */
const FILTERS = {
  Highlights: ["highlights"],
  "By people": ["actions"],
  Failures: ["highlights", ({ role }) => role === "failure"],
  Services: ["all", ({ kind }) => kind === "service"],
  Nodes: ["all", ({ kind }) => kind === "node"],
  Access: ["all", ({ kind }) => ["access", "exec", "refusal", "request"].includes(kind)],
  All: ["all"],
};

const LOOKS = { action: "", failure: "failing", outcome: "", routine: "dim" };

const filter = () =>
  Object.keys(FILTERS).find((name) => name === address.parameters.filter) ?? "Highlights";

const until = () => Math.min(Number(address.parameters.until) || Infinity, swarm().index);
const loaded = () => timeline(FILTERS[filter()][0], until());

/** @param {Item} item */
const isEvent = (item) => "what" in item;

/** @param {Item} item */
const isChosen = ({ index }) => `${index}` === address.parameters.event;

/** @type {(page: TimelinePage) => Item[]} */
function itemsOf(page) {
  const [show, keeps = () => true] = FILTERS[filter()];
  /** @param {TimelineEntry} entry */
  const wanted = (entry) => keeps(entry) && matches(entry.by, entry.subject, entry.what);
  const entries = page.entries.filter(wanted);
  if (show !== "highlights") return entries;
  const folded = fold({ ...page, entries });
  if (filter() === "Failures") return folded.filter(isEvent);
  const lines = address.parameters.q ? folded.filter(isEvent) : folded;
  // Each step of the slider would start another long search.
  if (!page.more || document.querySelector("#point:active")) return lines;
  const { value, error } = actionsBefore(page);
  const text =
    error ?? (value ? "Before this, only what people did is loaded" : "Loading earlier actions…");
  return [...lines, { role: "note", index: 0, text }, ...(value?.entries.filter(wanted) ?? [])];
}

/** @returns {Rows<Item>} */
function rows() {
  const { value } = loaded();
  return {
    id: "events",
    items: value ? itemsOf(value) : [],
    height: (item) => (isEvent(item) ? 50 : 26),
    key: (item) => `${item.role} ${item.index}`,
    row,
  };
}

/** @param {number} by */
export const move = (by) =>
  replace(linkWith({ event: step(rows(), isChosen, by, isEvent)?.index }));

export function view() {
  const { value, error } = loaded();
  /** @type {[string, string][]} */
  const filters = Object.keys(FILTERS).map((name) => [name, name]);
  const none = `No such event${value?.more ? " among the loaded ones" : ""}.`;
  return html`<section>
      ${value && may("read", "history") ? slider(value.oldest) : ""}
      <div class="bar">
        ${search("events")}
        ${select("Filter", filters, filter(), (name) => replace(linkWith({ filter: name })))}
        ${value?.more ? html`<button id="older" @click=${() => older(value)}>Load older</button>` : ""}
        ${
          address.parameters.until &&
          html`<a id="newest" class="button" href=${linkWith({ until: null, filter: null })}>
            Up to event ${until()} ✕
          </a>`
        }
      </div>
      ${list(rows(), error ?? (value ? none : "Loading…"))}
    </section>
    ${address.parameters.event && details(address.parameters.event)}`;
}

/**
 * A long list gives way to the next one instead of growing further.
 * @param {TimelinePage} page
 */
function older(page) {
  if (page.entries.length < MOST_ENTRIES / 2) loadOlder(page);
  else location.assign(linkWith({ until: page.after }));
}

/** @param {Item} item */
function row(item) {
  if (item.role === "note") return html`<div class="row fold dim">${item.text}</div>`;
  if (item.role === "fold") {
    return html`<a
      class="row fold dim"
      href=${linkWith({ filter: "All", until: item.index, event: null })}
      @click=${() => document.getElementById("events")?.scrollTo(0, 0)}
      >▸ ${count(item.count, "routine event")}</a
    >`;
  }
  const { index, role, subject, by, time, what, times, since } = item;
  return html`<a class="row" href=${linkWith({ event: index })} aria-current=${isChosen(item)}>
    <div class="line">
      <b class="grow">${subject}</b>
      <span class="dim spare">${role === "action" ? "" : by}</span>
      <span class="dim">${clock(time)}</span>
    </div>
    <div class=${LOOKS[role]}>
      ${role === "action" ? badge({ state: "idle" }, by) : ""}
      ${since && badge({ state: "failing" }, `${times} times in ${duration(time - since, 1)}`)}
      ${role === "failure" ? what.replace(/^\w+ -> /, "") : what}
    </div>
  </a>`;
}
