"""Make seeded runs of Raft that quickly get far: to long logs that conflict, skipped terms, and many waiting reads.

Every run begins with a new cluster and makes only real steps, so each of its situations can occur. Unlike `fuzz`, it
checks no invariants and follows a plan: elect a leader, let it reach some of its followers, and elect the next one.
A message that the plan does not deliver is late. It may still arrive at any time, and more than once.
"""

from collections import defaultdict
from collections.abc import Collection, Sequence
from contextlib import suppress
from dataclasses import replace
from typing import NamedTuple

from raft_lab.base.errors import HandlerError
from raft_lab.base.values import FrozenMap
from raft_lab.compare.situations.topics import Topic
from raft_lab.raft import Event, Message, Server, State
from raft_lab.raft.state import Receive
from raft_lab.sim import World, actions as act
from raft_lab.sim.choices import Choices
from raft_lab.sim.start import first_world

_CUSTOMERS = ("Ben", "Cleo", "Dan")
_REQUESTS_TO_CATCH_UP = 8
_LONG = 10  # from this many requests on, a burst is long
_SPARE_SERVERS = 3  # they can join the cluster, if members may change


class Extent(NamedTuple):
    """How large a run is.

    Attributes:
        voters: the number of servers at its beginning.
        elections: how many elections it leaves to chance.
        burst: how many requests a leader may get in a row, and how many terms a candidate may skip.
        age: how many terms and requests pass at its beginning.
        duel: the order in which two servers, A and B, first take turns to lead, as in Figure 8.
        commands: how many commands of sessions a first leader commits, one at a time.
    """

    voters: int
    elections: int
    burst: int
    age: int = 0
    duel: str = ""
    commands: int = 0


class Moment(NamedTuple):
    """A step of a run.

    Attributes:
        position: how many actions came before it.
        state: the state of the server that acts, before the step.
        event: what happens to it.
        messages_so_far: how many messages had been sent to it by then.
    """

    position: int
    state: State
    event: Event
    messages_so_far: int


class Overview(NamedTuple):
    """The states of a leader and of the other members, after `position` actions."""

    position: int
    leader: State
    followers: list[State]


class PlannedRun:
    """A whole run. If a handler fails, the run ends with that step.

    Args:
        choices: decides all that the plan leaves to chance.
        extent: how large the run is.
        topics: what happens besides elections and replication.
        server: the class of the servers.

    Attributes:
        start: the world at its beginning.
        actions: all that has happened since.
        moments: the steps that are worth a look. Of a series of similar steps, that is only the last.
        overviews: the whole cluster after each round of a leader's work.
        sent_to: for each server, the messages that these steps have sent to it.
    """

    def __init__(self, choices: Choices, extent: Extent, topics: Collection[Topic], server: type[Server]) -> None:
        self._choose = choices
        self._extent = extent
        self._topics = topics
        self._server = server
        self.start = _new_world(extent.voters, _SPARE_SERVERS if Topic.MEMBERS in topics else 0, server)
        self.actions: list[act.Action] = []
        self.moments: list[Moment] = []
        self.overviews: list[Overview] = []
        self.sent_to: dict[str, list[Message]] = defaultdict(list)
        self._states = dict(self.start.servers)
        self._on_link: dict[tuple[str, str], list[Message]] = defaultdict(list)  # what the plan may deliver next
        self._seats = 0  # how many have been ordered
        self._commands: dict[str, list[act.Propose]] = defaultdict(list)  # what each client has sent in its session
        with suppress(HandlerError):
            if extent.age:
                self._grow_old()
            if extent.duel:
                self._play_a_duel()
            if extent.commands:
                self._serve_clients()
            if Topic.MEMBERS in topics and extent.burst == 1:
                self._move()
            self._play_by_chance()

    def time_at(self, position: int) -> int:
        """Return what all clocks show at this position, in microseconds. Only sessions need time to pass."""
        return 1000 * position if Topic.SESSIONS in self._topics else 0

    def world_before(self, position: int) -> World:
        """Return the world before the action at this position, without messages, and without unused spare servers."""
        world = self.start
        for number, action in enumerate(self.actions[:position]):
            if isinstance(action, act.Deliver):
                world = world.plus([action.message])
            world = replace(action.perform(world, self.time_at(number)).world, network=FrozenMap())
        changes = [action for action in self.actions[:position] if isinstance(action, act.Reconfigure)]
        used = self.start.servers["S1"].configuration.voters.union(*(one.voters | one.learners for one in changes))
        return replace(world, servers=FrozenMap({name: world.servers[name] for name in world.servers if name in used}))

    # Plans

    def _grow_old(self) -> None:
        """Let many terms pass, and give all servers a long log."""
        self._campaign("S1", self._extent.age)
        if self._elect("S1"):
            self._do_series([self._order("S1") for _ in range(self._extent.age)])
            self._reach_all("S1")

    def _play_a_duel(self) -> None:
        """Let two leaders append entries that no other server gets. Then one commits, usually without the other."""
        first, *others, second = (f"S{number + 1}" for number in range(self._extent.voters))
        if self._choose.happens(0.6) and self._elect(first, rival=second):
            self._lead(first, [*others, second], rounds=1)
        for turn, letter in enumerate(self._extent.duel):
            leader = first if letter == "A" else second
            # If the first leader goes on, the logs part in the middle of its term.
            goes_on = turn == 0 and self._states[leader].is_leader and self._choose.happens(0.7)
            if goes_on or self._elect(leader, rival=leader if len(others) > 1 else None):
                is_long = self._extent.burst >= _LONG and leader == first  # so an older log is much longer
                count = self._extent.burst if is_long else self._choose.between(1, min(self._extent.burst, _LONG + 2))
                self._do_series([self._order(leader) for _ in range(count)])
                self._take_overview(leader)
        winner, loser = (first, second) if self._choose.happens(0.75) else (second, first)
        if self._elect(winner, rival=loser):
            self._take_overview(winner)
            if Topic.READS in self._topics:  # they must wait until the entries of earlier terms are committed
                self._read(winner, count=1)
            if self._choose.happens(0.25):
                others.append(loser)
            for _ in range(2):  # a few entries at a time, if the class sends them so
                for follower in others:
                    self._catch_up(winner, follower, requests=2)
            self._lead(winner, others, rounds=1)

    def _serve_clients(self) -> None:
        """Commit each command before the next one comes, so that a situation is about a single command."""
        if self._elect("S1"):
            for _ in range(self._extent.commands):
                self._do(self._command_in_session("S1"))
                self._reach_all("S1")
                self._perhaps_compact()

    def _move(self) -> None:
        """Let the spare servers catch up, and begin a change whose two majorities have little in common."""
        if self._choose.happens(0.3) or not self._elect("S1"):
            return
        old = self._states["S1"].configuration.voters
        spares = frozenset(self._states) - old
        self._do(act.Reconfigure("S1", old, spares))
        self._reach_all("S1")
        staying = self._choose.shuffled(sorted(old))[: self._choose.between(0, 2)]
        joining = sorted(spares)[: self._choose.between(1, len(spares))]
        self._do(act.Reconfigure("S1", frozenset([*staying, *joining]), spares.difference(joining)))
        self._lead("S1", self._others("S1")[self._choose.between(0, 2) :], rounds=2)

    def _play_by_chance(self) -> None:
        """Elect one leader after another. Each reaches none, some or all of the other servers."""
        needs_commits = any(topic is not Topic.SNAPSHOTS for topic in self._topics)
        for _ in range(self._extent.elections):
            voters = [name for name, state in self._states.items() if Server(state).may_campaign()]
            hopeful = [name for name in voters if self._can_win(name)]
            leaving = [name for name in hopeful if name not in self._states[name].configuration.voters]
            leader = self._choose.one_of(hopeful + 3 * leaving if hopeful and self._choose.happens(0.9) else voters)
            if self._elect(
                leader,
                rival=self._choose.one_of([None, leader, self._choose.one_of(voters), self._choose.one_of(voters)]),
            ):
                others = self._others(leader)
                enough = (len(others) + 1) // 2
                reached = others[: self._choose.one_of([0, max(0, enough - 1), enough, enough, len(others)])]
                if needs_commits and self._choose.happens(0.6):
                    reached = list(self._states)
                self._lead(leader, reached, rounds=self._choose.between(1, 4 if needs_commits else 3))

    # Elections

    def _elect(self, candidate: str, rival: str | None = None) -> bool:
        """Let a server campaign, after a `rival` that gets too few votes in time. Return whether it wins."""
        term = max(state.current_term for state in self._states.values()) + self._count()
        if rival is not None:
            self._campaign(rival, term)
            voters = self._others(rival)
            too_few = max(0, len(voters) // 2 - (rival != candidate))
            for voter in voters[: self._choose.between(min(1, too_few), too_few)]:
                self._exchange(rival, voter, replies=0.4)
        self._campaign(candidate, term)
        for voter in self._others(candidate):
            if not self._states[candidate].is_leader:
                self._exchange(candidate, voter, replies=0.98)
                self._perhaps_overtaken(candidate, voter)
        return self._states[candidate].is_leader

    def _can_win(self, candidate: str) -> bool:
        ends = {name: (state.log.last_term, state.log.last_index) for name, state in self._states.items()}
        return self._states[candidate].configuration.has_quorum(name for name in ends if ends[name] <= ends[candidate])

    def _campaign(self, candidate: str, term: int) -> None:
        """Let a server time out at least once, and until it has reached this term."""
        if self._states[candidate].is_leader:
            self._restart(candidate)
        state = self._states[candidate]
        if not Server(state).may_campaign():
            return
        wins_at_once = state.configuration.has_quorum([candidate])
        timeouts = 1 if wins_at_once else max(1, term - state.current_term)
        if timeouts > 1:
            self._do_series([act.Timeout(candidate)] * (timeouts - 1))
        self._on_link.clear()
        self._do(act.Timeout(candidate))

    # A leader's term

    def _lead(self, leader: str, reached: Collection[str], rounds: int) -> None:
        """Give a leader some rounds of work, while it reaches only these servers. A change may take more."""
        for number in range(2 * rounds):
            state = self._states[leader]
            is_changing = state.log.configuration_index > state.commit_index
            if number >= rounds and not (is_changing and state.configuration.has_quorum([leader, *reached])):
                return
            self._ask(leader, self._count())
            self._disturb()
            has_new_configuration = self._replicate(leader, reached)
            if not self._states[leader].is_leader or (has_new_configuration and self._choose.happens(0.35)):
                return
            self._take_overview(leader)

    def _replicate(self, leader: str, reached: Collection[str]) -> bool:
        """Send entries to most of the reached servers. Stop and return True if that leads to a new configuration."""
        change = self._states[leader].log.configuration_index
        for follower in self._others(leader):
            if follower in reached and self._choose.happens(0.85):
                self._catch_up(leader, follower, requests=self._choose.one_of([1, 1, 2, 5]))
            if self._states[leader].log.configuration_index > change:
                return True
        return False

    def _take_overview(self, leader: str) -> None:
        followers = [self._states[name] for name in self._others(leader)]
        self.overviews.append(Overview(len(self.actions), self._states[leader], followers))

    def _reach_all(self, leader: str) -> None:
        """Bring all followers up to date."""
        for follower in self._others(leader):
            for _ in range(_REQUESTS_TO_CATCH_UP):
                del self._on_link[leader, follower][:-1]
                self._exchange(leader, follower, replies=1.0)

    def _catch_up(self, leader: str, follower: str, requests: int) -> None:
        """Deliver up to so many requests to a follower, and most of its replies."""
        if self._states[leader].is_leader and not self._on_link[leader, follower]:
            self._do(act.Heartbeat(leader))
        for _ in range(requests):
            self._exchange(leader, follower, replies=0.85)

    def _disturb(self) -> None:
        """Perhaps let a server crash, get an old message, or take a snapshot."""
        name = self._choose.one_of(list(self._states))
        if self._choose.happens(0.15):
            self._restart(name)
        if self.sent_to[name] and self._choose.happens(0.2):
            self._do(act.Deliver(self._choose.one_of(self.sent_to[name])))
        self._perhaps_compact()

    def _perhaps_compact(self) -> None:
        if Topic.SNAPSHOTS in self._topics:
            for name, state in self._states.items():
                if state.last_applied >= state.log.first_index and self._choose.happens(
                    0.4 if state.is_leader else 0.15
                ):
                    self._do(act.Compact(name))

    # Clients and administrators

    def _ask(self, leader: str, count: int) -> None:
        """Send the leader some kinds of requests, `count` of each, in any order."""
        for topic in self._choose.shuffled([None, *self._topics]):
            if self._choose.happens(0.25):
                continue
            if topic is None:
                self._do_series([self._order(leader) for _ in range(count)])
            elif topic is Topic.READS:
                self._read(leader, count)
            elif topic is Topic.SESSIONS:
                self._do_series([self._command_in_session(leader) for _ in range(min(count, 10) + 1)])
            elif topic is Topic.MEMBERS:
                self._change_members(leader)

    def _order(self, leader: str) -> act.Propose:
        """Return an order for the next seat. Sometimes a customer repeats the last one, so entries can be equal."""
        self._seats += not self._seats or self._choose.happens(0.8)
        return act.Propose(leader, f"set seat{self._seats} {_CUSTOMERS[self._seats % len(_CUSTOMERS)]}")

    def _read(self, leader: str, count: int) -> None:
        for _ in range(self._choose.between(1, min(count, 10) + 1)):
            self._do(act.Read(leader, f"r{len(self.actions)}"))

    def _command_in_session(self, leader: str) -> act.Propose:
        """Return a client's next command, or a copy of an earlier one. If it gives up on commands, numbers skip."""
        client = self._choose.one_of(["Dan", "Cleo"])
        sent = self._commands[client]
        state = self._states[leader]
        hello = act.Propose(leader, "hello", client)
        if client not in state.machine.sessions and (not sent or self._choose.happens(0.5)):
            sent[:1] = [hello]
            return hello
        if self._choose.happens(0.5):
            return replace(
                self._choose.one_of([sent[-1], sent[-1], *sent[1:2], self._choose.one_of(sent)]), server=leader
            )
        # Both clients use the same key, so it shows if a command is applied again, even one that only sets or reads.
        op = self._choose.one_of(["add tickets 1", "get tickets", f"set tickets {len(sent) - 1}"])
        step = self._choose.one_of([1, self._count(), self._extent.burst])
        skipped = self._extent.age if len(sent) == 2 else 0
        sent.append(act.Propose(leader, op, client, sent[-1].seq + skipped + step))
        return sent[-1]

    def _change_members(self, leader: str) -> None:
        """Ask to promote some learners and to remove some voters. Some of the other servers become learners."""
        configuration = self._states[leader].configuration
        stays = (
            self._choose.one_of([1.0, 0.7, 0.4, 0.1])
            if configuration.learners
            else self._choose.one_of([1.0, 1.0, 0.6])
        )
        chances = {name: stays if name in configuration.voters else 0.8 for name in configuration.members}
        chances[leader] = self._choose.one_of([stays, stays, 0.0])
        voters = frozenset(name for name, chance in chances.items() if self._choose.happens(chance))
        learners = frozenset(name for name in self._states if name not in voters and self._choose.happens(0.6))
        single = len(voters ^ configuration.voters) == 1 and self._choose.happens(0.4)
        self._do(act.Reconfigure(leader, voters, learners, single))

    # Steps

    def _exchange(self, sender: str, receiver: str, replies: float) -> None:
        """Deliver a message on a link, usually the newest. Deliver its reply with the probability `replies`."""
        waiting = self._on_link[sender, receiver]
        if not waiting:
            return
        place = len(waiting) - 1 if self._choose.happens(0.6) else self._choose.between(0, len(waiting) - 1)
        request = waiting[place]
        del waiting[: place + 1]
        for reply in self._do(act.Deliver(request)):
            if self._choose.happens(replies):
                self._do(act.Deliver(reply))

    def _perhaps_overtaken(self, sender: str, receiver: str) -> None:
        """Perhaps deliver a message from an earlier term of the sender, and the reply, which has the present term."""
        term = self._states[sender].current_term
        old = [message for message in self.sent_to[receiver] if message.src == sender and message.term < term]
        if old and self._choose.happens(0.1 if self._states[sender].is_leader else 0.4):
            for reply in self._do(act.Deliver(old[-1])):
                self._do(act.Deliver(reply))

    def _restart(self, name: str) -> None:
        self.actions.append(act.Crash(name))
        self._states[name] = self._server.crashed(self._states[name])
        self._do(act.Restart(name))

    def _do_series(self, series: Sequence[act.OnServer]) -> None:
        """Do similar actions. The messages of all but the last are lost."""
        for action in series[:-1]:
            now = self.time_at(len(self.actions))
            self.actions.append(action)
            self._states[action.server] = self._server.step(self._states[action.server], action.event, now).state
        self._do(series[-1])

    def _do(self, action: act.OnServer | act.Deliver) -> tuple[Message, ...]:
        """Make one step, and return the messages that it sends."""
        name = action.actor
        event = Receive(action.message) if isinstance(action, act.Deliver) else action.event
        now = self.time_at(len(self.actions))
        self.moments.append(Moment(len(self.actions), self._states[name], event, len(self.sent_to[name])))
        self.actions.append(action)
        outcome = self._server.step(self._states[name], event, now)
        self._states[name] = outcome.state
        sent = tuple(message for message in outcome.messages if message.dst in self._states)
        for message in sent:
            self.sent_to[message.dst].append(message)
            self._on_link[name, message.dst].append(message)
        return sent

    # Choices

    def _others(self, name: str) -> list[str]:
        return self._choose.shuffled(member for member in self._states[name].configuration.members if member != name)

    def _count(self) -> int:
        """Return how often something happens in a row. Usually that is once or twice."""
        return self._choose.between(1, self._choose.one_of([1, min(2, self._extent.burst), self._extent.burst]))


def _new_world(voters: int, spares: int, server: type[Server]) -> World:
    names = tuple(f"S{number}" for number in range(1, voters + spares + 1))
    world = first_world(names[:voters], server, logs={})
    for name in names[voters:]:
        world = act.Boot(name).perform(world).world
    return world
