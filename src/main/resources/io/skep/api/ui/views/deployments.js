// The deployments of "skep deploy": those under way first, then the newest.
/** @import { Deployment } from "../types.js" */
/** @import { Rows } from "../parts/list.js" */
import { address, linkWith, matches, replace } from "../core/address.js";
import { deploymentTitle, deployments } from "../core/deployments.js";
import { html, keyed } from "../libraries.js";
import { age, badge, search, sign, stackName } from "../parts/controls.js";
import { wrappingList, wrappingStep } from "../parts/list.js";
import { details, look, progressWords, stateWords } from "./deployment.js";

/** @param {Deployment} deployment */
const isChosen = ({ id }) => id === address.parameters.deployment;

/** @param {Deployment} deployment */
function isFound(deployment) {
  const { id, stack, by, message, commit, reason } = deployment;
  const title = deploymentTitle(deployment);
  return matches(id, stack, by, title, message, commit, stateWords(deployment), reason);
}

/** @returns {Omit<Rows<Deployment>, "height">} */
const rows = () => ({
  id: "deployments",
  items: (deployments().value ?? []).filter(isFound),
  key: (each) => each.id,
  row,
});

/** @param {number} by */
export const move = (by) =>
  replace(linkWith({ deployment: wrappingStep(rows(), isChosen, by)?.id }));

export function view() {
  const { value, error } = deployments();
  const chosen = address.parameters.deployment;
  const none = value?.length
    ? "No deployment matches."
    : "No deployments by “skep deploy”. Other changes are in the timeline.";
  return html`<section>
      <div class="bar">${search("deployments")}</div>
      ${wrappingList(rows(), error ?? (value ? none : "Loading…"))}
    </section>
    ${chosen && keyed(chosen, details(chosen))}`;
}

/** @param {Deployment} deployment */
function row(deployment) {
  const { id, stack, by, startedAt, reason } = deployment;
  const note = reason ?? progressWords(deployment);
  return html`<div class="row signed" aria-current=${isChosen(deployment)}>
    ${sign(look(deployment))}
    <div class="line">
      <a class="cover grow" href=${linkWith({ deployment: id })}>${deploymentTitle(deployment)}</a>
      ${badge(look(deployment), stateWords(deployment))}
    </div>
    <div class="dim">${stackName(stack)} · ${by}, ${age(startedAt)}${note && ` · ${note}`}</div>
  </div>`;
}
