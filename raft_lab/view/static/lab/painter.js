/** Show the session's current step in all parts of a lab: at once, or little by little, with its caption last. */

import { momentOf } from "../cluster_picture/cluster_picture.js";
import { hasOnlyBackup } from "../cluster_picture/layout.js";
import { setData } from "../common/dom.js";
import { showStrip } from "../frame/strip.js";
import { changedFieldsOf, changesBetween } from "../run/changes.js";
import { NO_STEP } from "../run/tape.js";
import { Alarm } from "./alarm.js";
import { CaptionPace } from "./caption_pace.js";
import { withoutBystanders } from "./cast.js";
import { Highlight } from "./highlight.js";
import { instructionOf } from "./instruction.js";
import { nextStepOf } from "./next_step.js";
import { captionOfStep } from "./step_caption.js";
import { FULL_UNFOLDING_MS, Unfolding } from "./unfolding.js";

/** While the run plays, the animation of a step takes this fraction of the step's time on screen. */
const ANIMATED_FRACTION = 0.8;

export class Painter {
  #alarm = new Alarm(() => this.#refreshBand());
  #unfolding = new Unfolding();
  #highlight;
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

  /** @param {import("./lab.js").Lab} lab needs its session and its root now, and its parts only when it is painted */
  constructor(lab) {
    this.lab = lab;
    this.#highlight = new Highlight(lab.root);
    /** Keeps a caption on screen long enough to be read. */
    this.pace = new CaptionPace(lab.session, () => this.#refreshBand());
  }

  close() {
    this.#unfolding.cancel();
    this.#alarm.cancel();
    this.pace.close();
  }

  /**
   * Paint what the session's news has changed.
   * @param {News} news
   */
  onNews(news) {
    const { session } = this.lab;
    switch (news) {
      case "glide":
        if (!this.#unfolding.isMessageArriving) this.lab.clusterPicture.glide(session.player.timeUs());
        break;
      case "due":
        this.#unfolding.finish(); // in a busy browser, its timers can be late
        break;
      case "notice":
        this.lab.widgetFrame.showNotice(session.notice);
        break;
      case "requests":
        setData(this.lab.root, { asking: !session.kernel.isSettled });
        break;
      case "repaint":
        this.repaint();
        break;
      case "steps":
        this.#paint();
        this.lab.tabs.repaintView();
        break;
      case "cursor":
      case "play":
        this.#paint();
    }
  }

  /** Paint the same step again, because other actions are possible now. */
  repaint() {
    this.#shownFrame = undefined;
    this.#paint();
  }

  /** Show the session's current step. Each part updates only what has changed. */
  #paint() {
    const { session } = this.lab;
    if (!session.isReady) return;
    setData(this.lab.root, { cursor: session.cursor });
    const isAlreadyUnfolding = this.#unfolding.stepId === session.cursor;
    if (!isAlreadyUnfolding) this.#showCurrentStep();
    else if (this.#unfolding.isExplained) this.#paintExplanation();
    this.paintNextStep();
    setData(this.lab.root, { playing: session.playing, dead: session.isReadOnly });
    // The site's playground keeps its address and its switches up to date with this.
    this.lab.root.dispatchEvent(new CustomEvent("lab-painted", { bubbles: true, detail: session }));
  }

  /** Show the current step: little by little if it follows the one on screen or we skipped to it, and else at once. */
  #showCurrentStep() {
    const { cursor, step, frame } = this.lab.session;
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
    const { step, hasSkipped } = this.lab.session;
    return !this.lab.bench && step.parent !== NO_STEP && (step.parent === this.#shownStep || hasSkipped);
  }

  /**
   * Show a step in the picture only, as the starting point of an animation.
   * @param {number} stepId
   */
  #showInPicture(stepId) {
    this.#shownStep = stepId;
    this.lab.clusterPicture.show(this.#momentOf(stepId));
  }

  /**
   * Collect what the picture needs to show a step. After "More", it shows everyone.
   * @param {number} stepId
   */
  #momentOf(stepId) {
    const { session: { tape }, parts, tour, story } = this.lab;
    const moment = { ...momentOf(tape, stepId), has_large_timers: !this.lab.hasTask };
    if (story.innerAlarmOf(moment.frame)) moment.frame = { ...moment.frame, disaster: undefined };
    if (parts.showsAll) return moment;
    const sendsCustomers = tour.plan?.moves.some(({ at }) => at in (moment.frame.clients ?? {}));
    const hasTask = sendsCustomers || Boolean(this.lab.model.get("progress")?.task);
    const showsIdle = hasTask || parts.has("commands") || hasOnlyBackup(moment.frame);
    return { ...moment, frame: withoutBystanders(moment.frame, tape.frame(tape.branch[0]), showsIdle) };
  }

  #unfold() {
    const { step, frame, playing, player } = this.lab.session;
    const availableMs = playing ? player.stayMs() * ANIMATED_FRACTION : FULL_UNFOLDING_MS;
    this.#unfolding.begin(step.id, availableMs, {
      arrive: (durationMs) => this.lab.clusterPicture.arrive(step, frame.time_us, durationMs),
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
  finishAnimation() {
    const wasUnfolding = this.#unfolding.finish();
    const wasStill = this.#alarm.finish();
    if (!wasUnfolding && !wasStill) return false;
    this.lab.clusterPicture.finish();
    return true;
  }

  /**
   * End the motion that comes before a step's caption.
   * @returns {boolean} false if the caption is already on screen
   */
  revealCaption() {
    return (!this.#unfolding.isExplained || this.#alarm.isImminent) && this.finishAnimation();
  }

  /**
   * Show the state after the current step, and mark what the step changed.
   * @param {{animate: boolean, replyDelayMs?: number}} motion whether messages fly to their new places, and how long
   *   they wait first
   */
  #paintStep({ animate, replyDelayMs = 0 }) {
    const { tape, frame, cursor, guide, telling } = this.lab.session;
    const server = telling.stop?.server;
    const focusOfKeyStep = server ? { server } : undefined;
    const focus = guide.focus?.step === cursor ? guide.focus : focusOfKeyStep;
    const before = tape.frameBefore(cursor);
    this.#shownFrame = frame;
    this.#shownStep = cursor;
    this.#changes = before ? changesBetween(before, frame) : undefined;
    const changed = changedFieldsOf(this.#changes ?? {});

    this.#alarm.update(tape, cursor, animate, this.lab.story.innerAlarmOf(frame) !== "");
    const moment = this.#momentOf(cursor);
    this.lab.layout.update(moment.frame);
    this.lab.clusterPicture.show({ ...moment, focus }, { animate, replyDelayMs });
    this.lab.tabs.update(frame, before, changed);
    this.lab.controls.update();
    if (!this.lab.events.element.hidden) this.lab.events.update();
    this.lab.menu.update();
    for (const drawer of this.lab.drawers) drawer.update();
    this.#highlight.update();
  }

  #paintExplanation() {
    setData(this.lab.root, { step: this.#shownStep });
    this.#paintBand();
    this.lab.sentence.update(this.lab.session.tape.step(this.#shownStep), this.#changes);
    if (this.lab.parts.has("invariants")) this.lab.invariants.update();
    this.lab.prediction.update();
    this.lab.tour.update();
    this.paintNextStep();
  }

  /** Make the one control stand out that the lab asks for. */
  paintNextStep() {
    if (!this.lab.session.isReady) return;
    const next = nextStepOf(this.lab);
    setData(this.lab.root, { guided: next.isGuided });
    this.lab.narrator.update();
    this.lab.transport.update(next, this.#paintStrip(next));
    this.lab.controls.emphasise(next.asksFor ?? "");
    this.lab.clusterPicture.invite(next.asksFor ?? "");
  }

  /**
   * Show the instruction, and return the main button. A widget around the lab may have a strip of its own instead.
   * @param {import("./next_step.js").NextStep} next
   */
  #paintStrip(next) {
    const { widgetFrame, transport, tour, narrator, task, model } = this.lab;
    if (model.get("options")?.hasOwnButton || (widgetFrame.options.parent && !task)) return undefined;
    const main = tour.strip && !narrator.action ? undefined : transport.mainMove(next);
    const controls = transport.toolbar.stripPart();
    const usual = {
      ...instructionOf(this.lab, main && next.awaits),
      ...controls && { controls },
      ...main && { main, choices: [] },
    };
    const strip = this.lab.bench?.strip(usual) ?? usual;
    showStrip(widgetFrame, strip);
    return main && (strip.main || undefined);
  }

  /** Paint the band again, unless the next step is about to bring its own caption. */
  #refreshBand() {
    if (!this.#unfolding.isExplained) return;
    this.#paintBand();
    this.paintNextStep();
  }

  #paintBand() {
    const { disaster, isAnnouncing } = this.#alarm;
    this.lab.widgetFrame.showDisaster(disaster !== undefined);
    const hasGoal = !this.lab.layout.goal.hidden;
    const verdict = this.lab.widgetFrame.aside.querySelector(".rl-verdict")?.textContent ?? "";
    const clock = this.lab.transport.toolbar.loneClockPart();
    const innerAlarm = this.lab.story.innerAlarmOf(this.lab.session.tape.frame(this.#shownStep));
    const aside = { hasGoal, verdict, clock, innerAlarm, tellsAStrip: Boolean(this.lab.story.plan) };
    const texts = captionOfStep(this.lab.session, this.#shownStep, this.#alarm, aside);
    const isAllTheirs = this.lab.session.tape.frame(this.#shownStep).modified === "your code";
    if (this.lab.bench?.code?.own.length && isAllTheirs && !clock) texts.badges = undefined; // the lines show that
    this.lab.widgetFrame.caption.show(this.pace.readablePart(this.#shownStep, texts));
    this.lab.narrator.caption = texts;
    this.lab.transport.isAtDisaster = isAnnouncing;
    this.lab.bench?.paintBand();
  }
}
