// Changes made in the page: the plan first, then the request, and its approval if it needs one.
/** @import { Plan } from "../types.js" */
import { linkTo } from "../core/address.js";
import { Refusal, call } from "../core/api.js";
import { refresh } from "../core/resource.js";
import { report, update } from "../core/state.js";
import { html } from "../libraries.js";
import { servicePlan } from "./changes.js";
import { ask, choose } from "./dialog.js";

/**
 * @typedef {object} Action
 * @property {string} title
 * @property {string} [object] the id of what it changes
 * @property {() => Promise<unknown>} send
 */

/**
 * The actions of this page that wait for a second person, by the ids of their approvals.
 * @type {Map<string, Action>}
 */
export const held = new Map();

/**
 * Runs an action. One that is protected is kept, to be repeated once it is approved.
 * @param {Action} action
 */
export async function attempt(action) {
  try {
    await action.send();
    held.forEach((each, id) => each === action && held.delete(id));
    update({ error: "" });
  } catch (error) {
    if (!(error instanceof Refusal && error.approval)) report(error);
    else {
      held.set(error.approval, action);
      const link = linkTo("approvals", "", { approval: error.approval });
      ask(
        "A second person must approve this",
        html`<p>${action.title}: nothing has changed yet.</p>
          <p>
            They can <a href=${link}>approve it in the dashboard</a>, or run
            <code>skep access approve ${error.approval}</code>. You then make the change.
          </p>`,
      );
    }
  }
  refresh();
}

/**
 * Shows a plan, and runs the action if the user agrees.
 * @param {Action} action
 * @param {unknown} plan
 * @param {string} yes
 */
export async function propose(action, plan, yes) {
  if (await ask(action.title, plan, yes)) await attempt(action);
}

/**
 * Says what an action loses, and runs it if the user agrees.
 * @param {Action} action
 * @param {string[]} effects in sentences
 * @param {string} yes
 */
export async function proposeLoss(action, effects, yes) {
  const content = effects.map((text) => html`<p>${text}</p>`);
  const choices = [{ id: "apply", text: yes, look: "danger" }];
  if (await choose(action.title, content, choices)) await attempt(action);
}

/**
 * Proposes a request that changes a service, with its dry run as the plan.
 * @param {{ title: string, yes: string, note?: unknown, object: string, path: string, json: unknown }} change
 */
export async function proposeForService({ title, yes, note, object, path, json }) {
  /** @type {Plan} */
  const plan = await call(`${path}&dryRun=true`, { json });
  const content = [note && html`<p>${note}</p>`, servicePlan(plan)];
  await propose({ title, object, send: () => call(path, { json }) }, content, yes);
}
