/** A lesson as a page. Its pictures are drawn from recordings, and come alive when the reader turns to them. */

import { fetchRecorded, Outputs } from "./outputs.js";
import { Python } from "./python.js";

const python = new Python("cells");

/**
 * Draw the recorded outputs one after the other, those nearest to the reader first.
 * @param {HTMLElement[]} elements
 */
async function showRecordings(elements) {
  const distance = (/** @type {HTMLElement} */ element) => Math.abs(element.getBoundingClientRect().top);
  const waiting = new Set(elements);
  while (waiting.size > 0) {
    const [nearest] = [...waiting].sort((one, other) => distance(one) - distance(other));
    waiting.delete(nearest);
    const { recorded = "", source = "" } = nearest.dataset;
    await new Outputs(nearest, python).showRecorded(await fetchRecorded(recorded), source);
    await new Promise((resolve) => setTimeout(resolve)); // lets the browser paint
  }
  document.documentElement.dataset.drawn = "";
}

showRecordings([.../** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll("[data-recorded]"))]);
