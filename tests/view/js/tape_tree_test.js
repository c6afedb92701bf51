import assert from "node:assert/strict";
import { NO_STEP, Tape } from "../../../raft_lab/view/static/run/tape.js";

const step = (id, parent, more = {}) => ({ id, parent, marks: [], patch: {}, ...more });

/** Return a tape with the branches 0-1-2 and 0-1-3-4. */
function forkedTape() {
  return new Tape([step(0, NO_STEP), step(1, 0), step(2, 1, { marks: ["crash"] }), step(3, 1), step(4, 3)]);
}

Deno.test("what a patch leaves alone is the same object", () => {
  const base = { kept: { a: [1] }, gone: 1, changed: { x: 1, y: { z: 2 } } };
  const patch = { gone: null, changed: { x: 2 } };
  const next = new Tape([step(0, NO_STEP, { frame: base }), step(1, 0, { patch })]).frame(1);
  assert.deepEqual(next, { kept: { a: [1] }, changed: { x: 2, y: { z: 2 } } });
  assert.equal(next.kept, base.kept);
  assert.equal(next.changed.y, base.changed.y);
  assert.deepEqual([base.gone, base.changed.x], [1, 1]);
});

Deno.test("the newest branch is shown, until a step of another is chosen", () => {
  const tape = forkedTape();
  tape.chooseBranch(0);
  assert.deepEqual(tape.branch, [0, 1, 3, 4]);
  tape.chooseBranch(2);
  tape.chooseBranch(0);
  assert.deepEqual(tape.branch, [0, 1, 2]);
});

Deno.test("known steps are skipped, and a gap is reported", () => {
  const tape = forkedTape();
  assert.ok(tape.add([step(4, 3), step(5, 4)]));
  assert.ok(!tape.add([step(7, 6)]));
  assert.deepEqual(tape.tips(), [2, 5]);
});

Deno.test("removed steps leave the tree", () => {
  const tape = forkedTape();
  tape.removeFrom(3);
  assert.deepEqual([tape.children(1), tape.has(3)], [[2], false]);
});

Deno.test("the nearest mark is on the branch on screen, but the newest can be on any", () => {
  const tape = forkedTape();
  tape.chooseBranch(4);
  assert.deepEqual([tape.nearestMarked(0, "crash", 1), tape.newestMarked("crash")], [NO_STEP, 2]);
});
