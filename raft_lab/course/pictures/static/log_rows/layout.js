/** Where the parts go. The logs are on the left, and the ending is on the right or, in a narrow frame, below. */

import { WIDE } from "../picture.js";

/** @import { Scene } from "./types.d.ts" */

export const MARGIN = 10;
export const GAP = 8;
const PHONE = 640;
const RAIL_HEIGHT = 74;
const HEADING_HEIGHT = 26;
const FOOTER_HEIGHT = 32;
const ENDING_WIDTH = 196;
const LOW_ENDING_HEIGHT = 88;

export class Layout {
  /**
   * All shots of a scene get the same places, so that nothing jumps.
   * @param {number} width
   * @param {Scene} scene
   * @param {boolean} hasHandle
   */
  constructor(width, { sides }, hasHandle) {
    const shots = sides.flatMap(({ runs }) => runs);
    const { rows, copying, tally } = shots[0];
    const rowCount = (copying?.rows ?? rows).length;
    this.width = width;
    this.isPhone = width < PHONE;
    this.isWide = width >= WIDE;
    this.isLarge = rowCount <= 3 && !this.isPhone;
    const hasWordsBelowRail = this.isPhone || shots.some((shot) => shot.has_ticket);
    const railY = hasWordsBelowRail ? 40 : 46;
    this.rail = { left: this.isPhone ? 34 : 170, right: width - (this.isPhone ? 34 : 56), y: railY };

    const largePitch = this.isWide ? 72 : 62;
    const pitch = this.isLarge ? largePitch : 230 / rowCount;
    this.pitch = this.isPhone ? Math.min(40, 180 / rowCount) : pitch;
    const spareHeight = this.isWide ? RAIL_HEIGHT / 2 : 0;
    this.top = (hasHandle ? RAIL_HEIGHT : spareHeight) + HEADING_HEIGHT;
    this.bottom = this.top + rowCount * this.pitch;
    this.footerY = this.bottom + (this.isPhone ? 15 : 22);
    const below = this.bottom + (this.isPhone ? 22 : FOOTER_HEIGHT);
    const endingWidth = tally ? 0.45 * width : ENDING_WIDTH;
    this.ending = this.isWide
      ? { x: width - MARGIN - endingWidth, y: this.top, width: endingWidth, height: below - this.top - 4 }
      : { x: MARGIN, y: below, width: width - 2 * MARGIN, height: LOW_ENDING_HEIGHT + (tally ? 58 : 0) };
    const bottom = this.ending.y + this.ending.height + 4;
    this.height = bottom + (hasHandle ? 0 : spareHeight);

    /** Where the rows end. */
    this.right = this.isWide ? this.ending.x - GAP : width - MARGIN;
    const longest = Math.max(...shots.flatMap((shot) => shot.rows ?? []).map(({ entries }) => entries.length));
    const share = (this.isPhone ? 0.57 : 0.6) + (longest > 4 ? 0.07 : 0);
    this.logsRight = tally || copying ? this.right : Math.round(share * this.right);
    this.serverWidth = this.isPhone ? 30 : 84;
    this.logsLeft = MARGIN + this.serverWidth + (this.isPhone ? 5 : 10);
    this.column = (this.logsRight - this.logsLeft) / longest;
  }

  /**
   * Return the middle of a row.
   * @param {number} row from 0
   */
  yOf(row) {
    return this.top + (row + 0.5) * this.pitch;
  }

  /**
   * Return the middle of an entry.
   * @param {number} index from 1
   */
  xOf(index) {
    return this.logsLeft + (index - 0.5) * this.column - 2;
  }
}
