/**
 * Give a lesson the whole width of a phone. While it is in front, lesson.css hides JupyterLab's side bars, and a button
 * in its toolbar opens the files. That changes no setting, so other documents and wider windows keep their side bars.
 */

const PHONE = matchMedia("(width <= 600px)"); // as in lesson.css
/** Was the left panel open before? Then a window that becomes wide again gets it back. */
let hasClosedLeft = false;

/** Hide or show the side bars, depending on the window and on the document in front. */
export function arrangeForPhone({ shell }) {
  if (!shell.collapseLeft || !shell.currentWidget) return; // other applications than JupyterLab have no such bars
  const isWanted = PHONE.matches && shell.currentWidget.node.querySelector("[data-raft-lab-lesson]") !== null;
  if (isWanted === shell.node.hasAttribute("data-raft-lab-phone")) return;
  shell.node.toggleAttribute("data-raft-lab-phone", isWanted);
  measureAgain(shell);
  makeRoom({ shell });
}

export function followPhone(app) {
  PHONE.addEventListener("change", () => {
    arrangeForPhone(app);
    if (PHONE.matches || !hasClosedLeft) return;
    hasClosedLeft = false;
    app.shell.expandLeft();
  });
  app.shell.currentChanged?.connect(() => arrangeForPhone(app));
  app.restored.then(() => makeRoom(app));
  // A reader who opens a file wants to see it, even if it was in front already.
  app.commands.commandExecuted.connect((_sender, { id, result }) => {
    if (id === "docmanager:open" || id === "filebrowser:open") result.then(() => makeRoom(app), () => {});
  });
}

/** The files leave the lesson only a sliver of the screen. A tap on that closes them again. */
export function addFilesButton({ toolbar, content }, Widget, app) {
  content.node.addEventListener("click", () => makeRoom(app));
  const node = Object.assign(document.createElement("button"), { className: "raft-lab-files", textContent: "Files" });
  node.addEventListener("click", () => app.commands.execute("filebrowser:toggle-main"));
  toolbar.insertItem(0, "raft-lab-files", new Widget({ node }));
}

function makeRoom({ shell }) {
  if (!shell.node.hasAttribute("data-raft-lab-phone")) return;
  hasClosedLeft ||= !shell.leftCollapsed;
  shell.collapseLeft();
  shell.collapseRight();
}

/** JupyterLab places its panels by script, and reads their style sheets only when it is told to. */
function measureAgain(widget) {
  widget.fit();
  if (widget.id !== "jp-main-dock-panel") [...widget.children()].forEach(measureAgain);
}
