/** Keep messages apart, and off cards and labels, so that each can be seen and clicked. */

import { clamp } from "../common/numbers.js";
import { boxAround, contains, distance, grown, nearestIn } from "./geometry.js";
import { pointOn } from "./routes.js";
import { Space } from "./space.js";

/** The distance between the centres of two messages in a queue. */
const QUEUE_DISTANCE = 30;
/** How far messages stay from the ends of their routes, if these are long enough. */
const END_DISTANCE = 32;
/** On a long route, they stay this fraction away, where the routes from one card have fanned out. */
const END_FRACTION = 0.22;
const GAP = 2;
const SMALLEST_CLICK_RADIUS = 13;
const MAX_ROUNDS = 8;
/** With more messages than this, there is no room to keep them apart from each other. */
const CROWD = 120;
/** How far a message is moved at most to get it out from between two cards. */
const RESCUE_REACH = 128;

/**
 * A message. `mayBeAt` keeps it on its own side of a tear.
 * @typedef {Point & {radius: number, mayBeAt?: (point: Point) => boolean}} Disc
 */

/**
 * Spread the messages on one route: each is where its time puts it, unless it must queue behind another.
 * @param {number[]} flown how much of its way each message has covered, in order of sending
 * @param {Way} route
 * @param {number} reach the fraction of the route at which they must stop
 * @returns {Point[]} in the same order
 */
export function queueOnRoute(flown, route, reach) {
  const length = Math.max(1, route.length);
  const margin = Math.min(reach * 0.4, Math.max(END_DISTANCE / length, END_FRACTION));
  const [first, last] = [margin, reach - (reach < 1 ? margin * 0.7 : margin)];
  const gap = Math.min(QUEUE_DISTANCE / length, (last - first) / Math.max(1, flown.length - 1));
  const frontToBack = flown
    .map((fraction, index) => ({ fraction: first + clamp(fraction, 0, 1) * (last - first), index }))
    .sort((a, b) => b.fraction - a.fraction);

  /** @type {Point[]} */
  const points = [];
  let furthest = last;
  for (const [rank, { fraction, index }] of frontToBack.entries()) {
    const earliest = first + (frontToBack.length - 1 - rank) * gap; // leave room for those behind it
    const place = clamp(fraction, earliest, furthest);
    points[index] = pointOn(route, place);
    furthest = place - gap;
  }
  return points;
}

/**
 * Push messages away from each other and from everything else, a little at a time.
 * @param {Disc[]} discs changed in place
 * @param {Space} space
 */
export function pushApart(discs, space) {
  const wanted = discs.map(({ x, y }) => ({ x, y }));
  for (let round = 0; round < MAX_ROUNDS; round += 1) {
    let hasMoved = discs.length <= CROWD && pushFromEachOther(discs);
    for (const disc of discs) {
      for (const box of space.taken) hasMoved = pushOutOf(grown(box, disc.radius + GAP), disc) || hasMoved;
      Object.assign(disc, nearestIn(grown(space.bounds, -disc.radius), disc));
    }
    if (!hasMoved) break;
  }
  for (const [index, disc] of discs.entries()) {
    const isWellPlaced = space.isFree(boxAround(disc, 2 * disc.radius)) && (disc.mayBeAt?.(disc) ?? true);
    const isInPile = discs.length <= CROWD && discs.some((other) => other !== disc && hides(other, disc));
    if (!isWellPlaced || isInPile) rescue(disc, wanted[index], discs, space);
  }
}

/**
 * Would a click on the middle of one message hit another?
 * @param {Disc} other
 * @param {Disc} disc
 */
function hides(other, disc) {
  return distance(other, disc) <= clickRadius(other.radius) + GAP;
}

/**
 * Return how far from its centre a message can be clicked.
 * @param {number} radius of its token
 */
export function clickRadius(radius) {
  return Math.max(SMALLEST_CLICK_RADIUS, radius + 3);
}

/**
 * Move a message that is stuck between cards or in a pile, or that was pushed across a tear, to the nearest free place. If there is none,
 * it may overlap other messages.
 * @param {Disc} disc changed in place
 * @param {Point} wanted
 * @param {Disc[]} discs
 * @param {Space} space
 */
function rescue(disc, wanted, discs, { bounds, taken }) {
  const size = { width: 2 * disc.radius, height: 2 * disc.radius };
  const others = discs.length > CROWD
    ? []
    : discs.filter((one) => one !== disc).map((one) => boxAround(one, 2 * one.radius));
  const nearestPlace = (/** @type {Box[]} */ boxes) => {
    return new Space(bounds, boxes).takeNearest(size, wanted, RESCUE_REACH, disc.mayBeAt);
  };
  Object.assign(disc, nearestPlace([...taken, ...others]) ?? nearestPlace(taken) ?? wanted);
}

/**
 * @param {Disc[]} discs
 * @returns {boolean} whether any has moved
 */
function pushFromEachOther(discs) {
  let hasMoved = false;
  for (const [index, one] of discs.entries()) {
    for (let otherIndex = index + 1; otherIndex < discs.length; otherIndex += 1) {
      const other = discs[otherIndex];
      const overlap = one.radius + other.radius + GAP - Math.hypot(one.x - other.x, one.y - other.y);
      if (overlap <= 0.1) continue;
      // Messages on one route are in a line. A small turn, which differs from pair to pair, lets a pile spread out.
      const angle = Math.atan2(one.y - other.y, one.x - other.x) + 0.3 * Math.sin(index + 2 * otherIndex);
      const push = { x: Math.cos(angle) * overlap / 2, y: Math.sin(angle) * overlap / 2 };
      Object.assign(one, { x: one.x + push.x, y: one.y + push.y });
      Object.assign(other, { x: other.x - push.x, y: other.y - push.y });
      hasMoved = true;
    }
  }
  return hasMoved;
}

/**
 * Move a point out of a box by the shortest way.
 * @param {Box} box
 * @param {Point} point changed in place
 * @returns {boolean} whether it was inside
 */
function pushOutOf(box, point) {
  if (!contains(grown(box, -0.1), point)) return false;
  const toSide = point.x - box.left < box.right - point.x ? box.left - point.x : box.right - point.x;
  const toTopOrBottom = point.y - box.top < box.bottom - point.y ? box.top - point.y : box.bottom - point.y;
  if (Math.abs(toSide) < Math.abs(toTopOrBottom)) point.x += toSide;
  else point.y += toTopOrBottom;
  return true;
}
