/** A station is a server's card with its log and its buttons. This module spreads stations over an area of the floor. */

import { HAT_HEIGHT } from "../art/hats.js";
import { clamp } from "../common/numbers.js";
import { centreOf, spread } from "../cluster_picture/geometry.js";
import { footprintOf } from "../cluster_picture/seating.js";

export const BUTTON_HEIGHT = 44;
export const LOG_HEIGHT = 26;
const GAP = 3;
/** The room between a card's awning and the buttons beside it. */
const SIDE_GAP = 5;
const CROWN_WIDTH = 88;
/** In a narrower area, the upper card of three is in the middle, and the lower ones are at the edges. */
const ROOMY_AREA = 480;

/**
 * What all stations of a floor consist of. Folded buttons appear only after a tap on their card, and take no room.
 * @typedef {{card: CardSize, hasLog: boolean, buttonCount: number, isFolded: boolean}} Outfit
 */

/**
 * @typedef {object} Station
 * @property {Point} seat the middle of the card
 * @property {Box} body the card with its notes and its log, but without the crown on its awning
 * @property {Box[]} buttons
 * @property {Box[]} parts all that it covers
 */

/**
 * Return the room for a log. It is below the card's notes.
 * @param {Point} seat
 * @param {CardSize} card
 * @returns {Box}
 */
export function logBoxAt(seat, card) {
  const { left, right, bottom } = footprintOf(seat, card);
  return { left, right, top: bottom, bottom: bottom + LOG_HEIGHT };
}

/** The patterns in which stations can stand. Each lists them clockwise. In too small an area, they overlap. */
export class Patterns {
  /**
   * @param {Outfit} outfit
   * @param {Box} area
   */
  constructor(outfit, area) {
    const { card, hasLog, buttonCount, isFolded } = outfit;
    const { top, right, bottom } = footprintOf({ x: 0, y: 0 }, card);
    this.outfit = outfit;
    this.area = area;
    this.buttonWidth = buttonCount > 2 ? 49 : 54;
    /** How far a card reaches from its middle, with its hat, its notes and its log. */
    this.reach = { up: -top, side: right, down: bottom + (hasLog ? LOG_HEIGHT : 0) };
    /** Beside a card, only so many buttons are above each other that a long log can pass below them. */
    this.columns = Math.ceil(buttonCount / (hasLog && !card.isSmall ? 3 : 2));
    /** What the buttons add to a station if they are beside its card, and if they are below it. */
    this.added = {
      width: isFolded ? 0 : SIDE_GAP + this.#widthOf(this.columns),
      height: isFolded ? 0 : GAP + BUTTON_HEIGHT,
    };
  }

  /**
   * Seat three servers as a triangle, four as a diamond, and five with one at the left and two in each row.
   * @param {number} count
   * @returns {Station[]}
   */
  ring(count) {
    if (count === 3) return this.#triangle();
    if (count !== 4 && count !== 5) return this.twoColumns(count);
    const { area, reach, added } = this;
    const middle = centreOf(area);
    const [upperY, lowerY] = [area.top + reach.up, area.bottom - reach.down];
    const sideY = (upperY + lowerY - added.height) / 2;
    const inset = this.outfit.isFolded ? reach.side : Math.max(reach.side, this.#widthOf(this.outfit.buttonCount) / 2);
    const first = this.#withButtonsBelow({ x: area.left + inset, y: sideY });
    /** @type {(x: number, y: number) => Station} */
    const inRow = (x, y) => this.#withButtonsBeside({ x, y });
    if (count === 4) {
      const x = middle.x - added.width / 2;
      return [first, inRow(x, upperY), this.#withButtonsBelow({ x: area.right - inset, y: sideY }), inRow(x, lowerY)];
    }
    const farX = area.right - reach.side - added.width;
    const nearX = (area.left + 2 * inset + farX - reach.side - added.width) / 2;
    return [first, inRow(nearX, upperY), inRow(farX, upperY), inRow(farX, lowerY), inRow(nearX, lowerY)];
  }

  /**
   * @param {number} count
   * @returns {Station[]}
   */
  twoColumns(count) {
    const { area, reach, added } = this;
    const rows = spread(area.top + reach.up, area.bottom - reach.down - added.height, Math.ceil(count / 2));
    const inset = Math.max(reach.side, (area.right - area.left) / 5);
    return Array.from({ length: count }, (_, index) => {
      const isAtRight = index > 0 && index <= count - rows.length;
      const row = isAtRight ? index - 1 : (count - index) % count;
      return this.#withButtonsBelow({ x: isAtRight ? area.right - inset : area.left + inset, y: rows[row] });
    });
  }

  #triangle() {
    const { area, reach, added } = this;
    const spareWidth = area.right - area.left - ROOMY_AREA;
    const inset = reach.side + Math.max(0, spareWidth / 6);
    const lowerY = area.bottom - reach.down - added.height;
    const makesWayForButtons = spareWidth > 0 && this.outfit.hasLog;
    const wantedX = centreOf(area).x - (makesWayForButtons ? added.width / 2 : 0);
    const upperX = Math.min(wantedX, area.right - reach.side - added.width);
    return [
      this.#withButtonsBelow({ x: area.left + inset, y: lowerY }),
      this.#withButtonsBeside({ x: upperX, y: area.top + reach.up }),
      this.#withButtonsBelow({ x: area.right - inset, y: lowerY }),
    ];
  }

  /**
   * Return a station with a row of buttons. Folded buttons that have no room below the card open above it.
   * @param {Point} seat
   */
  #withButtonsBelow(seat) {
    const { area, reach, outfit: { buttonCount, isFolded } } = this;
    const width = this.#widthOf(buttonCount);
    const x = clamp(seat.x - width / 2, area.left, area.right - width);
    const below = seat.y + reach.down + GAP;
    const opensAbove = isFolded && below + BUTTON_HEIGHT > area.bottom;
    return this.#station(seat, { x, y: opensAbove ? seat.y - reach.up - GAP - BUTTON_HEIGHT : below }, buttonCount);
  }

  /** @param {Point} seat */
  #withButtonsBeside(seat) {
    const { reach, columns, outfit: { card, buttonCount, isFolded } } = this;
    if (isFolded) return this.#withButtonsBelow(seat);
    const height = Math.ceil(buttonCount / columns) * (BUTTON_HEIGHT + GAP) - GAP;
    const y = Math.max(seat.y - reach.up, Math.min(seat.y - height / 2, logBoxAt(seat, card).top - GAP - height));
    return this.#station(seat, { x: seat.x + reach.side + SIDE_GAP, y }, columns);
  }

  /**
   * @param {Point} seat
   * @param {Point} corner the top left of the first button
   * @param {number} columns of buttons
   * @returns {Station}
   */
  #station(seat, corner, columns) {
    const { reach, buttonWidth, outfit: { card, buttonCount, isFolded } } = this;
    const rows = Math.ceil(buttonCount / columns);
    const buttons = Array.from({ length: buttonCount }, (_, index) => {
      const left = corner.x + Math.floor(index / rows) * (buttonWidth + GAP);
      const top = corner.y + index % rows * (BUTTON_HEIGHT + GAP);
      return { left, top, right: left + buttonWidth, bottom: top + BUTTON_HEIGHT };
    });
    const whole = { ...footprintOf(seat, card), bottom: seat.y + reach.down };
    const body = { ...whole, top: seat.y - card.height / 2 - HAT_HEIGHT };
    const underCrown = { ...whole, left: seat.x - CROWN_WIDTH / 2, right: seat.x + CROWN_WIDTH / 2 };
    return { seat, body, buttons, parts: isFolded ? [body, underCrown] : [body, underCrown, ...buttons] };
  }

  /** @param {number} count of buttons side by side */
  #widthOf(count) {
    return count * (this.buttonWidth + GAP) - GAP;
  }
}
