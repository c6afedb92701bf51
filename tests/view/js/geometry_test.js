import assert from "node:assert/strict";
import {
  boxAround,
  contains,
  grown,
  headingOf,
  intersect,
  nearestIn,
  onCurve,
  overlapOf,
  spread,
  unionOf,
} from "../../../raft_lab/view/static/cluster_picture/geometry.js";

const ORIGIN = { x: 0, y: 0 };
const CARD = boxAround(ORIGIN, 20, 10);

Deno.test("boxes that only touch do not intersect", () => {
  const neighbour = boxAround({ x: 20, y: 0 }, 20);
  assert.ok(!intersect(CARD, neighbour));
  assert.ok(intersect(grown(CARD, 1), neighbour));
});

Deno.test("two boxes have a union and an overlap", () => {
  const other = boxAround({ x: 10, y: 5 }, 4);
  assert.deepEqual(unionOf([CARD, other]), { left: -10, top: -5, right: 12, bottom: 7 });
  assert.deepEqual(overlapOf(CARD, other), { left: 8, top: 3, right: 10, bottom: 5 });
});

Deno.test("the nearest point of a box is on its edge, which belongs to the box", () => {
  const far = { x: 50, y: 2 };
  const nearest = nearestIn(CARD, far);
  assert.deepEqual([nearest, contains(CARD, nearest), contains(CARD, far)], [{ x: 10, y: 2 }, true, false]);
});

Deno.test("a curve joins its ends, and bends towards its control point", () => {
  const curve = [ORIGIN, { x: 4, y: 8 }, { x: 8, y: 0 }];
  assert.deepEqual([0, 0.5, 1].map((t) => onCurve(curve, t)), [ORIGIN, { x: 4, y: 4 }, { x: 8, y: 0 }]);
});

Deno.test("places are spread from end to end, and a single one is in the middle", () => {
  assert.deepEqual([0, 1, 3].map((count) => spread(10, 30, count)), [[], [20], [10, 20, 30]]);
});

Deno.test("headings turn clockwise, as in SVG", () => {
  assert.deepEqual(headingOf(ORIGIN, { x: 0, y: 1 }), 90);
});
