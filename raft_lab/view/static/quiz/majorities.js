/** A puzzle: choose two groups of servers that share no server. That is impossible if each group needs a majority. */

import { selectPart } from "../common/controls.js";
import { fill, make, markup } from "../common/dom.js";
import { keepFromNotebook, leaveWithShiftEnter } from "../common/keyboard.js";
import { integersBetween } from "../common/numbers.js";
import { initialize } from "../common/saved_widget.js";

const FIRST_GROUP_SIZE = 3;
const SOLVED = "✓ No server is in both groups. Each group could elect its own leader.";

/** @typedef {{name: string, members: Set<string>}} Group */

class TwoGroups {
  element = make("fieldset", { class: "raft-quiz" });
  /** How many servers each group needs. */
  #neededSize = FIRST_GROUP_SIZE;

  /** @param {string[]} servers */
  constructor(servers) {
    this.servers = servers;
    /** @type {Group[]} */
    this.groups = [
      { name: "A", members: new Set(servers.slice(0, FIRST_GROUP_SIZE)) },
      { name: "B", members: new Set() },
    ];
    this.element.addEventListener("keydown", keepFromNotebook);
    leaveWithShiftEnter(this.element);
  }

  update() {
    const problems = this.#problems();
    const isSolved = problems.length === 0;
    fill(this.element)`
      <legend><span class="rq-tag">Try it</span><span>Choose two groups that share no server.</span></legend>
      <label>A group needs ${this.#sizeMenu()}</label>
      ${this.groups.map((group) => this.#groupPart(group))}
      <div class=${["rq-feedback", isSolved && "rq-right"]} role="status">${
      isSolved ? SOLVED : problems.join(" ")
    }</div>`;
  }

  /** @param {string} server */
  #isInBoth(server) {
    return this.groups.every(({ members }) => members.has(server));
  }

  /** Return a sentence for each reason why the puzzle is not solved yet. */
  #problems() {
    const problems = [];
    for (const { name, members } of this.groups) {
      const missing = this.#neededSize - members.size;
      if (missing > 0) problems.push(`Group ${name} needs ${missing} more.`);
    }
    const shared = this.servers.filter((server) => this.#isInBoth(server));
    const names = new Intl.ListFormat("en").format(shared);
    if (shared.length === 1) problems.push(`✗ ${names} is in both groups.`);
    if (shared.length > 1) problems.push(`✗ ${names} are in both groups.`);
    return problems;
  }

  #sizeMenu() {
    const total = this.servers.length;
    const options = new Map(integersBetween(1, total).map((size) => [String(size), `${size} of ${total}`]));
    return selectPart("A group needs", options, this.#neededSize, (size) => {
      this.#neededSize = Number(size);
      this.update();
    });
  }

  /** @param {Group} group */
  #groupPart({ name, members }) {
    const checkboxes = this.servers.map((server) => {
      const toggle = () => {
        if (members.has(server)) members.delete(server);
        else members.add(server);
        this.update();
      };
      return markup`
        <label class=${[this.#isInBoth(server) && "rq-both"]}>
          <input type="checkbox" checked=${members.has(server)} change=${toggle} />${server}
        </label>`;
    });
    return markup`<div class="rq-group" role="group" aria-label="Group ${name}"><b>${name}</b>${checkboxes}</div>`;
  }
}

/**
 * Show the puzzle. Web pages show it too, so it needs only `model.get`.
 * @param {{model: Pick<Model, "get">, el: HTMLElement}} context
 */
function render({ model, el }) {
  const puzzle = new TwoGroups(model.get("servers"));
  el.append(puzzle.element);
  puzzle.update();
}

export default { initialize, render };
