// Nodes with their services and their load. The chosen service is marked where it runs.
/** @import { Node } from "../types.js" */
import { address, linkTo, linkWith, matches, replace } from "../core/address.js";
import { call } from "../core/api.js";
import { bytes, cores, count } from "../core/format.js";
import { compare } from "../core/overview.js";
import { may } from "../core/session.js";
import { chosenService, isTroubled, report, state, swarm } from "../core/state.js";
import { html, keyed, repeat } from "../libraries.js";
import { badge, search, serviceChooser, sign } from "../parts/controls.js";
import { isDown, meters, nodeVerdict } from "../parts/host.js";
import { neighbour } from "../parts/list.js";
import { propose } from "../parts/proposal.js";
import { details } from "./node.js";

const MOST_TILES = 24;
const PAGE = 60;

/** @param {Node} node */
function runsChosen(node) {
  const id = chosenService()?.id;
  return !!id && node.placed.some((task) => task.service === id);
}

function shown() {
  const all = swarm().nodes.filter(
    (node) =>
      !address.parameters.q ||
      matches(
        node.name,
        node.role,
        node.state,
        node.availability,
        ...node.placed.map((task) => task.name),
      ),
  );
  const { true: first = [], false: rest = [] } = Object.groupBy(
    all,
    (node) => `${runsChosen(node)}`,
  );
  return { first, nodes: [...first, ...rest] };
}

/** @param {Node} node */
const isChosen = ({ id, name }) => [id, name].includes(address.parameters.node ?? "");

/** @param {number} by */
export function move(by) {
  const node = neighbour(shown().nodes, isChosen, by);
  replace(linkWith({ node: node?.id }));
  document.getElementById(`node-${node?.id}`)?.scrollIntoView({ block: "nearest" });
}

export function view() {
  const { first, nodes } = shown();
  const chosen = swarm().nodes.find(isChosen);
  const most = Number(address.parameters.nodes) || PAGE;
  return html`<section>
      <div class="bar">
        ${search("nodes")}${serviceChooser()}
        ${address.service && html`<span class="dim">on ${first.length} of them</span>`}
        ${
          !state.past && may("update", "service")
            ? html`<button id="rebalance" @click=${() => rebalance().catch(report)}>
                Rebalance…
              </button>`
            : ""
        }
      </div>
      <div id="nodes" class="list">
        ${nodes.length ? "" : html`<p class="empty">No node matches.</p>`}
        <div class="cards">${repeat(nodes.slice(0, most), (node) => node.id, card)}</div>
        ${
          nodes.length > most
            ? html`<p class="bar">
                <a href=${linkWith({ nodes: most * 4 })}>Show more of ${nodes.length} nodes</a>
              </p>`
            : ""
        }
      </div>
    </section>
    ${chosen && keyed(chosen.id, details(chosen))}`;
}

async function rebalance() {
  const path = "/skep/v1/rebalance";
  /** @type {{ moves: Record<string, string>[], skipped: Record<string, string>, warnings?: string[] }} */
  const { moves, skipped, warnings } = await call(`${path}?dryRun=true`, { json: {} });
  const plan = html`<h3>${moves.length} tasks move</h3>
    ${warnings?.map((warning) => html`<p class="verdict degraded">${warning}</p>`)}
    ${moves.map(({ task, from, to }) => html`<div>${task}: ${from} → ${to}</div>`)}
    ${Object.entries(skipped).map(([name, why]) => html`<div class="dim">${name} stays: ${why}</div>`)}`;
  await propose({ title: "Rebalance", send: () => call(path, { json: {} }) }, plan, "Rebalance");
}

/** @param {Node} node */
function unreserved({ cpus = 0, memory = 0, reservedCpus, reservedMemory }) {
  if (!reservedCpus && !reservedMemory) return "";
  const [cpu, free] = [Math.max(0, cpus - reservedCpus), Math.max(0, memory - reservedMemory)];
  return html`<div class="dim">${bytes(free)} and ${cores(cpu)} unreserved</div>`;
}

/** @param {Node} node */
function lost({ leaving }) {
  const names = leaving.slice(0, MOST_TILES).map((task) => task.name);
  const more = leaving.length > names.length ? ` and ${leaving.length - names.length} more` : "";
  return names.length ? html`<div>Lost tasks: ${names.sort(compare).join(", ")}${more}</div>` : "";
}

/** @param {Node} node */
function card(node) {
  const { id, name, role } = node;
  const health = nodeVerdict(node);
  const link = linkWith({ node: id });
  const tiles = [...Map.groupBy(node.placed, (task) => swarm().serviceById.get(task.service))]
    .flatMap(([service, own]) => (service ? [{ ...service, own: own.length }] : []))
    .sort(
      (a, b) =>
        +(b.name === address.service) - +(a.name === address.service) ||
        +isTroubled(b) - +isTroubled(a) ||
        compare(a.name, b.name),
    );
  const active = isTroubled({ health }) ? health.state : "ready";
  const ready = node.availability === "active" ? active : node.availability;
  const word = node.state === "ready" ? ready : node.state;
  return html`<div id="node-${id}" class="card" data-node=${name} aria-current=${isChosen(node)}>
    <a class="line" href=${link}>
      ${sign(health)}<b>${name}</b>
      <span class="dim grow">${role}, ${count(node.tasks, "task")}</span>${badge(health, word)}
    </a>
    ${health.state === "healthy" ? "" : html`<div class=${health.state}>${health.reason}</div>`}
    ${meters(node, false)} ${isDown(node) ? lost(node) : unreserved(node)}
    <div class="tiles">
      ${tiles
        .slice(0, MOST_TILES)
        .map(
          (tile) =>
            html`<a
              class="tile ${isTroubled(tile) ? tile.health.state : ""}"
              aria-current=${tile.name === address.service}
              href=${linkTo("nodes", tile.name)}
              >${tile.name} × ${tile.own}</a
            >`,
        )}
      ${tiles.length > MOST_TILES ? html`<a class="tile" href=${link}>${tiles.length - MOST_TILES} more</a>` : ""}
    </div>
  </div>`;
}
