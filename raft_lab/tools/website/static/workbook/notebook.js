/** Put the reader's work into a lesson's notebook, where `raft-lab grade` finds it. */

import { resultsOf } from "../still_outputs.js";
import { readItem, readItems } from "./store.js";

const EARLIER_VERSION = "An earlier version of this answer earned points. This output records it for the grader.";
const EARLIER_CODE = "## Your code from an earlier version of this lesson";
/** The ids of the two cells of a written question; see content/written.py. */
const WRITTEN_QUESTION = /^question-.+-in-words$/;
const WRITTEN_ANSWER = /^answer-.+-in-words$/;

/**
 * Return a lesson's notebook with the reader's code and written answers, the results, and the records of all points.
 * @param {string} lesson such as "01-leader-election"
 * @returns {Promise<any>} the content of its file
 * @throws if the lesson cannot be fetched
 */
export async function notebookWithWork(lesson) {
  const notebook = await fetchLesson(lesson);
  const cells = new Map([...cellsById(notebook)].filter(([, cell]) => cell.cell_type === "code"));
  const drafts = [...readItems("draft", `${lesson} `)];
  const removed = drafts.filter(([id]) => !cells.has(id) && !WRITTEN_ANSWER.test(id));
  if (removed.length > 0) append(notebook, "your-earlier-code", { cell_type: "markdown", source: EARLIER_CODE });
  for (const [id, { original }] of removed) {
    cells.set(id, append(notebook, id, { cell_type: "code", source: original, execution_count: null, outputs: [] }));
  }
  for (const [id, { source }] of drafts.filter(([id]) => WRITTEN_ANSWER.test(id))) {
    const cell = notebook.cells.find((/** @type {any} */ cell) => cell.id === id);
    // If the author has removed the question since, the answer gets a new cell.
    (cell ?? append(notebook, id, { cell_type: "markdown" })).source = source.split(/^/m);
  }
  for (const [id, cell] of cells) addCodeAndResult(`${lesson} ${id}`, cell);
  for (const answer of readItems("earned", `${lesson} `).values()) {
    // If the author has removed the cell since, any other one will do.
    addRecord(answer, cells.get(answer.cell) ?? [...cells.values()].at(-1));
  }
  return notebook;
}

/**
 * Return a lesson's notebook as the site has it.
 * @param {string} lesson
 * @returns {Promise<any>}
 */
export async function fetchLesson(lesson) {
  const response = await fetch(`files/${lesson}.ipynb`);
  if (!response.ok) throw new Error(`The server answered with status ${response.status}.`);
  return response.json();
}

/**
 * Return a notebook's cells by their ids. A cell without one is named as in tools/website/recording.py.
 * @param {{cells: any[]}} notebook
 * @returns {Map<string, any>}
 */
export function cellsById({ cells }) {
  return new Map(cells.map((cell, number) => [String(cell.id ?? `cell-${number}`), cell]));
}

/**
 * Add a cell at the end, and return it. It keeps its id if it can, so that a saved full notebook does not get it twice.
 * Any written questions stay below it, because the grader takes all that follows them for an answer.
 * @param {{cells: {id?: string}[], nbformat_minor: number}} notebook
 * @param {string} id
 * @param {object} content
 */
function append({ cells, nbformat_minor }, id, content) {
  const freeId = cells.some((cell) => cell.id === id) ? `${id}-yours` : id;
  const allowsIds = nbformat_minor >= 5;
  const cell = { ...content, id: allowsIds ? freeId : undefined, metadata: {} };
  const question = cells.findIndex(({ id = "" }) => WRITTEN_QUESTION.test(id));
  cells.splice(question < 0 ? cells.length : question, 0, cell);
  return cell;
}

/**
 * @param {string} name "LESSON CELL"
 * @param {any} cell
 */
function addCodeAndResult(name, cell) {
  const original = sourceOf(cell);
  const draft = readItem("draft", name);
  if (draft) cell.source = draft.source.split(/^/m);
  if (sourceOf(cell) !== original) cell.outputs = []; // its still picture shows what our code does
  const result = readItem("result", name);
  const isOfThisCode = result?.source === sourceOf(cell) && result.original === original;
  if (isOfThisCode && result.isComplete) cell.outputs = result.outputs; // or else it would speak of a missing lab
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
  cell.outputs = [...resultsOf(cell), {
    output_type: "display_data",
    data,
    metadata: note ? { raft_lab_source: source } : {},
  }];
}

/**
 * If an output records an earlier version of its cell, return that code, or "" if the file does not have it.
 * @param {any} output
 */
export function earlierSourceIn({ data, metadata }) {
  const isEarlier = sourceOf({ source: data["text/plain"] }) === EARLIER_VERSION;
  return isEarlier ? sourceOf({ source: metadata?.raft_lab_source }) : undefined;
}

/**
 * @param {{source: string | string[]}} cell
 * @returns {string}
 */
export function sourceOf({ source }) {
  return [source].flat().join("");
}
