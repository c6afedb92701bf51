/** A puzzle: choose two groups of servers that share no server. That is impossible if each group needs a majority. */

import { fill, markup } from "../../../../../view/static/common/dom.js";
import { initialize } from "../../../../../view/static/common/saved_widget.js";
import { WidgetFrame } from "../../../../../view/static/frame/frame.js";
import { showStrip, startAgain } from "../../../../../view/static/frame/strip.js";
import { rendererOf } from "../../../../pictures/static/picture.js";
import { scenePart } from "./majority_scene.js";

/** @typedef {import("./majority_scene.js").Group} Group */

class TwoGroups {
  /** @type {Group[]} */
  #groups = [
    { name: "A", members: new Set(), hue: "0", customer: "Ben", side: -1 },
    { name: "B", members: new Set(), hue: "3", customer: "Cleo", side: 1 },
  ];
  #edited = this.#groups[1];
  /** How many servers each group needs. */
  #needed = 0;

  /**
   * @param {HTMLElement} container
   * @param {{servers: string[]}} data
   */
  constructor(container, { servers }) {
    this.servers = servers;
    this.majority = Math.floor(servers.length / 2) + 1;
    this.#startWith(this.majority);
    this.frame = new WidgetFrame(container, {
      label: "Two groups of voters",
      onRoom: () => this.#paint(),
      remote: { back: () => this.#takeBackVote(), forward: () => this.#gatherVote() },
    });
  }

  /**
   * Add a server to group B, and avoid those of group A for as long as possible.
   * @returns {boolean} false if group B has enough votes
   */
  #gatherVote() {
    const [first, second] = this.#groups;
    const others = this.servers.filter((server) => !second.members.has(server));
    const next = others.find((server) => !first.members.has(server)) ?? others.at(-1);
    if (!next || second.members.size >= this.#needed) return false;
    this.#edited = second;
    this.#toggle(next);
    return true;
  }

  /**
   * Take the latest server out of group B.
   * @returns {boolean} false if the group is empty
   */
  #takeBackVote() {
    const [, second] = this.#groups;
    const latest = [...second.members].at(-1);
    if (!latest) return false;
    this.#edited = second;
    this.#toggle(latest);
    return true;
  }

  #paint() {
    const { frame } = this;
    const hasTwoLeaders = this.#shared().length === 0 && !this.#incompleteGroup();
    const toggle = (/** @type {string} */ server) => this.#toggle(server);
    const scene = { servers: this.servers, groups: this.#groups, edited: this.#edited, hasTwoLeaders, toggle };
    const groupSwitch = markup`
      <div class="pic-switch" role="group" aria-label="The group to change">
        <span>You are choosing</span>${this.#groups.map((group) => this.#groupButton(group))}
      </div>`;
    showStrip(frame, {
      tag: "Try it",
      words: "*Make both groups win, with no server in both.* Click the servers.",
      controls: groupSwitch,
      main: hasTwoLeaders && startAgain(() => this.#restartWith(this.majority)),
    });
    fill(frame.picture)`${scenePart(scene, frame.room.width)}`;
    fill(frame.buttons)`
      <div class="pic-switch" role="group" aria-label="A winner needs">
        <span>A winner needs</span>${[this.majority, this.majority - 1].map((size) => this.#sizeButton(size))}
      </div>`;
    frame.caption.show(this.#caption());
    frame.showDisaster(hasTwoLeaders);
  }

  /**
   * Fill group A, and leave group B to the reader.
   * @param {number} needed
   */
  #startWith(needed) {
    const [first, second] = this.#groups;
    this.#needed = needed;
    first.members = new Set(this.servers.slice(0, needed));
    second.members = new Set();
    this.#edited = second;
  }

  /** @param {string} server */
  #toggle(server) {
    const { members } = this.#edited;
    if (members.has(server)) members.delete(server);
    else members.add(server);
    this.#paint();
  }

  #shared() {
    return this.servers.filter((server) => this.#groups.every(({ members }) => members.has(server)));
  }

  #incompleteGroup() {
    return this.#groups.find(({ members }) => members.size < this.#needed);
  }

  #caption() {
    const shared = this.#shared();
    if (shared.length > 0) {
      return {
        headline: `${new Intl.ListFormat("en").format(shared)} would have to vote twice.`,
        reason: "A server has one vote per term, so it can count for only one group.",
      };
    }
    const incomplete = this.#incompleteGroup();
    if (incomplete) {
      const missing = this.#needed - incomplete.members.size;
      return {
        headline: `Group ${incomplete.name} needs ${missing} more ${missing === 1 ? "vote" : "votes"}.`,
        reason: `It has ${incomplete.members.size}, and a winner needs ${this.#needed}.`,
      };
    }
    return {
      headline: "Two leaders in one term. Seat 14 is sold twice.",
      reason: `If ${this.#needed} of ${this.servers.length} were enough, each group could decide without the other.`,
    };
  }

  /** @param {Group} group */
  #groupButton(group) {
    const choose = () => {
      this.#edited = group;
      this.#paint();
    };
    return markup`
      <button class="rl-button" aria-pressed="${group === this.#edited}" click=${choose}>
        <i class="pic-swatch" data-group=${group.name} data-hue=${group.hue} />Group ${group.name}
      </button>`;
  }

  /** @param {number} size */
  #restartWith(size) {
    this.#startWith(size);
    this.#paint();
  }

  /** @param {number} size */
  #sizeButton(size) {
    return markup`
      <button class="rl-button" aria-pressed="${size === this.#needed}" click=${() => this.#restartWith(size)}>
        ${size} of ${this.servers.length}
      </button>`;
  }
}

export default { initialize, render: rendererOf(TwoGroups) };
