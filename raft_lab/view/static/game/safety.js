/** What "Safe or not?" adds to the game: the reader's standing, the verdict's buttons, and the strip of a clause. */

import { markup } from "../common/dom.js";
import { buttonPart } from "../frame/buttons.js";
import { panelsPart } from "./strip_panels.js";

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
 * @param {Panel} panel
 * @param {Safety} safety
 * @param {import("./buttons.js").MoveMaker} move
 * @param {import("../frame/ways.js").Ways} ways what the band has until the question is decided
 * @returns {import("./buttons.js").Buttons}
 */
export function safetyButtons({ state, showsStrip, toggleStrip }, safety, move, ways) {
  const next = move("Next", { do: "next" }, { isQuiet: !safety.result });
  if (!safety.result) {
    const help = safety.has_hint ? move("Show all", { do: "show the way" }) : move("Hint", { do: "hint" });
    const handles = [buttonPart(help.label, help.press), ways.handles];
    return { ...ways, handles, main: safety.has_missed ? next : move("It is safe", { do: "safe" }, { isQuiet: true }) };
  }
  const toStrip = state.phase === "judged" ? "See its cost" : "See another run";
  return {
    main: next,
    handles: safety.strip && buttonPart(showsStrip ? "Back" : toStrip, toggleStrip),
    more: [state.phase === "watching" && !showsStrip && move("Replay", { do: "show the way" })],
  };
}

/** @param {SafetyStrip} strip */
export function stripPart(strip) {
  return markup`
    <div class="rl-game-strip">${
    panelsPart(strip.panels, strip.drawings, strip)
  }<p class="strip-key">${strip.key}</p></div>`;
}
