// The details of one stack: its domains, services, volumes and deployments, and its merged log.
/** @import { Deployment, Service } from "../types.js" */
import { address, deploymentLink, linkTo, linkWith, resourceLink } from "../core/address.js";
import { call } from "../core/api.js";
import { deploymentTitle, deployments } from "../core/deployments.js";
import { count, withoutDigest } from "../core/format.js";
import { stackHealth } from "../core/overview.js";
import { resource } from "../core/resource.js";
import { may, stackLabels } from "../core/session.js";
import { isTroubled, state, swarm } from "../core/state.js";
import { html } from "../libraries.js";
import {
  age,
  heading,
  pending,
  replicas,
  search,
  sign,
  tabBar,
  verdict,
} from "../parts/controls.js";
import { logPane } from "../parts/pane.js";
import { localVolumes, volumeEntry } from "./data.js";
import { look, stateWords } from "./deployment.js";
import { domains } from "./domains.js";
import { ofKind } from "./resources.js";
import { CLUSTER_VOLUMES, volumeState } from "./volumes.js";

const MAX_DEPLOYMENTS = 5;

/** @param {string} name */
export function details(name) {
  const services = swarm().services.filter((each) => each.stack === name);
  const tab = address.parameters.tab === "log" && services.length ? "log" : "overview";
  return html`<aside class=${tab}>
    ${heading(`Stack ${name}`, linkWith({ stack: null, tab: null, q: null }))}
    ${
      services.length
        ? [verdict(stackHealth(name, services)), tabBar(["overview", "log"], tab)]
        : html`<p class="dim">This stack has no services, or you may not read them.</p>`
    }
    ${tab === "log" ? log(name, services) : overview(name, services)}
  </aside>`;
}

/** @type {(id: string, title: string, entries: unknown[]) => unknown} */
const section = (id, title, entries) =>
  entries.length ? html`<div id=${id}><h3>${title}</h3>${entries}</div>` : "";

/** @type {(name: string, services: Service[]) => unknown} */
const overview = (name, services) =>
  html`${services.length ? domains({ stack: name }) : ""}
  ${section("stack-services", "Services", services.map(serviceEntry))}
  ${section("stack-volumes", "Volumes", volumeEntries(services))}
  ${section("stack-deployments", "Deployments", deploymentEntries(name))}`;

/** @param {Service} service */
function serviceEntry(service) {
  const { name, image, health } = service;
  return html`<div class="entry">
    ${sign(health)}
    <div>
      <div class="line">
        <a class="grow" href=${linkTo("services", name)}>${name}</a>
        <span class="dim spare">${withoutDigest(image)}</span>
        <b class="amount ${health.state}">${replicas(service)}</b>
      </div>
      ${isTroubled(service) ? html`<div class=${health.state}>${health.reason}</div>` : ""}
    </div>
  </div>`;
}

/**
 * A local volume has an entry for each node on which it is in use.
 * @param {Service[]} services
 */
function volumeEntries(services) {
  const names = new Set(services.map((each) => each.name));
  const { error } = localVolumes();
  const entries = ["volumes", CLUSTER_VOLUMES].flatMap((kind) =>
    ofKind(kind)
      .filter(({ users }) => users.some((user) => names.has(user.name)))
      .flatMap(
        ({ name, driver, volume, copies }) =>
          copies?.map(volumeEntry) ??
          html`<div class="entry">
            ${sign({ state: "idle" })}
            <div>
              <a href=${resourceLink(kind, name)}>${name}</a> <span class="dim">${driver}</span>
              ${volume && volumeState(volume)}
            </div>
          </div>`,
      ),
  );
  return error && entries.length ? [pending({ error }), ...entries] : entries;
}

/** @param {string} stack */
function deploymentEntries(stack) {
  const loaded = deployments();
  if (!loaded.value) return [pending(loaded)];
  const own = loaded.value.filter((each) => each.stack === stack);
  const all = linkTo("deployments", "", { q: stack });
  const entries = own.slice(0, MAX_DEPLOYMENTS).map(deploymentEntry);
  return own.length > MAX_DEPLOYMENTS
    ? [...entries, html`<p><a href=${all}>Show all ${own.length}</a></p>`]
    : entries;
}

/** @param {Deployment} deployment */
const deploymentEntry = (deployment) =>
  html`<div class="entry">
    ${sign(look(deployment))}
    <div>
      <a href=${deploymentLink(deployment.id)}>${deploymentTitle(deployment)}</a>
      <div class="dim">
        ${stateWords(deployment)} · ${deployment.by}, ${age(deployment.startedAt)}
      </div>
    </div>
  </div>`;

/** Gives those of some services, whose IDs the key lists, whose logs the user may read. */
const readableLogs = resource(async (ids) => {
  const readable = [];
  for (const id of ids.split(" ")) {
    if ((await call(`/skep/v1/services/${id}/health`)).may.includes("logs")) readable.push(id);
  }
  return readable;
});

/** @type {(stack: string, services: Service[]) => unknown} */
function log(stack, services) {
  if (state.past) return html`<p class="empty">Logs are shown only for the present.</p>`;
  const all = services.map((each) => each.id).sort();
  // A role may select services by other labels than that of the stack, which only the daemon knows.
  const loaded = may("logs", "service", stackLabels(stack))
    ? { value: all }
    : may("logs", "service", "some")
      ? readableLogs(all.join(" "), state.me?.rules.join())
      : { value: [] };
  if (!loaded.value) return pending(loaded);
  const denied = all.length - loaded.value.length;
  if (denied === all.length) {
    return html`<p class="empty">Your roles do not allow you to read this log.</p>`;
  }
  return html`<div class="bar">
      ${search("the whole log")}
      ${denied ? html`<span class="dim">Without ${count(denied, "service")} whose log you may not read</span>` : ""}
    </div>
    ${logPane({ services: loaded.value, search: address.parameters.q })}`;
}
