/** Decide where the rows and columns of the logs go, and where room stays free for a copy or for a torn slip. */

import { columnAt, columnsFor } from "./log_columns.js";
import { fullSlipWidth, NARROWEST_WITH_WORDS, slipSize } from "./log_slips.js";

/**
 * What the logs show besides the frame.
 * @typedef {object} LogScene
 * @property {import("./overwrites.js").Arrival} [arrival]
 * @property {import("./overwrites.js").Deletion} [deletion]
 * @property {number} framed the index in the blue frame, or 0
 * @property {number} chosen the index that the user is reading, or 0
 * @property {boolean} showsProgress
 */
/**
 * @typedef {object} LogLayout
 * @property {boolean} isLarge
 * @property {import("./log_columns.js").Column[]} columns
 * @property {Map<number, number>} lanes the free room after some indices
 * @property {import("./log_cards.js").CardSize} card
 * @property {number} copyWidth
 * @property {boolean} hasBareTerms whether some slips are too narrow for the word "term"
 * @property {number} headingHeight
 * @property {number} shelfHeight
 * @property {number} rowHeight from one shelf to the next
 * @property {number} width
 * @property {number} height
 * @property {(id: string) => number} middleOf the y of the middle of a server's shelf
 */

// Lengths in pixels
const SIZES = {
  compact: { heading: 20, shelf: 35, row: 37, gap: 4, margin: 1 },
  large: { heading: 28, shelf: 62, row: 68, gap: 10, margin: 8 },
};
const CARD_WIDTH = { usual: 116, narrow: 68 };
const COPY_WIDTH = { usual: 172, narrow: 136 };
const TORN_LANE = 144;
const ROOM_PER_ATTEMPT = 30;
const PROGRESS_HEIGHT = 15;
const NARROW_BELOW = 560;
const NARROW_GAP = 3;
/** With more servers, large logs would be higher than the window, so they get compact rows. */
const MOST_LARGE_ROWS = 7;

/**
 * @param {Frame} frame
 * @param {LogScene} scene
 * @param {number} width
 * @param {boolean} wantsLarge
 * @returns {LogLayout}
 */
export function layOutLogs(frame, scene, width, wantsLarge) {
  const ids = Object.keys(frame.servers);
  const servers = Object.values(frame.servers);
  const { arrival, deletion } = scene;
  const isLarge = wantsLarge && ids.length <= MOST_LARGE_ROWS;
  const isNarrow = width < NARROW_BELOW;
  const size = isLarge ? SIZES.large : SIZES.compact;
  const gap = isNarrow ? NARROW_GAP : size.gap;
  const margin = isNarrow ? SIZES.compact.margin : size.margin;
  const hasHat = isLarge && !isNarrow;
  const card = {
    width: isNarrow ? CARD_WIDTH.narrow : CARD_WIDTH.usual,
    height: hasHat ? size.shelf - 6 : slipSize(isLarge).height,
    hasHat,
  };
  const copyWidth = isNarrow ? COPY_WIDTH.narrow : COPY_WIDTH.usual;

  /** @type {Map<number, number>} */
  const lanes = new Map();
  if (deletion) lanes.set(deletion.index, TORN_LANE);
  const wishes = {
    left: 2 * margin + card.width + NARROW_GAP,
    right: width - margin - NARROW_GAP,
    gap,
    pinned: [scene.framed, scene.chosen, arrival?.index ?? 0, deletion?.index ?? 0].filter(Boolean),
    lanes,
    fullWidthOf: (/** @type {number} */ index) => widestSlip(servers, index, isLarge),
  };
  const mayLieOnShelf = arrival && hasHat && !deletion && isWayFree(frame, arrival);
  const withoutLane = mayLieOnShelf && columnsWithRoomAfter(arrival.index, copyWidth, servers, wishes);
  if (arrival && !withoutLane) lanes.set(arrival.index, Math.max(copyWidth, lanes.get(arrival.index) ?? 0));
  const columns = withoutLane || columnsFor(servers, wishes);

  const rowHeight = size.row + (scene.showsProgress ? PROGRESS_HEIGHT : 0);
  const lastColumn = columns[columns.length - 1];
  return {
    isLarge,
    columns,
    lanes,
    card,
    copyWidth,
    hasBareTerms: columns.some((column) => column.width < NARROWEST_WITH_WORDS),
    headingHeight: size.heading,
    shelfHeight: size.shelf,
    rowHeight,
    width: Math.max(width, lastColumn.left + lastColumn.width + (lanes.get(lastColumn.last) ?? 0)),
    height: size.heading + ids.length * rowHeight + 2,
    middleOf: (id) => size.heading + ids.indexOf(id) * rowHeight + size.shelf / 2,
  };
}

/**
 * Return columns in which an index is far enough from the right edge, or undefined if there are none.
 * @param {number} index
 * @param {number} room
 * @param {Server[]} servers
 * @param {import("./log_columns.js").ColumnWishes} wishes
 */
function columnsWithRoomAfter(index, room, servers, wishes) {
  for (let reserved = 0; reserved < room; reserved += ROOM_PER_ATTEMPT) {
    const columns = columnsFor(servers, { ...wishes, right: wishes.right - reserved });
    const column = columnAt(columns, index);
    if (column && column.left + column.width + room <= wishes.right) return columns;
  }
  return undefined;
}

/**
 * @param {Server[]} servers
 * @param {number} index
 * @param {boolean} isLarge
 */
function widestSlip(servers, index, isLarge) {
  const entryByTerm = new Map(servers.map(({ log }) => [log[index]?.term, log[index]]));
  const widths = [...entryByTerm.values()].filter(Boolean).map((entry) => fullSlipWidth(entry, isLarge));
  return Math.max(slipSize(isLarge).narrowest, ...widths);
}

/**
 * Is there empty shelf for a copy, and between its sender and its receiver for its arrow and the arrow's words?
 * @param {Frame} frame
 * @param {import("./overwrites.js").Arrival} arrival
 */
function isWayFree({ servers }, { sender, receiver, index }) {
  const ids = Object.keys(servers);
  const ends = [ids.indexOf(sender), ids.indexOf(receiver)];
  const between = ids.slice(Math.min(...ends) + 1, Math.max(...ends));
  return between.length > 0 && [receiver, ...between].every((id) => servers[id].last_index <= index);
}
