/** A puzzle: drag a point along each request of a history, until a single server would give the same replies. */

import { fill, markup, setData } from "../../../../../view/static/common/dom.js";
import { recall, remember } from "../../../../../view/static/common/memory.js";
import { initialize } from "../../../../../view/static/common/saved_widget.js";
import { WidgetFrame } from "../../../../../view/static/frame/frame.js";
import { showStrip, startAgain } from "../../../../../view/static/frame/strip.js";
import { showWays } from "../../../../../view/static/frame/ways.js";
import { rendererOf } from "../../../../pictures/static/picture.js";
import { barPart, gapPart } from "./bars.js";
import { Choice } from "./choice.js";
import { replayPart, threadsPart } from "./replay.js";
import { spokenBars } from "./spoken.js";

const TASK = "*Drag the points* until one server would give the same replies.";
const PROOF = "The bars allow only these sequences. *Choose one* to see the reply that does not fit.";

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
    const { puzzle, choice, frame, solution } = this;
    const obstacle = this.#isProven && puzzle.obstacle;
    const [headline, reason] = this.#verdict();
    const [tag, words] = this.#isProven ? ["The proof", PROOF] : [puzzle.title, TASK];
    showStrip(frame, { tag, words, main: this.#mainMove() });
    fill(frame.head)`${this.#isProven && this.#ordersPart()}`;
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
    const answer = this.#hasClaimed && solution && { label: "Show the answer", press: () => choice.show(solution) };
    showWays(frame, { more: answer ? [answer] : [] });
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
    if (this.#hasClaimed) return ["It is possible, but not with these points.", reason];
    const fitting = turns.filter(({ fits }) => fits).length;
    return [`${fitting} of ${turns.length} replies ${fitting === 1 ? "fits" : "fit"}.`, reason];
  }

  /** Until the button is pressed, it does not reveal whether there is a solution. */
  #mainMove() {
    if (this.choice.order.fits || this.#isProven) {
      return startAgain(() => {
        this.#hasClaimed = false;
        this.choice.reset();
      });
    }
    const claim = () => {
      this.#hasClaimed = true;
      this.#onChange();
    };
    return { label: "I think it is impossible", press: claim, isQuiet: true, isOff: this.#hasClaimed };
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
