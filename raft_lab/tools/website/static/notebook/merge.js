/**
 * Bring a reader's copy of a lesson up to date without losing any of their work.
 *
 * A copy remembers a fingerprint of each cell as we handed it out. A cell that still has this fingerprint follows the
 * published lesson. Every other cell is the reader's work, and stays as it is.
 */

import { resultsOf } from "../still_outputs.js";

/** @typedef {{ id: string, source: string | string[], outputs?: unknown[] }} Cell */
/** @typedef {{ cells: Cell[], metadata: Record<string, any> }} Notebook */

/** The key in a notebook's metadata, and the version of what it holds. */
const HANDED_OUT = "raft_lab_handed_out";
const FORMAT = 1;
/** A record for the grader, in JSON; see course/exercises/record.py. */
const RECORD = /data-raft-lab-record-1=\\"[\w=-]+/g;

/** @param {Cell} cell */
function textOf(cell) {
  return [cell.source].flat().join("");
}

/**
 * Return a short hash (FNV-1a) of a cell's text. The browser's own hash functions need HTTPS.
 * @param {Cell} cell
 */
function fingerprint(cell) {
  let hash = 0x811c9dc5;
  for (const byte of new TextEncoder().encode(textOf(cell))) hash = Math.imul(hash ^ byte, 0x01000193);
  return (hash >>> 0).toString(16);
}

/**
 * Return the fingerprints that a copy remembers, by cell id, or null if it has none.
 * @param {Notebook} copy
 * @returns {Map<string, string> | null}
 */
function handedOut(copy) {
  const note = copy.metadata[HANDED_OUT];
  return note?.version === FORMAT ? new Map(Object.entries(note.cells)) : null;
}

/**
 * Return a new copy of a lesson, which remembers its cells.
 * @param {Notebook} lesson
 * @param {string[]} [answered] the ids of the cells that the reader has changed on the lesson's page
 * @returns {Notebook}
 */
export function freshCopy(lesson, answered = []) {
  const cells = Object.fromEntries(lesson.cells.map((cell) => [cell.id, fingerprint(cell)]));
  return { ...lesson, metadata: { ...lesson.metadata, [HANDED_OUT]: { version: FORMAT, cells, answered } } };
}

/**
 * Return how many cells the reader has changed or added, or null if the copy does not remember what it began with.
 * @param {Notebook} copy
 */
export function countOwnCells(copy) {
  const original = handedOut(copy);
  if (!original) return null;
  return copy.cells.filter((cell) => textOf(cell) && original.get(cell.id) !== fingerprint(cell)).length;
}

/**
 * Return the ids of the cells in which a copy does not have the text that a fresh copy has.
 * @param {Notebook} copy
 * @param {Notebook} fresh
 */
export function differingCells(copy, fresh) {
  const texts = new Map(copy.cells.map((cell) => [cell.id, textOf(cell)]));
  return fresh.cells.filter((cell) => texts.get(cell.id) !== textOf(cell)).map((cell) => cell.id);
}

/**
 * Return the reader's copy with the changes that a fresh copy has.
 * @param {Notebook} copy
 * @param {Notebook} fresh
 * @param {string[]} answered the ids of the cells that the reader has changed on the lesson's page
 * @returns {Notebook}
 */
export function updated(copy, fresh, answered) {
  const metadata = { ...copy.metadata, [HANDED_OUT]: fresh.metadata[HANDED_OUT] };
  const original = handedOut(copy);
  if (!original) { // corrections and the reader's work cannot be told apart
    return differingCells(copy, fresh).length === 0 ? { ...copy, metadata } : copy;
  }
  const current = new Map(fresh.cells.map((cell) => [cell.id, cell]));
  const kept = copy.cells.flatMap((cell) => {
    if (original.get(cell.id) !== fingerprint(cell)) return [cell];
    const wasResetOnThePage = copy.metadata[HANDED_OUT].answered?.includes(cell.id) && !answered.includes(cell.id);
    if (wasResetOnThePage) return [cell]; // this may be the only copy of the answer
    const replacement = current.get(cell.id);
    if (replacement) return [updatedCell(cell, replacement, answered.includes(cell.id))];
    return recordsOf(cell.outputs).length > 0 ? [cell] : []; // a solved puzzle keeps its points
  });
  const cells = hasNewOrder(fresh, original) ? inOrderOf(fresh, kept) : kept;
  let place = 0;
  for (const cell of fresh.cells) {
    const index = cells.findIndex(({ id }) => id === cell.id);
    if (index >= 0) place = index + 1;
    else if (!original.has(cell.id)) cells.splice(place++, 0, cell); // otherwise, the reader has deleted it
  }
  return { ...copy, cells, metadata };
}

/**
 * Has the author moved cells since a copy was handed out? If not, the order in the copy is the reader's choice.
 * @param {Notebook} fresh
 * @param {Map<string, string>} original what that copy remembers
 */
function hasNewOrder(fresh, original) {
  const now = [...handedOut(fresh)?.keys() ?? []].filter((id) => original.has(id));
  const before = [...original.keys()].filter((id) => now.includes(id));
  return now.some((id, place) => id !== before[place]);
}

/**
 * Return cells in the lesson's order. A cell that the lesson does not have moves with the cell above it.
 * @param {Notebook} fresh
 * @param {Cell[]} cells
 */
function inOrderOf(fresh, cells) {
  const places = new Map(fresh.cells.map(({ id }, place) => [id, place]));
  let place = -1;
  const placed = cells.map((cell) => {
    place = places.get(cell.id) ?? place;
    return { cell, place };
  });
  return placed.sort((one, other) => one.place - other.place).map(({ cell }) => cell);
}

/**
 * Update a cell whose text the reader has not changed. Its outputs are work, too: they can record a solved puzzle.
 * @param {Cell} cell
 * @param {Cell} replacement
 * @param {boolean} isAnswered whether the replacement has the reader's answer, which older outputs do not judge
 * @returns {Cell}
 */
function updatedCell(cell, replacement, isAnswered) {
  const hasOutputs = resultsOf(cell).length > 0;
  const isSame = textOf(cell) === textOf(replacement);
  if (isSame && !replacement.outputs?.length) return cell;
  if (!hasOutputs || !replacement.outputs || (isAnswered && !isSame)) return replacement;
  const known = recordsOf(cell.outputs);
  const fromThePage = replacement.outputs.filter((output) => recordsOf([output]).some((one) => !known.includes(one)));
  return { ...(isSame ? cell : replacement), outputs: [...cell.outputs ?? [], ...fromThePage] };
}

/**
 * Return the records of answers in some outputs, as text.
 * @param {unknown[]} [outputs]
 * @returns {string[]}
 */
function recordsOf(outputs = []) {
  return JSON.stringify(outputs).match(RECORD) ?? [];
}
