// What the daemon says about one service, and what the user may do to it.
/** @import { Service, ServiceReport } from "../types.js" */
import { call, query } from "./api.js";
import { resource } from "./resource.js";
import { moment, state, swarm } from "./state.js";

const reports = resource((path) => /** @type {Promise<ServiceReport>} */ (call(path)), 3000);

/**
 * What the daemon says about a service beyond its row; undefined until that is loaded.
 * @param {Service} service
 */
export const reportOf = ({ id }) =>
  reports(`/skep/v1/services/${id}/health${query(moment())}`, swarm().index).value;

/**
 * Whether the user may do something to a service. Nothing can be done in the past.
 * @param {Service} service
 * @param {"update" | "scale" | "logs" | "exec" | "history"} what
 */
export const allows = (service, what) => !state.past && !!reportOf(service)?.may.includes(what);
