// Lists: long ones, of which only the visible rows exist, and those whose rows wrap their text.
import { changed } from "../core/state.js";
import { html, repeat } from "../libraries.js";

/**
 * @template T
 * @typedef {object} Rows
 * @property {string} id that of the element
 * @property {T[]} items
 * @property {(item: T) => number} height in pixels
 * @property {(item: T) => unknown} key
 * @property {(item: T) => unknown} row
 */

/** How many pixels beyond the window have rows, so that scrolling shows no gap. */
const AHEAD = 400;

/**
 * @template T
 * @param {Rows<T>} rows
 * @param {unknown} empty
 */
export function list({ id, items, height, key, row }, empty) {
  const total = items.reduce((sum, item) => sum + height(item), 0);
  const scrolled = Math.min(document.getElementById(id)?.scrollTop ?? 0, total - innerHeight);
  const visible = [];
  let before = 0;
  let top = 0;
  for (const item of items) {
    if (top > Math.max(0, scrolled) + 2 * innerHeight) break;
    top += height(item);
    if (top < scrolled - AHEAD) before = top;
    else visible.push(item);
  }
  return html`<div id=${id} class="list" @scroll=${changed}>
    ${items.length ? "" : html`<p class="empty">${empty}</p>`}
    <div style="height: ${total}px; padding-top: ${before}px">
      ${repeat(visible, key, (item) => html`<div style="height: ${height(item)}px">${row(item)}</div>`)}
    </div>
  </div>`;
}

/**
 * Returns the item that is some steps from the current one, and scrolls to it.
 * @template T
 * @param {Rows<T>} rows
 * @param {(item: T) => boolean} isCurrent
 * @param {number} by
 * @param {(item: T) => boolean} selectable
 * @returns {T | undefined}
 */
export function step({ id, items, height }, isCurrent, by, selectable = () => true) {
  const item = neighbour(items.filter(selectable), isCurrent, by);
  const element = document.getElementById(id);
  if (item && element) {
    const top = items.slice(0, items.indexOf(item)).reduce((sum, each) => sum + height(each), 0);
    element.scrollTo(0, top - element.clientHeight / 2);
  }
  return item;
}

/**
 * A list whose rows are as high as their text needs. All of its rows exist.
 * @template T
 * @param {Omit<Rows<T>, "height">} rows
 * @param {unknown} empty
 */
export const wrappingList = ({ id, items, key, row }, empty) =>
  html`<div id=${id} class="list wrapping">
    ${items.length ? repeat(items, key, row) : html`<p class="empty">${empty}</p>`}
  </div>`;

/**
 * Does what `step` does, in a wrapping list.
 * @template T
 * @param {Omit<Rows<T>, "height">} rows
 * @param {(item: T) => boolean} isCurrent
 * @param {number} by
 */
export function wrappingStep({ id, items }, isCurrent, by) {
  const item = neighbour(items, isCurrent, by);
  const row = item && document.getElementById(id)?.children[items.indexOf(item)];
  row?.scrollIntoView({ block: "nearest" });
  return item;
}

/**
 * @template T
 * @param {T[]} items
 * @param {(item: T) => boolean} isCurrent
 * @param {number} by
 * @returns {T | undefined}
 */
export const neighbour = (items, isCurrent, by) =>
  items[Math.min(items.length - 1, Math.max(0, items.findIndex(isCurrent) + by))];
