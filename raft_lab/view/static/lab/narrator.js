/** The buttons and keys with which a reader follows a run in key steps. `run/telling.js` knows where that run is. */

import { markup, setData } from "../common/dom.js";
import { leastCaptionHeight } from "../frame/caption.js";

/** On a phone, the band's margins and the button for full screen take this much of its width. */
const BESIDE_CAPTION = 62;

export class Narrator {
  /**
   * If the lab shows a prologue, this returns to the lab that has opened it.
   * @type {(() => void) | undefined}
   */
  leave;
  /**
   * The caption on screen. With a disaster's words or the clock, it needs more room than its key step alone.
   * @type {import("../frame/caption.js").CaptionTexts}
   */
  caption = { headline: "" };

  /**
   * @param {import("./lab.js").Lab} lab
   * @param {import("./past.js").Past} past
   * @param {() => boolean} revealCaption ends the motion before a caption; returns false if the caption was there
   */
  constructor(lab, past, revealCaption) {
    this.lab = lab;
    this.past = past;
    this.revealCaption = revealCaption;
  }

  /** @returns {import("../run/telling.js").Telling} */
  get #telling() {
    return this.lab.session.telling;
  }

  /** Does the band's main button lead on through a run? A story has that button in its own bar. */
  get leadsOn() {
    const { guide, cursor } = this.lab.session;
    const { run, hasMore, isFollowed } = this.#telling;
    if (this.leave) return true;
    const isBackAtQuestion = run.kind === "answer" && guide.isOpen && cursor === run.from && !isFollowed;
    return hasMore && run.kind !== "move" && !isBackAtQuestion;
  }

  /** Is the button that tells the past the next thing to press? */
  get invitesToPast() {
    const { label, isAside, hasBeenTold } = this.past;
    return label !== "" && !isAside && !hasBeenTold;
  }

  /**
   * What the band's main button does, if that is to tell a run.
   * @returns {Guide["action"]}
   */
  get action() {
    if (this.leadsOn) return { label: this.#isAtExit ? "Back to the lab" : "Next", run: () => this.goOn() };
    return this.invitesToPast ? { label: this.past.label, run: () => this.past.tell() } : undefined;
  }

  get #isAtExit() {
    return this.leave !== undefined && this.#telling.isOnScreen && !this.#telling.hasMore;
  }

  /**
   * Go to the next key step. If something is still moving, only show its end.
   * @returns {boolean} false if no run is being told
   */
  goOn() {
    if (this.past.prologue) return this.past.prologue.narrator.goOn();
    const telling = this.#telling;
    if (!this.leadsOn) return false;
    this.lab.parts.showsPlayback = false; // "Next" also leads back from single steps to key steps
    if (telling.isMoving) this.#atOnce(() => telling.goOn());
    else if (this.revealCaption()) return true;
    else if (this.#isAtExit) this.leave?.();
    else if (telling.run.kind) telling.goOn();
    return true;
  }

  /**
   * Go to the previous key step.
   * @returns {boolean} false if no run is being told, or it is at its beginning
   */
  goBack() {
    const { prologue, closePrologue } = this.past;
    if (!prologue) return this.#telling.run.kind !== "move" && this.#telling.goBack();
    if (!prologue.narrator.goBack()) closePrologue();
    return true;
  }

  /**
   * Tell the run that ends at the step on screen once more.
   * @returns {boolean} false if there is none
   */
  tellAgain() {
    const telling = this.#telling;
    if (!telling.isOnScreen || telling.run.kind === "move") return false;
    if (!this.revealCaption()) telling.begin();
    return true;
  }

  /**
   * Let the arrow keys and Space go by key steps, unless the reader has asked for single steps.
   * @param {string} key
   * @returns {boolean} whether the key was used
   */
  onKey(key) {
    const { parts, tour } = this.lab;
    if (key === "Escape" && this.leave) {
      this.leave();
      return true;
    }
    const isInStory = tour.isOpen && !tour.hasBeenLeft;
    if (parts.showsSingleSteps || !(this.#telling.isFollowed || isInStory)) return false;
    if (key === "ArrowLeft") return this.goBack() || tour.goBack();
    return (key === "ArrowRight" || key === " ") && (this.goOn() || tour.goOn());
  }

  /** Put the focus on the button that leads on. */
  focus() {
    const { root } = this.lab;
    /** @type {HTMLElement | null} */
    const button = root.querySelector(".rl-tour-button, .rl-step:not([hidden])");
    (button ?? root).focus({ preventScroll: true });
  }

  /** Give the band the look of a story's bar. On a phone, it makes room for the run's longest caption. */
  update() {
    const { root, widgetFrame: { band, room } } = this.lab;
    const { isFollowed, run } = this.#telling;
    setData(root, { told: isFollowed && this.leadsOn, "invites-to-past": this.invitesToPast });
    const captions = isFollowed && room.width ? [...run.stops, { ...this.caption, isLoud: false }] : [];
    const heights = captions.map((texts) => leastCaptionHeight(texts, room.width - BESIDE_CAPTION));
    band.style.setProperty("--rl-key-caption-height", `${Math.max(0, ...heights)}px`);
  }

  /** Describe the quiet row that takes the timeline's place, if the step on screen has one. */
  rowPart() {
    const { parts, session } = this.lab;
    if (this.#telling.progress && !parts.showsSingleSteps) return this.#progressPart();
    const needsTimeline = parts.showsSingleSteps && session.cursor > 0;
    if (!this.past.label || this.action || needsTimeline) return undefined;
    const tell = () => {
      this.past.tell();
      this.focus();
    };
    return markup`<div class="rl-telling">${quietButton(this.past.label, tell)}</div>`;
  }

  #progressPart() {
    const { session, tour, parts } = this.lab;
    const telling = this.#telling;
    const isAtBeginning = session.cursor === telling.run.from && !telling.isMoving && !telling.hasEarlierStop;
    const progress = parts.has("clock") ? `key ${telling.progress}` : telling.progress; // a clock counts single steps
    const skip = this.leave ?? (() => this.#atOnce(() => telling.skipToEnd()));
    const lastButton = telling.hasMore || this.leave
      ? quietButton(this.leave ? "Close" : "Skip to the end", skip)
      : quietButton("Every step", () => parts.showPlayback());
    return markup`
      <div class="rl-telling" role="group" aria-label="Key steps">
        <span class="rl-ask-tag">${progress}</span>
        ${quietButton("Previous", () => this.goBack() || tour.goBack(), isAtBeginning)}
        ${lastButton}
      </div>`;
  }

  /** @param {() => void} move */
  #atOnce(move) {
    move();
    this.revealCaption();
  }
}

/**
 * @param {string} label
 * @param {() => unknown} press
 */
function quietButton(label, press, isOff = false) {
  return markup`<button aria-disabled=${isOff} click=${press}>${label}</button>`;
}
