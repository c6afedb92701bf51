/** Let any cell of a lesson be the first that runs in a new kernel. */

import { codeCellsOf, codeOf } from "./lesson.js";

const MISSING_NAME = /^name '(\w+)' is not defined/;
const IMPORT = /^(from \S+ )?import (\([^)]*\)|.*)/gm;
/** The ids of our own cells, such as "l1-drive-lab". Jupyter gives a reader's cells random ones. */
const OUR_CELL = /^(l\d+|tour)-/;
/** The cells that are having their second try. There is no third. */
const retrying = new WeakSet();
/** For each cell, all cells that the same command has started, as "Run Selected Cell and All Below" does. */
const batches = new WeakMap();
let latestBatch = [];

export function noteBatch(_panel, cell) {
  latestBatch.push(cell);
  batches.set(cell, latestBatch);
  setTimeout(() => latestBatch = []);
}

/** Just before a cell runs, let the kernel repeat those imports of the cells above that this cell needs. */
export function importWhatIsMissing({ content: notebook, sessionContext }, cell) {
  const imports = codeCellsAbove(cell, notebook).flatMap((other) => codeOf(other).match(IMPORT) ?? []);
  if (!imports.length) return;
  const words = [...new Set(codeOf(cell).match(/\w+/g))];
  const helper = '__import__("raft_lab.course.missing_cells").course.missing_cells.import_missing';
  const code = `${helper}(${JSON.stringify(words)}, ${JSON.stringify(imports)})`; // such JSON is Python, too
  sessionContext.session?.kernel?.requestExecute({ code, silent: true, store_history: false, stop_on_error: false });
}

/** If a cell lacks a variable or an answer from further up in the lesson, run that cell, and this one again. */
export async function runWhatIsMissing(panel, cell, error, run) {
  const maker = error && makerAmong(codeCellsAbove(cell, panel.content), error);
  if (!maker || !OUR_CELL.test(maker.model.id) || maker.inputHidden || retrying.has(cell)) return;
  const batch = batches.get(cell) ?? [cell];
  retrying.add(cell);
  try {
    cell.model.outputs.clear();
    await panel.sessionContext.session?.kernel?.requestKernelInfo(); // after an error, it drops the code that waits
    await run(panel, [maker]);
    await run(panel, batch.slice(batch.indexOf(cell)));
  } finally {
    retrying.delete(cell);
  }
}

/** Return the last of some cells that makes what an error has missed. A lab shows the exercise above it. */
function makerAmong(cells, { errorName, errorValue }) {
  if (errorName === "EarlierCellNeeded") return cells.findLast((cell) => cell.model.getMetadata("nbgrader")?.solution);
  const name = errorName === "NameError" && MISSING_NAME.exec(errorValue)?.[1];
  return name ? cells.findLast((cell) => makes(codeOf(cell), name)) : undefined;
}

function codeCellsAbove(cell, notebook) {
  const cells = codeCellsOf(notebook);
  return cells.slice(0, cells.indexOf(cell));
}

/** Does this code define or assign a global name? */
function makes(code, name) {
  return new RegExp(`^((def|class) ${name}\\b|(\\w+, )*${name}(, \\w+)* = )`, "m").test(code);
}
