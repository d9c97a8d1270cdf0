// Signs in, and draws the view that the address names: #VIEW/SERVICE.
import { html, render } from "./lib/lit-html.js";
import { call, request } from "./api.js";
import { clock } from "./parts.js";
import { follow, report, state, travel, update } from "./state.js";
import * as logs from "./logs.js";
import * as nodes from "./nodes.js";
import * as revisions from "./revisions.js";
import * as services from "./services.js";
import * as timeline from "./timeline.js";

const views = { services, timeline, nodes, logs, revisions };
let current = "services";
let visit = new AbortController();
let stream = new AbortController();
let hasOidc = false;
let frame = 0;

function navigate() {
  if (location.hash.startsWith("#link=")) return location.reload();
  const [name, chosen = ""] = location.hash.slice(1).split("/");
  update({ chosen, search: name === current ? state.search : "" });
  current = Object.hasOwn(views, name) ? name : "services";
  visit.abort();
  visit = new AbortController();
  if (state.me) views[current].enter?.(visit.signal);
}

/** Hidden tabs give their connection up, as a browser has only six for each server. */
function connect() {
  stream.abort();
  stream = new AbortController();
  if (state.me && !document.hidden) follow(stream.signal);
}

function switchTheme() {
  const dark = localStorage.theme
    ? localStorage.theme === "dark"
    : matchMedia("(prefers-color-scheme: dark)").matches;
  document.documentElement.style.colorScheme = localStorage.theme = dark ? "light" : "dark";
}

function onKey(event) {
  const { key, target } = event;
  if (event.ctrlKey || event.metaKey || event.altKey || target.closest("dialog[open], #terminal"))
    return;
  if (target.matches("input:not([type=range]), select")) {
    if (key === "Escape" || (key === "Enter" && target.type === "search")) target.blur();
    return;
  }
  const action = {
    ...Object.fromEntries(
      Object.keys(views).map((name, at) => [
        at + 1,
        () => (location.hash = `${name}/${state.chosen}`),
      ]),
    ),
    "/": () => document.querySelector("[type=search]")?.focus(),
    j: () => views[current].move(1),
    k: () => views[current].move(-1),
    n: () => travel(null),
    t: switchTheme,
    Escape: () => (location.hash = current),
  }[key];
  if (action) {
    event.preventDefault();
    action();
  }
}

async function signOut() {
  await request("/skep/v1/ui/session", { method: "DELETE" }).catch(report);
  delete localStorage.token;
  location.reload();
}

function signIn(event) {
  event.preventDefault();
  localStorage.token = event.target.token.value.trim();
  location.reload();
}

const signInPage = () =>
  html`<form class="sign-in" @submit=${signIn}>
    <h2>Skep</h2>
    <p>Open the link that <code>skep ui</code> prints on a manager, or sign in.</p>
    <p class="line">
      <input
        class="grow"
        name="token"
        type="password"
        aria-label="Token"
        placeholder="Token"
        required
      /><button>Sign in</button
      >${hasOidc ? html`<a id="oidc" class="button" href="oidc/login">Single sign-on</a>` : ""}
    </p>
    <p class="bad" role="alert">${state.error}</p>
  </form>`;

const page = () =>
  html`<header>
      <b class="warn">Skep</b>
      <nav>
        ${Object.keys(views).map((name, at) => html`<a href="#${name}/${state.chosen}" aria-current=${name === current && "page"}><kbd>${at + 1}</kbd> ${name[0].toUpperCase() + name.slice(1)}</a>`)}
      </nav>
      <span class="grow dim"><kbd>j k: select</kbd></span
      ><span class="dim wide">${state.me.subject}</span
      ><button @click=${switchTheme}>Theme <kbd>t</kbd></button
      ><button @click=${signOut}>Sign out</button>
    </header>
    ${state.trouble && html`<div class="bar notice bad" role="alert">Not live: ${state.trouble}</div>`}
    ${state.error && html`<div class="bar notice bad" role="alert"><span class="grow">${state.error}</span><button @click=${() => update({ error: "" })}>OK</button></div>`}
    <main>${views[current].view()}</main>
    ${
      state.past &&
      html`<div class="bar notice warn">
        <span class="grow"
          >The swarm as it was on ${clock(state.past.time)}, after event ${state.past.index}</span
        ><button @click=${() => travel(null)}>Now <kbd>n</kbd></button>
      </div>`
    }`;

function draw() {
  frame ||= requestAnimationFrame(() => {
    frame = 0;
    render(state.me ? page() : signInPage(), document.getElementById("app"));
  });
}

async function authenticate() {
  const link = /^#link=(.*)/.exec(location.hash)?.[1];
  if (link !== undefined) history.replaceState(null, "", "#services");
  const { token, oidc } = await call("session", { json: { link } });
  hasOidc = oidc;
  if (token) localStorage.token = token;
  try {
    state.me = await call("/skep/v1/access/self");
  } catch (error) {
    if (error.status !== 401) throw error;
    if (link || localStorage.token) state.error = "This link or token is wrong, used or expired.";
    delete localStorage.token;
  }
}

document.documentElement.style.colorScheme = localStorage.theme ?? "";
await authenticate().catch(report);
addEventListener("skep-changed", draw);
addEventListener("resize", draw);
addEventListener("hashchange", navigate);
addEventListener("keydown", onKey);
document.addEventListener("visibilitychange", connect);
navigate();
connect();
