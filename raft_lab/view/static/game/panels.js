/** The words around the picture, apart from the caption: the title, the task, the moves and the ending. */

import { textWidth } from "../art/text.js";
import { markup } from "../common/dom.js";
import { hasCells } from "../common/notices.js";
import { counted } from "../common/words.js";
import { copyButton } from "../lab/drawer.js";
import { standingPart } from "./safety.js";
import { signPart } from "./signs.js";

/** What the head's row needs besides the moves, without and with boxes to tick, and what a move needs besides its words. */
const WIDTHS = { restOfRow: 280, restWithBoxes: 700, restOfMove: 38 };

/**
 * What the panels show, and what their buttons do.
 * @typedef {object} Panel
 * @property {GameState} state
 * @property {Scene | undefined} scene the one in the picture
 * @property {boolean} isSettled whether the film has ended
 * @property {number} width of the game
 * @property {boolean} isNarrow whether the game is arranged for a phone
 * @property {string} remark
 * @property {string} tip one for which the picture has no room, or ""
 * @property {string} note a sentence from the widget's owner
 * @property {Sharing | undefined} sharing
 * @property {(request: GameRequest) => void} request
 * @property {() => void} share copies the link that challenges a friend
 * @property {() => void} openMap
 * @property {() => void} skip ends the film
 * @property {boolean} showsStrip whether a clause's strip has taken the picture's place
 * @property {() => void} toggleStrip
 */

/** @param {GameState} state */
export function isRematch({ phase }) {
  return phase === "turning point" || phase === "rematch over";
}

/** @param {GameState} state */
export function isReplay(state) {
  return isRematch(state) || state.phase === "watching";
}

/** @param {GameLevel} level */
export function rematchName({ rule }) {
  return rule ? "with the rule" : "with Raft";
}

/** @param {string} section of the paper on Raft, unless it names the dissertation */
function sourceOf(section) {
  return section.startsWith("dissertation") ? section : `Raft paper, ${section}`;
}

/** @param {GameLevel} level */
function rematchWords({ rule }) {
  return rule
    ? "This time, no rule is missing. The replay stops where that makes a difference."
    : "This time, the servers follow Raft, a set of rules for agreeing.";
}

/**
 * Return the strip's words: the title with the missing rule, and the goal.
 * @param {Panel} panel
 */
export function instructionOf({ state, isNarrow }) {
  const { number, title, flaw } = state.level;
  const tag = [number !== null && `Level ${number}`, title, !isNarrow && ruleWords(state)].filter(Boolean).join(" · ");
  const goal = markup`<span class="rl-game-goal">${goalWords(state)}</span>`;
  return { tag, words: state.safety ? markup`<b>${flaw}</b> ${goal}` : markup`<b>${goal}</b>` };
}

/**
 * Describe the latest moves, the score and the level's flaw.
 * @param {Panel} panel
 * @param {Element} score the drawer that `scorePart` and `detailsPart` describe
 */
export function headPart(panel, score) {
  const { state, openMap, tip } = panel;
  const { level, safety, tricks } = state;
  const mapButton = markup`<button class="rl-button" click=${openMap}>${signPart("map")}Levels</button>`;
  const about = isRematch(state) ? rematchWords(level) : level.flaw;
  const tipOnTop = showsTipsOnTop(level) ? tip : "";
  return markup`
    <div class="rl-game-top">
      ${level.number !== null && mapButton}
      <p class="rl-game-rule">${safety ? standingPart(safety) : tricks.length > 0 && tricksPart(panel)}</p>
      ${linePart(panel)}${score}
    </div>
    <p class="rl-game-flaw" hidden=${!showsFlawOnTop(panel) || Boolean(safety)} data-tip=${
    tipOnTop !== ""
  } role="status">
      ${!safety && (tipOnTop || about)}
    </p>`;
}

/**
 * Return whether the level's flaw is above the picture. On a phone, it is in the caption and in the score's drawer.
 * @param {Panel} panel
 */
export function showsFlawOnTop({ isNarrow, state }) {
  return !isNarrow || state.safety !== undefined || (showsTipsOnTop(state.level) && state.phase !== "won");
}

/** @param {GameState} state */
function ruleWords(state) {
  const { rule } = state.level;
  if (!rule) return "";
  return `${isRematch(state) ? "Rule is on" : "Missing rule"}: “${rule.name}”`;
}

/** @param {GameState} state */
export function scorePart({ line, level: { par } }) {
  return markup`
    <b>${counted(line.length, "move")}</b>
    <span title=${par !== null && "Par is the fewest moves that win."}>${par !== null && `par ${par}`}</span>`;
}

/**
 * Describe what opens below the score: all moves, and a text to copy. For our levels, that text opens them in a lab.
 * @param {Panel} panel
 */
export function detailsPart(panel) {
  const { state, isNarrow } = panel;
  const { number, flaw, rule } = state.level;
  const line = state.line.map(({ text }) => text).join(", ");
  const code = `from raft_lab.game import LEVELS, Play\nPlay(LEVELS[${number}], "${line}").cluster.lab()`;
  const [title, text] = number === null
    ? ["Your moves as text", line]
    : ["Open in the lab: run this in a cell to see each single message.", code];
  const hasText = line !== "" && (number === null || hasCells());
  return markup`
    <div class="rl-game-details">
      <p hidden=${!isNarrow}>${flaw}</p>
      <p class="rl-quiet" hidden=${!rule}>${rule && `${ruleWords(state)} (${sourceOf(rule.section)})`}</p>
      <p class="rl-quiet" hidden=${!state.safety}>${state.safety?.story}</p>
      <ol class="rl-game-moves" hidden=${!line}>${moveParts(panel, () => true)}</ol>
      <p class="rl-quiet" hidden=${line !== ""}>Your moves appear here.</p>
      <div class="rl-game-code" hidden=${!hasText}>
        <p class="rl-quiet">${title}</p>
        <code>${text}</code>${copyButton("Copy", text, "code")}<span role="status" class="rl-quiet" />
      </div>
    </div>`;
}

/**
 * Return whether a tip without room in the picture goes above it. On a phone, a newcomer would not see it below.
 * @param {GameLevel} level
 */
export function showsTipsOnTop({ number }) {
  return number === 0;
}

/** @param {GameState} state */
function goalWords(state) {
  const { phase, level, is_demonstration, safety } = state;
  if (safety) return `${level.goal} If it can be done, ${safety.enough} moves are enough.`;
  if (isRematch(state)) return `${is_demonstration ? "The same" : "Your"} moves again, ${rematchName(level)}`;
  return phase === "watching" && !is_demonstration ? ownerWords(state) : `Goal: ${level.goal}`;
}

/**
 * Say whose moves are shown.
 * @param {GameState} state
 */
function ownerWords({ phase, is_demonstration }) {
  if (is_demonstration) return "The moves of a solution";
  return phase === "watching" ? "Your friend’s moves" : "Your moves";
}

/** @param {Panel} panel */
function tricksPart({ state: { tricks }, isNarrow }) {
  const boxes = tricks.map(({ level, is_stopped }) => {
    return markup`<span class="rl-game-trick" data-stopped=${is_stopped}>${is_stopped && "✓ "}level ${level}</span>`;
  });
  const title = isNarrow ? "Stopped:" : "Tricks that Raft has stopped:";
  return markup`${title} <span class="rl-game-tricks">${boxes}</span>`;
}

/**
 * Describe what has happened in the winning move. In levels for visitors, the picture says enough, so it is only spoken.
 * @param {Panel} panel
 */
export function winningMovePart({ state: { winning_move, level }, isSettled }) {
  const isShown = winning_move !== "" && !level.is_for_visitors;
  const look = isShown ? "rl-game-winning-move" : "rl-sr";
  return markup`<p class=${look} role="status" aria-busy=${String(!isSettled)}>${winning_move}</p>`;
}

/**
 * Describe the end of the level that cannot be won: the rules whose absence won the earlier levels.
 * @param {Panel} panel
 */
export function endingPart({ state: { phase, levels, tricks }, isSettled }) {
  if (phase !== "ending" || !isSettled) return null;
  const remedies = levels.filter(({ is_for_visitors, remedy }) => is_for_visitors && remedy);
  const items = remedies.map(({ number, remedy }) => {
    const isOnChecklist = tricks.some(({ level }) => level === number); // no level of Raft does without majorities
    return markup`<li><span>${isOnChecklist ? `Level ${number}` : "Always"}</span>${remedy}</li>`;
  });
  return markup`
    <div class="rl-game-ending">
      <p><b>The rules that stop the earlier tricks</b></p>
      <ul>${items}</ul>
    </div>`;
}

/**
 * Describe the moves beside the score: the present or latest one, and as many others as fit. Screen readers get all.
 * @param {Panel} panel
 */
function linePart(panel) {
  const { state: { line, safety, tricks }, width, isNarrow } = panel;
  const widths = line.map(({ words }) => textWidth(words) + WIDTHS.restOfMove);
  const room = isNarrow ? 0 : width - (safety || tricks.length ? WIDTHS.restWithBoxes : WIDTHS.restOfRow);
  /** @type {(first: number, last: number) => boolean} */
  const fit = (first, last) => widths.slice(first, last + 1).reduce((sum, one) => sum + one, 0) <= room;
  const present = presentMove(panel) ?? line.length - 1;
  const first = line.findIndex((_, number) => fit(number, present));
  const isShown = (/** @type {number} */ number) => first >= 0 && number >= first && fit(first, number);
  const label = ownerWords(panel.state);
  return markup`<ol class="rl-game-line rl-game-moves" aria-label=${label}>${moveParts(panel, isShown)}</ol>`;
}

/**
 * Return the number of the move that a replay has reached, from 0.
 * @param {Panel} panel
 */
function presentMove({ state, scene, isSettled }) {
  return isReplay(state) && (!isSettled || state.phase === "turning point") ? scene?.move : undefined;
}

/**
 * Describe the player's moves. In a rematch, the present one is marked, and impossible ones are struck out.
 * @param {Panel} panel
 * @param {(number: number) => boolean} isShown
 */
function moveParts(panel, isShown) {
  const present = presentMove(panel) ?? Infinity;
  return panel.state.line.map(({ words, refusal }, number) => {
    const isStruck = refusal !== "" && number <= present;
    return markup`
      <li class=${!isShown(number) && "rl-sr"} aria-current=${number === present && "step"}
        data-ahead=${number > present} title=${isStruck && refusal}>
        ${isStruck ? markup`<s>${words}</s><span class="rl-sr"> not possible</span>` : words}
      </li>`;
  });
}
