"""A decision for a room to vote on: a few lettered options, of which exactly one is right."""

from functools import cache
from string import ascii_uppercase
from typing import Any, NamedTuple

from raft_lab.course.problems.dice import Dice
from raft_lab.course.shifts.dealing import Decision, known_decisions
from raft_lab.course.shifts.role import Consequence, Option, Role, Trap

_MOST_OPTIONS = 4  # these fit side by side on a slide


class Ballot(NamedTuple):
    """A decision with lettered options.

    Attributes:
        decision: the situation, and the trap that it tests.
        options: the words of each option, by its letter.
        right: the letter of Raft's decision.
        believed: the letter to which the trap's belief leads.
        harm: what follows from that option.
    """

    decision: Decision[Any]
    options: dict[str, str]
    right: str
    believed: str
    harm: Consequence


@cache
def ballot_for(role: Role[Any], trap: Trap[Any]) -> Ballot:
    """Return the ballot of a trap, which is always the same. If a run can show the belief's harm, it has that harm."""
    ballots = map(_ballot_on, known_decisions(role, trap, Dice("ballot", trap.id)))
    first = next(ballots)
    if first.harm.clause or not trap.clause:
        return first
    return next((ballot for ballot in ballots if ballot.harm.clause), first)


def _ballot_on(decision: Decision[Any]) -> Ballot:
    labels = distinct_options(decision, _MOST_OPTIONS)
    letters = dict(zip(labels, ascii_uppercase, strict=False))
    right, believed = next(filter(decision.is_right, letters)), next(filter(decision.is_trapped, letters))
    options = {letter: labels[option] for option, letter in letters.items()}
    harm = decision.role.consequence(decision.situation, believed)
    return Ballot(decision, options, letters[right], letters[believed], harm)


def labels_of(decision: Decision[Any]) -> list[str]:
    """Return the words of each option. Without the scissors of a shift, the first must say that it deletes nothing."""
    first, *others = (option.label for option in decision.options)
    return [f"{first}, and delete nothing" if decision.role.tool == "scissors" else first, *others]


def distinct_options(decision: Decision[Any], most: int | None = None) -> dict[Option, str]:
    """Return options with different results, each with its words. So exactly one is right.

    They keep the role's order, which says nothing about the answer. Unless `most` limits them, each result has one.
    """
    last_first = decision.options[::-1]  # later options delete less or commit more, which makes them more tempting
    needed = (decision.role.decide(decision.situation), decision.trap.believer(decision.situation))
    by_result: dict[object, Option] = {}
    for option in sorted(last_first, key=lambda one: (one.result not in needed, one.is_roundabout)):
        by_result.setdefault(option.result, option)
    offered = list(by_result.values())[:most]
    labelled = zip(decision.options, labels_of(decision), strict=True)
    return {option: words for option, words in labelled if option in offered}
