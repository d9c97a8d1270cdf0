// The output of all tasks of a service in the order of time, and a shell in any of them.
/** @import { Service } from "../types.js" */
import { address, linkWith, replace } from "../core/address.js";
import { query, request } from "../core/api.js";
import { ago } from "../core/format.js";
import { compare } from "../core/overview.js";
import { allows, reportOf } from "../core/report.js";
import { changed, chosenService, report, state } from "../core/state.js";
import { html } from "../libraries.js";
import { search, select, serviceChooser } from "../parts/controls.js";
import { logPane, pane } from "../parts/pane.js";
import { shellButton, shellPanel } from "./shell.js";

const MOST_CHOICES = 200;
let downloading = false;

/** @param {number} by */
export const move = (by) => pane()?.scrollBy(0, 60 * by);

export function view() {
  const service = chosenService();
  const { task, q } = address.parameters;
  const readable = service && allows(service, "logs");
  return html`<section>
      <div class="bar">${serviceChooser()} ${readable ? controls(service) : ""}</div>
      ${readable ? logPane({ service: service.id, task, search: q }) : html`<p class="empty">${whyNot(service)}</p>`}
    </section>
    ${shellPanel()}`;
}

/** @param {Service | undefined} service */
function whyNot(service) {
  if (!service) return "Choose a service.";
  if (state.past) return "Logs are shown only for the present.";
  return reportOf(service) ? "Your roles do not allow you to read this log." : "Loading…";
}

/** @param {Service} service */
function controls(service) {
  const { task = "" } = address.parameters;
  /** @type {[string, string][]} */
  const tasks = service.tasks
    .filter((each, at) => each.id === task || (each.host && at < MOST_CHOICES))
    .sort((a, b) => compare(a.name, b.name))
    .map(({ id, name, state, time }) => [
      id,
      state === "running" ? name : `${name}, ${state} ${ago(time)}`,
    ]);
  return html` ${select("Task", [["", "All tasks"], ...tasks], task, (id) => replace(linkWith({ task: id })))}
    ${search("the whole log")}
    <button id="download" ?disabled=${downloading} @click=${() => download(service)}>
      Download
    </button>
    ${allows(service, "exec") ? shellButton(service) : ""}`;
}

/** @param {Service} service */
async function download({ id, name }) {
  downloading = true;
  changed();
  try {
    const asked = query({ download: true, task: address.parameters.task });
    const href = URL.createObjectURL(
      await (await request(`/skep/v1/services/${id}/lines${asked}`)).blob(),
    );
    Object.assign(document.createElement("a"), { href, download: `${name}.log` }).click();
    setTimeout(() => URL.revokeObjectURL(href), 60_000);
  } catch (error) {
    report(error);
  }
  downloading = false;
  changed();
}
