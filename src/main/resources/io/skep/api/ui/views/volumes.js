// Cluster volumes: where they are attached, who uses them, and what is wrong.
/** @import { ClusterVolume, HealthState, SwarmEvent } from "../types.js" */
import { nodeLink, resourceLink } from "../core/address.js";
import { call, query } from "../core/api.js";
import { resource } from "../core/resource.js";
import { may } from "../core/session.js";
import { moment, swarm } from "../core/state.js";
import { html } from "../libraries.js";
import { age, facts, pending, sign } from "../parts/controls.js";

/** Their kind among the resources. */
export const CLUSTER_VOLUMES = "cluster volumes";

const NEWEST_EVENTS = 30;

const lists = resource(
  async (path) => /** @type {ClusterVolume[]} */ ((await call(path)).volumes),
  3000,
);
const histories = resource(
  (id) => /** @type {Promise<SwarmEvent[]>} */ (call(`/skep/v1/history/volume/${id}`)),
  3000,
);

export const clusterVolumes = () =>
  lists(`/skep/v1/volumes${query(moment())}`, swarm().index).value ?? [];

/**
 * The name in lists and links. One that was removed by force may have a namesake.
 * @param {ClusterVolume} volume
 */
export const titleOf = ({ id, name, state }) =>
  state === "removed" ? `${name} (${id.slice(0, 12)})` : name;

/** @param {ClusterVolume} volume */
const volumeLink = (volume) =>
  html`<a href=${resourceLink(CLUSTER_VOLUMES, titleOf(volume))}>${volume.name}</a>`;

/**
 * The source of a mount, with links to the volumes that it selects.
 * @param {string} source
 */
export function mountSource(source) {
  const listed = clusterVolumes().filter((each) => each.state !== "removed");
  const named = listed.find((each) => each.name === source);
  const members = listed.filter((each) => `group:${each.group ?? ""}` === source);
  return named
    ? volumeLink(named)
    : html`${source}${members.map((each, at) => html`${at ? ", " : ": "}${volumeLink(each)}`)}`;
}

/**
 * Links to the volumes that a task holds.
 * @param {string} task its ID
 */
export const volumesOfTask = (task) =>
  clusterVolumes()
    .filter(({ nodes }) => nodes.some((node) => node.tasks.some((each) => each.id === task)))
    .map((each) => html`<div class="dim">volume ${volumeLink(each)}</div>`);

/**
 * @param {ClusterVolume} volume
 * @returns {HealthState}
 */
function look({ state, problems }) {
  if (problems.length) return "failing";
  return state === "attached" ? "healthy" : state === "unused" ? "idle" : "changing";
}

/** @param {ClusterVolume} volume */
export const volumeState = (volume) => html`${sign({ state: look(volume) })} ${volume.state}`;

/** @param {ClusterVolume["nodes"][number]} node */
const attachment = ({ id, name, phase, since, presumed, tasks }) =>
  html`${may("read", "node", "some") ? html`<a href=${nodeLink(id)}>${name}</a>` : name}
    ${presumed ? "presumed" : phase} ${age(since)}
    <span class="dim">
      ${tasks.map((task) => `${task.name}${task.writes ? "" : " (read-only)"}`).join(", ")}
    </span>`;

/** @param {ClusterVolume} volume */
export const volumeFacts = (volume) =>
  html`${volume.problems.map((problem) => html`<p class="failing">${problem}</p>`)}
  ${facts([
    ["State", volumeState(volume)],
    ["Availability", volume.availability],
    ["Group", volume.group],
    ["Access", `${volume.type}, scope ${volume.scope}, sharing ${volume.sharing}`],
    ["Nodes", volume.nodes.map(attachment)],
    ["Kept for", volume.slots],
  ])}`;

/**
 * Its newest events up to the moment that is shown.
 * @param {ClusterVolume} volume
 */
export function volumeHistory({ id }) {
  const { index } = swarm();
  const loaded = histories(id, index);
  const events = loaded.value?.filter((event) => event.index <= index) ?? [];
  return html`<h3>History</h3>
    ${pending(loaded)}
    <dl>
      ${events
        .slice(-NEWEST_EVENTS)
        .reverse()
        .map(
          ({ time, told }) =>
            html`<dt>${age(time)}</dt>
              <dd>${told.what} <span class="dim">${told.by}</span></dd>`,
        )}
    </dl>`;
}
