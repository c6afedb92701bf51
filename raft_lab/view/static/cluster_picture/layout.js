/**
 * The plan of the picture: where the floor and the servers are, and where clients can stand. It follows from its room
 * and from the few facts of a frame that `layoutFactsOf` collects, so most steps keep the layout of the step before.
 *
 * The picture is never scaled, so that all text keeps its size. In a narrow or low lab, its parts are rearranged
 * instead.
 */

import { cableBetween } from "./cable.js";
import { boxAround, spread, unionOf } from "./geometry.js";
import { groupsPlan } from "./groups.js";
import { hallPlan } from "./hall.js";
import { cardAndHat, pointOn, Routes } from "./routes.js";
import { cardSizeFor, NARROWEST_RING, NOTES_HEIGHT, seatingOrder, seatsOnFloor } from "./seating.js";
import { STRIP_HEIGHT, WING_WIDTH } from "./stands.js";
import { partitionOf, Tear } from "./tear.js";
import { NARROWEST_WITH_WING, tightFloorPlan } from "./tight_floor.js";

/** The room around the floor. Its front edge needs more below. */
const MARGIN = { top: 10, bottom: 14, side: 8 };
const ROLES_WITHOUT_RAFT = ["primary", "backup", "copy"];

/**
 * Collect all that a layout depends on.
 * @param {Frame} frame
 * @param {number} width
 * @param {boolean} needsRoomForClients
 * @param {number} [maxHeight]
 * @returns {LayoutFacts}
 */
export function layoutFactsOf(frame, width, needsRoomForClients, maxHeight = Infinity) {
  const ids = Object.keys(frame.servers);
  const { old, voters } = frame.quorum;
  const hasTwoGroups = [old, voters].every((group) => group.some((id) => ids.includes(id)));
  return {
    width,
    maxHeight,
    ids,
    partition: partitionOf(frame),
    joint: hasTwoGroups ? frame.quorum : undefined,
    isHall: hasOnlyBackup(frame),
    needsRoomForClients,
  };
}

/**
 * Is this a shop with two servers and without Raft? It is drawn as a hall, with its customers in the middle.
 * @param {Frame} frame
 */
export function hasOnlyBackup({ servers, shop }) {
  const roles = Object.values(servers).map(({ role }) => role);
  return shop !== undefined && roles.length === 2 && roles.every((role) => ROLES_WITHOUT_RAFT.includes(role));
}

/**
 * @param {LayoutFacts} layoutFacts
 * @param {Plan} plan
 * @returns {Layout}
 */
export function layoutOf(layoutFacts, plan) {
  const { ids, partition, width } = layoutFacts;
  const { seats, card, floor } = plan;
  const routes = new Routes(seats, card, floor, plan.isTight);
  const hasCable = ids.length === 2 && plan.kind !== "groups";
  if (hasCable) routes.lay(ids[0], ids[1], plan.cable ?? cableBetween([...seats.values()], card, floor));

  const cards = plan.stations
    ? groundsOf(partition, plan.stations, routes)
    : new Map([...seats].map(([id, seat]) => [id, boxWithNotes(seat, card)]));
  const isTorn = partition.length > 1 && !hasCable && !plan.mixesPartition;
  return { ...plan, width, routes, hasCable, tear: isTorn ? new Tear(partition, cards, floor) : undefined };
}

/**
 * Return what a tear must keep off: each server's station, and the links that still work.
 * @param {string[][]} groups
 * @param {Map<string, Box>} stations
 * @param {Routes} routes
 * @returns {[id: string, box: Box][]}
 */
export function groundsOf(groups, stations, routes) {
  const links = groups.flatMap((group) => group.flatMap((a, index) => group.slice(index + 1).map((b) => [a, b])));
  /** @type {(link: string[], fraction: number) => [string, Box]} */
  const pieceOf = ([a, b], fraction) => [a, boxAround(pointOn(routes.between(a, b), fraction), 16)];
  return [...stations, ...links.flatMap((link) => spread(0.1, 0.9, 7).map((fraction) => pieceOf(link, fraction)))];
}

/**
 * Return the box around a card with a plain hat and with notes.
 * @param {Point} seat
 * @param {CardSize} card
 */
function boxWithNotes(seat, card) {
  const box = unionOf(cardAndHat(seat, card));
  return { ...box, bottom: box.bottom + NOTES_HEIGHT };
}

/**
 * Return the plan of a lab's picture.
 * @param {LayoutFacts} layoutFacts
 * @returns {Plan}
 */
export function usualPlan(layoutFacts) {
  const { isHall, joint, maxHeight } = layoutFacts;
  if (isHall) return { ...hallPlan(layoutFacts), maxHeight };
  if (joint) return { ...groupsPlan(layoutFacts, joint), maxHeight };
  const generous = floorPlan(layoutFacts);
  const prefersWing = layoutFacts.needsRoomForClients && generous.wingCount === 0 &&
    layoutFacts.width >= NARROWEST_WITH_WING;
  const plan = generous.height <= maxHeight && !prefersWing ? generous : tightFloorPlan(layoutFacts);
  return plan ? { ...plan, maxHeight } : generous;
}

/**
 * Plan the usual picture: the floor, with a wing for clients on one or both sides, or else with a strip above it.
 * @param {LayoutFacts} layoutFacts
 * @returns {Plan}
 */
function floorPlan({ width, ids, partition, needsRoomForClients }) {
  const { narrowest, widest } = floorWidthsFor(ids.length);
  const wingsThatFit = Math.min(2, Math.max(0, Math.floor((width - narrowest - MARGIN.side) / WING_WIDTH)));
  const wingCount = needsRoomForClients ? wingsThatFit : 0;
  const roomLeft = wingCount > 0 ? WING_WIDTH : MARGIN.side;
  const roomRight = wingCount > 1 ? WING_WIDTH : MARGIN.side;
  const floorWidth = Math.min(widest, width - roomLeft - roomRight);
  const left = roomLeft + (width - roomLeft - roomRight - floorWidth) / 2;
  const hasStrip = needsRoomForClients && wingCount === 0;
  const top = hasStrip ? STRIP_HEIGHT + MARGIN.top : MARGIN.top;

  const { seats, height: floorHeight } = seatsOnFloor(ids.length, floorWidth);
  const floor = { left, top, right: left + floorWidth, bottom: top + floorHeight };
  const order = seatingOrder(ids, partition);
  return {
    kind: "floor",
    height: floor.bottom + MARGIN.bottom,
    floor,
    card: cardSizeFor(ids.length),
    seats: new Map(order.map((id, index) => [id, { x: left + seats[index].x, y: top + seats[index].y }])),
    wingCount,
  };
}

/**
 * Return how narrow the floor may get to make room for wings, and how wide it gets at most.
 * @param {number} serverCount
 */
function floorWidthsFor(serverCount) {
  if (serverCount <= 3) return { narrowest: NARROWEST_RING, widest: 640 };
  if (serverCount <= 5) return { narrowest: 484, widest: 640 };
  if (serverCount === 6) return { narrowest: 484, widest: 760 };
  if (serverCount <= 16) return { narrowest: 790, widest: 900 };
  return { narrowest: 1000, widest: 1200 };
}
