// The decisions of “skep data” about lost data. Each shows first what would be lost.
/** @import { Service } from "../types.js" */
import { call } from "../core/api.js";
import { html } from "../libraries.js";
import { ask } from "./dialog.js";
import { proposeLoss } from "./proposal.js";

export const REPAIRS = {
  "start-empty": "Start without the data",
  return: "Return to the older copy",
  accept: "Accept the loss",
};

/**
 * Sends the decision only if its effects are still those that the user has seen, because the dialog
 * may have been open, or an approval pending, for a long time.
 * @param {Service} service
 * @param {keyof typeof REPAIRS} repair
 * @param {{ slot?: number, to?: string }} json
 */
export async function proposeRepair({ id, name }, repair, json) {
  const path = `/skep/v1/services/${id}/data/${repair}`;
  const title = `${name}${json.slot ? `.${json.slot}` : ""}: ${REPAIRS[repair].toLowerCase()}`;
  /** @type {() => Promise<string[]>} */
  const preview = async () => (await call(`${path}?dryRun=true`, { json })).effects;
  const effects = await preview();
  if (!effects.length) return void ask(title, html`<p>There is nothing to change.</p>`);
  const send = async () => {
    if (`${await preview()}` !== `${effects}`) {
      throw new Error(`Nothing was changed, as the data of ${name} have changed since the preview.`);
    }
    await call(path, { json });
  };
  await proposeLoss({ title, object: id, send }, effects, REPAIRS[repair]);
}
