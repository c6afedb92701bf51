"""Search for a run in which a pair of quorum sizes loses a committed command. The search knows no formula for that.

The first and the last server are rivals. Each wins one election and gets one order for the same seat: the first from
Ben, and the last from Cleo. `rounds.py` tries these four rounds in every order, with groups of every size.
"""

from collections.abc import Callable
from itertools import chain
from numbers import Integral

from raft_lab.base.errors import unclear_truth
from raft_lab.base.values import Value
from raft_lab.check.counterexample import Counterexample, as_wrapping_html
from raft_lab.check.rounds import Path, election, interleavings, order
from raft_lab.raft import Command, Server
from raft_lab.sim import Cluster, Violation, World
from raft_lab.sim.invariants.of_consensus import CONSENSUS_INVARIANTS
from raft_lab.sim.scenarios.director import order_for
from raft_lab.sim.shop.harms import harms
from raft_lab.sim.shop.orders import WANTED_SEAT, Order
from raft_lab.sim.shop.promises import UNKNOWN_AT_THE_DOOR
from raft_lab.sim.switches.switching import with_quorums

MIN_SERVERS = 2  # there are two rivals
_SAME_COMMANDS = next(invariant for invariant in CONSENSUS_INVARIANTS if invariant.name == "Same Commands")


class PairResult(Value):
    """What the search found for one pair of quorum sizes. Print it to read it.

    Attributes:
        size: how many servers the cluster has.
        elect: how many votes make a leader.
        commit: how many copies commit an entry.
        situations: how many different states the search looked at, each after a whole election or order.
        counterexample: a run that loses a committed command, or None. In a shop, it goes on until Ben is turned away
            at the door. None is no proof that the pair is safe.
        any_commit: whether the servers committed an order in any state. Otherwise, they had nothing to lose.
    """

    size: int
    elect: int
    commit: int
    situations: int
    counterexample: Counterexample | None = None
    any_commit: bool = True

    def summary(self) -> str:
        """Say what was found, without the run. If nothing was found, say what was searched."""
        pair = f"{self.elect} of {self.size} to elect, {self.commit} to commit"
        if self.counterexample is not None:
            return f"{pair}: a committed command can be lost. {self.counterexample.violation.reason}"
        if not self.any_commit:
            return f"{pair}: these servers never committed an order, so the search could not test them."
        return (
            f"{pair}: the search found no loss in {self.situations:,} states. It let S1 and S{self.size} each try "
            "to win one election and to commit one order. It tried every sequence, and each order reached any number "
            "of neighbours. This is not a proof."
        )

    def __bool__(self) -> bool:
        raise unclear_truth("a pair's result", "Test result.counterexample")

    def __str__(self) -> str:
        if self.counterexample is None:
            return self.summary()
        return f"{self.summary()}\n{self.counterexample}"

    __repr__ = __str__

    def _repr_html_(self) -> str:
        return as_wrapping_html(str(self))


def search_pair(server: type[Server], size: int, elect: int, commit: int) -> PairResult:
    """Search for a run in which servers with these two quorum sizes lose a committed command.

    Args:
        server: the class of the servers, such as `Shop` or `PaxosShop`.
        size: how many servers the cluster has.
        elect: how many votes make a leader, including its own.
        commit: how many copies commit an entry, including the leader's.

    Raises:
        ValueError: there are fewer than two servers, or a quorum is not between 1 and `size`.
        HandlerError: a handler of your own class failed.

    Example:
        >>> from raft_lab import Shop
        >>> from raft_lab.check.quorum_pairs import search_pair
        >>> print(search_pair(Shop, 4, elect=2, commit=2).counterexample.violation.reason)
        Ben is turned away at the door: S4 does not know his ticket for seat 14.
        >>> search_pair(Shop, 4, elect=3, commit=2).counterexample is None
        True
    """
    _check_size(size)
    for name, quorum in (("elect", elect), ("commit", commit)):
        if not _is_whole_number(quorum) or not 1 <= quorum <= size:
            raise ValueError(f"{name} must be a whole number from 1 to {size}, not {quorum!r}")
    size, elect, commit = int(size), int(elect), int(commit)
    cluster = Cluster(size, server=with_quorums(server, elect=elect, commit=commit))
    first, *_, last = cluster.servers
    scripts = [
        [election(first), order(first, order_for(cluster, "Ben", WANTED_SEAT))],
        [election(last), order(last, order_for(cluster, "Cleo", WANTED_SEAT))],
    ]
    states = 0
    found = None
    any_commit = False
    for path in interleavings(Path(cluster.world), scripts):
        states += 1
        any_commit = any_commit or _has_committed_an_order(path.world)
        if _lost_command(path.world) is None:
            continue
        if harmful := _until_ben_is_turned_away(path, last):
            found = _counterexample(cluster, harmful, _ben_turned_away)
            break
        found = found or _counterexample(cluster, path, _lost_command)
        if not cluster.world.is_shop:  # in a shop, a later loss may still harm Ben
            break
    return PairResult(size, elect, commit, states, found, any_commit)


def search_pairs(server: type[Server], size: int) -> dict[tuple[int, int], PairResult]:
    """Search with every pair of quorum sizes. Return the results by (elect, commit).

    Args:
        server: the class of the servers, such as `Shop` or `PaxosShop`.
        size: how many servers the cluster has.

    Raises:
        ValueError: there are fewer than two servers.

    Example:
        >>> from raft_lab import Server
        >>> from raft_lab.check.quorum_pairs import search_pairs
        >>> [pair for pair, result in search_pairs(Server, 3).items() if result.counterexample is None]
        [(2, 2), (2, 3), (3, 1), (3, 2), (3, 3)]
    """
    _check_size(size)
    quorums = range(1, size + 1)
    return {(elect, commit): search_pair(server, size, elect, commit) for elect in quorums for commit in quorums}


def _is_whole_number(number: object) -> bool:
    """Return whether `number` is an integer. It may be one of numpy's, from a table of sizes."""
    return isinstance(number, Integral) and not isinstance(number, bool)


def _check_size(size: int) -> None:
    if not _is_whole_number(size) or size < MIN_SERVERS:
        raise ValueError(f"size must be a whole number of at least {MIN_SERVERS}, not {size!r}")


def _has_committed_an_order(world: World) -> bool:
    return any(isinstance(entry.value, Command) for _, entry in world.ghosts.committed)


def _lost_command(world: World) -> Violation | None:
    """Return a violation if two servers have committed different commands at one index."""
    for state in world.servers.values():
        if reason := _SAME_COMMANDS.ask(state, world.ghosts):
            return Violation(_SAME_COMMANDS.name, reason)
    return None


def _ben_turned_away(world: World) -> Violation | None:
    for harm in harms(world):
        if harm.invariant == UNKNOWN_AT_THE_DOOR and "Ben" in harm.victims:
            return Violation(harm.invariant, harm.reason)
    return None


def _until_ben_is_turned_away(loss: Path, rival: str) -> Path | None:
    """Let Ben show his ticket to the other rival, which may have to win an election first."""
    if not loss.world.customers.tickets("Ben"):
        return None
    at_the_door = order(rival, str(Order("show", WANTED_SEAT, "Ben")))
    paths = chain(at_the_door(loss), interleavings(loss, [[election(rival), at_the_door]]))
    return next((path for path in paths if _ben_turned_away(path.world)), None)


def _counterexample(cluster: Cluster, whole: Path, violation_in: Callable[[World], Violation | None]) -> Counterexample:
    """Return the run up to the action that causes the violation, without the rest of its round."""
    path = Path(cluster.world)
    actions = iter(whole.actions)
    while (violation := violation_in(path.world)) is None:
        path = path.then(next(actions))
    return Counterexample(cluster.world, path.actions, violation, shortest=False, origin=cluster.code())
