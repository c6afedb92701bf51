/** Decide when a page keeps the site for use without a network: never while the reader waits for something else. */

import { keepOffline, startServiceWorker } from "./keeping.js";

/** How long the page must have loaded nothing before the download begins. */
const QUIET_MS = 3000;
/** Parts of a page that show that the reader waits: for a picture, or for Python's answer. */
const READER_WAITS = [
  "html:not([data-drawn]) [data-recorded]",
  ".game-place:empty, .game-place > div:empty",
  ".run-place[data-state=opening]",
  ".output.widget:empty",
  ".outputs[data-run=running]",
  ".python-status[data-kind=waiting]",
].join();

let isPythonLoading = false;
let hasPythonStarted = false;
let timer = 0;
/** @type {Set<"pages" | "python">} */
const requested = new Set();

function keepWhatIsDue() {
  if (isPythonLoading || document.readyState !== "complete" || document.querySelector(READER_WAITS)) {
    return waitForQuiet();
  }
  const savesData = /** @type {any} */ (navigator).connection?.saveData;
  if (savesData && !hasPythonStarted) return void startServiceWorker();
  request("pages");
  if (hasPythonStarted) request("python");
}

/** @param {"pages" | "python"} group */
function request(group) {
  if (!requested.has(group)) keepOffline(group);
  requested.add(group);
}

function waitForQuiet() {
  clearTimeout(timer);
  timer = setTimeout(keepWhatIsDue, QUIET_MS);
}

/** The footer's button keeps Python for a reader who has not yet used it. */
document.querySelector(".works-offline button")?.addEventListener("click", async ({ currentTarget }) => {
  const button = /** @type {HTMLElement} */ (currentTarget);
  button.textContent = "Storing Python…";
  if (!(await keepOffline("python"))) button.textContent = "Python could not be stored. Try again";
});
document.addEventListener("python", (event) => {
  const state = /** @type {CustomEvent<string>} */ (event).detail;
  isPythonLoading = state === "loading";
  hasPythonStarted ||= state === "ready";
  waitForQuiet();
});
new PerformanceObserver(waitForQuiet).observe({ type: "resource" });
addEventListener("load", waitForQuiet);
addEventListener("online", () => {
  requested.clear();
  waitForQuiet();
});
