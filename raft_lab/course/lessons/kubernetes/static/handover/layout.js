/** Where the lanes of the two pods are, with etcd's between them. All lengths are in pixels. */

const NARROW = 680;
const MARGIN = 10;
const NAMES_WIDTH = 124;
/** In a narrow picture, a pod's name has a line of its own, at the outer edge of its lane. */
const NAME_HEIGHT = 20;
const PADDING = 7;
export const WORK_HEIGHT = 30;
export const DURATION_HEIGHT = 52;
export const HOLDER_HEIGHT = 28;
const ROOM_FOR_ARROWS = 40;
const AXIS_HEIGHT = 28;

export class Layout {
  /**
   * @param {number} width
   * @param {number} seconds how much time the axis has
   */
  constructor(width, seconds) {
    this.width = width;
    this.seconds = seconds;
    this.isNarrow = width < NARROW;
    this.left = MARGIN + (this.isNarrow ? PADDING : NAMES_WIDTH);
    this.right = width - MARGIN;

    const nameHeight = this.isNarrow ? NAME_HEIGHT : 0;
    const height = nameHeight + WORK_HEIGHT + DURATION_HEIGHT + 3 * PADDING;
    const lane = { x: MARGIN, width: width - 2 * MARGIN, height };
    const workY = MARGIN + nameHeight + PADDING;
    this.leader = { ...lane, y: MARGIN, nameY: workY - 8, workY, durationY: workY + WORK_HEIGHT + PADDING };
    this.holderY = MARGIN + height + ROOM_FOR_ARROWS;
    const y = this.holderY + HOLDER_HEIGHT + ROOM_FOR_ARROWS;
    this.axisY = y + height;
    const durationY = y + PADDING;
    this.successor = { ...lane, y, nameY: this.axisY - 9, durationY, workY: durationY + DURATION_HEIGHT + PADDING };
    this.height = this.axisY + AXIS_HEIGHT;
    this.handleY = MARGIN + height + 4;
  }

  /** @param {number} time in seconds */
  x(time) {
    return this.left + (this.right - this.left) * time / this.seconds;
  }

  /**
   * Return the place of a stretch of time.
   * @param {number} from
   * @param {number} to
   */
  span(from, to) {
    return { x: this.x(from), width: this.x(to) - this.x(from), middle: this.x((from + to) / 2) };
  }
}
