"""The cluster that plays a directed run, and judges every step.

Every run begins with a new cluster, so a page's own fields always fit the rest of the state. The network never
forgets: a message that was sent once can arrive at any later time, and any number of times. There is no clock and no
narration, which makes a step several times cheaper than in a `Cluster`.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Sequence
from copy import copy
from dataclasses import replace
from typing import Any, Self

from raft_lab.base.errors import HandlerError
from raft_lab.base.values import is_same
from raft_lab.check.directed_runs.ledger import Ledger
from raft_lab.check.directed_runs.promises.every_step import mistakes_in
from raft_lab.check.directed_runs.promises.mistake import Mistake
from raft_lab.check.directed_runs.promises.stalls import blame_for_stall
from raft_lab.check.directed_runs.server_step import ServerStep
from raft_lab.raft import Command, Event, Message, Outcome, Server, State
from raft_lab.raft.messages import ANSWERS, RequestVote
from raft_lab.raft.state import Receive
from raft_lab.sim.actions import Action, Crash, Deliver, Heartbeat, OnServer, Propose, Restart, Timeout
from raft_lab.sim.same_outcome import ExactKey
from raft_lab.sim.start import first_world

_CUSTOMERS = ("Ben", "Cleo")
_FIRST_SEAT = 14
_ELECTIONS = 3  # a candidate's first election may only teach it the others' term
_SPARE_ROUNDS = 20  # of heartbeats, for designs that wait a while before they send an entry again
_STORM = 200  # messages in a row, plus some for each entry and server
_MESSAGES_PER_COPY = 20


class Broken(Exception):
    """A run has shown a mistake.

    Attributes:
        steps: the run. Its last step made the mistake.
        mistake: what is wrong.
    """

    def __init__(self, steps: Sequence[ServerStep], mistake: Mistake) -> None:
        self.steps = tuple(steps)
        self.mistake = mistake


def event_of(action: Action) -> Event:
    """Return what a server handles because of an action, which must not be a crash."""
    if isinstance(action, Deliver):
        return Receive(action.message)
    assert isinstance(action, OnServer)
    return action.event


def judge(steps: Sequence[ServerStep]) -> list[Mistake]:
    """Raise `Broken` if the last of these steps breaks a promise. Otherwise, return what deserves a remark."""
    remarks = []
    for mistake in mistakes_in(steps[-1]):
        if not mistake.kind.is_remark:
            raise Broken(steps, mistake)
        remarks.append(mistake)
    return remarks


class Trial:
    """Directs a run. Its methods skip what the servers' design makes impossible, and raise `Broken` at a mistake.

    Args:
        server: the class of the servers.
        size: how many there are.

    Attributes:
        names: the names of the servers.
        world: the present world, without messages.
        steps: what has happened.
        sent: all messages so far, in order.
        pending: those that have neither arrived nor been lost.
        watch: gets the `steps` after each step, and may return remarks on it.
        keeps_ledger: whether the steps' ledgers are kept up to date. Only the promises need them.
        remarks: the first remark of each kind, with its step. All forks share them.
        outcomes: what the servers did in each different step. All forks share them, too.
    """

    def __init__(self, server: type[Server], size: int) -> None:
        self.names = tuple(f"S{number}" for number in range(1, size + 1))
        self.world = first_world(self.names, server, logs={})
        self.steps: list[ServerStep] = []
        self.sent: dict[Message, None] = {}
        self.pending: dict[Message, None] = {}
        self.watch: Callable[[Sequence[ServerStep]], list[Mistake] | None] = judge
        self.keeps_ledger = True
        self.remarks: dict[str, tuple[Mistake, ServerStep]] = {}
        self.outcomes: dict[tuple[State, Action], Outcome] = {}

    def __getitem__(self, name: str) -> State:
        return self.world.servers[name]

    def fork(self) -> Self:
        """Return a run that goes on from here, and leaves this one as it is."""
        other = copy(self)
        other.steps, other.sent, other.pending = self.steps.copy(), self.sent.copy(), self.pending.copy()
        return other

    def after(self, steps: Sequence[ServerStep]) -> Self:
        """Return a fork that has moved on by steps which were already taken from here."""
        run = self.fork()
        for step in steps:
            run.follow(step)
        return run

    def others(self, name: str) -> list[str]:
        """Return the names of a server's peers."""
        return [other for other in self.names if other != name]

    # Single steps

    def do(self, action: Action) -> tuple[Message, ...]:
        """Perform an action if it is possible. Return the messages that the server sends."""
        return self._take(action) if self._is_possible(action) else ()

    def _take(self, action: Action) -> tuple[Message, ...]:
        before, old = self.world, self[action.actor]
        ledger = self.steps[-1].ledger if self.steps else Ledger()
        message = action.message if isinstance(action, Deliver) else None
        try:
            outcome = self._outcome(old, action)
        except HandlerError as error:
            failed = ServerStep(action, message, old, old, Outcome(old), before, before, ledger)
            raise Broken([*self.steps, failed], Mistake("fails", error=error)) from None
        after = before if outcome.state is old else before.with_state(outcome.state)
        if isinstance(action, Crash | Restart):
            after = replace(after, crashed=after.crashed ^ {old.id})
        if self.keeps_ledger:
            ledger = ledger.after(action, outcome)
        self.follow(ServerStep(action, message, old, outcome.state, outcome, before, after, ledger))
        for remark in self.watch(self.steps) or ():
            self.remarks.setdefault(remark.name, (remark, self.steps[-1]))
        return outcome.messages

    def follow(self, step: ServerStep) -> None:
        """Move on by a step whose effect on the present world is already known."""
        self.steps.append(step)
        self.world = step.after
        if step.message:
            self.pending.pop(step.message, None)
        sent = dict.fromkeys(step.outcome.messages)
        self.sent |= sent
        self.pending |= sent

    def _is_possible(self, action: Action) -> bool:
        is_down = action.actor in self.world.crashed
        if is_down or isinstance(action, Restart):
            return is_down and isinstance(action, Restart)
        return not isinstance(action, Timeout if self[action.actor].is_leader else Heartbeat)

    def _outcome(self, state: State, action: Action) -> Outcome:
        key: Any = ExactKey((state, action))
        outcome = self.outcomes.get(key)
        if outcome is None:
            server = self.world.behaviour
            is_crash = isinstance(action, Crash)
            outcome = Outcome(server.crashed(state)) if is_crash else server.step(state, event_of(action), 0)
            self.outcomes[key] = outcome
        return outcome

    def timeout(self, *names: str) -> Self:
        """Let the election timers of these servers run out."""
        for name in names:
            self.do(Timeout(name))
        return self

    def send_heartbeats(self, name: str) -> Self:
        """Let a leader's heartbeat timer run out."""
        self.do(Heartbeat(name))
        return self

    def order(self, name: str, count: int = 1, command: str = "") -> Self:
        """Let customers order from a server. By default, they want the first seat that is free in its log."""
        for _ in range(count):
            sold = sum(isinstance(entry.value, Command) for _, entry in self[name].log)
            customer = _CUSTOMERS[(self[name].current_term + sold - 1) % len(_CUSTOMERS)]
            self.do(Propose(name, command or f"buy {_FIRST_SEAT + sold} {customer}"))
        return self

    def reboot(self, *names: str) -> Self:
        """Let these servers crash and restart."""
        for name in names:
            self.do(Crash(name))
            self.do(Restart(name))
        return self

    # The network

    def lose_all(self) -> Self:
        """Lose all pending messages. They can still turn up as late ones."""
        self.pending.clear()
        return self

    def deliver_latest(self, src: str, *receivers: str) -> Self:
        """Deliver the latest pending message from `src` to each receiver."""
        for dst in receivers:
            if message := next((m for m in reversed(self.pending) if m.src == src and m.dst == dst), None):
                self.do(Deliver(message))
        return self

    def ask_latest(self, src: str, *receivers: str) -> Self:
        """Deliver the latest pending message from `src` to each receiver, and the reply."""
        for dst in receivers:
            self.deliver_latest(src, dst).deliver_latest(dst, src)
        return self

    def ask_with(self, request: Message) -> None:
        """Deliver a request, and the reply."""
        for reply in self.do(Deliver(request)):
            self.do(Deliver(reply))

    def exchange(self, group: Collection[str], copies: int = 1) -> Self:
        """Deliver the messages within a group in order, until there are none. Each can arrive in several `copies`."""
        running = set(group) - self.world.crashed
        longest = max(self[name].log.last_index for name in group)
        limit = _STORM + _MESSAGES_PER_COPY * longest * len(group)
        for count in range(2 * limit):
            message = next((m for m in self.pending if m.src in running and m.dst in running), None)
            if message is None:
                break
            sent = self.do(Deliver(message))
            if count >= limit and sent and isinstance(message, ANSWERS):
                raise Broken(self.steps, Mistake("storm", count=count))
            if count < _MESSAGES_PER_COPY:  # with endless copies, the network itself would cause a storm
                for _ in range(copies - 1):
                    self.do(Deliver(message))
        return self

    def probe(self, *names: str) -> Self:
        """Try what can happen to these servers next, each in a fork: any earlier message, an order, or a timer."""
        for name in names or self.names:
            for message in self.sent:
                if message.dst == name:
                    self.fork().do(Deliver(message))
            self.fork().order(name)
            self.fork().send_heartbeats(name).timeout(name)
        return self

    def redeliver_backwards(self, name: str) -> Self:
        """Deliver every message that was ever sent to a server once more, the newest first."""
        for message in [m for m in reversed(self.sent) if m.dst == name]:
            self.do(Deliver(message))
        return self

    # Longer moves

    def depose(self, name: str) -> Self:
        """Let a leader learn of a higher term, if there is one. Unlike a crash, this keeps its memory."""
        newest = max(self.names, key=lambda other: self[other].current_term)
        if self[name].is_leader and self[newest].current_term > self[name].current_term:
            self.send_heartbeats(name).ask_latest(name, newest)
            if self[name].is_leader:  # that server does not reply to old terms, so it must send a request
                self.send_heartbeats(newest).timeout(newest).deliver_latest(newest, name)
        return self

    def elect(self, candidate: str, *voters: str) -> Self:
        """Let a server start elections, which only these voters hear of, until it leads or clearly cannot win."""
        self.depose(candidate)
        # Voters that do not reply to old terms teach a candidate nothing, so it must count up to their term.
        behind = max((self[name].current_term - self[candidate].current_term for name in voters), default=0)
        for _ in range(_ELECTIONS + max(0, behind)):
            requests = [m for m in self.do(Timeout(candidate)) if isinstance(m, RequestVote) and m.dst in voters]
            is_news = all(m.term > self[m.dst].current_term for m in requests)
            for request in requests:
                self.ask_with(request)
            if is_news:
                break
        return self

    def sync(self, leader: str, *followers: str) -> Self:
        """Let a leader send heartbeats until these followers have its log. A majority must also apply all of it.

        If the log ends with an entry of an older term, Raft promises neither, so then nothing is demanded.
        """
        group = (leader, *followers)
        log = self[leader].log
        is_owed = log.last_term == self[leader].current_term
        must_apply = is_owed and 2 * len(group) > len(self.names)
        self.lose_all()
        for _ in range(3 * log.last_index + _SPARE_ROUNDS):
            servers_before, first = self.world.servers, len(self.steps)
            self.send_heartbeats(leader).exchange(group)
            if any(self[name].current_term > self[leader].current_term for name in followers):
                return self.depose(leader)
            if not self[leader].is_leader:
                return self
            has_copied = all(self[name].log.same_prefix(log, log.last_index) for name in followers)
            has_applied = all(self[name].last_applied >= log.last_index for name in group)
            if has_copied and (has_applied or not must_apply):
                return self
            if is_same(self.world.servers, servers_before):  # every further round would be the same
                break
        if is_owed:
            self._stall(first, leader, followers)
        return self

    def _stall(self, first: int, leader: str, followers: Sequence[str]) -> None:
        """Raise `Broken` because the round of heartbeats that began at step `first` has left work undone."""
        if self.watch is judge:
            step, mistake = blame_for_stall(self.steps, first, self[leader], [self[name] for name in followers])
            raise Broken(self.steps[: self.steps.index(step) + 1], mistake)

    def sell(self, leader: str, *followers: str, count: int = 1) -> Self:
        """Give a leader orders, and let it copy them to these followers."""
        return self.order(leader, count).sync(leader, *followers)

    def recover(self) -> Self:
        """End all faults, and check that an order reaches every server."""
        newest = max(self.names, key=lambda name: (self[name].current_term, self[name].is_leader))
        best = max(self.names, key=lambda name: (self[name].log.last_term, self[name].log.last_index))
        leader = newest if self[newest].is_leader else best
        return self.elect(leader, *self.others(leader)).sell(leader, *self.others(leader))
