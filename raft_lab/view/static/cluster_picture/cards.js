/**
 * A server is a card. Its head has its name and the colour of its term, its window shows its latest entry or its votes,
 * and its hat is its role. A crashed card is grey and tilted.
 */

import {
  candidateHatPart,
  HAT_HEIGHT,
  leaderHatPart,
  plainHatPart,
  plainHatSize,
  setTimeLeft,
  STOPWATCH_PART,
} from "../art/hats.js";
import {
  CARD,
  centredPath,
  EDGE,
  HUE,
  INK,
  ON_HUE,
  placedPart,
  remembered,
  SHADE,
  shapePart,
  SOFT,
  strokePart,
} from "../art/pen.js";
import { facePart } from "../art/people.js";
import { HOURGLASS_PART, ORIGIN, TICK_PART } from "../art/signs.js";
import { slipPart, snapshotPart, triesPart } from "../art/loose_slips.js";
import { slipPaperPart } from "../art/slips.js";
import { socketsPart } from "../art/sockets.js";
import { BOLD, MEDIUM, textPart, textWidth } from "../art/text.js";
import { fill, makeSvg, markup, setAttribute } from "../common/dom.js";
import { hueOf } from "../common/theme.js";
import { membershipWords, roleWords, timerLeft } from "../run/cluster.js";
import { cardFactsOf, spokenCard } from "./card_facts.js";
import { boxAround } from "./geometry.js";
import { NOTES_HEIGHT } from "./seating.js";

/** @typedef {import("./card_facts.js").CardFacts} CardFacts */

const CORNER = 11;
/** How far outside a card the middles of its rings are. */
const HALO_GAP = 4.5;
const TIMER_GAP = 5.5;
const CRASHED_TILT = -5;
const OFF = "var(--rl-off)";

export class Cards {
  layer = makeSvg("g", { class: "rl-servers" });
  /**
   * What the cards cover now, with their hats and notes, by server.
   * @type {Map<string, Box[]>}
   */
  boxes = new Map();
  /** @type {Set<string> | null} */
  #marked = null;
  /** @type {{id: string, timer: Element}[]} */
  #stopwatches = [];

  /**
   * @param {Moment} moment
   * @param {Layout} layout
   */
  update(moment, { seats, card }) {
    const { frame } = moment;
    this.boxes.clear();
    const parts = Object.keys(frame.servers).map((id) => {
      const seat = seats.get(id) ?? ORIGIN;
      const facts = cardFactsOf(moment, id);
      this.boxes.set(id, boxesOf(facts, seat, card));
      return this.#serverPart(frame, id, facts, seat, card);
    });
    fill(this.layer)`${parts}`;
    this.#stopwatches = [...this.layer.querySelectorAll(".rl-timer")].map((timer) => {
      return { id: timer.closest("[data-server]")?.getAttribute("data-server") ?? "", timer };
    });
    this.updateTimers(frame, frame.time_us);
    this.mark(this.#marked);
  }

  /** The servers whose cards show a stopwatch. */
  get timed() {
    return [...new Set(this.#stopwatches.map(({ id }) => id))];
  }

  clear() {
    fill(this.layer)``;
    this.boxes.clear();
    this.#stopwatches = [];
  }

  /**
   * Draw the stopwatches as they are at this time.
   * @param {Frame} frame
   * @param {number} timeUs
   */
  updateTimers(frame, timeUs) {
    for (const { id, timer } of this.#stopwatches) setTimeLeft(timer, timerLeft(frame.servers[id], timeUs));
  }

  /**
   * Mark the servers that were chosen so far; null ends the choice.
   * @param {Set<string> | null} chosen
   */
  mark(chosen) {
    this.#marked = chosen;
    for (const element of this.layer.children) {
      setAttribute(element, "aria-pressed", chosen && String(chosen.has(element.getAttribute("data-server") ?? "")));
    }
  }

  /**
   * @param {Frame} frame
   * @param {string} id
   * @param {CardFacts} facts
   * @param {Point} seat
   * @param {CardSize} card
   */
  #serverPart(frame, id, facts, seat, card) {
    const server = frame.servers[id];
    const isCulprit = !frame.disaster?.victims.length && frame.disaster?.servers.includes(id); // victims say more
    const label = spokenCard(frame, id, facts);
    return markup`
      <g key=${id} class="rl-server" transform="translate(${seat.x.toFixed(1)} ${seat.y.toFixed(1)})" tabindex="0"
        role="button" aria-haspopup="menu" data-server=${id} data-state=${roleWords(frame, id)}
        data-member=${membershipWords(frame, id) || null} data-role=${server.role} data-term=${server.term}
        data-crashed=${server.crashed} data-hue=${hueOf(server.term)}
        data-culprit=${isCulprit}>
        <title>${label}</title>${cardPart(facts, card)}
      </g>`;
  }
}

/**
 * Describe a card with its hat and its notes, around (0, 0).
 * @type {(facts: CardFacts, card: CardSize) => Content[]}
 */
export const cardPart = remembered((facts, card) => {
  const { width, height, scale, isSmall } = card;
  const { isCrashed, isPaused, hasVote } = facts;
  const top = -height / 2;
  const headHeight = isSmall ? 21 : 26;
  const outline = centredPath(width, height, CORNER);
  const head = `M${-width / 2} ${top + headHeight}V${top + CORNER}q0 ${-CORNER} ${CORNER} ${-CORNER}` +
    `h${width - 2 * CORNER}q${CORNER} 0 ${CORNER} ${CORNER}V${top + headHeight}z`;
  const body = markup`
    <path d=${outline} fill=${isCrashed || facts.hasTimerRing ? "none" : SHADE} transform="translate(0 4)" />
    ${facts.hasTimerRing && timerRingPart(ringPath(facts, card, TIMER_GAP))}
    <path class="rl-halo" d=${ringPath(facts, card, facts.hasTimerRing ? TIMER_GAP + HALO_GAP : HALO_GAP)} />
    ${shapePart(outline, isCrashed || isPaused ? OFF : CARD, "none")}
    ${shapePart(head, isCrashed ? "none" : HUE, "none")}
    <path class="rl-card" d=${outline} fill="none" stroke=${isCrashed ? SOFT : EDGE}
      stroke-width=${isCrashed ? 1.4 : 1.8} stroke-dasharray=${!hasVote && "7 5"} />
    <g>${isSmall ? smallHeadPart(facts, card) : headPart(facts, card)}</g>
    ${placedPart({ x: 0, y: headHeight / 2 - 0.5 }, isSmall ? smallWindowPart(facts) : windowPart(facts))}
    ${placedPart({ x: 0, y: top }, markup`<g class="rl-hat">${hatPart(facts, card)}</g>`)}`;
  return markup`
    ${placedPart({ ...ORIGIN, scale, turn: isCrashed ? CRASHED_TILT : 0 }, body)}
    ${placedPart({ x: 0, y: height / 2 * scale + (isCrashed ? 2 : 0) }, notesPart(facts, card))}`;
});

/**
 * Describe an election timer that is large enough to watch it race the others. `setTimeLeft` drains it.
 * @param {string} path
 */
function timerRingPart(path) {
  return markup`
    <g class="rl-timer-ring" fill="none" stroke-width="6" stroke-linecap="butt">
      <path d=${path} opacity="0.18" />
      <path class="rl-timer" d=${path} pathLength="100" stroke-dasharray="100 100" />
    </g>`;
}

/**
 * Return a ring around a card. It is open at the top, where it would otherwise cross the words of a hat.
 * @param {CardFacts} facts
 * @param {CardSize} card
 * @param {number} gap between the card and the ring
 */
function ringPath({ hat, hatWords, hasTimerRing }, { width, height }, gap) {
  const right = width / 2 + gap;
  const bottom = height / 2 + gap;
  const radius = CORNER + gap;
  const sign = hat === "stopwatch" || hat === "pause" ? hat : "";
  if (!sign && hat !== "plain" && !hasTimerRing) return centredPath(2 * right, 2 * bottom, radius);
  const hatWidth = plainHatSize(hatWords, width, sign).width;
  const opening = Math.min(hatWidth / 2 + 6, right - radius);
  const corner = `a${radius} ${radius} 0 0 1`;
  return [
    `M${opening} ${-bottom}H${right - radius}`,
    `${corner} ${radius} ${radius}V${bottom - radius}`,
    `${corner} ${-radius} ${radius}H${radius - right}`,
    `${corner} ${-radius} ${-radius}V${radius - bottom}`,
    `${corner} ${radius} ${-radius}H${-opening}`,
  ].join("");
}

/**
 * @param {CardFacts} facts
 * @param {CardSize} card
 */
function headPart({ name, headNote, isCrashed }, { width, height }) {
  const colour = isCrashed ? SOFT : ON_HUE;
  const words = isCrashed ? `✕ ${headNote}` : headNote;
  const noteStyle = { size: 12.5, weight: MEDIUM, colour, className: "rl-server-term" };
  const nameStyle = { size: name.length > 4 ? 13 : 15, weight: BOLD, colour, className: "rl-server-name" };
  const room = width - 22;
  const nameRoom = Math.max(room - textWidth(words, noteStyle), room * (name.length > 4 ? 0.5 : 0.24));
  const noteRoom = room - textWidth(name, { ...nameStyle, room: nameRoom });
  const y = 18.5 - height / 2;
  return markup`
    ${textPart({ x: 9 - width / 2, y }, name, { ...nameStyle, room: nameRoom })}
    ${textPart({ x: width / 2 - 9, y }, words, { ...noteStyle, anchor: "end", room: noteRoom })}`;
}

/**
 * @param {CardFacts} facts
 * @param {CardSize} card
 */
function smallHeadPart({ name, isCrashed }, { width, height }) {
  const style = { size: 13, weight: BOLD, colour: isCrashed ? SOFT : ON_HUE, className: "rl-server-name" };
  return textPart({ x: 0, y: 16 - height / 2 }, name, { ...style, anchor: "middle", room: width - 14 });
}

/** @param {CardFacts} facts */
function windowPart({ window }) {
  if ("entry" in window) return slipPart(window.entry, window.isCommitted);
  if ("tries" in window) return triesPart(window.tries);
  if ("snapshot" in window) return snapshotPart(window.snapshot);
  // Without a leader and without orders, only the stopwatches tell the servers apart.
  if ("isWaitingForLeader" in window) return placedPart({ x: 0, y: 3, scale: 2.2 }, STOPWATCH_PART);
  if ("words" in window) return textPart({ x: 0, y: 4 }, window.words, { anchor: "middle", colour: SOFT, room: 110 });
  const { votes: { counts, about }, refusers } = window;
  const rows = counts.map((count, row) => {
    const words = `${count.have} of ${count.members.length}`;
    if (counts.length === 1) {
      const style = { weight: BOLD, className: "rl-votes", room: 110 };
      return markup`
        ${textPart({ x: 0, y: -6 }, `${words} ${about}`, { ...style, anchor: "middle" })}
        ${placedPart({ x: -52, y: 2 }, socketsPart(count, { width: 104, height: 16, refusers }))}`;
    }
    const y = row * 20 - 17;
    return markup`
      ${textPart({ x: -54, y: y + 11 }, count.name, { colour: SOFT, room: 26 })}
      ${placedPart({ x: -24, y }, socketsPart(count, { width: 78, height: 14, refusers }))}`;
  });
  return markup`<g class="rl-ballots">${rows}</g>`;
}

/**
 * Describe the window of a small card: its term, and a sign of its latest entry. Its votes are among its notes.
 * @param {CardFacts} facts
 */
function smallWindowPart({ window, headNote, isCrashed }) {
  const style = { colour: isCrashed ? SOFT : INK, className: "rl-server-term" };
  if ("isWaitingForLeader" in window) {
    const stopwatch = placedPart({ x: headNote ? 25 : 0, y: 2, scale: 1.4 }, STOPWATCH_PART);
    return markup`${stopwatch}${headNote && textPart({ x: -37, y: 4 }, headNote, { ...style, room: 47 })}`;
  }
  if (!("entry" in window)) return textPart({ x: 0, y: 4 }, headNote, { ...style, anchor: "middle", room: 74 });
  const { entry, isCommitted } = window;
  const isSoldOut = entry.outcome === "sold out";
  const sign = entry.customer
    ? placedPart({ x: 0, y: 1, scale: 0.24 }, facePart(entry.customer, isSoldOut ? "sad" : "calm"))
    : placedPart({ ...ORIGIN, scale: 0.75 }, isCommitted ? TICK_PART : HOURGLASS_PART);
  const slip = markup`
    <g class="rl-slip" data-hue=${hueOf(entry.term)} data-committed=${isCommitted} data-text=${entry.text}>
      ${slipPaperPart(24, 21, isCommitted)}${sign}${isSoldOut && strokePart("M-10 8 10 -8", INK)}
    </g>`;
  return markup`${textPart({ x: -37, y: 4 }, headNote, { ...style, room: 47 })}${placedPart({ x: 25, y: 0 }, slip)}`;
}

/**
 * @param {CardFacts} facts
 * @param {CardSize} card
 */
function hatPart({ hat, hatWords, hasAwning }, { width, isSmall, hatHeight }) {
  switch (hat) {
    case "":
      return null;
    case "leader":
      return leaderHatPart(hatWords, width, hasAwning && hatHeight > HAT_HEIGHT);
    case "candidate":
    case "pre-candidate":
      return candidateHatPart(hatWords, width + (isSmall ? 14 : 0), hat === "pre-candidate");
    default:
      return plainHatPart(hatWords, width + (isSmall ? 8 : 0), hat === "plain" ? "" : hat);
  }
}

/**
 * Return as many of a card's notes as fit into one line.
 * @param {CardFacts} facts
 * @param {CardSize} card
 */
function notesLine({ notes, window, region }, { width, isSmall }) {
  const room = width + 14;
  const hiddenVotes = isSmall && "votes" in window ? window.votes.counts : [];
  const votes = hiddenVotes.map(({ have, members }) => `${have} of ${members.length}`).join(", ");
  const [first = "", ...others] = [votes, region, ...notes].filter(Boolean);
  let words = first;
  for (const note of others) {
    if (textWidth(`${words} · ${note}`) <= room) words = `${words} · ${note}`;
  }
  return { words, room, width: textWidth(words, { room }) + 8 };
}

/**
 * Describe the notes below a card whose bottom edge is at y = 0.
 * @param {CardFacts} facts
 * @param {CardSize} card
 */
function notesPart(facts, card) {
  const { words, room, width } = notesLine(facts, card);
  if (!words) return null;
  return placedPart({ x: 0, y: 10 }, [
    shapePart(centredPath(width, 15, 6), "var(--rl-floor)", "none"),
    textPart({ x: 0, y: 4 }, words, { anchor: "middle", colour: SOFT, room, className: "rl-notes" }),
  ]);
}

/**
 * Return what a card covers: itself, its hat, and its notes.
 * @param {CardFacts} facts
 * @param {Point} seat
 * @param {CardSize} card
 */
function boxesOf(facts, { x, y }, card) {
  const { width, height, scale, hatHeight } = card;
  const tilt = facts.isCrashed ? 10 : 0;
  const boxes = [boxAround({ x, y }, width * scale + tilt, height * scale + tilt)];
  if (facts.hat) {
    const isAwning = facts.hat === "leader" && facts.hasAwning;
    const reach = (isAwning ? hatHeight : HAT_HEIGHT) * scale;
    const hatWidth = Math.min(width + 16, isAwning ? Infinity : textWidth(facts.hatWords, { weight: BOLD }) + 40);
    boxes.push(boxAround({ x, y: y - height / 2 * scale - reach / 2 }, hatWidth * scale, reach));
  }
  const notes = notesLine(facts, card);
  if (notes.words) boxes.push(boxAround({ x, y: y + height / 2 * scale + 10 }, notes.width, NOTES_HEIGHT));
  return boxes;
}
