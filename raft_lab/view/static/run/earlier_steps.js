/**
 * Fetch the earlier steps of a long run. Its lab opens with only the steps near the current one; see `frames.py`.
 *
 * They come in pieces, newest first, so that the kernel stays free for clicks and cells in between.
 */

import { clamp } from "../common/numbers.js";
import { NO_STEP } from "./tape.js";

/** We ask for more when the step on screen is this close to our oldest one, so that Back need not wait. */
const MARGIN_STEPS = 50;
/** Each piece doubles the number of steps that we have, within these bounds. */
const PIECE_STEPS = { fewest: 200, most: 1500 };

export class EarlierSteps {
  /**
   * The request that is on its way: the number of its message, and our oldest step at that time.
   * @type {{number: number, before: number} | undefined}
   */
  #pending;
  /**
   * Finds the step that the user wants to go to, once we have it.
   * @type {(() => number) | undefined}
   */
  #findDestination;
  /** @type {(() => void) | undefined} */
  #onArrival;
  /** Has the kernel deleted the steps that we lack, as a live cluster does? */
  #areDeleted = false;

  /** @param {Session} session */
  constructor(session) {
    this.session = session;
  }

  /** Are there earlier steps that we can still get? */
  get areAvailable() {
    return this.session.tape.leftOut.length > 0 && !this.session.isReadOnly && !this.#areDeleted;
  }

  /** What to tell the user about the steps that we can still get, or "". */
  get remark() {
    if (!this.areAvailable) return "";
    const { first } = this.session.tape;
    if (this.#findDestination) return `Loading the steps before step ${first}… To stop, go to any other step.`;
    return `This run is long, so the timeline begins at step ${first}. Go back to load more, or press Home to load all.`;
  }

  /**
   * Go to an earlier step. If it may be among those that we lack, fetch them first.
   * @param {() => number} find searches the tape. If it returns NO_STEP or our oldest step, it is called again later
   * @param {() => void} [onArrival] is not called if the user goes elsewhere meanwhile
   */
  visit(find, onArrival) {
    const { session } = this;
    const found = find();
    const mayBeEarlier = this.areAvailable && (found === NO_STEP || found === session.tape.first);
    this.#setDestination(mayBeEarlier ? find : undefined);
    this.#onArrival = onArrival;
    session.pause();
    if (mayBeEarlier) return this.fetchPiece();
    session.go(found);
    onArrival?.();
  }

  /** The user has gone to another step: end any search, and stay ahead of them. */
  onMove() {
    this.#setDestination(undefined);
    const { tape, cursor } = this.session;
    if (tape.depth(cursor) < MARGIN_STEPS) this.fetchPiece();
  }

  /** Ask for the next piece, unless one is on its way. */
  fetchPiece() {
    if (this.#pending || !this.areAvailable) return;
    const { tape } = this.session;
    const before = tape.first;
    const count = clamp(tape.size - before, PIECE_STEPS.fewest, PIECE_STEPS.most);
    this.#pending = { before, number: this.session.kernel.ask({ do: "earlier", before, count }) };
  }

  /**
   * Put the earlier steps of an update on the tape.
   * @param {KernelUpdate} update
   * @returns {boolean} false if the kernel's tape still begins before ours, because a message was lost
   */
  receive({ earlier = [], first = 0, heard }) {
    const { tape } = this.session;
    if (this.#pending && heard >= this.#pending.number) {
      // An answer to a later message proves nothing, because our request may have been lost.
      this.#areDeleted = heard === this.#pending.number && first >= this.#pending.before;
      this.#pending = undefined;
    }
    tape.addEarlier(earlier);
    if (earlier.length > 0 && !this.#findDestination) tape.forgetFrames(); // a search does this once, at its end
    return !this.areAvailable || tape.first <= first;
  }

  /** Go on with the search that waits for earlier steps, if there is one. */
  resume() {
    if (this.#findDestination) this.visit(this.#findDestination, this.#onArrival);
  }

  /** @param {(() => number) | undefined} find */
  #setDestination(find) {
    if (find === this.#findDestination) return;
    this.#findDestination = find;
    if (!find) this.session.tape.forgetFrames();
    this.session.notify("notice");
  }
}
