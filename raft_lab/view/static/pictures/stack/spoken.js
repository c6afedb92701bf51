/** What screen readers say for a frame of the stack. */

/**
 * @param {StackFrame} frame
 * @param {boolean} showsLogs
 */
export function stackWords({ cards, record, servers }, showsLogs) {
  const revision = record.revision ? `, at revision ${record.revision}` : "";
  const logs = showsLogs ? servers.map(logWords) : [];
  return [...cards.map(cardWords), `${record.title}: ${record.value}${revision}.`, ...logs].join(" ");
}

/** @param {StackCard} card */
function cardWords({ name, says, look, person, seat }) {
  if (look === "terminal" && !says) return `${name} shows no answer.`;
  const words = look === "frozen" ? `${name} is frozen.` : `${name}: “${says}”`;
  return seat ? `${words} ${person} has a ticket for seat ${seat}.` : words;
}

/** @param {StackServer} server */
function logWords({ name, role, trouble, entries, erased }) {
  const words = `${name}, ${trouble || role}, has ${entries.map(entryWords).join("; ") || "no new entry"}.`;
  return erased ? `${words} It has erased the committed entry ${erased.index} of ${erased.writer}.` : words;
}

/** @param {StackEntry} entry */
function entryWords({ index, text, is_committed, has_failed }) {
  const state = is_committed ? "committed" : "pending";
  return `entry ${index}, ${text.trim()}, ${has_failed ? "committed, but its check failed" : state}`;
}
