/** A puzzle: drag a point along each request of a history, until a single server would give the same replies. */

import { fill, markup, setData } from "../../common/dom.js";
import { recall, remember } from "../../common/memory.js";
import { initialize } from "../../common/saved_widget.js";
import { buttonPart } from "../../frame/buttons.js";
import { WidgetFrame } from "../../frame/frame.js";
import { rendererOf, taskPart } from "../picture.js";
import { barPart, gapPart } from "./bars.js";
import { Choice } from "./choice.js";
import { replayPart, threadsPart } from "./replay.js";
import { spokenBars } from "./spoken.js";

const TASK = "Drag the points until one server would give the same replies.";
const PROOF = "The proof: the bars allow only these sequences, and each has a reply that does not fit.";

class Moments {
  /** Whether the reader has said that there is no solution. */
  #hasClaimed = false;

  /**
   * @param {HTMLElement} container
   * @param {{puzzle: MomentsPuzzle}} data
   * @param {Model} model
   */
  constructor(container, { puzzle }, model) {
    this.model = model;
    this.puzzle = puzzle;
    this.choice = new Choice(
      puzzle,
      () => this.#onChange(),
      recall(model, "points"),
    );
    this.#hasClaimed = recall(model, "has_claimed") ?? false;
    this.solution = puzzle.orders.find((order) => order.fits);
    this.frame = new WidgetFrame(container, { label: "A history with points to drag", onRoom: () => this.#paint() });
  }

  get #isProven() {
    return this.#hasClaimed && !this.solution;
  }

  #onChange() {
    const { points, order } = this.choice;
    const isSolved = order.fits || this.#isProven;
    remember(this.model, {
      points: [...points],
      has_claimed: this.#hasClaimed,
      is_solved: isSolved,
    });
    this.#paint();
  }

  #paint() {
    const { puzzle, choice, frame } = this;
    const obstacle = this.#isProven && puzzle.obstacle;
    const [headline, reason] = this.#verdict();
    const { label, perform } = this.#offer();
    fill(frame.head)`${this.#isProven ? taskPart(PROOF, this.#ordersPart()) : taskPart(puzzle.title, TASK)}`;
    fill(frame.picture)`
      <div class="pic-history" style="--requests: ${puzzle.requests.length}">
        <div class="pic-bars">
          <div class="pic-time" role="img" aria-label=${spokenBars(puzzle)}>
            <span>earlier</span><span>later →</span>
          </div>
          <div class="pic-behind">${obstacle && gapPart(puzzle, obstacle)}</div>
          ${puzzle.requests.map((_, number) => barPart(choice, number))}
        </div>
        ${threadsPart(choice)}
        ${replayPart(choice)}
      </div>`;
    fill(frame.buttons)`${buttonPart(label, perform)}`;
    frame.caption.show({ headline, reason });
    frame.showDisaster(this.#isProven);
    setData(frame.root, { solved: choice.order.fits });
  }

  /** Return a headline and its reason. */
  #verdict() {
    const { requests, obstacle } = this.puzzle;
    const { turns } = this.choice.order;
    if (this.#isProven) return ["✗ Not linearizable. No sequence fits.", obstacle?.reason ?? ""];
    const misfit = turns.find(({ fits }) => !fits);
    if (!misfit) {
      return ["✓ Linearizable. Every reply fits.", "These customers cannot tell the shop from a single server."];
    }
    const { customer, reply } = requests[misfit.request];
    const reason = `${customer} got “${reply}”, but at this point the server would say “${misfit.reply}”.`;
    if (this.#hasClaimed) return ["It is possible. Keep trying.", reason];
    const fitting = turns.filter(({ fits }) => fits).length;
    return [`${fitting} of ${turns.length} replies ${fitting === 1 ? "fits" : "fit"}.`, reason];
  }

  /** Return what the button says and does. Until it is pressed, it does not reveal whether there is a solution. */
  #offer() {
    const { choice, solution } = this;
    if (choice.order.fits || this.#isProven) {
      const startAgain = () => {
        this.#hasClaimed = false;
        choice.reset();
      };
      return { label: "Start again", perform: startAgain };
    }
    if (this.#hasClaimed && solution) return { label: "Show me", perform: () => choice.show(solution) };
    const claim = () => {
      this.#hasClaimed = true;
      this.#onChange();
    };
    return { label: "I think it is impossible", perform: claim };
  }

  /** Describe a button for each order that the bars allow. */
  #ordersPart() {
    const { puzzle: { requests, orders }, choice } = this;
    const buttons = orders.map((order) => {
      const names = order.turns.map(({ request, fits }) => `${requests[request].customer} ${fits ? "✓" : "✗"}`);
      return markup`
        <button class="rl-button" aria-pressed=${String(order === choice.order)} click=${() => choice.show(order)}>
          ${names.join(" → ")}
        </button>`;
    });
    return markup`<span class="pic-proof">${buttons}</span>`;
  }
}

export default { initialize, render: rendererOf(Moments) };
