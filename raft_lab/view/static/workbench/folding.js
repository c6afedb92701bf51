/**
 * Choose the lines that fit into the pane, and fold the others: first what did not run, then Raft's own code, and then
 * the student's other functions. A student's line that ran is never folded while our code is open. If the function
 * that matters most is too long, the pane scrolls. Only of its two versions after an edit are the equal lines folded.
 *
 * Heights are estimated, because a step must not ask the browser for its layout.
 */

/** @typedef {{columns: number, height: number, row: number, values: number}} CodeRoom in characters and pixels */

/**
 * A way to save room: close a function, leave it out, or hide the rows with these numbers.
 * @typedef {{listing: Listing, how: "close" | "omit" | number[]}} Fold
 */

/** A stretch of skipped lines is folded at this length, even if there is room for it. */
const LONG_STRETCH = { ours: 4, own: 9 };
const IMPORTANCE = { skipped: 0, ran: 1, decides: 2, guard: 3, marked: 4 };
const BLOCK_PADDING = 5;
/** What a verdict or a change adds to a line, in characters. */
const NOTE_LENGTH = 10;

/**
 * Fold the listings until they fit, or until only what matters is left.
 * @param {Listing[]} listings
 * @param {CodeRoom} room
 * @param {(listing: Listing) => boolean} isPinned whether the reader has opened or closed it, so that it stays so
 * @returns {Listing[]}
 */
export function foldedToFit(listings, room, isPinned) {
  /** @type {Fold[]} */
  let folds = [];
  const resultOf = (/** @type {Fold[]} */ chosen) => {
    return listings.flatMap((listing) => (isPinned(listing) ? listing : folded(listing, chosen) ?? []));
  };
  const fits = (/** @type {Fold[]} */ chosen) => {
    return resultOf(chosen).reduce((sum, listing) => sum + heightOf(listing, room), 0) <= room.height;
  };
  const isFair = (/** @type {Fold[]} */ chosen) => {
    const hidesOwn = chosen.some((fold) => hidesOwnLines(fold) && !isPinned(fold.listing));
    return !hidesOwn || !resultOf(chosen).some(({ source, isOpen }) => source.file && isOpen);
  };
  for (const fold of foldsInOrder(listings)) {
    if (fits(folds)) break;
    if (isFair([...folds, fold])) folds.push(fold);
  }
  // The last fold may have freed more room than was needed.
  for (const fold of folds.toReversed().slice(1)) {
    const others = folds.filter((other) => other !== fold);
    if (fits(others) && isFair(others)) folds = others;
  }
  return resultOf(folds);
}

/**
 * Does a fold hide lines of the student's that ran?
 * @param {Fold} fold
 */
function hidesOwnLines({ listing: { source, block }, how }) {
  if (source.file) return false;
  return typeof how === "string" || source.rows.some((row) => how.includes(row.number) && block?.lines[row.statement]);
}

/**
 * Close the last functions until all fit. None of their lines has run, so no line matters more than another.
 * @param {Listing[]} listings
 * @param {CodeRoom} room
 * @param {(listing: Listing) => boolean} isPinned
 */
export function closedToFit(listings, room, isPinned) {
  const result = [...listings];
  for (const [place, listing] of [...listings.entries()].reverse()) {
    if (result.reduce((sum, each) => sum + heightOf(each, room), 0) <= room.height) break;
    if (!isPinned(listing)) result[place] = { ...listing, isOpen: false };
  }
  return result;
}

/**
 * Return the ways to save room, those first that hide the least.
 * @param {Listing[]} listings
 * @returns {Fold[]}
 */
function foldsInOrder(listings) {
  const open = listings.filter(({ isOpen }) => isOpen).reverse();
  const own = open.filter(({ source }) => !source.file);
  const isHandler = (/** @type {Listing} */ { source }) => source.name.startsWith("on_");
  const marked = open.filter((listing) => listing.version || highestRank(listing) === IMPORTANCE.marked);
  const subject = own.find(({ source }) => source.is_subject);
  const kept = marked.length
    ? marked
    : [subject ?? own.find(isHandler) ?? own.at(-1) ?? open.find(isHandler) ?? open.at(-1)];
  const others = open.filter((listing) => !kept.includes(listing));
  const unlit = others.filter((listing) => highestRank(listing) < IMPORTANCE.guard);
  const quiet = listings.filter((listing) => {
    const { source, block } = listing;
    const hasNothingToTell = !block?.effects.length && !block?.is_marked && highestRank(listing) < IMPORTANCE.guard;
    return source.file && hasNothingToTell && !isHandler(listing) && !kept.includes(listing);
  });
  // Without a layer that has changed a value, the student's lines would not add up to the step's outcome.
  const isSpare = (/** @type {Listing} */ { source, block }) =>
    source.file && !(block?.is_layer && block.effects.length);
  /** @type {(chosen: Listing[], how: "close" | "omit") => Fold[]} */
  const whole = (chosen, how) => chosen.map((listing) => ({ listing, how }));
  /** @type {(chosen: Listing[], importance: number) => Fold[]} */
  const below = (chosen, importance) => {
    return chosen.flatMap((listing) => stretchesBelow(listing, importance, 2).map((how) => ({ listing, how })));
  };
  const ours = (/** @type {Listing[]} */ chosen) => chosen.filter(({ source }) => source.file);
  return [
    ...below(open, IMPORTANCE.ran),
    ...whole(ours(unlit), "close"),
    ...whole(quiet, "omit"),
    ...below(ours(open), IMPORTANCE.decides),
    ...whole(ours(others), "close"),
    ...below(ours(marked), IMPORTANCE.guard),
    ...whole(listings.filter((listing) => isSpare(listing) && !kept.includes(listing)), "omit"),
    ...below(ours(open), IMPORTANCE.marked),
    ...whole(own.filter((listing) => unlit.includes(listing)), "close"),
    ...below(own.filter(({ version }) => version), IMPORTANCE.marked),
  ];
}

/**
 * @param {Listing} listing
 * @param {Fold[]} folds
 * @returns {Listing | undefined}
 */
function folded(listing, folds) {
  const ways = folds.filter((fold) => fold.listing === listing).map(({ how }) => how);
  if (ways.includes("omit")) return undefined;
  if (ways.includes("close") || !listing.isOpen) return { ...listing, isOpen: false };
  const long = stretchesBelow(listing, IMPORTANCE.ran, LONG_STRETCH[listing.source.file ? "ours" : "own"]);
  return { ...listing, hidden: new Set([...long, ...ways.filter((how) => typeof how !== "string")].flat()) };
}

/** @param {Listing} listing */
function highestRank(listing) {
  return Math.max(0, ...listing.source.rows.map((row) => rank(listing, row)));
}

/**
 * @param {Listing} listing
 * @param {CodeRow} row
 */
function rank({ block, skipped, added }, { number, statement, is_unreached }) {
  const line = block?.lines[statement];
  if (number === skipped || added?.has(number) || line?.mark === "marked" || line?.error) return IMPORTANCE.marked;
  // To see what a marked method lacks, the reader needs all that it did.
  if (line && block?.is_marked && !markedLineOf(block)) return IMPORTANCE.marked;
  if (line?.mark || line?.printed) return IMPORTANCE.guard;
  if (line?.tests || line?.changes || is_unreached) return IMPORTANCE.decides;
  return line ? IMPORTANCE.ran : IMPORTANCE.skipped;
}

/**
 * Return the stretches of rows that are less important than this, and long enough to be worth folding.
 * @param {Listing} listing
 * @param {number} importance
 * @param {number} shortest
 */
function stretchesBelow(listing, importance, shortest) {
  /** @type {number[][]} */
  const stretches = [[]];
  for (const row of listing.source.rows.slice(1)) {
    if (rank(listing, row) < importance) stretches[stretches.length - 1].push(row.number);
    else stretches.push([]);
  }
  return stretches.filter(({ length }) => length >= shortest);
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
 * @param {CodeBlock} [block]
 * @returns {number} 0 if it has none
 */
export function markedLineOf(block) {
  return Number(Object.entries(block?.lines ?? {}).find(([, line]) => line.mark === "marked")?.[0] ?? 0);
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
