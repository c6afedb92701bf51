/** The small card of a server at the beginning of its shelf: its name, its term and its role. */

import { markup } from "../common/dom.js";
import { shortName } from "../common/short_names.js";
import { hueOf } from "../common/theme.js";
import { candidateHatPart, leaderHatPart, plainHatPart } from "../art/hats.js";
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
import { awningPart } from "../art/props.js";
import { CROWN } from "../art/signs.js";
import { BOLD, MEDIUM, textPart, textWidth } from "../art/text.js";
import { membershipWords, roleWords } from "../run/cluster.js";

/** @typedef {{width: number, height: number, hasHat: boolean}} CardSize */
/**
 * @typedef {object} CardFacts
 * @property {string} name
 * @property {string} term in words, or "" for a server without terms
 * @property {string} role in words
 * @property {"leader" | "candidate" | "precandidate" | "crashed" | "plain"} look
 * @property {boolean} isInShop
 */

/** @type {Record<string, CardFacts["look"]>} */
const LOOKS = { leader: "leader", primary: "leader", candidate: "candidate", precandidate: "precandidate" };
const OFF = "var(--rl-off)";
const DIAMOND = "M0 -5 5 0 0 5 -5 0z";
/** The height of a card that wears a hat. */
const HEAD_HEIGHT = 28;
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
  const { term, role, crashed, voted_for } = frame.servers[id];
  const membership = membershipWords(frame, id);
  const fullRole = roleWords(frame, id);
  const isSpecialFollower = fullRole === "follower" && ["learner", "not a member"].includes(membership);
  /** @type {CardFacts} */
  const facts = {
    name: shortName(frame.servers, id),
    term: term > 0 || role === "follower" ? `term ${term}` : "",
    role: isSpecialFollower ? membership : fullRole.replace("paused follower", "paused"),
    look: crashed ? "crashed" : LOOKS[role] ?? "plain",
    isInShop: frame.shop !== undefined,
  };
  const words = [id, fullRole, facts.term, voted_for && `voted for ${voted_for}`, membership].filter(Boolean).join(
    ", ",
  );
  return markup`
    <div key="card" class="rl-ledger-name" role="rowheader">
      <button class="rl-ledger-card" title=${words} aria-label="Log of ${words}" data-hue=${hueOf(term)}
        data-role=${facts.role} click=${onClick}>${picturePart(facts, size)}</button>
    </div>`;
}

/** @type {(facts: CardFacts, size: CardSize) => Content[]} */
const picturePart = remembered((facts, size) => {
  const drawing = size.hasHat ? cardWithHatPart(facts, size) : flatCardPart(facts, size);
  return markup`<svg class="rl-art" width=${size.width} height=${size.height} aria-hidden="true">${drawing}</svg>`;
});

/**
 * Describe the head of the stage's card, with its hat.
 * @param {CardFacts} facts
 * @param {CardSize} size
 */
function cardWithHatPart(facts, { width, height }) {
  const isCrashed = facts.look === "crashed";
  const colour = isCrashed ? SOFT : ON_HUE;
  const inner = width / 2 - 8;
  const nameStyle = { size: 14, weight: BOLD, colour, room: inner * 2 - 50 };
  const termRoom = 2 * inner - textWidth(facts.name, nameStyle) - 4;
  const outline = roundedPath({ x: -width / 2, y: 0, width, height: HEAD_HEIGHT }, 8);
  const card = markup`
    <g class="rl-ledger-outline">${shapePart(outline, isCrashed ? OFF : HUE, isCrashed ? SOFT : EDGE)}</g>
    ${textPart({ x: -inner, y: 19.5 }, facts.name, nameStyle)}
    ${textPart({ x: inner, y: 19 }, facts.term, { weight: MEDIUM, colour, anchor: "end", room: termRoom })}
    ${hatPart(facts, width)}`;
  return placedPart({ x: width / 2, y: height - HEAD_HEIGHT, turn: isCrashed ? -4 : 0 }, card);
}

/**
 * @param {CardFacts} facts
 * @param {number} width
 */
function hatPart({ look, role, isInShop }, width) {
  if (look === "crashed") return plainHatPart(`✕ ${role}`, width, "");
  if (look === "plain") return plainHatPart(role, width, "");
  if (look !== "leader") return candidateHatPart(role, width, look === "precandidate");
  const sign = leaderHatPart(role, width, false);
  if (!isInShop) return sign;
  // The sign hangs in front of the awning, since there is no room above it.
  return markup`${awningPart(width - 6)}${placedPart({ x: 0, y: -8 }, sign)}`;
}

/**
 * Describe a card that is no higher than a slip. A leader's card is dark, like its sign on the stage.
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
