import { create, fill, make, markup, onKeys, prefersStillness, setData } from "../common/dom.js";
import { iconPart } from "../common/icons.js";
import { listenTo } from "../common/model.js";
import { initialize } from "../common/saved_widget.js";
import { followTheme } from "../common/theme.js";
import { Drawer } from "../lab/drawer.js";
import { Film } from "./film.js";
import { ElectionHistory, inWords, REQUEST_US, seconds } from "./history.js";
import { fullRecord, recordCard } from "./lease.js";
import { marksLegend } from "./marks.js";
import { podCard, serversCard } from "./cards.js";
import { shareContent } from "./share.js";
import { Timeline } from "./timeline.js";
import { trialForm } from "./trial.js";
import { wayOf } from "./ways.js";
import { Wires } from "./wires.js";

/** The picture of an election in Kubernetes: the path from the pods to the servers of etcd and, below it, a timeline of what happened. */

const WINDOWS = new Map([["20 s", 20e6], ["1 min", 60e6], ["3 min", 180e6]]);
const PLAY_MS = 500;
/** How many milliseconds a request takes for each leg of its path: normally, and if the user follows it. */
const [PASSING_MS, FOLLOWED_MS] = [240, 1000];
const PATIENCE_MS = 4000;
const UNANSWERED =
  "The kernel has not answered yet. Either a cell is still running, or the connection to Jupyter is lost.";
const NO_KERNEL = "The kernel is gone. Run this cell again, or play what is recorded.";

class Electors {
  #shown = 0; // the time on screen
  #live = true; // Does the picture follow the newest time?
  #playing = false;
  #waits = false;
  #patience = 0;
  #dead = false;
  #follows = false;
  #told = ""; // what to show instead of the latest event: the followed request, or why something was refused
  #refused = false;
  #line = ""; // the run as a line of text, if the user has asked for it since it changed
  #motion = 0;
  /** @type {Film | undefined} what is moving */
  #film;
  /** @type {Moment | undefined} */
  #moment;
  #window = 60e6;
  #pause = "20";
  #isOpen = false;
  #body = make("div", { class: "rl-body" });
  /** The ways to let time run, with a button and a key for each. @type {[words: string, key: string, run: () => void][]} */
  #runs = [
    ["Run 1 s", ".", () => this.#run(1)],
    ["Run 10 s", "t", () => this.#run(10)],
    ["Next leader", "l", () => this.#goOn(this.history.nextLeader(this.#shown), { do: "until_leader" })],
    ["Next request", "r", () => this.#next()],
  ];

  /** @param {Model} model @param {HTMLElement} el */
  constructor(model, el) {
    this.model = model;
    this.history = new ElectionHistory(model.get("picture"));
    this.#shown = this.history.now;
    const clash = this.history.overlaps.find(({ what, to }) => what === "works" && to < this.history.now);
    this.#announce(this.history.picture.result || (clash && inWords(clash)));
    const paint = () => this.#paint();
    this.timeline = new Timeline((t) => this.#look(t), (mark) => this.#follow(mark), paint);
    this.wires = new Wires(paint);
    const share = () => this.#go({ do: "share" });
    const form = trialForm((wish) => this.#go(wish));
    this.drawers = [
      ...(this.history.picture.live ? [] : [new Drawer("", () => "Try your own lease settings", () => [form])]),
      new Drawer("", () => "What the marks mean", marksLegend),
      new Drawer("", () => "All fields of the record", () => fullRecord(this.history, this.#shown)),
      new Drawer("", () => "Share", () => shareContent(this.history.picture.script, this.#line, share, this.#dead)),
    ];
    this.root = create`
      <div class="raft-lab raft-electors" tabindex="-1" role="region" aria-label="Leader election in Kubernetes">${this.#body}</div>`;
    onKeys(this.root, ({ key }) => this.#command(key));
    el.append(this.root);
    const change = () => this.#hear({ news: { ...model.get("picture"), replaces: true } });
    this.followed = [
      followTheme(this.root),
      listenTo(model, { "msg:custom": (content) => this.#hear(content), "change:picture": change }),
      this.timeline.close,
      this.wires.close,
    ];
    this.#ask({ do: "hello" });
  }

  /** Show a result with the whole run, if there is one. @param {string} [result] by default, that of a trial */
  #announce(result = this.history.picture.result) {
    if (!result) return;
    this.#say(result);
    this.#window = [...WINDOWS.values()].find((us) => us >= this.history.now) ?? this.#window;
  }

  // Time

  /** Show another time. The pods are not affected. @param {number} t */
  #look(t) {
    this.#say("");
    this.#shown = Math.max(0, Math.min(t, this.history.now));
    this.#live = this.#shown >= this.history.now;
    this.#stop();
  }

  /** Whether time is passing now, in a live cluster or because we keep asking the kernel to run. */
  get #flows() {
    const { live } = this.history.picture;
    return live ? !live.paused : this.#playing;
  }

  #toggle() {
    if (this.history.picture.live) return this.#ask({ do: "live", paused: this.#flows, quiet: true });
    if (this.#playing) return this.#stop();
    this.#playing = true;
    this.#more();
  }

  #stop() {
    this.#playing = false;
    this.#film = this.#moment = undefined;
    cancelAnimationFrame(this.#motion);
    this.#paint();
  }

  /** While playing, show the next half second, or ask the kernel for it. Without a kernel, start over when the run ends. */
  #more() {
    if (!this.#playing || this.#waits) return;
    const { now } = this.history;
    if (this.#dead && this.#shown >= now) this.#shown = 0;
    if (this.#shown < now) this.#glide(this.#shown, Math.min(now, this.#shown + PLAY_MS * 1e3));
    else this.#ask({ do: "run", seconds: PLAY_MS / 1e3, quiet: true });
  }

  /** @param {Record<string, unknown>} wish */
  #go(wish) {
    this.#playing = false;
    this.#ask(wish);
  }

  /** @param {number} seconds */
  #run(seconds) {
    const to = this.#shown + seconds * 1e6;
    this.#goOn(to, { do: "run", seconds: this.#live ? seconds : (to - this.history.now) / 1e6 });
  }

  /** Go on from the time on screen: show again what is recorded, or ask the kernel. @param {number | undefined} to @param {Record<string, unknown>} wish */
  #goOn(to, wish) {
    if (this.#live || to === undefined || to > this.history.now) return this.#go(wish);
    this.#stop();
    this.#glide(this.#shown, to);
  }

  /** The user's latest action as a line of Python, or undefined. The start of a pod is part of how the run began. */
  get #latest() {
    const action = this.history.picture.script.match(/^electors\.(?!run\(|goto\().*/gm)?.at(-1);
    return action?.startsWith("electors.start(") ? undefined : action;
  }

  /** Follow the next request: the next one in the history or, at its end, the next one that a pod will send. A second click skips to its end. */
  #next() {
    if (this.#film?.way) return this.#look(this.#film.to);
    const [next] = this.history.attempts(this.#shown, this.history.now);
    if (next) return this.#follow(next);
    this.#follows = true;
    this.#go({ do: "next_request" });
  }

  /** @param {Mark} mark */
  #follow(mark) {
    this.#stop();
    this.#live = mark.at >= this.history.now;
    this.#glide(this.#shown < mark.at ? this.#shown : mark.at - REQUEST_US, mark.at, mark);
  }

  // The kernel

  /** @param {Record<string, unknown>} wish */
  #ask(wish) {
    if (this.#waits && wish.do === "run") return;
    const waits = wish.do !== "hello" && wish.do !== "all";
    if (!wish.quiet && waits) this.#say("");
    try {
      this.model.send(wish);
      this.#dead = this.#isCutOff;
      if (waits) {
        this.#waits = true;
        clearTimeout(this.#patience);
        this.#patience = setTimeout(() => this.#askAgain(), PATIENCE_MS);
      }
    } catch {
      this.#dead = true;
      this.#playing = false;
    }
    this.#paint();
  }

  get #isCutOff() {
    return this.root.closest(".jupyter-widgets-disconnected") !== null;
  }

  /** The answer may be lost: let the buttons work again, and ask for the whole picture. */
  #askAgain() {
    this.#waits = false;
    this.#say(UNANSWERED);
    this.#ask({ do: "all" });
  }

  /** @param {string} text @param {boolean} [refused] */
  #say(text, refused = false) {
    this.#told = text;
    this.#refused = refused;
  }

  /** @param {any} content */
  #hear({ type, text, news }) {
    const follows = this.#follows;
    clearTimeout(this.#patience);
    this.#waits = this.#follows = false;
    if (this.#told === UNANSWERED) this.#say("");
    if (type === "share") this.#line = text;
    if (type === "refused") {
      this.#playing = false;
      this.#say(text, true);
    }
    if (!news) return this.#paint();
    const { now: before, picture: { step } } = this.history;
    this.history = this.history.with(news);
    const { now, picture } = this.history;
    Object.assign(this.model.get("picture"), picture); // for the notebook file and for new views
    if (picture.live) this.#playing = false;
    if (news.replaces) this.#announce();
    if (picture.step !== step) this.#line = "";
    if (!this.#live && picture.step === step) return this.#paint(); // nothing has happened: stay at the earlier time
    if (picture.live && this.#film) return this.#film.extend(now, glideMs(before, now));
    this.#live = true;
    this.#glide(news.replaces ? now : this.#shown, now, follows ? this.history.attempts(before, now)[0] : undefined);
  }

  /** Move the picture from one time to another. @param {number} from @param {number} to @param {Mark} [followed] the request to follow and explain */
  #glide(from, to, followed) {
    cancelAnimationFrame(this.#motion);
    if (!this.#refused && to > from) this.#say("");
    const passing = this.history.attempts(from, to);
    const mark = followed ?? passing.findLast(({ what }) => what !== "update") ?? passing.at(-1);
    if ((prefersStillness() && !followed) || document.hidden || (to <= from && !mark)) {
      this.#shown = to;
      this.#paint();
      if (this.#playing) setTimeout(() => this.#more(), PLAY_MS);
      return;
    }
    const lasts = this.#playing ? PLAY_MS : glideMs(from, to);
    const way = mark && wayOf(mark, this.history);
    const film = this.#film = new Film(from, to, lasts, way, followed ? FOLLOWED_MS : PASSING_MS);
    let begun = 0;
    const move = (/** @type {number} */ now) => {
      begun ||= now;
      const moment = this.#moment = film.at(now - begun);
      const { t, leg, over } = moment;
      this.#shown = t;
      if (followed) this.#say(leg?.words ?? this.#told);
      if (over) this.#film = this.#moment = undefined;
      this.#paint();
      if (!over) this.#motion = requestAnimationFrame(move);
      else this.#more();
    };
    this.#motion = requestAnimationFrame(move);
  }

  // The picture

  #paint() {
    const { history } = this;
    const { now, picture: { title, pods, live, code } } = history;
    const t = this.#shown;
    const { text, alarm } = history.sentence(t);
    const isPast = !this.#live && t < now;
    // A cluster that runs in real time cannot go back, and without pods there is no election.
    const isOff = this.#dead || (isPast && (Boolean(live) || !history.hasStarted(pods[0] ?? "", t)));
    const ask = (/** @type {Record<string, unknown>} */ wish) =>
      this.#ask(isPast ? { ...wish, at: Math.round(t) } : wish);
    const pause = Number(this.#pause) || 20;
    const client = history.client(t);
    const past = live ? "You are looking at the past. Press Now to go on." : "A change here begins a new run.";
    const back = this.#dead ? this.#isCutOff && NO_KERNEL : isPast && !this.#film && past;
    const lately = [this.#told || history.lately(t), back].filter(Boolean).join(" · ");
    setData(this.root, { shown: Math.round(t), now, dead: this.#dead, waits: this.#waits, more: this.#isOpen });
    fill(this.#body)`
      <strong class="rl-title" hidden=${!title}>${title}</strong>
      <p class="el-sentence" role="status" aria-live=${this.#film ? "off" : "polite"} data-alarm=${alarm}>
        ${(alarm ? "⚠ " : "") + text}
      </p>
      ${this.#bar()}
      <div class="el-scene">
        <div class="el-pods">
          ${pods.map((pod) => podCard(pod, history, t, ask, isOff, pause))}
          <div class="el-card el-client" data-at="client" hidden=${!client}>${client}</div>
        </div>
        ${recordCard(history, t)}
        ${serversCard(history, t, ask, isOff)}
        ${this.wires.element}
      </div>
      <div class="el-said">
        <p class="el-lately" data-told=${this.#told !== ""} data-refused=${this.#refused}>
          ${lately || "Run 1 s, or press Play, and watch."}
        </p>
        <code class="el-code">${code}</code>
      </div>
      ${this.timeline.element}
      <div class="rl-foot">${this.drawers.map(({ element }) => element)}</div>`;
    this.wires.update(history, t, this.#moment);
    this.timeline.update(history, t, this.#window);
    for (const drawer of this.drawers) drawer.update();
  }

  /** Describe the controls for time. */
  #bar() {
    const { now, picture: { live, runs, run } } = this.history;
    const [flows, latest] = [this.#flows, this.#latest];
    const title = latest && `Take back ${latest} (u)`;
    const change = (/** @type {() => void} */ set) => {
      set();
      this.#paint();
    };
    const more = () => change(() => (this.#isOpen = !this.#isOpen));
    const steps = this.#runs.map(([words, key, go]) =>
      markup`<button class="rl-button" title="${words} (${key})" disabled=${this.#dead} click=${go}>${words}</button>`
    );
    const branches = runs.map(({ tip, title }, number) => {
      const visit = () => this.#go({ do: "visit", step: tip });
      return markup`
        <button class="rl-mode" title=${title} aria-pressed="${tip === run}" click=${visit}>Run ${number + 1}</button>`;
    });
    const windows = [...WINDOWS].map(([words, us]) => {
      const zoom = () => change(() => (this.#window = us));
      return markup`<button class="rl-mode" aria-pressed="${us === this.#window}" click=${zoom}>${words}</button>`;
    });
    return markup`
      <div class="el-bar-row" role="group" aria-label="Time">
        <button class="rl-button el-play" title="Run in real time (Space)" click=${() => this.#toggle()}>
          ${iconPart(flows ? "pause" : "play")}${flows ? "Pause" : "Play"}
        </button>
        ${steps}
        <button class="rl-button" title=${title} hidden=${Boolean(live)} aria-disabled=${!latest}
          disabled=${this.#dead} click=${() => this.#go({ do: "undo" })}>Undo</button>
        <span class="rl-when">${seconds(this.#shown)}${this.#shown < now && ` of ${seconds(now)}`}</span>
        <button class="rl-mode" hidden=${this.#live} click=${() => this.#look(now)}>Now</button>
        <span class="el-runs" role="group" aria-label="Runs"
          hidden=${this.#dead || runs.every(({ tip }) => tip === run)}>${branches}</span>
        <button class="rl-button el-open" aria-expanded="${this.#isOpen}" click=${more}>More</button>
        <div class="el-rare el-more">
          <label>
            a pause lasts <input type="number" min="1" max="600" class="el-number" aria-label="How long a pause lasts, in seconds"
              value=${this.#pause} input=${(event) => change(() => (this.#pause = event.target.value))} /> s
          </label>
          <span>the timeline shows:</span>
          <div class="rl-st-modes" role="group" aria-label="How much time the timeline shows">${windows}</div>
        </div>
      </div>`;
  }

  /** @param {string} key @returns {boolean} whether this lab uses the key */
  #command(key) {
    const run = this.#runs.find(([, its]) => its === key)?.[2];
    if (run) run();
    else if (key === " ") this.#toggle();
    else if (key === "u" && this.#latest) this.#go({ do: "undo" });
    else if (key === "ArrowLeft") this.#look(this.history.neighbour(this.#shown, -1));
    else if (key === "ArrowRight") this.#look(this.history.neighbour(this.#shown, 1));
    else if (key === "Home") this.#look(0);
    else if (key === "End") this.#look(this.history.now);
    else return false;
    return true;
  }

  close() {
    cancelAnimationFrame(this.#motion);
    clearTimeout(this.#patience);
    this.#playing = false;
    for (const leave of this.followed) leave();
    this.root.remove();
  }
}

/** Return how long the picture takes to move from one time to another. @param {number} from @param {number} to */
function glideMs(from, to) {
  return Math.min(1800, 350 + (to - from) / 6e3);
}

export default {
  initialize,
  /** @param {{model: Model, el: HTMLElement}} place */
  render({ model, el }) {
    const electors = new Electors(model, el);
    return () => electors.close();
  },
};
