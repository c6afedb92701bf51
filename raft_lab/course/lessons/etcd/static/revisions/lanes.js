/** The upper half of the picture: each key's versions, and the frame or the cut on top of them. */

import {
  ACCENT,
  CARD,
  centredPath,
  discPart,
  EDGE,
  INK,
  PAPER,
  placedPart,
  roundedPath,
  shapePart,
  SOFT,
  strokePart,
} from "../../../../../view/static/art/pen.js";
import { facePart } from "../../../../../view/static/art/people.js";
import { slipPaperPart } from "../../../../../view/static/art/slips.js";
import { BOLD, textPart } from "../../../../../view/static/art/text.js";
import { markup } from "../../../../../view/static/common/dom.js";
import { hueOf } from "../../../../../view/static/common/theme.js";
import { hasCut } from "./moves.js";

/** @import { Lane, Past, Place, Version } from "./types.d.ts" */
/** @import { Layout } from "./layout.js" */

const LEAST_WIDTH_FOR_A_FACE = 108;

/**
 * @param {Past} past
 * @param {Place} place
 * @param {Layout} layout
 */
export function lanesPart(past, place, layout) {
  const cut = hasCut(place) ? place.revision : past.first;
  const { left, top, lanesBottom, margin, isWide } = layout;
  const compacted = `M${left} ${top}H${layout.startOf(cut)}V${lanesBottom}H${left}z`;
  const lanes = past.lanes.map((lane, row) => {
    const bars = lane.versions.map((version) => barPart(lane, version, cut, layout));
    return placedPart({ x: 0, y: layout.barY(row) }, [namePart(lane.key, layout), bars]);
  });
  return markup`
    <g>${past.lanes.map((_, row) => shelfPart(row, layout))}</g>
    ${shapePart(compacted, "var(--rl-off)", "none")}
    <g>${isWide && textPart({ x: margin + 10, y: 31 }, "revision", { size: 15, colour: SOFT })}</g>
    <g>${past.reads.map((_, column) => headingPart(past.first + column, past.latest, cut, layout))}</g>
    <g data-hue=${hueOf(1)}>${lanes}</g>`;
}

/**
 * @param {number} row
 * @param {Layout} layout
 */
function shelfPart(row, { margin, right, lanesTop, lanePitch }) {
  const shelf = { x: margin, y: lanesTop + row * lanePitch, width: right - margin, height: lanePitch - 3 };
  return shapePart(roundedPath(shelf, 8), "var(--rl-floor)", "none");
}

/**
 * @param {string} key
 * @param {Layout} layout
 */
function namePart(key, { isWide, margin, left, right, barHeight }) {
  const x = margin + 10;
  if (isWide) return textPart({ x, y: 5 }, key, { size: key.length > 16 ? 12 : 16, weight: BOLD, room: left - x - 6 });
  return textPart({ x, y: -4 - barHeight / 2 }, key, { weight: BOLD, room: right - x });
}

/**
 * @param {number} revision
 * @param {number} latest
 * @param {number} cut
 * @param {Layout} layout
 */
function headingPart(revision, latest, cut, layout) {
  const room = layout.columnWidth - 8;
  const place = { x: layout.middleOf(revision), y: 31 };
  const hasRoomForWords = room > 104;
  if (revision < cut) {
    const words = hasRoomForWords ? `${revision} · compacted` : `${revision}`;
    return textPart(place, words, {
      size: 14,
      colour: SOFT,
      anchor: "middle",
      room: hasRoomForWords ? room - 20 : room,
    });
  }
  const words = revision === latest && hasRoomForWords ? `${revision} · now` : `${revision}`;
  return textPart(place, words, { size: 20, weight: BOLD, anchor: "middle", room });
}

/**
 * Describe a version around y = 0.
 * @param {Lane} lane
 * @param {Version} version
 * @param {number} cut
 * @param {Layout} layout
 */
function barPart({ seat }, { value, version, mod_revision, last_revision }, cut, layout) {
  const gap = layout.isWide ? 5 : 2;
  const left = layout.startOf(Math.max(mod_revision, layout.first)) + gap;
  const width = layout.startOf(last_revision + 1) - gap - left;
  const height = layout.barHeight;
  const isLarge = height > 44;
  const size = isLarge ? 16 : 13;
  let drawing;
  if (value === null) {
    drawing = [
      shapePart(centredPath(width, height, 7), CARD, EDGE, 1.4),
      textPart({ x: 0, y: 5 }, "deleted", { size, weight: BOLD, anchor: "middle", room: width - 2, colour: INK }),
    ];
  } else {
    const hasFace = Boolean(seat) && layout.columnWidth - 2 * gap >= LEAST_WIDTH_FOR_A_FACE;
    const indent = hasFace ? 48 : 2 * gap;
    const [x, room] = [indent - width / 2, width - indent - 3];
    let details = room > 48 ? `version ${version}` : `v. ${version}`;
    if (mod_revision < layout.first) {
      details = room > 180 ? `${details}, since revision ${mod_revision}` : `since ${mod_revision}`;
    }
    drawing = [
      slipPaperPart(width, height, true),
      textPart({ x, y: -2 }, value, { size, weight: BOLD, room }),
      textPart({ x, y: isLarge ? 16 : 12 }, details, { size: isLarge ? 14 : 12, room }),
      hasFace && placedPart({ x: 24 - width / 2, y: 2, scale: isLarge ? 0.52 : 0.38 }, facePart(value)),
    ];
  }
  return markup`<g data-forgotten=${last_revision < cut}>${placedPart({ x: left + width / 2, y: 0 }, drawing)}</g>`;
}

/**
 * Describe what the reader drags: the frame of a read, or the cut.
 * @param {Past} past
 * @param {Place} place
 * @param {Layout} layout
 */
export function handlePart(past, place, layout) {
  const { top, lanesBottom, columnWidth } = layout;
  const x = layout.startOf(place.revision);
  const frame = roundedPath({ x, y: top, width: columnWidth, height: lanesBottom - top + 2 }, 8);
  const knob = hasCut(place) ? { x, y: top + 18 } : { x: x + columnWidth / 2, y: lanesBottom + 6 };
  const knobPart = [
    discPart(knob, 13, ACCENT, PAPER),
    placedPart(knob, strokePart("M-3.5 -4 -8 0 -3.5 4M3.5 -4 8 0 3.5 4", PAPER)),
  ];
  return [
    strokePart(hasCut(place) ? `M${x} ${top}V${lanesBottom}` : frame, ACCENT, 3),
    past.first < past.latest && knobPart,
  ];
}
