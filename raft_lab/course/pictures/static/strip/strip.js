/** A rule whose clauses the reader can strike out. A strip shows the harm, or the same moves with the whole rule. */

import { unpackChunk } from "../../../../view/static/common/chunks.js";
import { fill, make, markup } from "../../../../view/static/common/dom.js";
import { isDisconnected } from "../../../../view/static/common/model.js";
import { initialize } from "../../../../view/static/common/saved_widget.js";
import { buttonPart, pressedByKey } from "../../../../view/static/frame/buttons.js";
import { WidgetFrame } from "../../../../view/static/frame/frame.js";
import { KernelLink } from "../../../../view/static/frame/kernel_link.js";
import { showStrip } from "../../../../view/static/frame/strip.js";
import { showWays } from "../../../../view/static/frame/ways.js";
import { innerLabModel, labWidget } from "./inner_lab.js";
import { panelsPart } from "../../../../view/static/game/strip_panels.js";

/**
 * From `course/pictures/strips/card.py`.
 * @typedef {{whole: string[], struck: string[]}} Drawings the panels of a clause, as SVG
 * @typedef {import("../../../../view/static/game/strip_panels.js").Strip} Strip
 * @typedef {{words: string, code?: string, old_code?: string}} Recipe
 * @typedef {{words: string, switch: string, recipe: Recipe, key: string, parting: number, panel_width: number,
 *   is_switch: boolean, has_lab: boolean, whole: Strip, struck: Strip}} Clause
 * @typedef {{words: string, clause?: number}} Piece a piece of the rule's text
 * @typedef {{name: string, source: string, pieces: Piece[], clauses: Clause[], opens_with: number | null}} RuleData
 * @typedef {RuleData & {svgs: Drawings[]}} Rule
 */

/** @typedef {import("./inner_lab.js").ImportEntry} ImportEntry */

class RuleWithStrip {
  /**
   * The number of the clause whose strip is shown, or null while the card is the rule alone.
   * @type {number | null}
   */
  #chosen;
  #isStruck = true;
  /**
   * The strips to which Back returns, as arguments of `#show`.
   * @type {[number | null, boolean][]}
   */
  #earlier = [];
  /**
   * While the lab is open, this gives the function that closes it.
   * @type {Promise<() => void> | undefined}
   */
  #lab;
  #link = new KernelLink({
    onMessage: (content, isAnswer) => isAnswer && content.opened && this.#showLab(content.opened, content.script),
    onChange: () => this.#paintNotice(),
    stillPossible: "The strips work without it.",
  });
  /** Only a reader who has asked for the lab needs to hear about the kernel. */
  #wantsLab = false;

  /**
   * @param {HTMLElement} container
   * @param {Model} model
   * @param {Rule[]} rules if there are several, the reader chooses one
   * @param {ImportEntry} [importEntry]
   */
  constructor(container, model, rules, importEntry) {
    this.importEntry = importEntry;
    this.model = model;
    this.rules = rules;
    this.rule = rules[0];
    this.#chosen = this.rule.opens_with;
    this.frame = new WidgetFrame(container, {
      label: rules.length > 1 ? "The lesson’s rules" : `The rule “${this.rule.name}”`,
      kind: "strip-card",
      remote: { back: () => this.#turn(-1), forward: () => this.#turn(1) },
    });
    this.#link.attach(model, () => isDisconnected(this.frame.root));
    this.#paint();
    this.frame.measure();
  }

  close() {
    this.#lab?.then((close) => close());
    this.#link.detach(this.model);
    this.frame.close();
  }

  /**
   * @param {number | null} clause
   * @param {boolean} isStruck
   */
  #show(clause, isStruck) {
    this.#chosen = clause;
    this.#isStruck = isStruck;
    this.#wantsLab = false;
    this.#paint();
  }

  /** @param {Rule} rule */
  #choose(rule) {
    this.rule = rule;
    this.#earlier = [];
    this.#show(rule.opens_with, true);
  }

  #namePart() {
    if (this.rules.length === 1) return markup`<b>${this.rule.name}</b>`;
    const options = this.rules.map(({ name }, place) =>
      markup`<option value=${place}>${`${place + 1}. ${name}`}</option>`
    );
    return markup`
      <select class="strip-chooser" aria-label="Choose a rule" value=${this.rules.indexOf(this.rule)}
        change=${(event) => this.#choose(this.rules[event.target.value])}>${options}</select>`;
  }

  /** @param {number} clause */
  #toggle(clause) {
    this.#earlier.push([this.#chosen, this.#isStruck]);
    this.#show(clause, clause !== this.#chosen || !this.#isStruck);
    if (this.frame.root.offsetHeight <= this.frame.height) {
      this.frame.root.scrollIntoView({ block: "nearest" });
    }
  }

  #takeBack() {
    const [clause, isStruck] = this.#earlier.pop() ?? [this.#chosen, this.#isStruck];
    this.#show(clause, isStruck);
    if (clause === null) this.#focusMainButton(); // the band has gone, and Back with it
  }

  #focusMainButton() {
    this.frame.strip.querySelector("button")?.focus();
  }

  /**
   * For a presenter: strike out each clause in turn, and put it back.
   * @param {-1 | 1} direction
   */
  #turn(direction) {
    if (this.#lab) return this.#leaveLab();
    // The clause with which the card opens comes first, so that a talk skips none.
    const order = [...new Set([this.rule.opens_with ?? 0, ...this.rule.clauses.keys()])];
    const present = this.#chosen === null ? -1 : 2 * order.indexOf(this.#chosen) + (this.#isStruck ? 0 : 1);
    const next = present + direction;
    if (next < -1 || next >= 2 * this.rule.clauses.length) return false;
    this.#show(next < 0 ? null : order[Math.floor(next / 2)], next % 2 !== 1);
  }

  #paint() {
    const { frame, rule } = this;
    const clause = this.#chosen === null ? undefined : rule.clauses[this.#chosen];
    const isStruck = Boolean(clause) && this.#isStruck;
    showStrip(frame, {
      tag: markup`<span class="strip-name">${this.#namePart()}<cite>${rule.source}</cite></span>`,
      words:
        markup`<span class="strip-invitation"><em>Click a marked part</em> to strike it out, or to put it back.</span>`,
      main: { label: isStruck ? "Put it back" : "Strike it out", press: () => this.#toggle(this.#chosen ?? 0) },
    });
    fill(frame.head)`
      <div class="strip-rule">
        <p class="strip-text">${rule.pieces.map((piece) => this.#piecePart(piece))}</p>
        <p class="rl-sr">${clause && this.#isStruck ? `Struck out: “${clause.words}”.` : ""}</p>
      </div>`;
    frame.band.hidden = !clause;
    frame.showDisaster(Boolean(clause?.struck.breaks_a_promise) && this.#isStruck);
    frame.band.classList.toggle("strip-cost", clause?.struck.breaks_a_promise === false && this.#isStruck);
    this.#paintNotice();
    if (!clause) return fill(frame.picture)``;

    const strip = this.#isStruck ? clause.struck : clause.whole;
    const svgs = rule.svgs[this.#chosen ?? 0][this.#isStruck ? "struck" : "whole"];
    fill(frame.picture)`
      ${panelsPart(strip.panels, svgs, clause)}
      <p class="strip-key">${clause.key}${this.#recipePart(clause)}</p>`;
    frame.caption.show({ headline: strip.headline, reason: strip.reason });
    showWays(frame, {
      back: this.#earlier.length > 0 && (() => this.#takeBack()),
      handles: clause.has_lab && buttonPart("Open in the lab", () => this.#askForLab()),
    });
  }

  /** @param {Clause} clause */
  #recipePart({ recipe: { words, code, old_code }, is_switch }) {
    const change = markup`<del>${old_code}</del>${" becomes "}<ins>${code}</ins>`;
    const shown = old_code && this.#isStruck ? change : markup`<code>${old_code || code}</code>`;
    return markup`<span class="strip-python" data-switch=${is_switch}>${`${words} `}${shown}</span>`;
  }

  /** @param {Piece} piece */
  #piecePart({ words, clause }) {
    if (clause === undefined) return markup`<span>${words}</span>`;
    const isChosen = clause === this.#chosen;
    const toggle = () => this.#toggle(clause);
    // A real button would not break at the end of a line.
    return markup`
      <span class="strip-clause" role="button" tabindex="0" title="Strike it out, or put it back"
        aria-pressed="${isChosen && this.#isStruck}" data-chosen=${isChosen} click=${toggle}
        keydown=${pressedByKey(toggle)}>${words}</span>`;
  }

  // The lab

  #askForLab() {
    this.#wantsLab = true;
    this.#link.request({
      do: "open",
      rule: this.rules.indexOf(this.rule),
      clause: this.#chosen,
      is_struck: this.#isStruck,
      needs_script: !this.importEntry,
    });
    this.#paintNotice();
  }

  #paintNotice() {
    this.frame?.showNotice(this.#wantsLab && !this.#lab ? this.#link.notice : { kind: "", text: "" });
  }

  /**
   * @param {Record<string, unknown>} state
   * @param {string} script
   */
  async #showLab(state, script) {
    const widget = await labWidget(this.importEntry, script);
    if (!this.#wantsLab || this.#lab || this.#chosen === null) return; // the reader has gone on meanwhile
    const { frame } = this;
    const holder = make("div");
    const tag = this.#isStruck ? "Struck out" : "With the whole rule";
    const controls = buttonPart("Back to the rule", () => this.#leaveLab());
    const task = { tag, words: this.rule.clauses[this.#chosen].switch, controls };
    fill(frame.strip)``; // the lab has the strip now
    fill(frame.head)``;
    fill(frame.picture)`${holder}`;
    frame.band.hidden = true;
    frame.showDisaster(false);
    frame.measure();
    const frameOptions = { label: "The run of this strip", parent: frame, task };
    this.#lab = Promise.resolve(widget.render({ model: innerLabModel(this.model, state), el: holder, frameOptions }));
    await this.#lab;
    this.#paintNotice();
    /** @type {HTMLElement | null} */ (holder.querySelector(".raft-lab"))?.focus({ preventScroll: true });
    frame.root.scrollIntoView({ block: "nearest" });
  }

  #leaveLab() {
    this.#lab?.then((close) => close());
    this.#lab = undefined;
    this.#show(this.#chosen, this.#isStruck);
    this.#focusMainButton();
    this.frame.root.scrollIntoView({ block: "nearest" });
  }
}

export default {
  initialize,
  /** @param {{model: Model, el: HTMLElement, importEntry?: ImportEntry}} context */
  async render({ model, el, importEntry }) {
    const first = model.get("data");
    const rules = [first, ...first.more_rules].map(async (rule) => ({
      ...rule,
      svgs: await unpackChunk(rule.drawings),
    }));
    const card = new RuleWithStrip(el, model, await Promise.all(rules), importEntry);
    return () => card.close();
  },
};
