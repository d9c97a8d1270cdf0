// Rolls a service back to one of its revisions, after a preview.
/** @import { Service } from "../types.js" */
import { call } from "../core/api.js";
import { allows, reportOf } from "../core/report.js";
import { isTroubled, report } from "../core/state.js";
import { html } from "../libraries.js";
import { proposeForService } from "./proposal.js";

/** @type {(service: Service, revision: number, look?: string) => unknown} */
export const rollbackButton = (service, revision, look = "") =>
  html`<button
    type="button"
    class="roll-back ${look}"
    @click=${() => rollBack(service, revision).catch(report)}
  >
    Roll back to revision ${revision}…
  </button>`;

/**
 * The button for a service whose update has failed; nothing for others.
 * @param {Service} service
 */
export function offeredRollback(service) {
  const target = isTroubled(service) && allows(service, "update") && reportOf(service)?.rollbackTo;
  return target ? rollbackButton(service, target, "primary") : "";
}

/** @type {(service: Service, revision: number) => Promise<void>} */
export async function rollBack({ id, name }, revision) {
  const { Version } = await call(`/services/${id}`);
  await proposeForService({
    title: `Roll back ${name} to revision ${revision}`,
    yes: "Roll back",
    object: id,
    path: `/skep/v1/services/${id}/rollback?revision=${revision}&version=${Version.Index}`,
    json: {},
  });
}
