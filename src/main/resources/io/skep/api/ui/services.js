// Services with their health, and why they failed.
import { html } from "./lib/lit-html.js";
import { call } from "./api.js";
import { ago, clock, freshness, list, propose, search, step } from "./parts.js";
import { chosenService, matches, report, resource, state, swarm } from "./state.js";

const why = resource((id) => call(`/skep/v1/why/service/${id}?told=true`));
const shown = () =>
  swarm().services.filter((each) => matches(each.name, each.image, each.failure?.error));

export function move(by) {
  location.replace(
    `#services/${step("services", shown(), (each) => each.name === state.chosen, by)?.name ?? ""}`,
  );
}

export function view() {
  const all = swarm().services;
  const service = chosenService();
  return html`<section>
      <div class="bar">
        ${search("services")}<span class="dim"
          >${all.filter((each) => each.well).length} of ${all.length} well</span
        >
      </div>
      ${list("services", shown(), 56, row, "No services. Try: docker service create")}
    </section>
    ${service && details(service)}`;
}

const schedule = ({ nextRun }) => nextRun && `next run ${clock(nextRun)}`;

function row(service) {
  const { name, image, well, job, running, desired, failure, message } = service;
  return html`<a class="row" href="#services/${name}" aria-current=${name === state.chosen}>
    <div class="line">
      <b class="grow">${name}</b><span class="dim wide">${image.split("@")[0]}</span
      ><b class=${well ? "good" : "bad"}
        >${job ? "job" : `${running}/${desired}`} ${well ? "●" : "▲"}</b
      >
    </div>
    ${failure ? html`<div class=${well ? freshness(failure.time) : "bad"}>${ago(failure.time)}: ${failure.error}</div>` : html`<div class="dim">${schedule(service) ?? message ?? "no failures"}</div>`}</a
  >`;
}

function details(service) {
  const story = state.past
    ? {}
    : why(service.id, `${service.revision} ${service.update} ${service.tasks[0]?.time}`);
  const scale = (event) => {
    event.preventDefault();
    const replicas = event.target.replicas.valueAsNumber;
    change(service, "Scale", (spec) => (spec.Mode = { Replicated: { Replicas: replicas } })).catch(
      report,
    );
  };
  const restart = () =>
    change(service, "Restart", (spec) => spec.TaskTemplate.ForceUpdate++).catch(report);
  return html`<aside>
    <h2>${service.name}</h2>
    <form class="bar" @submit=${scale}>
      <a class="button" href="#logs/${service.name}">Logs</a
      ><a class="button" href="#revisions/${service.name}">Revisions</a>
      <button type="button" ?disabled=${state.past} @click=${restart}>Restart</button>
      ${"replicas" in service ? html`<input name="replicas" aria-label="Replicas" type="number" min="0" required .value=${service.replicas} /><button ?disabled=${state.past}>Scale</button>` : ""}
    </form>
    ${service.nextRun && html`<p id="next-run">Scheduled: ${schedule(service)}</p>`}
    <h3>Why, the newest first</h3>
    <p class="dim">${story.error ?? story.value?.reason}</p>
    ${story.value?.because.map((line) => html`<p><span class="dim">${ago(line.time)}</span> ${line.text}</p>`)}
    <h3>Tasks</h3>
    ${list("tasks", service.tasks, 48, taskRow)}
  </aside>`;
}

const taskRow = (task) =>
  html`<div class="row" title=${task.error ?? ""}>
    <div class="line">
      <b>${task.name}</b><span class="grow">${task.host}</span
      ><span class="dim">${task.state}, ${ago(task.time)}</span>
    </div>
    <div class=${task.error ? freshness(task.time) : "dim"}>${task.error ?? task.image}</div>
  </div>`;

async function change(service, verb, edit) {
  const { Spec, Version } = await call(`/services/${service.id}`);
  edit(Spec);
  await propose(
    `${verb} ${service.name}`,
    `/services/${service.id}/update?version=${Version.Index}`,
    Spec,
  );
}
