// The details of one deployment: its outcome, its steps, and the output of the one that failed.
/** @import { Deployment, DeploymentStep, HealthState, Output, WholeDeployment } from "../types.js" */
import { deploymentLink, linkTo, linkWith } from "../core/address.js";
import { call, query } from "../core/api.js";
import { deploymentById, deploymentTitle } from "../core/deployments.js";
import { clock, count, duration, plain } from "../core/format.js";
import { resource } from "../core/resource.js";
import { may } from "../core/session.js";
import { moment, now, state, swarm } from "../core/state.js";
import { html } from "../libraries.js";
import { badge, facts, gauge, heading, pending, sign, stackName } from "../parts/controls.js";
import { reversal } from "../parts/reversal.js";
import { heldNotices } from "./approvals.js";
import { OUTPUT_MILLIS, lastLines } from "./output.js";

const OUTPUT_LINES = 40;

/**
 * By the state of a deployment or of a step.
 * @type {Record<string, HealthState>}
 */
const LOOKS = {
  running: "changing",
  rolling_out: "changing",
  sending: "changing",
  succeeded: "healthy",
  done: "healthy",
  rolling_back: "degraded",
  rolled_back: "degraded",
  left: "degraded",
  failed: "failing",
};

const OUTCOMES = {
  running: "",
  succeeded: "",
  rolling_back: "Its changes are being rolled back.",
  rolled_back: "Its changes were rolled back.",
  failed: "Some of its changes remain.",
};

const inspections = resource((path) => /** @type {Promise<WholeDeployment>} */ (call(path)), 1000);
const outputs = resource(
  (path) => /** @type {Promise<{ tasks: Output[], off?: string }>} */ (call(path)),
  OUTPUT_MILLIS,
);

/** @param {{ state: string }} of */
export const look = ({ state }) => ({ state: LOOKS[state] ?? "idle" });

/** @param {{ state: string }} of */
export const stateWords = ({ state }) => state.replace("_", " ");

/** @param {Deployment} deployment */
export const progressWords = ({ progress }) =>
  progress?.total ? `${progress.done} of ${count(progress.total, "service")} done` : "";

/** @param {string} asked an ID, or a stack for its newest */
export function details(asked) {
  const path = `/skep/v1/deployments/${encodeURIComponent(asked)}${query(moment())}`;
  const loaded = inspections(path, swarm().index);
  const title = loaded.value ? deploymentTitle(loaded.value) : "Deployment";
  return html`<aside>
    ${heading(title, linkWith({ deployment: null }))} ${pending(loaded)}
    ${loaded.value && content(loaded.value)}
  </aside>`;
}

/** @param {WholeDeployment} deployment */
function content(deployment) {
  const { id, stack, message, reason, progress, undoes, startedAt, endedAt } = deployment;
  const millis = (endedAt ? Date.parse(endedAt) : now()) - Date.parse(startedAt);
  const body = message.trim().split("\n").slice(1).join("\n").trim();
  const undone = deploymentById(undoes);
  const undoneTitle = undone ? deploymentTitle(undone) : undoes;
  return html`${body && html`<p class="message">${plain(body)}</p>`}
    <p class="verdict ${look(deployment).state}">
      ${badge(look(deployment), stateWords(deployment))} ${reason ?? progressWords(deployment)}
    </p>
    <p class="room">
      ${OUTCOMES[deployment.state]}
      ${deployment.state === "running" && progress ? gauge(progress.done / progress.total) : ""}
    </p>
    ${deployment.problems.map((text) => html`<p class="verdict degraded">Aborted: ${text}</p>`)}
    ${heldNotices(id)}
    <div class="bar">
      ${!state.past && may("update", "service", deployment.labels) ? reversal(deployment) : ""}
    </div>
    ${facts([
      ["Stack", stackName(stack)],
      ["Author", deployment.by],
      ["Approved by", deployment.approver],
      ["Commit", deployment.commit],
      ["Undoes", undoes && html`<a href=${deploymentLink(undoes)}>${undoneTitle}</a>`],
      ["Started", clock(startedAt)],
      ["Duration", duration(millis)],
      ["Kept volumes", deployment.keptVolumes],
      ["ID", id],
    ])}
    <h3>Steps</h3>
    <div id="steps">${stepsOf(deployment).map((step) => entry(deployment, step))}</div>`;
}

/**
 * The step that failed comes first.
 * @param {WholeDeployment} deployment
 */
const stepsOf = ({ images = [], services, failedService }) =>
  [...images.map((image) => ({ ...image, action: "send image", detail: "" })), ...services].sort(
    (a, b) => +(b.name === failedService) - +(a.name === failedService),
  );

/** @type {(deployment: WholeDeployment, step: DeploymentStep) => unknown} */
function entry(deployment, step) {
  const { name, action, detail } = step;
  const failed = name === deployment.failedService;
  const exists = swarm().services.some((each) => each.name === name);
  return html`<div class="entry">
    ${sign(failed ? { state: "failing" } : look(step))}
    <div>
      <div class="line">
        <b>${exists ? html`<a href=${linkTo("services", name)}>${name}</a>` : name}</b>
        <span class="dim grow">${action}</span>
        <span>${failed && step.state !== "failed" ? "failed, " : ""}${stateWords(step)}</span>
      </div>
      <div class="dim">${detail && step.state === "waiting" ? `waits ${detail}` : detail}</div>
      ${failed && !state.past && may("logs", "service", deployment.labels) ? output(deployment) : ""}
    </div>
  </div>`;
}

/**
 * The service may have failed at other times too.
 * @param {Deployment} deployment
 */
function output({ id, startedAt, endedAt }) {
  const [from, until] = [Date.parse(startedAt), endedAt ? Date.parse(endedAt) : Infinity];
  const mayArrive = now() < until + 20 * OUTPUT_MILLIS;
  const loaded = outputs(`/skep/v1/deployments/${id}/output`, mayArrive && now());
  if (!loaded.value) return pending(loaded);
  const { tasks, off } = loaded.value;
  const own = tasks.find(({ time }) => Date.parse(time) >= from && Date.parse(time) <= until);
  return own
    ? html`<div class="dim">Last output on ${own.hostname}</div>
        ${lastLines(own, OUTPUT_LINES)}`
    : html`<div class="dim">${off ?? "No output is kept of this failure."}</div>`;
}
