/** The list of the reader's goals and exercises at the end of a lesson, with "Download my work". */

import { fill, make, markup, setVisible } from "../../../../view/static/common/dom.js";
import { offerToLoad } from "./load_button.js";
import { notebookWithWork } from "./notebook.js";
import { withProgress } from "./progress.js";
import { hasUnsavedWork, onWorkChanged, readItem, readItems, savedFiles, ticksIn } from "./store.js";

/** @typedef {import("./cell.js").CellOnPage} CellOnPage */
/** @typedef {{id: string, label: string}} WrittenField */

export const NOT_SAVED = "This browser does not let the page save your work. Download it before you leave.";
const NOT_FETCHED = "The notebook could not be loaded. Check your connection, and try again. Your work is still here.";
/** Some browsers read the file a while after the click. */
const RELEASE_AFTER_MS = 60_000;

/**
 * Keep the panel up to date, and connect its button and the one at the end of part 1.
 * @param {HTMLElement} panel as templates/work.html writes it
 * @param {string} lesson
 * @param {CellOnPage[]} cells
 * @param {WrittenField[]} fields those for written answers
 */
export function showWork(panel, lesson, cells, fields) {
  const [goalList, list, earlier] = [".goals", ".tasks", ".earlier-drafts"].map((
    selector,
  ) => /** @type {HTMLElement} */ (panel.querySelector(selector)));
  // A puzzle can have two cells. The later one is the one with an editor.
  const tasks = new Map(cells.flatMap(({ task, id }) => task ? [[task.name, { ...task, id }]] : []));
  const editors = cells.filter(({ kind }) => kind !== "figure");
  /** @type {[string, string][]} */
  const goals = JSON.parse(panel.dataset.goals ?? "[]");

  function paint() {
    fill(goalList)`${goals.map(([key, title]) => goalPart(key, title))}`;
    const rows = [...tasks.values()].map(({ name, title, points, is_question, id }) => {
      const earned = readItem("earned", `${lesson} ${name}`);
      const cellName = `${lesson} ${id}`;
      const words = is_question ? standingOfQuestion(cellName) : standingOf(earned, points, cellName);
      return markup`<li><a href="#exercise-${name}">${title}</a> <span data-earned=${!!earned}>${words}</span></li>`;
    });
    const written = fields.map(({ id, label }) =>
      markup`<li><a href="#${id}-field">${label}</a> <span>${standingOfQuestion(`${lesson} ${id}`)}</span></li>`
    );
    fill(list)`${[...rows, ...written]}`;
    const drafts = draftsWithoutEditor(lesson, [...editors, ...fields]);
    fill(earlier)`${drafts.map(earlierDraftPart)}`;
    const hasProgress = Object.keys(savedFiles()).some((path) => path.includes(`_${lesson.slice(0, 2)}_`));
    setVisible(
      panel,
      hasProgress || drafts.length > 0 || goals.length + tasks.size + editors.length + fields.length > 0,
    );
  }
  paint();
  onWorkChanged(paint);
  offerToLoad(panel, lesson, [
    ...editors.map(({ id, source, task }) => ({ id, source, label: task?.title ?? "Code that you can change" })),
    ...fields.map((field) => ({ ...field, source: "" })),
  ]);
  for (const place of [panel, ...document.querySelectorAll(".stop-here")]) {
    const say = fill(/** @type {HTMLElement} */ (place.querySelector("[role=alert]")));
    const warn = () => say`${hasUnsavedWork() && NOT_SAVED}`;
    onWorkChanged(warn);
    const onClick = () => download(lesson).then(warn, () => say`${NOT_FETCHED}`);
    place.querySelector("button")?.addEventListener("click", onClick);
  }
}

/**
 * @param {string} key that of the goal's tick, such as "lesson_01_shift_voter"
 * @param {string} title
 */
function goalPart(key, title) {
  const isDone = ticksIn(key.split("_")[1]).has(key);
  const isBegun = Object.keys(savedFiles()).some((path) => path.includes(`/${key.replace("lesson", "part")}_`));
  const words = isDone ? "✓ Done" : isBegun ? "Begun" : "Not done yet";
  return markup`<li>${title} <span data-earned=${isDone}>${words}</span></li>`;
}

/**
 * Return what the reader wrote in editors or fields which the lesson no longer has.
 * @param {string} lesson
 * @param {{id: string}[]} editors those that it has
 */
function draftsWithoutEditor(lesson, editors) {
  const drafts = readItems("draft", `${lesson} `);
  for (const { id } of editors) drafts.delete(id);
  return [...drafts.values()];
}

/** @param {import("./store.js").Draft} draft */
function earlierDraftPart({ source }) {
  return markup`
    <p>You wrote this in an earlier version of the lesson. The download includes it.</p>
    <pre class="code">${source}</pre>`;
}

/**
 * Say how many points an answer has earned.
 * @param {import("./store.js").Earned} earned
 * @param {number} points those of its task
 */
export function pointsInWords({ share }, points) {
  return `${Number((share * points).toFixed(2))} of ${points} ${points === 1 ? "point" : "points"}`;
}

/**
 * @param {import("./store.js").Earned | undefined} earned
 * @param {number} points
 * @param {string} cellName "LESSON CELL"
 */
function standingOf(earned, points, cellName) {
  if (earned?.isDoubtful) return "⚠ The grader may not be able to run it";
  if (earned?.share === 1) return `✓ ${pointsInWords(earned, points)}`;
  const draft = readItem("draft", cellName);
  // The grader also runs the code as it stands, so an answer that was never checked may earn points.
  const isUnchecked = draft && ![readItem("result", cellName)?.source, earned?.source].includes(draft.source);
  if (earned) return pointsInWords(earned, points) + (isUnchecked ? ", and changed since" : "");
  return isUnchecked ? "Not checked since your last change" : "No points yet";
}

/**
 * Say whether a multiple-choice or a written question is answered. The page cannot judge the answer.
 * @param {string} cellName
 */
function standingOfQuestion(cellName) {
  return readItem("draft", cellName)?.source.trim() ? "Graded when you hand it in" : "Not answered yet";
}

/** @param {string} lesson */
async function download(lesson) {
  const notebook = await notebookWithWork(lesson);
  for (const cell of notebook.cells) { // the stored picture of a practice shows a beginner's state
    if (document.getElementById(cell.id)?.hasAttribute("data-personal")) cell.outputs = [];
  }
  const text = JSON.stringify(withProgress(notebook, lesson), null, 1) + "\n";
  const address = URL.createObjectURL(new Blob([text], { type: "application/x-ipynb+json" }));
  make("a", { href: address, download: `${lesson}.ipynb` }).click();
  setTimeout(() => URL.revokeObjectURL(address), RELEASE_AFTER_MS);
}
