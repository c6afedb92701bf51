import assert from "node:assert/strict";
import { intentOf } from "../../../raft_lab/view/static/frame/in_view.js";

/** Return the intent of a key that is pressed inside the element with the selector `place`. */
function intentOfKey(place, key, modifiers = {}) {
  return intentOf({ type: "keydown", key, target: { closest: (selector) => selector === place }, ...modifiers });
}

Deno.test("Page Down scrolls even from inside a widget, but Space does not", () => {
  assert.equal(intentOfKey(".raft-lab", "PageDown"), "leave");
  assert.equal(intentOfKey(".raft-lab", " "), "press");
  assert.equal(intentOfKey("body", " "), "leave");
});

Deno.test("in an editor, typing differs from running the cell and from saving", () => {
  assert.equal(intentOfKey(".cm-editor", "s"), "leave");
  assert.equal(intentOfKey(".cm-editor", "Enter"), "leave");
  assert.equal(intentOfKey(".cm-editor", "Enter", { shiftKey: true }), "run");
  assert.equal(intentOfKey(".cm-editor", "s", { ctrlKey: true }), "nothing");
});
