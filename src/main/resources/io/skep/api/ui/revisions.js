// The specs that a service has had, who made them, and the way back to each.
import { html } from "./lib/lit-html.js";
import { call } from "./api.js";
import { chooser, clock, differences, list, propose, search, step } from "./parts.js";
import { changed, chosenService, matches, report, resource, state } from "./state.js";

const LINES = 200;
const revisions = resource((path) => call(path));
let shown = [];
let number = 0;
let folds = true;
// For each page that the user has gone back, the revision before which it ends.
let ends = [];
let pagedService = "";

function select(revision) {
  number = revision?.revision;
  changed();
}

function turn(next) {
  ends = next;
  select(null);
}

function toggleFolding() {
  folds = !folds;
  select(null);
}

function page({ id, revision, update }) {
  if (id !== pagedService) [pagedService, ends] = [id, []];
  const end = ends.at(-1) ?? (state.past && revision + 1);
  const query = `limit=${LINES}&fold=${folds}${end ? `&before=${end}` : ""}`;
  return revisions(`/skep/v1/services/${id}/revisions?${query}`, `${revision} ${update}`);
}

export const enter = () => turn([]);
export const move = (by) =>
  select(step("revisions", shown, (each) => each.revision === number, by));

export function view() {
  const service = chosenService();
  const { value, error } = service ? page(service) : { error: "Choose a service." };
  shown = (value?.revisions ?? [])
    .filter((each) => each.revision <= service.revision && matches(each.changed, each.principal))
    .reverse();
  const selected = shown.find((each) => each.revision === number) ?? shown[0];
  const row = (each) =>
    html`<div class="row" aria-current=${each === selected} @click=${() => select(each)}>
      <div class="line">
        <b>${each.folded && `${each.folded.firstRevision}–`}${each.revision}</b
        ><span class="grow">${each.changed}</span
        ><span class="dim wide">${each.superseded ? "superseded" : each.updateStatus?.State}</span>
      </div>
      <div class="dim">${span(each)}, ${each.principal.replace(/@\w{25}$/, "")}</div>
    </div>`;
  return html`<section>
      <div class="bar">${chooser("revisions")}${search("revisions")}</div>
      ${list("revisions", shown, 56, row, error)} ${pager(value)}
    </section>
    ${selected && details(service, selected)}`;
}

const span = ({ folded, time }) =>
  folded?.firstTime ? `${clock(folded.firstTime)} to ${clock(time)}` : clock(time);

/** Is shown only if there is more than one page, or something to unfold. */
const pager = (value) =>
  value?.next || ends.length || !folds || value?.revisions.some((each) => each.folded)
    ? html`<div class="bar">
        <button id="newer" ?disabled=${!ends.length} @click=${() => turn(ends.slice(0, -1))}>
          Newer
        </button>
        <button id="older" ?disabled=${!value?.next} @click=${() => turn([...ends, value.next])}>
          Older
        </button>
        <button id="fold" @click=${toggleFolding}>
          ${folds ? "List each run and scaling" : "Fold runs and scalings"}
        </button>
      </div>`
    : "";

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
