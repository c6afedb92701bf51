/**
 * Start JupyterLab and its Python in a frame, and find out why if they do not start.
 *
 * JupyterLab's own objects have no types here, so they are declared as `any`.
 */

const POLL_EVERY_MS = 200;
/** A window that is narrower than this many pixels has no room for JupyterLab's side bars. */
const PHONE_WIDTH = 640;
/** Pyodide starts even if a package could not be downloaded. This code then fails. It defines no names. */
const CHECK_PACKAGES = `exec("""
import importlib.metadata, raft_lab
for name in ("anywidget", "pandas", "plotly"):
    importlib.metadata.version(name)
""", {})`;

/** @param {() => any} poll */
async function waitFor(poll) {
  while (!poll()) await new Promise((resolve) => setTimeout(resolve, POLL_EVERY_MS));
  return poll();
}

/**
 * Load JupyterLab. The frame must never be hidden with `display: none`, or JupyterLab lays itself out at size zero.
 * @param {HTMLIFrameElement} frame
 * @returns {Promise<any>} its application, once it is ready
 */
export async function startJupyterLab(frame) {
  frame.src = "lab/index.html";
  const app = await waitFor(() => /** @type {any} */ (frame.contentWindow).jupyterapp);
  await app.restored;
  return app;
}

/**
 * Close JupyterLab's file browser and, on a phone, its side bars.
 * @param {any} shell
 */
export function makeRoom(shell) {
  shell.collapseLeft();
  if (innerWidth >= PHONE_WIDTH) return;
  for (const side of ["left", "right"]) {
    if (shell.isSideTabBarVisible(side)) shell.toggleSideTabBarVisibility(side);
  }
}

/**
 * Select a cell and scroll to it, so that Shift+Enter runs it. Do nothing if the reader's copy has no such cell.
 * @param {any} panel
 * @param {string} id
 */
export function goToCell({ content: notebook }, id) {
  const index = notebook.widgets.findIndex((/** @type {any} */ cell) => cell.model.id === id);
  if (index < 0) return;
  notebook.activeCellIndex = index;
  notebook.activate();
  // On a slow machine, the cells above are still being drawn. So follow the cell until the reader does something.
  const frame = notebook.node.ownerDocument.defaultView;
  const observer = new frame.ResizeObserver(() => {
    if (notebook.activeCell?.model.id !== id) observer.disconnect();
    else notebook.scrollToItem(notebook.activeCellIndex, "start").catch(() => {}); // other scrolling can cancel this
  });
  observer.observe(notebook.viewportNode);
  for (const event of ["wheel", "keydown", "pointerdown"]) {
    frame.addEventListener(event, () => observer.disconnect(), { once: true, capture: true });
  }
}

/**
 * Call a function if Python's start fails. JupyterLite only shows this by a rejected promise whose reason is a text.
 * @param {HTMLIFrameElement} frame
 * @param {() => void} listener
 */
export function onPythonFailed(frame, listener) {
  frame.contentWindow?.addEventListener("unhandledrejection", ({ reason }) => {
    const isRestart = String(reason).endsWith("was disposed");
    if (typeof reason === "string" && !isRestart) listener();
  });
}

/**
 * Wait until a notebook's Python has started, and return whether it has all that the lessons need.
 * @param {any} panel
 */
export async function isPythonComplete(panel) {
  const kernel = () => panel.sessionContext.session?.kernel;
  await waitFor(() => kernel()?.status === "idle");
  const reply = await kernel().requestExecute({ code: CHECK_PACKAGES, silent: true }).done;
  return reply.content.status === "ok";
}
