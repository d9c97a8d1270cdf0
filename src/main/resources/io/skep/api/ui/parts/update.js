// Changes the spec of a service, after a preview.
/** @import { Service } from "../types.js" */
import { call } from "../core/api.js";
import { proposeForService } from "./proposal.js";

/**
 * @param {Service} service
 * @param {{ title: string, yes: string, note?: unknown }} question
 * @param {(spec: any) => void} edit changes the current spec in place
 */
export async function updateService({ id }, question, edit) {
  const { Spec, Version } = await call(`/services/${id}`);
  edit(Spec);
  const path = `/services/${id}/update?version=${Version.Index}`;
  await proposeForService({ ...question, object: id, path, json: Spec });
}

/**
 * Replaces all tasks of a service, or runs a job again.
 * @param {Service} service
 */
export function restart(service) {
  const yes = restartVerb(service);
  return updateService(service, { title: `${yes} ${service.name}`, yes }, ({ TaskTemplate }) => {
    TaskTemplate.ForceUpdate = (TaskTemplate.ForceUpdate ?? 0) + 1;
  });
}

/** @param {Service} service */
export const restartVerb = ({ job }) => (job ? "Run" : "Restart");

/** @type {(service: Service, replicas: number) => Promise<void>} */
export const scale = (service, replicas) =>
  updateService(service, { title: `Scale ${service.name}`, yes: "Scale" }, (spec) => {
    spec.Mode = { Replicated: { Replicas: replicas } };
  });

/**
 * Says that a change by hand lasts only until the service's stack is deployed again.
 * @param {Service} service
 */
export const stackFileNote = ({ stack }) =>
  stack ? `Make this change in the file of ${stack} too, or its next deployment reverts it.` : "";
