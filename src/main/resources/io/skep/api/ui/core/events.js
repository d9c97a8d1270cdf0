// Reads the events that the user may see.
/** @import { SwarmEvent } from "../types.js" */
import { call } from "./api.js";

/**
 * @param {number} index
 * @returns {Promise<SwarmEvent | undefined>}
 */
export async function eventAt(index) {
  /** @type {{ data: SwarmEvent }[]} */
  const batch = await call(`/skep/v1/events?told=true&after=${index - 1}&limit=1`, {
    headers: { Accept: "application/cloudevents-batch+json" },
  });
  return batch.find(({ data }) => data.index === index)?.data;
}
