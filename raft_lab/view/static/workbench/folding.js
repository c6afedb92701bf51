/**
 * Choose the lines that fit into the pane, and fold the others: first what did not run, then Raft's own code, and then
 * what decided nothing. Heights are estimated, because a step must not ask the browser for its layout.
 */

/** @typedef {{columns: number, height: number, row: number, values: number}} CodeRoom in characters and pixels */

const IMPORTANCE = { skipped: 0, ran: 1, decides: 2, guard: 3, marked: 4 };
const BLOCK_PADDING = 5;
/** What a verdict or a change adds to a line, in characters. */
const NOTE_LENGTH = 10;

/**
 * Fold the listings until they fit, or until only what matters is left.
 * @param {Listing[]} listings
 * @param {CodeRoom} room
 * @param {(listing: Listing) => boolean} isPinned whether the reader has opened it, so that it stays as it is
 */
export function foldToFit(listings, room, isPinned) {
  const free = listings.filter((listing) => listing.block && !isPinned(listing));
  const isOurs = (/** @type {Listing} */ { source }) => source.file !== "";
  const handlers = free.filter(({ isOpen, source }) => isOpen && source.name.startsWith("on_"));
  const marked = free.filter((listing) => listing.source.rows.some((row) => rank(listing, row) === IMPORTANCE.marked));
  const main = handlers.findLast((listing) => !isOurs(listing)) ?? free.find((each) => !isOurs(each)) ??
    handlers.at(-1);
  const kept = marked.length ? marked : [main ?? free[0]];
  const others = free.filter((listing) => !kept.includes(listing)).reverse();
  const close = (/** @type {Listing} */ listing) => () => listing.isOpen = false;
  const hide = (/** @type {number} */ below) => (/** @type {Listing} */ listing) => () => hideRuns(listing, below, 2);
  const hasGuard = (/** @type {Listing} */ { block }) => Object.values(block?.lines ?? {}).some((line) => line.mark);
  const moves = [
    ...free.toReversed().map(hide(IMPORTANCE.ran)),
    ...others.filter((listing) => isOurs(listing) && !hasGuard(listing)).map(close),
    ...others.map(hide(IMPORTANCE.decides)),
    ...others.filter((listing) => !hasGuard(listing)).map(close),
    ...free.toReversed().map(hide(IMPORTANCE.decides)),
    ...others.map(close),
    ...marked.map(hide(IMPORTANCE.guard)),
  ];
  for (const listing of free) hideRuns(listing, IMPORTANCE.ran, isOurs(listing) ? 4 : 9);
  for (const move of moves) {
    if (listings.reduce((sum, listing) => sum + heightOf(listing, room), 0) <= room.height) return;
    move();
  }
}

/**
 * @param {Listing} listing
 * @param {CodeRow} row
 */
function rank({ block, skipped, added }, { number, statement, is_unreached }) {
  const line = block?.lines[statement];
  if (number === skipped || added?.has(number) || line?.mark === "marked" || line?.error) return IMPORTANCE.marked;
  if (line?.mark || line?.printed) return IMPORTANCE.guard;
  if (line?.tests || line?.changes || is_unreached) return IMPORTANCE.decides;
  return line ? IMPORTANCE.ran : IMPORTANCE.skipped;
}

/**
 * Fold each stretch of rows that are less important than this, unless it is too short to be worth it.
 * @param {Listing} listing
 * @param {number} importance
 * @param {number} shortest
 */
function hideRuns(listing, importance, shortest) {
  /** @type {number[][]} */
  const stretches = [[]];
  for (const row of listing.source.rows.slice(1)) {
    if (rank(listing, row) < importance) stretches[stretches.length - 1].push(row.number);
    else stretches.push([]);
  }
  for (const number of stretches.filter(({ length }) => length >= shortest).flat()) listing.hidden.add(number);
}

/**
 * @param {Listing} listing
 * @param {CodeRoom} room
 */
function heightOf({ source: { rows }, block, isOpen, hidden, version }, room) {
  if (!isOpen || !rows.length) return room.row + BLOCK_PADDING;
  const indent = rows[0].text.search(/\S/);
  let height = BLOCK_PADDING * (version ? 2 : 1) + (block?.unread?.length ? room.values : 0);
  for (const [place, { number, text, statement }] of rows.entries()) {
    if (hidden.has(number)) {
      height += hidden.has(rows[place - 1].number) ? 0 : room.row;
      continue;
    }
    const line = block?.lines[statement];
    const length = withoutLongComment(text, room.columns + indent).length - indent;
    const pieces = Math.ceil((length + (line?.tests || line?.changes ? NOTE_LENGTH : 0)) / room.columns);
    const values = line && !isBareCondition(text, line) ? line.values?.filter((each) => each.line === number) : [];
    const extraRows = number === statement
      ? (line?.printed?.split("\n").length ?? 0) + Number(Boolean(line?.error))
      : 0;
    height += (pieces + extraRows) * room.row + Math.min(pieces, values?.length ?? 0) * room.values;
  }
  return height;
}

/**
 * Is a condition just one name? Then its value is its verdict, and needs no second row.
 * @param {string} text
 * @param {CodeLine} line
 */
export function isBareCondition(text, { values = [] }) {
  return values.length === 1 && /^\s*(el)?if [\w.]+:$/.test(text) && /^(True|False)$/.test(values[0].text);
}

/**
 * Leave out the comment at the end of a line that would not fit.
 * @param {string} text
 * @param {number} columns
 */
export function withoutLongComment(text, columns) {
  return text.length + NOTE_LENGTH > columns ? text.replace(/(?<=\S)\s\s+#[^"']*$/, "") : text;
}
