/**
 * The session: the tape, the step on screen, and the user's requests to the cluster. All views of a model share one
 * session.
 *
 * Moving along the tape needs no kernel. The user decides which step is on screen: we follow the kernel only if it had
 * read about our latest move when it wrote to us. A live cluster is followed as long as its latest step is on screen.
 *
 * The kernel also sends the steps that are likely to come next. We show them without waiting, and take them back if the
 * kernel does not confirm them.
 */

import { clamp } from "../common/numbers.js";
import { KernelLink, NO_MESSAGE } from "../frame/kernel_link.js";
import { EarlierSteps } from "./earlier_steps.js";
import { EVENT_MARKS } from "./key_steps.js";
import { Player } from "./player.js";
import { SavedTape, sessionsByState, unpackChunk, unpackSteps } from "./saved_tape.js";
import { NO_STEP, Tape } from "./tape.js";
import { Telling } from "./telling.js";

/** While the user drags along the tape, we tell the kernel at most this often. */
const REPORT_AFTER_MS = 80;
/** This compares as later than the number of any message to the kernel. */
const STILL_TO_SEND = Infinity;
const SLOWEST_SPEED = 0.25;
const FASTEST_SPEED = 8;
const DAMAGED = "The saved copy of this lab is damaged. Run this cell again.";

/**
 * The kind of request that a message of the kernel answers, or "" if it answers none.
 * @typedef {KernelRequest["do"] | ""} Answered
 */

/**
 * Return the session that all views of a model share.
 * @param {Model} model
 */
export function sessionOf(model) {
  /** @type {TapeState} */
  const state = model.get("tape") ?? {};
  const session = sessionsByState.get(state) ?? new Session(state, model.get("options") ?? {});
  sessionsByState.set(state, session);
  return session;
}

export class Session {
  tape = new Tape([]);
  /** The id of the step on screen. */
  cursor = 0;
  /** How many steps the kernel has confirmed. Later ones on the tape are only likely. */
  confirmedSize = 0;
  /** How many steps the run had when the lab opened. The last ones of a long run follow with the first answer. */
  totalAtOpening = 0;
  /** Did we skip over other steps to reach the one on screen? If so, the lab still shows how this one happened. */
  hasSkipped = false;
  playing = false;
  speed = 1;
  /**
   * How time passes in a live cluster, which clients outside the notebook can use. It is null for other clusters.
   * @type {LiveClock | null}
   */
  live = null;
  title = "";
  /** What a widget around the lab has written above it, so that no badge repeats it. */
  heading = "";
  /**
   * The names that users gave to steps, by step id.
   * @type {Record<string, string>}
   */
  names = {};
  /**
   * What the lab's question wants from the other parts. Notify "repaint" after changing it.
   * @type {Guide}
   */
  guide = { isOpen: false, flags: [] };

  /** @type {Set<(news: News) => void>} */
  #listeners = new Set();
  /**
   * Resolves when the saved tape has been unpacked.
   * @type {Promise<void>}
   */
  loaded = Promise.resolve();
  /** @type {KernelRequest["do"]} */
  #lastRequestKind = "step";
  /**
   * If the latest request is for a run to play, what to call with its last step.
   * @type {((lastStep: number, keySteps?: KeyStep[]) => void) | undefined}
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
  /** How many steps the tape had when it was loaded. */
  #loadedSize = 0;
  #packedRules;

  /**
   * @param {TapeState} state
   * @param {{speed?: unknown, rules?: string | (Rule | string)[], recording?: boolean, reads?: string, entry?: number,
   *   names?: Record<string, string>}} options
   */
  constructor(state, { speed, rules, recording, reads, entry, names }) {
    this.serverNames = names;
    /** The index that the logs keep in a frame, if any. */
    this.watchedIndex = entry;
    if (typeof speed === "number" && speed > 0) this.speed = clamp(speed, SLOWEST_SPEED, FASTEST_SPEED);
    this.hasRules = Boolean(rules?.length);
    /** The switches. If they come packed, they are here as soon as the steps are. */
    this.rules = Array.isArray(rules) ? rules.map(unpackedRule) : [];
    this.#packedRules = typeof rules === "string" ? rules : "";
    /** The kind of read with which the menus let a customer ask about a seat. */
    this.customersRead = reads ?? "read-index";
    this.link = new KernelLink({
      onMessage: (content, isAnswer) => this.#receive(content, isAnswer),
      onChange: (news) => this.notify(news === "state" ? "repaint" : news),
      catchUp: () => this.catchUp(),
      greeting: () => this.#greeting(),
      stillPossible: "You can still play the recorded steps.",
      isRecording: Boolean(recording),
    });
    this.saved = new SavedTape(this);
    this.earlier = new EarlierSteps(this);
    this.player = new Player(this);
    this.telling = new Telling(this);
    this.#open(state);
  }

  // What the views read

  get step() {
    return this.tape.step(this.cursor);
  }

  get frame() {
    return this.tape.frame(this.cursor);
  }

  /** Is there a step to show? */
  get isReady() {
    return this.tape.size > 0;
  }

  /** Is the step on screen the last one of its branch? */
  get atTip() {
    return this.tape.after(this.cursor) === NO_STEP;
  }

  /** Is the kernel gone, so that the cluster can no longer be changed? */
  get isReadOnly() {
    return this.readOnlyReason !== "";
  }

  /** Why the cluster can no longer be changed, or "" while a kernel may be connected. */
  get readOnlyReason() {
    return this.link.whyGone;
  }

  /**
   * What to tell the user about the kernel, and about the steps that we lack.
   * @returns {Notice}
   */
  get notice() {
    const { tape, link, confirmedSize } = this;
    const lacksLaterSteps = this.totalAtOpening > confirmedSize;
    if (this.isReadOnly && (lacksLaterSteps || tape.leftOut.length > 0)) {
      const extent = `This run is long, so only steps ${tape.first} to ${confirmedSize - 1} were recorded.`;
      return { kind: "gone", text: `${link.whyGone} ${extent}` };
    }
    if (link.notice.kind) return link.notice;
    const text = lacksLaterSteps ? `Loading the steps after step ${confirmedSize - 1}…` : this.earlier.remark;
    return { kind: text ? "silent" : "", text };
  }

  /** Does the kernel seem to be busy or gone, so that we cannot ask it for more steps? */
  get isKernelSilent() {
    return this.link.state === "silent";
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

  /**
   * @param {(news: News) => void} listener
   * @returns {() => void} a function that stops this
   */
  listen(listener) {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** @param {News} news */
  notify(news) {
    for (const listener of [...this.#listeners]) listener(news);
  }

  // Opening and closing

  /**
   * Connect a new view: listen to its model, and ask for the steps that we missed.
   * @param {Model} model
   * @param {() => boolean} isViewDisconnected whether the notebook has marked the view as having no kernel
   */
  attach(model, isViewDisconnected) {
    this.link.attach(model, isViewDisconnected, { "change:tape": () => this.reopen(model.get("tape")) });
  }

  /**
   * Disconnect a view that is closed.
   * @param {Model} model
   */
  detach(model) {
    this.#reportCursor();
    this.saved.saveNow();
    this.link.detach(model);
    const hasOtherViews = this.link.model !== undefined;
    if (!hasOtherViews) this.pause();
  }

  /**
   * Load a tape: at once if its steps are plain, and in the background if they are compressed.
   * @param {TapeState} state
   */
  #open(state) {
    if (!state.packed) return this.#load(state.steps ?? [], state);
    const rules = this.#packedRules ? unpackChunk(this.#packedRules) : this.rules;
    this.loaded = Promise.all([unpackSteps(state.packed), rules]).then(
      ([steps, unpackedRules]) => {
        this.rules = unpackedRules;
        this.#load(steps, state);
        this.notify("notice");
        this.notify("steps");
      },
      () => this.link.showNotice("silent", DAMAGED),
    );
  }

  /**
   * Load another tape, such as the one that the model has now. Do nothing if we saved it there ourselves.
   * @param {TapeState | undefined} state
   */
  reopen(state) {
    if (!state || state === this.saved.latest) return;
    if (!state.steps && !state.packed) return;
    sessionsByState.set(state, this);
    this.#open(state);
    this.notify("steps");
  }

  /**
   * @param {Step[]} steps
   * @param {TapeState} state
   */
  #load(steps, { cursor = 0, title = "", names = {}, total = 0 }) {
    this.totalAtOpening = total;
    this.tape = new Tape(steps, this.serverNames);
    this.title = title;
    this.names = names;
    this.confirmedSize = this.tape.size;
    this.#loadedSize = this.tape.size;
    this.cursor = this.tape.has(cursor) ? cursor : this.tape.size - 1;
    if (this.isReady) this.tape.chooseBranch(this.cursor);
  }

  // Moving along the tape

  /**
   * Go to a step if it is recorded. Change the picture at once, and tell the kernel a little later.
   * @param {number} id
   * @param {{skips?: boolean}} [how] `skips` says that we skip over other steps to reach this one
   */
  go(id, { skips = false } = {}) {
    if (!this.tape.has(id)) return;
    this.#cursorReport = STILL_TO_SEND;
    if (!this.#reportTimer) this.#reportTimer = setTimeout(() => this.#reportCursor(), REPORT_AFTER_MS);
    this.#moveCursor(id, { skips });
    this.notify("requests");
  }

  /**
   * Stop playing, and go to a recorded step.
   * @param {number} id
   */
  visit(id) {
    this.pause();
    this.go(id);
  }

  /** Go to the first step of the run. */
  goHome() {
    this.earlier.visit(() => this.tape.first);
  }

  /** Go to the next recorded step, if there is one. */
  forward() {
    this.visit(this.tape.after(this.cursor));
  }

  /**
   * Go one step forward. Stay on the recorded run as long as it continues; at its end, let the next due event happen.
   */
  stepOnce() {
    this.pause();
    const canUseRecording = !this.atTip && (this.isCurrent || this.isKernelSilent);
    if (canUseRecording) this.forward();
    else this.runNextEvent();
  }

  /**
   * Go to the next election, commit, crash or the like. If none is recorded, let the cluster run on from the end of the
   * branch.
   */
  skipToNextMark() {
    this.pause();
    const marked = EVENT_MARKS.map((mark) => this.tape.nearestMarked(this.cursor, mark, 1));
    const ahead = marked.filter((id) => id !== NO_STEP);
    if (ahead.length) return this.go(Math.min(...ahead), { skips: true });
    if (this.tape.tip !== this.cursor) this.go(this.tape.tip, { skips: true });
    this.request({ do: "run", until: "event" });
  }

  /**
   * @param {number} id
   * @param {{skips?: boolean}} [how]
   */
  #moveCursor(id, { skips = false } = {}) {
    this.cursor = id;
    this.hasSkipped = skips;
    this.tape.chooseBranch(id);
    this.saved.saveSoon();
    if (this.link.notice.kind === "refused") this.link.clearNotice();
    this.notify("cursor");
    this.earlier.onMove();
  }

  // Playing

  /**
   * @param {PlayMode} [mode]
   * @param {number} [lastStep] in the mode "brisk", the step at which to stop
   */
  play(mode = "normal", lastStep = NO_STEP) {
    const cannotContinue = this.isReadOnly && this.atTip;
    if (!this.isReady || this.playing || cannotContinue) return;
    if (this.link.notice.kind) this.link.clearNotice();
    this.playing = true;
    this.player.start(mode, lastStep);
    this.notify("play");
  }

  /**
   * Play the recorded steps from one step to a later one, within a few seconds.
   * @param {number} firstStep
   * @param {number} lastStep
   */
  playBetween(firstStep, lastStep) {
    this.pause();
    this.tape.chooseBranch(lastStep);
    this.go(firstStep);
    if (firstStep !== lastStep) this.play("brisk", lastStep);
  }

  pause() {
    if (!this.playing) return;
    this.playing = false;
    this.notify("play");
  }

  /**
   * Play the run to its first new leader, commit or crash, unless the user has already moved.
   * @param {number} firstStep the step that was on screen when the lab was created
   */
  async playIntroduction(firstStep) {
    await this.loaded;
    if (this.cursor === firstStep) this.play("introduction");
  }

  // Messages to the kernel

  /**
   * Ask the kernel to change the cluster.
   * @param {KernelRequest} request
   */
  request(request) {
    const addsSteps = request.do !== "live" && request.do !== "name";
    if (addsSteps) this.pause();
    this.#sendRequest(request);
  }

  /**
   * Ask the kernel for a run, but stay at the step on screen.
   * @param {KernelRequest} request
   * @param {(lastStep: number, keySteps?: KeyStep[]) => void} onRecorded is not called if the kernel refuses, or the
   *   user moves on meanwhile
   */
  requestRun(request, onRecorded) {
    this.request(request);
    this.#onRunRecorded = onRecorded;
  }

  /** Let the next due event happen. If the kernel told us what it expects, show that at once. */
  runNextEvent() {
    const likelyStep = this.#likelyNextStep();
    const requestNumber = this.#sendRequest({ do: "step", count: 1 });
    if (this.isReadOnly || !likelyStep) return;
    this.tape.add([likelyStep]);
    this.#cursorReport = requestNumber; // the request itself takes the kernel to this step
    this.#moveCursor(likelyStep.id);
    this.notify("steps");
  }

  /** Check whether the kernel was restarted, so that users find out before they try to change something. */
  probe() {
    this.link.probe();
  }

  /** Ask for the steps that we missed. */
  async catchUp() {
    await this.loaded;
    if (this.link.model) this.askKernel(this.#greeting());
  }

  /**
   * Ask the kernel for steps, without changing the cluster.
   * @param {Record<string, unknown>} question
   * @returns {number} the number of the message
   */
  askKernel(question) {
    this.#reportCursor();
    return this.link.ask(question);
  }

  #greeting() {
    return { do: "hello", have: this.confirmedSize };
  }

  #likelyNextStep() {
    if (!this.isCurrent) return undefined;
    return this.#likelySteps.find(({ id, parent }) => id === this.tape.size && parent === this.cursor);
  }

  /**
   * Send a request to the kernel. It acts on the step on screen or, if answers are still missing, on the step to which
   * they lead.
   * @param {KernelRequest} request
   * @returns {number} the number of the message, or NO_MESSAGE if there is no kernel
   */
  #sendRequest(request) {
    if (this.isReadOnly) return NO_MESSAGE;
    this.#reportCursor();
    this.#lastRequestKind = request.do;
    this.#onRunRecorded = undefined;
    if (!this.isCurrent) return this.link.request(request); // without `at`, it acts where the earlier requests lead
    return this.link.request({ at: this.cursor, ...request });
  }

  /** Tell the kernel which step is on screen, if the user has moved. */
  #reportCursor() {
    if (!this.#reportTimer) return;
    clearTimeout(this.#reportTimer);
    this.#reportTimer = 0;
    this.#cursorReport = this.isReadOnly ? NO_MESSAGE : this.link.send({ do: "look", at: this.cursor });
    this.notify("requests");
  }

  // Messages from the kernel

  /**
   * @param {any} content a `KernelUpdate` or, if its type is "text", the whole text of a log entry
   * @param {boolean} isAnswer whether it answers our latest request
   */
  #receive(content, isAnswer) {
    if (content.type === "text") return this.#completeEntry(content);
    if (content.live) this.link.send({ do: "look" }); // the kernel sends no more until we have read this

    if (content.type === "refused") this.#onRunRecorded = undefined;
    const formerNotice = this.notice.text;
    this.#applyUpdate(content, isAnswer ? this.#lastRequestKind : "");
    this.earlier.resume();
    if (this.notice.text !== formerNotice) this.notify("notice");
    if (content.type === "refused") {
      this.pause();
      this.link.showNotice("refused", content.text);
    }
  }

  /**
   * Replace the beginning of a long log entry by its whole text.
   * @param {{step: number, server: string, index: number, text: string}} content
   */
  #completeEntry({ step, server, index, text }) {
    if (this.tape.has(step)) {
      const entry = this.tape.frame(step).servers[server]?.log[index];
      if (entry) entry.text = text;
    }
    this.notify("repaint");
  }

  /**
   * Bring our tape in line with the kernel's, and go to the kernel's step unless the user has chosen another one.
   * @param {KernelUpdate} update
   * @param {Answered} answered
   */
  #applyUpdate(update, answered) {
    const { steps, cursor, total, first = 0, likely = [], names = this.names, live = null } = update;
    const kernelKnowsCursor = update.heard >= this.#cursorReport;
    const shouldFollow = this.#shouldFollow(live, answered, kernelKnowsCursor); // decided before the tape grows
    this.live = live;
    this.names = names;

    const isStillUnpacking = !this.isReady && !steps[0]?.frame;
    if (isStillUnpacking) return void this.catchUp();
    if (!this.earlier.receive(update)) return this.earlier.fetchPiece();
    this.#forgetStepsBefore(first, steps);
    this.#takeBackWrongGuesses(update, kernelKnowsCursor);
    const hasNoGap = this.tape.add(steps);
    const hasAllSteps = hasNoGap && this.tape.size >= total;
    if (!hasAllSteps) { // an earlier message was lost
      this.cursor = clamp(this.cursor, 0, this.tape.size - 1);
      this.catchUp();
      return;
    }

    this.confirmedSize = total;
    this.#likelySteps = likely;
    if (!this.tape.has(this.cursor)) this.cursor = cursor; // the step on screen is gone, such as a wrong guess
    if (steps.length || update.earlier) {
      this.tape.chooseBranch(this.cursor);
      this.saved.saveSoon();
    }
    // After a double click, the first answer already has the run. To follow it would show the run's end at once.
    const awaitsRun = this.#onRunRecorded !== undefined && this.link.isWaiting;
    const onRunRecorded = answered && kernelKnowsCursor ? this.#onRunRecorded : undefined;
    if (onRunRecorded) onRunRecorded(cursor, update.key_steps);
    else if (shouldFollow && !awaitsRun && cursor !== this.cursor) this.#followKernel(cursor, answered);
    this.notify("steps"); // last, so that the views do not paint the step that we are about to leave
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
    return hasRunByItself ? this.atTip : kernelKnowsCursor;
  }

  /**
   * Drop the oldest steps of a long run, as the kernel did.
   * @param {number} first the oldest step to keep
   * @param {Step[]} newSteps
   */
  #forgetStepsBefore(first, newSteps) {
    if (first <= this.tape.first) return;
    const keptSteps = this.tape.stepsFrom(first);
    // If all of our steps are too old, the first new one becomes the root.
    this.tape = new Tape(keptSteps.length ? keptSteps : newSteps.slice(0, 1), this.serverNames);
    this.cursor = clamp(this.cursor, first, this.tape.size - 1);
    this.tape.chooseBranch(this.cursor);
  }

  /**
   * Remove the steps that we showed because they were likely, but that did not happen.
   * @param {KernelUpdate} update
   * @param {boolean} kernelKnowsCursor if not, later steps may still be confirmed
   */
  #takeBackWrongGuesses({ steps, total }, kernelKnowsCursor) {
    const wasGuessed = (/** @type {Step} */ { id }) => id >= this.confirmedSize && this.tape.has(id);
    const differs = (/** @type {Step} */ step) => JSON.stringify(step) !== JSON.stringify(this.tape.step(step.id));
    const firstDifferent = steps.filter(wasGuessed).find(differs);
    if (firstDifferent) this.tape.removeFrom(firstDifferent.id);
    else if (kernelKnowsCursor) this.tape.removeFrom(total); // our guesses beyond the end of the kernel's tape
  }

  /**
   * Go to the kernel's step.
   * @param {number} cursor
   * @param {Answered} answered
   */
  #followKernel(cursor, answered) {
    if (!answered) this.pause(); // something other than this lab has changed the cluster
    // A repeated action leads to its old step. Playing on from there must not repeat the user's later actions, too.
    if (answered === "act") this.tape.beginAttempt(cursor, this.#loadedSize);
    this.#moveCursor(cursor, { skips: answered === "run" });
  }
}

/**
 * Read a rule that is not in a chunk. Web pages have whole rules, and some older notebooks a line of values for each.
 * @param {Rule | string} rule
 * @returns {Rule}
 */
function unpackedRule(rule) {
  if (typeof rule !== "string") return rule;
  const [name, title, lesson, section, statement, caveat, protects, optional] = rule.split("\t");
  return { name, title, lesson, section, statement, caveat, protects, optional: Boolean(optional) };
}
