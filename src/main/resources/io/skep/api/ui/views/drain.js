// Draining a node, with the choices of `skep drain` for its data, and the progress of a move.
/** @import { DataMove, DrainPlan, Node, Plan, PlannedMovePart } from "../types.js" */
import { call, wordsOf } from "../core/api.js";
import { bytes } from "../core/format.js";
import { resource } from "../core/resource.js";
import { may } from "../core/session.js";
import { state } from "../core/state.js";
import { html } from "../libraries.js";
import { steps } from "../parts/changes.js";
import { gauge, stackName } from "../parts/controls.js";
import { ask, choose } from "../parts/dialog.js";
import { AVAILABILITIES, setAvailability } from "../parts/membership.js";
import { attempt, propose, proposeLoss } from "../parts/proposal.js";

const POLICY_LABEL = "io.skep.data.move";
const MOVE = { id: "move-data", text: "Move the data…", look: "primary" };
const LEAVE = { id: "leave-data", text: "Drain without the data", look: "danger" };

/** @type {(text: unknown, look?: string) => unknown} */
const notice = (text, look = "failing") => html`<p class="verdict ${look}">${text}</p>`;

/**
 * Returns a current plan: a request that names its method accepts no outdated answer.
 * @type {(node: Node) => Promise<DrainPlan>}
 */
async function drainPlan({ id }) {
  const plan = await call(`/skep/v1/nodes/${id}/drain-plan`, { method: "GET" });
  if (!plan.leavesData) throw new Error("The leader runs an earlier release. Use “skep drain”.");
  return plan;
}

/**
 * Drains unless a service would leave its data without the user's consent. The plan is loaded
 * again, because the dialog may have been open, or an approval pending, for a long time.
 * @type {(node: Node, mayLeaveData: string[]) => Promise<void>}
 */
async function checkAndDrain(node, mayLeaveData) {
  const others = (await drainPlan(node)).leavesData.filter((name) => !mayLeaveData.includes(name));
  if (others.length) {
    const why = `${others.join(", ")} would now start without data`;
    throw new Error(`${node.name} was not drained, as ${why}. Select “Drain…” again.`);
  }
  await setAvailability(node.id, "drain");
}

/** @type {(node: Node, services: string[]) => Promise<void>} */
async function labelAndDrain(node, services) {
  for (const name of services) {
    const { ID, Spec, Version } = await call(`/services/${name}`, { method: "GET" });
    if (Spec.Labels?.[POLICY_LABEL] === "never") continue;
    const json = { ...Spec, Labels: { ...Spec.Labels, [POLICY_LABEL]: "never" } };
    await call(`/services/${ID}/update?version=${Version.Index}`, { json });
  }
  await checkAndDrain(node, []);
}

/**
 * Returns why the services cannot be labelled to wait for the node; empty if they can.
 * @param {DrainPlan} plan
 */
async function whyCannotWait({ leavesData, deployments }) {
  const stack = deployments?.find((each) => each.withData.length)?.stack;
  if (stack) return `a deployment of ${stack} is under way, and sets the labels.`;
  const reports = await Promise.all(
    leavesData.map((name) => call(`/skep/v1/services/${name}/health`)),
  );
  const denied = leavesData.filter((_, at) => !reports[at].may.includes("update"));
  return denied.length ? `your roles lack update:service for ${denied.join(", ")}.` : "";
}

/** @type {(plan: Plan) => boolean} */
const waitsForData = ({ tasks }) => tasks.some((task) => task.error?.includes("which has volume"));

/** @param {DrainPlan} plan */
function effects({ services, deployments }) {
  const waits = (/** @type {Plan} */ plan) => +plan.tasks.some((task) => task.error);
  return html`${deployments?.map(({ stack }) =>
    notice(
      html`A deployment of ${stackName(stack)} is under way; its new tasks are not shown.`,
      "degraded",
    ),
  )}
  ${services
    .toSorted((a, b) => waits(b) - waits(a))
    .map((each) => [html`<h3>${each.service.name}</h3>`, steps(each)])}`;
}

/** @param {Node} node */
export async function drain(node) {
  const about = { title: `Drain ${node.name}`, object: node.id };
  if (!may("read", "service")) {
    const warning = notice(`Your roles lack read:service for all services, so Skep cannot show
      which tasks would start without their data, and cannot move the data for you.`);
    const send = () => setAvailability(node.id, "drain");
    if (await choose(about.title, warning, [LEAVE])) await attempt({ ...about, send });
    return;
  }
  const plan = await drainPlan(node);
  const services = plan.leavesData;
  const drainAsShown = { ...about, send: () => checkAndDrain(node, services) };
  const waiting = plan.services.filter(waitsForData).map((each) => each.service.name);
  if (!services.length && !waiting.length) {
    const { effect } = AVAILABILITIES.drain;
    return propose(drainAsShown, [html`<p>${effect}</p>`, effects(plan)], "Drain");
  }
  if (!services.length) {
    const wait = `Tasks of ${waiting.join(", ")} would stay stopped until ${node.name} is active again.`;
    const buttons = [MOVE, { id: "wait-for-node", text: "Drain and wait" }];
    const answer = await choose(about.title, [notice(wait, "degraded"), effects(plan)], buttons);
    if (answer === MOVE.id) await proposeMove(node);
    else if (answer) await attempt(drainAsShown);
    return;
  }
  const cannotWait = await whyCannotWait(plan);
  const content = html`${notice(`Tasks of ${services.join(", ")} would start without their data.`)}
    <p><b>Move the data</b> copies the volumes to other nodes, and then drains ${node.name}.</p>
    <p>
      <b>Drain and wait</b> labels these services <code>${POLICY_LABEL}=never</code>. Their tasks
      stay stopped until ${node.name} is active again.
      ${cannotWait && html`<span class="degraded">Not possible: ${cannotWait}</span>`}
    </p>
    <p><b>Drain without the data</b> starts the tasks elsewhere, on empty or outdated volumes.</p>
    ${effects(plan)}`;
  const chosen = await choose(about.title, content, [
    MOVE,
    { id: "wait-for-node", text: "Drain and wait", disabled: !!cannotWait },
    LEAVE,
  ]);
  if (chosen === MOVE.id) await proposeMove(node);
  if (chosen === LEAVE.id) await attempt(drainAsShown);
  if (chosen === "wait-for-node") {
    await attempt({ ...about, send: () => labelAndDrain(node, services) });
  }
}

/** @param {PlannedMovePart} part */
const plannedPart = ({ slots, volumes, to, freeAfter = 0, replaces, refusal }) =>
  refusal
    ? notice(`${slots.join(", ")} cannot move: ${refusal}`)
    : html`<h3>${slots.join(", ")} → ${to?.name}, which will have ${bytes(freeAfter)} left</h3>
        ${volumes.map((each) => html`<div>volume ${each.name}, ${bytes(each.bytes)}</div>`)}
        ${replaces?.map((name) => notice(`Its earlier copy of ${name} is set aside.`, "degraded"))}`;

/** The moves whose outcome is shown: those that this page has started or seen under way. */
const watched = new Set();

/**
 * Plans the move only once the user has chosen it, because the nodes must measure the volumes.
 * @param {Node} node
 */
async function proposeMove({ id, name }) {
  const title = `Move the data and drain ${name}`;
  const planned = call(`/skep/v1/move-plan?node=${id}`).catch((error) => ({ error }));
  const cancelled = choose(title, html`<p class="dim">Measuring the volumes…</p>`, []);
  /** @type {{ parts?: PlannedMovePart[], error?: unknown } | string} */
  const answer = await Promise.race([planned, cancelled]);
  if (typeof answer === "string") return;
  const { parts = [], error = `${name} has no data that can move.` } = answer;
  const plan = parts.length ? parts.map(plannedPart) : notice(wordsOf(error));
  if (!parts.length || parts.some((part) => part.refusal)) {
    const advice = html`<p>Nothing was changed. <code>skep drain --help</code> has more options.</p>`;
    return void ask(title, [plan, advice]);
  }
  const send = async () =>
    watched.add((await call(`/skep/v1/nodes/${id}/moves`, { json: { drain: true } })).id);
  const pause = html`<p>Each task stops while the last changes are copied.</p>`;
  await propose({ title, object: id, send }, [plan, pause], "Move and drain");
}

const moves = resource((path) => /** @type {Promise<{ moves: DataMove[] }>} */ (call(path)), 1000);
/** Whether the last move that was shown can still change without an event. */
let polling = false;

/**
 * The newest move of data from a node.
 * @param {Node} node
 * @param {boolean} changeable whether the user may abort the move
 */
export function moveProgress({ id, name }, changeable) {
  if (state.past || !may("read", "service")) return "";
  const { value } = moves("/skep/v1/moves", polling ? Date.now() : state.live.index);
  const move = value?.moves.find((each) => each.from.id === id);
  polling = !!move && !["done", "failed"].includes(move.phase);
  if (polling) watched.add(move?.id);
  if (!move || !watched.has(move.id)) return "";
  const { parts, phase, progress, problem, waitsFor } = move;
  const copied = progress?.total
    ? html`${gauge(progress.bytes / progress.total)} ${bytes(progress.bytes)} of
      ${bytes(progress.total)}`
    : "";
  const step = phase === "copying" ? html`copying ${copied}` : "stopping, to copy the rest";
  const abortable = changeable && !problem && parts.some((part) => !part.moved);
  return html`<div id="move">
    <h3>Move of data</h3>
    ${parts.map(
      ({ slots, to, moved }, at) =>
        html`<div class="room">
          <b>${slots.join(", ")} → ${to.name}</b>
          ${moved ? "moved" : problem ? `still on ${name}` : at === move.part ? step : "queued"}
        </div>`,
    )}
    ${waitsFor && notice(`Waiting: ${waitsFor}`, "changing")}
    ${problem && notice(`Aborted: ${problem}.${move.drain ? ` ${name} was not drained.` : ""}`)}
    ${abortable ? html`<p><button id="abort-move" @click=${() => abort(move)}>Abort…</button></p>` : ""}
  </div>`;
}

/** @param {DataMove} move */
function abort({ id, from, drain }) {
  const send = () => call(`/skep/v1/nodes/${from.id}/moves/${id}/cancel`, { json: {} });
  const effect = `What has not moved yet stays on ${from.name}${drain ? ", which is not drained" : ""}.`;
  const action = { title: `Abort the move from ${from.name}`, object: from.id, send };
  return proposeLoss(action, [effect], "Abort the move");
}
