/** Decide which part of a lab gets a click, a key, or a press of a presenter's remote. */

import { isSecondClick } from "../common/clicks.js";
import { isReachedByTalk } from "../frame/talk.js";
import { NO_STEP } from "../run/tape.js";

const FOCUSABLE = "button, input, select, summary, [tabindex]:not(.raft-lab)";

export class Input {
  /**
   * The control that got the latest single click.
   * @type {Element | null}
   */
  #clicked = null;

  /** @param {import("./lab.js").Lab} lab */
  constructor(lab) {
    this.lab = lab;
  }

  /** Listen to the pointer, once the lab has its parts. */
  listen() {
    const { root, clusterPicture } = this.lab;
    /** @param {Event} event */
    const targetOf = (event) => /** @type {Element} */ (event.target);
    root.addEventListener("pointerdown", (event) => this.#onPointerDown(targetOf(event)));
    root.addEventListener("click", (event) => this.lab.prediction.chooseEntryAt(targetOf(event)));
    for (const type of ["click", "keydown"]) root.addEventListener(type, () => this.lab.painter.pace.dismiss(), true);
    for (const type of /** @type {const} */ (["mousedown", "click"])) {
      root.addEventListener(type, (event) => this.#dropStrayClick(event), true);
    }
    root.addEventListener("pointerenter", () => this.lab.session.probe());
    clusterPicture.element.addEventListener("dblclick", (event) => this.#deliverMessageAt(targetOf(event)));
  }

  /**
   * Do what a presenter's remote means by "next": the next key step, the tour's next move, or a single step.
   * If something is still moving, only show its end.
   * @returns {boolean} false if the tour, the question or the recorded run has ended, and the talk should go on
   */
  turnForward() {
    const { session, tour, prediction, narrator } = this.lab;
    if (!session.isReady || narrator.goOn()) return true;
    if (tour.plan) return tour.goOn();
    if (this.lab.painter.revealCaption()) return true;
    if (prediction.isAsked) return prediction.goOn();
    if (this.lab.model.get("progress")?.task && session.atTip) return false; // steps alone do not solve a puzzle
    if (narrator.invitesToPast) narrator.past.tell();
    else if (session.atTip && isReachedByTalk(this.lab.root)) return false; // new steps would hold up the talk for ever
    else this.lab.transport.shortcuts["."]();
    return true;
  }

  /**
   * Take back a key step, the tour's latest move, or a single step.
   * @returns {boolean} false at the beginning
   */
  turnBack() {
    const { session } = this.lab;
    if (!session.isReady || this.lab.narrator.goBack()) return true;
    if (this.lab.tour.plan) return this.lab.tour.goBack();
    if (this.lab.prediction.isAsked) return this.lab.prediction.goBack();
    const canGoBack = session.step.parent !== NO_STEP;
    this.lab.transport.shortcuts.ArrowLeft();
    return canGoBack;
  }

  /**
   * Cut or mend the cable, or open the menu of what was clicked. A click on a server goes to an open form or question
   * instead, if there is one, and a click that a tour has asked for makes its move.
   * @param {Target} subject
   * @param {HTMLElement | SVGElement} anchor
   */
  onClicked(subject, anchor) {
    if (this.lab.tour.choose(subject)) return;
    if (subject.kind === "scissors") {
      const { a, b } = subject;
      if (this.lab.session.isReadOnly) this.lab.menu.open({ kind: "link", a, b }, anchor); // it says why nothing can be cut
      else this.lab.controls.cutOrMend(a, b);
      return;
    }
    if (subject.kind === "server") {
      if (this.lab.controls.chooseServer(subject.id)) return;
      if (this.lab.prediction.choose(subject.id)) return;
    }
    this.lab.session.interrupt();
    this.lab.menu.open(subject, anchor);
  }

  /**
   * Ignore the second half of a double click if the first half has brought another control under the pointer.
   * @param {MouseEvent} event
   */
  #dropStrayClick(event) {
    const control = /** @type {Element} */ (event.target).closest("button, input");
    if (!isSecondClick(event)) this.#clicked = control;
    if (!control || control === this.#clicked) return;
    event.preventDefault();
    event.stopPropagation();
  }

  /**
   * Deliver a message after a double click on it.
   * @param {Element} target
   */
  #deliverMessageAt(target) {
    const id = target.closest("[data-message]")?.getAttribute("data-message") ?? "";
    const canDeliver = this.lab.session.frame.messages[id]?.can.deliver === "";
    if (!canDeliver) return;
    this.lab.menu.close({ restoreFocus: true });
    this.lab.controls.perform({ verb: "deliver", args: [id] });
  }

  /**
   * Close the menu after a click outside of it, and take the focus so that the keys work.
   * @param {Element} target
   */
  #onPointerDown(target) {
    if (!this.lab.menu.element.contains(target)) this.lab.menu.close({ restoreFocus: false });
    if (!target.closest(FOCUSABLE)) this.lab.root.focus({ preventScroll: true });
  }

  /**
   * @param {KeyboardEvent} event
   * @returns {boolean} whether the lab uses this key
   */
  runShortcut(event) {
    if (!this.lab.session.isReady) return false;
    if (!event.shiftKey && this.lab.narrator.onKey(event.key)) return true;
    if (event.key === "Escape") return this.lab.controls.cancel();
    const isAliasOfStep = event.key === "ArrowRight" && event.shiftKey; // the usual key of the button Step is "."
    const shortcut = this.lab.transport.shortcuts[isAliasOfStep ? "." : event.key];
    if (!shortcut) return false;
    shortcut();
    return true;
  }
}
