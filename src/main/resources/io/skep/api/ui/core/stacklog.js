// The logs of several services, merged by time. They are polled instead of followed, because each
// stream would take one of the six connections that a browser has for a server.
/** @import { Line, Lines } from "../types.js" */
/** @import { Sink } from "./log.js" */
import { pause, statusOf, wordsOf } from "./api.js";
import { PAGE, readPage } from "./log.js";
import { changed, state } from "./state.js";

const POLL_INTERVAL_MILLIS = 2000;
const POLL_LINES = 100;
const MAX_PARALLEL_REQUESTS = 2;

/** What has been read of the log of one service. */
class Source {
  /** Whether the first page has been read. */
  begun = false;
  /** Whether the daemon has refused the log. It records each refusal, so none is repeated. */
  refused = false;
  /** Where the lines before the shown ones begin; undefined if there are none. */
  older = /** @type {string | undefined} */ (undefined);
  /** Why lines are missing at present. */
  missing = /** @type {string[]} */ ([]);
  /** Whether more than a page of lines was written between two polls. */
  hasGap = false;
  /** The time of the newest line of each task. */
  #newest = /** @type {Map<string, string>} */ (new Map());
  /** The time of the service's newest line; undefined if only search results have been read. */
  #end = /** @type {string | undefined} */ (undefined);
  /** The states of the tasks at the last poll. */
  #polledStates = "";

  /**
   * @param {string} service its ID
   * @param {string} search
   * @param {AbortSignal} signal
   */
  constructor(service, search, signal) {
    this.service = service;
    this.search = search;
    this.signal = signal;
  }

  get name() {
    return state.live.serviceById.get(this.service)?.name ?? this.service;
  }

  /** Returns the newest page at first, and then the page before the shown lines. */
  async page() {
    const page = await this.#read({ limit: PAGE, search: this.search, before: this.older });
    if (!page) return undefined;
    if (!this.begun && !this.search) this.#end = page.lines.at(-1)?.time ?? "";
    this.begun = true;
    this.#keepNew(page.lines);
    return page;
  }

  /** Returns the lines that are new. A service is not asked while none of its tasks can write. */
  async poll() {
    const tasks = state.live.serviceById.get(this.service)?.tasks ?? [];
    const states = tasks.map((task) => `${task.id} ${task.state}`).join();
    const writes = tasks.some((task) => ["starting", "running"].includes(task.state));
    if (!writes && states === this.#polledStates) return [];
    let page = await this.#read({ limit: POLL_LINES });
    if (page && this.#leavesGap(page)) page = await this.#read({ limit: PAGE });
    if (!page) return [];
    this.hasGap ||= this.#leavesGap(page);
    this.#end = page.lines.at(-1)?.time ?? "";
    this.#polledStates = states;
    const search = this.search.toLowerCase();
    return this.#keepNew(page.lines).filter(({ text }) => text.toLowerCase().includes(search));
  }

  /** @param {Lines} page */
  #leavesGap({ lines, older }) {
    return !!older && this.#end !== undefined && lines[0]?.time > this.#end;
  }

  /**
   * Returns the lines that have not been read before, and notes that they have been now.
   * @param {Line[]} lines
   */
  #keepNew(lines) {
    const fresh = lines.filter(({ task, time }) => time > (this.#newest.get(task) ?? ""));
    fresh.forEach(({ task, time }) => this.#newest.set(task, time));
    return fresh;
  }

  /** @param {{ limit: number, search?: string, before?: string }} wanted */
  async #read(wanted) {
    try {
      const page = await readPage(this.service, wanted, this.signal);
      this.missing = page.missing?.map((each) => each.reason) ?? [];
      return page;
    } catch (error) {
      this.refused = statusOf(error) >= 400 && statusOf(error) < 429;
      this.missing = [wordsOf(error)];
      return undefined;
    }
  }
}

/**
 * @template T
 * @param {T[]} items
 * @param {(item: T) => Promise<unknown>} work
 */
async function forEachLimited(items, work) {
  const queue = items.values();
  const worker = async () => {
    for (const item of queue) await work(item);
  };
  await Promise.all(Array.from({ length: MAX_PARALLEL_REQUESTS }, worker));
}

/** @type {(a: Line, b: Line) => number} */
const byTime = (a, b) => +(a.time > b.time) - +(a.time < b.time);

/** Has the members of `Log` that the pane and its status use. */
export class StackLog {
  loading = true;
  trouble = "";
  #end = new AbortController();
  #sources;

  /**
   * @param {{ services: string[], search?: string }} wanted
   * @param {Sink} sink
   */
  constructor({ services, search = "" }, sink) {
    this.#sources = services.map((id) => new Source(id, search, this.#end.signal));
    this.search = search;
    this.sink = sink;
  }

  /** Is set if any service has lines before the shown ones. */
  get older() {
    return this.#sources.find((each) => each.older)?.older;
  }

  /** Why lines are missing. */
  get missing() {
    const reasons = this.#sources.flatMap(({ name, missing, hasGap }) =>
      hasGap ? [...missing, `${name} writes too fast for this page; open its own log`] : missing,
    );
    return [...new Set(reasons)];
  }

  close() {
    this.#end.abort();
  }

  /** @param {string} time that of the oldest line that is still shown */
  dropBefore(time) {
    this.#sources.filter((each) => each.begun).forEach((each) => (each.older = time));
  }

  /** Loads the newest lines, and polls for more until the log is closed. */
  async open() {
    if (this.search) await pause(300); // The user may go on typing.
    await this.#page(this.#sources);
    while (!this.#end.signal.aborted) {
      await pause(POLL_INTERVAL_MILLIS);
      const sources = document.hidden ? [] : this.#sources.filter((each) => !each.refused);
      await forEachLimited(sources, (source) => this.#poll(source));
      changed();
    }
  }

  async loadOlder() {
    if (!this.loading) await this.#page(this.#sources.filter((each) => each.older));
  }

  /** @param {Source} source */
  async #poll(source) {
    if (source.begun) return (await source.poll()).forEach(this.sink.newer);
    const page = await source.page();
    source.older = page?.older;
    page?.lines.forEach(this.sink.newer);
  }

  /**
   * Shows about one page of merged lines. It begins no earlier than the page of any service that
   * has older lines, so that the merged log has no holes.
   * @param {Source[]} sources
   */
  async #page(sources) {
    this.loading = true;
    changed();
    /** @type {Map<Source, Lines>} */
    const pages = new Map();
    await forEachLimited(sources, async (source) => {
      const page = await source.page();
      if (page) pages.set(source, page);
    });
    const all = [...pages.values()].flatMap((page) => page.lines).sort(byTime);
    const starts = [...pages.values()].map(({ older, lines }) => (older && lines[0]?.time) ?? "");
    const start = [all.at(-PAGE)?.time ?? "", ...starts].sort().at(-1) ?? "";
    pages.forEach(({ lines, older }, source) => {
      source.older = lines[0]?.time < start ? start : older;
    });
    this.sink.older(all.filter((line) => line.time >= start));
    this.loading = false;
    changed();
  }
}
