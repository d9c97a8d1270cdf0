// The keyboard shortcuts.
import { address, linkTo, linkWith, replace } from "./core/address.js";
import { switchTheme } from "./core/theme.js";
import { showHelp } from "./parts/help.js";
import { currentView, keyOf, offeredViews } from "./views/all.js";

/** @param {string} selector */
const find = (selector) => /** @type {HTMLElement | null} */ (document.querySelector(selector));

/** @param {number} by */
function switchTab(by) {
  const tabs = [...document.querySelectorAll("aside .tabs a")];
  const at = tabs.findIndex((tab) => tab.ariaCurrent === "true");
  const link = tabs.at((at + by) % tabs.length)?.getAttribute("href");
  if (link) replace(link);
}

/** @type {Record<string, () => void>} */
const ACTIONS = {
  "/": () => find("[type=search]")?.focus(),
  j: () => currentView().move(1),
  k: () => currentView().move(-1),
  h: () => switchTab(-1),
  l: () => switchTab(1),
  n: () => replace(linkWith({ at: null })),
  t: switchTheme,
  "?": showHelp,
  Escape: () => replace(find("aside .close")?.getAttribute("href") ?? linkTo(address.view)),
};

/** @param {KeyboardEvent} event */
export function onKey(event) {
  const { key } = event;
  const target = /** @type {HTMLInputElement} */ (event.target);
  if (event.ctrlKey || event.metaKey || event.altKey) return;
  if (find("dialog[open]") || target.closest("#terminal")) return;
  if (target.matches("input:not([type=range], [type=checkbox]), select")) {
    if (key === "Escape" || (key === "Enter" && target.type === "search")) target.blur();
    return;
  }
  const view = offeredViews().find((name) => keyOf(name) === key);
  if (view) {
    history.pushState(null, "");
    replace(linkTo(view, address.service));
  } else if (Object.hasOwn(ACTIONS, key)) ACTIONS[key]();
  else return;
  event.preventDefault();
}
