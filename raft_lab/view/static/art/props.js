/** The things of the shop: tickets, seats and awnings. */

import { markup } from "../common/dom.js";
import { HUE, PEN, remembered, roundedPath, shapePart, WHITE } from "./pen.js";
import { BOLD, textPart } from "./text.js";

export const TICKET_SIZE = { width: 84, height: 46 };
const TICKET_INK = "#22252b";
const TICKET_OUTLINE = "M-38 -23H38Q42 -23 42 -19V-6a6 6 0 0 0 0 12V19Q42 23 38 23H-38Q-42 23 -42 19V6" +
  "a6 6 0 0 0 0 -12V-19Q-42 -23 -38 -23z";
const AWNING_STRIPES = 7;

/** A ticket of 16 x 10 pixels without words, around (0, 0). */
export const SMALL_TICKET_PART = shapePart(
  "M-8 -5H8V-2a2 2 0 0 0 0 4V5H-8V2a2 2 0 0 0 0 -4z",
  "var(--rl-ticket)",
  TICKET_INK,
  1.2,
);

/**
 * Describe a ticket around (0, 0).
 * @type {(seat: string, stubSide?: number) => Content[]} the stub is on the left (-1) or on the right (1)
 */
export const ticketPart = remembered((seat, stubSide = -1) => {
  /** @type {import("./text.js").TextStyle} */
  const style = { weight: BOLD, anchor: "middle", colour: TICKET_INK, room: 46 };
  const x = -8.5 * stubSide;
  return markup`
    <g class="rl-ticket" data-seat=${seat}>
      ${shapePart(TICKET_OUTLINE, "var(--rl-ticket)")}
      <path d="M${20 * stubSide} -19V19" stroke=${TICKET_INK} stroke-width="1.2" stroke-dasharray="1.5 4" />
      ${textPart({ x, y: -8 }, "SEAT", { ...style, size: 13 })}
      ${textPart({ x, y: 17 }, seat, { ...style, size: seat.length > 3 ? 14 : 24 })}
    </g>`;
});

/**
 * Describe a seat that stands on (0, 0). It is 66 pixels wide and 76 high.
 * @type {(seat: string, colours: {cloth: string, outline: string, ink: string}) => Content[]}
 */
export const seatPart = remembered((seat, { cloth, outline, ink }) => {
  const pieces = [
    roundedPath({ x: -20, y: -12, width: 6, height: 12 }, 1),
    roundedPath({ x: 14, y: -12, width: 6, height: 12 }, 1),
    "M-24 -24V-60Q-24 -76 -8 -76H8Q24 -76 24 -60V-24z",
    roundedPath({ x: -26, y: -27, width: 52, height: 17 }, 6),
    roundedPath({ x: -33, y: -40, width: 11, height: 29 }, 5),
    roundedPath({ x: 22, y: -40, width: 11, height: 29 }, 5),
  ];
  return markup`
    <g class="rl-seat" data-seat=${seat}>
      ${pieces.map((piece) => shapePart(piece, cloth, outline, 1.4))}
      ${textPart({ x: 0, y: -43 }, seat, { size: 22, weight: BOLD, anchor: "middle", colour: ink, room: 40 })}
    </g>`;
});

/**
 * Describe the awning over a card of this width, whose top edge is at y = 0. It reaches up to y = -22.
 * @type {(width: number) => Content[]}
 */
export const awningPart = remembered((width) => {
  const topWidth = (width - 12) / AWNING_STRIPES;
  const lowWidth = (width + 14) / AWNING_STRIPES;
  const stripes = Array.from({ length: AWNING_STRIPES }, (_, index) => {
    const fromMiddle = index - AWNING_STRIPES / 2;
    const cloth = `M${fromMiddle * topWidth} -22h${topWidth}L${(fromMiddle + 1) * lowWidth} -5`;
    const scallop = `a${lowWidth / 2} 7.5 0 0 1 ${-lowWidth} 0z`;
    return shapePart(cloth + scallop, index % 2 ? WHITE : HUE, PEN, 1.5);
  });
  return markup`<g class="rl-awning">${stripes}</g>`;
});
