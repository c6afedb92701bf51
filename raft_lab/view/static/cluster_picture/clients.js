/** Clients on their stands. In the shop, they are customers whose faces show how they fare; otherwise, terminals. */

import {
  discPart,
  EDGE,
  PEN,
  placedPart,
  remembered,
  roundedPath,
  shapePart,
  SOFT,
  strokePart,
  WHITE,
} from "../art/pen.js";
import { facePart, PERSON_HEIGHT, personPart, RAISED_HAND } from "../art/people.js";
import { SMALL_TICKET_PART, TICKET_SIZE, ticketPart } from "../art/props.js";
import { ARROW_TIP } from "../art/signs.js";
import { BOLD, textPart, textWidth } from "../art/text.js";
import { markup } from "../common/dom.js";
import { shortName, withNames } from "../common/short_names.js";
import { bubbleHeight, bubblePart, spokenCounts } from "./counts.js";
import { centreOf, contains, distance, grown, headingOf, onCurve, pathThrough, spread } from "./geometry.js";
import { isWaiting, TERMINAL_HEIGHT } from "./stands.js";

/** @type {Record<ClientState, import("../art/people.js").Mood>} */
const MOODS = { idle: "calm", waiting: "waiting", "at risk": "worried", served: "happy", refused: "sad", lost: "sad" };
/** A ticket is never smaller than this, so that its words can be read. */
const SMALLEST_TICKET_SCALE = 0.94;
const STUB_IN_HAND = 12;
const MIN_ARROW_PX = 40;
const WIDEST_TERMINAL = 196;
const TERMINAL_COLOURS = { screen: "#2b3038", line: "#565d69", quiet: "#c9cdd5" };
const MAX_ARROW_PX = 330;
/** How far an arrow stays from other cards. An answer that passes close to a card would seem to come from it. */
const CLEARANCE = { request: 4, answer: 18 };

/**
 * Describe a client with its name, its count, and an arrow to or from its server.
 * @param {Stand} stand
 * @param {Frame} frame
 * @param {Map<string, Box[]>} cardBoxes what the servers' cards cover
 */
export function clientPart(stand, frame, cardBoxes) {
  const { visitor, bubble } = stand;
  const { name, state, server, copies, isVictim } = visitor;
  const isOver = frame.servers[server]?.crashed || (state === "refused" && !visitor.hasNews);
  const arrow = stand.hasNoArrow || isOver ? null : arrowPart(stand, cardBoxes);
  const namesServer = !arrow && !stand.isBesideServer && server !== "" && cardBoxes.size > 0;
  const words = namesServer ? wordsWithServer(visitor, frame) : visitor.words;
  const label = [
    `${name} ${visitor.words}.`,
    server && `Request to ${withNames(frame.servers, server)}: ${visitor.request}.`,
    visitor.answer && `Answer: ${visitor.answer}.`,
    ...(stand.smallTickets?.map(({ seat }) => seat) ?? visitor.tickets).map((seat) => `Ticket for seat ${seat}.`),
    copies && !isVictim && spokenCounts(copies),
  ].filter(Boolean).join(" ");
  const figure = visitor.is_customer
    ? [customerPart(stand, ticketsToShow(visitor, frame)), namePart(stand, words), smallTicketsPart(stand)]
    : terminalOnStandPart(stand, arrow ? "" : shortName(frame.servers, server));
  return markup`
    <g key=${name} class="rl-client" tabindex="0" role="button" aria-haspopup="menu"
      data-client=${name} data-state=${state} data-victim=${isVictim}>
      <title>${label}</title>
      <g class="rl-client-arrow">${arrow}</g>
      <g>${bubble && placedPart(bubble, bubblePart(bubble, frame))}</g>
      <g class="rl-figure">${figure}</g>
      <path class="rl-halo" d=${outlineOf(figureBox(stand))} />
    </g>`;
}

/**
 * Return a customer's words with the name of the server, for a picture that does not show it otherwise.
 * @param {Visitor} visitor
 * @param {Frame} frame
 */
function wordsWithServer({ words, state, tickets, answer, server: id }, { servers }) {
  const server = shortName(servers, id);
  const sellers = Object.values(servers).filter(({ role }) => role === "leader" || role === "primary");
  const hasJustOneNewTicket = state === "served" && tickets.length === 1 && answer.endsWith(tickets[0]);
  if (hasJustOneNewTicket && sellers.length > 1) return `bought at ${server}`;
  return words === "waits" ? `waits at ${server}` : words;
}

/**
 * Return what a stand covers.
 * @param {Stand} stand
 * @returns {Box[]}
 */
export function boxesOfStand({ box, bubble, visitor, showsTwoTickets }) {
  if (showsTwoTickets && visitor.tickets.length > 1) return [{ ...box, top: box.top - TICKET_SIZE.height }];
  if (!bubble) return [box];
  const { x, y, copies, width, isLarge } = bubble;
  return [box, { left: x, top: y, right: x + width, bottom: y + bubbleHeight(copies, width, isLarge) }];
}

/**
 * Return the box around a customer or a terminal alone.
 * @param {Stand} stand
 * @returns {Box}
 */
export function figureBox({ visitor, box, feet, scale }) {
  if (!visitor.is_customer) {
    const halfWidth = Math.min(WIDEST_TERMINAL, box.right - box.left) / 2;
    const halfHeight = Math.min(TERMINAL_HEIGHT, box.bottom - box.top) / 2;
    const { x, y } = centreOf(box);
    return { left: x - halfWidth, right: x + halfWidth, top: y - halfHeight, bottom: y + halfHeight };
  }
  const halfWidth = Math.max(26, 44 * scale);
  return {
    left: feet.x - halfWidth,
    right: feet.x + halfWidth,
    top: feet.y - Math.max(46, PERSON_HEIGHT * scale),
    bottom: feet.y,
  };
}

/** @param {Box} box */
function outlineOf(box) {
  const { left, top, right, bottom } = grown(box, 3);
  return roundedPath({ x: left, y: top, width: right - left, height: bottom - top }, 12);
}

/**
 * Return the seats of a customer's tickets, the most telling first: the one that a disaster is about, and the latest.
 * @param {Visitor} visitor
 * @param {Frame} frame
 */
function ticketsToShow({ tickets }, { disaster }) {
  return tickets.toReversed().sort((a, b) => Number(b === disaster?.seat) - Number(a === disaster?.seat));
}

/**
 * @param {Stand} stand
 * @param {string[]} seats of the tickets
 */
function customerPart({ visitor, feet, scale, facing, showsTwoTickets, hasTicketsInRow }, seats) {
  const mood = visitor.isVictim ? "shocked" : MOODS[visitor.state];
  if (!scale) {
    const besideFace = seats.slice(0, hasTicketsInRow ? 2 : 1).map((seat, index, shown) => {
      const x = feet.x + facing * (132 + index * TICKET_SIZE.width);
      const ticket = countedTicketPart(seat, -facing, index === shown.length - 1 ? seats.length - shown.length : 0);
      return placedPart({ x, y: feet.y - 22, scale: SMALLEST_TICKET_SCALE }, ticket);
    });
    return markup`
      ${placedPart({ x: feet.x, y: feet.y - 19, scale: 0.62 }, facePart(visitor.name, mood, facing))}
      ${besideFace}`;
  }
  const ticketScale = Math.max(SMALLEST_TICKET_SCALE, SMALLEST_TICKET_SCALE / scale);
  const tickets = seats.slice(0, showsTwoTickets || hasTicketsInRow ? 2 : 1).map((seat, index, shown) => {
    const [column, row] = hasTicketsInRow ? [index, 0] : [0, index];
    const x = facing * (RAISED_HAND.x + TICKET_SIZE.width * (0.5 + column * 1.04) * ticketScale - STUB_IN_HAND);
    const y = RAISED_HAND.y - (scale > 0.8 ? 22 : 12) * ticketScale - row * (TICKET_SIZE.height + 7) * ticketScale;
    const ticket = countedTicketPart(seat, -facing, index === shown.length - 1 ? seats.length - shown.length : 0);
    return placedPart({ x, y, scale: ticketScale, turn: -facing * 6 }, ticket);
  });
  const held = tickets.length ? markup`${tickets}` : undefined;
  return placedPart({ ...feet, scale }, personPart(visitor.name, mood, facing, held));
}

/**
 * Describe a ticket, whose stub says how many further tickets have no room.
 * @param {string} seat
 * @param {number} stubSide
 * @param {number} further
 */
function countedTicketPart(seat, stubSide, further) {
  const ticket = ticketPart(seat, stubSide);
  if (!further) return ticket;
  const centre = { x: 28 * stubSide, y: -9 };
  const style = { size: 13, weight: BOLD, colour: PEN, room: 24, className: "rl-further-tickets" };
  return markup`
    ${ticket}${discPart(centre, 13, WHITE, PEN)}
    ${textPart({ x: centre.x, y: centre.y + 4.5 }, `+${further}`, { ...style, anchor: "middle" })}`;
}

/**
 * Describe the tickets of a customer in a row of faces.
 * @param {Stand} stand
 */
function smallTicketsPart({ smallTickets = [] }) {
  return smallTickets.map(({ seat, x, y }) => {
    return placedPart({ x, y, turn: -8 }, [
      placedPart({ x: 0, y: 0, scale: 2 }, SMALL_TICKET_PART),
      textPart({ x: 0, y: 4.5 }, seat, { weight: BOLD, colour: PEN, anchor: "middle", room: 20 }),
    ]);
  });
}

/**
 * Describe a customer's name with the words that follow it, in one line or in two.
 * @param {Stand} stand
 * @param {string} words
 */
function namePart({ visitor, nameAt, scale }, words) {
  const { x, y, anchor, isStacked } = nameAt;
  const sharesRowWithTicket = !scale && visitor.tickets.length > 0;
  const room = sharesRowWithTicket ? 52 : nameAt.room;
  const nameStyle = { size: 14, weight: BOLD, className: "rl-client-name" };
  const wordsStyle = { size: isStacked ? 13 : 14, className: "rl-client-words" };
  if (sharesRowWithTicket) return textPart({ x, y: y - 10 }, visitor.name, { ...nameStyle, anchor, room });
  if (isStacked) {
    return markup`
      ${textPart({ x, y: y - 17 }, visitor.name, { ...nameStyle, anchor, room })}
      ${textPart({ x, y }, words, { ...wordsStyle, anchor, room })}`;
  }
  const nameRoom = Math.max(room * 0.4, room - textWidth(words, wordsStyle) - 4);
  const nameWidth = textWidth(visitor.name, { ...nameStyle, room: nameRoom }) + 4;
  const wordsRoom = room - nameWidth;
  const left = x - (nameWidth + textWidth(words, { ...wordsStyle, room: wordsRoom })) / 2;
  return markup`
    ${textPart({ x: left, y }, visitor.name, { ...nameStyle, room: nameRoom })}
    ${textPart({ x: left + nameWidth, y }, words, { ...wordsStyle, room: wordsRoom })}`;
}

/**
 * @param {Stand} stand
 * @param {string} server to name in its title, or ""
 */
function terminalOnStandPart(stand, server) {
  const { left, top, right, bottom } = figureBox(stand);
  const { name, request, answer, words } = stand.visitor;
  const screen = {
    title: server ? `${name} → ${server}` : name,
    request,
    waits: isWaiting(stand.visitor),
    answer,
    words,
  };
  return placedPart({ x: left, y: top }, terminalPart(screen, right - left, bottom - top));
}

/**
 * @typedef {{title: string, request: string, waits: boolean, answer: string, words: string}} Screen
 * @type {(screen: Screen, width: number, height: number) => Content[]}
 */
const terminalPart = remembered(({ title, request, waits, answer, words }, width, height) => {
  const { screen, line, quiet } = TERMINAL_COLOURS;
  const room = width - 22;
  const lineHeight = height / 3.5;
  const lastY = height - lineHeight * 0.5;
  const waiting = markup`
    ${shapePart(`M11 ${lastY - 12}h7v15h-7z`, WHITE, "none")}
    ${textPart({ x: 25, y: lastY }, "no answer yet", { size: 13, colour: quiet, room: room - 14 })}`;
  const answerStyle = { size: answer.length <= 8 ? 16 : 12.5, weight: BOLD, isCode: true, colour: WHITE, room };
  const result = answer
    ? textPart({ x: 11, y: lastY }, answer, { ...answerStyle, className: "rl-answer" })
    : textPart({ x: 11, y: lastY }, words, { size: 13, colour: quiet, room });
  return markup`
    ${shapePart(roundedPath({ x: 0, y: 0, width, height }, 10), screen, EDGE)}
    ${strokePart(`M1 ${lineHeight + 1}H${width - 1}`, line, 1.2)}
    ${textPart({ x: 11, y: lineHeight / 2 + 5.5 }, title, { size: 13, weight: BOLD, colour: WHITE, room })}
    ${textPart({ x: 11, y: lineHeight * 1.95 }, `$ ${request}`, { isCode: true, colour: WHITE, room })}
    <g>${waits ? waiting : result}</g>`;
});

/**
 * Describe an arrow to the server at which a client waits, or from the one that has answered. Return null if it would be
 * too long, or cross another card.
 * @param {Stand} stand
 * @param {Map<string, Box[]>} cardBoxes
 */
function arrowPart(stand, cardBoxes) {
  const { visitor, facing, scale, feet } = stand;
  const [card] = cardBoxes.get(visitor.server) ?? [];
  if (!card || visitor.state === "lost" || !scale && visitor.is_customer) return null;
  const figure = figureBox(stand);
  const holdsTicket = visitor.is_customer && visitor.tickets.length > 0;
  if (holdsTicket && visitor.state === "refused") return null; // it would seem to bring the old ticket
  const isBesideName = visitor.is_customer && stand.nameAt.isStacked;
  const atClient = holdsTicket
    ? { x: feet.x + facing * (RAISED_HAND.x * scale + 80 * Math.max(1, scale) - 8 * scale), y: feet.y - 108 * scale }
    : {
      x: (facing > 0 ? figure.right : figure.left) + facing * 7,
      y: isBesideName ? figure.top + 30 : centreOf(figure).y,
    };
  const atCard = { x: (facing > 0 ? card.left : card.right) - facing * 7, y: centreOf(card).y + 12 };
  const span = (atCard.x - atClient.x) * facing;
  const length = distance(atClient, atCard);
  if (span < 18 || length < MIN_ARROW_PX || length > MAX_ARROW_PX) return null;

  const pull = facing * Math.max(span * 0.55, 26);
  const curve = [atClient, { x: atClient.x + pull, y: atClient.y }, { x: atCard.x - pull, y: atCard.y }, atCard];
  const points = spread(0, 1, 24).map((t) => onCurve(curve, t));
  const others = [...cardBoxes].filter(([id]) => id !== visitor.server).flatMap(([, boxes]) => boxes);
  const isAnswered = visitor.state === "served" || visitor.state === "refused";
  const obstacles = [
    ...others.map((box) => grown(box, isAnswered ? CLEARANCE.answer : CLEARANCE.request)),
    ...boxesOfStand(stand).slice(1).map((box) => grown(box, 4)),
  ];
  if (points.some((point) => obstacles.some((box) => contains(box, point)))) return null;
  if (isAnswered) points.reverse();
  const [beforeTip, tip] = points.slice(-2);
  const arrowhead = placedPart({ ...tip, turn: headingOf(beforeTip, tip) }, strokePart(ARROW_TIP, SOFT, 2));
  return markup`${strokePart(pathThrough(points), SOFT, 1.8)}${arrowhead}`;
}
