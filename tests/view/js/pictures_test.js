/** The layouts and calculations of the simple pictures. */

import assert from "node:assert/strict";
import { timingOf } from "../../../raft_lab/course/lessons/clients/static/lease/timing.js";
import { groupsOf } from "../../../raft_lab/course/lessons/relatives/static/quorums/quorum_scene.js";

const DURATIONS = { lease_ms: 135, promise_ms: 150 };

Deno.test("late replies shorten a lease, but never make it unsafe", () => {
  for (let late = 0; late <= 150; late += 5) {
    const { exists, isUnsafe } = timingOf(DURATIONS, { late, slow: 0 });
    assert.deepEqual({ exists, isUnsafe }, { exists: late < 115, isUnsafe: false });
  }
});

Deno.test("a slow clock first makes a lease unsafe, and then a read stale", () => {
  const timings = [15, 16, 32, 33].map((slow) => timingOf(DURATIONS, { late: 0, slow }));
  assert.deepEqual(timings.map(({ isUnsafe }) => isUnsafe), [false, true, true, true]);
  assert.deepEqual(timings.map(({ isStale }) => isStale), [false, false, false, true]);
});

Deno.test("the groups of a quorum pair move apart only when the results are shown", () => {
  const pair = { elect: 2, commit: 2, paxos_loses: true, raft_loses: true };
  assert.deepEqual(groupsOf(4, pair, false).map(({ first }) => first), [0, 0]);
  assert.deepEqual(groupsOf(4, pair, true).map(({ first }) => first), [0, 2]);
});
