/** The small card of a server at the beginning of its shelf: its name, its term and its role. */

import { markup } from "../common/dom.js";
import { shortName } from "../common/short_names.js";
import { hueOf } from "../common/theme.js";
import { leaderHatPart } from "../art/hats.js";
import {
  CARD,
  EDGE,
  HUE,
  INK,
  ON_HUE,
  PAPER,
  placedPart,
  remembered,
  roundedPath,
  shapePart,
  SOFT,
} from "../art/pen.js";
import { CROWN } from "../art/signs.js";
import { BOLD, MEDIUM, textPart, textWidth } from "../art/text.js";
import { membershipWords, roleWords } from "../run/cluster.js";

/** @typedef {{width: number, height: number, hasHat: boolean, ballotWidth: number}} CardSize */
/**
 * @typedef {object} CardFacts
 * @property {string} name
 * @property {string} term in words, or "" for a server without terms
 * @property {string} role in words
 * @property {"leader" | "candidate" | "precandidate" | "crashed" | "plain"} look
 * @property {boolean} hasAwning
 * @property {string} vote the candidate on its ballot, or "" if it shows none
 */

/** @type {Record<string, CardFacts["look"]>} */
const LOOKS = { leader: "leader", primary: "leader", candidate: "candidate", precandidate: "precandidate" };
const OFF = "var(--rl-off)";
const DIAMOND = "M0 -5 5 0 0 5 -5 0z";
/** The height of the stripe at the top of a large card. A follower's has no words. */
const STRIPE = { plain: 12, withRole: 20 };
/** A ballot's height, and how much of its width is behind the card. */
const BALLOT = { height: 31, hidden: 10 };
/** A card that is narrower has no room for its role in words. */
const NARROWEST_WITH_ROLE = 100;

/**
 * Describe the heading of a server's row.
 * @param {Frame} frame
 * @param {string} id
 * @param {CardSize} size
 * @param {(event: any) => void} onClick
 */
export function cardPart(frame, id, size, onClick) {
  const { term, role, crashed, voted_for, unknown } = frame.servers[id];
  const membership = membershipWords(frame, id);
  const fullRole = roleWords(frame, id);
  const isSpecialFollower = fullRole === "follower" && ["learner", "not a member"].includes(membership);
  /** @type {CardFacts} */
  const facts = {
    name: shortName(frame.servers, id),
    term: term > 0 || (role === "follower" && !unknown?.includes("role")) ? `term ${term}` : "",
    role: isSpecialFollower ? membership : fullRole.replace("paused follower", "paused"),
    look: crashed ? "crashed" : LOOKS[role] ?? "plain",
    hasAwning: wearsAwning(frame, id),
    vote: size.ballotWidth && voted_for ? shortName(frame.servers, voted_for) : "",
  };
  const words = [id, fullRole, facts.term, voted_for && `voted for ${voted_for}`, membership].filter(Boolean).join(
    ", ",
  );
  return markup`
    <div key="card" class="rl-ledger-name" role="rowheader">
      <button class="rl-ledger-card" title=${words} data-hue=${hueOf(term)} data-role=${facts.role} click=${onClick}>
        ${picturePart(facts, size, `Log of ${words}`)}
      </button>
    </div>`;
}

/**
 * Does a server lead a shop? Then its large card has an awning, which needs room above it.
 * @param {Frame} frame
 * @param {string} id
 */
export function wearsAwning({ shop, servers }, id) {
  return shop !== undefined && !servers[id].crashed && LOOKS[servers[id].role] === "leader";
}

/** @type {(facts: CardFacts, size: CardSize, label: string) => Content[]} */
const picturePart = remembered((facts, size, label) => {
  return markup`
    <svg class="rl-art" width=${size.width + size.ballotWidth} height=${size.height} role="img" aria-label=${label}>
      ${facts.vote && ballotPart(facts.vote, size)}${serverCardPart(facts, size)}
    </svg>`;
});

/**
 * Describe a card with its top left corner at (0, 0).
 * @param {CardFacts} facts
 * @param {CardSize} size
 */
export function serverCardPart(facts, size) {
  return size.hasHat ? largeCardPart(facts, size) : flatCardPart(facts, size);
}

/**
 * Describe a ballot that sticks out from behind a card.
 * @param {string} candidate
 * @param {CardSize} size
 */
function ballotPart(candidate, { width, height, ballotWidth }) {
  const top = Math.max(0, height - BALLOT.height - 3);
  const paper = { x: width - BALLOT.hidden, y: top, width: ballotWidth + BALLOT.hidden, height: BALLOT.height };
  const x = width + ballotWidth / 2;
  return markup`
    <g class="rl-ledger-ballot">
      ${shapePart(roundedPath(paper, 5), CARD, SOFT, 1)}
      ${textPart({ x, y: top + 13 }, "vote", { colour: SOFT, anchor: "middle" })}
      ${textPart({ x, y: top + 26 }, candidate, { size: 13, weight: BOLD, anchor: "middle", room: ballotWidth - 4 })}
    </g>`;
}

/**
 * Describe a card with a stripe in the colour of its term, or with the shop's awning.
 * @param {CardFacts} facts
 * @param {CardSize} size
 */
function largeCardPart({ name, term, role, look, hasAwning }, { width, height }) {
  const isCrashed = look === "crashed";
  const colour = isCrashed ? SOFT : INK;
  const hasRoleWords = role !== "follower" && !hasAwning;
  const stripe = hasRoleWords ? STRIPE.withRole : STRIPE.plain;
  const inner = width / 2 - 10;
  const baseline = (stripe + height) / 2 + 5;
  const nameStyle = { size: 14, weight: BOLD, colour, room: inner * 2 - 44 };
  const termRoom = 2 * inner - textWidth(name, nameStyle) - 4;
  const outline = roundedPath({ x: -width / 2, y: 0, width, height }, 9);
  const stripePath = `M${-width / 2} ${stripe}V9a9 9 0 0 1 9 -9H${width / 2 - 9}a9 9 0 0 1 9 9V${stripe}z`;
  const card = markup`
    ${shapePart(outline, isCrashed ? OFF : CARD, "none")}
    ${!isCrashed && shapePart(stripePath, HUE, "none")}
    <g class="rl-ledger-outline">${shapePart(outline, "none", isCrashed ? SOFT : EDGE)}</g>
    ${hasRoleWords && rolePart(role, look, inner)}
    ${textPart({ x: -inner, y: baseline }, name, nameStyle)}
    ${textPart({ x: inner, y: baseline }, term, { colour, anchor: "end", room: termRoom })}
    ${hasAwning && placedPart({ x: 0, y: 12 }, leaderHatPart(role, width - 8, true))}`;
  return placedPart({ x: width / 2, y: 0, turn: isCrashed ? -4 : 0 }, card);
}

/**
 * Describe a role in the stripe of a large card.
 * @param {string} role
 * @param {CardFacts["look"]} look
 * @param {number} inner from the card's middle to where its texts begin
 */
function rolePart(role, look, inner) {
  const colour = look === "crashed" ? SOFT : ON_HUE;
  const sign = roleSignPart(look, colour);
  const left = sign ? 17 - inner : -inner;
  const words = look === "crashed" ? `✕ ${role}` : role;
  return markup`
    ${sign && placedPart({ x: 6 - inner, y: 11 }, sign)}
    ${textPart({ x: left, y: 15 }, words, { weight: sign ? BOLD : MEDIUM, colour, room: inner - left + 4 })}`;
}

/**
 * Describe a card that is no higher than a slip. A leader's card is dark, like its sign in the picture.
 * @param {CardFacts} facts
 * @param {CardSize} size
 */
function flatCardPart({ name, term, role, look }, { width, height }) {
  const isLeader = look === "leader";
  const isCrashed = look === "crashed";
  const ink = isLeader ? PAPER : INK;
  const paper = isLeader ? INK : CARD;
  const [left, right] = [14, width - 6];
  const [upper, lower] = [height / 2 - 3, height / 2 + 11.5];
  const hasRoleLine = width >= NARROWEST_WITH_ROLE;
  const sign = roleSignPart(look, ink);
  const signWidth = sign ? 16 : 0;
  const nameStyle = { size: 13, weight: BOLD, colour: ink, room: right - left - (hasRoleLine ? 42 : signWidth) };
  const termRoom = right - left - textWidth(name, nameStyle) - 4;
  const lowerLeft = hasRoleLine ? left + signWidth : left;
  const lowerWords = hasRoleLine || isCrashed || !term ? role : term;
  const lowerStyle = sign ? { weight: BOLD, colour: ink } : { colour: SOFT };
  const outline = roundedPath({ x: 0, y: 0, width, height }, 7);
  return markup`
    ${shapePart(outline, isCrashed ? OFF : paper, "none")}
    ${!isCrashed && shapePart(`M9 0H7Q0 0 0 7V${height - 7}q0 7 7 7H9z`, HUE, "none")}
    <g class="rl-ledger-outline">${shapePart(outline, "none", isCrashed ? SOFT : EDGE, 1.4)}</g>
    ${textPart({ x: left, y: upper }, name, nameStyle)}
    ${hasRoleLine && textPart({ x: right, y: upper }, term, { colour: ink, anchor: "end", room: termRoom })}
    ${sign && placedPart(hasRoleLine ? { x: left + 6, y: lower - 4 } : { x: right - 6, y: upper - 4.5 }, sign)}
    ${textPart({ x: lowerLeft, y: lower }, lowerWords, { ...lowerStyle, room: right - lowerLeft + 2 })}`;
}

/**
 * @param {CardFacts["look"]} look
 * @param {string} colour
 */
function roleSignPart(look, colour) {
  if (look === "leader") return placedPart({ x: 0, y: 0, scale: 0.58 }, shapePart(CROWN, colour, "none"));
  if (look === "candidate") return shapePart(DIAMOND, colour, "none");
  return look === "precandidate" ? shapePart(DIAMOND, "none", colour, 1.4) : undefined;
}
