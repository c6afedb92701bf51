/**
 * Keep captions from flashing by. While a run plays, the band tells the news, and each headline stays until the next one.
 * Other steps get their headline only if they stay on screen long enough to read it.
 *
 * Play tells news at once, and its picture waits for the reader. A live cluster cannot wait, so there the latest news
 * does. News is looked up on the tape, because a lab does not paint every step.
 */

import { readingMs } from "../common/reading.js";
import { withNames } from "../common/short_names.js";
import { isNews, wordsOf } from "../run/key_steps.js";
import { NO_STEP } from "../run/tape.js";

/** @typedef {import("../frame/caption.js").CaptionTexts} CaptionTexts */
/** @typedef {{stepId: number, headline: string, reason?: string}} StepWords */

/** @type {StepWords} */
const SILENCE = { stepId: NO_STEP, headline: "" };
/** @type {StepWords} */
const NO_NEWS = { stepId: NO_STEP, headline: "The cluster runs on." };

export class CaptionPace {
  #shown = SILENCE;
  /** When the reader will have read those words. */
  #readAtMs = 0;
  /**
   * The latest news that has happened while the reader was busy.
   * @type {StepWords | undefined}
   */
  #missedNews;
  /** The headline that the reader was reading when the run stopped by itself, and the step at which it stopped. */
  #interrupted = SILENCE;
  /** The step of the latest painting. */
  #paintedStep = NO_STEP;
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
    this.#paintedStep = stepId;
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
    const { tape, player, playing } = this.session;
    const words = { stepId, headline };
    const isShown = stepId === this.#shown.stepId && headline === this.#shown.headline;
    if (!isShown && (isLoud || isNews(tape.step(stepId)))) this.#missedNews = words;
    else this.#missedNews = this.#unpaintedNewsBefore(stepId) ?? this.#missedNews;
    if (playing && this.#missedNews) {
      this.#show(this.#missedNews);
    } else if (!isShown && this.#unreadMs <= 0) {
      const hasTimeToRead = playing && player.stayMs() >= readingMs(headline);
      if (this.#missedNews) this.#show(this.#missedNews);
      else if (hasTimeToRead) this.#show(words);
      else if (this.#showsNews) this.#show({ ...this.#shown, reason: undefined }); // a reason is soon out of date
      else this.#show(NO_NEWS);
    }
    if (this.#unreadMs <= 0) return;
    this.#timer = setTimeout(this.onRead, Math.ceil(this.#unreadMs));
    player.awaitReader(this.#unreadMs);
  }

  /**
   * Return the latest news among the steps that were skipped on the way to this one.
   * @param {number} stepId
   * @returns {StepWords | undefined}
   */
  #unpaintedNewsBefore(stepId) {
    const { tape } = this.session;
    if (this.#paintedStep === NO_STEP) return undefined;
    for (let id = tape.step(stepId).parent; id > this.#paintedStep && tape.has(id); id = tape.step(id).parent) {
      const step = tape.step(id);
      if (isNews(step)) return { stepId: id, headline: withNames(tape.frame(id).servers, wordsOf(step).headline) };
    }
    return undefined;
  }

  get #showsNews() {
    const { tape } = this.session;
    return tape.has(this.#shown.stepId) && isNews(tape.step(this.#shown.stepId));
  }

  /**
   * @param {number} stepId
   * @param {CaptionTexts} texts
   */
  #rest(stepId, { headline, reason }) {
    const isCutShort = this.#wasRunning && this.#unreadMs > 0 && this.#shown !== NO_NEWS &&
      this.#shown.headline !== headline;
    if (isCutShort) this.#interrupted = { stepId, headline: this.#shown.headline };
    this.#show({ stepId, headline, reason });
  }

  /** @param {StepWords} words */
  #show(words) {
    const isNew = words.headline !== this.#shown.headline || words.reason !== this.#shown.reason;
    if (isNew) this.#readAtMs = performance.now() + readingMs(`${words.headline} ${words.reason ?? ""}`);
    this.#shown = words;
    this.#missedNews = undefined;
  }
}
