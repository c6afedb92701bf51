"""The question "What does a follower do with this AppendEntries?" (sections 5.1 and 5.3).

The options include the reply. Otherwise, "the log stays the same" would be right for most kinds of message.
Every question offers the unchanged log with both replies, so that their presence gives nothing away.
"""

from dataclasses import replace
from enum import Enum, auto
from typing import NamedTuple

from raft_lab.course.problems.dice import Dice
from raft_lab.course.problems.options import OPTIONS, Guess, Trap, as_question, misconceptions_of, wrong_guesses
from raft_lab.course.problems.plans import plan_history
from raft_lab.course.problems.problem import DrawnRequest, LogRow, Problem, Slide
from raft_lab.course.problems.runs import Played, play, terms_in
from raft_lab.raft import Server
from raft_lab.raft.messages import AppendEntries, AppendEntriesReply
from raft_lab.raft.state import Receive
from raft_lab.sim.given_logs.terms import Terms, entries, indexes, shared_length


class Case(Enum):
    """How a message relates to the follower's term and log."""

    OLD_TERM = auto()
    GAP = auto()
    MISMATCH = auto()
    HEARTBEAT = auto()
    NOTHING_NEW = auto()
    CONFLICT = auto()
    EXTENSION = auto()


CASES = [*Case, Case.NOTHING_NEW, Case.CONFLICT, Case.CONFLICT]

_REFUSED = (Case.OLD_TERM, Case.GAP, Case.MISMATCH)
_LONGEST_OPTION = 7
_AT_THE_END = "New entries always go at the end of the log."
_ONE_TOO_EARLY = "The first new entry goes at the previous index."
_ANY_TERM = "If the logs match, the message's term does not matter."
_ANY_PREVIOUS_ENTRY = "Any entry at the previous index passes the check."
_ALWAYS_CUTS = "A follower's log must end where the message ends."
_REFUSES_CONFLICT = "A follower refuses entries that conflict with its own."
_KEEPS_THE_REST = "The entries after a conflict can stay."

TRAPS = {
    _ANY_TERM: Trap("any-term", [Case.OLD_TERM], places=(0, 2)),
    _ANY_PREVIOUS_ENTRY: Trap("any-previous-entry", [Case.MISMATCH], places=(1, 3)),
    _ALWAYS_CUTS: Trap("always-cuts", [Case.HEARTBEAT, Case.NOTHING_NEW, Case.NOTHING_NEW]),
    _REFUSES_CONFLICT: Trap("refuses-conflict", [Case.CONFLICT]),
    _KEEPS_THE_REST: Trap("keeps-the-rest", [Case.CONFLICT]),
}


class FollowerResult(NamedTuple):
    """A follower's reply, and its log afterwards."""

    accepts: bool
    log: Terms

    @property
    def label(self) -> str:
        """The reply in a word."""
        return "Accepts" if self.accepts else "Refuses"

    def __str__(self) -> str:
        return f"{self.label}: {' '.join(map(str, self.log))}"


def attempt(dice: Dice, case: Case) -> Problem | None:
    """Return a question about a random history, or None if that history does not fit the case."""
    plan = plan_history(dice, servers=3, leaders=dice.between(2, 4))
    now = plan[-1]
    sender = dice.choice(plan) if case is Case.OLD_TERM else now
    name = dice.choice([name for name in now.logs if name not in (sender.leader, now.leader)])
    log = now.logs[name]
    prev = dice.between(1, len(sender.log))
    count = 0 if case is Case.HEARTBEAT else dice.between(1, 3)
    request = DrawnRequest(sender.term, prev, sender.log[prev - 1], sender.log[prev : prev + count])
    if len(log) < 3 or len(request.entries) < count or _case_of(log, now.term, request) is not case:
        return None
    if case is Case.OLD_TERM and _case_of(log, request.term, request) not in (Case.CONFLICT, Case.EXTENSION):
        return None  # only its term must keep the message from changing the log
    spliced = _spliced(log, request)
    right = FollowerResult(case not in _REFUSED, spliced if case in (Case.CONFLICT, Case.EXTENSION) else log)
    wrong = wrong_guesses(dice, right, _beliefs(log, request, case))
    if spliced == log or len(wrong) < OPTIONS - 1:
        return None

    played = play(plan)
    assert _delivered(played, sender.leader, name, request) == right, "the engine must confirm the answer"
    wrong.sort(key=lambda guess: guess.answer.log != log)
    guesses = dice.shuffled([Guess(right), *wrong[: OPTIONS - 1]])
    shown = Slide((LogRow(name, log, note=f"is in term {now.term}"),), request=request)
    reason = _reason(name, log, now.term, request)
    words = [(str(guess.answer), _because(guess, right, request, reason)) for guess in guesses]
    return Problem(
        as_question(f"How does {name} reply, and what is its log afterwards?", guesses, words),
        f"{name} is in term {now.term}, and follows Figure 2. It gets this AppendEntries, which may be a late one.",
        shown,
        misconceptions_of(guesses),
        run=_run(shown, request, case, right),
        history=played.slides,
        option_logs=tuple(guess.answer.log for guess in guesses),
        option_labels=tuple(guess.answer.label for guess in guesses),
    )


def _spliced(log: Terms, request: DrawnRequest) -> Terms:
    """Return the log with the message's entries in place of everything after the previous entry."""
    return log[: request.prev_log_index] + request.entries


def _case_of(log: Terms, term: int, request: DrawnRequest) -> Case:
    if request.term < term:
        return Case.OLD_TERM
    if request.prev_log_index > len(log):
        return Case.GAP
    if log[request.prev_log_index - 1] != request.prev_log_term:
        return Case.MISMATCH
    if not request.entries:
        return Case.HEARTBEAT
    spliced = _spliced(log, request)
    shared = shared_length(log, spliced)
    if shared == len(spliced):
        return Case.NOTHING_NEW
    return Case.EXTENSION if shared == len(log) else Case.CONFLICT


def _delivered(played: Played, sender: str, follower: str, request: DrawnRequest) -> FollowerResult:
    """Return what the engine does with the message."""
    prev = request.prev_log_index
    sent = played.leaders_logs[request.term].after(prev)[: len(request.entries)]
    message = AppendEntries(sender, follower, request.term, prev, request.prev_log_term, sent, leader_commit=0)
    outcome = Server.step(played.cluster[follower], Receive(message))
    (reply,) = outcome.messages
    assert isinstance(reply, AppendEntriesReply)
    return FollowerResult(reply.success, terms_in(outcome.state.log))


def _beliefs(log: Terms, request: DrawnRequest, case: Case) -> dict[str, FollowerResult]:
    prev, new = request.prev_log_index, request.entries
    spliced = _spliced(log, request)
    beliefs = {}
    match case:
        case Case.OLD_TERM:
            beliefs[_ANY_TERM] = FollowerResult(True, spliced)
            beliefs["A follower stores the entries before it checks the term."] = FollowerResult(False, spliced)
        case Case.GAP:
            filled = log + (request.prev_log_term,) * (prev - len(log)) + new
            beliefs["A follower can fill a gap with the previous term."] = FollowerResult(True, filled)
            beliefs["The follower goes back by one entry when it refuses."] = FollowerResult(False, log[:-1])
        case Case.MISMATCH:
            corrected = (*log[: prev - 1], request.prev_log_term, *new)
            beliefs[_ANY_PREVIOUS_ENTRY] = FollowerResult(True, spliced)
            beliefs["The message also overwrites the previous entry."] = FollowerResult(True, corrected)
            beliefs["A follower deletes entries when the check fails."] = FollowerResult(False, log[: prev - 1])
        case Case.CONFLICT:
            kept = log[: shared_length(log, spliced)]
            beliefs[_KEEPS_THE_REST] = FollowerResult(True, spliced + log[len(spliced) :])
            beliefs[_REFUSES_CONFLICT] = FollowerResult(False, log)
            beliefs["A follower skips every index that it already has."] = FollowerResult(
                True, log + spliced[len(log) :]
            )
            beliefs["After deleting, a follower needs another message."] = FollowerResult(False, kept)
            beliefs["A follower stores entries only once they are committed."] = FollowerResult(True, log)
        case Case.HEARTBEAT | Case.NOTHING_NEW | Case.EXTENSION if prev < len(log):
            beliefs[_ALWAYS_CUTS] = FollowerResult(True, spliced)
            beliefs["The previous entry must be the follower's last one."] = FollowerResult(False, log)
            beliefs["A follower deletes extra entries, and asks again."] = FollowerResult(False, log[:prev])
            beliefs["A follower ignores a message that repeats an entry."] = FollowerResult(True, log)
    if case in _REFUSED:
        beliefs["Accepting means only that the message arrived."] = FollowerResult(True, log)
    beliefs[_AT_THE_END] = FollowerResult(True, log + new)
    if new and case not in _REFUSED:
        beliefs[_ONE_TOO_EARLY] = FollowerResult(True, log[: prev - 1] + new)
    return {belief: result for belief, result in beliefs.items() if 0 < len(result.log) <= _LONGEST_OPTION}


def _because(guess: Guess[FollowerResult], right: FollowerResult, request: DrawnRequest, reason: str) -> str:
    """Explain an option. The `reason` for the right one also refutes most of the others."""
    prev = request.prev_log_index
    if right.accepts and guess.misconception in (_AT_THE_END, _ONE_TOO_EARLY):
        return f"The previous index is {prev}, so the message's first entry belongs at index {prev + 1}."
    if not right.accepts and guess.answer == FollowerResult(True, right.log):
        last = prev + len(request.entries)
        return f"By accepting, the follower would confirm the sender's log up to entry {last}, which it does not have."
    return reason


def _reason(name: str, log: Terms, term: int, request: DrawnRequest) -> str:
    prev = request.prev_log_index
    spliced = _spliced(log, request)
    shared = shared_length(log, spliced)
    new = entries(shared + 1, len(spliced))
    match _case_of(log, term, request):
        case Case.OLD_TERM:
            return f"The message is from term {request.term}, not {term}. {name} refuses, and changes nothing."
        case Case.GAP:
            return f"{name} has no entry {prev}, so it refuses, and changes nothing."
        case Case.MISMATCH:
            found = f"{name}'s entry {prev} has term {log[prev - 1]}, not {request.prev_log_term}."
            return f"{found} It refuses, and changes nothing."
        case Case.HEARTBEAT:
            return f"Entry {prev} matches, so {name} accepts. A message without entries conflicts with nothing."
        case Case.NOTHING_NEW:
            repeated = entries(prev + 1, shared)
            return f"Entry {prev} matches, so {name} accepts. It already has {repeated}, and nothing conflicts."
        case Case.CONFLICT:
            return (
                f"Entry {prev} matches, but entry {shared + 1} conflicts. "
                f"{name} deletes {entries(shared + 1, len(log))}, and stores the leader's {new}."
            )
        case Case.EXTENSION:
            return f"Entry {prev} matches, and nothing conflicts. {name} appends only what it lacks: {new}."


def _run(shown: Slide, request: DrawnRequest, case: Case, result: FollowerResult) -> tuple[Slide, ...]:
    """Show the check that decides, and then the log before and after the message."""
    (row,) = shown.rows
    name, prev = row.name, request.prev_log_index
    kept = shared_length(row.log, result.log)
    if case is Case.OLD_TERM:
        check = replace(shown, headline=f"{name} first compares the message's term with its own.")
        remark = "A follower refuses every message from an older term."
    else:
        check = replace(shown, headline=f"{name} looks for term {request.prev_log_term} at index {prev}.", column=prev)
        remark = "The consistency check fails, so the leader must go back and retry."
    if result.accepts:
        remark = "A follower deletes entries only at a conflict: the same index with a different term."

    if not result.accepts:
        headline = f"{name} refuses, and keeps its log."
    elif result.log == row.log:
        headline = f"{name} accepts, and keeps its whole log."
    else:
        headline = f"{name} accepts, and stores {entries(kept + 1, len(result.log))}."
    before = LogRow(name, row.log, note="before", detail=f"it {row.note}", torn=indexes(kept + 1, len(row.log)))
    after = LogRow(name, result.log, note="afterwards", marked=indexes(kept + 1, len(result.log)))
    return check, replace(check, rows=(before, after), headline=headline, remark=remark)
