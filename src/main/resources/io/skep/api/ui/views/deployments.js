// The deployments of "skep deploy": those under way first, then the newest.
/** @import { Deployment } from "../types.js" */
/** @import { Rows } from "../parts/list.js" */
import { address, linkWith, matches, replace } from "../core/address.js";
import { call, query } from "../core/api.js";
import { plain } from "../core/format.js";
import { resource } from "../core/resource.js";
import { moment, swarm } from "../core/state.js";
import { html, keyed } from "../libraries.js";
import { age, badge, search, sign } from "../parts/controls.js";
import { list, step } from "../parts/list.js";
import { details, look, progressWords, stateWords } from "./deployment.js";

const lists = resource(async (path) => {
  /** @type {Deployment[]} */
  const all = await call(path);
  return all.sort((a, b) => +!!a.endedAt - +!!b.endedAt);
}, 2000);

const deployments = () => lists(`/skep/v1/deployments${query(moment())}`, swarm().index);

/** @param {Deployment} deployment */
const isChosen = ({ id }) => id === address.parameters.deployment;

/** @returns {Rows<Deployment>} */
const rows = () => ({
  id: "deployments",
  items: (deployments().value ?? []).filter((each) =>
    matches(each.id, each.stack, each.by, each.message, each.commit, stateWords(each), each.reason),
  ),
  height: () => 54,
  key: (each) => each.id,
  row,
});

/** @param {number} by */
export const move = (by) => replace(linkWith({ deployment: step(rows(), isChosen, by)?.id }));

export function view() {
  const { value, error } = deployments();
  const chosen = address.parameters.deployment;
  const none = value?.length
    ? "No deployment matches."
    : "No deployments by “skep deploy”. Other changes are in the timeline.";
  return html`<section>
      <div class="bar">${search("deployments")}</div>
      ${list(rows(), error ?? (value ? none : "Loading…"))}
    </section>
    ${chosen && keyed(chosen, details(chosen))}`;
}

/** @param {Deployment} deployment */
function row(deployment) {
  const { id, stack, message, undoes, by, startedAt, reason } = deployment;
  const note = reason ?? progressWords(deployment);
  return html`<a
    class="row signed"
    href=${linkWith({ deployment: id })}
    aria-current=${isChosen(deployment)}
  >
    ${sign(look(deployment))}
    <div class="line">
      <span class="grow">
        <b>${stack}</b> ${plain(message) || (undoes && `Undo of ${undoes.slice(0, 12)}`)}
      </span>
      ${badge(look(deployment), stateWords(deployment))}
    </div>
    <div class="dim">${by}, ${age(startedAt)}${note && ` · ${note}`}</div>
  </a>`;
}
