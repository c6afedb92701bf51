/**
 * A code cell on a lesson's page. It decides what is shown and what runs: the recording, or the reader's own work.
 *
 * In a notebook, the reader runs the cells in order, and again after a change. Here, a cell first runs the cells that
 * it continues, and a result that depends on the reader's work is updated when it comes into view.
 */

import { fill, make, markup } from "../../../../view/static/common/dom.js";
import { NOT_LOADED, WIDGET } from "../drawing.js";
import { Outputs } from "../outputs.js";
import { rememberGuesses } from "./guesses.js";
import { NOT_SAVED, pointsInWords } from "./panel.js";
import { keepRecords } from "./records.js";
import { hasUnsavedWork, onWorkChanged, readItem, savedFiles, writeItem } from "./store.js";

/**
 * What tools/website/content/cells.py says about a cell.
 * @typedef {object} CellOnPage
 * @property {string} id
 * @property {string} source
 * @property {"exercise" | "experiment" | "figure"} kind
 * @property {{name: string, title: string, points: number, is_question: boolean} | null} task
 * @property {string} anchor
 * @property {string} setup
 * @property {string[]} continues
 * @property {string[]} overwrites
 * @property {"answers" | "ticks" | null} reads
 */
/** @typedef {{name: string, python: import("../python.js").Python, cells: Map<string, Cell>}} Lesson */

/** A result is updated when it is this close to the window. */
const NEAR = "400px";
/** Longer outputs are not saved, because the browser has room for only a few million characters. */
const MAX_SAVED_CHARS = 50_000;

export class Cell {
  /**
   * The Python that has the variables of this cell, by its generation, and the code that made them.
   * @type {{generation: number, source: string} | undefined}
   */
  #inPython;
  /** Has another cell replaced those variables? */
  #isOverwritten = false;
  /** Did this visit's Python make the outputs? Only then may their records count. */
  #isLive = false;
  /** The reader's work from which the outputs were made, as `#basis` describes it. */
  #shownBasis = "";
  /** Does a saved result lack something, such as its lab, that Python must make again? */
  #isIncomplete = false;
  /** @type {"" | "running" | "stopped" | "failed"} */
  #update = "";
  #isNear = false;
  #note = make("p", { class: "work-note", role: "status" });

  /**
   * @param {HTMLElement} element
   * @param {CellOnPage} facts
   * @param {Lesson} lesson
   * @param {() => Promise<Output[]>} recorded returns the outputs of the lesson's own code
   */
  constructor(element, facts, lesson, recorded) {
    this.element = element;
    this.facts = facts;
    this.lesson = lesson;
    this.recorded = recorded;
    /** Its name in the store. */
    this.name = `${lesson.name} ${facts.id}`;
    const puzzle = facts.kind === "figure" && facts.task;
    /** A puzzle's solution from an earlier visit. The lab itself tells of a new one. */
    this.earlierSolution = puzzle && readItem("earned", `${lesson.name} ${puzzle.name}`);
    const area = /** @type {HTMLElement} */ (element.querySelector(".outputs"));
    area.before(this.#note);
    /** @type {Outputs} */
    this.outputs = new Outputs(area, lesson.python, {
      cell: facts.id,
      prepare: () => {
        this.#isLive = true;
        return this.#prepare(this.outputs.text);
      },
    });
    this.outputs.addEventListener("change", () => this.#onOutputsChanged());
    rememberGuesses(area, this.name);
  }

  /** Show what the reader saw last. Call this when all cells of the lesson exist. */
  open() {
    const shown = this.#isLive ? Promise.resolve() : this.showSaved(); // a quick reader may have run it already
    new IntersectionObserver((entries) => {
      this.#isNear = entries[entries.length - 1].isIntersecting;
      shown.then(() => this.#follow());
    }, { rootMargin: NEAR }).observe(this.element);
    onWorkChanged(() => shown.then(() => this.#follow()));
    this.lesson.python.addEventListener("state", () => shown.then(() => this.#isPersonal && this.#follow()));
    return shown;
  }

  /** The latest result of the reader's code, unless the author has changed the cell since. */
  get result() {
    const result = readItem("result", this.name);
    return result?.original === this.facts.source ? result : undefined;
  }

  /** The code that other cells continue: the last one that has run without an error. */
  get goodSource() {
    const result = readItem("result", this.name);
    const isOwn = result && result.source !== result.original; // otherwise, a correction replaces it
    return isOwn ? result.source : this.facts.source;
  }

  /** Show the saved result or else the recording. An exercise does not give away what its check will say. */
  async showSaved() {
    const { result, facts } = this;
    this.#isLive = false;
    this.#isIncomplete = result?.isComplete === false;
    this.#shownBasis = result ? result.basis ?? this.#basis() : this.#basisOfTheRecording();
    this.#paint();
    if (result) return await this.outputs.showRecorded(result.outputs, result.source);
    const outputs = facts.kind === "exercise" ? [] : await this.recorded().catch(() => undefined);
    if (this.#isLive) return;
    await this.outputs.showRecorded(outputs ?? [], facts.source);
    if (!outputs) this.outputs.status.showTrouble(NOT_LOADED);
  }

  /**
   * Run the reader's code, and save its result.
   * @param {string} source
   * @returns {Promise<Ending>}
   */
  async run(source) {
    this.#isIncomplete = false;
    this.#shownBasis = this.#basis();
    if (this.#update !== "running") this.#update = "";
    const ending = await this.outputs.run(source);
    if (ending !== "ok") this.#inPython = undefined;
    if (ending === "ok") this.#saveResult(source);
    if (ending === "failed" && this.facts.kind === "exercise") {
      await this.outputs.showRecorded([], source); // an earlier ✓ would be hidden, and the notice of the failure with it
      return ending;
    }
    // Otherwise, a lab of the earlier result would run the endless code again when the reader touches it.
    if (ending === "stopped" || ending === "failed") await this.showSaved();
    this.#follow();
    return ending;
  }

  /** @param {string} source */
  #saveResult(source) {
    const all = this.outputs.outputs;
    const plain = all.filter(({ data }) => !data?.[WIDGET]).map(({ display_id: _, ...inNotebook }) => inNotebook);
    const outputs = JSON.stringify(plain).length > MAX_SAVED_CHARS ? [] : plain;
    const isComplete = outputs.length === all.length;
    const basis = this.#shownBasis;
    writeItem("result", this.name, { source, original: this.facts.source, outputs, isComplete, basis });
  }

  // Cells that continue others

  /**
   * Let Python run what this cell continues, and note that its own code comes next.
   * @param {string} source that code
   * @returns {Promise<boolean>} false if the reader has pressed Stop meanwhile
   */
  async #prepare(source) {
    const { python, cells } = this.lesson;
    const { generation } = python;
    if (this.facts.setup) await python.run(this.facts.setup);
    for (const earlier of this.#continued()) {
      if (python.generation === generation) await earlier.#provideVariables();
    }
    for (const id of this.facts.overwrites) {
      const other = cells.get(id);
      if (other) other.#isOverwritten = true;
    }
    this.#inPython = { generation, source };
    this.#isOverwritten = false;
    return python.generation === generation;
  }

  /** Make sure that Python has the variables of this cell, and the answer that was checked in it. */
  async #provideVariables() {
    const { python } = this.lesson;
    const source = this.goodSource;
    const isThere = this.#inPython?.generation === python.generation && this.#inPython.source === source;
    const mayShowLab = this.outputs.models.length > 0 || this.#isIncomplete || this.outputs.text === "";
    const { kind } = this.facts;
    if (kind === "figure" || (kind === "experiment" && mayShowLab)) { // the later cell may change what this one shows
      const needsNewPicture = (isThere && this.#isOverwritten) || this.outputs.text !== source;
      await (needsNewPicture ? this.outputs.run(source) : this.outputs.connect());
    } else if (!isThere || this.#isOverwritten) {
      if (await this.#prepare(source)) await python.run(source, undefined, this.facts.id);
    }
  }

  /** @returns {Cell[]} */
  #continued() {
    return this.facts.continues.flatMap((id) => this.lesson.cells.get(id) ?? []);
  }

  // Results that depend on the reader's work

  /** Return a text that changes when the work changes that this cell uses. */
  #basis() {
    const { reads } = this.facts;
    const isRead = (/** @type {string} */ path) => reads === "ticks" || path.endsWith(".py");
    const files = reads ? Object.entries(savedFiles()).filter(([path]) => isRead(path)) : [];
    return JSON.stringify([this.#continued().map((earlier) => earlier.goodSource), files]);
  }

  #basisOfTheRecording() {
    return JSON.stringify([this.#continued().map((earlier) => earlier.facts.source), []]);
  }

  get #isOutdated() {
    return this.#shownBasis !== this.#basis();
  }

  /** Does it show practice, which differs between readers? See course/progress/widget.py. */
  get #isPersonal() {
    return this.outputs.models.some((model) => model.get("is_personal"));
  }

  /** Must a running Python still make that practice? Its recording shows no progress, and could keep no answer. */
  get #awaitsPython() {
    const { outputs: { models }, lesson: { python } } = this;
    return this.#isPersonal && python.state !== "failed" && !models.every(({ isConnected }) => isConnected);
  }

  /** Does it continue another editor's code? Then running it unasked could step or crash the reader's new cluster. */
  get #waitsForRun() {
    return this.facts.kind === "experiment" && this.#continued().some(({ facts }) => facts.kind === "experiment");
  }

  /** Update the outputs if the reader may look at them soon. */
  #follow() {
    const needsUpdate = this.#isOutdated ? !this.#waitsForRun : this.#isIncomplete;
    const wakes = this.#awaitsPython && !this.#update;
    if (this.#isNear && this.#update !== "running" && (needsUpdate || wakes)) this.#makeAgain();
    this.#paint();
  }

  async #makeAgain() {
    const hasSameBasis = this.#isIncomplete && !this.#isOutdated;
    this.#shownBasis = this.#basis();
    this.#isIncomplete = false;
    this.#update = "running";
    this.#paint();
    const ending = await (hasSameBasis ? this.outputs.connect() : this.outputs.run(this.goodSource));
    this.#update = ending === "stopped" || ending === "failed" ? ending : "";
    this.#follow();
  }

  #onOutputsChanged() {
    const { outputs, text } = this.outputs;
    if (this.#isPersonal) this.#paint();
    if (this.#isLive) keepRecords(this.lesson.name, { cell: this.facts.id, source: text }, outputs);
  }

  #paint() {
    const isWaiting = this.#update === "running" || this.#update === "stopped" || this.#isOutdated;
    this.element.toggleAttribute("data-outdated", (this.facts.kind === "figure" && isWaiting) || this.#awaitsPython);
    this.element.toggleAttribute("data-personal", this.#isPersonal);
    fill(this.#note)`${this.#words()}`;
  }

  #words() {
    const { python } = this.lesson;
    const { kind, task } = this.facts;
    if (this.#update === "running") {
      const doing = this.#isPersonal ? "preparing your practice" : "updating this with your work";
      return markup`Python is ${doing}. <button click=${() => python.stop()}>Stop</button>`;
    }
    if (this.#update === "stopped") {
      return markup`Python was stopped. <button click=${() => this.#makeAgain()}>Show this with my work</button>`;
    }
    if (this.#update === "failed" && kind === "figure") return "Without Python, this cannot show your latest work.";
    const keepsProgress = this.#isPersonal || (kind === "figure" && task); // a practice, or a puzzle
    if (keepsProgress && hasUnsavedWork()) return markup`<strong>${NOT_SAVED}</strong>`;
    if (this.#waitsForRun && this.#isOutdated) return "You have changed the code above. Press Run for a new result.";
    const solution = this.earlierSolution;
    if (!task || !solution) return undefined;
    const points = pointsInWords(solution, task.points);
    return `✓ You have solved this puzzle, and earned ${points}. The lab starts again, but you keep these points.`;
  }
}
