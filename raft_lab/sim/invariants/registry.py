"""What an invariant is, and how one gets into the list `INVARIANTS`.

Raft's own invariants are in of_raft/. The package imports that folder, so the list always contains them.
"""

from collections.abc import Callable, Iterable, Iterator
from enum import StrEnum
from functools import partial
from typing import Self

from raft_lab.base.errors import RaftLabError
from raft_lab.base.values import Value
from raft_lab.raft.log import Entry
from raft_lab.raft.messages import Message
from raft_lab.raft.state import Answer, State
from raft_lab.sim.actions import Action
from raft_lab.sim.behaviour import Behaviour
from raft_lab.sim.ghosts import Ghosts
from raft_lab.sim.invariants.alarms import ALARMS, ANY_PROMISE, Alarm
from raft_lab.sim.questions import takes_arguments, why_no_answer
from raft_lab.sim.shop.customers import NO_CUSTOMERS, Customers
from raft_lab.sim.tape import ViolationKind
from raft_lab.sim.world import World

Reasons = Iterator[str]  # sentences that say how an invariant is broken; see also `Reason`


class Reason(str):
    """A sentence that says how an invariant is broken, with the data for its `Violation`.

    An invariant can yield a plain string instead, if that is only about the servers whose states it was given.

    Attributes:
        servers: all servers that it is about.
        kind: which of the invariant's cases it is, or None.
        entry: the committed entry that a leader lacks, or None.
    """

    servers: tuple[str, ...]
    kind: ViolationKind | None
    entry: Entry | None

    def __new__(
        cls,
        text: str,
        servers: Iterable[str | None] = (),
        kind: ViolationKind | None = None,
        entry: Entry | None = None,
    ) -> Self:
        reason = super().__new__(cls, text)
        reason.servers = tuple(dict.fromkeys(server for server in servers if server))
        reason.kind = kind
        reason.entry = entry
        return reason


class Scope(StrEnum):
    """What an invariant looks at. After an action, only the invariants that it may have affected are checked.

    Each scope equals its name in lowercase: `Scope.WORLD == "world"`.

    Attributes:
        SERVER: the `State` of one server.
        HISTORY: the `State` of one server, and what has happened before (the `Ghosts`).
        PAIR: the `State`s of two servers.
        STEP: a `Change`: one server before and after an action, with the messages and answers that it sent.
        WHOLE: a `Change`, and the `World` after it.
        SERVERS: a `World`, but only its servers and its ghosts.
        WORLD: the whole `World`. The invariants that you add with `invariant` have this scope.
    """

    SERVER = "server"
    HISTORY = "history"
    PAIR = "pair"
    STEP = "step"
    WHOLE = "whole"
    SERVERS = "servers"
    WORLD = "world"


class Change(Value):
    """One step of a server, as invariants see it.

    Attributes:
        old: the server's state before the step.
        new: its state after the step.
        ghosts: the history of the run, including this step.
        action: what was done.
        behaviour: the class with the server's handlers.
        sent: the messages that the server sent.
        answers: its answers to clients and administrators.
        customers_before: in a shop, the customers' diary before the step.
    """

    old: State
    new: State
    ghosts: Ghosts
    action: Action
    behaviour: Behaviour
    sent: tuple[Message, ...] = ()
    answers: tuple[Answer, ...] = ()
    customers_before: Customers = NO_CUSTOMERS


def _always(_: Change) -> bool:
    return True


class Invariant(Value):
    """A statement that is true in every run of Raft.

    Attributes:
        name: its name in the paper or in the field.
        scope: what it looks at, and so which arguments `ask` takes.
        section: where it is stated, such as "Figure 3, §5.2". It is '' for your own invariants.
        statement: the invariant in one sentence.
        ask: returns how the invariant is broken, or None if it holds.
        matters: for the scopes "whole" and "servers", returns whether a step can break the invariant at all. Other
            steps are not checked. It must never miss such a step: `explore` checks the scope "servers" without asking
            it, and expects to find the same violation again when it repeats the run.
        reasons: the generator behind `ask`, which is quicker to call directly. It is None for your own invariants.

    Example:
        >>> from raft_lab import INVARIANTS
        >>> INVARIANTS[0].name, INVARIANTS[0].statement
        ('Election Safety', 'At most one server ever leads a given term.')
    """

    name: str
    scope: Scope
    section: str
    statement: str
    ask: Callable[..., str | None]
    matters: Callable[[Change], bool] = _always
    reasons: Callable[..., Reasons] | None = None


class Invariants(list[Invariant]):
    """A list of invariants, from which you can also remove one by its name."""

    def remove(self, value: Invariant | str, /) -> None:
        """Remove an invariant, so that it is no longer checked.

        Args:
            value: the invariant, or its name.

        Raises:
            ValueError: it is not in the list.
        """
        for known in self:
            if value in (known, known.name):
                super().remove(known)
                return
        raise ValueError(f"there is no invariant called {getattr(value, 'name', value)!r}; INVARIANTS lists them")


INVARIANTS = Invariants()
"""Raft's invariants and your own, as a list of `Invariant`s. `INVARIANTS.remove(name)` stops checking one."""


def raft_invariant[Check: Callable[..., Reasons]](
    name: str, scope: Scope, section: str, matters: Callable[[Change], bool] = _always, alarm: Alarm = ANY_PROMISE
) -> Callable[[Check], Check]:
    """Return a decorator that adds one of Raft's invariants. The function's docstring becomes its statement.

    `Invariant` explains the arguments, and `Alarm` what people read when it is broken.
    """
    return listed_in(INVARIANTS, name, scope, section, matters, alarm)


def listed_in[Check: Callable[..., Reasons]](
    invariants: list[Invariant],
    name: str,
    scope: Scope,
    section: str,
    matters: Callable[[Change], bool] = _always,
    alarm: Alarm = ANY_PROMISE,
) -> Callable[[Check], Check]:
    """Return a decorator that adds an invariant to a list. The function's docstring becomes its statement."""

    def register(reasons: Check) -> Check:
        def ask(*subjects: object) -> str | None:
            return next(reasons(*subjects), None)

        statement = " ".join((reasons.__doc__ or "").split())
        invariants.append(Invariant(name, scope, section, statement, ask, matters, reasons))
        ALARMS[name] = alarm
        return reasons

    return register


def invariant(name: str, holds: Callable[[World], object]) -> Invariant:
    """Add an invariant of your own. From now on, every cluster, `explore` and `fuzz` check it after each action.

    Args:
        name: its name. It replaces your earlier invariant of the same name.
        holds: a function that gets the `World` after an action, and returns whether the invariant holds there.

    Returns:
        The new invariant, which is now in `INVARIANTS`.

    Raises:
        TypeError: `name` is not a string, or `holds` is not a function of one argument.
        ValueError: one of Raft's own invariants has this name.

    Example:
        >>> from raft_lab import INVARIANTS, Cluster, invariant
        >>> def has_few_terms(world):
        ...     return all(state.current_term < 2 for state in world.servers.values())
        >>> added = invariant("Few Terms", has_few_terms)
        >>> cluster = Cluster(3)
        >>> cluster.timeout("S1").violations
        ()
        >>> print(*cluster.timeout("S1").violations)
        Few Terms is broken: it is false after this action.
        >>> INVARIANTS.remove("Few Terms")
    """
    if not (isinstance(name, str) and callable(holds)):
        raise TypeError(f'an invariant needs a name and a function, like invariant("…", lambda world: …), not {name!r}')
    if not takes_arguments(holds, 1):
        raise TypeError(f"the function of an invariant takes one argument: invariant({name!r}, lambda world: …)")
    earlier = next((known for known in INVARIANTS if known.name == name), None)
    if earlier is not None and earlier.scope != Scope.WORLD:
        raise ValueError(f"Raft itself has an invariant called {name!r}: choose another name")
    added = Invariant(name, Scope.WORLD, section="", statement=name, ask=partial(_ask_users_function, name, holds))
    INVARIANTS[:] = [known for known in INVARIANTS if known is not earlier] + [added]
    return added


def _ask_users_function(name: str, holds: Callable[[World], object], world: World) -> str | None:
    """Return how a user's invariant is broken, or None. Raise an error if its function gives no yes or no."""
    try:
        result = holds(world)
    except Exception as error:
        raise _unusable(name, f"failed: {type(error).__name__}: {error}") from error
    if isinstance(result, str):
        raise _unusable(name, f"returned {result!r:.60} instead of True or False")
    if why := why_no_answer(result):
        raise _unusable(name, why)
    if result is None:
        return 'it returned None, which counts as false. Did you forget "return"?'
    return None if result else "it is false after this action."


def _unusable(name: str, why: str) -> RaftLabError:
    """Return the error for a user's invariant that gives no answer. It stops every cluster, so say how to go on."""
    return RaftLabError(
        f"the invariant {name!r} {why}\nEvery cluster checks this invariant, so define it again "
        f"under the same name, or remove it: from raft_lab import INVARIANTS; INVARIANTS.remove({name!r})"
    )
