// The tasks of a service or of a node.
/** @import { HealthState, Service, Task } from "../types.js" */
import { address, linkTo, linkWith, nodeLink } from "../core/address.js";
import { compare } from "../core/overview.js";
import { allows } from "../core/report.js";
import { may } from "../core/session.js";
import { swarm } from "../core/state.js";
import { html, repeat } from "../libraries.js";
import { age, badge, sign, taskState } from "../parts/controls.js";
import { keptOutputs, lastLines } from "./output.js";
import { volumesOfTask } from "./volumes.js";

const PAGE = 50;
/** With these verdicts, a running task has the colour of its service: its data may be wrong. */
const DATA_VERDICTS = ["data-missing", "data-left", "second-writer"];

/** @type {(service: Service, task: Task) => boolean} */
export const isCanary = ({ canaries }, { revision = 0 }) =>
  !!canaries && revision > canaries.stableRevision;

/**
 * The colour of a task's state.
 * @param {Task} task
 * @returns {HealthState}
 */
function look({ service, state, wanted, failed, error }) {
  const health = swarm().serviceById.get(service)?.health;
  const running = health && DATA_VERDICTS.includes(health.code) ? health.state : "healthy";
  if (state === "running") return wanted ? running : "changing";
  if (failed || (wanted && error)) return "failing";
  return wanted ? "changing" : "idle";
}

/** @param {Service} service */
export function tasks(service) {
  const present = service.tasks.filter((task) => task.wanted);
  const earlier = service.tasks.filter((task) => !task.wanted);
  const outputs = new Map(keptOutputs(service).map((each) => [each.task, each]));
  const known = new Set(service.tasks.map((task) => task.id));
  const gone = [...outputs.values()].filter((each) => !known.has(each.task));
  /** @param {Task} task */
  const row = (task) => {
    const output = outputs.get(task.id);
    return html` <div class="line">
        <b>${task.name}</b>
        ${isCanary(service, task) ? badge({ state: "changing" }, "canary") : ""}
        <span class="grow">
          ${
            task.host && may("read", "node", "some")
              ? html`<a href=${nodeLink(task.node)}>${task.host}</a>`
              : task.host
          }
        </span>
        <span class="dim spare">revision ${task.revision}</span>
        <span>${taskState(task)}</span>
        ${
          task.host && allows(service, "logs")
            ? html`<a href=${linkTo("logs", service.name, { task: task.id })}>Log</a>`
            : ""
        }
      </div>
      ${volumesOfTask(task.id)}
      ${task.error && html`<div class=${look(task)}>${task.error}</div>`}
      ${
        output &&
        html`<details>
          <summary>Last output</summary>
          ${lastLines(output)}
        </details>`
      }`;
  };
  return html`<div id="tasks">
    ${taskList(present, row) ?? html`<p class="dim">No task is meant to run.</p>`}
    ${earlier.length + gone.length ? html`<h3>Earlier tasks</h3>` : ""}
    ${taskList(earlier, row, (a, b) => b.time - a.time)}
    ${repeat(
      gone,
      (each) => each.task,
      (each) =>
        html`<details>
          <summary>On ${each.hostname}, ${age(each.time)}: ${each.error}</summary>
          ${lastLines(each)}
        </details>`,
    )}
  </div>`;
}

/** @type {(a: Task, b: Task) => number} */
const troubledFirst = (a, b) =>
  +(a.state === "running") - +(b.state === "running") || compare(a.name, b.name);

/**
 * Returns undefined if there are no tasks.
 * @param {Task[]} all
 * @param {(task: Task) => unknown} row
 */
export function taskList(all, row, order = troubledFirst) {
  if (!all.length) return undefined;
  const most = Number(address.parameters.tasks) || PAGE;
  return html` ${repeat(
    all.toSorted(order).slice(0, most),
    (task) => task.id,
    (task) =>
      html`<div class="entry">
        ${sign({ state: look(task) })}
        <div>${row(task)}</div>
      </div>`,
  )}
  ${
    all.length > most
      ? html`<p><a href=${linkWith({ tasks: most * 4 })}>Show more of ${all.length} tasks</a></p>`
      : ""
  }`;
}
