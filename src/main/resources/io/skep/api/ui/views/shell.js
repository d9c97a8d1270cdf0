// A terminal with a shell in the container of a task.
/** @import { Service } from "../types.js" */
import { address } from "../core/address.js";
import { call, request, wordsOf } from "../core/api.js";
import { compare } from "../core/overview.js";
import { changed, report } from "../core/state.js";
import { chunks } from "../core/streams.js";
import { html, scripts } from "../libraries.js";
import { attempt } from "../parts/proposal.js";

/** @type {{ name: string, service: string, element: HTMLElement, end: AbortController } | null} */
let shell = null;

function close() {
  shell?.end.abort();
  shell = null;
  changed();
}

addEventListener("hashchange", () => {
  if (shell && location.hash.split("?")[0] !== `#logs/${shell.service}`) close();
});

/**
 * Opens a shell in the chosen task, or else in the first that runs.
 * @param {Service} service
 */
export function shellButton(service) {
  const [task] = service.tasks
    .filter((each) => each.state === "running" && each.id === (address.parameters.task ?? each.id))
    .sort((a, b) => compare(a.name, b.name));
  const send = () => start(service.name, task.name);
  const open = () => attempt({ title: `Shell in ${task.name}`, object: service.id, send });
  return html`<button id="shell" ?disabled=${!task} @click=${open}>
    Shell ${task && `in ${task.name}`}
  </button>`;
}

export const shellPanel = () =>
  shell &&
  html`<aside class="shell">
    <div class="heading">
      <h2 class="grow">${shell.name}</h2>
      <button @click=${close}>Close</button>
    </div>
    ${shell.element}
  </aside>`;

/**
 * @param {string} service
 * @param {string} name that of the task
 */
async function start(service, name) {
  const json = {
    Cmd: ["sh"],
    Env: ["TERM=xterm-256color"],
    Tty: true,
    AttachStdin: true,
    AttachStdout: true,
    AttachStderr: true,
  };
  const { Id } = await call(`/containers/${encodeURIComponent(name)}/exec`, { json });
  close();
  const element = Object.assign(document.createElement("div"), { id: "terminal" });
  shell = { name, service, element, end: new AbortController() };
  if (address.view !== "logs") location.hash = `logs/${service}`;
  connect(encodeURIComponent(Id), element, shell.end.signal).catch(report);
}

/**
 * @param {string} id that of the exec
 * @param {HTMLElement} element
 * @param {AbortSignal} signal
 */
async function connect(id, element, signal) {
  /** @type {(path: string, body?: string) => Promise<Response>} */
  const post = (path, body) => request(path, { method: "POST", body, signal });
  const output = await post(`/skep/v1/exec/${id}/terminal`);
  while (!element.isConnected && !signal.aborted) await new Promise(requestAnimationFrame);

  const terminal = new scripts.Terminal({
    rendererType: "dom",
    fontSize: 13,
    fontFamily: "monospace",
  });
  const fit = new scripts.FitAddon.FitAddon();
  const sizes = new ResizeObserver(() => fit.fit());
  // One request after the other, or keys could overtake each other.
  /** @type {Promise<unknown>} */
  let sent = Promise.resolve();
  /** @type {(path: string, body?: string) => unknown} */
  const send = (path, body) =>
    (sent = sent.then(() => post(path, body)).catch((error) => terminal.writeln(wordsOf(error))));
  terminal.loadAddon(fit);
  terminal.open(element);
  terminal.focus();
  const listeners = [
    terminal.onData((/** @type {string} */ keys) => send(`/skep/v1/exec/${id}/input`, keys)),
    terminal.onResize(() => send(`/exec/${id}/resize?h=${terminal.rows}&w=${terminal.cols}`)),
  ];
  sizes.observe(element);
  signal.addEventListener("abort", () => terminal.dispose());
  try {
    for await (const bytes of chunks(output)) terminal.write(bytes);
    terminal.writeln("\r\n[the shell has ended]");
  } finally {
    sizes.disconnect();
    listeners.forEach((each) => each.dispose());
  }
}
