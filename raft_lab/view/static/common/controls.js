/** Small pieces of markup that several widgets use. */

import { markup } from "./dom.js";
import { hueOf } from "./theme.js";

/**
 * A text between asterisks. It neither begins nor ends with a space, so that "2 * 3 * 4" stays as it is.
 * An asterisk after a word or a closing bracket multiplies, as in (n+1)*(f+1)*(k+1).
 */
const EMPHASIS = /(?<![\w)\]*])\*([^\s*](?:[^*]*[^\s*])?)\*(?!\w)/;
const TERM = /\b([Tt]erm \d+)\b/;

/**
 * Describe a button, and what it opens above the page. The browser closes that at Escape, or at a click beside it.
 * @param {string} kind the button's class
 * @param {string} label
 * @param {Value} content
 * @param {string} [title] the button's tooltip
 */
export function popoverPart(kind, label, content, title) {
  /** @param {{currentTarget: HTMLButtonElement}} event */
  const aim = ({ currentTarget: button }) => { // an id would have to differ between the widgets of a notebook
    button.popoverTargetElement = button.nextElementSibling;
  };
  /** @param {KeyboardEvent} event */
  const keepKeys = (event) => event.stopPropagation(); // arrows scroll it, and Escape does not leave the widget
  return markup`
    <button class=${kind} title=${title} aria-haspopup="dialog" click=${aim}>${label}</button>
    <span class="rl-popover" popover="auto" role="dialog" aria-label=${label} tabindex="0" autofocus=""
      keydown=${keepKeys}>${content}</span>`;
}

/**
 * Describe a drop-down menu.
 * @param {string} label what screen readers call it
 * @param {Iterable<[value: string, name: string]>} options
 * @param {string | number} selected
 * @param {(value: string) => void} onChoose
 */
export function selectPart(label, options, selected, onChoose) {
  const items = [...options].map(([value, name]) => markup`<option value=${value}>${name}</option>`);
  return markup`
    <select class="rl-speed" aria-label=${label} value=${selected} change=${(event) => onChoose(event.target.value)}>
      ${items}
    </select>`;
}

/**
 * Describe a text in which *asterisks* mark emphasis, as in Markdown. The text is never parsed as HTML.
 * @param {string} text
 */
export function emphasised(text) {
  return text.split(EMPHASIS).map((piece, position) => {
    const wasBetweenAsterisks = position % 2 === 1;
    return wasBetweenAsterisks ? markup`<em>${piece}</em>` : piece;
  });
}

/**
 * Describe a text in which each "term 3" is a chip in that term's colour.
 * @param {string} text
 */
export function withTermChips(text) {
  return text.split(TERM).map((piece, position) => {
    const isTerm = position % 2 === 1;
    if (!isTerm) return piece;
    const [, term] = piece.split(" ");
    return markup`<span class="rl-term" data-hue=${hueOf(Number(term))}>${piece}</span>`;
  });
}
