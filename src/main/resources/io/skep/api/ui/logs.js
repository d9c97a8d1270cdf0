// The output of all tasks of a service in the order of time, and a shell in any of them.
import { html } from "./lib/lit-html.js";
import { call, chunks, frames, lines, pause, request } from "./api.js";
import { chooser, clock, list, search } from "./parts.js";
import { openShell } from "./shell.js";
import { changed, chosenService, matches, report, state } from "./state.js";

const MOST_LINES = 20_000;
let entries = [];
let trouble = "";
let shell = null;

export const move = (by) => document.getElementById("log").scrollBy(0, 60 * by);

/** Follows the log until the user leaves. After a break it is read anew. */
export async function enter(signal) {
  entries = [];
  signal.addEventListener("abort", closeShell);
  while (state.chosen && !signal.aborted) {
    try {
      await read(`/services/${encodeURIComponent(state.chosen)}`, signal);
    } catch (error) {
      trouble = signal.aborted ? "" : error.message;
      if (error.status < 500) return changed();
    }
    changed();
    await pause(3000);
  }
}

async function read(path, signal) {
  const { Spec } = await call(path, { signal });
  const bytes = chunks(
    await request(`${path}/logs?stdout=1&stderr=1&follow=1&timestamps=1&details=1&tail=200`, {
      signal,
    }),
  );
  entries = [];
  trouble = "";
  for await (const line of lines(Spec.TaskTemplate.ContainerSpec.TTY ? bytes : frames(bytes))) {
    if (signal.aborted) return;
    const [, time, task, text] = /^(\S+) \S*task\.id=(\w+)\S* (.*)/s.exec(line) ?? [
      "",
      new Date().toISOString(),
      "",
      line,
    ];
    entries.splice(entries.findLastIndex((each) => each.time <= time) + 1, 0, {
      time,
      task,
      text: text.replace(/\x1b\[[\d;]*m/g, ""),
    });
    if (entries.length > MOST_LINES) entries.shift();
    changed();
  }
}

function closeShell() {
  shell?.end.abort();
  shell = null;
  changed();
}

function startShell(event) {
  event.preventDefault();
  closeShell();
  const element = Object.assign(document.createElement("div"), { id: "terminal" });
  shell = { name: event.target.task.value, element, end: new AbortController() };
  openShell(shell.name, element, shell.end.signal).catch(report);
}

export function view() {
  const tasks = chosenService()?.tasks ?? [];
  const names = new Map(tasks.map((task) => [task.id, task.name]));
  const running = tasks
    .filter((task) => task.state === "running")
    .map((task) => task.name)
    .sort();
  const log = document.getElementById("log");
  if (log && log.scrollHeight - log.scrollTop - log.clientHeight < 10)
    queueMicrotask(() => log.scrollTo({ top: log.scrollHeight }));
  // prettier-ignore
  const row = ({ time, task, text }) => html`<div class="log"><span class="dim wide">${clock(time) + " "}</span><span class="warn">${names.get(task) ?? task.slice(0, 7)}</span>${" " + text}</div>`;
  return html`<section>
      <div class="bar">
        ${chooser("logs")}${search("the log")}
        <form @submit=${startShell}>
          <select name="task" aria-label="Task">
            ${running.map((name) => html`<option>${name}</option>`)}
          </select>
          <button id="shell" ?disabled=${!running.length || state.past}>Shell</button>
        </form>
        <span class="bad">${trouble}</span>
      </div>
      ${list(
        "log",
        entries.filter((each) => matches(each.text, names.get(each.task))),
        20,
        row,
        state.chosen ? "No output." : "Choose a service.",
      )}
    </section>
    ${
      shell &&
      html`<aside>
        <div class="bar">
          <b class="grow">${shell.name}</b><button @click=${closeShell}>Close</button>
        </div>
        ${shell.element}
      </aside>`
    }`;
}
