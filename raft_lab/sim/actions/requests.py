"""Requests from clients and administrators."""

from dataclasses import replace
from typing import Any, ClassVar

from raft_lab.base.errors import with_python
from raft_lab.base.values import FrozenMap
from raft_lab.raft import Configuration, Event, Log, Machine, Server, Snapshot, State, base, state as events
from raft_lab.raft.omissions import CHANGES_OF_MEMBERS, SNAPSHOTS
from raft_lab.sim.actions.action import Action, Braces, OnServer
from raft_lab.sim.behaviour import Behaviour, behaviour_name
from raft_lab.sim.earlier_rules import with_rules_of
from raft_lab.sim.fitting import why_no_swap
from raft_lab.sim.shop.backup import has_backup
from raft_lab.sim.shop.customers import NO_CUSTOMERS, new_diary
from raft_lab.sim.traits import ServerTraits
from raft_lab.sim.unsupported import advice_on_several_classes
from raft_lab.sim.world import Transition, World

MAX_SERVERS = 25  # members at one time
MAX_SERVERS_EVER = 250  # a world keeps every server that it has started, also after its removal
MAX_NAME_CHARS = 40
_FULL = f"a cluster can have at most {MAX_SERVERS} servers as members"


class Propose(OnServer):
    """A client sends the server a command.

    Attributes:
        op: the command: text such as "set x 1", or another value that the state machine takes.
        client: the client whose session it belongs to, or ''.
        seq: its number in the session, starting at 1. Number 0 opens the session.
    """

    op: Any
    client: str = ""
    seq: int = 0
    causes: ClassVar[type[Event]] = events.ClientRequest

    def __str__(self) -> str:
        session = f", client={self.client!r}, seq={self.seq}" if self.client else ""
        return f"cluster.propose({self.op!r}, {self.server!r}{session})"

    def refusal(self, world: World) -> str | None:
        command_types = ServerTraits(world.behaviour).command_types
        if isinstance(self.op, command_types):
            return super().refusal(world)
        if command_types == (str,):
            advice = f". To allow it, add commands = ({type(self.op).__name__},) to your server's class"
            is_own_class = type(self.op).__module__.partition(".")[0] not in ("builtins", "raft_lab")
            return f"a command is a string such as 'set x 1', not {self.op!r}{advice if is_own_class else ''}"
        return f"a command is one of {', '.join(kind.__name__ for kind in command_types)}, not {self.op!r}"

    def refused_by(self, state: State) -> str | None:
        if not _is_valid_session(self.client, self.seq):
            return with_python("a session has a name, and its commands are numbered from 1", ": client='alice', seq=1")
        if not can_be_written(f"{self.op}{self.client}"):
            return f"a command is text that can be written as UTF-8, not {self.op!r}"
        return None


class Read(OnServer):
    """A client reads the server's state machine.

    Attributes:
        id: a name that no other read of this run has.
        how: "read-index", "lease" (which means "read-index" while there is no lease), or "local", which may be stale.
    """

    id: str
    how: str = "read-index"
    causes: ClassVar[type[Event]] = events.ReadRequest

    def __str__(self) -> str:
        return f"cluster.read({self.server!r}, how={self.how!r}, name={self.id!r})"

    def refusal(self, world: World) -> str | None:
        if isinstance(self.id, str) and self.id in world.ghosts.reads:
            return f"there has already been a read {self.id!r}; give this one another name"
        return super().refusal(world)

    def refused_by(self, state: State) -> str | None:
        if not isinstance(self.id, str) or not self.id:
            return f"a read has a name such as 'r1', not {self.id!r}"
        if self.how in ("read-index", "lease", "local"):
            return None
        return f"there is no kind of read {self.how!r}; choose 'read-index', 'lease' or 'local'"

    def perform(self, world: World, now: int = 0) -> Transition:
        if self.how != "local":  # note what is committed now, so that the invariant "Fresh Reads" can check the answer
            world = replace(world, ghosts=world.ghosts.begin_read(self.id))
        return super().perform(world, now)


class Reconfigure(OnServer):
    """An administrator asks the server to change the voters and learners.

    Attributes:
        voters: all voters after the change.
        learners: all members without a vote after the change.
        single: whether to change at most one voter directly. Otherwise, voters change by joint consensus.
    """

    voters: frozenset[str]
    learners: frozenset[str] = frozenset()
    single: bool = False
    causes: ClassVar[type[Event]] = events.ChangeConfiguration

    def __str__(self) -> str:
        voters, learners = Braces(sorted(self.voters)), Braces(sorted(self.learners))
        single = ", single=True" if self.single else ""
        return f"cluster.reconfigure({voters}, learners={learners}{single}, server={self.server!r})"

    def refusal(self, world: World) -> str | None:
        for name in sorted(self.voters | self.learners):
            world.server(name)  # raises if there is no such server
        if len(self.voters | self.learners) > MAX_SERVERS:
            return _FULL
        return ServerTraits(world.behaviour).why_without(CHANGES_OF_MEMBERS) or super().refusal(world)


class TransferLeadership(OnServer):
    """An administrator asks the leader to hand its leadership over to another server.

    Attributes:
        to: the name of that server.
    """

    to: str
    causes: ClassVar[type[Event]] = events.TransferLeadership

    def arguments(self) -> tuple[Any, ...]:
        return (self.to, self.server)  # in the order of Cluster.transfer_leadership

    def refusal(self, world: World) -> str | None:
        world.server(self.to)  # raises if there is no such server
        return super().refusal(world)


class Compact(OnServer):
    """The server replaces the applied part of its log with a snapshot."""

    causes: ClassVar[type[Event]] = events.Compact

    def refusal(self, world: World) -> str | None:
        return ServerTraits(world.behaviour).why_without(SNAPSHOTS) or super().refusal(world)

    def refused_by(self, state: State) -> str | None:
        if state.last_applied > state.log.last_index:  # only without one of Raft's rules
            return f"{state.id} has applied entries that its log has lost"
        if state.last_applied > state.log.snapshot.last_included_index:
            return None
        if state.log.last_index > state.commit_index:
            return f"{state.id} cannot take a snapshot until it knows that entry {state.commit_index + 1} is committed"
        return f"{state.id} has applied nothing since its last snapshot"


class Boot(Action):
    """A new server starts. Its disk only has the cluster's first configuration, and it waits for a leader to add it.

    Attributes:
        server: the name of the new server.
    """

    server: str

    @property
    def actor(self) -> str:
        return self.server

    def refusal(self, world: World) -> str | None:
        if why := misnamed(self.server) or ServerTraits(world.behaviour).why_without(CHANGES_OF_MEMBERS):
            return why
        if has_backup(world.behaviour):
            return with_python(
                "a primary has exactly one backup; for more servers, use Raft", ": Cluster(3, server=Shop)"
            )
        if len(world.ghosts.committed.configuration.members) >= MAX_SERVERS:
            return _FULL
        if len(world.servers) >= MAX_SERVERS_EVER:
            return f"a cluster can start at most {MAX_SERVERS_EVER} servers, including those that it has removed"
        return f"there is already a server {self.server}" if self.server in world.servers else None

    def perform(self, world: World, now: int = 0) -> Transition:
        beginning = world.ghosts.committed.snapshot
        has_first_configuration = beginning.last_included_index == 0  # a long run deletes it with its old entries
        if ServerTraits(world.behaviour).program:  # it may have started with a snapshot of its own
            beginning = Snapshot(beginning.configuration)
        elif not has_first_configuration:  # the server starts without any configuration
            data = ServerTraits(world.behaviour).first_data
            beginning = Snapshot(Configuration(frozenset()), machine=Machine(data))
        state = world.behaviour.initial(self.server, Log(beginning))
        return Transition(replace(world, servers=world.servers.with_item(self.server, state)))


class Swap(Action):
    """Another `Server` class handles all events from now on. The servers keep their state.

    Attributes:
        behaviour: that class.
    """

    behaviour: Behaviour

    def __str__(self) -> str:
        server: Any = self.behaviour
        if server is base(server):  # no rule is switched
            return self.call(behaviour_name(server))
        arguments = []
        if base(server) is not Server:
            arguments.append(behaviour_name(server))
        if server.rules_on:
            arguments.append(f"rules={list(server.rules_on)!r}")
        if server.rules_off:
            arguments.append(f"without={list(server.rules_off)!r}")
        return self.call(*arguments)

    def refusal(self, world: World) -> str | None:
        server = self.behaviour
        if not (isinstance(server, type) and issubclass(server, Server)):
            return f"swap takes a subclass of Server, not {server!r}{advice_on_several_classes(server)}"
        if has_backup(server) != has_backup(world.behaviour):
            return "a primary and its backup keep no log, so they cannot swap with other servers: start a new cluster"
        if has_backup(server) and (server.rules_on or server.rules_off):
            return "a primary and its backup are not Raft, so they have no rules to switch"
        return why_no_swap(server, world) or None

    def perform(self, world: World, now: int = 0) -> Transition:
        ghosts = world.ghosts
        # A shop opens, or it closes and its promises end.
        if ServerTraits(self.behaviour).sells_tickets != world.is_shop:
            ghosts = ghosts.with_customers(NO_CUSTOMERS if world.is_shop else new_diary(world.servers.values()))
        if ServerTraits(world.behaviour).is_page and not ServerTraits(self.behaviour).is_page:
            # The page's own fields would be out of date if it ever took over again.
            servers = {name: _without_own_fields(state) for name, state in world.servers.items()}
            world = replace(world, servers=FrozenMap(servers))
        return Transition(replace(world, ghosts=ghosts, behaviour=with_rules_of(world.behaviour, self.behaviour)))


def _without_own_fields(state: State) -> State:
    kept = {name: value for name, value in state.extra.items() if name == events.REBUILDS_UP_TO}
    return replace(state, extra=FrozenMap(kept))


def _is_valid_session(client: object, seq: object) -> bool:
    """Return whether a command can have this client and this number."""
    if not isinstance(client, str) or type(seq) is not int:
        return False
    if client:
        return seq >= 0
    return seq == 0  # a command outside a session has no number


def misnamed(name: object) -> str | None:
    """Return why a server cannot have this name, or None."""
    if not isinstance(name, str) or not name:
        return "a server needs a name such as 'S6'"
    if len(name) > MAX_NAME_CHARS or not name.isprintable() or name != name.strip():
        wanted = f"at most {MAX_NAME_CHARS} printable characters, without spaces around them"
        return f"a server's name is {wanted}, not {name!r}"[:200]
    return None


def can_be_written(text: str) -> bool:
    """Return whether `text` can be saved as UTF-8. Half of a surrogate pair cannot."""
    try:
        text.encode()
    except UnicodeEncodeError:
        return False
    return True


def unused_read_name(world: World, number: int) -> str:
    """Return a name such as "r7" for a new read. A run that begins in the middle of another may have used that one."""
    while f"r{number}" in world.ghosts.reads:
        number += 1
    return f"r{number}"
