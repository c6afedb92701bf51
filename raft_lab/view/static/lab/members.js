/**
 * The form that changes the members: choose for each server whether it is a voter, a learner or out of the cluster, and
 * send that to the leader.
 */

import { markup } from "../common/dom.js";
import { wrappingAt } from "../common/numbers.js";
import { leaderOf } from "../run/cluster.js";
import { membershipOf, reconfigureAction } from "./actions.js";

/** @implements {ServerForm} */
export class Members {
  label = "Change the members";
  className = "rl-drawing rl-choosing";
  /**
   * What the user has chosen so far, by server.
   * @type {Map<string, Membership>}
   */
  #chosen = new Map();

  /**
   * Give a server the next kind of membership.
   * @param {string} id
   * @param {Frame} frame
   */
  choose(id, frame) {
    const memberships = possibleMemberships(frame);
    const current = memberships.indexOf(this.#wantedMembership(id, frame));
    this.#chosen.set(id, wrappingAt(memberships, current + 1));
  }

  /**
   * Return the servers whose membership would change.
   * @param {Frame} frame
   */
  markedServers(frame) {
    const ids = Object.keys(frame.servers);
    return new Set(ids.filter((id) => this.#wantedMembership(id, frame) !== membershipOf(frame, id)));
  }

  /** @param {Frame} frame */
  waitsForCluster(frame) {
    return !leaderOf(frame) || this.#promotedTooEarly(frame).length > 0;
  }

  /**
   * @param {Frame} frame
   * @param {FormHost} host
   */
  describe(frame, host) {
    const action = reconfigureAction(frame, this.#chosen);
    const refusal = this.#refusal(frame, action);
    const apply = () => {
      host.close();
      host.perform(...action.calls);
    };
    return markup`
      <span class="rl-members" role="group" aria-label="Members">${this.#serverButtons(frame, host)}</span>
      ${this.#newServerButton(frame, host)}
      <span class="rl-hint">${refusal || `Apply sends this change to ${leaderOf(frame)}, the leader.`}</span>
      <button class="rl-button rl-primary" aria-disabled=${refusal !== ""} click=${apply}>Apply</button>`;
  }

  /**
   * @param {string} id
   * @param {Frame} frame
   * @returns {Membership}
   */
  #wantedMembership(id, frame) {
    return this.#chosen.get(id) ?? membershipOf(frame, id);
  }

  /**
   * Return why the change cannot be applied, or "".
   * @param {Frame} frame
   * @param {Action} action
   */
  #refusal(frame, action) {
    if (!leaderOf(frame)) return "There is no leader now, and only a leader can change the members.";
    if (!this.markedServers(frame).size) return "Click a server to change its membership.";
    const tooEarly = this.#promotedTooEarly(frame);
    if (tooEarly.length) return `${tooEarly.join(", ")} must catch up first. Let the cluster run, and then apply.`;
    return action.refusal;
  }

  /**
   * Return the learners that are to become voters, but have not confirmed any entry to the leader.
   * @param {Frame} frame
   */
  #promotedTooEarly(frame) {
    const { progress } = frame.servers[leaderOf(frame)];
    const learners = Object.keys(frame.servers).filter((id) => membershipOf(frame, id) === "learner");
    return learners.filter((id) => progress?.[id]?.match_index === 0 && this.#chosen.get(id) === "voter");
  }

  /**
   * @param {Frame} frame
   * @param {FormHost} host
   */
  #serverButtons(frame, host) {
    const changing = this.markedServers(frame);
    return Object.keys(frame.servers).map((id) => {
      const membership = this.#wantedMembership(id, frame);
      const isChanged = changing.has(id);
      const choose = () => {
        this.choose(id, frame);
        host.repaint();
      };
      return markup`
        <button class="rl-button rl-member" data-member=${id} data-standing=${membership} data-changed=${isChanged}
          click=${choose}>${id} ${membership}</button>`;
    });
  }

  /**
   * @param {Frame} frame
   * @param {FormHost} host
   */
  #newServerButton(frame, host) {
    const id = this.#unusedId(frame);
    const membership = supportsLearners(frame) ? "learner" : "voter";
    const start = () => {
      this.#chosen.set(id, membership);
      host.perform({ verb: "boot", args: [id] });
    };
    return markup`
      <button class="rl-button" title="Start another server as a ${membership}." aria-label="Start server ${id}"
        click=${start}>+ ${id}</button>`;
  }

  /**
   * Return the first of S1, S2, … that neither exists nor is about to start.
   * @param {Frame} frame
   */
  #unusedId(frame) {
    let number = 1;
    while (frame.servers[`S${number}`] || this.#chosen.has(`S${number}`)) number += 1;
    return `S${number}`;
  }
}

/** @param {Frame} frame */
function supportsLearners(frame) {
  return !frame.lacks?.includes("learners");
}

/**
 * Return what a server can be, in the order in which clicks change it.
 * @param {Frame} frame
 * @returns {Membership[]}
 */
function possibleMemberships(frame) {
  return supportsLearners(frame) ? ["out", "learner", "voter"] : ["out", "voter"];
}
