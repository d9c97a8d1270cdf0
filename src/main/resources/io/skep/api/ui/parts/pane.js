// <skep-log>: the lines of a log. There are too many to draw anew, so it adds each line once.
/** @import { Line } from "../types.js" */
import { clock, plain } from "../core/format.js";
import { Log } from "../core/log.js";
import { changed, state } from "../core/state.js";

/** While the end is shown, the oldest lines beyond these are dropped. They can be loaded again. */
const MOST_LINES = 20_000;

/** @type {(tag: string, className: string, textContent: string) => HTMLElement} */
const element = (tag, className, textContent) =>
  Object.assign(document.createElement(tag), { className, textContent });

export class Pane extends HTMLElement {
  /** @type {Log | undefined} */
  log;
  /** @type {Line[]} */
  lines = [];
  #atEnd = true;
  #top = 0;
  #settling = 0;
  #sizes = new ResizeObserver(() => this.#settle());

  connectedCallback() {
    const { service = "", task, search } = this.dataset;
    this.onscroll = () => {
      // New lines move the end away too, but only the user scrolls up.
      const near = this.scrollHeight - this.scrollTop - this.clientHeight < 20;
      this.#atEnd = near || (this.#atEnd && this.scrollTop >= this.#top);
      this.#top = this.scrollTop;
    };
    this.log = new Log(
      { service, task, search },
      { older: (lines) => this.#prepend(lines), newer: (line) => this.#insert(line) },
    );
    this.log.open();
    this.#sizes.observe(this);
  }

  disconnectedCallback() {
    this.log?.close();
    this.#sizes.disconnect();
  }

  /** @param {Line[]} lines */
  #prepend(lines) {
    const first = !this.lines.length;
    const height = this.scrollHeight;
    this.lines = [...lines, ...this.lines];
    this.prepend(...lines.map((line) => this.#row(line)));
    // Shows where the older lines meet those that were there.
    this.#atEnd = first;
    this.scrollTop = this.scrollHeight - height - this.clientHeight / 2;
    this.#top = this.scrollTop;
    this.#settle();
  }

  /** @param {Line} line */
  #insert(line) {
    const at = this.lines.findLastIndex((each) => each.time <= line.time) + 1;
    this.insertBefore(this.#row(line), at < this.lines.length ? this.children[at] : null);
    this.lines.splice(at, 0, line);
    if (this.log && this.lines.length > MOST_LINES * (this.#atEnd ? 1 : 5)) {
      this.lines.shift();
      this.firstChild?.remove();
      this.log.older = this.lines[0].time;
    }
    this.#settle();
  }

  #settle() {
    if (this.#settling) return;
    this.#settling = requestAnimationFrame(() => {
      if (this.#atEnd) this.scrollTop = this.scrollHeight;
      this.#top = this.scrollTop;
      this.#settling = 0;
      changed();
    });
  }

  /** @param {Line} line */
  #row({ time, task, name, stream, text }) {
    const tasks = state.live.serviceById.get(this.dataset.service ?? "")?.tasks;
    const source = name ?? tasks?.find((each) => each.id === task)?.name ?? task.slice(0, 7);
    const [day, hour] = clock(time).split(" ");
    const row = element("div", stream, "");
    const words = element("span", "text", "");
    words.append(...marked(plain(text), this.dataset.search));
    row.append(
      element("span", "dim wide", day),
      element("span", "dim", hour),
      element("span", "source", source),
      words,
    );
    return row;
  }
}

customElements.define("skep-log", Pane);

/**
 * @param {string} text
 * @param {string | undefined} search
 */
function marked(text, search) {
  if (!search) return [text];
  const pattern = new RegExp(`(${search.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&")})`, "i");
  return text.split(pattern).map((part, at) => (at % 2 ? element("mark", "", part) : part));
}
