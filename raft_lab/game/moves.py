"""The moves of the game.

Each prints as the text that makes it:

    tear S1, tear S1 S4    tear the floor between these servers and the others. "cut off S1" means the same
    cut S2-S3              cut only the cable between two servers
    join                   repair the tear or the cable. There is only one at a time: a new one replaces the old one
    timer S2               let a server's timer run out: a leader sends heartbeats, and others start an election
    Ben to S1              send a customer to a server that believes that it leads
    restart S2             let a server crash and start again. One that stays down is like one behind a tear
    S1 dismisses S2        let a leader remove a voter
    S1 moves house         let a leader replace the other voters with the learners
    late S2                let the entries that got stuck on their way to a server arrive after all
    go on                  end a pause without doing anything else

After a move, messages travel hop by hop until none is left. With "timer S2 pause 2", they stop after two hops, and the
next move comes before they arrive.
"""

from collections.abc import Iterator
from itertools import combinations, permutations
from typing import ClassVar

from raft_lab.base.errors import RaftLabError
from raft_lab.base.values import Value
from raft_lab.game.board import Board, has_session
from raft_lab.game.position import Interned, Links, Position
from raft_lab.game.turn import Turn
from raft_lab.raft import Message, Server
from raft_lab.sim import actions
from raft_lab.sim.shop.customers import Status
from raft_lab.sim.shop.orders import Order


class MoveRefused(RaftLabError):
    """There is no such move, or it is not possible now. Nothing has changed.

    Example:
        >>> from raft_lab.game import LEVELS, MoveRefused, Play
        >>> try:
        ...     Play(LEVELS[3]).make("Ben to S2")
        ... except MoveRefused as refusal:
        ...     print(refusal)
        S2 is not in charge, so it serves no customers.
    """


class Move(Value, repr=False):
    """Something that the player does.

    Attributes:
        kind: its name in help texts and in `Board.tools`.
    """

    kind: ClassVar[str]
    shows_all_fields: ClassVar[bool] = False

    def __repr__(self) -> str:
        return str(self)

    def refusal(self, at: Position) -> str | None:
        """Return why the move is not possible in this position, or None."""
        return None

    def begin(self, turn: Turn) -> None:
        """Do what the player does. The messages travel afterwards."""

    def spellings(self) -> Iterator[str]:
        """Yield all texts that mean this move."""
        yield str(self)


class PartitionMove(Move):
    """The network divides into two sides.

    Attributes:
        side: the servers on the smaller side.
        rest: the other servers.
        links: the links between the two sides.
    """

    side: tuple[str, ...]
    rest: tuple[str, ...]
    links: Links
    kind: ClassVar[str] = "tear"

    def __str__(self) -> str:
        return f"tear {' '.join(self.side)}"

    def spellings(self) -> Iterator[str]:
        for servers in (*permutations(self.side), *permutations(self.rest)):
            yield f"tear {' '.join(servers)}"
            yield f"cut off {' '.join(servers)}"

    def refusal(self, at: Position) -> str | None:
        return "The floor is already torn there." if at.cuts == self.links else None

    def begin(self, turn: Turn) -> None:
        turn.rewire(self.links, actions.Partition((frozenset(self.side), frozenset(self.rest))))


class CutCable(Move):
    """Two servers lose their link. Both still reach the others."""

    one: str
    other: str
    kind: ClassVar[str] = "cut"

    def __str__(self) -> str:
        return f"cut {self.one}-{self.other}"

    def spellings(self) -> Iterator[str]:
        yield from (str(self), f"cut {self.other}-{self.one}")

    @property
    def links(self) -> Links:
        """The link in both directions."""
        return frozenset({(self.one, self.other), (self.other, self.one)})

    def refusal(self, at: Position) -> str | None:
        return "This cable is already cut." if at.cuts == self.links else None

    def begin(self, turn: Turn) -> None:
        repair = [actions.Heal()] if turn.before.cuts else []
        turn.rewire(self.links, *repair, actions.Cut(self.one, self.other), actions.Cut(self.other, self.one))


class Join(Move):
    """All links work again."""

    kind: ClassVar[str] = "join"

    def __str__(self) -> str:
        return "join"

    def refusal(self, at: Position) -> str | None:
        return None if at.cuts else "Nothing is torn, so there is nothing to join."

    def begin(self, turn: Turn) -> None:
        turn.rewire(frozenset(), actions.Heal())


class Timer(Move):
    """A server's timer runs out. A leader sends heartbeats, and any other voter starts an election."""

    server: str
    kind: ClassVar[str] = "timer"

    def __str__(self) -> str:
        return f"timer {self.server}"

    def refusal(self, at: Position) -> str | None:
        state = at.state(self.server)
        if state.is_leader or Server(state).may_campaign():
            return None
        return f"{self.server} has no vote, so it cannot start an election."

    def begin(self, turn: Turn) -> None:
        leads = turn.before.state(self.server).is_leader
        turn.perform(actions.Heartbeat(self.server) if leads else actions.Timeout(self.server))


class Send(Move):
    """A customer takes their order to a server, and waits there for the answer."""

    order: Order
    server: str
    kind: ClassVar[str] = "send"

    def __str__(self) -> str:
        return f"{self.order.customer} to {self.server}"

    def refusal(self, at: Position) -> str | None:
        name = self.order.customer
        visits = at.customers.visits[name]
        if any(visit.status is Status.ANSWERED for visit in visits):
            return f"{name} already has an answer."
        if visits and visits[-1].status is Status.WAITING and not has_session(self.order):
            return f"{name} is still waiting for an answer from {visits[-1].server}."
        if not at.state(self.server).is_leader:
            return f"{self.server} is not in charge, so it serves no customers."
        return None

    def begin(self, turn: Turn) -> None:
        if self.order.kind == "ask":
            turn.perform(actions.Read(self.server, next(turn.before.customers.names_for(self.order))))
        elif has_session(self.order):
            turn.perform(actions.Propose(self.server, str(self.order), client=self.order.customer, seq=1))
        else:
            turn.perform(actions.Propose(self.server, str(self.order)))


class Restart(Move):
    """A server crashes, and starts again with what is on its disk."""

    server: str
    kind: ClassVar[str] = "restart"

    def __str__(self) -> str:
        return f"restart {self.server}"

    def begin(self, turn: Turn) -> None:
        turn.perform(actions.Crash(self.server))
        turn.perform(actions.Restart(self.server))


class Dismiss(Move):
    """A leader is asked to remove one voter, without joint consensus."""

    server: str
    voter: str
    kind: ClassVar[str] = "dismiss"

    def __str__(self) -> str:
        return f"{self.server} dismisses {self.voter}"

    def refusal(self, at: Position) -> str | None:
        state = at.state(self.server)
        if not state.is_leader:
            return f"{self.server} is not a leader, so it cannot dismiss another server."
        if self.voter not in state.configuration.voters:
            return f"{self.server} already counts without {self.voter}."
        return None

    def begin(self, turn: Turn) -> None:
        members = turn.before.state(self.server).configuration
        turn.perform(actions.Reconfigure(self.server, members.voters - {self.voter}, members.learners, single=True))


class JointReconfigure(Move):
    """A leader is asked to make itself and the learners the only voters, by joint consensus."""

    server: str
    kind: ClassVar[str] = "move house"

    def __str__(self) -> str:
        return f"{self.server} moves house"

    def refusal(self, at: Position) -> str | None:
        state = at.state(self.server)
        if not state.is_leader:
            return f"{self.server} is not a leader, so it cannot begin the move."
        return None if state.configuration.learners else f"{self.server} has already begun the move."

    def begin(self, turn: Turn) -> None:
        learners = turn.before.state(self.server).configuration.learners
        turn.perform(actions.Reconfigure(self.server, learners | {self.server}))


class Late(Move):
    """The first entries that got stuck on their way to a server arrive after all."""

    server: str
    kind: ClassVar[str] = "late"

    def __str__(self) -> str:
        return f"late {self.server}"

    def refusal(self, at: Position) -> str | None:
        stuck = self._message(at)
        if stuck is None:
            return f"No message is stuck on its way to {self.server}."
        if (stuck.value.src, self.server) in at.cuts:
            return f"The message cannot arrive while {self.server} is cut off from {stuck.value.src}."
        return None

    def begin(self, turn: Turn) -> None:
        stuck = self._message(turn.before)
        assert stuck is not None
        turn.release(stuck)

    def _message(self, at: Position) -> Interned[Message] | None:
        return next((stuck for stuck in at.stuck if stuck.value.dst == self.server), None)


class GoOn(Move):
    """The messages that a pause has stopped travel on."""

    kind: ClassVar[str] = "go on"

    def __str__(self) -> str:
        return "go on"

    def refusal(self, at: Position) -> str | None:
        return None if at.flying else "No message is in flight."


def moves_of(board: Board) -> list[Move]:
    """Return every move that this board has, whether or not it is possible at a given moment."""
    servers = board.servers
    moves: list[Move] = [*_partitions(servers), Join(), *map(Timer, servers)]
    moves += [Send(order, server) for order in board.customers for server in servers]
    of_tools = [
        *map(Restart, servers),
        *(CutCable(one, other) for one, other in combinations(servers, 2)),
        *(Dismiss(server, voter) for server, voter in permutations(servers, 2)),
        *map(JointReconfigure, servers),
        *map(Late, servers),
    ]
    moves += [move for move in of_tools if move.kind in board.tools]
    return [*moves, GoOn()] if board.pauses else moves


def names_in(move: Move) -> list[str]:
    """Return the servers and the customer that a move is about, in the order of its text."""
    match move:
        case PartitionMove(side):
            return list(side)
        case CutCable(one, other) | Dismiss(one, other):
            return [one, other]
        case Send(order, server):
            return [order.customer, server]
        case Timer(server) | Restart(server) | JointReconfigure(server) | Late(server):
            return [server]
    return []


def _partitions(servers: tuple[str, ...]) -> list[PartitionMove]:
    """Return each way to divide the servers in two, once."""
    partitions: dict[Links, PartitionMove] = {}
    for size in range(1, len(servers) // 2 + 1):
        for side in combinations(servers, size):
            rest = tuple(name for name in servers if name not in side)
            links = frozenset(link for one in side for other in rest for link in ((one, other), (other, one)))
            partitions.setdefault(links, PartitionMove(side, rest, links))
    return list(partitions.values())
