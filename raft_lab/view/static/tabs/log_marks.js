/** What is drawn over the shelves: headings, the blue frame, a copy on its way, a torn slip, and a leader's progress. */

import { markup } from "../common/dom.js";
import { clamp } from "../common/numbers.js";
import { shortName } from "../common/short_names.js";
import { hueOf } from "../common/theme.js";
import { INK, placedPart, SOFT, strokePart } from "../art/pen.js";
import { ARROW_TIP } from "../art/signs.js";
import { tornSlipPart } from "../art/loose_slips.js";
import { slipSize } from "../art/slips.js";
import { copySlipPart } from "./log_slips.js";
import { BOLD, MEDIUM, textPart, textWidth } from "../art/text.js";
import { columnAt, rangeText } from "./log_columns.js";

/** @typedef {import("./log_layout.js").LogLayout} LogLayout */

// Lengths in pixels
const TORN_HALF = { width: 70, height: 29 };
const ARROW_BEND = { tight: 26, wide: 64 };
const ARROW_CLEARANCE = 4;
const PROGRESS_GAP = 10;
const PROGRESS_SIZE = { compact: 12, large: 14 };

/**
 * Describe the headings of the columns.
 * @param {LogLayout} layout
 * @param {number} framed
 */
export function headingParts({ columns, isGrid }, framed) {
  return columns.map(({ first, last, left, width }) => {
    const range = rangeText(first, last);
    const words = `${first === last ? "entry" : "entries"} ${range}`;
    const isFramed = first === framed;
    const fits = !isGrid && textWidth(words, { weight: isFramed ? BOLD : undefined }) <= width;
    return markup`
      <div class="rl-slot-head" role="columnheader" aria-label=${words} data-framed=${isFramed}
        style="left:${left}px;width:${width}px">${fits ? words : range}</div>`;
  });
}

/**
 * Describe the blue frame around a column.
 * @param {LogLayout} layout
 * @param {number} index
 */
export function framePart({ columns, card, isGrid }, index) {
  const column = columnAt(columns, index);
  if (!column) return null;
  const margin = card.hasHat && !isGrid ? 6 : 3;
  const style = `left:${column.left - margin}px;width:${column.width + 2 * margin}px`;
  return markup`<div class="rl-ledger-frame" data-index=${index} style=${style} />`;
}

/**
 * Describe a copy that is about to push an entry out, with an arrow from its sender.
 * @param {LogLayout} layout
 * @param {import("./overwrites.js").Arrival} arrival
 * @param {Frame} frame
 */
export function arrivalPart(layout, { sender, receiver, index, entry }, frame) {
  const { copy, copyOverlap, middleOf } = layout;
  const edge = rightEdgeOf(layout, index);
  const right = edge + copy.width - copyOverlap;
  const halfHeight = slipSize(copy.isLarge).height / 2;
  const isFull = copy.form === "full";
  const hasLane = layout.lanes.has(index);
  const place = { x: right - copy.width / 2, y: middleOf(receiver) - 2, turn: layout.card.hasHat ? -6 : -2 };
  const towards = Math.sign(middleOf(receiver) - middleOf(sender));
  // In a free lane, the arrow leaves the side of the sender's slip. Otherwise it runs between two shelves.
  const gap = layout.gapBelow + (towards < 0 ? layout.gapAbove(sender) : 0);
  const y = middleOf(sender) + towards * (hasLane ? 6 : (layout.shelfHeight + gap) / 2);
  const besideSlip = middleOf(sender) + towards * (halfHeight + ARROW_CLEARANCE);
  const start = hasLane ? `M${edge + 3} ${y}` : `M${edge - 44} ${besideSlip}Q${edge - 42} ${y} ${edge - 14} ${y}`;
  const tip = { x: right - 16, y: place.y - (isFull ? 7 : 1) - towards * (halfHeight + 6), turn: 90 * towards };
  const bend = Math.min(hasLane || !isFull ? ARROW_BEND.tight : ARROW_BEND.wide, Math.abs(tip.y - y));
  const arrow = `${start}H${tip.x - bend}Q${tip.x} ${y} ${tip.x} ${y + towards * bend}V${tip.y}`;
  const besideArrow = hasLane ? -12 : (layout.shelfHeight + gap) / 2;
  const wordsPlace = { x: edge + 14, y: y + 4.5 + towards * besideArrow };
  const words = `${shortName(frame.servers, sender)} sends a copy`;
  const wordsStyle = { size: 13, weight: MEDIUM, room: tip.x - wordsPlace.x - 10 };
  return markup`
    <g key="copy ${receiver} ${index}" class="rl-ledger-arrival" role="img" data-receiver=${receiver} data-index=${index}
      data-hue=${hueOf(entry.term)}
      aria-label="${words} of entry ${index} (${entry.text}, term ${entry.term}), which conflicts with ${receiver}’s.">
      ${strokePart(arrow, INK, 1.8)}${placedPart(tip, strokePart(ARROW_TIP, INK, 1.8))}
      ${textPart(wordsPlace, isFull ? words : "a copy", wordsStyle)}
      ${placedPart(place, copySlipPart(entry, copy))}
    </g>`;
}

/**
 * Describe the slip that a step has pushed out of a log. A heading above it says what happened.
 * @param {LogLayout} layout
 * @param {import("./overwrites.js").Deletion} deletion
 * @param {Frame} frame
 */
export function deletionPart(layout, { server, index, entry, count, isReplaced }, frame) {
  const loser = shortName(frame.servers, server);
  const { headingHeight, height } = layout;
  const x = rightEdgeOf(layout, layout.isGrid ? Infinity : index) + TORN_HALF.width + 2;
  if (layout.isGrid && x + TORN_HALF.width > layout.width) return null;
  const y = clamp(layout.middleOf(server) + 3, headingHeight + TORN_HALF.height, height - TORN_HALF.height + 8);
  const verb = isReplaced ? "overwritten" : "deleted";
  const heading = count === 1 ? verb : `${loser} lost ${count} entries`;
  const others = count === 1 ? "" : `, and ${count - 1} more`;
  const style = {
    weight: MEDIUM,
    colour: SOFT,
    anchor: /** @type {const} */ ("middle"),
    room: 2 * TORN_HALF.width - 8,
  };
  return markup`
    <g key="torn ${server} ${index}" class="rl-ledger-deletion" role="img" data-loser=${server} data-index=${index}
      aria-label="${server} lost entry ${index} (${entry.text}, term ${entry.term})${others}.">
      ${textPart({ x: x + 4, y: headingHeight / 2 + 4.5 }, heading, style)}
      ${placedPart({ x, y }, tornSlipPart(entry))}
    </g>`;
}

/**
 * Describe what the leader knows about a log, below the entries that it is about.
 * @param {LogLayout} layout
 * @param {Progress} progress
 */
export function progressPart(layout, { next_index, match_index }) {
  const match = `match_index ${match_index} ●`;
  const next = `▲ next_index ${next_index}`;
  const size = layout.card.hasHat ? PROGRESS_SIZE.large : PROGRESS_SIZE.compact;
  const matchWidth = Math.ceil(textWidth(match, { size }));
  const nextWidth = textWidth(next, { size, weight: BOLD });
  const wantedLeft = columnAt(layout.columns, next_index)?.left ?? rightEdgeOf(layout, next_index - 1);
  const nextLeft = clamp(wantedLeft + 4, matchWidth + PROGRESS_GAP, layout.width - nextWidth - 2);
  const matchRight = clamp(rightEdgeOf(layout, match_index) - 4, matchWidth, nextLeft - PROGRESS_GAP);
  return markup`
    <div key="progress" class="rl-ledger-progress" role="cell" style="font-size:${size}px">
      <span class="rl-match" title="The leader knows that this log matches its own up to entry ${match_index}."
        style="left:${matchRight - matchWidth}px">${match}</span>
      <span class="rl-next" title="The leader will send entry ${next_index} next."
        style="left:${nextLeft}px">${next}</span>
    </div>`;
}

/**
 * Return where the last column that begins by an index ends. For index 0, return where the first column begins.
 * @param {LogLayout} layout
 * @param {number} index
 */
function rightEdgeOf({ columns }, index) {
  const column = columns.findLast(({ first }) => first <= index);
  return column ? column.left + column.width : columns[0].left;
}
