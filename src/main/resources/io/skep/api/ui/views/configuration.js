// The spec of a service, with links to what it uses.
/** @import { Service } from "../types.js" */
import { resourceLink } from "../core/address.js";
import { call, query } from "../core/api.js";
import { bytes, cores, count, duration } from "../core/format.js";
import { reportOf } from "../core/report.js";
import { resource } from "../core/resource.js";
import { moment } from "../core/state.js";
import { html } from "../libraries.js";
import { facts, pending, sign, stackName } from "../parts/controls.js";
import { allResources } from "./resources.js";
import { variables } from "./variables.js";
import { mountSource } from "./volumes.js";

const inspections = resource((path) => call(path));

/** @param {Service} service */
export function configuration(service) {
  const loaded = inspections(`/services/${service.id}${query(moment())}`, service.revision);
  if (!loaded.value) return pending(loaded);
  const { Spec: spec, Endpoint: endpoint } = loaded.value;
  return html`<div id="configuration">
    ${specFacts(spec, {
      stack: service.stack,
      command: reportOf(service)?.command,
      ports: endpoint?.Ports,
      placement: constraints(service),
    })}
    ${variables(service, loaded.value)}
  </div>`;
}

/**
 * The spec of a revision. It comes unmasked, so its command and variables stay closed at first.
 * @param {any} spec
 */
export function revisionSpec(spec) {
  const { Command, Args, Env } = spec.TaskTemplate.ContainerSpec ?? {};
  const lines = [[Command ?? [], Args ?? []].flat().join(" "), ...(Env ?? [])].filter(Boolean);
  return html`${specFacts(spec, {})}
  ${
    lines.length
      ? html`<details>
          <summary>Command and variables, with credentials</summary>
          <pre>${lines.join("\n")}</pre>
        </details>`
      : ""
  }`;
}

/**
 * @param {any} spec
 * @param {{ stack?: string, command?: string[], ports?: unknown[], placement?: unknown }} known
 *   what the daemon adds for the current spec
 */
function specFacts(spec, { stack, command, ports, placement }) {
  const template = spec.TaskTemplate;
  const container = template.ContainerSpec ?? {};
  return facts([
    ["Stack", stackName(stack)],
    ["Image", container.Image],
    ["Replicas", spec.Mode?.Replicated?.Replicas],
    ["Command", command?.join(" ")],
    ["User", container.User],
    ["Ports", (ports ?? spec.EndpointSpec?.Ports)?.map(port)],
    ["Mounts", container.Mounts?.map(mount)],
    ["Networks", (template.Networks ?? spec.Networks)?.map(network)],
    ["Secrets", container.Secrets?.map(file("secrets", "SecretName"))],
    ["Configs", container.Configs?.map(file("configs", "ConfigName"))],
    ["Reserves", amounts(template.Resources?.Reservations)],
    ["Limits", amounts(template.Resources?.Limits)],
    ["Constraints", placement ?? template.Placement?.Constraints],
    ["Max. per node", template.Placement?.MaxReplicas || ""],
    ["Restarts", template.RestartPolicy && restarts(template.RestartPolicy)],
    ["Updates", spec.UpdateConfig && updates(spec.UpdateConfig)],
    ["Labels", Object.entries(spec.Labels ?? {}).map((label) => label.join("="))],
  ]);
}

/**
 * Each constraint, with the number of nodes that meet it.
 * @param {Service} service
 */
export function constraints(service) {
  const report = reportOf(service);
  return report?.constraints.map(
    ({ constraint, nodes }) =>
      html`<div>
        ${sign({ state: nodes ? "healthy" : "failing" })} <code>${constraint}</code>
        <span class=${nodes ? "dim" : "failing"}>
          is met by ${nodes || "none"} of ${count(report.nodes, "available node")}
        </span>
      </div>`,
  );
}

/** @param {any} port */
const port = ({ PublishedPort, TargetPort, Protocol, PublishMode }) =>
  `${PublishedPort ?? "any"} → ${TargetPort}/${Protocol ?? "tcp"} (${PublishMode ?? "ingress"})`;

/**
 * Links to a resource if the user may read it.
 * @param {string} kind
 * @param {string} idOrName
 */
function used(kind, idOrName) {
  const found = allResources().value?.[kind].find((each) =>
    [each.id, each.name].includes(idOrName),
  );
  return found ? html`<a href=${resourceLink(kind, found.name)}>${found.name}</a>` : idOrName;
}

/** @type {(type: string, name?: string) => unknown} */
function source(type, name) {
  if (type === "cluster") return mountSource(name ?? "");
  return type === "volume" && name ? used("volumes", name) : name;
}

/** @param {any} mount */
const mount = ({ Type = "bind", Source, Target, ReadOnly }) =>
  html`${source(Type, Source)} → ${Target}
    <span class="dim">(${Type}${ReadOnly ? ", read-only" : ""})</span>`;

/** @param {any} attachment */
const network = ({ Target, Aliases }) =>
  html`${used("networks", Target)}
    <span class="dim">${Aliases?.length ? `as ${Aliases.join(", ")}` : ""}</span>`;

/** @type {(kind: string, field: string) => (reference: any) => unknown} */
const file = (kind, field) => (reference) =>
  html`${used(kind, reference[field])} ${reference.File && `→ ${reference.File.Name}`}`;

/** @param {unknown[]} parts */
const listed = (...parts) => parts.filter(Boolean).join(", ");

/** @param {any} resources */
const amounts = (resources) =>
  listed(
    resources?.NanoCPUs && cores(resources.NanoCPUs / 1e9),
    resources?.MemoryBytes && bytes(resources.MemoryBytes),
    resources?.Pids && `${resources.Pids} processes`,
  );

/** @param {any} policy */
const restarts = ({ Condition = "any", Delay, MaxAttempts }) =>
  Condition === "none"
    ? "never"
    : listed(
        Condition === "any" ? "always" : "on failure",
        Delay >= 1e9 && `after ${duration(Delay / 1e6)}`,
        MaxAttempts && `at most ${count(MaxAttempts, "time")}`,
      );

/** @param {any} config */
const updates = ({ Parallelism, Order, FailureAction }) =>
  listed(
    Parallelism ? `${Parallelism} at a time` : "all at once",
    Order,
    FailureAction && `${FailureAction} on failure`,
  );
