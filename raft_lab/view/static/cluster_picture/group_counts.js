/** During joint consensus, each group's count hangs from its outline, and the client who waits stands between the two. */

import { placedPart } from "../art/pen.js";
import { textWidth } from "../art/text.js";
import { markup } from "../common/dom.js";
import { clamp } from "../common/numbers.js";
import { isCampaigning, leaderOf } from "../run/cluster.js";
import { disputedVictoryTally, tallyOf } from "../run/tallies.js";
import { bubbleHeight, bubblePart, groupBorderPart, spokenCounts } from "./counts.js";
import { BUBBLE_WIDTH, byRank, isBystander, isWaiting, standsBelow } from "./stands.js";

const WIDEST_COUNT = 236;
/** The room between the two counts, with and without a client. */
const CLIENT_WIDTH = 190;
const GAP = 12;
const HANGER_LENGTH = 16;
/** How far a hanger stays from the corners of an outline, and from those of a count. */
const OUTLINE_CORNER = 50;
const COUNT_CORNER = 14;
const SHORT_HANGER = 10;
const COUNT_HEIGHT = { large: 122, small: 87 };
export const ROOM_FOR_COUNTS = {
  large: HANGER_LENGTH + COUNT_HEIGHT.large + 6,
  small: SHORT_HANGER + COUNT_HEIGHT.small + 3,
};
/** The room for a client beside the counts. */
const NARROWEST_STAND = 160;

/** @typedef {{copies: Copies, term: number}} Decision */

/**
 * Place the two counts and the clients.
 * @param {Frame} frame
 * @param {Visitor[]} visitors
 * @param {Layout} layout
 * @returns {{counts: Content[], stands: Stand[], boxes: Box[]}}
 */
export function groupCounts(frame, visitors, layout) {
  const { width, floor, maxHeight = Infinity } = layout;
  const waiting = visitors.find((visitor) => waitsForTheseGroups(visitor, frame.quorum));
  const decision = waiting?.copies ? { copies: waiting.copies, term: waiting.term } : serversDecision(frame);
  const isBetween = waiting !== undefined && hasRoomBetweenCounts(width);
  const hung = decision ? hungCounts(frame, layout, decision, isBetween ? CLIENT_WIDTH : GAP) : [];
  const boxes = hung.map(({ box }) => box);

  // A row of clients below the counts would push the buttons out of the window, so bystanders get none.
  const others = visitors.filter((visitor) => visitor !== waiting && !(decision && isBystander(visitor)));
  if (waiting && !isBetween) others.unshift({ ...waiting, copies: undefined });
  const stands = standsBelow(others, width, Math.max(floor.bottom, ...boxes.map(({ bottom }) => bottom)) + GAP);
  if (stands.some(({ box }) => box.bottom + 2 > maxHeight)) {
    return inOneRow(frame, isBetween ? [waiting, ...others] : others, layout, decision);
  }
  if (isBetween) stands.unshift(standInRow(waiting, width / 2, layout));
  return { counts: markup`${hung.map(({ part }) => part)}`, stands, boxes };
}

/**
 * Place counts and clients in a picture that has no room for a second row. If the victims need the whole row, they get
 * it.
 * @param {Frame} frame
 * @param {Visitor[]} visitors the most important first
 * @param {Layout} layout
 * @param {Decision | undefined} decision
 */
function inOneRow(frame, visitors, layout, decision) {
  const { width } = layout;
  const sideWidth = (width - CLIENT_WIDTH) / 2 - WIDEST_COUNT;
  const middle = hasRoomBetweenCounts(width) ? [width / 2] : [];
  const places = sideWidth >= NARROWEST_STAND ? [...middle, sideWidth / 2, width - sideWidth / 2] : middle;
  if (!decision || visitors.filter(({ isVictim }) => isVictim).length > places.length) {
    const shown = byRank(visitors.slice(0, Math.floor(width / CLIENT_WIDTH)));
    const stands = shown.map((visitor, index) => standInRow(visitor, (index + 0.5) * width / shown.length, layout));
    return { counts: markup``, stands, boxes: [] };
  }
  const hung = hungCounts(frame, layout, decision, middle.length ? CLIENT_WIDTH : GAP);
  const stands = visitors.slice(0, places.length).map((visitor, index) => standInRow(visitor, places[index], layout));
  return { counts: markup`${hung.map(({ part }) => part)}`, stands, boxes: hung.map(({ box }) => box) };
}

/** @param {number} width of the picture */
function hasRoomBetweenCounts(width) {
  return width >= 2 * (BUBBLE_WIDTH + GAP) + CLIENT_WIDTH;
}

/** @param {Layout} layout */
function hasLargeCounts({ height, floor }) {
  return Math.round(height - floor.bottom) >= ROOM_FOR_COUNTS.large;
}

/**
 * Does a client wait for majorities of the very groups that have outlines?
 * @param {Visitor} visitor
 * @param {Configuration} joint
 */
function waitsForTheseGroups(visitor, joint) {
  return isWaiting(visitor) && !visitor.isVictim && areAbout(visitor.copies?.counts ?? [], joint);
}

/**
 * @param {Count[]} counts
 * @param {Configuration} joint
 */
function areAbout(counts, { old, voters }) {
  const membersOf = (/** @type {Count} */ { members }) => members.map(({ id }) => id).sort();
  return JSON.stringify(counts.map(membersOf)) === JSON.stringify([old.toSorted(), voters.toSorted()]);
}

/**
 * Return what the servers themselves need both groups for: a leader's newest entry, or else a candidate's votes. If a
 * term has two leaders, their votes come first.
 * @param {Frame} frame
 * @returns {Decision | undefined}
 */
function serversDecision(frame) {
  const candidates = Object.keys(frame.servers).filter((id) => isCampaigning(frame.servers[id]));
  const tallies = [
    ...Object.keys(frame.servers).map((id) => ({ id, tally: disputedVictoryTally(frame, id) })),
    ...[leaderOf(frame), ...candidates].map((id) => ({ id, tally: tallyOf(frame, id) })),
  ];
  for (const { id, tally } of tallies) {
    if (!tally || !areAbout(tally.counts, frame.quorum)) continue;
    const about = tally.unit === "copy" ? `${tally.about} is confirmed by` : `${tally.about} for ${id}`;
    return { copies: { about, counts: tally.counts, why: "" }, term: frame.servers[id].term };
  }
  return undefined;
}

/**
 * Describe the two counts, with the boxes that they cover.
 * @param {Frame} frame
 * @param {Layout} layout
 * @param {Decision} decision
 * @param {number} gap between them
 */
function hungCounts(frame, layout, { copies, term }, gap) {
  const width = Math.min(WIDEST_COUNT, (layout.width - gap) / 2 - 8);
  const top = layout.floor.bottom + (hasLargeCounts(layout) ? HANGER_LENGTH : SHORT_HANGER);
  const room = (layout.maxHeight ?? Infinity) - top - 2;
  const single = { ...copies, counts: copies.counts.slice(0, 1) };
  const isLarge = hasLargeCounts(layout) && bubbleHeight(single, width, true) <= room;
  const why = bubbleHeight(single, width, isLarge) <= room ? copies.why : "";
  return copies.counts.map((count) => {
    const border = count.name === "old" ? "old" : "new";
    const left = border === "old" ? (layout.width - gap) / 2 - width : (layout.width + gap) / 2;
    const own = { ...copies, about: titleOf(border, copies.about, width), counts: [count], why };
    const box = { left, top, right: left + width, bottom: top + bubbleHeight(own, width, isLarge) };
    const bubble = bubblePart({ copies: own, term, width, isLarge, border }, frame);
    const part = markup`
      <g class="rl-group-count" role="img" aria-label=${spokenCounts(own)} data-group=${border}>
        <g stroke-linecap="butt">${hangerPart(border, layout, box)}</g>
        ${placedPart({ x: left, y: top }, bubble)}
      </g>`;
    return { part, box };
  });
}

/**
 * Return the words above a count, such as "Old list: Ben’s order is on". If room is short, "list" is left out.
 * @param {"old" | "new"} group
 * @param {string} about
 * @param {number} width of the count
 */
function titleOf(group, about, width) {
  const name = group === "old" ? "Old" : "New";
  const title = `${name} list: ${about}`;
  return textWidth(title, { size: 13 }) <= width - 2 * COUNT_CORNER ? title : `${name}: ${about}`;
}

/**
 * Describe the line from an outline down to its count, if the count is right below it.
 * @param {"old" | "new"} group
 * @param {Layout} layout
 * @param {Box} count
 */
function hangerPart(group, { outlines, floor }, { left, right, top }) {
  const outline = /** @type {Outlines} */ (outlines)[group];
  const x = clamp((left + right) / 2, outline.left + OUTLINE_CORNER, outline.right - OUTLINE_CORNER);
  const isLowest = floor.bottom - outline.bottom <= HANGER_LENGTH;
  const isAboveCount = left + COUNT_CORNER < x && x < right - COUNT_CORNER;
  return isLowest && isAboveCount && groupBorderPart(`M${x} ${outline.bottom + 1}V${top}`, group);
}

/**
 * @param {Visitor} visitor
 * @param {number} x
 * @param {Layout} layout
 * @returns {Stand}
 */
function standInRow(visitor, x, layout) {
  const bottom = layout.height - 2;
  const room = Math.min(CLIENT_WIDTH - 16, 2 * Math.min(x, layout.width - x) - 4);
  const lacksMajority = visitor.state === "waiting" && visitor.copies?.why === "" && visitor.copies.counts.length > 1;
  return {
    visitor: lacksMajority ? { ...visitor, words: "waits for both" } : visitor,
    box: { left: x - room / 2, right: x + room / 2, top: layout.floor.bottom + 4, bottom },
    feet: { x: visitor.tickets.length ? x - 38 : x, y: bottom - 23 },
    scale: hasLargeCounts(layout) ? 0.8 : 0.5,
    facing: 1,
    nameAt: { x, y: bottom - 5, room, anchor: "middle" },
    hasNoArrow: true,
  };
}
