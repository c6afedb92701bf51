"""Facts about an election in Paxos: whose term it is, what a vote carries, and what the new leader chooses."""

from collections.abc import Iterator, Sequence

from raft_lab.base.words import names
from raft_lab.raft import Entry, Noop, messages as rpc
from raft_lab.raft.relatives.paxos import OwnTerms
from raft_lab.sim.narration.facts.commands import operation_of
from raft_lab.sim.narration.facts.paxos_state import reported_logs
from raft_lab.sim.narration.facts.server_step import ServerStep, entry_at
from raft_lab.sim.narration.machine_words import has_own_words, words_of
from raft_lab.sim.narration.wording import Fact, entries_text, shortened

_MAX_ENTRIES_LISTED = 3  # more entries are only counted, and more choices are told only as changes of the log


def term_ownership(step: ServerStep) -> Iterator[Fact]:
    """Say that a candidate owns its new term, if it does, and which terms it has skipped."""
    behaviour = step.before.behaviour
    owns_terms = step.traits.algorithm == "Paxos" or (isinstance(behaviour, type) and issubclass(behaviour, OwnTerms))
    members, term = step.old.configuration.members, step.new.current_term
    if not owns_terms or step.name not in members or step.name != members[(term - 1) % len(members)]:
        return
    skipped = range(step.old.current_term + 1, term)
    if 0 < len(skipped) < len(members):
        yield step.fact("skips_to_own_term", term=term, skipped=_terms_text(skipped))
    else:
        yield step.fact("owns_term", term=term)


def _terms_text(terms: range) -> str:
    if len(terms) == 1:
        return f"term {terms[0]}"
    if len(terms) == 2:
        return f"terms {terms[0]} and {terms[1]}"
    return f"terms {terms[0]} to {terms[-1]}"


# Votes


def vote_is_sent(step: ServerStep, request: rpc.RequestVote) -> Iterator[Fact]:
    """Say why Raft would have refused a vote that was granted, and what the vote carries."""
    votes = [m for m in step.outgoing() if isinstance(m, rpc.RequestVoteReply) and m.dst == request.src]
    if not votes or not votes[0].vote_granted:
        return
    log = step.old.log
    if (request.last_log_term, request.last_log_index) < (log.last_term, log.last_index):
        is_shorter = request.last_log_index < log.last_index
        yield step.fact("although_shorter" if is_shorter else "although_older", candidate=request.src)
    carried = carried_by(votes[0])
    if carried and carried == log.after(0):
        yield step.fact("vote_carries_log", count=entries_text(len(carried)))


def carried_by(m: rpc.Message | None) -> tuple[Entry, ...]:
    """Return the entries in a vote. Any other message has none."""
    return m.entries if isinstance(m, rpc.VoteWithEntries) else ()


def news_in(vote: rpc.Message | None, candidate_log: Sequence[Entry]) -> dict[int, Entry]:
    """Return the entries of a vote whose commands the candidate does not have at the same index, by index."""
    return {
        index: entry
        for index, entry in enumerate(carried_by(vote), start=1)
        if index > len(candidate_log) or candidate_log[index - 1].value != entry.value
    }


def vote_brings_news(step: ServerStep) -> Iterator[Fact]:
    """Say which entries arrive with a vote that the candidate does not have."""
    news = news_in(step.message, step.old.log.after(0))
    if not news:
        return
    if len(news) > _MAX_ENTRIES_LISTED:
        listed = entries_text(len(news))
    else:
        listed = names([f"{_called(step, entry)} as entry {index}" for index, entry in news.items()])
    yield step.fact("vote_brings", news=listed, indexes=tuple(news))


def _called(step: ServerStep, entry: Entry) -> str:
    """Return what the full text calls the content of an entry."""
    if isinstance(entry.value, Noop):
        return "a no-op"
    op = operation_of(entry.value)
    if op is None:
        return "the start of a session"
    behaviour = step.before.behaviour
    name = words_of(behaviour).name(op) if has_own_words(behaviour) else ""
    return name or f'"{shortened(str(op))}"'


# The new leader's choices


def logs_from_votes(step: ServerStep) -> list[tuple[Entry, ...]]:
    """Return the voters' logs that a server knows when it becomes leader."""
    if step.diff.changes_term:
        return []  # it has won at once, and what it remembers is from an earlier election
    logs = reported_logs(step.old)
    if step.message is not None and step.message.term == step.new.current_term:
        logs.append(carried_by(step.message))
    return logs


def entries_at(logs: Sequence[Sequence[Entry]], index: int) -> list[Entry]:
    """Return what these logs have at one index."""
    return [log[index - 1] for log in logs if len(log) >= index]


def choices(step: ServerStep) -> list[Fact]:
    """Say what a new leader has chosen where it had a choice."""
    logs = [step.old.log.after(0), *logs_from_votes(step)]
    open_indexes = range(step.old.commit_index + 1, max(map(len, logs)) + 1)
    found = [fact for index in open_indexes if (fact := _choice(step, index, entries_at(logs, index)))]
    return found[:_MAX_ENTRIES_LISTED]


def _choice(step: ServerStep, index: int, known: list[Entry]) -> Fact | None:
    """Say what the leader has chosen from the `known` entries. Return None unless their terms differ."""
    known = sorted(known, key=lambda entry: entry.term, reverse=True)
    entry = entry_at(step.new.log, index)
    written = entry.value if entry else None
    chosen = next((entry for entry in known if entry.value == written), None)
    rival = next((entry for entry in known if entry.value != written), None)
    if chosen is None or rival is None or chosen.term == rival.term:
        return None
    about_rival = {"index": index, "rival": _called(step, rival), "rival_entry": rival, "rival_term": rival.term}
    kind = "chooses_latest" if chosen.term > rival.term else "chooses_older"
    return step.fact(kind, chosen=_called(step, chosen), chosen_term=chosen.term, **about_rival)
