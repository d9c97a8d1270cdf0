// How the host of a node is doing: its load, memory and disks, or since when it is down.
/** @import { HealthState, Host, Node, Verdict } from "../types.js" */
import { call, query } from "../core/api.js";
import { bytes, clock, cores, count, duration } from "../core/format.js";
import { resource } from "../core/resource.js";
import { moment, now, state, swarm } from "../core/state.js";
import { html } from "../libraries.js";
import { gauge } from "./controls.js";

const REFRESH_MILLIS = 10_000;
const MAX_LOAD_PER_CORE = 2;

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
 * Whether the load averages of one and of five minutes are both too high, so that a short peak
 * does not count.
 * @param {Node} node
 */
function isOverloaded(node) {
  const [minute = 0, fiveMinutes = 0] = (!state.past && hostOf(node).load) || [];
  return Math.min(minute, fiveMinutes) > MAX_LOAD_PER_CORE * (node.cpus || 1);
}

/**
 * The managers' verdict in a few words, with the load, which they do not judge. The messages of
 * conditions are left to the details.
 * @type {(node: Node) => Verdict}
 */
export function nodeVerdict(node) {
  const { health, conditions, cpus, tasks } = node;
  const since = isDown(node) && hostOf(node).downSince;
  if (since) return { ...health, reason: `down since ${clock(since)} (${duration(now() - since)})` };
  if (health.code === "condition" && conditions) {
    return { ...health, reason: conditions.map((each) => each.summary).join(", ") };
  }
  if (health.state !== "healthy") return health;
  if (!isOverloaded(node)) return { ...health, reason: `ready, with ${count(tasks, "task")}` };
  const reason = `load ${hostOf(node).load?.[0].toFixed(1)} is too high for ${cores(cpus || 1)}`;
  return { ...health, state: "degraded", code: "overloaded", reason };
}

/** @type {(share: number) => HealthState} */
const lookOfShare = (share) => (share >= 0.95 ? "failing" : share >= 0.85 ? "degraded" : "idle");

/** @type {(name: string, share: number, words: string, look?: HealthState) => unknown} */
const meter = (name, share, words, look = lookOfShare(share)) =>
  html`<span class="dim">${name}</span> ${gauge(share, look)} <span>${words}</span>`;

/**
 * @param {Node} node
 * @param {boolean} detailed whether to show all load averages, and the path of an only disk
 */
export function meters(node, detailed) {
  if (state.past || isDown(node)) return "";
  const { load, memory, disks = [], missing } = hostOf(node);
  if (!load || !memory) {
    return html`<div class="dim">${missing ? `No load figures: ${missing}` : "Measuring…"}</div>`;
  }
  const averages = load.slice(0, detailed ? 3 : 1).map((each) => Number(each).toFixed(2));
  const cpus = node.cpus || 1;
  const loadLook = isOverloaded(node) ? "degraded" : "idle";
  return html`<div class="meters">
    ${meter("Load", load[0] / cpus, `${averages.join(", ")} on ${cores(cpus)}`, loadLook)}
    ${meter("Memory", memory.used / memory.total, `${bytes(memory.used)} of ${bytes(memory.total)}`)}
    ${disks.map(({ path, used, available }) => {
      const share = used / (used + available) || 0;
      const words = `${Math.ceil(100 * share)}%, ${bytes(available)} free`;
      if (disks.length > 1) return meter(`Disk ${path}`, share, words);
      return meter("Disk", share, detailed ? `${words} in ${path}` : words);
    })}
  </div>`;
}
