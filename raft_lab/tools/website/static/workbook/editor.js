/**
 * A small editor for Python: a text field with invisible letters, on top of a coloured copy of its text.
 *
 * The field is the browser's own, so selecting, undoing, dictating and screen readers work as they do everywhere.
 */

import { fill, make, markup, uniqueId } from "../../../../view/static/common/dom.js";
import { tokensByLine } from "./syntax.js";
import { deleteIndentation, indent, newLine, outdent, plainCharacters } from "./typing.js";

/** The marks between which students write; see course/declarations/answer_cells.py. */
const BEGIN = "# YOUR CODE";
const END = "# END OF YOUR CODE";
const MODIFIERS = ["Shift", "Control", "Alt", "Meta"];

export class Editor {
  #colours = make("div", { class: "editor-colours", "aria-hidden": "true" });
  #field = make("textarea", {
    wrap: "off",
    spellcheck: "false",
    autocapitalize: "off",
    autocomplete: "off",
    autocorrect: "off",
    translate: "no",
  });
  element = make("div", { class: "editor", translate: "no" }, make("div", {}, this.#colours, this.#field));
  /** Says which keys the editor has. Its owner puts it on the page. */
  keysHint = make("span", { class: "editor-keys", id: uniqueId("keys") });
  /** Tab indents only after the reader has begun to work here. Otherwise it moves on, as everywhere on the page. */
  #tabIndents = false;
  /** The number of the line with an error, or 0. */
  #faultyLine = 0;

  /**
   * @param {string} source
   * @param {object} options
   * @param {string} options.label the field's name for screen readers
   * @param {string} options.verb what Shift+Enter does, such as "checks"
   * @param {() => void} options.onInput
   * @param {() => void} options.onSubmit
   */
  constructor(source, { label, verb, onInput, onSubmit }) {
    this.onSubmit = onSubmit;
    this.keysHint.textContent = `Shift+Enter ${verb}. Tab indents. To leave, press Esc and then Tab.`;
    const field = this.#field;
    field.setAttribute("aria-label", label);
    field.setAttribute("aria-describedby", this.keysHint.id);
    field.addEventListener("keydown", (event) => this.#onKeyDown(event));
    field.addEventListener("beforeinput", (event) => this.#onBeforeInput(event));
    field.addEventListener("input", () => {
      this.markLine(0);
      onInput();
    });
    field.addEventListener("pointerdown", () => this.#tabIndents = true);
    field.addEventListener("blur", () => this.#tabIndents = false);
    field.addEventListener("scroll", () => this.#passScrollingOn());
    // The editor of the workbench's own cell hears this first. Otherwise, the first one that has the line takes it.
    addEventListener("raft-lab-edit", (event) => this.#onEditRequest(event, true), { capture: true });
    addEventListener("raft-lab-edit", (event) => this.#onEditRequest(event, false));
    this.source = source;
  }

  /**
   * Put the cursor into the line that a workbench asks for; see `view/static/workbench/editing.js`.
   * @param {Event} event
   * @param {boolean} onlyForOwnCell
   */
  #onEditRequest(event, onlyForOwnCell) {
    const isOwnCell = this.element.closest(".cell")?.contains(/** @type {Node} */ (event.target));
    if (event.defaultPrevented || !this.element.isConnected || (onlyForOwnCell && !isOwnCell)) return;
    const place = /** @type {CustomEvent} */ (event).detail.placeIn(this.source);
    if (!place) return;
    event.preventDefault();
    const linesAbove = this.source.split("\n").slice(0, place.line);
    const position = linesAbove.reduce((sum, line) => sum + line.length + 1, place.column);
    this.#field.focus({ preventScroll: true });
    this.#field.setSelectionRange(position, position);
    this.#colours.children[place.line]?.scrollIntoView({ block: "center" });
  }

  get source() {
    return this.#field.value;
  }

  /** Show other code. The reader cannot undo this. */
  set source(source) {
    this.#field.value = source;
    this.markLine(0);
  }

  /**
   * Highlight the line with an error until the next change.
   * @param {number} number counted from 1, or 0 for no line
   */
  markLine(number) {
    this.#faultyLine = number;
    this.#paint();
  }

  /**
   * Replace all code, as if the reader had typed it. The focus stays where it is.
   * @param {string} source
   */
  replaceAll(source) {
    const focused = document.activeElement;
    this.#field.inputMode = "none"; // a phone need not open its keyboard for this
    this.#field.focus({ preventScroll: true });
    this.#apply({ start: 0, end: this.source.length, text: source, selection: [0, 0] });
    this.#field.blur();
    this.#field.removeAttribute("inputmode");
    if (focused instanceof HTMLElement) focused.focus({ preventScroll: true });
    this.element.scrollLeft = 0;
  }

  #paint() {
    const lines = this.source.split("\n").map((line) => line.trim());
    const [begin, end] = [lines.indexOf(BEGIN), lines.indexOf(END)];
    const rows = tokensByLine(this.source).map((tokens, index) => {
      const isYours = begin >= 0 && begin <= index && index <= end;
      const pieces = tokens.map(({ text, kind }) => kind ? markup`<span data-kind=${kind}>${text}</span>` : text);
      return markup`<div data-yours=${isYours} data-faulty=${index + 1 === this.#faultyLine}>${pieces}</div>`;
    });
    fill(this.#colours)`${rows}`;
  }

  /** The field scrolls by itself when a line outgrows it, before the copy has grown. The two must stay aligned. */
  #passScrollingOn() {
    this.element.scrollLeft += this.#field.scrollLeft;
    this.#field.scrollTo(0, 0);
  }

  /** @param {KeyboardEvent} event */
  #onKeyDown(event) {
    const { key, shiftKey, ctrlKey, metaKey, altKey, isComposing } = event;
    if (isComposing || MODIFIERS.includes(key)) return;
    if (key === "Enter" && (shiftKey || ctrlKey || metaKey)) {
      event.preventDefault();
      this.onSubmit();
    } else if (key !== "Tab") {
      this.#tabIndents = key !== "Escape";
    } else if (this.#tabIndents && !(ctrlKey || metaKey || altKey)) {
      event.preventDefault();
      this.#apply(shiftKey ? outdent(this.#field) : indent(this.#field));
    }
  }

  /**
   * Handle Enter, Backspace and quotes. A phone's keyboard does not say which key was pressed, but what it would do.
   * @param {InputEvent} event
   */
  #onBeforeInput(event) {
    const edit = event.cancelable && this.#editInPlaceOf(event);
    if (!edit) return;
    event.preventDefault();
    this.#apply(edit);
  }

  /** @param {InputEvent} event */
  #editInPlaceOf({ inputType, data }) {
    const field = this.#field;
    if (inputType === "insertLineBreak") return newLine(field);
    if (inputType === "deleteContentBackward") return deleteIndentation(field);
    const isNewText = inputType === "insertText" || inputType === "insertFromPaste";
    if (!isNewText || !data) return undefined;
    // Pasted code may have curly quotes inside its strings, and these must stay.
    const text = /["']/.test(data) ? data : plainCharacters(data);
    return text === data ? undefined : { start: field.selectionStart, end: field.selectionEnd, text };
  }

  /** @param {import("./typing.js").Edit} edit */
  #apply({ start, end, text, selection }) {
    const field = this.#field;
    if (field.value.slice(start, end) === text && selection) return;
    field.setSelectionRange(start, end);
    // This command is the only way to change the text so that the reader can undo it.
    if (!document.execCommand(text ? "insertText" : "delete", false, text)) {
      field.setRangeText(text, start, end, "end");
      field.dispatchEvent(new Event("input"));
    }
    if (selection) field.setSelectionRange(...selection);
  }
}
