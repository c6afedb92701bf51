import assert from "node:assert/strict";
import { areApart, convexHull } from "../../../raft_lab/view/static/art/hull.js";

/** @param {number} left */
function squareAt(left) {
  return [{ x: left, y: 0 }, { x: left + 4, y: 0 }, { x: left + 4, y: 4 }, { x: left, y: 4 }];
}

Deno.test("a hull runs clockwise, without points that are inside, on an edge or repeated", () => {
  const points = [{ x: 2, y: 2 }, { x: 2, y: 0 }, { x: 4, y: 4 }, ...squareAt(0).toReversed()];
  assert.deepEqual(convexHull(points), squareAt(0));
});

Deno.test("hulls are apart only if they do not even touch", () => {
  assert.deepEqual([2, 4, 5].map((left) => areApart(squareAt(0), squareAt(left))), [false, false, true]);
});
