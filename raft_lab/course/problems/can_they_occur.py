"""The question "Can these logs occur?" (sections 5.2 to 5.4).

Possible logs come from a run. Impossible ones differ from those of a run in one entry, and have a proof. Right and
wrong objections use the same words, so only the logs can tell them apart.
"""

from dataclasses import replace
from itertools import combinations, pairwise
from typing import NamedTuple

from raft_lab.base.words import names
from raft_lab.course.problems.dice import Dice
from raft_lab.course.problems.options import OPTIONS, Trap
from raft_lab.course.problems.plans import Reign, plan_history
from raft_lab.course.problems.problem import LogRow, Problem, Slide
from raft_lab.course.problems.runs import plain_rows, play
from raft_lab.sim.given_logs.contradictions import Impossibility, why_impossible
from raft_lab.sim.given_logs.terms import Logs, Terms, end_of, indexes, majority_of, shared_length
from raft_lab.view.questions import Option, Question

CASES = ["possible"] * 3 + ["matching", "leaders", "election"] * 2 + ["terms"]

_TEXT = "Can these logs exist at the same time?"
_GIVEN = "The cluster has only these three servers. Every new leader appends an entry at once, and no disk fails."
_HIGHEST_TERM = 6

_TERMS = "No: {}'s log is impossible in itself"
_MATCHING = "No: {} and {} break Log Matching"
_LEADERS = "No: term {} would need two leaders"
_ELECTION = "No: nobody could have won term {}"

_NO_CONFLICTS = "Entries at the same index must have the same term."
_AGREE_AGAIN = "Logs can differ, and then agree again."
_MATCHING_IS_ENOUGH = "All logs that satisfy Log Matching can occur."
_ANY_WINNER = "Any server could have won the last election."

TRAPS = {
    _NO_CONFLICTS: Trap("no-conflicts", ["possible"]),
    _AGREE_AGAIN: Trap("agree-again", ["matching"]),
    _MATCHING_IS_ENOUGH: Trap("matching-is-enough", ["leaders"]),
    _ANY_WINNER: Trap("any-winner", ["election"]),
}


class PossibleAnswer(NamedTuple):
    """An option, with the mistaken belief that leads to it if it is wrong."""

    text: str
    because: str
    misconception: str = ""


class Refutation(NamedTuple):
    """Why some logs are impossible.

    Attributes:
        text: the right option.
        overlooked: the mistaken belief of a student who answers "Yes".
        proof: its sentences. The first says what to see in the logs.
        marked: for some servers, the entries that show it.
    """

    text: str
    overlooked: str
    proof: tuple[str, ...]
    marked: dict[str, tuple[int, ...]]


def attempt(dice: Dice, case: str) -> Problem | None:
    """Return a question about a random history, or None if that history does not fit the case."""
    plan = plan_history(dice, servers=3, leaders=dice.between(3, 4), longest=5)
    last = plan[-1]
    if last.term > _HIGHEST_TERM or min(map(len, last.logs.values())) < 2:
        return None
    logs, refutation = last.logs, None
    if case != "possible":
        for logs in dice.shuffled(_with_one_change(last)):
            if refutation := _refutation(logs, case):
                break
        else:
            return None
    objections = {
        "terms": _skipped_terms(logs),
        "matching": _harmless_conflicts(logs),
        "leaders": _uneven_terms(logs),
        "election": _surprising_winner(logs, last),
    }
    wrong = dice.shuffled([dice.choice(found) for kind, found in objections.items() if found and kind != case])
    if case != "leaders" and not objections["leaders"] and dice.happens(0.8):
        return None  # otherwise, this objection would be right too often when it is offered
    if len(wrong) < OPTIONS - (2 if refutation else 1) or len(set(logs.values())) < len(logs):
        return None

    if refutation:
        fact = refutation.proof[0]
        others = dice.shuffled([PossibleAnswer(refutation.text, fact), *wrong[: OPTIONS - 2]])
        rows = tuple(LogRow(name, log, marked=refutation.marked.get(name, ())) for name, log in logs.items())
        run = (Slide(rows, "No run can produce these logs.", fact),)
        problem = _problem(logs, [PossibleAnswer("Yes", fact, refutation.overlooked), *others], run)
        return replace(problem, proof=refutation.proof)
    leaders = names([f"{reign.leader} leads term {reign.term}" for reign in plan])
    ending = Slide(plain_rows(logs), "These logs can occur.", "Every step of this run follows the rules.")
    yes = PossibleAnswer("Yes", f"They arise if {leaders}, and some messages are lost.")
    return _problem(logs, [yes, *wrong[: OPTIONS - 1]], (*play(plan).slides, ending))


def _problem(logs: Logs, answers: list[PossibleAnswer], run: tuple[Slide, ...]) -> Problem:
    options = tuple(Option(answer.text, not answer.misconception, answer.because) for answer in answers)
    misconceptions = tuple(answer.misconception for answer in answers)
    return Problem(Question(_TEXT, options), _GIVEN, Slide(plain_rows(logs)), misconceptions, run)


def _with_one_change(reign: Reign) -> list[Logs]:
    """Return all logs in which the term of one entry is one higher or one lower."""
    changed: list[Logs] = []
    for name, log in reign.logs.items():
        for place, term in enumerate(log):
            others = [other for other in (term - 1, term + 1) if 1 <= other <= _HIGHEST_TERM]
            changed += [{**reign.logs, name: (*log[:place], other, *log[place + 1 :])} for other in others]
    return changed


# Proofs


def _refutation(logs: Logs, case: str) -> Refutation | None:
    """Return a proof of this kind, unless the logs are also impossible for a plainer reason."""
    reasons = why_impossible(logs)
    if case == "election":
        return None if reasons else _lost_election(logs)
    if {reason.kind for reason in reasons} != {case}:
        return None
    explain = {"terms": _decreasing_terms, "matching": _broken_matching, "leaders": _two_leaders}[case]
    return explain(logs, reasons[0])


def _decreasing_terms(logs: Logs, reason: Impossibility) -> Refutation:
    (name,), (index,) = reason.servers, reason.indexes
    earlier = logs[name][index - 2]
    proof = (
        f"In {name}'s log, term {reason.term} follows term {earlier}.",
        f"So the leader of term {reason.term} already had an entry of term {earlier} when it appended entry {index}.",
        f"But a server that has seen term {earlier} can no longer lead term {reason.term}.",
    )
    overlooked = "A late entry of an old leader can follow a newer one."
    return Refutation(_TERMS.format(name), overlooked, proof, {name: (index - 1, index)})


def _broken_matching(logs: Logs, reason: Impossibility) -> Refutation:
    (a, b), (index, _) = reason.servers, reason.indexes
    differing = shared_length(logs[a], logs[b]) + 1
    proof = (
        f"{a} and {b} both have term {reason.term} at index {index}, but they differ at index {differing}.",
        f"Term {reason.term} had one leader. A follower stores an entry only if its log matches up to there.",
        f"So up to index {index}, both logs must equal that leader's log.",
    )
    marked: dict[str, tuple[int, ...]] = dict.fromkeys((a, b), (differing, index))
    return Refutation(_MATCHING.format(a, b), _AGREE_AGAIN, proof, marked)


def _two_leaders(_: Logs, reason: Impossibility) -> Refutation:
    (a, b), (in_a, in_b) = reason.servers, reason.indexes
    proof = (
        f"Term {reason.term} begins at index {in_a} in {a}'s log, but at index {in_b} in {b}'s.",
        f"Up to an entry of term {reason.term}, a log equals the log of that term's leader.",
        "A term has one leader, which only appends. So the term begins at the same index in every log.",
    )
    return Refutation(_LEADERS.format(reason.term), _MATCHING_IS_ENOUGH, proof, {a: (in_a,), b: (in_b,)})


def _highest_term(logs: Logs) -> int:
    return max(max(log) for log in logs.values())


def _lost_election(logs: Logs) -> Refutation | None:
    """Prove that a majority would have refused the last leader. The logs must have no other fault.

    This works only for the highest term: a later leader could have given the voters their entries afterwards. There
    was none, because every leader appends an entry, which only a still later one can erase.
    """
    term = _highest_term(logs)
    holder = next(name for name, log in logs.items() if term in log)
    start = logs[holder].index(term)
    elected_with = logs[holder][:start]
    ahead = [name for name, log in logs.items() if term not in log and end_of(log) > end_of(elected_with)]
    if len(ahead) < majority_of(logs) or not elected_with:
        return None
    proof = (
        f"Before term {term}, its leader's log ended at {holder}'s entry {start}. {names(ahead)} are more up-to-date.",
        "After its vote, a voter refuses older leaders, and no log shows a later one. "
        f"So only an entry of term {term} could have put it ahead since.",
        f"Neither has such an entry, so neither voted for that leader. One vote cannot win term {term}.",
    )
    marked = {holder: indexes(start, start + 1)} | {name: (len(logs[name]),) for name in ahead}
    return Refutation(_ELECTION.format(term), _ANY_WINNER, proof, marked)


# Objections that look right, but are wrong


def _is_sorted(log: Terms) -> bool:
    return list(log) == sorted(log)


def _skipped_terms(logs: Logs) -> list[PossibleAnswer]:
    found = []
    for name, log in logs.items():
        skipped = [earlier + 1 for earlier, later in pairwise((0, *log)) if later > earlier + 1]
        if skipped and _is_sorted(log):
            because = f"{name}'s terms never decrease. Term {skipped[0]} need not leave an entry in its log."
            found.append(PossibleAnswer(_TERMS.format(name), because, "A log cannot skip a term."))
    return found


def _harmless_conflicts(logs: Logs) -> list[PossibleAnswer]:
    found = []
    for a, b in combinations(logs, 2):
        index = shared_length(logs[a], logs[b]) + 1
        if index <= min(len(logs[a]), len(logs[b])) and not why_impossible({a: logs[a], b: logs[b]}):
            because = f"{a} and {b} differ at index {index}, and never agree after it. Log Matching allows that."
            found.append(PossibleAnswer(_MATCHING.format(a, b), because, _NO_CONFLICTS))
    return found


def _uneven_terms(logs: Logs) -> list[PossibleAnswer]:
    found = []
    for term in range(3, _HIGHEST_TERM + 1):  # a true objection hardly ever names an earlier term
        having = [log for log in logs.values() if term in log]
        has_one_start = len({log[: log.index(term)] for log in having}) == 1
        if has_one_start and all(map(_is_sorted, having)) and len({log.count(term) for log in having}) > 1:
            start = having[0].index(term) + 1
            because = f"Term {term} always begins at index {start}. A log may have only some of its leader's entries."
            found.append(
                PossibleAnswer(_LEADERS.format(term), because, "A term must end at the same index in every log.")
            )
    return found


def _surprising_winner(logs: Logs, last: Reign) -> list[PossibleAnswer]:
    """Object to the last election, if it really took place among servers whose logs are shown unchanged."""
    changed = [name for name in logs if logs[name] != last.logs[name]]
    voters = [name for name in last.voters if name not in changed]
    if last.leader in changed or len(voters) < majority_of(logs):
        return []
    if any(max(logs[name]) >= last.term for name in changed):
        return []
    if all(shared_length(log, last.log) == len(log) for log in logs.values()):
        return []
    because = f"{last.leader} could win term {last.term} with the votes of {names(voters)}."
    return [PossibleAnswer(_ELECTION.format(last.term), because, "A winner needs every entry that another server has.")]
