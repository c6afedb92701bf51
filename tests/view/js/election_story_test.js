import assert from "node:assert/strict";
import { Film } from "../../../raft_lab/view/static/elections/film.js";
import { ElectionHistory } from "../../../raft_lab/view/static/elections/history.js";
import { routeOf } from "../../../raft_lab/view/static/elections/routes.js";
import { describeStatus } from "../../../raft_lab/view/static/elections/status.js";

const SECOND = 1e6;

/**
 * @param {string} lane
 * @param {string} what
 * @param {number} from in seconds
 * @param {number | null} to in seconds
 * @returns {Span}
 */
function span(lane, what, from = 0, to = null) {
  return { lane, what, from: from * SECOND, to: to && to * SECOND, text: "", term: 1 };
}

/**
 * @param {string} pod
 * @param {string} what
 * @param {Partial<Mark>} [details]
 * @returns {Mark} at 9 s
 */
function mark(pod, what, details) {
  return { lane: pod, pod, what, at: 9 * SECOND, short: "", text: "", way: null, ...details };
}

/**
 * Return a run of 10 s. All the time, pod-a works, S1 leads etcd, and the record has a duration of 15 s.
 * @param {Partial<Picture>} parts
 */
function historyOf(parts, holder = "pod-a") {
  const picture = {
    now_us: 10 * SECOND,
    pods: ["pod-a", "pod-b"],
    servers: ["S1", "S2", "S3"],
    open: [span("pod-a", "works"), span("S1", "leads")],
    spans: [],
    marks: [],
    versions: [{ at: 0, until: 15 * SECOND, holder }],
    ...parts,
  };
  return new ElectionHistory(/** @type {Picture} */ (picture));
}

/** @param {ElectionHistory} history */
function lastWords(history) {
  const { headline, reason } = describeStatus(history, history.nowUs);
  return `${headline} ${reason}`;
}

Deno.test("without a fence, the resource accepts the writes of both pods", () => {
  const marks = [mark("pod-a", "accepted"), mark("pod-b", "accepted")];
  assert.equal(
    lastWords(historyOf({ spans: [span("pod-b", "works", 5)], marks })),
    "pod-a and pod-b work at the same time. The resource accepts the writes of both.",
  );
});

Deno.test("a leader that is cut off still reaches the resource", () => {
  assert.equal(
    lastWords(historyOf({ spans: [span("pod-a", "believes"), span("pod-a", "cut", 2)] })),
    "pod-a leads, and works. It is cut off from the API server, but can still reach the resource.",
  );
});

Deno.test("only the stopwatch of a pod on standby ends the wait, and not the age of the record", () => {
  const marks = [mark("pod-b", "event", { at: 0 }), mark("pod-b", "saw", { at: 4 * SECOND })];
  const history = historyOf({ now_us: 30 * SECOND, open: [span("S1", "leads")], marks, clocks: {} });
  const reasonAt = (/** @type {number} */ seconds) => describeStatus(history, seconds * SECOND).reason;

  assert.equal(reasonAt(14), "The record still names pod-a. pod-b counts down on its own clock.");
  assert.equal(reasonAt(18), reasonAt(14));
  assert.equal(reasonAt(19), "The record still names pod-a. pod-b has waited long enough to take over.");
});

Deno.test("a pod whose lease was taken away still works", () => {
  assert.equal(
    lastWords(historyOf({ spans: [span("pod-a", "believes", 0, 7)] }, "intruder")),
    "pod-a still works. It no longer believes that it leads. The record names intruder.",
  );
});

Deno.test("in a shop, the disaster is the second ticket, not the second worker", () => {
  const marks = [mark("pod-b", "accepted", { ticket: { seat: 14, customer: "Cleo", owner: "Ben" } })];
  const history = historyOf({ sells_tickets: true, spans: [span("pod-b", "works", 5)], marks });
  assert.ok(!describeStatus(history, 8 * SECOND).isDisaster);
  assert.ok(describeStatus(history, 9 * SECOND).isDisaster);
  assert.deepEqual(history.turningPoints(), [0, 5 * SECOND, 9 * SECOND]);
});

Deno.test("a takeover is one turning point, and a renewal or the future is none", () => {
  const spans = [span("pod-b", "named", 4.99, 20), span("pod-b", "works", 5, 7)];
  assert.deepEqual(historyOf({ spans, marks: [mark("pod-a", "update")] }).turningPoints(), [0, 5 * SECOND, 7 * SECOND]);
});

Deno.test("a film shows a renewal's effect only after a majority has stored it", () => {
  const renewal = mark("pod-a", "update", { way: ["api", "S1", "S2"] });
  const route = routeOf(renewal, historyOf({}));
  assert.deepEqual(route.legs.map(({ label }) => label), ["write", "write", "entry", "stored", "done", "done"]);

  const film = new Film(8 * SECOND, 10 * SECOND, 0, route, () => 100);
  assert.ok(film.momentAt(399).timeUs < renewal.at);
  assert.equal(film.momentAt(400).timeUs, renewal.at);
  assert.deepEqual(film.momentAt(600), { timeUs: 10 * SECOND, isOver: true });
});
