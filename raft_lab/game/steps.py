"""The steps of servers, each computed only once.

A search visits many positions, but they consist of few different states and messages. So most of its steps are found
in a dictionary, by the identity of their interned parts.
"""

from functools import cache
from typing import Any, NamedTuple

from raft_lab.game.position import Interned
from raft_lab.raft import Event, Message, State
from raft_lab.raft.state import Answer, Receive
from raft_lab.sim.actions import Crash
from raft_lab.sim.actions.action import OnServer
from raft_lab.sim.behaviour import Behaviour
from raft_lab.sim.shop.customers import Customers


class Report(NamedTuple):
    """What the customers' diary needs to know about a step. The event is None for a crash."""

    server: str
    event: Event | None
    answers: tuple[Answer, ...] = ()


class Effect(NamedTuple):
    """A server's state after a step, the messages that it has sent, and a report if customers can notice the step."""

    state: Interned[State]
    sent: tuple[Interned[Message], ...]
    report: Interned[Report] | None


class Steps:
    """Remembers what servers of one class do.

    Attributes:
        effect: returns the `Effect` of a message or an action on a server in some state.
        diary_after: returns the customers' diary after a `Report`.
    """

    def __init__(self, behaviour: Behaviour) -> None:
        self._behaviour = behaviour
        self._interned: dict[tuple[type, Any], Interned[Any]] = {}
        self.effect = cache(self._effect)
        self.diary_after = cache(self._diary_after)

    def intern[T](self, value: T) -> Interned[T]:
        """Return the one `Interned` object for all values that are equal to `value`."""
        return self._interned.setdefault((type(value), value), Interned(value))

    def _effect(self, state: Interned[State], cause: Interned[Message] | OnServer) -> Effect:
        before = state.value
        if isinstance(cause, Crash):
            return Effect(self.intern(self._behaviour.crashed(before)), (), self.intern(Report(before.id, None)))
        event = Receive(cause.value) if isinstance(cause, Interned) else cause.event
        outcome = self._behaviour.step(before, event)
        sent = tuple(map(self.intern, outcome.messages))
        is_noticed = bool(outcome.answers) or not isinstance(event, Receive)
        report = self.intern(Report(before.id, event, outcome.answers)) if is_noticed else None
        return Effect(self.intern(outcome.state), sent, report)

    def _diary_after(self, diary: Interned[Customers], report: Interned[Report]) -> Interned[Customers]:
        server, event, answers = report.value
        if event is None:
            return self.intern(diary.value.after_crash(server))
        return self.intern(diary.value.observe(server, event, answers))
