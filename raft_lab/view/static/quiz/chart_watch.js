/** Wait for the chart that answers a guess. It is the output of a later cell, so only the page knows when it is seen. */

import { make } from "../common/dom.js";

const LOOK_EVERY_MS = 250;
const CHARTS = ".js-plotly-plot:has(.main-svg)";
const NOTE_STYLE = "margin:0;padding:2px 12px 6px;font:14px/1.4 system-ui,sans-serif";

/**
 * Call a function once, when the first chart after a question is on the screen.
 * @param {Element} question
 * @param {(chart: Element) => void} onSeen
 * @returns {() => void} stops the waiting
 */
export function whenChartIsSeen(question, onSeen) {
  const timer = setInterval(() => {
    const chart = [...document.querySelectorAll(CHARTS)].find((one) => follows(one, question));
    if (!chart || !isOnScreen(chart)) return;
    clearInterval(timer);
    onSeen(chart);
  }, LOOK_EVERY_MS);
  return () => clearInterval(timer);
}

/**
 * Write a note below a chart. It goes away with the chart, so a changed experiment does not inherit it.
 * @param {Element} chart
 * @param {string} text
 */
export function addNote(chart, text) {
  const note = make("p", { class: "rl-chart-note", role: "status", style: NOTE_STYLE });
  /** @type {HTMLElement | null} */
  const drawing = chart.querySelector(".plot-container");
  if (drawing) drawing.style.height = "auto"; // plotly lets it fill the output, which would push the note out of sight
  chart.append(note);
  note.textContent = text;
}

/**
 * Is a chart further down than the question, in the same notebook or page?
 * @param {Element} chart
 * @param {Element} question
 */
function follows(chart, question) {
  const isLater = question.compareDocumentPosition(chart) & Node.DOCUMENT_POSITION_FOLLOWING;
  return question.isConnected && isLater && chart.closest(".jp-Notebook") === question.closest(".jp-Notebook");
}

/**
 * Can the reader see the middle of a chart? Its place alone does not say so: JupyterLab folds up distant cells.
 * @param {Element} chart
 */
function isOnScreen(chart) {
  const { left, top, width, height } = chart.getBoundingClientRect();
  return chart.contains(document.elementFromPoint(left + width / 2, top + height / 2));
}
