"""Facts about two leaders of one term, as unsafe quorums allow. Their entries can share an index and a term."""

from raft_lab.raft import messages as rpc
from raft_lab.sim.narration.facts.server_step import ServerStep, entry_at
from raft_lab.sim.narration.wording import Entries, Fact


def meets_rival(step: ServerStep) -> list[Fact]:
    """Say that a leader steps down for another leader of its own term, if it does."""
    m = step.message
    if step.traits.is_relative and isinstance(m, rpc.AppendEntries) and m.term == step.old.current_term:
        return [step.fact("because_rival", rival=m.src)]
    return []


def _may_confuse_entries(step: ServerStep) -> bool:
    """Return whether a follower may take its own entry for another one of the leader's. In Raft, it never does."""
    return step.traits.is_relative or step.traits.is_page or bool(step.traits.rules_off)


def unstored_entry(step: ServerStep, m: rpc.AppendEntries) -> Fact | None:
    """Name the first entry of an accepted or ignored message that is not in the follower's log, if there is one."""
    # The copies of a shop without Raft have term 0, and no log. A run that is read from logs may lack entries.
    if not _may_confuse_entries(step) and (m.term == 0 or step.traits.is_read_from_logs):
        return None
    log = step.new.log
    for index, sent in enumerate(m.entries, start=m.prev_log_index + 1):
        own = entry_at(log, index)
        if index >= log.first_index and own != sent:
            kind = "mistakes_entry" if own is not None and own.term == sent.term else "does_not_store"
            return step.fact(kind, src=m.src, index=index)
    return None


def misread_commit(step: ServerStep, m: rpc.AppendEntries, entries: Entries) -> Fact | None:
    """Name the first of these committed entries that is something else in the leader's log, if there is one."""
    leader = step.before.servers.get(m.src)
    if not _may_confuse_entries(step) or leader is None or not leader.is_leader or leader.current_term != m.term:
        return None
    for index in range(entries.first, entries.last + 1):
        own, theirs = entry_at(step.new.log, index), entry_at(leader.log, index)
        if own is not None and theirs is not None and own.value != theirs.value:
            return step.fact("misreads_commit", entries=entries, src=m.src, differing=index)
    return None
