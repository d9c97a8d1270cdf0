// Requests that need a second person: what they would change, and deciding on them.
/** @import { Approval, HealthState } from "../types.js" */
/** @import { Rows } from "../parts/list.js" */
import { address, linkTo, linkWith, matches, replace } from "../core/address.js";
import { call } from "../core/api.js";
import { clock } from "../core/format.js";
import { refresh, resource } from "../core/resource.js";
import { may } from "../core/session.js";
import { report, state } from "../core/state.js";
import { html, keyed } from "../libraries.js";
import { differences } from "../parts/changes.js";
import { age, badge, facts, heading, search } from "../parts/controls.js";
import { ask } from "../parts/dialog.js";
import { wrappingList, wrappingStep } from "../parts/list.js";
import { attempt, held } from "../parts/proposal.js";

const PATH = "/skep/v1/access/approvals";
const REST_MILLIS = 4000;

/** @type {Record<Approval["state"], HealthState>} */
const LOOKS = {
  pending: "degraded",
  approved: "healthy",
  used: "idle",
  withdrawn: "idle",
  rejected: "failing",
};

/** @param {Approval} approval */
const isOpen = (approval) => approval.state === "pending" || approval.state === "approved";

const load = resource(async (path) => {
  /** @type {Approval[]} */
  const all = await call(path);
  return all.sort((a, b) => +isOpen(b) - +isOpen(a) || Date.parse(b.asked) - Date.parse(a.asked));
}, REST_MILLIS);

/** Without the overview, no index tells that something has happened. */
const approvals = () =>
  load(
    `${PATH}?all=true`,
    may("read", "service", "some") && address.view !== "approvals" ? state.live.index : Date.now(),
  );

/** Those that wait for the user: for an approval, or to be carried out. */
export const waitingApprovals = () =>
  (approvals().value ?? []).filter((each) =>
    each.state === "pending"
      ? each.mayApprove
      : each.state === "approved" && each.subject === state.me?.subject,
  );

const shown = () =>
  (approvals().value ?? []).filter((each) =>
    matches(each.id, each.subject, each.request, ...each.changes),
  );

/** @param {Approval} approval */
const isChosen = ({ id }) => id === address.parameters.approval;

/** @returns {Omit<Rows<Approval>, "height">} */
const rows = () => ({ id: "approvals", items: shown(), key: (each) => each.id, row });

/** @param {number} by */
export const move = (by) => replace(linkWith({ approval: wrappingStep(rows(), isChosen, by)?.id }));

export function view() {
  const { value, error } = approvals();
  const chosen = value?.find(isChosen);
  const empty = error ?? (value ? "Nothing waits for a second person." : "Loading…");
  return html`<section>
      <div class="bar">${search("approvals")}</div>
      ${wrappingList(rows(), empty)}
    </section>
    ${chosen && keyed(chosen.id, details(chosen))}`;
}

/**
 * Begins with the name of the object instead of a path with its id: "rollback web image ...".
 * @param {Approval} approval
 */
const briefly = ({ request }) =>
  request.replace(
    /^(\w+) \S*\/\w{25}(?:\/(\w+))? \(([^)]*)\)(?: a rollback(?=:))?/,
    (_, method, operation, name) => `${operation ?? method.toLowerCase()} ${name}`,
  );

/** @param {Approval} approval */
const stateOf = (approval) => badge({ state: LOOKS[approval.state] }, approval.state);

/** @param {Approval} approval */
const row = (approval) =>
  html`<a
    class="row"
    href=${linkWith({ approval: approval.id })}
    aria-current=${isChosen(approval)}
  >
    <div class="line"><b class="grow">${briefly(approval)}</b>${stateOf(approval)}</div>
    <div class="dim">${approval.subject}, ${age(approval.asked)}</div>
  </a>`;

/** @param {Approval} approval */
function details(approval) {
  const { id, subject, changes, mayApprove, mayWithdraw } = approval;
  const own = subject === state.me?.subject;
  const path = `${PATH}/${id}`;
  /** @type {(path: string, options: import("../core/api.js").Options) => void} */
  const send = (path, options) => void call(path, options).catch(report).then(refresh);
  const reject = async () => {
    const field = html`<input
      id="reason"
      class="whole"
      aria-label="Reason"
      placeholder="Reason (optional)"
    />`;
    if (!(await ask(`Reject the request of ${subject}`, field, "Reject"))) return;
    const reason = /** @type {HTMLInputElement} */ (document.getElementById("reason")).value;
    send(`${path}/reject`, { json: reason ? { reason } : {} });
  };
  return html`<aside>
    ${heading(html`Request of ${subject}`, linkWith({ approval: null }), stateOf(approval))}
    <p><code>${approval.request}</code></p>
    ${
      changes.length
        ? html`<h3>What changes</h3>
            ${differences(changes)}`
        : ""
    }
    ${facts([
      ["Asked", clock(approval.asked)],
      ["Approved by", approval.approver],
      ["Ended by", approval.endedBy],
      ["Reason", approval.reason],
      ["Expires", isOpen(approval) && clock(approval.expires)],
      ["ID", id],
    ])}
    <div class="bar">
      ${
        mayApprove && approval.state === "pending"
          ? html`<button id="approve" class="primary" @click=${() => send(path, { json: {} })}>
                Approve
              </button>
              <button id="reject" @click=${reject}>Reject…</button>`
          : ""
      }
      ${own && approval.state === "approved" ? (finisher(id) ?? "Repeat your command to make the change.") : ""}
      ${
        mayWithdraw && isOpen(approval)
          ? html`<button id="withdraw" @click=${() => send(path, { method: "DELETE" })}>
              Withdraw
            </button>`
          : ""
      }
    </div>
  </aside>`;
}

/**
 * The button that repeats an approved action, if it was begun in this page.
 * @param {string} id
 */
function finisher(id) {
  const action = held.get(id);
  return (
    action &&
    html`<button id="finish" class="primary" @click=${() => attempt(action)}>
      Make the change
    </button>`
  );
}

/**
 * The changes of an object that were made in this page and wait for a second person.
 * @param {string} object its id
 */
export const heldNotices = (object) =>
  (approvals().value ?? [])
    .filter((each) => isOpen(each) && held.get(each.id)?.object === object)
    .map(
      ({ id, state, approver }) =>
        html`<p class="held verdict degraded">
          <a href=${linkTo("approvals", "", { approval: id })}>${held.get(id)?.title}</a>
          ${state === "pending" ? "waits for a second person." : html`was approved by ${approver}. ${finisher(id)}`}
        </p>`,
    );
