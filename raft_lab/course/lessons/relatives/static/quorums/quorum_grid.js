/** A grid of all pairs of quorum sizes. The reader marks the pairs that seem safe, and then sees what a search found. */

import { fill, markup } from "../../../../../view/static/common/dom.js";
import { consume, horizontalDirection, verticalDirection } from "../../../../../view/static/common/keyboard.js";
import { initialize } from "../../../../../view/static/common/saved_widget.js";
import { WidgetFrame } from "../../../../../view/static/frame/frame.js";
import { showStrip, startAgain } from "../../../../../view/static/frame/strip.js";
import { rendererOf } from "../../../../pictures/static/picture.js";
import { counted, explanationOf, quorumScenePart } from "./quorum_scene.js";

/** @typedef {import("./quorum_scene.js").Pair} Pair */

const WHILE_GUESSING = {
  tag: "Your prediction",
  words: "*With which pairs of sizes is Ben's seat safe in Paxos?* Mark them all.",
};
const WITH_RESULTS = { tag: "What the search found", words: "*Choose a pair to see why.*" };

class Grid {
  /** @type {Set<Pair>} */
  #guessedSafe = new Set();
  #isRevealed = false;
  /** @type {Pair} */
  #chosen;

  /**
   * @param {HTMLElement} container
   * @param {{size: number, pairs: Pair[]}} data how many servers there are, and all pairs
   */
  constructor(container, { size, pairs }) {
    this.size = size;
    this.pairs = pairs;
    this.sizes = Array.from({ length: size }, (_, index) => index + 1);
    const majority = Math.floor(size / 2) + 1;
    this.#chosen = this.#pairAt(majority, majority);
    this.frame = new WidgetFrame(container, {
      label: "Pairs of quorum sizes",
      onRoom: () => this.#paint(),
      remote: {
        back: () => this.#isRevealed && this.#showResults(false),
        forward: () => !this.#isRevealed && this.#showResults(true),
      },
    });
  }

  /**
   * @param {number} elect
   * @param {number} commit
   */
  #pairAt(elect, commit) {
    return this.pairs.find((pair) => pair.elect === elect && pair.commit === commit) ?? this.#chosen;
  }

  #paint() {
    const { picture, caption } = this.frame;
    const isRevealed = this.#isRevealed;
    const score = markup`<span class="pic-score" role="status">${isRevealed && this.#score()}</span>`;
    const press = () => this.#showResults(!isRevealed);
    const main = isRevealed ? startAgain(press) : { label: "Find out", press, isOff: !this.#guessedSafe.size };
    showStrip(this.frame, { ...isRevealed ? WITH_RESULTS : WHILE_GUESSING, controls: score, main });
    fill(picture)`
      <div class="pic-quorums" data-revealed=${isRevealed}>
        ${this.#tablePart()}
        <div class="pic-pair-scene">${quorumScenePart(this.size, this.#chosen, isRevealed)}</div>
      </div>`;
    caption.show(isRevealed ? explanationOf(this.size, this.#chosen) : this.#invitation());
  }

  #tablePart() {
    const rows = this.sizes.map((elect) => {
      const cells = this.sizes.map((commit) => markup`<td>${this.#pairButton(this.#pairAt(elect, commit))}</td>`);
      return markup`<tr><th scope="row">${elect}</th>${cells}</tr>`;
    });
    return markup`
      <div class="pic-pairs">
        <b class="pic-across" aria-hidden="true">Copies to commit</b>
        <b class="pic-down" aria-hidden="true">Votes to lead</b>
        <table role="grid" aria-label="Votes to lead in rows, and copies to commit in columns"
          keydown=${(/** @type {KeyboardEvent} */ event) => this.#moveWithArrows(event)}>
          <thead><tr><td></td>${this.sizes.map((commit) => markup`<th scope="col">${commit}</th>`)}</tr></thead>
          <tbody>${rows}</tbody>
        </table>
      </div>`;
  }

  /** @param {Pair} pair */
  #pairButton(pair) {
    const isMarked = this.#guessedSafe.has(pair);
    const isChosen = pair === this.#chosen;
    const guess = markup`<span class="pic-guess">${isMarked ? "safe" : "?"}</span>`;
    return markup`
      <button aria-label=${this.#nameOf(pair)} aria-pressed=${this.#isRevealed ? null : String(isMarked)}
        tabindex=${isChosen ? "0" : "-1"} data-chosen=${isChosen} click=${() => this.#press(pair)}>
        ${this.#isRevealed ? this.#resultsPart(pair) : guess}
      </button>`;
  }

  /** @param {Pair} pair */
  #resultsPart(pair) {
    /** @type {(name: string, loses: boolean) => Content[]} */
    const result = (name, loses) =>
      markup`<span class="pic-result" data-loses=${loses}>${name}<i>${loses ? "✗" : "✓"}</i></span>`;
    const surprise = this.#isSurprise(pair) && markup`<span class="pic-surprise">!</span>`;
    return [result("Paxos", pair.paxos_loses), result("Raft", pair.raft_loses), surprise];
  }

  /** @param {Pair} pair */
  #nameOf(pair) {
    const sizes = `${counted(pair.elect, "vote", "votes")}, ${counted(pair.commit, "copy", "copies")}`;
    if (!this.#isRevealed) return `${sizes}: safe`;
    /** @param {boolean} loses */
    const found = (loses) => (loses ? "seat lost" : "no loss found");
    const surprise = this.#isSurprise(pair) ? " You guessed otherwise." : "";
    return `${sizes}. Paxos: ${found(pair.paxos_loses)}. Raft: ${found(pair.raft_loses)}.${surprise}`;
  }

  /** @param {Pair} pair */
  #isSurprise(pair) {
    return this.#guessedSafe.size > 0 && this.#guessedSafe.has(pair) === pair.paxos_loses;
  }

  #invitation() {
    return {
      headline: `You have marked ${this.#guessedSafe.size} of ${this.pairs.length} pairs as safe.`,
      reason: "A pair is safe if no crash or partition can undo a sale.",
    };
  }

  #score() {
    if (this.#guessedSafe.size === 0) return "";
    const right = this.pairs.filter((pair) => !this.#isSurprise(pair)).length;
    const score = `You got ${right} of ${this.pairs.length} right.`;
    return right === this.pairs.length ? score : `${score} A “!” marks each wrong guess.`;
  }

  /** @param {Pair} pair */
  #press(pair) {
    this.#chosen = pair;
    if (!this.#isRevealed) {
      if (this.#guessedSafe.has(pair)) this.#guessedSafe.delete(pair);
      else this.#guessedSafe.add(pair);
    }
    this.#paint();
  }

  /** @param {boolean} isRevealed */
  #showResults(isRevealed) {
    this.#isRevealed = isRevealed;
    this.#paint();
  }

  /** @param {KeyboardEvent} event */
  #moveWithArrows(event) {
    if (!event.key.startsWith("Arrow")) return;
    consume(event);
    const { elect, commit } = this.#chosen;
    this.#chosen = this.#pairAt(elect + verticalDirection(event), commit + horizontalDirection(event));
    this.#paint();
    /** @type {HTMLElement | null} */ (this.frame.picture.querySelector("[data-chosen]"))?.focus();
  }
}

export default { initialize, render: rendererOf(Grid) };
