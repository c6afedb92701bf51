import assert from "node:assert/strict";
import { mustSaveHeight, ROW_GAP, Scale } from "../../../raft_lab/view/static/elections/layout.js";
import { arrowBetween, curveBetween } from "../../../raft_lab/view/static/elections/wire_shapes.js";
import { LAPTOP } from "../../../raft_lab/view/static/frame/room.js";

const WHOLE = { isBrief: false, showsMore: false };

/**
 * Return a timeline of two pods that shows the seconds from 10 to 30 on 400 pixels.
 * @param {{isBrief?: boolean, isLow?: boolean}} [look]
 */
function scaleOf({ isBrief = false, isLow = false } = {}) {
  return new Scale(["pod-a", "pod-b"], 10e6, 20e6, 400, { isBrief, isLow });
}

Deno.test("the whole picture is low on a laptop, unless More is open", () => {
  assert.equal(mustSaveHeight(LAPTOP, WHOLE), true);
  assert.equal(mustSaveHeight(LAPTOP, { ...WHOLE, showsMore: true }), false);
  assert.equal(mustSaveHeight({ width: 1552, height: 832 }, WHOLE), false);
});

Deno.test("times and places convert in both directions", () => {
  assert.equal(scaleOf().x(15e6), 100);
  assert.equal(scaleOf().timeAt(100), 15e6);
});

Deno.test("only the whole timeline has rows for the API server and for Raft", () => {
  assert.deepEqual([...scaleOf().rows.keys()], ["pod-a", "pod-b", "api", "raft"]);
  assert.deepEqual([...scaleOf({ isBrief: true }).rows.keys()], ["pod-a", "pod-b"]);
});

Deno.test("the lines of a pod stay apart, and inside its row", () => {
  const writeRadius = 4;
  for (const look of [{}, { isBrief: true }, { isLow: true }, { isBrief: true, isLow: true }]) {
    const { bars, writesY, height } = scaleOf(look).podRow;
    const barEdges = Object.values(bars).flatMap((bar) => [bar.y, bar.y + bar.height]);
    const edges = [0, ...barEdges, writesY - writeRadius, writesY + writeRadius, height - ROW_GAP];
    assert.deepEqual(edges, edges.toSorted((a, b) => a - b));
  }
});

Deno.test("an old bar begins just outside, and the shortest one is still seen", () => {
  const span = { lane: "pod-a", what: "works", to: 15e6 };
  assert.equal(scaleOf().bar({ ...span, from: 0 }).left, -3);
  assert.ok(scaleOf().bar({ ...span, from: 15e6 }).width > 1);
});

Deno.test("a wire joins the edges that face each other, away from the corners", () => {
  const pod = { left: 0, right: 100, top: 0, bottom: 40 };
  assert.equal(curveBetween(pod, { left: 140, right: 300, top: 50, bottom: 200 }), "M100 20C120 20 120 68 140 68");
  assert.equal(arrowBetween(pod, { left: 0, right: 300, top: 80, bottom: 200 }), "M50 45L50 80");
});
