// The page's one dialog.
import { html, keyed, render } from "../libraries.js";

/** @typedef {{ id: string, text: string, look?: string, disabled?: boolean }} Choice a button */

/**
 * Shows a question, and tells whether the user has agreed.
 * @param {string} title
 * @param {unknown} content
 * @param {string} [yes] the text of the button that agrees; without it, there is nothing to decide
 * @param {string} no
 * @returns {Promise<boolean>}
 */
export async function ask(title, content, yes, no = yes ? "Cancel" : "Close") {
  const choices = yes ? [{ id: "apply", text: yes, look: "primary" }] : [];
  return !!(await choose(title, content, choices, no));
}

/**
 * Shows a question, and returns the ID of the user's choice; empty if the user has cancelled. The
 * primary choice is accepted only if the fields of the content are valid.
 * @param {string} title
 * @param {unknown} content
 * @param {Choice[]} choices
 * @returns {Promise<string>}
 */
export function choose(title, content, choices, no = "Cancel") {
  const dialog = /** @type {HTMLDialogElement} */ (document.querySelector("dialog"));
  return new Promise((resolve) => {
    /** @param {string} chosen */
    const answer = (chosen) => () => {
      dialog.close();
      resolve(chosen);
    };
    /** @param {Choice} choice */
    const pick = ({ id, look }) => () => {
      const invalid = /** @type {HTMLInputElement | null} */ (dialog.querySelector(":invalid"));
      if (look === "primary" && invalid) invalid.reportValidity();
      else answer(id)();
    };
    const page = html` <h2 id="question">${title}</h2>
      <div class="content">${content}</div>
      <div class="bar">
        <button id="cancel" autofocus @click=${answer("")}>${no}</button>
        ${choices.map(
          ({ id, text, look, disabled }) =>
            html`<button id=${id} class=${look} ?disabled=${disabled} @click=${pick({ id, text, look })}>
              ${text}
            </button>`,
        )}
      </div>`;
    dialog.oncancel = answer("");
    dialog.onclick = ({ target }) => {
      if (target instanceof HTMLAnchorElement) answer("")();
    };
    render(keyed(page, page), dialog);
    dialog.showModal();
  });
}
