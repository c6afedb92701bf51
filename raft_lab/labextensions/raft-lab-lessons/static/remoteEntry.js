/**
 * An extension of JupyterLab that helps a student from cell to cell.
 *
 * - After a restart, it says which earlier cell to run. A lesson imports its names once, so in a new kernel a later cell
 *   fails with a NameError, before any of our Python is loaded. The advice appears only in notebooks that import raft_lab.
 * - Shift+Enter inside a lab goes on to the next cell. JupyterLab would run the lab's cell again, and erase the result.
 *
 * Like the extension beside it, this script imports nothing, and so needs no build.
 */

(() => {
  const MISSING_NAME = /^name '(\w+)' is not defined/;
  const IMPORTS_RAFT_LAB = /^(from|import) raft_lab\b/m;
  const STYLE = "margin:6px 0;padding:8px 12px;border-left:4px solid var(--jp-brand-color1);" +
    "background:var(--jp-layout-color2);color:var(--jp-ui-font-color1);font:14px/1.5 var(--jp-ui-font-family)";
  const TEXT_FIELDS = "textarea, input:is(:not([type]), [type=text])";
  const watched = new WeakSet();

  /** Does this code import, define or assign a global name? */
  function makes(code, name) {
    const imports = `(from \\S+ )?import ([^#\\n(]*|\\([^)]*)\\b${name}\\b`;
    return new RegExp(`^(${imports}|(def|class) ${name}\\b|(\\w+, )*${name}(, \\w+)* = )`, "m").test(code);
  }

  /** Return a note that names the missing cell, with a button that runs it and then the cell that has failed. */
  function adviceFor(name, place, runBoth) {
    const note = document.createElement("div");
    const button = document.createElement("button");
    note.className = "raft-lab-earlier-cell";
    note.role = "status";
    note.style = STYLE;
    button.className = "jp-mod-styled jp-mod-accept";
    button.textContent = "Run that cell, and this one again";
    button.onclick = runBoth;
    note.append(`“${name}” comes from ${place}. Python has restarted, or that cell has not run yet. `, button);
    return note;
  }

  /** If a NameError is about a name that an earlier cell makes, put advice below its traceback. */
  function advise(app, notebook, { header, content, parent_header: request }) {
    const name = header.msg_type === "error" && content.ename === "NameError" && MISSING_NAME.exec(content.evalue)?.[1];
    if (!name) return;
    const cells = notebook.widgets.filter((cell) => cell.model.type === "code");
    const codeOf = (cell) => cell.model.sharedModel.getSource();
    const failed = cells.find((cell) => cell.outputArea.future?.msg.header.msg_id === request.msg_id);
    if (!failed || !cells.some((cell) => IMPORTS_RAFT_LAB.test(codeOf(cell)))) return;
    const maker = cells.slice(0, cells.indexOf(failed)).find((cell) => makes(codeOf(cell), name));
    if (!maker) return;

    const runBoth = async () => {
      for (const cell of [maker, failed]) {
        notebook.deselectAll();
        notebook.activeCellIndex = notebook.widgets.indexOf(cell);
        await app.commands.execute("notebook:run-cell");
      }
    };
    const place = maker === cells[0] ? "the first code cell of this notebook" : "a cell further up";
    const note = adviceFor(name, place, runBoth);
    requestAnimationFrame(() => failed.outputArea.node.querySelector(".jp-OutputArea-output")?.append(note));
  }

  /** In the code of the cell, or in a field that takes text, the keys keep their usual meaning. */
  function leaveLab(app, event) {
    const isShiftEnter = event.key === "Enter" && event.shiftKey && !(event.ctrlKey || event.metaKey || event.altKey);
    if (!isShiftEnter || !event.target.closest?.(".jp-Notebook .raft-lab") || event.target.matches(TEXT_FIELDS)) return;
    event.preventDefault();
    event.stopImmediatePropagation();
    const notebook = app.shell.currentWidget.content;
    const number = notebook.widgets.findIndex((cell) => cell.node.contains(event.target));
    notebook.deselectAll();
    notebook.activeCellIndex = number + 1;
    notebook.activeCell.node.focus({ preventScroll: true });
    notebook.scrollToItem(notebook.activeCellIndex).catch(() => {}); // other scrolling can cancel this
  }

  function activate(app) {
    addEventListener("keydown", (event) => leaveLab(app, event), { capture: true });
    const watch = () => {
      const panel = app.shell.currentWidget;
      if (!panel?.sessionContext || !panel.content?.widgets || watched.has(panel)) return;
      watched.add(panel);
      panel.sessionContext.iopubMessage.connect((_, message) => advise(app, panel.content, message));
    };
    app.shell.currentChanged?.connect(watch);
    app.restored.then(watch);
  }

  const plugin = { id: "raft-lab-lessons:plugin", autoStart: true, activate };
  globalThis._JUPYTERLAB ??= {};
  globalThis._JUPYTERLAB["raft-lab-lessons"] = {
    init: () => {},
    get: () => Promise.resolve(() => ({ __esModule: true, default: plugin })),
  };
})();
