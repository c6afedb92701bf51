/**
 * The layout of an election: where its parts go, and the rows of its timeline. That has a row per pod and, below them,
 * one for the API server and one for the servers of etcd. All lengths are in pixels.
 */

/** A narrower frame has no room for the wide cards of a low picture. */
const WIDE_FRAME = 960;
/** How high the frame is with three pods, unless the picture is low. */
const USUAL_HEIGHTS = { brief: 570, whole: 742 };

const AXIS_AND_FLAGS_HEIGHT = 37;
/** The rows below those of the pods. */
const OTHER_ROW_HEIGHTS = { api: 43, raft: 21 };
/** The empty strip at the bottom of each row. */
export const ROW_GAP = 3;

/**
 * The lines in a pod's row.
 * @typedef {object} PodRow
 * @property {number} height
 * @property {Record<string, Row>} bars the place of each kind of span. Any other kind covers the whole row.
 * @property {number} writesY the middle of the marks for writes
 */

/**
 * A brief picture has no line for "believes". A low one has no room to name the lines in each row.
 * @type {Record<"brief" | "whole", Record<"usual" | "low", PodRow>>}
 */
const POD_ROWS = {
  brief: {
    usual: { height: 44, bars: { named: { y: 3, height: 7 }, works: { y: 13, height: 15 } }, writesY: 34.5 },
    low: { height: 33, bars: { named: { y: 1, height: 4 }, works: { y: 7, height: 14 } }, writesY: 25.5 },
  },
  whole: {
    usual: {
      height: 59,
      bars: { named: { y: 4, height: 8 }, believes: { y: 16, height: 8 }, works: { y: 27.5, height: 15 } },
      writesY: 49.5,
    },
    low: {
      height: 39,
      bars: { named: { y: 1, height: 4 }, believes: { y: 7.5, height: 4 }, works: { y: 13.5, height: 14 } },
      writesY: 32,
    },
  },
};
/** A bar that began earlier starts just outside of the picture, so that its round corners are not seen. */
const LEFTMOST_X = -3;
const NARROWEST_BAR = 1.5;

/** About how wide a letter in a bar or a flag is. */
export const BAR_LETTER_WIDTH = 7.3;

/**
 * Must the scene and the timeline save height? With "More", the picture takes all the height that it needs.
 * @param {Room} room of the whole frame, without its notice
 * @param {{isBrief: boolean, showsMore: boolean}} content
 */
export function mustSaveHeight({ width, height }, { isBrief, showsMore }) {
  if (showsMore || width < WIDE_FRAME) return false;
  return height < (isBrief ? USUAL_HEIGHTS.brief : USUAL_HEIGHTS.whole);
}

/**
 * @typedef {object} TimelineLook
 * @property {boolean} isBrief whether only the pods have rows
 * @property {boolean} isLow
 */

/** Converts times and lanes to pixels. */
export class Scale {
  /**
   * The row of each lane.
   * @type {Map<string, Row>}
   */
  rows = new Map();
  /** The height of the whole timeline. */
  height = AXIS_AND_FLAGS_HEIGHT;

  /**
   * @param {string[]} pods
   * @param {number} fromUs the first visible time
   * @param {number} windowUs how much time is visible
   * @param {number} width
   * @param {TimelineLook} look
   */
  constructor(pods, fromUs, windowUs, width, { isBrief, isLow }) {
    this.fromUs = fromUs;
    this.windowUs = windowUs;
    this.width = width;
    const podRows = isBrief ? POD_ROWS.brief : POD_ROWS.whole;
    this.podRow = isLow ? podRows.low : podRows.usual;
    for (const pod of pods) this.#addRow(pod, this.podRow.height);
    if (isBrief) return;
    for (const [lane, height] of Object.entries(OTHER_ROW_HEIGHTS)) this.#addRow(lane, height);
  }

  /** @param {number} timeUs */
  x(timeUs) {
    return ((timeUs - this.fromUs) / this.windowUs) * this.width;
  }

  /**
   * Return the time at an x, in microseconds.
   * @param {number} x
   */
  timeAt(x) {
    return this.fromUs + (x / this.width) * this.windowUs;
  }

  /**
   * @param {string} lane
   * @returns {Row}
   */
  row(lane) {
    return this.rows.get(lane) ?? { y: 0, height: 0 };
  }

  /**
   * Return where a stretch of time begins and ends.
   * @param {number} fromUs
   * @param {number} toUs
   */
  extent(fromUs, toUs) {
    return { left: Math.max(LEFTMOST_X, this.x(fromUs)), right: this.x(toUs) };
  }

  /**
   * Return where to draw a span, or a part of it.
   * @param {{lane: string, what: string, from: number, to: number}} span
   */
  bar(span) {
    const row = this.row(rowNameOf(span));
    const place = this.podRow.bars[span.what] ?? { y: 0, height: row.height - ROW_GAP };
    const { left, right } = this.extent(span.from, span.to);
    const y = row.y + place.y;
    return { left, right, width: Math.max(NARROWEST_BAR, right - left), y, height: place.height };
  }

  /**
   * @param {string} lane
   * @param {number} height
   */
  #addRow(lane, height) {
    this.rows.set(lane, { y: this.height, height });
    this.height += height;
  }
}

/**
 * Return the row in which a span is drawn. All leaders of etcd's servers share one.
 * @param {{lane: string, what: string}} span
 */
export function rowNameOf({ lane, what }) {
  return what === "leads" ? "raft" : lane;
}

/**
 * Return a text if it fits between two places in a bar, and otherwise "".
 * @param {string} text
 * @param {number} left
 * @param {number} right
 */
export function textThatFits(text, left, right) {
  const padding = 8;
  return right - left > text.length * BAR_LETTER_WIDTH + padding ? text : "";
}

/**
 * Return the y of a text in the middle of a bar.
 * @param {Row} bar
 */
export function centredBaseline({ y, height }) {
  return y + height / 2 + 4.2;
}
