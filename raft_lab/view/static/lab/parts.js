/**
 * The parts on screen: those that the notebook chose or, after "More", all. See `view/lab/parts.py` for their names.
 */

import { markup } from "../common/dom.js";

const DEFAULT_PARTS = ["logs", "commands", "network", "timeline"];
const ABOUT_MORE = "Show logs, faults, members, rules, the timeline and everything else.";
const ABOUT_LESS = "Show only the parts that were there at first.";

export class Parts {
  /** @type {string[]} */
  #chosen;

  /**
   * @param {unknown} chosen the names that the notebook gave, if it gave any
   * @param {() => void} onChange
   */
  constructor(chosen, onChange) {
    this.#chosen = Array.isArray(chosen) ? chosen : DEFAULT_PARTS;
    this.showsAll = this.#chosen.includes("everything");
    this.onChange = onChange;
  }

  /**
   * Is at least one of these parts on screen?
   * @param {...string} names
   */
  has(...names) {
    return this.showsAll || names.some((name) => this.#chosen.includes(name));
  }

  /** Describe the button that shows all parts, or only the chosen ones. */
  moreButton() {
    /** @param {any} event */
    const toggle = (event) => {
      const row = event.currentTarget.parentElement;
      this.showsAll = !this.showsAll;
      this.onChange();
      row.querySelector(".rl-more-parts").focus(); // the button may be another element now
    };
    return markup`
      <button class="rl-button rl-more-parts" aria-expanded="${this.showsAll}"
        title=${this.showsAll ? ABOUT_LESS : ABOUT_MORE} click=${toggle}>${this.showsAll ? "Less" : "More"}</button>`;
  }
}
