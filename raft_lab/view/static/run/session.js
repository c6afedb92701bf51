/**
 * The session: the tape, the step on screen, and the user's requests to the cluster. All views of a model share one
 * session. kernel_sync.js keeps it in agreement with the kernel.
 */

import { unpackChunk } from "../common/chunks.js";
import { clamp } from "../common/numbers.js";
import { EarlierSteps } from "./earlier_steps.js";
import { KernelSync } from "./kernel_sync.js";
import { EVENT_MARKS } from "./key_steps.js";
import { Player } from "./player.js";
import { SavedTape, sessionsByState, unpackSteps } from "./saved_tape.js";
import { NO_STEP, Tape } from "./tape.js";
import { Telling } from "./telling.js";

const SLOWEST_SPEED = 0.25;
const FASTEST_SPEED = 8;
const DAMAGED = "The saved copy of this lab is damaged. Run this cell again.";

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
  /** Has Play stopped only so that the user can act on the cluster? It then goes on after the action. */
  isInterrupted = false;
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
  /** How many steps the tape had when it was loaded. */
  loadedSize = 0;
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
    /** @type {KernelSync} */
    this.kernel = new KernelSync(this, Boolean(recording));
    /** @type {KernelSync["link"]} */
    this.link = this.kernel.link;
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
      return { ...link.notice, text: `${link.whyGone} ${extent}` };
    }
    if (link.notice.kind) return link.notice;
    const text = lacksLaterSteps ? `Loading the steps after step ${confirmedSize - 1}…` : this.earlier.remark;
    return { kind: text ? "silent" : "", text };
  }

  /** Does the kernel seem to be busy or gone, so that we cannot ask it for more steps? */
  get isKernelSilent() {
    return this.link.state === "silent";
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
    this.kernel.reportCursor();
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
    this.loadedSize = this.tape.size;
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
    this.kernel.reportCursorSoon();
    this.moveCursor(id, { skips });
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
    const canUseRecording = !this.atTip && (this.kernel.isCurrent || this.isKernelSilent);
    if (canUseRecording) this.forward();
    else this.kernel.runNextEvent();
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
   * Show another step without telling the kernel. For a user's move, call `go`.
   * @param {number} id
   * @param {{skips?: boolean}} [how]
   */
  moveCursor(id, { skips = false } = {}) {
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
    this.isInterrupted = false;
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

  /** Pause until the user's action has happened. */
  interrupt() {
    const goesOn = this.isInterrupted || (this.playing && this.player.runsFreely);
    this.pause();
    this.isInterrupted = goesOn;
  }

  pause() {
    this.isInterrupted = false;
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

  // Requests

  /**
   * Ask the kernel to change the cluster.
   * @param {KernelRequest} request
   */
  request(request) {
    const addsSteps = request.do !== "live" && request.do !== "name";
    if (request.do === "act") this.interrupt();
    else if (addsSteps) this.pause();
    this.kernel.send(request);
  }

  /**
   * Ask the kernel for a run, but stay at the step on screen.
   * @param {KernelRequest} request
   * @param {(lastStep: number, keySteps?: KeyStep[]) => void} onRecorded is not called if the kernel refuses, or the
   *   user moves on meanwhile
   */
  requestRun(request, onRecorded) {
    this.pause();
    this.kernel.send(request, onRecorded);
  }

  /** Check whether the kernel was restarted, so that users find out before they try to change something. */
  probe() {
    this.link.probe();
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
