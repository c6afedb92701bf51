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

  /**
   * @param {Session} session
   * @param {Parts} parts
   * @param {() => boolean} finishAnimation shows the rest of a step at once; returns false if it was complete
   */
  constructor(session, parts, finishAnimation) {
    this.session = session;
    this.parts = parts;
    this.finishAnimation = finishAnimation;
    this.scrubber = new Scrubber(session);
    /** @type {Toolbar} */
    this.toolbar = new Toolbar(session, parts, this.shortcuts);
    this.close = followWidth(this.element, (width) => {
      this.scrubber.width = width;
      if (session.isReady) this.scrubber.update();
    });
  }

  update() {
    const { live, playing, step } = this.session;
    const atStart = step.parent === NO_STEP;
    const isRunning = live ? !live.paused : playing;
    const action = this.#actionInPlaceOfStep();
    const cannotStep = this.#isAtFinalStep;
    this.scrubber.update();
    this.toolbar.update();
    // The main button stays the same element whatever it does, so that it keeps the focus.
    fill(this.element)`
      ${this.scrubber.element}
      <div class="rl-keys" role="group" aria-label="Timeline">
        ${this.#labelledButton("Back", "ArrowLeft", { hint: "←", disabled: atStart })}
        ${this.#labelledButton(isRunning ? "Pause" : "Play", " ", { hint: "Space", disabled: atStart && cannotStep })}
        <button class="rl-button rl-spare-step" title=${ABOUT_STEP} hidden=${!action} aria-disabled=${cannotStep}
          click=${this.shortcuts["."]}>Step</button>
        <button class="rl-button rl-primary rl-step" title=${!action && ABOUT_STEP} aria-disabled=${
      !action && cannotStep
    }
          click=${action?.run ?? this.shortcuts["."]}>${action?.label ?? "Step"}</button>
        ${this.parts.moreButton()}
      </div>`;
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
    const { guide, live, step } = this.session;
    if (guide.action) return guide.action;
    const hasStoryEnded = this.#isAtDisaster || this.#isAtFinalStep;
    const canWatchAgain = hasStoryEnded && !live && step.parent !== NO_STEP;
    if (canWatchAgain) return { label: "Watch again", run: () => this.#watchAgain() };
    const leadsByEvents = this.parts.has("next-event") && !this.parts.showsAll; // after "More", it is in the toolbar
    return leadsByEvents ? { label: "Next event", run: this.shortcuts.n } : undefined;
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
   * @param {{hint: string, disabled: boolean}} details `hint` is what the tooltip calls the key
   */
  #labelledButton(name, key, { hint, disabled }) {
    return markup`
      <button class="rl-button rl-key" aria-label=${name} title="${name} (${hint})" aria-disabled=${disabled}
        click=${this.shortcuts[key]}>${iconPart(name.toLowerCase())}${name}</button>`;
  }
}
