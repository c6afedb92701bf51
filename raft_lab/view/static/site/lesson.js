/**
 * A lesson as a page: it shows recorded widgets, and starts JupyterLite for this lesson when the reader asks for it.
 *
 * JupyterLab's own objects have no types here, so they are declared as `any`.
 */

const POLL_EVERY_MS = 200;
/** A window that is narrower than this many pixels has no room for JupyterLab's side bars. */
const PHONE_WIDTH = 640;
const LESSON_FILE = /^\d\d-[\w-]+\.ipynb$/;
/** The tag of a cell that opens the game. It needs Python for every move, but none of the cells above it. */
const GAME_TAG = "game";

const [page] = findAll("main");
const [statusLine] = findAll("#state");
const [backButton] = findAll("#read");

/**
 * The frame in which JupyterLab runs, once the reader has started it.
 * @type {HTMLIFrameElement | undefined}
 */
let jupyterFrame;
let startedAtMs = 0;
/**
 * This lesson's notebook in JupyterLab.
 * @type {any}
 */
let notebookPanel;
/** The index of the last cell that we have run. */
let lastRunIndex = -1;

/** @param {string} selector */
function findAll(selector) {
  return /** @type {HTMLElement[]} */ ([...document.querySelectorAll(selector)]);
}

/**
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {Partial<HTMLElementTagNameMap[Tag]>} properties
 */
function appendToBody(tag, properties) {
  const element = Object.assign(document.createElement(tag), properties);
  document.body.append(element);
  return element;
}

// The page

/**
 * Show a widget as it was recorded.
 * @param {HTMLElement} el
 * @param {number} index
 */
async function showWidget(el, index) {
  const state = JSON.parse(el.dataset.widget ?? "");
  state.options = { ...state.options, recording: true };
  const needsStyleSheet = state._css && !document.querySelector(`[href="${state._css}"]`);
  if (needsStyleSheet) appendToBody("link", { rel: "stylesheet", href: state._css });
  const { default: widget } = await import(state._esm);
  el.replaceChildren();
  await widget.render({ model: modelWithoutKernel(state), el });
  // Screen readers list the regions of a page, so each needs a name of its own.
  for (const region of el.querySelectorAll("[role=region], section[aria-label]")) region.ariaLabel += ` ${index + 1}`;
}

/**
 * Return as much of anywidget's model as a recorded widget needs.
 * @param {Record<string, unknown>} state
 */
function modelWithoutKernel(state) {
  const events = new EventTarget();
  return {
    comm_live: false,
    /** @param {string} name */
    get: (name) => state[name],
    /**
     * @param {string} name
     * @param {unknown} value
     */
    set(name, value) {
      state[name] = value;
      events.dispatchEvent(new Event(`change:${name}`));
    },
    on: events.addEventListener.bind(events),
    off: events.removeEventListener.bind(events),
    save_changes() {},
    send() {
      throw new Error("There is no kernel.");
    },
  };
}

/**
 * Draw a chart when it comes into view, because its library is large.
 * @param {HTMLElement} el
 */
function showChart(el) {
  const plot = () => /** @type {any} */ (globalThis).Plotly.newPlot(el, JSON.parse(el.dataset.chart ?? ""));
  const observer = new IntersectionObserver(([{ isIntersecting }]) => {
    if (!isIntersecting) return;
    observer.disconnect();
    appendToBody("script", { src: "plotly.min.js", onload: plot });
  });
  observer.observe(el);
}

// The notebook

/**
 * Open the notebook at a cell, and run it after those above it that have not run yet, unless it opens the game.
 * @param {string | undefined} cellId
 */
async function runUpTo(cellId) {
  const app = await startJupyterLab();
  notebookPanel = await app.commands.execute("docmanager:open", { path: page.dataset.notebook });
  const { content: notebook, context, sessionContext } = notebookPanel;
  await notebookPanel.revealed;
  makeRoom(app.shell);
  app.shell.currentChanged.connect(redirectOtherLessons);

  const index = Math.max(0, notebook.widgets.findIndex((/** @type {any} */ cell) => cell.model.id === cellId));
  notebook.activeCellIndex = index;
  await notebook.scrollToItem(index, "start");
  await waitFor(() => sessionContext.session?.kernel?.status === "idle");

  if (notebook.widgets[index].model.getMetadata("tags")?.includes(GAME_TAG)) {
    statusLine.textContent = "Python is opening the game.";
    notebook.activeCellIndex = index;
    await app.commands.execute("notebook:run-cell");
  } else {
    statusLine.textContent = "Python is running the cells up to this one.";
    await runCells(app, notebook, index);
  }
  await Promise.all([notebook.scrollToItem(index, "start"), context.save()]);
  statusLine.textContent = "Run a cell with ▶ or Shift+Enter. Your work stays in this browser.";
}

/**
 * Start Python when the reader tries to play a recorded game.
 * @param {HTMLElement} el
 */
function startPythonOnClick(el) {
  el.addEventListener("click", (event) => {
    event.stopPropagation();
    runUpTo(el.dataset.game);
  }, { capture: true });
}

/**
 * Cover the page with JupyterLab, which is loaded at the first call.
 * @returns {Promise<any>} its application, once it is ready
 */
async function startJupyterLab() {
  if (!jupyterFrame) {
    jupyterFrame = appendToBody("iframe", { title: "The lesson in JupyterLab", src: "lab/index.html" });
    startedAtMs = Date.now();
  }
  history.pushState(null, ""); // so that the browser's Back button returns to the page
  setNotebookVisible(true);
  statusLine.textContent = "Python is loading. This takes about half a minute, and longer on a phone.";
  const app = await waitFor(() => /** @type {any} */ (jupyterFrame?.contentWindow).jupyterapp);
  await app.restored;
  return app;
}

/**
 * Wait until a function returns something, and show meanwhile how long the start has taken.
 * @param {() => any} poll
 */
async function waitFor(poll) {
  while (!poll()) {
    const seconds = Math.round((Date.now() - startedAtMs) / 1000);
    statusLine.dataset.seconds = String(seconds); // not in the text, since screen readers need not hear each second
    await new Promise((resolve) => setTimeout(resolve, POLL_EVERY_MS));
  }
  delete statusLine.dataset.seconds;
  return poll();
}

/**
 * Close JupyterLab's file browser and, on a phone, its side bars.
 * @param {any} shell
 */
function makeRoom(shell) {
  shell.collapseLeft();
  if (innerWidth >= PHONE_WIDTH) return;
  for (const side of ["left", "right"]) {
    if (shell.isSideTabBarVisible(side)) shell.toggleSideTabBarVisibility(side);
  }
}

/**
 * Run a cell, and before it the code cells above it that have not run yet.
 * @param {any} app
 * @param {any} notebook
 * @param {number} targetIndex
 */
async function runCells(app, notebook, targetIndex) {
  for (const [index, cell] of notebook.widgets.slice(0, targetIndex + 1).entries()) {
    const needsRunning = index > lastRunIndex || index === targetIndex;
    if (cell.model.type !== "code" || !needsRunning) continue;
    notebook.activeCellIndex = index;
    await app.commands.execute("notebook:run-cell");
  }
  lastRunIndex = Math.max(lastRunIndex, targetIndex);
}

/**
 * When a link opens another lesson, go to that lesson's page instead, so that no second Python starts.
 * @param {any} shell
 */
async function redirectOtherLessons({ currentWidget }) {
  const path = currentWidget?.context?.path;
  if (!LESSON_FILE.test(path) || path === page.dataset.notebook) return;
  currentWidget.sessionContext.kernelPreference = { shouldStart: false };
  await notebookPanel.context.save();
  location.href = path.replace(/ipynb$/, "html");
}

/**
 * Cover the page with the notebook, or show the page again. Python keeps running.
 * @param {boolean} isVisible
 */
function setNotebookVisible(isVisible) {
  if (!jupyterFrame) return;
  page.inert = isVisible;
  for (const element of [jupyterFrame, backButton, statusLine]) element.hidden = !isVisible;
}

findAll("[data-widget]").forEach(showWidget);
findAll("[data-chart]").forEach(showChart);
for (const button of findAll("[data-cell]")) button.onclick = () => runUpTo(button.dataset.cell);
findAll("[data-game]").forEach(startPythonOnClick);
backButton.onclick = () => history.back();
addEventListener("popstate", () => setNotebookVisible(false));
