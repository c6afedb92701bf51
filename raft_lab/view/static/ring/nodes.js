/**
 * The servers on the ring. The shape shows the role, the arc the timer, dots the majority that a candidate or leader
 * needs, and ballots who has answered a candidate. All lengths are in the picture's units.
 */

import { fill, makeSvg, markup, setAttribute } from "../common/dom.js";
import { CROWN } from "../common/icons.js";
import { clamp, translation } from "../common/numbers.js";
import { shortName } from "../common/short_names.js";
import { hueOf } from "../common/theme.js";
import { BALLOT_WORDS } from "../run/ballots.js";
import { membershipWords, roleWords } from "../run/cluster.js";
import { tallyOf, tallyWords } from "../run/tallies.js";
import { badgeParts } from "./badges.js";
import { CENTRE, nodeRadiusFor, RING_WIDTH, seatOf } from "./circle.js";
import { majorityPart } from "./quorums.js";

const LETTER_WIDTH = 7;
const GAP_BEFORE_MAJORITY = 7;
/** The dial, with the timer and the ballots, is this far outside of a server. */
const DIAL_DISTANCE = 9;
/**
 * The signs in ballots.
 * @type {Record<string, string>}
 */
const BALLOT_SIGNS = { refused: "M-2.6 -2.6 2.6 2.6M2.6 -2.6 -2.6 2.6", reply: "M0 -5a5 5 0 0 1 0 10z" };

/**
 * The two lines of text at a server.
 * @typedef {{role: string, detail: string}} Caption
 */

export class Nodes {
  layer = makeSvg("g", { class: "rl-nodes" });
  /**
   * The position of each server.
   * @type {Map<string, Point>}
   */
  seats = new Map();
  radius = nodeRadiusFor(5);

  /**
   * Place the servers.
   * @param {Frame} frame
   * @returns {number} the y of the lowest one
   */
  placeServers(frame) {
    const ids = Object.keys(frame.servers);
    this.radius = nodeRadiusFor(ids.length);
    this.seats = new Map(ids.map((id, index) => [id, seatOf(index, ids.length)]));
    return Math.max(...[...this.seats.values()].map(({ y }) => y));
  }

  /**
   * Return a server's position, or the centre if there is no such server.
   * @param {string} id
   */
  positionOf(id) {
    return this.seats.get(id) ?? CENTRE;
  }

  /**
   * @param {Frame} frame
   * @param {RingNews} news
   */
  update(frame, news) {
    fill(this.layer)`${Object.keys(frame.servers).map((id) => this.#nodePart(id, frame, news))}`;
    this.updateTimers(frame, frame.time_us);
  }

  /**
   * Draw the timers as they are at this time.
   * @param {Frame} frame
   * @param {number} timeUs
   */
  updateTimers(frame, timeUs) {
    for (const { id, element } of this.#elements()) {
      const server = frame.servers[id];
      const arc = element.querySelector(".rl-timer");
      if (server && arc) setAttribute(arc, "d", arcPath(timerLeft(server, timeUs), this.radius + DIAL_DISTANCE));
    }
  }

  /**
   * Mark the servers that were chosen so far; null ends the choice.
   * @param {Set<string> | null} chosen
   */
  mark(chosen) {
    for (const { id, element } of this.#elements()) {
      setAttribute(element, "aria-pressed", chosen ? String(chosen.has(id)) : null);
    }
  }

  /**
   * Show that something happened to a server.
   * @param {string} id
   */
  pulse(id) {
    this.layer.querySelector(`[data-server="${CSS.escape(id)}"] .rl-pulse`)?.animate(
      [{ opacity: 0.9, transform: "scale(1)" }, { opacity: 0, transform: "scale(1.45)" }],
      { duration: 320, easing: "ease-out" },
    );
  }

  #elements() {
    return [...this.layer.children].map((element) => ({ id: element.getAttribute("data-server") ?? "", element }));
  }

  /**
   * @param {string} id
   * @param {Frame} frame
   * @param {RingNews} news
   */
  #nodePart(id, frame, news) {
    const { radius } = this;
    const server = frame.servers[id];
    const position = this.positionOf(id);
    const role = roleWords(frame, id);
    const membership = membershipWords(frame, id);
    const tally = tallyOf(frame, id);
    const tallyText = tally ? tallyWords(tally) : "";
    const termText = server.term > 0 ? `term ${server.term}` : "";
    const label = [id, role, termText, membership, tallyText].filter(Boolean).join(", ");
    const ballots = Object.entries(news.ballots[id] ?? {}).filter(([voter]) => this.seats.has(voter));
    const outerSide = position.x < CENTRE.x - 1 ? -1 : 1; // a server in the middle has its badges on the right
    return markup`
      <g class="rl-node" transform=${translation(position)} tabindex="0" role="button"
        aria-haspopup="menu" aria-label=${label} data-server=${id} data-state=${role} data-member=${membership || null}
        data-role=${server.role} data-term=${server.term} data-crashed=${server.crashed} data-hue=${hueOf(server.term)}
        data-changed=${news.changed[id]}>
        <title>${tooltip(id, role, server, tallyText)}</title>
        <circle r=${radius + 14} class="rl-focus" />
        <circle r=${radius + DIAL_DISTANCE} class="rl-dial" />
        <circle r=${radius + 2} class="rl-pulse" />
        <path class="rl-timer" data-kind=${server.timer.kind || null} />
        <g>${bodyPart(shortName(frame.servers, id), server, radius)}</g>
        <g class="rl-ballots">${ballots.map(([voter, ballot]) => this.#ballotPart(id, voter, ballot))}</g>
        <g>${badgeParts(frame, id, radius, outerSide)}</g>
        <g>${this.#captionPart(position, captionOf(role, membership, tally), tally?.counts ?? [])}</g>
      </g>`;
  }

  /**
   * Describe the words at a server, with the majorities after the second line. They are above the servers of the upper
   * half, and below the others.
   * @param {Point} position of the server
   * @param {Caption} caption
   * @param {Count[]} counts
   */
  #captionPart(position, { role, detail }, counts) {
    const majorities = counts.map((count) => majorityPart(count));
    const majoritiesWidth = majorities.reduce((sum, { width }) => sum + width + GAP_BEFORE_MAJORITY, 0);
    const detailWidth = detail.length * LETTER_WIDTH;
    const middle = captionOffset(position, Math.max(role.length * LETTER_WIDTH, detailWidth + majoritiesWidth));
    const detailEnd = middle + (detailWidth - majoritiesWidth) / 2;
    const isAbove = position.y < CENTRE.y;
    const roleY = isAbove ? -this.radius - 17 : this.radius + 26;
    const detailY = isAbove ? roleY - 16.5 : roleY + 16.5;

    const hasMajorities = counts.length > 0; // then the style sheet aligns the detail by its end
    return markup`
      <text class="rl-node-role" x=${middle.toFixed(1)} y=${roleY}>${role}</text>
      <text class="rl-node-votes" x=${(hasMajorities ? detailEnd : middle).toFixed(1)} y=${detailY}
        data-counted=${hasMajorities}>${detail}</text>
      ${majoritiesInRow(majorities, detailEnd, detailY - 4.5)}`;
  }

  /**
   * Describe a ballot on a candidate's dial, on the side that faces the voter.
   * @param {string} candidate
   * @param {string} voter
   * @param {Ballot} ballot
   */
  #ballotPart(candidate, voter, ballot) {
    const from = this.positionOf(candidate);
    const to = this.positionOf(voter);
    const angle = Math.atan2(to.y - from.y, to.x - from.x);
    const distance = this.radius + DIAL_DISTANCE;
    const position = { x: distance * Math.cos(angle), y: distance * Math.sin(angle) };
    return markup`
      <g class="rl-ballot rl-${ballot}" transform=${translation(position)} data-peer=${voter}>
        <title>${voter}: ${BALLOT_WORDS[ballot]}</title>${ballotShape(ballot)}
      </g>`;
  }
}

/**
 * Return the fraction of its timer that a server has left, from 0 to 1.
 * @param {Server} server
 * @param {number} timeUs
 */
export function timerLeft(server, timeUs) {
  const { kind, from_us, due_us } = server.timer;
  if (!kind || server.crashed || due_us <= from_us) return 0;
  return clamp((due_us - timeUs) / (due_us - from_us), 0, 1);
}

/**
 * Describe a ballot around (0, 0): ● granted, ✗ refused, ◐ answered, ○ asked, · nothing.
 * @param {string} ballot
 */
export function ballotShape(ballot) {
  return markup`<circle r=${ballot === "nothing" ? 1.8 : 5} /><path d=${BALLOT_SIGNS[ballot] ?? ""} />`;
}

/**
 * Return the outline of a server around (0, 0): a diamond for a candidate, a hexagon for a leader, and otherwise a
 * circle.
 * @param {string} role
 * @param {number} radius
 */
export function nodeOutline(role, radius) {
  if (role === "candidate" || role === "precandidate") return diamondPath(radius * 1.2);
  if (role === "leader") return hexagonPath(radius * 1.1);
  return `M${-radius} 0a${radius} ${radius} 0 1 0 ${2 * radius} 0a${radius} ${radius} 0 1 0 ${-2 * radius} 0z`;
}

/**
 * Return a diamond with round corners, clockwise from the top.
 * @param {number} tip how far its corners reach
 */
function diamondPath(tip) {
  const near = 6; // where the rounding begins, measured from the axis
  const far = tip - near;
  const top = `${-near} ${-far}Q0 ${-tip} ${near} ${-far}`;
  const right = `${far} ${-near}Q${tip} 0 ${far} ${near}`;
  const bottom = `${near} ${far}Q0 ${tip} ${-near} ${far}`;
  const left = `${-far} ${near}Q${-tip} 0 ${-far} ${-near}`;
  return `M${top}L${right}L${bottom}L${left}z`;
}

/** @param {number} radius */
function hexagonPath(radius) {
  const corners = [-90, -30, 30, 90, 150, 210].map((angleInDegrees) => {
    const angle = (angleInDegrees * Math.PI) / 180;
    return `${(radius * Math.cos(angle)).toFixed(2)} ${(radius * Math.sin(angle)).toFixed(2)}`;
  });
  return `M${corners.join("L")}z`;
}

/**
 * Return an arc that begins at twelve o'clock and covers a fraction of the circle.
 * @param {number} fraction
 * @param {number} radius
 */
function arcPath(fraction, radius) {
  if (fraction <= 0.001) return "";
  const angle = Math.min(fraction, 0.9999) * 2 * Math.PI - Math.PI / 2; // SVG draws nothing if both ends are the same
  const x = (radius * Math.cos(angle)).toFixed(2);
  const y = (radius * Math.sin(angle)).toFixed(2);
  const largeArcFlag = fraction > 0.5 ? 1 : 0;
  return `M0 ${-radius}A${radius} ${radius} 0 ${largeArcFlag} 1 ${x} ${y}`;
}

/**
 * Describe the shape of a server with its name and term.
 * @param {string} name
 * @param {Server} server
 * @param {number} radius
 */
function bodyPart(name, { role, term, crashed }, radius) {
  const hasCrown = role === "leader" && !crashed;
  const nameY = hasCrown || term === 0 ? 5 : 0;
  const fittingFontSize = (2 * radius - 8) / (0.62 * name.length);
  const arm = radius * 0.6;
  const cross = markup`<path class="rl-cross" d="M${-arm} ${-arm} ${arm} ${arm}M${arm} ${-arm} ${-arm} ${arm}" />`;
  const crownTransform = `translate(0 ${-radius * 0.57}) scale(${radius / 38})`;
  const crown = markup`<path class="rl-crown" d=${CROWN} transform=${crownTransform} />`;
  return markup`
    <path class="rl-shape" d=${nodeOutline(crashed ? "follower" : role, radius)} />
    ${crashed && cross}
    ${hasCrown && crown}
    <text class="rl-node-name" y=${nameY} font-size=${Math.min(radius / 2, fittingFontSize).toFixed(1)}>${name}</text>
    <text class="rl-node-term" y=${nameY + 14}>${term > 0 && `term ${term}`}</text>`;
}

/**
 * Return the two lines of text at a server. If something needs a majority, it gets the second line for itself.
 * @param {string} role
 * @param {string} membership
 * @param {Tally | undefined} tally
 * @returns {Caption}
 */
function captionOf(role, membership, tally) {
  if (role === "copy") return { role: "", detail: "" }; // a plain copy of the data, which does not run Raft
  if (role === "crashed") {
    const hasNoVote = membership === "learner" || membership === "not a member"; // then no majority misses it
    return { role, detail: hasNoVote ? membership : "" };
  }
  if (!tally) return { role, detail: membership };
  return { role: membership ? `${role} · ${membership}` : role, detail: tally.about };
}

/**
 * Describe pictures of majorities side by side, with a gap before each.
 * @param {{group: Content[], width: number}[]} majorities
 * @param {number} x where the first gap begins
 * @param {number} y of their middle
 */
function majoritiesInRow(majorities, x, y) {
  const parts = [];
  let left = x + GAP_BEFORE_MAJORITY;
  for (const { group, width } of majorities) {
    parts.push(markup`<g transform="translate(${left.toFixed(1)} ${y})">${group}</g>`);
    left += width + GAP_BEFORE_MAJORITY;
  }
  return parts;
}

/**
 * Return how far to the right of its server a caption is centred. It is shifted outwards a little, but stays inside the
 * picture.
 * @param {Point} position of the server
 * @param {number} width
 */
function captionOffset({ x }, width) {
  const wanted = x + ((x - CENTRE.x) / CENTRE.x) * 20;
  const margin = 2 + width / 2;
  return Math.min(RING_WIDTH - margin, Math.max(margin, wanted)) - x;
}

/**
 * @param {string} id
 * @param {string} role
 * @param {Server} server
 * @param {string} tallyText
 */
function tooltip(id, role, server, tallyText) {
  if (role === "copy") return id;
  const lines = [`${id}: ${role}, term ${server.term}`];
  if (tallyText) lines.push(tallyText);
  lines.push(server.voted_for ? `voted for ${server.voted_for} in this term` : "has not voted in this term");
  lines.push(`log up to ${server.last_index}, committed up to ${server.commit_index}`);
  return lines.join("\n");
}
