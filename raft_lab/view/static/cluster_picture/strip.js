/** Clients in a strip above the floor, in a picture that is too narrow for wings. A low one has only their faces. */

import { byRank, isWaiting, standInStrip, STRIP_HEIGHT } from "./stands.js";

/** The height of a row of faces, with the words beside or below each face. */
const FACES_HEIGHT = { beside: 50, below: 76 };
/** The width of a face with its words beside it. */
const WIDTH_WITH_WORDS = 160;
const TOP = 4;

/**
 * Return how much room customers need above the floor.
 * @param {number} count
 * @param {number} width of the picture
 * @param {boolean} showsOnlyFaces
 */
export function heightOfStrip(count, width, showsOnlyFaces) {
  if (!showsOnlyFaces) return Math.ceil(count / columnsOfStrip(width)) * STRIP_HEIGHT;
  return width / count >= WIDTH_WITH_WORDS ? FACES_HEIGHT.beside : FACES_HEIGHT.below;
}

/** @param {number} width of the picture */
function columnsOfStrip(width) {
  return width < 660 ? 2 : 4;
}

/**
 * Place the most important clients of a lab. A single one gets its count in a bubble if there is room, and others in words.
 * @param {Visitor[]} visitors the most important first
 * @param {Pick<Layout, "width" | "showsOnlyFaces">} layout
 * @returns {Stand[]}
 */
export function standsInStrip(visitors, { width, showsOnlyFaces }) {
  const shown = byRank(visitors.slice(0, Math.min(columnsOfStrip(width), Math.floor(width / WIDTH_WITH_WORDS))));
  if (showsOnlyFaces) return standsOfFaces(shown.map(withCountInWords), width, false);
  const alone = shown.length === 1 && standInStrip(shown[0], { left: 8, right: width - 8, top: TOP });
  if (alone && alone.box.bottom <= TOP + STRIP_HEIGHT) return [{ ...alone, hasNoArrow: true }];
  return standsInRows(shown.map(withCountInWords), width);
}

/**
 * @param {Visitor} visitor
 * @returns {Visitor}
 */
function withCountInWords(visitor) {
  const { copies, isVictim } = visitor;
  if (!copies || copies.why || !visitor.index || isVictim || !(isWaiting(visitor) || visitor.tickets.length)) {
    return visitor;
  }
  const counts = copies.counts.map(({ have, members }) => `${have} of ${members.length}`).join(", ");
  return { ...visitor, words: `order on ${counts}` };
}

/**
 * @param {Visitor[]} customers
 * @param {number} width of the picture
 * @param {number} [top]
 * @returns {Stand[]}
 */
export function standsInRows(customers, width, top = TOP) {
  const columns = Math.min(customers.length, columnsOfStrip(width));
  return customers.map((customer, index) => {
    const left = index % columns * width / columns + 4;
    const room = { left, right: left + width / columns - 20, top: top + Math.floor(index / columns) * STRIP_HEIGHT };
    const stand = standInStrip({ ...customer, copies: undefined }, room);
    return { ...stand, hasNoArrow: true, hasTicketsInRow: columns === 1 };
  });
}

/**
 * Place the customers' faces in one row.
 * @param {Visitor[]} customers
 * @param {number} width of the picture
 * @param {boolean} hasLargeTickets they take the place of the words, and only a single customer has room for them
 * @returns {Stand[]}
 */
export function standsOfFaces(customers, width, hasLargeTickets) {
  const pitch = width / customers.length;
  const bottom = heightOfStrip(customers.length, width, true);
  return customers.map((visitor, index) => {
    const left = index * pitch;
    const box = { left, right: left + pitch, top: 0, bottom };
    const hasWordsBeside = pitch >= WIDTH_WITH_WORDS;
    const feet = { x: left + (hasWordsBeside ? 36 : pitch / 2), y: FACES_HEIGHT.beside - 3 };
    /** @type {Stand["nameAt"]} */
    const nameAt = hasWordsBeside
      ? { x: feet.x + 32, y: feet.y - 1, room: pitch - 76, anchor: "start", isStacked: true }
      : { x: feet.x, y: bottom - 1, room: pitch - 14, anchor: "middle", isStacked: true };
    const stand = { visitor, box, feet, nameAt, scale: 0, facing: 1, hasNoArrow: true };
    if (hasLargeTickets) return { ...stand, hasTicketsInRow: true };
    const place = hasWordsBeside ? { x: feet.x + 92, y: feet.y - 26 } : { x: feet.x + 29, y: feet.y - 14 };
    const seats = visitor.tickets.slice(hasWordsBeside ? -2 : -1);
    const smallTickets = seats.map((seat, number) => ({ seat, x: place.x + number * 35, y: place.y }));
    return { ...stand, visitor: { ...visitor, tickets: [] }, smallTickets };
  });
}
