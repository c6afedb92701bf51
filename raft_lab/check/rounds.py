"""Search in rounds instead of single messages. That looks at far fewer runs than `explore`, but at much longer ones.

The servers stand in a row, and two rivals stand at its ends. In a round, one rival starts an election or gets an order.
It reaches only its nearest neighbours, and all its other messages are lost. The further apart two groups are, the less
they know of each other, so these are the groups that are most likely to decide differently.

Nothing here knows how large a quorum is. The servers' own handlers decide who leads, and what is committed.
"""

from collections.abc import Callable, Iterator, Sequence
from typing import NamedTuple

from raft_lab.raft import AppendEntries, Message
from raft_lab.sim import Action, World, actions as act

TRIES = 2  # a candidate's first election may only teach it the latest term
MAX_DELIVERIES = 200  # in one exchange; a wrong class may send messages forever


class Path(NamedTuple):
    """A world, and the actions that have led to it."""

    world: World
    actions: tuple[Action, ...] = ()

    def then(self, action: Action) -> "Path":
        """Return the path after one more action, or this path if the action is not possible."""
        if action.refusal(self.world) is not None:
            return self
        return Path(action.perform(self.world).world, (*self.actions, action))


Round = Callable[[Path], Iterator[Path]]
"""Something that a rival does. It yields each way in which the round can end."""


def election(candidate: str) -> Round:
    """Return the round in which `candidate` wins an election, with as few neighbours as it can."""

    def endings(before: Path) -> Iterator[Path]:
        for group in _groups_around(candidate, before.world):
            path = _separate(before, group)
            for name in group:
                path = path.then(act.Silence(name))  # with leader stickiness, a voter must first miss its leader
            for _ in range(TRIES):
                path = _exchange(path.then(act.Timeout(candidate)), is_lost=_carries_entries)
                if path.world.servers[candidate].is_leader:
                    yield path
                    return

    return endings


def order(leader: str, command: str) -> Round:
    """Return the round in which `leader` gets a command, and reaches any number of neighbours."""

    def endings(before: Path) -> Iterator[Path]:
        state = before.world.servers[leader]
        if not state.is_leader:
            return
        for group in _groups_around(leader, before.world):
            path = _exchange(_separate(before, group).then(act.Propose(leader, command)))
            if path.world.servers[leader].commit_index > state.commit_index:
                path = _exchange(path.then(act.Heartbeat(leader)))  # the followers learn of the commit
            yield path

    return endings


def interleavings(start: Path, scripts: Sequence[Sequence[Round]]) -> Iterator[Path]:
    """Play the rounds of all scripts in every order that keeps the order within each script.

    Yield the path after each round, those with fewer rounds first. A world that was reached before is left out.
    """
    level = [(start, (0,) * len(scripts))]  # each path, with how many rounds of each script it has played
    while level:
        reached: dict[object, tuple[Path, tuple[int, ...]]] = {}
        for before, played_before in level:
            for path, played in _next_rounds(before, played_before, scripts):
                state = (path.world.servers, path.world.ghosts, played)  # each round begins with its own partition
                if state not in reached:
                    reached[state] = (path, played)
                    yield path
        level = list(reached.values())


def _next_rounds(
    before: Path, played: tuple[int, ...], scripts: Sequence[Sequence[Round]]
) -> Iterator[tuple[Path, tuple[int, ...]]]:
    for number, (script, count) in enumerate(zip(scripts, played, strict=True)):
        if count < len(script):
            for path in script[count](before):
                yield path, (*played[:number], count + 1, *played[number + 1 :])


def _groups_around(rival: str, world: World) -> list[list[str]]:
    """Return the rival alone, then with its nearest neighbour, and so on up to all servers."""
    row = list(world.servers)
    if rival != row[0]:
        row.reverse()
    return [row[:size] for size in range(1, len(row) + 1)]


def _separate(path: Path, group: list[str]) -> Path:
    """Let the servers of `group` reach each other, and no other server."""
    others = frozenset(path.world.servers).difference(group)
    separated = path.then(act.Partition((frozenset(group), others)) if others else act.Heal())
    return path if separated.world.cuts == path.world.cuts else separated


def _carries_entries(message: Message) -> bool:
    return isinstance(message, AppendEntries)


def _exchange(path: Path, is_lost: Callable[[Message], bool] = lambda _: False) -> Path:
    """Deliver or lose messages, the oldest first, until none is in flight and all disks are written."""
    for _ in range(MAX_DELIVERIES):
        world = path.world
        writing = [state.id for state in world.servers.values() if state.disk is not None]
        if writing:
            path = path.then(act.WriteDisk(writing[0]))
        elif world.network:
            message = next(iter(world.network))
            arrives = world.blocked(message) is None and not is_lost(message)
            path = path.then(act.Deliver(message) if arrives else act.Drop(message))
        else:
            break
    return path
