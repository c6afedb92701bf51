/** The lower layer of the stack: etcd's floor with Raft's logs, and the key that they add up to. */

import {
  ACCENT,
  CARD,
  centredPath,
  INK,
  PAPER,
  placedPart,
  roundedPath,
  shapePart,
  SOFT,
  strokePart,
} from "../../../../view/static/art/pen.js";
import { ARROW_TIP } from "../../../../view/static/art/signs.js";
import { tornSlipPart } from "../../../../view/static/art/loose_slips.js";
import { entrySlipPart, slipSize } from "../../../../view/static/art/slips.js";
import { smallServerPart } from "../../../../view/static/art/small_server.js";
import { BOLD, textPart } from "../../../../view/static/art/text.js";
import { markup } from "../../../../view/static/common/dom.js";
import { hueOf } from "../../../../view/static/common/theme.js";
import { serverCardPart } from "../../../../view/static/tabs/log_cards.js";
import { middleOf, stackColumns } from "./layout.js";

/** @typedef {import("./layout.js").StackLayout} StackLayout */
/** @typedef {import("./layout.js").StackColumn} StackColumn */
/** @typedef {import("../../../../view/static/art/text.js").TextStyle} TextStyle */

const NARROWEST_FULL_SLIP = 100;
export const VOTE_WIDTH = 126;
const ALARM_INK = "var(--rl-alarm-ink)";

/**
 * @param {StackLayout} layout
 * @param {string} name
 */
export function floorPart({ floor, logs }, name) {
  return markup`
    ${shapePart(roundedPath({ ...floor, y: floor.y + 4 }, 16), "var(--rl-lip)", "none")}
    ${shapePart(roundedPath(floor, 16), "var(--rl-floor)", "none")}
    ${textPart({ x: logs.left + 2, y: floor.y + 18 }, name, { size: 15, weight: BOLD, room: 126 })}`;
}

/**
 * Describe the logs.
 * @param {StackServer[]} servers
 * @param {StackLayout} layout
 */
export function logsPart(servers, layout) {
  const { logs, isWide, sizes, record } = layout;
  const columns = stackColumns(servers, layout);
  const headingY = logs.rowYs[0] - sizes.rowPitch / 2 - (isWide ? 7 : 4);
  const arrow = strokePart(`M-14 0H0${ARROW_TIP}`, SOFT);
  const result = markup`
    ${placedPart({ x: record.x - 4, y: logs.rowYs[1] }, arrow)}
    ${textPart({ x: middleOf(record).x, y: headingY }, "the result of the log", { anchor: "middle", colour: SOFT })}`;
  return markup`
    <g class="st-etcd">
      <g>${columns.map((column) => headingPart(column, headingY))}</g>
      ${servers.map((server, row) => placedPart({ x: 0, y: logs.rowYs[row] }, rowPart(server, columns, layout)))}
      ${isWide && result}
    </g>`;
}

/**
 * @param {StackColumn} column
 * @param {number} y
 */
function headingPart({ kind, index, x, width }, y) {
  /** @type {TextStyle} */
  const style = { anchor: "middle", colour: SOFT, room: width };
  if (kind === "erased") {
    return textPart({ x, y }, `was entry ${index}`, { ...style, colour: ALARM_INK, weight: BOLD });
  }
  return kind === "entry" && textPart({ x, y }, `entry ${index}`, style);
}

/**
 * Describe a server and its log, around y = 0.
 * @param {StackServer} server
 * @param {StackColumn[]} columns
 * @param {StackLayout} layout
 */
function rowPart(server, columns, { logs, sizes, isWide }) {
  const { name, term, role, trouble } = server;
  const { width, height } = sizes.server;
  const look = role === "leader" || role === "candidate" || role === "crashed" ? role : "plain";
  const card = serverCardPart(
    { name, term: isWide || !trouble ? `term ${term}` : "", role: trouble || role, look, hasAwning: false, vote: "" },
    { width, height, hasHat: isWide, ballotWidth: 0 },
  );
  const shelfHeight = Math.max(height, slipSize(sizes.hasLargeSlips).height + 2);
  const shelfWidth = logs.right + sizes.afterLogs - logs.left - 20;
  const shelf = { x: logs.left + 20, y: -shelfHeight / 2, width: shelfWidth, height: shelfHeight };
  const slips = columns.map((column) =>
    placedPart({ x: column.x, y: 0 }, slipPart(server, column, sizes.hasLargeSlips))
  );
  return markup`
    <g class="st-log" data-server=${name} data-role=${role}>
      <path d=${roundedPath(shelf, 8)} fill=${PAPER} opacity="0.5" />
      <g data-hue=${hueOf(term)}>${placedPart({ x: logs.left, y: -height / 2 }, card)}</g>
      <g class="st-slips">${slips}</g>
      ${server.vote && votePart(server.vote, columns.at(-1), logs.right)}
    </g>`;
}

/**
 * Describe a vote after the end of a log or, if there is no room, on top of that end.
 * @param {string} words
 * @param {StackColumn | undefined} lastColumn
 * @param {number} right the end of the shelf
 */
function votePart(words, lastColumn, right) {
  const width = VOTE_WIDTH;
  const afterLog = lastColumn ? lastColumn.x + lastColumn.width / 2 + 12 : right;
  const sign = markup`
    ${shapePart(centredPath(width, 26, 13), INK, "none")}
    ${
    textPart({ x: 0, y: 4.5 }, words, { size: 13, weight: BOLD, anchor: "middle", colour: PAPER, room: width - 14 })
  }`;
  return placedPart({ x: Math.min(afterLog, right - width) + width / 2, y: 0 }, sign);
}

/**
 * Describe what a server has in a column, around (0, 0).
 * @param {StackServer} server
 * @param {StackColumn} column
 * @param {boolean} isLarge
 */
function slipPart({ entries, erased, missed }, { kind, index, width }, isLarge) {
  if (kind === "earlier") return textPart({ x: 0, y: 2 }, "…", { size: 16, anchor: "middle", colour: SOFT });
  if (kind === "erased" && erased) {
    const lines = erased.customer ? erased.lines : ["Lease", erased.writer ?? ""];
    return placedPart({ x: 0, y: 4 }, tornSlipPart({ ...erased, lines }));
  }
  const entry = kind === "entry" && entries.find((one) => one.index === index);
  if (!entry) return missed?.includes(index) && gapPart(width, isLarge);
  const state = { isCommitted: entry.is_committed, isOnDisk: true, hasFailed: entry.has_failed };
  const shown = entry.has_failed ? { ...entry, outcome: "failed" } : entry;
  const narrowForm = entry.kind === "no-op" && isLarge ? "slim" : "small";
  const form = width >= NARROWEST_FULL_SLIP ? "full" : narrowForm;
  return markup`
    <g class="st-slip" data-index=${index} data-hue=${hueOf(entry.term)} data-committed=${entry.is_committed}
      data-failed=${entry.has_failed}>${entrySlipPart(shown, state, { width, isLarge, form }, false)}</g>`;
}

/**
 * Describe the place of an entry that a server has never had.
 * @param {number} width
 * @param {boolean} isLarge
 */
function gapPart(width, isLarge) {
  const outline = centredPath(width - 2, slipSize(isLarge).height - 2, 7);
  return markup`
    <path class="st-gap" d=${outline} fill="none" stroke=${SOFT} stroke-dasharray="2 4" />
    ${textPart({ x: 0, y: 4.5 }, "not received", { size: 13, anchor: "middle", room: width - 10 })}`;
}

/**
 * Describe the key.
 * @param {StackFrame["record"]} record
 * @param {import("./layout.js").Area} area
 * @returns {Content[]}
 */
export function recordPart(record, area) {
  const drawing = area.height < 100 ? flatRecordPart(record, area) : tallRecordPart(record, area);
  return placedPart(middleOf(area), markup`<g class="st-record" data-value=${record.value}>${drawing}</g>`);
}

/** @type {typeof recordPart} */
function tallRecordPart({ title, value, revision, annotation }, { width, height }) {
  /** @type {TextStyle} */
  const style = { anchor: "middle", room: width - 14 };
  const top = annotation ? -22 : 6;
  const nameLines = annotation.split(/(?=kubernetes)/);
  const small = annotation ? ["in the annotation", ...nameLines] : [];
  const content = markup`
    ${textPart({ x: 0, y: top }, value, { ...style, size: 30, weight: BOLD, className: "st-value" })}
    ${revision > 0 && textPart({ x: 0, y: top + 23 }, `revision ${revision}`, { ...style, size: 15 })}
    ${small.map((line, row) => textPart({ x: 0, y: 24 + 15 * row }, line, { ...style, colour: SOFT }))}`;
  return smallServerPart({ name: title, width, height, look: "marked" }, content);
}

/** @type {typeof recordPart} */
function flatRecordPart({ title, value, revision, annotation }, { width, height }) {
  const [left, right] = [10 - width / 2, width / 2 - 10];
  const details = [revision > 0 && `revision ${revision}`, annotation && "in an annotation"].filter(Boolean).join(", ");
  const room = 0.6 * width;
  /** @type {TextStyle} */
  const valueStyle = { size: 22, weight: BOLD, anchor: "end", room: right - left - room, className: "st-value" };
  return markup`
    ${shapePart(centredPath(width, height, 10), CARD, ACCENT, 3)}
    ${textPart({ x: left, y: details ? -3 : 5 }, title, { size: 14, weight: BOLD, room })}
    ${textPart({ x: right, y: 8 }, value, valueStyle)}
    ${details && textPart({ x: left, y: 14 }, details, { colour: SOFT, room })}`;
}
