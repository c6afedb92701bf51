/**
 * Keep a session and its kernel in agreement about the tape, and about the step on screen.
 *
 * Moving along the tape needs no kernel. The user decides which step is on screen: we follow the kernel only if it had
 * read about our latest move when it wrote to us. A live cluster is followed as long as its latest step is on screen.
 *
 * The kernel also sends the steps that are likely to come next. We show them without waiting, and take them back if the
 * kernel does not confirm them.
 */

import { clamp } from "../common/numbers.js";
import { KernelLink, NO_MESSAGE } from "../frame/kernel_link.js";
import { Tape } from "./tape.js";

/** While the user drags along the tape, we tell the kernel at most this often. */
const REPORT_AFTER_MS = 80;
/** If a live cluster has sent nothing for this long, a running cell may be holding it up, so we ask. */
const LIVE_SILENCE_MS = 2000;
/** This compares as later than the number of any message to the kernel. */
const STILL_TO_SEND = Infinity;

/**
 * The kind of request that a message of the kernel answers, or "" if it answers none.
 * @typedef {KernelRequest["do"] | ""} Answered
 */
/** @typedef {(lastStep: number, keySteps?: KeyStep[]) => void} OnRunRecorded */

export class KernelSync {
  /** @type {KernelRequest["do"]} */
  #lastRequestKind = "step";
  /**
   * If the latest request is for a run to play, what to call with its last step.
   * @type {OnRunRecorded | undefined}
   */
  #onRunRecorded;
  /**
   * The steps that the kernel expects to happen next.
   * @type {Step[]}
   */
  #likelySteps = [];
  /** The number of the message that told the kernel which step is on screen, or STILL_TO_SEND. */
  #cursorReport = NO_MESSAGE;
  /** Runs while that message is still to be sent, and is 0 otherwise. */
  #reportTimer = 0;
  #silenceTimer = 0;

  /**
   * @param {import("./session.js").Session} session
   * @param {boolean} isRecording whether the lab was made without a kernel
   */
  constructor(session, isRecording) {
    this.session = session;
    this.link = new KernelLink({
      onMessage: (content, isAnswer) => this.#receive(content, isAnswer),
      onChange: (news) => session.notify(news === "state" ? "repaint" : news),
      catchUp: () => this.catchUp(),
      greeting: () => this.#greeting(),
      expectsNews: () => session.live?.paused === false,
      stillPossible: "You can still play the recorded steps.",
      isRecording,
    });
  }

  /** Does the kernel know which step is on screen, and has it answered every request? */
  get isSettled() {
    return !this.link.isWaiting && !this.#reportTimer;
  }

  /**
   * Does the screen show the step to which all our requests lead, as far as we know? It does if all of them are
   * answered, or if the kernel learns of this step with the latest request or after it.
   */
  get isCurrent() {
    return !this.link.isWaiting || this.#cursorReport >= this.link.lastRequest;
  }

  // Messages to the kernel

  /** Note that the user has gone to another step, and tell the kernel a little later. */
  reportCursorSoon() {
    this.#cursorReport = STILL_TO_SEND;
    if (!this.#reportTimer) this.#reportTimer = setTimeout(() => this.reportCursor(), REPORT_AFTER_MS);
  }

  /** Let the next due event happen. If the kernel told us what it expects, show that at once. */
  runNextEvent() {
    const { session } = this;
    const likelyStep = this.likelyNextStep();
    const requestNumber = this.send({ do: "step", count: 1 });
    if (session.isReadOnly || !likelyStep) return;
    session.tape.add([likelyStep]);
    this.#cursorReport = requestNumber; // the request itself takes the kernel to this step
    session.moveCursor(likelyStep.id);
    session.notify("steps");
  }

  /** Ask for the steps that we missed. */
  async catchUp() {
    await this.session.loaded;
    if (this.link.model) this.ask(this.#greeting());
  }

  /**
   * Ask the kernel for steps, without changing the cluster.
   * @param {Record<string, unknown>} question
   * @returns {number} the number of the message
   */
  ask(question) {
    this.reportCursor();
    return this.link.ask(question);
  }

  #greeting() {
    return { do: "hello", have: this.session.confirmedSize };
  }

  /** Return the step that the kernel expects after the one on screen, if it has told us. */
  likelyNextStep() {
    if (!this.isCurrent) return undefined;
    return this.#likelySteps.find(({ id, parent }) => id === this.session.tape.size && parent === this.session.cursor);
  }

  /**
   * Send a request to the kernel. It acts on the step on screen or, if answers are still missing, on the step to which
   * they lead.
   * @param {KernelRequest} request
   * @param {OnRunRecorded} [onRunRecorded] gets the run instead of the session, which stays at its step
   * @returns {number} the number of the message, or NO_MESSAGE if there is no kernel
   */
  send(request, onRunRecorded) {
    if (this.session.isReadOnly) return NO_MESSAGE;
    this.reportCursor();
    this.#lastRequestKind = request.do;
    this.#onRunRecorded = onRunRecorded;
    if (!this.isCurrent) return this.link.request(request); // without `at`, it acts where the earlier requests lead
    return this.link.request({ at: this.session.cursor, ...request });
  }

  /** Tell the kernel which step is on screen, if the user has moved. */
  reportCursor() {
    const { session } = this;
    if (!this.#reportTimer) return;
    clearTimeout(this.#reportTimer);
    this.#reportTimer = 0;
    this.#cursorReport = session.isReadOnly ? NO_MESSAGE : this.link.send({ do: "look", at: session.cursor });
    session.notify("requests");
  }

  // Messages from the kernel

  /**
   * @param {any} content a `KernelUpdate` or, if its type is "text", the whole text of a log entry
   * @param {boolean} isAnswer whether it answers our latest request
   */
  #receive(content, isAnswer) {
    const { session } = this;
    if (content.type === "text") return this.#completeEntry(content);
    if (content.live) this.link.send({ do: "look" }); // the kernel sends no more until we have read this
    clearTimeout(this.#silenceTimer);
    if (content.live?.paused === false) this.#silenceTimer = setTimeout(() => this.catchUp(), LIVE_SILENCE_MS);

    if (content.type === "refused") this.#onRunRecorded = undefined;
    const formerNotice = session.notice.text;
    this.#applyUpdate(content, isAnswer ? this.#lastRequestKind : "");
    session.earlier.resume();
    if (session.notice.text !== formerNotice) session.notify("notice");
    if (content.type === "refused") {
      session.pause();
      this.link.showNotice("refused", content.text);
    }
  }

  /**
   * Replace the beginning of a long log entry by its whole text.
   * @param {{step: number, server: string, index: number, text: string}} content
   */
  #completeEntry({ step, server, index, text }) {
    const { session } = this;
    if (session.tape.has(step)) {
      const entry = session.tape.frame(step).servers[server]?.log[index];
      if (entry) Object.assign(entry, { beginning: entry.beginning ?? entry.text, text });
    }
    session.notify("repaint");
  }

  /**
   * Bring our tape in line with the kernel's, and go to the kernel's step unless the user has chosen another one.
   * @param {KernelUpdate} update
   * @param {Answered} answered
   */
  #applyUpdate(update, answered) {
    const { session } = this;
    const { steps, cursor, total, first = 0, likely = [], names = session.names, live = null } = update;
    const kernelKnowsCursor = update.heard >= this.#cursorReport;
    const shouldFollow = this.#shouldFollow(live, answered, kernelKnowsCursor); // decided before the tape grows
    session.live = live;
    session.names = names;

    const isStillUnpacking = !session.isReady && !steps[0]?.frame;
    if (isStillUnpacking) return void this.catchUp();
    if (!session.earlier.receive(update)) return session.earlier.fetchPiece();
    this.#forgetStepsBefore(first, steps);
    this.#takeBackWrongGuesses(update, kernelKnowsCursor);
    const hasNoGap = session.tape.add(steps);
    const hasAllSteps = hasNoGap && session.tape.size >= total;
    if (!hasAllSteps) { // an earlier message was lost
      session.cursor = clamp(session.cursor, 0, session.tape.size - 1);
      this.catchUp();
      return;
    }

    session.confirmedSize = total;
    this.#likelySteps = likely;
    if (!session.tape.has(session.cursor)) session.cursor = cursor; // the step on screen is gone, such as a wrong guess
    if (steps.length || update.earlier) {
      session.tape.chooseBranch(session.cursor);
      session.saved.saveSoon();
    }
    // After a double click, the first answer already has the run. To follow it would show the run's end at once.
    const awaitsRun = this.#onRunRecorded !== undefined && this.link.isWaiting;
    const onRunRecorded = answered && kernelKnowsCursor ? this.#onRunRecorded : undefined;
    if (onRunRecorded) onRunRecorded(cursor, update.key_steps);
    else if (shouldFollow && !awaitsRun && cursor !== session.cursor) this.#followKernel(cursor, answered);
    session.notify("steps"); // last, so that the views do not paint the step that we are about to leave
  }

  /**
   * Should an update take us to the kernel's step? If a live cluster has run by itself, we follow it only from the end
   * of the branch. Otherwise, we follow unless the user has made a move that the kernel did not know about.
   * @param {LiveClock | null} live
   * @param {Answered} answered
   * @param {boolean} kernelKnowsCursor
   */
  #shouldFollow(live, answered, kernelKnowsCursor) {
    const hasRunByItself = live !== null && (answered === "" || answered === "live");
    return hasRunByItself ? this.session.atTip : kernelKnowsCursor;
  }

  /**
   * Drop the oldest steps of a long run, as the kernel did.
   * @param {number} first the oldest step to keep
   * @param {Step[]} newSteps
   */
  #forgetStepsBefore(first, newSteps) {
    const { session } = this;
    if (first <= session.tape.first) return;
    const keptSteps = session.tape.stepsFrom(first);
    // If all of our steps are too old, the first new one becomes the root.
    session.tape = new Tape(keptSteps.length ? keptSteps : newSteps.slice(0, 1), session.serverNames);
    session.cursor = clamp(session.cursor, first, session.tape.size - 1);
    session.tape.chooseBranch(session.cursor);
  }

  /**
   * Remove the steps that we showed because they were likely, but that did not happen.
   * @param {KernelUpdate} update
   * @param {boolean} kernelKnowsCursor if not, later steps may still be confirmed
   */
  #takeBackWrongGuesses({ steps, total }, kernelKnowsCursor) {
    const { session } = this;
    const wasGuessed = (/** @type {Step} */ { id }) => id >= session.confirmedSize && session.tape.has(id);
    const differs = (/** @type {Step} */ step) => JSON.stringify(step) !== JSON.stringify(session.tape.step(step.id));
    const firstDifferent = steps.filter(wasGuessed).find(differs);
    if (firstDifferent) session.tape.removeFrom(firstDifferent.id);
    else if (kernelKnowsCursor) session.tape.removeFrom(total); // our guesses beyond the end of the kernel's tape
  }

  /**
   * Go to the kernel's step.
   * @param {number} cursor
   * @param {Answered} answered
   */
  #followKernel(cursor, answered) {
    const { session } = this;
    if (!answered) session.pause(); // something other than this lab has changed the cluster
    // A repeated action leads to its old step. Playing on from there must not repeat the user's later actions, too.
    if (answered === "act") session.tape.beginAttempt(cursor, session.loadedSize);
    session.moveCursor(cursor, { skips: answered === "run" });
    if (answered === "act" && session.isInterrupted && !session.frame.disaster) session.play();
  }
}
