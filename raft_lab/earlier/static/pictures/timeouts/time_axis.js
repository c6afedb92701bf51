/** The horizontal axis of a chart, in milliseconds. */

import { LINE, SOFT, strokePart } from "../../../../view/static/art/pen.js";
import { textPart } from "../../../../view/static/art/text.js";
import { markup } from "../../../../view/static/common/dom.js";
import { integersBetween, interpolate } from "../../../../view/static/common/numbers.js";

const TICK_STEPS_MS = [5, 10, 25, 50, 100, 250, 500, 1000];
const LEAST_TICK_DISTANCE = 62;

export class TimeAxis {
  /**
   * @param {{fromMs: number, toMs: number}} times
   * @param {{left: number, right: number}} places where these times are drawn
   */
  constructor({ fromMs, toMs }, { left, right }) {
    this.fromMs = fromMs;
    this.toMs = toMs;
    this.left = left;
    this.right = right;
  }

  /** @param {number} ms */
  x(ms) {
    return interpolate(this.left, this.right, (ms - this.fromMs) / (this.toMs - this.fromMs));
  }

  /**
   * Describe vertical lines at round times, with their labels below them.
   * @param {number} bottom where the lines end
   */
  describe(bottom) {
    const stepMs = TICK_STEPS_MS.find((ms) => this.x(ms) - this.x(0) >= LEAST_TICK_DISTANCE) ?? this.toMs;
    const ticks = integersBetween(Math.ceil(this.fromMs / stepMs), Math.floor(this.toMs / stepMs)).map((count) => {
      const x = this.x(count * stepMs);
      return markup`
        ${strokePart(`M${x} 0V${bottom}`, LINE, 1)}
        ${textPart({ x, y: bottom + 14 }, `${count * stepMs} ms`, { anchor: "middle", colour: SOFT })}`;
    });
    return markup`<g aria-hidden="true">${ticks}</g>`;
  }
}
