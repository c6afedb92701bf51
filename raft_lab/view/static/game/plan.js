/**
 * Where the game seats its servers and customers. Unlike in a lab, each card has buttons beside it, and every customer
 * is always drawn, in the same place.
 */

import { clamp, interpolate } from "../common/numbers.js";
import { between, boxAround, onCurve, spread, unionOf } from "../stage/geometry.js";
import { hallPlan, standsInHall } from "../stage/hall.js";
import { routeThrough } from "../stage/routes.js";
import { footprintOf, FULL_CARD, seatingOrder } from "../stage/seating.js";
import { byRank, isWaiting, standInStrip, standsInWing, STRIP_HEIGHT, WING_WIDTH } from "../stage/stands.js";

/** The kinds of moves that get a button beside each server, in the order of the buttons. */
const KINDS_AT_SERVER = ["timer", "tear", "restart", "dismiss", "move house"];
export const BUTTON_HEIGHT = 44;
export const LOG_HEIGHT = 26;
const GAP = 3;
const MARGIN = { top: 6, bottom: 14, side: 6 };
const FLOOR_HEIGHT = 372;
const WIDEST_FLOOR = 760;
/** The room between two stations, one below the other, for a tear and its messages. */
const AISLE = 44;
/** Between two cards that are closer than this, the scissors would hide the cable. */
const NARROWEST_CABLE = 130;
/** How wide a floor must be for its ring, by the number of servers. */
const NARROWEST_RINGS = new Map([[3, 440], [4, 620], [5, 660]]);

/**
 * A card with all that belongs to it. `side` says where its buttons are, and `perRow` how many are side by side.
 * @typedef {{seat: Point, side: "below" | "right", perRow: number}} Station
 */

/** @param {GameLevel} level */
export function kindsAtServer({ tools }) {
  return KINDS_AT_SERVER.filter((kind) => kind === "timer" || kind === "tear" || tools.includes(kind));
}

/**
 * Levels for visitors show only the orders of each server, on its card.
 * @param {GameLevel} level
 */
export function showsLogs({ is_for_visitors }) {
  return !is_for_visitors;
}

export class Planner {
  /**
   * The places of each server's buttons, for each plan's seats.
   * @type {WeakMap<Plan["seats"], Map<string, Box[]>>}
   */
  #buttons = new WeakMap();

  /** @param {GameLevel} level */
  constructor(level) {
    this.level = level;
    this.buttonCount = kindsAtServer(level).length;
    this.buttonWidth = this.buttonCount > 3 ? 49 : 54;
    this.logHeight = showsLogs(level) ? LOG_HEIGHT : 0;
    const { top, bottom } = footprintOf({ x: 0, y: 0 }, FULL_CARD);
    /** How far a card reaches above its middle, and how far below it with its notes and its log. */
    this.reach = { up: -top, down: bottom + this.logHeight };
  }

  /**
   * Return the places of a server's buttons.
   * @param {Layout} layout
   * @param {string} id
   */
  buttonsOf({ seats }, id) {
    return this.#buttons.get(seats)?.get(id) ?? [];
  }

  /**
   * @param {Situation} situation
   * @returns {Plan}
   */
  plan(situation) {
    const { ids, width, partition } = situation;
    if (ids.length === 2) return planOfHall(situation);
    const wingCount = this.#wingsThatFit(ids.length, width);
    const roomLeft = wingCount > 0 ? WING_WIDTH : MARGIN.side;
    const roomRight = wingCount > 1 ? WING_WIDTH : MARGIN.side;
    const floorWidth = Math.min(WIDEST_FLOOR, width - roomLeft - roomRight);
    const left = roomLeft + (width - roomLeft - roomRight - floorWidth) / 2;
    const stripHeight = Math.ceil(this.level.customers.length / columnsOfStrip(width)) * STRIP_HEIGHT;
    const top = MARGIN.top + (wingCount ? 0 : stripHeight);

    const area = { left: left + 10, right: left + floorWidth - 10, top: top + 4, bottom: top + FLOOR_HEIGHT - 8 };
    const stations = this.#stations(ids.length, area);
    const order = seatingOrder(ids, partition);
    const seats = new Map(order.map((id, index) => [id, stations[index].seat]));
    const buttons = new Map(order.map((id, index) => [id, this.#buttonBoxes(stations[index])]));
    this.#buttons.set(seats, buttons);
    const covered = new Map([...seats].map(([id, seat]) => {
      return [
        id,
        unionOf([{ ...footprintOf(seat, FULL_CARD), bottom: seat.y + this.reach.down }, ...buttons.get(id) ?? []]),
      ];
    }));
    const bottom = Math.max(area.bottom, unionOf([...covered.values()]).bottom) + 8;
    return {
      kind: "floor",
      height: bottom + MARGIN.bottom,
      floor: { left, top, right: left + floorWidth, bottom },
      card: FULL_CARD,
      seats,
      wingCount,
      stations: covered,
      reserved: [...[...buttons.values()].flat(), ...this.#roomForScissors([...seats.values()])],
      standsOf: standsOfCustomers,
      hasUnnamedTear: true,
      covered: this.logHeight ? [...seats.values()].map(logBoxAt) : [],
    };
  }

  /**
   * Return the room halfway between each two servers, if their cable can be cut. Levels for visitors need it for the tear.
   * @param {Point[]} seats
   */
  #roomForScissors(seats) {
    if (!this.level.tools.includes("cut") || this.level.is_for_visitors) return [];
    const middles = seats.flatMap((one, index) => seats.slice(index + 1).map((other) => between(one, other, 0.5)));
    return middles.map((middle) => boxAround(middle, BUTTON_HEIGHT));
  }

  /**
   * @param {number} serverCount
   * @param {number} width
   */
  #wingsThatFit(serverCount, width) {
    const wings = Math.floor((width - MARGIN.side - (NARROWEST_RINGS.get(serverCount) ?? width)) / WING_WIDTH);
    const isOneTooFew = wings === 1 && this.level.customers.length > 2;
    return isOneTooFew ? 0 : clamp(wings, 0, 2);
  }

  /**
   * Return the stations in clockwise order.
   * @param {number} count
   * @param {Box} area
   * @returns {Station[]}
   */
  #stations(count, area) {
    if (count === 3) return this.#triangle(area);
    const fitsRing = area.right - area.left + 20 >= (NARROWEST_RINGS.get(count) ?? Infinity);
    return fitsRing ? this.#ring(count, area) : this.#twoColumns(count, area);
  }

  /**
   * Return how many buttons fit side by side below a card, and how wide and how high they make its station.
   * @param {number} room
   */
  #rowBelow(room) {
    const fitting = Math.floor(room / (this.buttonWidth + GAP));
    const rows = Math.ceil(this.buttonCount / fitting);
    const perRow = Math.ceil(this.buttonCount / rows);
    const halfWidth = Math.max(FULL_CARD.width + 16, perRow * (this.buttonWidth + GAP)) / 2;
    return { perRow, halfWidth, down: this.reach.down + rows * (BUTTON_HEIGHT + GAP) };
  }

  /**
   * @param {Box} area
   * @returns {Station[]}
   */
  #triangle({ left, right, top, bottom }) {
    const { perRow, halfWidth, down } = this.#rowBelow((right - left) / 2 - 2);
    const inset = Math.max(halfWidth, Math.min(halfWidth + 24, (right - left) * 0.16));
    const upperY = top + this.reach.up;
    // The wider the floor, the more of the tear's room is beside the upper card, and the less must be below it.
    const aisle = interpolate(AISLE, -20, clamp((right - left - 370) / 100, 0, 1));
    const lowestY = upperY + this.reach.down + aisle + this.reach.up;
    const y = Math.max(bottom - down, lowestY);
    const columns = this.buttonCount > 2 ? 2 : 1;
    const rightmost = right - FULL_CARD.width / 2 - 12 - columns * (this.buttonWidth + GAP);
    return [
      { seat: { x: left + inset, y }, side: "below", perRow },
      { seat: { x: Math.min((left + right) / 2, rightmost), y: upperY }, side: "right", perRow: columns },
      { seat: { x: right - inset, y }, side: "below", perRow },
    ];
  }

  /**
   * Seat four servers as a diamond, or five with one at the left and two in each row.
   * @param {number} count
   * @param {Box} area
   * @returns {Station[]}
   */
  #ring(count, { left, right, top, bottom }) {
    const { perRow, halfWidth } = this.#rowBelow(180);
    const columns = Math.ceil(this.buttonCount / 3);
    const beside = FULL_CARD.width / 2 + 12 + columns * (this.buttonWidth + GAP);
    const [upperY, lowerY] = [top + this.reach.up, bottom - this.reach.down];
    /** @type {(x: number) => Station} */
    const atSide = (x) => ({ seat: { x, y: (top + bottom) / 2 - 16 }, side: "below", perRow });
    /** @type {(x: number, y: number) => Station} */
    const inRow = (x, y) => ({ seat: { x, y }, side: "right", perRow: columns });
    const first = atSide(left + halfWidth);
    if (count === 4) {
      const x = (left + right - beside + FULL_CARD.width / 2) / 2;
      return [first, inRow(x, upperY), atSide(right - halfWidth), inRow(x, lowerY)];
    }
    const farX = right - beside - 10;
    const nearX = (first.seat.x + farX) / 2 - 14;
    return [first, inRow(nearX, upperY), inRow(farX, upperY), inRow(farX, lowerY), inRow(nearX, lowerY)];
  }

  /**
   * @param {number} count
   * @param {Box} area
   * @returns {Station[]}
   */
  #twoColumns(count, { left, right, top }) {
    const { perRow, halfWidth, down } = this.#rowBelow((right - left) / 2 - 2);
    const rows = Math.ceil(count / 2);
    return Array.from({ length: count }, (_, index) => {
      const isAtRight = index > 0 && index <= count - rows;
      const row = isAtRight ? index - 1 : (count - index) % count;
      const y = top + this.reach.up + row * (this.reach.up + down + AISLE);
      return { seat: { x: isAtRight ? right - halfWidth : left + halfWidth, y }, side: "below", perRow };
    });
  }

  /**
   * @param {Station} station
   * @returns {Box[]}
   */
  #buttonBoxes({ seat, side, perRow }) {
    const [across, down] = [this.buttonWidth + GAP, BUTTON_HEIGHT + GAP];
    const rows = Math.ceil(this.buttonCount / perRow);
    const corner = side === "below"
      ? { x: seat.x - (perRow * across - GAP) / 2, y: seat.y + this.reach.down + GAP }
      : { x: seat.x + FULL_CARD.width / 2 + 14, y: seat.y - (rows * down - GAP) / 2 };
    return Array.from({ length: this.buttonCount }, (_, index) => {
      const [left, top] = [corner.x + index % perRow * across, corner.y + Math.floor(index / perRow) * down];
      return { left, top, right: left + this.buttonWidth, bottom: top + BUTTON_HEIGHT };
    });
  }
}

/**
 * @param {Situation} situation
 * @returns {Plan}
 */
function planOfHall(situation) {
  const plan = { ...hallPlan(situation), standsOf: standsOfCustomersInHall };
  const [left, right] = plan.seats.values();
  const hasRoomForCable = right.x - left.x - FULL_CARD.width >= NARROWEST_CABLE;
  return hasRoomForCable ? plan : { ...plan, cable: cableOverCards(left, right, plan.floor.top + 20) };
}

/**
 * Return the route of a cable that rises from the outer corners of two cards, and arches over their hats.
 * @param {Point} left the seat of one card
 * @param {Point} right
 * @param {number} top
 */
function cableOverCards(left, right, top) {
  const middle = { x: (left.x + right.x) / 2, y: top + 4 };
  const start = { x: left.x - FULL_CARD.width / 2 + 12, y: left.y - FULL_CARD.height / 2 };
  const curve = [start, { x: start.x - 26, y: top - 22 }, { x: start.x + 30, y: top - 2 }, middle];
  const leftHalf = spread(0, 1, 24).map((fraction) => onCurve(curve, fraction));
  const rightHalf = leftHalf.slice(0, -1).reverse().map(({ x, y }) => ({ x: 2 * middle.x - x, y }));
  return routeThrough([...leftHalf, ...rightHalf]);
}

/**
 * Return the room for the log of the server that has this seat. It is below the card's notes.
 * @param {Point} seat
 * @returns {Box}
 */
export function logBoxAt(seat) {
  const { left, right, bottom } = footprintOf(seat, FULL_CARD);
  return { left, right, top: bottom, bottom: bottom + LOG_HEIGHT };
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
function standsOfCustomers(visitors, { floor, width, height, wingCount }) {
  const customers = byRank(visitors);
  if (!wingCount) return standsInRows(customers, width, 4);
  const atRight = customers.filter(({ rank }) => wingCount === 2 && rank % 2 === 1);
  const atLeft = customers.filter((customer) => !atRight.includes(customer));
  return [
    ...standsInWing(withFewCounts(atLeft), floor.left - WING_WIDTH / 2, 1, height),
    ...standsInWing(withFewCounts(atRight), floor.right + WING_WIDTH / 2, -1, height),
  ];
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
 * Place the first two customers beside the seat, and any others below the hall.
 * @param {Visitor[]} visitors
 * @param {Layout} layout
 */
function standsOfCustomersInHall(visitors, layout) {
  const customers = byRank(visitors);
  return [
    ...standsInHall(customers.slice(0, 2), layout),
    ...standsInRows(customers.slice(2), layout.width, layout.height),
  ];
}

/**
 * @param {Visitor[]} customers
 * @param {number} width of the stage
 * @param {number} top
 * @returns {Stand[]}
 */
function standsInRows(customers, width, top) {
  const columns = Math.min(customers.length, columnsOfStrip(width));
  return customers.map((customer, index) => {
    const left = index % columns * width / columns + 4;
    const room = { left, right: left + width / columns - 20, top: top + Math.floor(index / columns) * STRIP_HEIGHT };
    const stand = standInStrip({ ...customer, copies: undefined }, room);
    return { ...stand, hasNoArrow: true, hasTicketsInRow: columns === 1 };
  });
}
