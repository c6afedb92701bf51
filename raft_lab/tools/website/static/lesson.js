/** A lesson as a page. Its pictures are drawn from recordings, and come alive when the reader turns to them. */

import { openInTurn } from "./in_turn.js";
import { fetchRecorded } from "./outputs.js";
import { Python } from "./python.js";
import { RecordedCell } from "./recorded_cell.js";
import { Cell } from "./workbook/cell.js";
import { showWork } from "./workbook/panel.js";
import { onWorkChanged, savedFiles, saveFiles } from "./workbook/store.js";
import { Workbench } from "./workbook/workbench.js";
import { openWrittenField } from "./workbook/written.js";

/** Tells Python which lesson this is; see course/progress/folder.py. */
const THIS_LESSON = "this-lesson.txt";

/**
 * Return a Python whose folder has the reader's progress, also what is achieved in another tab meanwhile.
 * @param {Record<string, string>} filesOfTheSite
 */
function pythonWithProgress(filesOfTheSite) {
  const python = new Python("cells", { files: () => ({ ...filesOfTheSite, ...savedFiles() }) });
  python.addEventListener("files", (event) => saveFiles(/** @type {CustomEvent} */ (event).detail));
  let known = JSON.stringify(savedFiles());
  onWorkChanged(() => {
    const now = JSON.stringify(savedFiles());
    if (now !== known) python.refill();
    known = now;
  });
  return python;
}

function openLesson() {
  const panel = /** @type {HTMLElement} */ (document.getElementById("my-work"));
  const { lesson: name = "", files = "" } = panel.dataset;
  const python = pythonWithProgress({ ...JSON.parse(files), [THIS_LESSON]: name });
  /** @type {Map<string, Cell>} */
  const cells = new Map();
  for (const element of /** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll(".cell[data-cell]"))) {
    const { cell: facts = "", recorded = "" } = element.dataset;
    const cell = new Cell(element, JSON.parse(facts), { name, python, cells }, () => fetchRecorded(recorded));
    cells.set(element.id, cell);
    if (cell.facts.kind !== "figure") new Workbench(cell);
  }
  const written = /** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll(".written"));
  const fields = [...written].map((element) => openWrittenField(element, name));
  showWork(panel, name, [...cells.values()].map(({ facts }) => facts), fields);
  const recorded = /** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll(".recorded-cell"));
  openInTurn([...cells.values(), ...[...recorded].map((element) => new RecordedCell(element))], python);
}

openLesson();
