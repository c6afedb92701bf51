/** What a lab's strip says: the move of a tour, a goal, a question, or else how to go on. */

import { questionStrip } from "../frame/question.js";
import { goalStrip } from "./tasks.js";

const PAST = "The story so far";

/**
 * Return the strip. A tour brings its own buttons, and `Transport` adds the main button to the others.
 * @param {import("./lab.js").Lab} lab
 * @param {string} [awaited] what the main button waits for
 * @returns {import("../frame/strip.js").Strip}
 */
export function instructionOf(lab, awaited) {
  const { session: { telling }, parts } = lab;
  const strip = lab.task ?? taskOf(lab);
  if (awaited) return { ...strip, tag: `${strip.tag} · ${awaited}` };
  if (!telling.progress) return strip;
  const progress = parts.has("clock") ? `key ${telling.progress}` : telling.progress; // a clock counts single steps
  return { ...strip, tag: `${strip.tag} · ${progress}` };
}

/**
 * @param {import("./lab.js").Lab} lab
 * @returns {import("../frame/strip.js").Strip}
 */
function taskOf({ session, tour, prediction, narrator, story, transport, model, parts }) {
  const goal = model.get("progress");
  if (tour.strip) return tour.strip;
  if (goal?.task) return goalStrip(goal);
  if (prediction.text) {
    if (narrator.leadsOn && session.telling.run.kind === "past") return questionStrip(prediction.text, PAST);
    const awaitsGuess = session.guide.action?.isReady === false;
    return questionStrip(prediction.text, awaitsGuess ? "Your prediction · guess first" : undefined);
  }
  if (story.plan) return { tag: "A rule's story", words: "*Follow the run* from moment to moment." };
  const isAboutToAnnounce = session.telling.isFollowed && session.frame.disaster; // the last key step still moves
  if (narrator.action || isAboutToAnnounce || transport.isAtDisaster) {
    return { tag: PAST, words: "*See how this happened.*" };
  }
  if (session.isReadOnly) return { tag: "A recording", words: "*Go through the run,* step by step." };
  if (parts.showsAll && !parts.isLongPage) {
    return { tag: "Try it", words: "*Scroll down* for other views, the rules and the code." };
  }
  return { tag: "Try it", words: "*Let the cluster run,* or click a server to act on it." };
}
