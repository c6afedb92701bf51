/** Where the parts of a split go. The middle of the picture is at x = 0, and each server has a column. */

/** From this width on, the customers and their counts are beside the floor. */
const ROOMY = 800;
const FLOOR_PADDING = 10;
const WIDEST_COLUMN = 106;
/** The room for a list's name between its two counts: in one line, and in two. */
const NAME_WIDTHS = { oneLine: 80, twoLines: 40 };

const BESIDE = {
  height: 346,
  floorTop: 10,
  gap: 84,
  cardY: 102,
  cardHeight: 74,
  rowYs: [208, 294],
  rowHeight: 52,
  count: { width: 150, height: 58, drop: 0 },
  customer: { y: 146, scale: 0.85 },
};
/** Here, the customers are above the floor, and the counts are below their lists. */
const STACKED = {
  height: 392,
  floorTop: 80,
  gap: 26,
  cardY: 158,
  cardHeight: 62,
  rowYs: [222, 320],
  rowHeight: 36,
  count: { width: 122, height: 42, drop: 44 },
  customer: { y: 76, scale: 0.5 },
};

/** @typedef {ReturnType<typeof layoutOf>} SplitLayout */

/**
 * @param {import("./split_scene.js").Split} split
 * @param {number} width
 */
export function layoutOf({ sides, lists }, width) {
  const isRoomy = width >= ROOMY;
  const sizes = isRoomy ? BESIDE : STACKED;
  const [left, right] = sides.map(({ servers }) => fromTheTear(servers.map(({ name }) => name), lists[0].voters));
  const columns = left.length + right.length;
  const margin = FLOOR_PADDING + (isRoomy ? sizes.count.width + 32 : 2);
  const column = Math.min(WIDEST_COLUMN, (width - 2 * margin - sizes.gap) / columns);
  const halfRow = (columns * column + sizes.gap) / 2;
  const tearX = left.length * column + sizes.gap / 2 - halfRow;

  /** @type {Record<string, number>} */
  const xOf = {};
  const distanceOf = (/** @type {number} */ index) => sizes.gap / 2 + (index + 0.5) * column;
  for (const [index, name] of left.entries()) xOf[name] = tearX - distanceOf(index);
  for (const [index, name] of right.entries()) xOf[name] = tearX + distanceOf(index);

  const edge = halfRow + FLOOR_PADDING;
  const floor = { left: -edge, right: edge, top: sizes.floorTop, bottom: sizes.height - (isRoomy ? 8 : 2) };
  const isCramped = !isRoomy && 2 * (halfRow - sizes.count.width) < NAME_WIDTHS.oneLine;
  const count = { ...sizes.count, width: Math.min(sizes.count.width, halfRow - NAME_WIDTHS.twoLines / 2) };
  /** How far the middle of a count is from the middle of the picture. */
  const countX = isRoomy ? edge + 16 + count.width / 2 : halfRow - count.width / 2;
  return { ...sizes, isRoomy, isCramped, column, tearX, xOf, floor, count, countX };
}

/**
 * Order the servers of one side. Those of the shorter list come first, so that its outline encloses no others.
 * @param {string[]} names
 * @param {string[]} shorterList
 */
function fromTheTear(names, shorterList) {
  return names.toSorted((a, b) => Number(shorterList.includes(b)) - Number(shorterList.includes(a)));
}
