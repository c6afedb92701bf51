/** Find the key steps of a run on the tape, and the words for a step. */

/** @typedef {{headline: string, reason: string}} Words */
/**
 * A key step with its id on the tape.
 * @typedef {Words & {step: number, server?: string}} Stop
 */

/** The marks at which "Next event" stops. `marks.py` has the same list. */
export const EVENT_MARKS = ["election", "leader", "commit", "crash", "install", "violation"];
/** Play tells the steps with these marks, too. */
const OTHER_NEWS = ["term", "step-down", "overwrite", "snapshot", "move", "ticket", "answer"];
/** With more letters than this, a reason needs very small type. */
export const LONGEST_REASON = 200;
const MOST_MARKED_STOPS = 7;
const END_OF_SENTENCE = /(?<=[.!?]) (?=[A-Z])/;

/**
 * Return where to stop on the way from one step to a later one. The last stop is always that later step.
 * @param {Tape} tape
 * @param {number} from
 * @param {number} to
 * @param {KeyStep[]} [keySteps] without them, the run stops at its last few elections, commits and faults
 * @returns {Stop[]}
 */
export function stopsBetween(tape, from, to, keySteps) {
  const path = tape.path(to).slice(tape.depth(from));
  const withOwnWords = (/** @type {number} */ step) => ({ step, ...wordsOf(tape.step(step)) });
  if (!keySteps) {
    const marked = path.slice(1, -1).filter((id) => isEvent(tape.step(id)));
    return [...marked.slice(-MOST_MARKED_STOPS), to].map(withOwnWords);
  }
  const onPath = keySteps.filter(({ after }) => after >= 0 && after < path.length);
  const stops = onPath.map(({ after, ...words }) => ({ step: path[after], ...words }));
  return stops.at(-1)?.step === to ? stops : [...stops, withOwnWords(to)];
}

/**
 * End a run with a conclusion. It shares the last caption if there is room, and otherwise takes one more press.
 * @param {Stop[]} stops
 * @param {Words} conclusion either part may be ""
 * @returns {Stop[]}
 */
export function withConclusion(stops, conclusion) {
  const last = stops[stops.length - 1];
  const headline = conclusion.headline || last.headline;
  const reason = reasonBelow(headline, [last.headline, last.reason, conclusion.reason]);
  const addsNothing = reason === last.reason;
  if (addsNothing || reason.length <= LONGEST_REASON) return [...stops.slice(0, -1), { ...last, headline, reason }];
  return [...stops, { ...last, headline, reason: conclusion.reason }];
}

/**
 * Join texts, and leave out each sentence that the headline or an earlier text has.
 * @param {string} headline
 * @param {string[]} texts
 */
export function reasonBelow(headline, texts) {
  const said = sentencesOf(headline);
  return [...new Set(texts.flatMap(sentencesOf))].filter((sentence) => !said.includes(sentence)).join(" ");
}

/** @param {string} text */
export function sentencesOf(text) {
  return text.split(END_OF_SENTENCE).filter(Boolean);
}

/**
 * Is this step an election, a commit, a crash or the like?
 * @param {Step} step
 */
export function isEvent({ marks }) {
  return marks.some((mark) => EVENT_MARKS.includes(mark));
}

/**
 * Does Play tell this step? It passes over the others in silence.
 * @param {Step} step
 */
export function isNews(step) {
  return isEvent(step) || Boolean(step.chosen) || step.marks.some((mark) => OTHER_NEWS.includes(mark));
}

/**
 * Return a step's headline and reason. Older tapes have only the whole explanation, whose first sentence must do.
 * @param {Step} step
 * @returns {Words}
 */
export function wordsOf({ headline, reason = "", sentence }) {
  if (headline) return { headline, reason };
  const [first, ...others] = sentencesOf(sentence);
  return { headline: first || "This is how the cluster starts.", reason: others.join(" ") };
}
