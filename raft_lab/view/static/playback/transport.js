/** The controls in the band: the timeline, and the buttons Back, Play, Step and More. */

import { fill, followWidth, make, markup } from "../common/dom.js";
import { iconPart } from "../common/icons.js";
import { NO_STEP } from "../run/tape.js";
import { Scrubber } from "./scrubber.js";
import { Toolbar } from "./toolbar.js";

const ABOUT_STEP = "Let the next event happen (.)";

export class Transport {
  element = make("section", { class: "rl-transport", "aria-label": "Playback" });
  /**
   * What each key does. Most have a button, too.
   * @type {Record<string, () => void>}
   */
  shortcuts = {
    Home: () => this.session.goHome(),
    ArrowLeft: () => this.session.visit(this.session.step.parent),
    " ": () => this.#playOrPause(),
    ArrowRight: () => this.session.forward(),
    End: () => this.session.visit(this.session.tape.tip),
    ".": () => {
      const wasAnimating = this.finishAnimation();
      if (!wasAnimating) this.session.stepOnce();
    },
    n: () => {
      this.finishAnimation();
      this.session.skipToNextMark();
    },
    "[": () => this.toolbar.jumps.jump(-1),
    "]": () => this.toolbar.jumps.jump(1),
  };
  /** Whether the band announces a broken promise. */
  #isAtDisaster = false;
  /** @type {import("../lab/next_step.js").NextStep} */
  #next = { isGuided: false };

  /**
   * @param {Session} session
   * @param {Parts} parts
   * @param {() => boolean} finishAnimation shows the rest of a step at once; returns false if it was complete
   * @param {import("../lab/narrator.js").Narrator} narrator
   */
  constructor(session, parts, finishAnimation, narrator) {
    this.narrator = narrator;
    this.session = session;
    this.parts = parts;
    this.finishAnimation = finishAnimation;
    this.scrubber = new Scrubber(session);
    /** @type {Toolbar} */
    this.toolbar = new Toolbar(session, parts, this.shortcuts);
    // A reader who has used these controls keeps them, even if Back leads into a question or a tour again.
    const keepControls = (/** @type {Event} */ { target }) => {
      const tellsRun = target instanceof Element && target.closest(".rl-telling, [data-tells]") !== null;
      parts.showsPlayback ||= !this.#next.isGuided && !tellsRun;
    };
    this.element.addEventListener("click", keepControls, true);
    for (const type of ["pointerdown", "keydown"]) this.scrubber.element.addEventListener(type, keepControls, true);
    this.close = followWidth(this.element, (width) => {
      this.scrubber.width = width;
      if (session.isReady) this.scrubber.update();
    });
  }

  /** @param {import("../lab/next_step.js").NextStep} next */
  update(next = this.#next) {
    const { live, playing, step, guide } = this.session;
    const { asksFor, isGuided } = this.#next = next;
    const atStart = step.parent === NO_STEP;
    const isRunning = live ? !live.paused : playing;
    const action = this.#actionInPlaceOfStep();
    const cannotStep = this.#isAtFinalStep;
    const mainLabel = action?.label ?? "Step";
    const darkLabel = asksFor ?? (!action && this.parts.leadsWith("play") ? "Play" : mainLabel);
    const mainClasses = ["rl-button rl-step", darkLabel === mainLabel && "rl-primary"];
    const playLook = { hint: "Space", disabled: atStart && cannotStep, isDark: darkLabel === "Play" };
    this.scrubber.update();
    this.toolbar.update();
    const hadFocus = this.element.matches(":focus-within");
    // The main button stays the same element whatever it does, so that it keeps the focus.
    fill(this.element)`
      ${this.scrubber.element}
      ${this.narrator.rowPart()}
      <div class="rl-keys" role="group" aria-label="Timeline">
        ${this.#labelledButton("Back", "ArrowLeft", { hint: "←", disabled: atStart, isDark: darkLabel === "Back" })}
        ${this.#labelledButton(isRunning ? "Pause" : "Play", " ", playLook)}
        <button class="rl-button rl-spare-step" title=${ABOUT_STEP} hidden=${!action} aria-disabled=${cannotStep}
          click=${this.shortcuts["."]}>Step</button>
        <button class=${mainClasses} title=${!action && ABOUT_STEP} data-tells=${Boolean(action)}
          hidden=${isGuided && !guide.action && !this.narrator.leadsOn}
          aria-disabled=${action ? action.isReady === false : cannotStep}
          click=${action?.isReady === false ? null : action?.run ?? this.shortcuts["."]}>${mainLabel}</button>
        ${isGuided ? this.parts.playbackButton() : this.parts.moreButton()}
      </div>`;
    const hasLostFocus = hadFocus && !this.element.matches(":focus-within"); // "Controls" has made room for them
    if (hasLostFocus && !this.parts.showsSingleSteps) this.narrator.focus();
    else if (hasLostFocus) this.#backButton?.focus({ preventScroll: true });
  }

  /** @returns {HTMLElement | null} */
  get #backButton() {
    return this.element.querySelector(".rl-key");
  }

  /** @param {boolean} isAnnounced whether the band announces a broken promise now */
  showDisaster(isAnnounced) {
    if (isAnnounced === this.#isAtDisaster) return;
    this.#isAtDisaster = isAnnounced;
    this.update();
  }

  /** Is this the last step that there can be? Without a kernel, the run cannot continue, and Play starts it again. */
  get #isAtFinalStep() {
    return this.session.isReadOnly && this.session.atTip;
  }

  /**
   * Return what the main button does, unless that is Step.
   * @returns {Guide["action"]}
   */
  #actionInPlaceOfStep() {
    const { guide, live, step, telling } = this.session;
    if (this.narrator.action) return this.narrator.action;
    if (guide.action && (guide.action.isReady || this.#next.isGuided)) return guide.action;
    // One press too many on "Next" must not lead past the end of the run.
    const isAtLastKeyStep = telling.progress !== "" && telling.run.kind !== "move" && this.#next.asksFor === "";
    const isAtLastMoment = telling.run.kind === "story" && telling.stop !== undefined; // others have "Next"
    const hasStoryEnded = this.#isAtDisaster || this.#isAtFinalStep || isAtLastKeyStep || isAtLastMoment;
    const canWatchAgain = hasStoryEnded && !live && step.parent !== NO_STEP;
    if (canWatchAgain) return { label: "Watch again", run: () => this.narrator.tellAgain() || this.#watchAgain() };
    return this.parts.leadsWith("next-event") ? { label: "Next event", run: this.shortcuts.n } : undefined;
  }

  #watchAgain() {
    const { session } = this;
    session.visit(session.tape.branch[0]);
    session.play();
  }

  #playOrPause() {
    const { session } = this;
    if (session.live) session.request({ do: "live", paused: !session.live.paused });
    else if (session.playing) session.pause();
    else if (this.#isAtFinalStep) this.#watchAgain();
    else session.play();
  }

  /**
   * Describe a button that does the same as a key.
   * @param {string} name also that of its icon
   * @param {string} key
   * @param {{hint: string, disabled: boolean, isDark: boolean}} details `hint` is what the tooltip calls the key
   */
  #labelledButton(name, key, { hint, disabled, isDark }) {
    return markup`
      <button class=${["rl-button rl-key", isDark && "rl-primary"]} aria-label=${name} title="${name} (${hint})"
        aria-disabled=${disabled} click=${this.shortcuts[key]}>${iconPart(name.toLowerCase())}${name}</button>`;
  }
}
