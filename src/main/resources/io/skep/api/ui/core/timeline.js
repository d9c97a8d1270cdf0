// Loads the timeline, and extends it at both ends.
/** @import { TimelinePage } from "../types.js" */
import { call, query } from "./api.js";
import { resource } from "./resource.js";
import { changed } from "./state.js";

export const MOST_ENTRIES = 20_000;

/** @type {(range: { show: string, after?: number, until: number }) => Promise<TimelinePage>} */
const page = (range) => call(`/skep/v1/timeline${query(range)}`);

/** @type {{ show: string, page: TimelinePage } | undefined} */
let kept;
let top = 0;
/** The user has asked for the page up to this event. */
let older = 0;

/** @type {(newer: TimelinePage, older: TimelinePage) => TimelinePage} */
function join(newer, { after, more, routine, entries }) {
  const last = newer.entries.at(-1);
  const own = last ? newer.entries.with(-1, { ...last, routine: last.routine + routine }) : [];
  const trailing = newer.routine + (last ? 0 : routine);
  return { ...newer, after, more, routine: trailing, entries: [...own, ...entries] };
}

const load = resource(async (show) => {
  const until = top;
  let known = kept?.show === show ? kept.page : undefined;
  if (!known || until < known.until || known.entries.length > MOST_ENTRIES) {
    older = 0;
    known = await page({ show, until });
  } else if (until > known.until) {
    const news = await page({ show, after: known.until, until });
    known = news.after === known.until ? join(news, known) : news;
  }
  if (known.more && older === known.after) known = join(known, await page({ show, until: older }));
  kept = { show, page: known };
  return known;
});

const actions = resource((until) => page({ show: "actions", until: Number(until) }));

/**
 * @param {string} show
 * @param {number} until
 */
export function timeline(show, until) {
  top = until;
  return load(show, `${until} ${older}`);
}

/**
 * What people did before a page, which a crash loop may have filled.
 * @param {TimelinePage} loaded
 */
export const actionsBefore = ({ after }) => actions(`${after}`);

/** @param {TimelinePage} loaded */
export function loadOlder({ after }) {
  older = after;
  changed();
}
