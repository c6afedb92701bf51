/** Find places for words, where no other words are, and where no arrow crosses them. */

import { BOLD, linesOf, MEDIUM, SMALLEST_SIZE, textPart, textWidth } from "../../../../view/static/art/text.js";
import { boxAround, intersect } from "../../../../view/static/cluster_picture/geometry.js";
import { markup } from "../../../../view/static/common/dom.js";
import { clamp } from "../../../../view/static/common/numbers.js";

/** @import { TextStyle } from "../../../../view/static/art/text.js" */
/**
 * @typedef {{text: string, style: TextStyle & {size: number}}} Line
 * @typedef {{lines: Line[], width: number, height: number}} Block some lines of text
 */

const LINE_HEIGHT = 1.16;
/** The distance between the places that are tried, and between the points that stand for a line. */
const STEP = 4;
const CLEARANCE = 3;
export const LEFT_FIRST = [[-1, 0], [1, 0], [-1, -1], [1, 1], [1, -1], [-1, 1]];
export const RIGHT_FIRST = LEFT_FIRST.map(([dx, dy]) => [-dx, dy]);

export class Labels {
  /** @type {Box[]} */
  taken = [];
  /** Bars and fences. Only their own words may lie on them. @type {Box[]} */
  painted = [];
  /** @type {Point[]} */
  pointsOfLines = [];
  /** What has been written. It is drawn last. @type {Value[]} */
  parts = [];

  /**
   * Keep words away from a line.
   * @param {Point} from
   * @param {Point} to
   */
  avoid(from, to) {
    this.pointsOfLines.push(...pointsBetween(from, to));
  }

  /**
   * Take the first free place inside a box, from its left end.
   * @template {{width: number, height: number}} Shape
   * @param {Box} box
   * @param {Shape[]} shapes the best first
   * @param {number} [alignment] 0 is the top of the box, and 1 its bottom
   */
  takeInside({ left, top, right, bottom }, shapes, alignment = 0.5) {
    for (const shape of shapes.filter(({ height }) => height <= bottom - top)) {
      const y = top + shape.height / 2 + alignment * (bottom - top - shape.height);
      for (let x = left + shape.width / 2; x + shape.width / 2 <= right; x += STEP) {
        const box = boxAround({ x, y }, shape.width, shape.height);
        if (this.#isFree(box)) return this.#take(shape, box);
      }
    }
    return undefined;
  }

  /**
   * Take a free place that touches one of some points, and lies on no bar. If none is free, look further away.
   * @template {{width: number, height: number}} Shape
   * @param {Point[]} points the best first
   * @param {Shape[]} shapes the best first
   * @param {Box} bounds
   * @param {number[][]} directions from the point, the best first
   */
  takeBeside(points, shapes, bounds, directions = LEFT_FIRST) {
    for (const distance of [7, 14, 26, 44]) {
      for (const shape of shapes) {
        for (const { x, y } of points) {
          for (const [dx, dy] of directions) {
            const centre = { x: x + dx * (shape.width / 2 + distance), y: y + dy * (shape.height + distance) / 2 };
            const box = boxAround(centre, shape.width, shape.height);
            const isOpen = contains(bounds, box) && !this.painted.some((other) => intersect(box, other));
            if (isOpen && this.#isFree(box)) return this.#take(shape, box);
          }
        }
      }
    }
    return undefined;
  }

  /**
   * Write a block at the place that it has got, if it has got one.
   * @param {{shape: Block, box: Box} | undefined} place
   * @param {number | string} [hue]
   */
  write(place, hue = "none") {
    if (place) this.parts.push(markup`<g data-hue=${hue}>${blockPart(place.shape, place.box)}</g>`);
    return place;
  }

  /** @param {Box} box */
  #isFree({ left, top, right, bottom }) {
    const wider = { left: left - CLEARANCE, top, right: right + CLEARANCE, bottom };
    if (this.taken.some((other) => intersect(wider, other))) return false;
    return !this.pointsOfLines.some(({ x, y }) => wider.left < x && x < wider.right && top - 1 < y && y < bottom + 1);
  }

  /**
   * @template Shape
   * @param {Shape} shape
   * @param {Box} box
   */
  #take(shape, box) {
    this.taken.push(box);
    return { shape, box };
  }
}

/**
 * Return the ways to set some words above their note: first in full, then in more lines, and at last without the note.
 * @param {{words?: string, note?: string}} texts
 * @param {Line["style"]} style
 * @param {number[]} widths at which lines are broken
 * @returns {Block[]}
 */
export function blocksOf({ words = "", note = "" }, style, widths = [Infinity, 130, 84, 48]) {
  const noteStyle = { ...style, size: clamp(style.size - 1, SMALLEST_SIZE, 14), weight: MEDIUM };
  /** @type {(text: string, width: number, style: Line["style"]) => Line[]} */
  const broken = (text, width, style) => linesOf(text, width, style).map((line) => ({ text: line, style }));
  const blocks = [...new Set([note, ""])].flatMap((shownNote) =>
    widths.map((most) => {
      const lines = [...broken(words, most, { weight: BOLD, ...style }), ...broken(shownNote, most, noteStyle)];
      const width = Math.max(...lines.map((line) => textWidth(line.text, line.style)));
      return { lines, width, height: lines.reduce((sum, line) => sum + line.style.size * LINE_HEIGHT, 0) };
    })
  );
  return blocks.filter(({ lines, width, height }, index) => {
    const isRepeated = width === blocks[index - 1]?.width && height === blocks[index - 1].height;
    return lines.length > 0 && !isRepeated;
  });
}

/**
 * @param {Block} block
 * @param {{left: number, top: number}} corner
 */
export function blockPart({ lines }, { left, top }) {
  let bottom = top;
  return lines.map(({ text, style }) => {
    bottom += style.size * LINE_HEIGHT;
    return textPart({ x: left, y: bottom - style.size * 0.24 }, text, style);
  });
}

/**
 * @param {Point} from
 * @param {Point} to
 */
export function pointsBetween(from, to) {
  const steps = Math.ceil(Math.hypot(to.x - from.x, to.y - from.y) / STEP) || 1;
  return Array.from({ length: steps + 1 }, (_, step) => ({
    x: from.x + (to.x - from.x) * step / steps,
    y: from.y + (to.y - from.y) * step / steps,
  }));
}

/**
 * @param {Box} outer
 * @param {Box} inner
 */
function contains(outer, inner) {
  return outer.left <= inner.left && inner.right <= outer.right && outer.top <= inner.top &&
    inner.bottom <= outer.bottom;
}
