/** The editor of an exercise or an experiment, with its buttons, and with what the reader must know about the result. */

import { fill, make, markup, setText, setVisible } from "../../../../view/static/common/dom.js";
import { prefersReducedMotion } from "../../../../view/static/common/theme.js";
import { Editor } from "./editor.js";
import { NOT_SAVED, pointsInWords } from "./panel.js";
import { recordsIn } from "./records.js";
import { hasUnsavedWork, onWorkChanged, readItem, writeItem } from "./store.js";

const WORDS = {
  exercise: { button: "Check", verb: "checks", busy: "Checking…" },
  experiment: { button: "Run", verb: "runs", busy: "Running…" },
};
const STOPPED = "Stopped. If the code took too long, look for a loop that never ends.";
const NOT_CHECKED = "The code has run, but nothing was checked. Its last line must call check(…), as it did at first.";
const OUTDATED = "The result below is from before your last change.";
const CORRECTED = "The lesson's code has been corrected since you began. Reset shows the new version.";
/** How errors and verdicts name a line: "Line 7: code", "line 7 of function: code" or "stopped in line 7". */
const NAMED_LINE = /\b[Ll]ine (\d+)(?: of [\w<>.]+)?: (?=(.*))|stopped in line (\d+)/g;
/** The height in pixels of the part of a new result that must be in the window. */
const SEEN_OF_A_RESULT = 140;
const ONLY_IN_THE_NOTEBOOK = /\b(pandas|plotly|numpy)\b/;

export class Workbench {
  #bar = make("div", { class: "workbench-bar" });
  #note = make("p", { class: "work-note", role: "status" });
  /** Tells screen readers the verdict, which appears far from the focus. */
  #announcement = make("p", { class: "work-unseen", role: "status" });
  #isRunning = false;
  #wasStopped = false;
  #hasEndedWell = false;
  /**
   * The reader's code before Reset or "Bring it back", until the next change. A phone has no key to undo.
   * @type {{draft: import("./store.js").Draft, label: string} | undefined}
   */
  #replaced;

  /** @param {import("./cell.js").Cell} cell */
  constructor(cell) {
    this.cell = cell;
    const { facts, element, lesson } = cell;
    this.words = WORDS[facts.kind === "exercise" ? "exercise" : "experiment"];
    this.editor = new Editor(this.#savedSource, {
      label: facts.task ? `Your answer in Python: ${facts.task.title}` : "Python code that you can change",
      verb: this.words.verb,
      onInput: () => this.#onInput(),
      onSubmit: () => this.#run(),
    });
    const frame = /** @type {HTMLElement} */ (element.querySelector(".workbench"));
    frame.replaceChildren(this.editor.element, this.#bar);
    frame.after(this.#note, this.#announcement);
    frame.addEventListener("focusin", () => lesson.python.wake());
    lesson.python.addEventListener("state", () => this.#paint());
    cell.outputs.addEventListener("change", () => this.#paint());
    onWorkChanged(() => {
      if (this.editor.source !== this.#savedSource) {
        this.editor.source = this.#savedSource; // from another tab
      }
      this.#paint();
    });
    this.#paint();
  }

  get #draft() {
    return readItem("draft", this.cell.name);
  }

  get #savedSource() {
    return this.#draft?.source ?? this.cell.facts.source;
  }

  #onInput() {
    const { source } = this.editor;
    const { name, facts } = this.cell;
    const original = this.#draft?.original ?? facts.source;
    this.#replaced = undefined;
    this.#wasStopped = false;
    writeItem(
      "draft",
      name,
      source === facts.source ? undefined : { source, original },
    );
  }

  /**
   * @param {string} source
   * @param {string} label that of the button which undoes this
   */
  #replaceWith(source, label) {
    const draft = this.#draft;
    this.editor.replaceAll(source);
    this.#replaced = draft && { draft, label };
    this.#paint();
  }

  /** @param {import("./store.js").Draft} draft */
  #undo(draft) {
    this.editor.replaceAll(draft.source);
    writeItem("draft", this.cell.name, draft);
  }

  async #run() {
    if (this.#isRunning) return;
    const { cell, editor: { source } } = this;
    this.#isRunning = true;
    this.#wasStopped = false;
    setText(this.#announcement, "");
    this.#paint();
    const ending = await cell.run(source);
    if (ending === "failed" && source === cell.facts.source) {
      await this.#showRecording();
    }
    this.#isRunning = false;
    this.#wasStopped = ending === "stopped";
    this.#hasEndedWell = ending === "ok";
    if (ending === "ok" || ending === "error") this.#pointToTheResult(source);
    const hadFocus = this.#bar.contains(document.activeElement);
    this.#paint();
    if (hadFocus && !this.#bar.contains(document.activeElement)) {
      this.#bar.querySelector("button")?.focus();
    }
  }

  async #showRecording() {
    const { outputs, recorded, facts } = this.cell;
    await outputs.showRecorded(await recorded().catch(() => []), facts.source);
  }

  /** @param {string} source the code that has run */
  #pointToTheResult(source) {
    const { outputs } = this.cell.outputs;
    const texts = outputs.map(({ data, traceback }) => traceback?.join("\n") ?? data?.["text/plain"] ?? "");
    const verdict = texts.find((text) => /^[✓✗]/.test(text));
    const hasError = outputs.some(({ traceback }) => traceback); // an error announces itself
    if (!hasError) {
      setText(
        this.#announcement,
        verdict?.split("\n")[0] ?? "Done. The result follows.",
      );
    }
    if (source !== this.editor.source) return; // the reader is typing again
    this.editor.markLine(lineNamedIn(texts.join("\n"), source));
    requestAnimationFrame(() => this.#revealResult());
  }

  /** Scroll a little if the result begins below the window, unless the reader has moved on. */
  #revealResult() {
    const { element, outputs } = this.cell;
    const isHere = element.contains(document.activeElement) &&
      element.getBoundingClientRect().top < innerHeight;
    const { top, height } = outputs.element.getBoundingClientRect();
    const missing = top + Math.min(height, SEEN_OF_A_RESULT) - innerHeight; // the reader may be watching a lab above
    if (!isHere || missing <= 0 || outputs.outputs.length === 0) return;
    scrollBy({
      top: missing,
      behavior: prefersReducedMotion() ? "instant" : "smooth",
    });
  }

  #paint() {
    const { outputs, lesson: { python } } = this.cell;
    const isChanged = outputs.text !== this.editor.source || this.#isRunning;
    const hasPassed = recordsIn(outputs.outputs).some(({ share }) => share === 1);
    setVisible(outputs.element, !(hasPassed && isChanged)); // this code has not earned that ✓

    const undone = this.#replaced;
    const reset = () => this.#replaceWith(this.cell.facts.source, "Undo reset");
    const busy = python.state === "ready" ? this.words.busy : "Loading Python…";
    this.cell.element.toggleAttribute("data-running", this.#isRunning);
    fill(this.#bar)`
      <button class="button primary" aria-disabled=${this.#isRunning} click=${() => this.#run()}>
        ${this.words.button}
      </button>
      <button class="button" hidden=${!this.#isRunning} click=${() => python.stop()}>Stop</button>
      <button class="button" hidden=${this.#isRunning || !(this.#draft || undone)}
        click=${() => undone ? this.#undo(undone.draft) : reset()}>${undone?.label ?? "Reset"}</button>
      <span role="status">${this.#isRunning && busy}</span>
      ${this.editor.keysHint}`;
    const showsOldResult = isChanged && !hasPassed &&
      outputs.outputs.length > 0;
    const remarks = this.#isRunning ? [] : [
      ...this.#warnings(),
      this.#remarkOnTheResult(),
      showsOldResult && OUTDATED,
    ];
    fill(this.#note)`${remarks.filter(Boolean).map((remark) => markup`<span>${remark}</span>`)}`;
  }

  #warnings() {
    const draft = this.#draft;
    return [
      draft && hasUnsavedWork() && NOT_SAVED,
      draft && draft.original !== this.cell.facts.source && CORRECTED,
      this.#wasStopped && STOPPED,
    ];
  }

  #remarkOnTheResult() {
    const { outputs, lesson, facts: { id, task, kind, source: original } } = this.cell;
    const { source } = this.editor;
    const isCurrent = outputs.text === source;
    const error = outputs.outputs.find(({ ename }) => ename === "ModuleNotFoundError");
    const library = isCurrent &&
      ONLY_IN_THE_NOTEBOOK.exec(error?.evalue ?? "")?.[0];
    if (library) {
      return markup`This page has no ${library}. <a href="notebook.html#${lesson.name}">The full notebook</a> has it.`;
    }
    const hasNoResult = isCurrent && this.#hasEndedWell &&
      outputs.outputs.length === 0;
    if (hasNoResult && kind === "exercise" && original.includes(".check(")) {
      return NOT_CHECKED;
    }
    const earned = task && readItem("earned", `${lesson.name} ${task.name}`);
    if (earned?.cell === id && !earned.isDoubtful && task) {
      const points = pointsInWords(earned, task.points);
      const restore = earned.source &&
        markup`<button click=${() => this.#replaceWith(earned.source, "Undo")}>Bring it back</button>`;
      if (earned.source !== source) {
        return markup`An earlier version earned ${points}, and still counts. ${restore}`;
      }
      if (!isCurrent || !recordsIn(outputs.outputs).length) {
        return `This answer has earned ${points}.`;
      }
    }
    return "";
  }
}

/**
 * Return the number of the last line of this code that a text names, or 0. The text may also name lines of other code.
 * @param {string} text
 * @param {string} source
 */
function lineNamedIn(text, source) {
  const lines = source.split("\n").map((line) => line.trim());
  for (
    const [, number, code, endlessLoop] of [...text.matchAll(NAMED_LINE)]
      .reverse()
  ) {
    if (endlessLoop) return Number(endlessLoop);
    const line = lines[Number(number) - 1];
    if (line && code.startsWith(line)) return Number(number);
  }
  return 0;
}
