/** What the band says about a step of a run. */

import { markup } from "../common/dom.js";
import { withNames } from "../common/short_names.js";
import { badgePart } from "../frame/caption.js";
import { LONGEST_REASON, reasonBelow, sentencesOf, wordsOf } from "../run/key_steps.js";

/** @typedef {import("../run/key_steps.js").Words} Words */

/**
 * @param {Session} session
 * @param {number} stepId
 * @param {import("./alarm.js").Alarm} alarm
 * @param {object} aside
 * @param {boolean} aside.hasGoal a reader with a goal needs each step's reason, even while a question is open
 * @param {string} aside.verdict the text of a verdict, or "". The band does not repeat what it says of a disaster.
 * @param {Value} aside.clock the step's number and time, if the lab shows them here
 * @param {string} aside.innerAlarm the headline of a disaster that the band only mentions, or ""
 * @param {boolean} aside.tellsAStrip the caption of a strip's moment already names its harm
 * @returns {import("../frame/caption.js").CaptionTexts}
 */
export function captionOfStep(session, stepId, alarm, aside) {
  const { hasGoal, verdict, clock, innerAlarm, tellsAStrip } = aside;
  const { tape, title, guide, telling, playing, speed, live } = session;
  const { disaster, isAnnouncing, isImminent } = alarm;
  const keyStep = telling.stop?.step === stepId ? telling.stop : undefined;
  const remark = guide.remark?.step === stepId && !(hasGoal && guide.isOpen) ? guide.remark : undefined;
  const own = wordsOf(tape.step(stepId));
  let words = keyStep ?? { headline: remark?.headline || own.headline, reason: remark?.words ?? own.reason };
  const cause = keyStep ?? (tape.step(stepId).isMarked ? own : undefined);
  if (disaster && isAnnouncing && !(keyStep && tellsAStrip)) words = announcementOf(disaster, cause, verdict);
  if (isImminent) words = { headline: "", reason: "" };
  // The name of a missing rule could give the answer away, so a title takes its place until the reader has guessed.
  const hidesChanges = Boolean(title) && guide.isOpen && !hasGoal;
  const { relative, modified, servers } = tape.frame(stepId);
  const isLineFull = disaster && !isAnnouncing && relative; // with the disaster and the algorithm's name
  const badges = badgesPart(relative?.name ?? "", hidesChanges || isLineFull ? "" : (modified ?? ""), session.heading);
  // Key steps need the room of the quiet line. The end of an answer still names the missing rule.
  const isLong = keyStep !== undefined && words.reason.length > LONGEST_REASON;
  const isAnswered = telling.run.kind !== "past" && !telling.hasMore;
  const labels = telling.progress && !isAnswered ? undefined : badges;
  let note = isLong || telling.progress ? "" : title;
  if (disaster && !isAnnouncing) note = withNames(servers, disaster.headline);
  if (innerAlarm) note = `Warning: ${withNames(servers, innerAlarm)}`;
  return {
    note,
    badges: isLong || !(labels || clock) ? undefined : [labels, clock],
    headline: withNames(servers, words.headline),
    reason: withNames(servers, words.reason),
    isLoud: isAnnouncing,
    isFleeting: live ? !live.paused : playing && speed > 1 && !telling.isMoving,
  };
}

/**
 * Return the words for a disaster. Those of a key step come first, because they are the last link of its cause.
 * @param {Words} disaster
 * @param {Words | undefined} keyStep
 * @param {string} verdict
 * @returns {Words}
 */
function announcementOf({ headline, reason }, keyStep, verdict) {
  const unsaid = sentencesOf(reason).filter((sentence) => !verdict.includes(sentence));
  const cause = keyStep ? [keyStep.headline, keyStep.reason] : [];
  const whole = reasonBelow(headline, [...cause, ...unsaid]);
  return { headline, reason: keyStep && whole.length > LONGEST_REASON ? reasonBelow(headline, cause) : whole };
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
    ${modified && badgePart("rl-modified", labelOf(modified, relative))}`;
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
