/** Put the cursor into the line that a workbench asks for; see `view/static/workbench/editing.js`. */

import { cellAround } from "./lesson.js";

/** How long JupyterLab's own scrolling gets to end. */
const SETTLE_MS = 150;

/** Handle the event "raft-lab-edit". Prefer the workbench's own cell, then those above it, and then those below. */
export function editLine(notebook, event) {
  const cells = [...notebook.widgets];
  const own = cells.indexOf(cellAround(event.target, notebook));
  for (const cell of [...cells.slice(0, own + 1).reverse(), ...cells.slice(own + 1)]) {
    const place = cell.model.type === "code" && event.detail.placeIn(cell.model.sharedModel.getSource());
    if (!place) continue;
    event.preventDefault();
    return putCursorInto(notebook, cell, place);
  }
}

async function putCursorInto(notebook, cell, place) {
  notebook.deselectAll();
  notebook.activeCellIndex = notebook.widgets.indexOf(cell);
  cell.inputHidden = false;
  if (!cell.inViewport) await notebook.scrollToItem(notebook.activeCellIndex).catch(() => {}); // other scrolling can cancel this
  await cell.ready; // a cell that was never on screen has no editor yet
  notebook.mode = "edit";
  cell.editor.setCursorPosition(place);
  cell.editor.focus();
  cell.editor.revealPosition(place);
  // That leaves the line at the window's edge, without the lines above it.
  setTimeout(() => getSelection().anchorNode?.parentElement?.scrollIntoView({ block: "center" }), SETTLE_MS);
}
