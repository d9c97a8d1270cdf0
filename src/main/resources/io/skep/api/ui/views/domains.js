// The domains of a stack or of a service, with links to their sites and their certificates.
/** @import { Domain, HealthState } from "../types.js" */
import { linkTo } from "../core/address.js";
import { call, query, statusOf, wordsOf } from "../core/api.js";
import { changed, state } from "../core/state.js";
import { html } from "../libraries.js";
import { sign } from "../parts/controls.js";

/** The daemon makes a TLS handshake for each domain of a request. */
const REFRESH_INTERVAL_MILLIS = 60_000;
const HOST_NAME = /^[\p{L}\p{N}_-]+(\.[\p{L}\p{N}_-]+)*$/u;

/**
 * By the state of a certificate. All other states are failing.
 * @type {Record<string, HealthState>}
 */
const LOOKS = { valid: "healthy", expiring: "degraded" };

/**
 * By the path of the request. A `resource` would load again after each action, and at each return
 * from another service.
 * @type {Map<string, { askedAt: number, value?: Domain[], error?: string }>}
 */
const answers = new Map();

/** @param {string} path */
function load(path) {
  const known = answers.get(path) ?? { askedAt: -Infinity };
  if (performance.now() - known.askedAt < REFRESH_INTERVAL_MILLIS) return known;
  known.askedAt = performance.now();
  answers.set(path, known);
  call(path)
    .then(
      ({ domains }) => Object.assign(known, { value: domains, error: "" }),
      // An earlier release answers 404, and a role without the permission gets 403.
      (error) => (known.error = [403, 404].includes(statusOf(error)) ? "" : wordsOf(error)),
    )
    .then(changed);
  return known;
}

/** @param {{ stack: string } | { service: string }} owner */
export function domains(owner) {
  if (state.past) return "";
  const { value = [], error } = load(`/skep/v1/domains${query(owner)}`);
  if (!value.length) return "";
  return html`<div id="domains">
    <h3>Domains</h3>
    ${error && html`<p class="dim">This may be outdated: ${error}</p>`}
    ${value.map((each) => entry(each, "stack" in owner))}
  </div>`;
}

/**
 * Only a plain host name becomes a link, because a label can hold any text.
 * @type {(domain: Domain, withService: boolean) => unknown}
 */
function entry({ domain, service, certificate }, withService) {
  const look = LOOKS[certificate.state] ?? "failing";
  const site = HOST_NAME.test(domain)
    ? html`<a class="site" href="https://${domain}/" target="_blank" rel="noreferrer">${domain} ↗</a>`
    : domain;
  return html`<div class="entry">
    ${sign({ state: look })}
    <div>
      <div class="line">
        <span class="grow">${site}</span>
        ${withService ? html`<a href=${linkTo("services", service)}>${service}</a>` : ""}
      </div>
      <div class=${look === "healthy" ? "dim" : look}>${certificate.summary}</div>
    </div>
  </div>`;
}
