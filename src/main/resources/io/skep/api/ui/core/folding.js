// Folds the repeats of a failure into one line, and likewise the routine between two actions.
/** @import { TimelineEntry, TimelinePage } from "../types.js" */

/** @typedef {TimelineEntry & { times?: number, since?: number }} Line */
/** @typedef {{ role: "fold", index: number, count: number }} Fold */

/** A failure that returns after a longer pause is another incident. */
const LONGEST_PAUSE = 15 * 60_000;

/** @param {Pick<TimelinePage, "entries" | "until" | "routine">} page */
export function fold({ entries, until, routine }) {
  /** @type {(Line | Fold)[]} */
  const lines = [];
  /** @type {Map<string | undefined, Line>} */
  const series = new Map();
  /** @type {Fold} */
  let rest = { role: "fold", index: until, count: routine };
  for (const entry of entries) {
    if (entry.role === "action") {
      if (rest.count) lines.push(rest);
      rest = { role: "fold", index: entry.index - 1, count: 0 };
    }
    rest.count += entry.routine;
    const newest = series.get(entry.series);
    if (newest && (newest.since ?? newest.time) - entry.time < LONGEST_PAUSE) {
      Object.assign(newest, { times: (newest.times ?? 1) + 1, since: entry.time });
    } else {
      const line = { ...entry };
      lines.push(line);
      if (entry.series) series.set(entry.series, line);
    }
  }
  return rest.count ? [...lines, rest] : lines;
}
