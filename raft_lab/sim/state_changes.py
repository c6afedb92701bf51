"""Find the facts about what a step changed in one server: its term and role, its log, and what it committed."""

from collections.abc import Iterator
from typing import Any

from raft_lab.raft import Candidate, Configuration, Leader, Noop, ReadDone, State, messages as rpc
from raft_lab.raft.state import Follower, PreCandidate
from raft_lab.sim import actions
from raft_lab.sim.actions import Action
from raft_lab.sim.external import is_program
from raft_lab.sim.wording import Entries, Fact
from raft_lab.sim.world import Transition, World


class Changes:
    """A server before and after a step."""

    def __init__(self, before: World, action: Action, done: Transition) -> None:
        self.before, self.action, self.done = before, action, done
        self.name = action.actor
        self.is_program = is_program(before.behaviour)  # then we know less about what it remembers
        self.message = action.message if isinstance(action, actions.Deliver) else None
        # The states of this server. They are None if the action concerns no server, but then they are not used.
        self.old: State = before.servers.get(self.name)  # type: ignore[assignment]
        self.new: State = done.world.servers.get(self.name)  # type: ignore[assignment]

    def fact(self, kind: str, **data: Any) -> Fact:
        """Return a fact about the server that the step concerns."""
        return Fact(kind, self.name, data)

    def _changes(self) -> list[Fact]:
        """Compare the server's states. A leader that commits an entry may then append others, or step down."""
        role, log, commits = self._term_and_role(), self._log(), [*self._commits()]
        handed_over = (self.fact("hands_over", to=m.dst) for m in self.done.sent if isinstance(m, rpc.TimeoutNow))
        rest = [*self._compacted(), *self._answered_reads(), *handed_over]
        if self._led_before():
            early, late = ([fact for after, fact in commits if after is is_late] for is_late in (False, True))
            return [*early, *log, *late, *rest, *role]
        return [*role, *log, *(fact for _, fact in commits), *rest]

    def _led_before(self) -> bool:
        return self.old.is_leader and self.old.current_term == self.new.current_term

    def _term_and_role(self) -> Iterator[Fact]:
        old, new = self.old, self.new
        begins = isinstance(new.role, Candidate | Leader) and new.voted_for == self.name
        if new.current_term != old.current_term and not begins:
            yield self.fact("new_term", term=new.current_term)
        if old.is_leader and not new.is_leader:
            yield self.fact("steps_down", term=old.current_term)
            if new.commit_index > old.commit_index and self._led_before() and not new.configuration.is_voter(self.name):
                yield self.fact("is_removed")
        elif isinstance(old.role, Candidate | PreCandidate) and isinstance(new.role, Follower):
            yield self.fact("gives_up" if isinstance(old.role, Candidate) else "stops_asking")
        match new.role:
            case Leader() if not old.is_leader or new.current_term != old.current_term:
                yield self._became_leader()
            case Candidate() if begins and new.current_term != old.current_term:
                yield self.fact("campaigns", term=new.current_term)
            case PreCandidate() if isinstance(self.action, actions.Timeout):
                yield self.fact("asks_first", term=new.current_term + 1)

    def _became_leader(self) -> Fact:
        old, new, term = self.old, self.new, self.new.current_term
        votes = old.role.votes if isinstance(old.role, Candidate) and term == old.current_term else frozenset()
        if isinstance(m := self.message, rpc.RequestVoteReply) and m.vote_granted and m.term == term:
            votes |= {m.src}
        if new.voted_for == self.name:
            votes |= {self.name}
        if old.is_leader or not votes:
            return self.fact("keeps_leading" if old.is_leader else "leads_without_votes", term=term)
        given, configuration = self.before.ghosts.votes, old.configuration
        twice = frozenset(voter for voter in votes if given.get((voter, term), self.name) != self.name)
        joint = "_joint" if configuration.is_joint else ""
        if voters := _lacking(configuration, votes):
            return self.fact(f"leads_without{joint}_majority", term=term, votes=votes, voters=voters)
        if _lacking(configuration, votes - twice):
            return self.fact("leads_by_second_votes", term=term, votes=votes, twice=twice)
        if joint:
            new_votes, old_votes = votes & configuration.voters, votes & configuration.old
            return self.fact("leads_joint", term=term, votes=new_votes, old_votes=old_votes)
        return self.fact("leads_alone" if votes == {self.name} else "leads", term=term, votes=votes)

    def _log(self) -> Iterator[Fact]:
        old, new, m = self.old.log, self.new.log, self.message
        source = m.src if isinstance(m, rpc.AppendEntries | rpc.InstallSnapshot) else ""
        if new is old or new == old:
            return
        if (base := new.snapshot).last_included_index > old.snapshot.last_included_index and not self._compacted():
            yield self.fact("takes_snapshot", src=source, index=base.last_included_index, term=base.last_included_term)
            if len(new):
                yield self.fact("keeps_tail", entries=Entries(new.first_index, new.last_index))
            return
        same = new.common_with(old)
        if same < old.last_index:
            kind = "deletes" if same < new.last_index or not source else "deletes_needlessly"
            yield self.fact(kind, entries=Entries(same + 1, old.last_index))
        if same < new.last_index:
            stored = Entries(same + 1, new.last_index)
            if source:
                yield self.fact("stores_from", entries=stored, src=source)
            elif stored.first == stored.last >= new.first_index and isinstance(new.entry(stored.last).value, Noop):
                yield self.fact("appends_noop", entries=stored)
            elif stored.first == stored.last == new.configuration_index:
                now = self.new.configuration
                yield self.fact("appends_joint" if now.is_joint else "appends_configuration", configuration=now)
            else:
                yield self.fact("stores", entries=stored)

    def _compacted(self) -> list[Fact]:
        index, is_sent = self.new.log.snapshot.last_included_index, isinstance(self.message, rpc.InstallSnapshot)
        is_new = index > self.old.log.snapshot.last_included_index
        return [self.fact("compacts", index=index)] if is_new and not is_sent else []

    def _commits(self) -> Iterator[tuple[bool, Fact]]:
        """Say what the server commits. With each fact, say whether it follows from what was appended in this step."""
        old, new, first = self.old, self.new, self.old.commit_index + 1
        if new.commit_index < first:
            return
        if isinstance(m := self.message, rpc.InstallSnapshot):
            return  # a snapshot holds nothing else
        if isinstance(m, rpc.AppendEntries) or not (new.is_leader or self._led_before()):
            told = isinstance(m, rpc.AppendEntries) and m.leader_commit >= new.commit_index
            learns = "learns_one_commit" if first == new.commit_index else "learns_commit"
            yield True, self.fact(learns if told else "believes_commit", entries=Entries(first, new.commit_index))
            return
        governing = self._governing()
        for number, (at, configuration) in enumerate(governing, start=1):
            last = new.commit_index
            if number < len(governing):
                stored = configuration.quorum_min(self._known_match)
                last = min(last, stored if stored >= at else max(at, old.log.last_index))
            if last >= first:
                yield max(at, last) > old.log.last_index, self._committed(Entries(first, last), configuration)
                first = last + 1

    def _governing(self) -> list[tuple[int, Configuration]]:
        """Return the configurations under which a leader commits in this step, and their places in the log.

        A leader uses its latest one. Once it has committed C_old,new, it appends C_new, and may commit more with that.
        """
        old, new = self.old.log, self.new.log
        found = {} if isinstance(self.action, actions.Reconfigure) else {old.configuration_index: old.configuration}
        found |= {index: e.value for index, e in new if index > old.last_index and isinstance(e.value, Configuration)}
        latest = {new.configuration_index: new.configuration}
        return [(at, one) for at, one in (found | latest).items() if one.is_joint or at in latest]

    def _committed(self, entries: Entries, configuration: Configuration) -> Fact:
        """Say by which majority a leader has committed `entries`."""
        index, log, joint = entries.last, self.old.log, "_joint" if configuration.is_joint else ""
        holders = self._holders(index)
        known = frozenset(name for name in holders if self._known_match(name) >= index)
        if configuration.has_quorum(known):
            holders = known
        if voters := _lacking(configuration, holders):
            kind = f"commits_without{joint}_majority"
            return self.fact(kind, entries=entries, holders=holders & voters, voters=voters)
        if index <= log.last_index and log.term(index) < self.old.current_term:
            return self.fact("commits_old_term", entries=entries, term=log.term(index))
        counted, old_counted = holders & configuration.voters, holders & configuration.old
        if joint:
            return self.fact("commits_joint", entries=entries, holders=counted, old_holders=old_counted)
        return self.fact("commits" if len(counted) > 1 else "commits_alone", entries=entries, holders=counted)

    def _holders(self, index: int) -> frozenset[str]:
        """Return the servers that have this leader's log up to `index` on their disks."""
        log = self.new.log
        if index > log.last_index:
            return frozenset()
        servers = self.done.world.servers.values()
        return frozenset(s.id for s in servers if s.durable_index >= index and s.log.same_prefix(log, index))

    def _known_match(self, server: str) -> int:
        """Return how far `server` stores this leader's log, as far as the leader knows."""
        if server == self.name:
            return self.new.durable_index
        roles = [role for role in (self.old.role, self.new.role) if isinstance(role, Leader)]
        told = getattr(self.message, "match_index", 0) if self.message and self.message.src == server else 0
        return max(told, *(role.progress[server].match_index for role in roles if server in role.progress), 0)

    def _answered_reads(self) -> Iterator[Fact]:
        count = sum(isinstance(answer, ReadDone) for answer in self.done.answers)
        if count and not isinstance(self.action, actions.Read):
            kind = "answers_reads" if self.old.is_leader else "answers_reads_itself"
            yield self.fact(kind, reads="a read" if count == 1 else f"{count} reads")
        yield from (self.fact("allows_read", to=m.dst) for m in self.done.sent if getattr(m, "reads", ()))


def _lacking(configuration: Configuration, servers: frozenset[str]) -> frozenset[str]:
    """Return the group of voters in which `servers` are no majority. A joint configuration has two groups."""
    groups = (configuration.old, configuration.voters)
    return next((group for group in groups if group and 2 * len(servers & group) <= len(group)), frozenset())
