/** An election: each log's last entry lies on a scale, and the candidate's draws the line. Then the sale follows. */

import { tornSlipPart } from "../../../../view/static/art/loose_slips.js";
import {
  ACCENT,
  CARD,
  centredPath,
  HUE,
  INK,
  ON_HUE,
  placedPart,
  roundedPath,
  shapePart,
  SOFT,
  strokePart,
  WIRE,
} from "../../../../view/static/art/pen.js";
import { facePart, personPart } from "../../../../view/static/art/people.js";
import { ticketPart } from "../../../../view/static/art/props.js";
import { ARROW_TIP, CROSS, TICK_PART } from "../../../../view/static/art/signs.js";
import { entrySlipPart } from "../../../../view/static/art/slips.js";
import { rubberStampPart } from "../../../../view/static/art/stamp.js";
import { BOLD, textPart } from "../../../../view/static/art/text.js";
import { markup } from "../../../../view/static/common/dom.js";
import { hueOf } from "../../../../view/static/common/theme.js";
import { counted, listed } from "../../../../view/static/common/words.js";
import { GAP } from "./layout.js";
import { FLOOR, groundPart, headingPart } from "./rows.js";

/** @import { Ballot, Mark, Row, Sale } from "./types.d.ts" */
/** @import { Layout } from "./layout.js" */

const NO_PART = markup`${shapePart(centredPath(15, 15, 7.5), CARD, SOFT, 1.2)}${strokePart(CROSS, INK, 1.6)}`;

/**
 * @param {Ballot} ballot
 * @param {Row[]} rows
 * @param {Layout} layout
 */
export function ballotPart({ candidate, votes, scale, remarks }, rows, layout) {
  const { isPhone, right, footerY } = layout;
  const left = layout.logsRight + (isPhone ? 3 : GAP);
  const voteX = right - (isPhone ? 15 : 58);
  const markWidth = isPhone ? 26 : 72;
  const first = left + markWidth / 2 + (isPhone ? 6 : 14);
  const last = voteX - markWidth / 2 - (isPhone ? 18 : 24);
  const xOf = (/** @type {string} */ name) =>
    scale ? first + (last - first) * scale.marks[name].column / (scale.columns - 1) : first;

  const voters = rows.map(({ name, entries }, row) => {
    const y = layout.yOf(row);
    const mark = scale?.marks[name];
    const tip = xOf(name) - markWidth / 2 - 4;
    const answer = votes[name] ? "yes" : "no";
    const compared = mark && markup`
      ${strokePart(`M${layout.xOf(entries.length) + layout.column / 2 + 2} ${y}H${tip}`, WIRE, 1.5)}
      ${placedPart({ x: tip, y, scale: isPhone ? 0.6 : 1 }, strokePart(ARROW_TIP, WIRE, 1.5))}
      ${placedPart({ x: xOf(name), y }, markPart(mark, markWidth, name === candidate))}`;
    const lines = remarks?.[name] ?? [];
    const said = lines.map((line, number) => {
      const size = isPhone ? 12 : 17;
      const place = { x: left + (isPhone ? 5 : 16), y: y + size * (0.35 + 1.25 * (number - (lines.length - 1) / 2)) };
      return textPart(place, line, { size, weight: number ? BOLD : 400, room: voteX - place.x - 12 });
    });
    const spoken = [name, ...(mark ? wordsOf(mark) : lines), `votes ${answer}`].join(", ");
    return markup`
      <g class="pic-vote" role="img" aria-label=${spoken}>
        ${compared}${said}
        ${placedPart({ x: voteX, y, scale: isPhone ? 1.25 : 1.6 }, votes[name] ? TICK_PART : NO_PART)}
        ${!isPhone && textPart({ x: voteX + 19, y: y + 6 }, answer, { size: 17, weight: BOLD, room: 35 })}
      </g>`;
  });

  const lineX = xOf(candidate);
  const size = isPhone ? 12 : 14;
  const [yes, no] = isPhone ? ["yes", "no"] : scale?.sides ?? [];
  const legend = scale
    ? markup`
      ${strokePart(`M${lineX} ${layout.top + 2}V${footerY + 3}`, ACCENT, 3)}
      ${textPart({ x: lineX - 8, y: footerY }, yes, { size, weight: BOLD, colour: ACCENT, anchor: "end", room: 150 })}
      ${textPart({ x: lineX + 8, y: footerY }, no, { size, weight: BOLD, colour: ACCENT, room: right - lineX - 8 })}`
    : textPart({ x: left + 2, y: footerY }, isPhone ? "Logs do not count." : "Voters do not look at the logs.", {
      size,
    });
  const question = isPhone ? `2 · Votes for ${candidate}` : `2 · Who votes for ${candidate}?`;
  return markup`
    ${headingPart(left, right, question, layout)}
    ${rows.map((_, row) => groundPart(left, right, row, layout))}
    <g>${legend}</g>
    ${voters}`;
}

/** @param {Mark} mark */
function wordsOf({ term, length }) {
  return [term ? `term ${term}` : "", length ? counted(length, "entry", "entries") : ""].filter(Boolean);
}

/**
 * @param {Mark} mark
 * @param {number} width
 * @param {boolean} isCandidate
 */
function markPart(mark, width, isCandidate) {
  const isShort = width < 40;
  const lines = isShort ? [mark.length ? String(mark.length) : `t${mark.term}`] : wordsOf(mark);
  const height = 9 + 17 * lines.length;
  const texts = lines.map((line, number) => {
    const weight = number === lines.length - 1 ? BOLD : 400;
    const style = { size: isShort ? 13 : 14, weight, colour: ON_HUE, room: width - 6 };
    return textPart({ x: 0, y: 18 - height / 2 + 17 * number }, line, { ...style, anchor: "middle" });
  });
  return markup`
    <g class="pic-mark" data-hue=${mark.term > 0 && hueOf(mark.term)}>
      ${isCandidate && shapePart(centredPath(width + 7, height + 7, 9), CARD, ACCENT, 3)}
      ${shapePart(centredPath(width, height, 6), HUE, "none")}${texts}
    </g>`;
}

/**
 * Describe what becomes of the order, and who has a ticket in the end.
 * @param {Sale} sale
 * @param {Ballot} ballot
 * @param {Layout} layout
 */
export function salePart({ has_won, order, is_kept, tickets }, { candidate, votes }, layout) {
  const { ending, isWide } = layout;
  const { x, y, width, height } = ending;
  const isSoldTwice = tickets.length > 1;
  const answers = Object.values(votes);
  const result = `3 · ${candidate} ${has_won ? "wins" : "loses"}: ${
    answers.filter(Boolean).length
  } of ${answers.length}`;
  const fate = `${order.customer}’s order ${is_kept ? "stays" : "is erased"}.`;
  const slip = is_kept
    ? entrySlipPart(order, { isCommitted: true, isOnDisk: true }, { width: 124, isLarge: true, form: "small" })
    : tornSlipPart(order);
  const slipX = isWide ? x + width / 2 : x + 0.23 * width;
  const peopleX = isWide ? slipX : x + 0.73 * width;

  const people = ["Ben", "Cleo"].map((name, place) => {
    const side = place ? 1 : -1;
    const hasTicket = tickets.includes(name);
    const usualMood = hasTicket ? "happy" : "sad";
    const mood = isSoldTwice ? "shocked" : usualMood;
    const at = peopleX + side * (isWide ? 48 : 43);
    const ticketY = isWide ? y + height - 131 : y + 24;
    const person = isWide
      ? placedPart({ x: at, y: y + height - 21, scale: 0.57 }, personPart(name, mood, -side))
      : placedPart({ x: at + side * 20, y: y + 68, scale: 0.5 }, facePart(name, mood));
    return markup`
      ${person}
      ${hasTicket && placedPart({ x: at, y: ticketY, scale: 0.94, turn: 4 * side }, ticketPart("14", side))}
      ${isWide && textPart({ x: at, y: y + height - 5 }, name, { size: 14, weight: BOLD, anchor: "middle" })}`;
  });
  const stampPlace = { x: peopleX, y: y + height - (isWide ? 35 : 21) };
  const stamp = isSoldTwice &&
    rubberStampPart(stampPlace, "SOLD TWICE", isWide ? { size: 15 } : { size: 12, room: 72 });
  /** @type {import("../../../../view/static/art/text.js").TextStyle} */
  const style = { size: isWide ? 14 : 13, anchor: "middle", room: isWide ? width - 10 : 0.43 * width };
  return markup`
    <g class="pic-sale" role="img" aria-label="${result} votes. ${fate} Seat 14 is sold to ${listed(tickets)}.">
      ${shapePart(roundedPath(ending, 11), isSoldTwice ? "var(--rl-alarm-ground)" : FLOOR, "none")}
      ${
    isWide
      ? headingPart(x, x + width, result, layout)
      : textPart({ x: slipX, y: y + 14 }, result, { ...style, weight: BOLD })
  }
      ${textPart({ x: slipX, y: y + (isWide ? 21 : 29) }, fate, style)}
      <g data-hue=${hueOf(order.term)}>${placedPart({ x: slipX, y: y + (isWide ? 58 : 60) }, slip)}</g>
      ${people}${stamp}
    </g>`;
}
