"""Make seeded runs of Raft that quickly get far: to long logs that conflict, skipped terms, and many waiting reads.

Every run begins with a new cluster and makes only real steps, so each of its situations can occur. Unlike `fuzz`, it
checks no invariants and follows a plan: elect a leader, let it reach some of its followers, and elect the next one.
A message that the plan does not deliver is late. It may still arrive at any time, and more than once.
"""

from collections.abc import Collection
from contextlib import suppress
from typing import NamedTuple

from raft_lab.base.errors import HandlerError
from raft_lab.check.compare.situations.run_requests import RunWithRequests
from raft_lab.check.compare.situations.run_steps import Extent
from raft_lab.check.compare.situations.topics import Topic
from raft_lab.raft import Server, State
from raft_lab.sim import actions as act
from raft_lab.sim.choices import Choices

_REQUESTS_TO_CATCH_UP = 8
_LONG = 10  # from this many requests on, a burst is long


class Overview(NamedTuple):
    """The states of a leader and of the other members, after `position` actions."""

    position: int
    leader: State
    followers: list[State]


class PlannedRun(RunWithRequests):
    """A whole run, with the arguments of `RecordedRun`. If a handler fails, the run ends with that step.

    Attributes:
        overviews: the whole cluster after each round of a leader's work.
    """

    def __init__(self, choices: Choices, extent: Extent, topics: Collection[Topic], server: type[Server]) -> None:
        super().__init__(choices, extent, topics, server)
        self.overviews: list[Overview] = []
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
            if self._states[first].is_leader and self._choose.happens(0.6):
                for _ in range(2):  # the second heartbeat announces the commit
                    self._catch_up(first, second, requests=3)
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
            rival = self._choose.one_of(voters if self._choose.happens(0.5) else [None, leader])
            if self._elect(leader, rival):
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
            self._depose(candidate)
        state = self._states[candidate]
        if not Server(state).may_campaign():
            return
        wins_at_once = state.configuration.has_quorum([candidate])
        timeouts = 1 if wins_at_once else max(1, term - state.current_term)
        if timeouts > 1:
            self._do_series([act.Timeout(candidate)] * (timeouts - 1))
        self._on_link.clear()
        self._do(act.Timeout(candidate))

    def _depose(self, leader: str) -> None:
        """Let a leader hear of a later term, so that it keeps its commit_index. Or else let it crash."""
        term = self._states[leader].current_term
        ahead = [name for name in self._others(leader) if self._states[name].current_term > term]
        if ahead and self._choose.happens(0.8):
            self._do(act.Heartbeat(leader))
            self._exchange(leader, ahead[0], replies=1.0)
        if self._states[leader].is_leader:
            self._restart(leader)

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
        """Deliver at most `requests` messages to a follower, and most of its replies."""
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
                chance = 0.4 if state.is_leader else 0.15
                if state.last_applied >= state.log.first_index and self._choose.happens(chance):
                    self._do(act.Compact(name))
