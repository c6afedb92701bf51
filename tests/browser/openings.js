/** The pictures with which lessons 01 to 07 open, for `openings.py`. None gives away a lesson's first question. */

import { leaderHatPart } from "../../raft_lab/view/static/art/hats.js";
import * as pen from "../../raft_lab/view/static/art/pen.js";
import { facePart, personPart } from "../../raft_lab/view/static/art/people.js";
import { ticketPart } from "../../raft_lab/view/static/art/props.js";
import { ARROW_TIP } from "../../raft_lab/view/static/art/signs.js";
import { slipPart } from "../../raft_lab/view/static/art/loose_slips.js";
import { slipPaperPart } from "../../raft_lab/view/static/art/slips.js";
import { smallServerPart } from "../../raft_lab/view/static/art/small_server.js";
import { BOLD, MEDIUM, textPart } from "../../raft_lab/view/static/art/text.js";
import { fill, markup } from "../../raft_lab/view/static/common/dom.js";

const { CARD, centredPath, EDGE, INK, placedPart, roundedPath, shapePart, SOFT, strokePart, TINT, WIRE } = pen;
const SIZE = { x: 0, y: 0, width: 380, height: 340 };

const at = (x, y, drawing, scale = 1, turn = 0) => placedPart({ x, y, scale, turn }, drawing);
const words = (x, y, text, style = {}) =>
  textPart({ x, y }, text, { size: 15, weight: MEDIUM, anchor: "middle", ...style });
const code = (x, y, text) => words(x, y, text, { size: 14, isCode: true, anchor: "start" });
const grey = (drawing) => markup`<g data-hue="none">${drawing}</g>`;
const sheet = (width, height) => shapePart(centredPath(width, height, 10), CARD, EDGE);
const server = (name, content, width = 122, height = 72) => smallServerPart({ name, width, height }, content);
const leader = (name, content) => [server(name, content), at(0, -36, leaderHatPart("leader", 122, true))];
const order = (customer, seat, isCommitted) =>
  slipPart({ kind: "command", term: 1, customer, lines: [customer, `seat ${seat}`], text: "" }, isCommitted);
const ticketHolder = (name) => personPart(name, "happy", 1, at(72, -114, ticketPart("14", 1), 0.84, 8));

function arrow(x1, y1, x2, y2) {
  const turn = Math.atan2(y2 - y1, x2 - x1) * 180 / Math.PI;
  return [strokePart(`M${x1} ${y1}L${x2} ${y2}`, INK), at(x2, y2, strokePart(ARROW_TIP, INK), 1.2, turn)];
}

/** Describe a speech bubble around (0, 0), whose tail points down at `tailX`. */
function bubble(text, width, tailX) {
  const tail = `M${tailX - 8} 17L${tailX} 29 ${tailX + 8} 17`;
  return [sheet(width, 36), shapePart(tail, CARD, EDGE), words(0, 5, text, { weight: BOLD })];
}

const FOLLOWERS = [["S2", 70, 196], ["S3", 122, 276], ["S4", 258, 276], ["S5", 310, 196]];

/** Describe a leader above four followers, each with what `contentOf` returns for its name. */
function fiveServers(contentOf) {
  return [
    [[170, 80, 160], [200, 160, 240], [226, 222, 240], [256, 300, 160]].map(([from, x, y]) =>
      strokePart(`M${from} 120L${x} ${y}`, WIRE)
    ),
    at(214, 92, leader("S1", contentOf("S1"))),
    FOLLOWERS.map(([name, x, y]) => at(x, y, server(name, contentOf(name)))),
  ];
}

const election = () => [
  fiveServers(() => order("Ben", 14, true)),
  at(44, 146, ticketHolder("Ben"), 0.84),
  words(328, 90, "sells, and"),
  words(328, 108, "keeps a log"),
  words(190, 332, "four followers copy the log"),
];

const replication = () => [
  fiveServers((name) =>
    ["S1", "S2"].includes(name) ? order("Ben", 14, false) : words(0, 5, "not yet", { colour: SOFT })
  ),
  at(56, 146, personPart("Ben", "waiting", 1), 0.84),
  arrow(98, 92, 146, 92),
  at(328, 78, ticketPart("14"), 0.9, 8),
  words(328, 124, "send it now?", { size: 14 }),
  words(190, 332, "Ben’s order is on two of five servers"),
];

function compaction() {
  const customers = ["Mia", "Dan", "Cleo", "Noor", "Omar", "Ben"];
  const entry = (name, index) =>
    at(index * 56 - 6, 0, [
      words(0, -34, `${index}`, { size: 13, colour: SOFT }),
      slipPaperPart(50, 50, true),
      at(0, 3, facePart(name), 0.48),
    ]);
  const entries = customers.map((name, position) => entry(name, position + 1));
  const snapshot = [
    shapePart("M25 -25H231l12 12V25H25z", TINT, EDGE),
    strokePart("M231 -25v12h12", EDGE, 1.4),
    words(134, -34, "1 to 4", { size: 13, colour: SOFT }),
    words(134, -3, "snapshot", { weight: BOLD }),
    words(134, 15, "who has which seat", { size: 14 }),
  ];
  return [
    words(190, 36, "the log grows with every order"),
    at(0, 104, entries),
    strokePart("M25 140v8H243v-8", INK),
    arrow(134, 148, 134, 196),
    at(0, 252, [snapshot, entries.slice(4)]),
    words(190, 314, "one sheet replaces the old entries"),
  ];
}

function membership() {
  const row = (y, names, state) =>
    names.map((name, place) => at(84 + place * 82, y, server(name, words(0, 5, state, { size: 14 }), 72, 52)));
  const hall = (y) => shapePart(roundedPath({ x: 34, y, width: 264, height: 112 }, 14), "none", WIRE);
  return [
    hall(16),
    row(82, ["S1", "S2", "S3"], "votes"),
    at(84, 56, leaderHatPart("leader", 72, false)),
    words(208, 40, "the old data centre"),
    arrow(166, 136, 166, 202),
    words(98, 174, "the shop moves"),
    hall(210),
    grey(row(254, ["S4", "S5", "S6"], "empty")),
    words(166, 308, "the new data centre"),
    at(338, 300, personPart("Ben", "waiting", -1), 0.74),
    at(284, 162, bubble("Seat 14, please!", 144, 52)),
  ];
}

const clients = () => [
  at(190, 92, leader("the shop", order("Ben", 14, true))),
  arrow(156, 138, 130, 184),
  arrow(272, 142, 256, 126),
  at(52, 312, ticketHolder("Ben"), 0.84),
  at(308, 164, bubble("Is 14 free?", 112, 6)),
  at(314, 312, personPart("Mia", "calm", -1), 0.84),
  words(56, 332, "Ben writes"),
  words(314, 332, "Mia reads"),
];

function store() {
  const rows = [["seat13", "Mia", 2], ["seat14", "Ben", 3], ["colour", "blue", 4]];
  const table = [
    [["key", -118], ["value", -32], ["revision", 50]].map(([name, x]) =>
      words(x, -36, name, { size: 13, colour: SOFT, anchor: "start" })
    ),
    rows.map(([key, value, revision], row) =>
      at(0, row * 26 - 8, [code(-118, 0, key), code(-32, 0, value), code(50, 0, `${revision}`)])
    ),
  ];
  const page = [
    sheet(128, 80),
    shapePart(centredPath(108, 44, 6), "#0072b2", "none"),
    strokePart("M-52 -31h24", WIRE, 4),
  ];
  return [
    at(190, 96, server("etcd", table, 280, 148)),
    arrow(96, 232, 122, 180),
    words(84, 204, "put", { isCode: true }),
    at(70, 322, personPart("Ada", "calm", 1), 0.7),
    arrow(272, 180, 272, 222),
    words(306, 204, "watch", { isCode: true }),
    at(272, 268, page),
    words(272, 329, "a web page"),
  ];
}

function pods() {
  const pod = (name, state) => server(name, words(0, 5, state), 122, 62);
  return [
    at(190, 60, [
      sheet(190, 76),
      words(0, -10, "the Lease", { weight: BOLD }),
      words(0, 16, "holder: pod-a", { isCode: true }),
    ]),
    arrow(104, 158, 142, 106),
    words(88, 128, "renews"),
    arrow(284, 178, 240, 106),
    words(304, 138, "checks"),
    grey([at(88, 216, pod("pod-a", "prints tickets")), at(292, 216, pod("pod-b", "stands by"))]),
    at(88, 185, leaderHatPart("leader", 122, false)),
    arrow(88, 254, 112, 280),
    at(166, 296, ticketPart("14"), 1, -6),
    at(250, 298, facePart("Ben", "happy"), 0.8),
  ];
}

const OPENINGS = {
  "01": election,
  "02": replication,
  "03": compaction,
  "04": membership,
  "05": clients,
  "06": store,
  "07": pods,
};

export function draw(element, lesson) {
  const floor = shapePart(roundedPath(SIZE, 22), "var(--rl-floor)", "none");
  fill(element)`
    <svg class="rl-art" width=${SIZE.width} height=${SIZE.height} data-hue="0">${floor}${OPENINGS[lesson]()}</svg>`;
}
