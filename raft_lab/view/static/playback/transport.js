/** The ways to move through a run: the main button for the strip, and the buttons and the timeline in the band. */

import { fill, followWidth, make, markup, setVisible } from "../common/dom.js";
import { startAgain } from "../frame/strip.js";
import { waysPart } from "../frame/ways.js";
import { NO_STEP } from "../run/tape.js";
import { Scrubber } from "./scrubber.js";
import { Toolbar } from "./toolbar.js";

/** @typedef {import("../frame/strip.js").Move} Move */
/** @typedef {import("../lab/next_step.js").NextStep} NextStep */

/** From right to left. */
const KEYS = /** @type {const} */ (["play", "step"]);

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
  isAtDisaster = false;
  /**
   * Which of Play and Step the band shows, from right to left. While the reader is at the band, none leaves its place.
   * @type {Set<"play" | "step">}
   */
  #keys = new Set();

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
    this.toolbar = new Toolbar(session, parts, this.shortcuts, () => !narrator.lab.hasTask);
    this.close = followWidth(this.element, (width) => {
      this.scrubber.width = width;
      if (session.isReady) this.scrubber.update();
    });
  }

  /**
   * Show the band's buttons. Play and Step join them as soon as the strip lacks them, unless a story needs neither.
   * @param {NextStep} next
   * @param {Move | undefined} main the strip's main button
   */
  update({ isGuided, hasEnded }, main) {
    const { session, parts, narrator } = this;
    const isOpen = parts.showsSingleSteps;
    const hasSingleSteps = isOpen || !(isGuided || (hasEnded && !parts.offersMore));
    const moves = { play: this.#play, step: this.#step };
    if (!hasSingleSteps || !this.element.matches(":hover, :focus-within")) this.#keys.clear();
    for (const name of KEYS) {
      if (hasSingleSteps && moves[name].label !== main?.label) this.#keys.add(name);
    }
    const keyParts = [...new Set([...this.#keys, ...KEYS])].reverse().map((name) => {
      const { label, press, isOff, hint } = moves[name];
      return markup`
        <button key=${name} class="rl-button rl-key" title=${hint} hidden=${!this.#keys.has(name)}
          aria-disabled=${isOff} click=${press}>${label}</button>`;
    });
    const goBack = () => narrator.onKey("ArrowLeft") || this.shortcuts.ArrowLeft();
    const hasEarlierStep = session.step.parent !== NO_STEP && !(isGuided && narrator.isAtOpening);
    const canGoBack = hasEarlierStep || Boolean(narrator.lab.bench?.canGoBack);
    setVisible(this.scrubber.element, isOpen || parts.has("timeline"));
    if (!this.scrubber.element.hidden) this.scrubber.update();
    this.toolbar.update();
    const hadFocus = this.element.matches(":focus-within");
    fill(this.element)`
      ${this.scrubber.element}
      <div class="rl-keys" role="group" aria-label="Timeline">
        ${narrator.sideButtonPart()}
        <span class="rl-single-steps">${keyParts}</span>
        <span class="rl-speed-place">${this.toolbar.speedPart()}</span>
        ${waysPart(canGoBack && goBack, () => parts.toggleMore(), isOpen)}
      </div>`;
    if (hadFocus && this.element.querySelector(":focus[hidden]")) narrator.focus();
  }

  /**
   * Return what comes next. The button waits while the reader has to act, and is white if the lab asks for nothing.
   * @param {NextStep} next
   * @returns {Move}
   */
  mainMove({ asksFor, awaits, isGuided, hasEnded }) {
    if (awaits) return { label: "Your move", press: () => {}, isOff: true };
    const { parts, narrator, session: { guide, live, step, telling } } = this;
    const action = narrator.action ?? (guide.action?.isReady || isGuided ? guide.action : undefined);
    if (action) return { label: action.label, press: action.run, isOff: action.isReady === false };
    // One press too many on "Next" must not lead past the end of the run.
    const isAtLastKeyStep = telling.stop !== undefined && (hasEnded || telling.run.kind === "story");
    const hasRunEnded = this.isAtDisaster || this.#isAtFinalStep || isAtLastKeyStep;
    if (hasRunEnded && !live && step.parent !== NO_STEP) {
      return startAgain(() => narrator.tellAgain() || this.#watchAgain());
    }
    if (asksFor === "Back") return { label: "Try again", press: () => this.session.goHome() };
    if (asksFor === "Play" || parts.leadsWith("play")) return this.#play;
    const skips = asksFor === "Next event" || (asksFor !== "Step" && parts.leadsWith("next-event"));
    const move = skips ? { label: "Next event", press: this.shortcuts.n } : this.#step;
    return { ...move, isQuiet: asksFor !== undefined && asksFor !== move.label };
  }

  /** @returns {Move} */
  get #play() {
    const { live, playing, step } = this.session;
    const label = (live ? !live.paused : playing) ? "Pause" : "Play";
    const isOff = step.parent === NO_STEP && this.#isAtFinalStep;
    return { label, press: this.shortcuts[" "], isOff, hint: `${label} (Space)` };
  }

  /** @returns {Move} */
  get #step() {
    const hint = "Let the next event happen (.)";
    return { label: "Step", press: this.shortcuts["."], isOff: this.#isAtFinalStep, hint };
  }

  /** Is this the last step that there can be? Without a kernel, the run cannot continue, and Play starts it again. */
  get #isAtFinalStep() {
    return this.session.isReadOnly && this.session.atTip;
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
}
