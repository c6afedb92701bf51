/** A proof that appears one part at a time, beside the logs of a run. They mark what the current part speaks of. */

import { fill, markup } from "../../../../../view/static/common/dom.js";
import { initialize } from "../../../../../view/static/common/saved_widget.js";
import { questionStrip } from "../../../../../view/static/frame/question.js";
import { showStrip } from "../../../../../view/static/frame/strip.js";
import { rendererOf } from "../../../../pictures/static/picture.js";
import { StoryPlayer } from "../../../../pictures/static/player.js";
import { indexesPart, rowPart } from "./board.js";

/**
 * `course/lessons/proof/pictures/contents.py` explains the fields. Those who confirmed are the first servers, and the voters the last.
 * @typedef {{why: string, moment: string, headline: string, reason: string, entries: Record<string, number[]>,
 *   labels: Record<string, string> | null}} ArgumentPart
 * @typedef {{claim: string, parts: ArgumentPart[]}} IllustratedLine
 * @typedef {{servers: import("./board.js").Row[], confirmed?: string[]}} Logs
 */

/** @extends {StoryPlayer<ArgumentPart>} */
class IllustratedProof extends StoryPlayer {
  /**
   * @param {HTMLElement} container
   * @param {{name: string, question: string, lines: IllustratedLine[], moments: Record<string, Logs>}} data
   */
  constructor(container, data) {
    const parts = data.lines.flatMap((line) => line.parts);
    super(container, parts, { label: `The proof of ${data.name}`, hasArrowKeys: true, countsDoubleClicks: true });
    this.data = data;
    const rows = Object.values(data.moments).flatMap(({ servers }) => servers);
    this.longestLog = Math.max(...rows.map(({ log }) => log.length));
    this.paint();
  }

  /** @override */
  paint() {
    const { frame, data, place: part, position } = this;
    const newClaim = data.lines.find((line) => line.parts[0] === part)?.claim;
    fill(frame.picture)`
      <div class="proof-illustrated">
        <ol class="proof-steps">${data.lines.map((line, at) => this.#linePart(line, at + 1))}</ol>
        ${logsPart(data.moments[part.moment], part, this.longestLog)}
        <p class="rl-sr" aria-live="polite" aria-atomic="true">${position > 0 && `${newClaim ?? ""} ${part.why}`}</p>
      </div>`;
    showStrip(frame, { ...questionStrip(data.question, data.name), main: this.mainButton() });
    this.showBack();
    frame.caption.show({ headline: part.headline, reason: part.reason });
  }

  /**
   * @param {IllustratedLine} line
   * @param {number} number
   */
  #linePart({ claim, parts }, number) {
    const show = (/** @type {ArgumentPart} */ part) => () => this.goTo(part);
    const isAhead = (/** @type {ArgumentPart} */ part) => this.stops.indexOf(part) > this.position;
    const reasons = parts.map((part) => {
      const mark = part === this.place && "step";
      return markup`<p aria-current=${mark} data-ahead=${isAhead(part)} click=${show(part)}>${part.why}</p>`;
    });
    return markup`
      <li data-current=${parts.includes(this.place)} data-ahead=${isAhead(parts[0])}>
        <b click=${show(parts[0])}><span>${number}.</span> ${claim}</b>
        ${reasons}
      </li>`;
  }
}

/**
 * @param {Logs} logs
 * @param {ArgumentPart} part
 * @param {number} columns the same at all moments, so that the entries stay in their places
 */
function logsPart({ servers, confirmed }, { entries, labels }, columns) {
  const votes = servers.filter(({ vote }) => vote).map(({ name }) => name);
  const copies = confirmed && markup`
    <p class="proof-group proof-confirmed" style="--servers: ${confirmed.length}" role="img"
      aria-label="S1 counted the copies on ${confirmed.join(", ")}">S1 counted these copies</p>`;
  const hasWitness = Object.values(labels ?? {}).includes("witness"); // the voters would give it away
  const voters = hasWitness && votes.length > 0 && markup`
    <p class="proof-group proof-asked" style="--servers: ${votes.length}" role="img"
      aria-label="The winner’s voters are ${votes.join(", ")}">the winner’s voters</p>`;
  const rows = servers.map(({ name }, position) => {
    const label = labels?.[name] && markup`
      <p class="proof-label" data-label=${labels[name]} style="grid-row: ${position + 3}" role="img"
        aria-label="${name}: ${labels[name]}"><span class="rl-sr">${labels[name]}</span></p>`;
    return markup`${label}${rowPart({ servers }, position, labels?.[name], entries[name])}`;
  });
  return markup`
    <div class="proof-example">
      <div class="proof-logs" style="--entries: ${columns}">
        ${copies}${voters}${indexesPart(columns)}${rows}
        ${confirmed && markup`<p class="proof-key">dashed: not committed</p>`}
      </div>
    </div>`;
}

export default { initialize, render: rendererOf(IllustratedProof) };
