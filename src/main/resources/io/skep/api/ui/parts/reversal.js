// Cancels a deployment that is under way, undoes one that has ended, and starts a stopped service.
/** @import { Deployment, DeploymentPlan, Service } from "../types.js" */
import { deploymentLink } from "../core/address.js";
import { call } from "../core/api.js";
import { deploymentTitle } from "../core/deployments.js";
import { report } from "../core/state.js";
import { html } from "../libraries.js";
import { deploymentPlan } from "./changes.js";
import { valueOf } from "./controls.js";
import { ask } from "./dialog.js";
import { attempt, propose } from "./proposal.js";

/**
 * The button that fits the state of a deployment.
 * @param {Deployment} deployment
 */
export function reversal(deployment) {
  if (deployment.state === "rolled_back") return "";
  return deployment.endedAt
    ? html`<button id="undo" @click=${() => undo(deployment).catch(report)}>Undo…</button>`
    : html`<button id="stop" @click=${() => cancel(deployment)}>
        Cancel ${deployment.state === "running" ? "deployment" : "rollback"}…
      </button>`;
}

/** @param {Deployment} deployment */
async function cancel({ id, stack, state }) {
  const json = { message: "", rollback: state === "running" };
  const what = json.rollback ? "deployment" : "rollback";
  const title = `Cancel the ${what} of ${stack}`;
  const options = html`<input
      id="reason"
      class="whole"
      maxlength="500"
      aria-label="Reason"
      placeholder="Reason (optional)"
      @input=${(/** @type {Event} */ event) => (json.message = valueOf(event))}
    />
    <label>
      <input type="checkbox" checked @change=${() => (json.rollback = !json.rollback)} />
      Roll back what it has changed, unless its author turned rollback off
    </label>`;
  const form = html`${json.rollback ? options : ""}
    <p class="dim">Without a rollback, the stack may keep a mix of old and new services.</p>`;
  const send = () => call(`/skep/v1/deployments/${id}/cancel`, { json });
  if (await ask(title, form, `Cancel ${what}`, "Let it run")) {
    await attempt({ title, object: id, send });
  }
}

/** @param {Deployment} deployment */
function undo(deployment) {
  const { id, stack } = deployment;
  const title = `Undo “${deploymentTitle(deployment)}” in ${stack}`;
  return proposeDeployment({ title, object: id }, `/skep/v1/deployments/${id}/undo`, {}, "Undo");
}

/** @param {Service} service */
export function start({ id, name, stack = name }) {
  const path = `/skep/v1/stacks/${encodeURIComponent(stack)}/start`;
  const about = { title: `Start ${name}`, object: id };
  return proposeDeployment(about, path, { services: [name] }, "Start");
}

/**
 * Previews a request that starts a deployment, and goes to the deployment once it has started.
 * @type {(about: { title: string, object: string }, path: string, json: object, yes: string) => Promise<void>}
 */
async function proposeDeployment(about, path, json, yes) {
  /** @type {DeploymentPlan} */
  const preview = await call(`${path}?dryRun=true`, { json });
  const send = async () => {
    // With the plan, the daemon refuses anything but what the user has seen.
    const started = await call(path, { json: { ...json, plan: preview.plan } });
    if (started.id) location.assign(deploymentLink(started.id));
  };
  if (preview.refusals.length || !preview.changes) await ask(about.title, deploymentPlan(preview));
  else await propose({ ...about, send }, deploymentPlan(preview), yes);
}
