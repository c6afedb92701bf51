/** Where the memory, the disk and the log's entries are. Each entry has a column. */

/** From this width on, the names of the memory and the disk are on the left. Below it, they have rows of their own. */
const WIDE = 860;
const PHONE = 520;
const NAMES_WIDTH = 216;
const GAP_HEIGHT = 38;

export class Layout {
  /**
   * @param {number} width
   * @param {number} columns
   */
  constructor(width, columns) {
    this.width = width;
    this.isWide = width >= WIDE;
    this.isPhone = width < PHONE;
    this.textSize = this.isPhone ? 12 : 14;
    this.seatScale = this.isPhone ? 0.85 : 1.15;
    const margin = this.isPhone ? 6 : 14;
    const across = { x: margin, width: width - 2 * margin };
    const narrowMemoryHeight = this.isPhone ? 130 : 152;
    this.memory = { ...across, y: 10, height: this.isWide ? 124 : narrowMemoryHeight };
    this.memoryBottom = this.memory.y + this.memory.height;
    this.disk = { ...across, y: this.memoryBottom + GAP_HEIGHT, height: this.isWide ? 146 : 176 };
    this.height = this.disk.y + this.disk.height + 12;
    /** The middle of the gap between the memory and the disk. */
    this.gapY = this.memoryBottom + GAP_HEIGHT / 2;
    /** The middle of the seats in memory. */
    this.seatY = this.memoryBottom - 12 - 40 * this.seatScale;
    this.logTop = this.disk.y + 18;
    this.logLeft = margin + (this.isWide ? NAMES_WIDTH : 12);
    this.columnWidth = (width - margin - 8 - this.logLeft) / columns;
    this.slip = { width: this.columnWidth - (this.isPhone ? 4 : 6), height: 88 };
  }

  /**
   * Return the middle of an entry's column.
   * @param {number} index
   */
  middleOf(index) {
    return this.endOf(index) - this.columnWidth / 2;
  }

  /**
   * Return the right edge of an entry's column, where a cut after that entry is.
   * @param {number} index
   */
  endOf(index) {
    return this.logLeft + index * this.columnWidth;
  }
}
