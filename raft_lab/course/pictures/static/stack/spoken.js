/** What screen readers say for a frame of the stack. */

/**
 * @param {StackFrame} frame
 * @param {boolean} showsLogs
 */
export function stackWords({ cards, record, servers }, showsLogs) {
  const revision = record.revision ? `, at revision ${record.revision}` : "";
  const logs = showsLogs ? servers.map(logWords) : [];
  return [
    ...cards.flatMap((card) => [cardWords(card), ...trafficWords(card)]),
    `${record.title}: ${record.value}${revision}.`,
    ...logs,
  ].join(" ");
}

/** @param {StackCard} card */
function cardWords({ name, says, look, person, seat }) {
  if (look === "terminal" && !says) return `${name} shows no answer.`;
  const words = look === "frozen" ? `${name} is frozen.` : `${name}: “${says}”`;
  return seat ? `${words} ${person} has a ticket for seat ${seat}.` : words;
}

/**
 * Tell what was typed into a program, and what is on its wire.
 * @param {StackCard} card
 */
function trafficWords({ command, label }) {
  return [command && `Its command: ${command}.`, label && `Its wire is labelled “${label.words}”.`].filter(
    Boolean,
  );
}

/** @param {StackServer} server */
function logWords({ name, term, role, trouble, vote, entries, erased, missed = [] }) {
  return [
    `${name}, ${trouble || role} in term ${term}, has ${entries.map(entryWords).join("; ") || "no new entry"}.`,
    ...missed.map((index) => `It has missed entry ${index}.`),
    erased && `It has erased the committed entry ${erased.index} of ${erased.writer}.`,
    vote && `In the election: “${vote}”.`,
  ].filter(Boolean).join(" ");
}

/** @param {StackEntry} entry */
function entryWords({ index, term, text, is_committed, has_failed }) {
  const state = is_committed ? "committed" : "pending";
  return `entry ${index} of term ${term}, ${text.trim()}, ${has_failed ? "committed, but its check failed" : state}`;
}
