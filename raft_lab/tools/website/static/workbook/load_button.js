/** "Load my work", and what it tells the reader afterwards. */

import { fill, markup } from "../../../../view/static/common/dom.js";
import { loadWork, Refusal } from "./loading.js";
import { onWorkChanged, readItem, writeItem } from "./store.js";

const NOT_FETCHED = "this lesson could not be fetched to compare it. Check your connection, and try again";
const WITHOUT_TICKS = "The file's ticks cannot be loaded. To get a task's tick back, press its Check.";

/**
 * @param {HTMLElement} panel as templates/work.html writes it
 * @param {string} lesson
 * @param {import("./loading.js").Place[]} places
 */
export function offerToLoad(panel, lesson, places) {
  const input = /** @type {HTMLInputElement} */ (panel.querySelector("input[type=file]"));
  const [button, status, list] = [".load", ".loaded", ".conflicts"].map((
    selector,
  ) => /** @type {HTMLElement} */ (panel.querySelector(selector)));
  /** @type {import("./loading.js").Conflict[]} */
  let conflicts = [];
  let summary = () => "";
  function paint() {
    fill(list)`${conflicts.map((conflict) => conflictPart(conflict, lesson))}`;
    fill(status)`${summary()}`;
  }

  button.addEventListener("click", () => input.click());
  input.addEventListener("change", async () => {
    const file = input.files?.[0];
    if (!file) return;
    input.value = ""; // so that the same file can be chosen again
    summary = () => "Loading…";
    paint();
    try {
      const loaded = await loadWork(file, lesson, places);
      // The reader's own version may now be only in an earlier conflict.
      conflicts = [
        ...loaded.conflicts,
        ...conflicts.filter(({ isSwapped }) => isSwapped),
      ];
      summary = () => summaryOf(file.name, loaded);
    } catch (error) {
      const cause = error instanceof Refusal ? error.message : NOT_FETCHED;
      summary = () => `⚠ “${file.name}” was not loaded, because ${cause}.`;
    }
    paint();
  });
  onWorkChanged(paint);
}

/**
 * @param {string} name the file's
 * @param {Awaited<ReturnType<typeof loadWork>>} loaded
 */
function summaryOf(name, { added, conflicts, otherLessons, lacksTicks }) {
  const { length } = conflicts;
  const areAllKept = !conflicts.some(({ isSwapped }) => isSwapped);
  const lessons = `${otherLessons.length === 1 ? "lesson" : "lessons"} ${
    new Intl.ListFormat("en").format(otherLessons)
  }`;
  const kinds = new Intl.ListFormat("en").format(
    Object.keys(added).filter((kind) => added[kind] > 0),
  );
  const differ = length === 1 ? "1 answer differs" : `${length} answers differ`;
  return [
    kinds && `✓ Loaded your ${kinds} from “${name}”.`,
    !kinds && !length && !otherLessons.length &&
    `“${name}” has nothing that this browser lacks.`,
    length && `${differ} in “${name}”.`,
    length &&
    (areAllKept ? "This browser has kept its own." : "You can still go back to this browser's."),
    otherLessons.length &&
    `In ${lessons}, this browser has kept other answers. To compare them, load the file there.`,
    lacksTicks && WITHOUT_TICKS,
  ].filter(Boolean).join(" ");
}

/**
 * Show the version that is not in use, with a button that swaps the two. So no press loses an answer.
 * @param {import("./loading.js").Conflict} conflict
 * @param {string} lesson
 */
function conflictPart(conflict, lesson) {
  const { place, other } = conflict;
  const name = `${lesson} ${place.id}`;
  function swap() {
    conflict.other = readItem("draft", name) ??
      { source: place.source, original: place.source };
    conflict.isSwapped = !conflict.isSwapped;
    writeItem("draft", name, other.source === place.source ? undefined : other);
  }
  const [whose, action] = conflict.isSwapped
    ? [
      "Until you leave this page, you can go back to this browser's version",
      "Go back to this version",
    ]
    : ["Where it differs, the file has", "Use this version"];
  return markup`
    <div role="group" aria-label=${place.label}>
      <p><a href="#${place.id}">${place.label}</a>. ${whose}:</p>
      <pre class="code" tabindex="0">${
    differingLines(
      other.source,
      readItem("draft", name)?.source ?? place.source,
    )
  }</pre>
      <button class="button" click=${swap}>${action}</button>
    </div>`;
}

/**
 * Return a text without the lines at its beginning and its end that another text has, too. One of each stays.
 * @param {string} text
 * @param {string} inUse
 */
function differingLines(text, inUse) {
  const [lines, others] = [text.split("\n"), inUse.split("\n")];
  let [start, end] = [0, 0];
  while (start < lines.length && lines[start] === others[start]) start += 1;
  while (
    start + end < Math.min(lines.length, others.length) &&
    lines.at(-1 - end) === others.at(-1 - end)
  ) end += 1;
  const shown = lines.slice(
    Math.max(start - 1, 0),
    lines.length - Math.max(end - 1, 0),
  );
  return [...start > 1 ? ["…"] : [], ...shown, ...end > 1 ? ["…"] : []].join(
    "\n",
  );
}
