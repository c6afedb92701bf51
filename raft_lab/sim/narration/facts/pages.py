"""Correct the facts about a page. The usual ones assume that a server sends and saves what the lab's Raft does."""

from dataclasses import replace

from raft_lab.raft import Server, messages as rpc
from raft_lab.raft.state import REBUILDS_UP_TO, Candidate, Leader
from raft_lab.sim import actions
from raft_lab.sim.narration.facts.server_step import ServerStep
from raft_lab.sim.narration.wording import Entries, Fact, message_name

_REFUSALS = ("refuses_old_term", "vote_is_taken", "log_is_newer", "does_not_vote", "ignores_candidate")


def true_of_page(step: ServerStep, facts: list[Fact]) -> list[Fact]:
    """Return the facts of a step, without claims about what the page has not done."""
    m = step.message
    facts = [_corrected(step, without_kept_entries(step, fact)) for fact in facts if fact.kind != "because_leads"]
    if isinstance(m, rpc.RequestVote | rpc.AppendEntries) and not _recipients(step, *rpc.ANSWERS):
        facts = [fact for fact in facts if fact.kind not in _REFUSALS]
        return [*facts, step.fact("sends_no_reply", what=message_name(m))]
    return facts


def _recipients(step: ServerStep, *kinds: type) -> frozenset[str]:
    return frozenset(m.dst for m in step.done.sent if isinstance(m, kinds))


def _corrected(step: ServerStep, fact: Fact) -> Fact:
    peers = frozenset(step.before.servers) - {step.name}
    asked = _recipients(step, rpc.RequestVote)
    is_candidate = isinstance(step.action, actions.Timeout) and isinstance(step.new.role, Candidate)
    has_noted = step.new.extra != step.old.extra  # in a field that the lab does not show
    match fact.kind:
        case "sends_heartbeats" if skipped := peers - _recipients(step, rpc.AppendEntries):
            return step.fact("skips_heartbeats", skipped=skipped)
        case "campaigns" if asked == peers:
            return fact
        case "campaigns" | "does_nothing" | "new_term" if is_candidate:
            return step.fact("is_candidate", term=step.new.current_term, asked=asked or "nobody")
        case "refuses_old_term" if any(map(_says_yes, step.done.sent)):
            return step.fact("acts_on_old", **fact.data)
        case "too_late" if step.done.sent:
            return step.fact("acts_on_old", **fact.data)
        case "too_late" | "ignores_as_follower" | "ignores_as_leader" | "ignores_as_no_leader" if has_noted:
            return step.fact("receives", what=fact.data["what"])
        case "retries" | "known_refusal" | "stays_there":
            return _after_refusal(step, fact)
        case "deletes" if not _has_conflict(step):
            return step.fact("deletes_needlessly", **fact.data)
        case "deletes_needlessly" if _has_conflict(step):
            return step.fact("deletes", **fact.data)
        case "stores_from" if not _are_from_message(step, fact.data["entries"]):
            return step.fact("stores", entries=fact.data["entries"])
        case "voted_already":  # voted_for may be left over from an earlier term
            return step.fact("vote_is_taken", candidate=fact.data["candidate"], other=step.new.voted_for)
        case "votes" if step.new.voted_for != fact.data["candidate"]:
            return step.fact("votes_unrecorded", **fact.data)
        case "crashes" | "loses_data" if _keeps_more_than_its_disk(step):
            return step.fact("crashes_with_more")
    return fact


def _keeps_more_than_its_disk(step: ServerStep) -> bool:
    kept = step.new
    if REBUILDS_UP_TO in kept.extra:  # etcd has noted that, and not the page
        kept = replace(kept, extra=kept.extra.without(REBUILDS_UP_TO))
    return kept != Server.crashed(step.old) and kept.on_disk == step.old.on_disk


def without_kept_entries(step: ServerStep, fact: Fact) -> Fact:
    """Leave out the entries at the end that have not changed. A server may overwrite the middle of its log."""
    if fact.kind not in ("deletes", "stores", "stores_from"):
        return fact
    first, last = fact.data["entries"]
    old, new = dict(step.old.log), dict(step.new.log)
    while last > first and old.get(last) == new.get(last):
        last -= 1
    return replace(fact, data={**fact.data, "entries": Entries(first, last)})


def _are_from_message(step: ServerStep, stored: Entries) -> bool:
    m = step.message
    sent = dict(enumerate(m.entries, start=m.prev_log_index + 1)) if isinstance(m, rpc.AppendEntries) else {}
    return all(step.new.log.entry(index) == sent.get(index) for index in range(stored.first, stored.last + 1))


def _says_yes(reply: rpc.Message) -> bool:
    return getattr(reply, "vote_granted", False) or getattr(reply, "success", False)


def _after_refusal(step: ServerStep, fact: Fact) -> Fact:
    """Say that a leader goes back only if it does. If it does not, only the page knows why."""
    assert step.message is not None
    peer, old, new = step.message.src, step.old.role, step.new.role
    leads = isinstance(old, Leader) and isinstance(new, Leader)
    if leads and new.progress[peer].next_index < old.progress[peer].next_index:  # type: ignore[union-attr]
        return fact
    return step.fact("receives", what=message_name(step.message))


def _has_conflict(step: ServerStep) -> bool:
    """Return False if the server has received entries, and nothing in that message contradicts its log."""
    m, log = step.message, step.old.log
    if not isinstance(m, rpc.AppendEntries):
        return True
    terms = enumerate([m.prev_log_term, *(entry.term for entry in m.entries)], start=m.prev_log_index)
    return any(index <= log.last_index and not log.matches(index, term) for index, term in terms)
