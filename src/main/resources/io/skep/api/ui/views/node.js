// The details of one node, and draining it.
/** @import { Node, Plan, Task } from "../types.js" */
import { linkTo, linkWith } from "../core/address.js";
import { call, query } from "../core/api.js";
import { bytes, cores, count } from "../core/format.js";
import { resource } from "../core/resource.js";
import { may } from "../core/session.js";
import { moment, report, state, swarm } from "../core/state.js";
import { html } from "../libraries.js";
import { steps } from "../parts/changes.js";
import { age, facts, heading, pending, verdict } from "../parts/controls.js";
import { propose } from "../parts/proposal.js";
import { usageCharts } from "../parts/usage.js";
import { heldNotices } from "./approvals.js";
import { taskList } from "./tasks.js";

const AVAILABILITIES = {
  drain: { verb: "Drain", effect: "Its tasks move to other nodes, at the pace of their updates." },
  pause: { verb: "Pause", effect: "Its tasks stay, and it gets no new ones." },
  active: {
    verb: "Activate",
    effect: "It gets new tasks again. Running tasks move only in a rebalance.",
  },
};

const inspections = resource((path) => call(path), 3000);

/** @param {Node} node */
export function details(node) {
  const loaded = inspections(`/nodes/${node.id}${query(moment())}`, swarm().index);
  const changeable =
    !state.past && loaded.value && may("update", "node", loaded.value.Spec.Labels ?? {});
  const hidden = node.tasks - node.placed.length;
  return html`<aside>
    ${heading(node.name, linkWith({ node: null }), `${node.role} · ${node.availability}`)}
    ${verdict(node.health)} ${heldNotices(node.id)}
    <div class="bar">
      ${Object.entries(changeable ? AVAILABILITIES : {})
        .filter(([availability]) => availability !== node.availability)
        .map(
          ([availability, words]) =>
            html`<button
              id=${availability}
              @click=${() => change(node, availability, words).catch(report)}
            >
              ${words.verb}…
            </button>`,
        )}
    </div>
    ${loaded.value ? description(node, loaded.value) : pending(loaded)}
    ${state.past ? "" : usageCharts("nodes", node.id)}
    <h3>Tasks</h3>
    ${taskList(node.placed, taskRow) ?? (hidden > 0 ? "" : html`<p class="dim">None.</p>`)}
    ${hidden > 0 ? html`<p class="dim">${count(hidden, "other task")}, stopping or not yours</p>` : ""}
  </aside>`;
}

/** @type {(node: Node, inspection: any) => unknown} */
const description = (node, { Spec, Description, Status, ManagerStatus }) =>
  facts([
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
    ["CPU", `${cores(node.cpus ?? 0)}, of which ${cores(node.reservedCpus)} reserved`],
    ["Memory", `${bytes(node.memory ?? 0)}, of which ${bytes(node.reservedMemory)} reserved`],
    ["Labels", Object.entries(Spec.Labels ?? {}).map((label) => label.join("="))],
    ["ID", node.id],
  ]);

/** @param {Task} task */
const taskRow = (task) =>
  html`<div class="line">
    <span class="grow">
      <a href=${linkTo("services", swarm().serviceById.get(task.service)?.name)}>${task.name}</a>
    </span>
    <span>${task.state} ${age(task.time)}</span>
  </div>`;

/**
 * @param {Node} node
 * @param {string} availability
 * @param {{ verb: string, effect: string }} words
 */
async function change({ id, name }, availability, { verb, effect }) {
  /** @type {Plan[]} */
  const plans =
    availability === "drain" && may("read", "service")
      ? (await call(`/skep/v1/nodes/${id}/drain-plan`)).services
      : [];
  const waits = (/** @type {Plan} */ plan) => +plan.tasks.some((task) => task.error);
  const plan = html`<p>${effect}</p>
    ${plans
      .toSorted((a, b) => waits(b) - waits(a))
      .map(
        (each) =>
          html`<h3>${each.service.name}</h3>
            ${steps(each)}`,
      )}`;
  const send = async () => {
    const { Spec, Version } = await call(`/nodes/${id}`);
    const json = { ...Spec, Availability: availability };
    await call(`/nodes/${id}/update?version=${Version.Index}`, { json });
  };
  await propose({ title: `${verb} ${name}`, object: id, send }, plan, verb);
}
