/** Put the reader's progress in all lessons into a download, so that one file brings it back. */

import { readItems, savedFiles } from "./store.js";

const INTRODUCTION = `## Your progress on the site

This cell keeps your ticks and answers in all lessons, and how far you are in each practice. Run the cell of a practice to go on with it.`;
/** The items that a download keeps of every lesson. Python makes the results again. */
const KINDS = /** @type {const} */ (["draft", "earned", "guess"]);
const TICK_FILE = /^my_raft\/ticks\/(\w+)\.json$/;

/**
 * Return a notebook with a last cell for the progress, if there is any. course/progress/notebooks.py reads the names of
 * the ticks in its metadata, and loading.js the rest.
 * @param {any} notebook
 * @param {string} lesson
 */
export function withProgress(notebook, lesson) {
  const ticks = Object.keys(savedFiles()).flatMap((path) => TICK_FILE.exec(path)?.[1] ?? []);
  const guesses = guessesIn(notebook, lesson);
  const work = Object.fromEntries(
    KINDS.map((kind) => [kind, Object.fromEntries(readItems(kind))]),
  );
  const ofOtherLessons = KINDS.flatMap((kind) => Object.keys(work[kind]))
    .filter((name) => !name.startsWith(lesson));
  if (
    Object.keys(savedFiles()).length + guesses.length +
        ofOtherLessons.length === 0
  ) return notebook;
  const metadata = {
    raft_lab_ticks: ticks,
    raft_lab_files: savedFiles(),
    raft_lab_work: work,
  };
  const source = [
    INTRODUCTION,
    ...guesses.length ? ["Your guesses:", guesses.join("\n")] : [],
  ].join("\n\n");
  const id = notebook.nbformat_minor >= 5 ? `your-progress-${notebook.cells.length}` : undefined;
  const cell = { cell_type: "markdown", id, source, metadata };
  return { ...notebook, cells: [...notebook.cells, cell] };
}

/**
 * Return a line of Markdown for each guess, with the heading above its question.
 * @param {any} notebook
 * @param {string} lesson
 * @returns {string[]}
 */
function guessesIn({ cells }, lesson) {
  let heading = lesson;
  return cells.flatMap((/** @type {any} */ { cell_type, id, source }) => {
    if (cell_type === "markdown") {
      heading = [source].flat().join("").match(/(?<=^#+ ).+/gm)?.at(-1) ??
        heading;
    }
    const guesses = [...readItems("guess", `${lesson} ${id} `).values()];
    return guesses.map(({ chosen }) => `- **${heading}:** ${chosen.join("; ").replace(/[\\`*_[<&$]/g, "\\$&")}`);
  });
}
