/** Where the rail, the lanes and the ending are. On a phone, the lanes have names instead of cards, and the ending is below. */

/** @import { Lane, Scene } from "./types.d.ts" */

const NARROW = 760;
const MARGIN = 8;
const NAMES_WIDTHS = { wide: 96, narrow: 46 };
const ENDING = { width: 176, height: 56 };
const TICKS_HEIGHT = 26;
/** The picture is at least and at most this high. */
const HEIGHTS = { wide: [350, 420], narrow: [400, 500] };
/** The distance between a lane's edge and its bars. */
const PADDING = 3;

export class Layout {
  /** @type {Record<string, Lane & Box>} */
  lanes = {};

  /**
   * @param {Pick<Scene, "axis" | "lanes"> & Partial<Scene>} scene without `sides`, the lanes fill the whole room
   * @param {Room} room
   */
  constructor({ axis, lanes, sides }, room) {
    this.axis = axis;
    this.isNarrow = room.width < NARROW;
    const [least, most] = this.isNarrow ? HEIGHTS.narrow : HEIGHTS.wide;
    this.width = room.width;
    this.height = sides ? Math.min(most, Math.max(least, room.height)) : room.height;
    const [right, bottom] = [this.width - MARGIN, this.height - MARGIN];
    this.ending = this.isNarrow
      ? { left: MARGIN, top: bottom - ENDING.height, right, bottom }
      : { left: right - ENDING.width, top: MARGIN, right, bottom };
    this.left = this.isNarrow ? NAMES_WIDTHS.narrow + 2 : NAMES_WIDTHS.wide + MARGIN;
    this.right = this.isNarrow || !sides ? this.width - 4 : this.ending.left - MARGIN;
    this.top = sides ? (this.isNarrow ? 62 : 52) : MARGIN;
    this.bottom = (this.isNarrow && sides ? this.ending.top : this.height) - TICKS_HEIGHT;

    const runs = sides?.[0].runs;
    this.rail = runs
      ? { left: this.x(runs[0].at), right: this.x(runs[runs.length - 1].at), y: this.isNarrow ? 23 : 26 }
      : { left: 0, right: 0, y: 0 };
    const wanted = lanes.reduce((sum, { height, gap }) => sum + height + gap, -lanes[lanes.length - 1].gap);
    const stretch = (this.bottom - this.top) / wanted;
    let { top } = this;
    for (const lane of lanes) {
      this.lanes[lane.name] = {
        ...lane,
        left: this.isNarrow ? 2 : MARGIN,
        right: this.right,
        top,
        bottom: top + lane.height * stretch,
      };
      top += (lane.height + lane.gap) * stretch;
    }
  }

  /** @param {number} time */
  x(time) {
    const { begin, end } = this.axis;
    return this.left + (this.right - this.left) * (time - begin) / (end - begin);
  }

  /**
   * Return the box of a stretch of time on a lane, cut to the axis.
   * @param {{lane: string, begin?: number, end?: number}} stretch
   * @returns {Box}
   */
  box({ lane, begin = -Infinity, end = Infinity }) {
    const { top, bottom } = this.lanes[lane];
    const [left, right] = [Math.max(this.left, this.x(begin)), Math.min(this.right, this.x(end))];
    return { left, right, top: top + PADDING, bottom: bottom - PADDING };
  }

  /**
   * Return the height of the edge of a lane that faces another lane.
   * @param {string} lane
   * @param {string} towards
   */
  edge(lane, towards) {
    const { top, bottom } = this.box({ lane });
    return this.lanes[towards].top > top ? bottom : top;
  }
}
