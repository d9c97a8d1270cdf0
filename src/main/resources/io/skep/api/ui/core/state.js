// What all views share: the swarm, now or at a past event, and the state of the connection.
/** @import { Swarm, Verdict } from "../types.js" */
import { address } from "./address.js";
import { wordsOf } from "./api.js";

export const state = {
  /** @type {{ subject: string, rules: string[] } | null} */
  me: null,
  /** @type {Swarm} */
  live: { index: 0, services: [], nodes: [], stacks: {}, serviceById: new Map() },
  /** @type {Swarm | null} */
  past: null,
  /** Why the page is not live; empty if it is. */
  trouble: "",
  /** The refusal of the user's last action. */
  error: "",
  /** How far the manager's clock is ahead of the browser's. */
  skew: 0,
};

export const swarm = () => state.past ?? state.live;
export const now = () => state.past?.time ?? Date.now() + state.skew;
export const chosenService = () => swarm().services.find((each) => each.name === address.service);

/** @param {{ health: Verdict }} object */
export const isTroubled = ({ health }) => ["failing", "degraded"].includes(health.state);

/** The parameter that makes a request be about the moment that is shown. */
export const moment = () => ({ asOf: state.past?.index });

/** Has the page drawn again. */
export const changed = () => dispatchEvent(new Event("skep-changed"));

/** @param {Partial<typeof state>} fields */
export function update(fields) {
  Object.assign(state, fields);
  changed();
}

/** @param {unknown} error */
export function report(error) {
  if (!(error instanceof DOMException && error.name === "AbortError")) {
    update({ error: wordsOf(error) });
  }
}
