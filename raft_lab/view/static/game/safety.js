/** What "Safe or not?" adds to the game: the reader's standing, the verdict's buttons, and the strip of a clause. */

import { markup } from "../common/dom.js";
import { panelsPart } from "../pictures/strip/panels.js";

/** @typedef {import("./panels.js").Panel} Panel */

/**
 * Describe the boxes that the reader must tick.
 * @param {Safety} safety
 */
export function standingPart({ lengths, safe_ones }) {
  /** @type {(words: string, isDone: boolean) => Content[]} */
  const box = (words, isDone) => {
    return markup`<span class="rl-game-trick" data-stopped=${isDone}>${isDone && "✓ "}${words}</span>`;
  };
  return markup`
    <span class="rl-game-standing" title="Solve a question of each length, and two safe ones, without a hint.">
      Your progress:
      ${lengths.map(({ moves, is_done }) => box(moves === lengths[0].moves ? `${moves} moves` : `${moves}`, is_done))}
      ${safe_ones.map((isDone) => box("safe", isDone))}
    </span>`;
}

/**
 * Return the buttons that follow "Undo" and "Start again" or, once the question is decided, take their place.
 * @param {Panel} panel
 * @param {Safety} safety
 * @param {import("./buttons.js").ButtonMaker} button
 */
export function safetyButtons({ state, showsStrip, toggleStrip }, safety, button) {
  const key = `verdict ${safety.number}`; // or a second Enter would call the next question safe
  const next = button("Next", { do: "next" }, { isMain: safety.result !== "", key });
  if (!safety.result) {
    return [
      button(safety.has_hint ? "Show all" : "Hint", { do: safety.has_hint ? "show the way" : "hint" }, { key: "help" }),
      safety.has_missed ? next : button("It is safe", { do: "safe" }, { key }),
    ];
  }
  const toStrip = state.phase === "judged" ? "See its cost" : "See another run";
  return [
    next,
    safety.strip && button(showsStrip ? "Back" : toStrip, toggleStrip, { key: "strip" }),
    state.phase === "watching" && !showsStrip && button("Watch again", { do: "show the way" }),
  ];
}

/** @param {SafetyStrip} strip */
export function stripPart(strip) {
  return markup`
    <div class="rl-game-strip">${
    panelsPart(strip.panels, strip.drawings, strip)
  }<p class="strip-key">${strip.key}</p></div>`;
}
