// All specs that a service has had, who made them, and the way back to each.
import { html } from "./lib/lit-html.js";
import { call } from "./api.js";
import { chooser, clock, differences, list, propose, search, step } from "./parts.js";
import { changed, chosenService, matches, report, resource, state } from "./state.js";

const revisions = resource((id) => call(`/skep/v1/services/${id}/revisions`));
let shown = [];
let number = 0;

function select(revision) {
  number = revision?.revision;
  changed();
}

export const enter = () => select(null);
export const move = (by) =>
  select(step("revisions", shown, (each) => each.revision === number, by));

export function view() {
  const service = chosenService();
  const { value, error } = service
    ? revisions(service.id, `${service.revision} ${service.update}`)
    : { error: "Choose a service." };
  shown = (value?.revisions ?? [])
    .filter((each) => each.revision <= service.revision && matches(each.changed, each.principal))
    .reverse();
  const selected = shown.find((each) => each.revision === number) ?? shown[0];
  const row = (each) =>
    html`<div class="row" aria-current=${each === selected} @click=${() => select(each)}>
      <div class="line">
        <b>${each.revision}</b><span class="grow">${each.changed}</span
        ><span class="dim wide">${each.updateStatus?.State}</span>
      </div>
      <div class="dim">${clock(each.time)}, ${each.principal.replace(/@\w{25}$/, "")}</div>
    </div>`;
  return html`<section>
      <div class="bar">${chooser("revisions")}${search("revisions")}</div>
      ${list("revisions", shown, 56, row, error)}
    </section>
    ${selected && details(service, selected)}`;
}

const details = (service, { revision, changes, cause }) =>
  html`<aside>
    <h2>Revision ${revision}</h2>
    <div class="bar">
      <button
        id="return"
        ?disabled=${state.past || revision === service.revision}
        @click=${() => goBack(service, revision).catch(report)}
      >
        Return to it
      </button>
    </div>
    <p class="dim">${cause}</p>
    ${differences(changes)}
  </aside>`;

async function goBack({ id, name }, revision) {
  const { Version } = await call(`/services/${id}`);
  await propose(
    `Return ${name} to revision ${revision}`,
    `/skep/v1/services/${id}/rollback?revision=${revision}&version=${Version.Index}`,
    {},
  );
}
