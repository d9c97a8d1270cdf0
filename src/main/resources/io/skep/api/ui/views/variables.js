// The environment variables of a service, and the dialog that changes one.
/** @import { Service } from "../types.js" */
import { allows, reportOf } from "../core/report.js";
import { changed, report } from "../core/state.js";
import { html } from "../libraries.js";
import { facts, valueOf } from "../parts/controls.js";
import { choose } from "../parts/dialog.js";
import { stackFileNote, updateService } from "../parts/update.js";

/** @typedef {{ name: string, value: string, masked: boolean }} Variable */

const SET = { id: "preview", text: "Preview…", look: "primary" };
const REMOVE = { id: "remove", text: "Remove…" };

/** The inspection whose credentials the user has asked to see. */
let revealed = {};

/** @type {(entry: string) => Variable} */
function parse(entry) {
  const [name, value = ""] = entry.split(/=(.*)/s);
  return { name, value, masked: false };
}

/**
 * @param {Service} service
 * @param {any} inspection
 */
export function variables(service, inspection) {
  const container = inspection.Spec.TaskTemplate.ContainerSpec;
  const reported = reportOf(service)?.env ?? [];
  const editable = !!container && allows(service, "update");
  if (!reported.length && !editable) return "";
  const shows = revealed === inspection;
  /** @type {Variable[]} */
  const all = shows ? (container.Env ?? []).map(parse) : reported;
  const toggle = () => {
    revealed = shows ? {} : inspection;
    changed();
  };
  /** @param {Variable} [variable] */
  const editor = (variable) => () => edit(service, variable).catch(report);
  /** @param {Variable} variable */
  const editButton = (variable) =>
    html`<button class="link" aria-label="Edit ${variable.name}" @click=${editor(variable)}>
      Edit…
    </button>`;
  /** @param {Variable} variable */
  const line = (variable) =>
    html`<div class="line">
      <code class="grow">${variable.value}</code> ${editable ? editButton(variable) : ""}
    </div>`;
  return html`<div id="variables">
    <div class="heading">
      <h3 class="grow">Variables</h3>
      ${
        reported.some((each) => each.masked)
          ? html`<button id="reveal" class="link" @click=${toggle}>
              ${shows ? "Mask" : "Show"} credentials
            </button>`
          : ""
      }
      ${editable ? html`<button id="add-variable" class="link" @click=${editor()}>Add…</button>` : ""}
    </div>
    ${facts(all.map((each) => [each.name, line(each)]))}
  </div>`;
}

/**
 * A masked value is not put into the form, which would save the mask or show the credential.
 * @param {Service} service
 * @param {Variable} [variable] none to add one
 */
async function edit(service, variable) {
  let name = variable?.name ?? "";
  let value = variable && !variable.masked ? variable.value : "";
  const nameField = html`<label>
    Name
    <input
      id="variable-name"
      class="grow"
      required
      pattern="[^=\\s]+"
      title="A name without spaces and without ="
      autocapitalize="off"
      @input=${(/** @type {Event} */ event) => (name = valueOf(event))}
    />
  </label>`;
  const form = html`${variable ? "" : nameField}
    <label>
      Value
      <textarea
        id="variable-value"
        class="grow"
        autocapitalize="off"
        spellcheck="false"
        ?required=${variable?.masked}
        placeholder=${variable?.masked ? "The new value; the present one is masked" : ""}
        .value=${value}
        @input=${(/** @type {Event} */ event) => (value = valueOf(event))}
      ></textarea>
    </label>`;
  const title = variable ? `Change ${name} in ${service.name}` : `Add a variable to ${service.name}`;
  const chosen = await choose(title, form, variable ? [REMOVE, SET] : [SET]);
  if (!chosen) return;
  const question = { title, yes: "Update", note: stackFileNote(service) };
  await updateService(service, question, ({ TaskTemplate: { ContainerSpec: container } }) => {
    container.Env = withVariable(container.Env ?? [], name, chosen === SET.id ? value : null);
  });
}

/**
 * Returns the entries with one variable set, in its old place if it had one.
 * @param {string[]} entries each as NAME=VALUE
 * @param {string} name
 * @param {string | null} value null removes the variable
 */
function withVariable(entries, name, value) {
  const at = entries.findIndex((entry) => parse(entry).name === name);
  const others = entries.filter((entry) => parse(entry).name !== name);
  if (value === null) return others;
  return others.toSpliced(at < 0 ? others.length : at, 0, `${name}=${value}`);
}
