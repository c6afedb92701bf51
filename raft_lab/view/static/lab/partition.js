/** The form that draws a partition: choose the servers on one side. */

import { markup } from "../common/dom.js";
import { leaderOf } from "../run/cluster.js";

/** @implements {ServerForm} */
export class Partition {
  label = "Draw a partition";
  className = "rl-drawing";
  /** @type {Set<string>} */
  #chosen = new Set();

  /**
   * Move a server to the other side.
   * @param {string} id
   */
  choose(id) {
    if (this.#chosen.has(id)) this.#chosen.delete(id);
    else this.#chosen.add(id);
  }

  /**
   * Return the chosen servers that exist at this step.
   * @param {Frame} frame
   */
  markedServers(frame) {
    return new Set([...this.#chosen].filter((id) => frame.servers[id]));
  }

  /**
   * @param {Frame} frame
   * @param {FormHost} host
   */
  describe(frame, host) {
    const ids = Object.keys(frame.servers);
    const oneSide = ids.filter((id) => this.#chosen.has(id));
    const otherSide = ids.filter((id) => !this.#chosen.has(id));
    const hasTwoSides = oneSide.length > 0 && otherSide.length > 0;
    const leader = leaderOf(frame);
    const isolateLeader = () => {
      this.#chosen = new Set([leader]);
      host.repaint();
    };
    const apply = () => {
      host.close();
      host.perform({ verb: "partition", args: [oneSide, otherSide] });
    };
    return markup`
      <span class="rl-hint">${hintText(oneSide, otherSide)}</span>
      <button class="rl-button" aria-disabled=${!leader} click=${isolateLeader}>Leader alone</button>
      <button class="rl-button rl-primary" aria-disabled=${!hasTwoSides} click=${apply}>Apply</button>`;
  }
}

/**
 * @param {string[]} oneSide the chosen servers that exist at this step
 * @param {string[]} otherSide
 */
function hintText(oneSide, otherSide) {
  if (!otherSide.length) return "All servers are on one side. Click one again to move it back.";
  if (!oneSide.length) return "Click the servers that should be on one side.";
  return `${oneSide.join(", ")} on one side, all others on the other side.`;
}
