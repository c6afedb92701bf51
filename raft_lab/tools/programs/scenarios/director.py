"""Steer any correct program into a chosen state, by goals such as "S1 wins an election with the vote of S2".

The director looks only at the states that servers report, never at the types or the number of their messages. If a
goal is not reached, it raises `NotReached`. That never fails a program; `expectations.py` has the goals that do.
"""

import contextlib
import itertools
from collections.abc import Sequence

from raft_lab.base.words import names
from raft_lab.raft import Accepted, Candidate
from raft_lab.sim import World, actions as act
from raft_lab.sim.ghosts import ballot_of
from raft_lab.tools.programs.scenarios.directed_cluster import Condition, DirectedCluster, NotReached

CAMPAIGNS = 2  # a candidate that is behind in terms needs one campaign to learn that, and one to win
HEARTBEATS = 10  # how long to wait for a goal
HEARTBEATS_PER_ENTRY = 3  # a leader may go back one entry per heartbeat, and then send one entry per heartbeat


class ProgramDirector(DirectedCluster):
    """A cluster with goals. Each method stops at the very step that reaches its goal; later messages stay fresh."""

    def __init__(self, start: World) -> None:
        super().__init__(start)
        self._values = itertools.count(1)

    def others(self, *servers: str) -> list[str]:
        """Return the running servers other than these."""
        return [name for name in self.running if name not in servers]

    # Elections

    def timeout(self, server: str) -> None:
        """Let a server's election timer run out. If it sends nothing, try once more: some programs pause first."""
        timeout = act.Timeout(server)
        if not self.perform(timeout).sent and self.is_possible(timeout):
            self.perform(timeout)

    def elect(self, candidate: str, by: Sequence[str] | None = None) -> None:
        """Let a server win an election among these voters, or all. No voter hears from it as leader yet."""
        voters = self.others(candidate) if by is None else by
        if not self.campaign(candidate, voters):
            raise NotReached(f"{candidate} did not win an election among {names([candidate, *voters])}")

    def campaign(self, candidate: str, voters: Sequence[str]) -> bool:
        """Give a server every chance to win an election among these voters. Return whether it did."""
        return self._campaign_until(candidate, voters, lambda: self.state(candidate).is_leader)

    def collect_votes(self, candidate: str, voters: Sequence[str]) -> None:
        """Let these servers vote for a candidate, even if they are no majority. The last vote is still on its way."""

        def have_voted() -> bool:
            ballot = self.state(candidate).current_term, candidate
            states = [self.state(voter) for voter in voters]
            return all((state.current_term, ballot_of(state)) == ballot for state in states)

        self.become_candidate(candidate)
        if not (self.exchange([candidate, *voters], have_voted) or self._campaign_until(candidate, voters, have_voted)):
            raise NotReached(f"{names(voters)} did not vote for {candidate}")

    def become_candidate(self, server: str) -> None:
        """Let a server begin a new term. Its requests for votes are fresh. Any pre-votes come from all others."""
        term = self.state(server).current_term
        if not self._campaign_until(server, self.others(server), lambda: self._campaigns_after(server, term)):
            raise NotReached(f"{server} did not begin an election")

    def _campaigns_after(self, server: str, term: int) -> bool:
        state = self.state(server)
        return state.current_term > term and ballot_of(state) == server

    def _campaign_until(self, candidate: str, voters: Sequence[str], goal: Condition) -> bool:
        group = [candidate, *voters]
        if self.state(candidate).is_leader:
            self.depose(candidate, by=self._with_latest_term(voters))
        for attempt in range(2 * CAMPAIGNS):
            if attempt == CAMPAIGNS and not self._has_enough_votes(candidate):
                self._forget_the_leader(voters)
            self.hold_back()
            self.timeout(candidate)
            if self.exchange(group, goal):
                return True
        return False

    def _has_enough_votes(self, candidate: str) -> bool:
        """Return whether a candidate has got the votes of a majority. It may count them only with its next line."""
        state = self.state(candidate)
        return isinstance(state.role, Candidate) and state.configuration.has_quorum(state.role.votes)

    def _forget_the_leader(self, voters: Sequence[str]) -> None:
        """Let the voters' own timers run out. A program that protects its leader refuses to vote until then."""
        latest = self._with_latest_term(voters)
        for voter in voters:
            if self.state(voter).is_leader and self.state(voter).current_term < self.state(latest).current_term:
                self.depose(voter, by=latest)
            if self.is_possible(act.Timeout(voter)):
                self.timeout(voter)

    def _with_latest_term(self, servers: Sequence[str]) -> str:
        return max(servers, key=lambda server: self.state(server).current_term)

    def depose(self, leader: str, by: str) -> None:
        """Let a leader learn of a later term from a server that does not lead. Its log stays as it is."""

        def has_stepped_down() -> bool:
            return not self.state(leader).is_leader

        self.hold_back()
        if self.state(by).current_term > self.state(leader).current_term:
            self.heartbeat(leader, to=[by], until=has_stepped_down)
        if not has_stepped_down():  # a program need not answer an outdated leader
            self.timeout(by)
            self.exchange([leader, by], has_stepped_down)
        if not has_stepped_down():  # a leader may ignore candidates, but not the reply to its own heartbeat
            self._leave_behind(leader, by)
            self.heartbeat(leader, to=[by], until=has_stepped_down)
        if not has_stepped_down():
            raise NotReached(f"{leader} did not step down when it heard from {by}")
        self.hold_back()

    def _leave_behind(self, leader: str, server: str) -> None:
        """Bring a server into a later term than the leader's. Any pre-votes come from the other followers."""

        def is_ahead() -> bool:
            return self.state(server).current_term > self.state(leader).current_term

        if not is_ahead():
            self._campaign_until(server, self.others(server, leader), is_ahead)
        self.hold_back()

    def find_leader(self, group: Sequence[str]) -> str:
        """Return the leader of the group's latest term. If there is none, let any of its servers win an election."""
        if leader := self.present_leader(group):
            return leader
        for candidate in sorted(group, key=self._end_of_log, reverse=True):
            with contextlib.suppress(NotReached):
                self.elect(candidate, by=[name for name in group if name != candidate])
                return candidate
        raise NotReached(f"none of {names(group)} won an election among them")

    def _end_of_log(self, server: str) -> tuple[int, int]:
        log = self.state(server).log
        return log.last_term, log.last_index

    def present_leader(self, group: Sequence[str]) -> str | None:
        """Return the leader of the group's latest term, or None."""
        states = [self.state(name) for name in group]
        latest_term = max(state.current_term for state in states)
        return next((state.id for state in states if state.is_leader and state.current_term == latest_term), None)

    # Replication

    def heartbeat(self, leader: str, to: Sequence[str] | None = None, until: Condition = lambda: False) -> bool:
        """Let a leader exchange one round of messages with these servers, or all. Return the condition.

        If the server does not lead any longer, only the fresh messages are exchanged.
        """
        if self.state(leader).is_leader:
            self.perform(act.Heartbeat(leader))
        return self.exchange([leader, *(self.others(leader) if to is None else to)], until)

    def lead_until(self, leader: str, followers: Sequence[str], goal: Condition, what: str) -> None:
        """Let a leader work with some followers until a goal is reached. `what` says what is missing otherwise."""
        if self.exchange([leader, *followers], goal):
            return
        for _ in range(self.patience(HEARTBEATS)):
            if self.heartbeat(leader, followers, goal):
                return
        raise NotReached(what)

    def patience(self, heartbeats: int) -> int:
        """Return how many heartbeats to wait: this many, and more if the logs are long."""
        return heartbeats + HEARTBEATS_PER_ENTRY * max(state.log.last_index for state in self.world.servers.values())

    def new_write(self, key: str = "x") -> str:
        """Return a command that writes a value which no other command has."""
        return f"set {key} {next(self._values)}"

    def append(self, leader: str, *commands: str) -> None:
        """Let a leader append commands to its log. No follower hears of them yet."""
        for command in commands:
            if not self.state(leader).is_leader:  # before level 4, only leaders must cope with requests
                raise NotReached(f"{leader} has stepped down")
            if not isinstance(self.perform(act.Propose(leader, command)).reply, Accepted):
                raise NotReached(f'{leader} did not append "{command}" to its log')

    def append_writes(self, leader: str, count: int = 1, key: str = "x") -> None:
        """Let a leader append some new writes to its log. No follower hears of them yet."""
        self.append(leader, *(self.new_write(key) for _ in range(count)))

    def has_log_of(self, leader: str, server: str) -> bool:
        """Return whether a server has all entries of the leader's log."""
        log = self.state(leader).log
        return self.state(server).log.matches(log.last_index, log.last_term)

    def replicate(self, leader: str, to: Sequence[str]) -> None:
        """Let these followers store the leader's log. The last confirmation is still on its way."""
        what = f"{names(to)} did not store the log of {leader}"
        self.lead_until(leader, to, lambda: all(self.has_log_of(leader, follower) for follower in to), what)

    def commit(self, leader: str, on: Sequence[str]) -> None:
        """Let a leader commit its log with these followers. They do not learn yet that it is committed."""
        last_index = self.state(leader).log.last_index
        what = f"{leader} did not commit its log with {names(on)}"
        self.lead_until(leader, on, lambda: self.state(leader).commit_index >= last_index, what)

    def sync(self, leader: str, on: Sequence[str] | None = None) -> None:
        """Let these followers, or all, get the leader's log and learn what is committed."""
        followers = self.others(leader) if on is None else on
        what = f"{names(followers)} did not catch up with {leader}"
        self.lead_until(leader, followers, lambda: self.is_in_sync(leader, followers), what)
        self.exchange([leader, *followers])

    def is_in_sync(self, leader: str, followers: Sequence[str]) -> bool:
        """Return whether the leader has committed all that it can, and the members among the followers know it."""
        state = self.state(leader)
        can_commit_more = state.commit_index < state.log.last_index and state.log.last_term == state.current_term
        return not can_commit_more and all(
            self.has_log_of(leader, name)
            and self.state(name).commit_index >= state.commit_index
            and self.state(name).current_term == state.current_term
            for name in followers
            if name in state.configuration.members
        )

    def begin_with_leader(self, leader: str) -> None:
        """Elect a leader, and let all servers commit its first write."""
        self.elect(leader)
        self.append_writes(leader)
        self.sync(leader)

    # Clients, snapshots and members

    def propose(self, server: str, *commands: str) -> None:
        """Let clients send requests to any server, which may do with them what it likes."""
        for command in commands:
            self.perform(act.Propose(server, command))

    def compact(self, *servers: str) -> None:
        """Let each of these servers replace the entries that it has applied with a snapshot."""
        for server in servers:
            before = self.state(server).log.first_index
            self.perform(act.Compact(server))
            if self.state(server).log.first_index == before:  # it may finish the snapshot with its next line
                self.perform(act.Compact(server))
            if self.state(server).log.first_index == before:
                raise NotReached(f"{server} did not take a snapshot")

    def boot(self, server: str) -> None:
        """Start a new server, which is not a member yet."""
        self.perform(act.Boot(server))

    def reconfigure(self, server: str, members: Sequence[str]) -> None:
        """Ask any server to add or remove one member. It may refuse."""
        self.perform(act.Reconfigure(server, frozenset(members), single=True))

    def append_members(self, leader: str, members: Sequence[str]) -> None:
        """Let a leader append a change of members to its log. No follower hears of it yet."""
        self.reconfigure(leader, members)
        if self.state(leader).log.configuration.voters != set(members):
            raise NotReached(f"{leader} did not append a change of members to its log")
