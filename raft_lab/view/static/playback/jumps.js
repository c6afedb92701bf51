/** Move by more than one step: to the next or previous event of a kind, or run until a goal is reached. */

import { selectPart } from "../common/controls.js";
import { fill, make, markup } from "../common/dom.js";
import { iconPart } from "../common/icons.js";
import { NO_STEP } from "../run/tape.js";

/** What to go to: the marks of steps, with their names. */
const MOMENTS = {
  election: "election",
  leader: "new leader",
  commit: "commit",
  term: "new term",
  crash: "crash",
  violation: "broken invariant",
};
/** What the cluster can run until. */
const GOALS = {
  leader: "a leader is elected",
  commit: "an entry is committed",
  equal: "all logs are equal",
  violation: "an invariant is broken",
};

/** @typedef {{name: string, key: string, icon: string, direction: 1 | -1}} JumpButton */

/** @type {JumpButton} */
const PREVIOUS = { name: "Previous", key: "[", icon: "left", direction: -1 };
/** @type {JumpButton} */
const NEXT = { name: "Next", key: "]", icon: "right", direction: 1 };

export class Jumps {
  element = make("div", { class: "rl-jumps", role: "group", "aria-label": "Move by more than one step" });
  #moment = "election";
  #goal = "leader";

  /** @param {Session} session */
  constructor(session) {
    this.session = session;
  }

  /**
   * Go to the next or the previous moment of the chosen kind on this branch.
   * @param {1 | -1} direction
   */
  jump(direction) {
    if (direction < 0) this.session.earlier.visit(() => this.#destination(direction));
    else this.session.visit(this.#destination(direction));
  }

  update() {
    const { session } = this;
    const momentMenu = selectPart("Moment", Object.entries(MOMENTS), this.#moment, (moment) => {
      this.#moment = moment;
      this.update();
    });
    const goalMenu = selectPart("Goal", Object.entries(GOALS), this.#goal, (goal) => {
      this.#goal = goal;
    });
    const title = session.readOnlyReason || "Let the cluster run until this happens.";
    const run = () => session.request({ do: "run", until: this.#goal });
    fill(this.element)`
      <span class="rl-jump">go to${this.#buttonPart(PREVIOUS)}${momentMenu}${this.#buttonPart(NEXT)}</span>
      <span class="rl-jump">
        run until${goalMenu}
        <button class="rl-button" aria-disabled=${session.isReadOnly} title=${title} click=${run}>Run</button>
      </span>`;
  }

  /** @param {1 | -1} direction */
  #destination(direction) {
    return this.session.tape.nearestMarked(this.session.cursor, this.#moment, direction);
  }

  /** @param {JumpButton} button */
  #buttonPart({ name, key, icon, direction }) {
    const canJump = this.#destination(direction) !== NO_STEP || (direction < 0 && this.session.earlier.areAvailable);
    return markup`
      <button class="rl-tape-button" aria-label="${name} moment" title="${name} (${key})"
        aria-disabled=${!canJump} click=${() => this.jump(direction)}>
        ${iconPart(icon)}
      </button>`;
  }
}
