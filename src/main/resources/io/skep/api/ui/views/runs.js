// The runs of a job, each with its result, its duration and its output.
/** @import { HealthState, Run, Service } from "../types.js" */
import { linkTo } from "../core/address.js";
import { call } from "../core/api.js";
import { clock, duration } from "../core/format.js";
import { allows } from "../core/report.js";
import { resource } from "../core/resource.js";
import { now, swarm } from "../core/state.js";
import { html, repeat } from "../libraries.js";
import { pending, sign } from "../parts/controls.js";
import { keptOutputs, lastLines } from "./output.js";

/** @type {Record<Run["state"], HealthState>} */
const LOOKS = { running: "changing", completed: "healthy", failed: "failing", replaced: "idle" };
const MOST_LINKS = 10;

const load = resource(
  async (id) => /** @type {Run[]} */ ((await call(`/skep/v1/services/${id}/runs?limit=50`)).runs),
  2000,
);

/** @param {Service} service */
export function runs(service) {
  const loaded = load(service.id, swarm().index);
  return html`<div id="runs">
    ${pending(loaded)} ${loaded.value?.length === 0 ? html`<p class="dim">No runs.</p>` : ""}
    ${repeat(
      // A rollback of a deployment makes a revision that does not run.
      (loaded.value ?? []).filter((run) => run.wanted || run.state !== "completed"),
      (run) => run.revision,
      (run) => row(service, run),
    )}
  </div>`;
}

/**
 * @param {Service} service
 * @param {Run} run
 */
function row(service, run) {
  const output = keptOutputs(service, run.failed > 0).find(
    (each) => each.revision === run.revision,
  );
  const logged = allows(service, "logs")
    ? service.tasks.filter((task) => run.tasks.includes(task.id)).slice(0, MOST_LINKS)
    : [];
  return html`<div class="entry">
    ${sign({ state: LOOKS[run.state] })}
    <div>
      <div class="line">
        <b>${clock(run.started)}</b>
        <span class="grow">${run.state}, ${duration((run.ended ?? now()) - run.started)}</span>
        <span class="dim">
          ${run.completed}/${run.wanted} done, ${run.scheduled ? "on schedule" : "on request"}
        </span>
        ${logged.map(
          ({ id, name }) =>
            html`<a href=${linkTo("logs", service.name, { task: id })}
              >${logged.length > 1 ? name : "Output"}</a
            >`,
        )}
      </div>
      ${run.error && html`<div class="failing">${run.error}</div>`}
      ${output && lastLines(output, 6)}
    </div>
  </div>`;
}
