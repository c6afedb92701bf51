import assert from "node:assert/strict";
import { clamp, integersBetween, majorityOf, wrappingAt } from "../../../raft_lab/view/static/common/numbers.js";

Deno.test("a value is kept within its limits, and the lower limit wins if they cross", () => {
  assert.deepEqual([-1, 5, 11].map((value) => clamp(value, 0, 10)), [0, 5, 10]);
  assert.deepEqual(clamp(5, 8, 2), 8);
});

Deno.test("a range includes both ends, and can be empty", () => {
  assert.deepEqual([integersBetween(2, 4), integersBetween(2, 2), integersBetween(2, 0)], [[2, 3, 4], [2], []]);
});

Deno.test("a list continues at its other end", () => {
  assert.deepEqual([-1, 3].map((index) => wrappingAt(["S1", "S2", "S3"], index)), ["S3", "S1"]);
});

Deno.test("half of the voters are no majority", () => {
  assert.deepEqual([1, 2, 3, 4, 5].map((size) => majorityOf(new Array(size))), [1, 2, 2, 3, 3]);
});
