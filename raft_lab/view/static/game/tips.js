/** The tips that teach each gesture and each mark of the picture, one at a time, when it first matters. */

import { isCut } from "../run/cluster.js";
import { isWaiting } from "../cluster_picture/stands.js";
import { isJointEntry } from "./logs.js";
import { showsLogs } from "./plan.js";

/** These tips stay until the player has made such a move. The others go with the next move of any kind. */
const UNTIL_TRIED = new Map([["cable", "tear"], ["send", "send"], ["takeover", "timer"], ["tear", "tear"], [
  "election",
  "timer",
]]);

/**
 * Return the first tip that fits the picture, and that the player has not seen.
 * @param {GameState} state
 * @param {Handle[]} handles
 * @param {import("./memory.js").Memory} memory
 * @returns {Tip | undefined}
 */
export function tipFor(state, handles, memory) {
  if (state.phase !== "playing" || state.obstacle || state.advice || state.safety?.has_hint) return undefined;
  const tips = [
    ...aboutFoldedButtons(handles),
    ...aboutTwoLeaders(state),
    ...aboutFirstMoves(state, handles),
    ...aboutTools(state, handles),
    ...aboutUsualMoves(state, handles).map((tip) => ({ ...tip, isQuiet: tip.isQuiet || "safety" in state })),
    ...aboutMarks(state).map((tip) => ({ ...tip, isQuiet: true })),
  ];
  const targets = [...handles.map(({ key }) => key), ...state.pauses.stops.length ? ["pauses"] : []];
  return tips.find(({ name, at }) => !memory.hasSeen(name) && targets.includes(at));
}

/**
 * Note what the player has learned by making a move while a tip was on screen.
 * @param {import("./memory.js").Memory} memory
 * @param {Tip | undefined} tip
 * @param {GameMove} move
 */
export function noteMove(memory, tip, move) {
  if (move.kind === "send" || move.kind === "tear") memory.noteSeen(move.kind);
  if (move.kind === "timer") memory.noteSeen("takeover");
  if (!tip || tip.name === "unfold") return; // the table notes when the player has tried that
  const awaited = tip.isQuiet ? undefined : UNTIL_TRIED.get(tip.name);
  if (awaited === undefined || awaited === move.kind) memory.noteSeen(tip.name);
}

/**
 * @param {Handle[]} handles
 * @param {string} kind
 */
function keyOfFirst(handles, kind) {
  return handles.find((handle) => handle.kind === kind && handle.moves.some(({ refusal }) => !refusal))?.key ?? "";
}

/**
 * @param {GameState} state
 * @param {(server: Server) => unknown} fits
 */
function firstServer({ scene }, fits) {
  return Object.entries(scene.frame.servers).find(([, server]) => fits(server))?.[0] ?? "";
}

/**
 * @param {Handle[]} handles
 * @returns {Tip[]}
 */
function aboutFoldedButtons(handles) {
  const at = handles.find(({ foldedInto }) => foldedInto)?.foldedInto ?? "";
  return [{ name: "unfold", text: "Tap a server to see its buttons, such as “timer”.", at, isQuiet: true }];
}

/**
 * Return the warning of level 2, in which newcomers sell the seat too early.
 * @param {GameState} state
 * @returns {Tip[]}
 */
function aboutTwoLeaders(state) {
  if (state.level.number !== 2) return [];
  return [
    {
      name: "two leaders",
      text: "Don’t send Ben yet. First you need two leaders: one to sell the seat, and one to miss the sale.",
      at: state.line.length === 0 ? "Ben" : "",
      isQuiet: true,
    },
  ];
}

/**
 * @param {GameState} state
 * @param {Handle[]} handles
 * @returns {Tip[]}
 */
function aboutFirstMoves(state, handles) {
  const customer = keyOfFirst(handles, "customer");
  const isQuiet = state.level.number !== 0; // elsewhere, sending this customer now may be a mistake
  return [
    {
      name: "cable",
      text: "You control the network. Tap the scissors to cut the cable.",
      at: keyOfFirst(handles, "cable"),
    },
    {
      name: "send",
      text: isQuiet
        ? "To send any customer, drag them to a server with a crown. Or tap both in turn."
        : `Tap ${customer}, and then a server with a crown. Or drag ${customer} there.`,
      at: customer,
      isQuiet,
    },
    {
      name: "takeover",
      text: "You control time, too. Tap the backup’s timer to let it run out.",
      at: `timer ${firstServer(state, ({ role }) => role === "backup")}`,
    },
  ];
}

/** @param {GameState} state */
function hasSoldTicket({ scene }) {
  return Object.values(scene.frame.clients ?? {}).some(({ tickets }) => tickets.length > 0);
}

/**
 * @param {GameState} state
 * @param {Handle[]} handles
 * @returns {Tip[]}
 */
function aboutTools(state, handles) {
  const texts = {
    cut: "Scissors cut one cable. Both servers still reach the others. A new cut or tear repairs the old one.",
    dismiss: "With “dismiss”, a leader removes another server. From then on, it counts without that one.",
    "move house": "With “move”, a leader replaces the other voters with the learners.",
  };
  const canRestartMatter = hasSoldTicket(state) || !state.level.is_for_visitors;
  return [
    {
      name: "late",
      text: "A message in a ring is stuck. Once its way is clear, tap it to deliver it late.",
      at: handles.find(({ kind }) => kind === "late")?.key ?? "",
    },
    {
      name: "pause",
      text: "With “Pause”, you can rewind your last move and stop its messages. Your next move then comes first.",
      at: "pauses",
    },
    {
      name: "restart",
      text: "Tap “restart”, and a server crashes and comes back. It keeps only what is on its disk.",
      at: canRestartMatter ? `restart ${firstServer(state, ({ role }) => role === "follower")}` : "",
    },
    ...Object.entries(texts).map(([kind, text]) => ({
      name: kind,
      text,
      at: keyOfFirst(handles, kind),
      isQuiet: true,
    })),
  ];
}

/**
 * Return the tips about moves that all levels have. Each waits for a position in which its move makes sense.
 * @param {GameState} state
 * @param {Handle[]} handles
 * @returns {Tip[]}
 */
function aboutUsualMoves(state, handles) {
  const { level, scene: { frame } } = state;
  const customers = frame.clients ?? {};
  const isWhole = Object.keys(frame.cuts).length === 0;
  const leader = firstServer(state, ({ role }) => role === "leader");
  const isLeaderAlone = level.servers.every((id) => id === leader || isCut(frame, leader, id));
  const needsElection = level.customers.length > 1 && (isLeaderAlone || isWhole && hasSoldTicket(state));
  const someoneWasSent = Object.values(customers).some(({ server }) => server);
  const mayReturn = keyOfFirst(handles.filter(({ key }) => customers[key]?.server), "customer");
  return [
    {
      name: "tear",
      text: "Tap “cut off”, and this server can no longer reach the others. Or drag along a dashed line.",
      at: isWhole && !level.tools.includes("cut") ? keyOfFirst(handles, "tear") : "",
    },
    { name: "join", text: "When you want to repair the network, tap “join”.", at: someoneWasSent ? "join" : "" },
    { name: "again", text: `${mayReturn} has no answer yet, so you can send ${mayReturn} again.`, at: mayReturn },
    {
      name: "election",
      text: "Tap any follower’s timer, and it asks the others to elect it. It needs more than half of all votes.",
      at: needsElection ? `timer ${firstServer(state, ({ role }) => role === "follower")}` : "",
      isQuiet: level.number !== 1 && level.number !== 2, // elsewhere, this follower may be the wrong one
    },
    {
      name: "heartbeat",
      text: "When a leader’s timer runs out, it sends the others what they lack.",
      at: isWhole && Object.values(customers).some(isWaiting) ? `timer ${leader}` : "",
    },
  ];
}

/**
 * @param {GameState} state
 * @returns {Tip[]}
 */
function aboutMarks(state) {
  const hasOrder = (/** @type {Server} */ { log }) => Object.values(log).some(({ customer }) => customer);
  const hasOpenOrder = (/** @type {Server} */ { log, commit_index }) => {
    return Object.entries(log).some(([index, { customer }]) => customer && Number(index) > commit_index);
  };
  const leader = firstServer(state, ({ role }) => role === "leader");
  if (showsLogs(state.level)) {
    const text =
      "Below each card is its log. A slip shows its term. It is dashed until the server knows that it is committed.";
    const hasConfiguration = (/** @type {Server} */ { log }) =>
      Object.values(log).some(({ kind }) => kind === "configuration");
    return [
      { name: "logs", text, at: leader },
      {
        name: "configuration",
        text: "A slip with a C is a configuration: a new list of members.",
        at: firstServer(state, hasConfiguration),
      },
      {
        name: "joint configuration",
        text: "A slip with a J is a joint configuration: it has both the old and the new members.",
        at: firstServer(state, ({ log }) => Object.values(log).some(isJointEntry)),
      },
    ];
  }
  return [
    {
      name: "term",
      text: "Each election begins a new term, with the next number and a new colour.",
      at: firstServer(state, ({ role, term }) => role === "leader" && term > 1),
    },
    {
      name: "open order",
      text: "A dashed order is written down, but the server does not know yet whether it counts.",
      at: firstServer(state, hasOpenOrder),
    },
    {
      name: "records",
      text: "Each card shows the latest order in that server’s records.",
      at: firstServer(state, hasOrder),
    },
  ];
}
