/** What the workbench shows besides the lab's step: a cause, a trail, a line that was found, or a failing handler. */

import { fill, make, setData } from "../common/dom.js";
import { listenTo } from "../common/model.js";
import { NO_STEP } from "../run/tape.js";
import { bookOf } from "./code_book.js";
import { editLine } from "./editing.js";
import { failurePart, stripOf } from "./guidance.js";
import { BenchPicture } from "./picture.js";
import { revealAnswer } from "./sentences.js";

const NEEDS_PYTHON = "*This needs a running Python,* and here is only a recording. You can still go through its steps.";

export class Bench {
  /** @type {Trail | undefined} */
  trail;
  /**
   * The line that the reader has run to.
   * @type {Hop | undefined}
   */
  #found;
  /**
   * The causes for which the reader has asked, and the one on screen.
   * @type {{causes: Cause[], place: number} | undefined}
   */
  #asked;
  /** The step that the trail, the found line, the causes and the remark belong to. */
  #stepId = NO_STEP;
  /** What the strip says in place of its instruction, or "". */
  remark = "";
  isSearching = false;
  /** Has the reader gone back from a failing handler to the step before it? */
  isBeforeFailure = false;
  /** @type {{ticket: string, onAnswer: (answer: BenchAnswer) => void} | undefined} */
  #awaited;
  #failure = make("div", { class: "rl-wb-failure", "aria-live": "polite" });

  /** @param {import("../lab/lab.js").Lab} lab needs only its model, its session and its frame so far */
  constructor(lab) {
    this.lab = lab;
    this.session = lab.session;
    this.book = bookOf(lab.session, lab.model);
    /** @type {BenchPicture} */
    this.picture = new BenchPicture(this);
    lab.root.classList.add("rl-workbench");
    lab.widgetFrame.caption.element.after(this.#failure);
    // This listener comes before the session's, so the code of a new step is there when the step is painted.
    this.close = listenTo(lab.model, { "msg:custom": (message) => this.#receive(message) });
    Promise.all([this.session.loaded, this.book.loaded]).then(() => this.#open());
  }

  #open() {
    const { book, session } = this;
    const { opens_at, wrong_step, end } = book.notes;
    const isUntouched = !book.hasOpened && session.cursor === end;
    book.hasOpened = true;
    if (isUntouched && opens_at !== null && !(book.failing && opens_at === wrong_step)) this.goTo(opens_at);
    this.#repaint();
  }

  /** @param {{code?: CodeNews, answer?: BenchAnswer, type?: string}} message */
  #receive(message) {
    if (!message?.code) return;
    const [hadCode, hadDifferences] = [this.code, this.book.differences.length];
    this.book.receive(message);
    queueMicrotask(() => { // by then, the session has the message's steps
      const awaited = this.#awaited;
      if (message.type === "refused") this.stopSearch();
      else if (awaited && message.answer?.ticket === awaited.ticket) awaited.onAnswer(message.answer);
      else if (this.code !== hadCode || this.book.differences.length !== hadDifferences) this.#repaint();
      if (this.session.isReady) this.book.fetchMissing();
    });
  }

  #repaint() {
    this.lab.painter.repaint();
  }

  // What is on screen

  get hop() {
    return this.trail?.stops.at(-1)?.hop ?? this.#found;
  }

  /**
   * Python's answers to "Why?" and to each "Why else?". The step of a run's first cause shows it without a question.
   * @returns {Cause[]}
   */
  get causes() {
    if (this.hop) return [];
    if (this.#asked) return this.#asked.causes;
    if (this.showsFailure) return this.book.failing?.causes ?? [];
    const causes = this.book.notes.why?.causes ?? [];
    return causes[0]?.code.step === this.session.cursor && !this.edit ? causes : [];
  }

  /** @returns {Cause | undefined} */
  get cause() {
    return this.causes[this.#asked?.place ?? 0];
  }

  get hasAsked() {
    return this.#asked !== undefined;
  }

  /** Is the code that of an early step of a long run, while the servers are not yet? */
  get isLoading() {
    return this.hop !== undefined && this.stepOf(this.hop) !== this.session.cursor;
  }

  /** Does Back have something to take back before it goes to the previous step? */
  get canGoBack() {
    return this.trail !== undefined || this.showsFailure;
  }

  get showsFailure() {
    return this.book.failing?.after === this.session.cursor && !this.isBeforeFailure;
  }

  /** @returns {StepCode | undefined} */
  get code() {
    const answer = this.hop ?? this.cause;
    return answer?.code ?? (this.showsFailure ? this.book.failing?.code : this.book.codeOf(this.session.cursor));
  }

  /** The step before an edit, if the step on screen is to be compared with it. */
  get edit() {
    const { edit } = this.book.notes;
    return edit?.now === this.session.cursor && !this.hop && !this.#asked && !this.showsFailure ? edit : undefined;
  }

  /** Note which step the lab shows. At another step, the trail ends. */
  followCursor() {
    if (this.session.cursor !== this.#stepId) {
      this.isBeforeFailure = false;
      this.#forget();
    }
    this.#stepId = this.session.cursor;
    this.book.fetchMissing();
  }

  #forget() {
    this.trail = this.#found = this.#asked = undefined;
    this.remark = "";
  }

  /** @param {import("../frame/strip.js").Strip} usual what a lab's strip would say */
  strip(usual) {
    return stripOf(this, usual);
  }

  /** If a handler fails, say so in place of the caption. */
  paintBand() {
    const { root, widgetFrame } = this.lab;
    const sentence = this.showsFailure && this.code?.step === this.book.failing?.code.step && failurePart(this.code);
    setData(root, { failure: Boolean(sentence) });
    if (sentence || this.trail) widgetFrame.showDisaster(false);
    fill(this.#failure)`${sentence}`;
  }

  // Moving

  /**
   * Go to a step, which a long run may have to fetch first.
   * @param {number} id
   * @param {() => void} [onArrival] chooses what to show there
   */
  goTo(id, onArrival = () => {}) {
    const { session } = this;
    session.earlier.visit(() => (session.tape.has(id) ? id : NO_STEP), () => {
      this.#forget();
      onArrival();
      this.#repaint();
    });
  }

  /**
   * Return the step that is on screen together with an answer. A handler that fails has no step of its own.
   * @param {Hop | Cause} answer
   */
  stepOf({ code }) {
    return code.step < 0 ? this.book.failing?.after ?? this.session.cursor : code.step;
  }

  /** @param {Trail} trail */
  #showTrail(trail) {
    const hop = trail.stops.at(-1)?.hop;
    if (!hop) return this.goTo(trail.origin);
    if (this.stepOf(hop) < this.session.tape.first) { // to load the steps takes seconds
      this.trail = trail;
      this.#repaint();
    }
    this.goTo(this.stepOf(hop), () => this.trail = trail);
    revealAnswer(this.lab.widgetFrame.strip);
  }

  /**
   * @param {Cause[]} causes
   * @param {number} place
   */
  showCause(causes, place) {
    this.goTo(this.stepOf(causes[place]), () => this.#asked = { causes, place });
  }

  /** @param {number} count how many answers to keep */
  shortenTrail(count) {
    if (this.trail) this.#showTrail({ ...this.trail, stops: this.trail.stops.slice(0, count) });
  }

  /**
   * @param {string} key
   * @returns {boolean} whether the workbench uses it. The button Back comes here as "ArrowLeft".
   */
  onKey(key) {
    if (key === "ArrowUp" || key === "ArrowDown") return this.picture.moveFocus(key === "ArrowUp" ? -1 : 1);
    if (key === "Escape" && this.isSearching) this.stopSearch();
    else if (key === "Escape" && this.hop) this.goTo(this.session.cursor);
    else if (key === "ArrowLeft" && this.trail) this.shortenTrail(-1);
    else if (key === "ArrowLeft" && this.showsFailure) this.showFailure(false);
    else if (key === "ArrowRight" && this.isBeforeFailure) this.showFailure(true);
    else if (key === "ArrowRight" && this.session.atTip && !this.session.isReadOnly) this.session.stepOnce();
    else return false;
    return true;
  }

  /** @param {boolean} isShown */
  showFailure(isShown) {
    this.goTo(this.book.failing?.after ?? this.session.cursor, () => this.isBeforeFailure = !isShown);
  }

  /** @param {string} remark */
  #say(remark) {
    this.remark = remark;
    this.lab.painter.paintNextStep();
  }

  // Questions

  /**
   * Ask the kernel. Only the latest question gets its answer.
   * @param {Record<string, unknown>} request
   * @param {(answer: BenchAnswer) => void} onAnswer
   */
  #ask(request, onAnswer) {
    const { session } = this;
    if (session.isReadOnly) return this.#say(NEEDS_PYTHON);
    this.isSearching = request.do === "find";
    this.#awaited = { ticket: String(Math.random()), onAnswer };
    session.pause();
    session.kernel.reportCursor();
    session.link.request({ ...request, ticket: this.#awaited.ticket });
  }

  /** @type {AskWhy} */
  askWhy = (question, words) => {
    const isEnding = question.about === "ending";
    const { why } = this.book.notes;
    const isAnswered = why && (why.asked_at === this.session.cursor || this.session.isReadOnly);
    if (isEnding && isAnswered) return this.showCause(why.causes, 0);
    const newTrail = { start: words, isHarm: isEnding, origin: this.session.cursor, stops: [] };
    const step = isEnding ? this.session.cursor : this.code?.step ?? this.session.cursor;
    this.#extend(isEnding ? newTrail : this.trail ?? newTrail, { step, ...question });
  };

  /** Replace the latest answer about a field: ask why it has stayed instead of why it was set, or the reverse. */
  askOtherQuestion() {
    const { question, other } = this.trail?.stops.at(-1) ?? {};
    if (!this.trail || !question || !other) return;
    this.#extend({ ...this.trail, stops: this.trail.stops.slice(0, -1) }, { ...question, how: other });
  }

  /**
   * @param {Trail} trail
   * @param {WhyQuestion} question
   */
  #extend(trail, question) {
    const visited = trail.stops.map(({ hop }) => hop.place);
    this.#ask({ do: "why", question, visited }, ({ hop, causes, other, remark = "" }) => {
      if (causes) return this.showCause(causes, 0);
      if (!hop) return this.#say(remark.replaceAll("`", ""));
      if (hop.code.step === 0) return this.#say(`${hop.words.replaceAll("`", "")}.`); // no step has set it
      this.#showTrail({ ...trail, stops: [...trail.stops, { hop, question, other }] });
    });
  }

  /**
   * Go to the next step that runs a line. If there is none, show what has kept it from running.
   * @param {number} id of the function
   * @param {number} line
   */
  runTo(id, line) {
    const { session } = this;
    const known = this.book.stepsThatRun(id, line);
    if (session.isReadOnly && known.length) return this.goTo(known.find((step) => step > session.cursor) ?? known[0]);
    const origin = session.cursor;
    /** @param {BenchAnswer} answer */
    const onAnswer = ({ hop, has_run, remark, searched, total }) => {
      if (searched) {
        this.#ask({ do: "find" }, onAnswer);
        return this.#say(`*Looking for line ${line}…* ${searched} of ${total} steps are searched.`);
      }
      this.isSearching = false;
      if (!hop) return this.#say(remark ?? "");
      if (has_run) return this.goTo(this.stepOf(hop), () => this.#found = hop);
      this.#showTrail({ start: `This run never reaches line ${line}`, isHarm: false, origin, stops: [{ hop }] });
    };
    this.#ask({ do: "find", at: origin, last: session.tape.tip, function: id, line }, onAnswer);
  }

  stopSearch() {
    this.isSearching = false;
    this.#awaited = undefined;
    this.#say("");
    this.#repaint();
  }

  /**
   * @param {CodeFunction} source
   * @param {number} line
   */
  async openInCell(source, line) {
    const remark = await editLine(this.lab.root, source, line);
    if (remark) this.#say(remark);
  }
}
