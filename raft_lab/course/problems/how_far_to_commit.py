"""The question "Which entries may the leader commit?" (sections 5.3 and 5.4.2)."""

from dataclasses import replace

from raft_lab.base.words import names
from raft_lab.course.problems.dice import Dice
from raft_lab.course.problems.options import Trap, as_question, by_size, misconceptions_of
from raft_lab.course.problems.plans import Reign, plan_history
from raft_lab.course.problems.problem import LogRow, Problem, Slide
from raft_lab.course.problems.runs import play, takeover
from raft_lab.sim import Cluster
from raft_lab.sim.given_logs.terms import copied_up_to, entries, indexes, majority_of, rivals

CASES = range(4)
"""The place of the right option. In the first place, it is "No entries", as in Figure 8."""

_ONLY_OWN_TERM = "Entries of earlier terms are never committed."
_ANY_TERM = "A majority commits an entry of any term."
_UNCONFIRMED = "Copies count before they are confirmed."
_EVERY_FOLLOWER = "Every follower must confirm an entry."

TRAPS = {
    _ANY_TERM: Trap("any-term", [0]),
    _UNCONFIRMED: Trap("unconfirmed", [1, 2]),
    _EVERY_FOLLOWER: Trap("every-follower", [1, 2]),
    _ONLY_OWN_TERM: Trap("only-own-term", [3]),
}


def attempt(dice: Dice, place: int) -> Problem | None:
    """Return a question about a random history, or None if that history does not fit the case."""
    plan = plan_history(dice, servers=dice.choice((4, 5, 5, 5)), leaders=dice.between(2, 4))
    reign = plan[-1]
    on_majority = _confirmed_by(reign, majority_of(reign.logs))
    committed = _committed_by(reign, on_majority)
    if on_majority == 0 or reign.first_index == 1 or (place == 0) != (not committed):
        return None
    if not committed and not rivals(reign.logs, reign.log[:on_majority]) and dice.happens(0.8):
        return None  # most runs should show the harm that the rule prevents
    if place == CASES[-1] and len(committed) < 5:
        return None  # long ranges are often wrong options, so they must often be right, too
    beliefs = _beliefs(reign, on_majority)
    if dice.happens(0.9):  # this option ends where the right one does, so it gives a hint
        del beliefs[_ONLY_OWN_TERM]
    guesses = by_size(dice, committed, beliefs, place)
    if not guesses:
        return None

    played = play(plan)
    assert played.cluster[reign.leader].commit_index == len(committed), "the engine must confirm the answer"
    words = [(_text(guess.answer), _because(reign, on_majority, guess.answer)) for guess in guesses]
    given = (
        f"{reign.leader} leads term {reign.term}, and its commit index was 0 when it won. "
        "A match index says how far a follower has confirmed the leader's log. Choose the complete list."
    )
    return Problem(
        as_question(f"Which entries does the commit rule let {reign.leader} commit now?", guesses, words),
        given,
        Slide(_rows(reign)),
        misconceptions_of(guesses),
        run=_run(played.cluster, reign, on_majority),
        history=played.slides,
    )


def _match_indexes(reign: Reign) -> dict[str, int]:
    confirmed = {copy.follower: copy.match_index for copy in reign.copies}
    return dict.fromkeys(reign.logs, 0) | confirmed | {reign.leader: len(reign.log)}


def _confirmed_by(reign: Reign, servers: int) -> int:
    """Return the last entry that the leader knows to be on this many servers, including itself."""
    return sorted(_match_indexes(reign).values())[-servers]


def _committed_by(reign: Reign, index: int) -> tuple[int, ...]:
    """Return the entries that are committed if this one has enough copies."""
    return indexes(1, index) if index >= reign.first_index else ()


def _beliefs(reign: Reign, on_majority: int) -> dict[str, tuple[int, ...]]:
    servers, majority = len(reign.logs), majority_of(reign.logs)
    stored = copied_up_to(reign.logs, reign.log, majority)
    too_few = "Half of the servers are a majority." if servers == 4 else "One follower's confirmation is enough."
    return {
        _ANY_TERM: indexes(1, on_majority),
        _UNCONFIRMED: _committed_by(reign, stored),
        _EVERY_FOLLOWER: _committed_by(reign, _confirmed_by(reign, servers)),
        "The leader's own copy does not count.": _committed_by(reign, _confirmed_by(reign, majority + 1)),
        _ONLY_OWN_TERM: indexes(reign.first_index, on_majority),
        too_few: _committed_by(reign, _confirmed_by(reign, 2)),
        "A leader commits an entry when it appends it.": indexes(1, len(reign.log)),
        "A leader commits just the entries that it won with.": indexes(1, reign.first_index - 1),
    }


def _text(guessed: tuple[int, ...]) -> str:
    return entries(guessed[0], guessed[-1]).capitalize() if guessed else "No entries"


def _because(reign: Reign, on_majority: int, guessed: tuple[int, ...]) -> str:
    index = max((on_majority, *guessed))
    known = names([name for name, match_index in _match_indexes(reign).items() if match_index >= index])
    if index > on_majority:
        needed = majority_of(reign.logs)
        return f"As far as {reign.leader} knows, entry {index} is only on {known}. It needs {needed} copies."
    if index < reign.first_index:
        return (
            f"A majority has entry {index}, but its term is {reign.log[index - 1]}. "
            f"{reign.leader} must wait until a majority confirms an entry of term {reign.term}."
        )
    return (
        f"Entry {index} is from {reign.leader}'s own term, and is confirmed on {known}. "
        "That commits all earlier entries, too."
    )


def _rows(reign: Reign) -> tuple[LogRow, ...]:
    rows = []
    for name, match_index in _match_indexes(reign).items():
        if name == reign.leader:
            rows.append(LogRow(name, reign.log, leads=True, note=f"leads term {reign.term}"))
        else:
            rows.append(LogRow(name, reign.logs[name], note=f"match index {match_index}", match_index=match_index))
    return tuple(rows)


def _run(cluster: Cluster, reign: Reign, index: int) -> tuple[Slide, ...]:
    """Count the copies of the last entry that a majority has confirmed, and then look at its term."""
    leader, match_indexes = reign.leader, _match_indexes(reign)
    rows = tuple(
        replace(row, sign="yes", marked=(index,)) if match_indexes[row.name] >= index else replace(row, sign="no")
        for row in _rows(reign)
    )
    headline = f"A majority has confirmed the log up to entry {index}."
    counting = Slide(rows, headline, "The leader counts its own copy, too.", column=index)
    if cluster[leader].commit_index:
        rows = tuple(replace(row, commit_index=index) if row.leads else row for row in rows)
        remark = f"Entry {index} is the last one that a majority has confirmed, and it is from the leader's own term."
        return counting, Slide(rows, f"{leader} commits {entries(1, index)}.", remark, column=index)
    remark = f"Entry {index} is from an earlier term. A leader counts copies only for entries of its own term."
    waiting = Slide(rows, f"{leader} may not commit anything yet.", remark, column=index)
    able = rivals(reign.logs, reign.log[:index])
    if not able:
        return counting, waiting
    _, erased = takeover(cluster, able[0])
    headline = f"{leader} must wait: {able[0]} could still erase entry {index}."
    return counting, waiting, Slide(erased.rows, headline, remark, column=index)
