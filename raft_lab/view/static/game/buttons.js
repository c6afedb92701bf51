/** The game's buttons. While a level is played, they stay the same, so that none of them moves. */

import { isSecondClick } from "../common/clicks.js";
import { markup } from "../common/dom.js";
import { buttonPart } from "../frame/buttons.js";
import { challengeAddress } from "./challenge.js";
import { isReplay, rematchName } from "./panels.js";
import { safetyButtons } from "./safety.js";

/** @typedef {import("./panels.js").Panel} Panel */
/** @typedef {import("../frame/strip.js").Move} Move */
/** @typedef {(label: string, act: GameRequest | (() => void), look?: Partial<Move>) => Move} MoveMaker */
/** @typedef {import("../frame/ways.js").Ways & {main?: Move | false}} Buttons */

/**
 * Return the main button for the strip, and the others for the band.
 * @param {Panel} panel
 * @returns {Buttons}
 */
export function buttonsOf(panel) {
  const { state, isSettled, request, openMap, skip, share } = panel;
  const { level, levels, line, phase, obstacle, advice, tricks, safety } = state;
  /** @type {MoveMaker} */
  const move = (label, act, look) => {
    const press = (/** @type {MouseEvent} */ event) => {
      if (isSecondClick(event)) return; // by now, another button may be under the pointer
      return typeof act === "function" ? act() : request(act);
    };
    return { label, press, ...look };
  };
  /** @param {Move | false} one */
  const handle = (one) => one && buttonPart(one.label, one.press);
  const isOurs = level.number !== null;
  const next = levels[levels.findIndex(({ number }) => number === level.number) + 1];
  const onwards = next ? move("Next level", { do: "open", level: next.number }) : move("All levels", openMap);
  const back = line.length > 0 && (() => request({ do: "undo" }));
  const again = move("Start again", { do: "start again" }, { isOff: line.length === 0 && phase !== "ending" });
  const challenge = challengeAddress(state) !== "" && !state.is_demonstration && move("Challenge a friend", share);
  const friend = state.moves_to_beat !== null && move("Watch friend", { do: "watch challenger" });
  if (isReplay(state) && !isSettled) return { main: move("Skip", skip, { isQuiet: true }) };
  const pauses = level.pauses > 0 && pausesPart(panel);
  if (safety) return safetyButtons(panel, safety, move, { back, handles: pauses, more: [again] });
  if (phase === "watching") {
    const replay = !state.is_demonstration && move("Replay", { do: "watch challenger" });
    return { main: move("Back to your game", { do: "stop watching" }), more: [replay] };
  }
  if (phase === "turning point") return { main: move("Go on", { do: "finish rematch" }), handles: handle(onwards) };
  if (phase === "rematch over") {
    return { main: onwards, handles: handle(challenge), more: [move("Replay", { do: "rematch" }), again] };
  }
  if (phase === "ending") return { main: move("All levels", openMap), back, more: [again] };
  if (phase === "won" && isSettled && isOurs) {
    const main = move(`Now ${rematchName(level)}`, { do: "rematch" });
    return { main, handles: [challenge, onwards].map(handle), more: [again, friend] };
  }
  const hasTriedAll = tricks.length > 0 && tricks.every(({ is_stopped }) => is_stopped);
  const mustGoBack = isSettled && Boolean(obstacle || advice?.undo);
  const giveUp = tricks.length > 0 && move(hasTriedAll ? "Finish" : "Give up", { do: "give up" });
  return {
    main: hasTriedAll ? giveUp : mustGoBack && move("Take it back", { do: "undo" }),
    handles: [handle(isOurs && move("Hint", { do: "hint" })), pauses],
    back,
    more: [again, friend, !hasTriedAll && giveUp],
  };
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
    <label class="rl-button rl-game-pauses" data-pointed=${isAdvised}>
      Pause <small>${chosen === null ? `${left} left` : `hop ${chosen}`}</small>
      <select value=${chosen ?? ""} disabled=${!canPause} change=${(event) => choose(event.target.value)}>
        <option value="">no pause in this move</option>${options}
      </select>
    </label>
    <button class="rl-button" data-move="go on" aria-disabled=${!canGoOn} click=${goOn}>Go on</button>`;
}
