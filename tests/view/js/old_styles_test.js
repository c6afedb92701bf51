import assert from "node:assert/strict";
import { confined } from "../../../raft_lab/view/static/frame/old_styles.js";

const OUTSIDE = ":where(:not(.rl-scoped *))";

Deno.test("each selector is confined before its pseudo-element, and strings stay whole", () => {
  assert.deepEqual(confined('.a::before, [title="b, c"]'), `.a${OUTSIDE}::before, [title="b, c"]${OUTSIDE}`);
});

Deno.test("a selector is confined only once", () => {
  assert.deepEqual(confined(confined(".a")), `.a${OUTSIDE}`);
});
