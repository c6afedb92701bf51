import assert from "node:assert/strict";
import {
  asSentence,
  clockText,
  collapseRepeats,
  counted,
  listed,
  shortened,
} from "../../../raft_lab/view/static/common/words.js";

Deno.test("the clock changes to seconds at ten seconds", () => {
  assert.deepEqual([0, 152_500, 9_999_900, 10_000_000].map(clockText), ["0.0 ms", "152.5 ms", "9999.9 ms", "10.00 s"]);
});

Deno.test("only the number one takes the singular", () => {
  assert.deepEqual([0, 1, 2].map((count) => counted(count, "vote")), ["0 votes", "1 vote", "2 votes"]);
  assert.deepEqual(counted(2, "entry", "entries"), "2 entries");
});

Deno.test("a list has 'and' before its last name", () => {
  assert.deepEqual([[], ["S1"], ["S1", "S2"], ["S1", "S2", "S3"]].map(listed), [
    "",
    "S1",
    "S1 and S2",
    "S1, S2 and S3",
  ]);
});

Deno.test("the ellipsis counts towards a text's length", () => {
  assert.deepEqual([shortened("leader", 6), shortened("follower", 6)], ["leader", "follo…"]);
});

Deno.test("each series of repeats is counted by itself", () => {
  const texts = ["step", "step", "crash", "crash", "step"];
  assert.deepEqual(collapseRepeats(texts, "step", (count) => `${count} x`), ["2 x", "crash", "crash", "1 x"]);
});

Deno.test("a refusal becomes a sentence, but names and code stay as they are", () => {
  assert.equal(asSentence("a pause cannot last 900 s"), "A pause cannot last 900 s.");
  assert.equal(asSentence("pod-a is still running"), "pod-a is still running.");
  const unchanged = ["", "etcd has no leader.", "on_timeout failed:\n  self.term += 1", "Did you mean S1?"];
  assert.deepEqual(unchanged.map(asSentence), unchanged);
});
