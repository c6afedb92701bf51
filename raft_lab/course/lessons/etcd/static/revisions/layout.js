/** Where things are: a column for each revision, a lane for each key, and cards below them. */

const WIDE_FROM = 640;
/** The height of a card with a line of text below it, or of a table of four keys. */
const ROOM_FOR_RESULTS = 140;
export const SEAT_PITCH = 72;

export class Layout {
  /**
   * @param {number} width
   * @param {import("./types.d.ts").Past} past
   */
  constructor(width, { first, latest, lanes }) {
    this.width = width;
    this.first = first;
    /** A narrow picture has each key's name above its lane. */
    this.isWide = width >= WIDE_FROM;
    this.hasSeats = lanes.length > 0 && lanes.every((lane) => lane.seat) && (this.isWide || lanes.length <= 2);
    this.margin = 14;
    const namesWidth = this.hasSeats ? 100 : 160;
    this.left = this.margin + (this.isWide ? namesWidth : 0);
    this.right = width - this.margin;
    this.columnWidth = (this.right - this.left) / (latest - first + 1);

    this.top = 6;
    this.lanesTop = 42;
    this.lanePitch = this.isWide ? Math.min(66, 160 / lanes.length) : 60;
    this.barHeight = this.isWide ? this.lanePitch - 9 : 38;
    this.lanesBottom = this.lanesTop + Math.max(1, lanes.length) * this.lanePitch;

    const wanted = this.hasSeats ? Math.max(160, lanes.length * SEAT_PITCH + 16) : 260;
    this.card = { width: Math.min(wanted, (width - 2 * this.margin - 92) / 2), height: this.isWide ? 114 : 100 };
    this.cardsTop = this.lanesBottom + 26;
    this.cardsY = this.cardsTop + this.card.height / 2;
    this.height = this.cardsTop + ROOM_FOR_RESULTS;
  }

  /** @param {number} revision */
  startOf(revision) {
    return this.left + (revision - this.first) * this.columnWidth;
  }

  /** @param {number} revision */
  middleOf(revision) {
    return this.startOf(revision + 0.5);
  }

  /**
   * Return the middle of a lane's bars.
   * @param {number} row
   */
  barY(row) {
    return this.lanesTop + (row + 1) * this.lanePitch - 6 - this.barHeight / 2;
  }

  /**
   * Return the middle of a card that is as near to its revision as it can be.
   * @param {number} revision
   * @param {number} [limit] where the card must end
   */
  cardX(revision, limit = this.right) {
    const half = this.card.width / 2;
    return Math.max(this.margin + half, Math.min(this.middleOf(revision), limit - half));
  }
}
