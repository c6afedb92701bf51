/** Describe the sentences of an answer, with their code and the numbers of the marked lines. */

import { markup } from "../common/dom.js";

/** In the sentence of a cause, these stand for its marks. */
const BADGES = ["①", "②", "③"];

/**
 * Scroll to a new answer if it is out of view. On a phone, the value that was pressed can be far below it.
 * @param {HTMLElement} strip
 */
export function revealAnswer(strip) {
  requestAnimationFrame(() => strip.scrollIntoView({ block: "nearest" }));
}

/** @param {string} words with code between backticks */
export function withCode(words) {
  return words.split("`").map((piece, place) => (place % 2 ? markup`<code>${piece}</code>` : withBadges(piece)));
}

/** @param {string} words */
function withBadges(words) {
  return words.split(new RegExp(`(${BADGES.join("|")})`)).map((piece) => {
    const number = BADGES.indexOf(piece) + 1;
    if (!number) return piece;
    return markup`<button class="rl-wb-badge" aria-label=${`mark ${number}`} title="Show this line"
      click=${showLine}>${number}</button>`;
  });
}

/**
 * Give the focus to the line with the number that was pressed, which may be out of view.
 * @param {MouseEvent} event
 */
function showLine({ currentTarget }) {
  const pressed = /** @type {HTMLElement} */ (currentTarget);
  const badges = pressed.closest(".raft-lab")?.querySelectorAll(".rl-wb-code .rl-wb-badge") ?? [];
  const row = [...badges].find((badge) => badge.textContent === pressed.textContent)?.closest(".rl-wb-row");
  if (row instanceof HTMLElement) row.focus();
}
