/** A log in which the reader looks for a clue. Beside the lines, a lane for each member shows its role and its term. */

import { leaderHatPart } from "../../../../../view/static/art/hats.js";
import { fill, markup } from "../../../../../view/static/common/dom.js";
import { initialize } from "../../../../../view/static/common/saved_widget.js";
import { hueOf } from "../../../../../view/static/common/theme.js";
import { WidgetFrame } from "../../../../../view/static/frame/frame.js";
import { signPart } from "../../../../../view/static/frame/question.js";
import { SimpleQuestion } from "../../../../../view/static/frame/simple_question.js";
import { showStrip } from "../../../../../view/static/frame/strip.js";
import { showWays } from "../../../../../view/static/frame/ways.js";
import { rendererOf, WIDE } from "../../../../pictures/static/picture.js";

/**
 * @typedef {object} LogLine
 * @property {string} writer the member that has logged it
 * @property {string} time
 * @property {string} text
 * @property {Record<string, {role: string, term: number}>} states what the members have last said about themselves
 * @property {string} headline what the line means
 * @property {string} reason
 * @property {boolean} [is_clue]
 */

/**
 * What really happened to a member, from one line to another. Lines are counted from 1.
 * @typedef {{member: string, first: number, last: number, words: string}} LogFault
 */

/** @typedef {{task: string, members: string[], lines: LogLine[], faults: LogFault[]}} LogCase */

const OPENING = { headline: "The lanes show the role and the term that each member last reported." };

class LogReading {
  /** @type {LogLine | undefined} */
  #chosen;
  #isSolved = false;

  /**
   * @param {HTMLElement} container
   * @param {{case: LogCase, question: {text: string, answers: QuizAnswer[]} | null}} data
   * @param {Model} model
   */
  constructor(container, { case: logCase, question }, model) {
    this.case = logCase;
    this.question = question && new SimpleQuestion(question, { model });
    this.frame = new WidgetFrame(container, {
      label: "A log to read",
      onRoom: () => this.#paint(),
      remote: { back: () => this.#chooseNeighbour(-1), forward: () => this.#chooseNeighbour(1) },
    });
    this.frame.root.style.setProperty("--lines", String(logCase.lines.length));
  }

  /**
   * @param {number} direction -1 for the line above, and 1 for the one below
   * @returns {boolean} whether there is such a line
   */
  #chooseNeighbour(direction) {
    const { lines } = this.case;
    const position = lines.findIndex((line) => line === this.#chosen);
    const neighbour = lines[position + direction];
    if (neighbour) this.#choose(neighbour);
    return neighbour !== undefined;
  }

  /** @param {LogLine | undefined} line */
  #choose(line) {
    this.#chosen = line;
    this.#isSolved ||= Boolean(line?.is_clue);
    this.#paint();
  }

  #paint() {
    const { picture, caption } = this.frame;
    const { members, lines } = this.case;
    const showClue = () => this.#choose(lines.find((line) => line.is_clue));
    this.#paintTask();
    fill(picture)`
      <div class="pic-log">
        <div class="pic-log-row" aria-hidden="true">${members.map((member) => markup`<b>${member}</b>`)}</div>
        ${lines.map((line, position) => this.#rowPart(line, position + 1))}
      </div>`;
    showWays(this.frame, { more: [{ label: "Show the answer", press: showClue, isOff: this.#isSolved }] });
    caption.show(this.#caption());
  }

  /** Once the clue is found, the question replaces the task. A narrow log is long, so there it follows the caption. */
  #paintTask() {
    const { head, below, room } = this.frame;
    const question = this.#isSolved && this.question;
    const task = { tag: this.#isSolved ? "✓ Found" : "Find the clue", words: `*${this.case.task}*` };
    const isWide = room.width >= WIDE;
    showStrip(this.frame, isWide && question ? question.strip : task);
    fill(head)`${isWide && question && question.element}`;
    fill(below)`${!isWide && question && markup`<p class="pic-asked">${question.strip.words}</p>${question.element}`}`;
  }

  #caption() {
    const line = this.#chosen;
    if (!line) return OPENING;
    return line.is_clue || this.#isSolved ? line : { ...line, reason: `${line.reason} This is not the clue.` };
  }

  /**
   * @param {LogLine} line
   * @param {number} number
   */
  #rowPart(line, number) {
    const isChosen = line === this.#chosen;
    const isFound = this.#isSolved && line.is_clue;
    return markup`
      <div class="pic-log-row">
        ${this.case.members.map((member) => this.#lanePart(member, number))}
        <button class="pic-log-line" aria-current=${isChosen} data-found=${isFound} click=${() => this.#choose(line)}>
          ${isFound ? signPart("right", "The clue:") : signPart(isChosen ? "guess" : "open")}
          <span class="pic-log-source">${line.time} <b>${line.writer}</b> |</span> <span>${line.text}</span>
        </button>
      </div>`;
  }

  /**
   * Describe the piece of a member's lane beside a line. It has words only where something changes.
   * @param {string} member
   * @param {number} number of the line
   */
  #lanePart(member, number) {
    const { lines, faults } = this.case;
    const fault = faults.find((one) => one.member === member && one.first <= number && number <= one.last);
    const state = lines[number - 1].states[member];
    if (fault && this.#isSolved) {
      const begins = fault.first === number;
      return markup`
        <span class="pic-lane" data-fault data-begins=${begins} data-hue=${hueOf(state?.term ?? 0)}>
          ${begins && markup`<b>${fault.words}</b>`}
        </span>`;
    }
    if (!state) return markup`<span class="pic-lane"></span>`;
    const before = lines[number - 2]?.states[member];
    const begins = before?.role !== state.role || before.term !== state.term;
    return markup`
      <span class="pic-lane" data-hue=${hueOf(state.term)} data-begins=${begins} aria-hidden="true">
        ${begins && [rolePart(state.role), markup`<span>term ${state.term}</span>`]}
      </span>`;
  }
}

/** @param {string} role */
function rolePart(role) {
  if (role !== "leader") return markup`<b>${role}</b>`;
  const hat = leaderHatPart(role, 120, false);
  return markup`<svg class="rl-art" viewBox="-39 -21 78 22" width="78" height="22">${hat}</svg>`;
}

export default { initialize, render: rendererOf(LogReading) };
