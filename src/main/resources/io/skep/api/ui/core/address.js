// The address holds all that the user has chosen: #VIEW/SERVICE?NAME=VALUE.
import { query } from "./api.js";

/** @typedef {Record<string, string | number | null | undefined>} Parameters */

export const address = {
  view: "services",
  service: "",
  /** @type {Record<string, string | undefined>} */
  parameters: {},
};

export function readAddress() {
  const [, view, service, parameters] =
    /^#?([^/?]*)\/?([^?]*)\??(.*)/.exec(location.hash) ?? /** @type {string[]} */ ([]);
  address.view = view || "services";
  address.service = service;
  address.parameters = Object.fromEntries(new URLSearchParams(parameters));
}

/**
 * The address of a view at the moment that is shown. Names of services need no escaping.
 * @param {string} view
 * @param {string} service
 * @param {Parameters} parameters
 */
export const linkTo = (view, service = "", parameters = {}) =>
  `#${view}${service && `/${service}`}${query({ at: address.parameters.at, ...parameters })}`;

/**
 * The present address with other parameters; null removes one.
 * @param {Parameters} parameters
 * @param {string} service
 */
export const linkWith = (parameters, service = address.service) =>
  linkTo(address.view, service, { ...address.parameters, ...parameters });

/** @param {string} id that of a node, whose name need not be unique */
export const nodeLink = (id) => linkTo("nodes", "", { node: id });

/** @param {string} name */
export const stackLink = (name) => linkTo("stacks", "", { stack: name });

/** @param {string} id */
export const deploymentLink = (id) => linkTo("deployments", "", { deployment: id });

/**
 * @param {string} kind
 * @param {string} name
 */
export const resourceLink = (kind, name) => linkTo("resources", "", { kind, name });

/**
 * Goes to an address at once, without an entry in the browser's history.
 * @param {string} link
 */
export function replace(link) {
  history.replaceState(null, "", link);
  dispatchEvent(new Event("hashchange"));
}

/**
 * Whether the search field is empty, or one of the texts contains it.
 * @param {(string | null | undefined)[]} texts
 */
export function matches(...texts) {
  const wanted = address.parameters.q?.toLowerCase();
  return !wanted || texts.join(" ").toLowerCase().includes(wanted);
}
