import assert from "node:assert/strict";
import { nameServers, withNames } from "../../../raft_lab/view/static/common/short_names.js";
import { arrangementFor, largeLogsArrangementFor } from "../../../raft_lab/view/static/lab/arrangement.js";
import { boxAround, intersect } from "../../../raft_lab/view/static/cluster_picture/geometry.js";
import { usualPlan } from "../../../raft_lab/view/static/cluster_picture/layout.js";
import { largestRowsFor } from "../../../raft_lab/view/static/tabs/log_rows.js";

/** What a laptop leaves between the strip and the band. */
const LAPTOP = { width: 996, height: 387 };
const PLAIN = { logCount: 3, hasControls: true, hasAside: false };

/**
 * Plan a stage with clients, as wide as it is beside a question on a laptop.
 * @param {number} serverCount
 * @param {number} maxHeight
 * @param {Partial<LayoutFacts>} [changes]
 */
function planOf(serverCount, maxHeight, changes = {}) {
  const ids = Array.from({ length: serverCount }, (_, index) => `S${index + 1}`);
  const usual = { width: 661, partition: [ids], isHall: false, needsRoomForClients: true };
  return usualPlan({ ...usual, maxHeight, ids, ...changes });
}

Deno.test("on a large screen, the desk is below the band", () => {
  const arrangement = arrangementFor({ width: 1500, height: 740 }, { ...PLAIN, logCount: 5, hasAside: true });
  assert.deepEqual(arrangement, { desk: "below-band", fillsRoom: false, logsHeight: 346 });
});

Deno.test("logs go below the stage if that leaves room for a ring, and else beside it", () => {
  assert.equal(arrangementFor({ ...LAPTOP, height: 440 }, PLAIN).desk, "below-picture");
  assert.equal(arrangementFor(LAPTOP, { ...PLAIN, logCount: 5 }).desk, "beside-picture");
});

Deno.test("on a laptop, an aside gets the whole height", () => {
  for (const logCount of [0, 3]) {
    const arrangement = arrangementFor(LAPTOP, { ...PLAIN, logCount, hasAside: true });
    assert.deepEqual(arrangement, { desk: "below-picture", shape: "slim", fillsRoom: true, logsHeight: 0 });
  }
});

Deno.test("logs that fit nowhere do not come between the stage and the band", () => {
  assert.equal(arrangementFor(LAPTOP, { ...PLAIN, logCount: 5, hasAside: true }).desk, "below-band");
  assert.equal(arrangementFor(LAPTOP, { ...PLAIN, logCount: 9 }).desk, "below-band");
});

Deno.test("clients make way for an aside, and then for the rows of large logs", () => {
  assert.equal(largeLogsArrangementFor(LAPTOP, { logCount: 5, hasAside: false }).clients, "beside");
  assert.equal(largeLogsArrangementFor(LAPTOP, { logCount: 3, hasAside: true }).clients, "below");
  assert.equal(largeLogsArrangementFor(LAPTOP, { logCount: 5, hasAside: true }).clientsHeight, 56); // only faces
  assert.equal(largeLogsArrangementFor(LAPTOP, { logCount: 7, hasAside: true }).clients, "none");
});

Deno.test("the rows of Figure 7 move closer together before they become compact", () => {
  assert.deepEqual([Infinity, 413, 300].map((height) => largestRowsFor(height, 7, false).row), [60, 54, 37]);
});

Deno.test("a low floor fits its height, has a wing for clients, and keeps its cards apart", () => {
  for (let serverCount = 1; serverCount <= 7; serverCount += 1) {
    for (let maxHeight = 200; maxHeight <= 440; maxHeight += 10) {
      const { height, wingCount, seats, card } = planOf(serverCount, maxHeight);
      const boxes = [...seats.values()].map((seat) => boxAround(seat, card.width, card.height));
      assert.ok(height <= maxHeight, `${serverCount} servers in ${maxHeight} px`);
      assert.equal(wingCount, 1);
      assert.ok(boxes.every((box) => boxes.every((other) => other === box || !intersect(box, other))));
    }
  }
});

Deno.test("cards become small only if no ring has room for full ones", () => {
  const plans = [planOf(3, 275), planOf(5, 439), planOf(5, 230)];
  assert.deepEqual(plans.map(({ card }) => card.isSmall), [false, false, true]);
});

Deno.test("two groups fit with their counts, even above five logs", () => {
  const joint = { old: ["S1", "S2", "S3"], voters: ["S3", "S4", "S5"], learners: [] };
  for (const maxHeight of [230, 300, 439]) assert.ok(planOf(5, maxHeight, { joint }).height <= maxHeight);
});

Deno.test("two groups fit beside the aside of the narrowest lab with columns", () => {
  const joint = { old: ["S1", "S2", "S3"], voters: ["S3", "S4", "S5"], learners: [] };
  assert.ok(planOf(5, LAPTOP.height, { joint, width: 560 }).height <= LAPTOP.height);
});

Deno.test("in a room that is too low for any floor, the stage takes the lowest one", () => {
  assert.equal(planOf(5, 150).height, planOf(5, 200).height);
});

Deno.test("a server's name in one lab does not appear in another", () => {
  const [named, other] = [{ S1: {} }, { S1: {} }];
  nameServers(named, new Map([["S1", "Oslo"]]));
  assert.deepEqual([withNames(named, "S1 leads"), withNames(other, "S1 leads")], ["Oslo leads", "S1 leads"]);
});
