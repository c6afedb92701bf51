import assert from "node:assert/strict";
import { CaptionPace } from "../../../raft_lab/view/static/lab/caption_pace.js";
import { Player } from "../../../raft_lab/view/static/run/player.js";
import { Tape } from "../../../raft_lab/view/static/run/tape.js";

const STEPS = [
  { headline: "S5 starts an election.", marks: ["election"] },
  { headline: "S5 becomes the leader.", marks: ["leader"] },
  { headline: "S5 commits entry 2.", marks: ["commit"] },
  { headline: "S1 hears a heartbeat.", marks: [] },
].map((step, id) => ({ ...step, id, parent: id - 1, frame: { servers: {}, messages: {}, time_us: id } }));

/** Paint the election and then the heartbeat, and return the headline. */
function headlineAfterASkip(way, { hasRead }) {
  const player = { stayMs: () => 0, awaitReader() {} };
  const pace = new CaptionPace({ tape: new Tape(STEPS), player, kernel: { isCurrent: true }, ...way }, () => {});
  pace.readablePart(0, STEPS[0]);
  if (hasRead) pace.dismiss();
  const { headline } = pace.readablePart(3, STEPS[3]);
  pace.close();
  return headline;
}

Deno.test("Play tells the latest news at once, even if its step was never painted", () => {
  assert.equal(headlineAfterASkip({ playing: true, live: null }, { hasRead: false }), STEPS[2].headline);
});

Deno.test("a live cluster tells such news as soon as the reader is ready", () => {
  const live = { playing: false, live: { paused: false }, atTip: true };
  assert.equal(headlineAfterASkip(live, { hasRead: false }), STEPS[0].headline);
  assert.equal(headlineAfterASkip(live, { hasRead: true }), STEPS[2].headline);
});

Deno.test("a step that a slow kernel brings between two frames gets its time on screen", () => {
  let drawFrame;
  globalThis.requestAnimationFrame = (draw) => drawFrame = draw;
  globalThis.cancelAnimationFrame = () => {};
  let requests = 0;
  const kernel = { isCurrent: true, runNextEvent: () => requests += 1 };
  const session = { playing: true, atTip: true, cursor: 0, step: STEPS[1], frame: {}, kernel, notify() {} };
  const player = Object.assign(new Player({ ...session, tape: new Tape(STEPS) }), { stayMs: () => 300 });
  player.start("normal", -1);

  player.session.cursor = 1;
  drawFrame(performance.now() + 1000);

  assert.equal(requests, 0);
});
