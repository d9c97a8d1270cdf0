// The views, in the order of the menu, and who is offered which.
/** @import { View } from "../types.js" */
import { address } from "../core/address.js";
import { may } from "../core/session.js";
import * as approvals from "./approvals.js";
import * as deployments from "./deployments.js";
import * as logs from "./logs.js";
import * as nodes from "./nodes.js";
import * as resources from "./resources.js";
import * as revisions from "./revisions.js";
import * as services from "./services.js";
import * as stacks from "./stacks.js";
import * as timeline from "./timeline.js";

/** @type {Record<string, View>} */
export const VIEWS = {
  services,
  stacks,
  deployments,
  timeline,
  nodes,
  logs,
  revisions,
  resources,
  approvals,
};

/** @param {string} view */
export const keyOf = (view) => "1sd234567"[Object.keys(VIEWS).indexOf(view)];

/** @type {Record<string, [verb: string, kind: string]>} */
const NEEDS = {
  nodes: ["read", "node"],
  logs: ["logs", "service"],
};

export const offeredViews = () =>
  Object.keys(VIEWS).filter((name) => !NEEDS[name] || may(...NEEDS[name], "some"));

export const currentView = () =>
  VIEWS[offeredViews().includes(address.view) ? address.view : "services"];
