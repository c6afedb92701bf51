/** Where the game's customers stand. Unlike in a lab, each of them is always drawn, and always in the same place. */

import { PEN, placedPart } from "../art/pen.js";
import { SMALL_TICKET_PART } from "../art/props.js";
import { BOLD, textPart } from "../art/text.js";
import { byRank, isWaiting, standInStrip, standsInWing, STRIP_HEIGHT, WING_WIDTH } from "../stage/stands.js";

/** The height of a row of faces, with the words beside or below each face. */
const FACES_HEIGHT = { beside: 50, below: 76 };
/** The width of a face with its words beside it. */
const WIDTH_WITH_WORDS = 160;
const TOP = 4;

/**
 * Return how much room customers need above the floor.
 * @param {number} count
 * @param {number} width of the stage
 * @param {boolean} showsOnlyFaces
 */
export function heightOfStrip(count, width, showsOnlyFaces) {
  if (!showsOnlyFaces) return Math.ceil(count / columnsOfStrip(width)) * STRIP_HEIGHT;
  return width / count >= WIDTH_WITH_WORDS ? FACES_HEIGHT.beside : FACES_HEIGHT.below;
}

/** @param {number} width of the stage */
function columnsOfStrip(width) {
  return width < 660 ? 2 : 4;
}

/**
 * Place all customers by their ranks: in the wings, or in a strip above the floor, where counts have no room.
 * @param {Visitor[]} visitors
 * @param {Layout} layout
 * @returns {Stand[]}
 */
export function standsOfCustomers(visitors, { floor, width, height, wingCount, showsOnlyFaces }) {
  const customers = byRank(visitors);
  if (!wingCount) return showsOnlyFaces ? standsOfFaces(customers, width) : standsInRows(customers, width, TOP);
  const atRight = customers.filter(({ rank }) => wingCount === 2 && rank % 2 === 1);
  const atLeft = customers.filter((customer) => !atRight.includes(customer));
  return [
    ...allInWing(atLeft, floor.left - WING_WIDTH / 2, 1, height),
    ...allInWing(atRight, floor.right + WING_WIDTH / 2, -1, height),
  ];
}

/**
 * Stack customers in a wing. If it is too low, leave out the counts, and never a customer.
 * @type {typeof standsInWing}
 */
function allInWing(customers, x, facing, height) {
  const stands = standsInWing(withFewCounts(customers), x, facing, height);
  if (stands.length === customers.length && stands.every(({ scale }) => scale > 0)) return stands;
  const essential = customers.map((customer) => ({ ...customer, copies: undefined, hasNews: true }));
  return standsInWing(essential, x, facing, height);
}

/**
 * Leave at most one short count to customers who share a wing, so that none of them has to make room.
 * @param {Visitor[]} customers
 * @returns {Visitor[]}
 */
function withFewCounts(customers) {
  if (customers.length === 1) return customers;
  const counted = customers.length === 2 ? customers.find(isWaiting) : undefined;
  return customers.map((customer) => {
    const { copies } = customer;
    return { ...customer, copies: copies && customer === counted ? { ...copies, why: "" } : undefined };
  });
}

/**
 * @param {Visitor[]} customers
 * @param {number} width of the stage
 * @param {number} top
 * @returns {Stand[]}
 */
export function standsInRows(customers, width, top) {
  const columns = Math.min(customers.length, columnsOfStrip(width));
  return customers.map((customer, index) => {
    const left = index % columns * width / columns + 4;
    const room = { left, right: left + width / columns - 20, top: top + Math.floor(index / columns) * STRIP_HEIGHT };
    const stand = standInStrip({ ...customer, copies: undefined }, room);
    return { ...stand, hasNoArrow: true, hasTicketsInRow: columns === 1 };
  });
}

/**
 * Place the customers' faces in one row. Only a single customer has room for the stage's large tickets.
 * @param {Visitor[]} customers
 * @param {number} width of the stage
 * @returns {Stand[]}
 */
function standsOfFaces(customers, width) {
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
    if (customers.length === 1) return { ...stand, hasTicketsInRow: true };
    const place = hasWordsBeside ? { x: feet.x + 92, y: feet.y - 26 } : { x: feet.x + 29, y: feet.y - 14 };
    const seats = visitor.tickets.slice(hasWordsBeside ? -2 : -1);
    const smallTickets = seats.map((seat, number) => ({ seat, x: place.x + number * 35, y: place.y }));
    return { ...stand, visitor: { ...visitor, tickets: [] }, smallTickets };
  });
}

/**
 * Describe the tickets of a customer in a row of faces.
 * @param {Stand} stand
 */
export function smallTicketsPart({ smallTickets = [] }) {
  return smallTickets.map(({ seat, x, y }) => {
    return placedPart({ x, y, turn: -8 }, [
      placedPart({ x: 0, y: 0, scale: 2 }, SMALL_TICKET_PART),
      textPart({ x: 0, y: 4.5 }, seat, { weight: BOLD, colour: PEN, anchor: "middle", room: 20 }),
    ]);
  });
}
