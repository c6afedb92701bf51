/** The question of a lesson about an election. The picture opens in the past, and the rest of the run answers it. */

import { SimpleQuestion } from "../frame/simple_question.js";

export class ElectionQuestion {
  /** Is the kernel on its way back to the question's branch? */
  #awaitsBranch = false;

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

  /** Lock the guess when the run goes on, and mark it once the answer shows. Call this before each painting. */
  update() {
    const { history, shownUs } = this.session;
    this.isGone ||= history.picture.script.includes("lease_trial(");
    if (this.#awaitsBranch && history.picture.step === this.asked.step) {
      this.#awaitsBranch = false;
      setTimeout(() => this.#findOut());
    } else if (this.#isOnItsBranch() && shownUs >= this.asked.decided_us) {
      this.card.mark();
    } else if (this.#isOnItsBranch() && shownUs > this.asked.at_us) {
      this.card.lock();
    }
  }

  #isOnItsBranch() {
    const { nowUs, picture } = this.session.history;
    return onlyLetsTimePass(picture.script) && nowUs >= this.asked.decided_us;
  }

  #findOut() {
    const { at_us, decided_us, step } = this.asked;
    if (this.#isOnItsBranch()) return this.session.replay(at_us, decided_us);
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
