/** The words and buttons around the picture: the task above it, and the caption and the moves below it. */

import { markup } from "../common/dom.js";
import { iconPart } from "../common/icons.js";
import { counted } from "../common/words.js";
import { challengeAddress, comparisonWords, sharingPart } from "./challenge.js";
import { isSecondClick } from "./dragging.js";
import { signPart } from "./signs.js";

/** @type {Record<string, string>} */
const SIGNS = { "Undo": "undo", "Challenge a friend": "link" };

/**
 * What the panels show, and what their buttons do.
 * @typedef {object} Panel
 * @property {GameState} state
 * @property {Scene | undefined} scene the one on the stage
 * @property {boolean} isSettled whether the film has ended
 * @property {string} remark
 * @property {string} tip one for which the picture has no room, or ""
 * @property {string} note a sentence from the widget's owner
 * @property {Sharing | undefined} sharing
 * @property {(request: GameRequest) => void} request
 * @property {() => void} share copies the link that challenges a friend
 * @property {() => void} openMap
 * @property {() => void} skip ends the film
 */

/** @param {GameState} state */
export function isRematch({ phase }) {
  return phase === "turning point" || phase === "rematch over";
}

/** @param {GameState} state */
function isReplay(state) {
  return isRematch(state) || state.phase === "watching";
}

/** @param {GameLevel} level */
function rematchName({ rule }) {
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
 * Describe the title, the score, the goal and the missing rule.
 * @param {Panel} panel
 */
export function taskPart({ state, openMap, tip }) {
  const { level, line } = state;
  const { number, title, par, rule } = level;
  const mapButton = markup`<button class="rl-button" click=${openMap}>${signPart("map")}Levels</button>`;
  const ruleWords = rule && markup`
    ${isRematch(state) ? "Rule is on" : "Missing rule"}: ${rule.name} <span>(${sourceOf(rule.section)})</span>`;
  const about = isRematch(state) ? rematchWords(level) : level.flaw;
  const tipOnTop = showsTipsOnTop(level) ? tip : "";
  return markup`
    <div class="rl-game-top">
      ${number !== null && mapButton}
      <p class="rl-game-title">${number !== null && markup`<span>Level ${number}</span>`} ${title}</p>
      <p class="rl-game-score">
        <b>${counted(line.length, "move")}</b>
        ${par !== null && markup`<span title="Par is the fewest moves that win.">par ${par}</span>`}
      </p>
    </div>
    <div class="rl-game-task">
      <p class="rl-game-goal">${goalWords(state)}</p>
      <p class="rl-game-flaw" data-tip=${tipOnTop !== ""} role="status">${tipOnTop || about}</p>
      <p class="rl-game-rule">${state.tricks.length ? tricksPart(state) : ruleWords}</p>
    </div>`;
}

/**
 * Return whether a tip without room in the picture goes above it. On a phone, a newcomer would not see it below.
 * @param {GameLevel} level
 */
function showsTipsOnTop({ number }) {
  return number === 0;
}

/** @param {GameState} state */
function goalWords(state) {
  if (state.phase === "watching") return "Your friend’s moves";
  return isRematch(state) ? `Your moves again, ${rematchName(state.level)}` : `Goal: ${state.level.goal}`;
}

/** @param {GameState} state */
function tricksPart({ tricks }) {
  const boxes = tricks.map(({ level, is_stopped }) => {
    return markup`<span class="rl-game-trick" data-stopped=${is_stopped}>${is_stopped && "✓ "}level ${level}</span>`;
  });
  return markup`Tricks that Raft has stopped: <span class="rl-game-tricks">${boxes}</span>`;
}

/**
 * Describe what has happened.
 * @param {Panel} panel
 */
export function captionPart({ state, scene, isSettled, remark, tip, note, sharing }) {
  if (!isSettled) return markup`<p class="rl-headline">${scene?.words}</p>`;
  const { phase, headline, text, obstacle, advice } = state;
  const isPlaying = phase === "playing";
  const deadEnd = isPlaying && obstacle && `Dead end: ${obstacle} Undo, or start again.`;
  const hint = isPlaying && state.hint && (advice || !deadEnd) && `Hint: ${state.hint}`;
  const result = phase === "won" ? `${resultWords(state)} ${comparisonWords(state)}` : resultWords(state);
  const story = markup`<p class="rl-headline">${headline}</p><p>${text}</p>`;
  return markup`
    <div>${remark ? markup`<p class="rl-headline rl-game-remark">${remark}</p>` : story}</div>
    <p class="rl-game-result">${!sharing && result}</p>
    ${sharingPart(sharing)}
    <p class="rl-game-remark">${!advice && deadEnd}</p>
    <p class="rl-game-note">${note}</p>
    <p class="rl-game-hint">${!state.stopped && (hint || !showsTipsOnTop(state.level) && tip)}</p>`;
}

/**
 * Describe what has happened in the winning move. In levels for visitors, the picture says enough, so it is only spoken.
 * @param {Panel} panel
 */
export function winningMovePart({ state: { winning_move, level }, isSettled }) {
  const words = isSettled ? winning_move : "";
  const isShown = words !== "" && !level.is_for_visitors;
  return markup`<p class=${isShown ? "rl-game-winning-move" : "rl-game-unseen"} role="status">${words}</p>`;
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

/** @param {GameState} state */
function resultWords({ phase, is_harmless, stopped, line, level: { par, number } }) {
  if (phase === "playing" && stopped) return `✓ ${stopped}`;
  if (phase === "rematch over" && is_harmless) {
    return number === 0
      ? "✓ Nobody is cheated. But two Raft servers cannot sell without their cable. Next, you get three."
      : "✓ The same moves, and no customer is cheated.";
  }
  if (phase !== "won") return "";
  const moves = counted(line.length, "move");
  if (par === null) return `You won in ${moves}.`;
  if (line.length < par) return `★ You won in ${moves}. That is better than par.`;
  return line.length === par
    ? `★ You won in ${moves}. No win is shorter.`
    : `You needed ${moves}. It can be done in ${par}.`;
}

/**
 * Describe the buttons beside the caption.
 * @param {Panel} panel
 */
export function buttonsPart(panel) {
  const { state, isSettled, request, openMap, skip, share } = panel;
  const { level, levels, line, phase, obstacle, advice, tricks } = state;
  /** @type {(words: string, act: GameRequest | (() => void), look?: {isMain?: boolean, isOff?: boolean}) => Content[]} */
  const button = (words, act, { isMain = false, isOff = false } = {}) => {
    const click = (/** @type {MouseEvent} */ event) => {
      if (isSecondClick(event) && words !== "Undo") return; // by now, another button may be under the pointer
      return typeof act === "function" ? act() : request(act);
    };
    return markup`
      <button key=${words} class=${["rl-button", isMain && "rl-primary"]} aria-disabled=${isOff} click=${click}>
        ${words in SIGNS && signPart(SIGNS[words])}${words}
      </button>`;
  };
  const isOurs = level.number !== null;
  const next = levels[levels.findIndex(({ number }) => number === level.number) + 1];
  const onwards = (/** @type {boolean} */ isMain) => {
    return next
      ? button("Next level", { do: "open", level: next.number }, { isMain })
      : button("All levels", openMap, { isMain });
  };
  const again = button("Start again", { do: "start again" }, { isOff: line.length === 0 && phase !== "ending" });
  const challenge = challengeAddress(state) !== "" && button("Challenge a friend", share);
  if (isReplay(state) && !isSettled) return [button("Skip", skip)];
  if (phase === "watching") {
    return [
      button("Back to your game", { do: "stop watching" }, { isMain: true }),
      button("Watch again", { do: "watch challenger" }),
    ];
  }
  if (phase === "turning point") return [button("Go on", { do: "finish rematch" }, { isMain: true }), onwards(false)];
  if (phase === "rematch over") return [onwards(true), challenge, button("Watch again", { do: "rematch" }), again];
  if (phase === "ending") {
    return [button("All levels", openMap, { isMain: true }), line.length > 0 && button("Undo", { do: "undo" }), again];
  }
  if (phase === "won" && isSettled && isOurs) {
    return [button(`Now ${rematchName(level)}`, { do: "rematch" }, { isMain: true }), challenge, onwards(false), again];
  }
  const hasTriedAll = tricks.every(({ is_stopped }) => is_stopped);
  const mustUndo = isSettled && Boolean(obstacle || advice?.undo);
  return [
    button("Undo", { do: "undo" }, { isMain: mustUndo, isOff: line.length === 0 }),
    again,
    isOurs && button("Hint", { do: "hint" }),
    tricks.length > 0 && button(hasTriedAll ? "Finish" : "Give up", { do: "give up" }, { isMain: hasTriedAll }),
  ];
}

/**
 * Describe the places at which the last move can pause.
 * @param {Panel} panel
 */
export function pausesPart({ state, request }) {
  const { level, phase, pauses: { left, stops, chosen }, advice, moves, line } = state;
  if (!level.pauses || phase !== "playing") return null;
  if (level.is_for_visitors && stops.length === 0) return null; // a tip explains pauses when one is possible
  const isAdvised = advice !== null && advice.pause !== null && line.at(-1)?.text === advice.move;
  const options = stops.map(({ hops, name }) => markup`<option value=${hops}>after hop ${hops}: ${name}</option>`);
  const choose = (/** @type {string} */ value) => request({ do: "pause", hops: value === "" ? null : Number(value) });
  const menu = markup`
    <label>${iconPart("pause")}Pause
      <select class="rl-speed" value=${chosen ?? ""} data-pointed=${isAdvised} change=${(event) =>
    choose(event.target.value)}>
        <option value="">no pause in this move</option>${options}
      </select>
    </label>`;
  const isPaused = moves.some(({ kind, refusal }) => kind === "go on" && !refusal);
  const canGoOn = isPaused && (stops.length === 0 || advice?.move === "go on"); // otherwise, "no pause" does it for free
  const goOn = markup`<button class="rl-button" data-move="go on" click=${() =>
    request({ do: "move", move: "go on" })}>Go on</button>`;
  const count = markup`<span>You have ${counted(left, "pause")} left.</span>`;
  return markup`<div class="rl-game-pauses">${stops.length ? menu : count}${canGoOn && goOn}</div>`;
}

/**
 * Describe the player's moves. In a rematch, the present one is marked, and impossible ones are struck out.
 * @param {Panel} panel
 */
export function linePart({ state, scene, isSettled }) {
  const present = isReplay(state) && (!isSettled || state.phase === "turning point") ? scene?.move : undefined;
  const items = state.line.map(({ words, refusal }, number) => {
    const isStruck = refusal !== "" && number <= (present ?? Infinity);
    return markup`
      <li aria-current=${number === present && "step"} data-ahead=${number > (present ?? Infinity)} title=${
      isStruck && refusal
    }>
        ${isStruck ? markup`<s>${words}</s> not possible` : words}
      </li>`;
  });
  const label = state.phase === "watching" ? "Your friend’s moves" : "Your moves";
  return markup`<ol class="rl-game-line" aria-label=${label}>${items}</ol>`;
}
