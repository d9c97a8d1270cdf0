// How the host of a node is doing: its load, memory and disks, or since when it is down.
/** @import { Host, Node } from "../types.js" */
import { call, query } from "../core/api.js";
import { bytes, clock, cores, duration } from "../core/format.js";
import { resource } from "../core/resource.js";
import { moment, now, state, swarm } from "../core/state.js";
import { html } from "../libraries.js";
import { gauge } from "./controls.js";

const REFRESH_MILLIS = 10_000;

const hosts = resource(async (path) => {
  /** @type {Host[]} */
  const all = await call(path);
  return new Map(all.map((each) => [each.id, each]));
}, 1000);

/** @type {(node: Node) => Partial<Host>} */
function hostOf({ id }) {
  const down = swarm().nodes.filter(isDown).length;
  const version = state.past ? "" : `${down} ${Math.floor(Date.now() / REFRESH_MILLIS)}`;
  const { value, error } = hosts(`/skep/v1/hosts${query(moment())}`, version);
  return value?.get(id) ?? { missing: error };
}

/** @param {Node} node */
export const isDown = (node) => node.state === "down";

/**
 * The verdict in a few words. The messages of conditions are left to the details.
 * @param {Node} node
 */
export function briefReason(node) {
  const since = isDown(node) && hostOf(node).downSince;
  if (since) return `down since ${clock(since)} (${duration(now() - since)})`;
  return node.health.code === "condition" && node.conditions
    ? node.conditions.map((each) => each.summary).join(", ")
    : node.health.reason;
}

/** @type {(name: string, share: number, words: string) => unknown} */
const meter = (name, share, words) =>
  html`<span class="dim">${name}</span>
    ${gauge(share, share >= 0.95 ? "failing" : share >= 0.85 ? "degraded" : "idle")}
    <span>${words}</span>`;

/**
 * @param {Node} node
 * @param {boolean} detailed whether to show all load averages, and the paths of the disks
 */
export function meters(node, detailed) {
  if (state.past || isDown(node)) return "";
  const { load, memory, disks = [], missing } = hostOf(node);
  if (!load || !memory) {
    return html`<div class="dim">${missing ? `No load figures: ${missing}` : "Measuring…"}</div>`;
  }
  const averages = load.slice(0, detailed ? 3 : 1).map((each) => Number(each).toFixed(2));
  const cpus = node.cpus || 1;
  return html`<div class="meters">
    ${meter("Load", load[0] / cpus, `${averages.join(", ")} on ${cores(cpus)}`)}
    ${meter("Memory", memory.used / memory.total, `${bytes(memory.used)} of ${bytes(memory.total)}`)}
    ${disks.map(({ path, used, available }) => {
      const share = used / (used + available) || 0;
      const words = `${Math.ceil(100 * share)}%, ${bytes(available)} free`;
      return meter("Disk", share, detailed ? `${words} in ${path}` : words);
    })}
  </div>`;
}
