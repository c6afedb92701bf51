/**
 * The run on screen as a share line, and as a link to the site's playground. `sim/saved/links.py` describes links.
 *
 * Each step brings its own piece of the line. So a link is ready at the moment of the click, even without Python.
 */

import { make, markup } from "../common/dom.js";
import { collapseRepeats } from "../common/words.js";
import { copyButton } from "./drawer.js";

/** The piece that a timed step adds to the line, before such steps are counted. */
const TIMED_STEP = "";
/** What the playground opens; see `OF_LINKS` in `sim/saved/limits.py`. */
const LIMITS = { maxChars: 16_000, maxActionChars: 4_000, maxSteps: 10_000 };
/** @type {Record<string, string>} */
const SPELLING = { "|": "//", ">": "/", "#": "@", "{": "?", "%": "!" };
const CHECKSUM_DIVISOR = 65521;
const TOO_LONG = "This run is too long for a link.";
const EMBEDDED_HEIGHT_PX = 840;

/**
 * @typedef {object} RunLink
 * @property {string} text what follows the "#", or "" if the run has no link
 * @property {string} whyNot why the run has no link, or ""
 */

/** Return the address of the playground if this is a page of the site, and otherwise "". */
export function playgroundAddress() {
  const { playground } = document.body.dataset;
  return playground ? new URL(playground, document.baseURI).href : "";
}

/**
 * Return the whole address of a run.
 * @param {string} text what follows the "#"
 */
export function addressOf(text) {
  return `${playgroundAddress()}#${text}`;
}

/**
 * Return the HTML that shows a run on another site.
 * @param {string} text what follows the "#"
 */
export function embeddingOf(text) {
  const address = `${new URL("embed.html", playgroundAddress())}#${text}`;
  const look = { width: "100%", height: String(EMBEDDED_HEIGHT_PX), style: "border:0" };
  return make("iframe", { src: address, title: "A live Raft cluster", ...look, loading: "lazy" }).outerHTML;
}

/**
 * Return the run up to the step on screen as one line of text, or "" if no such line can describe how it began.
 * @param {Session} session
 */
export function shareLine(session) {
  return partsOf(piecesOf(session), session.step).join(";");
}

/**
 * Return the link to the run up to the step on screen.
 * @param {Session} session
 * @param {string} [view] what the link must say besides the run, such as "puzzle=TWO_LEADERS"
 * @returns {RunLink}
 */
export function linkOf(session, view) {
  const { tape, cursor, step } = session;
  const whyNot = tape.recipes(cursor).map(({ noLink }) => noLink).find(Boolean);
  const pieces = piecesOf(session);
  const [beginning, ...rest] = partsOf(pieces, step);
  if (whyNot || !beginning) return { text: "", whyNot: whyNot ?? "No link can describe how this run began." };

  const line = [beginning, ...(view ? [view] : []), ...rest].join(";");
  const spelled = line.replace(/[|>#{%]/g, (character) => SPELLING[character]);
  const text = `${spelled}-${checksumOf(spelled)}`;
  const isTooLong = text.length > LIMITS.maxChars ||
    rest.some((part) => part.length > LIMITS.maxActionChars) ||
    pieces.filter((piece) => piece === TIMED_STEP).length > LIMITS.maxSteps;
  return isTooLong ? { text: "", whyNot: TOO_LONG } : { text, whyNot: "" };
}

/**
 * Describe a run's link with the buttons that copy it, or say why there is none. It belongs into a drawer.
 * @param {RunLink} link
 * @param {Content[]} otherButtons
 * @param {string} [what] what the link opens
 */
export function linkPart({ text, whyNot }, otherButtons, what = "the run up to this step") {
  const [address, embedding] = [addressOf(text), text && embeddingOf(text)];
  return markup`
    <p class="rl-quiet">${whyNot || `This link opens ${what} in the playground.`}</p>
    <code class="rl-share-text" tabindex="0" hidden=${!text}>${text && address}</code>
    <code class="rl-share-text rl-embedding" tabindex="0" hidden>${embedding}</code>
    <div class="rl-code-bar">
      ${text && copyButton("Copy link", address, ".rl-share-text")}
      ${text && copyButton("Embed", embedding, ".rl-embedding", "Copied. Paste it into the HTML of your page.")}
      ${otherButtons}
      <span role="status" class="rl-quiet" />
    </div>`;
}

/**
 * Return the piece of each step up to the one on screen.
 * @param {Session} session
 */
function piecesOf({ tape, cursor }) {
  return tape.recipes(cursor)
    .map(({ share }) => share)
    .filter((piece) => piece !== null) // the line leaves these steps out
    .map((piece) => piece ?? TIMED_STEP);
}

/**
 * Return the parts of the line that ends at a step, or none if no line can describe how the run began.
 * @param {string[]} pieces
 * @param {Step} lastStep
 */
function partsOf(pieces, { shareEnd = "" }) {
  if (!pieces[0]) return [];
  return [...collapseRepeats(pieces, TIMED_STEP, (count) => `step:${count}`), shareEnd];
}

/**
 * Return four hexadecimal digits that almost any damage changes.
 * @param {string} text
 */
function checksumOf(text) {
  const remainder = new TextEncoder().encode(text).reduce((rest, byte) => (rest * 256 + byte) % CHECKSUM_DIVISOR, 0);
  return remainder.toString(16).padStart(4, "0");
}
