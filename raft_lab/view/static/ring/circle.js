/**
 * The geometry of the ring: the servers' positions, the paths of messages, and the walls of partitions. All lengths are
 * in the picture's units.
 */

import { makeSvg } from "../common/dom.js";
import { clamp, wrappingAt } from "../common/numbers.js";
import { isCut } from "../run/cluster.js";

export const RING_WIDTH = 530;
export const RING_HEIGHT = 424;
/** @type {Point} */
export const CENTRE = { x: RING_WIDTH / 2, y: RING_HEIGHT / 2 };
const RING_RADIUS = { x: 188, y: 144 }; // the ring is wider than it is high, like most screens
const WALL_BEYOND_RING = 38;
const WALL_POINT_DISTANCE = 8;
/** At how many places along a chord we look for a wall. */
const CHORD_SAMPLES = 40;

/**
 * The path of a message: a quadratic Bézier curve between the centres of two servers.
 * @typedef {object} Chord
 * @property {Point} from
 * @property {Point} bend its control point
 * @property {Point} to
 * @property {number} start where the part that no server covers begins, as a fraction of the curve
 * @property {number} end where that part ends
 * @property {number} length of that visible part
 * @property {Point} side the direction to its right, with length 1
 */

/**
 * Return the radius of a server on the ring. The more servers there are, the smaller they are drawn.
 * @param {number} count
 */
export function nodeRadiusFor(count) {
  if (count > 7) return 27;
  return count > 5 ? 31 : 36;
}

/**
 * Return a server's position: the first is at the top, and the others follow clockwise.
 * @param {number} index
 * @param {number} count
 * @param {number} [beyond] moves it outwards
 * @returns {Point}
 */
export function seatOf(index, count, beyond = 0) {
  const angle = (index / count) * 2 * Math.PI - Math.PI / 2;
  return {
    x: CENTRE.x + (RING_RADIUS.x + beyond) * Math.cos(angle),
    y: CENTRE.y + (RING_RADIUS.y + beyond) * Math.sin(angle),
  };
}

/**
 * Return the path of a message: a chord that bends to the right, so that the two directions of a link do not overlap.
 * @param {Point} from
 * @param {Point} to
 * @param {number} margin how much a server covers at each end
 * @returns {Chord}
 */
export function chordBetween(from, to, margin) {
  const dx = to.x - from.x;
  const dy = to.y - from.y;
  const distance = Math.hypot(dx, dy) || 1; // never divide by 0
  const side = { x: -dy / distance, y: dx / distance };
  const sag = 26 + distance * 0.03; // how far the control point is from the straight line
  const bend = { x: (from.x + to.x) / 2 + side.x * sag, y: (from.y + to.y) / 2 + side.y * sag };
  const start = Math.min(0.4, margin / distance);
  return { from, bend, to, start, end: 1 - start, length: distance * (1 - 2 * start), side };
}

/**
 * Return the point at a fraction of the visible part of a chord.
 * @param {Chord} chord
 * @param {number} fraction
 * @param {number} [offset] moves it to the right of the chord
 */
export function pointOn({ from, bend, to, start, end, side }, fraction, offset = 0) {
  const t = start + fraction * (end - start);
  const fromWeight = (1 - t) * (1 - t);
  const bendWeight = 2 * t * (1 - t);
  const toWeight = t * t;
  return {
    x: fromWeight * from.x + bendWeight * bend.x + toWeight * to.x + offset * side.x,
    y: fromWeight * from.y + bendWeight * bend.y + toWeight * to.y + offset * side.y,
  };
}

/**
 * Divide the servers into groups between which all links are cut in both directions.
 * @param {Frame} frame
 * @returns {string[][]}
 */
export function groupsOf(frame) {
  const groups = [];
  let ungrouped = Object.keys(frame.servers);
  while (ungrouped.length > 0) {
    const group = connectedServers(frame, ungrouped[0], ungrouped);
    groups.push([...group]);
    ungrouped = ungrouped.filter((id) => !group.has(id));
  }
  return groups;
}

/**
 * Return a server and all that are connected to it, directly or through others. A link counts if one direction works.
 * @param {Frame} frame
 * @param {string} first
 * @param {string[]} ids the servers to consider
 */
function connectedServers(frame, first, ids) {
  const connected = new Set([first]);
  for (const member of connected) { // this also visits the members that are added below
    for (const other of ids) {
      if (connected.has(other)) continue;
      const isCutBothWays = isCut(frame, member, other) && isCut(frame, other, member);
      if (!isCutBothWays) connected.add(other);
    }
  }
  return connected;
}

/**
 * @param {string[][]} groups
 * @param {string} a
 * @param {string} b
 */
export function areInSameGroup(groups, a, b) {
  return groups.some((group) => group.includes(a) && group.includes(b));
}

/**
 * Return the wall between groups: its SVG path, points along it, and its lowest end.
 * @param {string[]} ids in the order of their seats
 * @param {string[][]} groups
 * @returns {{path: string, points: Point[], lowestEnd: Point}}
 */
export function wallBetween(ids, groups) {
  const ends = wallEnds(ids, groups);
  if (!ends.length) return { path: "", points: [], lowestEnd: CENTRE };
  const path = wallPath(ends);
  const line = makeSvg("path", { d: path });
  const count = Math.ceil(line.getTotalLength() / WALL_POINT_DISTANCE);
  const points = Array.from({ length: count }, (_, index) => line.getPointAtLength(index * WALL_POINT_DISTANCE));
  const lowestEnd = ends.reduce((lowest, end) => (end.y > lowest.y ? end : lowest));
  return { path, points, lowestEnd };
}

/**
 * Return a point outside of the ring between each two neighbours that are in different groups.
 * @param {string[]} ids
 * @param {string[][]} groups
 */
function wallEnds(ids, groups) {
  const lowestSeatY = Math.max(...ids.map((_, index) => seatOf(index, ids.length).y));
  const bottom = lowestSeatY + nodeRadiusFor(ids.length) + 22; // the picture ends just below
  const borders = [...ids.keys()].filter((index) => !areInSameGroup(groups, ids[index], wrappingAt(ids, index + 1)));
  return borders.map((index) => {
    const { x, y } = seatOf(index + 0.5, ids.length, WALL_BEYOND_RING);
    return { x, y: Math.min(y, bottom) };
  });
}

/**
 * Return one curve for a wall with two ends, and otherwise a line from the centre to each end.
 * @param {Point[]} ends
 */
function wallPath(ends) {
  /** @param {Point} point */
  const text = ({ x, y }) => `${x.toFixed(1)} ${y.toFixed(1)}`;
  if (ends.length === 2) return `M${text(ends[0])}Q${text(CENTRE)} ${text(ends[1])}`;
  return ends.map((end) => `M${text(CENTRE)}L${text(end)}`).join("");
}

/**
 * Return how far along its visible part a chord comes nearest to a wall, as a fraction. Without a wall, return the
 * middle, where a cut link has its bar.
 * @param {Chord} chord
 * @param {Point[]} wall
 */
export function fractionAtWall(chord, wall) {
  if (!wall.length) return 0.5;
  let nearest = { distance: Infinity, fraction: 0.5 };
  for (let sample = 0; sample <= CHORD_SAMPLES; sample += 1) {
    const fraction = sample / CHORD_SAMPLES;
    const { x, y } = pointOn(chord, fraction);
    for (const point of wall) {
      const distance = Math.hypot(point.x - x, point.y - y);
      if (distance < nearest.distance) nearest = { distance, fraction };
    }
  }
  return clamp(nearest.fraction, 0.12, 0.85); // not too close to the servers
}
