/** The buttons that lie over the picture: which there are, where they are, and which moves they make. */

import { listed } from "../common/words.js";
import { isCut } from "../run/cluster.js";
import { figureBox } from "../cluster_picture/clients.js";
import { between, boxAround, centreOf, distance, grown, spread, unionOf } from "../cluster_picture/geometry.js";
import { cardAndHat, pointOn } from "../cluster_picture/routes.js";
import { footprintOf } from "../cluster_picture/seating.js";
import { Space } from "../cluster_picture/space.js";
import { kindsAtServer } from "./plan.js";
import { spokenCustomer, spokenServer } from "./spoken.js";
import { BUTTON_HEIGHT } from "./stations.js";

/** @type {Record<string, string>} */
const WORDS = { timer: "timer", tear: "cut off", restart: "restart", dismiss: "dismiss", "move house": "move" };
const WIDE_BUTTON = { width: 54, height: BUTTON_HEIGHT };
/** Scissors that are at least this far from their cable say which one they cut. */
const BESIDE_CABLE = 12;
/** If "join" has no room on its cable, it leaves a square of this size free for the mark of the cut. */
const CUT_MARK_ROOM = 48;
/** The room for the ring around a handle that a tip points at. */
const RING_WIDTH = 4;

/**
 * What the handles depend on.
 * @typedef {object} Setting
 * @property {GameState} state
 * @property {Arrangement} arrangement
 * @property {(id: string) => Point | undefined} positionOf returns where a message is
 */

/**
 * Return all handles, in the order in which the keyboard reaches them.
 * @param {Setting} setting
 * @returns {Handle[]}
 */
export function handlesOf(setting) {
  const { state, arrangement } = setting;
  const { layout, stands } = arrangement;
  const customers = stands.toSorted((a, b) => a.visitor.rank - b.visitor.rank).map((stand) => {
    const { name } = stand.visitor;
    const { left, right, ...others } = grown(figureBox(stand), 4);
    const moves = movesOf(state, "send").filter(({ names }) => names[0] === name);
    return {
      key: name,
      kind: "customer",
      word: "",
      label: spokenCustomer(stand.visitor),
      box: { ...others, left: Math.max(left, RING_WIDTH), right: Math.min(right, layout.width - RING_WIDTH) },
      moves,
      isBare: true,
    };
  });
  const atServers = state.level.servers.flatMap((
    id,
  ) => [cardHandle(state, layout, id), ...buttonsOfServer(setting, id)]);
  const letters = letterHandles(setting);
  if (layout.kind === "hall") return [...customers, ...atServers, ...letters, cableInHall(setting)];
  const taken = [...layout.stations?.keys() ?? []].flatMap((id) => layout.routes.boxes.get(id) ?? []);
  const space = new Space(layout.floor, [
    ...taken,
    ...layout.covered ?? [],
    ...[...atServers, ...letters].filter(({ foldedInto }) => !foldedInto).map(({ box }) => box),
  ]);
  const cables = cableHandles(setting, space); // they stay on their cables, and the plan keeps messages away
  const messages = Object.keys(state.scene.frame.messages).flatMap((id) => setting.positionOf(id) ?? []);
  space.taken.push(...messages.map((position) => boxAround(position, 24)));
  return [...customers, ...atServers, ...letters, ...cables, ...joinHandles(setting, space)];
}

/**
 * @param {GameState} state
 * @param {string} kind
 */
function movesOf({ moves }, kind) {
  return moves.filter((move) => move.kind === kind);
}

/**
 * Return the servers on the two sides of a tear, first the side with this server.
 * @param {GameLevel} level
 * @param {GameMove} tear
 * @param {string} id
 */
export function sidesOf({ servers }, { names }, id) {
  const rest = servers.filter((other) => !names.includes(other));
  return names.includes(id) ? [names, rest] : [rest, names];
}

/**
 * Return the words for one of the moves of a server's button.
 * @param {GameLevel} level
 * @param {GameMove} move
 * @param {string} id
 */
export function choiceWords(level, move, id) {
  if (move.kind !== "tear") return move.text;
  const [side] = sidesOf(level, move, id);
  return side.length === 1 ? `Cut off ${id} alone` : `Cut off ${listed(side)}`;
}

/**
 * @param {GameState} state
 * @param {Layout} layout
 * @param {string} id
 * @returns {Handle}
 */
function cardHandle(state, { seats, card }, id) {
  const seat = /** @type {Point} */ (seats.get(id));
  const plain = grown(unionOf(cardAndHat(seat, card)), 4);
  const hasAwning = ["leader", "primary"].includes(state.scene.frame.servers[id].role);
  const box = hasAwning ? { ...footprintOf(seat, card), bottom: plain.bottom } : plain;
  return { key: id, kind: "server", word: "", label: spokenServer(state, id), box, moves: [], isBare: true };
}

/**
 * @param {Setting} setting
 * @param {string} id
 * @returns {Handle[]}
 */
function buttonsOfServer({ state, arrangement: { layout } }, id) {
  const isHall = layout.kind === "hall";
  const kinds = kindsAtServer(state.level).filter((kind) => !isHall || kind !== "tear");
  const boxes = layout.buttons?.get(id) ?? [];
  const leads = state.scene.frame.servers[id].role === "leader";
  return kinds.flatMap((kind, index) => {
    const isOnlyForLeaders = kind === "dismiss" || kind === "move house";
    if (isOnlyForLeaders && !leads) return [];
    const moves = movesOf(state, kind).filter((move) => {
      if (kind !== "tear") return move.names[0] === id;
      const [own, other] = sidesOf(state.level, move, id);
      return own.length <= other.length;
    });
    if (moves.length === 0) return [];
    return [{
      key: `${kind} ${id}`,
      kind,
      word: WORDS[kind],
      label: labelOf(kind, id, moves.length > 1),
      box: boxes[index],
      foldedInto: layout.foldsButtons ? id : undefined,
      moves,
    }];
  });
}

/**
 * @param {string} kind
 * @param {string} id
 * @param {boolean} isChoice whether the button offers several moves
 */
function labelOf(kind, id, isChoice) {
  if (kind === "timer") return `Let the timer of ${id} run out`;
  if (kind === "tear" && isChoice) return `Choose how to cut off ${id}`;
  if (kind === "tear") return `Cut off ${id}`;
  if (kind === "restart") return `Let ${id} crash and restart`;
  return kind === "dismiss" ? `Let ${id} dismiss a server` : `Let ${id} move house`;
}

/**
 * Return the handle over the scissors that the picture draws on the cable of two servers, or the one that joins it.
 * @param {Setting} setting
 * @returns {Handle}
 */
function cableInHall({ state, arrangement: { layout } }) {
  const [a, b] = state.level.servers;
  const middle = pointOn(layout.routes.between(a, b), 0.5);
  if (isCut(state.scene.frame, a, b)) return { ...joinHandle(state, { x: middle.x, y: middle.y + 4 }), key: "cable" };
  const box = boxAround(middle, 52);
  return {
    key: "cable",
    kind: "cable",
    word: "",
    label: "Cut the cable",
    box,
    moves: movesOf(state, "tear"),
    isBare: true,
  };
}

/**
 * @param {GameState} state
 * @param {Point} place
 * @returns {Handle}
 */
function joinHandle(state, place) {
  const box = boxAround(place, WIDE_BUTTON.width, BUTTON_HEIGHT);
  return {
    key: "join",
    kind: "join",
    word: "join",
    label: "Join the servers again",
    box,
    moves: movesOf(state, "join"),
  };
}

/**
 * Return the button on the tear, as near to the middle of the floor as there is room.
 * @param {Setting} setting
 * @param {Space} space
 */
function joinHandles({ state, arrangement: { layout } }, space) {
  if (!layout.tear) return [];
  // Right beside a server's buttons, it would seem to be one of them.
  const apart = new Space(space.bounds, [...space.taken, ...(layout.reserved ?? []).map((box) => grown(box, 16))]);
  const centre = centreOf(layout.floor);
  const places = layout.tear.lines.flatMap((line) => {
    return line.slice(1).flatMap((end, index) =>
      spread(0, 1, 5).map((fraction) => between(line[index], end, fraction))
    );
  }).sort((a, b) => distance(a, centre) - distance(b, centre));
  const place = apart.takeFirst(WIDE_BUTTON, places) ?? space.takeFirst(WIDE_BUTTON, places) ??
    space.takeNearest(WIDE_BUTTON, places[0], 240) ?? places[0];
  return [joinHandle(state, place)];
}

/**
 * Return the scissors on each cable. On a cable that is cut on its own, the button joins it instead.
 * @param {Setting} setting
 * @param {Space} space
 * @returns {Handle[]}
 */
function cableHandles({ state, arrangement: { layout } }, space) {
  if (layout.tear && state.level.is_for_visitors) return []; // beside stuck messages, they would crowd the tear
  const size = { width: BUTTON_HEIGHT, height: BUTTON_HEIGHT };
  return movesOf(state, "cut").map((move) => {
    const [a, b] = move.names;
    const places = [0.5, 0.4, 0.6, 0.3, 0.7].map((fraction) => pointOn(layout.routes.between(a, b), fraction));
    const joins = !layout.tear && isCut(state.scene.frame, a, b);
    const onCable = space.takeFirst(size, places);
    if (joins && !onCable) space.taken.push(boxAround(places[0], CUT_MARK_ROOM));
    const place = onCable ?? space.takeNearest(size, places[0], joins ? 96 : 64) ?? places[0];
    const box = boxAround(place, BUTTON_HEIGHT);
    if (joins) {
      return { ...joinHandle(state, place), key: move.text, box, label: `Join the cable between ${a} and ${b}` };
    }
    return {
      key: move.text,
      kind: "cut",
      word: places.some((point) => distance(point, place) < BESIDE_CABLE) ? "" : `${a}–${b}`,
      label: `Cut only the cable between ${a} and ${b}`,
      box,
      moves: [move],
    };
  });
}

/**
 * Return a handle around each message that is stuck.
 * @param {Setting} setting
 * @returns {Handle[]}
 */
function letterHandles({ state, positionOf }) {
  return Object.entries(state.scene.frame.messages).flatMap(([id, { held, dst }]) => {
    const position = positionOf(id);
    const moves = movesOf(state, "late").filter(({ names }) => names[0] === dst);
    if (!held || !position || moves.length === 0) return [];
    const label = `Deliver the message that is stuck on its way to ${dst}`;
    return [{ key: `late ${dst}`, kind: "late", word: "", label, box: boxAround(position, 46), moves }];
  });
}
