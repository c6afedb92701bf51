/** Decide which tear a drag across the floor makes. */

import { distance, nearestIn } from "../cluster_picture/geometry.js";
import { sideOfFirstServer } from "./path_sides.js";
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
    if (staysOnOneSeam(path, level, layout)) return undefined;
    const followed = alongSeams.filter((tear) => path.every((point) => lines.get(tear)?.isNear(point, LINE_REACH)));
    if (followed.length > 0) return followed.length === 1 ? followed[0] : undefined;
    const side = sideOfFirstServer(path, layout.seats);
    return tears.find((tear) => sidesOf(level, tear, side[0])[0].join() === side.toSorted().join());
  };
}

/**
 * Return whether a path follows the seam between the same two servers from its beginning to its end.
 * @param {Point[]} path
 * @param {GameLevel} level
 * @param {Layout} layout
 */
function staysOnOneSeam(path, level, layout) {
  const seams = seamsOf(level, layout);
  if (!path.every((point) => seams?.isNear(point, LINE_REACH))) return false;
  /** @param {Point} point */
  const serversBeside = (point) => {
    const gaps = [...layout.stations ?? []].map(([id, box]) => ({ id, gap: distance(point, nearestIn(box, point)) }));
    const least = Math.min(...gaps.map(({ gap }) => gap));
    return gaps.filter(({ gap }) => gap <= least + 2 * LINE_REACH).map(({ id }) => id); // three, where seams meet
  };
  const atEnd = serversBeside(path[path.length - 1]);
  return serversBeside(path[0]).filter((id) => atEnd.includes(id)).length >= 2;
}
