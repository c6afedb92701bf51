/**
 * Take the reader's work out of a downloaded notebook, so that they can go on in another browser.
 *
 * Loading only adds to what this browser has. No output of the file is ever shown, since it could be any HTML.
 */

import { cellsById, earlierSourceIn, fetchLesson, sourceOf } from "./notebook.js";
import { recordsIn, worthOf } from "./records.js";
import { askToKeepWork, readItem, savedFiles, saveFiles, todaysPath, writeItem } from "./store.js";

/** A lesson that was saved with all its labs has a few megabytes. */
const MAX_FILE_MB = 30;
/** As in course/exercises/record.py. The browser has room for only a few million characters. */
const MAX_CELL_CHARS = 100_000;

/** @typedef {import("./store.js").Draft} Draft */
/**
 * An editor, or a field for a written answer. `source` is what it has at first.
 * @typedef {{id: string, label: string, source: string}} Place
 */
/**
 * A place for which the file and this browser have different answers. `other` is the one that is not in use.
 * @typedef {{place: Place, other: Draft, isSwapped?: boolean}} Conflict
 */

/** Why a file is not loaded, in words for the reader. */
export class Refusal extends Error {}

/**
 * Add a file's work to this browser's. If the file is refused, nothing changes.
 * @param {File} file
 * @param {string} lesson such as "01-leader-election"
 * @param {Place[]} places
 * @returns {Promise<{added: Record<string, number>, conflicts: Conflict[], lacksTicks: boolean}>} `added` says how
 *   many things of each kind were new
 */
export async function loadWork(file, lesson, places) {
  const notebook = await notebookIn(file);
  const published = await fetchLesson(lesson);
  if (!isSameLesson(notebook, published)) {
    const title = titleOf(notebook).slice(0, 80);
    throw new Refusal(`it belongs to ${title ? `“${title}”` : "another notebook"}, and not to this lesson`);
  }
  const drafts = draftsIn(notebook, published, places);
  const { earned, guesses, files, lacksTicks } = progressIn(notebook);

  const newDrafts = drafts.filter(({ place }) => !readItem("draft", `${lesson} ${place.id}`));
  for (const { place, other } of newDrafts) writeItem("draft", `${lesson} ${place.id}`, other);
  let points = 0;
  for (const { task, ...answer } of earned) {
    const best = readItem("earned", `${lesson} ${task}`);
    if (best && worthOf(best) >= worthOf(answer)) continue;
    writeItem("earned", `${lesson} ${task}`, answer);
    points += 1;
  }
  const newGuesses = guesses.filter(([name]) => !readItem("guess", `${lesson} ${name}`));
  for (const [name, chosen] of newGuesses) writeItem("guess", `${lesson} ${name}`, { chosen });
  const present = new Set(Object.keys(savedFiles()).map(todaysPath));
  const newFiles = files.filter(([path]) => !present.has(todaysPath(path)));
  saveFiles(Object.fromEntries(newFiles));
  const ticks = new Set(newFiles.flatMap(([path]) => readItem("file", path) ? todaysPath(path) : [])).size;
  askToKeepWork();

  const conflicts = drafts.filter(({ place, other }) =>
    readItem("draft", `${lesson} ${place.id}`)?.source !== other.source
  );
  return { added: { answers: newDrafts.length, points, guesses: newGuesses.length, ticks }, conflicts, lacksTicks };
}

/** @param {File} file */
async function notebookIn(file) {
  if (file.size > MAX_FILE_MB * 1e6) {
    throw new Refusal(`it has ${Math.ceil(file.size / 1e6)} MB, and a lesson may have at most ${MAX_FILE_MB} MB`);
  }
  const text = await file.text().catch(() => {
    throw new Refusal("the browser cannot read it");
  });
  try {
    const notebook = JSON.parse(text);
    if (notebook.cells.every((/** @type {any} */ cell) => typeof sourceOf(cell) === "string")) return notebook;
  } catch {
    if (!text.trim()) throw new Refusal("it is empty");
    if (/^\s*\{\s*"cells"/.test(text)) throw new Refusal("it is damaged, or its end is missing");
  }
  throw new Refusal("it is not a Jupyter notebook. Choose the file that “Download my work” gave you");
}

/** @param {any} notebook */
function titleOf({ cells }) {
  const texts = cells.filter((/** @type {any} */ cell) => cell.cell_type === "markdown").map(sourceOf);
  return /^# (.+)/m.exec(texts.join("\n"))?.[1] ?? "";
}

/**
 * A file may be renamed, or be of another edition. So compare the titles, and else the ids of the cells.
 * @param {any} notebook
 * @param {any} published
 */
function isSameLesson(notebook, published) {
  if (titleOf(published) && titleOf(notebook) === titleOf(published)) return true;
  const ids = new Set(notebook.cells.map((/** @type {any} */ cell) => cell.id));
  const shared = published.cells.filter((/** @type {any} */ { id }) => id && ids.has(id));
  return shared.length > Math.min(notebook.cells.length, published.cells.length) / 2;
}

/**
 * Return what the reader has written. It is taken from the cells, because they may have gone on in JupyterLab.
 * @param {any} notebook
 * @param {any} published
 * @param {Place[]} places
 */
function draftsIn(notebook, published, places) {
  const [cells, originals] = [cellsById(notebook), cellsById(published)];
  return places.filter(({ id }) => cells.has(id)).flatMap((place) => {
    const source = sourceOf(cells.get(place.id));
    if (source.length > MAX_CELL_CHARS) {
      throw new Refusal(`“${place.label}” has more than ${MAX_CELL_CHARS.toLocaleString("en")} characters in it`);
    }
    const isUntouched = [place.source, sourceOf(originals.get(place.id) ?? place)].includes(source);
    return isUntouched ? [] : [{ place, other: { source, original: place.source } }];
  });
}

/**
 * Return the records in a notebook's outputs, and what progress.js has put into its metadata.
 * @param {any} notebook
 */
function progressIn(notebook) {
  try {
    const earned = [...cellsById(notebook)].flatMap(([id, cell]) =>
      (cell.outputs ?? []).flatMap((/** @type {any} */ output) =>
        recordsIn([output]).map((found) => ({ ...found, cell: id, source: earlierSourceIn(output) ?? sourceOf(cell) }))
      )
    );
    /** @type {any[]} */
    const notes = notebook.cells.map((/** @type {any} */ cell) => cell.metadata ?? {});
    /** @type {(key: string) => [string, any][]} */
    const entries = (key) => notes.flatMap((note) => Object.entries(note[key] ?? {}));
    const isText = (/** @type {unknown} */ text) => typeof text === "string" && text.length <= 2 * MAX_CELL_CHARS;
    const files = entries("raft_lab_files").filter(([, text]) => isText(text));
    return {
      earned: earned.filter(({ share }) => share > 0 && share <= 1),
      guesses: entries("raft_lab_guesses").filter(([, chosen]) => Array.isArray(chosen) && chosen.every(isText)),
      files,
      lacksTicks: files.length === 0 && (earned.length > 0 || notes.some((note) => note.raft_lab_ticks?.length)),
    };
  } catch {
    throw new Refusal("its record of your points is damaged");
  }
}
