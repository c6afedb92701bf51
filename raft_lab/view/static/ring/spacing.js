/**
 * Keep the messages on the ring apart, so that each can be seen and clicked. All lengths are in the picture's units.
 */

import { clamp } from "../common/numbers.js";
import { pointOn, RING_HEIGHT, RING_WIDTH } from "./circle.js";

/** Messages stay within these fractions of their chord, away from the servers. */
export const FLIGHT_RANGE = { first: 0.15, last: 0.85 };
/** The distance between the centres of two messages in a queue, and between two queues. */
export const MESSAGE_DISTANCE = 26;
/** Shorter chords count as this long, or their messages would be spread too far. */
const SHORTEST_CHORD = 60;
const PICTURE_MARGIN = 12;
const MAX_ROUNDS = 12;
const ROUNDING_TOLERANCE = 0.001;
/** Points that are closer than this count as coinciding. */
const SAME_PLACE = 0.1;
/** A push goes this much further than needed, so that rounding cannot leave the points too close. */
const EXTRA_PUSH = 0.1;
/** With more messages than this, they may come a little closer to each other. */
const CROWD = 24;

/**
 * Return which fraction of a chord a distance is.
 * @param {number} distance
 * @param {Chord} chord
 */
export function fractionOfChord(distance, chord) {
  return distance / Math.max(SHORTEST_CHORD, chord.length);
}

/**
 * Spread the messages on one chord: they queue behind the first, in several lanes if needed.
 * @param {number[]} wanted the fraction of the chord at which each message would be, in order of sending
 * @param {Chord} chord
 * @param {number} last the largest fraction that a message can reach
 * @returns {Point[]} in the same order
 */
export function queueOnChord(wanted, chord, last) {
  const first = Math.min(FLIGHT_RANGE.first, last);
  const gap = fractionOfChord(MESSAGE_DISTANCE, chord);
  const gapsPerLane = Math.floor((last - first) / gap + ROUNDING_TOLERANCE);
  const messagesPerLane = gapsPerLane + 1; // one behind each gap, and one at the front
  const laneCount = Math.ceil(wanted.length / messagesPerLane);
  const frontToBack = wanted
    .map((fraction, index) => ({ fraction: clamp(fraction, first, last), index }))
    .sort((a, b) => b.fraction - a.fraction);

  /** @type {Point[]} */
  const points = [];
  for (let lane = 0; lane < laneCount; lane += 1) {
    const queue = frontToBack.filter((_, rank) => rank % laneCount === lane);
    keepGaps(queue, first, last, gap);
    for (const { index, fraction } of queue) points[index] = pointOn(chord, fraction, lane * MESSAGE_DISTANCE);
  }
  return points;
}

/**
 * Move each message back behind the one before it. If the queue then begins too early, move it forward again.
 * @param {{fraction: number}[]} queue from front to back; changed in place
 * @param {number} first
 * @param {number} last
 * @param {number} gap
 */
function keepGaps(queue, first, last, gap) {
  let furthest = last;
  for (const message of queue) {
    message.fraction = Math.min(message.fraction, furthest);
    furthest = message.fraction - gap;
  }
  let earliest = first;
  for (const message of queue.toReversed()) {
    message.fraction = Math.max(message.fraction, earliest);
    earliest = message.fraction + gap;
  }
}

/**
 * Push apart messages that still overlap each other or a server, a little at a time.
 * @param {Point[]} messages changed in place
 * @param {Point[]} servers
 * @param {number} serverDistance how far messages stay from the centre of a server
 */
export function pushApart(messages, servers, serverDistance) {
  const messageDistance = messages.length > CROWD ? 22 : 25;
  for (let round = 0; round < MAX_ROUNDS; round += 1) {
    let hasMoved = false;
    for (const [index, message] of messages.entries()) {
      for (let other = index + 1; other < messages.length; other += 1) {
        const fallbackAngle = index + other;
        const push = pushNeeded(message, messages[other], messageDistance, fallbackAngle);
        if (!push) continue;
        moveBy(message, push, 0.5);
        moveBy(messages[other], push, -0.5);
        hasMoved = true;
      }
      for (const server of servers) {
        const fallbackAngle = index;
        const push = pushNeeded(message, server, serverDistance, fallbackAngle);
        if (!push) continue;
        moveBy(message, push, 1);
        hasMoved = true;
      }
      message.x = clamp(message.x, PICTURE_MARGIN, RING_WIDTH - PICTURE_MARGIN);
      message.y = clamp(message.y, PICTURE_MARGIN, RING_HEIGHT - PICTURE_MARGIN);
    }
    if (!hasMoved) return;
  }
}

/**
 * Return how a point must move to keep a distance from another one, or undefined if it is far enough away.
 * @param {Point} point
 * @param {Point} other
 * @param {number} wantedDistance
 * @param {number} fallbackAngle the direction to take if they coincide. Any number will do, but it should differ from
 *   pair to pair, so that a pile of messages spreads out.
 */
function pushNeeded(point, other, wantedDistance, fallbackAngle) {
  let away = { x: point.x - other.x, y: point.y - other.y };
  let distance = Math.hypot(away.x, away.y);
  if (distance >= wantedDistance) return undefined;
  if (distance < SAME_PLACE) {
    away = { x: Math.cos(fallbackAngle), y: Math.sin(fallbackAngle) };
    distance = 1;
  }
  const factor = (wantedDistance - distance + EXTRA_PUSH) / distance;
  return { x: away.x * factor, y: away.y * factor };
}

/**
 * @param {Point} point changed in place
 * @param {Point} push
 * @param {number} factor
 */
function moveBy(point, push, factor) {
  point.x += push.x * factor;
  point.y += push.y * factor;
}
