import assert from "node:assert/strict";
import { intentOf } from "../../../raft_lab/view/static/frame/in_view.js";

/** Return the intent of a key that is pressed inside the element with the selector `place`. */
function intentOfKey(place, key, modifiers = {}) {
  return intentOf({ type: "keydown", key, target: { closest: (selector) => selector === place }, ...modifiers });
}

Deno.test("Page Down scrolls even from inside a widget, but Space does not", () => {
  assert.equal(intentOfKey(".raft-lab", "PageDown"), "scroll");
  assert.equal(intentOfKey(".raft-lab", " "), "other");
  assert.equal(intentOfKey("body", " "), "scroll");
});

Deno.test("in an editor, typing differs from running the cell and from saving", () => {
  assert.equal(intentOfKey(".cm-editor", "s"), "type");
  assert.equal(intentOfKey(".cm-editor", "Enter"), "type");
  assert.equal(intentOfKey(".cm-editor", "Enter", { shiftKey: true }), "run");
  assert.equal(intentOfKey(".cm-editor", "s", { ctrlKey: true }), "other");
});
