"""Raft as a system that can be searched: the servers of a world, its history, and what is left of the bounds.

A component's local state is a server (up or down), the ghosts, or what a run may still do within the bounds. To learn
what an action does, the system performs it once for each server state and history, in a world with only that server. So
nothing here needs to know what an action means. The results of invariants are remembered, too.

Votes are the part of the history that differs most. Each server's state therefore includes its own votes, so a step
need not be performed again just because other servers have voted differently.
"""

import itertools
from collections import defaultdict
from collections.abc import Callable, Collection, Hashable, Iterator
from dataclasses import replace
from functools import cache, partial
from typing import Any, NamedTuple

from raft_lab.base.values import FrozenMap, Value
from raft_lab.raft import Message
from raft_lab.raft.state import Candidate, Leader, PreCandidate, Rejected, State
from raft_lab.search.memo import MemoizedServer
from raft_lab.search.moves import Bounds, Moves
from raft_lab.search.renaming import permuter
from raft_lab.search.system import Bag, Interned, Move, Part, Renaming, Vector
from raft_lab.sim.actions import Action, Deliver, Drop, Duplicate
from raft_lab.sim.invariants import INVARIANTS, Change, Invariant
from raft_lab.sim.violations import by_scope
from raft_lab.sim.world import Ghosts, World


class Local(Value):
    """A server: its state, whether it is down, and its part of the history."""

    state: State
    crashed: bool
    votes: FrozenMap[tuple[str, int], str]  # its own votes; see `Ghosts.votes`


class Doubt(NamedTuple):
    """What is left to check about a step, because it depends on the other servers."""

    change: Change
    commits: bool  # whether it commits an entry for the first time; then every server must fit the new history
    whole: tuple[Invariant, ...]  # the invariants that need the whole world after the step


class RaftSystem:
    """A world within bounds, as the search sees it.

    The last two components are the ghosts and what is left of the bounds. All methods are pure, and return things in a
    fixed order. The renamings form a group, the identity first, and the image of a move under each of them is a move.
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
        self.names = tuple(start.servers)
        self.behaviour = MemoizedServer(start.behaviour)
        self.options = Moves(bounds, self.behaviour, self.names, frozenset(start.ghosts.reads))
        self.hit = self.options.hit
        self.doing: Action | None = None  # the action that is being performed
        n = len(self.names)
        self.renamings = tuple((*order, n, n + 1) for order in renamings) or (tuple(range(n + 2)),)
        self._renamer: Callable[[Renaming], Callable[[Any], Any]] = cache(partial(permuter, self.names))
        self.locals: Interned[Any] = Interned()  # every `Local`, `Ghosts` and `Bounds`
        self.messages: Interned[Message] = Interned()
        self.invariants = tuple(invariants)
        self._scopes = by_scope(invariants)
        self._sound, self._options, self._step = cache(self._is_sound), cache(self._options_of), cache(self._perform)
        self._friends: dict[int, set[int]] = defaultdict(set)  # server states that break no invariant next to this one

    # The interface for the search

    def first(self) -> tuple[Vector, Bag]:
        """Return the world in which the search begins."""
        world, votes = self.start, self.start.ghosts.votes
        own = {name: FrozenMap({key: vote for key, vote in votes.items() if key[0] == name}) for name in self.names}
        others = FrozenMap({key: vote for key, vote in votes.items() if key[0] not in own})
        servers = [self.locals[Local(world.servers[name], name in world.crashed, own[name])] for name in self.names]
        bag = [self.messages[message] for message, copies in world.network.items() for _ in range(copies)]
        ghosts = replace(world.ghosts, votes=others)
        return (*servers, self.locals[ghosts], self.locals[self.bounds]), tuple(sorted(bag))

    def moves(self, message: int | None) -> list[Part]:
        """Return what may happen on each server; for a message, that it arrives, is lost or is duplicated."""
        n = len(self.names)
        if message is None:
            return [((i, n, n + 1), self._actions) for i in range(n)]
        m = self.messages.seen[message]
        parts: list[Part] = []
        if m.dst in self.names and (m.src, m.dst) not in self.start.cuts:
            parts.append(((self.names.index(m.dst), n), partial(self._arrivals, message)))
        if self.bounds.drops or self.bounds.duplicates:
            parts.append(((n + 1,), partial(self._losses, message)))
        return parts

    def _actions(self, locals: Vector) -> Iterator[Move]:
        number, ghosts, left = locals
        for action, paid in self._options(number, left):
            if move := self._step(number, ghosts, action):
                yield move._replace(locals=(*move.locals, paid))

    def _arrivals(self, message: int, locals: Vector) -> Iterator[Move]:
        number, ghosts = locals
        is_up = not self.locals.seen[number].crashed
        if is_up and (move := self._step(number, ghosts, Deliver(self.messages.seen[message]), message)):
            yield move

    def _losses(self, message: int, locals: Vector) -> Iterator[Move]:
        left: Bounds = self.locals.seen[locals[0]]
        if left.drops:
            yield Move(Drop(self.messages.seen[message]), (self.locals[left.less("drops")],), message)
        if left.duplicates:
            paid = self.locals[left.less("duplicates")]
            yield Move(Duplicate(self.messages.seen[message]), (paid,), None, (message,))

    def after(self, bag: Bag, taken: int | None, sent: tuple[int, ...]) -> Bag | None:
        """Return the network after a move, or None if it is beyond the bounds. It counts equal messages."""
        left = list(bag)
        if taken is not None:
            left.remove(taken)
        left += sent
        if len(left) > self.bounds.messages and len(left) > len(bag):
            self.hit.add("messages")
            return None
        left.sort()
        return tuple(left)

    def shape(self, local: int) -> Hashable:
        """Return what a server looks like without any names. The finer this is, the fewer renamings are tried."""
        match self.locals.seen[local]:
            case Local(state, crashed, _):
                votes = len(state.role.votes) if isinstance(state.role, Candidate | PreCandidate) else 0
                progress = state.role.progress.values() if isinstance(state.role, Leader) else ()
                match = tuple(sorted([(peer.match_index, peer.next_index) for peer in progress]))
                vote = state.voted_for and state.voted_for == state.id
                log = state.log.last_index, state.log.last_term, state.commit_index
                return type(state.role).__name__, state.current_term, vote, log, votes, match, crashed
        return None

    def image(self, local: int, renaming: Renaming) -> int:
        """Return a server or the history with other names."""
        value = self.locals.seen[local]
        return local if isinstance(value, Bounds) else self.locals[self._renamer(renaming)(value)]

    def image_of_message(self, message: int, renaming: Renaming) -> int:
        return self.messages[self._renamer(renaming)(self.messages.seen[message])]

    def world(self, vector: Vector, bag: Bag = ()) -> World:
        seen = self.locals.seen
        servers: list[Local] = [seen[number] for number in vector[:-2]]
        ghosts: Ghosts = seen[vector[-2]]
        votes = FrozenMap(itertools.chain(ghosts.votes.items(), *(local.votes.items() for local in servers)))
        return World(
            FrozenMap(zip(self.names, [local.state for local in servers], strict=True)),
            replace(ghosts, votes=votes),
            FrozenMap({self.messages.seen[number]: bag.count(number) for number in bag}),
            frozenset([local.state.id for local in servers if local.crashed]),
            self.start.cuts,
            self.start.behaviour,
        )

    # Remembered results

    def _options_of(self, number: int, bounds: int) -> tuple[tuple[Action, int], ...]:
        """Return the actions of a server within what is left of the bounds, each with what is left after it."""
        local, left = self.locals.seen[number], self.locals.seen[bounds]
        return tuple(
            (action, self.locals[left.less(cost)] if cost else bounds)
            for action, cost in self.options.of(local.state, local.crashed, left)
        )

    def _perform(self, number: int, ghosts: int, action: Action, taken: int | None = None) -> Move | None:
        """Perform `action` in a world with one server. Return None if the server refused it and nothing happened."""
        local: Local = self.locals.seen[number]
        history: Ghosts = self.locals.seen[ghosts]
        old = local.state
        network = FrozenMap({action.message: 1} if isinstance(action, Deliver) else {})
        down = frozenset({old.id}) if local.crashed else frozenset[str]()
        ghosts_here = replace(history, votes=local.votes)
        before = World(FrozenMap({old.id: old}), ghosts_here, network, down, self.start.cuts, self.behaviour)
        self.doing = action
        done = action.perform(before)
        self.doing = None
        new, after = done.world.servers[old.id], done.world
        if isinstance(done.reply, Rejected) and new is old and not done.sent:
            return None
        change = Change(old, new, after.ghosts, action, self.start.behaviour, done.sent, done.answers)
        here = self.locals[Local(new, old.id in after.crashed, after.ghosts.votes)]
        then = self.locals[replace(after.ghosts, votes=history.votes)]
        broken = any(i.ask(change) for i in self._scopes["step"]) or (new is not old and not self._sound(here, then))
        commits = after.ghosts.committed is not history.committed
        whole = tuple(i for i in self._scopes["whole"] if i.matters(change))
        doubt = Doubt(change, commits, whole) if commits or whole else None
        return Move(action, (here, then), taken, tuple(self.messages[m] for m in done.sent), broken, doubt)

    # Checks of invariants

    def sound(self, vector: Vector) -> bool:
        """Return whether these servers break no invariant next to each other."""
        servers, world = vector[:-2], self.world(vector)
        if any(invariant.ask(world) for invariant in self._scopes["servers"]):
            return False
        return not any(self._clashes(number, servers[:i]) for i, number in enumerate(servers))

    def breaks(self, doubt: Doubt, vector: Vector) -> bool:
        """Return whether a step breaks an invariant that concerns more than its own server."""
        if doubt.commits and not all(self._sound(other, vector[-2]) for other in vector[:-2]):
            return True
        if not doubt.whole:
            return False
        world = self.world(vector)
        return any(invariant.ask(doubt.change, world) for invariant in doubt.whole)

    def _is_sound(self, number: int, history: int) -> bool:
        local, scopes = self.locals.seen[number], self._scopes
        state, ghosts = local.state, replace(self.locals.seen[history], votes=local.votes)
        return not (any(i.ask(state) for i in scopes["server"]) or any(i.ask(state, ghosts) for i in scopes["history"]))

    def _clashes(self, number: int, others: Vector) -> bool:
        friends = self._friends[number]
        if friends.issuperset(others):
            return False
        seen = self.locals.seen
        for other in others:
            if any(invariant.ask(seen[number].state, seen[other].state) for invariant in self._scopes["pair"]):
                return True
        friends.update(others)
        return False
