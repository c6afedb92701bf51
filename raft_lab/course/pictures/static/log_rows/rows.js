/** The logs, one row for each server, and the story of how they came about. */

import {
  CARD,
  centredPath,
  EDGE,
  INK,
  placedPart,
  roundedPath,
  shapePart,
  SOFT,
  strokePart,
} from "../../../../view/static/art/pen.js";
import { ticketPart } from "../../../../view/static/art/props.js";
import { chipPart, entrySlipPart, slipSize } from "../../../../view/static/art/slips.js";
import { BOLD, linesOf, textPart } from "../../../../view/static/art/text.js";
import { markup } from "../../../../view/static/common/dom.js";
import { hueOf } from "../../../../view/static/common/theme.js";
import { GAP, MARGIN } from "./layout.js";

/** @import { Row, Shot } from "./types.d.ts" */
/** @import { Layout } from "./layout.js" */

export const FLOOR = "var(--rl-floor)";

/**
 * Describe the words above a part.
 * @param {number} left
 * @param {number} right
 * @param {string} words
 * @param {Layout} layout
 */
export function headingPart(left, right, words, { top, isPhone }) {
  return textPart({ x: left + 2, y: top - 7 }, words, { size: isPhone ? 13 : 15, weight: BOLD, room: right - left });
}

/**
 * Describe the ground of a row, or of a part of it.
 * @param {number} left
 * @param {number} right
 * @param {number} row
 * @param {Layout} layout
 */
export function groundPart(left, right, row, layout) {
  const height = layout.pitch - (layout.isLarge ? 6 : 2);
  const box = { x: left, y: layout.yOf(row) - height / 2, width: right - left, height };
  return shapePart(roundedPath(box, 9), FLOOR, "none");
}

/**
 * Describe a server at the beginning of its row. A phone has no room for the role, so there the outline marks it.
 * @param {{name: string, role: string}} server
 * @param {number} row
 * @param {Layout} layout
 */
export function serverPart({ name, role }, row, layout) {
  const { serverWidth, isPhone, pitch } = layout;
  const hasRole = Boolean(role) && !isPhone;
  const isMarked = ["candidate", "leader", "voter"].includes(role);
  const card = markup`
    ${shapePart(centredPath(serverWidth, Math.min(50, pitch - 6), 8), CARD, EDGE, isMarked ? 2.6 : 1.2)}
    ${textPart({ x: 0, y: hasRole ? -1.5 : 5.5 }, name, { size: isPhone ? 13 : 15, weight: BOLD, anchor: "middle" })}
    ${hasRole && textPart({ x: 0, y: 12 }, role, { size: 13, anchor: "middle", room: serverWidth - 8 })}`;
  return placedPart({ x: MARGIN + 3 + serverWidth / 2, y: layout.yOf(row) }, card);
}

/**
 * @param {Shot} shot
 * @param {Layout} layout
 */
export function logsPart({ rows, counts = [], ballot }, layout) {
  const copies = counts.map(({ index, name, copies }) => {
    const look = 2 * copies > rows.length ? { weight: BOLD } : { colour: SOFT };
    const words = `${layout.isPhone ? "" : `${name} on `}${copies} of ${rows.length}`;
    const style = { ...look, size: layout.isPhone ? 12 : 15, room: layout.column - 10 };
    return textPart({ x: layout.xOf(index), y: layout.footerY }, words, { ...style, anchor: "middle" });
  });
  return markup`
    ${headingPart(MARGIN, layout.logsRight, ballot ? "1 · The logs" : "The logs", layout)}
    ${rows.map((row, number) => rowPart(row, number, Boolean(ballot?.scale), layout))}
    <g aria-hidden="true">${copies}</g>`;
}

/**
 * @param {Row} row
 * @param {number} number
 * @param {boolean} framesLast whether voters compare the last entries
 * @param {Layout} layout
 */
function rowPart(row, number, framesLast, layout) {
  const { isLarge, isPhone, column } = layout;
  const scale = isLarge || isPhone ? 1 : 1.15;
  const width = (column - (isPhone ? 4 : 8)) / scale;
  const slips = row.entries.map((entry, place) => {
    const state = { isCommitted: place < row.commit_index, isOnDisk: true };
    const slip = entrySlipPart(entry, state, { width, isLarge, form: width < 56 ? "slim" : "small" });
    const isFramed = framesLast && place === row.entries.length - 1;
    const frame = isFramed && strokePart(centredPath(width + 3, slipSize(isLarge).height + 3, 8), INK, 2);
    const drawing = markup`<g class="pic-slip" data-hue=${hueOf(entry.term)}>${slip}${frame}</g>`;
    return placedPart({ x: layout.xOf(place + 1), y: layout.yOf(number), scale }, drawing);
  });
  return markup`
    <g class="pic-log" role="img" aria-label=${spokenLog(row)}>
      ${groundPart(MARGIN, layout.logsRight, number, layout)}${serverPart(row, number, layout)}${slips}
    </g>`;
}

/** @param {Row} row */
function spokenLog({ name, role, entries, commit_index }) {
  const spoken = entries.map(({ customer, kind, text, term }, place) => {
    const what = kind === "no-op" ? "no-op" : text;
    return `${customer ? `${customer}’s order` : what}, term ${term}, ${
      place < commit_index ? "committed" : "pending"
    }`;
  });
  return `${name}${role && `, ${role}`}: ${spoken.join("; ")}.`;
}

/**
 * Describe what has happened in each term so far. It takes the place of the parts that are still to come.
 * @param {Shot} shot
 * @param {Layout} layout
 */
export function pastPart({ past = [], has_ticket }, layout) {
  const { isWide, ending, top, bottom } = layout;
  const left = isWide ? layout.logsRight + 3 * GAP : MARGIN;
  const width = layout.width - MARGIN - left;
  const pitch = (isWide ? bottom - top : ending.height) / 3;
  const [size, scale] = isWide ? [17, 1.35] : [13, 1];
  const terms = past.map(({ term, words }, number) => {
    const y = (isWide ? top : ending.y) + (number + 0.5) * pitch;
    const style = { size, colour: number === past.length - 1 ? INK : SOFT };
    const indent = 70 * scale;
    const lines = linesOf(words, width - indent, style);
    const firstY = y + size * (0.35 - 0.6 * (lines.length - 1));
    const chip = chipPart({ x: 0, y: 0 }, `term ${term}`, 60, { width: 60, isLarge: true });
    return markup`
      <g data-hue=${hueOf(term)}>${placedPart({ x: left, y, scale }, chip)}</g>
      ${lines.map((line, row) => textPart({ x: left + indent, y: firstY + 1.2 * size * row }, `${line} `, style))}`;
  });
  if (!isWide) return terms;
  const ticket = markup`
    ${placedPart({ x: left + 42, y: bottom + 24, turn: -4 }, ticketPart("14"))}
    ${textPart({ x: left + 70 * scale, y: bottom + 30 }, "Ben gets his ticket.", { size, weight: BOLD })}`;
  return markup`${headingPart(left, left + width, "What has happened", layout)}${terms}${has_ticket && ticket}`;
}
