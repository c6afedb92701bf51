"""The line of Raft that the reader repairs: which leaders a follower obeys. It earns no points, and is not saved."""

from collections.abc import Callable
from dataclasses import replace
from typing import ClassVar

from raft_lab import AppendEntries, Cluster, Shop
from raft_lab.course.staging.preparing import behind_the_back_of_s1, order
from raft_lab.sim.scenarios import Director
from raft_lab.sim.scenarios.director import from_now_on
from raft_lab.view.lab import Lab
from raft_lab.view.tours import Move, Tour

_HIGHEST_TERM = 50
_TERMS = [(leader, own) for own in range(1, _HIGHEST_TERM + 1) for leader in range(1, own + 1)]
"""A leader's term and its follower's. The first is never higher, because a server adopts a higher term at once."""


def try_rule(obey: Callable[[int, int], bool]) -> Lab:
    """Let an old leader attack servers that follow your rule, and say whether the rule is Raft's.

    Args:
        obey: gets the term of a leader's message and the follower's own term, and returns whether to accept it.

    Raises:
        TypeError: if `obey` is not such a function.

    Example:
        >>> from raft_lab.course.scenes import tour
        >>> lab = tour.try_rule(lambda leaders_term, my_term: True)
    """
    if not callable(obey):
        raise TypeError("try_rule needs your function itself, without brackets: try_rule(obey)")
    results = {terms: obey(*terms) for terms in _TERMS}
    if all(result is None for result in results.values()):
        raise TypeError("your function must return True or False, but it returned None")
    answers = {terms: bool(result) for terms, result in results.items()}
    mistakes = [(leader, own) for (leader, own), obeys in answers.items() if obeys != (leader >= own)]
    mistakes.sort(
        key=lambda terms: (terms[0] == terms[1], terms[1] != 2)
    )  # the verdict begins with the harm that the lab shows

    cluster = behind_the_back_of_s1(is_ben_waiting=True)
    cluster.swap(_shop_with(frozenset(mistakes)))
    sells_twice = answers[1, 2] and all(leader < own for leader, own in mistakes)
    moves, ending = _attack() if sells_twice else (_BOTH_LEADERS_SPEAK, _verdict_on(mistakes, obey))
    return from_now_on(cluster).lab(show="ring", speed=2, goal=Tour("Test your rule", moves, ending))


def _shop_with(mistakes: frozenset[tuple[int, int]]) -> type[Shop]:
    """Return servers that decide as the reader's function does. They know only its answers, and run none of it."""

    class YourShop(Shop):
        promises: ClassVar[frozenset[str]] = frozenset()  # the alarm waits until a customer is harmed

        def on_append_entries(self, m: AppendEntries) -> None:
            if (m.term, self.current_term) not in mistakes:
                super().on_append_entries(m)
            elif m.term < self.current_term:
                super().on_append_entries(replace(m, term=self.current_term))

    return YourShop


def _attack() -> tuple[tuple[Move, ...], str]:
    """Return the moves and the ending for a rule that obeys the leader of an old term."""
    moves = (
        _OLD_LEADER_SPEAKS,
        Move(
            text="S3 obeyed the old leader, and *erased Cleo’s order*. What if its last copy fails? *Click S2.*",
            label="Crash S2",
            run=_s2_crashes,
            at="S2",
            watch="S1 and S3 elect a new leader.",
        ),
        Move(
            text="S1 has won a new election. S1 and S3 know nothing of Cleo, but they still have Ben’s order.",
            label="Let S1 answer Ben",
            run=_s1_commits,
            watch="Watch Ben.",
        ),
    )
    ending = (
        "✗ S3 obeyed a leader whose term was over. *When should it obey?* Repair the marked line, and run it again."
    )
    return moves, ending


def _verdict_on(mistakes: list[tuple[int, int]], obey: Callable[[int, int], bool]) -> str:
    """Say that a rule is right, or name the first terms for which it is not."""
    if not mistakes and not obey(2, 1):
        return "✓ *Your line works, but only because a server adopts a higher term* before it asks you."
    if not mistakes:
        return f"✓ S3 refused S1, and obeyed S2. *Your line decides as Raft does*, in terms 1 to {_HIGHEST_TERM}."
    leader, own = mistakes[0]
    if leader < own:
        return f"✗ In term {own}, your rule still *obeys the leader of term {leader}*. Change it, and run it again."
    return f"✗ In term {own}, your rule *refuses the leader of that same term*, so it cannot sell. Try again."


def _s1_reaches_s3(cluster: Cluster) -> None:
    cluster.heal()
    cluster.heartbeat("S1")
    Director(cluster).lose_to("S2").deliver("S1", "S3")


def _dan_orders(cluster: Cluster) -> None:
    order("Dan", "S2", cluster, seat=15)


def _s2_crashes(cluster: Cluster) -> None:
    cluster.crash("S2")
    Director(cluster).deliver("S3", "S1").lose_all().elect("S1", "S3")


def _s1_commits(cluster: Cluster) -> None:
    Director(cluster).lose_to("S2").ask("S1", "S3")


_OLD_LEADER_SPEAKS = Move(
    text="Cleo has her ticket from term 2. S1, the leader of term 1, is about to send Ben’s order to S3.",
    label="Mend the network",
    run=_s1_reaches_s3,
    watch="S3 asks your rule whether to obey.",
)
_BOTH_LEADERS_SPEAK = (
    replace(_OLD_LEADER_SPEAKS, text="*Your new line is in place.* First, the old leader S1 sends Ben’s order to S3."),
    Move(
        text="That was the old leader. Does your line obey S2, the leader of term 2?",
        label="Let Dan order from S2",
        run=_dan_orders,
        watch="Dan wants seat 15.",
    ),
)
