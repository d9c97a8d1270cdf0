// Times and amounts in words.
import { now } from "./state.js";

/** @type {[number, string][]} */
const SPANS = [
  [86400, "d"],
  [3600, "h"],
  [60, "min"],
  [1, "s"],
];

/**
 * Returns "2 h 5 min".
 * @param {number} millis
 * @param {number} units how many at most
 */
export function duration(millis, units = 2) {
  const seconds = Math.max(0, Math.floor(millis / 1000));
  const first = SPANS.findIndex(([size]) => seconds >= size);
  if (first < 0) return "0 s";
  return SPANS.slice(first, first + units)
    .map(([size, unit], at) => [
      Math.floor((at ? seconds % SPANS[first][0] : seconds) / size),
      unit,
    ])
    .filter(([amount]) => amount)
    .map((part) => part.join(" "))
    .join(" ");
}

/** @param {number | string} time */
export const ago = (time) => `${duration(now() - new Date(time).getTime(), 1)} ago`;

// Swedish writes dates as ISO 8601 does.
const CLOCK = new Intl.DateTimeFormat("sv", { dateStyle: "short", timeStyle: "medium" });

/**
 * The date and time in the browser's zone.
 * @param {number | string} time
 */
export const clock = (time) => CLOCK.format(new Date(time));

/** @param {number} value */
const rounded = (value) => (value >= 100 ? Math.round(value) : Number(value.toPrecision(3)));

/** @param {number} amount */
export function bytes(amount) {
  const power = Math.min(4, Math.floor(Math.log2(Math.max(1, amount)) / 10));
  return `${rounded(amount / 1024 ** power)} ${["B", "KiB", "MiB", "GiB", "TiB"][power]}`;
}

/** @param {number} amount */
export const cores = (amount) => count(rounded(Number(amount.toFixed(3))), "core");

/**
 * @param {number} amount
 * @param {string} noun
 */
export const count = (amount, noun) =>
  `${amount.toLocaleString("en")} ${noun}${amount === 1 ? "" : "s"}`;

/** @param {string} word */
export const capital = (word) => word[0].toUpperCase() + word.slice(1);

/** @param {string} image */
export const withoutDigest = (image) => image.replace(/@.*/, "");

/** Colours, and characters that would turn the direction of the text after them. */
// eslint-disable-next-line no-control-regex
const INVISIBLE = /\x1b\[[\d;?]*[A-Za-z]|[\u202a-\u202e\u2066-\u2069]|\r?\n?$/g;

/** @param {string} line of a container's output */
export const plain = (line) => line.replace(INVISIBLE, "");
