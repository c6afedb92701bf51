/**
 * The page `notebook.html#NN-name`: one lesson in JupyterLab, below a bar that says how things stand.
 * With `#NN-name/CELL`, it opens at the cell with that id.
 */

import { keepOffline, startServiceWorker } from "../keeping.js";
import { askToKeepWork } from "../workbook/store.js";
import { goToCell, isPythonComplete, makeRoom, onPythonFailed, startJupyterLab } from "./jupyterlab.js";
import { Work } from "./work.js";

/** How long the start waits for the service worker, which stores JupyterLab's files as they arrive. */
const WORKER_PATIENCE_MS = 5000;
/** After this time, the page says that Python may never start. A blocked download can hang without an error. */
const PATIENCE_MS = 60_000;
const STATES = {
  loading: "Python is loading.",
  slow: "Python has not started yet. Your connection may be slow, or a firewall may block the download.",
  ready: "Python is ready. Run a cell with ▶ or Shift+Enter. Your work is saved in this browser only.",
  blocked: "Python could not be downloaded. You may be offline, or a firewall may block it.",
  broken: "The notebook could not be opened. You may be offline, or the browser may refuse to store it.",
};
const RESET_QUESTION = "Start this lesson again? Your present version stays in JupyterLab's file browser, " +
  "and answers that you typed on the lesson's page are filled in again.";

/** @param {string} id */
const find = (id) => /** @type {HTMLElement} */ (document.getElementById(id));
const frame = /** @type {HTMLIFrameElement} */ (find("jupyterlab"));
const backLink = /** @type {HTMLAnchorElement} */ (find("back"));
/** The title of each lesson, by its name. */
const titles = new Map([...find("lessons").querySelectorAll("a")].map((link) => [link.dataset.lesson, link.text]));

/** @param {keyof STATES} state */
function show(state) {
  document.body.dataset.notebook = state;
  find("state").textContent = STATES[state];
  find("again").hidden = state === "loading" || state === "ready";
}

/**
 * Start JupyterLab, and open the reader's copy of a lesson. They can read and download it before Python has started.
 * @param {string} lesson
 * @param {string} cell the id of the cell to begin at, or ""
 */
async function open(lesson, cell) {
  await Promise.race([startServiceWorker(), new Promise((resolve) => setTimeout(resolve, WORKER_PATIENCE_MS))]);
  const app = await startJupyterLab(frame);
  onPythonFailed(frame, () => document.body.dataset.notebook === "ready" || show("blocked"));
  const work = new Work(app, lesson);
  await work.open();
  makeRoom(app.shell);
  find("cover").hidden = true;
  frame.inert = false;
  goToCell(work.panel, cell);
  find("remark").textContent = work.remark;
  connectBar(work);
  saveBeforeLeaving(work);
  app.shell.currentChanged.connect(() => followOtherLesson(app.shell.currentWidget, work));
  return work;
}

/** @param {Work} work */
function connectBar(work) {
  find("download").onclick = () => work.download();
  find("reset").onclick = async () => {
    if (!confirm(RESET_QUESTION)) return;
    try {
      find("remark").textContent = `The lesson was reset. Your earlier version is in the file “${await work.reset()}”.`;
    } catch {
      find("remark").textContent = "The lesson could not be reset. Check your connection and your free disk space.";
    }
  };
  for (const id of ["download", "reset"]) find(id).hidden = false;
}

/** @param {Work} work */
function saveBeforeLeaving(work) {
  document.addEventListener("visibilitychange", () => work.save());
  backLink.onclick = async (event) => {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return; // the link opens in another tab
    event.preventDefault();
    await work.save();
    location.href = backLink.href;
  };
  onhashchange = () => work.save().then(() => location.reload());
  // Firefox asks the reader about this, so wait until there is something to lose.
  frame.contentWindow?.addEventListener("input", askToKeepWork, { once: true, capture: true });
}

/**
 * When the reader opens another lesson, load the page again for that lesson, so that no second Python starts.
 * @param {any} widget
 * @param {Work} work
 */
function followOtherLesson(widget, work) {
  const lesson = widget?.context?.path.replace(/\.ipynb$/, "");
  if (!titles.has(lesson) || lesson === work.lesson) return;
  widget.sessionContext.kernelPreference = { shouldStart: false };
  location.hash = lesson;
}

async function main() {
  onhashchange = () => location.reload();
  const [address, cell = ""] = location.hash.split("/");
  const lesson = [...titles.keys()].find((name) => name && `#${encodeURI(name)}` === address);
  if (!lesson) {
    find("unknown").hidden = !location.hash;
    find("lessons").hidden = false;
    return;
  }
  document.title = `${titles.get(lesson)} · ${document.title}`;
  backLink.href = `${encodeURIComponent(lesson)}.html`;
  backLink.hash = cell;
  backLink.textContent = "Back to the lesson";
  find("loading").hidden = frame.hidden = false;
  show("loading");
  setTimeout(() => document.body.dataset.notebook === "loading" && show("slow"), PATIENCE_MS);
  try {
    const work = await open(lesson, cell);
    if (!(await isPythonComplete(work.panel))) return show("blocked");
    show("ready");
    keepOffline("notebook");
    keepOffline("pages");
  } catch (error) {
    find("loading").hidden = true;
    show("broken");
    throw error; // for the browser's console
  }
}

find("again").onclick = () => location.reload();
main();
