"""A complete Raft server: `state, event -> state', messages`. To replace a rule, override its method."""

from typing import Any, ClassVar

from raft_lab.base.authorship import is_all_ours, is_ours, sign
from raft_lab.raft.clients import Clients
from raft_lab.raft.guarding import guard
from raft_lab.raft.messages import Message
from raft_lab.raft.own_messages import handler_of
from raft_lab.raft.quorums import MAJORITIES, Quorums
from raft_lab.raft.state import Event, Follower, Leader, Outcome, Receive, State


class Server(Clients):
    """The working copy of one server while it handles one event. To change how servers behave, override a method.

    For each event, the lab creates a `Server` from the server's `State`, and calls one handler, such as
    `on_request_vote` or `on_election_timeout`. The handler assigns to the fields below. It can also call
    `send(message)`, `reset_election_timer()` and, to answer a client, `answer(…)`. A subclass has no `__init__`: if it
    needs more fields, it declares them in `durable` or `volatile`. In all methods, `m` is the message that has arrived.

    A subclass that runs another algorithm can list the invariants that it keeps in `promises`, as `Paxos` does.

    Attributes:
        id: the server's name. Handlers must not change it.
        current_term: the latest term that it has seen.
        voted_for: the candidate that it has voted for in that term, or None.
        log: its `Log`, which is immutable. To change it, assign a new one.
        commit_index: the index of the last entry that it knows to be committed.
        last_applied: the index of the last entry that it has applied to its state machine.
        machine: its state machine.
        role: a `Follower`, `PreCandidate`, `Candidate` or `Leader`. To change it, assign a new one.
        now: its local clock, in microseconds.
        durable: the fields that a subclass adds and that survive a crash, with their first values.
        volatile: the same for fields that a crash resets.
        max_entries_per_message: how many entries one `AppendEntries` carries at most.
        compact_above: take a snapshot when the log has more applied entries than this. None means never.
        commands: the types of `Command.op` that `apply` accepts.
        example_commands: the commands that `fuzz`, `explore` and the lab send in place of the usual ones. List those
            that your `apply` understands, or that your `on_client_request` intercepts.
        first_data: the state machine's data before the first command.
        vocabulary: how the lab words commands and answers: a `raft_lab.raft.vocabulary.Vocabulary`.
        another_machine: whether a subclass changes only the state machine, and so still counts as Raft.
        session_timeout_us: how long a client's session lasts after its last command, in log time.
        lease_us: how long a leader's lease lasts.
        quorums: how many votes elect a leader, and how many copies commit an entry. `with_quorums` changes them.
        rules_off: the names of the rules that `without` has turned off.
        rules_on: the names of the optional rules that `with_rules` has turned on.
        switched_from: the class from which one of those two functions made this one, or None.

    Example:
        >>> from raft_lab import Cluster, Server
        >>> class Counting(Server):
        ...     volatile = {"elections": 0}
        ...
        ...     def on_election_timeout(self):
        ...         self.elections += 1
        ...         super().on_election_timeout()
        >>> cluster = Cluster(3, server=Counting)
        >>> step = cluster.timeout("S1")
        >>> cluster["S1"].extra
        {'elections': 1}
    """

    quorums: ClassVar[Quorums] = MAJORITIES
    rules_off: ClassVar[tuple[str, ...]] = ()
    rules_on: ClassVar[tuple[str, ...]] = ()
    switched_from: "ClassVar[type[Server] | None]" = None

    @classmethod
    def timers(cls, state: State) -> tuple[str, ...]:
        """Return the names of the timers that run on a server: "election", "heartbeat", "quorum", "silence", "disk".

        Args:
            state: the server's state.
        """
        if is_all_ours(cls):  # type: ignore[arg-type]
            return cls._running_timers(state)
        running: tuple[str, ...] = guard().limited(cls, state.id, cls._running_timers, state)
        return running

    @classmethod
    def _running_timers(cls, state: State) -> tuple[str, ...]:
        server = cls(state)
        role = state.role
        wanted = []
        if isinstance(role, Leader):
            wanted.append("heartbeat")
            if server.checks_quorum() or role.transferee is not None:
                wanted.append("quorum")
        elif server.may_campaign():
            wanted.append("election")
        if isinstance(role, Follower) and role.in_touch:
            wanted.append("silence")
        if state.disk is not None:
            wanted.append("disk")
        return tuple(wanted)

    def _handle(self, event: Any) -> None:
        """Call the handler of an event. For a message, first adopt its term if that is higher."""
        if not isinstance(event, Receive):
            handler = getattr(self, handler_of(type(event).__name__))
            if event.__dataclass_fields__:  # only an event with data is passed to its handler
                handler(event)
            else:  # such as ElectionTimeout
                handler()
        elif not self.ignores(event.message):
            self.observe_term(event.message)
            self._receive(event.message)

    def _receive(self, m: Message) -> None:
        name = handler_of(type(m).__name__)
        handler = getattr(self, name, None)
        if handler is None:
            guard().refuse_unhandled(self, type(m).__name__)
        returned = handler(m)
        if returned is not None:  # a common mistake: returning the reply instead of sending it
            guard().refuse_result(self, name, returned)

    # The classes that users write are guarded; see guarding.py.

    def __init_subclass__(cls, depth: int = 2) -> None:
        """Raise a `HandlerError` if a student's class declares something that cannot work, such as an `__init__`.

        `depth` counts the calls between `sign` and the `class` statement.
        """
        sign(cls, depth)  # records which module defines the class, so that `is_ours` can tell
        if not is_ours(cls):
            guard().check_class(cls)
        if _changes_only_the_machine(cls):
            cls.another_machine = True
        super().__init_subclass__()

    @classmethod
    def step(cls, state: State, event: Event, now: int = 0) -> Outcome:
        """Handle one event, and return its outcome. The same arguments always give the same outcome.

        Args:
            state: the server's state before the event. It does not change.
            event: what happens, such as `ElectionTimeout()` or `Receive(message)`.
            now: the server's local clock, in microseconds.

        Raises:
            HandlerError: a student's handler fails, takes too long, or stores or sends something invalid.

        Example:
            >>> from raft_lab import Cluster, Server
            >>> from raft_lab.raft.state import ElectionTimeout
            >>> outcome = Server.step(Cluster(3)["S1"], ElectionTimeout())
            >>> outcome.state.current_term, [message.dst for message in outcome.messages]
            (1, ['S2', 'S3'])
        """
        if is_all_ours(cls):  # type: ignore[arg-type]
            return super().step(state, event, now)
        return guard().step(cls, state, event, now)


_OF_THE_MACHINE = frozenset({"apply", "commands", "compact_above", "example_commands", "first_data", "vocabulary"})


def _changes_only_the_machine(cls: type[Server]) -> bool:
    """Return whether a class changes nothing but the state machine, or its words, of servers that count as Raft."""
    own_names = {name for name in vars(cls) if not name.startswith("__")}
    overridden = {name for name in own_names if hasattr(Server, name)} - {"durable", "volatile"}
    is_about_machine = "apply" in own_names or own_names == {"vocabulary"} or not is_ours(cls.apply)
    if not is_about_machine or not overridden <= _OF_THE_MACHINE:
        return False
    originals = (vars(parent).get("switched_from") or parent for parent in cls.__bases__)
    return all(original is Server or vars(original).get("another_machine") for original in originals)
