// The lines of a service's log: the newest first, then those that follow, and older ones on demand.
/** @import { Line, Lines } from "../types.js" */
import { call, pause, query, request, statusOf, wordsOf } from "./api.js";
import { changed } from "./state.js";
import { chunks, logLines } from "./streams.js";

export const PAGE = 1000;

/**
 * @typedef {object} Sink
 * @property {(lines: Line[]) => void} older
 * @property {(line: Line) => void} newer
 */

/**
 * Gives a time nine decimals, so that times can be compared as text.
 * @param {string} time
 */
const sortable = (time) =>
  time.replace(/(?:\.(\d*))?Z$/, (_, part = "") => `.${part.padEnd(9, "0")}Z`);

/**
 * Returns the newest lines of a service before a place in its log, the oldest first.
 * @param {string} service
 * @param {{ limit: number, task?: string, search?: string, before?: string }} wanted
 * @param {AbortSignal} signal
 * @returns {Promise<Lines>}
 */
export async function readPage(service, wanted, signal) {
  /** @type {Lines} */
  const page = await call(`/skep/v1/services/${service}/lines${query(wanted)}`, { signal });
  return { ...page, lines: page.lines.map((line) => ({ ...line, time: sortable(line.time) })) };
}

export class Log {
  /** Where the lines before the loaded ones begin; undefined if there are none. */
  older = /** @type {string | undefined} */ (undefined);
  loading = true;
  /** Why the log is not followed. */
  trouble = "";
  /** Why the lines of some tasks are missing. */
  missing = /** @type {string[]} */ ([]);
  #end = new AbortController();
  /** The time of the newest line of each task. */
  #newest = /** @type {Map<string, string>} */ (new Map());

  /**
   * @param {{ service: string, task?: string, search?: string }} wanted
   * @param {Sink} sink
   */
  constructor(wanted, sink) {
    this.wanted = wanted;
    this.sink = sink;
  }

  close() {
    this.#end.abort();
  }

  /**
   * Notes that the lines before a time were dropped, so that they can be loaded again.
   * @param {string} time
   */
  dropBefore(time) {
    this.older = time;
  }

  /** Loads the newest lines and follows the log, also after a break, until it is closed. */
  async open() {
    const { signal } = this.#end;
    if (this.wanted.search) await pause(300); // The user may go on typing.
    let begun = false;
    while (!signal.aborted) {
      try {
        if (!begun) await this.#page();
        begun = true;
        await this.#follow();
        if (this.wanted.task) return;
      } catch (error) {
        this.trouble = wordsOf(error);
        changed();
        if (statusOf(error) >= 400 && statusOf(error) < 429) return;
      }
      await pause(3000);
    }
  }

  async loadOlder() {
    if (this.loading || !this.older) return;
    await this.#page().catch((error) => (this.trouble = wordsOf(error)));
  }

  async #page() {
    const { service, task, search } = this.wanted;
    this.loading = true;
    changed();
    try {
      const wanted = { limit: PAGE, task, search, before: this.older };
      const page = await readPage(service, wanted, this.#end.signal);
      const { lines } = page;
      lines.forEach((line) => this.#note(line));
      this.older = page.older;
      this.missing = [...new Set(page.missing?.map((each) => each.reason))];
      this.trouble = "";
      this.sink.older(lines);
    } finally {
      this.loading = false;
      changed();
    }
  }

  /** @param {Line} line */
  #note({ task, time }) {
    if (time > (this.#newest.get(task) ?? "")) this.#newest.set(task, time);
  }

  async #follow() {
    const { service, task, search = "" } = this.wanted;
    const had = new Map(this.#newest);
    const last = [...had.values()].sort().at(-1);
    const since = last && `${Date.parse(`${last.slice(0, 19)}Z`) / 1000}${last.slice(19, -1)}`;
    const tail = search || !last ? PAGE : undefined;
    const asked = query({
      stdout: 1,
      stderr: 1,
      follow: 1,
      timestamps: 1,
      details: 1,
      since,
      tail,
    });
    const path = task ? `/tasks/${encodeURIComponent(task)}` : `/services/${service}`;
    const response = await request(`${path}/logs${asked}`, { signal: this.#end.signal });
    this.trouble = "";
    for await (const { stream, text: whole } of logLines(chunks(response))) {
      const [, time, task, text] = /^(\S+) \S*swarm\.task\.id=(\w+)\S* (.*)/s.exec(whole) ?? [];
      if (!time || sortable(time) <= (had.get(task) ?? "")) continue;
      const line = { time: sortable(time), task, stream, text };
      this.#note(line);
      if (text.toLowerCase().includes(search.toLowerCase())) this.sink.newer(line);
    }
  }
}
