/**
 * An extension of JupyterLab that lets a student come back to a lesson, and go on.
 *
 *     lesson.css          sets a lesson like a page of a book
 *     phone.js            gives a lesson the whole width of a phone
 *     any_cell_first.js   gives a cell what it needs from the cells above
 *     stills.js           runs a cell when its still picture is clicked
 *     place.js            reopens a lesson where the reader stopped
 *     saving.js           saves at each ✓ and when the reader leaves the window, and keeps saves apart
 *     notice.js           says that a lesson has a new version, or is not trusted
 *     talk.js             lets a lecturer show the code that readers are asked to change
 *     editing.js          puts the cursor into the line that a workbench names, in any notebook
 *     download.js         downloads a notebook with all progress, on Binder
 *     own_file.js         opens my_raft.py at a section or a line
 *
 * Otherwise, it leaves other notebooks alone. It sends no code to a kernel before the reader runs a cell.
 */

import { importWhatIsMissing, noteBatch, runWhatIsMissing } from "./any_cell_first.js";
import { addDownloadButton } from "./download.js";
import { editLine } from "./editing.js";
import { cellAround, isLesson } from "./lesson.js";
import { noticesOfServer, showNotices } from "./notice.js";
import { followLink, openOwnFile } from "./own_file.js";
import { addFilesButton, arrangeForPhone, followPhone } from "./phone.js";
import { keepPlace, noteLink, notePlace } from "./place.js";
import { guardAgainstOverwriting, saveIfChanged, saveOneAtATime, saveSuccess, showsSuccess } from "./saving.js";
import { describeStills, trustStills, wakeOnClick } from "./stills.js";
import { noteCodeForTalk } from "./talk.js";

const TEXT_FIELDS = "textarea, input:is(:not([type]), [type=text])";

/** Return the plugin, given the exports of two of JupyterLab's packages. */
export function pluginFor({ INotebookTracker, NotebookActions }, { Widget }) {
  async function run({ content: notebook, sessionContext }, cells) {
    await sessionContext.ready;
    return NotebookActions.runCells(notebook, cells, sessionContext);
  }

  async function onOpened(panel, app) {
    await panel.context.ready;
    if (panel.isDisposed) return;
    addDownloadButton(panel, Widget, app);
    if (!isLesson(panel.content)) return;
    panel.content.node.toggleAttribute("data-raft-lab-lesson", true);
    addFilesButton(panel, Widget, app);
    arrangeForPhone(app);
    wakeOnClick(panel, run);
    describeStills(panel);
    trustStills(panel);
    showNotices(panel, Widget, app.commands);
    guardAgainstOverwriting(panel);
    saveOneAtATime(panel);
    keepPlace(panel);
    noteCodeForTalk(panel);
  }

  function activate(app, notebooks) {
    const { commands } = app;
    const href = new URL("lesson.css", import.meta.url);
    document.head.append(
      Object.assign(document.createElement("link"), {
        rel: "stylesheet",
        href,
      }),
    );
    /** Return a listener for a signal about a cell, which passes on only the code cells of lessons. */
    const inLessons = (listener) => (_sender, { notebook, cell, error }) => {
      const panel = notebooks.find(({ content }) => content === notebook);
      if (panel && cell.model?.type === "code" && isLesson(notebook)) {
        listener(panel, cell, error);
      }
    };
    NotebookActions.executionScheduled.connect(inLessons(importWhatIsMissing));
    NotebookActions.executionScheduled.connect(inLessons(noteBatch));
    NotebookActions.executionScheduled.connect(inLessons(notePlace));
    NotebookActions.executionScheduled.connect(inLessons(markAsRunLast));
    NotebookActions.executed.connect(
      inLessons((panel, cell, error) => runWhatIsMissing(panel, cell, error, run)),
    );
    NotebookActions.executed.connect(
      inLessons((panel, cell) => showsSuccess(cell) && saveSuccess(panel, app)),
    );
    addEventListener("raft-lab-solved", ({ detail }) => { // from view/static/common/saved_widget.js
      const panel = notebooks.find(({ context }) => context === detail);
      if (panel) saveSuccess(panel, app);
    });
    addEventListener("raft-lab-edit", (event) => {
      const panel = notebooks.find(({ node }) => node.contains(event.target));
      if (panel) editLine(panel.content, event);
    });
    addEventListener("raft-lab-edit-file", ({ target, detail }) => {
      const panel = notebooks.find(({ node }) => node.contains(target));
      if (panel) detail.hasOpened = openOwnFile(app, panel, detail.placeIn);
    });
    addEventListener("click", (event) => {
      const panel = notebooks.find(({ node }) => node.contains(event.target));
      if (panel) followLink(app, panel, event);
    }, { capture: true });
    commands.commandExecuted.connect(noteLink);
    followPhone(app);
    notebooks.forEach((panel) => onOpened(panel, app));
    notebooks.widgetAdded.connect((_sender, panel) => onOpened(panel, app));
    if (noticesOfServer()) {
      addEventListener("blur", () => notebooks.forEach(saveIfChanged));
    }
    addEventListener(
      "keydown",
      (event) => leaveLab(notebooks.currentWidget?.content, event),
      { capture: true },
    );
    addEventListener(
      "keydown",
      (event) => ignoreDigit(notebooks.currentWidget?.content, event),
      { capture: true },
    );
  }

  return {
    id: "raft-lab-lessons:plugin",
    autoStart: true,
    requires: [INotebookTracker],
    activate,
  };
}

/** Tell `view/static/frame/in_view.js` which cell has run last. That script only arrives with the first lab. */
function markAsRunLast({ content: notebook }, cell) {
  for (const other of notebook.widgets) {
    other.node.toggleAttribute("data-raft-lab-ran-last", other === cell);
  }
}

/** Let Shift+Enter inside a lab go on to the next cell. JupyterLab would run the lab again, and erase its result. */
function leaveLab(notebook, event) {
  const isShiftEnter = event.key === "Enter" && event.shiftKey &&
    !(event.ctrlKey || event.metaKey || event.altKey);
  if (
    !isShiftEnter || !event.target.closest?.(".jp-Notebook .raft-lab") ||
    event.target.matches(TEXT_FIELDS)
  ) return;
  event.preventDefault();
  event.stopImmediatePropagation();
  notebook.deselectAll();
  notebook.activeCellIndex = notebook.widgets.indexOf(cellAround(event.target, notebook)) + 1;
  notebook.activeCell.node.focus({ preventScroll: true });
  notebook.scrollToItem(notebook.activeCellIndex).catch(() => {}); // other scrolling can cancel this
}

/** Keep a digit from turning a lesson's cell into a heading. A shift shows digits even in its still picture. */
function ignoreDigit(notebook, event) {
  const isOnCell = event.target.matches?.(".jp-Cell") &&
    notebook?.node.contains(event.target);
  const isDigit = /^[1-9]$/.test(event.key) &&
    !(event.ctrlKey || event.metaKey || event.altKey);
  if (isOnCell && isDigit && isLesson(notebook)) event.stopPropagation();
}
