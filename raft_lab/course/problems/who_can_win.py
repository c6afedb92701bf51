"""The question "Which servers can win the next election?" (section 5.4.1)."""

from collections.abc import Callable
from dataclasses import replace

from raft_lab.base.words import counted, names
from raft_lab.course.problems.dice import Dice
from raft_lab.course.problems.options import Trap, as_question, by_size, misconceptions_of
from raft_lab.course.problems.plans import plan_history
from raft_lab.course.problems.problem import LogRow, Problem, Slide
from raft_lab.course.problems.runs import election, play, restart
from raft_lab.sim import Cluster
from raft_lab.sim.given_logs.terms import Logs, Terms, end_of, majority_of, voters_for

Servers = tuple[str, ...]

CASES = [(0, 2, 1), (0, 1, 2), (1, 1, 2), (1, 0, 3), (2, 0, 3), (2, 1, 3), (3, 0, 4), (3, 0, 4)]
"""The place of the right option, how many servers are down, and how many can win."""

_BY_LENGTH = "The longer log is the more up-to-date one."
_ONLY_THE_BEST = "Only the most up-to-date log can win."
_BY_LAST_TERM = "Voters compare only the last terms."
_REFUSES_EQUAL = "A voter refuses a log that equals its own."
_OF_THE_RUNNING = "A majority of the running servers is enough."

TRAPS = {
    _BY_LENGTH: Trap("by-length", [(1, 1, 2), (2, 0, 3), (2, 1, 3), (3, 0, 4)]),
    _ONLY_THE_BEST: Trap("only-the-best", [(1, 0, 3), (2, 0, 3), (2, 1, 3)]),
    _BY_LAST_TERM: Trap("by-last-term", [(0, 1, 2), (1, 1, 2), (1, 0, 3)]),
    _REFUSES_EQUAL: Trap("refuses-equal", [(3, 0, 4)]),
    _OF_THE_RUNNING: Trap("of-the-running", [(0, 2, 1)]),
}


def attempt(dice: Dice, case: tuple[int, int, int]) -> Problem | None:
    """Return a question about a random history, or None if that history does not fit the case."""
    place, down_count, winner_count = case
    plan = plan_history(dice, servers=5, leaders=dice.between(3, 4))
    logs = plan[-1].logs
    if not all(logs.values()):
        return None
    down = sorted(dice.shuffled(logs)[:down_count])
    running = {name: log for name, log in logs.items() if name not in down}
    needed = majority_of(logs)
    winners = _winners(running, needed)
    if len(winners) != winner_count:
        return None
    beliefs = _beliefs(running, needed)
    if beliefs[_BY_LENGTH] == winners and dice.happens(0.7):  # comparing lengths must seldom be enough
        return None
    guesses = by_size(dice, winners, beliefs, place)
    if not guesses:
        return None

    played = play(plan)
    restart(played.cluster, plan[-1].leader)
    given = f"All servers are in term {plan[-1].term}. There is no leader, and no messages are in flight."
    for name in down:
        played.cluster.crash(name)
    if down:
        given += f" {names(down)} will stay down."
    rows = [
        LogRow(name, log, note="is down" if name in down else "", is_down=name in down) for name, log in logs.items()
    ]
    words = [(names(guess.answer), _because(running, winners, guess.answer)) for guess in guesses]
    return Problem(
        as_question("Which servers can win the next election?", guesses, words),
        f"{given} Choose the complete list.",
        Slide(tuple(rows)),
        misconceptions_of(guesses),
        run=(*_closest_elections(played.cluster, running, winners), _summary(rows, running, winners)),
        history=played.slides,
    )


def _is_up_to_date(log: Terms, voters_log: Terms) -> bool:
    return end_of(log) >= end_of(voters_log)


def _winners(running: Logs, needed: int, gets_vote: Callable[[Terms, Terms], bool] = _is_up_to_date) -> Servers:
    """Return the servers that get enough votes, if voters compare the candidate's log with theirs in this way."""
    winners = []
    for candidate, log in running.items():
        votes = sum(voter == candidate or gets_vote(log, running[voter]) for voter in running)
        if votes >= needed:
            winners.append(candidate)
    return tuple(winners)


def _beliefs(running: Logs, needed: int) -> dict[str, Servers]:
    comparisons: dict[str, Callable[[Terms, Terms], bool]] = {
        _BY_LAST_TERM: lambda log, voters: log[-1] >= voters[-1],
        _REFUSES_EQUAL: lambda log, voters: end_of(log) > end_of(voters),
        "A voter refuses every shorter log.": lambda log, voters: log[-1] >= voters[-1] and len(log) >= len(voters),
        "A candidate needs all of a voter's entries.": lambda log, voters: log[: len(voters)] == voters,
        "A longer log makes up for a lower term.": lambda log, voters: (
            _is_up_to_date(log, voters) or len(log) > len(voters)
        ),
    }
    beliefs = {
        _BY_LENGTH: _winners(running, needed, lambda log, voters: len(log) >= len(voters)),
        _ONLY_THE_BEST: _winners(running, len(running)),
        "Any server can win if it asks first.": tuple(running),
    }
    beliefs |= {belief: _winners(running, needed, gets_vote) for belief, gets_vote in comparisons.items()}
    beliefs["A candidate's own vote does not count."] = _winners(running, needed + 1)
    if len(running) % 2 == 0:
        beliefs["Half of the running servers are enough."] = _winners(running, len(running) // 2)
    else:
        beliefs[_OF_THE_RUNNING] = _winners(running, majority_of(running))
    return {belief: winners for belief, winners in beliefs.items() if winners}


def _because(running: Logs, winners: Servers, guessed: Servers) -> str:
    for name in guessed:
        if name not in winners:
            ahead = [f"{other}'s" for other in running if other not in voters_for(running, name)]
            return f"{name} cannot get three votes: its log is less up-to-date than {names(ahead)}."
    forgotten = [name for name in winners if name not in guessed]
    weakest = min(forgotten or winners, key=lambda name: end_of(running[name]))
    voters = names(voters_for(running, weakest))
    if forgotten:
        return f"{weakest} can win, too: {voters} may vote for it."
    return f"Three votes are enough. For example, {voters} may vote for {weakest}."


def _closest_elections(cluster: Cluster, running: Logs, winners: Servers) -> list[Slide]:
    """Play the elections of the best log that loses, if there is one, and of the worst log that wins."""
    ranked = sorted(running, key=lambda name: end_of(running[name]))
    losers = len(running) - len(winners)
    return [election(Cluster.at(cluster.world), name) for name in ranked[max(0, losers - 1) : losers + 1]]


def _summary(shown: list[LogRow], running: Logs, winners: Servers) -> Slide:
    rows = {row.name: row for row in shown}
    for name, log in running.items():
        voters = voters_for(running, name)
        row = LogRow(name, log, detail=f"{counted(len(voters), 'vote')}: {', '.join(voters)}", marked=(len(log),))
        if name in winners:
            rows[name] = replace(row, note="can win", sign="yes")
        else:
            rows[name] = replace(row, note="cannot win", sign="no")
    remark = "Voters compare the last terms first. The length decides only if those are equal."
    return Slide(tuple(rows.values()), f"{names(winners)} can win.", remark)
