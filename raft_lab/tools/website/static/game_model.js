/**
 * The model of the game on the first page and on the game's page.
 *
 * Python needs seconds to start, so the first answers come from a recording; see tools/website/game_answers.py.
 * At the first request that is not in it, Python silently repeats the earlier ones, and gives all further answers.
 */

import { WIDGET } from "./drawing.js";
import { Python } from "./python.js";
import { Status } from "./status.js";

/** @implements {Model} */
export class GameModel {
  /** `status` says when a request waits for Python, so the game need not. */
  is_patient = true;

  #python = new Python("links");
  status = new Status(this.#python);
  /** @type {Set<() => void>} */
  #listeners = new Set();
  /**
   * The requests that the recording has answered.
   * @type {GameRequest[]}
   */
  #recordedRequests = [];
  /** The name of the present position in the recording. */
  #position;
  /** @type {Promise<WidgetOutput | undefined> | undefined} */
  #opened;
  /** The id of Python's game, once that gives the answers. */
  #widget = "";
  #queue = Promise.resolve();

  /**
   * @param {GameRecording} recording
   * @param {string} link the level, and perhaps a challenge, as in the address. With "", the game begins at its map
   * @param {GameOptions} options
   */
  constructor(recording, link, options) {
    this.recording = recording;
    this.link = link;
    this.options = options;
    this.#position = recording.start.next;
    this.shown = this.#recordedAnswer({ do: "open", level: parseInt(link) }) ?? this.#unpacked(recording.start);
    this.#python.addEventListener("widget", (event) => {
      const { widget, state } = /** @type {CustomEvent} */ (event).detail;
      if (widget === this.#widget && state?.shown) this.#show(state.shown);
    });
  }

  /** @param {string} name */
  get(name) {
    return { shown: this.shown, options: this.options }[name];
  }

  set() {} // the game changes no values

  /**
   * @param {string} event
   * @param {() => void} listener
   */
  on(event, listener) {
    if (event === "change:shown") this.#listeners.add(listener);
  }

  /**
   * @param {string} _event
   * @param {() => void} listener
   */
  off(_event, listener) {
    this.#listeners.delete(listener);
  }

  /** @param {NumberedRequest} request */
  send(request) {
    this.#queue = this.#queue.then(() => this.#answer(request));
    this.status.waitFor(this.#queue);
  }

  /** Begin to load Python, and let it open the link. Return its game, or undefined if that has failed. */
  wake() {
    return this.#opened ??= this.#open();
  }

  /** Let Python check the link, and show the score to beat or what is wrong. The player need not wait for that. */
  async checkLink() {
    await this.wake();
    this.#queue = this.#queue.then(() => this.#handOver());
    await this.#queue;
  }

  async #open() {
    /** @type {WidgetOutput | undefined} */
    let widget;
    await this.#python.run(this.link ? `game:${this.link}` : "game", (output) => widget = output.data?.[WIDGET]);
    return widget;
  }

  /** @param {NumberedRequest} message */
  async #answer(message) {
    const { n, ...request } = message;
    this.wake();
    const answer = this.#widget ? undefined : this.#recordedAnswer(request);
    if (answer) {
      this.#recordedRequests.push(request);
      this.status.showTrouble("");
      return this.#show({ ...answer, heard: n });
    }
    const linkProblemBefore = this.shown.link_problem;
    await this.#handOver();
    if (!this.#widget || this.shown.link_problem !== linkProblemBefore) return; // the request was for another level
    if (await this.#python.request({ do: "send", widget: this.#widget, message }) === "failed") {
      this.#complain();
    }
  }

  /** Bring Python's game to where the recording has led. */
  async #handOver() {
    if (this.#widget) return;
    const game = await this.wake();
    if (!game?.id) return this.#complain();
    this.#widget = game.id;
    /** @type {GameState} */
    const opening = game.state.shown;
    if (opening.link_problem) return this.#show(opening);
    for (const message of this.#recordedRequests) {
      this.#python.request({ do: "send", widget: game.id, message, is_repeated: true });
    }
    const { moves_to_beat } = opening;
    if (moves_to_beat !== null) this.#show({ ...this.shown, film: [], moves_to_beat });
  }

  #complain() {
    this.status.showTrouble(`This needs Python, which could not be loaded. ${this.#python.whyFailed}`);
  }

  /**
   * Follow the recording by one request. Return the answer, or undefined if the recording ends here.
   * @param {GameRequest} request
   */
  #recordedAnswer(request) {
    const step = this.recording.positions[this.#position][Object.values(request).join(" ")];
    if (!step) return undefined;
    this.#position = step.next;
    return this.#unpacked(step);
  }

  /**
   * @param {RecordedStep} step
   * @returns {GameState}
   */
  #unpacked({ answer }) {
    const fields = Object.entries(answer).map(([field, place]) => [field, this.recording.parts[place]]);
    return structuredClone(Object.fromEntries(fields));
  }

  /** @param {GameState} state */
  #show(state) {
    this.shown = state;
    for (const listener of this.#listeners) listener();
  }
}
