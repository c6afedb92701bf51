/**
 * An AppendEntries from the first server to the second, drawn between their shelves. Each field lies above the part of
 * the follower's log that it is about.
 */

import { markup } from "../common/dom.js";
import { hueOf } from "../common/theme.js";
import { CARD, HUE, INK, ON_HUE, placedPart, roundedPath, shapePart, strokePart } from "../art/pen.js";
import { ARROW_TIP } from "../art/signs.js";
import { BOLD, textPart, textWidth } from "../art/text.js";
import { columnAt } from "./log_columns.js";
import { slipSize } from "../art/slips.js";
import { copySlipPart } from "./log_slips.js";

/** @typedef {import("./log_layout.js").LogLayout} LogLayout */
/**
 * It has a reply only in the step in which the follower handles it.
 * @typedef {{message: Message, reply?: Message}} DrawnRequest
 */

// Lengths in pixels
/** The room that the message needs, in addition to the gap below the leader's shelf. */
export const REQUEST_LANE = 110;
const HEIGHT = 80;
const ARROW_LENGTH = 26;
const PADDING = 8;
const BASELINES = { heading: 18, upper: 38, lower: 62 };
const NARROWEST = { previous: 140, entries: 96 };
const VALUE_BOX = { width: 20, height: 18 };

/**
 * Return the AppendEntries that the second server has just answered, or else the oldest one that is on its way there.
 * @param {Frame} frame
 * @param {Frame | undefined} before
 * @returns {DrawnRequest | undefined}
 */
export function requestToDraw(frame, before = frame) {
  const [leader, follower] = Object.keys(frame.servers);
  /** @param {Message} message */
  const isRequest = ({ kind, src, dst }) => kind === "AppendEntries" && src === leader && dst === follower;
  const handled = messagesOnlyIn(before, frame).find(isRequest);
  const reply = messagesOnlyIn(frame, before).find(({ kind }) => kind === "AppendEntriesReply");
  if (handled && reply) return { message: handled, reply };
  const message = Object.values(frame.messages).find(isRequest);
  return message && { message };
}

/**
 * @param {Frame} frame
 * @param {Frame} other
 */
function messagesOnlyIn({ messages }, other) {
  return Object.keys(messages).filter((id) => !other.messages[id]).map((id) => messages[id]);
}

/**
 * Describe the message, with an arrow to the follower's entry that it names.
 * @param {LogLayout} layout
 * @param {DrawnRequest} request
 * @param {Frame} frame
 */
export function requestPart(layout, request, frame) {
  const { message } = request;
  const { src, dst, term, fields } = message;
  const size = layout.card.hasHat ? 14 : 12;
  const top = layout.middleOf(dst) - layout.shelfHeight / 2 - ARROW_LENGTH - HEIGHT;
  const places = placesOf(layout, message);
  const outline = roundedPath({ x: 1, y: 0, width: layout.width - 2, height: HEIGHT }, 3);
  const title = `AppendEntries to ${dst}`;
  const headerLeft = 3 * PADDING + textWidth(title, { size, weight: BOLD });
  const header = `term ${term} · leader_commit ${fields.leader_commit}`;
  const result = resultOf(request, frame);
  const label = `AppendEntries from ${src} to ${dst}: term ${term}, prev_log_index ${fields.prev_log_index}, ` +
    `prev_log_term ${fields.prev_log_term}, entries ${fields.entries}, leader_commit ${fields.leader_commit}.`;
  return markup`
    <g key="request" class="rl-ledger-request" role="img" aria-label="${label} ${result}"
      transform="translate(0 ${top})">
      ${shapePart(outline, CARD, INK, 1.5)}
      ${textPart({ x: PADDING, y: BASELINES.heading }, title, { size, weight: BOLD })}
      ${textPart({ x: headerLeft, y: BASELINES.heading }, header, { size, room: layout.width - headerLeft - PADDING })}
      ${previousEntryPart(places.previous, message, size)}
      ${entriesPart(places.entries, message, size)}
      ${places.arrow > 0 && arrowPart(places.arrow, result, size, layout.width)}
    </g>`;
}

/**
 * Return where the fields go. Where columns are narrow, they keep their own width.
 * @param {LogLayout} layout
 * @param {Message} message
 */
function placesOf({ columns, width }, { fields, cargo }) {
  const compared = columnAt(columns, Number(fields.prev_log_index));
  const carried = cargo && columnAt(columns, cargo.first_index);
  const entriesWidth = Math.max(NARROWEST.entries, (carried?.width ?? 0) - PADDING);
  const leftmost = PADDING + NARROWEST.previous;
  const entriesLeft = carried && Math.min(Math.max(carried.left, leftmost), width - entriesWidth - PADDING);
  return {
    previous: Math.min((compared?.left ?? 0) + PADDING, (entriesLeft ?? width) - NARROWEST.previous),
    entries: { left: entriesLeft ?? PADDING, width: entriesWidth },
    arrow: compared ? compared.left + Math.min(30, compared.width / 2) : 0,
  };
}

/**
 * Describe the two fields that name the entry before the new ones. The term has its colour, as on a slip.
 * @param {number} left
 * @param {Message} message
 * @param {number} size
 */
function previousEntryPart(left, { fields }, size) {
  const y = BASELINES.lower;
  const indexY = y - VALUE_BOX.height - 1;
  const name = { size, room: 8 * size };
  const boxLeft = left + textWidth("prev_log_index", name) + 4;
  const x = boxLeft + VALUE_BOX.width / 2;
  /** @type {import("../art/text.js").TextStyle} */
  const value = { size, weight: BOLD, anchor: "middle" };
  return markup`
    <g data-hue=${hueOf(Number(fields.prev_log_term))}>
      ${textPart({ x: left, y: indexY }, "prev_log_index", name)}
      ${textPart({ x, y: indexY }, fields.prev_log_index, value)}
      ${textPart({ x: left, y }, "prev_log_term", name)}
      ${shapePart(roundedPath({ x: boxLeft, y: y - 13.5, ...VALUE_BOX }, 4.5), HUE, "none")}
      ${textPart({ x, y }, fields.prev_log_term, { ...value, colour: ON_HUE })}
    </g>`;
}

/**
 * Describe the field `entries`: a single entry as its slip, and otherwise their number.
 * @param {{left: number, width: number}} place
 * @param {Message} message
 * @param {number} size
 */
function entriesPart({ left, width }, { cargo }, size) {
  if (cargo?.count !== 1) return textPart({ x: left, y: BASELINES.lower }, `${cargo?.count ?? "no"} entries`, { size });
  const { height, narrowest } = slipSize(false);
  const slip = copySlipPart(cargo.main, { width, isLarge: false, form: width < narrowest ? "small" : "full" });
  return markup`
    <g data-hue=${hueOf(cargo.main.term)}>
      ${textPart({ x: left + 2, y: BASELINES.upper - 3 }, "entries", { size })}
      ${placedPart({ x: left + width / 2, y: BASELINES.upper + 2 + height / 2 }, slip)}
    </g>`;
}

/**
 * Describe the arrow below the message. Its words go to the side that has more room.
 * @param {number} x
 * @param {string} words
 * @param {number} size
 * @param {number} width of the logs
 */
function arrowPart(x, words, size, width) {
  const tip = { x, y: HEIGHT + ARROW_LENGTH, turn: 90 };
  const isOnTheRight = x < width / 2;
  const place = { x: isOnTheRight ? x + PADDING : x - PADDING, y: HEIGHT + 17 };
  const room = isOnTheRight ? width - place.x : place.x;
  return markup`
    ${strokePart(`M${x} ${BASELINES.lower + PADDING}V${tip.y}`, INK)}${placedPart(tip, strokePart(ARROW_TIP, INK))}
    ${words && textPart(place, words, { size, room, weight: BOLD, anchor: isOnTheRight ? undefined : "end" })}`;
}

/**
 * Say how the two terms compare, and what the follower has replied. Before its reply, say nothing.
 * @param {DrawnRequest} request
 * @param {Frame} frame
 */
function resultOf({ message: { dst, term, fields }, reply }, { servers }) {
  if (!reply) return "";
  const verdict = reply.ok ? "accepted" : "refused";
  const own = servers[dst].log[Number(fields.prev_log_index)];
  if (!own || reply.term > term) return verdict;
  const named = Number(fields.prev_log_term);
  return `term ${named} ${own.term === named ? "=" : "≠"} term ${own.term}: ${verdict}`;
}
