// What surrounds the views: the tabs, the notices, and the page to sign in.
/** @import { HealthState } from "./types.js" */
import { address, linkTo, linkWith } from "./core/address.js";
import { capital, clock, count } from "./core/format.js";
import { may, signIn, signOut, useToken } from "./core/session.js";
import { isTroubled, state, update } from "./core/state.js";
import { switchTheme } from "./core/theme.js";
import { html } from "./libraries.js";
import { sign } from "./parts/controls.js";
import { showHelp } from "./parts/help.js";
import { VIEWS, currentView, keyOf, offeredViews } from "./views/all.js";
import { waitingApprovals } from "./views/approvals.js";

/**
 * The state of each object that a tab counts.
 * @type {Record<string, () => HealthState[]>}
 */
const URGENT = {
  services: () => state.live.services.filter(isTroubled).map((each) => each.health.state),
  nodes: () => state.live.nodes.filter(isTroubled).map((each) => each.health.state),
  approvals: () => waitingApprovals().map(() => "degraded"),
};

export const frame = () =>
  html` <header>
      <a class="brand wide" href="#services">Skep</a>
      ${troubledLink()}
      <nav aria-label="Views">${offeredViews().map(tab)}</nav>
      <button id="menu" class="quiet" popovertarget="account" aria-label="Account">⋯</button>
      <div id="account" popover>
        <span class="dim who">${state.me?.subject}</span>
        <button class="quiet wide" title="Keyboard shortcuts" @click=${showHelp}>Shortcuts</button>
        <button class="quiet" @click=${switchTheme}>Theme</button>
        <button class="quiet" id="sign-out" @click=${signOut}>Sign out</button>
      </div>
    </header>
    ${notices()}
    <main class=${state.trouble ? "outdated" : ""}>${content()}</main>`;

let revealed = "";

/** Scrolls a narrow menu to the current view, once, so that the user can still scroll it. */
export function revealTab() {
  const current = document.querySelector("header [aria-current=page]");
  const wanted = `${address.view} ${innerWidth} ${current?.parentElement?.scrollWidth}`;
  if (wanted !== revealed) current?.scrollIntoView({ inline: "center", block: "nearest" });
  revealed = wanted;
}

function content() {
  if (address.view === "approvals") return currentView().view();
  if (!may("read", "service", "some")) {
    return html`<p class="empty">Your roles do not allow you to read any service.</p>`;
  }
  // The timeline stays, as the user may be dragging its slider.
  const travelling = Number(address.parameters.at) && !state.past && address.view !== "timeline";
  const loading = !state.live.index || travelling;
  return loading ? html`<p class="empty">Loading…</p>` : currentView().view();
}

/** @param {string} name */
const tab = (name) =>
  html`<a
    href=${linkTo(name, address.service)}
    title="Key ${keyOf(name)}"
    aria-current=${VIEWS[name] === currentView() && "page"}
    >${capital(name)}${counter(name)}</a
  >`;

/** @param {string} view */
function counter(view) {
  const states = URGENT[view]?.() ?? [];
  const worst = states.includes("failing") ? "failing" : "degraded";
  return states.length ? html`<span class="counter ${view} ${worst}">${states.length}</span>` : "";
}

/** A phone shows this count beside the menu, because the tab of the services can scroll away. */
function troubledLink() {
  const { services } = state.live;
  const troubled = services.filter(isTroubled).length;
  const label = `${count(troubled, "service")} in trouble`;
  return troubled
    ? html`<a id="troubled" class=${services[0].health.state} href="#services" aria-label=${label}>
        ${sign(services[0].health)} ${troubled}
      </a>`
    : "";
}

const notices = () => [
  state.trouble &&
    html`<div id="trouble" class="notice failing" role="alert">
      <span><b>Not live:</b> ${state.trouble}</span>
    </div>`,
  state.error &&
    html`<div id="error" class="notice failing" role="alert">
      <span class="grow">${state.error}</span>
      <button @click=${() => update({ error: "" })}>Close</button>
    </div>`,
  state.past &&
    html`<div id="past" class="notice degraded">
      <span class="grow">
        The swarm as it was ${state.past.time && `on ${clock(state.past.time)},`} after event
        ${state.past.index}
      </span>
      <a class="button" href=${linkWith({ at: null })}>Back to now</a>
    </div>`,
];

/** @param {SubmitEvent} event */
function submit(event) {
  event.preventDefault();
  useToken(/** @type {HTMLFormElement} */ (event.target).token.value.trim());
}

export const signInPage = () =>
  html` <form class="sign-in" @submit=${submit}>
    <h2 class="brand">Skep</h2>
    ${signIn.why && html`<p class="verdict failing" role="alert">${signIn.why}</p>`}
    ${signIn.waiting ? html`<p>Trying again…</p>` : ways()}
  </form>`;

const ways = () =>
  html` <p>Open the link that <code>skep ui</code> prints on a manager, or sign in.</p>
    <p class="bar">
      <input
        class="grow"
        name="token"
        type="password"
        aria-label="Token"
        placeholder="Token"
        required
      />
      <button class="primary">Sign in</button>
      ${signIn.hasOidc ? html`<a id="oidc" class="button" href="oidc/login">Single sign-on</a>` : ""}
    </p>`;
