/**
 * Pictures of the majorities needed now and which members count: for reads, and for both halves of a joint
 * configuration.
 */

import { markup } from "../common/dom.js";
import { shortName } from "../common/short_names.js";
import { largeTallies, tallyWords } from "../run/tallies.js";

// Lengths in pixels
const GAP = 2.5;
const GAP_AT_LINE = 7;
const LETTER_WIDTH = 6.8;
const CHECK_WIDTH = 12;
/** The smallest size of a dot, and how far the line reaches above and below the dots. */
const PLAIN_DOT = { width: 8, height: 8, lineOverhang: 3 };
const NAMED_DOT = { width: 22, height: 16, lineOverhang: 1 };

/**
 * Describe the majorities that do not fit beside a server, if there are any.
 * @param {Frame} frame
 */
export function majoritiesPart(frame) {
  const tallies = largeTallies(frame);
  if (!tallies.length) return null;
  return markup`
    <div class="rl-quorums" role="group" aria-label="Majorities that are needed">
      ${tallies.map((tally) => tallyPart(tally, frame))}
    </div>`;
}

/**
 * @param {Tally} tally
 * @param {Frame} frame
 */
function tallyPart(tally, { servers }) {
  const words = tallyWords(tally);
  const rows = tally.counts.map((count) => {
    const { group, width } = majorityPart(count, (id) => shortName(servers, id));
    return markup`
      <div class="rl-tally-row" data-quorum=${count.name}>
        ${count.name}
        <svg viewBox="-1 -9 ${width + 2} 18" width=${width + 2} height="18" class="rl-tally-picture">${group}</svg>
      </div>`;
  });
  return markup`
    <div class="rl-tally" role="img" aria-label=${words} title=${words}>
      <span class="rl-tally-about">${tally.about}</span>${rows}
    </div>`;
}

/**
 * Describe a majority: a dot for each voter, those that count first, and a line that they must reach. If they do, a ✓
 * follows. The picture begins at x = 0, with its middle at y = 0.
 * @param {Count} count
 * @param {(id: string) => string} [nameOf] returns what to write in a dot
 */
export function majorityPart({ members, have, need }, nameOf) {
  const { width: smallestWidth, height, lineOverhang } = nameOf ? NAMED_DOT : PLAIN_DOT;
  const names = members.map(({ id }) => nameOf?.(id) ?? "");
  const width = Math.max(smallestWidth, ...names.map((name) => 8 + LETTER_WIDTH * name.length));
  const pitch = width + GAP;
  const extraGapAtLine = GAP_AT_LINE - GAP;

  const dots = members.map(({ counts }, position) => {
    const x = position < need ? position * pitch : position * pitch + extraGapAtLine;
    return markup`
      <g class="rl-majority-member" data-counts="${counts}">
        <rect x=${x} y=${-height / 2} width=${width} height=${height} rx="4" />
        <text x=${x + width / 2} y="4">${names[position]}</text>
      </g>`;
  });
  const lineX = need * pitch - GAP + GAP_AT_LINE / 2;
  const lineHeight = height + 2 * lineOverhang;
  const end = members.length * pitch - GAP + extraGapAtLine;
  const isReached = have >= need;
  const group = markup`
    <g class="rl-majority">
      ${dots}
      <path class="rl-majority-line" data-reached="${isReached}" d="M${lineX} ${-lineHeight / 2}v${lineHeight}" />
      ${isReached && markup`<path class="rl-majority-check" d="M${end + 4} 0l3 3.5 5 -7.5" />`}
    </g>`;
  return { group, width: isReached ? end + CHECK_WIDTH : end };
}
