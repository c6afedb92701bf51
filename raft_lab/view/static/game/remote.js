/**
 * What a presenter's remote does in the game. It shows a win move by move, and then the rematch. A lecturer can prepare
 * that win, and go back to its beginning. Otherwise, the game demonstrates the level's solution, which does not count
 * as the player's win.
 */

export class Remote {
  /**
   * The player's moves, followed by those that were undone.
   * @type {string[]}
   */
  #moves = [];
  /** @type {number | null | undefined} */
  #level;
  /** Has the rematch on screen stopped at a turning point? */
  #hasTurningPoint = false;

  /**
   * Note a new state. Undone moves are kept until the player makes another move, or opens another level.
   * @param {GameState} state
   */
  follow({ level, line, phase, is_demonstration }) {
    if (phase !== "rematch over") this.#hasTurningPoint = phase === "turning point";
    if (phase === "watching" || is_demonstration) return; // these are not the player's moves
    const moves = line.map(({ text }) => text);
    const isOnSameWay = level.number === this.#level && moves.every((move, index) => move === this.#moves[index]);
    if (!isOnSameWay) this.#moves = moves;
    this.#level = level.number;
  }

  /**
   * Return the request that takes back the latest move or part of a replay, or undefined at the beginning.
   * @param {GameState} state
   * @returns {GameRequest | undefined}
   */
  back({ phase, line, is_demonstration }) {
    if (phase === "rematch over" && this.#hasTurningPoint) return { do: "rematch" };
    if (["turning point", "rematch over", "watching"].includes(phase)) {
      const moves = phase === "watching" ? line.length - 1 : line.length;
      return is_demonstration && moves > 0 ? { do: "demonstrate", moves } : { do: "stop watching" };
    }
    return line.length > 0 ? { do: "undo" } : undefined;
  }

  /**
   * Return the request for the next move or, after a win, for the next part of the rematch; or undefined at the end.
   * @param {GameState} state
   * @returns {GameRequest | undefined}
   */
  forward({ phase, line, level, is_demonstration }) {
    const isOurs = level.number !== null;
    if (phase === "won" && isOurs) return { do: "rematch" };
    if (phase === "turning point") return { do: "finish rematch" };
    if (phase === "watching" && is_demonstration) {
      return line.length === level.par ? { do: "rematch" } : { do: "demonstrate", moves: line.length + 1 };
    }
    if (phase !== "playing") return undefined;
    const move = this.#moves[line.length];
    if (move) return { do: "move", move };
    return isOurs && level.par !== null ? { do: "demonstrate", moves: 1 } : undefined;
  }
}
