/** The key steps of a double sale: each is a fault, or the calls that one worker makes in a row, or the last ticket. */

/** @typedef {import("./box_office.js").OfficeMove} OfficeMove */

/**
 * @param {OfficeMove[]} moves
 * @returns {{after: number, headline: string, reason: string}[]} `after` counts the moves from the beginning
 */
export function keyStepsOf(moves) {
  const causes = moves.slice(0, -1);
  const ends = moves.flatMap((move, position) => continues(move, causes[position + 1]) ? [] : [position + 1]);
  return ends.map((after, number) => ({ after, ...summaryOf(moves.slice(ends[number - 1] ?? 0, after)) }));
}

/**
 * @param {OfficeMove} move
 * @param {OfficeMove | undefined} next
 */
function continues(move, next) {
  return move.kind === "call" && next?.kind === "call" && move.customer === next.customer;
}

/** @param {OfficeMove[]} moves of one worker */
function summaryOf(moves) {
  const { customer, headline, reason } = moves[moves.length - 1];
  const subject = new RegExp(`^${customer}'s worker`);
  const earlier = moves.slice(0, -1).map((move, position) => {
    return move.headline.replace(subject, position ? "Then it" : "Before that, it");
  });
  return { headline, reason: [reason, ...earlier].join(" ").trim() };
}
