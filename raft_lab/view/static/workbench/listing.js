/** Describe one function: its lines, each value directly below its name, and what the lines have decided or changed. */

import { markup } from "../common/dom.js";
import { counted } from "../common/words.js";
import { isBareCondition, markedLineOf, withoutLongComment } from "./folding.js";

/**
 * @typedef {object} ListingHost
 * @property {ListingBench} bench
 * @property {number} columns how many characters fit into a line
 * @property {boolean} hasCounts whether we know how often each line runs
 * @property {(listing: Listing, isOpen: boolean) => void} setOpen
 * @property {(listing: Listing, number: number) => void} [showCall] shows another call of a function
 * @property {(steps: number[]) => void} ring marks steps in the lanes
 */
/** @typedef {{from: number, to: number, values?: Value[]}} Stretch a condition, or a name with its values */

const TOKEN =
  /("[^"]*"|'[^']*'|#.*$|\b(?:def|if|elif|else|for|in|while|return|and|or|not|is|del|continue|break|match|case|raise)\b)/;
/** About how many characters of a head its tag "Raft’s own code" takes. */
const TAG_LENGTH = 18;
/** In a comprehension, a name has many values. */
const MOST_VALUES_OF_A_NAME = 5;

/**
 * @param {Listing} listing
 * @param {ListingHost} host
 */
export function listingPart(listing, host) {
  const { source: { rows, file }, isOpen, hidden, version } = listing;
  const body = (isOpen ? rows.slice(1) : []).map((row, place) => {
    if (!hidden.has(row.number)) return rowPart(listing, row, host);
    return hidden.has(rows[place].number) ? undefined : foldPart(listing, place + 1, host);
  });
  return markup`
    <div class="rl-wb-block" role="group" aria-label=${listing.source.name} data-ours=${Boolean(file)}
      data-version=${version}>${headPart(listing, host)}${body}</div>`;
}

/**
 * Move the focus to the next row, or to the one before. Return whether there are rows.
 * @param {HTMLElement} lines
 * @param {1 | -1} direction
 */
export function moveFocus(lines, direction) {
  const rows = [...lines.querySelectorAll(".rl-wb-row")];
  const current = rows.findIndex((row) => row.matches(":focus-within"));
  const next = current < 0 ? lines.querySelector(".rl-wb-marked") ?? rows[0] : rows[current + direction];
  if (next instanceof HTMLElement) next.focus();
  return rows.length > 0;
}

/**
 * Scroll to the marked lines, or else to the lit ones. If they do not all fit, the first ones are in view.
 * @param {HTMLElement} lines
 */
export function scrollToMarks(lines) {
  const kind = lines.querySelector(".rl-wb-marked") ? ".rl-wb-marked" : ".rl-wb-guard";
  const rows = /** @type {HTMLElement[]} */ ([...lines.querySelectorAll(kind)]);
  const last = rows.at(-1);
  lines.scrollTop = last
    ? Math.min(rows[0].offsetTop, last.offsetTop + last.offsetHeight + 24 - lines.clientHeight)
    : 0;
}

/**
 * Describe a value. If it has an origin, it is a button.
 * @param {string} name
 * @param {string} text
 * @param {(() => void) | false} ask
 */
export function valuePart(name, text, ask) {
  if (!ask) return markup`<span class="rl-wb-value">${text}</span>`;
  /** @param {MouseEvent} event */
  const onClick = (event) => {
    event.stopPropagation(); // its line must not be run to
    ask();
  };
  return markup`
    <button class="rl-wb-value" title="Why?" aria-label=${`${name} is ${text}. Why?`} click=${onClick}>${text}</button>`;
}

/**
 * Describe a row that the arrow keys can reach, and that Enter presses.
 * @param {object} row
 * @param {Value} [row.count]
 * @param {Value} [row.number]
 * @param {Value} row.content
 * @param {(() => void) | false} row.press
 * @param {(string | false | undefined)[]} [row.classes]
 * @param {(isOver: boolean) => void} [row.hover]
 */
export function plainRowPart({ count, number, content, press, classes = [], hover }) {
  /** @param {KeyboardEvent} event */
  const onKey = (event) => {
    if (event.key !== "Enter" || event.shiftKey || event.target !== event.currentTarget || !press) return;
    event.preventDefault();
    event.stopPropagation();
    press();
  };
  const onClick = () => press && getSelection()?.type !== "Range" && press();
  return markup`
    <div class=${["rl-wb-row", press && "rl-wb-pressable", ...classes]} tabindex="-1" click=${onClick} keydown=${onKey}
      pointerenter=${() => hover?.(true)} pointerleave=${() => hover?.(false)}>
      <span class="rl-wb-count">${count}</span>
      <span class="rl-wb-number">${number}</span>
      ${content}
    </div>`;
}

/**
 * @param {Listing} listing
 * @param {ListingHost} host
 */
function headPart(listing, { setOpen, showCall, bench, columns }) {
  const { source: { name, file, rows }, block, isOpen, version } = listing;
  const effects = (isOpen ? [] : block?.effects ?? []).map((change) => `${change.key} ${change.old} → ${change.new}`);
  const room = columns - name.length - (file ? TAG_LENGTH : 0);
  const isMarked = Boolean(block?.is_marked) && !(isOpen && markedLineOf(block));
  const spoiler = block?.is_layer ? "spoiler: it is close to a task" : "spoiler: it solves a task";
  const about = block?.is_folded && !isOpen ? spoiler : rows.length ? file : "";
  const owner = block?.is_layer ? "Raft’s own layer" : "Raft’s own code";
  const tag = markup`
    <span class="rl-wb-tag">
      ${isOpen && block && block.call && block.call[1] > 1 && callsPart(listing, block.call, showCall)}
      ${(version || file) && markup`<b data-version=${version}>${version ?? owner}</b>`}
      <span>${` ${about}`}</span>
    </span>`;
  const unread = (block?.unread ?? []).filter(({ line }) => line === rows[0].number);
  const stretches = unread.map(({ from, to, text }) => ({ from, to, values: [valuePart("", text, false)] }));
  const text = isOpen ? rows[0].text.replace(/ -> .*:$/, ":") : name;
  const code = codePart(text, text.search(/\S/), text.length, isOpen ? stretches : []);
  const notes = effects.filter((_, place) => effects.slice(0, place + 1).join("  ").length < room).map((words) =>
    notePart(words)
  );
  return plainRowPart({
    count: isMarked && bench.trail ? badgePart(bench.trail.stops.length) : rows.length > 0 && (isOpen ? "▾" : "▸"),
    number: isOpen && rows[0].number,
    content: markup`<div class="rl-wb-text">${tag}${code}${notes}</div>`,
    press: rows.length > 0 && (() => setOpen(listing, !isOpen)),
    classes: ["rl-wb-head", isMarked && "rl-wb-marked"],
  });
}

/**
 * Say which call of a function this is. If the browser has others, a press shows the next one.
 * @param {Listing} listing
 * @param {[number, number]} call its number, and how many there were
 * @param {ListingHost["showCall"]} showCall
 */
function callsPart(listing, [number, count], showCall) {
  const words = `call ${number} of ${count}`;
  const all = listing.block?.each_call;
  if (!all || !showCall || listing.version) return `${words} `;
  /** @param {MouseEvent} event */
  const showNext = (event) => {
    event.stopPropagation(); // the function must stay open
    showCall(listing, (all.find((call) => call.number > number) ?? all[0]).number);
  };
  return markup`<button class="rl-wb-other" title="Show another call" click=${showNext}>${words}</button>`;
}

/**
 * @param {Listing} listing
 * @param {number} first the place of the first row that is folded away
 * @param {ListingHost} host
 */
function foldPart(listing, first, { setOpen }) {
  const { source: { rows }, hidden, block } = listing;
  const end = rows.findIndex((row, place) => place > first && !hidden.has(row.number));
  const folded = rows.slice(first, end < 0 ? undefined : end);
  const ran = folded.filter((row) => block?.lines[row.statement]).length;
  let words = `${folded.length} more lines, of which ${ran} ran`;
  if (ran === 0 || ran === folded.length) words = `${counted(folded.length, "line")} ${ran ? "ran" : "did not run"}`;
  const style = `--rl-wb-indent: ${indentOf(rows[first], rows[0])}ch`;
  const content = markup`<div class="rl-wb-text" style=${style}><span class="rl-wb-folded">${words}</span></div>`;
  return plainRowPart({ number: "⋮", content, press: () => setOpen(listing, true) });
}

/**
 * @param {Listing} listing
 * @param {CodeRow} row
 * @param {ListingHost} host
 */
function rowPart({ id, source, block, skipped, version, added }, row, { bench, columns, hasCounts, ring }) {
  const { number, statement } = row;
  const line = block?.lines[statement];
  const isOld = version === "before";
  const isFirst = number === statement;
  const text = withoutLongComment(row.text, columns + source.rows[0].text.search(/\S/));
  const isBare = line !== undefined && isBareCondition(text, line);
  const stretches = line ? stretchesOf(line, number, text, !isOld && bench.askWhy) : [];
  const code = codePart(text, text.search(/\S/), text.length, isBare ? [] : stretches);
  const isLast = !source.rows.some((other) => other.statement === statement && other.number > number);
  const isCounted = hasCounts && isFirst && !source.file && !isOld;
  const times = isCounted ? bench.book.stepsThatRun(id, statement).length : undefined;
  const notes = [
    isBare && markup`<span class="rl-wb-note">${stretches.map(({ values }) => values)}</span>`,
    line && isLast && !isBare && outcomePart(line),
    isLast && line?.remark && notePart(line.remark, "rl-wb-verdict"),
    number === skipped && notePart("did not run", "rl-wb-missed"),
    row.is_unreached && notePart("no test ran this line", "rl-wb-verdict"),
  ];
  const content = markup`
    <div class="rl-wb-text" style="--rl-wb-indent: ${indentOf(row, source.rows[0])}ch">
      ${block && isFirst && markup`<span class="rl-sr">${line ? "ran: " : "did not run: "}</span>`}
      ${code}${notes}
      ${isLast && line?.printed && markup`<div class="rl-wb-printed"><span>prints</span>${line.printed}</div>`}
      ${isLast && line?.error && markup`<div class="rl-wb-printed rl-wb-error"><span>raises</span>${line.error}</div>`}
    </div>
    ${statement > 0 && !isOld && markup`<span class="rl-wb-go" aria-hidden="true">Run to this line</span>`}`;
  const isNew = added?.has(number);
  const place = bench.cause?.marks.findIndex((mark) => mark.function === id && mark.line === number) ?? -1;
  const count = isFirst && line?.mark === "marked" && bench.trail ? bench.trail.stops.length : place + 1;
  const badge = count > 0 && badgePart(count);
  return plainRowPart({
    count: badge || (isNew ? markup`<b>${isOld ? "−" : "+"}</b>` : times !== undefined && `${times}×`),
    number,
    content,
    press: statement > 0 && !isOld && (() => bench.runTo(id, statement)),
    hover: (isOver) => ring(isOver ? bench.book.stepsThatRun(id, statement) : []),
    classes: [
      line ? "rl-wb-ran" : block && "rl-wb-idle",
      line?.mark && `rl-wb-${line.mark}`,
      isNew && !isOld && "rl-wb-guard",
      number === skipped && "rl-wb-skipped",
      row.is_unreached && "rl-wb-unreached",
    ],
  });
}

/**
 * @param {CodeRow} row
 * @param {CodeRow} head
 */
function indentOf(row, head) {
  return Math.max(0, row.text.search(/\S/) - head.text.search(/\S/) - 2); // that leaves room for 100 characters
}

/** @param {number} count */
function badgePart(count) {
  return markup`<span class="rl-wb-badge">${count}</span>`;
}

/**
 * @param {string} words
 * @param {string} [kind]
 */
function notePart(words, kind) {
  return markup`<span class=${["rl-wb-note", kind]}>${words}</span>`;
}

/** @param {CodeLine} line */
function outcomePart({ truth, changes, result, mark, decision }) {
  if (decision) return notePart(decision, "rl-wb-verdict");
  if (truth !== undefined) return notePart(truth ? "✓ true" : "✕ false", "rl-wb-verdict");
  if (!changes) return result && (mark || result.length < 12) && notePart(`→ ${result}`);
  const [{ key, old, new: value }] = changes;
  return notePart(`${changes.length > 1 ? `${key} ` : ""}${old} → ${value}`);
}

/**
 * Return the conditions and the names in one row of a statement, the outer ones first.
 * @param {CodeLine} line
 * @param {number} number
 * @param {string} text
 * @param {AskWhy | false} askWhy
 * @returns {Stretch[]}
 */
function stretchesOf({ values = [], tests = [], visit }, number, text, askWhy) {
  /** @type {Map<string, Stretch & {values: Value[]}>} */
  const names = new Map();
  for (const { from, to, place, text: value } of values.filter(({ line }) => line === number)) {
    const name = text.slice(from, to);
    const ask = askWhy && place !== undefined &&
      (() => askWhy({ about: "value", visit, place }, `\`${name}\` was \`${value}\``));
    const stretch = names.get(`${from} ${to}`) ?? { from, to, values: [] };
    if (stretch.values.length < MOST_VALUES_OF_A_NAME) stretch.values.push(valuePart(name, value, ask));
    names.set(`${from} ${to}`, stretch);
  }
  const conditions = tests.filter(({ line }) => line === number);
  return [...conditions, ...names.values()].sort((a, b) => a.from - b.from || b.to - a.to);
}

/**
 * Describe a piece of a line. A name and its values stay together when the line wraps.
 * @param {string} text
 * @param {number} start
 * @param {number} end
 * @param {Stretch[]} stretches within that piece, the outer ones first
 * @returns {Value}
 */
function codePart(text, start, end, stretches) {
  if (!stretches.length) return colouredPart(text.slice(start, end));
  const [{ from, to, values }, ...others] = stretches;
  const inner = codePart(text, from, to, others.filter((other) => other.from < to));
  const stretch = values
    ? markup`<span class="rl-wb-named"><span>${inner}</span><span class="rl-wb-values">${values}</span></span>`
    : markup`<span class="rl-wb-test">${inner}</span>`;
  const rest = codePart(text, to, end, others.filter((other) => other.from >= to));
  return [colouredPart(text.slice(start, from)), stretch, rest];
}

/** @param {string} code */
function colouredPart(code) {
  return code.split(TOKEN).map((token, place) => {
    if (place % 2 === 0 || /^["']/.test(token)) return token;
    return token[0] === "#" ? markup`<i>${token}</i>` : markup`<span class="rl-wb-keyword">${token}</span>`;
  });
}
