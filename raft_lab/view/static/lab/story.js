/** Lead through the moments of a clause's strip, and keep the alarms on the way to its harm quiet. */

/** @typedef {{stops: import("../run/key_steps.js").Stop[], inner_alarms: string[]}} Plan */

export class Story {
  /**
   * The tape on which the moments were found. A session can load another one.
   * @type {Tape | undefined}
   */
  #tape;

  /**
   * @param {Session} session
   * @param {Plan} [plan] most labs have none
   */
  constructor(session, plan) {
    this.session = session;
    this.plan = plan;
  }

  /** Begin to tell the run, as soon as its last moment has arrived. */
  update() {
    const { plan, session: { tape, telling, isReady } } = this;
    if (!plan || !isReady || tape === this.#tape || !plan.stops.every(({ step }) => tape.has(step))) return;
    this.#tape = tape;
    telling.load({ kind: "story", from: tape.first, stops: plan.stops });
    telling.resume();
  }

  /**
   * Return the headline of a frame's disaster if that only prepares the customer's harm, and else "".
   * @param {Frame} frame
   */
  innerAlarmOf({ disaster }) {
    return disaster && this.plan?.inner_alarms.includes(disaster.stamp) ? disaster.headline : "";
  }
}
