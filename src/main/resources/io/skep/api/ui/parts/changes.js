// What a change does to a spec and to the tasks.
/** @import { DeploymentPlan, Plan } from "../types.js" */
import { count, duration } from "../core/format.js";
import { html } from "../libraries.js";

const MOST_MOVES = 20;
const MOST_WAITING = 5;

/** @param {string[]} changes in words */
export const differences = (changes) =>
  html`<ul class="changes">
    ${changes.map((text) => html`<li>${text}</li>`)}
  </ul>`;

/** @param {Pick<Plan, "moves" | "tasks">} plan */
export function steps({ moves, tasks }) {
  const waiting = tasks.filter((task) => task.error);
  const slot = (/** @type {number} */ number) => (number ? `slot ${number}` : "the task");
  return html` ${waiting
    .slice(0, MOST_WAITING)
    .map(
      (task) => html`<p class="verdict failing">${slot(task.slot)} will wait: ${task.error}</p>`,
    )}
  ${more(waiting.length - MOST_WAITING)}
  ${[...new Set(moves.map((move) => move.warning))].map(
    (warning) => warning && html`<p class="verdict degraded">${warning}</p>`,
  )}
  ${moves
    .slice(0, MOST_MOVES)
    .map(
      (move) =>
        html`<div>
          ${move.action} ${move.canary && "the canary of"} ${slot(move.slot)}
          ${move.name && `on ${move.name}`}
        </div>`,
    )}
  ${more(moves.length - MOST_MOVES)}`;
}

/** @param {number} amount */
const more = (amount) => (amount > 0 ? html`<div class="dim">and ${amount} more</div>` : "");

/** @param {Plan} plan */
export const servicePlan = (plan) =>
  html` ${differences((plan.differences ?? []).map((each) => each.text))}
    <h3>
      ${count(plan.moves.length, "step")}${
        plan.seconds >= 1 ? `, in at least ${duration(plan.seconds * 1000)}` : ""
      }
    </h3>
    ${steps(plan)}`;

/** @param {DeploymentPlan} plan */
export const deploymentPlan = (plan) => [
  plan.refusals.map((text) => html`<p class="verdict failing">${text}</p>`),
  plan.warnings?.map((text) => html`<p class="verdict degraded">${text}</p>`),
  plan.needsApproval ? html`<p>A second person will have to approve this.</p>` : "",
  plan.changes || plan.refusals.length ? "" : html`<p>There is nothing to change.</p>`,
  plan.services
    .filter(({ action }) => action !== "keep")
    .map(
      (each) =>
        html`<h3>${each.name} <span class="dim">${each.action}</span></h3>
          ${differences(each.differences.map(({ text }) => text))}
          ${steps({ moves: each.moves, tasks: each.pending })}`,
    ),
  differences(plan.objects.map(({ action, kind, name }) => `${action} ${kind} ${name}`)),
  plan.whole || plan.refusals.length ? "" : html`<p class="dim">The preview is incomplete.</p>`,
];
