/** Keep captions from flashing by. While a run plays, the band shows only the headlines that there is time to read. */

import { readingMs } from "../common/reading.js";
import { isEvent } from "../run/key_steps.js";
import { NO_STEP } from "../run/tape.js";

/** @typedef {import("../frame/caption.js").CaptionTexts} CaptionTexts */
/** @typedef {{stepId: number, headline: string, reason?: string}} StepWords */

/** @type {StepWords} */
const SILENCE = { stepId: NO_STEP, headline: "" };
/** If a recorded event is this few steps ahead, the band keeps itself free for it. */
const STEPS_BEFORE_EVENT = 3;

export class CaptionPace {
  #shown = SILENCE;
  /** When the reader will have read those words. */
  #readAtMs = 0;
  /**
   * The latest event that has happened while the reader was busy.
   * @type {StepWords | undefined}
   */
  #missedEvent;
  /** The headline that the reader was reading when the run stopped by itself, and the step at which it stopped. */
  #interrupted = SILENCE;
  #wasRunning = false;
  #timer = 0;

  /**
   * @param {Session} session
   * @param {() => void} onRead is called when the band is free for the next headline
   */
  constructor(session, onRead) {
    this.session = session;
    this.onRead = onRead;
  }

  close() {
    clearTimeout(this.#timer);
  }

  /** The reader has pressed something, and so is done with the words on screen. */
  dismiss() {
    this.#readAtMs = 0;
  }

  /**
   * Return as much of a step's caption as can be read.
   * @param {number} stepId
   * @param {CaptionTexts} texts
   * @returns {CaptionTexts}
   */
  readablePart(stepId, texts) {
    const { player, playing, live, atTip, kernel, isKernelSilent } = this.session;
    const awaitsLastStep = this.#wasRunning && !kernel.isCurrent && !isKernelSilent; // it was asked for just before a pause
    const isRunning = playing || awaitsLastStep || (live !== null && !live.paused && atTip);
    clearTimeout(this.#timer);
    if (this.#interrupted.stepId !== stepId) this.#interrupted = SILENCE;
    if (player.isBrisk) this.#show(SILENCE);
    else if (isRunning) this.#followRun(stepId, texts);
    else this.#rest(stepId, texts);
    this.#wasRunning = isRunning;
    const { headline, reason } = this.#shown;
    const note = this.#interrupted.headline ? `Before that: ${this.#interrupted.headline}` : texts.note;
    return { ...texts, headline, reason, note, isLoud: texts.isLoud && headline === texts.headline };
  }

  get #unreadMs() {
    return this.#readAtMs - performance.now();
  }

  /**
   * @param {number} stepId
   * @param {CaptionTexts} texts
   */
  #followRun(stepId, { headline, isLoud }) {
    if (stepId === this.#shown.stepId && headline === this.#shown.headline) return;
    const step = this.session.tape.step(stepId);
    if (isLoud || isEvent(step) || step.chosen) this.#missedEvent = { stepId, headline };
    if (this.#unreadMs <= 0) {
      this.#show(this.#missedEvent ?? (this.#wouldHideEvent(stepId, headline) ? SILENCE : { stepId, headline }));
    }
    if (this.#unreadMs > 0) this.#timer = setTimeout(this.onRead, Math.ceil(this.#unreadMs));
  }

  /**
   * Would the reader still be busy with this headline when a recorded event happens?
   * @param {number} stepId
   * @param {string} headline
   */
  #wouldHideEvent(stepId, headline) {
    const { tape, player } = this.session;
    const nextDepth = tape.depth(stepId) + 1;
    const ahead = tape.branch.slice(nextDepth, nextDepth + STEPS_BEFORE_EVENT);
    return ahead.some((id) => isEvent(tape.step(id))) && player.stayMs() < readingMs(headline);
  }

  /**
   * @param {number} stepId
   * @param {CaptionTexts} texts
   */
  #rest(stepId, { headline, reason }) {
    const isCutShort = this.#wasRunning && this.#unreadMs > 0 && this.#shown.headline !== headline;
    if (isCutShort) this.#interrupted = { stepId, headline: this.#shown.headline };
    this.#show({ stepId, headline, reason });
  }

  /** @param {StepWords} words */
  #show(words) {
    const isNew = words.headline !== this.#shown.headline || words.reason !== this.#shown.reason;
    if (isNew) this.#readAtMs = performance.now() + readingMs(`${words.headline} ${words.reason ?? ""}`);
    this.#shown = words;
    this.#missedEvent = undefined;
  }
}
