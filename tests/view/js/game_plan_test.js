import assert from "node:assert/strict";
import { planOf } from "../../../raft_lab/view/static/game/plan.js";
import { intersect } from "../../../raft_lab/view/static/cluster_picture/geometry.js";
import { cardAndHat } from "../../../raft_lab/view/static/cluster_picture/routes.js";
import { FULL_CARD } from "../../../raft_lab/view/static/cluster_picture/seating.js";

/** The room that the head and the band leave for the picture. */
const LAPTOP = { width: 996, height: 350 };
const PHONE = { width: 380, height: 408 };

/**
 * @param {number} serverCount
 * @param {Room} room
 * @param {Partial<GameLevel>} [differences] from a level for students with two customers and no tools
 * @param {number} [usualHeight]
 */
function planFor(serverCount, { width, height }, differences = {}, usualHeight = height) {
  const ids = Array.from({ length: serverCount }, (_, index) => `S${index + 1}`);
  const level = /** @type {GameLevel} */ ({ servers: ids, customers: ["Ben", "Cleo"], tools: [], ...differences });
  return planOf(level, /** @type {LayoutFacts} */ ({ ids, width, maxHeight: height, partition: [ids] }), usualHeight);
}

Deno.test("up to five servers fit a laptop and a phone", () => {
  for (const room of [LAPTOP, PHONE]) {
    for (const count of [2, 3, 4, 5]) assert.ok(planFor(count, room, { tools: ["dismiss"] }).height <= room.height);
  }
});

Deno.test("on any board, buttons are large enough, inside the picture, and cover nothing", () => {
  const rooms = [LAPTOP, PHONE, { width: 330, height: 100 }, { width: 700, height: 500 }, { width: 380, height: 2000 }];
  for (const room of [...rooms, { width: 1100, height: Infinity }]) {
    for (const count of [1, 3, 4, 5, 6, 7]) {
      for (const tools of [[], ["cut", "restart"], ["restart", "dismiss", "move house"]]) {
        const { seats, card, buttons, foldsButtons, covered = [], height } = planFor(count, room, { tools });
        const board = JSON.stringify({ room, count, tools });
        const allButtons = [...buttons?.values() ?? []].flat();
        for (const { left, top, right, bottom } of allButtons) {
          assert.ok(Math.min(right - left, bottom - top) > 43.9, board);
          assert.ok(left >= 0 && top >= 0 && right <= room.width && bottom <= height, board);
        }
        const cards = [...seats.values()].map((seat) => cardAndHat(seat, card)[0]);
        const boxes = [...cards, ...covered, ...foldsButtons ? [] : allButtons];
        assert.ok(boxes.every((one) => boxes.every((other) => one === other || !intersect(one, other))), board);
      }
    }
  }
});

Deno.test("a visitor with a phone gets full cards with their buttons", () => {
  const { card, foldsButtons } = planFor(3, PHONE, { is_for_visitors: true, tools: ["restart"] });
  assert.deepEqual([card, foldsButtons], [FULL_CARD, false]);
});

Deno.test("the buttons of five servers fold only on a phone", () => {
  assert.deepEqual([LAPTOP, PHONE].map((room) => planFor(5, room).foldsButtons), [false, true]);
});

Deno.test("a long caption lowers the picture, but keeps its design", () => {
  const usual = planFor(3, PHONE);
  const lower = planFor(3, { ...PHONE, height: PHONE.height - 40 }, {}, PHONE.height);
  assert.deepEqual([lower.card, lower.foldsButtons, lower.height], [usual.card, false, usual.height - 40]);
});
