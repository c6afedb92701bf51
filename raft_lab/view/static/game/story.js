/** What the game's caption says: what has happened, and below that any result, warning or hint. */

import { counted } from "../common/words.js";
import { challengeWords, comparisonWords, sharingRemarks } from "./challenge.js";
import { isReplay, showsFlawOnTop, showsTipsOnTop } from "./panels.js";

/** @typedef {import("../frame/caption.js").Remark} Remark */
/** @typedef {import("./panels.js").Panel} Panel */

/**
 * Return the caption while a film plays. A replay waits for its reader. The player's own move does not, so it gets only
 * a headline that will stay.
 * @param {Panel} panel
 * @returns {import("../frame/caption.js").CaptionTexts}
 */
export function captionOfFilm({ state, scene }) {
  const words = scene?.words ?? "";
  return { headline: isReplay(state) || words === state.headline ? words : "", isFleeting: true };
}

/**
 * Return the caption for the time after the film.
 * @param {Panel} panel
 * @returns {import("../frame/caption.js").CaptionTexts}
 */
export function storyOf(panel) {
  const { state, remark, note, sharing, showsStrip } = panel;
  const { phase, headline, text, safety } = state;
  if (showsStrip && safety?.strip) return { headline: safety.strip.headline, reason: safety.strip.reason };
  const result = phase === "won" ? `${resultWords(state)} ${comparisonWords(state)}` : resultWords(state);
  /** @type {Remark[]} */
  const all = sharing ? sharingRemarks(sharing) : [{ kind: "result", text: result }];
  all.push({ kind: "result", text: note });
  if (phase === "playing") all.push(...guidanceOf(panel));
  const remarks = all.filter((one) => one.text);
  if (remark) {
    const [firstSentence, ...others] = remark.split(/(?<=\.) /);
    return { headline: firstSentence, reason: others.join(" "), remarks };
  }
  const showsHarm = state.is_demonstration && state.scene.frame.disaster !== undefined;
  return { headline, reason: text, remarks, isLoud: phase === "won" || phase === "ending" || showsHarm };
}

/**
 * Return what helps with the next move. Some of these texts are empty.
 * @param {Panel} panel
 * @returns {Remark[]}
 */
function guidanceOf(panel) {
  const { state } = panel;
  const { level, line, obstacle, advice, hint, stopped } = state;
  if (obstacle && !advice) return [{ kind: "warning", text: `Dead end: ${obstacle}` }];
  if (stopped) return [];
  if (state.safety?.warning) return [{ kind: "warning", text: state.safety.warning }];
  if (hint) return [{ kind: "hint", text: `Hint: ${hint}` }];
  return [
    { kind: "result", text: challengeWords(state) },
    { kind: "plain", text: line.length === 0 && !showsFlawOnTop(panel) ? level.flaw : "" },
    { kind: "hint", text: showsTipsOnTop(level) ? "" : panel.tip },
  ];
}

/** @param {GameState} state */
function resultWords({ phase, is_harmless, stopped, line, safety, level: { par, number } }) {
  if (safety) return safety.result;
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
