/** Put the reader's work into a lesson's notebook, where `raft-lab grade` finds it. */

import { readItem, readItems } from "./store.js";

const EARLIER_VERSION = "An earlier version of this answer earned points. This output records it for the grader.";

/**
 * Return a lesson's notebook with the reader's code, its results, and the records of all answers that earned points.
 * @param {string} lesson such as "01-leader-election"
 * @returns {Promise<any>} the content of its file
 * @throws if the lesson cannot be fetched
 */
export async function notebookWithWork(lesson) {
  const response = await fetch(`files/${lesson}.ipynb`);
  if (!response.ok) throw new Error(`The server answered with status ${response.status}.`);
  const notebook = await response.json();
  const cells = notebook.cells.filter((/** @type {any} */ cell) => cell.cell_type === "code");
  for (const cell of cells) addCodeAndResult(lesson, cell);
  for (const answer of readItems("earned", `${lesson} `).values()) {
    // If the author has removed the cell since, any other one will do.
    addRecord(answer, cells.find((/** @type {any} */ cell) => cell.id === answer.cell) ?? cells.at(-1));
  }
  return notebook;
}

/**
 * @param {string} lesson
 * @param {any} cell
 */
function addCodeAndResult(lesson, cell) {
  const name = `${lesson} ${cell.id}`;
  const original = sourceOf(cell);
  const draft = readItem("draft", name);
  if (draft) cell.source = draft.source.split(/^/m);
  const result = readItem("result", name);
  const isOfThisCode = result?.source === sourceOf(cell) && result.original === original;
  if (isOfThisCode && !result.hasWidgets) cell.outputs = result.outputs; // the text would speak of a missing lab
}

/**
 * @param {import("./store.js").Earned} answer
 * @param {any} cell
 */
function addRecord({ record, source }, cell) {
  const isThere = cell.outputs.some((/** @type {any} */ output) => output.data?.["text/html"]?.includes(record));
  if (isThere) return;
  const note = source === sourceOf(cell) ? "" : EARLIER_VERSION;
  const data = { "text/html": note + record, "text/plain": note };
  cell.outputs.push({ output_type: "display_data", data, metadata: {} });
}

/**
 * @param {{source: string | string[]}} cell
 * @returns {string}
 */
function sourceOf({ source }) {
  return [source].flat().join("");
}
