// Requests to the daemon that served this page, with the token of this browser.

/** @typedef {{ json?: unknown, method?: string, body?: string, signal?: AbortSignal, headers?: Record<string, string> }} Options */

/** An answer with a status of 400 or more. */
export class Refusal extends Error {
  /**
   * @param {number} status
   * @param {{ message: string }} body
   */
  constructor(status, body) {
    super(body.message);
    this.status = status;
    /** The id of the approval that the request waits for. */
    this.approval =
      status === 403 ? /skep access approve (\w+)/.exec(body.message)?.[1] : undefined;
  }
}

/** @param {unknown} error */
export const statusOf = (error) => (error instanceof Refusal ? error.status : 0);

/** @param {unknown} error */
export const wordsOf = (error) =>
  error instanceof TypeError && /fetch|network|load failed/i.test(error.message)
    ? "no connection to the manager"
    : error instanceof Error
      ? error.message
      : String(error);

/**
 * Sends a request. Reads accept outdated data, since a swarm without a leader is looked at most.
 * @param {string} path
 * @param {Options} options
 */
export async function request(path, { json, headers, ...options } = {}) {
  const response = await fetch(path, {
    ...options,
    ...(json !== undefined && { method: "POST", body: JSON.stringify(json) }),
    headers: {
      ...headers,
      "Content-Type": "application/json",
      ...(json === undefined && !options.method && { "X-Skep-Stale": "allowed" }),
      ...(localStorage.token && { Authorization: `Bearer ${localStorage.token}` }),
    },
  });
  if (response.ok) return response;
  const body = await response.json().catch(() => ({ message: `status ${response.status}` }));
  throw new Refusal(response.status, body);
}

/**
 * Keeps the digits of numbers that a double cannot hold, as specs are sent back.
 * @param {string} _key
 * @param {unknown} value
 * @param {{ source?: string }} context
 */
const exact = (_key, value, { source } = {}) =>
  source && typeof value === "number" && Math.abs(value) > Number.MAX_SAFE_INTEGER
    ? /** @type {any} */ (JSON).rawJSON(source)
    : value;

/**
 * Returns the JSON of an answer, or null if it has none.
 * @param {string} path
 * @param {Options} [options]
 * @returns {Promise<any>}
 */
export const call = async (path, options) =>
  JSON.parse((await (await request(path, options)).text()) || "null", exact);

/**
 * Returns a query string without the parameters that have no value.
 * @param {Record<string, string | number | boolean | null | undefined>} parameters
 */
export function query(parameters) {
  const given = Object.entries(parameters).filter(([, value]) => (value ?? "") !== "");
  const text = new URLSearchParams(given.map(([name, value]) => [name, `${value}`])).toString();
  return text && `?${text}`;
}

/** @param {number} millis */
export const pause = (millis) => new Promise((resolve) => setTimeout(resolve, millis));
