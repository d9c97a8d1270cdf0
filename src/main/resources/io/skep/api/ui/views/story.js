// Why a service or a node is as it is: the events that led there, and what to do.
/** @import { Node, Service, Story } from "../types.js" */
import { call } from "../core/api.js";
import { allows } from "../core/report.js";
import { resource } from "../core/resource.js";
import { isTroubled, state } from "../core/state.js";
import { html } from "../libraries.js";
import { age, pending } from "../parts/controls.js";
import { remedies } from "./remedies.js";

const stories = resource(
  (object) => /** @type {Promise<Story>} */ (call(`/skep/v1/why/${object}?told=true`)),
  2000,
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
        ${remedies(story.next)}
      </div>`
    : "";

/** @param {Node} node */
export const nodeRemedy = (node) =>
  isTroubled(node) && !state.past
    ? remedy(stories(`node/${node.id}`, `${node.health.reason} ${node.availability}`).value)
    : "";
