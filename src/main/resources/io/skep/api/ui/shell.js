// A terminal with a shell in the container of a task.
import { call, chunks, request } from "./api.js";

export async function openShell(container, element, signal) {
  const json = {
    Cmd: ["sh"],
    Env: ["TERM=xterm-256color"],
    Tty: true,
    AttachStdin: true,
    AttachStdout: true,
    AttachStderr: true,
  };
  const { Id } = await call(`/containers/${encodeURIComponent(container)}/exec`, { json, signal });
  const post = (path, body) => request(path, { method: "POST", body, signal });
  const id = encodeURIComponent(Id);
  const output = await post(`/skep/v1/exec/${id}/terminal`);
  await new Promise(requestAnimationFrame); // the element has its size

  const terminal = new Terminal({ rendererType: "dom", fontSize: 13, fontFamily: "monospace" });
  const fit = new FitAddon.FitAddon();
  const sizes = new ResizeObserver(() => fit.fit());
  // One request after the other, or keys could overtake each other.
  let sent = Promise.resolve();
  const send = (path, body) =>
    (sent = sent.then(() => post(path, body)).catch((error) => terminal.writeln(error.message)));
  terminal.loadAddon(fit);
  terminal.open(element);
  terminal.focus();
  const listeners = [
    terminal.onData((keys) => send(`/skep/v1/exec/${id}/input`, keys)),
    terminal.onResize(({ rows, cols }) => send(`/exec/${id}/resize?h=${rows}&w=${cols}`)),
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
