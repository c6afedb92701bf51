/** The game "Sell seat 14 twice". Python knows the rules: each request gets the whole new state as its answer. */

import { copyText } from "../common/clipboard.js";
import { fill, make, markup, setData, setVisible } from "../common/dom.js";
import { isDisconnected } from "../common/model.js";
import { initialize } from "../common/saved_widget.js";
import { prefersReducedMotion } from "../common/theme.js";
import { asSentence } from "../common/words.js";
import { leastCaptionHeight } from "../frame/caption.js";
import { WidgetFrame } from "../frame/frame.js";
import { KernelLink, NO_MESSAGE } from "../frame/kernel_link.js";
import { Progress } from "../frame/progress.js";
import { showStrip } from "../frame/strip.js";
import { showWays } from "../frame/ways.js";
import { Drawer } from "../lab/drawer.js";
import { buttonsOf } from "./buttons.js";
import { challengeAddress } from "./challenge.js";
import { mapPart } from "./map.js";
import { Memory } from "./memory.js";
import {
  detailsPart,
  endingPart,
  headPart,
  instructionOf,
  isReplay,
  scorePart,
  showsFlawOnTop,
  winningMovePart,
} from "./panels.js";
import { Remote } from "./remote.js";
import { stripPart } from "./safety.js";
import { captionOfFilm, storyOf } from "./story.js";
import { Table } from "./table.js";

/** Up to this width, the game is arranged for a phone, as in game.css. */
const WIDEST_PHONE = 679;
/** The usual height of the caption. On a phone, it also has the level's flaw. Longer texts borrow from the picture. */
const CAPTION_HEIGHT = { plain: 80, withFlaw: 130 };
/** What game.css adds to the caption's padding. */
const MORE_PADDING = 6;

class Game {
  #link = new KernelLink({
    onMessage: (state) => this.#receive(state),
    onChange: (news) => this.#showNotice(news === "state"),
  });
  #remote = new Remote();
  #score = new Drawer("rl-game-score", () => scorePart(this.state), () => detailsPart(this.#panel()));
  #winningMove = make("div");
  /** Until the next state, the caption only grows. Otherwise, a tip could move between it and the picture for ever. */
  #captionSize = { width: 0, height: 0 };
  /** A sentence for the player that is not part of the state. */
  #remark = "";
  #showsMap = false;
  #showsStrip = false;
  /** @type {Sharing | undefined} */
  #sharing;
  /** Whether the player has asked this view for a level or a rematch, whose beginning must come into sight. */
  #awaitsNewStart = false;
  /** Whether the film that plays ends in a result, whose words and buttons must then come into sight. */
  #awaitsResult = false;
  #skipsFilm = false;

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
    this.#remote.follow(this.state);
    this.frame = new WidgetFrame(container, {
      label: this.state.safety ? "Safe or not?" : "The game Sell seat 14 twice",
      kind: "rl-game",
      onRoom: () => this.repaint(),
      remote: { back: () => this.#onRemote("back"), forward: () => this.#onRemote("forward") },
    });
    this.root = this.frame.root;
    /** @type {Progress} */
    this.progress = new Progress(model, this.#link, this.root, () => this.#showNotice());
    this.#showNotice();
    this.#closeScoreWhenLeft();
    this.repaint();
    this.table.projector.show(this.state.scene);
    this.#link.attach(model, () => isDisconnected(this.root), {
      "change:shown": () => this.#link.receive(model.get("shown")),
      "change:note": () => this.repaint(),
    });
  }

  #showNotice(hasNewState = false) {
    if (hasNewState) this.repaint();
    this.frame.showNotice(this.progress.notice);
  }

  close() {
    this.progress.close();
    this.#link.detach(this.model);
    this.table.close();
    this.frame.close();
  }

  /** The score's drawer lies over the picture, so it must not stay open. */
  #closeScoreWhenLeft() {
    const drawer = this.#score.element;
    for (const name of ["pointerdown", "focusin"]) {
      for (const place of [this.frame.picture, this.frame.band]) {
        place.addEventListener(name, () => drawer.open = false);
      }
    }
    drawer.addEventListener("keydown", (event) => {
      if (event.key !== "Escape" || !drawer.open) return;
      event.stopPropagation();
      drawer.open = false;
      drawer.querySelector("summary")?.focus();
    });
  }

  /**
   * @param {"back" | "forward"} direction
   * @returns {boolean} false if the game has nothing more to show in this direction
   */
  #onRemote(direction) {
    const { projector } = this.table;
    if (this.#link.isWaiting) return true;
    if (this.#showsMap || this.state.safety) return false;
    if (direction === "forward" && projector.isPlaying) {
      projector.finish();
      return true;
    }
    const request = this.#remote[direction](this.state);
    return request !== undefined && this.request(request, { skipsFilm: direction === "back" });
  }

  /**
   * Send a request to Python. If there is no connection, say so instead.
   * @param {GameRequest} request
   * @param {{skipsFilm?: boolean}} [how] `skipsFilm` shows only the last scene of the answer
   * @returns {boolean} whether it was sent
   */
  request(request, { skipsFilm = false } = {}) {
    this.#skipsFilm = skipsFilm;
    this.#awaitsNewStart = ["open", "rematch", "watch challenger", "next"].includes(request.do);
    const wasSent = this.#link.request(request) !== NO_MESSAGE;
    if (!wasSent) {
      this.table.projector.finish();
      this.say("The game needs Python."); // the frame says what to do
    }
    return wasSent;
  }

  async #share() {
    const address = challengeAddress(this.state);
    this.#sharing = { address, isCopied: await copyText(address) };
    this.repaint();
  }

  /** @param {string} words */
  say(words) {
    this.#remark = words;
    this.repaint();
  }

  /** @param {GameState} state */
  #receive(state) {
    const isOtherLevel = state.level.number !== this.state.level.number ||
      state.safety?.number !== this.state.safety?.number;
    const { number } = state.level;
    const isOver = state.phase === "won" || state.phase === "ending";
    if (number !== null && isOver) this.memory.noteWin(number, state.line.length);
    this.state = state;
    this.#remote.follow(state);
    this.#captionSize.height = 0;
    this.#remark = asSentence(state.refusal);
    this.#sharing = undefined;
    setVisible(this.frame.more, false);
    this.#showsStrip = false;
    this.#showsMap = state.link_problem !== "";
    if (isOtherLevel) {
      if (this.frame.strip.matches(":focus-within")) this.root.focus(); // or a second Enter would call the next question safe
      this.table.close();
      this.table = new Table(this);
      this.repaint(); // the picture must be on the page to know its width
    }
    this.#awaitsResult = state.film.length > 0 && state.phase !== "playing";
    if (state.film.length) {
      this.table.letGo();
      if (this.#skipsFilm) this.table.projector.show(state.scene);
      else this.table.projector.play(state.film, { showsWords: isReplay(state) });
    } else {
      this.table.projector.finish();
      this.repaint();
    }
    const showsResult = state.phase !== "playing" && !this.table.projector.isPlaying;
    if (this.#awaitsNewStart && !showsResult) this.#scrollToTop();
    this.#awaitsNewStart = false;
  }

  /** Show the whole game or, if the window is too low for it, its beginning. */
  #scrollToTop() {
    for (const part of [this.frame.band, this.frame.strip]) part.scrollIntoView({ block: "nearest" });
  }

  /** @returns {import("./panels.js").Panel} */
  #panel() {
    const { projector, tipWithoutRoom } = this.table;
    const width = this.root.clientWidth;
    return {
      state: this.state,
      scene: projector.scene,
      isSettled: !projector.isPlaying,
      width,
      isNarrow: width <= WIDEST_PHONE,
      remark: this.#remark,
      tip: tipWithoutRoom,
      note: this.model.get("note") ?? "",
      sharing: this.#sharing,
      request: (request) => this.request(request),
      share: () => void this.#share(),
      openMap: () => this.#showMap(true),
      skip: () => projector.finish(),
      showsStrip: this.#showsStrip,
      toggleStrip: () => {
        this.#showsStrip = !this.#showsStrip;
        this.repaint();
        this.#scrollToTop();
      },
    };
  }

  repaint() {
    const { state, table, frame, root } = this;
    const hadFocus = root.matches(":focus-within");
    table.paint();
    const panel = this.#panel();
    const { isSettled } = panel;
    const isWon = state.phase === "won" && isSettled && !this.#showsMap;
    const isWatched = state.phase === "watching" && isSettled && !this.#showsMap;
    const strip = this.#showsStrip && state.safety?.strip;
    frame.showDisaster((isWon || isWatched) && state.scene.frame.disaster !== undefined);
    setData(root, {
      phase: isSettled ? state.phase : "moving",
      won: isWon,
      rematch: isReplay(state),
      number: state.level.number ?? false,
      safety: state.safety !== undefined,
      decided: Boolean(state.safety?.result),
      strip: Boolean(strip),
      plain: state.level.is_for_visitors,
      disks: Object.keys(state.scene.disks).length > 0,
    });
    for (const place of [frame.head, frame.band]) setVisible(place, !this.#showsMap);
    this.#score.update();
    fill(frame.head)`${headPart(panel, this.#score.element)}`;
    fill(this.#winningMove)`${winningMovePart(panel)}`;
    fill(frame.picture)`
      <div class="rl-game-map" hidden=${!this.#showsMap}>${this.#showsMap && this.#mapPart()}</div>
      <div hidden=${this.#showsMap}>
        <div class="rl-game-scene">${table.element}${endingPart(panel)}${strip && stripPart(strip)}</div>
        ${this.#winningMove}
      </div>`;
    const { main, ...ways } = buttonsOf(panel);
    const task = this.progress.stripOrWayOn({ ...instructionOf(panel), main });
    showStrip(frame, this.#showsMap ? this.#stripOfMap() : task);
    showWays(frame, this.#showsMap ? {} : ways);
    frame.caption.show(isSettled ? storyOf(panel) : captionOfFilm(panel));
    this.#shareRoom(panel);
    if (hadFocus) this.#keepFocus(isSettled);
    if (isSettled && this.#awaitsResult) {
      this.#awaitsResult = false;
      const behavior = prefersReducedMotion() ? "instant" : "smooth";
      frame.band.scrollIntoView({ block: "nearest", behavior });
    }
  }

  /**
   * Give the caption the height that it needs after the film, and the picture the rest.
   * @param {import("./panels.js").Panel} panel
   */
  #shareRoom(panel) {
    const { frame } = this;
    const width = frame.caption.element.clientWidth;
    if (!width) return;
    const usual = showsFlawOnTop(panel) ? CAPTION_HEIGHT.plain : CAPTION_HEIGHT.withFlaw;
    const winningMoveHeight = this.#winningMove.offsetHeight;
    const least = this.state.phase === "won" ? CAPTION_HEIGHT.plain : usual;
    const needed = leastCaptionHeight(storyOf(panel), width) + MORE_PADDING;
    const soFar = width === this.#captionSize.width ? this.#captionSize.height : 0;
    this.#captionSize = { width, height: Math.max(least, soFar, needed) };
    this.root.style.setProperty("--rl-caption-height", `${this.#captionSize.height}px`);
    frame.measure();
    const borrowed = this.#captionSize.height - usual + frame.notice.offsetHeight;
    this.table.fit(frame.room.height - winningMoveHeight, frame.room.height + borrowed);
  }

  /**
   * If the button that had the focus has gone, give it to the most likely next one. Otherwise, keys would reach the notebook.
   * @param {boolean} isSettled
   */
  #keepFocus(isSettled) {
    const focused = this.root.querySelector(":focus");
    if (focused?.checkVisibility() && !(focused === this.root && isSettled)) return;
    const main = this.#showsMap ? ".rl-game-tile" : ".rl-main:not([data-quiet])";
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

  #stripOfMap() {
    const { level, may_open_map } = this.state;
    const back = { label: `Back to level ${level.number}`, press: () => this.#showMap(false), isQuiet: true };
    return { tag: "Sell seat 14 twice", words: "*Choose a level.*", main: !may_open_map && back };
  }

  #mapPart() {
    const { levels, link_problem } = this.state;
    return markup`
      ${link_problem && markup`<p class="rl-game-link-problem" role="alert">${link_problem}</p>`}
      ${mapPart(levels, this.memory, (number) => this.request({ do: "open", level: number }))}`;
  }
}

export default {
  initialize,
  /** @param {{model: Model, el: HTMLElement}} context */
  render({ model, el }) {
    const game = new Game(model, el);
    return () => game.close();
  },
};
