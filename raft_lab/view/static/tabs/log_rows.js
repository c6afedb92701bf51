/** How high the rows of the logs are. In a low room, large rows first move closer together, and then become compact. */

/**
 * Lengths in pixels. `row` includes the gap below a shelf, and `progress` is the room for a leader's notes there.
 * @typedef {{isLarge: boolean, heading: number, shelf: number, row: number, progress: number}} RowSize
 * @type {RowSize[]}
 */
const LARGE_SIZES = [
  { isLarge: true, heading: 26, shelf: 56, row: 60, progress: 27 },
  { isLarge: true, heading: 24, shelf: 54, row: 57, progress: 22 },
  { isLarge: true, heading: 22, shelf: 52, row: 54, progress: 18 },
];
/** @type {RowSize} */
export const COMPACT_ROWS = { isLarge: false, heading: 20, shelf: 35, row: 37, progress: 15 };
/** @type {RowSize} */
const TOUCHING_ROWS = { ...COMPACT_ROWS, shelf: 33, row: 34 };
export const BOTTOM_MARGIN = 2;
/** With more servers, large logs would be higher than most windows. */
const MAX_LARGE_ROWS = 7;

/**
 * @param {number} rowCount
 * @param {boolean} [showsProgress]
 */
export function compactLogsHeight(rowCount, showsProgress = false) {
  return heightOf(COMPACT_ROWS, rowCount, showsProgress);
}

/**
 * Return the largest rows that fit a height, or else the lowest ones.
 * @param {number} height
 * @param {number} rowCount
 * @param {boolean} showsProgress
 */
export function largestRowsFor(height, rowCount, showsProgress) {
  if (rowCount > MAX_LARGE_ROWS) return COMPACT_ROWS;
  const sizes = [...LARGE_SIZES, COMPACT_ROWS];
  return sizes.find((size) => heightOf(size, rowCount, showsProgress) <= height) ?? TOUCHING_ROWS;
}

/**
 * @param {RowSize} size
 * @param {number} rowCount
 * @param {boolean} showsProgress
 */
function heightOf({ heading, row, progress }, rowCount, showsProgress) {
  return heading + rowCount * (showsProgress ? row + progress : row) + BOTTOM_MARGIN;
}
