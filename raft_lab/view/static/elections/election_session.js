/**
 * The session of an election: its history, the time on screen, and the conversation with the kernel.
 *
 * Looking back needs no kernel. To go beyond the end of the history, we ask the kernel to run the cluster, and then
 * show its news as a short film.
 */

import { clamp, US_PER_MS, US_PER_SECOND } from "../common/numbers.js";
import { readingMs } from "../common/reading.js";
import { prefersReducedMotion } from "../common/theme.js";
import { KernelLink } from "../frame/kernel_link.js";
import { Film } from "./film.js";
import { HeadlinePace } from "./headline_pace.js";
import { ElectionHistory, REQUEST_US } from "./history.js";
import { routeOf } from "./routes.js";
import { describeStatus, overlapWords } from "./status.js";

/** While playing, we show or request this much time at once. */
const PLAY_SLICE_MS = 500;
/** How long a request takes for each leg of its path: normally, and if the user follows it. */
const LEG_MS = { passing: () => 240, followed: (/** @type {Leg} */ leg) => readingMs(leg.words) };
/** How long a film lasts: a fixed part, a part that grows with the time that it shows, and a limit. */
const FILM = { baseMs: 350, clusterUsPerMs: 6000, longestMs: 1800 };
/** How long "Next leader" shows the new leader at work, as in `requests.py`. */
const AFTER_TAKEOVER_US = 2 * US_PER_SECOND;

/** How much time the timeline can show, by the label of the button that chooses it. */
export const WINDOWS_US = { "20 s": 20e6, "1 min": 60e6, "3 min": 180e6 };

export class ElectionSession {
  /** The time on screen. */
  shownUs = 0;
  /** Does the picture follow the newest time? */
  followsNow = true;
  /** How much time the timeline shows at most. */
  windowUs = WINDOWS_US["1 min"];
  /** What the followed request is doing, or the result of a run, or "". */
  remark = "";
  /** The run as a line of text, if the user has asked for it since the run changed. */
  shareLine = "";
  /**
   * The film that is running.
   * @type {Film | undefined}
   */
  film;
  /**
   * Where the request of that film is, during its slow motion.
   * @type {Travel | undefined}
   */
  travel;

  /** Do we keep asking the kernel to run? */
  #isPlaying = false;
  /** Should we follow the first request in the kernel's next answer? */
  #wantsNextRequest = false;
  /** Does the film explain each leg of its request? */
  #explainsLegs = false;
  #pace = new HeadlinePace();
  #animationFrame = 0;

  /**
   * @param {Model} model
   * @param {{repaint: () => void, isDisconnected: () => boolean}} view
   */
  constructor(model, view) {
    this.model = model;
    this.view = view;
    this.history = new ElectionHistory(model.get("picture"));
    this.shownUs = this.history.nowUs;
    this.#announce(this.history.picture.result || this.#firstDoubleWork());
    this.link = new KernelLink({
      onMessage: (content, isAnswer) => this.#receive(content, isAnswer),
      onChange: (news) => this.#onLinkChange(news),
      catchUp: () => this.#catchUp(),
      stillPossible: "You can still play what is recorded.",
      isRecording: model.get("options")?.recording,
    });
  }

  get hasNoKernel() {
    return this.link.whyGone !== "";
  }

  /** Do we expect the answer to a request? An overdue one may be lost, so it does not count. */
  get isWaiting() {
    return this.link.isWaiting && this.link.state !== "silent";
  }

  /** Is time passing now, in a live cluster or because we keep asking the kernel to run? */
  get isRunning() {
    const { live } = this.history.picture;
    return live ? !live.paused : this.#isPlaying;
  }

  /** Does time pass too quickly for a whole caption? A live cluster always shows its status, like an instrument. */
  get isHurrying() {
    return !this.history.picture.live && (this.#isPlaying || this.film !== undefined);
  }

  /** Has the user gone back to an earlier time? */
  get showsPast() {
    return !this.followsNow && this.shownUs < this.history.nowUs;
  }

  /** Begin to talk to the kernel. The view must be ready to paint. */
  connect() {
    const showOtherRun = () => this.#showNews({ ...this.model.get("picture"), replaces: true }, false);
    this.link.attach(this.model, this.view.isDisconnected, { "change:picture": showOtherRun });
  }

  close() {
    cancelAnimationFrame(this.#animationFrame);
    this.link.detach(this.model);
    this.#isPlaying = false;
  }

  // What users can do

  /**
   * Show another time. The pods are not affected.
   * @param {number} timeUs
   */
  lookAt(timeUs) {
    this.remark = "";
    if (this.link.notice.kind === "refused") this.link.clearNotice();
    this.shownUs = clamp(timeUs, 0, this.history.nowUs);
    this.followsNow = this.shownUs >= this.history.nowUs;
    this.#stop();
  }

  /**
   * Do something to a pod or to the servers, at the time on screen. If the kernel is ahead of that time, or is about to
   * be, a new branch begins there. Only a live cluster cannot go back.
   * @param {ElectionRequest} request
   */
  act(request) {
    this.#pace.dismiss();
    const isKernelAhead = this.shownUs < this.history.nowUs || this.link.isWaiting;
    if (this.history.picture.live || !isKernelAhead) return this.send(request);
    this.#endFilm();
    this.send({ ...request, at: Math.round(this.shownUs) });
  }

  playOrPause() {
    if (this.history.picture.live) return this.send({ do: "live", paused: this.isRunning, quiet: true });
    if (this.#isPlaying) return this.#stop();
    this.#isPlaying = true;
    this.#pace.dismiss();
    this.#mayShow(this.shownUs);
    this.#playNextSlice();
  }

  /**
   * Go on from the time on screen. If the picture is still on its way to the newest time, go on from that time.
   * @param {number} seconds
   */
  runFor(seconds) {
    const targetUs = this.shownUs + seconds * US_PER_SECOND;
    const secondsBeyondHistory = this.followsNow ? seconds : (targetUs - this.history.nowUs) / US_PER_SECOND;
    this.#replayOrRequest(this.followsNow ? undefined : targetUs, { do: "run", seconds: secondsBeyondHistory });
  }

  runToNextLeader() {
    const takeoverUs = this.history.nextLeaderUs(this.shownUs);
    const targetUs = takeoverUs && Math.min(takeoverUs + AFTER_TAKEOVER_US, this.history.nowUs);
    this.#replayOrRequest(targetUs, { do: "until_leader" });
  }

  /**
   * Follow the next request: the next one in the history or, at its end, the next one that a pod will send. If one is
   * on its way, skip to its end.
   */
  followNextRequest() {
    if (this.film?.route) return this.lookAt(this.film.toUs);
    const [recorded] = this.history.attempts(this.shownUs, this.history.nowUs);
    if (recorded) return this.follow(recorded);
    this.#wantsNextRequest = true;
    this.stopAndSend({ do: "next_request" });
  }

  /** Jump to the end of the film. If it explains a request, its last words stay. */
  skipFilm() {
    if (!this.film) return;
    const { toUs, route } = this.film;
    if (this.#explainsLegs) this.remark = route?.legs.at(-1)?.words ?? "";
    this.shownUs = toUs;
    this.#stop();
  }

  /**
   * Show a request in slow motion, and explain each leg of its path.
   * @param {Mark} mark
   */
  follow(mark) {
    this.#stop();
    this.followsNow = mark.at >= this.history.nowUs;
    const isAhead = this.shownUs < mark.at;
    const fromUs = isAhead ? this.shownUs : mark.at - REQUEST_US; // otherwise go back to where it was sent
    this.#showStretch(fromUs, mark.at, mark);
  }

  // The kernel

  /** @param {ElectionRequest} request */
  stopAndSend(request) {
    this.#isPlaying = false;
    this.send(request);
  }

  /**
   * Send a request to the kernel. Unless it is `quiet`, it ends the remark on screen.
   * @param {ElectionRequest} request
   */
  send(request) {
    if (this.isWaiting && request.do === "run") return; // clicks on "Run" must not pile up
    if (!request.quiet) this.remark = "";
    this.link.request(request);
  }

  /** Ask for the news. If messages may have been lost, ask for the whole run. */
  #catchUp() {
    if (this.link.state === "silent") this.link.ask({ do: "all" });
    else this.link.send({ do: "hello" });
  }

  /** @param {import("../frame/kernel_link.js").LinkNews} news */
  #onLinkChange(news) {
    if (news === "state" && this.hasNoKernel) this.#isPlaying = false;
    this.view.repaint();
  }

  /**
   * Handle a message from the kernel.
   * @param {{type?: string, text?: string, news?: Picture}} content
   * @param {boolean} isAnswer whether it answers our latest request
   */
  #receive({ type, text = "", news }, isAnswer) {
    const followsRequest = isAnswer && this.#wantsNextRequest;
    if (isAnswer) this.#wantsNextRequest = false;

    if (type === "share") this.shareLine = text;
    if (type === "refused") {
      this.#isPlaying = false;
      this.link.showNotice("refused", text);
    }
    if (news) this.#showNews(news, followsRequest);
  }

  /**
   * Add news to the history, and move on to the newest time.
   * @param {Picture} news
   * @param {boolean} followsRequest whether to show the first request in the news in slow motion
   */
  #showNews(news, followsRequest) {
    // Read these first: the old history may share its picture with the model, which gets the new one.
    const previous = { nowUs: this.history.nowUs, step: this.history.picture.step };
    this.#addToHistory(news);
    const { nowUs, picture } = this.history;
    const isAtOtherStep = picture.step !== previous.step;
    if (isAtOtherStep) this.shareLine = "";

    const staysInPast = !this.followsNow && !isAtOtherStep; // nothing has happened that the user would miss
    if (staysInPast) return this.view.repaint();
    // A live cluster sends news all the time. A new film for each would cut off the request that is on its way.
    if (picture.live && this.film) return this.film.extend(nowUs, filmLengthMs(previous.nowUs, nowUs));

    this.followsNow = true;
    const fromUs = news.replaces ? nowUs : this.shownUs; // no film leads from one run to another
    const followed = followsRequest ? this.history.attempts(previous.nowUs, nowUs)[0] : undefined;
    this.#showStretch(fromUs, nowUs, followed);
  }

  /** @param {Picture} news */
  #addToHistory(news) {
    this.history = this.history.with(news);
    const { picture } = this.history;
    Object.assign(this.model.get("picture"), picture); // for the notebook file and for new views
    if (picture.live) this.#isPlaying = false; // its time passes without our requests
    if (news.replaces) this.#announce(picture.result);
  }

  // Remarks

  /**
   * Show the result of a run, if there is one, and widen the timeline to the whole run.
   * @param {string | undefined} result
   */
  #announce(result) {
    if (!result) return;
    this.remark = result;
    this.windowUs = Object.values(WINDOWS_US).find((windowUs) => windowUs >= this.history.nowUs) ?? this.windowUs;
  }

  /** Describe the first time that several pods worked at once, if that is over and the band does not tell the story. */
  #firstDoubleWork() {
    const { overlaps, nowUs, picture } = this.history;
    if (picture.focus) return undefined;
    const overlap = overlaps.find(({ what, to }) => what === "works" && to < nowUs);
    return overlap && overlapWords(overlap);
  }

  // Motion

  #stop() {
    this.#isPlaying = false;
    this.#endFilm();
    this.view.repaint();
  }

  #endFilm() {
    this.film = undefined;
    this.travel = undefined;
    cancelAnimationFrame(this.#animationFrame);
  }

  /**
   * Go on to a time: show it again if it is in the history, and otherwise ask the kernel.
   * @param {number | undefined} targetUs undefined if it is not known
   * @param {ElectionRequest} request
   */
  #replayOrRequest(targetUs, request) {
    const isRecorded = targetUs !== undefined && targetUs <= this.history.nowUs;
    if (!isRecorded) return this.stopAndSend(request);
    this.#stop();
    this.followsNow = targetUs >= this.history.nowUs;
    this.#showStretch(this.shownUs, targetUs);
  }

  /**
   * While playing, show the next slice of time, or ask the kernel for it. Without a kernel, start over when the run
   * ends.
   */
  #playNextSlice() {
    if (!this.#isPlaying || this.isWaiting) return;
    const { nowUs } = this.history;
    const sliceUs = PLAY_SLICE_MS * US_PER_MS;
    if (this.hasNoKernel && this.shownUs >= nowUs) return this.#jumpTo(0);
    if (this.shownUs < nowUs) this.#showStretch(this.shownUs, Math.min(nowUs, this.shownUs + sliceUs));
    else this.send({ do: "run", seconds: sliceUs / US_PER_SECOND, quiet: true });
  }

  /**
   * Move the picture from one time to another, with one request in slow motion.
   * @param {number} fromUs
   * @param {number} toUs
   * @param {Mark} [followed] the request that the user wants explained
   */
  #showStretch(fromUs, toUs, followed) {
    this.#endFilm();
    const timePasses = toUs > fromUs;
    if (timePasses) this.remark = "";
    if (document.hidden) return this.#jumpTo(toUs);

    // The user has asked to see this request, so it moves even if they prefer reduced motion.
    if (followed) return this.#runFilm(this.#filmOf(fromUs, toUs, followed, LEG_MS.followed), { explainsLegs: true });

    if (!timePasses || prefersReducedMotion()) return this.#jumpTo(toUs);
    const request = mostInteresting(this.history.attempts(fromUs, toUs));
    this.#runFilm(this.#filmOf(fromUs, toUs, request, LEG_MS.passing), { explainsLegs: false });
  }

  /**
   * Return the film of a stretch of time.
   * @param {number} fromUs
   * @param {number} toUs
   * @param {Mark | undefined} request the request to show in slow motion, if there is one
   * @param {(leg: Leg) => number} legMs returns how long a leg of it takes
   */
  #filmOf(fromUs, toUs, request, legMs) {
    const lengthMs = this.#isPlaying ? PLAY_SLICE_MS : filmLengthMs(fromUs, toUs);
    const route = request && routeOf(request, this.history);
    return new Film(fromUs, toUs, lengthMs, route, legMs);
  }

  /** @param {number} timeUs */
  #mayShow(timeUs) {
    return !this.#isPlaying || this.#pace.admits(describeStatus(this.history, timeUs).headline);
  }

  /** @param {number} timeUs */
  #jumpTo(timeUs) {
    if (this.#mayShow(timeUs)) this.shownUs = timeUs;
    this.view.repaint();
    if (this.#isPlaying) setTimeout(() => this.#playNextSlice(), PLAY_SLICE_MS);
  }

  /**
   * @param {Film} film
   * @param {{explainsLegs: boolean}} how
   */
  #runFilm(film, { explainsLegs }) {
    /** @type {number | undefined} */
    let previousMs;
    let elapsedMs = 0;
    /** @param {number} nowMs */
    const showMoment = (nowMs) => {
      const passedMs = nowMs - (previousMs ?? nowMs);
      previousMs = nowMs;
      const { timeUs, travel, isOver } = film.momentAt(elapsedMs + passedMs);
      if (!this.#mayShow(timeUs)) {
        this.#animationFrame = requestAnimationFrame(showMoment);
        return;
      }
      elapsedMs += passedMs;
      this.shownUs = timeUs;
      this.travel = travel;
      if (explainsLegs) this.remark = travel?.leg.words ?? this.remark;
      if (isOver) this.film = undefined;
      this.view.repaint();
      if (isOver) this.#playNextSlice();
      else this.#animationFrame = requestAnimationFrame(showMoment);
    };
    this.film = film;
    this.#explainsLegs = explainsLegs;
    this.#animationFrame = requestAnimationFrame(showMoment);
    this.view.repaint();
  }
}

/**
 * Choose the request to show: the last one that is not just a renewal, or else the last renewal.
 * @param {Mark[]} attempts
 */
function mostInteresting(attempts) {
  return attempts.findLast(({ what }) => what !== "update") ?? attempts.at(-1);
}

/**
 * Return how long the picture takes to move from one time to another.
 * @param {number} fromUs
 * @param {number} toUs
 */
function filmLengthMs(fromUs, toUs) {
  return Math.min(FILM.longestMs, FILM.baseMs + (toUs - fromUs) / FILM.clusterUsPerMs);
}
