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
 * @returns {Promise<{added: Record<string, number>, conflicts: Conflict[], otherLessons: string[], lacksTicks: boolean}>}
 *   `added` says how many things of each kind were new. `otherLessons` has the numbers of those with conflicts.
 */
export async function loadWork(file, lesson, places) {
  const notebook = await notebookIn(file);
  const published = await fetchLesson(lesson);
  const { earned, guesses, files, lacksTicks, work } = progressIn(notebook);
  const isThisLesson = isSameLesson(notebook, published);
  if (!isThisLesson && !work) {
    const title = titleOf(notebook).slice(0, 80);
    throw new Refusal(
      `it belongs to ${title ? `“${title}”` : "another notebook"}, and not to this lesson`,
    );
  }
  // The file's own cells may have gone on in JupyterLab, so they come before what its last cell says about them.
  const ofThisLesson = (/** @type {string} */ name) => name.startsWith(`${lesson} `);
  const drafts = isThisLesson
    ? draftsIn(notebook, published, places)
    : places.flatMap((place) =>
      work?.drafts.flatMap(([name, other]) => name === `${lesson} ${place.id}` ? [{ place, other }] : []) ?? []
    );
  /** @type {[string, Draft][]} */
  const allDrafts = [
    ...drafts.map((
      { place, other },
    ) => /** @type {[string, Draft]} */ ([`${lesson} ${place.id}`, other])),
    ...work?.drafts.filter(([name]) => !ofThisLesson(name)) ?? [],
  ];
  const newDrafts = allDrafts.filter(([name]) => !readItem("draft", name));
  for (const [name, draft] of newDrafts) writeItem("draft", name, draft);
  let points = 0;
  const ofItsCells = isThisLesson ? earned.map((answer) => ({ ...answer, task: `${lesson} ${answer.task}` })) : [];
  for (const { task, ...answer } of [...ofItsCells, ...work?.earned ?? []]) {
    const best = readItem("earned", task);
    if (best && worthOf(best) >= worthOf(answer)) continue;
    writeItem("earned", task, answer);
    points += 1;
  }
  const allGuesses = work?.guesses ??
    guesses.map((
      [name, chosen],
    ) => /** @type {const} */ ([`${lesson} ${name}`, chosen]));
  const newGuesses = allGuesses.filter(([name]) => !readItem("guess", name));
  for (const [name, chosen] of newGuesses) writeItem("guess", name, { chosen });
  const present = new Set(Object.keys(savedFiles()).map(todaysPath));
  const newFiles = files.filter(([path]) => !present.has(todaysPath(path)));
  saveFiles(Object.fromEntries(newFiles));
  const ticks = new Set(
    newFiles.flatMap(([path]) => readItem("file", path) ? todaysPath(path) : []),
  ).size;
  askToKeepWork();

  const conflicts = drafts.filter(({ place, other }) =>
    readItem("draft", `${lesson} ${place.id}`)?.source !== other.source
  );
  const differing = allDrafts.filter(([name, { source }]) =>
    !ofThisLesson(name) && readItem("draft", name)?.source !== source
  );
  const otherLessons = [
    ...new Set(differing.map(([name]) => name.slice(0, 2))),
  ];
  const added = {
    answers: newDrafts.length,
    points,
    guesses: newGuesses.length,
    ticks,
  };
  return { added, conflicts, otherLessons, lacksTicks };
}

/** @param {File} file */
async function notebookIn(file) {
  if (file.size > MAX_FILE_MB * 1e6) {
    throw new Refusal(
      `it has ${Math.ceil(file.size / 1e6)} MB, and a lesson may have at most ${MAX_FILE_MB} MB`,
    );
  }
  const text = await file.text().catch(() => {
    throw new Refusal("the browser cannot read it");
  });
  try {
    const notebook = JSON.parse(text);
    if (
      notebook.cells.every((/** @type {any} */ cell) => typeof sourceOf(cell) === "string")
    ) return notebook;
  } catch {
    if (!text.trim()) throw new Refusal("it is empty");
    if (/^\s*\{\s*"cells"/.test(text)) {
      throw new Refusal("it is damaged, or its end is missing");
    }
  }
  throw new Refusal(
    "it is not a Jupyter notebook. Choose the file that “Download my work” gave you",
  );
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
  if (titleOf(published) && titleOf(notebook) === titleOf(published)) {
    return true;
  }
  const ids = new Set(notebook.cells.map((/** @type {any} */ cell) => cell.id));
  const shared = published.cells.filter((/** @type {any} */ { id }) => id && ids.has(id));
  return shared.length >
    Math.min(notebook.cells.length, published.cells.length) / 2;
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
      throw new Refusal(
        `“${place.label}” has more than ${MAX_CELL_CHARS.toLocaleString("en")} characters in it`,
      );
    }
    const isUntouched = [
      place.source,
      sourceOf(originals.get(place.id) ?? place),
    ].includes(source);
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
        recordsIn([output]).map((found) => ({
          ...found,
          cell: id,
          source: earlierSourceIn(output) ?? sourceOf(cell),
        }))
      )
    );
    /** @type {any[]} */
    const notes = [...notebook.cells, notebook].map((/** @type {any} */ part) => part.metadata ?? {});
    /** @type {(key: string) => [string, any][]} */
    const entries = (key) => notes.flatMap((note) => Object.entries(note[key] ?? {}));
    const isText = (/** @type {unknown} */ text) => typeof text === "string" && text.length <= 2 * MAX_CELL_CHARS;
    const files = entries("raft_lab_files").filter(([, text]) => isText(text));
    return {
      earned: earned.filter(({ share }) => share > 0 && share <= 1),
      guesses: entries("raft_lab_guesses").filter(([, chosen]) => Array.isArray(chosen) && chosen.every(isText)),
      files,
      work: workIn(
        notes.find((note) => note.raft_lab_work)?.raft_lab_work,
        isText,
      ),
      lacksTicks: files.length === 0 &&
        (earned.length > 0 ||
          notes.some((note) => note.raft_lab_ticks?.length)),
    };
  } catch {
    throw new Refusal("its record of your points is damaged");
  }
}

/**
 * Return the items of all lessons, by names such as "LESSON CELL". A download from before version 2.2 has none.
 * @param {any} work
 * @param {(text: unknown) => boolean} isText
 */
function workIn(work, isText) {
  if (!work) return undefined;
  /** @type {(kind: string) => [string, any][]} */
  const items = (kind) => Object.entries(work[kind] ?? {});
  return {
    drafts: items("draft").filter(([, { source, original }]) => isText(source) && isText(original))
      .map((
        [name, { source, original }],
      ) => /** @type {[string, Draft]} */ ([name, { source, original }])),
    // Only the record itself is taken from the HTML.
    earned: items("earned").filter(([, { cell, source }]) => isText(cell) && isText(source))
      .flatMap(([name, { cell, source, record }]) =>
        recordsIn([{ data: { "text/html": record } }]).map((found) => ({
          ...found,
          task: name,
          cell,
          source,
        }))
      ).filter(({ share }) => share > 0 && share <= 1),
    guesses: items("guess").filter(([, { chosen }]) => Array.isArray(chosen) && chosen.every(isText))
      .map((
        [name, { chosen }],
      ) => /** @type {[string, string[]]} */ ([name, chosen])),
  };
}
