// The charts of CPU and memory of a service or a node.
/** @import { Quantity, Samples, Usage } from "../types.js" */
/** @import { Drawing } from "./chart.js" */
import { address, linkWith } from "../core/address.js";
import { call } from "../core/api.js";
import { bytes, cores, count } from "../core/format.js";
import { compare } from "../core/overview.js";
import { resource } from "../core/resource.js";
import { html } from "../libraries.js";
import { MOST_LINES } from "./chart.js";
import { pending } from "./controls.js";

const SPANS = { 900: "15 min", 3600: "1 h", 7200: "2 h" };
const USUAL_SPAN = "3600";
const WORDS = { cpu: cores, memory: bytes };
const POWERS_OF_TWO = Array.from({ length: 30 }, (_, at) => 2 ** (at + 16));
/** The time axis begins shortly before the first sample, but has at least this many. */
const FEWEST_TIMES = 10;

/** How often a chart without figures asks again. */
const WAITING_MILLIS = 3000;

let step = WAITING_MILLIS;

const load = resource(async (path) => {
  /** @type {Usage} */
  const usage = await call(path);
  step = usage.series.length ? Math.max(1000, usage.step) : WAITING_MILLIS;
  return { usage, cpu: drawingOf(usage, "cpu"), memory: drawingOf(usage, "memory") };
});

/**
 * @param {"services" | "nodes"} kind
 * @param {string} id
 */
export function usageCharts(kind, id) {
  const asked = address.parameters.span ?? "";
  const span = Object.hasOwn(SPANS, asked) ? asked : USUAL_SPAN;
  const loaded = load(
    `/skep/v1/${kind}/${id}/usage?seconds=${span}`,
    Math.floor(Date.now() / step),
  );
  const { value } = loaded;
  const missing = Map.groupBy(value?.usage.missing ?? [], (each) => each.reason);
  return html`<div id="usage">
    <div class="heading">
      <h3 class="grow">Usage</h3>
      <span class="key dim"><b>■</b> deploy <b class="failure">▼</b> failure</span>
      <span class="switch">
        ${Object.entries(SPANS).map(
          ([seconds, text]) =>
            html`<a href=${linkWith({ span: seconds })} aria-current=${seconds === span}
              >${text}</a
            >`,
        )}
      </span>
    </div>
    ${pending(loaded)}
    ${
      value &&
      (value.memory.lines.length
        ? html`<div class="charts">
            ${figure("CPU", "cpu", value, kind)} ${figure("Memory", "memory", value, kind)}
          </div>`
        : html`<p class="dim">Nothing was measured in this time.</p>`)
    }
    ${[...missing].map(
      ([reason, nodes]) =>
        html`<p class="dim">
          No figures from ${nodes.map((each) => each.node).join(", ")}: ${reason}
        </p>`,
    )}
  </div>`;
}

/**
 * @param {string} title
 * @param {Quantity} quantity
 * @param {{ usage: Usage } & Record<Quantity, Drawing & { leftOut: number }>} value
 * @param {string} kind
 */
function figure(title, quantity, value, kind) {
  const words = WORDS[quantity];
  const { limit, leftOut } = value[quantity];
  const latest = (/** @type {Samples} */ all) => all.slice(-3).findLast((it) => it !== null) ?? null;
  // The limit of a service holds for each task, so their sum would seem to exceed it.
  const perTask = limit && kind === "services";
  const used = perTask
    ? highest(value.usage.series.map((each) => latest(each[quantity])))
    : latest(value.usage.total[quantity]);
  const notes = [
    used !== null && (perTask ? `now up to ${words(used)}` : `${words(used)} in all`),
    limit && (kind === "nodes" ? `of ${words(limit)}` : `limit ${words(limit)} a task`),
    leftOut && `${count(leftOut, "smaller line")} not shown`,
  ];
  return html`<figure>
    <figcaption>
      <b>${title}</b> <span class="dim">${notes.filter(Boolean).join(", ")}</span>
    </figcaption>
    <skep-chart .drawing=${value[quantity]}></skep-chart>
  </figure>`;
}

/**
 * The tasks of one slot become one line, and only the highest lines are drawn.
 * @param {Usage} usage
 * @param {Quantity} quantity
 */
function drawingOf(usage, quantity) {
  const begun = usage.total.memory.findIndex((each) => each !== null);
  const first = Math.max(0, Math.min(begun - 1, usage.times.length - FEWEST_TIMES));
  const times = usage.times.slice(first);
  const lines = [...Map.groupBy(usage.series, (each) => each.name)]
    .map(([name, parts]) => {
      const samples = times.map((_, at) =>
        highest(parts.map((each) => each[quantity][first + at])),
      );
      return { name, samples, peak: highest(samples) };
    })
    .filter((line) => line.peak !== null)
    .sort((a, b) => Number(b.peak) - Number(a.peak));
  // The axis goes on to the present, so that the newest marks are on it.
  const tail = usage.to > Number(times.at(-1)) ? [usage.to] : [];
  return {
    times: [...times, ...tail],
    lines: lines
      .slice(0, MOST_LINES)
      .sort((a, b) => compare(a.name, b.name))
      .map(({ name, samples }) => ({ name, samples: [...samples, ...tail.map(() => null)] })),
    leftOut: Math.max(0, lines.length - MOST_LINES),
    marks: usage.marks,
    limit: usage.limit?.[quantity],
    words: WORDS[quantity],
    tick: quantity === "cpu" ? (/** @type {number} */ value) => `${+value.toFixed(4)}` : bytes,
    steps: quantity === "cpu" ? undefined : POWERS_OF_TWO,
  };
}

/** @param {Samples} samples */
function highest(samples) {
  const known = samples.filter((each) => each !== null);
  return known.length ? Math.max(...known) : null;
}
