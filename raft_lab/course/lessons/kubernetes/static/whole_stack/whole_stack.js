/** The student's four layers, from the printer down to Raft's logs. Beside them runs the trail of one ticket. */

import { soldTwicePart } from "../../../../../view/static/art/hall.js";
import { placedPart } from "../../../../../view/static/art/pen.js";
import { facePart } from "../../../../../view/static/art/people.js";
import { ticketPart } from "../../../../../view/static/art/props.js";
import { emphasised, popoverPart } from "../../../../../view/static/common/controls.js";
import { fill, make, markup } from "../../../../../view/static/common/dom.js";
import { isDisconnected } from "../../../../../view/static/common/model.js";
import { initialize } from "../../../../../view/static/common/saved_widget.js";
import { podPart } from "../../../../../view/static/elections/cards.js";
import { hueOfPodAt } from "../../../../../view/static/elections/hues.js";
import { buttonPart } from "../../../../../view/static/frame/buttons.js";
import { WidgetFrame } from "../../../../../view/static/frame/frame.js";
import { KernelLink } from "../../../../../view/static/frame/kernel_link.js";
import { showStrip } from "../../../../../view/static/frame/strip.js";
import { showWays } from "../../../../../view/static/frame/ways.js";
import { Autoplay } from "../../../../pictures/static/autoplay.js";
import { stackColumns, stackLayout } from "../../../../pictures/static/stack/layout.js";
import { logsPart } from "../../../../pictures/static/stack/logs.js";

/** @import { Frame, Layer, Ticket, WholeStackState } from "./types.d.ts" */

const FRAME_MS = 1300;
const TITLES = { printer: "The fence", pods: "The elector", store: "etcd’s store", raft: "Raft" };
const ROLES = {
  printer: "It refuses the tickets of a former leader.",
  pods: "It decides which of the three pods sells tickets.",
  store: "It numbers every change.",
  raft: "It keeps the writes in one order, even if a server crashes.",
};
const VERBS = { crash: "Crash", restart: "Restart", pause: "Pause", resume: "Resume", timeout: "Time out" };
/** The widths of the trail's column and of a server's buttons, as in the style sheet. */
const WIDTHS = { trail: 262, buttons: 212, ticket: 138, narrow: 860 };
const ROW_PITCH = 44;

class WholeStack {
  autoplay = new Autoplay();
  #place = 0;
  /** The position of the ticket that the reader has chosen to follow. By default, that is the latest. */
  #chosen = -1;
  /** @type {Map<string, HTMLElement>} the listings of the student's lines, by their HTML */
  #listings = new Map();

  /**
   * @param {HTMLElement} container
   * @param {WholeStackState} state
   * @param {(button: string) => unknown} press
   */
  constructor(container, state, press) {
    this.state = state;
    this.press = press;
    this.#place = state.frames.length - 1;
    const remote = { back: () => false, forward: () => this.#step ? this.#goOn() : false };
    const options = { label: "The whole stack", kind: "rl-whole-stack", remote, onRoom: () => this.paint() };
    this.frame = new WidgetFrame(container, options);
  }

  /** @param {WholeStackState} state after a move, whose frames are played */
  play(state) {
    [this.state, this.#place, this.#chosen] = [state, -1, -1];
    this.autoplay.play(() => {
      this.#place += 1;
      this.paint();
      return this.#isPlaying;
    }, () => FRAME_MS);
  }

  get #isPlaying() {
    return this.#place < this.state.frames.length - 1;
  }

  get #step() {
    return this.state.position === null ? undefined : this.state.steps[this.state.position];
  }

  #goOn() {
    if (!this.#isPlaying) return this.press("next");
    this.autoplay.stop();
    this.#place = this.state.frames.length - 1;
    this.paint();
  }

  paint() {
    const now = this.state.frames[this.#place];
    const followed = now.tickets.at(this.#chosen);
    const { width } = this.frame.room;
    if (!width) return; // the frame is not on the page yet, and asks again once it is
    const isWide = width >= WIDTHS.narrow;
    const room = width - (isWide ? WIDTHS.trail : 0) - 28;
    fill(this.frame.picture)`
      <div class="ws-layers" data-wide=${isWide} data-followed=${Boolean(followed)}>
        ${this.#layerPart("printer", followed, this.#ticketsPart(now, followed, room))}
        ${this.#layerPart("pods", followed, this.#podsPart(now, followed))}
        ${this.#layerPart("store", followed, storePart(now))}
        ${this.#layerPart("raft", followed, this.#raftPart(now, followed, room - (isWide ? WIDTHS.buttons : 0)))}
      </div>`;
    const isLoud = now.sold_twice.length > 0;
    this.frame.showDisaster(isLoud);
    this.frame.caption.show({ headline: now.headline, reason: now.reason, isLoud });
    showStrip(this.frame, this.#strip());
    const more = [
      { label: "Follow Ben’s ticket again", press: () => this.press("tour") },
      { label: "Attack the foundation", press: () => this.press("attack") },
      { label: "Attack it without the election restriction", press: () => this.press("unrestricted") },
    ];
    showWays(this.frame, { more, handles: markup`<span class="ws-clock">${now.time_s.toFixed(0)} s</span>` });
  }

  /** @returns {import("../../../../../view/static/frame/strip.js").Strip} */
  #strip() {
    const { tag, steps, position, ending, way, frames } = this.state;
    const move = (/** @type {string} */ label, /** @type {string} */ button) => ({
      label,
      press: () => this.press(button),
    });
    if (this.#isPlaying) return { tag, words: "Watch the layers.", main: { label: "Skip", press: () => this.#goOn() } };
    if (this.#step) {
      const main = { label: this.#step.label, press: () => this.#goOn() };
      return { tag: `${tag} · ${Number(position) + 1} of ${steps.length}`, words: this.#step.text, main };
    }
    const choices = [move("Let time pass", "wait"), move("Sell a ticket", "sell")].map((one) => ({
      ...one,
      isQuiet: true,
    }));
    const again = { ...move("Start again", "tour"), isQuiet: true };
    const isSafe = frames[this.#place].sold_twice.length === 0;
    if (position !== null && way !== "tour") {
      if (!isSafe || way !== "attack") return { tag, words: ending, main: again };
      const words = "No seat was sold twice. *What if S2 did not compare logs before it votes?*";
      return { tag, words, main: move("Try without the rule", "unrestricted") };
    }
    const words = position === null ? "*Crash and pause whatever you like.* Click a ticket to follow it." : ending;
    return { tag: "Your turn", words, choices, main: isSafe ? move("Show me an attack", "attack") : again };
  }

  /**
   * @param {Layer} layer
   * @param {Ticket | undefined} followed
   * @param {Value} content
   */
  #layerPart(layer, followed, content) {
    const { lines } = this.state.layers[layer];
    return markup`
      <section class="ws-layer" data-layer=${layer} data-own=${lines > 0} aria-label=${TITLES[layer]}>
        <div class="ws-about">
          <p><strong>${TITLES[layer]}</strong>${" "}${this.#whosePart(layer)}</p>
          <p class="ws-trail">${emphasised(followed ? followed.trail[layer] : ROLES[layer])}</p>
        </div>
        <div class="ws-content">${content}</div>
      </section>`;
  }

  /**
   * Describe the button that says whose code a layer runs, and opens the student's lines.
   * @param {Layer} layer
   */
  #whosePart(layer) {
    const { lines, whose, notes, html } = this.state.layers[layer];
    const listing = this.#listings.get(html) ?? Object.assign(make("div"), { innerHTML: html });
    if (lines) this.#listings.set(html, listing);
    const close = () => {
      /** @type {HTMLElement} */ (this.frame.picture.querySelector(":popover-open")).hidePopover();
    };
    const content = markup`
      <div class="ws-code-head">
        <strong>${TITLES[layer]}${lines > 0 && ", in your file my_raft.py"}</strong>
        ${buttonPart("Close", close)}
      </div>
      ${notes.map((note) => markup`<p>${note}</p>`)}
      ${lines > 0 && listing}`;
    return popoverPart("ws-whose", whose, content);
  }

  /**
   * @param {Frame} now
   * @param {Ticket | undefined} followed
   * @param {number} room
   */
  #ticketsPart({ tickets, sold_twice }, followed, room) {
    if (!tickets.length) return markup`<p class="rl-quiet">The printer has printed nothing yet.</p>`;
    const stamp = sold_twice.length > 0 && room > 4 * WIDTHS.ticket;
    const buttons = tickets.map((ticket, position) => {
      const { customer, seat, token, is_refused } = ticket;
      const mood = is_refused ? "sad" : sold_twice.includes(seat) ? "shocked" : "happy";
      const follow = () => {
        this.#chosen = position;
        this.paint();
      };
      return markup`
        <button class="ws-ticket" aria-pressed=${String(ticket === followed)} data-refused=${is_refused} click=${follow}
          aria-label="${customer}, seat ${seat}, token ${token}${is_refused ? ", refused" : ""}">
          <svg class="rl-art" width="122" height="42">
            ${placedPart({ x: 22, y: 23, scale: 0.56 }, facePart(customer, mood, 1))}
            <g class="ws-paper">${placedPart({ x: 82, y: 21, scale: 0.82 }, ticketPart(String(seat)))}</g>
          </svg>
          <span>${customer}, ${is_refused ? "refused" : `token ${token}`}</span>
        </button>`;
    });
    const stampPart = markup`
      <svg class="rl-art" width="180" height="58">${placedPart({ x: 90, y: 29, scale: 0.9 }, soldTwicePart())}</svg>`;
    return markup`${buttons.slice(-Math.floor((room - (stamp ? 180 : 0)) / WIDTHS.ticket))}${stamp && stampPart}`;
  }

  /**
   * @param {Frame} now
   * @param {Ticket | undefined} followed
   */
  #podsPart(now, followed) {
    return now.pods.map(({ name, state, says }, position) => {
      const content = markup`<p class="ws-says">${says}</p>${this.#buttonsPart(now, name)}`;
      const hue = state === "works" ? hueOfPodAt(position) : "none";
      const card = podPart({ name, state, note: "", hue }, content);
      return markup`<div class="ws-pod" data-followed=${name === followed?.pod}>${card}</div>`;
    });
  }

  /**
   * @param {Frame} now
   * @param {Ticket | undefined} followed
   * @param {number} width
   */
  #raftPart(now, followed, width) {
    const layout = logsLayout(width);
    const index = followed?.entry[0];
    const servers = fitting(now.servers, layout, index);
    const column = stackColumns(servers, layout).find((one) => one.kind === "entry" && one.index === index);
    const height = 18 + 3 * ROW_PITCH;
    const mark = column && markup`
      <rect class="ws-mark" x=${column.x - column.width / 2 - 3} y="1" width=${column.width + 6} height=${
      height - 1
    } rx="8" />`;
    return markup`
      <svg class="rl-art" width=${width} height=${height + 2} role="img" aria-label="Raft’s logs">
        <g>${mark}</g>${logsPart(servers, layout)}
      </svg>
      <div class="ws-servers">${now.servers.map(({ name }) => this.#buttonsPart(now, name))}</div>`;
  }

  /**
   * @param {Frame} now
   * @param {string} name of a pod or a server
   */
  #buttonsPart({ verbs }, name) {
    const buttons = verbs[name].map((verb) => {
      const press = () => this.#isPlaying || this.press(`${verb} ${name}`);
      return buttonPart(VERBS[verb], press, { isOff: this.#isPlaying, spokenName: `${VERBS[verb]} ${name}` });
    });
    return markup`<div class="ws-buttons" data-of=${name}>${buttons}</div>`;
  }
}

/** @param {Frame} now */
function storePart({ record: { value, revision }, pods }) {
  const hue = hueOfPodAt(pods.findIndex(({ name }) => name === value));
  return markup`
    <p class="ws-key" data-hue=${hue}>
      <code>lease</code> = <strong>${value || "nobody"}</strong> <span>at revision <b>${revision}</b></span>
    </p>`;
}

/** @param {number} width */
function logsLayout(width) {
  const narrow = stackLayout({ width: 0, height: 0 }, true);
  const columns = { ...narrow.sizes.columns, write: 132, renewal: 66, erased: 132 };
  const sizes = { ...narrow.sizes, columns, rowPitch: ROW_PITCH, server: { width: 70, height: 35 } };
  const rowYs = [0, 1, 2].map((row) => 18 + (row + 0.5) * ROW_PITCH);
  return { ...narrow, sizes, logs: { left: 1, right: width, rowYs } };
}

/**
 * Leave out the oldest entries until the others fit. Keep the one that the trail ends at, and the latest takeover.
 * @param {StackServer[]} servers
 * @param {ReturnType<typeof logsLayout>} layout
 * @param {number | undefined} followed
 * @returns {StackServer[]}
 */
function fitting(servers, layout, followed) {
  const all = servers.flatMap(({ entries }) => entries);
  const takeovers = all.filter((entry) => entry.writer && !entry.is_renewal && !entry.has_failed);
  const takeover = Math.max(...takeovers.map(({ index }) => index));
  const indexes = new Set(all.map(({ index }) => index));
  if (stackColumns(servers, layout).filter(({ kind }) => kind === "entry").length === indexes.size) return servers;
  const others = [...indexes].filter((index) => index !== followed && index !== takeover);
  const dropped = others.length ? Math.min(...others) : takeover;
  if (dropped === followed || !indexes.has(dropped)) return servers;
  const fewer = servers.map((one) => ({ ...one, entries: one.entries.filter(({ index }) => index !== dropped) }));
  return fitting(fewer, layout, followed);
}

/** @param {{model: Model, el: HTMLElement}} context */
function render({ model, el }) {
  const link = new KernelLink({ onChange: showNotice });
  const view = new WholeStack(
    el,
    model.get("seen"),
    (button) => link.isWaiting || link.request({ do: "press", button }),
  );

  function showNotice() {
    view.frame.showNotice(link.notice.kind ? link.notice : { kind: "refused", text: model.get("seen").refusal });
  }

  function update() {
    view.play(model.get("seen"));
    showNotice();
  }

  link.attach(model, () => isDisconnected(el), { "change:seen": update });
  view.frame.measure();
  view.paint();
  return () => {
    link.detach(model);
    view.autoplay.stop();
    view.frame.close();
  };
}

export default { initialize, render };
