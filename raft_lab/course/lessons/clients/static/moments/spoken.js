/** What screen readers say for the bars. */

/**
 * Tell in which order the bars begin and end. That alone decides which orders the points can have.
 * @param {MomentsPuzzle} puzzle
 */
export function spokenBars({ requests }) {
  const events = requests.flatMap(({ customer, words, reply, begin, end }) => [
    { at: begin, sentence: `${words}.` },
    { at: end, sentence: `${customer} gets the reply “${reply}”.` },
  ]);
  const sentences = events.sort((one, other) => one.at - other.at).map(({ sentence }) => sentence);
  return `Each bar lasts from a request to its reply. From earlier to later: ${sentences.join(" ")}`;
}
