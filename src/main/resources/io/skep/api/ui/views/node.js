// The details of one node.
/** @import { Node, Task } from "../types.js" */
import { linkTo, linkWith } from "../core/address.js";
import { call, query } from "../core/api.js";
import { bytes, clock, cores, count } from "../core/format.js";
import { resource } from "../core/resource.js";
import { may } from "../core/session.js";
import { moment, report, state, swarm } from "../core/state.js";
import { html } from "../libraries.js";
import { facts, heading, pending, taskState, verdict } from "../parts/controls.js";
import { isDown, meters, nodeVerdict } from "../parts/host.js";
import { AVAILABILITIES, proposeAvailability } from "../parts/membership.js";
import { usageCharts } from "../parts/usage.js";
import { heldNotices } from "./approvals.js";
import { drain, moveProgress } from "./drain.js";
import { nodeRemedy } from "./story.js";
import { taskList } from "./tasks.js";

const inspections = resource((path) => call(path), 3000);

/** @param {Node} node */
export function details(node) {
  const loaded = inspections(`/nodes/${node.id}${query(moment())}`, swarm().index);
  const changeable =
    !state.past && loaded.value && may("update", "node", loaded.value.Spec.Labels ?? {});
  return html`<aside>
    ${heading(node.name, linkWith({ node: null }), `${node.role} · ${node.availability}`)}
    ${verdict(nodeVerdict(node))} ${conditions(node)}
    ${nodeRemedy(node)} ${heldNotices(node.id)} ${moveProgress(node, changeable)}
    <div class="bar">
      ${Object.entries(changeable ? AVAILABILITIES : {})
        .filter(([availability]) => availability !== node.availability)
        .map(
          ([availability, words]) =>
            html`<button id=${availability} @click=${() => change(node, availability).catch(report)}>
              ${words.verb}…
            </button>`,
        )}
    </div>
    ${isDown(node) ? tasks(node) : meters(node, true)}
    ${loaded.value ? description(node, loaded.value) : pending(loaded)}
    ${state.past || isDown(node) ? "" : usageCharts("nodes", node.id)}
    ${isDown(node) ? "" : tasks(node)}
  </aside>`;
}

/** @param {Node} node */
const conditions = (node) =>
  node.conditions &&
  html`<div id="conditions">
    <h3>${node.state === "ready" ? "Conditions" : "Last reported conditions"}</h3>
    ${node.conditions.map(
      ({ summary, message, since }) =>
        html`<p>
          <b>${summary}</b> <span class="dim">${since && `since ${clock(since)}`}</span><br />
          ${message}
        </p>`,
    )}
  </div>`;

/** @param {Node} node */
function tasks(node) {
  const open = [...node.placed, ...node.leaving.filter((task) => task.state !== "orphaned")];
  const hidden = node.tasks - open.length;
  const rows = isDown(node)
    ? taskList([...node.placed, ...node.leaving].map(asLost), lostRow)
    : taskList(open, taskRow);
  const whose = may("read", "service") ? "of removed services" : "that you may not read";
  return html`<div id="placed">
    <h3>${isDown(node) ? "Lost tasks" : "Tasks"}</h3>
    ${rows ?? (hidden > 0 ? "" : html`<p class="dim">None.</p>`)}
    ${hidden > 0 ? html`<p class="dim">${count(hidden, "other task")} ${whose}</p>` : ""}
  </div>`;
}

/**
 * A task keeps the state that its node reported last.
 * @param {Task} task
 */
const asLost = (task) => ({ ...task, state: "lost", failed: true });

/** @param {Task} task */
function lostRow(task) {
  const service = swarm().serviceById.get(task.service);
  const others = service?.mode.startsWith("replicated") ? service.tasks : [];
  const next = others.find((each) => each.wanted && each.slot === task.slot && each.id !== task.id);
  const fate = next?.host ? `${next.state} on ${next.host}` : (next?.error ?? next?.state);
  return taskRow(task, fate ? `replacement: ${fate}` : "not replaced");
}

/** @type {(node: Node, inspection: any) => unknown} */
const description = (node, { Spec, Description, Status, ManagerStatus }) =>
  facts([
    ["Marked down", isDown(node) && node.message],
    ["Address", Status?.Addr],
    ["Manager", ManagerStatus && `${ManagerStatus.Reachability}, at ${ManagerStatus.Addr}`],
    [
      "Engine",
      Description?.Engine &&
        [
          Description.Engine.EngineVersion,
          Description.Platform?.OS,
          Description.Platform?.Architecture,
        ]
          .filter(Boolean)
          .join(", "),
    ],
    ["Capacity", `${cores(node.cpus ?? 0)}, ${bytes(node.memory ?? 0)}`],
    ["Reserved", `${cores(node.reservedCpus)}, ${bytes(node.reservedMemory)}`],
    ["Labels", Object.entries(Spec.Labels ?? {}).map((label) => label.join("="))],
    ["ID", node.id],
  ]);

/** @type {(task: Task, words?: unknown) => unknown} */
const taskRow = (task, words = task.wanted ? taskState(task) : "stopping") =>
  html`<div class="line">
    <span class="grow">
      <a href=${linkTo("services", swarm().serviceById.get(task.service)?.name)}>${task.name}</a>
    </span>
    <span>${words}</span>
  </div>`;

/** @type {(node: Node, availability: string) => Promise<void>} */
const change = (node, availability) =>
  availability === "pause" || availability === "active"
    ? proposeAvailability(node, availability)
    : drain(node);
