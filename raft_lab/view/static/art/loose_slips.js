/** Slips outside a log: the latest one in the window of a server's card, and one that is torn. */

import { markup } from "../common/dom.js";
import { hueOf } from "../common/theme.js";
import { CARD, EDGE, placedPart, remembered, shapePart, SOFT, strokePart, TINT } from "./pen.js";
import { facePart } from "./people.js";
import { HOURGLASS_PART, TICK_PART } from "./signs.js";
import { entryLines, slipPaperPart } from "./slips.js";
import { BOLD, textPart, textWidth } from "./text.js";

export const SLIP_SIZE = { width: 108, height: 38 };
const MAX_LETTERS_ON_HALF = 6;
/** The two halves of a torn slip, each with a jagged side. */
const LEFT_HALF = "M-47 -19H1.5L-3 -12 4 -4 -3 5 3 12 -.5 19H-47q-7 0 -7 -7v-24q0 -7 7 -7z";
const RIGHT_HALF = "M55 -19H1.5L-3 -12 4 -4 -3 5 3 12 -.5 19H55q7 0 7 -7v-24q0 -7 -7 -7z";

/**
 * Describe the slip in a card's window, around (0, 0).
 * @type {(entry: Entry, isCommitted: boolean) => Content[]}
 */
export const slipPart = remembered((entry, isCommitted) => {
  const sign = placedPart({ x: 43, y: -8, scale: 0.82 }, isCommitted ? TICK_PART : HOURGLASS_PART);
  return markup`
    <g class="rl-slip" data-hue=${hueOf(entry.term)} data-committed=${isCommitted} data-text=${entry.text}>
      ${slipPaperPart(SLIP_SIZE.width, SLIP_SIZE.height, isCommitted)}
      ${entry.customer ? orderPart(entry) : commandPart(entry)}
      <g class="rl-slip-sign">${sign}</g>
    </g>`;
});

/**
 * Describe two tries of an order side by side, around (0, 0). Each has its number and what came of it.
 * @param {{entry: Entry, isCommitted: boolean}[]} tries
 */
export function triesPart(tries) {
  const width = SLIP_SIZE.width / 2 + 2;
  return tries.map(({ entry, isCommitted }, position) => {
    const outcome = isCommitted && entry.outcome;
    const result = outcome
      ? textPart({ x: 0, y: 15 }, outcome === "a repeat" ? "repeat" : outcome, { anchor: "middle", room: width - 6 })
      : placedPart({ x: 0, y: 11, scale: 0.7 }, isCommitted ? TICK_PART : HOURGLASS_PART);
    const slip = markup`
      <g class="rl-try" data-hue=${hueOf(entry.term)}>
        ${slipPaperPart(width, SLIP_SIZE.height, isCommitted)}
        ${placedPart({ x: -13, y: -6, scale: 0.23 }, facePart(entry.customer ?? ""))}
        ${textPart({ x: 0, y: -2 }, `#${entry.number}`, { weight: BOLD, room: 24 })}<g>${result}</g>
      </g>`;
    return placedPart({ x: (position - 0.5) * (width + 3), y: 0 }, slip);
  });
}

/**
 * Describe the snapshot in a card's window, around (0, 0): a sheet with a folded corner, as in the logs.
 * @type {(snapshot: Snapshot) => Content[]}
 */
export const snapshotPart = remembered(({ term, contents = [] }) => {
  const [right, bottom] = [SLIP_SIZE.width / 2, SLIP_SIZE.height / 2];
  const room = SLIP_SIZE.width - 12;
  const words = contents.find((line) => textWidth(line, {}) <= room) ?? contents.at(-1) ?? "";
  return markup`
    <g class="rl-card-snapshot" data-hue=${hueOf(term)}>
      ${shapePart(`M${-right} ${-bottom}H${right - 9}l9 9V${bottom}H${-right}z`, TINT, EDGE, 1.4)}
      ${strokePart(`M${right - 9} ${-bottom}v9h9`, EDGE, 1.2)}
      ${textPart({ x: 6 - right, y: -3 }, "snapshot", { weight: BOLD, room })}
      ${textPart({ x: 6 - right, y: 12 }, words, { room })}
    </g>`;
});

/**
 * Describe a slip that was overwritten, torn in two, around (0, 0). It is about 130 x 56 pixels.
 * @type {(entry: Entry) => Content[]}
 */
export const tornSlipPart = remembered((entry) => {
  const [first, second] = halvesOf(entry);
  const { customer } = entry;
  const isCode = !customer && entry.kind === "command";
  const onLeft = customer
    ? placedPart({ x: -28, y: 2, scale: 0.38 }, facePart(customer, "sad"))
    : textPart({ x: -50, y: 4 }, first, { isCode, room: 45 });
  const onRight = customer
    ? [textPart({ x: 8, y: -3 }, first, { weight: BOLD, room: 50 }), textPart({ x: 8, y: 12 }, second, { room: 50 })]
    : textPart({ x: 8, y: 4 }, second, { isCode, room: 50 });
  return markup`
    <g class="rl-torn" data-text=${entry.text}>
      <g class="rl-torn-left">
        ${placedPart({ x: -10, y: -4, turn: -14 }, [shapePart(LEFT_HALF, CARD, EDGE), onLeft])}
      </g>
      <g class="rl-torn-right">
        ${placedPart({ x: 3, y: -4, turn: 11 }, [shapePart(RIGHT_HALF, CARD, EDGE), onRight])}
      </g>
    </g>`;
});

/**
 * Return the words on the two halves of a torn slip. A long line tears at a space, or else in the middle.
 * @param {Entry} entry
 */
function halvesOf(entry) {
  const [first, second] = entryLines(entry);
  if (second) return [first, second];
  const letters = [...first];
  if (letters.length <= MAX_LETTERS_ON_HALF) return [first, ""];
  const space = first.indexOf(" ");
  if (space > 0) return [first.slice(0, space), first.slice(space + 1)];
  const middle = Math.ceil(letters.length / 2);
  return [letters.slice(0, middle).join(""), letters.slice(middle).join("")];
}

/** @param {Entry} entry */
function orderPart(entry) {
  const [name, seat] = entryLines(entry);
  const cameToNothing = entry.outcome === "sold out";
  return markup`
    ${placedPart({ x: -35, y: 2, scale: 0.38 }, facePart(entry.customer ?? "", cameToNothing ? "sad" : "calm"))}
    ${textPart({ x: -16, y: -3 }, name, { weight: BOLD, room: 50 })}
    ${textPart({ x: -16, y: 12 }, cameToNothing ? "sold out" : seat, { room: 66 })}`;
}

/** @param {Entry} entry */
function commandPart(entry) {
  const [first, second] = entryLines(entry);
  const isCode = entry.kind === "command";
  const colour = entry.kind === "no-op" ? SOFT : undefined;
  if (!second) return textPart({ x: -46, y: 4.5 }, first, { isCode, colour, room: 80 });
  return markup`
    ${textPart({ x: -46, y: -3 }, first, { isCode, colour, room: 80 })}
    ${textPart({ x: -46, y: 12 }, second, { isCode, colour, weight: isCode ? BOLD : undefined, room: 95 })}`;
}
