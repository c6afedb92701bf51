/**
 * Put the cursor into a line of the student's cell or file. The workbench has no editor, so it asks the page with the
 * event "raft-lab-edit". Our extension of JupyterLab and the site's editors listen to that. Only JupyterLab can open
 * my_raft.py, for which there is the event "raft-lab-edit-file".
 */

const NO_CELL = "*No cell on this page has that line.* If you have changed the cell, run it again.";
const IN_THE_FILE = "*That line comes from your file my_raft.py.* Change it there, or check a new answer to its task.";

/**
 * @param {HTMLElement} root
 * @param {CodeFunction} source
 * @param {number} line
 * @returns {Promise<string>} what to tell the reader if neither the file nor a cell has that line, or ""
 */
export async function editLine(root, source, line) {
  if (document.fullscreenElement) await document.exitFullscreen();
  if (source.is_in_own_file) {
    /** @type {{placeIn: (file: string) => unknown, hasOpened?: Promise<boolean>}} */
    const detail = { placeIn: (file) => placeIn(file, source, line, true) };
    root.dispatchEvent(new CustomEvent("raft-lab-edit-file", { bubbles: true, detail }));
    if (await detail.hasOpened) return "";
  }
  // The first cell that matches takes the event. So try the whole function first: another cell may have a part of it.
  const isFound = [true, false].some((needsAllLines) => {
    const detail = { placeIn: (/** @type {string} */ cell) => placeIn(cell, source, line, needsAllLines) };
    return !root.dispatchEvent(new CustomEvent("raft-lab-edit", { bubbles: true, cancelable: true, detail }));
  });
  if (isFound) return "";
  return source.is_in_own_file ? IN_THE_FILE : NO_CELL;
}

/**
 * Return where a function's line is in a cell, counted from 0. The cell may have been edited since it ran.
 * @param {string} cell
 * @param {CodeFunction} source
 * @param {number} number
 * @param {boolean} needsAllLines whether the function must be there without any change
 * @returns {{line: number, column: number} | undefined}
 */
export function placeIn(cell, { rows }, number, needsAllLines) {
  const lines = cell.split("\n").map((text) => text.trimEnd());
  const head = lines.lastIndexOf(rows[0].text);
  const shift = head - rows[0].number;
  const wanted = rows.find((row) => row.number === number)?.text ?? "";
  if (head < 0 || (needsAllLines && rows.some((row) => lines[row.number + shift] !== row.text))) return undefined;
  const line = lines[number + shift] === wanted ? number + shift : lines.indexOf(wanted, head);
  return line < 0 ? undefined : { line, column: wanted.search(/\S/) };
}
