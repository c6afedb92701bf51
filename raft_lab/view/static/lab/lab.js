/** The lab: builds all parts, and connects them. painter.js shows a step in them, and input.js handles the user. */

import { ClusterPicture } from "../cluster_picture/cluster_picture.js";
import { isDisconnected, listenTo } from "../common/model.js";
import { initialize } from "../common/saved_widget.js";
import { WidgetFrame } from "../frame/frame.js";
import { Transport } from "../playback/transport.js";
import { sessionOf } from "../run/session.js";
import { Tabs } from "../tabs/tabs.js";
import { ClusterControls } from "./cluster_controls.js";
import { codeDrawer } from "./code.js";
import { Drawer } from "./drawer.js";
import { EventList } from "./event_list.js";
import { Input } from "./input.js";
import { Invariants } from "./invariants.js";
import { Layout } from "./layout.js";
import { legendPart } from "./legend.js";
import { Menu } from "./menu.js";
import { Narrator } from "./narrator.js";
import { Painter } from "./painter.js";
import { isLed, Parts } from "./parts.js";
import { Past } from "./past.js";
import { Prediction } from "./prediction.js";
import { rulesDrawer } from "./rules.js";
import { Sentence } from "./sentence.js";
import { shareDrawer } from "./share.js";
import { Story } from "./story.js";
import { showGoal } from "./tasks.js";
import { Tour } from "./tour.js";
import { showVerdict } from "./verdict.js";

/**
 * For a lab that is part of another widget. In that widget's frame, it has a strip only if it is given a task.
 * @typedef {{label?: string, parent?: WidgetFrame, task?: import("../frame/strip.js").Strip}} Embedding
 */

/** How much of the picture must be visible before a run starts automatically. */
const VISIBLE_FRACTION = 0.95;
/** How long the page gets to come to rest before that. */
const SETTLE_MS = 600;

export class Lab {
  /**
   * What to call when the lab is closed.
   * @type {(() => void)[]}
   */
  #cleanUps = [];

  /**
   * @param {Model} model
   * @param {HTMLElement} container
   * @param {Embedding} [frameOptions]
   * @param {(lab: Lab) => import("../workbench/bench.js").Bench} [makeBench] for a lab that shows its code
   */
  constructor(model, container, frameOptions = {}, makeBench) {
    const options = model.get("options") ?? {};
    const session = sessionOf(model);
    const parts = new Parts(options.show, () => this.#arrangeParts(), () => isLed(model));
    const input = new Input(this);
    this.model = model;
    this.task = frameOptions.task;
    this.session = session;
    this.parts = parts;
    /** @type {WidgetFrame} */
    this.widgetFrame = new WidgetFrame(container, {
      label: "Raft lab",
      kind: "rl-lab",
      maxHeight: options.height,
      onKey: (event) => input.runShortcut(event),
      onRoom: () => this.layout.fit(),
      remote: { back: () => input.turnBack(), forward: () => input.turnForward() },
      ...frameOptions,
    });
    this.root = this.widgetFrame.root;
    const showsVerdict = Boolean(options.verdict);
    this.root.classList.toggle("rl-judged", showsVerdict);
    this.story = new Story(session, options.story);
    /** @type {Painter} */
    this.painter = new Painter(this);
    const past = new Past(this, (recording, holder) => new Lab(recording, holder, { label: "How this happened" }));
    /** @type {Narrator} */
    this.narrator = new Narrator(this, past, () => this.painter.revealCaption());

    /** @type {(target: Target, anchor: HTMLElement | SVGElement) => void} */
    const onClick = (target, anchor) => input.onClicked(target, anchor);
    this.onClick = onClick;
    /** @type {import("../workbench/bench.js").Bench | undefined} */
    this.bench = makeBench?.(this);
    /** @type {ClusterPicture} */
    this.clusterPicture = this.bench?.picture ?? new ClusterPicture(onClick);
    this.tabs = new Tabs(session, parts, onClick);
    this.controls = new ClusterControls(
      session,
      parts,
      (servers) => this.clusterPicture.mark(servers),
      () => this.painter.paintNextStep(),
    );
    this.sentence = new Sentence(parts, this.controls);
    this.events = new EventList(session, this.controls, onClick);
    this.transport = new Transport(session, parts, () => this.painter.finishAnimation(), this.narrator);
    this.invariants = new Invariants(session, options.withholds_all_clear);
    this.menu = new Menu(session, parts, this.controls);
    this.prediction = new Prediction(session, () => this.narrator.goOn());
    this.tour = new Tour(
      session,
      options.tour,
      this.widgetFrame.strip,
      () => this.painter.paintNextStep(),
      () => this.painter.finishAnimation(),
    );
    /** @type {Drawer[]} */
    this.drawers = this.#createDrawers();
    /** @type {Layout} */
    this.layout = new Layout(this);

    input.listen();
    if (showsVerdict) this.#cleanUps.push(showVerdict(this.widgetFrame.aside, options.verdict));
    if (options.banner) this.#cleanUps.push(showVerdict(this.widgetFrame.sheet, options.banner));
    this.#connect();
    if (options.play !== undefined) this.#playOnceVisible(options.play);
  }

  /** Does the lab ask something of its reader, or show code, or belong to another widget? Otherwise, it is a free lab. */
  get hasTask() {
    const { tour, ask, hasOwnButton } = this.model.get("options") ?? {};
    const goal = this.model.get("progress")?.task;
    return Boolean(tour || ask || goal || hasOwnButton || this.bench || this.widgetFrame.options.parent);
  }

  close() {
    this.narrator.past.closePrologue();
    for (const cleanUp of this.#cleanUps) cleanUp();
    this.session.detach(this.model);
    this.painter.close();
    this.bench?.close();
    this.widgetFrame.close();
  }

  #createDrawers() {
    const { session } = this;
    const drawers = [
      codeDrawer(session),
      shareDrawer(session, this.clusterPicture.svg, this.root, this.model.get("options")?.link),
      new Drawer("rl-legend", () => "How to read this", () => legendPart(session.frame.relative)),
    ];
    return session.hasRules ? [rulesDrawer(session, this.controls), ...drawers] : drawers;
  }

  /** Show what the model and the session have now, and follow their changes. */
  #connect() {
    const { model, session } = this;
    const updateQuestion = () => this.prediction.ask(model.get("options")?.ask, model);
    let wasSolved = false;
    const updateGoal = () => {
      const progress = model.get("progress");
      showGoal(this.layout.goal, progress, model.get("options")?.ask?.text ?? "");
      this.painter.paintNextStep();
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
      listenTo(model, { "change:options": updateGoal }),
      session.listen((news) => this.painter.onNews(news)),
      session.listen(() => this.story.update()),
    ];
    session.attach(model, () => isDisconnected(this.root));
    this.#arrangeParts();
    this.story.update();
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
    this.painter.repaint();
    this.widgetFrame.measure();
    this.layout.fit();
  }
}

export default {
  initialize,
  /** @param {{model: Model, el: HTMLElement, frameOptions?: Embedding}} context */
  render({ model, el, frameOptions }) {
    const lab = new Lab(model, el, frameOptions);
    return () => lab.close();
  },
};
