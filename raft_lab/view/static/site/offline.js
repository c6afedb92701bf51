/** Decide when a page keeps the site for use without a network: never while the reader waits for something else. */

import { keepOffline, startServiceWorker } from "./keeping.js";

/** How long the page must have loaded nothing before the download begins. */
const QUIET_MS = 3000;

let isPythonLoading = false;
let hasPythonStarted = false;
let timer = 0;
/** @type {Set<"pages" | "python">} */
const requested = new Set();

function keepWhatIsDue() {
  const lacksPictures = document.querySelector("[data-recorded]") && !("drawn" in document.documentElement.dataset);
  if (isPythonLoading || lacksPictures || document.readyState !== "complete") return waitForQuiet();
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

document.addEventListener("python", (event) => {
  const state = /** @type {CustomEvent<string>} */ (event).detail;
  isPythonLoading = state === "loading";
  hasPythonStarted ||= state === "ready";
  if (isPythonLoading) startServiceWorker(); // so that it can store Python's files as they arrive
  waitForQuiet();
});
new PerformanceObserver(waitForQuiet).observe({ type: "resource" });
addEventListener("load", waitForQuiet);
addEventListener("online", () => {
  requested.clear();
  waitForQuiet();
});
