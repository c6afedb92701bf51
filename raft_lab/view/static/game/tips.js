/** The tips that teach each gesture and each mark of the picture, one at a time, when it first matters. */

import { showsLogs } from "./plan.js";

/** These tips stay until the player has made such a move. The others go with the next move of any kind. */
const UNTIL_TRIED = new Map([["send", "send"], ["takeover", "timer"]]);

/**
 * Return the first tip that fits the picture, and that the player has not seen.
 * @param {GameState} state
 * @param {Handle[]} handles
 * @param {import("./memory.js").Memory} memory
 * @returns {Tip | undefined}
 */
export function tipFor(state, handles, memory) {
  if (state.phase !== "playing" || state.obstacle || state.advice) return undefined;
  const tips = [...aboutFirstMoves(state, handles), ...aboutTools(state, handles), ...aboutMarks(state)];
  return tips.find(({ name, at }) => !memory.hasSeen(name) && handles.some(({ key }) => key === at));
}

/**
 * Note what the player has learned by making a move while a tip was on screen.
 * @param {import("./memory.js").Memory} memory
 * @param {Tip | undefined} tip
 * @param {GameMove} move
 */
export function noteMove(memory, tip, move) {
  if (move.kind === "send") memory.noteSeen("send");
  if (tip && (UNTIL_TRIED.get(tip.name) ?? move.kind) === move.kind) memory.noteSeen(tip.name);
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
 * @param {GameState} state
 * @param {Handle[]} handles
 * @returns {Tip[]}
 */
function aboutFirstMoves(state, handles) {
  const customer = keyOfFirst(handles, "customer");
  const follower = firstServer(state, ({ role }) => role === "follower");
  const election = {
    name: "election",
    text:
      "Tap a follower’s timer, and it asks the others to elect it. It needs the votes of more than half of all servers.",
    at: `timer ${follower}`,
  };
  const needsNoElection = state.level.customers.length === 1;
  return [
    {
      name: "cable",
      text: "You control the network. Tap the scissors to cut the cable.",
      at: keyOfFirst(handles, "cable"),
    },
    {
      name: "send",
      text: `Drag ${customer} to a server with a crown. Or tap ${customer}, and then the server.`,
      at: customer,
    },
    {
      name: "takeover",
      text: "You control time, too. Tap here, and the backup’s timer runs out.",
      at: `timer ${firstServer(state, ({ role }) => role === "backup")}`,
    },
    {
      name: "tear",
      text: "The floor is the network, and no message can cross a tear. Drag across it, or tap “cut off”.",
      at: keyOfFirst(handles, "tear"),
    },
    ...needsNoElection ? [] : [election],
  ];
}

/**
 * @param {GameState} state
 * @param {Handle[]} handles
 * @returns {Tip[]}
 */
function aboutTools(state, handles) {
  const stuck = handles.find(({ kind }) => kind === "late")?.key ?? "";
  const someoneWasSent = Object.values(state.scene.frame.clients ?? {}).some(({ server }) => server);
  const texts = {
    restart: "A server that restarts keeps only what is on its disk.",
    cut: "Scissors cut one cable. Both servers still reach the others. A new cut or tear repairs the old one.",
    dismiss: "A leader can remove a server from its list of voters.",
    "move house": "A leader can replace the other voters with the two learners.",
  };
  return [
    ...Object.entries(texts).map(([kind, text]) => ({ name: kind, text, at: keyOfFirst(handles, kind) })),
    { name: "late", text: "This message is stuck. Once its way is clear, tap it to deliver it late.", at: stuck },
    { name: "join", text: "Tap the tear to join the floor again.", at: someoneWasSent ? "join" : "" },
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
      "Below each card is its log. A slip shows its entry’s term, and is solid once the server knows that it is committed.";
    return [{ name: "logs", text, at: leader }];
  }
  return [
    {
      name: "term",
      text: "Each election begins a new term, with the next number and a new colour.",
      at: firstServer(state, ({ role, term }) => role === "leader" && term > 1),
    },
    {
      name: "open order",
      text: "A dashed order is in this server’s records, but the server does not know yet whether it counts.",
      at: firstServer(state, hasOpenOrder),
    },
    {
      name: "records",
      text: "Each card shows the latest order in that server’s records.",
      at: firstServer(state, hasOrder),
    },
    {
      name: "heartbeat",
      text: "When a leader’s timer runs out, it sends the others its news.",
      at: `timer ${leader}`,
    },
  ];
}
