/** The game's buttons in the band. While a level is played, they stay the same, so that none of them moves. */

import { markup } from "../common/dom.js";
import { challengeAddress } from "./challenge.js";
import { isSecondClick } from "../common/clicks.js";
import { isReplay, rematchName } from "./panels.js";
import { safetyButtons } from "./safety.js";
import { signPart } from "./signs.js";

/** @typedef {import("./panels.js").Panel} Panel */
/**
 * @typedef {(words: string, act: GameRequest | (() => void), look?: Look) => Content[]} ButtonMaker
 * @typedef {{isMain?: boolean, isOff?: boolean, key?: string}} Look A button keeps the focus as long as its key stays.
 */

/**
 * Describe the buttons beside the caption.
 * @param {Panel} panel
 */
export function buttonsPart(panel) {
  const { state, isSettled, request, openMap, skip, share } = panel;
  const { level, levels, line, phase, obstacle, advice, tricks, safety } = state;
  /** @type {ButtonMaker} */
  const button = (words, act, { isMain = false, isOff = false, key = words } = {}) => {
    const click = (/** @type {MouseEvent} */ event) => {
      if (isSecondClick(event) && words !== "Undo") return; // by now, another button may be under the pointer
      return typeof act === "function" ? act() : request(act);
    };
    return markup`
      <button key=${key} class=${["rl-button", isMain && "rl-primary"]} aria-disabled=${isOff} click=${click}>
        ${words === "Undo" && signPart("undo")}${words}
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
  const challenge = challengeAddress(state) !== "" && !state.is_demonstration && button("Challenge a friend", share);
  const friend = state.moves_to_beat !== null && button("Watch friend", { do: "watch challenger" });
  if (isReplay(state) && !isSettled) return [button("Skip", skip)];
  if (safety?.result) return safetyButtons(panel, safety, button);
  if (phase === "watching") {
    return [
      button("Back to your game", { do: "stop watching" }, { isMain: true }),
      !state.is_demonstration && button("Watch again", { do: "watch challenger" }),
    ];
  }
  if (phase === "turning point") return [button("Go on", { do: "finish rematch" }, { isMain: true }), onwards(false)];
  if (phase === "rematch over") return [onwards(true), challenge, button("Watch again", { do: "rematch" }), again];
  if (phase === "ending") {
    return [button("All levels", openMap, { isMain: true }), line.length > 0 && button("Undo", { do: "undo" }), again];
  }
  if (phase === "won" && isSettled && isOurs) {
    const rematch = button(`Now ${rematchName(level)}`, { do: "rematch" }, { isMain: true });
    return [rematch, challenge, onwards(false), again, friend];
  }
  const hasTriedAll = tricks.every(({ is_stopped }) => is_stopped);
  const mustUndo = isSettled && Boolean(obstacle || advice?.undo);
  return [
    button("Undo", { do: "undo" }, { isMain: mustUndo, isOff: line.length === 0 }),
    again,
    isOurs && button("Hint", { do: "hint" }),
    level.pauses > 0 && pausesPart(panel),
    ...safety ? safetyButtons(panel, safety, button) : [],
    friend,
    tricks.length > 0 && button(hasTriedAll ? "Finish" : "Give up", { do: "give up" }, { isMain: hasTriedAll }),
  ];
}

/**
 * Describe the menu of the places at which the last move can pause, and the button that ends a pause.
 * @param {Panel} panel
 */
function pausesPart({ state, request }) {
  const { phase, pauses: { left, stops, chosen }, advice, moves, line } = state;
  const isAdvised = advice !== null && advice.pause !== null && line.at(-1)?.text === advice.move;
  const canPause = phase === "playing" && stops.length > 0;
  const options = stops.map(({ hops, name }) => markup`<option value=${hops}>after hop ${hops}: ${name}</option>`);
  const choose = (/** @type {string} */ value) => request({ do: "pause", hops: value === "" ? null : Number(value) });
  const isPaused = moves.some(({ kind, refusal }) => kind === "go on" && !refusal);
  const canGoOn = isPaused && (stops.length === 0 || advice?.move === "go on"); // otherwise, "no pause" does it for free
  const goOn = () => request({ do: "move", move: "go on" });
  return markup`
    <label key="pauses" class="rl-button rl-game-pauses" data-pointed=${isAdvised}>
      Pause <small>${chosen === null ? `${left} left` : `hop ${chosen}`}</small>
      <select value=${chosen ?? ""} disabled=${!canPause} change=${(event) => choose(event.target.value)}>
        <option value="">no pause in this move</option>${options}
      </select>
    </label>
    <button key="end pause" class="rl-button" data-move="go on" aria-disabled=${!canGoOn} click=${goOn}>Go on</button>`;
}
