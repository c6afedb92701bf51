/** Keep track of what is on the stage, so that nothing that is added covers it. */

import { boxAround, distance, intersect } from "./geometry.js";

/** The distance between the places that `takeNearest` tries. */
const SEARCH_STEP = 12;

/** @typedef {{width: number, height: number}} Size */

export class Space {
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
   */
  takeNearest(size, wanted, reach) {
    const places = [];
    const steps = Math.floor(reach / SEARCH_STEP);
    for (let row = -steps; row <= steps; row += 1) {
      for (let column = -steps; column <= steps; column += 1) {
        places.push({ x: wanted.x + column * SEARCH_STEP, y: wanted.y + row * SEARCH_STEP });
      }
    }
    const freePlaces = places.filter((place) => this.isFree(boxAround(place, size.width, size.height)));
    return this.takeFirst(size, freePlaces.sort((a, b) => distance(a, wanted) - distance(b, wanted)));
  }
}
