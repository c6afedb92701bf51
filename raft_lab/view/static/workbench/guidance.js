/** The workbench's words: what the strip asks for, and Python's answers to "Why?". Python decides what is marked. */

import { markup } from "../common/dom.js";
import { sentencesOf } from "../run/key_steps.js";
import { markedLineOf } from "./folding.js";
import { withCode } from "./sentences.js";

/** @typedef {import("./bench.js").Bench} Bench */
/** @typedef {import("../frame/strip.js").Strip} Strip */

const OTHER_QUESTIONS = { set: "Where was it set?", stayed: "Why has it stayed?" };
/** In a longer trail, only the first answer and the last two have their words. */
const LONGEST_WHOLE_TRAIL = 3;

/**
 * Return what has gone wrong at the step on screen, as the beginning of a sentence, and its stamp.
 * @param {Bench} bench
 * @returns {{words: string, stamp: string, isStall?: boolean} | undefined}
 */
export function endingOf({ session: { frame, cursor }, book: { notes } }) {
  if (frame.disaster) {
    const { headline, reason, stamp } = frame.disaster;
    const [sentence] = sentencesOf(sentencesOf(headline).length > 1 ? reason : headline); // not "Two tickets. One seat."
    return { words: (sentence ?? headline).replace(/[.!]$/, ""), stamp };
  }
  const broken = Object.keys(frame.invariants).find((name) => frame.invariants[name]);
  if (broken) return { words: `“${broken}” is broken`, stamp: "BROKEN" };
  if (!notes.stall || cursor !== notes.end) return undefined;
  return { words: notes.stall[0].toUpperCase() + notes.stall.slice(1), stamp: "STUCK", isStall: true };
}

/**
 * @param {Bench} bench
 * @param {Strip} usual
 * @returns {Strip}
 */
export function stripOf(bench, usual) {
  if (bench.isSearching && bench.remark) {
    const main = { label: "Stop", press: () => bench.stopSearch(), isQuiet: true };
    return { tag: "Workbench", words: bench.remark, main };
  }
  const strip = taskOf(bench, usual);
  const controls = [strip.controls, strip.tag !== "Why?" || bench.trail ? differenceButtonPart(bench) : undefined];
  return { ...strip, words: bench.remark || strip.words, controls };
}

/**
 * @param {Bench} bench
 * @param {Strip} usual
 * @returns {Strip}
 */
function taskOf(bench, usual) {
  const { session, book: { notes, differences }, lab, trail, cause } = bench;
  const tag = "Workbench";
  if (trail) return trailStripOf(bench, trail);
  if (cause && (bench.showsFailure || bench.hasAsked)) return causeStripOf(bench, cause);
  if (bench.showsFailure) return { tag, words: "*A handler fails here.* Click a value to ask why." };
  const hasOtherTask = lab.tour.strip || lab.prediction.text || lab.model.get("progress")?.task;
  if (hasOtherTask || lab.narrator.action || session.playing) return hasOtherTask ? usual : { ...usual, tag };
  if (cause) return causeStripOf(bench, cause);
  if (bench.edit) {
    const words = "*Compare the two outcomes.* This is the first step that your edit changes.";
    return { tag: "The same run again", words, main: session.cursor < notes.end ? toTheEnd(bench) : usual.main };
  }
  const ending = endingOf(bench);
  if (ending) {
    const main = { label: "Why?", press: () => bench.askWhy({ about: "ending" }, ending.words) };
    return { tag, words: "*Find the line that did this.* Click a value to ask why.", main };
  }
  const isWrong = session.cursor === notes.wrong_step;
  const hasOwnCode = bench.code?.blocks.some((block) => !bench.book.functions[block.function].file);
  if (!bench.hop && hasOwnCode && (isWrong || differences.some(({ step }) => step === session.cursor))) {
    const words = isWrong ? "The check has found a mistake in this step." : "This step differs from Raft.";
    const main = { label: "Why?", press: () => bench.askWhy({ about: "step" }, words) };
    return { tag, words: `*${words}* Click a value to ask why.`, main };
  }
  const main = bench.isBeforeFailure ? { label: "Step", press: () => bench.showFailure(true) } : usual.main;
  return { tag, words: "*Step through it.* Click a line to run to it, or a value to ask why.", main };
}

/** @param {Bench} bench */
function toTheEnd(bench) {
  return { label: "See how it ends", press: () => bench.goTo(bench.book.notes.end) };
}

/**
 * Put the sentences of a cause beside the button that leads to the next one.
 * @param {Bench} bench
 * @param {Cause} cause
 * @returns {Strip}
 */
function causeStripOf(bench, cause) {
  const { causes, book: { functions, notes }, session } = bench;
  const { headline, fact, marks, is_about_a_method } = cause;
  const words = markup`<b class="rl-wb-cause">${withCode(headline)}</b>${" "}${withCode(fact)}`;
  let label = marks.length > 1 ? "Edit these lines" : `Edit line ${marks[0]?.line}`;
  if (is_about_a_method) label = "Edit this method";
  const edit = marks.length > 0 &&
    { label, press: () => bench.openInCell(functions[marks[0].function], marks[0].line) };
  const next = (causes.indexOf(cause) + 1) % causes.length;
  const onward = causes.length > 1 &&
    { label: next ? "Why else?" : "Start again", isQuiet: !next, press: () => bench.showCause(causes, next) };
  const ending = toTheEnd(bench);
  const controls = session.cursor === notes.wrong_step && session.cursor < notes.end && !bench.showsFailure &&
    markup`<button class="rl-button rl-wb-differs" click=${ending.press}>${ending.label}</button>`;
  return {
    tag: "Why?",
    words,
    main: onward || edit,
    choices: onward && edit ? [{ ...edit, isQuiet: true }] : [],
    controls,
  };
}

/**
 * Tell a trail, and offer to edit the line that it has reached.
 * @param {Bench} bench
 * @param {Trail} trail
 * @returns {Strip}
 */
function trailStripOf(bench, trail) {
  const marked = bench.code?.blocks.find((block) => block.is_marked);
  const source = marked && bench.book.functions[marked.function];
  const line = markedLineOf(marked);
  const main = source && !source.file && line
    ? { label: `Edit line ${line}`, press: () => bench.openInCell(source, line) }
    : { label: "Start again", press: () => bench.shortenTrail(0), isQuiet: true };
  return { tag: "Why?", words: trailPart(bench, trail), main };
}

/** @param {Bench} bench */
function differenceButtonPart(bench) {
  const { tape, cursor } = bench.session;
  const all = bench.book.differences.filter(({ step }) => step < tape.first || tape.isOnBranch(step));
  const place = bench.trail ? -1 : all.findIndex(({ step }) => step === cursor);
  const next = all[(place + 1) % all.length];
  if (!next || (next.step === cursor && !bench.trail)) return undefined;
  const label = `${next === all[0] ? "First" : "Next"} step that differs from Raft`;
  return markup`<button class="rl-button rl-wb-differs" click=${() => bench.goTo(next.step)}>${label}</button>`;
}

/**
 * Describe the answers so far as one sentence.
 * @param {Bench} bench
 * @param {Trail} trail
 */
function trailPart(bench, trail) {
  const { code, book } = bench;
  const { start, stops, isHarm } = trail;
  const clauses = stops.map(({ hop }, place) => {
    const isLast = place === stops.length - 1;
    const isCut = stops.length > LONGEST_WHOLE_TRAIL && place > 0 && place < stops.length - 2;
    const returnHere = () => bench.shortenTrail(place + 1);
    const badge = markup`
      <button class="rl-wb-badge" title=${hop.words.replaceAll("`", "")} click=${returnHere}>${place + 1}</button>`;
    const words = place === 0 && hop.words === start ? "it got that value" : hop.words;
    const joint = markup`<span class="rl-wb-joint">${place ? ", because " : " because "}</span>`;
    return markup`<span>${joint}${badge}<span data-last=${isLast}>${isCut ? "…" : withCode(words)}</span></span>`;
  });
  const { other } = stops[stops.length - 1];
  const block = code?.blocks.find((each) => each.is_marked);
  const place = block ? placeOf(block, book.functions[block.function]) : "";
  const question = other &&
    markup`<button class="rl-wb-other" click=${() => bench.askOtherQuestion()}>${OTHER_QUESTIONS[other]}</button>`;
  const isAlarming = isHarm && !book.notes.stall;
  const opening = markup`<strong data-harm=${isAlarming}>${withCode(start)}</strong>`;
  return markup`<span class="rl-wb-trail">${opening}${clauses}${`${place}. `}${question}</span>`;
}

/**
 * @param {CodeBlock} block
 * @param {CodeFunction} source
 */
function placeOf(block, { name, file }) {
  const line = markedLineOf(block);
  if (file) return ` in Raft’s own ${name}`;
  return line ? ` in line\u00a0${line}` : ` in ${name}`;
}

/** @param {StepCode} [code] */
export function failurePart(code) {
  if (!code) return undefined;
  const { actor, blocks } = code;
  const lines = blocks.flatMap((block) => Object.values(block.lines));
  const error = lines.findLast((line) => line.error)?.error;
  const words = error ? ` It raises ${error}` : " The step cannot happen, so the run ends here.";
  return markup`<p><strong data-harm="true">${`In the next step, ${actor}’s handler fails.`}</strong>${words}</p>`;
}
