// The details of one service: its verdict, what can be done to it, and its tabs.
/** @import { Service } from "../types.js" */
import { address, deploymentLink, linkTo, linkWith } from "../core/address.js";
import { clock, withoutDigest } from "../core/format.js";
import { allows, reportOf } from "../core/report.js";
import { report, state } from "../core/state.js";
import { html } from "../libraries.js";
import { heading, replicas, stackName, tabBar, verdict } from "../parts/controls.js";
import { offeredRollback } from "../parts/rollback.js";
import { restart, restartVerb, scale } from "../parts/update.js";
import { usageCharts } from "../parts/usage.js";
import { heldNotices } from "./approvals.js";
import { canaryPanel } from "./canaries.js";
import { configuration, constraints } from "./configuration.js";
import { serviceVolumes } from "./data.js";
import { domains } from "./domains.js";
import { lastOutput } from "./output.js";
import { runs } from "./runs.js";
import { story } from "./story.js";
import { tasks } from "./tasks.js";

/** @param {Service} service */
export function details(service) {
  /** @type {Record<string, (service: Service) => unknown>} */
  const tabs = { overview, ...(service.job && !state.past && { runs }), tasks, configuration };
  const asked = address.parameters.tab ?? "";
  const chosen = Object.hasOwn(tabs, asked) ? asked : "overview";
  const { name, stack, image, mode, health, nextRun, failedDeployment } = service;
  const about = `${replicas(service)} · ${mode} · ${withoutDigest(image)}`;
  const beside = stack ? html`in ${stackName(stack)} · ${about}` : about;
  const unmet = reportOf(service)?.constraints.some((each) => each.nodes === 0);
  return html`<aside>
    ${heading(name, linkWith({ tab: null }, ""), beside)} ${verdict(health)}
    ${
      failedDeployment &&
      html`<p id="failed-deployment">
        <a href=${deploymentLink(failedDeployment)}>Show the deployment that failed here</a>
      </p>`
    }
    ${unmet ? html`<div id="unmet">${constraints(service)}</div>` : ""}
    ${nextRun && html`<p id="next-run">Scheduled: next run ${clock(nextRun)}</p>`}
    ${heldNotices(service.id)} ${canaryPanel(service)} ${actions(service)}
    ${tabBar(Object.keys(tabs), chosen)} ${tabs[chosen](service)}
  </aside>`;
}

/** @param {Service} service */
const overview = (service) =>
  state.past
    ? tasks(service)
    : html`${lastOutput(service)} ${story(service)} ${domains({ service: service.name })}
      ${serviceVolumes(service)} ${usageCharts("services", service.id)}`;

/** @param {Service} service */
function actions(service) {
  /** @param {SubmitEvent} event */
  const submit = (event) => {
    event.preventDefault();
    const wanted = /** @type {HTMLFormElement} */ (event.target).replicas.valueAsNumber;
    scale(service, wanted).catch(report);
  };
  return html`<form class="bar" @submit=${submit}>
    ${offeredRollback(service)}
    ${
      allows(service, "logs")
        ? html`<a class="button" href=${linkTo("logs", service.name)}>Logs</a>`
        : ""
    }
    <a class="button" href=${linkTo("revisions", service.name)}>Revisions</a>
    ${
      allows(service, "update")
        ? html`<button id="restart" type="button" @click=${() => restart(service).catch(report)}>
            ${restartVerb(service)}…
          </button>`
        : ""
    }
    ${
      service.mode === "replicated" && allows(service, "scale")
        ? html`<span class="joined">
            <input
              name="replicas"
              aria-label="Replicas"
              type="number"
              min="0"
              required
              .value=${service.replicas}
            />
            <button id="scale">Scale…</button>
          </span>`
        : ""
    }
  </form>`;
}
