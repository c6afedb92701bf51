/** The box office: two workers, their customers and etcd. The reader chooses which move comes next. */

import { customerPart, hallSeatPart, soldTwicePart } from "../../../../../view/static/art/hall.js";
import { placedPart } from "../../../../../view/static/art/pen.js";
import { fill, markup } from "../../../../../view/static/common/dom.js";
import { recall } from "../../../../../view/static/common/memory.js";
import { initialize } from "../../../../../view/static/common/saved_widget.js";
import { buttonPart } from "../../../../../view/static/frame/buttons.js";
import { startAgain } from "../../../../../view/static/frame/strip.js";
import { rendererOf } from "../../../../pictures/static/picture.js";
import { StoryPlayer } from "../../../../pictures/static/player.js";
import { keyStepsOf } from "./key_steps.js";

/** @typedef {import("../../../../../view/static/art/people.js").Mood} Mood */

/**
 * @typedef {object} OfficeMove
 * @property {"call" | "crash" | "freeze" | "wake" | "expire"} kind
 * @property {string} customer whose worker it is about
 * @property {number} to the position of the frame after it
 * @property {string} label
 * @property {string} answer what the worker hears, if it is a call
 * @property {string} headline
 * @property {string} reason
 */

/** @typedef {{customer: string, state: string, ticket: string}} OfficeWorker */

/**
 * @typedef {object} OfficeFrame
 * @property {OfficeWorker[]} workers
 * @property {number} revision
 * @property {{text: string, note: string}[]} keys
 * @property {string} sold_twice the seat, or ""
 * @property {OfficeMove[]} moves
 */

/**
 * All moves from the beginning, and whether the reader has just been told that no others sell the seat twice either.
 * The player's stops are the beginning, and the key steps of the answer.
 * @typedef {{moves: OfficeMove[], showsProof?: boolean}} Place
 */

const WANTED_SEAT = "14";
/** The distance of each customer from the seat, in pixels. */
const CUSTOMER_X = 140;
/**
 * What a worker's card says in place of its next call.
 * @type {Record<string, string>}
 */
const IDLE_WORDS = { done: "done", waits: "waits for a change in etcd", crashed: "✕ crashed", frozen: "❚❚ frozen" };
/** @type {Record<string, string>} */
const TASKS = {
  "": `*Can you sell seat ${WANTED_SEAT} twice?* Each button with ▶ sends a worker's next call.`,
  crash: "*Crash Ben's worker once it has the lock.* Can Cleo still get a ticket?",
  freeze: `*Can you sell seat ${WANTED_SEAT} twice?* Once a worker has the lock, you can freeze it.`,
};

/** @extends {StoryPlayer<Place>} */
class BoxOffice extends StoryPlayer {
  /**
   * @param {HTMLElement} container
   * @param {{frames: OfficeFrame[], solution: number[] | null, fault: string}} data
   * @param {Model} model
   */
  constructor(container, { frames, solution, fault }, model) {
    const way = solution && movesAlong(frames, solution);
    const keySteps = keyStepsOf(way ?? []);
    const stops = [{ after: 0 }, ...keySteps].map(({ after }) => ({ moves: way?.slice(0, after) ?? [] }));
    super(container, stops, { label: "The box office", model, countsDoubleClicks: true });
    /** @type {Place} */
    this.place = { moves: recall(model, "moves") ?? [] };
    this.offices = frames;
    this.solution = way;
    this.keySteps = keySteps;
    this.asksAboutCrash = fault === "crash";
    this.task = TASKS[fault];
  }

  get #office() {
    return this.offices[this.place.moves.at(-1)?.to ?? this.offices.length - 1];
  }

  get #isTelling() {
    return this.position > 0 && !this.isAtEnd;
  }

  /** @override */
  memory() {
    const { moves, showsProof = false } = this.place;
    return { moves, is_solved: showsProof || this.#office.sold_twice !== "" };
  }

  /** @override @param {number} direction */
  neighbour(direction) {
    if (direction > 0) return this.#isTelling ? super.neighbour(direction) : this.#nextPlace();
    if (this.position > 0) return super.neighbour(direction);
    const { moves, showsProof } = this.place;
    if (showsProof) return { moves };
    return moves.length > 0 ? { moves: moves.slice(0, -1) } : undefined;
  }

  /**
   * Follow the solution. If there is none, or the reader has left it, let the workers take turns. After the last move,
   * say so if no other order sells the seat twice either.
   */
  #nextPlace() {
    const { moves } = this.#office;
    const planned = moves.find((move) => this.solution?.includes(move));
    const inTurn = moves.find(({ kind, customer }) =>
      kind === "call" && customer !== this.place.moves.at(-1)?.customer
    );
    const move = planned ?? inTurn ?? moves[0];
    if (move) return this.#after(move);
    return this.solution || this.place.showsProof ? undefined : this.#answer();
  }

  /** @param {OfficeMove} move */
  #after(move) {
    return { moves: [...this.place.moves, move] };
  }

  /** Return the first key step of a shortest way to a double sale, or else the answer to the task. */
  #answer() {
    if (this.solution) return this.stops[1];
    return { moves: this.asksAboutCrash ? movesWithCrash(this.offices) : this.place.moves, showsProof: true };
  }

  /** @override */
  paint() {
    const office = this.#office;
    const { frame } = this;
    const isSoldTwice = office.sold_twice !== "";
    const focused = frame.sheet.querySelector(":focus");
    fill(frame.picture)`
      <div class="pic-office">
        ${hallPicture(office)}
        ${office.workers.map((worker) => this.#workerCard(worker))}
        ${this.#storeCard()}
      </div>`;
    this.#paintStrip();
    frame.caption.show({ ...this.#caption(), isLoud: isSoldTwice });
    frame.showDisaster(isSoldTwice);
    if (focused && !focused.isConnected) this.#focusNextMove();
  }

  #paintStrip() {
    const { sold_twice, moves } = this.#office;
    const restart = () => this.restart();
    const hasEnded = sold_twice !== "" || moves.length === 0 || this.place.showsProof;
    const expiry = moves.find(({ kind }) => kind === "expire");
    const letTimePass = expiry && { label: expiry.label, press: () => this.goTo(this.#after(expiry)) };
    const main = hasEnded ? startAgain(restart) : letTimePass;
    const told = this.#isTelling && { step: this.position, steps: this.keySteps.length };
    /** @type {import("../../../../../view/static/frame/strip.js").Move[]} */
    const more = [{ label: "Show the answer", press: () => this.goTo(this.#answer()) }];
    const hasBegun = this.place.moves.length > 0 || this.place.showsProof;
    if (hasBegun && !hasEnded) more.push(startAgain(restart));
    this.showAnswer({ tag: "Try it", words: this.task, main }, told, more);
  }

  /** Keep the keyboard in the picture after the focused button, such as "Crash", has disappeared. */
  #focusNextMove() {
    const { root } = this.frame;
    const next = root.querySelector(".pic-call:not([aria-disabled])") ?? root.querySelector("button");
    if (next instanceof HTMLElement) next.focus({ preventScroll: true });
  }

  #caption() {
    const { sold_twice, moves } = this.#office;
    if (sold_twice) return { headline: "Two tickets. One seat.", reason: this.#whySoldTwice() };
    if (this.place.showsProof) {
      if (this.asksAboutCrash) return this.#ending("No sequence of calls sells the seat twice.");
      const reason = "The lab has tried every sequence of calls that these buttons allow.";
      return { headline: "No. These workers never sell the seat twice.", reason };
    }
    if (this.#isTelling) return this.keySteps[this.position - 1];
    const latest = this.place.moves.at(-1);
    if (!latest) return { headline: `Ben and Cleo both want seat ${WANTED_SEAT}.` };
    if (moves.length > 0) return latest;
    return this.#ending(this.asksAboutCrash ? "" : "Could another sequence sell it twice?");
  }

  /**
   * Say how the run has ended for the customers.
   * @param {string} lastWords
   */
  #ending(lastWords) {
    const { workers } = this.#office;
    const waiting = workers.find(({ state }) => state === "waits");
    const owners = workers.filter(({ ticket }) => ticket).map(({ customer }) => customer);
    let headline = owners.length === 1 ? `One ticket, and ${owners[0]} has it.` : "No seat was sold twice.";
    let reason = this.place.moves.at(-1)?.headline ?? "";
    if (waiting) {
      headline = `${waiting.customer}'s worker waits forever.`;
      reason = "It waits for a change in etcd, but nobody is left to make one.";
    } else if (this.place.moves.some(({ kind }) => kind === "expire") && this.asksAboutCrash) {
      reason = "The lease of the crashed worker ran out, and the other worker went on.";
    }
    return { headline, reason: `${reason} ${lastWords}`.trim() };
  }

  #whySoldTwice() {
    const expiry = this.place.moves.find(({ kind }) => kind === "expire");
    const since = expiry ? this.place.moves.slice(this.place.moves.indexOf(expiry)) : [];
    const late = since.find(({ kind, customer }) => kind === "wake" && customer === expiry?.customer);
    if (late) return `${late.customer}'s worker lost the lock while it was frozen, and carried on without knowing.`;
    return `Ben and Cleo both have seat ${this.#office.sold_twice}, although etcd answered every request correctly.`;
  }

  /** @param {OfficeWorker} worker */
  #workerCard({ customer, state }) {
    const possible = this.#office.moves.filter((move) => move.customer === customer);
    const call = possible.find(({ kind }) => kind === "call");
    const fault = possible.find(({ kind }) => kind !== "call" && kind !== "expire");
    const lines = this.place.moves.flatMap((move, position) =>
      move.customer === customer ? [linePart(move, position)] : []
    );
    return markup`
      <section class="pic-card pic-worker" aria-label="${customer}'s worker" data-state=${state}>
        <strong class="pic-card-head">${customer}'s worker</strong>
        <div class="pic-moves">
          <button class="rl-button pic-call" aria-disabled=${!call}
            click=${() => call && this.goTo(this.#after(call))}>
            ${call ? `▶ ${call.label}` : IDLE_WORDS[state] ?? "stopped here"}
          </button>
          ${fault && buttonPart(fault.label, () => this.goTo(this.#after(fault)))}
        </div>
        <ol>${lines}</ol>
      </section>`;
  }

  #storeCard() {
    const { keys, revision } = this.#office;
    const rows = keys.map(({ text, note }) => markup`<li><code>${text}</code> <small>${note}</small></li>`);
    return markup`
      <section class="pic-card pic-store" aria-label="etcd">
        <strong class="pic-card-head"><span>etcd</span> <small>revision ${revision}</small></strong>
        <div class="pic-keys">
          <ul>${rows.length ? rows : markup`<li><small>no keys</small></li>`}</ul>
        </div>
      </section>`;
  }
}

/**
 * Return the moves on a way from the beginning.
 * @param {OfficeFrame[]} offices the last one is the beginning
 * @param {number[]} way the position of each move among those that are possible then
 */
function movesAlong(offices, way) {
  /** @type {OfficeMove[]} */
  const moves = [];
  let office = offices[offices.length - 1];
  for (const position of way) {
    const move = office.moves[position];
    moves.push(move);
    office = offices[move.to];
  }
  return moves;
}

/**
 * Describe a move in the list on a worker's card.
 * @param {OfficeMove} move
 * @param {number} position among the moves of both workers
 */
function linePart({ kind, label, answer }, position) {
  const events = { crash: "crashes", freeze: "freezes", wake: "wakes up", expire: "loses its lease" };
  const words = kind === "call" ? markup`<code>${label}</code> <b>→ ${answer}</b>` : markup`<em>${events[kind]}</em>`;
  return markup`<li><span class="pic-number">${position + 1}</span><span>${words}</span></li>`;
}

/** @param {OfficeFrame} frame */
function hallPicture(frame) {
  const { workers, sold_twice } = frame;
  const customers = workers.map((worker, position) => {
    const facing = position === 0 ? 1 : -1;
    const person = customerPart(worker.customer, moodOf(worker, frame), facing, worker.ticket);
    return placedPart({ x: -facing * CUSTOMER_X, y: 0 }, person);
  });
  const label = workers.map(({ customer, ticket }) => `${customer} has ${ticket ? `seat ${ticket}` : "no ticket"}.`);
  return markup`
    <svg class="rl-art pic-hall" width="340" height="205" viewBox="-170 -180 340 205" role="img"
      aria-label=${label.join(" ")}>
      <g>${hallSeatPart(sold_twice || WANTED_SEAT, sold_twice !== "")}</g>
      <g>${customers}</g>
      <g>${sold_twice && placedPart({ x: 0, y: -158 }, soldTwicePart())}</g>
    </svg>`;
}

/**
 * @param {OfficeWorker} worker
 * @param {OfficeFrame} frame
 * @returns {Mood}
 */
function moodOf({ ticket, state }, { sold_twice }) {
  if (sold_twice) return "shocked";
  if (ticket) return "happy";
  if (state === "done" || state === "crashed") return "sad";
  return state === "frozen" ? "worried" : "waiting";
}

/**
 * Return a whole run in which Ben's worker goes first, and crashes as soon as it can.
 * @param {OfficeFrame[]} frames
 */
function movesWithCrash(frames) {
  const way = [];
  let { moves } = frames[frames.length - 1];
  while (moves.length > 0) {
    const move = moves.find(({ kind }) => kind === "crash") ?? moves[0];
    way.push(move);
    moves = frames[move.to].moves;
  }
  return way;
}

export default { initialize, render: rendererOf(BoxOffice) };
