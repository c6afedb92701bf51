/** Tell whether two entries at one index are the same, and what a step did to an entry of Paxos. */

/**
 * Are two entries at one index the same? In Raft, their terms tell. In Paxos, an entry stays the same under a new term.
 * @param {Pick<Entry, "term" | "identity"> | undefined} entry
 * @param {Pick<Entry, "term" | "identity"> | undefined} other
 */
export function isSameEntry(entry, other) {
  if (entry?.identity && other?.identity) return entry.identity === other.identity;
  return entry?.term === other?.term;
}

/**
 * Return what tells an entry apart from all others at its index. In a broken Raft, two entries can share a term.
 * @param {Entry} entry
 */
export function contentOf({ identity, term, text, beginning = text }) {
  return identity ?? `${term} ${beginning}`;
}

/**
 * Has an entry got another term, and otherwise stayed the same?
 * @param {Entry | undefined} old
 * @param {Entry | undefined} now
 */
export function hasNewTerm(old, now) {
  return old?.term !== now?.term && isSameEntry(old, now);
}

/**
 * Has a server of Paxos just become leader, and taken an entry from its votes? Its last entry is its own no-op.
 * @param {Server} old
 * @param {Server} now
 * @param {number} index
 */
export function cameWithVote(old, now, index) {
  const entry = now.log[index];
  const isElected = old.role === "candidate" && now.role === "leader";
  return isElected && entry?.identity !== undefined && index < now.last_index && !isSameEntry(old.log[index], entry);
}

/**
 * Is a message the answer to a request for a vote?
 * @param {Pick<Message, "kind">} message
 */
export function isVote({ kind }) {
  return kind === "RequestVoteReply" || kind === "VoteWithEntries";
}
