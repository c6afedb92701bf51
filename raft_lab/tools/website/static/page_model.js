/**
 * The model of a widget on a page. To the widget's script, it looks like one of anywidget's.
 *
 * It can be drawn long before there is a Python. It keeps a journal of all that the script sends, and delivers that when
 * it is connected. Runs are deterministic, so the journal also brings a new Python to the same state after a "Stop".
 */

import { unpackSteps } from "../../../view/static/run/saved_tape.js";

/** The values that can differ between two widgets that show the same thing. */
const INCIDENTAL = ["own_id", "still", "progress"];

/** @typedef {{request: Record<string, unknown>, isAnswered: boolean}} JournalEntry */

/** @implements {Model} */
export class PageModel {
  comm_live = true;
  /** The page itself tells the reader that Python is busy or missing, so the script need not measure any time. */
  is_patient = true;

  /** @type {Map<string, Set<(...args: any[]) => void>>} */
  #listeners = new Map();
  /** @type {JournalEntry[]} */
  #journal = [];
  /**
   * The names of the values that the script has set since `save_changes`.
   * @type {Set<string>}
   */
  #unsaved = new Set();
  /** @type {{id: string, generation: number} | undefined} */
  #twin;
  #onNews = (/** @type {Event} */ event) => this.#receive(/** @type {CustomEvent} */ (event).detail);

  /**
   * @param {WidgetOutput} widget
   * @param {import("./python.js").Python} python
   * @param {(message: any, ended?: Promise<unknown>) => void} onSend is told of each message, and of when Python has
   *   dealt with it, if it is connected
   */
  constructor({ id, kind, state, without_python }, python, onSend) {
    this.kind = kind;
    this.values = state;
    /** The values at the beginning, as JSON. */
    this.opening = JSON.stringify(state);
    this.withoutPython = without_python;
    this.python = python;
    this.onSend = onSend;
    if (id) this.#twin = { id, generation: python.generation };
    python.addEventListener("widget", this.#onNews);
  }

  /** Is there a widget in the running Python that belongs to this model? */
  get isConnected() {
    return this.#twin?.generation === this.python.generation;
  }

  /** Has the script sent a message? */
  get hasSpoken() {
    return this.#journal.some(({ request }) => request.do === "send");
  }

  // What the widget's script calls

  /** @param {string} name */
  get(name) {
    return this.values[name];
  }

  /**
   * @param {string} name
   * @param {unknown} value
   */
  set(name, value) {
    this.#unsaved.add(name);
    this.#change({ [name]: value });
  }

  save_changes() {
    const state = Object.fromEntries([...this.#unsaved].map((name) => [name, this.values[name]]));
    this.#unsaved.clear();
    this.#note({ do: "set", state });
  }

  /** @param {unknown} message */
  send(message) {
    if (!this.comm_live) throw new Error("There is no Python.");
    this.onSend(message, this.#note({ do: "send", message }));
  }

  /**
   * @param {string} event
   * @param {(...args: any[]) => void} listener
   */
  on(event, listener) {
    this.#listeners.set(event, (this.#listeners.get(event) ?? new Set()).add(listener));
  }

  /**
   * @param {string} event
   * @param {(...args: any[]) => void} listener
   */
  off(event, listener) {
    this.#listeners.get(event)?.delete(listener);
  }

  // What the page calls

  /**
   * Does a widget that Python has just made show what this one showed at first?
   * @param {PageModel} made
   */
  async beganLike(made) {
    const opening = JSON.parse(this.opening);
    if (made.kind !== this.kind) return false;
    for (const name of Object.keys(made.values).filter((name) => !INCIDENTAL.includes(name))) {
      if (!await areEqual(opening[name], made.values[name])) return false;
    }
    return true;
  }

  /**
   * Take over the conversation with such a widget, and deliver the journal to it.
   * @param {PageModel} made
   * @returns {Promise<unknown>} settles when Python has dealt with the journal
   */
  takeOver(made) {
    const isFirst = this.#twin === undefined;
    this.#twin = made.#twin;
    made.#leave();
    if (isFirst) this.#change(Object.fromEntries(INCIDENTAL.map((name) => [name, made.values[name]])));
    return Promise.all(this.#journal.map((entry) => this.#deliver(entry)));
  }

  /** Go on without Python. A widget that has never had one gets all that was recorded for it. */
  async giveUp() {
    if (!this.comm_live) return;
    this.comm_live = false;
    this.#emit("comm_live_update");
    if (this.#twin || !this.withoutPython) return;
    const response = await fetch(this.withoutPython).catch(() => undefined);
    if (response?.ok) this.#change(await response.json());
  }

  /** Forget the widget. It lives on in Python, where another cell may show it. */
  close() {
    this.#leave();
    this.#listeners.clear();
  }

  #leave() {
    this.python.removeEventListener("widget", this.#onNews);
    this.#twin = undefined;
  }

  /** @param {Record<string, unknown>} request */
  #note(request) {
    const entry = { request: JSON.parse(JSON.stringify(request)), isAnswered: false };
    this.#journal.push(entry);
    return this.isConnected ? this.#deliver(entry) : undefined;
  }

  /** @param {JournalEntry} entry */
  async #deliver(entry) {
    const request = { ...entry.request, widget: this.#twin?.id, is_repeated: entry.isAnswered };
    const ending = await this.python.request(/** @type {PythonRequest} */ (request));
    entry.isAnswered ||= ending === "ok" || ending === "error";
  }

  /** @param {PythonNews} news */
  #receive({ widget, message, state }) {
    if (widget !== this.#twin?.id) return;
    if (state) this.#change(state);
    else this.#emit("msg:custom", message);
  }

  /** @param {Record<string, unknown>} state */
  #change(state) {
    const differs = (/** @type {string} */ name) => JSON.stringify(state[name]) !== JSON.stringify(this.values[name]);
    const changed = Object.keys(state).filter(differs);
    for (const name of changed) this.values[name] = state[name];
    for (const name of changed) this.#emit(`change:${name}`);
    if (changed.length > 0) this.#emit("change");
  }

  /**
   * @param {string} event
   * @param {unknown[]} details
   */
  #emit(event, ...details) {
    for (const listener of [...this.#listeners.get(event) ?? []]) listener(...details);
  }
}

/**
 * Compare two values of widgets. Different versions of zlib may compress the same tape differently.
 * A workbench fetches the code that it lacks, so its code need not be equal.
 * @param {any} one
 * @param {any} other
 * @returns {Promise<boolean>}
 */
async function areEqual(one, other) {
  if (JSON.stringify(one) === JSON.stringify(other)) return true;
  if (!(one instanceof Object && other instanceof Object)) return false;
  if (!one.packed || !other.packed) { // a picture can have tapes anywhere in its data
    const names = Object.keys({ ...one, ...other });
    return (await Promise.all(names.map((name) => areEqual(one[name], other[name])))).every(Boolean);
  }
  const unpacked = async (/** @type {any} */ tape) => ({ ...tape, code: "", packed: await unpackSteps(tape.packed) });
  return JSON.stringify(await unpacked(one)) === JSON.stringify(await unpacked(other));
}
