// The commands that the managers advise, each with a button if the page can do the same.
/** @import { Node, NodeFit, Service } from "../types.js" */
import { address, deploymentLink, linkTo } from "../core/address.js";
import { call } from "../core/api.js";
import { capital } from "../core/format.js";
import { allows } from "../core/report.js";
import { may, stackLabels } from "../core/session.js";
import { report, state } from "../core/state.js";
import { html } from "../libraries.js";
import { facts } from "../parts/controls.js";
import { ask } from "../parts/dialog.js";
import { demote, proposeAvailability, remove } from "../parts/membership.js";
import { REPAIRS, proposeRepair } from "../parts/repairs.js";
import { start } from "../parts/reversal.js";
import { rollBack } from "../parts/rollback.js";
import { restart, restartVerb, scale, stackFileNote, updateService } from "../parts/update.js";
import { promote, rollBackUpdate } from "./canaries.js";

/** @typedef {{ text: string, href?: string, run?: () => Promise<unknown> }} Offer */
/** @typedef {Record<string, string>} Words the named groups of a pattern, and the `comment` */
/** @typedef {(words: Words) => Offer | false | undefined} Offering */

/** @param {string} name */
const serviceNamed = (name) => state.live.services.find((each) => each.name === name);

/**
 * The daemon is asked only about the chosen service; others are judged by the label of their stack.
 * @type {(service: Service, verb: "update" | "logs") => boolean}
 */
const mayDo = (service, verb) =>
  service.name === address.service
    ? allows(service, verb)
    : may(verb, "service", stackLabels(service.stack));

/** @type {(offer: (service: Service, words: Words) => Offer | undefined) => Offering} */
const changingService = (offer) => (words) => {
  const service = serviceNamed(words.service);
  return service && mayDo(service, "update") && offer(service, words);
};

/**
 * A name that several nodes have gets no button, so that the wrong node is never changed.
 * @type {(verb: string, text: string, run: (node: Node) => Promise<unknown>) => Offering}
 */
const changingNode = (verb, text, run) => (words) => {
  const [node, other] = state.live.nodes.filter(({ id, name }) => [id, name].includes(words.node));
  const offer = { text: `${text} ${node?.name}`, run: () => run(node) };
  return node && !other && may(verb, "node", "some") && offer;
};

/** @type {(text: string, view: string, tab?: string) => Offering} */
const showing = (text, view, tab) => (words) => {
  const service = serviceNamed(words.service);
  const readable = service && (view !== "logs" || mayDo(service, "logs"));
  return readable && { text, href: linkTo(view, service.name, { tab }) };
};

/** @type {(service: Service, text: string, comment: string, edit: (spec: any) => void) => Offer} */
function specChange(service, text, comment, edit) {
  const note = `${comment && `${capital(comment)}. `}${stackFileNote(service)}`;
  const question = { title: `${service.name}: ${text.toLowerCase()}`, yes: "Update", note };
  return { text, run: () => updateService(service, question, edit) };
}

/** @type {Record<string, string>} */
const LABEL_TEXTS = {
  "io.skep.data.move=never": "Keep waiting for the data",
  "io.skep.data.move=0s": REPAIRS["start-empty"],
};

const UPDATE = "docker service update (?:--detach )?";
const SERVICE = "(?<service>[\\w.-]+?)";
const NODE = "(?<node>[\\w.-]+)";

/**
 * Patterns of whole commands. A command with a placeholder or another option matches none.
 * @type {[pattern: string, offering: Offering][]}
 */
const COMMANDS = [
  [
    `skep data (?<repair>start-empty|return|accept) ${SERVICE}(?:\\.(?<slot>\\d+))?(?: --to ${NODE})?`,
    changingService((service, { repair, slot, node }) => {
      const kind = /** @type {keyof typeof REPAIRS} */ (repair);
      const json = { slot: slot ? Number(slot) : undefined, to: node };
      return { text: REPAIRS[kind], run: () => proposeRepair(service, kind, json) };
    }),
  ],
  [
    `${UPDATE}--label-add (?<key>[\\w.-]+)=(?<value>\\w+) ${SERVICE}`,
    changingService((service, { key, value, comment }) =>
      specChange(service, LABEL_TEXTS[`${key}=${value}`] ?? "Add the label", comment, (spec) => {
        spec.Labels = { ...spec.Labels, [key]: value };
      }),
    ),
  ],
  [
    `${UPDATE}--limit-memory (?<mebibytes>\\d+)M ${SERVICE}`,
    changingService((service, { mebibytes }) =>
      specChange(service, "Raise the memory limit", "", ({ TaskTemplate }) => {
        ((TaskTemplate.Resources ??= {}).Limits ??= {}).MemoryBytes = Number(mebibytes) * 2 ** 20;
      }),
    ),
  ],
  [
    `${UPDATE}--constraint-rm (?<quote>'?)(?<constraint>[^']+)\\k<quote> ${SERVICE}`,
    changingService((service, { constraint }) =>
      specChange(service, "Remove the constraint", "", ({ TaskTemplate: { Placement } }) => {
        /** @type {string[]} */
        const all = Placement.Constraints ?? [];
        Placement.Constraints = all.filter((each) => each !== constraint);
      }),
    ),
  ],
  [
    `${UPDATE}--force ${SERVICE}`,
    changingService((service) => ({ text: restartVerb(service), run: () => restart(service) })),
  ],
  [
    `docker service scale ${SERVICE}=(?<replicas>\\d+)`,
    changingService((service, { replicas }) => ({
      text: `Scale to ${replicas}`,
      run: () => scale(service, Number(replicas)),
    })),
  ],
  [
    `skep rollback ${SERVICE} --revision (?<revision>\\d+)`,
    changingService((service, { revision }) => ({
      text: `Roll back to revision ${revision}`,
      run: () => rollBack(service, Number(revision)),
    })),
  ],
  [
    `docker service rollback ${SERVICE}`,
    changingService((service) => ({ text: "Roll back", run: () => rollBackUpdate(service) })),
  ],
  [
    `skep promote ${SERVICE}`,
    changingService((service) => {
      const { canaries } = service;
      return canaries && { text: "Promote", run: () => promote(service, canaries.revision) };
    }),
  ],
  [
    `skep start ${SERVICE}`,
    changingService((service) => ({ text: "Start", run: () => start(service) })),
  ],
  [
    `docker node update --availability active ${NODE}`,
    changingNode("update", "Activate", (node) => proposeAvailability(node, "active")),
  ],
  [`docker node demote ${NODE}`, changingNode("update", "Demote", demote)],
  [`docker node rm ${NODE}`, changingNode("delete", "Remove", remove)],
  [`(?:docker service|skep) logs (?:--tail \\d+ )?${SERVICE}`, showing("Show the log", "logs")],
  [
    `(?:docker service ps --no-trunc|skep output) ${SERVICE}`,
    showing("Show the tasks", "services", "tasks"),
  ],
  [
    `docker service inspect --pretty ${SERVICE}`,
    showing("Show the configuration", "services", "configuration"),
  ],
  [`skep revisions ${SERVICE}`, showing("Show the revisions", "revisions")],
  [
    "skep deployment (?:show|watch) (?<id>\\w+)",
    ({ id }) => ({ text: "Show the deployment", href: deploymentLink(id) }),
  ],
  [
    "docker node ls",
    () => may("read", "node", "some") && { text: "Show the nodes", href: linkTo("nodes") },
  ],
  [
    "skep explain (?<task>\\w+)",
    ({ task }) => ({ text: "Check each node", run: () => explain(task) }),
  ],
];

/** @param {string} task */
async function explain(task) {
  /** @type {{ name: string, nodes: NodeFit[] }} */
  const { name, nodes } = await call(`/skep/v1/tasks/${task}/explain`);
  /** @param {NodeFit} node */
  const lacks = ({ filters }) =>
    filters.filter((each) => !each.passes).map((each) => each.reason ?? each.filter);
  const content = facts(nodes.map((node) => [node.hostname, node.fits ? "fits" : lacks(node)]));
  await ask(`Nodes for ${name}`, nodes.length ? content : html`<p>There is no node to show.</p>`);
}

/** @type {(command: string, comment: string) => Offer | false | undefined} */
function offerFor(command, comment) {
  for (const [pattern, offering] of COMMANDS) {
    const found = new RegExp(`^${pattern}$`).exec(command);
    if (found) return offering({ ...found.groups, comment });
  }
}

/** @param {Offer} offer */
const control = ({ text, href, run }) =>
  run
    ? html`<button @click=${() => run().catch(report)}>${text}…</button>`
    : html`<a class="button" href=${href}>${text}</a>`;

/** @param {string[]} advice commands, each with an optional comment after "  # " */
export const remedies = (advice) =>
  advice.map((line) => {
    const [command, comment = ""] = line.split(/ {2}# (.*)/s);
    const offer = offerFor(command, comment);
    return html`<div class="remedy">
      ${offer ? control(offer) : ""}
      <div class="grow"><code>${command}</code> ${comment && html`<div class="dim">${comment}</div>`}</div>
    </div>`;
  });
