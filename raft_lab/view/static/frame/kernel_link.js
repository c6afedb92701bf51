/**
 * A widget's connection to the kernel.
 *
 * We number our messages, and each message of the kernel says which of them it had read; see `request_numbers.py`. So
 * we know whether an answer is missing, and can tell the user when the kernel is busy or gone.
 *
 * While a cell runs, our messages wait. Do not ask JupyterLab to send them over a subshell: each one would then run
 * IPython's `post_execute` hooks in the middle of that cell, and matplotlib's hook closes the cell's figures.
 *
 *     const link = new KernelLink({ onMessage: show, onChange: () => frame.showNotice(link.notice) });
 *     link.attach(model, () => isDisconnected(root));
 *     link.request({ do: "run" });
 *     link.detach(model);
 */

import { listenTo } from "../common/model.js";
import { whileWaiting, withoutPython } from "../common/notices.js";
import { clamp } from "../common/numbers.js";

/** Our messages are numbered from 1. This stands for a message that was not sent. */
export const NO_MESSAGE = 0;

const ANSWER_WITHIN_MS = 4000;
const PROBE_AFTER_MS = 2000;

const NO_ANSWER_YET = "The kernel has not answered yet. If a cell is running, the lab goes on when it ends. " +
  "If not, the connection may be lost.";
const RECORDED = "This is a recording. You can play it and look at every step.";
const RESTARTED = "The kernel was restarted or disconnected. Run this cell again.";
const NEVER_RAN = "This was saved earlier. Running this cell starts it from the beginning.";

/**
 * What has changed: `notice`, `isWaiting`, or `state` and `whyGone`.
 * @typedef {"notice" | "requests" | "state"} LinkNews
 */

/**
 * @typedef {object} LinkOptions
 * @property {(content: any, isAnswer: boolean) => void} [onMessage] gets each message of the kernel once. `isAnswer`
 *   says that it answers our latest request
 * @property {(news: LinkNews) => void} [onChange]
 * @property {() => void} [catchUp] asks the kernel for what we may have missed. It is called when a view opens, when
 *   the connection returns, and when an answer is overdue
 * @property {() => Record<string, unknown>} [greeting] returns a message that changes nothing, for `probe`
 * @property {() => boolean} [expectsNews] whether the user waits for the kernel even without a request
 * @property {string} [stillPossible] a sentence for the notices, which says what works without a kernel
 * @property {boolean} [isRecording] whether the widget has no kernel by design
 */

export class KernelLink {
  /**
   * "unknown" until the kernel first answers, and "silent" while an answer is overdue or the kernel is gone.
   * @type {"unknown" | "alive" | "silent"}
   */
  state = "unknown";
  /** Why there will be no more answers, or "" while a kernel may be connected. */
  whyGone = "";
  /**
   * What the widget tells the user about the kernel.
   * @type {Notice}
   */
  notice = { kind: "", text: "" };
  /** The number of our latest request to change something. */
  lastRequest = 0;

  /** The number of our latest message. */
  #lastSent = 0;
  /** The number of our latest message that needs an answer. */
  #lastQuestion = 0;
  /** The number of the latest message that the kernel has read. */
  #lastHeard = 0;
  #lastContactMs = performance.now();
  #answerTimer = 0;
  /** How long to wait for an answer before we ask again. */
  #patienceMs = ANSWER_WITHIN_MS;
  /**
   * The open views, by their models.
   * @type {Map<Model, {hasNoKernel: () => boolean, stopListening: () => void}>}
   */
  #views = new Map();
  /**
   * The messages that we have read. Every view passes on the same ones.
   * @type {WeakSet<object>}
   */
  #received = new WeakSet();
  #options;

  /** @param {LinkOptions} [options] */
  constructor(options = {}) {
    this.#options = options;
    this.isRecording = options.isRecording ?? false;
  }

  /** The model of the newest view, or undefined if all views are closed. */
  get model() {
    return [...this.#views.keys()].at(-1);
  }

  /** Is the answer to a request still missing? */
  get isWaiting() {
    return this.lastRequest > this.#lastHeard;
  }

  /**
   * Connect a view. This can already call `onChange` and `catchUp`.
   * @param {Model} model
   * @param {() => boolean} isViewDisconnected whether the notebook has marked the view as having no kernel
   * @param {ModelListeners} [listeners] for other events of the model, until `detach`
   */
  attach(model, isViewDisconnected, listeners = {}) {
    const hasNoKernel = () => this.isRecording || model.comm_live === false || isViewDisconnected();
    const connect = () => {
      if (hasNoKernel()) this.giveUp();
      else if (this.#options.catchUp) this.#options.catchUp(); // a kernel that was gone is alive again if it answers
      else if (this.whyGone) this.#markAlive();
    };
    const onConnectionChange = () => {
      if (this.whyGone || hasNoKernel()) connect();
      else setTimeout(() => this.probe(), PROBE_AFTER_MS);
    };
    const stopListening = listenTo(model, {
      ...listeners,
      "msg:custom": (content) => this.receive(content),
      comm_live_update: onConnectionChange,
    });
    this.#views.set(model, { hasNoKernel, stopListening });
    connect();
  }

  /**
   * Disconnect a view that is closed.
   * @param {Model} model
   */
  detach(model) {
    this.#views.get(model)?.stopListening();
    this.#views.delete(model);
    if (this.#views.size === 0) this.#stopWaiting();
  }

  /**
   * Send a message that needs no answer.
   * @param {Record<string, unknown>} content
   * @returns {number} the number of the message
   */
  send(content) {
    this.#lastSent += 1;
    try {
      this.model?.send({ ...content, n: this.#lastSent });
    } catch {
      this.giveUp(); // the connection is closed
    }
    return this.#lastSent;
  }

  /**
   * Send a message and expect an answer soon.
   * @param {Record<string, unknown>} content
   * @returns {number} the number of the message
   */
  ask(content) {
    const number = this.send(content);
    if (this.whyGone || this.#lastHeard >= number) return number;
    this.#lastQuestion = number;
    clearTimeout(this.#answerTimer);
    if (this.model?.is_patient) return number;
    this.#answerTimer = setTimeout(() => this.#onAnswerOverdue(), this.#patienceMs);
    return number;
  }

  /**
   * Ask for something that the user waits for. This ends the notice about an earlier request.
   * @param {Record<string, unknown>} content
   * @returns {number} the number of the message, or NO_MESSAGE if there is no kernel
   */
  request(content) {
    if ([...this.#views.values()].every((view) => view.hasNoKernel())) this.giveUp();
    if (this.whyGone) return NO_MESSAGE;
    if (this.state === "silent") this.#showNoAnswerYet();
    else if (this.notice.kind) this.clearNotice();
    this.lastRequest = this.ask(content);
    this.#options.onChange?.("requests");
    return this.whyGone ? NO_MESSAGE : this.lastRequest;
  }

  /**
   * Read a message from the kernel. Call this yourself only for an answer that arrives as a value of the model.
   * @param {any} content
   */
  receive(content) {
    if (typeof content !== "object" || content === null || this.#received.has(content)) return;
    this.#received.add(content);
    const wasWaiting = this.isWaiting;
    // The number can also be that of another window's message.
    this.#lastHeard = clamp(content.heard ?? NO_MESSAGE, this.#lastHeard, this.#lastSent);
    if (this.#lastHeard >= this.#lastQuestion) clearTimeout(this.#answerTimer);
    if (!this.isRecording) this.#markAlive();
    this.#options.onMessage?.(content, wasWaiting && !this.isWaiting);
    this.#options.onChange?.("requests");
  }

  /** Find out whether the kernel is still there, unless we have been in contact recently. */
  probe() {
    const { greeting } = this.#options;
    const hadRecentContact = performance.now() - this.#lastContactMs < PROBE_AFTER_MS;
    if (!greeting || this.whyGone || this.isWaiting || hadRecentContact) return;
    this.#lastContactMs = performance.now();
    this.send(greeting());
  }

  /** Treat the kernel as gone until it sends a message again. */
  giveUp() {
    if (this.whyGone) return;
    const cause = this.state === "unknown" ? NEVER_RAN : RESTARTED;
    this.whyGone = this.isRecording ? RECORDED : withoutPython(this.#withWhatIsPossible(cause));
    this.state = "silent";
    this.#stopWaiting();
    this.showNotice("gone", this.whyGone);
    this.#options.onChange?.("state");
  }

  /**
   * Show a notice. While the kernel is gone, the notice that says so stays instead.
   * @param {Notice["kind"]} kind
   * @param {string} text
   */
  showNotice(kind, text) {
    const kindOfGone = this.isRecording ? "silent" : "gone"; // running its cell would only record it again
    this.notice = this.whyGone ? { kind: kindOfGone, text: this.whyGone } : { kind, text };
    this.#options.onChange?.("notice");
  }

  clearNotice() {
    this.showNotice("", "");
  }

  #showNoAnswerYet() {
    this.showNotice("silent", whileWaiting(this.#withWhatIsPossible(NO_ANSWER_YET)));
  }

  /** @param {string} trouble */
  #withWhatIsPossible(trouble) {
    const { stillPossible } = this.#options;
    return stillPossible ? `${trouble} ${stillPossible}` : trouble;
  }

  /** Expect no more answers to the messages so far. */
  #stopWaiting() {
    this.#lastHeard = this.#lastSent;
    clearTimeout(this.#answerTimer);
  }

  #markAlive() {
    this.#lastContactMs = performance.now();
    this.state = "alive";
    this.#patienceMs = ANSWER_WITHIN_MS;
    if (this.whyGone) {
      this.whyGone = "";
      this.clearNotice();
      this.#options.onChange?.("state");
    } else if (this.notice.kind === "silent") {
      this.clearNotice();
    }
  }

  /**
   * Treat the kernel as busy or gone. Its answer may be lost, so ask what has happened meanwhile. A late answer is
   * still accepted.
   */
  #onAnswerOverdue() {
    this.#patienceMs *= 2;
    if (this.state !== "silent") {
      this.state = "silent";
      if (this.isWaiting || this.#options.expectsNews?.()) this.#showNoAnswerYet();
      this.#options.onChange?.("state");
    }
    this.#options.catchUp?.();
  }
}
