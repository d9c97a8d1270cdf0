// The recent deployments of all stacks, and the titles by which the page names them.
/** @import { Deployment } from "../types.js" */
import { call, query } from "./api.js";
import { capital, clock, plain } from "./format.js";
import { resource } from "./resource.js";
import { moment, swarm } from "./state.js";

const lists = resource(async (path) => {
  /** @type {Deployment[]} */
  const all = await call(path);
  return all.sort((a, b) => +!!a.endedAt - +!!b.endedAt);
}, 2000);

/** Those under way come first, then the newest. */
export const deployments = () => lists(`/skep/v1/deployments${query(moment())}`, swarm().index);

/** @param {string | undefined} id */
export const deploymentById = (id) => deployments().value?.find((each) => each.id === id);

/**
 * Returns the first line of a deployment's message or, if it has none, what the deployment does.
 * @type {(deployment: Deployment) => string}
 */
export function deploymentTitle({ message, undoes, operation, commit, startedAt }) {
  if (message.trim()) return plain(message.trim().split("\n")[0]);
  if (undoes) {
    const undone = deploymentById(undoes);
    return `Undo of ${undone ? `“${deploymentTitle(undone)}”` : "an earlier deployment"}`;
  }
  if (operation) return capital(operation);
  return commit ? `Commit ${commit.slice(0, 12)}` : `Deployment of ${clock(startedAt)}`;
}
