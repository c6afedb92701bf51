/** The ways that links and messages take between cards: straight if possible, and otherwise curved around the others. */

import { HAT_HEIGHT } from "../art/hats.js";
import { clamp } from "../common/numbers.js";
import { linkKey } from "../run/cluster.js";
import { between, boxAround, centreOf, contains, distance, grown, onCurve, spread } from "./geometry.js";

/** How far the control point of a route may be from the straight line, in the order in which we try. */
const BENDS = [0, 50, -50, 100, -100, 160, -160, 230, -230, 320, -320];
const WIDEST_BEND_AROUND_HAT = 100;
/** How far routes stay from other cards, if they can. */
const CLEARANCE = 10;
/** A route should have room for a message. */
const SHORTEST_ROUTE = 44;
const POINTS_OF_CURVE = 15;
const SEARCH_STEP = 0.01;

/**
 * Return the boxes of a card and of a plain hat.
 * @param {Point} seat
 * @param {CardSize} card
 */
export function cardAndHat(seat, { width, height, scale }) {
  const hat = { x: seat.x, y: seat.y - (height + HAT_HEIGHT) / 2 * scale };
  return [boxAround(seat, width * scale, height * scale), boxAround(hat, Math.min(width, 96) * scale, 24 * scale)];
}

/**
 * Return a route through some points, which are about equally far apart.
 * @param {Point[]} points
 * @returns {Way}
 */
export function routeThrough(points) {
  const length = points.slice(1).reduce((sum, point, index) => sum + distance(points[index], point), 0);
  return { points, length };
}

/**
 * Return the point at a fraction of a route.
 * @param {Way} route
 * @param {number} fraction
 */
export function pointOn({ points }, fraction) {
  const position = clamp(fraction, 0, 1) * (points.length - 1);
  const index = Math.min(Math.floor(position), points.length - 2);
  return between(points[index], points[index + 1], position - index);
}

/**
 * Return the points of a route between two fractions of it.
 * @param {Way} route
 * @param {number} first
 * @param {number} last
 */
export function stretchOf(route, first, last) {
  return spread(first, last, route.points.length).map((fraction) => pointOn(route, fraction));
}

/** The routes of one seating. Each is worked out when it is first needed. */
export class Routes {
  /** @type {Map<string, Way>} */
  #known = new Map();

  /**
   * @param {Map<string, Point>} seats
   * @param {CardSize} card
   * @param {Box} floor routes stay on it
   * @param {boolean} [avoidsHats] whether routes bend to end at a card itself; a short one that ends at a hat looks loose
   */
  constructor(seats, card, floor, avoidsHats = false) {
    this.avoidsHats = avoidsHats;
    this.seats = seats;
    this.floor = floor;
    this.boxes = new Map([...seats].map(([id, seat]) => [id, cardAndHat(seat, card)]));
  }

  /**
   * Prescribe the route between two servers.
   * @param {string} src
   * @param {string} dst
   * @param {Way} route
   */
  lay(src, dst, route) {
    this.#known.set(linkKey(src, dst), route);
    this.#known.set(linkKey(dst, src), { ...route, points: route.points.toReversed() });
  }

  /**
   * Return the route from the edge of one card to that of another. Both directions take the same way.
   * @param {string} src
   * @param {string} dst
   * @returns {Way}
   */
  between(src, dst) {
    if (!this.#known.has(linkKey(src, dst))) {
      const [a, b] = [src, dst].sort();
      this.lay(a, b, this.#find(a, b));
    }
    return /** @type {Way} */ (this.#known.get(linkKey(src, dst)));
  }

  /**
   * @param {string} src
   * @param {string} dst
   */
  #find(src, dst) {
    const obstacles = [...this.boxes].filter(([id]) => id !== src && id !== dst)
      .flatMap(([, boxes]) => boxes.map((box) => grown(box, CLEARANCE)));
    const isBlocked = (/** @type {Point} */ point) => {
      return !contains(this.floor, point) || obstacles.some((box) => contains(box, point));
    };
    const candidates = [];
    for (const bend of BENDS) {
      const route = this.#bentRoute(src, dst, bend);
      const blockedPoints = spread(0, 1, 24).filter((fraction) => isBlocked(pointOn(route, fraction))).length;
      const flaws = blockedPoints + (route.length < SHORTEST_ROUTE ? 1 : 0);
      const seeksBetter = this.avoidsHats &&
        (Math.abs(bend) > WIDEST_BEND_AROUND_HAT || this.#endsAtHat(route, src, dst));
      if (flaws === 0 && !seeksBetter) return route;
      candidates.push({ route, flaws });
    }
    return candidates.sort((a, b) => a.flaws - b.flaws)[0].route;
  }

  /**
   * @param {Way} route
   * @param {string} src
   * @param {string} dst
   */
  #endsAtHat(route, src, dst) {
    return [src, dst].some((id, end) => {
      const [card] = this.boxes.get(id) ?? [];
      return card !== undefined && pointOn(route, end).y < card.top;
    });
  }

  /**
   * @param {string} src
   * @param {string} dst
   * @param {number} bend towards the middle of the floor or, if it is negative, away from it
   */
  #bentRoute(src, dst, bend) {
    const centre = centreOf(this.floor);
    const from = this.seats.get(src) ?? centre; // a program can write to a server that does not exist
    const to = this.seats.get(dst) ?? centre;
    const middle = between(from, to, 0.5);
    const span = distance(from, to) || 1;
    const normal = { x: (from.y - to.y) / span, y: (to.x - from.x) / span };
    const inwards = Math.sign(normal.x * (centre.x - middle.x) + normal.y * (centre.y - middle.y)) || 1;
    const curve = [from, { x: middle.x + normal.x * inwards * bend, y: middle.y + normal.y * inwards * bend }, to];

    /** @type {(id: string, t: number) => boolean} */
    const isUnder = (id, t) => (this.boxes.get(id) ?? []).some((box) => contains(box, onCurve(curve, t)));
    let first = 0;
    while (first < 0.8 && isUnder(src, first + SEARCH_STEP)) first += SEARCH_STEP;
    let last = 1;
    while (last > first + 2 * SEARCH_STEP && isUnder(dst, last - SEARCH_STEP)) last -= SEARCH_STEP;
    return routeThrough(spread(first, last, bend ? POINTS_OF_CURVE : 2).map((t) => onCurve(curve, t)));
  }
}
