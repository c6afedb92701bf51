/** Challenges between friends: a won level has a link, and that link leads to the level with a score to beat. */

import { markup } from "../common/dom.js";
import { counted } from "../common/words.js";

/**
 * Return the address that challenges a friend, or "" if there is no win or no site.
 * @param {GameState} state
 */
export function challengeAddress({ link }) {
  const gamePage = document.body.dataset.game;
  return link && gamePage ? new URL(`${gamePage}#${link}`, document.baseURI).href : "";
}

/**
 * Describe the score to beat, with a button that shows the friend's moves.
 * @param {import("./panels.js").Panel} panel
 */
export function challengePart({ state: { moves_to_beat, level, phase }, request }) {
  if (moves_to_beat === null) return null;
  const question = moves_to_beat === level.par ? "Can you match that?" : "Can you beat that?";
  const watch = markup`<button class="rl-button" aria-label="Watch their moves" click=${() =>
    request({ do: "watch challenger" })}>Watch</button>`;
  return markup`
    <p class="rl-game-challenge">
      <span>
        <b>Your friend won this level in ${counted(moves_to_beat, "move")}.</b> ${phase === "playing" && question}
      </span>
      ${phase !== "watching" && watch}
    </p>`;
}

/**
 * Return how a win compares with the friend's, or "" if there is no challenge.
 * @param {GameState} state
 */
export function comparisonWords({ moves_to_beat, line }) {
  if (moves_to_beat === null) return "";
  if (line.length < moves_to_beat) return "You have beaten your friend.";
  return line.length === moves_to_beat ? "You have matched your friend." : "Your friend is still ahead.";
}

/**
 * Describe what became of a click on "Challenge a friend". If the link could not be copied, it can be selected.
 * @param {Sharing | undefined} sharing
 */
export function sharingPart(sharing) {
  if (!sharing) return null;
  if (sharing.isCopied) return markup`<p class="rl-game-result">✓ The link is copied. Send it to a friend.</p>`;
  return markup`<p class="rl-game-shared"><b>Copy this link for your friend:</b> <code>${sharing.address}</code></p>`;
}
