"""The roles of a Raft server. Their situations come from random runs of the shop, and from the runs of clauses."""

from abc import abstractmethod
from collections.abc import Callable, Hashable, Iterator
from functools import cache
from typing import Any, ClassVar, NamedTuple

from raft_lab.course.clauses.catalogue import CourseRule, find
from raft_lab.course.clauses.clause import Clause, open_shop
from raft_lab.course.clauses.script import ClauseScript
from raft_lab.course.clauses.twins import play
from raft_lab.course.problems.dice import Dice
from raft_lab.course.shifts.role import Meeting, Role, Trap
from raft_lab.raft import Message, Server, State
from raft_lab.raft.state import Outcome, ReadRequest, Receive
from raft_lab.sim import Cluster, Step
from raft_lab.sim.actions import Deliver, Read
from raft_lab.sim.behaviour import Behaviour
from raft_lab.sim.shop.server import Shop
from raft_lab.sim.switches.switching import with_rules, without

MOST_ENTRIES = 5  # these fit side by side on a phone
CUSTOMERS = ("Ben", "Cleo", "Dan", "Eva", "Mia")
_MOST_LEADERS = 3
_HIGHEST_TERM = 7  # with a request from the next one, each still has a colour of its own


class Arrival[M: Message | ReadRequest](NamedTuple):
    """A message or a read reaches a server."""

    state: State
    message: M

    def handled_by(self, server: Behaviour) -> Outcome:
        """Return what a server of this class does."""
        event = self.message if isinstance(self.message, ReadRequest) else Receive(self.message)
        return server.step(self.state, event)


class ServerRole[M: Message | ReadRequest](Role[Arrival[M]]):
    """A role in which the reader handles one kind of message.

    Attributes:
        kind: the class of these messages, or several.
        you: the names that the reader may have. They are those in the clauses' runs, so that they give nothing away.
        sizes: how many servers a random run may have.
        rules: the sets of optional rules that a random run may have.
    """

    kind: ClassVar[type | tuple[type, ...]]
    you: ClassVar[tuple[str, ...]]
    sizes: ClassVar[tuple[int, ...]] = (3,)
    rules: ClassVar[tuple[tuple[str, ...], ...]] = ((),)

    @abstractmethod
    def is_plain(self, arrival: Arrival[M]) -> bool:
        """Return whether the first part of the lesson has explained all that happens here."""

    def play(self, dice: Dice) -> Cluster:
        """Return a run in which one leader after another takes orders, and reaches only some of its followers."""
        script = ClauseScript(open_shop(with_rules(Shop, *dice.choice(self.rules)), dice.choice(self.sizes)), False, 0)
        customers, leader = dice.shuffled(CUSTOMERS), dice.choice(("S1", *self.you))
        script.elect(leader, *script.cluster.servers).heartbeat(leader)
        for _ in range(dice.between(2, _MOST_LEADERS)):
            is_cut_off = dice.happens(0.4)  # logs differ most after a leader that reaches nobody
            orders = dice.between(2, 3) if is_cut_off else dice.between(0, 2)
            script.take_orders(leader, *customers[:orders])
            del customers[:orders]
            for follower in () if is_cut_off else script.cluster.servers:
                script.ask(leader, follower, times=dice.choice((0, 1, 2, 5, 5)))
            leader = self._elect(script.lose_all(), dice)
        return script.cluster

    def _elect(self, script: ClauseScript, dice: Dice) -> str:
        """Let two servers ask for votes. Only the second is heard, and may win. Return its name."""
        servers = script.cluster.servers
        candidate = dice.choice([*servers, *self.you])
        rival = dice.choice([name for name in servers if name != candidate])
        script.attempt("timeout", rival).lose_all()
        script.attempt("heartbeat", candidate).ask(candidate, rival)  # an old leader must first step down
        script.lose_all().elect(candidate, *(name for name in servers if dice.happens(0.8)), tries=2)
        return candidate

    def situations(self, dice: Dice) -> Iterator[Arrival[M]]:
        """Yield each state of a run with each message that was sent by then. Any message can be late, or come twice."""
        sent: list[Message] = []
        arrivals: list[Arrival[Any] | None] = []
        for step in self.play(dice).history:
            sent += [one for one in step.transition.sent if isinstance(one, self.kind) and one.dst in self.you]
            arrivals += [_arrival_in(step), *(Arrival(step.world.servers[one.dst], one) for one in sent)]
        for arrival in filter(None, dict.fromkeys(arrivals)):
            state, message = arrival
            is_small = 0 < state.log.last_index <= MOST_ENTRIES and state.current_term <= _HIGHEST_TERM
            if isinstance(message, self.kind) and state.id in self.you and is_small and self.is_plain(arrival):
                yield arrival

    def first_meeting(self, trap: Trap[Arrival[M]]) -> Meeting[Arrival[M]] | None:
        """Return where the run of a trap's clause goes wrong, if that is a decision of this role."""
        mistakes = _mistakes_without(trap.clause) if trap.clause else []
        if mistakes and isinstance(mistakes[0].message, self.kind) and self.tests(trap, mistakes[0]):
            return Meeting(mistakes[0], is_only_mistake=len(mistakes) == 1)
        return None

    def culprit(self, clause: str) -> str:
        """Return the server that first goes wrong in the run of a clause, if a message leads it there."""
        return next((mistake.state.id for mistake in _mistakes_without(clause)), "")


def _arrival_in(step: Step) -> Arrival[Any] | None:
    """Return the message or the read that a server handles in a step, if any."""
    if step.parent and isinstance(step.action, Deliver):
        return Arrival(step.parent.world.servers[step.action.message.dst], step.action.message)
    if step.parent and isinstance(step.action, Read):
        return Arrival(step.parent.world.servers[step.action.server], ReadRequest(step.action.id, step.action.how))
    return None


def clause_named(name: str) -> tuple[CourseRule, Clause]:
    """Return a clause of the catalogue, with its rule."""
    named = find(name)
    assert named is not None, name
    assert named.clause is not None, name
    return named.rule, named.clause


def lacking[M: Message | ReadRequest](
    clause: str, decide: Callable[[Arrival[M], type[Server]], Hashable]
) -> Callable[[Arrival[M]], Hashable]:
    """Return the believer who decides as a server without this clause does."""
    return lambda arrival: decide(arrival, _shop_without(clause))


@cache
def _shop_without(clause: str) -> type[Server]:
    return without(Shop, clause)


@cache
def _mistakes_without(name: str) -> list[Arrival[Any]]:
    """Return the messages that a server handles otherwise than Raft would, in the run without a clause."""
    rule, clause = clause_named(name)
    raft, mistakes = with_rules(Shop, *clause.setting), []
    for step in play(rule, clause, is_struck=True).cluster.history:
        arrival = _arrival_in(step)
        if arrival and arrival.handled_by(raft).state != arrival.handled_by(step.world.behaviour).state:
            mistakes.append(arrival)
    return mistakes
