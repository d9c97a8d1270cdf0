// Local volumes: their nodes, sizes, users, old copies and policies, and what is wrong.
/** @import { HealthState, LocalVolume, Service, VolumeCopy } from "../types.js" */
import { resourceLink } from "../core/address.js";
import { call, query } from "../core/api.js";
import { ago, bytes } from "../core/format.js";
import { resource } from "../core/resource.js";
import { may } from "../core/session.js";
import { changed, report, state } from "../core/state.js";
import { html } from "../libraries.js";
import { facts, sign } from "../parts/controls.js";
import { remedies } from "./remedies.js";

/** @type {(path: string) => Promise<LocalVolume[]>} */
const load = async (path) => (await call(path)).volumes;
const lists = resource(load, 3000);

/**
 * The current copies, which are known only for the present.
 * @param {string} [service] the name of their user; any by default
 */
export const localVolumes = (service) =>
  state.past || !may("read", "service", "some")
    ? { value: [] }
    : lists(`/skep/v1/data${query({ service })}`, state.live.index);

/** @type {Map<string, number | undefined>} */
const sizes = new Map();
let measuring = false;

/** @param {VolumeCopy} copy */
const keyOf = ({ node, name }) => `${node.id} ${name}`;

/** Sizes are loaded only at a click, because each node must read through its volumes. */
async function measure() {
  measuring = true;
  changed();
  const volumes = await load("/skep/v1/data?sizes=1").catch(report);
  for (const copy of volumes?.flatMap((each) => [each, ...each.oldCopies]) ?? []) {
    sizes.set(keyOf(copy), copy.bytes);
  }
  measuring = false;
  changed();
}

export const measureButton = () =>
  html`<button class="measure" ?disabled=${measuring} @click=${measure}>
    ${measuring ? "Measuring…" : "Measure sizes"}
  </button>`;

/** @param {VolumeCopy} copy */
function size(copy) {
  const amount = sizes.get(keyOf(copy)) ?? copy.bytes;
  return amount === undefined ? "" : bytes(amount);
}

/** @param {VolumeCopy} copy */
export const place = ({ node }) =>
  node.state === "ready" ? node.name : `${node.name} (${node.state})`;

/** @type {(...parts: (string | number)[]) => string} */
const dotted = (...parts) => parts.filter(Boolean).join(" · ");

/** @type {(copies: LocalVolume[]) => { state: HealthState }} */
export const look = (copies) => ({
  state: copies.some((each) => each.problem) ? "failing" : "idle",
});

/** @param {LocalVolume} volume */
export function summary(volume) {
  const old = volume.oldCopies.length;
  const copies = old && `${old} old ${old === 1 ? "copy" : "copies"}`;
  const policy = volume.policy && `policy ${volume.policy}`;
  return dotted(size(volume), policy, copies);
}

/**
 * The age of the last backup; empty if the manager keeps no record of backups.
 * @param {LocalVolume} volume
 */
function lastBackup({ lastBackup: time, needsBackup }) {
  if (!time && needsBackup === undefined) return "";
  return html`<span class="backup ${needsBackup ? "degraded" : ""}">${time ? ago(time) : "none"}</span>`;
}

/** @param {LocalVolume["oldCopies"][number]} copy */
const oldCopy = (copy) =>
  dotted(`${copy.name} on ${place(copy)}`, copy.state, size(copy), copy.left ? "left behind" : "");

/** @param {LocalVolume} volume */
export const copyFacts = (volume) =>
  html`<h3>On ${place(volume)}</h3>
    ${volume.problem && html`<p class="verdict failing">${volume.problem}</p>`}
    ${remedies(volume.next)}
    ${facts([
      ["State", volume.state],
      ["Size", size(volume) || measureButton()],
      ["Users", volume.users.map(({ name, exists }) => (exists ? name : `${name} (removed)`))],
      ["Last backup", lastBackup(volume)],
      ["Policy", volume.policy],
      ["Old copies", volume.oldCopies.map(oldCopy)],
    ])}`;

/** @param {Service} service */
export function serviceVolumes({ name }) {
  const { value = [] } = localVolumes(name);
  return value.length
    ? html`<div id="data"><h3>Local volumes</h3>${value.map(volumeEntry)}</div>`
    : "";
}

/** @param {LocalVolume} volume */
export function volumeEntry(volume) {
  const backup = lastBackup(volume);
  return html`<div class="entry">
    ${sign(look([volume]))}
    <div>
      <a href=${resourceLink("volumes", volume.name)}>${volume.name}</a> on ${place(volume)}
      <span class="dim">${summary(volume) && `· ${summary(volume)}`}</span>
      ${backup && html`<div class="dim">Last backup: ${backup}</div>`}
      ${volume.problem && html`<div class="failing">${volume.problem}</div>`}
    </div>
  </div>`;
}
