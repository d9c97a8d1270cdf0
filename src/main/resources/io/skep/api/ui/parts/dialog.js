// The page's one dialog.
import { html, keyed, render } from "../libraries.js";

/**
 * Shows a question, and tells whether the user has agreed.
 * @param {string} title
 * @param {unknown} content
 * @param {string} [yes] the text of the button that agrees; without it, there is nothing to decide
 * @param {string} no
 * @returns {Promise<boolean>}
 */
export function ask(title, content, yes, no = yes ? "Cancel" : "Close") {
  const dialog = /** @type {HTMLDialogElement} */ (document.querySelector("dialog"));
  return new Promise((resolve) => {
    /** @param {boolean} agreed */
    const answer = (agreed) => () => {
      dialog.close();
      resolve(agreed);
    };
    const page = html` <h2 id="question">${title}</h2>
      <div class="content">${content}</div>
      <div class="bar">
        <button id="cancel" autofocus @click=${answer(false)}>${no}</button>
        ${yes && html`<button id="apply" class="primary" @click=${answer(true)}>${yes}</button>`}
      </div>`;
    dialog.oncancel = answer(false);
    dialog.onclick = ({ target }) => {
      if (target instanceof HTMLAnchorElement) answer(false)();
    };
    render(keyed(page, page), dialog);
    dialog.showModal();
  });
}
