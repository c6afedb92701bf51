/** The servers with the ends of their logs, the messages of the step, and the customers whom it concerns. */

import { ACCENT, CARD, discPart, EDGE, HUE, INK, ON_HUE, PAPER, PEN, SOFT, WIRE } from "../art/pen.js";
import { placedPart, roundedPath, shapePart, strokePart } from "../art/pen.js";
import { personPart } from "../art/people.js";
import { ticketPart } from "../art/props.js";
import { CROWN, ZIGZAG } from "../art/signs.js";
import { entrySlipPart } from "../art/slips.js";
import { rubberStampPart } from "../art/stamp.js";
import { BOLD, textPart } from "../art/text.js";
import { tokenPart } from "../art/tokens.js";
import { markup } from "../common/dom.js";
import { hueOf } from "../common/theme.js";
import { endingOf } from "./guidance.js";

/** @typedef {import("./bench.js").Bench} Bench */
/**
 * A card has a `head` above its log or, if there is no room for that, a `tile` at its left end.
 * @typedef {{width: number, height: number, head: number, tile: number, firstIndex: number, columns: number}} Form
 */

export const SERVERS_WIDTH = 238;
const CARD_LEFT = 37;
const BRIDGE = 8;
const SLIP = { width: 35, pitch: 37.4 };
const WITH_HEAD = { height: 62, head: 21, tile: 0 };
const WITH_TILE = { height: 39, head: 0, tile: 40 };
const GAP = 5;
const ABOVE_CARDS = 14;
const FOOT_HEIGHT = { customers: 84, stamp: 34 };
const STALL_COLOURS = { plate: INK, outline: PEN, ink: PAPER };
/** @type {Partial<Record<ClientState, Parameters<typeof personPart>[1]>>} */
const MOODS = { served: "happy", waiting: "waiting", "at risk": "worried", refused: "sad", lost: "sad" };

/**
 * @param {Bench} bench
 * @param {boolean} isStacked
 */
export function leastServersHeight(bench, isStacked) {
  const { frame } = bench.session;
  const cards = ABOVE_CARDS + Object.keys(frame.servers).length * (WITH_TILE.height + GAP);
  return cards + (isStacked && endingOf(bench) ? FOOT_HEIGHT.stamp : 0);
}

/**
 * @param {Bench} bench
 * @param {Room} room
 * @param {Set<string> | null} chosen the servers that a form has chosen so far
 */
export function serversPart(bench, room, chosen) {
  const { frame, tape } = bench.session;
  const names = Object.keys(frame.servers);
  const spare = room.height - leastServersHeight(bench, false);
  // The last step decides, so that the servers stay in place from step to step.
  const hasCustomers = spare >= FOOT_HEIGHT.customers && customersIn(tape.frame(tape.tip), frame).length > 0;
  const foot = hasCustomers ? FOOT_HEIGHT.customers : Math.min(spare, FOOT_HEIGHT.stamp);
  const pitch = Math.min((room.height - ABOVE_CARDS - foot) / names.length, 110);
  const shape = pitch >= WITH_HEAD.height + 2 * GAP ? WITH_HEAD : WITH_TILE;
  const width = room.width - CARD_LEFT - BRIDGE;
  const columns = Math.floor((width - shape.tile - 3) / SLIP.pitch);
  const longest = Math.max(...names.map((name) => frame.servers[name].last_index));
  const form = { ...shape, width, columns, firstIndex: Math.max(1, longest - columns + 1) };
  const topOf = (/** @type {string} */ name) => ABOVE_CARDS + (names.indexOf(name) + 0.5) * pitch - form.height / 2;
  const indexes = Array.from({ length: Math.min(longest, columns) }, (_, column) => {
    const place = { x: slipX(column, form), y: topOf(names[0]) - 4 };
    return textPart(place, String(form.firstIndex + column), { colour: SOFT, anchor: "middle", room: SLIP.width });
  });
  const cards = names.map((name) => cardPart(bench, name, topOf(name), form, chosen?.has(name) ?? false));
  return markup`
    <g aria-hidden="true">${indexes}</g>
    <g>${cards}</g>
    <g>${arrowsPart(bench, (name, share) => topOf(name) + form.height * share)}</g>
    <g aria-hidden="true">${hasCustomers && customersPart(frame, tape.frame(tape.tip), room)}</g>
    <g>${stampPart(bench, { x: room.width / 2, y: room.height - (hasCustomers ? 66 : 17) })}</g>`;
}

/**
 * Describe a drawing that works like a button.
 * @param {string} label
 * @param {(element: SVGElement) => void} press
 * @param {Value} drawing
 */
function pressablePart(label, press, drawing) {
  /** @param {KeyboardEvent | MouseEvent} event */
  const onEvent = (event) => {
    if ("key" in event && event.key !== "Enter" && event.key !== " ") return;
    event.preventDefault();
    event.stopPropagation();
    press(/** @type {SVGElement} */ (event.currentTarget));
  };
  return markup`<g role="button" tabindex="0" click=${onEvent} keydown=${onEvent}><title>${label}</title>${drawing}</g>`;
}

/**
 * @param {number} column
 * @param {Form} form
 */
function slipX(column, { tile }) {
  return CARD_LEFT + tile + 3.5 + SLIP.width / 2 + column * SLIP.pitch;
}

/**
 * @param {Bench} bench
 * @param {string} name
 * @param {number} y
 * @param {Form} form
 * @param {boolean} isChosen
 */
function cardPart(bench, name, y, form, isChosen) {
  const { servers, cuts } = bench.session.frame;
  const server = servers[name];
  const { width, height, head, tile } = form;
  const role = server.crashed ? "crashed" : server.role;
  const isOpen = name === bench.code?.actor;
  const isCutOff = Object.keys(cuts).some((link) => link.split(">").includes(name));
  const outline = roundedPath({ x: CARD_LEFT, y, width, height }, 9);
  const middle = y + (head + height) / 2;
  const bridge = `M${CARD_LEFT + width - 2} ${middle - 9}l${BRIDGE + 3} -8v34l${-BRIDGE - 3} -8z`;
  const vote = server.voted_for ? `voted for ${server.voted_for}` : "no vote yet";
  const behind = server.last_index ? `log ends at ${server.last_index}` : tile && role !== "follower" ? role : vote;
  const centre = { x: CARD_LEFT + (tile + width) / 2, y: middle + 4 };
  const cutSign = [discPart({ x: 0, y: 0 }, 9, INK), strokePart(ZIGZAG, PAPER)];
  const card = markup`
    ${shapePart(outline, server.crashed ? "var(--rl-off)" : CARD, "none")}
    ${labelPart(name, role, server.term, y, form)}
    ${shapePart(outline, "none", isChosen ? ACCENT : isOpen ? EDGE : WIRE, isChosen ? 4 : isOpen ? 2.2 : 1.2)}
    ${isCutOff && placedPart({ x: CARD_LEFT - (tile ? 9 : 3), y: y + height / 2 }, cutSign)}
    ${server.last_index < form.firstIndex && textPart(centre, behind, { colour: SOFT, anchor: "middle" })}`;
  const label = `${name}: ${role} in term ${server.term}, ${vote}${isCutOff ? ", with a link that is cut" : ""}`;
  return markup`
    <g data-server=${name} data-hue=${server.crashed ? "none" : hueOf(server.term)}>
      <g class="rl-wb-bridge">${isOpen && shapePart(bridge, HUE, EDGE, 1.6)}</g>
      ${pressablePart(label, (element) => bench.lab.onClick({ kind: "server", id: name }, element), card)}
      <g>${slipsPart(bench, name, middle, form)}</g>
    </g>`;
}

/**
 * @param {string} name
 * @param {string} role
 * @param {number} term
 * @param {number} y
 * @param {Form} form
 */
function labelPart(name, role, term, y, { width, height, head, tile }) {
  const x = CARD_LEFT;
  const isLeader = role === "leader";
  if (tile) {
    const anchor = /** @type {const} */ ("middle");
    const style = { colour: ON_HUE, anchor, room: tile - 4 };
    return [
      shapePart(`M${x + tile} ${y}v${height}H${x + 9}q-9 0 -9 -9V${y + 9}q0 -9 9 -9z`, HUE, "none"),
      textPart({ x: x + (isLeader ? 14 : tile / 2), y: y + 18 }, name, { ...style, size: 14, weight: BOLD }),
      textPart({ x: x + tile / 2, y: y + 33 }, role === "crashed" ? "down" : `term ${term}`, style),
      isLeader && placedPart({ x: x + tile - 8, y: y + 13, scale: 0.52 }, shapePart(CROWN, ON_HUE, "none")),
    ];
  }
  return [
    shapePart(`M${x} ${y + head}v${9 - head}q0 -9 9 -9h${width - 18}q9 0 9 9v${head - 9}z`, HUE, "none"),
    textPart({ x: x + 8, y: y + 15.5 }, name, { colour: ON_HUE, size: 14, weight: BOLD, room: 24 }),
    isLeader && placedPart({ x: x + 41, y: y + 11, scale: 0.62 }, shapePart(CROWN, ON_HUE, "none")),
    textPart({ x: x + (isLeader ? 52 : 36), y: y + 15 }, role, { colour: ON_HUE, weight: isLeader ? BOLD : 400 }),
    textPart({ x: x + width - 8, y: y + 15 }, `term ${term}`, { colour: ON_HUE, anchor: "end" }),
  ];
}

/**
 * @param {Bench} bench
 * @param {string} name
 * @param {number} y
 * @param {Form} form
 */
function slipsPart(bench, name, y, form) {
  const { log, last_index, commit_index, first_index } = bench.session.frame.servers[name];
  const inSnapshot = Math.min(first_index - form.firstIndex, form.columns);
  const box = { x: slipX(0, form) - SLIP.width / 2, y: y - 16.5, width: inSnapshot * SLIP.pitch - 2.4, height: 33 };
  const snapshot = inSnapshot > 0 && [
    shapePart(roundedPath(box, 7), "var(--rl-off)", SOFT, 1.4),
    textPart({ x: box.x + box.width / 2, y: y + 4 }, inSnapshot > 1 ? "snapshot" : "snap", { anchor: "middle" }),
  ];
  const slips = Array.from({ length: Math.max(0, last_index - form.firstIndex + 1) }, (_, column) => {
    const index = form.firstIndex + column;
    const entry = log[index];
    if (!entry) return undefined;
    const state = { isCommitted: index <= commit_index, isOnDisk: true };
    const slip = entrySlipPart(entry, state, { width: SLIP.width, isLarge: false, form: "slim" });
    const drawing = markup`<g data-hue=${hueOf(entry.term)}>${placedPart({ x: slipX(column, form), y }, slip)}</g>`;
    const words = `${name} has entry ${index} of term ${entry.term}`;
    const ask = () => bench.askWhy({ about: "field", server: name, key: `log[${index}]`, how: "set" }, words);
    return pressablePart(`${words}: ${entry.text}. Why?`, ask, drawing);
  });
  return [snapshot, slips];
}

/**
 * Describe the message that arrives, and those that the step sends. A click on one of these opens its menu.
 * @param {Bench} bench
 * @param {(name: string, share: number) => number} yOf a height on a server's card
 */
function arrowsPart({ session: { tape, cursor, frame, step }, lab, showsFailure }, yOf) {
  const before = tape.frameBefore(cursor);
  if (!before || showsFailure) return undefined;
  /** @type {(message: Message, isArriving: boolean) => Value} */
  const arrowPart = (message, isArriving) => {
    if (!(message.src in frame.servers && message.dst in frame.servers)) return undefined;
    const [from, to] = [message.src, message.dst].map((name) => yOf(name, isArriving ? 0.25 : 0.75));
    const [x, turn, colour] = [isArriving ? 13 : 25, Math.sign(to - from) * 9, isArriving ? INK : WIRE];
    const path = `M${CARD_LEFT} ${from}H${x + 9}q-9 0 -9 ${turn}V${to - turn}q0 ${turn} 9 ${turn}H${CARD_LEFT - 2}`;
    const place = isArriving ? { x, y: (from + to) / 2, scale: 0.8 } : { x, y: to - turn * 1.4, scale: 0.55 };
    return markup`
      <g data-hue=${hueOf(message.term)}>
        <path d=${path} fill="none" stroke=${colour} stroke-width="2" stroke-dasharray=${!isArriving && "1 4"} />
        ${strokePart(`M${CARD_LEFT - 7} ${to - 4}l5 4 -5 4`, colour)}${placedPart(place, smallPart(tokenPart(message)))}
      </g>`;
  };
  const sent = Object.entries(frame.messages).filter(([id]) => !before.messages[id]).map(([id, message]) => {
    const open = (/** @type {SVGElement} */ element) => lab.onClick({ kind: "message", id }, element);
    return pressablePart(`${message.kind} to ${message.dst}`, open, arrowPart(message, false));
  });
  const arrived = step.verb === "deliver" && before.messages[step.message];
  return [sent, arrived && markup`<g aria-hidden="true">${arrowPart(arrived, true)}</g>`];
}

/**
 * Return the two customers to draw: those whom the run harms, or else the latest ones.
 * @param {Frame} frame
 * @param {Frame} last the run's last frame
 */
function customersIn({ clients = {} }, last) {
  const asking = Object.entries(clients).filter(([, client]) => client.is_customer && client.state !== "idle");
  const victims = asking.filter(([name]) => last.disaster?.victims.includes(name));
  return (victims.length ? victims : asking).sort(([, a], [, b]) => a.rank - b.rank).slice(-2);
}

/**
 * @param {Frame} frame
 * @param {Frame} last
 * @param {Room} room
 */
function customersPart(frame, last, { width, height }) {
  return customersIn(frame, last).map(([name, { state, tickets }], place) => {
    const side = place ? -1 : 1;
    const x = width / 2 - side * 86;
    const mood = frame.disaster?.victims.includes(name) ? "shocked" : MOODS[state] ?? "calm";
    const words = state === "waiting" || state === "at risk" ? `${name} waits` : name;
    const beside = tickets.length
      ? placedPart({ x: x + side * 54, y: height - 22, scale: 0.7, turn: side * -5 }, smallPart(ticketPart(tickets[0])))
      : textPart({ x: x + side * 24, y: height - 8 }, words, {
        colour: SOFT,
        anchor: place ? "end" : "start",
        room: 60,
      });
    return [placedPart({ x, y: height - 3, scale: 0.52 }, personPart(name, mood, side)), beside];
  });
}

/**
 * @param {Bench} bench
 * @param {Point} centre
 */
function stampPart(bench, centre) {
  const ending = endingOf(bench);
  if (!ending) return undefined;
  const colours = ending.isStall ? STALL_COLOURS : undefined;
  const stamp = rubberStampPart(centre, ending.stamp, { size: 15, room: 124, colours });
  return pressablePart(`${ending.words}. Why?`, () => bench.askWhy({ about: "ending" }, ending.words), stamp);
}

/**
 * Leave out a drawing's small print, which nobody could read at this size. The pane says the same in words.
 * @param {Value} drawing
 */
function smallPart(drawing) {
  return markup`<g class="rl-wb-small">${drawing}</g>`;
}
