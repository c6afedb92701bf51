/**
 * A log entry is a slip. It is dashed, with an hourglass, until it is committed; then it is solid, tinted and ticked.
 * All logs draw their entries with `entrySlipPart`, or with `entryCellPart` if the browser chooses the width.
 */

import { markup } from "../common/dom.js";
import { clamp } from "../common/numbers.js";
import { hueOf } from "../common/theme.js";
import { counted } from "../common/words.js";
import { parseConfiguration } from "../run/cluster.js";
import { membersText, membersTitles } from "../tabs/short_configuration.js";
import {
  CARD,
  centredPath,
  HUE,
  INK,
  ON_HUE,
  placedPart,
  remembered,
  roundedPath,
  shapePart,
  SOFT,
  strokePart,
  TINT,
} from "./pen.js";
import { facePart } from "./people.js";
import { CROSS_PART, DISK, HOURGLASS_PART, TICK_PART } from "./signs.js";
import { BOLD, isWhole, NARROWEST, textPart, textWidth } from "./text.js";

/** @typedef {import("./text.js").TextStyle} TextStyle */
/**
 * A `note` takes the place of the word beside the sign, if it fits. Only a transaction can have failed. A slip
 * whose state is unknown has no sign.
 * @typedef {{isCommitted: boolean, isOnDisk: boolean, hasFailed?: boolean, isUnknown?: boolean,
 *   note?: string}} SlipState
 */
/**
 * @typedef {{width: number, isLarge: boolean, form?: import("../tabs/log_columns.js").Column["form"],
 *   titleRoom?: number}} SlipShape
 */

/** `upper` and `lower` are the middles of the two lines. `face` is the width of a face. */
const SLIP_SIZES = {
  compact: { height: 33, padding: 5, textSize: 12, upper: -8, lower: 7.5, chip: 14, face: 28, narrowest: 132 },
  large: { height: 50, padding: 8, textSize: 14, upper: -10, lower: 11, chip: 18, face: 38, narrowest: 160 },
};
/** As in slips.css. A title keeps clear of the border even in the narrowest cell that gets its form. */
const CELL_SHAPES = {
  tiny: { width: 38, titleRoom: 34 },
  narrow: { width: 52, titleRoom: 40 },
  wide: { width: 94, titleRoom: 80 },
};
const WIDEST_SLIP = 300;
/** A slip that is narrower has room only for a sign and its term, as "t2". */
export const NARROWEST_WITH_WORDS = 56;
const FACE_WIDTH = 76; // as art/people.js draws it
const TINY_FACE_SCALE = 0.23;
export const SIGN_WIDTH = 15;
export const SPACE = 4;
const CHIP_PADDING = 4;
/** From the middle of a line of text down to its baseline. */
export const TO_BASELINE = 4.3;
const NOT_ON_DISK_PART = markup`${strokePart(DISK, INK, 1.5)}${strokePart("M-7 7 7 -7", INK, 1.8)}`;

/**
 * Return the two lines that say what an entry is. The second can be "".
 * @param {Entry} entry
 * @returns {string[]}
 */
export function entryLines({ kind, text, lines }) {
  if (kind === "no-op") return ["no-op", ""];
  if (kind === "configuration") return configurationLines(text);
  return [lines?.[0] ?? text, lines?.[1] ?? ""];
}

/**
 * Describe the paper of a slip, around (0, 0).
 * @param {number} width
 * @param {number} height
 * @param {boolean} isCommitted
 */
export function slipPaperPart(width, height, isCommitted) {
  const outline = centredPath(width, height, 7);
  if (isCommitted) return shapePart(outline, TINT, HUE, 1.6);
  return markup`<path d=${outline} fill=${CARD} stroke=${SOFT} stroke-width="1.4" stroke-dasharray="4 4" />`;
}

/** @param {boolean} isLarge */
export function slipSize(isLarge) {
  return isLarge ? SLIP_SIZES.large : SLIP_SIZES.compact;
}

/**
 * Return how wide a slip must be to say everything, whether it is committed or not.
 * @param {Entry} entry
 * @param {boolean} isLarge
 */
export function fullSlipWidth(entry, isLarge) {
  const { padding, face, narrowest } = slipSize(isLarge);
  const { head, tail, headStyle, tailStyle } = titleOf(entry, isLarge);
  const upper = textWidth(head, headStyle) + SPACE + textWidth(tail, tailStyle);
  const usualState = entry.customer ? "sold out" : "committed";
  const longestState = textWidth(entry.identity ? "from a vote" : usualState, { weight: BOLD });
  const lower = chipWidth(`term ${entry.term}`) + SPACE + SIGN_WIDTH + longestState;
  const needed = 2 * padding + (entry.customer ? face + SPACE : 0) + Math.max(upper, lower);
  return clamp(Math.ceil(needed), narrowest, WIDEST_SLIP);
}

/**
 * Describe one entry of a log, around (0, 0). The upper line says what it is, and the lower line gives its term. With
 * room, the slip adds the seat and the state. Without, it drops the name.
 * @type {(entry: Entry, state: SlipState, shape: SlipShape, isWorried?: boolean) => Content[]}
 */
export const entrySlipPart = remembered((entry, state, shape, isWorried = false) => {
  if (shape.form === "term") return termBoxPart(entry, state, shape);
  const calmMood = entry.outcome === "sold out" ? "sad" : "calm";
  const shownState = state.isUnknown ? undefined : state;
  const content = contentPart(entry, shape, isWorried ? "worried" : calmMood, shownState);
  return [...paperPart(shape, state.isCommitted), ...content];
});

/**
 * Describe an entry that fills a cell of a grid. `slips.css` shows the form that the cell has room for.
 * @param {{term: number, customer: string, words?: string}} entry one with neither customer nor words is a no-op
 * @param {boolean} isCommitted
 */
export function entryCellPart({ term, customer, words }, isCommitted) {
  const entry = { term, customer, kind: "words", text: words || "no-op" };
  const forms = Object.entries(CELL_SHAPES).map(([name, shape]) => {
    const form = customer && name === "wide" ? "small" : "slim";
    const content = contentPart(entry, { ...shape, isLarge: true, form }, "calm");
    return markup`<svg x="50%" y="50%" data-form=${name}>${content}</svg>`;
  });
  return markup`
    <div class="rl-entry" data-hue=${hueOf(term)} data-committed=${isCommitted}>
      <svg class="rl-art" aria-hidden="true"><rect width="100%" height="100%" rx="7" />${forms}</svg>
    </div>`;
}

// The forms of an entry

/** @type {typeof fullPart} */
export function contentPart(entry, shape, mood, state) {
  if (shape.form === "slim" || shape.width < NARROWEST_WITH_WORDS) {
    const { customer } = entry;
    const scale = shape.isLarge ? 1.3 * TINY_FACE_SCALE : TINY_FACE_SCALE;
    const face = customer && placedPart({ x: 0, y: 1, scale }, facePart(customer, mood));
    /** @type {TextStyle} */
    const style = { colour: SOFT, anchor: "middle", room: shape.titleRoom ?? shape.width - SPACE };
    const hasWord = shape.form === "slim" || !state;
    const titles = shortTitlesOf(entry);
    const title = titles.find((words) => isWhole(words, style)) ?? titles[0]; // commands often differ at the end
    const sign = hasWord
      ? textPart({ x: 0, y: TO_BASELINE }, title, { ...style, size: shape.width < 70 ? 12 : 14 })
      : signOf(state);
    return tinyPart(face || sign, String(entry.term || ""), shape);
  }
  return shape.form === "full" ? fullPart(entry, shape, mood, state) : smallPart(entry, shape, mood, state);
}

/**
 * @param {Entry} entry
 * @param {SlipShape} shape
 * @param {import("./people.js").Mood} mood
 * @param {SlipState} [state]
 */
function fullPart(entry, shape, mood, state) {
  const { padding, upper, lower, face } = slipSize(shape.isLarge);
  const { customer, term } = entry;
  const edge = padding - shape.width / 2;
  const left = customer ? edge + face + SPACE - 1 : edge;
  const right = -edge;
  const { head, tail, headStyle, tailStyle } = titleOf(entry, shape.isLarge);
  // Commands often differ at the end, so the tail keeps up to half of the line.
  const tailWidth = textWidth(tail, { ...tailStyle, room: (right - left) / 2 });
  const headRoom = right - left - SPACE - tailWidth;
  const tailLeft = left + textWidth(head, { ...headStyle, room: headRoom }) + SPACE;
  // A result matters more than the word "term".
  const result = state?.isCommitted ? entry.outcome ?? "" : "";
  const resultRoom = right + 2 - left - chipWidth(`term ${term}`) - SPACE - SIGN_WIDTH;
  const chip = !result || isWhole(result, { weight: BOLD, room: resultRoom }) ? `term ${term}` : `t${term}`;
  const stateLeft = term > 0 ? left + chipWidth(chip) + SPACE : left;
  const facePlace = { x: edge + face / 2 - 1, y: face / 16, scale: face / FACE_WIDTH };
  return markup`
    ${customer && placedPart(facePlace, facePart(customer, mood))}
    ${textPart({ x: left, y: upper + TO_BASELINE }, head, { ...headStyle, room: headRoom })}
    ${tail && textPart({ x: tailLeft, y: upper + TO_BASELINE }, tail, { ...tailStyle, room: right - tailLeft + 1 })}
    ${term > 0 && chipPart({ x: left, y: lower }, chip, right - left, shape)}
    ${state && statePart({ x: stateLeft, y: lower }, entry, state, right - stateLeft + 2)}`;
}

/**
 * @param {Entry} entry
 * @param {SlipShape} shape
 * @param {import("./people.js").Mood} mood
 * @param {SlipState} [state]
 */
function smallPart(entry, shape, mood, state) {
  const { upper, lower, face, textSize } = slipSize(shape.isLarge);
  const { customer, term } = entry;
  const edge = SPACE - shape.width / 2;
  const right = -edge;
  const chip = chipWidth(`term ${term}`);
  const hasWholeFace = Boolean(customer) && face + SPACE + NARROWEST * chip <= right - edge;
  const faceWidth = hasWholeFace ? face : 0.62 * face;
  const facePlace = { x: edge + faceWidth / 2, y: hasWholeFace ? face / 16 : upper + 1, scale: faceWidth / FACE_WIDTH };
  const left = hasWholeFace ? edge + face + SPACE : edge;
  const signY = left + chip + SIGN_WIDTH <= right ? lower : upper;
  const wordLeft = customer ? edge + faceWidth + SPACE : edge;
  const room = right - wordLeft - (state && signY === upper ? SIGN_WIDTH - 1 : 0);
  const ofText = { isCode: entry.kind === "command", colour: entry.kind === "no-op" ? SOFT : INK };
  const style = customer ? { size: hasWholeFace ? textSize : undefined, weight: BOLD } : ofText;
  const word = firstThatFits(shortTitlesOf(entry), room, style);
  const hasWord = !customer || textWidth(word) <= room;
  return markup`
    ${customer && placedPart(facePlace, facePart(customer, mood))}
    ${hasWord && textPart({ x: wordLeft, y: upper + TO_BASELINE }, word, { ...style, room })}
    ${state && placedPart({ x: right - 6, y: signY }, signOf(state))}
    ${term > 0 && chipPart({ x: left, y: lower }, `term ${term}`, right - left, shape)}`;
}

/**
 * Describe an entry as the paper does: a box in the colour of its term, with that number. A committed one has a tick.
 * @param {Entry} entry
 * @param {SlipState} state
 * @param {SlipShape} shape
 */
function termBoxPart({ term }, { isCommitted }, { width, isLarge }) {
  const height = Math.min(slipSize(isLarge).height, 40);
  const size = width < 28 ? 13 : 17;
  /** @type {TextStyle} */
  const style = { size, weight: BOLD, colour: ON_HUE, anchor: "middle", room: width - 2, className: "rl-cell-chip" };
  return markup`
    ${shapePart(centredPath(width, height, 5), HUE, "none")}
    ${textPart({ x: 0, y: size * 0.35 - 3 }, String(term), style)}
    ${isCommitted && placedPart({ x: 0, y: height / 2 - 7 }, strokePart("M-4 0l3 3 5-6", ON_HUE, 1.8))}`;
}

/**
 * @param {Content[]} sign
 * @param {string} terms
 * @param {SlipShape} shape
 */
export function tinyPart(sign, terms, shape) {
  const { upper, lower } = slipSize(shape.isLarge);
  const room = shape.width - SPACE;
  const words = firstThatFits([`term ${terms}`, `t${terms}`], room, { weight: BOLD });
  const left = -Math.min(room, chipWidth(words)) / 2;
  return markup`${placedPart({ x: 0, y: upper }, sign)}${terms && chipPart({ x: left, y: lower }, words, room, shape)}`;
}

// Pieces

/**
 * @param {SlipShape} shape
 * @param {boolean} isCommitted
 */
export function paperPart({ width, isLarge }, isCommitted) {
  return markup`<g class="rl-cell-paper">${slipPaperPart(width, slipSize(isLarge).height, isCommitted)}</g>`;
}

/** @param {string} words */
export function chipWidth(words) {
  return textWidth(words, { weight: BOLD }) + 2 * CHIP_PADDING;
}

/**
 * @param {Point} place the middle of its left edge
 * @param {string} words
 * @param {number} room
 * @param {SlipShape} shape
 */
export function chipPart({ x, y }, words, room, { isLarge }) {
  const height = slipSize(isLarge).chip;
  const width = Math.min(room, chipWidth(words));
  /** @type {TextStyle} */
  const style = { weight: BOLD, colour: ON_HUE, anchor: "middle", room: width - 2, className: "rl-cell-chip" };
  return markup`
    ${shapePart(roundedPath({ x, y: y - height / 2, width, height }, 4.5), HUE, "none")}
    ${textPart({ x: x + width / 2, y: y + TO_BASELINE }, words, style)}`;
}

/** @param {SlipState} state */
export function signOf({ isCommitted, isOnDisk, hasFailed }) {
  const ofResult = hasFailed ? CROSS_PART : TICK_PART;
  const ofCommit = isCommitted ? ofResult : HOURGLASS_PART;
  const sign = placedPart({ x: 0, y: 0, scale: 0.76 }, isOnDisk ? ofCommit : NOT_ON_DISK_PART);
  return markup`<g class="rl-cell-sign">${sign}</g>`;
}

/**
 * Describe the sign of a state, and its word if that fits.
 * @param {Point} place the middle of its left edge
 * @param {Entry} entry
 * @param {SlipState} state
 * @param {number} room
 */
function statePart({ x, y }, entry, state, room) {
  const ofCommit = state.isCommitted ? entry.outcome ?? "committed" : "pending";
  const note = textWidth(state.note ?? "", { weight: BOLD }) <= room - SIGN_WIDTH ? state.note : undefined;
  const look = state.isCommitted || note ? { weight: BOLD } : { colour: SOFT };
  const words = state.isOnDisk ? note ?? ofCommit : "not on disk";
  const style = { ...look, room: room - SIGN_WIDTH, className: "rl-cell-state" };
  return markup`
    ${placedPart({ x: x + 6, y }, signOf(state))}
    ${isWhole(words, style) && textPart({ x: x + SIGN_WIDTH, y: y + TO_BASELINE }, words, style)}`;
}

// Words

/**
 * Return what an entry is, in two parts with their styles: "Ben" and "· seat 14", or "x" and "= 1".
 * @param {Entry} entry
 * @param {boolean} isLarge
 * @returns {{head: string, tail: string, headStyle: TextStyle, tailStyle: TextStyle}}
 */
function titleOf(entry, isLarge) {
  const size = slipSize(isLarge).textSize;
  const [head, tail] = entryLines(entry);
  if (entry.customer) {
    return { head, tail: tail && `· ${tail}`, headStyle: { size, weight: BOLD }, tailStyle: { size } };
  }
  if (entry.kind === "no-op") {
    return { head, tail, headStyle: { size, colour: SOFT }, tailStyle: { size, colour: SOFT } };
  }
  if (entry.kind === "configuration") {
    return { head, tail: membersText(entry.text), headStyle: { size }, tailStyle: { size, weight: BOLD } };
  }
  const code = { size: size - (isLarge ? 1 : 0), isCode: true };
  return { head, tail, headStyle: code, tailStyle: { ...code, weight: BOLD } };
}

/**
 * Return ever shorter ways to say what an entry is.
 * @param {Entry} entry
 */
function shortTitlesOf(entry) {
  if (entry.customer) return [entry.customer];
  if (entry.kind === "no-op") return ["no-op"];
  if (entry.kind === "configuration") return membersTitles(entry.text);
  const title = entryLines(entry).join(" ").trim();
  if (entry.lines?.[0] === "new session") return [title, "new session", "session"];
  if (entry.kind === "words" && title.includes(": ")) return [title, title.split(": ")[1]]; // "Cleo: seat 15"
  const words = title.split(" ");
  const withoutSpaces = title.replace(" = ", "=");
  return words.length > 1 ? [title, withoutSpaces, `…${words.at(-1)}`] : [title];
}

/**
 * Return the first text that fits, or else the last one.
 * @param {string[]} texts
 * @param {number} room
 * @param {TextStyle} style
 */
export function firstThatFits(texts, room, style) {
  return texts.find((text) => textWidth(text, style) <= room) ?? texts[texts.length - 1];
}

/** @param {string} text a configuration as Python prints it */
function configurationLines(text) {
  const configuration = parseConfiguration(text);
  if (!configuration) return ["members", text];
  const { old, voters, learners } = configuration;
  if (old.length) {
    return ["old + new", old.length === voters.length ? "(both lists)" : `${old.length} → ${voters.length} voters`];
  }
  if (learners.length) return [counted(voters.length, "voter"), counted(learners.length, "learner")];
  return ["members", voters.length <= 3 ? voters.join(" ") : counted(voters.length, "voter")];
}
