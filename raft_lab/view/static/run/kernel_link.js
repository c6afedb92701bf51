import { listenTo } from "../common/model.js";

/** The connection to the kernel. Our messages are numbered, and the kernel says which of them it had read when it wrote. */

const ANSWER_WITHIN_MS = 4000;
export const PROBE_AFTER_MS = 2000;
export const NO_KERNEL =
  "The kernel has not answered yet. Either your clicks are waiting for a running cell, or the connection to Jupyter is lost. You can still play the recorded steps.";
const RESTARTED = "The kernel was restarted or disconnected. Run this cell again, or play the recorded steps.";
const RECORDED = document.body.dataset.recorded ?? "This is a recording. You can play it and look at every step.";
const NEVER_RAN =
  "This lab has no kernel yet. To change something, run this cell. You can already play the recorded steps.";

export class KernelLink {
  /** @type {Map<Model, () => void>} each view's model, with the function that stops listening to it */
  #models = new Map();
  /** @type {WeakSet<object>} messages already read, because every view passes on the same ones */
  #read = new WeakSet();
  /** The numbers of our latest message, of the latest one that needs an answer, and of the latest one that the kernel has read. */
  #sent = 0;
  #asked = 0;
  #heard = 0;
  requested = 0; // the number of the latest request to change something
  #heardAt = performance.now();
  #timer = 0;
  #patience = ANSWER_WITHIN_MS; // how long to wait for an answer before we ask again
  /** @type {"unknown" | "alive" | "silent"} */
  state = "unknown";
  dead = ""; // why there will be no more answers, or "" while a kernel may be connected
  /** @type {{kind: NoticeKind, text: string}} */
  notice = { kind: "", text: "" };

  /** @param {Owner} owner @param {boolean} recording whether this run has no kernel by design */
  constructor(owner, recording) {
    this.owner = owner;
    this.recording = recording;
  }

  /** The model of the newest view. */
  get model() {
    return [...this.#models.keys()].at(-1);
  }

  /** @param {Model} model @param {Record<string, (...args: any[]) => void>} listeners by event */
  add(model, listeners) {
    this.#models.set(model, listenTo(model, listeners));
  }

  /** @param {Model} model */
  remove(model) {
    this.#models.get(model)?.();
    this.#models.delete(model);
  }

  /** Send a message that needs no answer. @param {Record<string, unknown>} content @returns {number} its number */
  send(content) {
    this.#sent += 1;
    try {
      this.model?.send({ ...content, n: this.#sent });
    } catch {
      this.die(); // the comm is closed
    }
    return this.#sent;
  }

  /** Send a message and expect an answer soon. @param {Record<string, unknown>} content @returns {number} its number */
  ask(content) {
    const number = this.send(content);
    if (this.dead) return number;
    this.#asked = number;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#unanswered(), this.#patience);
    return number;
  }

  /** Ask for a change. @param {Record<string, unknown>} content @returns {number} the number of the message */
  request(content) {
    this.requested = this.ask(content);
    this.owner.tell("asked");
    return this.requested;
  }

  /** Read a message from the kernel. @param {any} content @returns {boolean} false if another view has already passed it on */
  receive(content) {
    if (typeof content !== "object" || content === null || this.#read.has(content)) return false;
    this.#read.add(content);
    this.#heard = content.heard ?? this.#heard;
    if (this.#heard >= this.#asked) clearTimeout(this.#timer);
    this.#revive();
    return true;
  }

  /** Is the answer to a request still missing? */
  get waiting() {
    return this.requested > this.#heard;
  }

  /** Expect no more answers. */
  forget() {
    this.#heard = this.#sent;
    clearTimeout(this.#timer);
  }

  /** Is it time to check whether the kernel is still the same one? True at most once every PROBE_AFTER_MS. */
  shouldProbe() {
    if (this.dead || this.waiting || performance.now() - this.#heardAt < PROBE_AFTER_MS) return false;
    this.#heardAt = performance.now();
    return true;
  }

  /** Treat the kernel as gone for good. The recorded steps remain. */
  die() {
    if (this.dead) return;
    this.dead = this.recording ? RECORDED : this.state === "unknown" ? NEVER_RAN : RESTARTED;
    this.state = "silent";
    this.forget();
    this.note("dead", this.dead);
    this.owner.tell("kernel");
  }

  #revive() {
    if (this.recording) return;
    this.#heardAt = performance.now();
    this.state = "alive";
    this.#patience = ANSWER_WITHIN_MS;
    if (this.dead) {
      this.dead = "";
      this.note("", "");
      this.owner.tell("kernel");
    } else if (this.notice.kind === "silent") this.note("", "");
  }

  /** Treat the kernel as busy or gone, and ask what happened in the meantime: an answer may be lost. A late answer is still accepted. */
  #unanswered() {
    this.#patience *= 2;
    if (this.state !== "silent") {
      this.state = "silent";
      if (this.waiting) this.note("silent", NO_KERNEL);
      this.owner.tell("play");
    }
    this.owner.hello();
  }

  /** @param {NoticeKind} kind @param {string} text */
  note(kind, text) {
    this.notice = this.dead ? { kind: "dead", text: this.dead } : { kind, text };
    this.owner.tell("notice");
  }
}
