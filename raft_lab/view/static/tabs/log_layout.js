/** Decide where the rows and columns of the logs go, and where room stays free for a copy or for a torn slip. */

import { wearsAwning } from "./log_cards.js";
import { columnAt, columnsFor, gridOfTerms } from "./log_columns.js";
import { REQUEST_LANE } from "./log_request.js";
import { BOTTOM_MARGIN, COMPACT_ROWS, largestRowsFor } from "./log_rows.js";
import { firstClash } from "./log_versions.js";
import { fullSlipWidth, NARROWEST_WITH_WORDS, slipSize } from "../art/slips.js";

/**
 * What the logs show besides the frame.
 * @typedef {object} LogScene
 * @property {import("./overwrites.js").Arrival} [arrival]
 * @property {import("./overwrites.js").Deletion} [deletion]
 * @property {import("./log_request.js").DrawnRequest} [request]
 * @property {boolean} [showsRequest] whether room for a request stays free above the second shelf
 * @property {number} framed the index in the blue frame, or 0
 * @property {number} chosen the index that the user is reading, or 0
 * @property {boolean} showsProgress
 * @property {boolean} [showsVotes]
 */
/**
 * @typedef {object} LogLayout
 * @property {boolean} isLarge
 * @property {import("./log_columns.js").Column[]} columns
 * @property {boolean} isGrid whether the columns show only terms
 * @property {Map<number, number>} lanes the free room after some indices
 * @property {import("./log_cards.js").CardSize} card
 * @property {import("../art/slips.js").SlipShape} copy the shape of a copy on its way
 * @property {number} copyOverlap how far a copy reaches over the slip that it pushes
 * @property {boolean} hasBareTerms whether some slips are too narrow for the word "term"
 * @property {number} headingHeight
 * @property {number} shelfHeight
 * @property {(id: string) => number} gapAbove the room between a server's shelf and the one above it
 * @property {number} gapBelow the room below each shelf
 * @property {number} width
 * @property {number} height
 * @property {(id: string) => number} middleOf the y of the middle of a server's shelf
 */

// Lengths in pixels
const SPACING = { compact: { gap: 4, margin: 1 }, large: { gap: 9, margin: 6 } };
const CARD_WIDTH = { usual: 116, narrow: 68 };
const CARD_HEIGHT = 46;
const BALLOT_WIDTH = 38;
/** The room for an awning with its sign. While nobody leads, the shelves share it, so that the logs keep their height. */
const HEADROOM = 25;
const COPY_WIDTH = { usual: 172, narrow: 104 };
/** Only a face may lie over another slip, since words there would be hard to tell apart. */
const COPY_OVERLAP = { withFace: 13, withoutFace: 1 };
const TORN_LANE = 144;
const SMALLEST_CONCESSION = 6;
const NARROW_BELOW = 560;
const NARROW_GAP = 3;
/** The room for the line that explains narrow slips. */
const NOTE_HEIGHT = 20;

/**
 * @param {Frame} frame
 * @param {LogScene} scene
 * @param {Room} room only large logs adapt to its height
 * @param {boolean} wantsLarge
 * @returns {LogLayout}
 */
export function layOutLogs(frame, scene, { width, height }, wantsLarge) {
  const ids = Object.keys(frame.servers);
  const servers = Object.values(frame.servers);
  const { arrival, deletion } = scene;
  const isNarrow = width < NARROW_BELOW;
  const requestLane = scene.showsRequest ? REQUEST_LANE : 0;
  const size = wantsLarge ? largeRowsOf(frame, scene, height - requestLane, isNarrow) : COMPACT_ROWS;
  const { isLarge } = size;
  const spacing = isLarge ? SPACING.large : SPACING.compact;
  const gap = isNarrow ? NARROW_GAP : spacing.gap;
  const margin = isNarrow ? SPACING.compact.margin : spacing.margin;
  const hasHat = isLarge && !isNarrow;
  const card = {
    width: isNarrow ? CARD_WIDTH.narrow : CARD_WIDTH.usual,
    height: hasHat ? CARD_HEIGHT : slipSize(isLarge).height,
    hasHat,
    ballotWidth: scene.showsVotes ? BALLOT_WIDTH : 0,
  };
  /** @type {import("../art/slips.js").SlipShape} */
  const copy = isNarrow
    ? { width: COPY_WIDTH.narrow, form: "small", isLarge }
    : { width: COPY_WIDTH.usual, form: "full", isLarge };
  const copyOverlap = hasHat && arrival?.entry.customer ? COPY_OVERLAP.withFace : COPY_OVERLAP.withoutFace;
  const copyRoom = copy.width - copyOverlap;

  /** @type {Map<number, number>} */
  const lanes = new Map();
  if (deletion) lanes.set(deletion.index, TORN_LANE);
  const wishes = {
    left: 2 * margin + card.width + card.ballotWidth + NARROW_GAP,
    right: width - margin - NARROW_GAP,
    gap,
    pinned: [scene.framed, scene.chosen, arrival?.index ?? 0, deletion?.index ?? 0, firstClash(servers)].filter(
      Boolean,
    ),
    lanes,
    isLarge,
    fullWidthOf: (/** @type {number} */ index) => widestSlip(servers, index, isLarge),
  };
  // A grid never moves. It has the room for a torn slip at its end, unless it is narrow, and shows no copies.
  const grid = wantsLarge ? gridOfTerms(servers, wishes.left, wishes.right - (isNarrow ? 0 : TORN_LANE)) : undefined;
  if (grid) lanes.clear();
  const mayLieOnShelf = !grid && arrival && isLarge && !deletion && isWayFree(frame, arrival);
  const withoutLane = mayLieOnShelf && columnsWithRoomAfter(arrival.index, copyRoom, servers, wishes);
  if (arrival && !withoutLane && !grid) lanes.set(arrival.index, Math.max(copyRoom, lanes.get(arrival.index) ?? 0));
  const columns = grid ?? (withoutLane || columnsFor(servers, wishes));

  const gapBelow = size.row - size.shelf + (scene.showsProgress ? size.progress : 0);
  const gapsAbove = hasHat ? headroomsOf(frame) : ids.map(() => 0);
  if (requestLane) gapsAbove[1] += requestLane;
  let bottom = size.heading;
  const middles = gapsAbove.map((gapAbove) => {
    bottom += gapAbove + size.shelf + gapBelow;
    return bottom - gapBelow - size.shelf / 2;
  });
  const lastColumn = columns[columns.length - 1];
  return {
    isLarge,
    columns,
    isGrid: grid !== undefined,
    lanes,
    card,
    copy,
    copyOverlap,
    hasBareTerms: columns.some(({ form, width }) => form !== "slim" && width < NARROWEST_WITH_WORDS),
    headingHeight: size.heading,
    shelfHeight: size.shelf,
    gapAbove: (id) => gapsAbove[ids.indexOf(id)],
    gapBelow,
    width: Math.max(width, lastColumn.left + lastColumn.width + (lanes.get(lastColumn.last) ?? 0)),
    height: bottom + BOTTOM_MARGIN,
    middleOf: (id) => middles[ids.indexOf(id)],
  };
}

/**
 * Return the rows of large logs. If it can, a shop keeps room for a second leader's awning, so that its rows keep their
 * size when one is elected.
 * @param {Frame} frame
 * @param {LogScene} scene
 * @param {number} height
 * @param {boolean} isNarrow then there are no awnings
 */
function largeRowsOf(frame, { showsProgress }, height, isNarrow) {
  const ids = Object.keys(frame.servers);
  const rowsLeaving = (/** @type {number} */ free) => largestRowsFor(height - free, ids.length, showsProgress);
  if (frame.shop === undefined || isNarrow) return rowsLeaving(NOTE_HEIGHT);
  const awningCount = ids.filter((id) => wearsAwning(frame, id)).length;
  const steady = rowsLeaving(Math.max(2, awningCount) * HEADROOM);
  return steady.isLarge ? steady : rowsLeaving(Math.max(1, awningCount) * HEADROOM);
}

/**
 * Return the room above each shelf of large logs.
 * @param {Frame} frame
 */
function headroomsOf(frame) {
  const awnings = Object.keys(frame.servers).map((id) => wearsAwning(frame, id));
  const shared = frame.shop === undefined || awnings.includes(true) ? 0 : Math.floor(HEADROOM / awnings.length);
  return awnings.map((hasAwning) => (hasAwning ? HEADROOM : shared));
}

/**
 * Return columns in which an index is far enough from the right edge, or undefined if there are none.
 * @param {number} index
 * @param {number} room
 * @param {Server[]} servers
 * @param {import("./log_columns.js").ColumnWishes} wishes
 */
function columnsWithRoomAfter(index, room, servers, wishes) {
  let reserved = 0;
  while (reserved < room) {
    const columns = columnsFor(servers, { ...wishes, right: wishes.right - reserved });
    const column = columnAt(columns, index);
    const lacking = column ? column.left + column.width + room - wishes.right : room;
    if (lacking <= 0) return columns;
    reserved += Math.max(SMALLEST_CONCESSION, lacking);
  }
  return undefined;
}

/**
 * @param {Server[]} servers
 * @param {number} index
 * @param {boolean} isLarge
 */
function widestSlip(servers, index, isLarge) {
  const entryByText = new Map(servers.map(({ log }) => [`${log[index]?.term} ${log[index]?.text}`, log[index]]));
  const widths = [...entryByText.values()].filter(Boolean).map((entry) => fullSlipWidth(entry, isLarge));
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
