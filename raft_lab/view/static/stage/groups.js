/**
 * The picture of joint consensus. The old group has a single outline and the new group a double one, and servers that count
 * in both sit where the outlines overlap. Each group's count hangs from its outline.
 */

import { ACCENT, centredPath, INK, PAPER, placedPart, roundedPath, shapePart } from "../art/pen.js";
import { BOLD, textPart, textWidth } from "../art/text.js";
import { markup } from "../common/dom.js";
import { clamp } from "../common/numbers.js";
import { isCampaigning, leaderOf } from "../run/cluster.js";
import { tallyOf } from "../run/tallies.js";
import { bubbleHeight, bubblePart, groupBorderPart, spokenCounts } from "./counts.js";
import { grown, intersect, rectangleOf, unionOf } from "./geometry.js";
import { cardSizeFor, footprintOf, pitchOf } from "./seating.js";
import { byRank, standsInStrips } from "./stands.js";

const MARGIN = 14;
/** The room between the cards of two sections, through which an outline runs. */
const SECTION_GAP = 26;
/** The room above the hats, for the names of the groups. */
const TITLE_ROOM = 12;
/** In a single row, every second card is this much lower, so that links can pass. */
const STAGGER = 62;
const WIDEST_PITCH = 205;
const WIDEST_COUNT = 236;
/** The room between the two counts for a client. */
const CLIENT_WIDTH = 190;
const HANGER_LENGTH = 16;
const COUNTS_HEIGHT = 122;
const MOST_OTHER_CLIENTS = 3;

/**
 * Seat the servers in sections: only old, both, only new, and neither. They go from left to right if the stage is wide
 * enough, and otherwise from top to bottom.
 * @param {Situation} situation
 * @param {Configuration} joint
 * @returns {Plan}
 */
export function groupsPlan({ width, ids, partition }, { old, voters }) {
  const card = cardSizeFor(ids.length);
  const isOld = (/** @type {string} */ id) => old.includes(id);
  const isNew = (/** @type {string} */ id) => voters.includes(id);
  const sections = [
    ids.filter((id) => isOld(id) && !isNew(id)),
    ids.filter((id) => isOld(id) && isNew(id)),
    ids.filter((id) => !isOld(id) && isNew(id)),
    ids.filter((id) => !isOld(id) && !isNew(id)),
  ].filter((section) => section.length > 0);
  const seats = seatsSideBySide(sections, card, width) ?? seatsOneBelowAnother(sections, card, width);

  /** @type {(isMember: (id: string) => boolean) => Box} */
  const boxOf = (isMember) =>
    unionOf([...seats].filter(([id]) => isMember(id)).map(([, seat]) => footprintOf(seat, card)));
  const all = boxOf(() => true);
  const isSideBySide = new Set([...seats.values()].map(({ x }) => x)).size >= sections.length && width >= 640;
  const across = isSideBySide ? { top: all.top, bottom: all.bottom } : { left: all.left, right: all.right };
  const oldBox = grown({ ...boxOf(isOld), ...across }, 4);
  const newBox = grown({ ...boxOf(isNew), ...across }, 14);
  const outlines = { old: { ...oldBox, top: oldBox.top + 2 }, new: { ...newBox, top: newBox.top + 2 } };
  const floor = unionOf([grown(all, 4), outlines.old, outlines.new]);

  const order = sections.flat();
  const groupOf = (/** @type {string} */ id) => partition.findIndex((group) => group.includes(id));
  const borderCount = order.slice(1).filter((id, index) => groupOf(id) !== groupOf(order[index])).length;
  const height = floor.bottom + HANGER_LENGTH + COUNTS_HEIGHT + 6;
  return { kind: "groups", height, floor, card, seats, outlines, mixesPartition: borderCount >= partition.length };
}

/**
 * Seat the sections in as few rows as possible, or return undefined if they need too many.
 * @param {string[][]} sections
 * @param {CardSize} card
 * @param {number} width
 */
function seatsSideBySide(sections, card, width) {
  if (width < 640) return undefined;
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
      const y = rows === 1 ? top + (seats.size % 2 ? 0 : STAGGER) : top + (index % rows) * pitch.y;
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
  return markup`
    <path d=${pathOf(outlines.old)} fill="var(--rl-floor)" />
    <path d=${pathOf(outlines.new)} fill="color-mix(in srgb, #56b4e9 15%, var(--rl-paper))" />
    ${intersect(outlines.old, outlines.new) && markup`<path d=${pathOf(overlapOf(outlines))} fill=${PAPER} />`}`;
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

/**
 * Place the two counts under their groups, and the client who waits for them in between. Other clients come below.
 * @param {Frame} frame
 * @param {Visitor[]} visitors
 * @param {Layout} layout
 * @returns {{counts: Content[], stands: Stand[], boxes: Box[]}}
 */
export function groupCounts(frame, visitors, layout) {
  const { width, floor } = layout;
  const waiting = visitors.find((one) => one.copies?.counts.length === 2 && !one.isVictim && one.state !== "served");
  const decision = waiting?.copies ? { copies: waiting.copies, term: waiting.term } : serversDecision(frame);
  const hasRoomForClient = waiting !== undefined && width >= 2 * 204 + CLIENT_WIDTH + 2 * MARGIN;
  const gap = hasRoomForClient ? CLIENT_WIDTH : 12;
  const countWidth = Math.min(WIDEST_COUNT, (width - gap) / 2 - 8);
  const top = floor.bottom + HANGER_LENGTH;

  const hung = (decision?.copies.counts ?? []).map((count) => {
    const left = count.name === "old" ? (width - gap) / 2 - countWidth : (width + gap) / 2;
    return hungCount(frame, layout, /** @type {Decision} */ (decision), count, { left, top, width: countWidth });
  });
  const boxes = hung.map(({ box }) => box);
  const bottom = Math.max(top - HANGER_LENGTH / 2, ...boxes.map((box) => box.bottom + 12));
  const others = visitors.filter((one) => one !== waiting || !hasRoomForClient).slice(0, MOST_OTHER_CLIENTS)
    .map((one) => (one === waiting ? { ...one, copies: undefined } : one));
  const stands = standsInStrips(byRank(others), width, bottom).map((stand) => ({ ...stand, hasNoArrow: true }));
  if (hasRoomForClient) stands.unshift({ ...standBetweenCounts(waiting, width / 2, top), hasNoArrow: true });
  return { counts: markup`${hung.map(({ part }) => part)}`, stands, boxes };
}

/** @typedef {{copies: Copies, term: number}} Decision */

/**
 * Return what the servers themselves need two majorities for: a leader's newest entry, or else a candidate's votes.
 * @param {Frame} frame
 * @returns {Decision | undefined}
 */
function serversDecision(frame) {
  const candidates = Object.keys(frame.servers).filter((id) => isCampaigning(frame.servers[id]));
  for (const id of [leaderOf(frame), ...candidates]) {
    const tally = tallyOf(frame, id);
    if (tally?.counts.length !== 2) continue;
    const about = tally.unit === "copy" ? `${tally.about} is confirmed by` : `${id} has ${tally.about} of`;
    return { copies: { about, counts: tally.counts, why: "" }, term: frame.servers[id].term };
  }
  return undefined;
}

/**
 * @param {Frame} frame
 * @param {Layout} layout
 * @param {Decision} decision
 * @param {Count} count
 * @param {{left: number, top: number, width: number}} place
 */
function hungCount(frame, { outlines, floor }, decision, count, { left, top, width }) {
  const border = count.name === "old" ? "old" : "new";
  const title = border === "old" ? "Old" : "New";
  const about = `${title}${
    width >= WIDEST_COUNT && decision.copies.about.length < 20 ? " group" : ""
  }: ${decision.copies.about}`;
  const copies = { ...decision.copies, about, counts: [count] };
  const outline = /** @type {Outlines} */ (outlines)[border];
  const x = clamp(left + width / 2, outline.left + 50, outline.right - 50);
  const canHang = floor.bottom - outline.bottom < 20 && left + 14 < x && x < left + width - 14;
  const part = markup`
    <g class="rl-group-count" role="img" aria-label=${spokenCounts(copies)} data-group=${border}>
      <g stroke-linecap="butt">${canHang && groupBorderPart(`M${x} ${outline.bottom + 1}V${top}`, border)}</g>
      ${
    placedPart({ x: left, y: top }, bubblePart({ copies, term: decision.term, width, isLarge: true, border }, frame))
  }
    </g>`;
  return { part, box: { left, top, right: left + width, bottom: top + bubbleHeight(copies, width, true) } };
}

/**
 * @param {Visitor} visitor
 * @param {number} x
 * @param {number} top
 * @returns {Stand}
 */
function standBetweenCounts(visitor, x, top) {
  const bottom = top + COUNTS_HEIGHT + 6;
  const room = CLIENT_WIDTH - 16;
  const box = { left: x - room / 2, right: x + room / 2, top: top - 12, bottom };
  const feet = { x: visitor.tickets.length ? x - 38 : x, y: bottom - 22 };
  const words = visitor.words === "waits" && visitor.copies?.why === "" ? "waits for both" : visitor.words;
  return {
    visitor: { ...visitor, words },
    box,
    feet,
    scale: 0.8,
    facing: 1,
    nameAt: { x, y: bottom - 3, room, anchor: "middle" },
  };
}

/**
 * Describe a group's name on its outline: on the top edge if there is room, and otherwise on the bottom one.
 * @param {"old" | "new"} group
 * @param {Box} outline
 * @param {Space} space
 */
function titlePart(group, outline, space) {
  const words = group === "old" ? "Old group" : "New group";
  const style = { size: 17, weight: BOLD, colour: group === "old" ? INK : ACCENT };
  const size = { width: textWidth(words, style) + 20, height: 26 };
  const xs = [outline.left + size.width / 2 + 26, outline.right - size.width / 2 - 26];
  const places = [outline.top, outline.bottom].flatMap((y) =>
    (group === "old" ? xs : xs.toReversed()).map((x) => ({ x, y }))
  );
  const place = space.takeFirst(size, places) ?? places[0];
  return placedPart(place, [
    shapePart(centredPath(size.width, size.height, 13), PAPER, style.colour, 2),
    textPart({ x: 0, y: 6 }, words, { ...style, anchor: "middle" }),
  ]);
}

/** @param {Outlines} outlines */
function overlapOf({ old, new: recent }) {
  return {
    left: Math.max(old.left, recent.left),
    top: Math.max(old.top, recent.top),
    right: Math.min(old.right, recent.right),
    bottom: Math.min(old.bottom, recent.bottom),
  };
}

/** @param {Box} outline */
function pathOf(outline) {
  return roundedPath(rectangleOf(outline), 34);
}
