/** The things in memory and on disk. Each is described around (0, 0). */

import {
  CARD,
  centredPath,
  EDGE,
  HUE,
  INK,
  ON_HUE,
  PEN,
  placedPart,
  shapePart,
  SOFT,
} from "../../../view/static/art/pen.js";
import { facePart } from "../../../view/static/art/people.js";
import { seatPart } from "../../../view/static/art/props.js";
import { entryLines, entrySlipPart } from "../../../view/static/art/slips.js";
import { BOLD, textPart } from "../../../view/static/art/text.js";
import { markup } from "../../../view/static/common/dom.js";
import { hueOf } from "../../../view/static/common/theme.js";

/** @import { Moment, Slip } from "../../lessons/compaction/static/disk/types.d.ts" */

const FREE = { cloth: CARD, outline: SOFT, ink: SOFT };
const TAKEN = { cloth: HUE, outline: PEN, ink: INK };

/**
 * @param {string} seat
 * @param {string | undefined} owner
 */
export function seatWithOwnerPart(seat, owner) {
  if (!owner) return placedPart({ x: 0, y: 40 }, seatPart(seat, FREE));
  return markup`
    <g data-hue=${hueOf(1)} data-owner=${owner}>
      ${placedPart({ x: 0, y: 40 }, seatPart("", TAKEN))}
      ${placedPart({ x: 0, y: -17, scale: 0.72 }, facePart(owner, "happy"))}
      ${placedPart({ x: 0, y: 21 }, shapePart(centredPath(34, 22, 6), CARD, EDGE, 1.2))}
      ${textPart({ x: 0, y: 27 }, seat, { size: 17, weight: BOLD, anchor: "middle" })}
    </g>`;
}

/**
 * @param {string} name
 * @param {string} value
 */
export function variablePart(name, value) {
  return markup`
    ${shapePart(centredPath(72, 56, 9), CARD, EDGE, 1.4)}
    ${textPart({ x: 0, y: 7 }, `${name} = ${value}`, { size: 20, weight: BOLD, anchor: "middle", room: 62 })}`;
}

/**
 * Describe a few words in a box.
 * @param {string} words
 * @param {number} width
 * @param {number} [term] gives the box its colour
 */
export function chipPart(words, width, term) {
  const [paper, outline, colour] = term ? [HUE, "none", ON_HUE] : [CARD, SOFT, INK];
  return markup`
    <g data-hue=${term && hueOf(term)}>
      ${shapePart(centredPath(width, 26, 7), paper, outline, 1)}
      ${textPart({ x: 0, y: 5 }, words, { size: 14, weight: 600, anchor: "middle", colour, room: width - 8 })}
    </g>`;
}

/**
 * Return what an entry is, its seat or term, and what came of it. The last two may be empty.
 * @param {Slip} slip
 * @param {Moment["memory"]} memory
 */
export function slipLines(slip, memory) {
  const setsVariable = slip.kind === "command" && !slip.customer;
  const [first, second] = setsVariable ? [slip.text, `term ${slip.term}`] : entryLines(slip);
  return [first, second, memory && slip.index > memory.last_applied ? "not applied" : slip.outcome ?? ""];
}

/**
 * Describe an entry. Its tick and its outcome are not on disk, so a server that is down shows neither.
 * @param {Slip} slip
 * @param {Moment["memory"]} memory
 * @param {import("../../lessons/compaction/static/disk/layout.js").Layout} layout
 */
export function largeSlipPart(slip, memory, { slip: { width }, textSize }) {
  const isApplied = memory !== null && slip.index <= memory.last_applied;
  const state = { isCommitted: isApplied, isOnDisk: true, isUnknown: !memory };
  const [, seat, outcome] = slipLines(slip, memory);
  const remarks = [slip.customer && seat, outcome].filter(Boolean).map((words, row) =>
    textPart({ x: 0, y: 41 + 16 * row }, String(words), { size: textSize, anchor: "middle", room: width })
  );
  return markup`
    <g data-hue=${hueOf(slip.term)} data-applied=${isApplied}>
      ${entrySlipPart(slip, state, { width, isLarge: true, form: "small" })}${remarks}
    </g>`;
}
