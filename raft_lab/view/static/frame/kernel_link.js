/**
 * The connection to the kernel.
 *
 * We number our messages, and each message of the kernel says which of them it had read. So we know whether an answer
 * is missing, and can tell the user when the kernel is busy or gone.
 */

import { listenTo } from "../common/model.js";
import { whileWaiting, withoutPython } from "../common/notices.js";

const ANSWER_WITHIN_MS = 4000;
export const PROBE_AFTER_MS = 2000;

export const NO_ANSWER_YET = whileWaiting(
  "The kernel has not answered yet. Either your clicks are waiting for a running cell, or the connection to Jupyter is lost. You can still play the recorded steps.",
);
const RECORDED = "This is a recording. You can play it and look at every step.";
const RESTARTED = withoutPython(
  "The kernel was restarted or disconnected. Run this cell again, or play the recorded steps.",
);
const NEVER_RAN = withoutPython(
  "This lab has no kernel yet. To change something, run this cell. You can already play the recorded steps.",
);

export class KernelLink {
  /**
   * "unknown" until the kernel first answers, and "silent" while an answer is overdue or the kernel is gone.
   * @type {"unknown" | "alive" | "silent"}
   */
  state = "unknown";
  /** Why there will be no more answers, or "" while a kernel may be connected. */
  whyGone = "";
  /**
   * What the lab tells the user about the kernel.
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
   * The model of each view, with the function that stops listening to it.
   * @type {Map<Model, () => void>}
   */
  #models = new Map();
  /**
   * The messages that we have read. Every view passes on the same ones.
   * @type {WeakSet<object>}
   */
  #received = new WeakSet();

  /**
   * @param {Pick<Session, "notify" | "catchUp">} session
   * @param {boolean} isRecording whether this run has no kernel by design
   */
  constructor(session, isRecording) {
    this.session = session;
    this.isRecording = isRecording;
  }

  /** The model of the newest view, or undefined if all views are closed. */
  get model() {
    return [...this.#models.keys()].at(-1);
  }

  /** Is the answer to a request still missing? */
  get isWaiting() {
    return this.lastRequest > this.#lastHeard;
  }

  /**
   * @param {Model} model
   * @param {ModelListeners} listeners
   */
  addModel(model, listeners) {
    this.#models.set(model, listenTo(model, listeners));
  }

  /** @param {Model} model */
  removeModel(model) {
    const stopListening = this.#models.get(model);
    stopListening?.();
    this.#models.delete(model);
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
    if (this.whyGone) return number;
    this.#lastQuestion = number;
    clearTimeout(this.#answerTimer);
    if (this.model?.is_patient) return number;
    this.#answerTimer = setTimeout(() => this.#onAnswerOverdue(), this.#patienceMs);
    return number;
  }

  /**
   * Ask for a change.
   * @param {Record<string, unknown>} content
   * @returns {number} the number of the message
   */
  request(content) {
    this.lastRequest = this.ask(content);
    this.session.notify("requests");
    return this.lastRequest;
  }

  /**
   * Read a message from the kernel.
   * @param {any} content
   * @returns {boolean} false if another view has already passed it on
   */
  receive(content) {
    if (typeof content !== "object" || content === null || this.#received.has(content)) return false;
    this.#received.add(content);
    this.#lastHeard = content.heard ?? this.#lastHeard;
    if (this.#lastHeard >= this.#lastQuestion) clearTimeout(this.#answerTimer);
    if (!this.isRecording) this.#markAlive();
    return true;
  }

  /** Expect no more answers to the messages so far. */
  stopWaiting() {
    this.#lastHeard = this.#lastSent;
    clearTimeout(this.#answerTimer);
  }

  /**
   * Send a message to find out whether the kernel is still there, unless we have been in contact recently.
   * @param {Record<string, unknown>} content
   */
  probe(content) {
    const hadRecentContact = performance.now() - this.#lastContactMs < PROBE_AFTER_MS;
    if (this.whyGone || this.isWaiting || hadRecentContact) return;
    this.#lastContactMs = performance.now();
    this.send(content);
  }

  /** Treat the kernel as gone until it sends a message again. The recorded steps remain. */
  giveUp() {
    if (this.whyGone) return;
    if (this.isRecording) this.whyGone = RECORDED;
    else if (this.state === "unknown") this.whyGone = NEVER_RAN;
    else this.whyGone = RESTARTED;
    this.state = "silent";
    this.stopWaiting();
    this.showNotice("gone", this.whyGone);
    this.session.notify("repaint");
  }

  /**
   * Show a notice. While the kernel is gone, the notice that says so stays instead.
   * @param {Notice["kind"]} kind
   * @param {string} text
   */
  showNotice(kind, text) {
    this.notice = this.whyGone ? { kind: "gone", text: this.whyGone } : { kind, text };
    this.session.notify("notice");
  }

  clearNotice() {
    this.showNotice("", "");
  }

  #markAlive() {
    this.#lastContactMs = performance.now();
    this.state = "alive";
    this.#patienceMs = ANSWER_WITHIN_MS;
    if (this.whyGone) {
      this.whyGone = "";
      this.clearNotice();
      this.session.notify("repaint");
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
      if (this.isWaiting) this.showNotice("silent", NO_ANSWER_YET);
      this.session.notify("play"); // the views paint their controls again
    }
    this.session.catchUp();
  }
}
