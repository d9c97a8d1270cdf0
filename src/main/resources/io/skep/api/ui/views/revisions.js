// The specs that a service has had, who made them, and the way back to each.
/** @import { Revision, Service } from "../types.js" */
/** @import { Rows } from "../parts/list.js" */
import { address, deploymentLink, linkWith, matches, replace } from "../core/address.js";
import { call, query } from "../core/api.js";
import { deploymentById, deploymentTitle } from "../core/deployments.js";
import { clock } from "../core/format.js";
import { allows } from "../core/report.js";
import { resource } from "../core/resource.js";
import { chosenService, state } from "../core/state.js";
import { html, keyed } from "../libraries.js";
import { differences } from "../parts/changes.js";
import { badge, heading, search, serviceChooser } from "../parts/controls.js";
import { wrappingList, wrappingStep } from "../parts/list.js";
import { offeredRollback, rollbackButton } from "../parts/rollback.js";
import { heldNotices } from "./approvals.js";
import { revisionSpec } from "./configuration.js";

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

/**
 * Returns the deployment that made a revision, if it is still listed. The cause of such a revision
 * is "command:ID skep deploy", and ends with "rollback" if the deployment was rolling back.
 * @param {Revision} revision
 */
function originOf({ cause }) {
  const [, id, words] = /^command:(\w+) (.*)/.exec(cause) ?? [];
  const deployment = deploymentById(id);
  if (!deployment) return undefined;
  const title = deploymentTitle(deployment);
  return { id, title: words.endsWith("rollback") ? `Rollback of “${title}”` : title };
}

/** @returns {Omit<Rows<Revision>, "height">} */
const rows = () => ({
  id: "revisions",
  items: (page().value?.revisions ?? [])
    .filter((each) => matches(originOf(each)?.title, each.changed, each.principal))
    .reverse(),
  key: (each) => each.revision,
  row,
});

/** @param {number} by */
export const move = (by) =>
  replace(linkWith({ revision: wrappingStep(rows(), isChosen, by)?.revision }));

export function view() {
  const service = chosenService();
  const { value, error } = page();
  const chosen = value?.revisions.find(isChosen);
  return html`<section>
      <div class="bar">${serviceChooser()}${search("this page of revisions")}</div>
      ${wrappingList(rows(), error ?? (value ? "No revision on this page matches." : "Loading…"))}
      ${value && pager(value)}
    </section>
    ${service && chosen && details(service, chosen)}`;
}

/** @param {Revision} revision */
const whenAndWho = ({ folded, time, principal, approver }) =>
  `${folded?.firstTime ? `${clock(folded.firstTime)} to ` : ""}${clock(time)}, ` +
  `${principal.replace(/^\w+:|(\(\d+\))?(@\w{25})?$/g, "")}${approver ? `, approved by ${approver}` : ""}`;

/** @param {Revision} each */
function row(each) {
  const { revision, folded, changed } = each;
  const title = originOf(each)?.title;
  return html`<a class="row" href=${linkWith({ revision })} aria-current=${isChosen(each)}>
    <div class="line">
      <b>${folded && `${folded.firstRevision}–`}${revision}</b>
      ${title ? html`<b class="grow">${title}</b>` : html`<span class="grow">${changed}</span>`}
      ${hasFailed(each) ? failure(each) : html`<span class="dim spare">${rollout(each)}</span>`}
    </div>
    ${title && html`<div>${changed}</div>`}
    <div class="dim">${whenAndWho(each)}</div>
  </a>`;
}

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
    ${
      hasFailed(each)
        ? html`<p class="verdict failing">${failure(each)} ${each.updateStatus?.Message}</p>`
        : ""
    }
    ${deploymentLine(each)} ${heldNotices(service.id)}
    <div class="bar">
      ${
        each.revision === service.revision
          ? html`${offeredRollback(service)}<span class="dim">This is the current revision.</span>`
          : allows(service, "update")
            ? rollbackButton(service, each.revision)
            : ""
      }
    </div>
    ${differences(each.differences.map((change) => change.text))}
    <h3>Configuration</h3>
    ${keyed(`${service.id} ${each.revision}`, revisionSpec(each.spec))}
  </aside>`;

/** @param {Revision} revision */
function deploymentLine(revision) {
  const origin = originOf(revision);
  return origin && html`<p>Deployment: <a href=${deploymentLink(origin.id)}>${origin.title}</a></p>`;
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

/** @param {Revision} revision */
const hasFailed = (revision) => /paused|rolled back/.test(rollout(revision));

/** @param {Revision} revision */
const failure = (revision) => badge({ state: "failing" }, rollout(revision));
