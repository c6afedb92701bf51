/** What else lies on a shelf, around (0, 0): a copy on its way, a pile of entries, and a snapshot. */

import {
  CARD,
  centredPath,
  EDGE,
  HUE,
  placedPart,
  remembered,
  SHADE,
  shapePart,
  SOFT,
  strokePart,
  TINT,
} from "../art/pen.js";
import {
  chipPart,
  chipWidth,
  contentPart,
  firstThatFits,
  NARROWEST_WITH_WORDS,
  paperPart,
  SIGN_WIDTH,
  signOf,
  slipSize,
  SPACE,
  tinyPart,
  TO_BASELINE,
} from "../art/slips.js";
import { BOLD, textPart } from "../art/text.js";
import { markup } from "../common/dom.js";
import { rangeText } from "./log_columns.js";
import { membersText } from "./short_configuration.js";

/** @import { SlipShape, SlipState } from "../art/slips.js" */

/**
 * Describe a copy of an entry that is still on its way, and so has no state.
 * @type {(entry: Entry, shape: SlipShape) => Content[]}
 */
export const copySlipPart = remembered((entry, shape) => {
  const outline = centredPath(shape.width, slipSize(shape.isLarge).height, 7);
  return markup`
    ${placedPart({ x: 2, y: 4 }, shapePart(outline, SHADE, "none"))}
    ${shapePart(outline, CARD, EDGE)}
    ${contentPart(entry, shape, "calm")}`;
});

/**
 * Describe a run of entries as a pile of slips.
 * @type {(count: number, terms: number[], state: SlipState, shape: SlipShape) => Content[]} the first and the last term
 */
export const runSlipPart = remembered((count, [firstTerm, lastTerm], state, shape) => {
  const { height, upper, lower } = slipSize(shape.isLarge);
  const top = { ...shape, width: shape.width - 3 };
  const edgeBelow = `M${shape.width / 2 - 5} ${2 - height / 2}q5 0 5 6v${height - 16}q0 6 -5 6`;
  const terms = lastTerm ? rangeText(firstTerm, lastTerm) : "";
  const left = SPACE - top.width / 2;
  const room = top.width - 2 * SPACE;
  const words = firstThatFits([`${count} entries`, `×${count}`], room - SIGN_WIDTH, {});
  const content = top.width < NARROWEST_WITH_WORDS
    ? tinyPart(textPart({ x: 0, y: TO_BASELINE }, `×${count}`, { anchor: "middle", room: room + SPACE }), terms, top)
    : markup`
      ${textPart({ x: left + 1, y: upper + TO_BASELINE }, words, { room: room - SIGN_WIDTH })}
      ${placedPart({ x: top.width / 2 - 10, y: upper }, signOf(state))}
      ${terms && chipPart({ x: left, y: lower }, `${firstTerm === lastTerm ? "term" : "terms"} ${terms}`, room, top)}`;
  return markup`
    ${strokePart(edgeBelow, state.isCommitted ? HUE : SOFT, 1.3)}
    ${placedPart({ x: -1.5, y: 0 }, [paperPart(top, state.isCommitted), content])}`;
});

/**
 * Describe a snapshot, with the entries that it replaces and what it contains.
 * @type {(replaced: number, snapshot: Snapshot, shape: SlipShape) => Content[]}
 */
export const snapshotSlipPart = remembered((replaced, { term, configuration, contents = [] }, shape) => {
  const { height, padding, upper, lower } = slipSize(shape.isLarge);
  const [halfWidth, halfHeight] = [shape.width / 2, height / 2];
  const sheet = `M${-halfWidth} ${-halfHeight}H${halfWidth - 9}l9 9V${halfHeight}H${-halfWidth}z`;
  const left = padding - halfWidth;
  const room = shape.width - 2 * padding;
  const range = rangeText(1, replaced);
  const entries = `${replaced === 1 ? "entry" : "entries"} ${range}`;
  const style = { weight: BOLD, room: room - SPACE };
  const title = firstThatFits([`snapshot of ${entries}`, "snapshot"], style.room, { weight: BOLD });
  const wordsLeft = left + chipWidth(`term ${term}`) + 2 * SPACE;
  const members = configuration ? [`members ${membersText(configuration)}`] : [];
  const words = firstThatFits([...(contents.length ? contents : members), ""], left + room - wordsLeft, {});
  const lowerLine = title === "snapshot"
    ? textPart({ x: left, y: lower + TO_BASELINE }, firstThatFits([`of ${entries}`, `of ${range}`], room, {}), { room })
    : markup`
      ${term > 0 && chipPart({ x: left, y: lower }, `term ${term}`, room, shape)}
      ${words && textPart({ x: wordsLeft, y: lower + TO_BASELINE }, words, {})}`;
  return markup`
    ${shapePart(sheet, TINT, EDGE, 1.4)}${strokePart(`M${halfWidth - 9} ${-halfHeight}v9h9`, EDGE, 1.2)}
    ${textPart({ x: left, y: upper + TO_BASELINE }, title, style)}
    ${lowerLine}`;
});
