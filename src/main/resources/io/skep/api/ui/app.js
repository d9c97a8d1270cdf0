// Signs in, follows the swarm, and draws the view that the address names.
import { address, readAddress } from "./core/address.js";
import { pause } from "./core/api.js";
import { follow, travel } from "./core/overview.js";
import { authenticate, may, signIn } from "./core/session.js";
import { isTroubled, state } from "./core/state.js";
import { applyTheme } from "./core/theme.js";
import { frame, revealTab, signInPage } from "./frame.js";
import { onKey } from "./keys.js";
import { render } from "./libraries.js";

let stream = new AbortController();
let drawing = 0;

function draw() {
  drawing ||= requestAnimationFrame(() => {
    drawing = 0;
    const troubled = state.live.services.filter(isTroubled).length;
    const place = [address.parameters.stack ?? address.service, address.view, "Skep"].filter(Boolean).join(" · ");
    document.title = state.me && troubled ? `(${troubled}) ${place}` : place;
    const app = /** @type {HTMLElement} */ (document.getElementById("app"));
    render(state.me ? frame() : signInPage(), app);
    revealTab();
  });
}

function navigate() {
  if (location.hash.startsWith("#link=")) return location.reload();
  readAddress();
  if (state.me) travel(Number(address.parameters.at) || 0);
  draw();
}

/** Hidden tabs give their connection up, as a browser has only six for each server. */
function connect() {
  stream.abort();
  stream = new AbortController();
  if (!document.hidden && may("read", "service", "some")) follow(stream.signal);
}

applyTheme();
for (await authenticate(); signIn.waiting; await authenticate()) {
  draw();
  await pause(3000);
}
addEventListener("skep-changed", draw);
addEventListener("resize", draw);
addEventListener("hashchange", navigate);
addEventListener("keydown", onKey);
// A new link opens in another tab, whose session serves this one too.
addEventListener("storage", ({ key, newValue }) => {
  if (key === "token" && newValue && !state.me) location.reload();
});
document.addEventListener("visibilitychange", connect);
setInterval(draw, 1000); // Ages go on, and charts become due.
navigate();
connect();
