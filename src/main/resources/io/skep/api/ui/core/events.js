// Reads the events that the user may see.
/** @import { SwarmEvent } from "../types.js" */
import { call } from "./api.js";

/**
 * The events after one index and up to another, the newest first.
 * @param {number} after
 * @param {number} last at most 1,000 more
 * @returns {Promise<SwarmEvent[]>}
 */
export async function eventsBetween(after, last) {
  /** @type {{ data: SwarmEvent }[]} */
  const batch = await call(`/skep/v1/events?told=true&after=${after}&limit=${last - after}`, {
    headers: { Accept: "application/cloudevents-batch+json" },
  });
  return batch
    .map((event) => event.data)
    .filter((event) => event.index <= last)
    .reverse();
}

/**
 * @param {number} index
 * @returns {Promise<SwarmEvent | undefined>}
 */
export const eventAt = async (index) => (await eventsBetween(index - 1, index))[0];
