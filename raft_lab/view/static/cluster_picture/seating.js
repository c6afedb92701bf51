/** Where the servers sit on the floor: in a ring, clockwise from the left, so that links meet in the free middle. */

import { AWNING_HAT_HEIGHT, HAT_HEIGHT } from "../art/hats.js";
import { interpolate, wrappingAt } from "../common/numbers.js";
import { intersect, spread } from "./geometry.js";
import { groupNumber } from "./tear.js";

/** @type {CardSize} */
export const FULL_CARD = { width: 124, height: 78, hatHeight: AWNING_HAT_HEIGHT, scale: 1, isSmall: false };
/** @type {CardSize} */
export const SMALL_CARD = { width: 84, height: 50, hatHeight: HAT_HEIGHT, scale: 1, isSmall: true };
/**
 * A small card that still has room for the shop's awning.
 * @type {CardSize}
 */
export const MEDIUM_CARD = { ...SMALL_CARD, width: 100, hatHeight: AWNING_HAT_HEIGHT };
const MAX_FULL_CARDS = 7;
/** The room for a line of notes below a card. */
export const NOTES_HEIGHT = 18;
/** How far an awning or a hat may reach beyond each side of its card. */
const EAVES = 8;
export const USUAL_FLOOR_HEIGHT = 342;
/** The room between two rows or columns of cards, for a tear or a message. */
const AISLE = 14;

/**
 * The seats of the usual numbers of servers, as fractions of the floor's width and height.
 * @type {Record<number, [number, number][]>}
 */
export const RINGS = {
  1: [[0.5, 0.5]],
  2: [[0.02, 0.62], [0.98, 0.62]],
  3: [[0.03, 0.52], [0.8, 0.04], [0.92, 1]],
  4: [[0, 0.52], [0.5, 0], [1, 0.52], [0.5, 1]],
  5: [[0, 0.48], [0.43, 0], [1, 0.14], [1, 1], [0.52, 1]],
  6: [[0, 0.52], [0.29, 0], [0.71, 0], [1, 0.52], [0.71, 1], [0.29, 1]],
  7: [[0, 0.52], [0.23, 0], [0.5, 0], [0.77, 0], [1, 0.52], [0.7, 1], [0.3, 1]],
};
/**
 * The seats on a floor that is too narrow for the ring. A third row would make the picture too high.
 * @type {Record<number, [number, number][]>}
 */
const TWO_ROWS = {
  6: [[0, 0.04], [0.5, 0], [1, 0.04], [1, 0.96], [0.5, 1], [0, 0.96]],
};
/** On a narrower floor, cards move closer to its edges. */
const ROOMY_FLOOR = 560;
/** The room above two cards for their cable. */
const CABLE_ROOM = 40;
export const NARROWEST_RING = 440;

/** @param {number} serverCount */
export function cardSizeFor(serverCount) {
  return serverCount > MAX_FULL_CARDS ? SMALL_CARD : FULL_CARD;
}

/**
 * Return the sizes of cards to try in a low room, the largest first.
 * @param {number} serverCount
 */
export function cardSizesFor(serverCount) {
  return serverCount > MAX_FULL_CARDS ? [SMALL_CARD] : [FULL_CARD, MEDIUM_CARD, SMALL_CARD];
}

/**
 * Return all the room that a card may need, with the highest hat and with notes.
 * @param {Point} seat the middle of the card
 * @param {CardSize} card
 * @returns {Box}
 */
export function footprintOf({ x, y }, { width, height, hatHeight, scale }) {
  return {
    left: x - (width / 2 + EAVES) * scale,
    right: x + (width / 2 + EAVES) * scale,
    top: y - (height / 2 + hatHeight) * scale,
    bottom: y + (height / 2 + NOTES_HEIGHT) * scale,
  };
}

/**
 * Return how far apart the seats in a grid must be.
 * @param {CardSize} card
 */
export function pitchOf(card) {
  const { left, right, top, bottom } = footprintOf({ x: 0, y: 0 }, card);
  return { x: right - left + AISLE, y: bottom - top + AISLE / 2 };
}

/**
 * Seat some servers on a floor whose top left corner is at (0, 0).
 * @param {number} count
 * @param {number} width of the floor
 * @returns {{seats: Point[], height: number}} the seats in clockwise order, and the height of the floor
 */
export function seatsOnFloor(count, width) {
  const card = cardSizeFor(count);
  const patterns = width >= NARROWEST_RING ? [RINGS[count], TWO_ROWS[count]] : [];
  for (const pattern of patterns.filter(Boolean)) {
    const { left, top, right, bottom } = rangeOfSeats(card, width, USUAL_FLOOR_HEIGHT);
    const seats = pattern.map(([x, y]) => ({ x: interpolate(left, right, x), y: interpolate(top, bottom, y) }));
    if (areApart(seats, card)) return { seats, height: USUAL_FLOOR_HEIGHT };
  }
  return seatsAlongEdges(count, card, width);
}

/**
 * Return the order in which servers take the seats. It is their own order, unless the groups of a partition would then
 * be mixed, so that no tear could separate them.
 * @param {string[]} ids
 * @param {string[][]} groups
 */
export function seatingOrder(ids, groups) {
  const groupOf = (/** @type {string} */ id) => groupNumber(groups, id);
  const borders = ids.filter((id, index) => groupOf(id) !== groupOf(wrappingAt(ids, index + 1)));
  return borders.length <= groups.length ? ids : ids.toSorted((a, b) => groupOf(a) - groupOf(b));
}

/**
 * Return the box in which the middles of cards can be. The highest hat may reach a little beyond the floor.
 * @param {CardSize} card
 * @param {number} width
 * @param {number} height
 */
export function rangeOfSeats(card, width, height) {
  const { right, top, bottom } = footprintOf({ x: 0, y: 0 }, card);
  const side = right + (width < ROOMY_FLOOR ? 8 : AISLE);
  return {
    left: side,
    right: width - side,
    top: -top + (card.hatHeight === HAT_HEIGHT ? 10 : -8),
    bottom: height - bottom - 2,
  };
}

/**
 * @param {Point[]} seats
 * @param {CardSize} card
 */
function areApart(seats, card) {
  const footprints = seats.map((seat) => footprintOf(seat, card));
  return footprints.every((one, index) => footprints.slice(index + 1).every((other) => !intersect(one, other)));
}

/**
 * Seat servers along the four edges of a floor that is as high as they need. The first is in the middle of the left edge or,
 * on a narrow floor, in the top left corner.
 * @param {number} count
 * @param {CardSize} card
 * @param {number} width
 */
function seatsAlongEdges(count, card, width) {
  const pitch = pitchOf(card);
  const { left, right, top: highest, bottom: overhang } = rangeOfSeats(card, width, 0);
  const top = count === 2 ? highest + CABLE_ROOM : highest;
  const maxInRow = Math.max(2, Math.floor((right - left) / pitch.x) + 1);
  const wantedInRow = Math.max(2, Math.ceil(count / 2) - 1); // leave some for the sides, which makes it a ring
  const inTopRow = Math.min(count, maxInRow, wantedInRow);
  const inBottomRow = Math.min(count - inTopRow, inTopRow);
  const onLeft = Math.ceil((count - inTopRow - inBottomRow) / 2);
  const onRight = count - inTopRow - inBottomRow - onLeft;

  const rowGaps = inBottomRow ? onLeft + 1 : 0;
  const neededHeight = top + rowGaps * pitch.y - overhang;
  const height = width < NARROWEST_RING
    ? neededHeight + rowGaps * AISLE / 2
    : Math.max(USUAL_FLOOR_HEIGHT, neededHeight);
  const bottom = height + overhang;
  /** @type {(first: number, last: number, number: number) => number[]} */
  const inBetween = (first, last, number) => spread(first, last, number + 2).slice(1, -1);
  const seats = [
    ...spread(left, right, inTopRow).map((x) => ({ x, y: top })),
    ...inBetween(top, bottom, onRight).map((y) => ({ x: right, y })),
    ...spread(right, left, inBottomRow).map((x) => ({ x, y: bottom })),
    ...inBetween(bottom, top, onLeft).map((y) => ({ x: left, y })),
  ];
  const first = width >= NARROWEST_RING && onLeft ? count - Math.ceil(onLeft / 2) : 0;
  return { seats: [...seats.slice(first), ...seats.slice(0, first)], height };
}
