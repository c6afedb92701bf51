/** The points that the reader has chosen, and the order that they put the requests in. */

import { clamp } from "../../../../../view/static/common/numbers.js";

/** How close a point can come to the end of its bar, as a share of the whole width. */
const MARGIN = 0.015;

export class Choice {
  /**
   * The position of each request's point, from 0 to 1.
   * @type {number[]}
   */
  points;
  /** Whether the reader has moved a point yet. */
  isTouched = false;

  /**
   * @param {MomentsPuzzle} puzzle
   * @param {() => void} onChange
   * @param {number[]} [remembered] the points as the reader has left them
   */
  constructor(puzzle, onChange, remembered) {
    this.puzzle = puzzle;
    this.onChange = onChange;
    this.points = remembered ? [...remembered] : this.#firstPoints();
    this.isTouched = Boolean(remembered);
  }

  /** The replay that belongs to the points. They stay inside their bars, so there always is one. */
  get order() {
    const sequence = [...this.points.keys()].sort((one, other) => this.points[one] - this.points[other]);
    const order = this.puzzle.orders.find(({ turns }) => turns.every(({ request }, at) => request === sequence[at]));
    return /** @type {MomentsOrder} */ (order);
  }

  /**
   * Return a request's place in the order, from 0, and what the imagined server does with it.
   * @param {number} number
   */
  turnOf(number) {
    const { turns } = this.order;
    const place = turns.findIndex(({ request }) => request === number);
    return { place, ...turns[place] };
  }

  /**
   * Move a point as close to a position as its bar allows.
   * @param {number} number
   * @param {number} position
   */
  move(number, position) {
    const { begin, end } = this.puzzle.requests[number];
    this.points[number] = clamp(position, begin + MARGIN, end - MARGIN);
    this.isTouched = true;
    this.onChange();
  }

  /** @param {MomentsOrder} order */
  show(order) {
    this.points = [...order.points];
    this.onChange();
  }

  reset() {
    this.points = this.#firstPoints();
    this.onChange();
  }

  /** Return the points for the order in which the requests began. */
  #firstPoints() {
    return [...this.puzzle.orders[0].points];
  }
}
