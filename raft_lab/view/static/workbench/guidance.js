/** The workbench's words: what the strip asks for, and the trail as a sentence. They state only facts of the run. */

import { markup } from "../common/dom.js";
import { sentencesOf } from "../run/key_steps.js";
import { markedLineOf } from "./folding.js";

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
  return { ...strip, words: bench.remark || strip.words, controls: [strip.controls, differenceButtonPart(bench)] };
}

/**
 * @param {Bench} bench
 * @param {Strip} usual
 * @returns {Strip}
 */
function taskOf(bench, usual) {
  const { session, book: { notes, functions }, lab, trail } = bench;
  const tag = "Workbench";
  const edit = editMove(bench);
  const marked = bench.code?.blocks.find((block) => block.is_marked);
  const question = marked && !functions[marked.function].file &&
    (markedLineOf(marked) ? "Is the marked line right?" : "Is a line wrong or missing in the marked method?");
  if (trail) {
    const main = edit ?? { label: "Start again", press: () => bench.shortenTrail(0), isQuiet: true };
    const place = marked ? "The marked code is Raft’s own" : "No line did this";
    const lead = question || `${place}${edit && marked ? ", but yours also ran" : ""}.`;
    return { tag: "Why?", words: `*${lead}* Click a value to ask why.`, main };
  }
  if (bench.showsFailure) return { tag, words: "*Your handler fails here.* Click a value to ask why.", main: edit };
  const hasOtherTask = lab.tour.strip || lab.prediction.text || lab.model.get("progress")?.task;
  if (hasOtherTask || lab.narrator.action || session.playing) return hasOtherTask ? usual : { ...usual, tag };
  const toTheEnd = { label: "See how it ends", press: () => bench.goTo(notes.end) };
  if (bench.edit) {
    const words = "*Compare the two outcomes.* This is the first step that your edit changes.";
    return { tag: "The same run again", words, main: session.cursor < notes.end ? toTheEnd : usual.main };
  }
  const ending = endingOf(bench);
  // A stall's "Why?" would lead away from the code that differs from Raft.
  if (question && edit && !bench.hop && (!ending || ending.isStall)) {
    const controls = session.cursor === notes.wrong_step && session.cursor < notes.end &&
      markup`<button class="rl-button rl-wb-differs" click=${toTheEnd.press}>${toTheEnd.label}</button>`;
    return { tag, words: `*${question}* Click a value to ask why.`, main: edit, controls };
  }
  if (ending) {
    const main = { label: "Why?", press: () => bench.askWhy({ about: "ending" }, ending.words) };
    return { tag, words: "*Find the line that did this.* Click a value to ask why.", main };
  }
  if (session.cursor === notes.wrong_step && !bench.hop) {
    const words = "*The check has found a mistake in this step.* Click a value to ask why.";
    return { tag, words, main: session.cursor < notes.end ? toTheEnd : edit ?? usual.main };
  }
  const main = bench.isBeforeFailure ? { label: "Step", press: () => bench.showFailure(true) } : usual.main;
  return { tag, words: "*Step through it.* Click a line to run to it, or a value to ask why.", main };
}

/**
 * Return the button that opens the marked line in its cell. Without a marked line, it opens the student's handler.
 * @param {Bench} bench
 */
function editMove(bench) {
  const { code, book: { functions } } = bench;
  const own = code?.blocks.filter((block) => !functions[block.function].file) ?? [];
  const block = own.find((each) => each.is_marked) ?? own[0];
  const source = block && functions[block.function];
  if (!block || !source?.rows.length) return undefined;
  const line = markedLineOf(block);
  const label = line ? `Edit line ${line}` : "Edit your code";
  return { label, press: () => bench.openInCell(source, line || source.rows[0].number) };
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
 * Describe what the band says in place of the step's caption, if anything.
 * @param {Bench} bench
 */
export function trailPart(bench) {
  const { trail, code, book } = bench;
  if (!trail) return bench.showsFailure && code ? failurePart(code) : undefined;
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
  return markup`<p><strong data-harm=${isAlarming}>${withCode(start)}</strong>${clauses}${`${place}. `}${question}</p>`;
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

/** @param {StepCode} code */
function failurePart({ actor, blocks }) {
  const lines = blocks.flatMap((block) => Object.values(block.lines));
  const error = lines.findLast((line) => line.error)?.error;
  const words = error ? ` It raises ${error}` : " The step cannot happen, so the run ends here.";
  return markup`<p><strong data-harm="true">${`In the next step, ${actor}’s handler fails.`}</strong>${words}</p>`;
}

/** @param {string} words with code between backticks */
function withCode(words) {
  return words.split("`").map((piece, place) => (place % 2 ? markup`<code>${piece}</code>` : piece));
}
