/** A shift: the reader is one server, and decides. The kernel deals the decisions; see `course/shifts/widget.py`. */

import { fill, markup, setData } from "../../../view/static/common/dom.js";
import { horizontalDirection, verticalDirection } from "../../../view/static/common/keyboard.js";
import { isDisconnected } from "../../../view/static/common/model.js";
import { clamp } from "../../../view/static/common/numbers.js";
import { initialize } from "../../../view/static/common/saved_widget.js";
import { buttonPart } from "../../../view/static/frame/buttons.js";
import { WidgetFrame } from "../../../view/static/frame/frame.js";
import { KernelLink } from "../../../view/static/frame/kernel_link.js";
import { Progress, trapDots } from "../../../view/static/frame/progress.js";
import { signPart } from "../../../view/static/frame/question.js";
import { showStrip, startAgain } from "../../../view/static/frame/strip.js";
import { showWays } from "../../../view/static/frame/ways.js";
import { ignoreRepeatedPresses } from "../../pictures/static/picture.js";
import { panelsPart } from "../../../view/static/game/strip_panels.js";
import { sightPart } from "./sight.js";

/**
 * From `course/shifts/encoding.py` and `widget.py`.
 * @typedef {{label: string, deed: string, button: number, place: number | null, consequence: string,
 *   clause: string, moral: string, is_right: boolean, is_trapped: boolean, is_roundabout: boolean}} Option
 * @typedef {import("../../../view/static/game/strip_panels.js").Strip & {drawings: string[], panel_width: number, parting: number,
 *   key: string, blame: string, is_own_run: boolean}} Harm
 * @typedef {{number: number, owed: number, title: string, arrival: string[], tool: import("./sight.js").Tool["kind"],
 *   sight: import("./sight.js").Sight, description: string, question: string, options: Option[], reason: string,
 *   belief: string, lesson: string, strips: Record<string, Harm | undefined>}} Decision
 * @typedef {{title: string, passed: number, half_passed: number, lessons: {trap: string, lesson: string}[],
 *   farewell: string, decision: Decision | null}} ShiftData
 */

const HINTS = {
  scissors: "To delete entries first, click the scissors before them.",
  handle: "To commit more, drag ‹ › first.",
};

const AGAIN = "This trap will come back twice.";
/** By the number of right decisions that the trap still needed. */
const PRAISES = ["Right. You had passed this trap already.", "Right.", "Right. Once more, and this trap is passed."];

class Shift {
  /**
   * The decision on screen, or null at the end of the shift.
   * @type {Decision | null}
   */
  #decision = null;
  /** @type {Option | undefined} */
  #chosen;
  /** Where the scissors or the handle are. */
  #place = 0;
  #showsStrip = false;
  /** Whether the reader has asked for a decision that the kernel has not dealt yet. */
  #isWaiting = false;

  /**
   * @param {Model} model
   * @param {HTMLElement} container
   */
  constructor(model, container) {
    this.model = model;
    this.frame = new WidgetFrame(container, {
      label: this.#data.title,
      kind: "shift",
      onKey: (event) => this.#runShortcut(event),
    });
    for (const buttons of [this.frame.aside, this.frame.strip]) ignoreRepeatedPresses(buttons, this.frame.root);
    /** @type {KernelLink} */
    this.link = new KernelLink({
      onChange: (news) => news === "state" ? this.#paint() : this.frame.showNotice(this.progress.notice),
      catchUp: () => this.#catchUp(),
    });
    /** @type {Progress} */
    this.progress = new Progress(model, this.link, this.frame.root, () => this.#paint());
    this.#open();
    this.link.attach(model, () => isDisconnected(this.frame.root), { "change:data": () => this.#update() });
    this.frame.measure();
  }

  close() {
    this.progress.close();
    this.link.detach(this.model);
    this.frame.close();
  }

  /** @returns {ShiftData} */
  get #data() {
    return this.model.get("data");
  }

  get #isOver() {
    return this.#data.passed === this.#data.lessons.length;
  }

  /** Whether the kernel is beyond what is on screen. */
  get #hasNews() {
    const { decision } = this.#data;
    return decision ? decision.number !== this.#decision?.number : this.#isOver && this.#decision !== null;
  }

  /** The option of each button. */
  get #offered() {
    return this.#decision?.options.filter(({ place }) => place === null || place === this.#place) ?? [];
  }

  /** The run that breaks the same clause as the reader's mistake, or as the mistake that the reader has avoided. */
  get #strip() {
    return this.#chosen && this.#decision?.strips[this.#chosen.clause];
  }

  get #places() {
    return this.#decision?.options.flatMap(({ place }) => place ?? []) ?? [];
  }

  // What the reader does

  /** @param {Option} option */
  #decide(option) {
    if (this.#chosen || !this.#decision) return;
    this.link.request(this.#report(option)); // this also finds out whether the kernel is gone
    if (this.progress.isCutOff) return;
    this.#chosen = option;
    this.#showsStrip = !option.is_right && this.#strip !== undefined;
    this.#place = rightOption(this.#decision).place ?? this.#decision.options[0].place ?? 0;
    this.#paintAndFocus();
  }

  /** @param {Option} chosen */
  #report(chosen) {
    return { do: "decide", number: this.#decision?.number, option: this.#decision?.options.indexOf(chosen) };
  }

  #catchUp() {
    this.link.send({ do: "hello" });
    if (this.#chosen) this.link.send(this.#report(this.#chosen)); // it may have been lost, and the kernel counts it only once
  }

  #goOn() {
    if (this.progress.isCutOff) return;
    this.#isWaiting = true;
    if (!this.#decision) this.link.request({ do: "again" });
    this.#update();
  }

  /** @param {number} place */
  #moveTool(place) {
    this.#place = clamp(place, Math.min(...this.#places), Math.max(...this.#places));
    this.#paint();
  }

  #toggleStrip() {
    this.#showsStrip = !this.#showsStrip;
    this.#paint();
    /** @type {HTMLElement} */ (this.frame.buttons.querySelector("button:not([hidden])")).focus();
  }

  /** @param {KeyboardEvent} event */
  #runShortcut(event) {
    const isOpen = this.#decision !== null && !this.#chosen;
    const option = this.#offered.find(({ button }) => event.key === String(button + 1));
    const isOnHandle = event.target instanceof HTMLInputElement;
    const down = verticalDirection(event);
    const right = horizontalDirection(event) || (isOnHandle ? -down : 0);
    if (isOpen && right && this.#decision?.tool) this.#moveTool(this.#place + right);
    else if (isOpen && down) this.#focusOption(down);
    else if (isOpen && option && !event.repeat) this.#decide(option);
    else if (isOpen && event.key === "Enter" && isOnHandle) this.#decide(this.#offered[0]);
    else if (!isOpen && event.key === "Enter") this.#goOn();
    if (event.key.startsWith("Arrow")) return this.#decision !== null; // it leaves the cell only after the shift
    return /^(\d|Enter)$/.test(event.key); // a digit would make a heading
  }

  /** @param {number} direction */
  #focusOption(direction) {
    const buttons = [...this.frame.aside.querySelectorAll("button")];
    const position = buttons.findIndex((button) => button.matches(":focus"));
    buttons[clamp(position + direction, 0, buttons.length - 1)].focus();
  }

  // Painting

  #update() {
    const { decision } = this.#data; // another tab may have changed what the open decision's trap needs
    if (decision && decision.number === this.#decision?.number && !this.#chosen) this.#decision.owed = decision.owed;
    if (this.#hasNews && (this.#isWaiting || !this.#chosen)) this.#open();
    else this.#paint();
  }

  /** Show what the kernel has dealt. */
  #open() {
    this.#decision = this.#data.decision;
    this.#chosen = undefined;
    this.#place = this.#decision?.options[0].place ?? 0;
    this.#showsStrip = false;
    this.#isWaiting = !this.#decision && !this.#isOver;
    this.#paintAndFocus();
  }

  /** The button that had the focus is gone. An open decision gives it to no option, so that Enter decides nothing. */
  #paintAndFocus() {
    const { root, strip, picture, band } = this.frame;
    const hadFocus = root.matches(":focus-within");
    this.#paint();
    if (!hadFocus) return;
    const next = strip.querySelector(".rl-main") ?? root;
    /** @type {HTMLElement} */ (next).focus({ preventScroll: true });
    const news = this.#chosen ? band : picture;
    (root.offsetHeight <= this.frame.height ? root : news).scrollIntoView({ block: "nearest" });
  }

  #paint() {
    const { frame } = this;
    const strip = this.#showsStrip ? this.#strip : undefined;
    setData(frame.root, { view: strip ? "strip" : "floor" });
    frame.showDisaster(Boolean(strip?.breaks_a_promise));
    const tag = (this.#decision ?? this.#data).title;
    const task = { tag, words: this.#task(), controls: dotsPart(this.#data), main: this.#mainMove() };
    showStrip(frame, this.progress.stripOrWayOn(task, task.main !== null));
    frame.showNotice(this.progress.notice);
    showWays(frame, this.#ways());
    fill(frame.below)`<p class="rl-sr" role="status">${this.#spoken()}</p>`;
    if (!this.#decision) this.#paintEnd();
    else if (strip) this.#paintStrip(strip);
    else this.#paintFloor(this.#decision);
  }

  /** Return what only the eye would notice otherwise: the right option, or what the tool has made of the first one. */
  #spoken() {
    if (!this.#decision) return "";
    if (!this.#chosen) return `${this.#decision.question} ${this.#offered.map(({ label }) => label).join("; ")}.`;
    return this.#chosen.is_right ? "" : `The right decision is: ${rightOption(this.#decision).label}.`;
  }

  #task() {
    const decision = this.#decision;
    if (!decision) return this.#isOver ? "You have passed every trap." : "One moment…";
    if (!this.#chosen) return `You are ${decision.sight.you}, and know only what is shown here. *${decision.question}*`;
    const { deed, is_right } = this.#chosen;
    if (!this.#showsStrip) return deed;
    if (this.#strip?.is_own_run) return is_right ? "This is the run with the wrong decision." : `${deed} ${AGAIN}`;
    return is_right
      ? "This other run shows what the wrong decision can do."
      : `${deed} In this other run, you break the same rule.`;
  }

  /** @param {Decision} decision */
  #paintFloor(decision) {
    const { frame } = this;
    const { tool, arrival: [headline, reason] } = decision;
    const chosen = this.#chosen;
    const onMove = chosen ? null : (/** @type {number} */ place) => this.#moveTool(place);
    const state = { kind: tool, places: this.#places, place: this.#place, onMove };
    fill(frame.picture)`${sightPart(decision.sight, decision.description, state)}`;
    const options = this.#offered.map((option) => this.#optionPart(option));
    fill(frame.aside)`${chosen ? verdictPart(decision, chosen) : options}`;
    if (chosen) frame.caption.show({ headline: verdictInWords(decision, chosen), reason: decision.reason });
    else frame.caption.show({ headline, reason });
  }

  /** @param {Option} option */
  #optionPart(option) {
    const tool = this.#decision?.tool;
    const key = String(option.button + 1);
    const needsHint = tool && option === this.#decision?.options[0];
    return markup`
      <button class="shift-option" aria-keyshortcuts=${key} aria-disabled=${this.progress.isCutOff}
        click=${() => this.#decide(option)}>
        <kbd aria-hidden="true">${key}</kbd>
        <span><b>${option.label}</b> ${needsHint && markup`<small>${HINTS[tool]}</small>`}</span>
      </button>`;
  }

  /** @param {Harm} strip */
  #paintStrip(strip) {
    const { frame } = this;
    fill(frame.picture)`${panelsPart(strip.panels, strip.drawings, strip)}<p class="strip-key">${strip.key}</p>`;
    fill(frame.aside)``;
    const { is_right, moral } = /** @type {Option} */ (this.#chosen);
    frame.caption.show({ headline: is_right ? strip.headline : strip.blame, reason: moral });
  }

  #paintEnd() {
    const { frame } = this;
    const { lessons, farewell } = this.#data;
    const items = lessons.map(({ trap, lesson }) =>
      markup`<li>${signPart("right")}<p><b>${trap}.</b> ${lesson}</p></li>`
    );
    fill(frame.picture)`${this.#isOver && markup`<ul class="shift-lessons">${items}</ul>`}`;
    fill(frame.aside)``;
    frame.caption.show(this.#isOver ? { headline: "Your shift is over.", reason: farewell } : { headline: "" });
  }

  #mainMove() {
    if (this.#decision && !this.#chosen) return null;
    const press = () => this.#goOn();
    const move = this.#chosen ? { label: this.#isOver ? "End the shift" : "Next decision", press } : startAgain(press);
    return this.#isWaiting ? { ...move, label: "One moment…", isOff: true } : move;
  }

  /** Return the way between the verdict and the harm. After a mistake, the harm comes first. */
  #ways() {
    if (!this.#chosen || !this.#strip) return {};
    const toggle = () => this.#toggleStrip();
    const { is_right } = this.#chosen;
    if (this.#showsStrip === is_right) return { back: toggle };
    return { handles: buttonPart(is_right ? "What if I had not?" : "See the right decision", toggle) };
  }
}

/** @param {Decision} decision */
function rightOption({ options }) {
  return /** @type {Option} */ (options.find(({ is_right, is_roundabout }) => is_right && !is_roundabout));
}

/**
 * @param {Decision} decision
 * @param {Option} chosen
 */
function verdictInWords({ owed }, { is_right, consequence }) {
  return is_right ? PRAISES[owed] : consequence;
}

/**
 * @param {Decision} decision
 * @param {Option} chosen
 */
function verdictPart(decision, chosen) {
  /** @type {(look: "right" | "wrong", who: string, option: Option) => Value} */
  const row = (look, who, { label }) =>
    markup`<p class="shift-option" data-look=${look}>${
      signPart(look)
    }<span><small>${who}</small> <b>${label}</b></span></p>`;
  const rafts = rightOption(decision);
  if (chosen === rafts) return row("right", "You:", chosen);
  if (chosen.is_right) return markup`${row("right", "You:", chosen)}${row("right", "With the same result:", rafts)}`;
  return markup`
    ${row("wrong", "You:", chosen)}
    ${row("right", "The right decision:", rafts)}
    <p class="shift-belief">
      ${chosen.is_trapped && markup`<b>False belief: “${decision.belief}”</b> ${decision.lesson}${" "}`}
      ${decision.owed > 0 && AGAIN}
    </p>`;
}

/** @param {ShiftData} data */
function dotsPart({ lessons, passed, half_passed }) {
  const dots = trapDots(lessons.length, passed, half_passed);
  const half = half_passed > 0 && markup`<span class="rl-sr">, and ${half_passed} half passed</span>`;
  return markup`<p class="shift-dots"><span>${passed} of ${lessons.length} traps passed</span>${dots}${half}</p>`;
}

/** @param {{model: Model, el: HTMLElement}} context */
function render({ model, el }) {
  const shift = new Shift(model, el);
  return () => shift.close();
}

export default { initialize, render };
