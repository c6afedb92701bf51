/** What a presenter's remote does in the game. A lecturer can prepare a win, go back, and show it move by move. */

export class Remote {
  /**
   * The player's moves, followed by those that were undone.
   * @type {string[]}
   */
  #moves = [];
  /** @type {number | null | undefined} */
  #level;

  /**
   * Note a new state. Undone moves are kept until the player makes another move, or opens another level.
   * @param {GameState} state
   */
  follow({ level, line, phase }) {
    if (phase === "watching") return; // these are a friend's moves
    const moves = line.map(({ text }) => text);
    const isOnSameWay = level.number === this.#level && moves.every((move, index) => move === this.#moves[index]);
    if (!isOnSameWay) this.#moves = moves;
    this.#level = level.number;
  }

  /**
   * Return the request that undoes a move, or that leaves a replay.
   * @param {GameState} state
   * @returns {GameRequest | undefined}
   */
  back({ phase, line }) {
    if (["turning point", "rematch over", "watching"].includes(phase)) return { do: "stop watching" };
    return line.length > 0 ? { do: "undo" } : undefined;
  }

  /**
   * Return the request that makes an undone move again or, after a win, goes on with the rematch.
   * @param {GameState} state
   * @returns {GameRequest | undefined}
   */
  forward({ phase, line, level }) {
    if (phase === "won" && level.number !== null) return { do: "rematch" };
    if (phase === "turning point") return { do: "finish rematch" };
    const move = this.#moves[line.length];
    return phase === "playing" && move ? { do: "move", move } : undefined;
  }
}
