"""A trial for `fuzz`: only harm ends it, and its servers may have optional rules, snapshots, members and reads."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, replace
from functools import partial
from typing import Any, Self

from raft_lab.base.errors import TOO_MUCH_WORK
from raft_lab.base.values import FrozenMap
from raft_lab.check.compare.baseline import Baseline
from raft_lab.check.directed_runs.continuation import Harmed
from raft_lab.check.directed_runs.floods import Allowance, OutOfSteps, flood_among
from raft_lab.check.directed_runs.promises.every_step import mistakes_in
from raft_lab.check.directed_runs.server_step import ServerStep, useful_actions
from raft_lab.check.directed_runs.trial import Broken, Trial, event_of
from raft_lab.check.harm import HarmCheck
from raft_lab.check.stale_reads import Performed
from raft_lab.raft import Message, Noop, Outcome, Server, State
from raft_lab.raft.messages import PreVote, RequestVote
from raft_lab.raft.own_messages import is_own
from raft_lab.raft.state import Follower
from raft_lab.sim import Transition, World
from raft_lab.sim.actions import (
    Action,
    Compact,
    Crash,
    Cut,
    Deliver,
    Duplicate,
    Propose,
    Read,
    Silence,
    Stall,
    Timeout,
    WriteDisk,
)
from raft_lab.sim.same_outcome import ExactKey
from raft_lab.sim.traits import ServerTraits
from raft_lab.sim.violations import broken_by

_DELIVERIES = 4  # that Raft needs at most for each entry and server, with some to spare
_OWN_ENTRIES = 12  # that leaders add unasked. More earn no deliveries, or a log that feeds itself would explode.
_TIMEOUTS = 20  # in a row, for a class that ignores some. limits.md advises counting them, in place of a longer timer.
_LONGEST_TIMEOUT_US = 300_000
_OWN_MESSAGES = 40  # that may arrive before an election
IN_DANGER = "a commit is in danger"  # the name of a lead
SMALL_MESSAGES = "one entry a message"

Steps = tuple[ServerStep, ...]
LeadsIn = Callable[[ServerStep], Iterator[str]]  # yields the names of the rules that a step breaks


def broken_promises(step: ServerStep) -> Iterator[str]:
    """Yield the broken promises that may lead to harm. They notice a mistake early, but know only Figure 2."""
    with suppress(LookupError):  # each promise assumes that the earlier ones were kept
        yield from (mistake.name for mistake in mistakes_in(step) if mistake.kind.is_unsafe)


def broken_invariants(step: ServerStep) -> Iterator[str]:
    """Yield the invariants that a step breaks."""
    if step.after is not step.before or step.outcome.answers:
        yield from (violation.invariant for violation in broken_by(*_as_performed(step)))


def _as_performed(step: ServerStep) -> Performed:
    return Performed(
        step.before, step.action, Transition(step.after, step.outcome.messages, answers=step.outcome.answers)
    )


def _endangers_a_commit(step: ServerStep) -> bool:
    """Return whether Raft's voters would now elect a server that lacks a committed command. No lead is surer."""
    committed = step.after.ghosts.committed
    if step.new.log is step.old.log and committed is step.before.ghosts.committed:
        return False
    last = max((index for index, entry in committed if not isinstance(entry.value, Noop)), default=0)
    ends = {name: (state.log.last_term, state.log.last_index) for name, state in step.after.servers.items()}
    return any(
        state.configuration.has_quorum([voter for voter in ends if ends[voter] <= ends[name]])
        for name, state in step.after.servers.items()
        if not state.log.same_prefix(committed, last)
    )


class EndlessLoop(Exception):
    """A handler never ends. Unlike `Broken`, this ends the run with all its forks, because each such step is slow.

    Attributes:
        steps: the run. Its last step has the loop.
        reason: the guard's sentences about it.
    """

    def __init__(self, steps: Steps, reason: str) -> None:
        self.steps = steps
        self.reason = reason


@dataclass
class Elections:
    """How far the elections of a directed run have got, in all its forks.

    Attributes:
        have_winner: whether any server has become the leader.
        lack_candidate: whether a server has ignored all its timeouts, so that the run gave up on it.
        were_cut_short: whether a handler's failure has ended the run. That is judged by itself.
    """

    have_winner: bool = False
    lack_candidate: bool = False
    were_cut_short: bool = False

    @property
    def idleness(self) -> str:
        """Why the run has tested too little to count, or ''."""
        if self.were_cut_short:
            return ""
        if not self.have_winner:
            return "they could not make the class elect a leader"
        return "a server ignored its election timer" if self.lack_candidate else ""


class HarmTrial(Trial):
    """Directs a run, and raises `Harmed` when it does harm. It raises `Broken` only if a handler fails.

    The directed runs know only Figure 2. So this class adds the steps that optional rules need: the pre-votes before an
    election, the silence before a vote, and the writes of a slow disk. It also repeats a timeout that a class ignores,
    and delivers the messages of its own with which a class prepares an election.

    Attributes:
        compacts_after: the kinds of actions after which a server takes a snapshot, if it can.
        now_us: what all clocks show. It is 0 until the directed run waits.
        writes_disk: whether a slow disk finishes its write after each step.
        awaits_silence: whether a follower's promise to its leader runs out before a candidate asks it.
        elections: how far they have got. All forks share this.
        leads: for each inner rule that has broken, the first run that broke it. All forks share them.
        stalls: the runs in which a leader got no further, each with the servers that it could reach. Forks share them.
        suspects: the runs that have done harm or failed in an `aside`. Forks share them.
        taken: the different steps that the servers have taken, by state, action and time. Forks share them.
        baseline: takes the steps in place of the class, and tells which ones are Raft's; or None.
        allowance: the steps that the whole search may still take, or None. With one, the trial also raises
            `OutOfSteps` and `EndlessLoop`.
        notes_floods: whether a flood in this run counts against the allowance.
    """

    def __init__(
        self, server: type[Server], size: int, baseline: Baseline | None = None, allowance: Allowance | None = None
    ) -> None:
        super().__init__(server, size)
        self.keeps_ledger = False
        self.baseline = baseline
        self.allowance = allowance
        self.notes_floods = True
        self.compacts_after: tuple[type[Action], ...] = ()
        self.now_us = 0
        self.writes_disk = True
        self.awaits_silence = True
        self.elections = Elections()
        self.leads: dict[str, Steps] = {}
        self.stalls: list[tuple[HarmTrial, tuple[str, ...]]] = []
        self.suspects: list[Steps] = []
        self.taken: dict[tuple[State, Action, int], Outcome] = {}
        self.watch = self.watch_for_harm
        self._harm = HarmCheck(server)
        self._past: Sequence[Performed] = ()  # what has happened before the first step
        self._of_raft: set[int] = set()  # the ids of those outcomes in `taken` that are Raft's. Forks share them.

    @classmethod
    def at(cls, world: World, past: Sequence[Performed]) -> Self:
        """Return a trial that goes on from a world in which all servers run and all links work, after this `past`."""
        run = cls(ServerTraits(world.behaviour).server, len(world.servers))
        run.names = tuple(world.servers)
        run._past = past
        run.world = replace(world, network=FrozenMap())
        run.sent, run.pending = dict.fromkeys(world.network), dict.fromkeys(world.network)
        return run

    def begin(self, leads_in: LeadsIn) -> Self:
        """Return a fork for a new directed run, which reuses the steps that earlier directed runs have computed."""
        run = self.fork()
        run.leads, run.stalls, run.suspects = {}, [], []
        run.elections = Elections()
        run.keeps_ledger = leads_in is broken_promises
        # The promises know only Figure 2. With other rules, Raft's own steps break them, and so give leads.
        is_in_figure_2 = set(ServerTraits(run.world.behaviour).rules_on) <= {SMALL_MESSAGES}
        trusts_raft = is_in_figure_2 or leads_in is not broken_promises
        run.watch = partial(run._watch_for_harm_and_leads, leads_in, trusts_raft)
        return run

    @contextmanager
    def aside(self) -> Iterator[Self]:
        """Yield a fork whose harm is only noted. The run goes on, because the lab's clocks may prevent that harm."""
        fork = self.fork()
        fork.watch = self.watch_for_harm
        try:
            yield fork
        except (Harmed, Broken) as ended:
            self.suspects.append(ended.steps)

    # Watching

    def watch_for_harm(self, steps: Sequence[ServerStep]) -> None:
        """Raise `Harmed` if the last of these steps has done harm."""
        step = steps[-1]

        def whole_run() -> list[Performed]:
            return [*self._past, *map(_as_performed, steps)]

        if harm := self._harm.of_step(step.before, step.after, step.new.id, step.outcome.answers, whole_run):
            raise Harmed(steps, harm)

    def _watch_for_harm_and_leads(self, leads_in: LeadsIn, trusts_raft: bool, steps: Sequence[ServerStep]) -> None:
        self.watch_for_harm(steps)
        if trusts_raft and not steps[-1].has_departed:
            return
        in_danger = [IN_DANGER] if IN_DANGER not in self.leads and _endangers_a_commit(steps[-1]) else []
        for name in (*in_danger, *leads_in(steps[-1])):
            if name not in self.leads:
                self.leads[name] = tuple(steps)

    def _stall(self, first: int, leader: str, followers: Sequence[str]) -> None:
        self.stalls.append((self.fork(), (leader, *followers)))

    # Steps

    def do(self, action: Action) -> tuple[Message, ...]:
        if self.allowance is None:
            return super().do(action)
        self.allowance.spend(steps=1, entries=len(self[action.actor].log))
        if self.allowance.is_spent:
            raise OutOfSteps
        try:
            return super().do(action)
        except Broken as broken:
            error = broken.mistake.details["error"]
            if error.kind in TOO_MUCH_WORK:
                raise EndlessLoop(broken.steps, str(error)) from None
            raise

    def _take(self, action: Action) -> tuple[Message, ...]:
        """Perform an action, with the steps that a design adds. Return the messages that the server sends."""
        if isinstance(action, Timeout):
            return self._after_pre_votes(self._after_own_messages(self._time_out(action)))
        return self._take_once(action)

    def _time_out(self, timeout: Timeout) -> tuple[Message, ...]:
        """Let a timer run out until its server reacts. If the class reads its clock, time passes in between."""
        name = timeout.actor
        for _ in range(_TIMEOUTS):
            old = self[name]
            sent = self._take_once(timeout)
            if sent or self[name].current_term != old.current_term or not self._is_possible(timeout):
                return sent
            if self[name].waiting != old.waiting:  # its requests wait for a slow disk
                return sent
            if ServerTraits(self.world.behaviour).reads_its_clock:
                self.wait(_LONGEST_TIMEOUT_US)
            elif self[name] == old:  # it does not even count
                break
        self.elections.lack_candidate = True
        return ()

    def _after_own_messages(self, sent: tuple[Message, ...]) -> tuple[Message, ...]:
        """If a class has sent only messages of its own, deliver them and their replies. Return what follows."""
        if not sent or not all(map(is_own, sent)):
            return sent
        following = list(sent)
        for _ in range(_OWN_MESSAGES):
            message = next(filter(is_own, following), None)
            if message is None:
                break
            following.remove(message)
            following += self.do(Deliver(message))
        return tuple(following)

    def _take_once(self, action: Action) -> tuple[Message, ...]:
        actor = action.actor
        role = self[actor].role
        m = action.message if isinstance(action, Deliver) else None
        is_asked = isinstance(m, PreVote) or (isinstance(m, RequestVote) and not m.disrupt)
        if is_asked and self.awaits_silence and isinstance(role, Follower) and role.in_touch:
            super()._take(Silence(actor))
        if isinstance(action, Read) and action.how != "local":
            self.world = replace(self.world, ghosts=self.world.ghosts.begin_read(action.id))
        if isinstance(action, Crash):
            self.world = replace(self.world, ghosts=self.world.ghosts.crash(self[actor]))
        sent = super()._take(action)
        if self.writes_disk and self[actor].disk is not None:
            sent += super()._take(WriteDisk(actor))
        if isinstance(action, self.compacts_after) and self._is_possible(Compact(actor)):
            super()._take(Compact(actor))
        return sent

    def _after_pre_votes(self, sent: tuple[Message, ...]) -> tuple[Message, ...]:
        """Let all servers answer the pre-votes among these messages, the willing ones first. Return what follows."""
        others: list[Message] = [message for message in sent if not isinstance(message, PreVote)]
        replies = [reply for request in sent if isinstance(request, PreVote) for reply in self.do(Deliver(request))]
        for reply in sorted(replies, key=lambda reply: not getattr(reply, "vote_granted", False)):
            others += self.do(Deliver(reply))
        return tuple(others)

    def _is_possible(self, action: Action) -> bool:
        if isinstance(action, Deliver):
            return self.world.blocked(action.message) is None
        return action.refusal(self.world) is None

    def _outcome(self, state: State, action: Action) -> Outcome:
        key: Any = ExactKey((state, action, self.now_us))
        outcome = self.taken.get(key)
        if outcome is None:
            outcome = self.taken[key] = self._new_outcome(state, action)
        return outcome

    def _new_outcome(self, state: State, action: Action) -> Outcome:
        server = self.world.behaviour
        if isinstance(action, Crash):  # a class with a baseline crashes as Raft does
            outcome, is_rafts = Outcome(server.crashed(state)), self.baseline is not None
        elif self.baseline is None:
            outcome, is_rafts = server.step(state, event_of(action), self.now_us), False
        else:
            outcome, is_rafts = self.baseline.take(state, event_of(action), self.now_us, self._has_departed)
        if is_rafts:
            self._of_raft.add(id(outcome))
        return outcome

    def is_rafts(self, outcome: Outcome) -> bool:
        """Return whether one of the outcomes in `taken` is known to be Raft's, too."""
        return id(outcome) in self._of_raft

    @property
    def _has_departed(self) -> bool:
        return self.steps[-1].has_departed if self.steps else self.baseline is None

    def follow(self, step: ServerStep) -> None:
        is_by_a_server = bool(step.action.actor)
        step.has_departed = self._has_departed or (is_by_a_server and not self.is_rafts(step.outcome))
        self.elections.have_winner |= step.new.is_leader
        super().follow(step)

    def exchange(self, group: Collection[str], copies: int = 1) -> Self:
        """Deliver the messages within a group. If servers keep answering each other, lose the rest after a while."""
        running = set(group) - self.world.crashed
        orders = sum(isinstance(step.action, Propose) for step in self.steps)
        entries = min(max(self[name].log.last_index for name in group), orders + _OWN_ENTRIES)
        for _ in range(_DELIVERIES * len(group) * (entries + _DELIVERIES)):
            message = next((m for m in self.pending if m.src in running and m.dst in running), None)
            if message is None:
                return self
            for _ in range(copies if len(self.pending) < _DELIVERIES * len(group) else 1):
                self.do(Deliver(message))
        if self.allowance is not None and self.notes_floods and not self.allowance.flood:
            self.allowance.flood = flood_among(sorted(running), self.world, self.pending, self.now_us)
        return self.lose_all()

    def wait(self, us: int) -> None:
        """Let time pass, in which nothing happens."""
        self.now_us += us
        self._happen(Stall(us))

    def cut(self, first: str, second: str) -> None:
        """Cut the link between two servers, in both directions."""
        self._happen(Cut(first, second))
        self._happen(Cut(second, first))

    def _happen(self, action: Action) -> None:
        """Perform an action in which no server takes a step."""
        last, after = self.steps[-1], action.perform(self.world, self.now_us).world
        self.follow(ServerStep(action, None, last.new, last.new, Outcome(last.new), self.world, after, last.ledger))

    def order(self, name: str, count: int = 1, command: str = "") -> Self:
        """Give a server commands. Each appends another number to x, so the data shows which ones were applied."""
        if self.world.is_shop:
            return super().order(name, count, command)
        for _ in range(count):
            number = 0 if command else 1 + sum(isinstance(step.action, Propose) for step in self.steps)
            self.do(Propose(name, ServerTraits(self.world.behaviour).command_to_log(f"add x {number}", number)))
        return self


def as_actions(steps: Sequence[ServerStep]) -> list[Action]:
    """Return the steps that matter as actions for the lab's network, in which a message arrives only once."""
    useful = useful_actions(steps)
    last_time = {action: number for number, action in enumerate(useful)}
    actions: list[Action] = []
    for number, action in enumerate(useful):
        if isinstance(action, Deliver) and last_time[action] > number:
            actions.append(Duplicate(action.message))
        actions.append(action)
    return actions
