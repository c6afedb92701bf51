/**
 * What a presenter's remote does in the picture of an election. In a hands-on picture, it presses the main button,
 * and takes those presses back. Otherwise, it moves between the turning points of the recorded run.
 */

export class ElectionRemote {
  /** Does the reader cause the trouble? See `Parts` in focus.js. */
  isHandsOn = false;
  /**
   * The steps of the cluster to which `back` returns: the first one, and each at which `forward` has pressed a button.
   * @type {number[]}
   */
  #stops;

  /**
   * @param {ElectionSession} session
   * @param {import("./time_bar.js").TimeBar} timeBar
   * @param {() => HTMLElement | null} findMainButton
   */
  constructor(session, timeBar, findMainButton) {
    this.session = session;
    this.timeBar = timeBar;
    this.findMainButton = findMainButton;
    this.#stops = [session.history.picture.step];
  }

  /** @returns {boolean} false at the end */
  forward() {
    const { session } = this;
    if (session.film && !session.history.picture.live) { // the film of a live cluster never ends
      session.skipFilm();
      return true;
    }
    if (session.link.isWaiting) return true;
    return this.#pressesButtons ? this.#pressButton() : this.#lookAhead();
  }

  /** @returns {boolean} false at the beginning */
  back() {
    if (!this.#pressesButtons) return this.#lookBack();
    return this.session.link.isWaiting || this.#takeBackPress();
  }

  /** Return to the step at which the picture opened. */
  startAgain() {
    this.#stops.length = 1;
    this.#takeBackPress();
  }

  get #pressesButtons() {
    const { showsPast, film, hasNoKernel } = this.session;
    const hasStoppedInPast = showsPast && !film;
    return this.isHandsOn && !hasStoppedInPast && !hasNoKernel;
  }

  #pressButton() {
    const button = this.findMainButton();
    if (!button) return false;
    const { step } = this.session.history.picture;
    if (step !== this.#stops.at(-1)) this.#stops.push(step);
    button.click();
    return true;
  }

  #takeBackPress() {
    const present = this.session.history.picture.step;
    if (this.#stops.length > 1 && this.#stops.at(-1) === present) this.#stops.pop();
    const step = this.#stops.at(-1);
    if (step === present) return false;
    this.timeBar.hasFollowedRequest = false; // that is always the last press
    this.session.stopAndSend({ do: "visit", step });
    return true;
  }

  #lookAhead() {
    const { history, shownUs, showsPast } = this.session;
    if (!showsPast) return false;
    this.session.lookAt(history.turningPoints().find((timeUs) => timeUs > shownUs) ?? history.nowUs);
    return true;
  }

  #lookBack() {
    const { history, shownUs } = this.session;
    if (shownUs === 0) return false;
    this.session.lookAt(history.turningPoints().findLast((timeUs) => timeUs < shownUs) ?? 0);
    return true;
  }
}
