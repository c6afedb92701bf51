/** Real Kubernetes in the picture of the stack, with a line for kubectl, and buttons that break things. */

import { ignoreSecondClicks } from "../../../../view/static/common/clicks.js";
import { fill, make, makeSvg, markup, setAttribute, setData } from "../../../../view/static/common/dom.js";
import { isDisconnected } from "../../../../view/static/common/model.js";
import { initialize } from "../../../../view/static/common/saved_widget.js";
import { prefersReducedMotion } from "../../../../view/static/common/theme.js";
import { buttonPart } from "../../../../view/static/frame/buttons.js";
import { WidgetFrame } from "../../../../view/static/frame/frame.js";
import { KernelLink } from "../../../../view/static/frame/kernel_link.js";
import { showStrip } from "../../../../view/static/frame/strip.js";
import { stackColumns, stackLayout } from "../../../../course/pictures/static/stack/layout.js";
import { floorPart, logsPart, recordPart, VOTE_WIDTH } from "../../../../course/pictures/static/stack/logs.js";
import { animateStack } from "../../../../course/pictures/static/stack/motion.js";
import { isSoldTwice, programsPart } from "../../../../course/pictures/static/stack/programs.js";
import { stackWords } from "../../../../course/pictures/static/stack/spoken.js";
import { KubectlLine } from "./kubectl_line.js";

/** @typedef {import("../../../../course/pictures/static/stack/layout.js").StackLayout} StackLayout */
/**
 * What `tools/serve/control_plane/panel.py` sends.
 * @typedef {object} ControlPlaneState
 * @property {string} raft whose Raft it is, such as "your Raft"
 * @property {{progress: string, words: string, label: string, request: Record<string, string>, is_ending: boolean}} move
 * @property {StackFrame} [frame] the picture and its caption. A state that an older version has saved has none.
 * @property {{name: string, state: string}[]} schedulers
 * @property {import("./kubectl_line.js").KubectlCall | null} console the latest command that the reader has typed
 * @property {string} error what keeps Kubernetes from working, or ""
 * @property {string} violation a broken promise of Raft that the caption does not explain, or ""
 * @property {string} warning what to say below the caption, or ""
 * @property {boolean} [has_moved_on] whether the caption is about what the reader has done after the story
 * @property {boolean} is_stopped
 */

const TOOLS_HEIGHT = 38; // as in panel.css

class Panel {
  #picture = makeSvg("svg", { class: "rl-art", role: "img" });
  #switches = make("div", { class: "cp-switches" });
  #schedulers = make("div", { class: "cp-schedulers" });
  /** @type {StackFrame | undefined} */
  #shown;
  #isOff = false;

  /**
   * @param {HTMLElement} container
   * @param {(request: Record<string, string>) => void} send
   */
  constructor(container, send) {
    /** @type {typeof send} */
    this.send = (request) => {
      if (!this.#isOff) send(request);
    };
    this.kubectl = new KubectlLine(this.send);
    /** @type {WidgetFrame} */
    this.frame = new WidgetFrame(container, {
      label: "Real Kubernetes",
      kind: "rl-control-plane",
      onRoom: () => this.#paintPicture(),
    });
    const tools = make("div", { class: "cp-tools" }, this.kubectl.field, this.kubectl.answer, this.#schedulers);
    this.frame.picture.append(this.#picture, this.#switches, tools);
    ignoreSecondClicks(this.frame.root);
  }

  /**
   * @param {ControlPlaneState} state
   * @param {boolean} hasNoKernel
   */
  update(state, hasNoKernel) {
    const before = this.#shown;
    this.#shown = state.frame;
    this.#isOff = state.is_stopped || hasNoKernel || !state.frame;
    this.#paintStrip(state);
    this.#paintPicture(before);
    this.kubectl.update(state.console, this.#isOff);
    fill(this.#schedulers)`${state.schedulers.map((scheduler) => this.#schedulerPart(scheduler))}`;
    const isLoud = announcesDoubleSale(state);
    this.frame.showDisaster(isLoud);
    this.frame.caption.show({ ...captionOf(state), isLoud });
    const stop = () => this.send({ do: "stop" });
    fill(this.frame.buttons)`${buttonPart("Stop Kubernetes", stop, { isOff: this.#isOff })}`;
  }

  /** @param {ControlPlaneState} state */
  #paintStrip({ raft, move, error }) {
    const task = `Real Kubernetes on ${raft}`;
    if (this.#isOff || error) {
      const words = this.#isOff
        ? "*Kubernetes is not running,* and this is its last picture. Run this cell to start again."
        : "*Repair the error below*, and run this cell again. If you have taken a line out, put it back.";
      showStrip(this.frame, { tag: `${task} · stopped`, words });
      return;
    }
    const press = () => {
      if (move.request.do === "play") this.kubectl.hideAnswer(); // it covers the customers' terminals
      this.send(move.request);
      this.frame.sheet.scrollIntoView({ block: "nearest" }); // the reader may have scrolled during the long start
    };
    setData(this.frame.strip, { ended: move.is_ending });
    const main = Boolean(move.label) && { label: move.label, press, isQuiet: move.is_ending };
    showStrip(this.frame, { tag: `${task} · ${move.progress}`, words: move.words, main });
    const button = this.frame.strip.querySelector("button");
    if (this.frame.root.matches(":focus")) button?.focus({ preventScroll: true }); // it was kept there for this button
  }

  /** @param {StackFrame} [before] the frame from which the parts move to their new places */
  #paintPicture(before) {
    const frame = this.#shown;
    const { width, height } = this.frame.room;
    if (!frame || !width) return;
    const layout = stackLayout({ width, height: height - TOOLS_HEIGHT }, true, true);
    setData(this.frame.root, { wide: layout.isWide });
    this.frame.picture.style.setProperty("--cp-floor", `${layout.floor.y}px`);
    setAttribute(this.#picture, "width", layout.width);
    setAttribute(this.#picture, "height", layout.height);
    setAttribute(this.#picture, "aria-label", stackWords(frame, true));
    fill(this.#picture)`
      ${floorPart(layout, "etcd: Raft’s logs")}
      <g>${programsPart(frame.cards, layout, true)}</g>
      <g>${logsPart(withVotesThatFit(frame.servers, layout), layout)}</g>
      ${recordPart(frame.record, layout.record)}`;
    fill(this.#switches)`${frame.servers.map((server, row) => this.#switchPart(server, row, layout))}`;
    if (before && !isSoldTwice(before.cards) && !prefersReducedMotion()) {
      animateStack(this.#picture, before, frame, layout);
    }
  }

  /**
   * Describe a server's button. In a wide picture, it lies at the end of the server's log.
   * @param {StackServer} server
   * @param {number} row
   * @param {StackLayout} layout
   */
  #switchPart({ name, role }, row, { logs, isWide }) {
    const verb = role === "crashed" ? "Restart" : "Crash";
    const button = this.#buttonPart(verb, name, isWide ? verb : `${verb} ${name}`);
    return markup`<span style="left:${logs.right + 4}px;top:${logs.rowYs[row]}px">${button}</span>`;
  }

  /** @param {ControlPlaneState["schedulers"][number]} scheduler */
  #schedulerPart({ name, state: latestState }) {
    const state = this.#isOff ? "stopped" : latestState;
    const isRunning = state === "leads" || state === "on standby";
    return markup`
      <div class="cp-scheduler" role="group" aria-label=${name}>
        <span>${name} <b>${state}</b></span>${this.#buttonPart(isRunning ? "Kill" : "Start", name)}
      </div>`;
  }

  /**
   * @param {string} verb
   * @param {string} name of a server or a scheduler
   * @param {string} [label]
   */
  #buttonPart(verb, name, label = verb) {
    const press = () => this.send({ do: verb.toLowerCase(), name });
    return buttonPart(label, press, { isOff: this.#isOff, spokenName: `${verb} ${name}` });
  }
}

/** @param {ControlPlaneState} state */
function announcesDoubleSale({ frame, has_moved_on }) {
  return Boolean(frame && isSoldTwice(frame.cards) && !has_moved_on);
}

/** @param {ControlPlaneState} state */
function captionOf(state) {
  const { frame, error, violation, warning } = state;
  if (!frame) return { headline: "" };
  if (error && !announcesDoubleSale(state)) return { headline: "An error has stopped Kubernetes.", reason: error };
  const text = error || (violation ? `Raft has broken a promise. ${violation}` : warning);
  const remarks = text ? [{ kind: /** @type {const} */ ("warning"), text }] : [];
  return { headline: frame.headline, reason: frame.reason, remarks };
}

/**
 * Leave out the votes if they would cover an entry. The caption has them, too.
 * @param {StackServer[]} servers
 * @param {StackLayout} layout
 */
function withVotesThatFit(servers, layout) {
  const last = stackColumns(servers, layout).at(-1);
  const hasRoom = !last || last.x + last.width / 2 + VOTE_WIDTH <= layout.logs.right;
  return hasRoom ? servers : servers.map((server) => ({ ...server, vote: "" }));
}

/** @param {{model: Model, el: HTMLElement}} context */
function render({ model, el }) {
  const link = new KernelLink({ onChange: update });
  const panel = new Panel(el, (request) => link.request(request));

  function update() {
    panel.update(model.get("_seen"), Boolean(link.whyGone));
    panel.frame.showNotice(link.notice);
  }

  link.attach(model, () => isDisconnected(el), { "change:_seen": update });
  update();
  return () => {
    link.detach(model);
    panel.frame.close();
  };
}

export default { initialize, render };
