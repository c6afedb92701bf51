/** The question of a lesson about an election. The picture opens in the past, and the rest of the run answers it. */

import { SimpleQuestion } from "../frame/simple_question.js";
import { keyStepsBetween } from "./key_steps.js";

export class ElectionQuestion {
  /** Is the kernel on its way back to the question's branch? */
  #awaitsBranch = false;
  /** Has the reader asked for the answer, and not reached its end yet? */
  #isTelling = false;
  /** @type {import("./key_steps.js").KeyMoment[]} */
  #keySteps = [];

  /**
   * @param {{text: string, answers: QuizAnswer[], at_us: number, decided_us: number, step: number}} asked
   * @param {ElectionSession} session
   */
  constructor(asked, session) {
    this.asked = asked;
    this.session = session;
    this.card = new SimpleQuestion(asked, { model: session.model, onFindOut: () => this.#findOut() });
    /** Have other lease settings replaced the pods that the question is about? */
    this.isGone = false;
  }

  get isOpen() {
    return !this.isGone && !this.card.isMarked;
  }

  /** How far the answer is told, or undefined if it is not being told. */
  get progress() {
    if (!this.#isTelling) return undefined;
    const { shownUs, film } = this.session;
    const ahead = this.#keySteps.filter(({ at_us }) => at_us > this.asked.at_us);
    return { step: ahead.findIndex(({ at_us }) => at_us >= (film?.toUs ?? shownUs)) + 1, steps: ahead.length };
  }

  /** The key step on screen, if there is one. */
  get keyStep() {
    return this.#keySteps.find(({ at_us }) => at_us === this.session.shownUs);
  }

  /** Play on to the next key step, or skip the rest of the way there. Return false if there is none. */
  next() {
    const { session } = this;
    const next = this.#keySteps.find(({ at_us }) => at_us > session.shownUs);
    if (!next || session.shownUs < this.asked.at_us) return false;
    this.#isTelling = true;
    if (session.film) session.lookAt(next.at_us);
    else session.replay(session.shownUs, next.at_us);
    return true;
  }

  /** Go to the previous key step, or to the question. Return false if there is none. */
  back() {
    const { session, asked } = this;
    if (!this.#keySteps.length || session.shownUs <= asked.at_us) return false;
    const previous = this.#keySteps.findLast(({ at_us }) => at_us < session.shownUs);
    this.#isTelling = previous !== undefined && previous.at_us > asked.at_us;
    session.lookAt(previous?.at_us ?? asked.at_us);
    return true;
  }

  /** Lock the guess when the run goes on, and mark it once the answer shows. Call this before each painting. */
  update() {
    const { history, shownUs } = this.session;
    this.isGone ||= history.picture.script.includes("lease_trial(");
    this.#updateKeySteps();
    if (this.#awaitsBranch && history.picture.step === this.asked.step) {
      this.#awaitsBranch = false;
      setTimeout(() => this.#findOut());
    } else if (this.#isOnItsBranch() && shownUs >= this.asked.decided_us) {
      this.card.mark();
    } else if (this.#isOnItsBranch() && shownUs > this.asked.at_us) {
      this.card.lock();
    }
  }

  #updateKeySteps() {
    const { history, shownUs } = this.session;
    const { at_us, decided_us } = this.asked;
    if (!this.#isOnItsBranch()) this.#keySteps = [];
    else if (!this.#keySteps.length) this.#keySteps = keyStepsBetween(history, at_us, decided_us);
    this.#isTelling &&= this.#keySteps.length > 0 && at_us <= shownUs && shownUs < decided_us;
  }

  #isOnItsBranch() {
    const { nowUs, picture } = this.session.history;
    return onlyLetsTimePass(picture.script) && nowUs >= this.asked.decided_us;
  }

  #findOut() {
    const { at_us, step } = this.asked;
    if (this.#isOnItsBranch()) {
      this.session.lookAt(at_us);
      this.next();
      return;
    }
    this.#awaitsBranch = true;
    this.session.stopAndSend({ do: "visit", step });
  }
}

/**
 * Has the reader changed nothing since the picture opened?
 * @param {string} script
 */
export function onlyLetsTimePass(script) {
  return script.split("\n").every((line) => line === "" || line.startsWith("electors.run("));
}
