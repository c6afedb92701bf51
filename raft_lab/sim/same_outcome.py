"""Tell whether a server did the same in two attempts at one step.

Nothing less can show that a step is still valid. A user may have changed a method, a class attribute, a global variable
or an item in one, so the lab does not look for such changes. It takes the step again, and compares.
"""

from typing import Any

from raft_lab.base.values import is_same
from raft_lab.raft import Applied, Outcome, State
from raft_lab.sim.actions import Action
from raft_lab.sim.saved.values import is_own
from raft_lab.sim.traits import ServerTraits
from raft_lab.sim.world import Transition, World


class ExactKey(tuple[Any, ...]):
    """A key for a cache of what a user's code does. Unlike a tuple, it tells apart all that such code can.

    Two equal states can have a dict in two orders, or 1 in place of True, and a handler may then act differently.
    """

    __slots__ = ()

    def __eq__(self, other: object) -> bool:
        return isinstance(other, tuple) and are_the_same(self, other)

    def __ne__(self, other: object) -> bool:
        return not self == other

    __hash__ = tuple.__hash__


def are_the_same(ones: tuple[Any, ...], others: tuple[Any, ...]) -> bool:
    """Return whether each of some states, events or other values can replace its counterpart."""
    return len(ones) == len(others) and all(map(_can_replace, ones, others))


def _can_replace(one: Any, other: Any) -> bool:
    if one is other:
        return True
    if not is_same(one, other):
        return False
    return not isinstance(one, State) or is_same(one.log.snapshot, other.log.snapshot)  # `is_same` skips a `Log`


def outcome_of(action: Action, done: Transition) -> Outcome | None:
    """Return what an action did to its server, or None if it concerns no server."""
    state = done.world.servers.get(action.actor)
    return None if state is None else Outcome(state, done.sent, done.timer_reset == action.actor, done.answers)


def is_same_outcome(one: Outcome | None, other: Outcome | None, behaviour: object) -> bool:
    """Return whether two outcomes are equal, and a user's values in them also have the same types and order."""
    if one is None or other is None:
        return one is other
    return one == other and is_same(_users_values(one, behaviour), _users_values(other, behaviour))


def have_same_servers(one: World, other: World) -> bool:
    """Return whether all servers have the same states, in the sense of `is_same_outcome`."""
    pairs = zip(one.servers.values(), other.servers.values(), strict=True)
    return all(is_same_outcome(Outcome(state), Outcome(twin), one.behaviour) for state, twin in pairs)


def _users_values(outcome: Outcome, behaviour: object) -> list[object]:
    values: list[object] = [outcome.state.extra, *(sent for sent in outcome.messages if is_own(type(sent)))]
    if ServerTraits(behaviour).has_own_program:
        replies = (answer.reply for answer in outcome.answers if isinstance(answer, Applied))
        values += [outcome.state.machine.data, *replies]
    return values
