// Why a service is as it is: the events that led there, and the last words of failed tasks.
/** @import { Node, Output, Service, Story } from "../types.js" */
import { linkTo } from "../core/address.js";
import { call } from "../core/api.js";
import { plain } from "../core/format.js";
import { allows } from "../core/report.js";
import { resource } from "../core/resource.js";
import { isTroubled, state } from "../core/state.js";
import { html } from "../libraries.js";
import { differences } from "../parts/changes.js";
import { age, pending } from "../parts/controls.js";

/** The lines of a task arrive shortly after its failure, without an event. */
export const OUTPUT_MILLIS = 3000;
const SHORT_LINES = 6;

const stories = resource(
  (object) => /** @type {Promise<Story>} */ (call(`/skep/v1/why/${object}?told=true`)),
  2000,
);
const outputs = resource(
  async (id) => /** @type {Output[]} */ ((await call(`/skep/v1/services/${id}/output`)).tasks),
);

/** @param {Service} service */
export function story(service) {
  if (!allows(service, "history")) return "";
  // The service's own story is about the present, in which a crashing task may well run.
  const { task } = service.health;
  const loaded = stories(
    task ? `task/${task}` : `service/${service.id}`,
    `${service.revision} ${service.update} ${service.health.code} ${service.tasks[0]?.time}`,
  );
  const title = isTroubled(service) ? "Why" : "Recent events";
  return html`<div id="why">
    <h3>${title} <span class="dim">${task && loaded.value && cause(loaded.value, service)}</span></h3>
    ${pending(loaded)}
    <dl>
      ${loaded.value?.because.map(
        (line) =>
          html`<dt>${age(line.time)}</dt>
            <dd>${line.text}</dd>`,
      )}
    </dl>
    ${remedy(loaded.value)}
  </div>`;
}

/**
 * Leaves out what the verdict above it says already.
 * @type {(story: Story, service: Service) => string}
 */
const cause = ({ subject, reason }, { health }) =>
  !reason || health.reason.includes(reason) ? subject : `${subject}: ${reason}`;

/** @param {Story | undefined} story */
const remedy = (story) =>
  story?.next.length
    ? html`<div id="remedy">
        <h3>What to do</h3>
        ${differences(story.next)}
      </div>`
    : "";

/** @param {Node} node */
export const nodeRemedy = (node) =>
  isTroubled(node) && !state.past
    ? remedy(stories(`node/${node.id}`, `${node.health.reason} ${node.availability}`).value)
    : "";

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
