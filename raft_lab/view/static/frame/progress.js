/** What the drills, the shifts and "Safe or not?" share. The kernel's half is `course/progress/widget.py`. */

import { markup } from "../common/dom.js";
import { listenTo } from "../common/model.js";
import { withoutPython } from "../common/notices.js";
import { runCellOf } from "./buttons.js";
import { signPart } from "./question.js";

const NEEDS_PYTHON = "Python is not running, but your progress is kept. *To go on, run this cell.*";
const NOT_COUNTED = "Python is not running, so this does not count. *To start again, run this cell.*";

export class Progress {
  #model;
  #link;
  #root;
  #stripHasWayOn = false;

  /**
   * Ask the kernel for the progress of other tabs whenever the reader comes back to the widget.
   * @param {Model} model
   * @param {import("./kernel_link.js").KernelLink} link
   * @param {HTMLElement} root
   * @param {() => void} onChange is called when `notice` has changed
   */
  constructor(model, link, root, onChange) {
    this.#model = model;
    this.#link = link;
    this.#root = root;
    const look = () => {
      if (!model.get("is_personal") || link.whyGone) return;
      try {
        if (model.comm_live === false) link.giveUp();
        else model.send({ do: "look" });
      } catch {
        link.giveUp(); // after a restart of the kernel, only this error says that the connection is closed
      }
    };
    const observer = new IntersectionObserver((entries) => entries.at(-1)?.isIntersecting && look());
    observer.observe(root);
    addEventListener("focus", look);
    const stopListening = listenTo(model, { "change:unsaved": onChange });
    this.close = () => {
      observer.disconnect();
      removeEventListener("focus", look);
      stopListening();
    };
  }

  /** Whether an answer would be lost, so that the widget must not take one. */
  get isCutOff() {
    return Boolean(this.#model.get("is_personal") && this.#link.whyGone);
  }

  /**
   * Return a widget's strip or, if the reader cannot go on without Python, one that says how to get it back.
   * @param {import("./strip.js").Strip} strip
   * @param {boolean} [needsPython] whether even a widget that saves nothing can go no further by itself
   * @returns {import("./strip.js").Strip}
   */
  stripOrWayOn(strip, needsPython = false) {
    this.#stripHasWayOn = this.isCutOff || (needsPython && Boolean(this.#link.whyGone));
    if (!this.#stripHasWayOn) return strip;
    const run = () => runCellOf(this.#root);
    return {
      tag: strip.tag,
      words: withoutPython(this.isCutOff ? NEEDS_PYTHON : NOT_COUNTED),
      controls: markup`<button class="rl-strip-button rl-main rl-run-cell" click=${run}>Run this cell</button>`,
    };
  }

  /** @returns {Notice} */
  get notice() {
    if (this.#stripHasWayOn) return { kind: "", text: "" };
    const unsaved = this.#model.get("unsaved");
    return unsaved && !this.#link.notice.kind ? { kind: "refused", text: unsaved } : this.#link.notice;
  }
}

/**
 * Describe a dot for each trap. It is half filled after one of the two right answers that a miss needs.
 * @param {number} length
 * @param {number} passed
 * @param {number} halfPassed
 */
export function trapDots(length, passed, halfPassed) {
  return Array.from({ length }, (_, place) => {
    if (place < passed) return signPart("right");
    return signPart(place < passed + halfPassed ? "half" : "open");
  });
}
