// Networks, volumes, secrets and configs, with the services that use them.
/** @import { Named, Resource, Resources } from "../types.js" */
/** @import { Rows } from "../parts/list.js" */
import { address, linkTo, linkWith, matches, nodeLink, replace } from "../core/address.js";
import { call, query } from "../core/api.js";
import { capital, clock, count } from "../core/format.js";
import { resource } from "../core/resource.js";
import { may } from "../core/session.js";
import { moment, swarm } from "../core/state.js";
import { html } from "../libraries.js";
import { facts, heading, search, sign, stackName } from "../parts/controls.js";
import { list, step } from "../parts/list.js";
import { copyFacts, localVolumes, look, measureButton, place, summary } from "./data.js";
import {
  CLUSTER_VOLUMES,
  clusterVolumes,
  titleOf,
  volumeFacts,
  volumeHistory,
  volumeState,
} from "./volumes.js";

/** @typedef {{ kind: string, resource?: Resource }} Item a resource, or the head of its kind */

const KINDS = ["networks", CLUSTER_VOLUMES, "volumes", "secrets", "configs"];
const load = resource((path) => /** @type {Promise<Resources>} */ (call(path)), 3000);

export const allResources = () => load(`/skep/v1/resources${query(moment())}`, swarm().index);

/** @param {Item} item */
const isChosen = ({ kind, resource }) =>
  !!resource && kind === address.parameters.kind && resource.name === address.parameters.name;

/** @param {Resource} resource */
const usersOf = ({ users, others }) => [
  ...users.map((user) => user.name),
  ...(others ? [count(others, "other service")] : []),
];

/**
 * The volumes that specs name, and those known only by their copies, such as a removed service's.
 * @returns {Resource[]}
 */
function volumes() {
  const named = new Map(allResources().value?.volumes.map((each) => [each.name, each]));
  for (const [name, copies] of Map.groupBy(localVolumes().value ?? [], (each) => each.name)) {
    const names = new Set(copies.flatMap((each) => each.users.map((user) => user.service)));
    const users = () => swarm().services.filter((each) => names.has(each.name));
    named.set(name, { ...(named.get(name) ?? { name, users: users() }), copies });
  }
  return [...named.values()];
}

/** @type {(kind: string) => Resource[]} */
export const ofKind = (kind) =>
  kind === CLUSTER_VOLUMES
    ? clusterVolumes().map((volume) => ({
        id: volume.id,
        name: titleOf(volume),
        driver: volume.driver,
        created: Date.parse(volume.createdAt),
        users: volume.services,
        volume,
      }))
    : kind === "volumes"
      ? volumes()
      : (allResources().value?.[kind] ?? []);

/** @returns {Rows<Item>} */
const rows = () => ({
  id: "resources",
  items: KINDS.flatMap((kind) => {
    const own = ofKind(kind)
      .filter((each) => matches(kind, each.name, ...usersOf(each)))
      .map((resource) => ({ kind, resource }));
    return own.length ? [{ kind }, ...own] : [];
  }),
  height: (item) => (item.resource ? 54 : 36),
  key: ({ kind, resource }) => `${kind} ${resource?.id ?? resource?.name}`,
  row,
});

/** @param {number} by */
export function move(by) {
  const item = step(rows(), isChosen, by, (each) => !!each.resource);
  replace(linkWith({ kind: item?.kind, name: item?.resource?.name }));
}

export function view() {
  const { value, error } = allResources();
  const all = rows();
  const chosen = all.items.find(isChosen);
  return html`<section>
      <div class="bar">${search("resources and their users")}</div>
      ${list(all, error ?? (value ? "No networks, volumes, secrets or configs." : "Loading…"))}
    </section>
    ${chosen?.resource && details(chosen.kind, chosen.resource)}`;
}

/** @param {Item} item */
function row(item) {
  const { kind, resource } = item;
  if (!resource) {
    const button = kind === "volumes" && localVolumes().value?.length ? measureButton() : "";
    return html`<div class="group"><b class="grow">${capital(kind)}</b>${button}</div>`;
  }
  const { copies = [] } = resource;
  const users = usersOf(resource).join(", ");
  const problem = copies.find((each) => each.problem)?.problem;
  const hosts = copies.length ? copies.map(place) : (resource.nodes ?? []).map((node) => node.name);
  const where = hosts.length > 2 ? count(hosts.length, "node") : hosts.join(", ");
  const about = [`used by ${users || "no service"}`, ...copies.map(summary)].filter(Boolean);
  return html`<a
    class="row"
    href=${linkWith({ kind, name: resource.name })}
    aria-current=${isChosen(item)}
  >
    <div class="line">
      <b class="grow">${resource.name}</b>
      ${resource.volume && html`<span>${volumeState(resource.volume)}</span>`}
      ${problem && sign(look(copies))}
      <span class="dim">
        ${where ? `on ${where}` : resource.subnets?.join(", ") || resource.driver}
      </span>
    </div>
    <div class=${problem ? "failing" : "dim"}>${problem ?? about.join(" · ")}</div>
  </a>`;
}

/** @param {Named} node */
const nodeName = ({ id, name }) =>
  may("read", "node", "some") ? html`<a href=${nodeLink(id)}>${name}</a>` : name;

/** @type {(kind: string, resource: Resource) => unknown} */
const details = (
  kind,
  { id, name, driver, stack, created, subnets, nodes, users, others, volume, copies },
) =>
  html`<aside>
    ${heading(name, linkWith({ kind: null, name: null }), kind.slice(0, -1))}
    ${volume && volumeFacts(volume)}
    ${facts([
      ["Stack", stackName(stack)],
      ["Driver", driver],
      ["Subnets", subnets],
      ["Used on", nodes?.map(nodeName)],
      ["Created", created && clock(created)],
      ["ID", id],
    ])}
    ${copies?.map(copyFacts)}
    <h3>Used by</h3>
    ${users.map((user) => {
      const health = swarm().serviceById.get(user.id)?.health;
      const link = linkTo("services", user.name, { tab: "configuration" });
      return html`<div class="entry">
        ${sign(health ?? { state: "idle" })}
        <div><a href=${link}>${user.name}</a> <span class="dim">${health?.reason}</span></div>
      </div>`;
    })}
    ${others ? html`<p class="dim">${count(others, "service")} that you may not read</p>` : ""}
    ${users.length || others ? "" : html`<p class="dim">No service.</p>`}
    ${volume && volumeHistory(volume)}
  </aside>`;
