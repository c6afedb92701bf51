/**
 * Where a partition tears the floor. Each point of the floor belongs to the group of the nearest card, and the tear runs
 * where that group changes. We find it on a coarse grid, by marching squares, and shake its corners to make it jagged.
 */

import { isCut } from "../run/cluster.js";
import { between, centreOf, contains, distance, grown, nearestIn, spread } from "./geometry.js";
import { pointOn } from "./routes.js";

export const TEAR_WIDTH = 22;
const GRID_STEP = 58;
/** The tear runs on beyond the floor by this much, so that its ends are not seen. */
const OVERRUN = 30;
const MAX_JAG_PX = 9;
/** How far from the edge a cut link ends. */
const EDGE_DISTANCE = 6;
/** How far the middle of a cross stays from cards and their notes. */
const CROSS_CLEARANCE = 8;
const BISECTIONS = 6;

/**
 * Divide the servers into groups between which all links are cut in both directions.
 * @param {Frame} frame
 * @returns {string[][]}
 */
export function partitionOf(frame) {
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
      const isCutBothWays = isCut(frame, member, other) && isCut(frame, other, member);
      if (!isCutBothWays) connected.add(other);
    }
  }
  return connected;
}

/**
 * Return the number of a server's group.
 * @param {string[][]} groups
 * @param {string} id
 */
export function groupNumber(groups, id) {
  return groups.findIndex((group) => group.includes(id));
}

export class Tear {
  /** Points along its middle, a few pixels apart. */
  #middlePoints;
  /** @type {Map<Way, number>} */
  #edges = new Map();
  /**
   * A strip of the floor that belongs to a group, although it has no card.
   * @type {{group: number, box: Box}[]}
   */
  #bridge = [];

  /**
   * @param {string[][]} groups at least two
   * @param {Iterable<[id: string, box: Box]>} cards what each server's card covers, and perhaps more that belongs to it
   * @param {Box} floor
   */
  constructor(groups, cards, floor) {
    this.groups = groups;
    this.cards = [...cards].map(([id, box]) => ({ group: this.#groupOf(id), box }));
    const segments = this.#segmentsWithoutIslands(floor);
    /** The lines along its middle. */
    this.lines = joinedLines(segments);
    this.#middlePoints = segments.flatMap(([from, to]) =>
      spread(0, 1, 8).map((fraction) => between(from, to, fraction))
    );
  }

  /**
   * @param {string} a
   * @param {string} b
   */
  separates(a, b) {
    return this.#groupOf(a) !== this.#groupOf(b);
  }

  /**
   * Return the fraction of a route at which it reaches the edge of the tear.
   * @param {Way} route
   */
  edgeOn(route) {
    const isAtEdge = (/** @type {number} */ fraction) => {
      return this.isNear(pointOn(route, fraction), TEAR_WIDTH / 2 + EDGE_DISTANCE);
    };
    if (!this.#edges.has(route)) this.#edges.set(route, spread(0.04, 0.96, 47).find(isAtEdge) ?? 0.5);
    return /** @type {number} */ (this.#edges.get(route));
  }

  /**
   * Return the first fraction of a route, from the edge of the tear on, at which a cross touches no card or note.
   * @param {Way} route
   */
  clearPlaceOn(route) {
    const edge = this.edgeOn(route);
    const covered = this.cards.map(({ box }) => grown(box, CROSS_CLEARANCE));
    const isClear = (/** @type {number} */ fraction) => !covered.some((box) => contains(box, pointOn(route, fraction)));
    return spread(edge, 0.96, 24).find(isClear) ?? edge;
  }

  /**
   * Is a point within some pixels of the tear's middle?
   * @param {Point} point
   * @param {number} reach
   */
  isNear(point, reach) {
    return this.#middlePoints.some((middle) => distance(point, middle) < reach);
  }

  /**
   * Is a point on the same piece of the floor as a server?
   * @param {string} id
   * @param {Point} point
   */
  isOnSideOf(id, point) {
    return this.#groupAt(point) === this.#groupOf(id);
  }

  /** @param {string} id */
  #groupOf(id) {
    return groupNumber(this.groups, id);
  }

  /**
   * Return the number of the group to which a point of the floor belongs.
   * @param {Point} point
   */
  #groupAt(point) {
    let nearest = { group: 0, gap: Infinity };
    for (const { group, box } of [...this.cards, ...this.#bridge]) {
      const gap = distance(point, nearestIn(box, point));
      if (gap < nearest.gap) nearest = { group, gap };
    }
    return nearest.group;
  }

  /**
   * On a low floor, a server in the middle would divide the other group in two. Its halves then meet along the bottom.
   * @param {Box} floor
   */
  #segmentsWithoutIslands(floor) {
    const area = grown(floor, OVERRUN);
    const segments = this.#segments(area);
    const ys = segments.flat().map(({ y }) => y);
    const isThrough = Math.min(...ys) < floor.top && Math.max(...ys) > floor.bottom - TEAR_WIDTH;
    const y = centreOf(floor).y;
    const group = this.#groupAt({ x: floor.left, y });
    if (!isThrough || this.groups.length > 2 || group !== this.#groupAt({ x: floor.right, y })) return segments;
    this.#bridge = [{ group, box: { ...floor, top: floor.bottom } }];
    const bridged = this.#segments(area);
    if (joinedLines(bridged).length === 1) return bridged;
    this.#bridge = [];
    return segments;
  }

  /**
   * Return the pieces of the tear in all cells of the grid. Pieces that meet have the very same point as an end.
   * @param {Box} area
   * @returns {[Point, Point][]}
   */
  #segments(area) {
    const xs = spread(area.left, area.right, Math.ceil((area.right - area.left) / GRID_STEP) + 1);
    const ys = spread(area.top, area.bottom, Math.ceil((area.bottom - area.top) / GRID_STEP) + 1);
    const onRows = ys.map((y) => xs.slice(1).map((x, index) => this.#crossing({ x: xs[index], y }, { x, y })));
    const onColumns = ys.slice(1).map((y, index) => xs.map((x) => this.#crossing({ x, y: ys[index] }, { x, y })));

    /** @type {[Point, Point][]} */
    const segments = [];
    for (let row = 0; row < ys.length - 1; row += 1) {
      for (let column = 0; column < xs.length - 1; column += 1) {
        const sides = [
          onRows[row][column],
          onRows[row + 1][column],
          onColumns[row][column],
          onColumns[row][column + 1],
        ];
        const crossings = sides.filter((point) => point !== undefined);
        const fork = centreOf({ left: xs[column], right: xs[column + 1], top: ys[row], bottom: ys[row + 1] });
        if (crossings.length === 2) segments.push([crossings[0], crossings[1]]);
        else for (const crossing of crossings) segments.push([crossing, fork]);
      }
    }
    return segments;
  }

  /**
   * Return where the tear crosses a side of a cell, if it does.
   * @param {Point} from
   * @param {Point} to
   */
  #crossing(from, to) {
    const group = this.#groupAt(from);
    if (group === this.#groupAt(to)) return undefined;
    let [inside, outside] = [from, to];
    for (let round = 0; round < BISECTIONS; round += 1) {
      const middle = between(inside, outside, 0.5);
      if (this.#groupAt(middle) === group) inside = middle;
      else outside = middle;
    }
    // The sides of neighbouring cells are shaken in opposite directions, which gives a zigzag.
    const direction = Math.round((from.x + from.y) / GRID_STEP) % 2 ? 1 : -1;
    const jag = direction * MAX_JAG_PX * (0.65 + 0.35 * Math.sin(from.x * 7 + from.y * 13));
    return between(inside, { x: inside.x + to.x - from.x, y: inside.y + to.y - from.y }, jag / GRID_STEP);
  }
}

/**
 * Join segments that share an end into lines that are as long as possible.
 * @param {[Point, Point][]} segments
 */
function joinedLines(segments) {
  const unused = new Set(segments);
  const extend = (/** @type {Point[]} */ line) => {
    for (;;) {
      const end = line[line.length - 1];
      const next = [...unused].find((segment) => segment.includes(end));
      if (!next) return line;
      unused.delete(next);
      line.push(next[0] === end ? next[1] : next[0]);
    }
  };
  const lines = [];
  for (const segment of unused) { // this skips the segments that are deleted meanwhile
    unused.delete(segment);
    lines.push(extend(extend([...segment]).reverse()));
  }
  return lines;
}
