/**
 * The outputs of a cell, or the picture of a link.
 *
 * They are drawn from a recording at once. When the reader shows interest, Python makes them again, and the widgets on
 * the page take over from the new ones. So nothing is drawn twice, and an early click only has to wait.
 */

import { make } from "../../../view/static/common/dom.js";
import { drawOutput, drawWidget, filesOf, WIDGET } from "./drawing.js";
import { PageModel } from "./page_model.js";
import { Status } from "./status.js";

const SIGNS_OF_INTEREST = ["pointermove", "pointerdown", "focusin"];
/** A lab sends these messages by itself, and the reader does not wait for an answer to them. */
const UNASKED = ["hello", "look"];
const CANNOT_RUN = "The code of this picture fails on this page:";

/**
 * An output on the page. A widget has a model, and `close` ends its drawing.
 * @typedef {{output: Output, element: HTMLElement, model?: PageModel, close?: () => void}} Shown
 */

/**
 * It dispatches these events:
 * - "change", when `outputs` has changed;
 * - "widget", with the model of each widget as `detail`, just before the widget is drawn.
 */
export class Outputs extends EventTarget {
  /** The source or the link that makes these outputs. */
  text = "";

  /** @type {Shown[]} */
  #shown = [];
  /**
   * The latest attempt to make the outputs in Python. A later one supersedes it.
   * @type {{generation: number, ended: Promise<Ending>} | undefined}
   */
  #attempt;
  #hasInterest = false;

  /**
   * @param {HTMLElement} element
   * @param {import("./python.js").Python} python
   * @param {{prepare?: () => unknown, cell?: string}} [options] `prepare` is awaited before the text runs, and `cell` is
   *   the id of the cell
   */
  constructor(element, python, { prepare, cell } = {}) {
    super();
    this.element = element;
    this.python = python;
    this.prepare = prepare;
    this.cell = cell;
    this.status = new Status(python);
    element.classList.add("outputs");
    element.prepend(this.status.element);
    for (const sign of SIGNS_OF_INTEREST) element.addEventListener(sign, () => this.#onInterest(), { capture: true });
    python.addEventListener("state", () => python.state === "failed" && this.#onFailure());
    python.addEventListener("update", (event) => this.#update(/** @type {CustomEvent} */ (event).detail));
  }

  /** The outputs, as in a notebook file. */
  get outputs() {
    return this.#shown.map(({ output }) => output);
  }

  /** The models of the widgets. */
  get models() {
    return this.#shown.flatMap(({ model }) => model ?? []);
  }

  /**
   * Draw outputs without Python.
   * @param {Output[]} outputs
   * @param {string} text the source or the link that makes them
   */
  async showRecorded(outputs, text) {
    this.text = text;
    this.#attempt = undefined;
    await this.#show(outputs.map((output) => this.#prepared(output)));
    if (this.python.state === "failed") this.#onFailure();
    else if (this.#hasInterest) this.#onInterest();
  }

  /**
   * Run a text, and show its outputs as they come. The present ones stay until the first of them has arrived.
   * @param {string} text
   * @returns {Promise<Ending>}
   */
  run(text) {
    this.text = text;
    const ended = this.#begin(async (isWanted) => {
      /** @type {Shown[]} */
      let made = [];
      /** @type {Promise<unknown>[]} */
      const drawings = [];
      const ending = await this.python.run(text, (output) => {
        if (!isWanted()) return;
        const before = made;
        made = this.#followedBy(made, output);
        if (made !== before) drawings.push(this.#show(made)); // a new layout for each printed word would block the page
      }, this.cell);
      const hasEnded = ending === "ok" || ending === "error";
      if (isWanted() && hasEnded && made.length === 0) this.#show([]);
      await Promise.all(drawings);
      return ending;
    });
    this.status.waitFor(ended);
    return ended;
  }

  /**
   * Make the outputs in Python, unless it has them already. A widget that turns out differently is redrawn.
   * @returns {Promise<Ending>}
   */
  connect() {
    if (this.#attempt?.generation === this.python.generation) return this.#attempt.ended;
    return this.#begin(async (isWanted) => {
      /** @type {Shown[]} */
      let made = [];
      const ending = await this.python.run(this.text, (output) => made = this.#followedBy(made, output), this.cell);
      if (ending === "ok" && isWanted()) {
        await this.#takeOver(made, isWanted);
        return ending;
      }
      for (const { model } of made) model?.close();
      if (ending === "error" && isWanted()) this.#giveUp(`${CANNOT_RUN} ${made.at(-1)?.output.evalue ?? ""}`);
      return ending;
    });
  }

  /** @param {(isWanted: () => boolean) => Promise<Ending>} make makes the outputs in Python */
  #begin(make) {
    const isWanted = () => this.#attempt === attempt;
    /** @type {Promise<Ending>} */
    const ended = Promise.resolve().then(async () => {
      await this.prepare?.();
      return this.python.generation === attempt.generation ? make(isWanted) : this.#interruption();
    });
    const attempt = { generation: this.python.generation, ended };
    this.#attempt = attempt;
    this.status.showTrouble("");
    this.element.dataset.run = "running"; // for style sheets and tests
    ended.then((ending) => {
      if (isWanted()) this.element.dataset.run = ending;
      if (ending === "failed") this.#onFailure();
    });
    return ended;
  }

  /** @returns {Ending} */
  #interruption() {
    return this.python.state === "failed" ? "failed" : "stopped";
  }

  #onInterest() {
    const isNew = !this.#hasInterest;
    this.#hasInterest = true;
    const needsPython = this.#shown.some(({ output, model }) => model?.hasSpoken || talks(widgetIn(output)));
    if (!needsPython) return;
    if (this.python.state !== "failed") this.connect();
    else if (isNew) this.#onFailure();
  }

  /**
   * @param {any} message
   * @param {Promise<unknown> | undefined} ended
   */
  #onSend(message, ended) {
    if (!this.#hasInterest) return; // the message is in the widget's journal
    const answered = ended ?? this.connect();
    if (!UNASKED.includes(message?.do)) this.status.waitFor(answered);
  }

  #onFailure() {
    this.#giveUp(`${this.python.failure}. ${this.python.whyFailed}`);
  }

  /** @param {string} why */
  #giveUp(why) {
    for (const model of this.models) model.giveUp();
    if (this.#hasInterest || this.#attempt) this.status.showTrouble(why);
  }

  /**
   * Show what Python has made, but keep the widgets on the page that began in the same way.
   * @param {Shown[]} made
   * @param {() => boolean} isWanted
   */
  async #takeOver(made, isWanted) {
    const widgets = this.#shown.filter(({ model }) => model);
    const newWidgets = made.filter(({ model }) => model);
    const areAlike = await Promise.all(
      newWidgets.map(({ model }, index) => model && widgets[index]?.model?.beganLike(model)),
    );
    if (!isWanted()) return;
    /** @type {unknown[]} */
    const deliveries = [];
    const kept = made.map((item) => {
      const index = newWidgets.indexOf(item);
      if (!item.model) return this.#unchanged(item) ?? item;
      if (!areAlike[index]) return item;
      deliveries.push(widgets[index].model?.takeOver(item.model));
      return Object.assign(widgets[index], { output: item.output });
    });
    await Promise.all([this.#show(kept), ...deliveries]);
  }

  /**
   * Return the output on the page that looks like a new one, if there is any. The reader may have unfolded parts of it.
   * @param {Shown} item
   */
  #unchanged({ output }) {
    const look = (/** @type {Output} */ { data, text }) => JSON.stringify([data?.["text/html"] ?? data, text]);
    const earlier = this.#shown.find((shown) => !shown.model && look(shown.output) === look(output));
    return earlier && { output, element: earlier.element };
  }

  /**
   * Return a list of outputs with one more. Printed text continues the text before it.
   * @param {Shown[]} list
   * @param {Output} output
   */
  #followedBy(list, output) {
    const last = list.at(-1);
    if (output.output_type !== "stream" || last?.output.name !== output.name) return [...list, this.#prepared(output)];
    if (last) last.output = { ...output, text: `${last.output.text}${output.text}` };
    last?.element.append(output.text ?? "");
    return list;
  }

  /**
   * @param {Output} output
   * @returns {Shown}
   */
  #prepared(output) {
    const widget = widgetIn(output);
    if (!widget || !filesOf(widget)) return { output, element: drawOutput(output) };
    const model = new PageModel(widget, this.python, (message, ended) => this.#onSend(message, ended));
    return { output, model, element: make("div", { class: "output widget" }) };
  }

  /**
   * Put a list of outputs in place of the present ones. Those in both lists stay where they are, and keep the focus.
   * @param {Shown[]} list
   */
  async #show(list) {
    const added = list.filter((item) => !this.#shown.includes(item));
    const elements = list.map(({ element }) => element);
    const heightBefore = this.element.offsetHeight;
    for (const item of this.#shown.filter((item) => !list.includes(item))) {
      item.close?.();
      item.model?.close();
    }
    for (const child of [...this.element.children]) {
      if (child !== this.status.element && !elements.includes(/** @type {HTMLElement} */ (child))) child.remove();
    }
    let previous = /** @type {Element} */ (this.status.element);
    for (const element of elements) {
      if (previous.nextElementSibling !== element) previous.after(element);
      previous = element;
    }
    this.#shown = list;
    this.#announce("change");

    const widgets = added.filter(({ model }) => model);
    if (widgets.length === 0) return;
    this.element.style.minHeight = `${heightBefore}px`; // so that the page does not jump while they are drawn
    await Promise.all(widgets.map((item) => this.#draw(item)));
    requestAnimationFrame(() => this.element.style.minHeight = "");
  }

  /** @param {Shown} item */
  async #draw(item) {
    const { output, element, model } = item;
    const files = filesOf(widgetIn(output));
    if (!files || !model) return;
    this.#announce("widget", model);
    try {
      item.close = await drawWidget(files, model, element);
      if (!this.#shown.includes(item)) item.close();
    } catch (error) {
      console.error(error);
      element.replaceChildren(make("pre", {}, output.data?.["text/plain"] ?? ""));
      this.status.showTrouble("This picture could not be drawn.");
    }
  }

  /** @param {Output} output a new version of one that may be here */
  #update(output) {
    const isEarlier = (/** @type {Shown} */ item) => item.output.display_id === output.display_id;
    if (this.#shown.some(isEarlier)) {
      this.#show(this.#shown.map((item) => isEarlier(item) ? this.#prepared(output) : item));
    }
  }

  /**
   * @param {string} event
   * @param {unknown} [detail]
   */
  #announce(event, detail) {
    this.dispatchEvent(new CustomEvent(event, { detail }));
  }
}

/**
 * @param {Output} output
 * @returns {WidgetOutput | undefined}
 */
function widgetIn(output) {
  return output.data?.[WIDGET];
}

/**
 * Return whether a widget sends messages to Python.
 * @param {WidgetOutput | undefined} widget
 */
function talks(widget) {
  return filesOf(widget)?.talks;
}

/**
 * Fetch the outputs that the site's build has recorded.
 * @param {string} path
 * @returns {Promise<Output[]>}
 */
export async function fetchRecorded(path) {
  const response = await fetch(path);
  if (!response.ok) throw new Error(`${path} is missing.`);
  return response.json();
}
