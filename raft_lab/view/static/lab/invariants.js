import { fill, make, markup } from "../common/dom.js";
import { counted } from "../common/words.js";
import { NO_STEP } from "../run/tape.js";

/** One line if no invariant is broken. Otherwise, the reason and a button that goes to the step that broke it. */
export class Invariants {
  element = make("section", { class: "rl-invariants", "aria-label": "Invariants" });
  #listsAll = false;

  /**
   * @param {Session} session
   * @param {boolean} withholdsAllClear whether the run is from logs whose report shows no ✓
   */
  constructor(session, withholdsAllClear = false) {
    this.session = session;
    this.withholdsAllClear = withholdsAllClear;
  }

  update() {
    if (this.session.guide.isOpen) return fill(this.element)``; // the list could give the answer away
    const reasons = this.session.frame.invariants;
    const names = Object.keys(reasons);
    const broken = names.filter((name) => reasons[name]);
    const holding = names.filter((name) => !reasons[name]);
    const shown = this.#listsAll ? [...broken, ...holding] : broken.slice(0, 1);
    const chips = shown.map((name) => this.#chipPart(name, reasons[name]));
    const toggle = () => {
      this.#listsAll = !this.#listsAll;
      this.update();
    };
    fill(this.element)`
      <button class="rl-invariants-summary" aria-expanded="${this.#listsAll}" click=${toggle}>
        ${this.#summary(names.length, broken.length)}
      </button>
      ${broken.length === 0 && this.#counterexampleButton()}
      ${chips.length > 0 && markup`<ul class="rl-chips">${chips}</ul>`}`;
  }

  /**
   * @param {number} total
   * @param {number} broken
   */
  #summary(total, broken) {
    if (total === 0) return "no invariants are checked";
    if (broken === 0 && this.withholdsAllClear) return "No invariant is broken here, but this is not an all-clear";
    if (broken === 0) return `✓ ${counted(total, "invariant holds", "invariants hold")}`;
    const showsOnlyOne = broken > 1 && !this.#listsAll;
    if (showsOnlyOne) return `✗ ${broken} of ${total} invariants broken, among them`;
    return `✗ ${broken} of ${total} invariants broken`;
  }

  /**
   * Describe a button that goes to a broken invariant: the next one on this branch, or else the newest one on any
   * branch.
   */
  #counterexampleButton() {
    const { session } = this;
    const { tape, cursor } = session;
    const ahead = tape.nearestMarked(cursor, "violation", 1);
    const stepId = ahead === NO_STEP ? tape.newestMarked("violation") : ahead;
    if (stepId === NO_STEP) return null;
    return markup`
      <button class="rl-verb rl-culprit" click=${() => session.visit(stepId)}>
        Back to the counterexample, step ${stepId}
      </button>`;
  }

  /**
   * @param {string} name
   * @param {string} reason why the invariant is broken, or ""
   */
  #chipPart(name, reason) {
    if (!reason) return markup`<li class="rl-chip">${!this.withholdsAllClear && "✓ "}${name}</li>`;
    const { session } = this;
    const missingRule = session.rules.find((rule) =>
      rule.protects === name && session.frame.rules?.[rule.name] === false
    );
    const sentences = [`✗ ${name}: ${reason}`];
    if (missingRule) sentences.push(`The rule “${missingRule.title ?? missingRule.name}”, which protects it, is off.`);
    const goToCause = () => session.earlier.visit(() => session.tape.brokenSince(session.cursor, name));
    return markup`
      <li class="rl-chip" data-broken="true">
        <span>${sentences.join(" ")}</span>
        <button class="rl-button" click=${goToCause}>Go to the step</button>
      </li>`;
  }
}
