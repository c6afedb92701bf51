/** Work out what the keys do that a code editor handles by itself. Nothing here touches the page. */

import { tokensByLine } from "./syntax.js";

/** @typedef {{value: string, selectionStart: number, selectionEnd: number}} Field */
/**
 * A text that replaces a range.
 * @typedef {object} Edit
 * @property {number} start
 * @property {number} end
 * @property {string} text
 * @property {[number, number]} [selection] what is selected afterwards; by default, the caret follows the text
 */

const INDENT = "    ";
const OPENS_A_BLOCK = /[:([{]$/;
const ENDS_A_BLOCK = /^(?:return|raise|pass|break|continue)\b/;

/**
 * Begin a line with the indentation that it probably needs.
 * @param {Field} field
 * @returns {Edit}
 */
export function newLine({ value, selectionStart: start, selectionEnd: end }) {
  const line = value.slice(startOfLine(value, start), start);
  const [tokens] = tokensByLine(line);
  const code = tokens.filter(({ kind }) => kind !== "comment").map(({ text }) => text).join("").trim();
  let indentation = line.slice(0, line.length - line.trimStart().length);
  if (OPENS_A_BLOCK.test(code)) indentation += INDENT;
  else if (ENDS_A_BLOCK.test(code)) indentation = indentation.slice(INDENT.length);
  return { start, end, text: `\n${indentation}` };
}

/**
 * Move to the next tab stop, or indent all lines of a selection.
 * @param {Field} field
 * @returns {Edit}
 */
export function indent(field) {
  const { value, selectionStart: start, selectionEnd: end } = field;
  if (start !== end) return changeLines(field, (line) => line && INDENT + line);
  const column = start - startOfLine(value, start);
  return { start, end, text: INDENT.slice(column % INDENT.length) };
}

/**
 * Take one level of indentation from the current line, or from all lines of a selection.
 * @param {Field} field
 * @returns {Edit}
 */
export function outdent(field) {
  return changeLines(field, (line) => line.replace(/^ {1,4}/, ""));
}

/**
 * Delete back to the previous tab stop. Return undefined unless the caret is in a line's indentation.
 * @param {Field} field
 * @returns {Edit | undefined}
 */
export function deleteIndentation({ value, selectionStart: start, selectionEnd: end }) {
  const before = value.slice(startOfLine(value, start), start);
  if (start !== end || !/^ +$/.test(before)) return undefined;
  const width = before.length % INDENT.length || INDENT.length;
  return { start: start - width, end, text: "" };
}

/**
 * Return typed or pasted text without the characters that look like Python's, but are not.
 * @param {string} text
 */
export function plainCharacters(text) {
  return text.replace(/[“”„]/g, '"').replace(/[‘’‚]/g, "'").replaceAll("\u00a0", " ").replaceAll("\t", INDENT);
}

/**
 * @param {Field} field
 * @param {(line: string) => string} change
 * @returns {Edit}
 */
function changeLines({ value, selectionStart, selectionEnd }, change) {
  const start = startOfLine(value, selectionStart);
  const isCaret = selectionStart === selectionEnd;
  // A selection that ends with a line break does not include the next line.
  const end = `${value}\n`.indexOf("\n", isCaret ? selectionEnd : selectionEnd - 1);
  const text = value.slice(start, end).split("\n").map(change).join("\n");
  const caret = Math.max(start, selectionStart + text.length - (end - start));
  return { start, end, text, selection: isCaret ? [caret, caret] : [start, start + text.length] };
}

/**
 * @param {string} text
 * @param {number} position
 */
function startOfLine(text, position) {
  return text.slice(0, position).lastIndexOf("\n") + 1;
}
