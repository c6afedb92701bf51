"""The exercise of lesson 11: what a new Paxos leader does with the entries that its voters report."""

from collections.abc import Callable, Iterator
from dataclasses import replace
from functools import partial
from typing import Any

from raft_lab import Entry
from raft_lab.course.exercises.checking import checks_an_answer
from raft_lab.course.exercises.function import Case, FunctionExercise, with_rule
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.course.lessons.declaration import Lesson
from raft_lab.course.lessons.relatives.checks.disputes import MAX_ENTRIES, Dispute, disputes

LESSON = Lesson("11-rafts-relatives")

_RULE = (
    "Choose the entry with the highest term. If an earlier leader has committed one of the commands, it is that one, "
    "because every leader since then had to keep it (Lamport, Paxos Made Simple, section 2.2)."
)

WrongChoices = list[tuple[Dispute, str]]
"""Disputes in which an answer has chosen wrongly, each with the customer whom it has chosen."""


def _try_dispute(dispute: Dispute, wrong_choices: WrongChoices, choose: Callable[..., Any]) -> str:
    """Return what is wrong with the answer's choice, or ''. Only the command counts, since it gets a new term."""
    entries = dispute.entries
    chosen = choose(list(entries))  # the answer may sort or empty its list
    commands = [entry.value for entry in entries]
    if not isinstance(chosen, Entry) or chosen.value not in commands:
        return f"Your function must return one of the entries, but returns {chosen!r:.100}.\n{_entries_text(entries)}"
    _, customer = dispute.orders[commands.index(chosen.value)]
    if customer == dispute.ticket_holder:
        return ""
    wrong_choices.append((dispute, customer))
    mistake = f"Your function chooses {customer}'s order, but {dispute.ticket_holder} may already have a ticket."
    return with_rule(f"{mistake}\n{_entries_text(entries)}", _RULE)


def _entries_text(entries: list[Entry]) -> str:
    return f"The entries were: {', '.join(map(str, entries))}."


def _cases(seed: int, wrong_choices: WrongChoices | None = None) -> Iterator[Case]:
    for dispute in disputes(seed):
        yield partial(_try_dispute, dispute, [] if wrong_choices is None else wrong_choices)


class ChooseExercise(FunctionExercise):
    """The exercise `choose(entries)`. The verdict on a wrong choice has a run in which it takes a seat away."""

    @checks_an_answer
    def check(self, answer: Callable[..., Any], *, seed: int = 0) -> Verdict:
        """Return whether the function is right, and if not, the smallest case in which it is wrong, with a run.

        Args:
            answer: your function. If it raises an error, the verdict says so.
            seed: chooses the cases that are drawn at random.
        """
        wrong_choices: WrongChoices = []
        cases = partial(_cases, wrong_choices=wrong_choices)
        verdict = FunctionExercise.check(replace(self, cases=cases), answer, seed=seed)
        if not wrong_choices:
            return verdict
        dispute, customer = wrong_choices[0]
        run = dispute.run_with(customer)
        return replace(verdict, counterexample=run, harm=run.violation.reason)

    def _cases_text(self, count: int) -> str:
        return f"{count:,} elections with up to {MAX_ENTRIES} reported entries"


CHOOSE = ChooseExercise("choose", _cases, "Your leader never replaces an order that may be committed.")
LESSON.exercise("choose", "What a Paxos leader proposes again", CHOOSE, cell="l11-choose-answer", defines="choose")
