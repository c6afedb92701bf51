/** Challenges between friends: a won level has a link, and that link leads to the level with a score to beat. */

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
 * Return the score to beat, or "" if there is no challenge.
 * @param {GameState} state
 */
export function challengeWords({ moves_to_beat, level }) {
  if (moves_to_beat === null) return "";
  const question = moves_to_beat === level.par ? "Can you match that?" : "Can you beat that?";
  return `Your friend won this level in ${counted(moves_to_beat, "move")}. ${question}`;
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
 * Say what became of a click on "Challenge a friend". If the link could not be copied, it can be selected.
 * @param {Sharing} sharing
 * @returns {import("../frame/caption.js").Remark[]}
 */
export function sharingRemarks({ isCopied, address }) {
  if (isCopied) return [{ kind: "result", text: "✓ The link is copied. Send it to a friend." }];
  return [{ kind: "result", text: "Copy this link for your friend:" }, { kind: "address", text: address }];
}
