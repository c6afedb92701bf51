/** The box office: two workers, their customers and etcd. The reader chooses which move comes next. */

import { placedPart } from "../art/pen.js";
import { fill, markup, setData } from "../common/dom.js";
import { initialize } from "../common/saved_widget.js";
import { customerPart, hallSeatPart, soldTwicePart } from "../art/hall.js";
import { bandPart, buttonPart, Shell } from "./shell.js";

/** @typedef {import("../art/people.js").Mood} Mood */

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

const WANTED_SEAT = "14";
const MOVE_MS = 1500;
/** The distance of each customer from the seat, in pixels. */
const CUSTOMER_X = 140;
/**
 * What a worker's card says in place of its next call.
 * @type {Record<string, string>}
 */
const IDLE_WORDS = { done: "done", waits: "waits for a change in etcd", crashed: "✕ crashed", frozen: "❚❚ frozen" };
/** @type {Record<string, string>} */
const INVITATIONS = {
  "": "Each button with ▶ sends a worker's next call. You decide who goes first.",
  crash: "You decide whose call comes next. Once a worker has the lock, you can crash it.",
  freeze: "You decide whose call comes next. Once a worker has the lock, you can freeze it.",
};

class BoxOffice {
  /** @type {OfficeMove[]} */
  #moves = [];
  /** Has the reader just been told that no sequence of calls sells the seat twice? */
  #showsProof = false;

  /**
   * @param {{get: (name: string) => any}} model
   * @param {HTMLElement} container
   */
  constructor(model, container) {
    /** @type {OfficeFrame[]} */
    this.frames = model.get("frames");
    /** @type {number[] | null} */
    this.solution = model.get("solution");
    this.invitation = INVITATIONS[model.get("fault")];
    this.shell = new Shell(container, "The box office");
    this.#paint();
  }

  get #frame() {
    return this.frames[this.#moves.at(-1)?.to ?? this.frames.length - 1];
  }

  /** @param {OfficeMove[]} moves all moves from the beginning */
  #goTo(moves) {
    this.shell.stop();
    this.#moves = moves;
    this.#showsProof = false;
    this.#paint();
  }

  /** Play a shortest way to a double sale, or say that there is none. */
  #reveal() {
    const { solution } = this;
    if (!solution) {
      this.#showsProof = true;
      return this.#paint();
    }
    this.#goTo([]);
    this.shell.play(() => {
      this.#goTo([...this.#moves, this.#frame.moves[solution[this.#moves.length]]]);
      return this.#moves.length < solution.length;
    }, MOVE_MS);
  }

  #paint() {
    const frame = this.#frame;
    const isAtStart = this.#moves.length === 0;
    const buttons = [
      buttonPart("Back", () => this.#goTo(this.#moves.slice(0, -1)), isAtStart),
      buttonPart("Start again", () => this.#goTo([]), isAtStart),
      buttonPart("Show the answer", () => this.#reveal()),
    ];
    const { root } = this.shell;
    const hadFocus = root.contains(document.activeElement);
    setData(root, { alarm: frame.sold_twice !== "" });
    fill(root)`
      ${bandPart(this.#caption(), buttons)}
      <div class="rh-office">
        ${hallPicture(frame)}
        ${frame.workers.map((worker) => this.#workerCard(worker))}
        ${this.#storeCard()}
      </div>`;
    if (hadFocus && !root.contains(document.activeElement)) this.#focusNextMove();
  }

  /** Keep the keyboard in the picture after the focused button, such as "Crash", has disappeared. */
  #focusNextMove() {
    const { root } = this.shell;
    const next = root.querySelector(".rh-call[data-main]") ?? root.querySelector("button");
    if (next instanceof HTMLElement) next.focus({ preventScroll: true });
  }

  #caption() {
    const { sold_twice, moves, workers } = this.#frame;
    if (sold_twice) return { headline: "Two tickets. One seat.", reason: this.#whySoldTwice() };
    if (this.#showsProof) {
      const reason = "The lab has tried every sequence of calls that these buttons allow.";
      return { headline: "No. These workers never sell the seat twice.", reason };
    }
    const latest = this.#moves.at(-1);
    if (!latest) return { headline: `Can you sell seat ${WANTED_SEAT} twice?`, reason: this.invitation };
    if (moves.length > 0) return latest;
    const owners = workers.filter(({ ticket }) => ticket).map(({ customer }) => customer);
    const headline = owners.length === 1 ? `One ticket, and ${owners[0]} has it.` : "No seat was sold twice.";
    return { headline, reason: `${latest.headline} Could another sequence end differently?` };
  }

  #whySoldTwice() {
    const expiry = this.#moves.find(({ kind }) => kind === "expire");
    const since = expiry ? this.#moves.slice(this.#moves.indexOf(expiry)) : [];
    const late = since.find(({ kind, customer }) => kind === "wake" && customer === expiry?.customer);
    if (late) return `${late.customer}'s worker lost the lock while it was frozen, and carried on without knowing.`;
    return `Ben and Cleo both have seat ${this.#frame.sold_twice}, although etcd answered every request correctly.`;
  }

  /** @param {OfficeWorker} worker */
  #workerCard({ customer, state }) {
    const possible = this.#frame.moves.filter((move) => move.customer === customer);
    const call = possible.find(({ kind }) => kind === "call");
    const fault = possible.find(({ kind }) => kind !== "call" && kind !== "expire");
    const lines = this.#moves.flatMap((move, position) => move.customer === customer ? [linePart(move, position)] : []);
    return markup`
      <section class="rh-card rh-worker" aria-label="${customer}'s worker" data-state=${state}>
        <strong class="rh-card-head">${customer}'s worker</strong>
        <div class="rh-moves">
          <button class="rh-button rh-call" data-main=${Boolean(call)} aria-disabled=${!call}
            click=${() => call && this.#goTo([...this.#moves, call])}>
            ${call ? `▶ ${call.label}` : IDLE_WORDS[state] ?? "stopped here"}
          </button>
          ${fault && this.#moveButton(fault)}
        </div>
        <ol>${lines}</ol>
      </section>`;
  }

  #storeCard() {
    const { keys, revision, moves } = this.#frame;
    const expiry = moves.find(({ kind }) => kind === "expire");
    const rows = keys.map(({ text, note }) => markup`<li><code>${text}</code> <small>${note}</small></li>`);
    return markup`
      <section class="rh-card rh-store" aria-label="etcd">
        <strong class="rh-card-head"><span>etcd</span> <small>revision ${revision}</small></strong>
        <div class="rh-keys">
          <ul>${rows.length ? rows : markup`<li><small>no keys</small></li>`}</ul>
          ${expiry && this.#moveButton(expiry)}
        </div>
      </section>`;
  }

  /** @param {OfficeMove} move */
  #moveButton(move) {
    const isOnlyMove = this.#frame.moves.length === 1;
    const play = () => this.#goTo([...this.#moves, move]);
    return markup`<button class="rh-button" data-main=${isOnlyMove} click=${play}>${move.label}</button>`;
  }
}

/**
 * Describe a move in the list on a worker's card.
 * @param {OfficeMove} move
 * @param {number} position among the moves of both workers
 */
function linePart({ kind, label, answer }, position) {
  const events = { crash: "crashes", freeze: "freezes", wake: "wakes up", expire: "loses its lease, and its key" };
  const words = kind === "call" ? markup`<code>${label}</code> <b>→ ${answer}</b>` : markup`<em>${events[kind]}</em>`;
  return markup`<li><span class="rh-number">${position + 1}</span><span>${words}</span></li>`;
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
    <svg class="rl-art rh-hall" width="340" height="205" viewBox="-170 -180 340 205" role="img"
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

export default {
  initialize,
  /** @param {{model: any, el: HTMLElement}} context */
  render({ model, el }) {
    const { shell } = new BoxOffice(model, el);
    return () => shell.close();
  },
};
