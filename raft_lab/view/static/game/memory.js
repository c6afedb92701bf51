/** What the browser remembers: the best result of each level, and the tips that the player has seen. */

const KEY = "raft-lab-game-1";

export class Memory {
  /**
   * The fewest moves of each level that was won, by its number. They are also kept here in case nothing can be stored.
   * @type {Record<number, number>}
   */
  #best = {};
  /** @type {Set<string>} */
  #seen = new Set();
  /** @type {Set<string>} */
  #seenInThisGame = new Set();

  /** @param {GameOptions} options */
  constructor({ repeats_tips = false }) {
    this.repeatsTips = repeats_tips;
    this.read();
  }

  get isNewcomer() {
    return Object.keys(this.#best).length === 0;
  }

  /**
   * @param {number} level
   * @returns {number | undefined}
   */
  bestOf(level) {
    return this.#best[level];
  }

  /** @param {string} tip */
  hasSeen(tip) {
    return (this.repeatsTips ? this.#seenInThisGame : this.#seen).has(tip);
  }

  /**
   * @param {number} level
   * @param {number} moves
   */
  noteWin(level, moves) {
    this.#keepBetter(level, moves);
    this.#write();
  }

  /** @param {string} tip */
  noteSeen(tip) {
    this.#seen.add(tip);
    this.#seenInThisGame.add(tip);
    this.#write();
  }

  /** Add what is stored. Other games, in this tab or another, may have added to it. */
  read() {
    try {
      const { best, seen } = JSON.parse(localStorage.getItem(KEY) ?? "{}");
      for (const [level, moves] of Object.entries(best ?? {})) {
        if (Number.isInteger(moves) && moves >= 0) this.#keepBetter(Number(level), moves);
      }
      for (const tip of seen ?? []) this.#seen.add(tip);
    } catch {
      // The storage is forbidden, or its text is damaged. The game works without it.
    }
  }

  /**
   * @param {number} level
   * @param {number} moves
   */
  #keepBetter(level, moves) {
    this.#best[level] = Math.min(moves, this.#best[level] ?? Infinity);
  }

  #write() {
    this.read();
    try {
      localStorage.setItem(KEY, JSON.stringify({ best: this.#best, seen: [...this.#seen] }));
    } catch {
      // The storage is forbidden or full. The results last as long as this game.
    }
  }
}
