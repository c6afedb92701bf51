/** The drawer with the Python code that leads from the start of the run to the step on screen. */

import { fill, make, markup, setText } from "../common/dom.js";
import { collapseRepeats } from "../common/words.js";
import { copyButton, Drawer } from "./drawer.js";

const NOTEBOOK_CELL = ".jp-Notebook .jp-Cell"; // a cell of JupyterLab or Notebook

/** @param {Session} session */
export function codeDrawer(session) {
  const list = make("ol", { class: "rl-code-lines" });
  return new Drawer("rl-code", () => "Code so far", (drawer) => {
    paintLines(list, session);
    return markup`
      <div class="rl-code-bar">
        ${copyButton("Copy", codeSoFar(session), ".rl-code-lines")}
        <button class="rl-button" hidden=${!drawer.closest(NOTEBOOK_CELL)}
          click=${(event) => insertAsCell(session, event.currentTarget)}>Insert as a cell</button>
        <span role="status" class="rl-quiet" />
      </div>
      ${list}`;
  });
}

/**
 * Show the code of each step, and scroll to the last one.
 * @param {HTMLElement} list
 * @param {Session} session
 */
function paintLines(list, session) {
  const lines = codeOfSteps(session).filter(Boolean);
  const items = lines.map((code, index) => {
    const isLast = index === lines.length - 1;
    return markup`<li aria-current=${isLast && "step"}><code>${code}</code></li>`;
  });
  fill(list)`${items}`;
  queueMicrotask(() => { // by then, the list is on the page
    list.scrollTop = list.scrollHeight;
  });
}

/**
 * Insert the code into the notebook, below the cell of this lab.
 * @param {Session} session
 * @param {any} button the button that was clicked
 */
function insertAsCell(session, button) {
  const notebook = session.link.model?.widget_manager?.context?.model?.sharedModel;
  if (!notebook) {
    const status = button.nextElementSibling;
    return setText(status, "This notebook cannot insert a cell. Copy the code instead.");
  }
  const cell = button.closest(NOTEBOOK_CELL);
  notebook.insertCell(Number(cell.dataset.windowedListIndex) + 1, { cell_type: "code", source: codeSoFar(session) });
  requestAnimationFrame(() => cell.nextElementSibling?.querySelector(".cm-content")?.focus());
}

/**
 * Return the code as a person would write it, with one call for several timed steps in a row.
 * @param {Session} session
 */
function codeSoFar(session) {
  const lines = collapseRepeats(codeOfSteps(session), "cluster.step()", (count) => {
    return count === 1 ? "cluster.step()" : `cluster.step(${count})`;
  });
  return lines.filter(Boolean).join("\n");
}

/**
 * Return the code of each step up to the one on screen. It is "" for steps that need none.
 * @param {Session} session
 */
function codeOfSteps({ tape, cursor }) {
  return tape.recipes(cursor).map(({ code }) => code);
}
