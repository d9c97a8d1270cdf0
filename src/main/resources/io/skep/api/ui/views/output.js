// The last words of failed tasks.
/** @import { Output, Service } from "../types.js" */
import { linkTo } from "../core/address.js";
import { call } from "../core/api.js";
import { plain } from "../core/format.js";
import { allows } from "../core/report.js";
import { resource } from "../core/resource.js";
import { html } from "../libraries.js";
import { age } from "../parts/controls.js";

/** The lines of a task arrive shortly after its failure, without an event. */
export const OUTPUT_MILLIS = 3000;
const SHORT_LINES = 6;

const outputs = resource(
  async (id) => /** @type {Output[]} */ ((await call(`/skep/v1/services/${id}/output`)).tasks),
);

/**
 * What is kept of the service's failed tasks, the newest first.
 * @param {Service} service
 * @param {boolean} anyway whether to ask although none of its present tasks has failed
 */
export function keptOutputs(service, anyway = false) {
  if (!allows(service, "logs") || !(anyway || service.tasks.some((task) => task.error))) return [];
  return outputs(service.id, Math.floor(Date.now() / OUTPUT_MILLIS)).value ?? [];
}

/** @param {Service} service */
export function lastOutput(service) {
  const [output] = keptOutputs(service, !!service.failedDeployment);
  if (!output || service.health.state === "healthy") return "";
  const task = service.tasks.find((each) => each.id === output.task);
  return html`<div id="output">
    <div class="heading">
      <h3>Last output</h3>
      <span class="dim grow">${task?.name} on ${output.hostname}, ${age(output.time)}</span>
      <a href=${linkTo("services", service.name, { tab: "tasks" })}>All failures</a>
    </div>
    ${lastLines(output, SHORT_LINES)}
  </div>`;
}

/**
 * @param {Output} output
 * @param {number} most
 */
export function lastLines({ lines, cut, healthCheck, note }, most = Infinity) {
  const shown = lines.slice(-most).map((line) => plain(line.text));
  const text = [...(cut || shown.length < lines.length ? ["…"] : []), ...shown].join("\n");
  return html` ${text ? html`<pre>${text}</pre>` : html`<p class="dim">${note ?? "It printed nothing."}</p>`}
  ${
    healthCheck &&
    html`<p class="dim">Its health check said:</p>
      <pre>${plain(healthCheck)}</pre>`
  }`;
}
