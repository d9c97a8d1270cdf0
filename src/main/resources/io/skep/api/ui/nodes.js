// Nodes with their tasks and the room that is left. The chosen service is marked wherever it runs.
import { html } from "./lib/lit-html.js";
import { chooser, list, propose, search } from "./parts.js";
import { matches, report, state, swarm } from "./state.js";

const MOST_TILES = 20;
const serviceOf = (task) => task.name.split(".")[0];
const wanted = (node) => node.tasks.filter((task) => task.wanted);

export const move = (by) => document.getElementById("nodes").scrollBy(0, 96 * by);

export function view() {
  const runsChosen = (node) => wanted(node).some((task) => serviceOf(task) === state.chosen);
  const { true: first = [], false: rest = [] } = Object.groupBy(
    swarm().nodes.filter((node) =>
      matches(node.name, node.role, node.state, ...wanted(node).map(serviceOf)),
    ),
    runsChosen,
  );
  const rebalance = () => propose("Rebalance", "/skep/v1/rebalance?", {}, plan).catch(report);
  return html`<section>
    <div class="bar">
      ${search("nodes")}${chooser("nodes")}${state.chosen && html`<span class="warn">on ${first.length} of them</span>`}<button
        ?disabled=${state.past}
        @click=${rebalance}
      >
        Rebalance
      </button>
    </div>
    ${list("nodes", [...first, ...rest], 96, row)}
  </section>`;
}

const plan = ({ moves, skipped }) =>
  html`<h3>${moves.length} tasks move</h3>
    ${moves.map(({ task, from, to }) => html`<div>${task}: ${from} → ${to}</div>`)}
    ${Object.entries(skipped).map(([name, why]) => html`<div class="dim">${name} stays: ${why}</div>`)}`;

function row(node) {
  const tasks = wanted(node);
  const room = (field, unit, size) => {
    const reserved = tasks.reduce((sum, task) => sum + (task[field] ?? 0), 0);
    const all = node[field] ?? 0;
    return html`<span
      ><meter class="wide" max=${all} value=${reserved}></meter>
      ${((all - reserved) / size).toFixed(1)} ${unit} unreserved</span
    >`;
  };
  const rank = ([name, own]) => (name === state.chosen ? Infinity : own.length);
  const services = [...Map.groupBy(tasks, serviceOf)].sort(
    (a, b) => rank(b) - rank(a) || a[0].localeCompare(b[0]),
  );
  return html`<div class="row">
    <div class="line">
      <b>${node.name}</b
      ><span class="dim grow">${node.role}, ${node.availability}, ${tasks.length} tasks</span
      ><b class=${node.well ? "good" : "bad"}>${node.state} ${node.well ? "" : node.message}</b>
    </div>
    <div class="line dim">${room("cpus", "CPUs", 1)} ${room("memory", "GiB", 2 ** 30)}</div>
    <div>
      ${services.slice(0, MOST_TILES).map(([name, own]) => html`<a class="tile ${name === state.chosen ? "chosen" : ""} ${own.every((task) => task.state === "running") ? "" : "bad"}" href="#nodes/${name}">${name} × ${own.length}</a>`)}
    </div>
  </div>`;
}
