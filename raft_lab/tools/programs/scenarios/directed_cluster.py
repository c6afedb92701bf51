"""Perform the steps of a scenario, check each of them, and decide which messages arrive."""

import contextlib
from collections.abc import Callable, Collection, Iterable, Iterator

from raft_lab.check.fuzz.recovery.liveness import healthy_servers, recover
from raft_lab.check.fuzz.stepper import Stepper
from raft_lab.raft import Message, State
from raft_lab.sim import Action, Transition, Violation, World, actions as act
from raft_lab.sim.recording import RecordedMessage

S1, S2, S3, S4, S5 = SERVERS = ("S1", "S2", "S3", "S4", "S5")

MAX_DELIVERIES = 200  # per exchange, because some programs never stop answering each other
MAX_ACTIONS = 4000  # per scenario. A right program needs a few hundred.

Condition = Callable[[], object]


class NotReached(Exception):
    """The program did something else that Raft allows, so the scenario cannot go on."""


class WentWrong(Exception):
    """The program broke a rule.

    Attributes:
        violation: the rule, and how it was broken.
    """

    def __init__(self, violation: Violation) -> None:
        super().__init__(violation.reason)
        self.violation = violation


class DirectedCluster:
    """A cluster in which nothing happens by itself. Every method raises `WentWrong` if a step breaks a rule.

    A message is *fresh* at first. An exchange delivers the fresh messages within a group of servers, and holds back
    all others. A message that is held back stays in the network, and arrives only if the scenario says so.

    Attributes:
        start: the first world.
        stepper: the present world, and the clients' requests.
        actions: what has happened so far.
        is_waiting: whether the scenario waits for something that must happen. `MAX_ACTIONS` does not end such a wait,
            or a program could escape its verdict by sending many messages.
        after_each_step: functions to call with the world before a step, its action and its effect.
    """

    def __init__(self, start: World) -> None:
        self.start = start
        self.stepper = Stepper(start)
        self.actions: list[Action] = []
        self.is_waiting = False
        self.after_each_step: list[Callable[[World, Action, Transition], None]] = []
        self._fresh: list[Message] = []
        self._ever_sent: dict[Message, None] = {}  # a set that keeps its order

    @property
    def world(self) -> World:
        """The present world."""
        return self.stepper.world

    @property
    def running(self) -> list[str]:
        """The names of the servers that have not crashed."""
        return [name for name in self.world.servers if name not in self.world.crashed]

    def state(self, server: str) -> State:
        """Return the present state of a server."""
        return self.world.servers[server]

    def perform(self, action: Action) -> Transition:
        """Perform and check one action. Raise `NotReached` if it is not possible."""
        if refusal := self.stepper.refusal(action):
            raise NotReached(refusal)
        if len(self.actions) >= MAX_ACTIONS and not self.is_waiting:
            raise NotReached(f"the scenario takes more than {MAX_ACTIONS} steps")
        before = self.world
        self.actions.append(action)
        done, broken = self.stepper.check(action)
        if done is None or broken:  # a program that fails is listed in `broken`, too
            raise WentWrong(broken[0])
        self._fresh += done.sent
        self._ever_sent.update(dict.fromkeys(done.sent))
        for watch in self.after_each_step:
            watch(before, action, done)
        return done

    @contextlib.contextmanager
    def waiting(self) -> Iterator[None]:
        """Lift the limit on the number of steps."""
        self.is_waiting = True
        try:
            yield
        finally:
            self.is_waiting = False

    def is_possible(self, action: Action) -> bool:
        """Return whether an action can be performed now."""
        return self.stepper.refusal(action) is None

    # Messages

    def exchange(self, among: Collection[str], until: Condition = lambda: False) -> bool:
        """Deliver the fresh messages within a group, until a condition is true or none is left. Return the condition.

        Messages to the first server of the group go first. So a leader acts on each reply before another follower has
        heard from it, and a majority that it has miscounted does not become a real one by luck.
        """
        first = next(iter(among))
        for _ in range(MAX_DELIVERIES):
            self._fresh = [message for message in self._fresh if self._can_pass(message, among)]
            if until() or not self._fresh:
                break
            message = next((message for message in self._fresh if message.dst == first), self._fresh[0])
            self._fresh.remove(message)
            self.perform(act.Deliver(message))
        return bool(until())

    def _can_pass(self, message: Message, among: Collection[str]) -> bool:
        return message.src in among and message.dst in among and not self.world.blocked(message)

    def deliver_fresh(self, sender: str, to: Collection[str]) -> None:
        """Deliver the fresh messages of one server to some others. Their replies stay fresh."""
        self.release([message for message in self._fresh if message.src == sender and message.dst in to])

    def hold_back(self, to: str | None = None) -> list[Message]:
        """Hold back all fresh messages. Return them for `release`: all, or those to one server."""
        held, self._fresh = self._fresh, []
        return [message for message in held if to in (None, message.dst)]

    def release(self, messages: Iterable[Message]) -> None:
        """Deliver these messages, as far as they can still arrive. The replies are fresh."""
        for message in messages:
            if self.is_possible(act.Deliver(message)):
                if message in self._fresh:
                    self._fresh.remove(message)
                self.perform(act.Deliver(message))

    def redeliver(self, *receivers: str, only: Callable[[Message], bool] = lambda _message: True) -> None:
        """Deliver every message that was ever sent to these servers, or only some: late, or for the second time."""
        self._deliver_again([message for message in self._ever_sent if message.dst in receivers and only(message)])

    def redeliver_backwards(self, receiver: str) -> None:
        """Do the same as `redeliver`, but deliver the newest message first and the oldest last."""
        self._deliver_again([message for message in reversed(self._ever_sent) if message.dst == receiver])

    def redeliver_samples(self) -> None:
        """Deliver one old message of each kind and term to each server: the one that was sent first."""
        samples: dict[tuple[str, type, int], Message] = {}
        for message in self._ever_sent:
            samples.setdefault((message.dst, type(message), message.term), message)
        self._deliver_again(samples.values())

    def _deliver_again(self, messages: Iterable[Message]) -> None:
        """Deliver old messages. The lab promises never to repeat a program's own types, so those arrive only once."""
        for message in messages:
            if self.world.blocked(message):
                continue
            if message not in self.world.network and not isinstance(message, RecordedMessage):
                self._copy_in_hindsight(message)
            self.release([message])

    def _copy_in_hindsight(self, message: Message) -> None:
        """Let the network have copied a message just before it arrived. No server can have noticed that."""
        delivery = act.Deliver(message)
        if delivery in self.actions:
            self.actions.insert(self.actions.index(delivery), act.Duplicate(message))
            self.stepper.world = self.world.plus([message])

    # Servers

    def crash(self, *servers: str) -> None:
        """Crash these servers."""
        for server in servers:
            self.perform(act.Crash(server))

    def restart(self, *servers: str) -> None:
        """Restart these servers. Those that are running crash first."""
        for server in servers:
            if server in self.running:
                self.crash(server)
            self.perform(act.Restart(server))

    # The checks that end a random run, too

    def let_time_pass(self, goal: str, among: Collection[str]) -> None:
        """Cut a group off, and run its timers until it reaches a goal of `liveness.py`. Then heal the network."""
        group = frozenset(among)
        others = frozenset(self.world.servers) - group
        if others:
            self.perform(act.Partition((group, others)))
        if healthy_servers(self.world) == group:
            recovery = recover(self.stepper, goal)
            if not recovery.missed_its_goal:  # otherwise, the rest is only waiting
                self.actions += recovery.actions
            if recovery.violation:
                raise WentWrong(recovery.violation)
        self.hold_back()
        if others:
            self.perform(act.Heal())

    def check_answers(self) -> None:
        """Check that the answers that clients have got so far are linearizable."""
        if violation := self.stepper.check_clients():
            raise WentWrong(violation)
