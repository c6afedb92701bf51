/**
 * The parts on screen: those that the notebook chose or, after "More", all. See `view/lab/parts.py` for their names.
 * In a story or a question, "More" adds only the timeline, Play and single steps.
 */

import { markup } from "../common/dom.js";

const DEFAULT_PARTS = ["logs", "commands", "network"];
const ABOUT_LARGE_LOGS = "Show the logs at full size, in place of the network.";

/**
 * Is a lab a story, or a lesson's question? With a goal beside the question, it is a puzzle. With a form for commands,
 * as `cluster.lab()` has by default, it invites the reader to try more.
 * @param {Model} model
 */
export function isLed(model) {
  const { tour, ask, show = DEFAULT_PARTS } = model.get("options") ?? {};
  if (tour) return true;
  return ask?.kind === "answers" && !model.get("progress")?.task && !show.includes("commands");
}

export class Parts {
  /** Has the reader asked for the controls that a question or a tour hides? */
  showsPlayback = false;
  /** @type {string[]} */
  #chosen;
  #isLed;

  /**
   * @param {unknown} chosen the names that the notebook gave, if it gave any
   * @param {() => void} onChange
   * @param {() => boolean} [isLed] whether the lab is a story or a question now
   */
  constructor(chosen, onChange, isLed = () => false) {
    this.#isLed = isLed;
    this.#chosen = Array.isArray(chosen) ? chosen : DEFAULT_PARTS;
    this.showsAll = this.#chosen.includes("everything");
    this.hasLargeLogs = this.#chosen.includes("large-logs");
    /** Only widgets that embed a lab choose this, so parts.py does not know it. */
    this.showsVotes = this.#chosen.includes("votes");
    /** Nor does it know this, which only a lesson's scene chooses; see tabs/log_request.js. */
    this.showsRequest = this.#chosen.includes("request");
    this.onChange = onChange;
  }

  /** Can the reader ask for the parts and the actions that the notebook has not chosen? */
  get offersMore() {
    return this.showsAll || !this.#isLed();
  }

  /**
   * Is at least one of these parts on screen?
   * @param {...string} names
   */
  has(...names) {
    return this.showsAll || this.hasChosen(...names);
  }

  /**
   * Has the notebook chosen one of these parts? Those keep their places when "More" brings the others.
   * @param {...string} names
   */
  hasChosen(...names) {
    return this.isLongPage || names.some((name) => this.#chosen.includes(name));
  }

  /** Has the notebook chosen all parts, and the reader not closed them? */
  get isLongPage() {
    return this.showsAll && this.#chosen.includes("everything");
  }

  /**
   * Has the notebook chosen this button as the main one?
   * @param {"play" | "next-event"} name
   */
  leadsWith(name) {
    return this.#chosen.includes(name);
  }

  /** Has the reader or the notebook asked for the timeline, and for the buttons that go by single steps? */
  get showsSingleSteps() {
    return this.showsAll || this.showsPlayback;
  }

  /** Open or close "More". */
  toggleMore() {
    const opens = !this.showsSingleSteps;
    this.showsAll = opens && this.offersMore;
    this.showsPlayback = opens;
    if (!this.has("logs")) this.hasLargeLogs = this.#chosen.includes("large-logs"); // their button is gone
    this.onChange();
  }

  /** Describe the button that moves the logs from the desk to the picture, and back. */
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
