// Data that a view asks for while it is drawn, and that is loaded when it is missing or outdated.
import { statusOf, wordsOf } from "./api.js";
import { changed } from "./state.js";

const RETRY_MILLIS = 5000;
let generation = 0;

/** Has everything loaded again, after the user has changed something. */
export function refresh() {
  generation++;
  changed();
}

/**
 * Returns a function that gives what is known for a key, never what belongs to another key. It
 * loads again when the version changes, and after a failure that may pass.
 * @template T
 * @param {(key: string) => Promise<T>} load
 * @param {number} rest the least milliseconds between two loads of the same key
 * @returns {(key: string, version?: unknown) => { value?: T, error?: string }}
 */
export function resource(load, rest = 0) {
  /** @type {{ key?: string, version?: unknown, generation?: number, time: number, passing?: boolean, value?: T, error?: string }} */
  let known = { time: 0 };
  /** @type {string | undefined} */
  let loading;

  /** @type {(key: string, version: unknown) => Promise<void>} */
  async function fetchAnew(key, version) {
    loading = key;
    const asked = { key, version, generation };
    const result = await load(key).then(
      (value) => ({ value }),
      (error) => {
        const passing = statusOf(error) === 0 || statusOf(error) >= 429;
        const value = passing && known.key === key ? known.value : undefined;
        return { value, passing, error: wordsOf(error) };
      },
    );
    if (loading !== key) return;
    loading = undefined;
    known = { ...asked, ...result, time: performance.now() };
    changed();
  }

  return (key, version) => {
    const age = performance.now() - known.time;
    const due =
      known.key !== key ||
      known.generation !== generation ||
      (known.passing ? age > RETRY_MILLIS : known.version !== version && age >= rest);
    if (due && loading !== key) fetchAnew(key, version);
    return known.key === key ? known : {};
  };
}
