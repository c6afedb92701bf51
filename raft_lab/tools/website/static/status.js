/** The small notice on a picture that says why a click has not been answered yet, or cannot be. */

import { make, setText } from "../../../view/static/common/dom.js";

/** A shorter wait needs no notice. */
const NOTICE_AFTER_MS = 400;
const LOADING = "Loading Python, 6 MB. You will get your answer in a moment.";
const WORKING = "Python is working…";

export class Status {
  #text = make("span");
  #reload = make("button", { class: "button", type: "button", hidden: "" }, "Reload");
  element = make("div", { class: "python-status", role: "status" }, make("p", {}, this.#text, this.#reload));

  /** How many things the reader is waiting for. */
  #waits = 0;
  #trouble = "";
  #timer = 0;

  /** @param {import("./python.js").Python} python */
  constructor(python) {
    this.python = python;
    this.#reload.onclick = () => location.reload();
    python.addEventListener("state", () => this.element.dataset.kind && this.#paint());
  }

  /**
   * Say that the reader must wait, if this takes a while.
   * @param {Promise<unknown>} awaited
   */
  async waitFor(awaited) {
    this.#waits += 1;
    if (this.#waits === 1) this.#timer = setTimeout(() => this.#paint(), NOTICE_AFTER_MS);
    try {
      await awaited;
    } finally {
      this.#waits -= 1;
      if (this.#waits === 0) {
        clearTimeout(this.#timer);
        this.#paint();
      }
    }
  }

  /** @param {string} trouble why the picture cannot be changed, or "" if it can */
  showTrouble(trouble) {
    this.#trouble = trouble;
    this.#paint();
  }

  #paint() {
    const waiting = this.python.state === "ready" ? WORKING : LOADING;
    setText(this.#text, this.#trouble || (this.#waits > 0 ? waiting : ""));
    this.#reload.hidden = !this.#trouble;
    if (this.#trouble) this.element.dataset.kind = "trouble";
    else if (this.#waits > 0) this.element.dataset.kind = "waiting";
    else delete this.element.dataset.kind;
  }
}
