// The libraries that the daemon serves from their jars (see UiAssets), with the types that are used.
/// <reference lib="esnext" />
// @ts-expect-error: the file is in a jar
import * as lit from "./lib/lit-html.js";
// @ts-expect-error: the file is in a jar
import * as keying from "./lib/directives/keyed.js";
// @ts-expect-error: the file is in a jar
import * as living from "./lib/directives/live.js";
// @ts-expect-error: the file is in a jar
import * as repeating from "./lib/directives/repeat.js";

/** @type {(strings: TemplateStringsArray, ...values: unknown[]) => unknown} */
export const html = lit.html;

/** @type {(content: unknown, parent: HTMLElement) => void} */
export const render = lit.render;

/**
 * Makes the content anew when the key changes, so that no input outlives its object.
 * @type {(key: unknown, content: unknown) => unknown}
 */
export const keyed = keying.keyed;

/**
 * Sets a property also if the user has changed it.
 * @type {(value: unknown) => unknown}
 */
export const live = living.live;

/** @type {<T>(items: T[], key: (item: T) => unknown, show: (item: T) => unknown) => unknown} */
export const repeat = repeating.repeat;

/** @type {{ uPlot: any, Terminal: any, FitAddon: any }} */
export const scripts = /** @type {any} */ (globalThis);
