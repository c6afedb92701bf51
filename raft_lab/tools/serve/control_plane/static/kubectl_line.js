/** A line for the reader's own commands. In a wide panel, the answer covers the customers, and leaves the logs in view. */

import { fill, make, markup } from "../../../../view/static/common/dom.js";
import { buttonPart } from "../../../../view/static/frame/buttons.js";

/** @typedef {{line: string, output: string, note: string, is_running: boolean}} KubectlCall */

const EXAMPLE = "get configmaps";

export class KubectlLine {
  field = make("div", { class: "cp-field" });
  answer = make("div", { class: "cp-answer" });
  #input = make("input", { class: "rl-input", spellcheck: "false", autocapitalize: "off", placeholder: EXAMPLE });
  #output = make("pre", { class: "cp-output", tabindex: "0", role: "log", "aria-label": "What kubectl says" });
  #isOff = false;
  #isRunning = false;

  /** @param {(request: Record<string, string>) => void} send */
  constructor(send) {
    this.send = send;
    this.hideAnswer();
    this.#input.addEventListener("keydown", (event) => {
      if (event.key === "Enter" && !event.shiftKey) this.#run();
      if (event.key === "c" && event.ctrlKey && this.#isRunning) this.send({ do: "interrupt" });
    });
  }

  hideAnswer() {
    this.answer.hidden = true;
  }

  /**
   * @param {KubectlCall | null} call
   * @param {boolean} isOff
   */
  update(call, isOff) {
    this.#isOff = isOff;
    this.#isRunning = !isOff && Boolean(call?.is_running);
    const button = this.#isRunning
      ? buttonPart("Stop", () => this.send({ do: "interrupt" }), { spokenName: "Stop the command" })
      : buttonPart("Run", () => this.#run(), { isOff });
    fill(this.field)`<label>kubectl${this.#input}</label>${button}`;
    const close = () => {
      this.hideAnswer();
      this.#input.focus();
    };
    fill(this.answer)`
      ${this.#output}
      ${buttonPart("Close", close, { spokenName: "Close the answer" })}
      <div role="status">${call?.note && markup`<p class="cp-note">${call.note}</p>`}</div>`;
    if (call) this.#showOutput(call);
  }

  #run() {
    if (this.#isOff) return;
    this.answer.hidden = false;
    if (!this.#isRunning) this.send({ do: "kubectl", text: this.#input.value.trim() || EXAMPLE });
  }

  /** @param {KubectlCall} call */
  #showOutput({ line, output }) {
    const command = /^etcdctl\b/.test(line) ? line : `kubectl ${line}`;
    const status = output ? "… still running. Press Stop to end it." : "Waiting for the answer…";
    const text = [`$ ${command}`, output.trimEnd(), this.#isRunning && status].filter(Boolean).join("\n");
    if (text === this.#output.textContent) return;
    this.#output.textContent = text;
    if (this.#isRunning) this.#output.scrollTop = this.#output.scrollHeight;
  }
}
