/** The lab: builds all parts, shows the session's current step in them, and handles clicks and keys. */

import { setData } from "../common/dom.js";
import { isDisconnected, listenTo } from "../common/model.js";
import { initialize } from "../common/saved_widget.js";
import { WidgetFrame } from "../frame/frame.js";
import { isReachedByTalk } from "../frame/talk.js";
import { Transport } from "../playback/transport.js";
import { changedFieldsOf, changesBetween } from "../run/changes.js";
import { sessionOf } from "../run/session.js";
import { NO_STEP } from "../run/tape.js";
import { hasOnlyBackup } from "../cluster_picture/layout.js";
import { ClusterPicture, momentOf } from "../cluster_picture/cluster_picture.js";
import { Tabs } from "../tabs/tabs.js";
import { Alarm } from "./alarm.js";
import { CaptionPace } from "./caption_pace.js";
import { withoutBystanders } from "./cast.js";
import { ClusterControls } from "./cluster_controls.js";
import { codeDrawer } from "./code.js";
import { Drawer } from "./drawer.js";
import { EventList } from "./event_list.js";
import { Highlight } from "./highlight.js";
import { Invariants } from "./invariants.js";
import { Layout } from "./layout.js";
import { legendPart } from "./legend.js";
import { Menu } from "./menu.js";
import { Narrator } from "./narrator.js";
import { nextStepOf } from "./next_step.js";
import { isLed, Parts } from "./parts.js";
import { Past } from "./past.js";
import { Prediction } from "./prediction.js";
import { rulesDrawer } from "./rules.js";
import { Sentence } from "./sentence.js";
import { shareDrawer } from "./share.js";
import { captionOfStep } from "./step_caption.js";
import { showGoal } from "./tasks.js";
import { Tour } from "./tour.js";
import { FULL_UNFOLDING_MS, Unfolding } from "./unfolding.js";
import { showVerdict } from "./verdict.js";

/** While the run plays, the animation of a step takes this fraction of the step's time on screen. */
const ANIMATED_FRACTION = 0.8;
/** How much of the picture must be visible before a run starts automatically. */
const VISIBLE_FRACTION = 0.95;
/** How long the page gets to come to rest before that. */
const SETTLE_MS = 600;
const FOCUSABLE = "button, input, select, summary, [tabindex]:not(.raft-lab)";

export class Lab {
  #alarm = new Alarm(() => this.#refreshBand());
  #unfolding = new Unfolding();
  #highlight;
  #pace;
  /** The step that the pictures show. While a step unfolds, this is still the one before it. */
  #shownStep = NO_STEP;
  /**
   * The frame that the pictures show, or undefined if they must be painted again.
   * @type {Frame | undefined}
   */
  #shownFrame;
  /**
   * What the shown step changed.
   * @type {Changes | undefined}
   */
  #changes;
  /**
   * What to call when the lab is closed.
   * @type {(() => void)[]}
   */
  #cleanUps = [];

  /**
   * @param {Model} model
   * @param {HTMLElement} container
   * @param {{label?: string, parent?: WidgetFrame}} [frameOptions] for a lab that is part of another widget
   */
  constructor(model, container, frameOptions = {}) {
    const options = model.get("options") ?? {};
    const session = sessionOf(model);
    const parts = new Parts(options.show, () => this.#arrangeParts(), () => isLed(model));
    this.model = model;
    this.session = session;
    this.parts = parts;
    /** @type {WidgetFrame} */
    this.widgetFrame = new WidgetFrame(container, {
      label: "Raft lab",
      kind: "rl-lab",
      maxHeight: options.height,
      onKey: (event) => this.#runShortcut(event),
      onRoom: () => this.layout.fit(),
      remote: { back: () => this.#turnBack(), forward: () => this.#turnForward() },
      ...frameOptions,
    });
    this.root = this.widgetFrame.root;
    this.#highlight = new Highlight(this.root);
    this.#pace = new CaptionPace(session, () => this.#refreshBand());
    const past = new Past(this, (recording, holder) => new Lab(recording, holder, { label: "How this happened" }));
    /** @type {Narrator} */
    this.narrator = new Narrator(this, past, () => this.#revealCaption());

    /** @type {(target: Target, anchor: HTMLElement | SVGElement) => void} */
    const onClick = (target, anchor) => this.#onClicked(target, anchor);
    this.clusterPicture = new ClusterPicture(onClick);
    this.tabs = new Tabs(session, parts, onClick);
    this.controls = new ClusterControls(session, parts, (servers) => this.clusterPicture.mark(servers));
    this.sentence = new Sentence(parts, this.controls);
    this.events = new EventList(session, this.controls, onClick);
    this.transport = new Transport(session, parts, () => this.#finishAnimation(), this.narrator);
    this.invariants = new Invariants(session, options.withholds_all_clear);
    this.menu = new Menu(session, parts, this.controls);
    this.prediction = new Prediction(session, () => this.narrator.goOn());
    this.tour = new Tour(session, options.tour, () => this.#paintNextStep(), () => this.#finishAnimation());
    /** @type {Drawer[]} */
    this.drawers = this.#createDrawers();
    /** @type {Layout} */
    this.layout = new Layout(this);

    this.#listenToUser();
    if (options.verdict) this.#cleanUps.push(showVerdict(this.widgetFrame.aside, options.verdict));
    this.#connect();
    if (options.play !== undefined) this.#playOnceVisible(options.play);
  }

  close() {
    this.narrator.past.closePrologue();
    for (const cleanUp of this.#cleanUps) cleanUp();
    this.session.detach(this.model);
    this.#unfolding.cancel();
    this.#alarm.cancel();
    this.#pace.close();
    this.widgetFrame.close();
  }

  // Setting up

  #createDrawers() {
    const { session } = this;
    const drawers = [
      codeDrawer(session),
      shareDrawer(session, this.clusterPicture.svg, this.root, this.model.get("options")?.link),
      new Drawer("rl-legend", () => "How to read this", () => legendPart(session.frame.relative)),
    ];
    return session.hasRules ? [rulesDrawer(session, this.controls), ...drawers] : drawers;
  }

  #listenToUser() {
    const { root, clusterPicture } = this;
    /** @param {Event} event */
    const targetOf = (event) => /** @type {Element} */ (event.target);
    root.addEventListener("pointerdown", (event) => this.#onPointerDown(targetOf(event)));
    root.addEventListener("click", (event) => this.prediction.chooseEntryAt(targetOf(event)));
    for (const type of ["click", "keydown"]) root.addEventListener(type, () => this.#pace.dismiss(), true);
    root.addEventListener("pointerenter", () => this.session.probe());
    clusterPicture.element.addEventListener("dblclick", (event) => this.#deliverMessageAt(targetOf(event)));
  }

  /** Show what the model and the session have now, and follow their changes. */
  #connect() {
    const { model, session } = this;
    const updateQuestion = () => this.prediction.ask(model.get("options")?.ask, model);
    let wasSolved = false;
    const updateGoal = () => {
      const progress = model.get("progress");
      showGoal(this.layout.goal, progress);
      this.#paintNextStep();
      // Stay at the moment of success. For "Find out", the kernel reports it before the run has been shown.
      if (progress?.solved && !wasSolved && session.playing && !session.telling.isMoving) session.pause();
      wasSolved = Boolean(progress?.solved);
    };
    updateQuestion();
    updateGoal();
    this.#cleanUps = [
      ...this.#cleanUps,
      this.layout.close,
      this.clusterPicture.close,
      this.tabs.close,
      this.tour.close,
      this.transport.close,
      this.transport.toolbar.close,
      listenTo(model, { "change:options": updateQuestion, "change:progress": updateGoal }),
      session.listen((news) => this.#onNews(news)),
    ];
    session.attach(model, () => isDisconnected(this.root));
    this.#arrangeParts();
    this.widgetFrame.showNotice(session.notice);
  }

  /**
   * Start the run automatically once the whole picture is visible, because JupyterLab scrolls on after each cell.
   * @param {number} firstStep where the run starts; if the user has left that step by then, nothing is played
   */
  #playOnceVisible(firstStep) {
    const observer = new IntersectionObserver(([{ intersectionRatio }]) => {
      if (intersectionRatio < VISIBLE_FRACTION) return;
      observer.disconnect();
      const timer = setTimeout(() => this.session.playIntroduction(firstStep), SETTLE_MS);
      this.#cleanUps.push(() => clearTimeout(timer));
    }, { threshold: VISIBLE_FRACTION });
    observer.observe(this.widgetFrame.picture);
    this.#cleanUps.push(() => observer.disconnect());
  }

  #arrangeParts() {
    this.layout.arrange();
    this.#repaint();
    this.widgetFrame.measure();
    this.layout.fit();
  }

  // Painting

  /** @param {News} news */
  #onNews(news) {
    const { session } = this;
    switch (news) {
      case "glide":
        if (!this.#unfolding.isMessageArriving) this.clusterPicture.glide(session.player.timeUs());
        break;
      case "notice":
        this.widgetFrame.showNotice(session.notice);
        break;
      case "requests":
        setData(this.root, { asking: !session.isSettled });
        break;
      case "repaint":
        this.#repaint();
        break;
      case "steps":
        this.#paint();
        this.tabs.repaintView();
        break;
      case "cursor":
      case "play":
        this.#paint();
    }
  }

  /** Paint the same step again, because other actions are possible now. */
  #repaint() {
    this.#shownFrame = undefined;
    this.#paint();
  }

  /** Show the session's current step. Each part updates only what has changed. */
  #paint() {
    const { session } = this;
    if (!session.isReady) return;
    setData(this.root, { cursor: session.cursor });
    const isAlreadyUnfolding = this.#unfolding.stepId === session.cursor;
    if (!isAlreadyUnfolding) this.#showCurrentStep();
    else if (this.#unfolding.isExplained) this.#paintExplanation();
    this.#paintNextStep();
    setData(this.root, { playing: session.playing, dead: session.isReadOnly });
    // The site's playground keeps its address and its switches up to date with this.
    this.root.dispatchEvent(new CustomEvent("lab-painted", { bubbles: true, detail: session }));
  }

  /** Show the current step: little by little if it follows the one on screen or we skipped to it, and else at once. */
  #showCurrentStep() {
    const { cursor, step, frame } = this.session;
    const wasInterrupted = this.#unfolding.cancel();
    const isNewStep = cursor !== this.#shownStep;
    if (isNewStep && this.#canUnfold()) {
      // After a skip, begin with the step before, so that users still see how this one happened.
      if (step.parent !== this.#shownStep) this.#showInPicture(step.parent);
      this.#unfold();
    } else if (isNewStep || wasInterrupted || frame !== this.#shownFrame) {
      this.#paintStep({ animate: false });
    }
    const isUnfolding = this.#unfolding.stepId !== NO_STEP; // then the explanation comes later, as one of its phases
    if (!isUnfolding) this.#paintExplanation();
  }

  /** Whether the present step is animated: it follows the step that is shown, or the user has skipped ahead to it. */
  #canUnfold() {
    const { step, hasSkipped } = this.session;
    return step.parent !== NO_STEP && (step.parent === this.#shownStep || hasSkipped);
  }

  /**
   * Show a step in the picture only, as the starting point of an animation.
   * @param {number} stepId
   */
  #showInPicture(stepId) {
    this.#shownStep = stepId;
    this.clusterPicture.show(this.#momentOf(stepId));
  }

  /**
   * Collect what the picture needs to show a step. After "More", it shows everyone.
   * @param {number} stepId
   */
  #momentOf(stepId) {
    const { session: { tape }, parts, tour } = this;
    const moment = momentOf(tape, stepId);
    if (parts.showsAll) return moment;
    const sendsCustomers = tour.plan?.moves.some(({ at }) => at in (moment.frame.clients ?? {}));
    const hasTask = sendsCustomers || Boolean(this.model.get("progress")?.task);
    const showsIdle = hasTask || parts.has("commands") || hasOnlyBackup(moment.frame);
    return { ...moment, frame: withoutBystanders(moment.frame, tape.frame(tape.branch[0]), showsIdle) };
  }

  #unfold() {
    const { step, frame, playing, player } = this.session;
    const availableMs = playing ? player.stayMs() * ANIMATED_FRACTION : FULL_UNFOLDING_MS;
    this.#unfolding.begin(step.id, availableMs, {
      arrive: (durationMs) => this.clusterPicture.arrive(step, frame.time_us, durationMs),
      change: (replyDelayMs) => this.#paintStep({ animate: true, replyDelayMs }),
      explain: () => this.#paintExplanation(),
      end: () => {
        const isRepaintDue = this.#shownFrame === undefined; // it was asked for while the step unfolded
        if (isRepaintDue) this.#paint();
      },
    });
  }

  /**
   * Show the rest of the step that is unfolding at once.
   * @returns {boolean} whether there was one
   */
  #finishAnimation() {
    const wasUnfolding = this.#unfolding.finish();
    const wasStill = this.#alarm.finish();
    if (!wasUnfolding && !wasStill) return false;
    this.clusterPicture.finish();
    return true;
  }

  /**
   * End the motion that comes before a step's caption.
   * @returns {boolean} false if the caption is already on screen
   */
  #revealCaption() {
    return (!this.#unfolding.isExplained || this.#alarm.isImminent) && this.#finishAnimation();
  }

  /**
   * Show the state after the current step, and mark what the step changed.
   * @param {{animate: boolean, replyDelayMs?: number}} motion whether messages fly to their new places, and how long
   *   they wait first
   */
  #paintStep({ animate, replyDelayMs = 0 }) {
    const { tape, frame, cursor, guide, telling } = this.session;
    const server = telling.stop?.server;
    const focusOfKeyStep = server ? { server } : undefined;
    const focus = guide.focus?.step === cursor ? guide.focus : focusOfKeyStep;
    const before = tape.frameBefore(cursor);
    this.#shownFrame = frame;
    this.#shownStep = cursor;
    this.#changes = before ? changesBetween(before, frame) : undefined;
    const changed = changedFieldsOf(this.#changes ?? {});

    this.#alarm.update(tape, cursor, animate);
    const moment = this.#momentOf(cursor);
    this.layout.update(moment.frame);
    this.clusterPicture.show({ ...moment, focus }, { animate, replyDelayMs });
    this.tabs.update(frame, before, changed);
    this.controls.update();
    if (!this.events.element.hidden) this.events.update();
    this.menu.update();
    for (const drawer of this.drawers) drawer.update();
    this.#highlight.update();
  }

  #paintExplanation() {
    setData(this.root, { step: this.#shownStep });
    this.#paintBand();
    this.sentence.update(this.session.tape.step(this.#shownStep), this.#changes);
    if (this.parts.has("invariants")) this.invariants.update();
    this.prediction.update();
    this.tour.update();
    this.#paintNextStep();
  }

  /** Make the one control stand out that the lab asks for. */
  #paintNextStep() {
    if (!this.session.isReady) return;
    const next = nextStepOf(this);
    setData(this.root, { guided: next.isGuided });
    this.narrator.update();
    this.transport.update(next);
    this.controls.emphasise(next.asksFor ?? "");
    this.clusterPicture.invite(next.asksFor ?? "");
  }

  /** Paint the band again, unless the next step is about to bring its own caption. */
  #refreshBand() {
    if (!this.#unfolding.isExplained) return;
    this.#paintBand();
    this.narrator.update();
  }

  #paintBand() {
    const { disaster, isAnnouncing } = this.#alarm;
    this.widgetFrame.showDisaster(disaster !== undefined);
    const hasGoal = !this.layout.goal.hidden;
    const verdict = this.widgetFrame.aside.querySelector(".rl-verdict")?.textContent ?? "";
    const clock = this.transport.toolbar.loneClockPart();
    const aside = { hasGoal, verdict, clock, showsSingleSteps: this.parts.showsSingleSteps };
    const texts = captionOfStep(this.session, this.#shownStep, this.#alarm, aside);
    this.widgetFrame.caption.show(this.#pace.readablePart(this.#shownStep, texts));
    this.narrator.caption = texts;
    this.transport.showDisaster(isAnnouncing);
  }

  // Clicks and keys

  /**
   * Do what a presenter's remote means by "next": the next key step, the tour's next move, or a single step.
   * If something is still moving, only show its end.
   * @returns {boolean} false if the tour, the question or the recorded run has ended, and the talk should go on
   */
  #turnForward() {
    const { session, tour, prediction, narrator } = this;
    if (!session.isReady || narrator.goOn()) return true;
    if (tour.plan) return tour.goOn();
    if (this.#revealCaption()) return true;
    if (prediction.isAsked) return prediction.goOn();
    if (this.model.get("progress")?.task && session.atTip) return false; // steps alone do not solve a puzzle
    if (narrator.invitesToPast) narrator.past.tell();
    else if (session.atTip && isReachedByTalk(this.root)) return false; // new steps would hold up the talk for ever
    else this.transport.shortcuts["."]();
    return true;
  }

  /**
   * Take back a key step, the tour's latest move, or a single step.
   * @returns {boolean} false at the beginning
   */
  #turnBack() {
    const { session } = this;
    if (!session.isReady || this.narrator.goBack()) return true;
    if (this.tour.plan) return this.tour.goBack();
    if (this.prediction.isAsked) return this.prediction.goBack();
    const canGoBack = session.step.parent !== NO_STEP;
    this.transport.shortcuts.ArrowLeft();
    return canGoBack;
  }

  /**
   * Cut or mend the cable, or open the menu of what was clicked. A click on a server goes to an open form or question
   * instead, if there is one, and a click that a tour has asked for makes its move.
   * @param {Target} subject
   * @param {HTMLElement | SVGElement} anchor
   */
  #onClicked(subject, anchor) {
    if (this.tour.choose(subject)) return;
    if (subject.kind === "scissors") {
      const { a, b } = subject;
      if (this.session.isReadOnly) this.menu.open({ kind: "link", a, b }, anchor); // it says why nothing can be cut
      else this.controls.cutOrMend(a, b);
      return;
    }
    if (subject.kind === "server") {
      if (this.controls.chooseServer(subject.id)) return;
      if (this.prediction.choose(subject.id)) return;
    }
    this.session.pause();
    this.menu.open(subject, anchor);
  }

  /**
   * Deliver a message after a double click on it.
   * @param {Element} target
   */
  #deliverMessageAt(target) {
    const id = target.closest("[data-message]")?.getAttribute("data-message") ?? "";
    const canDeliver = this.session.frame.messages[id]?.can.deliver === "";
    if (!canDeliver) return;
    this.menu.close({ restoreFocus: true });
    this.controls.perform({ verb: "deliver", args: [id] });
  }

  /**
   * Close the menu after a click outside of it, and take the focus so that the keys work.
   * @param {Element} target
   */
  #onPointerDown(target) {
    if (!this.menu.element.contains(target)) this.menu.close({ restoreFocus: false });
    if (!target.closest(FOCUSABLE)) this.root.focus({ preventScroll: true });
  }

  /**
   * @param {KeyboardEvent} event
   * @returns {boolean} whether the lab uses this key
   */
  #runShortcut(event) {
    if (!this.session.isReady) return false;
    if (!event.shiftKey && this.narrator.onKey(event.key)) return true;
    if (event.key === "Escape") return this.controls.cancel();
    const isAliasOfStep = event.key === "ArrowRight" && event.shiftKey; // the usual key of the button Step is "."
    const shortcut = this.transport.shortcuts[isAliasOfStep ? "." : event.key];
    if (!shortcut) return false;
    shortcut();
    return true;
  }
}

export default {
  initialize,
  /** @param {{model: Model, el: HTMLElement, frameOptions?: {label?: string, parent?: WidgetFrame}}} context */
  render({ model, el, frameOptions }) {
    const lab = new Lab(model, el, frameOptions);
    return () => lab.close();
  },
};
