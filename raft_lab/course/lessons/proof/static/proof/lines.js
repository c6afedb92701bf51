/** The proof's five lines. The reader puts them in order, and then gives each its rules. */

import { fill, markup } from "../../../../../view/static/common/dom.js";
import { initialize } from "../../../../../view/static/common/saved_widget.js";
import { counted } from "../../../../../view/static/common/words.js";
import { buttonPart } from "../../../../../view/static/frame/buttons.js";
import { WidgetFrame } from "../../../../../view/static/frame/frame.js";
import { showStrip, startAgain } from "../../../../../view/static/frame/strip.js";
import { flawInOrder, flawsInRules } from "./marking.js";
import { numberPart, sentenceOf } from "./rules.js";
import { rendererWithTicks, Ticks } from "./ticks.js";

/** @typedef {import("./marking.js").ProofLine} ProofLine */

const TASKS = {
  order: ["Step 1 of 2", "*Put the five lines in order,* with their arrows."],
  rules: ["Step 2 of 2", "*Give each line the rules that make it true.*"],
  proved: ["✓ Leader Completeness", "You have a proof, and it covers every trick."],
};
const OPENING = {
  headline: "Each line may use only the lines above it.",
  reason: "More than one order is right.",
};
const CONCLUSION = {
  headline: "Line 1 is true of S1, and line 5 keeps it true for each next leader.",
  reason: "Every later leader has Ben’s order. By Log Matching, it also has all entries before the order.",
};

class Lines {
  ticks = new Ticks(() => this.#restore());
  /** @type {keyof typeof TASKS} */
  #phase = "order";
  /** @type {ProofLine[]} */
  #lines = [];
  /** How many lines have their rules. */
  #justified = 0;
  /**
   * The rules that are chosen for the next line.
   * @type {Set<number>}
   */
  #chosen = new Set();
  /**
   * The line that the caption speaks of.
   * @type {ProofLine | undefined}
   */
  #marked;

  /**
   * @param {HTMLElement} container
   * @param {{rules: import("./rules.js").ProofRule[], lines: ProofLine[], shuffled: string[], goal: string}} data
   */
  constructor(container, data) {
    this.data = data;
    this.frame = new WidgetFrame(container, { label: "The proof in five lines" });
    this.#shuffle();
  }

  close() {
    this.frame.close();
  }

  #shuffle() {
    const { lines, shuffled } = this.data;
    this.#lines = shuffled.flatMap((name) => lines.filter((line) => line.name === name));
    this.#phase = "order";
    this.#justified = 0;
    this.#paint(OPENING);
  }

  /** Show the proof of an earlier day, unless the reader has begun again. */
  #restore() {
    if (this.#marked) return;
    this.#lines = [...this.data.lines];
    this.#conclude();
  }

  #conclude() {
    this.#phase = "proved";
    this.#justified = this.#lines.length;
    this.#marked = undefined;
    this.#paint({ ...CONCLUSION, note: this.ticks.warning });
  }

  /**
   * @param {number} from
   * @param {number} to
   */
  #move(from, to) {
    const [line] = this.#lines.splice(from, 1);
    this.#lines.splice(to, 0, line);
    this.#marked = line;
    this.#paint({ ...OPENING, reason: `“${line.claim}” is now line ${to + 1}.` });
    this.#focus(`[aria-current] button:${to < from ? "first-child" : "last-child"}`); // a moved element loses the focus
  }

  #checkOrder() {
    const flaw = flawInOrder(this.#lines);
    if (flaw) {
      this.#marked = flaw.line;
      this.#paint({ headline: `Line ${this.#lines.indexOf(flaw.line) + 1} comes too early.`, reason: flaw.reason });
      return;
    }
    const isAsInLesson = this.#lines.every((line, position) => line === this.data.lines[position]);
    const reason = isAsInLesson
      ? "Lines 3 and 4 do not use each other, so either can come first."
      : "Lines 3 and 4 work in either order. We have swapped them to match the text below.";
    this.#lines = [...this.data.lines];
    this.#phase = "rules";
    this.#askForRules("That order works.", reason);
  }

  /**
   * @param {string} praise for the step before
   * @param {string} reason
   */
  #askForRules(praise, reason) {
    this.#marked = this.#lines[this.#justified];
    this.#chosen.clear();
    const count = Object.keys(this.#marked.needs).length;
    this.#paint({ headline: `${praise} Line ${this.#justified + 1} needs ${counted(count, "rule")}.`, reason });
    this.#focus("[aria-current] .proof-anchor");
  }

  /** @param {import("./rules.js").ProofRule} rule */
  #toggle(rule) {
    if (!this.#chosen.delete(rule.number)) this.#chosen.add(rule.number);
    this.#paint({ headline: rule.name, reason: sentenceOf(rule) });
  }

  #checkRules() {
    const line = this.#lines[this.#justified];
    const name = `Line ${this.#justified + 1}`;
    const { unused, questions } = flawsInRules(line, this.#chosen);
    if (unused.length) {
      const rule = this.data.rules[unused[0] - 1];
      const reason = `${sentenceOf(rule)} But this line is about ${line.subject}.`;
      this.#paint({ headline: `${name} does not need “${rule.name}”.`, reason });
    } else if (questions.length) {
      const praise = this.#chosen.size ? "Your choice plays a part. " : "";
      const headline = `${praise}${name} still needs ${counted(questions.length, "rule")}.`;
      this.#paint({ headline, reason: questions[0] });
    } else if (line === this.#lines.at(-1)) {
      this.ticks.reach(this.data.goal);
      this.#conclude();
    } else {
      const hasMore = this.#chosen.size > Object.keys(line.needs).length;
      this.#justified += 1;
      this.#askForRules(
        `${name} holds.`,
        hasMore ? "All your rules play a part. The line shows only the main ones." : "",
      );
    }
  }

  /** @param {string} selector */
  #focus(selector) {
    /** @type {HTMLElement | null} */ (this.frame.picture.querySelector(selector))?.focus();
  }

  /** @param {import("../../../../../view/static/frame/caption.js").CaptionTexts} caption */
  #paint(caption) {
    const { frame } = this;
    const [tag, words] = TASKS[this.#phase];
    const moves = {
      order: { label: "Check the order", press: () => this.#checkOrder() },
      rules: { label: `Check line ${this.#justified + 1}`, press: () => this.#checkRules() },
      proved: startAgain(() => this.#shuffle()),
    };
    showStrip(frame, { tag, words, main: moves[this.#phase] });
    fill(frame.picture)`
      <ol class="proof-lines" data-phase=${this.#phase}>
        ${this.#lines.map((line, position) => this.#linePart(line, position))}
      </ol>`;
    frame.caption.show(caption);
  }

  /**
   * @param {ProofLine} line
   * @param {number} position
   */
  #linePart(line, position) {
    const isMarked = line === this.#marked;
    return markup`
      <li class="proof-line" key=${line.name} aria-current=${isMarked}>
        <span class="proof-position" aria-hidden="true">${position + 1}</span>
        <p class="proof-anchor" tabindex="-1"><b>${line.claim}</b> ${line.why.join(" ")}</p>
        <div class="proof-beside">
          ${this.#phase === "order" ? this.#arrowsPart(line, position) : this.#rulesPart(line, position)}
        </div>
        ${this.#phase === "rules" && isMarked && this.#choicesPart()}
      </li>`;
  }

  /**
   * @param {ProofLine} line
   * @param {number} position
   */
  #arrowsPart({ claim }, position) {
    const up = { isOff: position === 0, spokenName: `Move up: ${claim}` };
    const down = { isOff: position === this.#lines.length - 1, spokenName: `Move down: ${claim}` };
    return [
      buttonPart("↑", () => this.#move(position, position - 1), up),
      buttonPart("↓", () => this.#move(position, position + 1), down),
    ];
  }

  /**
   * @param {ProofLine} line
   * @param {number} position
   */
  #rulesPart({ needs }, position) {
    const rules = this.data.rules.filter(({ number }) => number in needs);
    if (position >= this.#justified) {
      return rules.map(() => markup`<span class="proof-gap" aria-hidden="true">?</span>`);
    }
    if (this.#phase === "rules") return rules.map(numberPart);
    return rules.map((rule) => markup`<span>${numberPart(rule)} ${rule.name}</span>`);
  }

  #choicesPart() {
    const choices = this.data.rules.map((rule) =>
      markup`
      <button aria-pressed="${this.#chosen.has(rule.number)}" title=${sentenceOf(rule)} click=${() =>
        this.#toggle(rule)}>
        ${numberPart(rule)}${rule.name}
      </button>`
    );
    return markup`<div class="proof-choices" role="group" aria-label="The rules for this line">${choices}</div>`;
  }
}

export default { initialize, render: rendererWithTicks(Lines) };
