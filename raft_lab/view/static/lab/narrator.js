/** The buttons and keys with which a reader follows a run in key steps. `run/telling.js` knows where that run is. */

import { markup } from "../common/dom.js";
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

  /** Does the main button lead on through a run? A tour has buttons of its own. */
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
   * What the main button does, if that is to tell a run.
   * @returns {Guide["action"]}
   */
  get action() {
    if (this.leadsOn) return { label: this.#isAtExit ? "Back to the lab" : "Next", run: () => this.goOn() };
    return this.invitesToPast ? { label: this.past.label, run: () => this.past.tell() } : undefined;
  }

  /** Is the reader where a question or a tour begins? */
  get isAtOpening() {
    const { ask, tour } = this.lab.model.get("options") ?? {};
    return this.lab.session.cursor === (ask ?? tour)?.at && !this.#telling.isFollowed;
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
    const { parts, tour, bench } = this.lab;
    if (bench?.onKey(key)) return true;
    if (key === "Escape" && this.leave) {
      this.leave();
      return true;
    }
    const isInStory = tour.plan && !tour.hasBeenLeft;
    if (parts.showsSingleSteps || !(this.#telling.isFollowed || isInStory)) return false;
    if (key === "ArrowLeft") return this.goBack() || tour.goBack();
    return (key === "ArrowRight" || key === " ") && (this.goOn() || tour.goOn());
  }

  /** Put the focus on the button that leads on. */
  focus() {
    const { root } = this.lab;
    /** @type {HTMLElement | null} */
    const button = root.querySelector(".rl-strip-button");
    (button ?? root).focus({ preventScroll: true });
  }

  /** On a phone, make room in the band for the run's longest caption. */
  update() {
    const { band, room } = this.lab.widgetFrame;
    const { isFollowed, run } = this.#telling;
    const captions = isFollowed && room.width ? [...run.stops, { ...this.caption, isLoud: false }] : [];
    const heights = captions.map((texts) => leastCaptionHeight(texts, room.width - BESIDE_CAPTION));
    band.style.setProperty("--rl-key-caption-height", `${Math.max(0, ...heights)}px`);
  }

  /** Describe the band's quiet button. It leaves a prologue, skips the key steps, or tells the past. */
  sideButtonPart() {
    const { label = "", run = null } = this.#sideAction() ?? {};
    return markup`<button class="rl-way rl-past" hidden=${!label} click=${run}>${label}</button>`;
  }

  /** @returns {Guide["action"]} */
  #sideAction() {
    const { past, leave, lab: { parts } } = this;
    const telling = this.#telling;
    if (leave) return { label: "Close", run: leave };
    if (parts.showsSingleSteps && telling.isUnderWay) {
      return { label: "Skip to the end", run: () => this.#atOnce(() => telling.skipToEnd()) };
    }
    return past.label && !this.action ? { label: past.label, run: () => past.tell() } : undefined;
  }

  /** @param {() => void} move */
  #atOnce(move) {
    move();
    this.revealCaption();
  }
}
