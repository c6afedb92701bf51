/** The controls for time in the picture of an election, and their keys. */

import { markup } from "../common/dom.js";
import { iconPart } from "../common/icons.js";
import { secondsText } from "../common/words.js";
import { buttonPart } from "../frame/buttons.js";
import { WINDOWS_US } from "./election_session.js";

const USUAL_PAUSE_SECONDS = 20;
const PLAY_HINT = "Run in real time (Space)";
/** The lines of Python that only move in time. Undo skips them. */
const MOVES_IN_TIME = /^electors\.(run|goto)\(/;

export class TimeBar {
  /** Are the rarely used controls shown? */
  showsMore = false;
  hasFollowedRequest = false;
  /** What the user has typed as the length of a pause. */
  #pauseText = String(USUAL_PAUSE_SECONDS);
  /** The ways to let time run, with a button and a key for each. */
  #runButtons = [
    { label: "Run 1 s", key: ".", run: () => this.session.runFor(1) },
    { label: "Run 10 s", key: "t", run: () => this.session.runFor(10) },
    { label: "Next leader", key: "l", run: () => this.session.runToNextLeader() },
    { label: "Next request", key: "r", run: () => this.#followRequest() },
  ];

  /**
   * @param {ElectionSession} session
   * @param {() => void} repaint
   */
  constructor(session, repaint) {
    this.session = session;
    this.repaint = repaint;
  }

  #followRequest() {
    this.hasFollowedRequest = true;
    this.session.followNextRequest();
  }

  get pauseSeconds() {
    return Number(this.#pauseText) || USUAL_PAUSE_SECONDS;
  }

  /**
   * @param {string} key
   * @returns {boolean} whether the picture uses this key
   */
  runShortcut(key) {
    const { session } = this;
    const { history, shownUs } = session;
    const runButton = this.#runButtons.find((button) => button.key === key);
    if (runButton) runButton.run();
    else if (key === " ") session.playOrPause();
    else if (key === "u" && this.#undoableAction()) session.stopAndSend({ do: "undo" });
    else if (key === "ArrowLeft") session.lookAt(history.previousMarkUs(shownUs));
    else if (key === "ArrowRight") session.lookAt(history.nextMarkUs(shownUs));
    else if (key === "Home") session.lookAt(0);
    else if (key === "End") session.lookAt(history.nowUs);
    else return false;
    return true;
  }

  /**
   * Describe the controls in the band.
   * @param {import("./focus.js").Parts} parts
   * @param {string} [askedFor] the label of the button that a hands-on picture asks for
   */
  describe(parts, askedFor) {
    const { session } = this;
    const { history, shownUs } = session;
    const { nowUs } = history;
    const toggleMore = () => {
      this.showsMore = !this.showsMore;
      this.repaint();
    };
    return markup`
      <div class="re-controls" role="group" aria-label="Time">
        <div class="re-acts">
          <span class="re-when">
            <strong>${secondsText(shownUs)}</strong>${shownUs < nowUs && ` of ${secondsText(nowUs)}`}
          </span>
          <span hidden=${session.followsNow}>${buttonPart("Now", () => session.lookAt(nowUs))}</span>
          ${this.#undoButton(parts)}
          <button class="rl-button re-open" aria-expanded="${this.showsMore}" hidden=${!parts.offersMore}
            click=${toggleMore}>More</button>
        </div>
        ${this.#runButtonsPart(parts, askedFor)}
      </div>`;
  }

  /** Describe the settings that come with "More". */
  describeSettings() {
    return markup`<div class="re-rare re-more">${this.#pauseField()}${this.#windowChooser()}</div>`;
  }

  /** Describe a button for each run. They are hidden while there is no other run to go to. */
  describeBranches() {
    const { session } = this;
    const { runs, run: currentTip } = session.history.picture;
    const buttons = runs.map(({ tip, title }, index) =>
      markup`
        <button class="rl-button" title=${title} aria-pressed="${tip === currentTip}"
          click=${() => session.stopAndSend({ do: "visit", step: tip })}>Branch ${index + 1}</button>`
    );
    const hasChoice = !session.hasNoKernel && runs.some(({ tip }) => tip !== currentTip);
    return markup`
      <span class="re-acts re-runs" role="group" aria-label="Branches" hidden=${!hasChoice}>${buttons}</span>`;
  }

  /**
   * @param {import("./focus.js").Parts} parts
   * @param {string} [askedFor]
   */
  #runButtonsPart(parts, askedFor) {
    const { session } = this;
    const { isRunning, hasNoKernel } = session;
    const hasPlay = parts.shows("Play") || isRunning || hasNoKernel;
    const shown = this.#runButtons.filter(({ label }) => parts.shows(label));
    const buttons = shown.map(({ label, key, run }) => {
      const isPrimary = !hasPlay && (parts.isHandsOn ? label === askedFor : shown.length === 1);
      return buttonPart(label, run, { isOff: hasNoKernel, isPrimary, hint: `${label} (${key})` });
    });
    const playLabel = markup`
      <span class="re-play">${iconPart(isRunning ? "pause" : "play")}${isRunning ? "Pause" : "Play"}</span>`;
    const play = buttonPart(playLabel, () => session.playOrPause(), { isPrimary: true, hint: PLAY_HINT });
    return markup`<div class="re-run-buttons">${hasPlay && play}${buttons}</div>`;
  }

  /**
   * Return the user's latest action as a line of Python, or undefined. The start of a pod is part of how the run began,
   * so it cannot be undone.
   */
  #undoableAction() {
    const lines = this.session.history.picture.script.split("\n");
    const action = lines.findLast((line) => line.startsWith("electors.") && !MOVES_IN_TIME.test(line));
    return action?.startsWith("electors.start(") ? undefined : action;
  }

  /** @param {import("./focus.js").Parts} parts */
  #undoButton({ isBrief }) {
    const { session } = this;
    const action = this.#undoableAction();
    const isHidden = Boolean(session.history.picture.live) || (isBrief && !action);
    const look = { isOff: !action || session.hasNoKernel, hint: action && `Take back ${action} (u)` };
    const button = buttonPart("Undo", () => session.stopAndSend({ do: "undo" }), look);
    return markup`<span class="re-undo" hidden=${isHidden}>${button}</span>`;
  }

  #pauseField() {
    /** @param {any} event */
    const onInput = (event) => {
      this.#pauseText = event.target.value;
      this.repaint();
    };
    return markup`
      <label>
        a pause lasts <input type="number" min="1" max="600" class="rl-input"
          aria-label="How long a pause lasts, in seconds" value=${this.#pauseText} input=${onInput} /> s
      </label>`;
  }

  #windowChooser() {
    const { session } = this;
    const buttons = Object.entries(WINDOWS_US).map(([label, windowUs]) => {
      const choose = () => {
        session.windowUs = windowUs;
        this.repaint();
      };
      const isChosen = windowUs === session.windowUs;
      return markup`<button class="rl-button" aria-pressed="${isChosen}" click=${choose}>${label}</button>`;
    });
    return markup`
      <span>the timeline shows:</span>
      <div class="re-acts" role="group" aria-label="How much time the timeline shows">${buttons}</div>`;
  }
}
