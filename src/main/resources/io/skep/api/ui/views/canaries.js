// The canaries of a service while they wait, and the decision about them.
/** @import { Canaries, Service, Task } from "../types.js" */
import { linkTo } from "../core/address.js";
import { call } from "../core/api.js";
import { clock, withoutDigest } from "../core/format.js";
import { allows } from "../core/report.js";
import { report } from "../core/state.js";
import { html } from "../libraries.js";
import { facts, taskState } from "../parts/controls.js";
import { propose, proposeForService } from "../parts/proposal.js";
import { isCanary, taskList } from "./tasks.js";

/** @param {Service} service */
export function canaryPanel(service) {
  const { name, canaries } = service;
  if (!canaries) return "";
  const { revision, stableRevision, healthy, wanted, promotesAt, deadline } = canaries;
  const present = service.tasks.filter((task) => task.wanted);
  const images = new Set(present.filter((it) => !isCanary(service, it)).map((it) => it.image));
  /** @param {Task} task */
  const row = (task) =>
    html`<div class="line">
      <b>${task.name}</b>
      <span class="grow">${task.host || task.error}</span>
      <span>${taskState(task)}</span>
      ${
        task.host && allows(service, "logs")
          ? html`<a href=${linkTo("logs", name, { task: task.id })}>Log</a>`
          : ""
      }
    </div>`;
  return html`<div id="canaries">
    <h3>Canaries: ${healthy} of ${wanted} healthy</h3>
    ${facts([
      ["New", `revision ${revision}, ${withoutDigest(service.image)}`],
      ["Old", [`revision ${stableRevision}`, ...images].join(", ")],
      ["Promotion", promotesAt && clock(promotesAt)],
      ["Deadline", deadline && clock(deadline)],
    ])}
    ${taskList(
      present.filter((task) => isCanary(service, task)),
      row,
    )}
    ${allows(service, "update") ? decision(service, canaries) : ""}
  </div>`;
}

/** @type {(service: Service, canaries: Canaries) => unknown} */
const decision = (service, { ready, revision }) =>
  html`<div class="bar">
    <button
      id="promote"
      class="primary"
      ?disabled=${!ready}
      @click=${() => promote(service, revision)}
    >
      Promote…
    </button>
    <button id="take-back" @click=${() => rollBackUpdate(service).catch(report)}>Roll back…</button>
  </div>`;

/** @type {(service: Service, revision: number) => Promise<void>} */
export const promote = ({ id, name, image }, revision) =>
  propose(
    {
      title: `Promote the canaries of ${name}`,
      object: id,
      send: () => call(`/skep/v1/services/${id}/promote?revision=${revision}`, { json: {} }),
    },
    html`<p>Revision ${revision}, with ${withoutDigest(image)}, then replaces all old tasks.</p>`,
    "Promote",
  );

/** @param {Service} service */
export async function rollBackUpdate({ id, name, canaries }) {
  const { Spec, Version } = await call(`/services/${id}`);
  await proposeForService({
    title: `Roll back ${canaries ? "the canaries of " : ""}${name}`,
    yes: "Roll back",
    object: id,
    path: `/services/${id}/update?version=${Version.Index}&rollback=previous`,
    json: Spec,
  });
}
