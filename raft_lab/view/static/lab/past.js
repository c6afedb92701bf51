/**
 * Tell how a lab's opening situation arose.
 *
 * Those steps may be on the lab's own tape. Otherwise they are a prologue: a recording, which a second lab shows in the
 * place of the first.
 */

import { make, setData } from "../common/dom.js";
import { recordedLabModel } from "../frame/recorded_model.js";
import { stopsBetween } from "../run/key_steps.js";
import { NO_STEP } from "../run/tape.js";

/** @typedef {import("./lab.js").Lab} Lab */

/** A recording has no use for these parts. */
const TOOLS = ["commands", "network", "members", "timeline", "everything"];

export class Past {
  hasBeenTold = false;
  /**
   * The lab that shows the prologue, while it is open.
   * @type {Lab | undefined}
   */
  prologue;

  /**
   * @param {Lab} lab
   * @param {(model: Model, container: HTMLElement) => Lab} makeLab
   */
  constructor(lab, makeLab) {
    this.lab = lab;
    this.makeLab = makeLab;
  }

  get #options() {
    return this.lab.model.get("options") ?? {};
  }

  /** Does the lab ask the reader for something else? Then it offers its past only quietly. */
  get isAside() {
    const { model, parts } = this.lab;
    const { verdict, ask, tour, hasOwnButton } = this.#options;
    if (this.lab.bench) return true;
    if (verdict) return false;
    const hasTask = Boolean(ask || tour || hasOwnButton || model.get("progress")?.task);
    return hasTask || parts.leadsWith("play") || parts.leadsWith("next-event");
  }

  /** The label of the button that tells the past, or "" if the step on screen has no such button. */
  get label() {
    const { tape, cursor, playing } = this.lab.session;
    const { past, prologue } = this.#options;
    if (playing) return "";
    if (cursor === (prologue ? prologue.at : past?.to)) return "How did this happen?";
    const liesAhead = past && tape.has(past.to) && cursor === 0;
    return liesAhead && !this.isAside ? "Show how it happens" : "";
  }

  tell() {
    const { session } = this.lab;
    const { past, prologue } = this.#options;
    this.hasBeenTold = true;
    if (prologue) return this.#openPrologue(prologue);
    const findBeginning = () => session.tape.has(past.from) ? past.from : NO_STEP;
    session.earlier.visit(findBeginning, () => this.#tellFromTape(past));
  }

  /** @param {RunSoFar} past */
  #tellFromTape({ from, to, key_steps }) {
    const { tape, telling, guide } = this.lab.session;
    // Without a kernel, the beginning of a long run is missing.
    const firstStep = tape.has(from) ? from : tape.first;
    const missing = (key_steps?.at(-1)?.after ?? 0) - (tape.depth(to) - tape.depth(firstStep));
    const keySteps = key_steps?.map((keyStep) => ({ ...keyStep, after: keyStep.after - missing }));
    const stops = stopsBetween(tape, firstStep, to, keySteps);
    if (guide.isOpen && guide.remark?.step === to) { // that step's own reason could give the answer away
      const last = stops[stops.length - 1];
      last.reason = last.reason.replace(tape.step(to).reason ?? "", "").trim();
    }
    telling.load({ kind: "past", from: firstStep, stops });
    telling.begin();
  }

  /** @param {{tape: TapeState, past: RunSoFar}} recording */
  async #openPrologue({ tape, past }) {
    if (this.prologue) return;
    const { root, session, widgetFrame } = this.lab;
    const { show = ["logs"], names, entry } = this.#options;
    const pictures = show.filter((/** @type {string} */ part) => !TOOLS.includes(part));
    const options = { show: pictures, names, entry, past, height: widgetFrame.height };
    const holder = make("div", { class: "rl-prologue", hidden: "" });
    holder.addEventListener("lab-painted", (event) => event.stopPropagation()); // the page follows only the lab itself
    root.after(holder);
    const prologue = this.makeLab(recordedLabModel({ ...tape, title: session.title }, options), holder);
    this.prologue = prologue;
    setData(prologue.root, { settled: true }); // the notebook must not scroll, as it does for a new output
    prologue.session.guide = { isOpen: session.guide.isOpen, flags: [] };
    prologue.narrator.leave = this.closePrologue;
    document.addEventListener("fullscreenchange", this.closePrologue);

    await prologue.session.loaded;
    if (this.prologue !== prologue || !prologue.session.isReady) return this.closePrologue();
    prologue.narrator.past.tell();
    holder.hidden = false;
    root.style.display = "none";
    prologue.widgetFrame.measure();
    prologue.narrator.focus();
  }

  /** Return to the lab, as the reader has left it. */
  closePrologue = () => {
    const { prologue, lab } = this;
    if (!prologue) return;
    this.prologue = undefined;
    document.removeEventListener("fullscreenchange", this.closePrologue);
    lab.root.style.display = "";
    prologue.close();
    prologue.widgetFrame.container.remove();
    lab.session.notify("repaint");
    lab.root.focus({ preventScroll: true });
  };
}
