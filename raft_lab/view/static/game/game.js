/** The game "Sell seat 14 twice". Python knows the rules: each request gets the whole new state as its answer. */

import { copyText } from "../common/clipboard.js";
import { fill, make, markup, setData, setVisible } from "../common/dom.js";
import { keepFromNotebook, leaveWithShiftEnter } from "../common/keyboard.js";
import { isDisconnected, listenTo } from "../common/model.js";
import { hasCells, withoutPython } from "../common/notices.js";
import { initialize } from "../common/saved_widget.js";
import { bringIntoView } from "../common/scrolling.js";
import { copyStylesIntoShadowRoot, followTheme, prefersReducedMotion } from "../common/theme.js";
import { copyButton, Drawer } from "../lab/drawer.js";
import { challengeAddress, challengePart } from "./challenge.js";
import { mapPart } from "./map.js";
import { Memory } from "./memory.js";
import {
  buttonsPart,
  captionPart,
  endingPart,
  isRematch,
  linePart,
  pausesPart,
  taskPart,
  winningMovePart,
} from "./panels.js";
import { Table } from "./table.js";

const ANSWER_WITHIN_MS = 4000;
const NO_ANSWER = "Python has not answered yet. If no other cell is running, run this cell again.";
const NO_KERNEL = "The game needs Python. To play, run this cell.";

class Game {
  root = make("div", {
    class: "raft-lab rl-game",
    tabindex: "-1",
    role: "region",
    "aria-label": "The game Sell seat 14 twice",
  });
  #drawer = new Drawer(
    "rl-game-code",
    () => this.#isOurs ? "Open in the lab" : "Your moves as text",
    () => this.#codePart(),
  );
  /** A sentence for the player that is not part of the state. */
  #remark = "";
  #showsMap = false;
  #answerTimer = 0;
  /** @type {Sharing | undefined} */
  #sharing;
  /** Whether the player has asked this view for a level or a rematch, whose beginning must come into sight. */
  #awaitsNewStart = false;
  /** Whether the film that plays ends in a result, whose words and buttons must then come into sight. */
  #awaitsResult = false;

  /**
   * @param {Model} model
   * @param {HTMLElement} container
   */
  constructor(model, container) {
    this.model = model;
    /** @type {GameState} */
    this.state = model.get("shown");
    /** @type {GameOptions} */
    const options = model.get("options") ?? {};
    this.memory = new Memory(options);
    this.table = new Table(this);
    this.#showsMap = this.state.may_open_map && (options.opens_map || !this.memory.isNewcomer);
    this.#drawer.element.open = !this.#isOurs;
    this.#drawer.element.addEventListener("toggle", () => {
      if (this.#isOurs) this.#drawer.element.scrollIntoView({ block: "nearest" });
    });
    container.append(this.root);
    leaveWithShiftEnter(this.root);
    this.root.addEventListener("keydown", keepFromNotebook);
    this.stops = [
      followTheme(this.root),
      listenTo(model, { "change:shown": () => this.#receive(model.get("shown")), "change:note": () => this.repaint() }),
    ];
    this.repaint();
    this.table.projector.show(this.state.scene);
    bringIntoView(this.root);
  }

  close() {
    clearTimeout(this.#answerTimer);
    this.table.close();
    for (const stop of this.stops) stop();
  }

  get #isOurs() {
    return this.state.level.number !== null;
  }

  /**
   * Send a request to Python. If there is no connection, say so instead.
   * @param {GameRequest} request
   * @returns {boolean} whether it was sent
   */
  request(request) {
    clearTimeout(this.#answerTimer);
    this.#awaitsNewStart = ["open", "rematch", "watch challenger"].includes(request.do);
    const wasSent = this.#send(request);
    if (!wasSent) this.#complain(withoutPython(NO_KERNEL));
    else if (!this.model.is_patient) this.#answerTimer = setTimeout(() => this.#complain(NO_ANSWER), ANSWER_WITHIN_MS);
    return wasSent;
  }

  async #share() {
    const address = challengeAddress(this.state);
    this.#sharing = { address, isCopied: await copyText(address) };
    this.repaint();
  }

  /** @param {GameRequest} request */
  #send(request) {
    if (this.model.comm_live === false || isDisconnected(this.root)) return false;
    try {
      this.model.send(request);
      return true;
    } catch {
      return false; // the connection is closed
    }
  }

  /** @param {string} words */
  say(words) {
    this.#remark = words;
    this.repaint();
  }

  /** @param {string} words */
  #complain(words) {
    this.#showsMap = false;
    this.table.projector.finish();
    this.say(words);
  }

  /** @param {GameState} state */
  #receive(state) {
    clearTimeout(this.#answerTimer);
    const isOtherLevel = state.level.number !== this.state.level.number;
    const { number } = state.level;
    const isOver = state.phase === "won" || state.phase === "ending";
    if (number !== null && isOver) this.memory.noteWin(number, state.line.length);
    this.state = state;
    this.#remark = state.refusal;
    this.#sharing = undefined;
    this.#showsMap = state.link_problem !== "";
    if (isOtherLevel) {
      this.table.close();
      this.table = new Table(this);
      this.repaint(); // the stage must be on the page to know its width
    }
    this.#awaitsResult = state.film.length > 0 && state.phase !== "playing";
    if (state.film.length) {
      this.table.letGo();
      this.table.projector.play(state.film);
    } else {
      this.table.projector.finish();
      this.repaint();
    }
    if (state.phase === "playing") this.#showLatestMoves();
    const showsResult = state.phase !== "playing" && !this.table.projector.isPlaying;
    if (this.#awaitsNewStart && !showsResult) this.#scrollToTop();
    this.#awaitsNewStart = false;
  }

  #showLatestMoves() {
    const moves = this.root.querySelector(".rl-game-line");
    moves?.scrollTo({ top: moves.scrollHeight });
  }

  /** Show the whole game or, if the window is too low for it, its beginning. */
  #scrollToTop() {
    for (const part of [".rl-game-foot", ".rl-game-top"]) {
      this.root.querySelector(`.rl-game-level ${part}`)?.scrollIntoView({ block: "nearest" });
    }
  }

  repaint() {
    const { state, table, root } = this;
    const hadFocus = root.matches(":focus-within");
    const { scene, isPlaying } = table.projector;
    const isSettled = !isPlaying;
    table.paint();
    const panel = {
      state,
      scene,
      isSettled,
      remark: this.#remark,
      tip: table.tipWithoutRoom,
      note: this.model.get("note") ?? "",
      request: (/** @type {GameRequest} */ request) => this.request(request),
      sharing: this.#sharing,
      share: () => void this.#share(),
      openMap: () => this.#showMap(true),
      skip: () => table.projector.finish(),
    };
    const isWon = state.phase === "won" && isSettled && !this.#showsMap;
    const isWatched = state.phase === "watching" && isSettled && !this.#showsMap;
    setData(root, {
      phase: isSettled ? state.phase : "moving",
      won: isWon,
      disaster: (isWon || isWatched) && state.scene.frame.disaster !== undefined,
      rematch: isRematch(state) || state.phase === "watching",
      number: state.level.number ?? false,
      own: !this.#isOurs,
      plain: state.level.is_for_visitors,
      disks: Object.keys(state.scene.disks).length > 0,
    });
    fill(root)`
      <div class="rl-game-map" hidden=${!this.#showsMap}>${this.#showsMap && this.#mapPart()}</div>
      <div class="rl-game-level" hidden=${this.#showsMap}>
        ${challengePart(panel)}${taskPart(panel)}
        <div class="rl-game-scene">${table.element}${endingPart(panel)}</div>
        ${winningMovePart(panel)}
        <div class="rl-game-band">
          <div class="rl-game-caption" role="status" aria-busy=${!isSettled}>${captionPart(panel)}</div>
          <div class="rl-game-buttons">${buttonsPart(panel)}</div>
        </div>
        <div class="rl-game-foot">${linePart(panel)}<div>${pausesPart(panel)}</div>${this.#drawer.element}</div>
      </div>`;
    this.#drawer.update();
    setVisible(this.#drawer.element, !this.#isOurs || state.line.length > 0 && hasCells());
    if (hadFocus) this.#keepFocus(isSettled);
    if (isSettled && this.#awaitsResult) {
      this.#awaitsResult = false;
      const behavior = prefersReducedMotion() ? "instant" : "smooth";
      root.querySelector(".rl-game-band")?.scrollIntoView({ block: "nearest", behavior });
    }
  }

  /**
   * If the button that had the focus has gone, give it to the most likely next one. Otherwise, keys would reach the notebook.
   * @param {boolean} isSettled
   */
  #keepFocus(isSettled) {
    const focused = this.root.querySelector(":focus");
    if (focused?.checkVisibility()) return;
    const main = this.#showsMap ? ".rl-game-tile" : ".rl-game-buttons .rl-primary";
    /** @type {HTMLElement | null} */
    const button = this.root.querySelector("[data-next]") ?? this.root.querySelector(main);
    if (isSettled && button) button.focus({ preventScroll: true });
    else if (!isSettled || !this.table.focus()) this.root.focus({ preventScroll: true });
  }

  /** @param {boolean} showsMap */
  #showMap(showsMap) {
    this.table.projector.finish();
    this.memory.read();
    this.#showsMap = showsMap;
    this.repaint();
  }

  #mapPart() {
    const { levels, level, may_open_map, link_problem } = this.state;
    const back = markup`<button class="rl-button" click=${() =>
      this.#showMap(false)}>Back to level ${level.number}</button>`;
    return markup`
      <div class="rl-game-top"><p class="rl-game-title">Sell seat 14 twice</p>${!may_open_map && back}</div>
      ${link_problem && markup`<p class="rl-game-challenge" role="alert">${link_problem}</p>`}
      ${mapPart(levels, this.memory, (number) => this.request({ do: "open", level: number }))}`;
  }

  #codePart() {
    const line = this.state.line.map(({ text }) => text).join(", ");
    const code =
      `from raft_lab.game import LEVELS, Play\nPlay(LEVELS[${this.state.level.number}], "${line}").cluster.lab()`;
    const text = this.#isOurs ? code : line;
    return markup`
      <p class="rl-quiet">${this.#isOurs && "Run this in a cell to see each single message of your moves."}</p>
      <div><code>${text || "Your moves appear here."}</code>${
      copyButton("Copy", text, "code")
    }<span role="status" class="rl-quiet" /></div>`;
  }
}

export default {
  initialize,
  /** @param {{model: Model, el: HTMLElement}} context */
  render({ model, el }) {
    copyStylesIntoShadowRoot(el);
    const game = new Game(model, el);
    return () => game.close();
  },
};
