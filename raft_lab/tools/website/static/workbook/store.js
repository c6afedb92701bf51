/**
 * Keep the reader's work in the browser's storage.
 *
 * Each item has a key of its own: `raft-lab-work-1 PATH KIND NAME`. So two tabs never overwrite each other's other
 * items, and several sites can share an origin. The number is the version of the format, and the values are JSON.
 */

/**
 * The code in an editor, if it differs from the lesson's, or a written answer. Its name is "LESSON CELL".
 * @typedef {object} Draft
 * @property {string} source
 * @property {string} original the lesson's code when the reader began, or "" for a written answer
 */
/**
 * The latest run of an editor's code that ended without an error. Its name is "LESSON CELL".
 * @typedef {object} Result
 * @property {string} source
 * @property {string} original the lesson's code at that time
 * @property {any[]} outputs in the format of a notebook, without widgets
 * @property {boolean} isComplete false if there were widgets, too, or if the outputs were too long to keep
 * @property {string} [basis] the reader's other work from which the outputs were made
 */
/**
 * The best answer to an exercise or a puzzle. Its name is "LESSON TASK".
 * @typedef {object} Earned
 * @property {string} cell the id of the cell whose output recorded it
 * @property {string} source that cell's code at the time
 * @property {number} share of the task's points, from 0 to 1
 * @property {boolean} isDoubtful whether the check has warned that the grader may not be able to run it
 * @property {string} record the HTML in which the grader finds the answer
 */
/**
 * The answers that the reader has chosen. Its name is "LESSON CELL QUESTION".
 * @typedef {{chosen: string[]}} Guess
 */
/** @typedef {{draft: Draft, result: Result, earned: Earned, guess: Guess, file: {text: string}}} Items */

/** The fields of each kind of item, with their types. An item that lacks one is damaged, and is ignored. */
const FIELDS = {
  draft: { source: "string", original: "string" },
  result: { source: "string", original: "string", outputs: "list", isComplete: "boolean" },
  earned: { cell: "string", source: "string", share: "number", isDoubtful: "boolean", record: "string" },
  guess: { chosen: "list" },
  file: { text: "string" },
};
const PREFIX = `raft-lab-work-1 ${new URL(".", location.href).pathname} `;
/** The files in which Python keeps ticks; see course/progress/saving.py. The groups are the tick and its lesson. */
const TICK = /^my_raft\/(?:ticks\/)?(lesson_(\d\d)_\w+)\.(?:py|json)$/;
/** The steps towards a tick, such as the traps of a shift. They are kept, but not counted. */
const PART = /^my_raft\/ticks\/part_\w+\.json$/;

/**
 * What the browser has refused to store, by key. It lasts as long as the page. The value null is a removal.
 * @type {Map<string, string | null>}
 */
const refused = new Map();
/** @type {Set<() => void>} */
const listeners = new Set();

/**
 * Return an item, or undefined if it is missing or damaged.
 * @template {keyof Items} Kind
 * @param {Kind} kind
 * @param {string} name
 * @returns {Items[Kind] | undefined}
 */
export function readItem(kind, name) {
  const key = `${PREFIX}${kind} ${name}`;
  try {
    const item = JSON.parse((refused.has(key) ? refused.get(key) : localStorage.getItem(key)) ?? "{}");
    const isWhole = Object.entries(FIELDS[kind]).every(([field, type]) => typeOf(item[field]) === type);
    return isWhole ? item : undefined;
  } catch {
    return undefined; // the storage is forbidden, or the text is not JSON
  }
}

/** @param {unknown} value */
function typeOf(value) {
  return Array.isArray(value) && !value.includes(null) ? "list" : typeof value;
}

/**
 * Return the items of a kind whose names have this beginning, by the rest of their names.
 * @template {keyof Items} Kind
 * @param {Kind} kind
 * @param {string} [beginning]
 * @returns {Map<string, Items[Kind]>}
 */
export function readItems(kind, beginning = "") {
  const start = `${PREFIX}${kind} ${beginning}`;
  const items = new Map();
  for (const key of [...storedKeys(), ...refused.keys()].filter((key) => key.startsWith(start)).sort()) {
    const rest = key.slice(start.length);
    const item = readItem(kind, beginning + rest);
    if (item) items.set(rest, item);
  }
  return items;
}

function storedKeys() {
  try {
    return Object.keys(localStorage);
  } catch {
    return []; // the storage is forbidden
  }
}

/**
 * Save an item, or remove it.
 * @template {keyof Items} Kind
 * @param {Kind} kind
 * @param {string} name
 * @param {Items[Kind] | undefined} item
 */
export function writeItem(kind, name, item) {
  refused.set(`${PREFIX}${kind} ${name}`, item ? JSON.stringify(item) : null);
  storeAll();
}

function storeAll() {
  for (const [key, text] of refused) { // there may be room again for the earlier ones
    try {
      if (text === null) localStorage.removeItem(key);
      else localStorage.setItem(key, text);
      refused.delete(key);
    } catch {
      // The storage is forbidden or full. `hasUnsavedWork` tells the reader.
    }
  }
  tellListeners();
}

/** Has the browser refused to store something? */
export function hasUnsavedWork() {
  return [...refused.values()].some((text) => text !== null);
}

/**
 * Call a function whenever the work may have changed, in this tab or in another one.
 * @param {() => void} listener
 */
export function onWorkChanged(listener) {
  listeners.add(listener);
}

function tellListeners() {
  for (const listener of listeners) listener();
}

/** Ask the browser not to delete the work when it needs room, or after a week without a visit. */
export function askToKeepWork() {
  navigator.storage?.persist?.().catch(() => {});
}

/**
 * Return the files of the reader's folder `my_raft`, by paths such as "my_raft/ticks/lesson_01_tally.py".
 * @returns {Record<string, string>}
 */
export function savedFiles() {
  return Object.fromEntries([...readItems("file")].map(([path, { text }]) => [path, text]));
}

/**
 * Return the path under which Python saves a file today. Up to version 2.1, answers were in `my_raft` itself. Python
 * still reads them there, unless today's path has a file, too.
 * @param {string} path
 */
export function todaysPath(path) {
  return path.replace(/^my_raft\/(?=lesson_)/, "my_raft/ticks/");
}

/**
 * Save those of Python's files that have a tick, or a part of one.
 * @param {Record<string, string | null>} files by their paths in the reader's home; null for one that is gone
 */
export function saveFiles(files) {
  for (const [path, text] of Object.entries(files)) {
    if (TICK.test(path) || PART.test(path)) {
      refused.set(`${PREFIX}file ${path}`, text === null ? null : JSON.stringify({ text }));
    }
  }
  storeAll(); // once, because a loaded notebook can bring hundreds of files
}

/**
 * Return the keys of the reader's ticks in a lesson.
 * @param {string} lessonNumber such as "01"
 */
export function ticksIn(lessonNumber) {
  const matches = Object.keys(savedFiles()).map((path) => TICK.exec(path));
  return new Set(matches.flatMap((match) => match?.[2] === lessonNumber ? [match[1]] : []));
}

addEventListener("storage", ({ key }) => {
  if (key === null || key.startsWith(PREFIX)) tellListeners(); // null means that everything was removed
});
// A page to which the Back button returns has missed those events.
addEventListener("pageshow", ({ persisted }) => persisted && tellListeners());
