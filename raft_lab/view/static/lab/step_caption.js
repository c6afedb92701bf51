/** What the band says about a step of a run. */

import { markup } from "../common/dom.js";
import { withNames } from "../common/short_names.js";

const END_OF_SENTENCE = /(?<=[.!?]) (?=[A-Z])/;

/**
 * @param {Session} session
 * @param {number} stepId
 * @param {import("./alarm.js").Alarm} alarm
 * @param {object} aside
 * @param {boolean} aside.hasGoal a reader with a goal tries it first, and so is not asked to guess first
 * @param {string} aside.verdict the text of a verdict, or "". The band does not repeat what it says of a disaster.
 * @returns {import("../frame/caption.js").CaptionTexts}
 */
export function captionOfStep(session, stepId, { disaster, isAnnouncing }, { hasGoal, verdict }) {
  const { tape, title, guide, playing, speed, live } = session;
  const { headline, reason } = disaster && isAnnouncing ? disaster : wordsOf(tape.step(stepId));
  const unsaid = reason.split(END_OF_SENTENCE).filter((sentence) => !isAnnouncing || !verdict.includes(sentence));
  const takesRemarks = !isAnnouncing && !(hasGoal && guide.isOpen);
  const remark = guide.remark?.step === stepId && takesRemarks ? guide.remark : undefined;
  // The name of a missing rule could give the answer away, so a title takes its place until the reader has guessed.
  const hidesChanges = Boolean(title) && guide.isOpen && !hasGoal;
  const { relative, modified, servers } = tape.frame(stepId);
  const isLineFull = disaster && !isAnnouncing && relative; // with the disaster and the algorithm's name
  return {
    note: disaster && !isAnnouncing ? withNames(servers, disaster.headline) : title,
    badges: badgesPart(relative?.name ?? "", hidesChanges || isLineFull ? "" : (modified ?? ""), session.heading),
    headline: withNames(servers, remark?.headline || headline),
    reason: withNames(servers, remark?.words || unsaid.join(" ")),
    isLoud: isAnnouncing,
    isFleeting: live ? !live.paused : playing && speed > 1,
  };
}

/**
 * @param {string} relative the name of the algorithm, unless it is Raft with majorities
 * @param {string} modified how the servers differ from ours, or ""
 * @param {string} heading
 */
function badgesPart(relative, modified, heading) {
  const namesRelative = relative !== "" && relative !== heading;
  if (!namesRelative && !modified) return undefined;
  return markup`
    ${namesRelative && markup`<span class="rl-relative" title=${relative}>${relative}</span>`}
    ${modified && markup`<span class="rl-modified" title=${modified}>${labelOf(modified, relative)}</span>`}`;
}

/**
 * Say how the servers differ from ours. A student's own handlers may well be Raft, so they are not called a change.
 * @param {string} modified such as "your code", "handlers of JonasShop" or "without durable vote"
 * @param {string} relative the name that stands before the label, or ""
 */
function labelOf(modified, relative) {
  if (modified.startsWith("your code")) return `running ${modified}`;
  if (modified.startsWith("handlers of ")) return `running the ${modified}`;
  return relative ? modified : `modified Raft: ${modified}`;
}

/**
 * Return a step's headline and reason. Older tapes have only the whole explanation, whose first sentence must do.
 * @param {Step} step
 */
function wordsOf({ headline, reason = "", sentence }) {
  if (headline) return { headline, reason };
  const [first, ...others] = sentence.split(END_OF_SENTENCE);
  return { headline: first || "This is how the cluster starts.", reason: others.join(" ") };
}
