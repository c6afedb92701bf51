/** Keep track of what is in the picture, so that nothing that is added covers it. */

import { remembered } from "../art/pen.js";
import { integersBetween } from "../common/numbers.js";
import { boxAround, intersect } from "./geometry.js";

/** The distance between the places that `takeNearest` tries. */
const SEARCH_STEP = 8;

/** @typedef {{width: number, height: number}} Size */

export class Space {
  /**
   * What the labels of messages avoid, too, although messages may lie on it.
   * @type {Box[]}
   */
  painted = [];

  /**
   * @param {Box} bounds everything must be inside
   * @param {Box[]} taken
   */
  constructor(bounds, taken) {
    this.bounds = bounds;
    this.taken = [...taken];
  }

  /** @param {Box} box */
  isFree(box) {
    const { left, top, right, bottom } = this.bounds;
    const isInside = left <= box.left && box.right <= right && top <= box.top && box.bottom <= bottom;
    return isInside && !this.taken.some((other) => intersect(box, other));
  }

  /** @param {Box} box */
  isPainted(box) {
    return this.painted.some((other) => intersect(box, other));
  }

  /**
   * Take room around the first of these places that has enough.
   * @param {Size} size
   * @param {Point[]} places
   * @returns {Point | undefined}
   */
  takeFirst({ width, height }, places) {
    const place = places.find((centre) => this.isFree(boxAround(centre, width, height)));
    if (place) this.taken.push(boxAround(place, width, height));
    return place;
  }

  /**
   * Take room as near to a place as possible.
   * @param {Size} size
   * @param {Point} wanted
   * @param {number} reach how far from it the centre may be
   * @param {(centre: Point) => boolean} [accepts] a further condition
   */
  takeNearest({ width, height }, wanted, reach, accepts = () => true) {
    for (const { x, y } of offsetsWithin(reach)) {
      const place = { x: wanted.x + x, y: wanted.y + y };
      if (this.isFree(boxAround(place, width, height)) && accepts(place)) {
        return this.takeFirst({ width, height }, [place]);
      }
    }
    return undefined;
  }
}

/**
 * Return the points of a grid around (0, 0), the nearest first.
 * @type {(reach: number) => Point[]}
 */
const offsetsWithin = remembered((reach) => {
  const steps = Math.floor(reach / SEARCH_STEP);
  const lengths = integersBetween(-steps, steps).map((step) => step * SEARCH_STEP);
  const offsets = lengths.flatMap((y) => lengths.map((x) => ({ x, y })));
  return offsets.sort((a, b) => Math.hypot(a.x, a.y) - Math.hypot(b.x, b.y));
});
