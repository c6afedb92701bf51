/**
 * Where the parts of the stack are. From top to bottom: two programs, their wires, the API server, and etcd's floor.
 * In a wide picture, the people stand beside the programs, and the key beside the logs. In a narrow one, both are above.
 */

import { clamp } from "../../../../view/static/common/numbers.js";

/** @typedef {Point & {width: number, height: number}} Area */
/** @typedef {ReturnType<typeof stackLayout>} StackLayout */
/** @typedef {{kind: "earlier" | "entry" | "erased", index: number, x: number, width: number}} StackColumn */

const NARROWEST_WIDE = 840;
const WIDE = {
  margin: 14,
  padding: 12,
  heights: { least: 366, most: 430 },
  programTop: 29,
  programHeight: 58,
  programWidth: 220,
  besidePrograms: 220,
  toPerson: 142,
  stampY: -10,
  seatBottom: 70,
  hasLargeSlips: true,
  afterLogs: 0,
  rowPitch: 56,
  aboveRows: 26,
  server: { width: 104, height: 48 },
  columns: { earlier: 22, write: 188, renewal: 84, noOp: 60, erased: 136, gap: 6 },
};
const NARROW = {
  ...WIDE,
  margin: 6,
  padding: 6,
  heights: { least: 448, most: 470 },
  programTop: 97,
  programHeight: 64,
  besidePrograms: 6,
  toPerson: 30,
  hasLargeSlips: false,
  rowPitch: 39,
  aboveRows: 92,
  server: { width: 62, height: 35 },
  columns: { earlier: 0, write: 160, renewal: 72, noOp: 58, erased: 132, gap: 4 },
};
/** Terminals are larger than pods. In a wide picture, each log leaves room for a button. */
const WIDE_WITH_TERMINALS = {
  ...WIDE,
  heights: { least: 390, most: 400 },
  programTop: 32,
  programHeight: 104,
  programWidth: 280,
  besidePrograms: 184,
  toPerson: 131,
  stampY: 3,
  seatBottom: 104,
  afterLogs: 72,
  columns: { ...WIDE.columns, write: 182 },
};
const LOW_WITH_TERMINALS = {
  ...WIDE_WITH_TERMINALS,
  heights: { least: 338, most: 360 },
  programTop: 20,
  programHeight: 102,
  rowPitch: 45,
  server: { width: 104, height: 41 },
  hasLargeSlips: false,
};
const NARROW_WITH_TERMINALS = {
  ...NARROW,
  heights: { least: 484, most: 484 },
  programHeight: 104,
  programWidth: 280,
};
const RECORD_WIDTH = 188;
const API_HEIGHT = 26;
const BELOW_API = 12;

/**
 * @param {Room} room
 * @param {boolean} showsLogs without them, the key lies alone in the middle
 * @param {boolean} [hasTerminals]
 */
export function stackLayout({ width, height: roomHeight }, showsLogs, hasTerminals = false) {
  const isWide = width >= NARROWEST_WIDE;
  const sizes = sizesFor(isWide, roomHeight, hasTerminals);
  const { margin, padding, rowPitch, aboveRows } = sizes;
  const height = clamp(roomHeight, sizes.heights.least, sizes.heights.most);
  const middle = width / 2;

  const floorHeight = aboveRows + 3 * rowPitch + 3;
  const floor = { x: margin, y: height - floorHeight - 7, width: width - 2 * margin, height: floorHeight };
  const inside = { left: floor.x + padding, right: floor.x + floor.width - padding };

  const halfGap = isWide ? 46 : 6;
  const programWidth = clamp(middle - halfGap - sizes.besidePrograms, isWide ? 170 : 0, sizes.programWidth);
  const fromMiddle = programWidth / 2 + halfGap;
  const y = sizes.programTop + (height - sizes.heights.least) / 2;
  const programs = [-1, 1].map((side) => {
    return { x: middle + side * fromMiddle - programWidth / 2, y, width: programWidth, height: sizes.programHeight };
  });
  const apiWidth = 2 * fromMiddle + programWidth;
  const api = { x: programs[0].x, y: floor.y - BELOW_API - API_HEIGHT, width: apiWidth, height: API_HEIGHT };

  const withLogs = isWide
    ? { x: inside.right - RECORD_WIDTH, y: floor.y + aboveRows + 2, width: RECORD_WIDTH, height: 3 * rowPitch - 8 }
    : { x: inside.left, y: floor.y + 24, width: inside.right - inside.left, height: 46 };
  const alone = { x: middle - fromMiddle - 40, y: floor.y + 20, width: 2 * fromMiddle + 80, height: floor.height - 40 };
  const logs = {
    left: inside.left,
    right: isWide ? withLogs.x - 22 - sizes.afterLogs : inside.right,
    rowYs: [0, 1, 2].map((row) => floor.y + aboveRows + (row + 0.5) * rowPitch),
  };
  const record = showsLogs ? withLogs : alone;
  return { width, height, isWide, sizes, programs, api, floor, logs, record, wiresEnd: showsLogs ? floor.y : alone.y };
}

/**
 * @param {boolean} isWide
 * @param {number} height of the room
 * @param {boolean} hasTerminals
 */
function sizesFor(isWide, height, hasTerminals) {
  if (!hasTerminals) return isWide ? WIDE : NARROW;
  if (!isWide) return NARROW_WITH_TERMINALS;
  return height < WIDE_WITH_TERMINALS.heights.least ? LOW_WITH_TERMINALS : WIDE_WITH_TERMINALS;
}

/** @param {Area} area */
export function middleOf({ x, y, width, height }) {
  return { x: x + width / 2, y: y + height / 2 };
}

/**
 * Return the columns of the logs, each with its middle. If they do not fit, leave out the oldest entries.
 * @param {StackServer[]} servers
 * @param {StackLayout} layout
 * @returns {StackColumn[]}
 */
export function stackColumns(servers, { sizes: { columns: widths, server }, logs }) {
  const entries = servers.flatMap((one) => one.entries);
  const indexes = [...new Set(entries.map(({ index }) => index))].sort((one, other) => one - other);
  /** @type {StackColumn[]} */
  const columns = indexes.map((index) => {
    const needed = entries.filter((entry) => entry.index === index).map((entry) => widths[formOf(entry)]);
    return { kind: "entry", index, x: 0, width: Math.max(...needed) };
  });
  const erased = servers.find((one) => one.erased)?.erased;
  if (erased) {
    const position = indexes.filter((index) => index <= erased.index).length;
    columns.splice(position, 0, { kind: "erased", index: erased.index, x: 0, width: widths.erased });
  }

  let left = logs.left + server.width + widths.gap;
  const room = logs.right - left - widths.earlier;
  // Two entries always fit, because their order is the point.
  for (const column of columns) column.width = Math.min(column.width, Math.floor(room / 2 - widths.gap));
  while (columns.length > 1 && columns.reduce((sum, { width }) => sum + width + widths.gap, 0) > room) {
    columns.splice(columns.findIndex(({ kind }) => kind === "entry"), 1);
  }

  if (widths.earlier) columns.unshift({ kind: "earlier", index: 0, x: 0, width: widths.earlier });
  for (const column of columns) {
    column.x = left + column.width / 2;
    left += column.width + widths.gap;
  }
  return columns;
}

/** @param {StackEntry} entry */
function formOf({ kind, is_renewal }) {
  if (kind === "no-op") return "noOp";
  return is_renewal ? "renewal" : "write";
}
