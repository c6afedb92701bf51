/** An answer to choose from, as a card. Quizzes and labs show the same cards; `quiz.css` has their styles. */

import { CROSS, TICK } from "../art/signs.js";
import { emphasised } from "../common/controls.js";
import { markup } from "../common/dom.js";

/**
 * A card is not chosen, chosen but not marked, marked as wrong, or marked as right.
 * @typedef {"open" | "guess" | "wrong" | "right"} ChoiceLook
 */

/** @type {Record<ChoiceLook, string>} */
const SIGNS = { open: "", guess: "M0 0h0", wrong: CROSS, right: TICK };

/**
 * Describe a card. The caller sets `checked` on its input, because the attribute stops working after a click.
 * @param {object} choice
 * @param {string} choice.group the name that the inputs of one question share
 * @param {string} choice.words
 * @param {ChoiceLook} choice.look
 * @param {"radio" | "checkbox"} [choice.type]
 * @param {boolean} [choice.isLocked] whether it can no longer be chosen; it can still have the focus
 * @param {string} [choice.tag] a few words on its upper edge
 * @param {Value} [choice.details] what to show below its words
 * @param {Value} [choice.button] what to show beside its words
 */
export function choicePart({ group, words, look, type = "radio", isLocked = false, tag, details, button }) {
  return markup`
    <div class="rq-choice" data-look=${look} data-type=${type}>
      <label>
        <input type=${type} name=${group} aria-disabled=${isLocked} />
        ${signPart(look)}
        <span>${emphasised(words)}</span>
        ${tag && markup`<span class="rq-choice-tag">${tag}</span>`}
      </label>
      ${button}
      ${details && markup`<div class="rq-feedback">${details}</div>`}
    </div>`;
}

/**
 * Describe the round sign of a card or of an item in a checklist.
 * @param {ChoiceLook} look
 * @param {string} [label] what screen readers say; without it, they skip the sign
 */
export function signPart(look, label) {
  return markup`
    <svg class="rq-sign" data-look=${look} viewBox="-8 -8 16 16" role=${label && "img"} aria-label=${label}
      aria-hidden=${!label}><path d=${SIGNS[look]} /></svg>`;
}
