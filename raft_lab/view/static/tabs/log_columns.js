/**
 * Fit the columns of the logs into a width. Entries that all logs agree on shrink first, and then merge into runs.
 * Entries that are pending, or in which logs differ, stay large as long as possible.
 */

import { integersBetween } from "../common/numbers.js";
import { knownCommitIndex } from "../run/cluster.js";
import { contentOf } from "../run/entries.js";

/**
 * One index, or a run of several. In a run, each server has all entries or none, and all are in the same state.
 * @typedef {object} Column
 * @property {number} first
 * @property {number} last
 * @property {"full" | "small" | "slim" | "tiny" | "term"} form "slim" is for no-ops that step back in large logs, and "term"
 *   for a grid of terms
 * @property {number} interest one of `INTEREST`
 * @property {number} fullWidth what it needs in the form "full"
 * @property {number} left
 * @property {number} width
 */
/**
 * @typedef {object} ColumnWishes
 * @property {number} left where the first column begins
 * @property {number} right where the last one must end
 * @property {number} gap between two columns
 * @property {number[]} pinned the indices that users are looking at
 * @property {Map<number, number>} lanes the room to leave free after some of the pinned indices
 * @property {boolean} isLarge
 * @property {(index: number) => number} fullWidthOf
 */

const INTEREST = { settled: 0, pendingNoOp: 1, pending: 2, differing: 3, pinned: 4 };
/** No more columns than this can be full in any lab, so the others need not be measured. */
const MAX_FULL_COLUMNS = 10;
/** In logs longer than those of Figure 7, the latest entry stays large, whatever has to merge for it. */
const LONG_LOG = 12;
/** Logs are drawn as a grid of terms, as in Figure 7, from this many entries and terms on. */
const FEWEST_IN_GRID = { entries: 8, terms: 4 };

// Widths in pixels
const WIDTH = { tiny: 23, tinyRun: 32, slim: 46, small: 58, run: 92, roomy: 112, narrowestFull: 168 };
/** Full columns of large logs grow by at most this much to fill their shelves. */
const MAX_STRETCH_PX = 24;
const GRID = { narrowest: 19, widest: 44, gap: 3 };
const SNAPSHOT_WIDTH = { full: 240, small: 92, slim: 92, tiny: 66 };
const DIGIT_WIDTH = 7.7;

/**
 * Return the columns from left to right. They overrun the width only if even the tiniest ones cannot fit.
 * @param {Server[]} servers
 * @param {ColumnWishes} wishes
 */
export function columnsFor(servers, wishes) {
  const fitting = new Fitting(servers, wishes);
  const { settled, pendingNoOp, differing, pinned } = INTEREST;
  if (wishes.isLarge) fitting.slimOldNoOps();
  fitting.shrink("small", settled);
  fitting.shrink("small", pendingNoOp);
  fitting.merge(settled, { acrossTerms: true });
  fitting.trimLongTexts();
  fitting.shrink("small", differing);
  fitting.merge(differing, { acrossTerms: false });
  fitting.shrink("tiny", differing);
  fitting.shrink("small", pinned);
  fitting.merge(differing, { acrossTerms: true });
  fitting.shrink("tiny", pinned);
  return fitting.placedColumns();
}

/**
 * Return an even grid with a box for each entry, as in the paper's Figure 7, if the logs are about their terms and it fits.
 * @param {Server[]} servers
 * @param {number} left
 * @param {number} right
 * @returns {Column[] | undefined}
 */
export function gridOfTerms(servers, left, right) {
  const count = Math.max(...servers.map((server) => server.last_index));
  const pitch = Math.min(GRID.widest, Math.floor((right - left) / Math.max(count, LONG_LOG)) - GRID.gap) + GRID.gap;
  if (count < FEWEST_IN_GRID.entries || pitch - GRID.gap < GRID.narrowest) return undefined;
  const logs = servers.map(({ log }) => Object.values(log));
  const hasManyTerms = logs.some((log) => new Set(log.map(({ term }) => term)).size >= FEWEST_IN_GRID.terms);
  const showsMore = servers.some((server) => server.first_index > 1 || !isWritten(server, server.last_index));
  if (!hasManyTerms || showsMore || logs.flat().some(({ customer }) => customer)) return undefined;
  return integersBetween(1, count).map((index) => ({
    ...smallColumn(index, index, INTEREST.differing),
    form: "term",
    left: left + (index - 1) * pitch,
    width: pitch - GRID.gap,
  }));
}

/**
 * Return the column that contains an index.
 * @param {Column[]} columns
 * @param {number} index
 */
export function columnAt(columns, index) {
  return columns.find(({ first, last }) => first <= index && index <= last);
}

/**
 * Return "3" or "3–7".
 * @param {number} first
 * @param {number} last
 */
export function rangeText(first, last) {
  return first === last ? String(first) : `${first}–${last}`;
}

/** Columns on their way to fitting. Each way of saving room stops as soon as they fit. */
class Fitting {
  /** @type {Column[]} */
  #columns;
  /** How many pixels too wide the columns are. */
  #excess;

  /**
   * @param {Server[]} servers
   * @param {ColumnWishes} wishes
   */
  constructor(servers, wishes) {
    this.servers = servers;
    this.wishes = wishes;
    this.borders = bordersOf(servers, wishes.pinned);
    this.hasSnapshots = servers.some((server) => server.first_index > 1);
    this.#columns = separateColumns(servers, this.borders, wishes.pinned);
    for (const column of this.#leastInterestingFirst().slice(-MAX_FULL_COLUMNS)) {
      if (column.first !== column.last) continue;
      column.form = "full";
      column.fullWidth = wishes.fullWidthOf(column.first);
    }
    if (servers.every((server) => server.first_index > 1)) this.#columns[0].form = "full";
    for (const column of this.#columns) column.width = this.#widthOf(column);
    const needed = sum(this.#columns.map(({ width }) => width + wishes.gap)) + sum([...wishes.lanes.values()]);
    this.#excess = wishes.left + needed - wishes.gap - wishes.right;
  }

  /**
   * @param {"small" | "tiny"} form
   * @param {number} highestInterest
   */
  shrink(form, highestInterest) {
    if (this.#excess <= 0) return;
    for (const column of this.#leastInterestingFirst()) {
      if (this.#excess <= 0 || column.interest > highestInterest) return;
      if (form === "tiny" || column.form === "full") column.form = form;
      this.#resize(column);
    }
  }

  /** Let the columns of no-ops step back, all at once. The latest one stays, since its leader is waiting for it. */
  slimOldNoOps() {
    if (this.#excess <= 0) return;
    for (const column of this.#columns.slice(0, -1)) {
      const entries = this.servers.map(({ log }) => log[column.first]).filter(Boolean);
      const hasOnlyNoOps = entries.length > 0 && entries.every(({ kind }) => kind === "no-op");
      const isOnDisk = this.servers.every((server) => !server.log[column.first] || isWritten(server, column.first));
      if (!hasOnlyNoOps || !isOnDisk || column.interest === INTEREST.pinned) continue;
      column.form = "slim";
      this.#resize(column);
    }
  }

  trimLongTexts() {
    for (const column of this.#columns) {
      if (this.#excess <= 0) return;
      if (column.fullWidth <= WIDTH.narrowestFull) continue;
      column.fullWidth = Math.max(WIDTH.narrowestFull, column.fullWidth - this.#excess);
      this.#resize(column);
    }
  }

  /**
   * Merge neighbours into runs, beginning with the oldest.
   * @param {number} highestInterest
   * @param {{acrossTerms: boolean}} options
   */
  merge(highestInterest, { acrossTerms }) {
    const [oldest, ...others] = this.#columns;
    const merged = [oldest];
    for (const column of others) {
      const run = merged[merged.length - 1];
      const mayMerge = this.#excess > 0 && Math.max(run.interest, column.interest) <= highestInterest &&
        !this.borders.has(run.last) && (acrossTerms || !this.#beginsTerm(column.first));
      if (mayMerge) {
        run.last = column.last;
        if (run.form === "slim") run.form = "small";
        this.#excess -= column.width + this.wishes.gap;
        this.#resize(run);
      } else {
        merged.push(column);
      }
    }
    this.#columns = merged;
  }

  /** Share what room is left, first among the columns that lost the most, and return all with their places. */
  placedColumns() {
    const { gap, lanes, isLarge } = this.wishes;
    const [tiny, small, full] = ["tiny", "small", "full"].map((form) =>
      this.#columns.filter((one) => one.form === form)
    );
    this.#widen(small.filter(({ interest }) => interest === INTEREST.pinned), () => WIDTH.roomy);
    this.#widen(tiny.length ? tiny : small, () => WIDTH.roomy);
    if (isLarge) this.#widen(full, ({ fullWidth }) => fullWidth + MAX_STRETCH_PX);
    let { left } = this.wishes;
    for (const column of this.#columns) {
      column.left = left;
      left += column.width + gap + (lanes.get(column.last) ?? 0);
    }
    return this.#columns;
  }

  /**
   * @param {Column[]} columns get equal shares of the room that is left
   * @param {(column: Column) => number} widestOf
   */
  #widen(columns, widestOf) {
    const share = Math.floor(-this.#excess / columns.length);
    for (const column of columns) {
      const growth = Math.max(0, Math.min(share, widestOf(column) - column.width));
      column.width += growth;
      this.#excess += growth;
    }
  }

  /** Sorting is stable, so older columns come before newer ones that are as interesting. */
  #leastInterestingFirst() {
    return this.#columns.toSorted((a, b) => a.interest - b.interest);
  }

  /** @param {number} index */
  #beginsTerm(index) {
    return this.servers.some(({ log }) => log[index]?.term !== log[index - 1]?.term);
  }

  /** @param {Column} column */
  #resize(column) {
    const width = this.#widthOf(column);
    this.#excess += width - column.width;
    column.width = width;
  }

  /** @param {Column} column */
  #widthOf({ first, last, form, fullWidth }) {
    if (form === "term") return GRID.narrowest;
    const forSnapshot = first === 1 && this.hasSnapshots ? SNAPSHOT_WIDTH[form] : 0;
    if (form === "full") return Math.max(forSnapshot, fullWidth);
    if (form === "slim") return Math.max(forSnapshot, WIDTH.slim);
    if (form === "small") return Math.max(forSnapshot, first === last ? WIDTH.small : WIDTH.run);
    const forHeading = Math.ceil(rangeText(first, last).length * DIGIT_WIDTH);
    return Math.max(forSnapshot, forHeading, first === last ? WIDTH.tiny : WIDTH.tinyRun);
  }
}

/**
 * Return the indices at which a run must end, because the next entry is in another state at some server.
 * @param {Server[]} servers
 * @param {number[]} pinned
 */
function bordersOf(servers, pinned) {
  const ofServers = servers.flatMap((server) => [
    server.first_index - 1,
    server.last_index,
    Math.min(knownCommitIndex(server), server.last_index),
    Math.min(server.durable_index ?? 0, server.last_index),
  ]);
  return new Set([...ofServers, ...pinned.flatMap((index) => [index - 1, index])].filter((index) => index > 0));
}

/**
 * Return a small column for each index. Indices that no log contains share a column from the start.
 * @param {Server[]} servers
 * @param {Set<number>} borders
 * @param {number[]} pinned
 */
function separateColumns(servers, borders, pinned) {
  const ends = borders.size ? [...borders].sort((a, b) => a - b) : [1];
  const latest = Math.max(0, ...servers.map((server) => server.last_index));
  const committed = Math.max(0, ...servers.map(knownCommitIndex));

  /** @type {(index: number, holders: Server[]) => number} */
  const interestOf = (index, holders) => {
    if (pinned.includes(index) || (index === latest && latest > LONG_LOG)) return INTEREST.pinned;
    const differs = new Set(holders.map(({ log }) => log[index] && contentOf(log[index]))).size > 1;
    const isOnlyInMemory = holders.some((server) => !isWritten(server, index));
    if (!differs && !isOnlyInMemory && index <= committed && index !== latest) return INTEREST.settled;
    if (holders.every(({ log }) => log[index]?.kind === "no-op")) return INTEREST.pendingNoOp;
    return differs ? INTEREST.differing : INTEREST.pending;
  };

  return ends.flatMap((last, position) => {
    const first = (ends[position - 1] ?? 0) + 1;
    const holders = servers.filter((server) => server.first_index <= first && last <= server.last_index);
    if (!holders.length) return [smallColumn(first, last, pinned.includes(first) ? INTEREST.pinned : INTEREST.settled)];
    return integersBetween(first, last).map((index) => smallColumn(index, index, interestOf(index, holders)));
  });
}

/**
 * @param {number} first
 * @param {number} last
 * @param {number} interest
 * @returns {Column}
 */
function smallColumn(first, last, interest) {
  return { first, last, form: "small", interest, fullWidth: 0, left: 0, width: 0 };
}

/**
 * Has a server written its entry at an index to its disk?
 * @param {Server} server
 * @param {number} index
 */
export function isWritten(server, index) {
  return index <= (server.durable_index ?? index);
}

/** @param {number[]} numbers */
function sum(numbers) {
  return numbers.reduce((total, number) => total + number, 0);
}
