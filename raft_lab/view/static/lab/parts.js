/**
 * The parts on screen: those that the notebook chose or, after "More", all. See `view/lab/parts.py` for their names.
 */

import { markup } from "../common/dom.js";

const DEFAULT_PARTS = ["logs", "commands", "network"];
const ABOUT_MORE = "Show the full explanation, logs, faults, rules, branches and everything else.";
const ABOUT_LARGE_LOGS = "Show the logs at full size, in place of the network.";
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
    this.hasLargeLogs = this.#chosen.includes("large-logs");
    /** Only widgets that embed a lab choose this, so parts.py does not know it. */
    this.showsVotes = this.#chosen.includes("votes");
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
    const toggle = () => {
      this.showsAll = !this.showsAll;
      if (!this.has("logs")) this.hasLargeLogs = this.#chosen.includes("large-logs"); // their button is gone
      this.onChange();
    };
    return markup`
      <button class="rl-button rl-more-parts" aria-expanded="${this.showsAll}"
        title=${this.showsAll ? ABOUT_LESS : ABOUT_MORE} click=${toggle}>${this.showsAll ? "Less" : "More"}</button>`;
  }

  /** Describe the button that moves the logs from the desk to the stage, and back. */
  largeLogsButton() {
    const toggle = () => {
      this.hasLargeLogs = !this.hasLargeLogs;
      this.onChange();
    };
    return markup`
      <button class="rl-button rl-enlarge" aria-pressed="${this.hasLargeLogs}" title=${ABOUT_LARGE_LOGS}
        click=${toggle}>Large logs</button>`;
  }
}
