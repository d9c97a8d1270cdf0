// What all views share: the swarm, now or at a past event, and what the user has chosen.
import { call, chunks, lines, pause, request } from "./api.js";

export const state = {
  me: null,
  live: arrange(0, new Map()),
  past: null,
  chosen: "",
  search: "",
  trouble: "",
  error: "",
};

export const swarm = () => state.past ?? state.live;
export const chosenService = () => swarm().services.find((each) => each.name === state.chosen);
export const matches = (...texts) =>
  texts.join(" ").toLowerCase().includes(state.search.toLowerCase());
export const changed = () => dispatchEvent(new Event("skep-changed"));

export function update(fields) {
  Object.assign(state, fields);
  changed();
}

export function report(error) {
  if (error.name !== "AbortError") update({ error: error.message });
}

/** Gives services and nodes their tasks, and puts those first that need attention. */
function arrange(index, rows) {
  const all = [...rows.values()];
  const tasks = all.filter((row) => row.kind === "task").sort((a, b) => b.time - a.time);
  const { compare } = new Intl.Collator("en", { numeric: true });
  const list = (kind, judge) => {
    const own = Map.groupBy(tasks, (task) => task[kind]);
    return all
      .filter((row) => row.kind === kind)
      .map((row) => judge({ ...row, tasks: own.get(row.id) ?? [] }))
      .sort(
        (a, b) =>
          a.well - b.well ||
          (a.well ? 0 : (b.failure?.time ?? 0) - (a.failure?.time ?? 0)) ||
          compare(a.name, b.name),
      );
  };
  return {
    index,
    services: list("service", judgeService),
    nodes: list("node", (node) => ({ ...node, well: node.state === "ready" })),
  };
}

function judgeService(service) {
  const wanted = service.tasks.filter((task) => task.wanted);
  const running = wanted.filter((task) => task.state === "running").length;
  const desired = service.replicas ?? wanted.length;
  const failure = service.tasks.find((task) => task.error);
  const completed = service.tasks.find((task) => task.state === "complete");
  const well = service.job
    ? !failure || completed?.time > failure.time
    : running >= desired && !service.update?.endsWith("paused");
  return { ...service, running, desired, failure, well };
}

/** Follows the swarm until the signal ends that, also through restarts of the daemon. */
export async function follow(signal) {
  while (!signal.aborted) {
    const silent = new AbortController();
    try {
      await read(AbortSignal.any([signal, silent.signal]), silent);
    } catch (error) {
      if (signal.aborted) return;
      if (error.status === 401) return update({ me: null });
      update({ trouble: error.status ? error.message : "no connection to the manager" });
    }
    await pause(2000);
  }
}

async function read(signal, silent) {
  const rows = new Map();
  let watchdog;
  for await (const line of lines(
    chunks(await request("/skep/v1/overview?follow=true", { signal })),
  )) {
    if (!line.startsWith("data:")) continue;
    clearTimeout(watchdog);
    watchdog = setTimeout(() => silent.abort(), 25_000);
    const message = JSON.parse(line.slice("data:".length));
    if (message.whole) rows.clear();
    for (const [id, row] of Object.entries(message.rows ?? {})) {
      if (row) rows.set(id, row);
      else rows.delete(id);
    }
    update({
      trouble: message.stale ?? "",
      live: message.rows ? arrange(message.index, rows) : state.live,
    });
  }
}

let destination = null;
let travelling = false;

/** Shows the swarm after an event; null for the present. Moments that are passed meanwhile are skipped. */
export async function travel(index) {
  destination = index;
  if (travelling) return;
  travelling = true;
  try {
    const past = index && (await call(`/skep/v1/overview?asOf=${index}`));
    const [event] = past ? await events(index - 1, index) : [];
    update({
      error: "",
      past: past && { ...arrange(index, new Map(Object.entries(past.rows))), time: event.time },
    });
  } catch (error) {
    report(error);
  }
  travelling = false;
  if (destination !== index) travel(destination);
}

/** The events after one index and up to another, at most 1000, the newest first. */
export async function events(after, last) {
  const batch = await call(`/skep/v1/events?told=true&after=${after}&limit=${last - after}`, {
    headers: { Accept: "application/cloudevents-batch+json" },
  });
  return batch.map((event) => event.data).reverse();
}

/** Returns a function that gives {value, error} for a key, and loads it again when its version changes. */
export function resource(load) {
  let known = {};
  let loading = false;
  return (key, version) => {
    if (!loading && (known.key !== key || known.version !== version)) {
      loading = true;
      load(key, version)
        .then(
          (value) => ({ value }),
          (error) => ({ error: error.message }),
        )
        .then((result) => {
          known = { key, version, ...result };
          loading = false;
          changed();
        });
    }
    return known.key === key ? known : {};
  };
}
