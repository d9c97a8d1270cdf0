// The specs that a service has had, who made them, and the way back to each.
/** @import { Revision, Service } from "../types.js" */
/** @import { Rows } from "../parts/list.js" */
import { address, linkWith, matches, replace } from "../core/address.js";
import { call, query } from "../core/api.js";
import { clock } from "../core/format.js";
import { allows } from "../core/report.js";
import { resource } from "../core/resource.js";
import { chosenService, report, state } from "../core/state.js";
import { html } from "../libraries.js";
import { differences } from "../parts/changes.js";
import { heading, search, serviceChooser } from "../parts/controls.js";
import { list, step } from "../parts/list.js";
import { proposeForService } from "../parts/proposal.js";
import { heldNotices } from "./approvals.js";

/** @typedef {{ revisions: Revision[], next?: number }} Page */

const LINES = 200;
const pages = resource((path) => /** @type {Promise<Page>} */ (call(path)));

/** For each page that the user has gone back, the revision before which it ends. */
const ends = () => address.parameters.before?.split("-") ?? [];
const folds = () => address.parameters.fold !== "no";

/** @returns {{ value?: Page, error?: string }} */
function page() {
  const service = chosenService();
  if (!service) return { error: "Choose a service." };
  const before = ends().at(-1) ?? (state.past && service.revision + 1);
  const path = `/skep/v1/services/${service.id}/revisions${query({ limit: LINES, fold: folds(), before })}`;
  return pages(path, `${service.revision} ${service.update}`);
}

/** @param {Revision} each */
const isChosen = (each) => `${each.revision}` === address.parameters.revision;

/** @returns {Rows<Revision>} */
const rows = () => ({
  id: "revisions",
  items: (page().value?.revisions ?? [])
    .filter((each) => matches(each.changed, each.principal))
    .reverse(),
  height: () => 54,
  key: (each) => each.revision,
  row,
});

/** @param {number} by */
export const move = (by) => replace(linkWith({ revision: step(rows(), isChosen, by)?.revision }));

export function view() {
  const service = chosenService();
  const { value, error } = page();
  const chosen = value?.revisions.find(isChosen);
  return html`<section>
      <div class="bar">${serviceChooser()}${search("this page of revisions")}</div>
      ${list(rows(), error ?? (value ? "No revision on this page matches." : "Loading…"))}
      ${value && pager(value)}
    </section>
    ${service && chosen && details(service, chosen)}`;
}

/** @param {Revision} revision */
const whenAndWho = ({ folded, time, principal, approver }) =>
  `${folded?.firstTime ? `${clock(folded.firstTime)} to ` : ""}${clock(time)}, ` +
  `${principal.replace(/^\w+:|(\(\d+\))?(@\w{25})?$/g, "")}${approver ? `, approved by ${approver}` : ""}`;

/** @param {Revision} each */
const row = (each) =>
  html`<a class="row" href=${linkWith({ revision: each.revision })} aria-current=${isChosen(each)}>
    <div class="line">
      <b>${each.folded && `${each.folded.firstRevision}–`}${each.revision}</b>
      <span class="grow">${each.changed}</span>
      <span class="dim spare">${rollout(each)}</span>
    </div>
    <div class="dim">${whenAndWho(each)}</div>
  </a>`;

/**
 * Is shown only if there is more than one page, or something to unfold.
 * @param {Page} page
 */
function pager({ next, revisions }) {
  if (!next && !ends().length && folds() && !revisions.some((each) => each.folded)) return "";
  /** @type {(to: unknown[]) => () => void} */
  const turn = (to) => () => replace(linkWith({ before: to.join("-"), revision: null }));
  const toggle = () => replace(linkWith({ fold: folds() ? "no" : null, revision: null }));
  return html`<div class="bar">
    <button id="newer" ?disabled=${!ends().length} @click=${turn(ends().slice(0, -1))}>
      Newer
    </button>
    <button id="older" ?disabled=${!next} @click=${turn([...ends(), next])}>Older</button>
    <button id="fold" @click=${toggle}>
      ${folds() ? "List each run and scaling" : "Fold runs and scalings"}
    </button>
  </div>`;
}

/** @type {(service: Service, revision: Revision) => unknown} */
const details = (service, each) =>
  html`<aside>
    ${heading(`Revision ${each.revision}`, linkWith({ revision: null }), whenAndWho(each))}
    ${heldNotices(service.id)}
    <div class="bar">
      ${
        each.revision === service.revision
          ? html`<span class="dim">This is the present revision.</span>`
          : allows(service, "update")
            ? html`<button id="return" @click=${() => goBack(service, each.revision).catch(report)}>
                Return to it…
              </button>`
            : ""
      }
    </div>
    ${differences(each.differences.map((change) => change.text))}
    <p class="dim">${each.cause}</p>
  </aside>`;

/**
 * @param {Service} service
 * @param {number} revision
 */
async function goBack({ id, name }, revision) {
  const { Version } = await call(`/services/${id}`);
  await proposeForService({
    title: `Return ${name} to revision ${revision}`,
    yes: "Return",
    object: id,
    path: `/skep/v1/services/${id}/rollback?revision=${revision}&version=${Version.Index}`,
    json: {},
  });
}

/**
 * A failed revision keeps the state in which its rollback began.
 * @param {Revision} revision
 */
function rollout({ superseded, sameAs, updateStatus }) {
  if (superseded) return "superseded";
  const state = updateStatus?.State ?? "";
  return state === "rollback_started" && !sameAs ? "rolled back" : state.replace("_", " ");
}
