// Changes the availability or the role of a node, or removes it.
/** @import { Node } from "../types.js" */
import { call } from "../core/api.js";
import { html } from "../libraries.js";
import { propose, proposeLoss } from "./proposal.js";

export const AVAILABILITIES = {
  drain: { verb: "Drain", effect: "Its tasks move to other nodes, at the pace of their updates." },
  pause: { verb: "Pause", effect: "Its tasks stay, and it gets no new ones." },
  active: {
    verb: "Activate",
    effect: "It gets new tasks again. Running tasks move only in a rebalance.",
  },
};

/** @type {(id: string, fields: Record<string, string>) => Promise<void>} */
async function updateNode(id, fields) {
  const { Spec, Version } = await call(`/nodes/${id}`);
  await call(`/nodes/${id}/update?version=${Version.Index}`, { json: { ...Spec, ...fields } });
}

/** @type {(id: string, availability: string) => Promise<void>} */
export const setAvailability = (id, availability) => updateNode(id, { Availability: availability });

/** @type {(node: Node, availability: "pause" | "active") => Promise<void>} */
export function proposeAvailability({ id, name }, availability) {
  const { verb, effect } = AVAILABILITIES[availability];
  const send = () => setAvailability(id, availability);
  return propose({ title: `${verb} ${name}`, object: id, send }, html`<p>${effect}</p>`, verb);
}

/** @param {Node} node */
export const demote = ({ id, name }) =>
  proposeLoss(
    { title: `Demote ${name}`, object: id, send: () => updateNode(id, { Role: "worker" }) },
    [`${name} becomes a worker, and no longer counts towards the quorum of the managers.`],
    "Demote",
  );

/** @param {Node} node */
export const remove = ({ id, name }) =>
  proposeLoss(
    { title: `Remove ${name}`, object: id, send: () => call(`/nodes/${id}`, { method: "DELETE" }) },
    [`The swarm forgets the node ${name} (${id}) and its labels. The volumes stay on its host.`],
    "Remove",
  );
