/** Which question comes next. Nothing here needs a page. `course/problems/problem.py` explains the data. */

/** @typedef {import("./board.js").Slide} Slide */
/**
 * @typedef {object} Problem
 * @property {number} number
 * @property {string} text
 * @property {string} given
 * @property {QuizAnswer[]} answers
 * @property {string[]} misconceptions
 * @property {number[][]} option_logs
 * @property {string[]} option_labels
 * @property {Slide} shown
 * @property {Slide[]} run
 * @property {Slide[]} history
 * @property {string[]} proof
 */
/**
 * @typedef {object} Kind
 * @property {string} name
 * @property {string} title
 * @property {number} streak
 * @property {number[]} owed how many right answers each trap still needs; empty if a streak finishes the kind
 * @property {number} half_passed
 * @property {boolean} is_finished
 * @property {boolean} has_just_finished
 * @property {Problem[]} waiting
 */

export class Turns {
  /** The name of the only kind that the reader wants, or "" if the kinds take turns. */
  only = "";
  /**
   * The number of the latest answered question of each kind. The kernel may not have heard of it yet.
   * @type {Map<string, number>}
   */
  #answered = new Map();

  /**
   * @param {Kind} kind
   * @param {Problem} problem
   */
  noteAnswered(kind, problem) {
    this.#answered.set(kind.name, problem.number);
  }

  /**
   * Return the first unanswered question of a kind, if one is ready.
   * @param {Kind} kind
   */
  problemOf({ name, waiting }) {
    return waiting.find(({ number }) => number > (this.#answered.get(name) ?? 0));
  }

  /**
   * Return the kind to ask next. A mistake gets a second chance at once. Finished kinds wait until all are finished.
   * @param {Kind[]} kinds
   * @param {Kind} latest
   * @param {boolean} wasRight
   */
  kindAfter(kinds, latest, wasRight) {
    const wanted = kinds.find(({ name }) => name === this.only);
    if (wanted) return wanted;
    if (!wasRight) return latest;
    const next = kinds.indexOf(latest) + 1;
    const inTurn = [...kinds.slice(next), ...kinds.slice(0, next)];
    return inTurn.find(({ is_finished }) => !is_finished) ?? inTurn[0];
  }
}
