import assert from "node:assert/strict";
import { Tear } from "../../../raft_lab/view/static/cluster_picture/tear.js";

Deno.test("on a low floor, a server in the middle does not divide the two that still reach each other", () => {
  const card = (left, top) => ({ left, top, right: left + 200, bottom: top + 130 });
  const cards = [["S1", card(40, 120)], ["S2", card(280, 30)], ["S3", card(520, 120)]];
  const tear = new Tear([["S1", "S3"], ["S2"]], cards, { left: 0, top: 0, right: 760, bottom: 270 });
  assert.equal(tear.lines.length, 1);
  assert.ok(tear.isOnSideOf("S1", { x: 380, y: 260 }));
});
