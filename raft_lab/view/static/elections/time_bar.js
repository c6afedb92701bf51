/** The controls for time in the picture of an election, and their keys. */

import { markup } from "../common/dom.js";
import { secondsText } from "../common/words.js";
import { buttonPart } from "../frame/buttons.js";
import { startAgain } from "../frame/strip.js";
import { waysPart } from "../frame/ways.js";
import { WINDOWS_US } from "./election_session.js";
import { nextTaskAt } from "./focus.js";

const USUAL_PAUSE_SECONDS = 20;
const PLAY_HINT = "Run in real time (Space)";
/** The lines of Python that only move in time. Back skips them. */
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
   * Return the instruction and the main button.
   * @param {import("./focus.js").Parts} parts
   * @param {() => void} onStartAgain
   * @returns {import("../frame/strip.js").Strip}
   */
  strip({ isHandsOn, isBrief }, onStartAgain) {
    const { session } = this;
    const { history, shownUs, isRunning, hasNoKernel } = session;
    const tag = history.picture.title || "Try it";
    if (!isHandsOn || hasNoKernel || isRunning) {
      const words = isBrief || hasNoKernel
        ? "*Let time run,* and watch which pod works."
        : "*Crash, pause or cut off a pod,* and let time run.";
      return {
        tag,
        words,
        main: { label: isRunning ? "Pause" : "Play", press: () => session.playOrPause(), hint: PLAY_HINT },
      };
    }
    const task = nextTaskAt(history, shownUs, this.hasFollowedRequest);
    if (!task) {
      return { tag, words: "*Crash or pause any pod,* and watch the printer.", main: startAgain(onStartAgain) };
    }
    const { words, label, podToCrash: pod } = task;
    const run = this.#runButtons.find((button) => button.label === label)?.run;
    return { tag, words, main: { label, press: run ?? (() => session.act({ do: "crash", pod })) } };
  }

  /**
   * Describe the time and the buttons in the band. A lesson's picture has only those that its task needs.
   * @param {import("./focus.js").Parts} parts
   * @param {Value} mainLabel
   */
  describe(parts, mainLabel) {
    const { session } = this;
    const { history, shownUs, hasNoKernel } = session;
    const { nowUs } = history;
    const toggleMore = () => {
      this.showsMore = !this.showsMore;
      this.repaint();
    };
    const undo = Boolean(this.#undoableAction()) && !hasNoKernel && (() => session.stopAndSend({ do: "undo" }));
    return markup`
      <div class="re-controls" role="group" aria-label="Time">
        ${parts.isBrief && this.runButtonsPart(parts, mainLabel)}
        <div class="re-acts">
          <span class="re-when">
            <strong>${secondsText(shownUs)}</strong>${shownUs < nowUs && ` of ${secondsText(nowUs)}`}
          </span>
          <span hidden=${session.followsNow}>${buttonPart("Now", () => session.lookAt(nowUs))}</span>
          ${waysPart(history.picture.live ? undefined : undo, parts.offersMore && toggleMore, this.showsMore)}
        </div>
      </div>`;
  }

  /**
   * Describe the ways to let time run, other than the main button.
   * @param {import("./focus.js").Parts} parts
   * @param {Value} [mainLabel]
   */
  runButtonsPart(parts, mainLabel) {
    const buttons = this.#runButtons
      .filter(({ label }) => parts.shows(label) && label !== mainLabel)
      .map(({ label, key, run }) =>
        buttonPart(label, run, { isOff: this.session.hasNoKernel, hint: `${label} (${key})` })
      );
    return markup`<div class="re-run-buttons">${buttons}</div>`;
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
   * Return the user's latest action as a line of Python, or undefined. The start of a pod is part of how the run began,
   * so it cannot be undone.
   */
  #undoableAction() {
    const lines = this.session.history.picture.script.split("\n");
    const action = lines.findLast((line) => line.startsWith("electors.") && !MOVES_IN_TIME.test(line));
    return action?.startsWith("electors.start(") ? undefined : action;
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
