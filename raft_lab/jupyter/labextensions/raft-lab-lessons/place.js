/**
 * Reopen a lesson at the cell that the reader has used last.
 *
 * The notebook's metadata has that cell's id, so it also travels with a download. It is written only when the notebook
 * is saved for another reason: reading a lesson must not change it.
 */

import { cellAround } from "./lesson.js";

const PLACE = "raft_lab_place";
const GESTURES = ["wheel", "keydown", "pointerdown"];
/** The id of the cell that was used last, by panel. */
const places = new WeakMap();
/** The open notebook into which the latest link has led, if that link names a heading. The heading then wins. */
let linkedPath = "";

/** Listen to JupyterLab's commands. */
export function noteLink(_commands, { id, args }) {
  if (id === "rendermime:handle-local-link") linkedPath = args.id ? args.path : "";
}

export function notePlace(panel, cell) {
  if (cell?.model.type === "code") places.set(panel, cell.model.id);
}

export async function keepPlace(panel) {
  const { content: notebook, context } = panel;
  for (const event of ["click", "input"]) {
    notebook.node.addEventListener(event, ({ target }) => notePlace(panel, cellAround(target, notebook)), true);
  }
  context.saveState.connect((_sender, stage) => {
    if (stage === "started" && places.has(panel)) context.model.setMetadata(PLACE, places.get(panel));
  });
  panel.disposed.connect(() => {
    if (context.path === linkedPath) linkedPath = "";
  });
  await panel.revealed;
  if (panel.isDisposed) return;
  const index = notebook.widgets.findIndex((cell) => cell.model.id === context.model.getMetadata(PLACE));
  const hasFollowedLink = context.path === linkedPath || location.hash || notebook.activeCellIndex > 0;
  if (index >= 0 && !hasFollowedLink) goTo(panel, index);
}

/** Show a cell. Select the one below it, because Shift+Enter must go on, and not erase a played lab. */
function goTo({ content: notebook, context }, index) {
  const cell = notebook.widgets[index];
  notebook.activeCellIndex = cell.model.executionCount ? index + 1 : index;
  // JupyterLab draws cells from the top, while the browser is idle. A busy one would show the title for a minute.
  notebook.renderCellOutputs(index);
  // The cells and labs above are drawn later, and push the cell down. So follow it until the reader does something.
  const sizes = new ResizeObserver(() => {
    if (context.path === linkedPath) return stop();
    const isOnThePage = cell.node.offsetHeight > 0;
    if (isOnThePage) cell.node.scrollIntoView({ block: "end" }); // the text below may give an answer away
    else notebook.scrollToItem(index, "end").catch(() => {});
  });
  const stop = () => sizes.disconnect();
  sizes.observe(notebook.viewportNode);
  for (const event of GESTURES) notebook.node.addEventListener(event, stop, { once: true, capture: true });
  notebook.activeCellChanged.connect(stop);
  notebook.disposed.connect(stop);
}
