// <skep-log>: the lines of a log. There are too many to draw anew, so it adds each line once.
/** @import { Sink } from "../core/log.js" */
/** @import { Line } from "../types.js" */
import { clock, count, plain } from "../core/format.js";
import { Log } from "../core/log.js";
import { StackLog } from "../core/stacklog.js";
import { changed, state } from "../core/state.js";
import { html, keyed } from "../libraries.js";

/** While the end is shown, the oldest lines beyond these are dropped. They can be loaded again. */
const MAX_FOLLOWED_LINES = 20_000;
/** The limit while the user has scrolled back. */
const MAX_LINES = 100_000;

/** @type {(tag: string, className: string, textContent: string) => HTMLElement} */
const element = (tag, className, textContent) =>
  Object.assign(document.createElement(tag), { className, textContent });

class Pane extends HTMLElement {
  /** @type {Log | StackLog | undefined} */
  log;
  /** @type {Line[]} */
  lines = [];
  #atEnd = true;
  #top = 0;
  #settling = 0;
  #sizes = new ResizeObserver(() => this.#settle());

  connectedCallback() {
    const { service = "", services, task, search } = this.dataset;
    this.onscroll = () => {
      // New lines move the end away too, but only the user scrolls up.
      const near = this.scrollHeight - this.scrollTop - this.clientHeight < 20;
      this.#atEnd = near || (this.#atEnd && this.scrollTop >= this.#top);
      this.#top = this.scrollTop;
    };
    /** @type {Sink} */
    const sink = { older: (lines) => this.#prepend(lines), newer: (line) => this.#insert(line) };
    this.log = services
      ? new StackLog({ services: services.split(" "), search }, sink)
      : new Log({ service, task, search }, sink);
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
    if (this.log && this.lines.length > (this.#atEnd ? MAX_FOLLOWED_LINES : MAX_LINES)) {
      this.lines.shift();
      this.firstChild?.remove();
      this.log.dropBefore(this.lines[0].time);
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

export const pane = () => /** @type {Pane | null} */ (document.getElementById("log"));

/**
 * The log of a service or of one of its tasks, or the merged log of several services, below a line
 * that says how much of it is shown.
 * @param {{ service?: string, task?: string, services?: string[], search?: string }} wanted by IDs
 */
export function logPane({ service = "", task = "", services = [], search = "" }) {
  const { log, lines = [] } = pane() ?? {};
  const amount = count(lines.length, search ? "matching line" : "line");
  const extent = log?.older
    ? `The newest ${amount}.`
    : lines.length
      ? `${amount}, from the beginning.`
      : search
        ? "No line of the whole log contains this."
        : "No output.";
  const canLoad = log?.older && lines.length < MAX_LINES;
  return html`<div id="extent" class="bar status">
      <span class="dim">${!log || log.loading ? "Loading…" : extent}</span>
      ${canLoad ? html`<button id="older" class="link" ?disabled=${log.loading} @click=${() => log.loadOlder()}>Load older</button>` : ""}
      ${log?.trouble && html`<span class="failing">${log.trouble}</span>`}
      ${log?.missing.map((reason) => html`<span class="degraded">Lines are missing: ${reason}</span>`)}
    </div>
    ${keyed(
      `${service} ${task} ${services} ${search}`,
      html`<skep-log
        id="log"
        tabindex="0"
        data-service=${service}
        data-services=${services.join(" ")}
        data-task=${task}
        data-search=${search}
      ></skep-log>`,
    )}`;
}

/**
 * @param {string} text
 * @param {string | undefined} search
 */
function marked(text, search) {
  if (!search) return [text];
  const pattern = new RegExp(`(${search.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&")})`, "i");
  return text.split(pattern).map((part, at) => (at % 2 ? element("mark", "", part) : part));
}
