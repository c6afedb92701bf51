/** Where the player makes moves: the lab's picture, with the game's handles lying over it. */

import { placedPart } from "../art/pen.js";
import { facePart } from "../art/people.js";
import { isSecondClick } from "../common/clicks.js";
import { fill, make, markup, uniqueId } from "../common/dom.js";
import { consume, horizontalDirection, verticalDirection } from "../common/keyboard.js";
import { wrappingAt } from "../common/numbers.js";
import { followDrag } from "../frame/dragging.js";
import { pointerIn } from "../frame/zoom.js";
import { centreOf, contains, distance, grown, intersect, pathThrough, unionOf } from "../cluster_picture/geometry.js";
import { ClusterPicture } from "../cluster_picture/cluster_picture.js";
import { choiceWords, handlesOf, sidesOf } from "./handles.js";
import { diskPart, logPart } from "./logs.js";
import {
  arrowPart,
  boxStyle,
  choiceStyle,
  safeStampPart,
  seamsOf,
  seamsPart,
  tipPart,
  withoutButtons,
} from "./marks.js";
import { planOf, showsLogs } from "./plan.js";
import { Projector } from "./projector.js";
import { signPart } from "./signs.js";
import { spokenMessages } from "./spoken.js";
import { LINE_REACH, tearFinder } from "./tearing.js";
import { noteMove, tipFor } from "./tips.js";

/** How far beside a card a customer can be dropped. */
const DROP_MARGIN = 24;
/** The rim of the tray on which a server's buttons unfold. */
const TRAY_RIM = 5;

/**
 * What the table needs from the game around it.
 * @typedef {object} Host
 * @property {GameState} state
 * @property {import("./memory.js").Memory} memory
 * @property {(request: GameRequest) => boolean} request sends it, and returns whether that worked
 * @property {(words: string) => void} say shows a remark below the picture
 * @property {() => void} repaint paints all of the game, the table included
 */

export class Table {
  #overlay = make("div", {
    class: "rl-game-overlay",
    role: "group",
    "aria-label": "The shop: customers, servers and tools",
  });
  #clipId = uniqueId("rl-game-floor");
  /** @type {Handle[]} */
  #handles = [];
  /** @type {Tip | undefined} */
  #tip;
  /** The text of the present tip if the picture has no room for it, or "". */
  tipWithoutRoom = "";
  /** The key of the customer who is about to be sent, or of the button whose moves are on offer. */
  #chosen = "";
  /** The server whose buttons the player has unfolded, or "". */
  #unfolded = "";
  #usualHeight = Infinity;
  /**
   * The drag in progress: of a customer, or across the floor.
   * @type {{path: Point[], customer?: Handle} | undefined}
   */
  #drag;
  /**
   * The tear that the pointer or the focus is about to make.
   * @type {GameMove | undefined}
   */
  #previewed;

  /** @param {Host} host */
  constructor(host) {
    this.host = host;
    const { level } = host.state;
    this.clusterPicture = new ClusterPicture(() => {}, {
      planOf: (layoutFacts) => planOf(level, layoutFacts, this.#usualHeight),
      onShown: () => host.repaint(),
    });
    this.clusterPicture.element.inert = true; // the handles speak for it
    this.projector = new Projector(this.clusterPicture);
    this.element = make("div", { class: "rl-game-table" }, this.clusterPicture.element, this.#overlay);
    this.#overlay.addEventListener("keydown", (event) => this.#onKey(event));
  }

  close() {
    this.projector.stop();
    this.clusterPicture.close();
  }

  /**
   * @param {number} height the room that the picture has now
   * @param {number} usualHeight its room without a long caption
   */
  fit(height, usualHeight) {
    this.#usualHeight = usualHeight;
    this.clusterPicture.limitHeight(height);
  }

  /** Give the focus to the first handle. Return whether there is one. */
  focus() {
    const first = this.#overlay.querySelector("button");
    first?.focus({ preventScroll: true });
    return first !== null;
  }

  /** Forget a customer or a button that the player has chosen. */
  letGo() {
    this.#chosen = "";
    this.#unfolded = "";
    this.#previewed = undefined;
  }

  // Painting

  paint() {
    const { arrangement } = this.clusterPicture;
    const { scene, isPlaying } = this.projector;
    if (!arrangement || !scene) return;
    const { state, memory } = this.host;
    const { layout, height } = arrangement;
    const isOpen = state.phase === "playing";
    const positionOf = (/** @type {string} */ id) => this.clusterPicture.positionOf(id);
    const all = handlesOf({ state, arrangement, positionOf });
    this.#handles = isOpen ? all : [];
    this.#tip = isPlaying ? undefined : tipFor(state, this.#handles, memory);
    const { saying } = scene;
    const speech = saying && { name: "", text: saying.text, at: saying.server, isQuiet: true };
    const spoken = this.#tip ?? speech;
    const room = isOpen ? arrangement : withoutButtons(arrangement);
    const scale = (this.#overlay.clientWidth || layout.width) / layout.width;
    const obstacles = all.filter(({ isBare, foldedInto }) => isOpen ? !foldedInto : isBare);
    const bubble = spoken && tipPart(spoken, obstacles, room, scale);
    const isSafe = state.phase === "rematch over" && state.is_harmless && !isPlaying && !bubble;
    this.tipWithoutRoom = bubble ? "" : this.#tip?.text ?? "";
    const chosen = this.#handles.find(({ key }) => key === this.#chosen);
    const hasLogs = showsLogs(state.level) && layout.kind !== "hall";
    const disks = [...layout.seats].map(([id, seat]) =>
      scene.disks[id] && diskPart(scene.disks[id], seat, layout.card)
    );
    const { left, top, right, bottom } = layout.floor;
    const unseen = [
      ...isOpen ? [] : all.filter(({ isBare }) => isBare).map(({ label }) => label),
      ...spokenMessages(state.scene.frame),
    ];
    fill(this.#overlay)`
      <div class="rl-game-floor" style=${boxStyle(layout.floor, arrangement)} hidden=${
      layout.kind === "hall" && !isPlaying
    }
        data-tearable=${isOpen} touchstart=${(event) => this.#touchFloor(event)} pointerdown=${(event) =>
      this.#pressFloor(event)} click=${(event) => this.#tapFloor(event)} />
      <svg class="rl-art rl-game-marks" viewBox="0 0 ${layout.width} ${height}" aria-hidden="true">
        <clipPath id=${this.#clipId}><rect x=${left} y=${top} width=${right - left} height=${
      bottom - top
    } rx="40" /></clipPath>
        <g clip-path="url(#${this.#clipId})">${isOpen && seamsPart(state, layout, this.#previewedSides())}</g>
        <g>${hasLogs && [...layout.seats].map(([id, seat]) => logPart(scene.frame.servers[id], seat, layout))}</g>
        <g class="rl-game-disks">${disks}</g>
        <g>${this.#advicePart()}</g><g>${isSafe && safeStampPart(room)}</g>
      </svg>
      ${this.#handlesPart(arrangement, chosen)}
      <div>${chosen && chosen.kind !== "customer" && this.#choicePart(chosen, arrangement)}</div>
      <div role="status">${!chosen && !this.#unfolded && !this.#drag && bubble}</div>
      <svg class="rl-art rl-game-marks" viewBox="0 0 ${layout.width} ${height}" aria-hidden="true">${this.#dragPart()}</svg>
      <ul class="rl-sr">${unseen.map((words) => markup`<li>${words}</li>`)}</ul>`;
  }

  /**
   * Describe the handles. Unfolded buttons lie on a tray, which hides the other buttons in its place.
   * @param {Arrangement} arrangement
   * @param {Handle | undefined} chosen
   */
  #handlesPart(arrangement, chosen) {
    const unfolded = this.#foldedInto(this.#unfolded);
    const tray = unfolded.length > 0 && grown(unionOf(unfolded.map(({ box }) => box)), TRAY_RIM);
    const shown = this.#handles.filter(({ foldedInto, isBare, box }) => {
      if (foldedInto) return foldedInto === this.#unfolded;
      return isBare || !tray || !intersect(box, tray);
    });
    return markup`
      <div class="rl-game-tray" hidden=${!tray} style=${tray && boxStyle(tray, arrangement)} />
      <div class="rl-game-handles">${shown.map((handle) => this.#handlePart(handle, arrangement, chosen))}</div>`;
  }

  /**
   * Return the buttons that a tap on a server's card unfolds.
   * @param {string} id
   */
  #foldedInto(id) {
    return this.#handles.filter(({ foldedInto }) => foldedInto === id);
  }

  /**
   * @param {Handle} handle
   * @param {Arrangement} arrangement
   * @param {Handle | undefined} chosen
   */
  #handlePart(handle, arrangement, chosen) {
    const { key, kind, word, moves, isBare } = handle;
    const customer = this.#drag?.customer ?? (chosen?.kind === "customer" ? chosen : undefined);
    const send = kind === "server" ? customer?.moves.find(({ names }) => names[1] === key) : undefined;
    const isChoice = kind !== "customer" && moves.length > 1;
    const folded = customer ? [] : this.#foldedInto(key);
    const isExpanded = handle === chosen || key === this.#unfolded;
    const standsFor = isExpanded ? [handle] : [handle, ...folded];
    const isPointedAt = !customer && standsFor.some((one) => this.#isPointedAt(one));
    const preview = (/** @type {boolean} */ isOn) => () => this.#preview(isOn && !isChoice ? moves[0] : undefined);
    return markup`
      <button key=${key} class=${["rl-game-handle", isBare && "rl-bare"]} style=${boxStyle(handle.box, arrangement)}
        aria-label=${send ? `Send ${customer?.key} to ${handle.label}` : handle.label}
        aria-pressed=${kind === "customer" && String(handle === chosen)}
        aria-expanded=${(isChoice || folded.length > 0) && String(isExpanded)} data-on-tray=${
      Boolean(handle.foldedInto)
    }
        title=${!isBare && !word && handle.label} data-key=${key} data-kind=${kind} data-move=${
      kind !== "customer" && moves.length === 1 && moves[0].text
    }
        data-customer=${kind === "customer" && key} data-place=${kind === "server" && key}
        data-idle=${moves.length > 0 && moves.every(({ refusal }) => refusal)} data-inviting=${send?.refusal === ""}
        data-pointed=${isPointedAt} click=${(event) => this.#tap(handle, event)}
        pointerdown=${(event) => kind === "customer" && this.#pressCustomer(handle, event)}
        pointerenter=${(event) => event.pointerType === "mouse" && preview(true)()} pointerleave=${preview(false)}>
        ${!isBare && kind !== "late" && signPart(kind)}${word}
      </button>`;
  }

  /** Return the advised move, unless the player must undo or pause first. */
  #advisedMove() {
    const { advice, moves, line } = this.host.state;
    const isMade = advice?.pause !== null && line.at(-1)?.text === advice?.move &&
      this.host.state.pauses.stops.length > 0;
    return advice && !advice.undo && !isMade ? moves.find(({ text }) => text === advice.move) : undefined;
  }

  /** @param {Handle} handle */
  #isPointedAt({ key, moves }) {
    const advised = this.#advisedMove();
    if (advised?.kind === "tear") {
      return moves.includes(advised) && (key === "cable" || key === `tear ${advised.names[0]}`);
    }
    return advised ? moves.includes(advised) : this.#tip?.at === key && !this.#tip.isQuiet;
  }

  #advicePart() {
    const advised = this.#advisedMove();
    if (advised?.kind !== "send") return null;
    const [from, to] = advised.names.map((name) => this.#handles.find(({ key }) => key === name));
    return from && to && arrowPart(from.box, to.box);
  }

  /**
   * Describe the moves of a button that has several.
   * @param {Handle} handle
   * @param {Arrangement} arrangement
   */
  #choicePart({ key, label, moves, box }, arrangement) {
    const id = key.slice(key.lastIndexOf(" ") + 1);
    const buttons = moves.map((move) => {
      return markup`
        <button class="rl-button" data-move=${move.text} data-pointed=${move === this.#advisedMove()}
          click=${() => this.#make(move)} pointerenter=${() => this.#preview(move)} focus=${() => this.#preview(move)}>
          ${choiceWords(this.host.state.level, move, id)}
        </button>`;
    });
    const style = choiceStyle(box, moves.length, arrangement);
    return markup`<div class="rl-game-choice" role="group" aria-label=${label} style=${style}>${buttons}</div>`;
  }

  #dragPart() {
    if (!this.#drag) return null;
    const { path, customer } = this.#drag;
    if (!customer) return markup`<path class="rl-game-stroke" d=${pathThrough(path)} />`;
    const end = path[path.length - 1];
    return markup`
      <path class="rl-game-trail" d=${pathThrough([centreOf(customer.box), end])} />
      ${placedPart({ x: end.x, y: end.y - 14, scale: 0.9 }, facePart(customer.key, "happy"))}`;
  }

  /** @param {GameMove | undefined} move */
  #preview(move) {
    const tear = move?.kind === "tear" && !move.refusal ? move : undefined;
    if (tear === this.#previewed) return;
    this.#previewed = tear;
    this.paint();
  }

  #previewedSides() {
    const tear = this.#previewed;
    return tear && sidesOf(this.host.state.level, tear, tear.names[0]);
  }

  // Taps and keys

  /** @param {GameMove} move */
  #make(move) {
    const losesFocus = this.#overlay.querySelector(".rl-game-choice:focus-within, [data-on-tray]:focus") !== null;
    const opener = losesFocus && (this.#unfolded || this.#chosen);
    this.letGo();
    const tip = this.#tip;
    this.projector.finish();
    const wasSent = this.host.request({ do: "move", move: move.text }); // if it is not possible, the answer says why
    if (wasSent && !move.refusal) noteMove(this.host.memory, tip, move);
    if (opener) this.#focusOn(opener);
    this.paint();
  }

  /**
   * @param {Handle} handle
   * @param {MouseEvent} event
   */
  #tap(handle, event) {
    const { key, kind, moves } = handle;
    const isByKeyboard = event.detail === 0;
    if (kind === "server") return this.#tapServer(handle);
    if (kind === "timer" && isSecondClick(event)) return; // a double click would cost a second move
    if (kind !== "customer" && moves.length === 1) return this.#make(moves[0]);
    this.projector.finish();
    const possible = moves.filter(({ refusal }) => !refusal);
    const hasOneReason = kind === "customer" && moves.every(({ refusal }) => refusal && refusal === moves[0].refusal);
    if (hasOneReason) return this.#make(moves[0]);
    this.#chosen = this.#chosen === key ? "" : key;
    this.#unfolded = handle.foldedInto ?? "";
    this.host.say(this.#chosen && kind === "customer" ? `Now choose a server for ${key}.` : "");
    if (!this.#chosen || !isByKeyboard) return;
    if (kind === "customer") return this.#focusOn((possible[0] ?? moves[0]).names[1]);
    /** @type {HTMLElement} */ (this.#overlay.querySelector(".rl-game-choice button")).focus();
  }

  /**
   * Send the chosen customer to a server. If there is none, fold or unfold the server's buttons, or describe it.
   * @param {Handle} server
   */
  #tapServer(server) {
    const customer = this.#handles.find(({ key, kind }) => key === this.#chosen && kind === "customer");
    const move = customer?.moves.find(({ names }) => names[1] === server.key);
    if (move) return this.#make(move);
    const wasUnfolded = this.#unfolded === server.key;
    this.letGo();
    if (this.#foldedInto(server.key).length === 0) return this.host.say(server.label);
    this.projector.finish();
    this.#unfolded = wasUnfolded ? "" : server.key;
    this.host.memory.noteSeen("unfold");
    this.host.say("");
  }

  /**
   * While a film plays, pause it if that is allowed, and otherwise skip it. At other times, a tap on the tear joins it.
   * @param {MouseEvent} event
   */
  #tapFloor(event) {
    const { phase, pauses, moves } = this.host.state;
    const { isPlaying, scene } = this.projector;
    const hops = scene?.hop ?? -1;
    if (isPlaying && phase === "playing" && pauses.stops.some((stop) => stop.hops === hops)) {
      this.projector.stop();
      return this.host.request({ do: "pause", hops });
    }
    if (isPlaying) return this.projector.finish();
    const join = moves.find(({ kind }) => kind === "join");
    const isOnTear = this.clusterPicture.arrangement?.layout.tear?.isNear(this.#pointOf(event), LINE_REACH);
    if (phase === "playing" && join && isOnTear && !this.#chosen && !this.#unfolded) return this.#make(join);
    this.letGo();
    this.host.say("");
  }

  /** @param {KeyboardEvent} event */
  #onKey(event) {
    const direction = horizontalDirection(event) || verticalDirection(event);
    const opener = this.#unfolded || this.#chosen;
    if (event.key === "Escape" && opener) {
      consume(event);
      this.#focusOn(opener);
      this.letGo();
      this.host.say("");
    } else if (direction) {
      consume(event);
      const target = /** @type {HTMLButtonElement} */ (event.target);
      const isSending = target.matches("[data-place]") && this.#chosen !== "";
      const stops = [...target.parentElement?.querySelectorAll(isSending ? "button[data-place]" : "button") ?? []];
      /** @type {HTMLElement | undefined} */ (wrappingAt(stops, stops.indexOf(target) + direction))?.focus();
    }
  }

  /** @param {string} key */
  #focusOn(key) {
    /** @type {HTMLElement | null} */ (this.#overlay.querySelector(`[data-key="${CSS.escape(key)}"]`))?.focus();
  }

  // Drags

  /** @param {MouseEvent | Touch} event */
  #pointOf(event) {
    return pointerIn(this.#overlay, event, this.clusterPicture.arrangement?.layout.width);
  }

  /**
   * @param {PointerEvent} press
   * @param {Handle | undefined} customer
   * @param {(path: Point[]) => GameMove | undefined} moveOf returns the move that a path makes
   * @param {string} advice what to say if it makes none
   */
  #follow(press, customer, moveOf, advice) {
    followDrag(press, {
      pointOf: (event) => this.#pointOf(event),
      onMove: (path) => {
        this.#drag = { path, customer };
        this.#previewed = customer ? undefined : moveOf(path);
        this.paint();
      },
      onEnd: (path) => {
        this.#drag = undefined;
        const move = path && moveOf(path);
        if (move) return this.#make(move);
        this.letGo();
        this.host.say(path ? advice : "");
      },
    });
  }

  /**
   * @param {Handle} customer
   * @param {PointerEvent} press
   */
  #pressCustomer(customer, press) {
    this.#follow(press, customer, (path) => {
      const end = path[path.length - 1];
      const distanceTo = (/** @type {Handle} */ { box }) => distance(end, centreOf(box));
      const isUnder = (/** @type {Handle} */ { kind, box }) =>
        kind === "server" && contains(grown(box, DROP_MARGIN), end);
      const [server] = this.#handles.filter(isUnder).sort((one, other) => distanceTo(one) - distanceTo(other));
      return customer.moves.find(({ names }) => names[1] === server?.key);
    }, `Drop ${customer.key} on a server.`);
  }

  /**
   * Let a finger follow a seam in any direction. Elsewhere on the floor, a finger that moves up or down scrolls the page.
   * @param {TouchEvent} event
   */
  #touchFloor(event) {
    const { phase, level } = this.host.state;
    const layout = this.clusterPicture.arrangement?.layout;
    if (phase !== "playing" || this.projector.isPlaying || !layout || event.touches.length > 1) return;
    if (seamsOf(level, layout)?.isNear(this.#pointOf(event.touches[0]), LINE_REACH)) event.preventDefault();
  }

  /** @param {PointerEvent} press */
  #pressFloor(press) {
    const { state } = this.host;
    const layout = this.clusterPicture.arrangement?.layout;
    if (state.phase !== "playing" || !layout) return;
    const advice = "To cut a server off, drag a line all the way between it and the others.";
    this.#follow(press, undefined, tearFinder(state, layout), advice);
  }
}
