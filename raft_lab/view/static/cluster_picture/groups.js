/**
 * The picture of joint consensus. The old group has a single outline and the new group a double one, and servers that
 * count in both sit where the outlines overlap.
 */

import { ACCENT, centredPath, INK, PAPER, placedPart, roundedPath, shapePart } from "../art/pen.js";
import { BOLD, textPart, textWidth } from "../art/text.js";
import { markup } from "../common/dom.js";
import { groupBorderPart } from "./counts.js";
import { grown, intersect, overlapOf, rectangleOf, unionOf } from "./geometry.js";
import { ROOM_FOR_COUNTS } from "./group_counts.js";
import { cardSizesFor, footprintOf, pitchOf } from "./seating.js";
import { groupNumber } from "./tear.js";

const MARGIN = 14;
/** The room between the cards of two sections, through which an outline runs. */
const SECTION_GAP = 26;
/** The room above the hats, for the names of the groups. */
const TITLE_ROOM = 12;
/** In a single row, every second card is this much lower, so that links can pass. */
const STAGGER = 62;
const FLAT_STAGGER = 36;
/** Without clients, there is room to spread the cards further, so that a stamp fits between them. */
const TALL_STAGGER = 130;
/** In a narrower picture, the sections are one below another. */
const NARROWEST_ROW = { usual: 640, inLimitedHeight: 560 };
const WIDEST_PITCH = 205;

/**
 * Return the most generous plan that fits the height. First the row gets flatter, then the counts get smaller, and then
 * the cards. If none fits, return the lowest.
 * @param {LayoutFacts} layoutFacts
 * @param {Configuration} joint
 * @returns {Plan}
 */
export function groupsPlan(layoutFacts, joint) {
  const { ids, maxHeight, needsRoomForClients } = layoutFacts;
  const usualStagger = needsRoomForClients ? STAGGER : TALL_STAGGER;
  const plans = cardSizesFor(ids.length).flatMap((card) => [
    planWith(layoutFacts, joint, { card, stagger: usualStagger, countsHeight: ROOM_FOR_COUNTS.large }),
    planWith(layoutFacts, joint, { card, stagger: FLAT_STAGGER, countsHeight: ROOM_FOR_COUNTS.large }),
    planWith(layoutFacts, joint, { card, stagger: FLAT_STAGGER, countsHeight: ROOM_FOR_COUNTS.small }),
    planWith(layoutFacts, joint, { card, stagger: 0, countsHeight: ROOM_FOR_COUNTS.small }),
  ]);
  return plans.find(({ height }) => height <= maxHeight) ?? plans[plans.length - 1];
}

/**
 * Seat the servers in sections: only old, both, only new, and neither. They go from left to right if the picture is
 * wide enough, and otherwise from top to bottom.
 * @param {LayoutFacts} layoutFacts
 * @param {Configuration} joint
 * @param {{card: CardSize, stagger: number, countsHeight: number}} measures
 * @returns {Plan}
 */
function planWith({ width, maxHeight, ids, partition }, { old, voters }, { card, stagger, countsHeight }) {
  const isOld = (/** @type {string} */ id) => old.includes(id);
  const isNew = (/** @type {string} */ id) => voters.includes(id);
  const groupOf = (/** @type {string} */ id) => groupNumber(partition, id);
  const newcomers = ids.filter((id) => !isOld(id) && isNew(id));
  const reachesNewcomer = (/** @type {string} */ id) => newcomers.some((other) => groupOf(other) === groupOf(id));
  const inBoth = ids.filter((id) => isOld(id) && isNew(id));
  const sections = [
    ids.filter((id) => isOld(id) && !isNew(id)),
    [...inBoth.filter((id) => !reachesNewcomer(id)), ...inBoth.filter(reachesNewcomer)], // keeps each side together
    newcomers,
    ids.filter((id) => !isOld(id) && !isNew(id)),
  ].filter((section) => section.length > 0);
  const narrowestRow = maxHeight < Infinity ? NARROWEST_ROW.inLimitedHeight : NARROWEST_ROW.usual;
  const sideBySide = width >= narrowestRow ? seatsSideBySide(sections, card, width, stagger) : undefined;
  const seats = sideBySide ?? seatsOneBelowAnother(sections, card, width);

  /** @type {(isMember: (id: string) => boolean) => Box} */
  const boxOf = (isMember) =>
    unionOf([...seats].filter(([id]) => isMember(id)).map(([, seat]) => footprintOf(seat, card)));
  const all = boxOf(() => true);
  const across = sideBySide ? { top: all.top, bottom: all.bottom } : { left: all.left, right: all.right };
  const oldBox = grown({ ...boxOf(isOld), ...across }, 4);
  const newBox = grown({ ...boxOf(isNew), ...across }, 14);
  const outlines = { old: { ...oldBox, top: oldBox.top + 2 }, new: { ...newBox, top: newBox.top + 2 } };
  const floor = unionOf([grown(all, 4), outlines.old, outlines.new]);

  const order = sections.flat();
  const borderCount = order.slice(1).filter((id, index) => groupOf(id) !== groupOf(order[index])).length;
  const height = floor.bottom + countsHeight;
  return { kind: "groups", height, floor, card, seats, outlines, mixesPartition: borderCount >= partition.length };
}

/**
 * Seat the sections in as few rows as possible, or return undefined if they need too many.
 * @param {string[][]} sections
 * @param {CardSize} card
 * @param {number} width
 * @param {number} stagger
 */
function seatsSideBySide(sections, card, width, stagger) {
  const pitch = pitchOf(card);
  const room = width - 2 * MARGIN - 16 - SECTION_GAP * (sections.length - 1);
  const columnsFor = (/** @type {number} */ rows) => sections.map(({ length }) => Math.ceil(length / rows));
  const totalOf = (/** @type {number[]} */ columns) => columns.reduce((total, count) => total + count);
  const rows = [1, 2, 3, 4, 5].find((count) => totalOf(columnsFor(count)) * (pitch.x - 12) <= room);
  if (!rows) return undefined;

  const columns = columnsFor(rows);
  const columnWidth = Math.min(WIDEST_PITCH, room / totalOf(columns));
  const top = MARGIN + TITLE_ROOM - footprintOf({ x: 0, y: 0 }, card).top;
  /** @type {Map<string, Point>} */
  const seats = new Map();
  let left = MARGIN + 8 + (room - columnWidth * totalOf(columns)) / 2;
  for (const [number, section] of sections.entries()) {
    for (const [index, id] of section.entries()) {
      const y = rows === 1 ? top + (seats.size % 2 ? 0 : stagger) : top + (index % rows) * pitch.y;
      seats.set(id, { x: left + (Math.floor(index / rows) + 0.5) * columnWidth, y });
    }
    left += columns[number] * columnWidth + SECTION_GAP;
  }
  return seats;
}

/**
 * @param {string[][]} sections
 * @param {CardSize} card
 * @param {number} width
 */
function seatsOneBelowAnother(sections, card, width) {
  const pitch = pitchOf(card);
  const room = width - 2 * MARGIN;
  const columns = Math.max(2, Math.floor(room / pitch.x));
  /** @type {Map<string, Point>} */
  const seats = new Map();
  let y = MARGIN + TITLE_ROOM - footprintOf({ x: 0, y: 0 }, card).top;
  for (const section of sections) {
    for (let first = 0; first < section.length; first += columns) {
      const row = section.slice(first, first + columns);
      for (const [index, id] of row.entries()) {
        seats.set(id, { x: width / 2 + (index - (row.length - 1) / 2) * room / columns, y });
      }
      y += pitch.y;
    }
    y += SECTION_GAP;
  }
  return seats;
}

/**
 * Describe the ground under the two groups.
 * @param {Outlines} outlines
 */
export function groupGroundPart(outlines) {
  const both = intersect(outlines.old, outlines.new) && pathOf(overlapOf(outlines.old, outlines.new));
  return markup`
    <path d=${pathOf(outlines.old)} fill="var(--rl-floor)" />
    <path d=${pathOf(outlines.new)} fill="color-mix(in srgb, #56b4e9 15%, var(--rl-paper))" />
    <path d=${both} fill=${PAPER} />`;
}

/**
 * Describe the two outlines with their names.
 * @param {Outlines} outlines
 * @param {Space} space
 */
export function outlinesPart(outlines, space) {
  const groups = /** @type {const} */ (["old", "new"]);
  const borders = groups.map((group) => {
    return markup`<g class="rl-outline" data-group=${group}>${groupBorderPart(pathOf(outlines[group]), group)}</g>`;
  });
  return markup`${borders}${groups.map((group) => titlePart(group, outlines[group], space))}`;
}

/** In a narrower picture, both names fit on one edge only in small letters. */
const NARROW_STAGE = 420;

/**
 * Describe a group's name on its outline: on the top edge if there is room, and otherwise on the bottom one.
 * @param {"old" | "new"} group
 * @param {Box} outline
 * @param {Space} space
 */
function titlePart(group, outline, space) {
  const words = group === "old" ? "Old list" : "New list";
  const style = {
    size: space.bounds.right - space.bounds.left < NARROW_STAGE ? 13 : 17,
    weight: BOLD,
    colour: group === "old" ? INK : ACCENT,
  };
  const size = { width: textWidth(words, style) + 20, height: 26 };
  const xs = [outline.left + size.width / 2 + 26, outline.right - size.width / 2 - 26];
  const places = [outline.top, outline.bottom].flatMap((y) =>
    (group === "old" ? xs : xs.toReversed()).map((x) => ({ x, y }))
  );
  const place = space.takeFirst(size, places) ?? places[group === "old" ? 2 : 0]; // without room, on opposite edges
  return placedPart(place, [
    shapePart(centredPath(size.width, size.height, 13), PAPER, style.colour, 2),
    textPart({ x: 0, y: 6 }, words, { ...style, anchor: "middle" }),
  ]);
}

/** @param {Box} outline */
function pathOf(outline) {
  return roundedPath(rectangleOf(outline), 34);
}
