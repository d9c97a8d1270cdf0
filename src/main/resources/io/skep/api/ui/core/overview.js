// Keeps the swarm up to date from the overview's stream, and loads past ones.
/** @import { Row, Service, Stacks, Swarm, Verdict } from "../types.js" */
import { linkWith, replace } from "./address.js";
import { call, pause, request, statusOf, wordsOf } from "./api.js";
import { eventAt } from "./events.js";
import { endSession, loadRights } from "./session.js";
import { report, state, swarm, update } from "./state.js";
import { chunks, lines } from "./streams.js";

/** The daemon sends something every ten seconds. */
const LONGEST_SILENCE = 25_000;
const NO_CONNECTION =
  "no connection to the manager. If its daemon was restarted, run “skep ui” again.";

/** The last states that a node reports of a task. */
const ENDS = ["complete", "shutdown", "failed", "rejected", "remove"];

export const { compare } = new Intl.Collator("en", { numeric: true });

/** @type {(a: { name: string, health: Verdict }, b: { name: string, health: Verdict }) => number} */
export const worstFirst = (a, b) => a.health.rank - b.health.rank || compare(a.name, b.name);

/**
 * The daemon's verdict of a stack. Services outside of stacks get that of the worst one.
 * @param {string} name
 * @param {Service[]} services the worst first
 */
export function stackHealth(name, [worst]) {
  const stack = swarm().stacks[name];
  if (stack) return stack.displayHealth ?? stack.health;
  return { ...worst.health, reason: `${worst.name}: ${worst.health.reason}` };
}

/**
 * Gives services and nodes their tasks, and puts those first that need attention.
 * @param {number} index
 * @param {Row[]} rows
 * @param {Stacks} stacks
 * @returns {Swarm}
 */
function arrange(index, rows, stacks) {
  const tasks = rows.filter((row) => row.kind === "task").sort((a, b) => b.time - a.time);
  const ofService = Map.groupBy(tasks, (task) => task.service);
  const placed = tasks.filter((task) => task.wanted);
  const ofNode = Map.groupBy(placed, (task) => task.node);
  const unwanted = tasks.filter((task) => !task.wanted && !ENDS.includes(task.state));
  const leaving = Map.groupBy(unwanted, (task) => task.node);
  const services = rows
    .filter((row) => row.kind === "service")
    .map((row) => ({
      ...row,
      health: row.displayHealth ?? row.health,
      tasks: ofService.get(row.id) ?? [],
    }))
    .sort(worstFirst);
  const nodes = rows
    .filter((row) => row.kind === "node")
    .map((row) => ({
      ...row,
      placed: ofNode.get(row.id) ?? [],
      leaving: leaving.get(row.id) ?? [],
    }))
    .sort(worstFirst);
  const serviceById = new Map(services.map((each) => [each.id, each]));
  return { index, services, nodes, stacks, serviceById };
}

/**
 * Follows the swarm until the signal or the session ends.
 * @param {AbortSignal} signal
 */
export async function follow(signal) {
  while (!signal.aborted) {
    try {
      await read(signal);
    } catch (error) {
      if (signal.aborted) return;
      if (statusOf(error) === 401) return endSession();
      update({ trouble: statusOf(error) ? wordsOf(error) : NO_CONNECTION });
      // Each denied request is recorded, so it is not repeated until the rights change.
      if (statusOf(error) === 403) return void loadRights().catch(report);
    }
    await pause(2000);
  }
}

/** @param {AbortSignal} signal */
async function read(signal) {
  /** @type {Map<string, Row>} */
  const rows = new Map();
  const silent = new AbortController();
  const response = await request("/skep/v1/overview?follow=true", {
    signal: AbortSignal.any([signal, silent.signal]),
  });
  let stale = response.headers.get("X-Skep-Stale") ?? "";
  let watchdog = setTimeout(() => silent.abort(), LONGEST_SILENCE);
  let index = Infinity;
  for await (const line of lines(chunks(response))) {
    if (!line.startsWith("data:")) continue;
    clearTimeout(watchdog);
    watchdog = setTimeout(() => silent.abort(), LONGEST_SILENCE);
    const message = JSON.parse(line.slice("data:".length));
    if (message.whole) {
      rows.clear();
      loadRights().catch(() => {}); // The stream starts anew when they change.
    }
    for (const [id, row] of Object.entries(message.rows ?? {})) {
      if (row) rows.set(id, row);
      else rows.delete(id);
    }
    stale = message.stale ?? (message.index > index ? "" : stale);
    index = message.index ?? index;
    update({
      trouble: stale && `${stale}. This is what the manager knew last, and changes will fail.`,
      skew: message.now ? message.now - Date.now() : state.skew,
      live: message.rows
        ? arrange(index, [...rows.values()], message.stacks ?? state.live.stacks)
        : state.live,
    });
  }
}

let destination = 0;
let travelling = false;

/**
 * Shows the swarm after an event. Moments that the user passes meanwhile are skipped.
 * @param {number} index 0 for the present
 */
export async function travel(index) {
  destination = index;
  if (travelling || index === (state.past?.index ?? 0)) return;
  travelling = true;
  try {
    update({ error: "", past: index ? await swarmAt(index) : null });
  } catch (error) {
    report(error);
    if (destination === index) replace(linkWith({ at: state.past?.index }));
  }
  travelling = false;
  if (destination !== index) travel(destination);
}

/** @param {number} index */
async function swarmAt(index) {
  const { rows, stacks, now } = await call(`/skep/v1/overview?asOf=${index}`);
  const time = (await eventAt(index))?.time;
  return { ...arrange(index, Object.values(rows), stacks), time: time ? Date.parse(time) : now };
}
