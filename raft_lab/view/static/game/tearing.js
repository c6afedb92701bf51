/** Decide which tear a drag across the floor makes. */

import { distance } from "../stage/geometry.js";
import { sideOfFirstServer } from "./dragging.js";
import { sidesOf } from "./handles.js";
import { seamsOf, tearBetween } from "./marks.js";

/** A shorter drag across the floor tears nothing. */
const SHORTEST_TEAR = 50;
/** How far from the middle of a tear or a seam a finger still hits it. */
export const LINE_REACH = 22;

/**
 * Return a function that finds the move of a path, if it makes one.
 *
 * A seam runs between two servers. So a path that stays on it makes no move until it shows which of them to cut off.
 * @param {GameState} state
 * @param {Layout} layout
 * @returns {(path: Point[]) => GameMove | undefined}
 */
export function tearFinder({ level, moves }, layout) {
  const tears = moves.filter(({ kind }) => kind === "tear");
  const alongSeams = seamsOf(level, layout) ? tears : [];
  const lines = new Map(alongSeams.map((tear) => [tear, tearBetween(sidesOf(level, tear, tear.names[0]), layout)]));
  return (path) => {
    if (distance(path[0], path[path.length - 1]) < SHORTEST_TEAR) return undefined;
    const followed = alongSeams.filter((tear) => path.every((point) => lines.get(tear)?.isNear(point, LINE_REACH)));
    if (followed.length > 0) return followed.length === 1 ? followed[0] : undefined;
    const side = sideOfFirstServer(path, layout.seats);
    return tears.find((tear) => sidesOf(level, tear, side[0])[0].join() === side.toSorted().join());
  };
}
