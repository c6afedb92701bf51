"""Raft as a system that can be searched: the servers of a world, its history, and what is left of the bounds.

The components are the servers, then the ghosts, and last what a run may still do within the bounds. The ghosts are the
history that invariants need, such as which entries were ever committed.

To learn what an action does, the system performs it once for each server state and history, in a world with only that
server. So nothing here needs to know what an action means. The results of invariants are remembered, too.

Votes are the part of the history that differs most. Each server's state therefore includes its own votes, so a step
need not be performed again just because other servers have voted differently.

Arguments such as `server`, `ghosts`, `left` (what is left of the bounds) and `message` are numbers. `locals.seen` and
`messages.seen` turn them back into values.
"""

import itertools
from collections import defaultdict
from collections.abc import Callable, Collection, Hashable, Iterator
from dataclasses import replace
from functools import cache, partial
from typing import Any, NamedTuple

from raft_lab.base.values import FrozenMap, Value, is_same
from raft_lab.check.search.memo import MemoizedServer
from raft_lab.check.search.moves import Bounds, Moves
from raft_lab.check.search.renaming import permuter
from raft_lab.check.search.system import Bag, Interned, Part, Renaming, SearchMove, Vector
from raft_lab.raft import Message
from raft_lab.raft.state import Candidate, Leader, PreCandidate, Rejected, State
from raft_lab.sim.actions import Action, Deliver, Drop, Duplicate
from raft_lab.sim.ghosts import Ghosts
from raft_lab.sim.invariants.registry import INVARIANTS, Change, Invariant
from raft_lab.sim.same_outcome import ExactKey
from raft_lab.sim.violations import by_scope
from raft_lab.sim.world import Transition, World

GHOSTS = -2  # the position of the ghosts in a vector; the servers come before them


class Local(Value):
    """The local state of a server.

    Attributes:
        state: its Raft state.
        crashed: whether it is down.
        votes: its own part of `Ghosts.votes`.
    """

    state: State
    crashed: bool
    votes: FrozenMap[tuple[str, int], str]


class _ExactlyInterned(Interned[Any]):
    """Gives equal servers or messages different numbers if a user's code can tell them apart."""

    def __getitem__(self, value: Any) -> int:
        if isinstance(value, Ghosts | Bounds):  # no handler sees them
            return super().__getitem__(value)
        key = ExactKey((value.state, value.crashed, value.votes) if isinstance(value, Local) else (value,))
        number = self.setdefault(key, len(self.seen))
        if number == len(self.seen):
            self.seen.append(value)
        return number


class PendingCheck(NamedTuple):
    """What is left to check about a step, because it depends on the other servers.

    Attributes:
        change: what the step did to its own server.
        commits: whether it may have committed an entry for the first time. Every server must then fit the new history.
        whole: the invariants that need the whole world after the step.
    """

    change: Change
    commits: bool
    whole: tuple[Invariant, ...]


class RaftSystem:
    """A world within bounds, as the search sees it. `System` explains the methods that the search calls.

    Attributes:
        start: the world in which the search begins.
        bounds: the bounds of the search.
        invariants: the invariants to check.
        names: the names of the servers, in the order of their components.
        renamings: the permutations of the servers that make no difference, extended to all components.
        behaviour: the class of the servers, with remembered steps.
        options: the possible actions of a server.
        hit: the names of the bounds that have ruled out something.
        doing: the action that is being performed. If a handler raises an error, it is the action that failed.
        locals: the numbers of all `Local`s, `Ghosts` and `Bounds` so far.
        messages: the numbers of all messages so far.
    """

    def __init__(
        self,
        start: World,
        bounds: Bounds,
        invariants: Collection[Invariant] = tuple(INVARIANTS),
        renamings: Collection[Renaming] = (),
    ) -> None:
        self.start = start
        self.bounds = bounds
        self.invariants = tuple(invariants)
        self.names = tuple(start.servers)
        self._ghosts_component = len(self.names)
        self._bounds_component = len(self.names) + 1
        identity = tuple(range(len(self.names)))
        orders = renamings or [identity]  # without symmetry, every server keeps its place
        self.renamings = tuple((*order, self._ghosts_component, self._bounds_component) for order in orders)
        self.behaviour = MemoizedServer(start.behaviour)
        self.options = Moves(bounds, self.behaviour, start)
        self.hit = self.options.hit
        self.doing: Action | None = None
        # Renaming changes the order of a leader's followers. It is refused for a class with fields or data of its own.
        table = _ExactlyInterned if self.behaviour.runs_users_code and len(orders) == 1 else Interned
        self.locals: Interned[Any] = table()
        self.messages: Interned[Message] = table()

        self._scopes = by_scope(invariants)  # the invariants by what they look at; see `Scope`
        self._renamer: Callable[[Renaming], Callable[[Any], Any]] = cache(partial(permuter, self.names))
        self._cached_options = cache(self._list_options)
        self._cached_move = cache(self._compute_move)
        self._cached_is_sound = cache(self._is_sound)
        self._cached_ghosts_with = cache(self._ghosts_with)
        self._compatible: dict[int, set[int]] = defaultdict(set)  # for each server: those that it is known to fit

    # Moves

    def first(self) -> tuple[Vector, Bag]:
        """Return the world in which the search begins."""
        world = self.start
        votes = world.ghosts.votes
        servers = []
        for name in self.names:
            own_votes = FrozenMap({(voter, term): vote for (voter, term), vote in votes.items() if voter == name})
            servers.append(self.locals[Local(world.servers[name], name in world.crashed, own_votes)])
        other_votes = {(voter, term): vote for (voter, term), vote in votes.items() if voter not in self.names}
        ghosts = replace(world.ghosts, votes=FrozenMap(other_votes))
        bag = []
        for message, copies in world.network.items():
            bag += [self.messages[message]] * copies
        return (*servers, self.locals[ghosts], self.locals[self.bounds]), tuple(sorted(bag))

    def moves(self, message: int | None) -> list[Part]:
        """Return what may happen on each server; for a message, that it arrives, is lost or is duplicated."""
        ghosts = self._ghosts_component
        bounds = self._bounds_component
        if message is None:
            return [((server, ghosts, bounds), self._own_moves) for server in range(len(self.names))]
        sent = self.messages.seen[message]
        parts: list[Part] = []
        if sent.dst in self.names and (sent.src, sent.dst) not in self.start.cuts:
            receiver = self.names.index(sent.dst)
            parts.append(((receiver, ghosts), partial(self._arrivals, message)))
        if self.bounds.drops or self.bounds.duplicates:
            parts.append(((bounds,), partial(self._network_faults, message)))
        return parts

    def _own_moves(self, local_states: Vector) -> Iterator[SearchMove]:
        server, ghosts, left = local_states
        for action, left_after in self._cached_options(server, left):
            if move := self._cached_move(server, ghosts, action):
                yield move._replace(locals=(*move.locals, left_after))

    def _arrivals(self, message: int, local_states: Vector) -> Iterator[SearchMove]:
        receiver, ghosts = local_states
        if self.locals.seen[receiver].crashed:
            return
        if move := self._cached_move(receiver, ghosts, Deliver(self.messages.seen[message]), message):
            yield move

    def _network_faults(self, message: int, local_states: Vector) -> Iterator[SearchMove]:
        (bounds,) = local_states
        left: Bounds = self.locals.seen[bounds]
        sent = self.messages.seen[message]
        if left.drops:
            yield SearchMove(Drop(sent), (self.locals[left.less("drops")],), taken=message)
        if left.duplicates:
            yield SearchMove(Duplicate(sent), (self.locals[left.less("duplicates")],), sent=(message,))

    def _list_options(self, server: int, left: int) -> tuple[tuple[Action, int], ...]:
        """Return the actions of a server within what is `left` of the bounds, each with what is left after it."""
        local: Local = self.locals.seen[server]
        bounds: Bounds = self.locals.seen[left]
        return tuple(
            (action, self.locals[bounds.less(bound)] if bound else left)
            for action, bound in self.options.of(local.state, local.crashed, bounds)
        )

    def _compute_move(self, server: int, ghosts: int, action: Action, taken: int | None = None) -> SearchMove | None:
        """Return the move for `action`, or None if the server refused it and nothing happened.

        If the action is a delivery, `taken` is the number of its message.
        """
        local: Local = self.locals.seen[server]
        history: Ghosts = self.locals.seen[ghosts]
        done = self._perform_alone(local, self._cached_ghosts_with(ghosts, local.votes), action)
        after = done.world
        old = local.state
        new = after.servers[old.id]
        if isinstance(done.reply, Rejected) and not done.sent and is_same(new, old):  # not `is`: see `MemoizedServer`
            return None

        # The server's own votes go into its local state, and the ghosts keep those that they had.
        next_server = self.locals[Local(new, old.id in after.crashed, after.ghosts.votes)]
        next_ghosts = self.locals[replace(after.ghosts, votes=history.votes)]
        behaviour = self.start.behaviour
        change = Change(old, new, after.ghosts, action, behaviour, done.sent, done.answers, history.customers)
        broken = self._step_breaks_invariant(change, next_server, next_ghosts)
        sent = tuple(self.messages[message] for message in done.sent)
        doubt = self._doubt_about(change, commits=after.ghosts.committed is not history.committed)
        return SearchMove(action, (next_server, next_ghosts), taken, sent, broken, doubt)

    def _step_breaks_invariant(self, change: Change, next_server: int, next_ghosts: int) -> bool:
        """Return whether a step, or the state after it, breaks an invariant that needs no other server."""
        if any(invariant.ask(change) for invariant in self._scopes["step"]):
            return True
        if change.new is change.old:  # this state has been checked before
            return False
        return not self._cached_is_sound(next_server, next_ghosts)

    def _ghosts_with(self, ghosts: int, votes: FrozenMap[Any, Any]) -> Ghosts:
        """Return the ghosts with this number, but with other votes."""
        history: Ghosts = self.locals.seen[ghosts]
        return replace(history, votes=votes)

    def _perform_alone(self, local: Local, ghosts: Ghosts, action: Action) -> Transition:
        """Perform `action` in a world that has only this server, and only the message that it receives."""
        name = local.state.id
        servers = FrozenMap({name: local.state})
        network = FrozenMap({action.message: 1} if isinstance(action, Deliver) else {})
        crashed = frozenset([name] if local.crashed else [])
        self.doing = action  # it stays set if a handler raises an error
        done = action.perform(World(servers, ghosts, network, crashed, self.start.cuts, self.behaviour))
        self.doing = None
        return done

    def _doubt_about(self, change: Change, commits: bool) -> PendingCheck | None:
        """Return what must still be checked together with the other servers, or None if there is nothing."""
        whole = tuple(invariant for invariant in self._scopes["whole"] if invariant.matters(change))
        return PendingCheck(change, commits, whole) if commits or whole else None

    def after(self, bag: Bag, taken: int | None, sent: tuple[int, ...]) -> Bag | None:
        """Return the network after a move, or None if it has grown beyond the bound. Each copy of a message counts."""
        in_flight = list(bag)
        if taken is not None:
            in_flight.remove(taken)
        in_flight += sent
        # A search may start with more messages than the bound allows. Moves that add none must then stay possible.
        if len(in_flight) > self.bounds.messages and len(in_flight) > len(bag):
            self.hit.add("messages")
            return None
        in_flight.sort()
        return tuple(in_flight)

    def world(self, vector: Vector, bag: Bag = ()) -> World:
        """Return the world for which these numbers stand."""
        values = self.locals.seen
        servers: list[Local] = [values[server] for server in vector[:GHOSTS]]
        ghosts: Ghosts = values[vector[GHOSTS]]
        votes = FrozenMap(itertools.chain(ghosts.votes.items(), *(local.votes.items() for local in servers)))
        return World(
            FrozenMap(zip(self.names, [local.state for local in servers], strict=True)),
            replace(ghosts, votes=votes),
            FrozenMap({self.messages.seen[message]: bag.count(message) for message in bag}),
            frozenset([local.state.id for local in servers if local.crashed]),
            self.start.cuts,
            self.start.behaviour,
        )

    # Symmetry

    def shape(self, local: int) -> Hashable:
        """Return what a server looks like without any names. The ghosts and the bounds have no shape."""
        server = self.locals.seen[local]
        if not isinstance(server, Local):
            return None
        state = server.state
        role = state.role
        voted_for_itself = None if state.voted_for is None else state.voted_for == state.id
        log = (state.log.last_index, state.log.last_term, state.commit_index)
        votes = len(role.votes) if isinstance(role, Candidate | PreCandidate) else 0
        followers = role.progress.values() if isinstance(role, Leader) else ()
        progress = tuple(sorted([(follower.match_index, follower.next_index) for follower in followers]))
        return type(role).__name__, state.current_term, voted_for_itself, log, votes, progress, server.crashed

    def image(self, local: int, renaming: Renaming) -> int:
        """Return a server or the history with other names."""
        value = self.locals.seen[local]
        if isinstance(value, Bounds):
            return local
        return self.locals[self._renamer(renaming)(value)]

    def image_of_message(self, message: int, renaming: Renaming) -> int:
        """Return a message with other names."""
        return self.messages[self._renamer(renaming)(self.messages.seen[message])]

    # Invariants. `Invariant.ask` returns a reason if the invariant is broken, and None if it holds.

    def sound(self, vector: Vector) -> bool:
        """Return whether these servers break no invariant about several servers."""
        world = self.world(vector)
        if any(invariant.ask(world) for invariant in self._scopes["servers"]):
            return False
        servers = vector[:GHOSTS]
        # Comparing each server with those before it covers every pair once.
        return not any(self._clashes(server, servers[:position]) for position, server in enumerate(servers))

    def breaks(self, doubt: PendingCheck, vector: Vector) -> bool:
        """Return whether a step breaks an invariant that concerns more than its own server."""
        if doubt.commits and not all(self._cached_is_sound(server, vector[GHOSTS]) for server in vector[:GHOSTS]):
            return True
        if not doubt.whole:
            return False
        world = self.world(vector)
        return any(invariant.ask(doubt.change, world) for invariant in doubt.whole)

    def _is_sound(self, server: int, ghosts: int) -> bool:
        """Return whether a server breaks no invariant, on its own or together with this history."""
        local: Local = self.locals.seen[server]
        if any(invariant.ask(local.state) for invariant in self._scopes["server"]):
            return False
        history = replace(self.locals.seen[ghosts], votes=local.votes)
        return not any(invariant.ask(local.state, history) for invariant in self._scopes["history"])

    def _clashes(self, server: int, others: Vector) -> bool:
        """Return whether this server and one of the others break an invariant about pairs of servers."""
        compatible = self._compatible[server]
        if compatible.issuperset(others):
            return False
        values = self.locals.seen
        for other in others:
            if any(invariant.ask(values[server].state, values[other].state) for invariant in self._scopes["pair"]):
                return True
        compatible.update(others)
        return False
