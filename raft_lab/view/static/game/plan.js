/**
 * The plan of a level's picture. It uses the most generous design that fits the room. To save room, customers above the
 * floor show only their faces, then the cards get smaller, and then their buttons fold away.
 */

import { clamp } from "../common/numbers.js";
import { between, boxAround, unionOf } from "../cluster_picture/geometry.js";
import { FULL_CARD, MEDIUM_CARD, seatingOrder, SMALL_CARD } from "../cluster_picture/seating.js";
import { WING_WIDTH } from "../cluster_picture/stands.js";
import { heightOfStrip } from "../cluster_picture/strip.js";
import { standsOfCustomers } from "./customers.js";
import { planOfHall } from "./hall.js";
import { BUTTON_HEIGHT, logBoxAt, Patterns } from "./stations.js";

/** The kinds of moves that get a button beside each server, in the order of the buttons. */
const KINDS_AT_SERVER = ["timer", "tear", "restart", "dismiss", "move house"];
const MARGIN = { top: 4, bottom: 12, side: 6 };
/** The room between the floor's edge and the stations. */
const PADDING = { top: 2, bottom: 4, side: 6 };
/** A floor between wings is at most `usual` high. A narrower floor may take `perRow` for each row of stations. */
const FLOOR_HEIGHT = { least: 230, usual: 376, perRow: 215 };
const WIDEST_FLOOR = 760;
/** How wide a floor must be to give room to wings, by the number of servers. */
const NARROWEST_RINGS = new Map([[3, 440], [4, 620], [5, 660]]);
/** The room that two stations should leave between them: for a tear, and for a handle on their cable. */
const AISLE = { tear: 14, handle: 36 };
/** If no design fits, the picture gets higher in steps of this size. */
const GROWTH = 20;

/** @typedef {{card: CardSize, isFolded: boolean, showsOnlyFaces: boolean, pattern: "ring" | "twoColumns"}} Design */
/** @typedef {{design: Design, floor: Box, wingCount: number, stations: import("./stations.js").Station[]}} Draft */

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

/**
 * @param {GameLevel} level
 * @param {LayoutFacts} layoutFacts
 * @param {number} [usualHeight] the room without a long caption. It decides on the design, so that such a caption only
 *   moves the stations closer together, as long as they do not touch.
 * @returns {Plan}
 */
export function planOf(level, layoutFacts, usualHeight = layoutFacts.maxHeight) {
  const { ids, width, maxHeight } = layoutFacts;
  if (ids.length === 2) return planOfHall(layoutFacts, kindsAtServer(level).length - 1); // the cable replaces "tear"
  const wingCount = wingsThatFit(level, { width, height: usualHeight });
  /** @type {(design: Design, height: number) => Draft} */
  const draftAt = (design, height) => draftOf(level, design, { width, height }, wingCount);
  const aisle = level.tools.includes("cut") || level.tools.includes("late") ? AISLE.handle : AISLE.tear;
  const designs = designsFor(level);
  const firstRoomy = designs.findIndex((design) => hasAisles(draftAt(design, usualHeight), aisle));
  const candidates = designs.slice(Math.max(0, firstRoomy));
  for (let height = maxHeight; height < ids.length * FLOOR_HEIGHT.perRow; height += GROWTH) {
    const draft = candidates.map((design) => draftAt(design, height)).find((one) => hasAisles(one, 0));
    if (draft) return finished(draft, level, layoutFacts);
  }
  return finished(draftAt(candidates[0], maxHeight), level, layoutFacts);
}

/**
 * List the designs, the most generous first. Without logs, only a full card names its order, so it is kept longer.
 * @param {GameLevel} level
 * @returns {Design[]}
 */
function designsFor(level) {
  const stations = [
    { card: FULL_CARD, isFolded: false },
    showsLogs(level) ? { card: MEDIUM_CARD, isFolded: false } : { card: FULL_CARD, isFolded: true },
    { card: MEDIUM_CARD, isFolded: true },
    { card: SMALL_CARD, isFolded: true },
  ];
  const looks = [
    { ...stations[0], showsOnlyFaces: false },
    ...stations.map((station) => ({ ...station, showsOnlyFaces: true })),
  ];
  /** @type {Design["pattern"][]} */
  const patterns = level.servers.length === 3 ? ["ring"] : ["ring", "twoColumns"];
  return looks.flatMap((look) => patterns.map((pattern) => ({ ...look, pattern })));
}

/**
 * Return on how many sides of the floor customers stand. A low floor with logs needs the width of the second wing.
 * @param {GameLevel} level
 * @param {Room} room
 */
function wingsThatFit(level, { width, height }) {
  const narrowestFloor = NARROWEST_RINGS.get(level.servers.length) ?? width;
  const wings = clamp(Math.floor((width - MARGIN.side - narrowestFloor) / WING_WIDTH), 0, 2);
  if (level.customers.length > 2) return wings === 2 ? 2 : 0;
  const isLow = height < MARGIN.top + FLOOR_HEIGHT.usual + MARGIN.bottom;
  return isLow && showsLogs(level) ? Math.min(1, wings) : wings;
}

/**
 * @param {GameLevel} level
 * @param {Design} design
 * @param {Room} room
 * @param {number} wingCount
 * @returns {Draft}
 */
function draftOf(level, design, { width, height }, wingCount) {
  const { servers, customers } = level;
  const roomLeft = wingCount > 0 ? WING_WIDTH : MARGIN.side;
  const roomRight = wingCount > 1 ? WING_WIDTH : MARGIN.side;
  const floorWidth = Math.min(WIDEST_FLOOR, width - roomLeft - roomRight);
  const left = roomLeft + (width - roomLeft - roomRight - floorWidth) / 2;
  const top = MARGIN.top + (wingCount ? 0 : heightOfStrip(customers.length, width, design.showsOnlyFaces));
  const maxFloorHeight = wingCount ? FLOOR_HEIGHT.usual : Math.ceil(servers.length / 2) * FLOOR_HEIGHT.perRow;
  const floorHeight = Math.max(FLOOR_HEIGHT.least, Math.min(maxFloorHeight, height - top - MARGIN.bottom));
  const floor = { left, top, right: left + floorWidth, bottom: top + floorHeight };
  const area = {
    left: floor.left + PADDING.side,
    right: floor.right - PADDING.side,
    top: floor.top + PADDING.top,
    bottom: floor.bottom - PADDING.bottom,
  };
  const outfit = { ...design, hasLog: showsLogs(level), buttonCount: kindsAtServer(level).length };
  return { design, floor, wingCount, stations: new Patterns(outfit, area)[design.pattern](servers.length) };
}

/**
 * Return whether no two stations overlap, and their cards are at least `aisle` apart.
 * @param {Draft} draft
 * @param {number} aisle
 */
function hasAisles({ stations }, aisle) {
  return pairsOf(stations).every(([one, other]) => {
    const areApart = one.parts.every((part) => other.parts.every((otherPart) => gapBetween(part, otherPart) > 0));
    return areApart && gapBetween(one.body, other.body) >= aisle;
  });
}

/**
 * @param {Box} one
 * @param {Box} other
 */
function gapBetween(one, other) {
  const across = Math.max(0, one.left - other.right, other.left - one.right);
  const down = Math.max(0, one.top - other.bottom, other.top - one.bottom);
  return Math.hypot(across, down);
}

/**
 * @template Item
 * @param {Item[]} items
 */
function pairsOf(items) {
  return items.flatMap((one, index) => items.slice(index + 1).map((other) => [one, other]));
}

/**
 * Give each server its station, and say what the picture must keep free.
 * @param {Draft} draft
 * @param {GameLevel} level
 * @param {LayoutFacts} layoutFacts
 * @returns {Plan}
 */
function finished({ design, floor, wingCount, stations }, level, { ids, partition, maxHeight }) {
  const { card, isFolded, showsOnlyFaces } = design;
  const order = seatingOrder(ids, partition);
  const seats = stations.map(({ seat }) => seat);
  const shownButtons = isFolded ? [] : stations.flatMap(({ buttons }) => buttons);
  return {
    kind: "floor",
    height: floor.bottom + MARGIN.bottom,
    maxHeight,
    floor,
    card,
    wingCount,
    showsOnlyFaces,
    foldsButtons: isFolded,
    seats: new Map(order.map((id, index) => [id, seats[index]])),
    buttons: new Map(order.map((id, index) => [id, stations[index].buttons])),
    stations: new Map(order.map((id, index) => [id, unionOf(stations[index].parts)])),
    reserved: [...shownButtons, ...roomForScissors(level, seats)],
    covered: showsLogs(level) ? seats.map((seat) => logBoxAt(seat, card)) : [],
    standsOf: standsOfCustomers,
    hasUnnamedTear: true,
  };
}

/**
 * Return the room halfway between each two servers, if their cable can be cut. Levels for visitors need it for the tear.
 * @param {GameLevel} level
 * @param {Point[]} seats
 */
function roomForScissors({ tools, is_for_visitors }, seats) {
  if (!tools.includes("cut") || is_for_visitors) return [];
  return pairsOf(seats).map(([one, other]) => boxAround(between(one, other, 0.5), BUTTON_HEIGHT));
}
