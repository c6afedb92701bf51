/** The layouts and calculations of the simple pictures. */

import assert from "node:assert/strict";
import { timingOf } from "../../../raft_lab/view/static/pictures/lease/timing.js";
import { panelSizeIn } from "../../../raft_lab/earlier/static/pictures/put_route/panel.js";
import { groupsOf } from "../../../raft_lab/view/static/pictures/quorums/quorum_scene.js";
import { chartRoomsIn } from "../../../raft_lab/earlier/static/pictures/timeouts/layout.js";
import { summaryOf } from "../../../raft_lab/earlier/static/pictures/timeouts/timeout_runs.js";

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

Deno.test("two panels share a laptop's room, and each gets a phone's width", () => {
  assert.deepEqual(panelSizeIn({ width: 996, height: 290 }, 2), { width: 450, height: 250 });
  assert.deepEqual(panelSizeIn({ width: 388, height: 100 }, 2), { width: 364, height: 236 });
});

Deno.test("the charts of timeouts are side by side on a laptop, and stacked on a phone", () => {
  const laptop = chartRoomsIn({ width: 981, height: 370 });
  assert.equal(laptop.closeUp.width + laptop.overview.width, 981);
  assert.equal(laptop.closeUp.height, laptop.overview.height);
  const phone = chartRoomsIn({ width: 388, height: 370 });
  assert.deepEqual([phone.closeUp.width, phone.overview.width], [388, 388]);
});

Deno.test("a summary gives times only if every run has a leader", () => {
  const quick = { longest_ms: 300, seed: 1, leader: "S1", led_ms: 170.2, terms_ms: [150], votes: [] };
  const slow = { ...quick, led_ms: 400, terms_ms: [150, 380] };
  assert.deepEqual(summaryOf([slow, quick]), {
    headline: "1 of 2 runs elect a leader in term 1.",
    reason: "Half have a leader within 171 ms, and all within 400 ms.",
  });
  assert.match(summaryOf([quick, { ...slow, leader: null, led_ms: null }]).reason, /1 of 2 still had no leader/);
});

Deno.test("the groups of a quorum pair move apart only when the results are shown", () => {
  const pair = { elect: 2, commit: 2, paxos_loses: true, raft_loses: true };
  assert.deepEqual(groupsOf(4, pair, false).map(({ first }) => first), [0, 0]);
  assert.deepEqual(groupsOf(4, pair, true).map(({ first }) => first), [0, 2]);
});
