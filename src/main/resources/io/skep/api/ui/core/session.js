// Signing in and out, and what the user's roles allow.
import { call, request, statusOf, wordsOf } from "./api.js";
import { state, update } from "./state.js";

export const signIn = {
  hasOidc: false,
  /** Why the user is not signed in; empty on a first visit. */
  why: "",
  /** Whether the manager could not tell who the user is, and is asked again. */
  waiting: false,
};

/** Trades the code of a link for a session, and learns who the user is. */
export async function authenticate() {
  const link = /^#link=(.*)/.exec(location.hash)?.[1];
  if (link !== undefined) history.replaceState(null, "", "#services");
  try {
    const { token, oidc } = await call("session", { json: { link } });
    signIn.hasOidc = oidc;
    if (token) localStorage.token = token;
    await loadRights();
    Object.assign(signIn, { why: "", waiting: false });
    sessionStorage.removeItem("typed");
  } catch (error) {
    if (statusOf(error) !== 401) Object.assign(signIn, { why: wordsOf(error), waiting: true });
    else if (link || sessionStorage.typed) end("This link or token is wrong, used or expired.");
    else if (localStorage.token) endSession();
    else end("");
  }
}

export async function loadRights() {
  update({ me: await call("/skep/v1/access/self") });
}

export const endSession = () =>
  end(
    "Your session has ended: it has expired, or the daemon was restarted. " +
      "Run “skep ui” again, or sign in.",
  );

/** @param {string} why */
function end(why) {
  Object.assign(signIn, { why, waiting: false });
  localStorage.removeItem("token");
  sessionStorage.removeItem("typed");
  update({ me: null });
}

/** @param {string} token */
export function useToken(token) {
  localStorage.token = token;
  sessionStorage.typed = "yes";
  location.reload();
}

/** Forgets the token also if the manager cannot be told. */
export async function signOut() {
  await request("/skep/v1/ui/session", { method: "DELETE" }).catch(() => {});
  localStorage.removeItem("token");
  location.reload();
}

/**
 * The label that all objects of a stack have, for `may`.
 * @type {(stack?: string) => Record<string, string>}
 */
export const stackLabels = (stack) =>
  Object.fromEntries(stack ? [["com.docker.stack.namespace", stack]] : []);

/**
 * Whether a rule of the user allows something. This only hides buttons; the daemon decides.
 * @param {string} verb
 * @param {string} kind
 * @param {Record<string, string> | "some"} labels those of the object; none for all objects
 */
export const may = (verb, kind, labels = {}) =>
  (state.me?.rules ?? []).some((rule) => {
    const [, verbs, kinds, wanted] = /^([^:]*):([^:]*):?(.*)/s.exec(rule) ?? ["", "", "", ""];
    const has = (/** @type {string} */ label) =>
      labels === "some" || Object.entries(labels).some((each) => each.join("=") === label);
    return (
      verbs.split(",").includes(verb) &&
      kinds.split(",").includes(kind) &&
      wanted.split(",").filter(Boolean).every(has)
    );
  });
