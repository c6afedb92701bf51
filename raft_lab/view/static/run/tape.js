/**
 * The tape: a tree of all steps. A step's id is its position in the order in which the steps happened, and its depth is
 * its distance from the root.
 *
 * A frame is computed from patches when it is first needed. It shares unchanged objects with the frame before it, so
 * that "the same object" means "nothing to repaint".
 */

import { nameServers } from "../common/short_names.js";

/** The parent of the first step, and the result of a search that finds no step. */
export const NO_STEP = -1;

export class Tape {
  /**
   * The branch on screen: the ids of its steps, by depth.
   * @type {number[]}
   */
  branch = [];
  /**
   * The frames computed so far, by step id.
   * @type {Frame[]}
   */
  #frames = [];
  /**
   * The children of each step, oldest first.
   * @type {number[][]}
   */
  #children = [];
  /** @type {number[]} */
  #depths = [];
  /**
   * The actions of earlier attempts. A branch is not extended with them.
   * @type {Set<number>}
   */
  #setAside = new Set();

  /**
   * @param {Step[]} steps in order; in a long run, the oldest ones may be missing
   * @param {Record<string, string>} [serverNames] what to call the servers, by id
   */
  constructor(steps, serverNames = {}) {
    this.serverNames = new Map(Object.entries(serverNames));
    /** The id of the oldest step that we have. */
    this.first = steps[0]?.id ?? 0;
    /**
     * The steps by id. The array has holes before `first`.
     * @type {Step[]}
     */
    this.steps = new Array(this.first);
    this.add(steps);
  }

  /** The id that the next step will get. */
  get size() {
    return this.steps.length;
  }

  /** The last step of the branch on screen. */
  get tip() {
    return this.branch.at(-1) ?? 0;
  }

  /**
   * The recipes of the steps that lead to our oldest one, if the kernel has left these steps out.
   * @returns {Recipe[]}
   */
  get leftOut() {
    return this.steps[this.first]?.leftOut ?? [];
  }

  // Changing the tape

  /**
   * Add the steps that are new to us.
   * @param {Step[]} steps
   * @returns {boolean} false if steps are missing in between
   */
  add(steps) {
    for (const step of steps) {
      if (step.id < this.size) continue;
      if (step.id > this.size) return false;
      this.steps.push(step);
      this.#children[step.id] = [];
      this.#depths[step.id] = step.parent === NO_STEP ? 0 : this.depth(step.parent) + 1;
      this.#children[step.parent]?.push(step.id); // the root has no parent
    }
    return true;
  }

  /**
   * Add steps before our oldest one, and stay on the same branch.
   * @param {Step[]} steps in order. They are ignored unless they include our oldest step, which then gets its parent
   */
  addEarlier(steps) {
    const junction = steps.findIndex(({ id }) => id === this.first);
    if (junction <= 0) return;
    const allSteps = [...steps.slice(0, junction + 1), ...this.steps.slice(this.first + 1)];
    this.first = steps[0].id;
    this.steps = new Array(this.first);
    this.add(allSteps);
    this.branch = this.path(this.tip);
  }

  /** Forget the computed frames. After `addEarlier`, they share no objects with the frames of the added steps. */
  forgetFrames() {
    this.#frames = [];
  }

  /**
   * Remove this step and all newer ones.
   * @param {number} firstRemoved
   */
  removeFrom(firstRemoved) {
    for (const step of this.steps.splice(firstRemoved)) {
      const siblings = this.#children[step.parent];
      if (siblings) this.#children[step.parent] = siblings.filter((id) => id !== step.id);
    }
    this.#frames.splice(firstRemoved);
    this.#children.splice(firstRemoved);
    this.#depths.splice(firstRemoved);
    this.branch = this.branch.filter((id) => id < firstRemoved);
  }

  /**
   * Show a branch that contains this step: the one on screen if it does. Then extend it, always with the newest child.
   * @param {number} id
   */
  chooseBranch(id) {
    if (!this.isOnBranch(id)) this.branch = this.path(id);
    const newestChild = () => this.children(this.tip).findLast((child) => !this.#setAside.has(child));
    for (let next = newestChild(); next !== undefined; next = newestChild()) this.branch.push(next);
  }

  /**
   * Show the branch of a step without the actions that the user chose after it in earlier attempts.
   * @param {number} id
   * @param {number} firstOwn the first step that the user has added; older ones belong to the lab's story
   */
  beginAttempt(id, firstOwn) {
    const later = [...this.children(id)];
    for (const descendant of later) {
      if (descendant >= firstOwn && this.step(descendant).chosen) this.#setAside.add(descendant);
      else later.push(...this.children(descendant));
    }
    this.#setAside.delete(id);
    this.branch = this.path(id);
    this.chooseBranch(id);
  }

  // Single steps

  /** @param {number} id */
  has(id) {
    return id >= this.first && id < this.size;
  }

  /**
   * @param {number} id
   * @returns {Step}
   */
  step(id) {
    const step = this.steps[id];
    if (!step) throw new RangeError(`The tape has no step ${id}.`);
    return step;
  }

  /**
   * Return the state after a step.
   * @param {number} id
   * @returns {Frame}
   */
  frame(id) {
    for (const ancestor of this.#stepsWithoutFrame(id)) {
      const { frame, parent, patch } = this.step(ancestor);
      this.#frames[ancestor] = frame ?? /** @type {Frame} */ (merged(this.#frames[parent], patch));
      nameServers(this.#frames[ancestor].servers, this.serverNames);
    }
    return this.#frames[id];
  }

  /**
   * Return the steps whose frames we must compute to get this step's frame, oldest first.
   * @param {number} id
   * @returns {number[]}
   */
  #stepsWithoutFrame(id) {
    const ids = [];
    for (let ancestor = id; ancestor !== NO_STEP; ancestor = this.step(ancestor).parent) {
      if (this.#frames[ancestor]) break;
      ids.push(ancestor);
    }
    return ids.reverse();
  }

  /**
   * Return the state before a step, or undefined for the first step.
   * @param {number} id
   */
  frameBefore(id) {
    const { parent } = this.step(id);
    return parent === NO_STEP ? undefined : this.frame(parent);
  }

  // The tree

  /** @param {number} id */
  depth(id) {
    return this.#depths[id] ?? 0;
  }

  /**
   * @param {number} id
   * @returns {number[]}
   */
  children(id) {
    return this.#children[id] ?? [];
  }

  /**
   * Return the step and its siblings, oldest first.
   * @param {number} id
   * @returns {number[]}
   */
  siblings(id) {
    const { parent } = this.step(id);
    return parent === NO_STEP ? [id] : this.children(parent);
  }

  /**
   * Return the ids of the steps from the root to this one.
   * @param {number} id
   * @returns {number[]}
   */
  path(id) {
    const ancestors = [];
    for (let ancestor = id; ancestor !== NO_STEP; ancestor = this.step(ancestor).parent) ancestors.push(ancestor);
    return ancestors.reverse();
  }

  /**
   * Return how to repeat each step from the beginning of the run to this one, even those that were left out.
   * @param {number} id
   * @returns {Recipe[]}
   */
  recipes(id) {
    return [...this.leftOut, ...this.path(id).map((ancestor) => this.step(ancestor))];
  }

  /**
   * Is this step on the branch on screen?
   * @param {number} id
   */
  isOnBranch(id) {
    return this.branch[this.depth(id)] === id;
  }

  /**
   * Return the next step on the branch on screen, or NO_STEP.
   * @param {number} id
   */
  after(id) {
    const next = this.branch[this.depth(id) + 1];
    return next !== undefined && this.step(next).parent === id ? next : NO_STEP;
  }

  /**
   * Return the last step of every branch, oldest first.
   * @returns {number[]}
   */
  tips() {
    return this.steps.filter(({ id }) => this.children(id).length === 0).map(({ id }) => id);
  }

  /**
   * Return the last step that two branches have in common.
   * @param {number} tip
   * @param {number} otherTip
   */
  lastCommonStep(tip, otherTip) {
    const otherPath = this.path(otherTip);
    return this.path(tip).findLast((id, depth) => otherPath[depth] === id) ?? 0;
  }

  /**
   * Return the steps from `first` on, with that step as the new root.
   * @param {number} first
   * @returns {Step[]}
   */
  stepsFrom(first) {
    const [oldest, ...newer] = this.steps.slice(first);
    if (!oldest) return [];
    const root = { ...oldest, parent: NO_STEP, frame: this.frame(first), patch: undefined };
    return [root, ...newer];
  }

  // Searching

  /**
   * Return the nearest step with a mark on the branch on screen, or NO_STEP.
   * @param {number} id where to start
   * @param {string} mark
   * @param {1 | -1} direction 1 for later steps, and -1 for earlier ones
   */
  nearestMarked(id, mark, direction) {
    const depth = this.depth(id);
    const nearestFirst = direction > 0 ? this.branch.slice(depth + 1) : this.branch.slice(0, depth).reverse();
    return nearestFirst.find((other) => this.step(other).marks.includes(mark)) ?? NO_STEP;
  }

  /**
   * Return the newest step with a mark on any branch, or NO_STEP.
   * @param {string} mark
   */
  newestMarked(mark) {
    const marked = this.steps.filter(({ marks }) => marks.includes(mark)); // unlike `findLast`, this skips the holes
    return marked.at(-1)?.id ?? NO_STEP;
  }

  /**
   * Return the step since which an invariant has been broken without interruption.
   * @param {number} id a step at which it is broken
   * @param {string} invariant
   */
  brokenSince(id, invariant) {
    let earliest = id;
    while (this.frameBefore(earliest)?.invariants[invariant]) earliest = this.step(earliest).parent;
    return earliest;
  }
}

/**
 * Apply a JSON merge patch (RFC 7396) without changing its base. Objects that the patch does not change stay the same
 * objects.
 * @param {unknown} base
 * @param {unknown} patch
 * @returns {unknown}
 */
function merged(base, patch) {
  if (!isRecord(patch)) return patch;
  const original = isRecord(base) ? base : {};
  let result = original;
  for (const key of Object.keys(patch)) {
    const isDeleted = patch[key] === null;
    const value = merged(original[key], patch[key]);
    const isUnchanged = isDeleted ? !Object.hasOwn(original, key) : value === original[key];
    if (isUnchanged) continue;

    if (result === original) result = { ...original }; // copy at the first change
    if (isDeleted) delete result[key];
    else result[key] = value;
  }
  return result;
}

/**
 * @param {unknown} value
 * @returns {value is Record<string, unknown>}
 */
function isRecord(value) {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
