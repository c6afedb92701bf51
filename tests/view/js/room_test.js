import assert from "node:assert/strict";
import { LAPTOP, lectureZoom, visibleHeight } from "../../../raft_lab/view/static/frame/room.js";

Deno.test("full screen fills one direction, and keeps a laptop's room in the other", () => {
  assert.deepEqual(lectureZoom({ width: 2 * LAPTOP.width, height: 3 * LAPTOP.height }), 2);
  assert.deepEqual(lectureZoom({ width: 3 * LAPTOP.width, height: 2 * LAPTOP.height }), 2);
});

Deno.test("full screen on a phone does not shrink the text", () => {
  assert.deepEqual(lectureZoom({ width: 390, height: 844 }), 1);
  assert.deepEqual(lectureZoom({ width: 390, height: 844 }, 1 / 3), 1);
});

Deno.test("a zoomed laptop's full screen shrinks a widget, but no more than it must or may", () => {
  const screen = { width: 683, height: 384 };
  assert.ok(lectureZoom(screen, 0.5) > 0.7);
  assert.ok(screen.height / lectureZoom(screen, 0.5) >= LAPTOP.height);
  assert.deepEqual(lectureZoom(screen, 0.8), 0.8);
  assert.deepEqual(lectureZoom(screen), 1);
});

Deno.test("in a notebook, a widget gets the height of the scrolling area without its margins", () => {
  const container = { closest: () => ({ clientHeight: 529 }) };
  assert.deepEqual(visibleHeight(container), LAPTOP.height);
});
