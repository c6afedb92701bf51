/** A customer's terminal, with a command and its answer. It is dark in both themes. */

import { centredPath, EDGE, shapePart, WHITE } from "../../../../view/static/art/pen.js";
import { BOLD, linesOf, textPart } from "../../../../view/static/art/text.js";
import { markup } from "../../../../view/static/common/dom.js";

/** @typedef {import("../../../../view/static/art/text.js").TextStyle} TextStyle */

const SCREEN = "#1f242d";
const DIM = "#c3cad6";
const PADDING = 9;
const LINE_HEIGHT = 15;
const ROWS = 5;

/**
 * Describe a terminal around (0, 0). If its text is too long, the answer gets the room first.
 * @param {StackCard} card
 * @param {{width: number, height: number}} size
 */
export function terminalPart({ name, command = "", says, seat }, { width, height }) {
  const room = width - 2 * PADDING;
  const [x, top] = [PADDING - width / 2, -height / 2];
  /** @type {TextStyle} */
  const typed = { isCode: true, colour: DIM, room };
  /** @type {TextStyle} */
  const answered = { isCode: true, colour: WHITE, weight: BOLD, size: seat ? 16 : 12, room };
  const answer = firstLines(linesOf(says, room, answered), ROWS - 1);
  const gap = seat ? 10 : 0;
  const rowsLeft = ROWS - answer.length - Math.ceil(gap / LINE_HEIGHT);
  const question = firstLines(linesOf(`$ ${command}`, room, typed), rowsLeft);
  const baseline = (/** @type {number} */ row) => top + 34 + row * LINE_HEIGHT;
  return markup`
    <g class="st-terminal">
      ${shapePart(centredPath(width, height, 10), SCREEN, EDGE)}
      ${textPart({ x: 0, y: top + 16 }, name, { weight: BOLD, anchor: "middle", colour: DIM, room })}
      ${question.map((line, row) => textPart({ x, y: baseline(row) }, line, typed))}
      ${answer.map((line, row) => textPart({ x, y: baseline(question.length + row) + gap }, line, answered))}
    </g>`;
}

/**
 * @param {string[]} lines
 * @param {number} count
 */
function firstLines(lines, count) {
  if (lines.length <= count) return lines;
  return [...lines.slice(0, count - 1), `${lines[count - 1]} …`];
}
