/** The piles of a search get the finest scale that fits. */

import assert from "node:assert/strict";
import { pileHeight, scaleFor } from "../../../raft_lab/course/lessons/breaking/static/searches/piles.js";

const ROOM = { width: 48, height: 54 };

Deno.test("a small search has one dot for each state", () => {
  assert.deepEqual(scaleFor([1, 2, 28], ROOM), { unit: 1, pitch: 8, across: 6 });
});

Deno.test("the highest pile fits its room, and the lowest still has a dot", () => {
  for (const most of [1, 90, 91, 9620, 5_000_000]) {
    const scale = scaleFor([1, most], ROOM);
    assert.ok(pileHeight(most, scale) <= ROOM.height);
    assert.ok(scale.across * scale.pitch <= ROOM.width);
    assert.equal(pileHeight(1, scale), scale.pitch);
  }
});
