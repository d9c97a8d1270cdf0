// <skep-chart>: amounts over time, with a limit and with marks for deploys and failures.
/** @import { Mark, Samples } from "../types.js" */
import { clock } from "../core/format.js";
import { html, render, scripts } from "../libraries.js";

/**
 * @typedef {object} Drawing
 * @property {number[]} times
 * @property {{ name: string, samples: Samples }[]} lines
 * @property {Mark[]} marks
 * @property {number | undefined} limit
 * @property {(amount: number) => string} words
 * @property {(amount: number) => string} tick
 * @property {number[]} [steps] the distances between ticks to choose from
 */

// A canvas does not follow the theme, so these are legible on both.
const COLOURS = ["#3d8bfd", "#20a587", "#a5836a", "#a371f7", "#d9609f", "#1fa9c9", "#8a9a2b"];
const MARKS = { deploy: "#8792a2", failure: "#e5484d" };
const AXIS = {
  stroke: "#7d8796",
  font: "11px system-ui, sans-serif",
  grid: { stroke: "#8792a226", width: 1 },
  ticks: { show: false },
};
const HEIGHT = 130;
/** How many pixels from a mark the pointer still shows its text. */
const NEAR = 8;

export const MOST_LINES = COLOURS.length;

class Chart extends HTMLElement {
  /** @type {Drawing | undefined} */
  #drawing;
  /** @type {any} */
  #plot;
  #canvas = document.createElement("div");
  #legend = Object.assign(document.createElement("div"), { className: "legend" });
  #sizes = new ResizeObserver(() => this.#plot?.setSize(this.#size()));

  /** @param {Drawing} next */
  set drawing(next) {
    const before = this.#drawing;
    if (before === next) return;
    this.#drawing = next;
    if (before?.lines.length === next.lines.length) this.#plot?.setData(dataOf(next));
    else if (this.isConnected) this.#create(next);
  }

  connectedCallback() {
    this.replaceChildren(this.#canvas, this.#legend);
    this.#sizes.observe(this);
    if (this.#drawing) this.#create(this.#drawing);
  }

  disconnectedCallback() {
    this.#sizes.disconnect();
    this.#plot?.destroy();
    this.#plot = undefined;
  }

  #size = () => ({ width: Math.max(this.clientWidth, 100), height: HEIGHT });

  /** @param {Drawing} first */
  #create(first) {
    const drawing = () => this.#drawing ?? first;
    /** @type {(words: (value: number) => string) => (plot: unknown, values: number[]) => string[]} */
    const labels = (words) => (_, values) => values.map(words);
    const time = (/** @type {number} */ at) => clock(at).slice(11).replace(/:00$/, "");
    this.#plot?.destroy();
    this.#plot = new scripts.uPlot(
      {
        ...this.#size(),
        ms: 1,
        padding: [10, 16, 0, 0],
        legend: { show: false },
        cursor: { y: false, drag: { x: false }, sync: { key: "usage" } },
        scales: { y: { range: () => [0, topOf(drawing())] } },
        axes: [
          { ...AXIS, size: 24, space: 75, values: labels(time) },
          { ...AXIS, size: 62, space: 26, incrs: first.steps, values: labels(first.tick) },
        ],
        series: [
          {},
          ...first.lines.map((_, at) => ({
            stroke: COLOURS[at],
            width: 1.5,
            points: { show: false, filter: alone },
          })),
        ],
        hooks: {
          draw: [(/** @type {any} */ plot) => drawMarks(plot, drawing())],
          setCursor: [(/** @type {any} */ plot) => render(legend(plot, drawing()), this.#legend)],
          setData: [(/** @type {any} */ plot) => render(legend(plot, drawing()), this.#legend)],
        },
      },
      dataOf(first),
      this.#canvas,
    );
  }
}

customElements.define("skep-chart", Chart);

/** @param {Drawing} drawing */
const dataOf = ({ times, lines }) => [times, ...lines.map((line) => line.samples)];

/**
 * The samples without neighbours, which get a point as no line leads to them.
 * @param {any} plot
 * @param {number} series
 */
function alone(plot, series) {
  /** @type {Samples} */
  const samples = plot.data[series];
  const has = (/** @type {number} */ at) => typeof samples[at] === "number";
  return [...samples.keys()].filter((at) => has(at) && !has(at - 1) && !has(at + 1));
}

/**
 * The top of the scale. It includes the limit unless that would flatten the lines.
 * @param {Drawing} drawing
 */
function topOf({ lines, limit = 0, steps }) {
  const peak = Math.max(steps?.[0] ?? 0.01, ...lines.flatMap((line) => line.samples.map(Number)));
  return 1.1 * (limit <= 4 * peak ? Math.max(peak, limit) : peak);
}

/**
 * @param {any} plot
 * @param {Drawing} drawing
 */
function drawMarks(plot, { marks, limit }) {
  /** @type {CanvasRenderingContext2D} */
  const pen = plot.ctx;
  const { left, top, width, height } = plot.bbox;
  const unit = devicePixelRatio;
  /** @type {(colour: string, dashes: number[], x: number, y: number, toX: number, toY: number) => void} */
  const line = (colour, dashes, x, y, toX, toY) => {
    pen.strokeStyle = pen.fillStyle = colour;
    pen.setLineDash(dashes.map((dash) => dash * unit));
    pen.stroke(new Path2D(`M${x} ${y}L${toX} ${toY}`));
  };
  pen.save();
  pen.lineWidth = unit;
  if (limit && limit <= plot.scales.y.max) {
    const y = plot.valToPos(limit, "y", true);
    line("#d98a1f", [6, 4], left, y, left + width, y);
  }
  for (const { time, kind } of marks) {
    const x = Math.round(plot.valToPos(time, "x", true)) + 0.5;
    if (x < left || x > left + width + 1) continue;
    line(MARKS[kind], kind === "deploy" ? [] : [2, 3], x, top, x, top + height);
    const side = 4 * unit;
    const shape =
      kind === "deploy"
        ? `h${side}v${-2 * side}h${-2 * side}v${2 * side}`
        : `l${side} ${-2 * side}h${-2 * side}`;
    pen.fill(new Path2D(`M${x} ${top}${shape}z`));
  }
  pen.restore();
}

/**
 * The values under the pointer and the marks near it, or else the latest values.
 * @param {any} plot
 * @param {Drawing} drawing
 */
function legend(plot, { times, lines, marks, words }) {
  const pointed = plot.cursor.left >= 0 ? plot.cursor.idx : null;
  const latest = times.findLastIndex((_, at) => lines.some((line) => line.samples[at] !== null));
  const near = marks.filter(
    (mark) => pointed != null && Math.abs(plot.valToPos(mark.time, "x") - plot.cursor.left) < NEAR,
  );
  return html` ${lines.map(({ name, samples }, at) => {
    const value = samples[pointed ?? latest];
    return html`<span>
      <i style="background: ${COLOURS[at]}"></i>${name}
      <span class="dim">${typeof value === "number" ? words(value) : "–"}</span>
    </span>`;
  })}
  ${
    pointed == null
      ? ""
      : html`<div class="pointed">
          ${clock(times[pointed]).slice(11)}
          ${near.slice(-3).map((mark) => html`<div class=${mark.kind}>${mark.text}</div>`)}
        </div>`
  }`;
}
