"""When a stated fact is true: one check for each kind, against the states before and after the step.

The checks share no code with the narrator, so that a mistake there is found here.
"""

from __future__ import annotations

from collections import Counter
from dataclasses import dataclass
from functools import cached_property

from raft_lab.raft.derived_classes import base
from raft_lab.raft.log import Command, Noop
from raft_lab.raft.relatives.paxos import OwnTerms
from raft_lab.raft.rules import RULES
from raft_lab.raft.state import Applied, Candidate, Follower, Leader, PreCandidate, ReadDone, Receive, Rejected
from raft_lab.sim.actions import Action
from raft_lab.sim.copies import Copy
from raft_lab.sim.narration.wording import Fact, shortened
from raft_lab.sim.world import Transition, World
from sim.relative_facts import CHANGES_OF_LOG, CHECKS_OF_RELATIVES, can_commit, can_elect, is_paxos, votes_needed


@dataclass
class Step:
    """A step, and the server that a fact is about."""

    before: World
    action: Action
    done: Transition
    name: str

    @cached_property
    def old(self):
        return self.before.servers.get(self.name)

    @cached_property
    def new(self):
        return self.done.world.servers.get(self.name)

    @cached_property
    def m(self):
        return getattr(self.action, "message", None)

    @property
    def said(self):
        """What the server answers, now or once its disk is ready."""
        return [*self.done.sent, *(Counter(self.new.waiting) - Counter(self.old.waiting))]

    @property
    def rejected(self):
        return next((a for a in self.done.answers if isinstance(a, Rejected)), None)

    def stores(self, index):
        """The servers whose disk holds this server's log up to `index`. What is in a snapshot is not compared.

        In Paxos, the terms may differ.
        """
        part = (lambda entry: entry.value) if is_paxos(self) else (lambda entry: entry)
        mine, found = dict(self.new.log), set()
        for name, state in self.done.world.servers.items():
            log = state.disk.log if state.disk else state.log
            theirs = dict(log)
            same = all(part(theirs[i]) == part(mine[i]) for i in theirs.keys() & mine.keys() if i <= index)
            if log.last_index >= index <= self.new.log.last_index and same:
                found.add(name)
        return found

    def on_disks(self, index):
        """What each server has on its disk at `index`, if anything."""
        logs = {name: dict((state.disk or state).log) for name, state in self.done.world.servers.items()}
        return {name: log[index] for name, log in logs.items() if index in log}

    def have_command(self, index):
        """The servers whose disk has this server's command at `index`, with any term."""
        return {name for name, entry in self.on_disks(index).items() if entry.value == self.new.log.entry(index).value}

    @cached_property
    def commits(self):
        """What this server commits as leader: the first and last entry, and the configuration that it uses then.

        Let the server do the step again, and watch it.
        """
        if hasattr(self.before.behaviour, "page"):  # it has no method to watch, and only one configuration
            return [(self.old.commit_index + 1, self.new.commit_index, self.old.configuration)]
        found = []

        class Watched(self.before.behaviour):
            def apply_committed(self):
                if isinstance(self.role, Leader) and self.commit_index > self.last_applied:
                    found.append((self.last_applied + 1, self.commit_index, self.configuration))
                super().apply_committed()

        if self.new.commit_index > self.old.commit_index:
            arguments = [getattr(self.action, name) for name in self.action.__match_args__[1:]]
            event = Receive(self.m) if self.m else self.action.causes(*arguments)
            Watched(self.old)._handle(event)
        return found

    def committed(self, f):
        """The configuration under which the leader commits these entries, and for each majority that it needs: its
        members, and those that store the entries. None if it does not commit them together."""
        for first, last, c in self.commits:
            if (first, last) == tuple(f["entries"]):
                return c, [(half, half & self.stores(last)) for half in (c.old, c.voters) if half]
        return None

    def first_vote(self, voter):
        """Whom `voter` voted for first in the term of this step."""
        return self.before.ghosts.votes.get((voter, self.new.current_term))

    @property
    def votes(self):
        return votes_of(self)

    @property
    def first_votes(self):
        return first_votes(self)

    def last(self, log):
        return log.last_term, log.last_index


def up_to_date(s):
    """Whether the candidate's log is at least as up-to-date as the server's."""
    return (s.m.last_log_term, s.m.last_log_index) >= (s.old.log.last_term, s.old.log.last_index)


def answer(s, granted):
    return any(m.dst == s.m.src and getattr(m, "vote_granted", None) is granted for m in s.said)


def became(s, f):
    return (
        s.new.is_leader
        and s.new.current_term == f["term"]
        and not (s.old.is_leader and s.old.current_term == f["term"])
    )


def in_flight_from(s):
    return sum(copies for message, copies in s.done.world.network.items() if message.src == s.name)


def votes_of(s):
    """The votes that a new leader can have had: its own, those that it had counted, and the one that arrived."""
    counted = (
        s.old.role.votes if isinstance(s.old.role, Candidate) and s.old.current_term == s.new.current_term else set()
    )
    arrived = {s.m.src} if getattr(s.m, "vote_granted", False) and s.m.term == s.new.current_term else set()
    return {*counted, *arrived, *({s.name} if s.new.voted_for == s.name else ())}


def learnt(s, f):
    """A follower's commit index has grown by exactly these entries."""
    return not s.new.is_leader and tuple(f["entries"]) == (s.old.commit_index + 1, s.new.commit_index)


def is_majority(some, half):
    return some <= half and len(some) > len(half) / 2


def stored_by_majorities(s, f, *halves):
    """These servers have a vote, store the entries, and are a majority of each half."""
    found = s.committed(f)
    return found and all(
        told <= holders and is_majority(told, half) for told, (half, holders) in zip(halves, found[1], strict=True)
    )


def votes_in(s, half):
    return len([name for name in s.new.role.votes if name in half]), votes_needed(s, half)


def known_numbers(s, client):
    """Return the numbers of a client's requests that were in the server's log or sessions, or committed."""
    logs = (s.old.log, s.before.ghosts.committed)
    commands = [entry.value for log in logs for _, entry in log if isinstance(entry.value, Command)]
    machines = (s.old.machine, *(log.snapshot.machine for log in logs))
    sessions = [machine.sessions[client] for machine in machines if client in machine.sessions]
    return {command.seq for command in commands if command.client == client} | {session.seq for session in sessions}


def appends(s, f):
    new, index = s.new.log, f["index"]
    return isinstance(new.entry(index).value, Command) and new.term(index) == f["term"] and s.old.log.last_index < index


def reason(s, f):
    return s.rejected is not None and (s.rejected.reason == f["reason"] or not s.rejected.reason)


def first_votes(s):
    """The votes of a new leader, without those of servers that had voted for another candidate in this term."""
    return {voter for voter in votes_of(s) if s.first_vote(voter) in (None, s.name)}


def leads_without(s, f):
    halves = (s.old.configuration.old, s.old.configuration.voters)
    lacks = f["voters"] in halves and not is_majority(f["votes"] & f["voters"], f["voters"])
    return became(s, f) and f["votes"] == votes_of(s) and lacks


def commits_without(s, f):
    found = s.committed(f)
    return found and (f["voters"], f["holders"]) in found[1] and not is_majority(f["holders"], f["voters"])


def log_changed(s, f, first, last):
    """Entries `first` to `last` are new: the same places held something else before, or nothing."""
    return all(i > s.old.log.last_index or s.old.log.entry(i) != s.new.log.entry(i) for i in range(first, last + 1))


def stores(s, f):
    """The entries are new. Only in Paxos may the log go on after them."""
    last = f["entries"].last
    fits = last <= s.new.log.last_index if is_paxos(s) else last == s.new.log.last_index
    return fits and log_changed(s, f, *f["entries"])


def is_written(s, index):
    """The server's own disk has its log up to `index`, and that entry has its present term there."""
    return s.name in s.stores(index) and s.on_disks(index).get(s.name) == dict(s.new.log).get(index)


def entry_text(log, words):
    return words == ("is empty" if not log[0] else f"ends with entry {log[0]} of term {log[1]}")


def asks_others(s):
    """The server has no answer to a read yet, and sends something to each other member."""
    others = set(s.old.configuration.members) - {s.name}
    waits = not any(isinstance(a, ReadDone | Rejected) for a in s.done.answers)
    return waits and others and {m.dst for m in s.done.sent} == others


def quorum_side(s, text):
    members = set(text.strip("{}").split(", "))
    running = members - s.before.crashed - s.before.paused
    return any(s.before.servers[n].configuration.has_quorum(running) for n in members)


def in_network(s, _):
    return s.m in s.before.network


def has_joint_votes(s, f):
    now = s.new.configuration
    return (f["votes"], f["needed"], f["old_votes"], f["old_needed"]) == (
        *votes_in(s, now.voters),
        *votes_in(s, now.old),
    )


def recipients(s, kind):
    return {m.dst for m in s.said if type(m).__name__ == kind}


def goes_along(s):
    """Whether the server sends anything but a refusal."""
    return any(getattr(m, "success", True) and getattr(m, "vote_granted", True) for m in s.said)


def ignores_as(role):
    """The server is in this role, where the answer does not count, and does nothing."""

    def check(s, f):
        counting = {"RequestVoteReply": Candidate, "VoteWithEntries": Candidate, "PreVoteReply": PreCandidate}
        counts = counting[type(s.m).__name__]
        return isinstance(s.old.role, role) and role is not counts and s.old == s.new

    return check


def owner(state, f):
    return state.machine.data.get(f"seat{f['seat']}")


def carries_sale(s, f):
    return f"buy {f['seat']} {f['customer']}" in [entry.value.op for entry in s.m.entries]


def has_role(s, f):
    return f["role"] == ("primary" if s.new.is_leader else "backup")


CHECKS = {
    # Votes
    "votes": lambda s, f: (
        answer(s, True)
        and s.new.voted_for == f["candidate"]
        and s.new.current_term == f["term"]
        and s.first_vote(s.name) is None
    ),
    "votes_again": lambda s, f: answer(s, True) and s.first_vote(s.name) == f["candidate"] == s.m.src,
    "votes_twice": lambda s, f: (
        answer(s, True) and s.first_vote(s.name) == f["first"] != f["candidate"] == s.new.voted_for
    ),
    "voted_already": lambda s, f: (
        not answer(s, True)
        and s.new.voted_for == (s.name if f["other"] == "itself" else f["other"]) != f["candidate"]
        and s.new.current_term == f["term"]
    ),
    "log_is_newer": lambda s, f: (
        not answer(s, True)
        and not up_to_date(s)
        and entry_text((s.old.log.last_index, s.old.log.last_term), f["mine"])
        and entry_text((s.m.last_log_index, s.m.last_log_term), f["theirs"])
    ),
    "does_not_vote": lambda s, f: not answer(s, True),
    "refuses_old_term": lambda s, f: (
        s.m.term == f["old"] < s.old.current_term == f["term"] == s.new.current_term
        and not any(getattr(m, "success", getattr(m, "vote_granted", False)) for m in s.said)
    ),
    "ignores_candidate": lambda s, f: s.old == s.new and not s.done.sent,
    "silence": lambda s, f: not getattr(s.new.role, "in_touch", False) or s.new.is_leader,
    # Elections
    "timer_ran_out": lambda s, f: s.action.verb == "timeout",
    "campaigns": lambda s, f: (
        isinstance(s.new.role, Candidate)
        and s.new.current_term == f["term"] > s.old.current_term
        and (f["term"] == s.old.current_term + 1 or issubclass(s.before.behaviour, OwnTerms))
        and s.new.voted_for == s.name
    ),
    "vote_arrives": lambda s, f: s.m.vote_granted and s.m.src == f["src"],
    "refusal_arrives": lambda s, f: not s.m.vote_granted and s.m.src == f["src"],
    "leads": lambda s, f: (
        became(s, f)
        and f["votes"] == votes_of(s) & s.old.configuration.voters
        and s.old.configuration.has_quorum(first_votes(s))
        and not s.old.configuration.old
    ),
    "leads_joint": lambda s, f: (
        became(s, f)
        and f["votes"] | f["old_votes"] == votes_of(s)
        and is_majority(f["votes"], s.old.configuration.voters)
        and is_majority(f["old_votes"], s.old.configuration.old)
        and s.old.configuration.has_quorum(first_votes(s))
    ),
    "leads_alone": lambda s, f: became(s, f) and votes_of(s) == {s.name} and s.old.configuration.has_quorum({s.name}),
    "leads_without_majority": lambda s, f: not s.old.configuration.old and leads_without(s, f),
    "leads_without_joint_majority": lambda s, f: s.old.configuration.old and leads_without(s, f),
    "leads_by_second_votes": lambda s, f: (
        became(s, f)
        and f["votes"] == votes_of(s)
        and f["twice"] == votes_of(s) - first_votes(s)
        and not can_elect(s, first_votes(s))
    ),
    "keeps_leading": lambda s, f: s.old.is_leader and became(s, f),
    "appends_noop": lambda s, f: (
        isinstance(s.new.log.entry(f["entries"].last).value, Noop) and log_changed(s, f, *f["entries"])
    ),
    "has_votes": lambda s, f: (
        isinstance(s.new.role, Candidate)
        and not s.new.configuration.old
        and (f["votes"], f["needed"]) == votes_in(s, s.new.configuration.voters)
    ),
    "has_joint_votes": lambda s, f: isinstance(s.new.role, Candidate) and has_joint_votes(s, f),
    "new_term": lambda s, f: s.old.current_term < s.new.current_term == f["term"],
    "steps_down": lambda s, f: s.old.is_leader and s.old.current_term == f["term"] and not s.new.is_leader,
    "is_removed": lambda s, f: (
        s.old.is_leader
        and s.name not in s.new.configuration.voters
        and s.new.log.configuration_index <= s.new.commit_index
    ),
    "gives_up": lambda s, f: isinstance(s.old.role, Candidate) and isinstance(s.new.role, Follower),
    "stops_asking": lambda s, f: isinstance(s.old.role, PreCandidate) and isinstance(s.new.role, Follower),
    "too_late": lambda s, f: (
        s.m.term == f["old"] < f["term"] == s.old.current_term and s.old.log == s.new.log and s.old.role == s.new.role
    ),
    "obeys_old_leader": lambda s, f: (
        s.m.term == f["old"] < f["term"] == s.old.current_term
        and any((m.dst, m.term) == (f["src"], f["old"]) for m in s.said)
    ),
    "acts_on_old": lambda s, f: (
        s.m.term == f["old"] < f["term"] == s.old.current_term and (s.old != s.new or goes_along(s))
    ),
    "ignores_as_leader": ignores_as(Leader),
    "ignores_as_candidate": ignores_as(Candidate),
    "ignores_as_precandidate": ignores_as(PreCandidate),
    "ignores_as_follower": ignores_as(Follower),
    "ignores_as_no_leader": lambda s, f: not s.old.is_leader and s.old.log == s.new.log,
    "known_refusal": lambda s, f: not s.m.success,
    # Pre-vote
    "asks_first": lambda s, f: (
        isinstance(s.new.role, PreCandidate)
        and s.new.current_term == s.old.current_term
        and {m.term for m in s.said if type(m).__name__ == "PreVote"} <= {f["term"]}
        and (f["term"] == s.old.current_term + 1 or issubclass(s.before.behaviour, OwnTerms))
    ),
    "would_vote": lambda s, f: answer(s, True) and s.new == s.old and s.m.term == f["term"],
    "would_not_vote": lambda s, f: not answer(s, True) and s.m.src == f["candidate"],
    "because_term": lambda s, f: s.m.term <= s.old.current_term == f["term"],
    "because_log": lambda s, f: not up_to_date(s),
    "because_leader": lambda s, f: s.old.role.in_touch and s.old.leader_id is not None,
    "because_maybe_leader": lambda s, f: s.old.role.in_touch and s.old.leader_id is None,
    "because_leads": lambda s, f: s.old.is_leader,
    "because_no_voter": lambda s, f: s.name not in s.old.configuration.voters | s.old.configuration.old,
    "pre_vote_arrives": lambda s, f: s.m.vote_granted and s.m.src == f["src"],
    "pre_refusal_arrives": lambda s, f: not s.m.vote_granted and s.m.src == f["src"],
    "has_pre_votes": lambda s, f: (
        isinstance(s.new.role, PreCandidate)
        and not s.new.configuration.old
        and (f["votes"], f["needed"]) == votes_in(s, s.new.configuration.voters)
    ),
    "has_joint_pre_votes": lambda s, f: isinstance(s.new.role, PreCandidate) and has_joint_votes(s, f),
    # Replication
    "deletes": lambda s, f: (
        s.old.log.last_index == f["entries"].last
        and (
            s.new.log.last_index < f["entries"].first
            or s.new.log.entry(f["entries"].first) != s.old.log.entry(f["entries"].first)
        )
    ),
    "deletes_needlessly": lambda s, f: (
        s.old.log.last_index == f["entries"].last > s.new.log.last_index == f["entries"].first - 1
        and all(s.old.log.entry(i) == entry for i, entry in s.new.log)
    ),
    "stores": stores,
    "stores_from": lambda s, f: s.m.src == f["src"] and stores(s, f),
    "has_already": lambda s, f: s.m.entries and s.new.log == s.old.log,
    "hears": lambda s, f: not s.m.entries and s.m.src == f["src"],
    "restarts_timer": lambda s, f: s.done.timer_reset == s.name,
    "log_too_short": lambda s, f: (
        s.old.log.last_index == f["last"] < f["prev"] == s.m.prev_log_index
        and any(getattr(m, "success", True) is False for m in s.said)
    ),
    "other_term": lambda s, f: (
        s.old.log.term(f["prev"]) == f["mine"] != f["theirs"] == s.m.prev_log_term
        and any(getattr(m, "success", True) is False for m in s.said)
    ),
    "retries": lambda s, f: (
        s.new.role.progress[f["peer"]].next_index == f["next"] != s.old.role.progress[f["peer"]].next_index
        and not s.m.success
    ),
    "stays_there": lambda s, f: (
        not s.m.success
        and s.old.role.progress[f["peer"]].next_index == s.new.role.progress[f["peer"]].next_index == f["match"] + 1
    ),
    "peer_stores": lambda s, f: (s.m.src, s.m.match_index) == (f["peer"], f["match"]),
    "answers_heartbeat": lambda s, f: (
        (s.m.src, s.m.match_index) == (f["peer"], s.m.prev_log_index)
        and s.old.role.progress[s.m.src].match_index >= s.m.match_index
    ),
    # Commit
    "commits": lambda s, f: stored_by_majorities(s, f, f["holders"]) and len(f["holders"]) > 1,
    "commits_alone": lambda s, f: stored_by_majorities(s, f, f["holders"]) and len(f["holders"]) == 1,
    "commits_joint": lambda s, f: stored_by_majorities(s, f, f["old_holders"], f["holders"]),
    "commits_without_majority": lambda s, f: not s.committed(f)[0].old and commits_without(s, f),
    "commits_without_joint_majority": lambda s, f: s.committed(f)[0].old and commits_without(s, f),
    "commits_old_term": lambda s, f: (
        s.committed(f) and s.new.log.term(f["entries"].last) == f["term"] < s.new.current_term
    ),
    "learns_commit": lambda s, f: learnt(s, f) and s.m.leader_commit >= s.new.commit_index,
    "learns_one_commit": lambda s, f: (
        learnt(s, f) and s.m.leader_commit >= s.new.commit_index == s.old.commit_index + 1
    ),
    "believes_commit": lambda s, f: learnt(s, f) and getattr(s.m, "leader_commit", 0) < s.new.commit_index,
    "majority_of_old_term": lambda s, f: (
        s.new.commit_index < f["index"]
        and s.new.log.term(f["index"]) == f["term"] < s.new.current_term
        and s.new.configuration.has_quorum(s.stores(f["index"]))
    ),
    "waits_for_own_disk": lambda s, f: (
        s.new.commit_index < f["index"] and s.new.disk is not None and not is_written(s, f["index"])
    ),
    # Snapshots
    "compacts": lambda s, f: s.old.log.first_index <= f["index"] < s.new.log.first_index == f["index"] + 1,
    "takes_snapshot": lambda s, f: (
        s.new.log.snapshot == s.m.snapshot
        and (s.m.snapshot.last_included_index, s.m.snapshot.last_included_term) == (f["index"], f["term"])
    ),
    "keeps_tail": lambda s, f: (
        all(s.old.log.entry(i) == s.new.log.entry(i) for i in range(f["entries"].first, f["entries"].last + 1))
        and s.new.log.last_index == f["entries"].last
    ),
    "needs_no_snapshot": lambda s, f: (
        s.old.commit_index >= f["index"] == s.m.snapshot.last_included_index and s.new.log == s.old.log
    ),
    # Clients
    "appends_command": appends,
    "is_first_in_session": lambda s, f: (s.action.client, s.action.seq) == (f["client"], 0),
    "is_same_request": lambda s, f: s.action.seq == f["seq"] and f["seq"] in known_numbers(s, f["client"]),
    "is_older_request": lambda s, f: s.action.seq == f["seq"] < f["latest"] in known_numbers(s, f["client"]),
    "appends_for_later": lambda s, f: appends(s, f) and not s.done.sent,
    "refuses_propose": lambda s, f: reason(s, f) and s.new.log == s.old.log and not s.old.is_leader,
    "leader_refuses_command": lambda s, f: reason(s, f) and s.new.log == s.old.log and s.old.is_leader,
    "refuses_meanwhile": lambda s, f: reason(s, f) and s.new.log == s.old.log and s.old.role.transferee is not None,
    "names_leader": lambda s, f: s.rejected.leader_id == f["leader"],
    "refuses_read": lambda s, f: reason(s, f) and not s.old.is_leader,
    "leader_refuses_read": lambda s, f: reason(s, f) and s.old.is_leader,
    "refuses_to_read_yet": lambda s, f: s.rejected is not None and "rebuilds_up_to" in s.old.extra,
    "reads_locally": lambda s, f: s.action.how == "local" and any(isinstance(a, ReadDone) for a in s.done.answers),
    "reads_by_lease": lambda s, f: s.action.how == "lease" and any(isinstance(a, ReadDone) for a in s.done.answers),
    "lease_outlived": lambda s, f: (
        s.done.world.servers[f["leader"]].is_leader
        and s.done.world.servers[f["leader"]].current_term == f["term"] > s.new.current_term
    ),
    "passes_read_on": lambda s, f: any(type(m).__name__ == "ReadIndex" and m.dst == f["leader"] for m in s.done.sent),
    "takes_read_for": lambda s, f: asks_others(s) and s.m.id in {read.id for read in s.new.role.reads},
    "allows_read": lambda s, f: any(getattr(m, "reads", ()) and m.dst == f["to"] for m in s.done.sent),
    "answers_reads_itself": lambda s, f: (
        not s.old.is_leader and {a.data for a in s.done.answers if isinstance(a, ReadDone)} == {s.new.machine.data}
    ),
    "takes_read": lambda s, f: s.action.how == "read-index" and asks_others(s),
    "read_waits_for_entry": lambda s, f: not s.new.is_leader or s.new.role.reads[-1].index == f["index"],
    "takes_read_early": lambda s, f: s.old.log.term(s.old.commit_index) != s.old.current_term,
    "answers_reads": lambda s, f: (
        len([a for a in s.done.answers if isinstance(a, ReadDone)])
        == (1 if f["reads"] == "a read" else int(f["reads"].split()[0]))
    ),
    "holds_read": lambda s, f: not s.done.sent and not s.done.answers,
    "has_no_lease": lambda s, f: s.action.how == "lease" and asks_others(s),
    "reads_alone": lambda s, f: (
        any(isinstance(a, ReadDone) for a in s.done.answers) and s.old.configuration.has_quorum({s.name})
    ),
    "reads_unasked": lambda s, f: any(isinstance(a, ReadDone) for a in s.done.answers) and not can_commit(s, {s.name}),
    # Membership and leadership
    "appends_configuration": lambda s, f: (
        f["configuration"] == s.new.configuration
        and s.new.log.configuration_index > s.old.log.last_index
        and not s.new.configuration.is_joint
    ),
    "appends_joint": lambda s, f: (
        f["configuration"] == s.new.configuration
        and s.new.log.configuration_index > s.old.log.last_index
        and s.new.configuration.is_joint
    ),
    "refuses_reconfigure": lambda s, f: reason(s, f) and s.new.configuration == s.old.configuration,
    "boot": lambda s, f: s.name not in s.before.servers and not s.new.configuration.is_voter(s.name),
    "hands_over": lambda s, f: any(type(m).__name__ == "TimeoutNow" and m.dst == f["to"] for m in s.done.sent),
    "prepares_transfer": lambda s, f: (
        s.new.role.transferee == f["to"] and not any(type(m).__name__ == "TimeoutNow" for m in s.done.sent)
    ),
    "refuses_transfer_leadership": reason,
    "asked_to_take_over": lambda s, f: type(s.m).__name__ == "TimeoutNow" and s.m.src == f["src"],
    "stays_out": lambda s, f: s.old == s.new,
    "gives_up_transfer": lambda s, f: (
        s.old.role.transferee == f["to"] and getattr(s.new.role, "transferee", None) is None
    ),
    "lost_majority": lambda s, f: (
        s.old.is_leader and not s.old.configuration.has_quorum({s.name, *s.old.role.in_touch})
    ),
    "keeps_majority": lambda s, f: s.old.is_leader and s.new.is_leader,
    "sends_heartbeats": lambda s, f: s.new.is_leader and s.new.current_term == f["term"],
    # Crashes and disks
    "crashes": lambda s, f: (
        s.name in s.done.world.crashed
        and (s.old.current_term, s.old.voted_for, s.old.log) == (s.new.current_term, s.new.voted_for, s.new.log)
    ),
    "one_still_in_flight": lambda s, f: in_flight_from(s) == 1,
    "still_in_flight": lambda s, f: in_flight_from(s) == f["count"] > 1,
    "crashes_with_snapshot": lambda s, f: (
        s.name in s.done.world.crashed and s.old.log == s.new.log and s.new.log.snapshot.last_included_index > 0
    ),
    "crashes_and_loses": lambda s, f: (
        s.name in s.done.world.crashed
        and (
            s.old.disk is not None
            or (s.old.current_term, s.old.voted_for, s.old.log) != (s.new.current_term, s.new.voted_for, s.new.log)
        )
    ),
    "disk_written": lambda s, f: s.old.disk is not None,
    "sends_waiting": lambda s, f: (
        int(f["count"].split()[0]) == len(s.old.waiting) and set(s.old.waiting) <= set(s.done.sent)
    ),
    "pause": lambda s, f: s.name in s.done.world.paused and s.new is s.old,
    "wakes": lambda s, f: s.name not in s.done.world.paused and s.new.current_term == f["term"],
    "wakes_leading": lambda s, f: s.name not in s.done.world.paused and s.new.is_leader,
    "wipe": lambda s, f: (s.new.current_term, s.new.voted_for, s.new.log.last_index) == (0, None, 0),
    "restarts": lambda s, f: (
        type(s.old.role).__name__.lower() == f["role"]
        and s.old.current_term == f["term"]
        and f["log"].split()[0] == str(len(s.old.log) or "no")
    ),
    "restarts_with_snapshot": lambda s, f: (
        type(s.old.role).__name__.lower() == f["role"]
        and s.old.log.snapshot.last_included_index == f["index"]
        and f["log"].split()[0] == str(len(s.old.log) or "no")
    ),
    # Copies without a leader
    "carries_out": lambda s, f: s.action.op == f["op"] and s.old.machine != s.new.machine and s.new.log == s.old.log,
    "passes_on": lambda s, f: {m.dst for m in s.done.sent} == set(s.done.world.servers) - {s.name},
    "carries_out_from": lambda s, f: (
        s.m.src == f["src"] and s.m.entries[0].value.op == f["op"] and s.old.machine != s.new.machine
    ),
    "copies_differ": lambda s, f: (
        not s.done.world.network and len({str(one.machine.data) for one in s.done.world.servers.values()}) > 1
    ),
    "loses_data": lambda s, f: s.old.machine.data and not s.new.machine.data and not s.new.log.last_index,
    "restarts_empty": lambda s, f: issubclass(s.before.behaviour, Copy) and not s.new.machine.data,
    # The network and time
    "drop": lambda s, f: (
        in_network(s, f)
        and s.m.dst in s.before.servers
        and s.m.dst not in s.before.crashed
        and (s.m.src, s.m.dst) not in s.before.cuts
    ),
    "drop_no_server": lambda s, f: s.m.dst not in s.before.servers,
    "drop_crashed": lambda s, f: s.m.dst in s.before.crashed,
    "drop_cut": lambda s, f: (s.m.src, s.m.dst) in s.before.cuts,
    "duplicate": lambda s, f: s.done.world.network[s.m] == s.before.network[s.m] + 1,
    "delay": in_network,
    "hold": in_network,
    "release": in_network,
    "cut_one_way": lambda s, f: (
        (f["src"], f["dst"]) in s.done.world.cuts and (f["dst"], f["src"]) not in s.done.world.cuts
    ),
    "cut": lambda s, f: {(f["src"], f["dst"]), (f["dst"], f["src"])} <= s.done.world.cuts,
    "mend": lambda s, f: (f["src"], f["dst"]) not in s.done.world.cuts,
    "heal": lambda s, f: not s.done.world.cuts,
    "latency_set": lambda s, f: s.before == s.done.world and s.action.us == float(f["ms"]) * 1000,
    "latency_usual": lambda s, f: s.before == s.done.world and s.action.us == 0,
    "partition": lambda s, f: quorum_side(s, f["side"]),
    "partition_both": lambda s, f: (
        sum(quorum_side(s, "{" + side) for side in f["sides"].split("{")[1:] for side in [side.split("}")[0]]) > 1
    ),
    "partition_none": lambda s, f: not any(quorum_side(s, side.split("}")[0]) for side in f["sides"].split("{")[1:]),
    "asks_to_run": lambda s, f: s.action.client == f["client"] and str(s.action.how.by_place[0]) == f["request"],
    "starts_program": lambda s, f: s.action.client == f["client"] and callable(s.action.how.by_place[0]),
    "asks_to_advance": lambda s, f: (s.action.client, s.action.what) == (f["client"], "advance"),
    "asks_to_stop": lambda s, f: (s.action.client, s.action.what) == (f["client"], "stop"),
    "asks_to_watch": lambda s, f: s.action.what == "watch" and str(s.action.how.by_place[0]) == f["request"],
    "cancels_watch": lambda s, f: s.action.what == "cancel",
    "asks_to_elect": lambda s, f: s.action.what == "elect",
    "acts_on_pods": lambda s, f: s.action.client == "electors" and str(s.action).endswith(f["call"]),
    "wait": lambda s, f: s.before == s.done.world,
    "stall": lambda s, f: s.before == s.done.world,
    # Handlers
    "new_handlers": lambda s, f: s.done.world.behaviour.__name__ == f["handlers"],
    "rule_on": lambda s, f: (
        f["rule"] in s.done.world.behaviour.rules_on or f["rule"] not in s.done.world.behaviour.rules_off
    ),
    "rule_off": lambda s, f: (
        f["rule"] in s.done.world.behaviour.rules_off or f["rule"] not in s.done.world.behaviour.rules_on
    ),
    "may_break": lambda s, f: base(s.done.world.behaviour) is base(s.before.behaviour),
    "caveat": lambda s, f: any(r.caveat == f["caveat"] + "." and not r.holds(s.done.world.behaviour) for r in RULES),
    "unchanged": lambda s, f: s.old == s.new,
    "does_nothing": lambda s, f: s.old == s.new,
    # Programs
    "crashes_with_more": lambda s, f: s.action.verb == "crash" and s.new.on_disk == s.old.on_disk,
    "vote_is_taken": lambda s, f: not s.said[0].vote_granted and s.new.voted_for == f["other"],
    "votes_unrecorded": lambda s, f: s.said[0].vote_granted and s.new.voted_for != f["candidate"] == s.said[0].dst,
    "sends_no_reply": lambda s, f: s.m.src not in recipients(s, f"{type(s.m).__name__}Reply"),
    "skips_heartbeats": lambda s, f: s.action.verb == "heartbeat" and not f["skipped"] & recipients(s, "AppendEntries"),
    "is_candidate": lambda s, f: (
        isinstance(s.new.role, Candidate)
        and s.new.current_term == f["term"]
        and f["asked"] == (recipients(s, "RequestVote") or "nobody")
    ),
    "is_killed": lambda s, f: s.action.verb == "crash" and s.name in s.done.world.crashed,
    "receives": lambda s, f: s.m.dst == s.name if s.m else shortened(s.action.op) in f["what"],
    "is_no_voter": lambda s, f: s.old == s.new and not s.new.configuration.is_voter(s.name),
    # A user's own messages
    "handles_message": lambda s, f: s.m.dst == s.name and s.m.src in f["what"],
    "runs_handler": lambda s, f: not s.m and hasattr(s.done.world.behaviour, f["handler"]),
    "changes_fields": lambda s, f: s.old != s.new,
    "sends_messages": lambda s, f: any(f"{type(m).__name__} to {m.dst}" in f["messages"] for m in s.done.sent),
    # A state machine's own words
    "client_asks": lambda s, f: s.action.verb == "propose" and s.action.op == f["operation"],
    "client_hears": lambda s, f: any(
        isinstance(a, Applied) and (a.command.op, a.reply) == (f["operation"], f["reply"]) for a in s.done.answers
    ),
    "customer_asks": lambda s, f: s.action.verb == "read" and f["words"].startswith(s.action.id.split()[2]),
    "customer_hears": lambda s, f: any(isinstance(a, ReadDone) for a in s.done.answers),
    # A primary and its backup
    "takes_over": lambda s, f: s.action.verb == "timeout" and s.new.is_leader and not s.old.is_leader,
    "is_backup_again": lambda s, f: s.old.is_leader and not s.new.is_leader and s.m.src == f["other"],
    "copies_sale": lambda s, f: carries_sale(s, f) and (owner(s.old, f), owner(s.new, f)) == (None, f["customer"]),
    "knows_sale": lambda s, f: carries_sale(s, f) and owner(s.old, f) == f["customer"],
    "keeps_own_sale": lambda s, f: carries_sale(s, f) and owner(s.new, f) == f["owner"] != f["customer"],
    "hears_primary": lambda s, f: s.m.src == f["src"] and not s.m.entries,
    "sale_confirmed": lambda s, f: s.new.extra["confirmed"] > s.old.extra["confirmed"],
    "primary_is_answered": lambda s, f: s.m.src == f["peer"] and s.new == s.old,
    "shop_crashes": lambda s, f: s.name in s.done.world.crashed and s.new.machine == s.old.machine,
    "shop_restarts": lambda s, f: s.action.verb == "restart" and has_role(s, f),
    "shop_wiped": lambda s, f: not s.new.machine.data and has_role(s, f),
    "shop_wakes": lambda s, f: s.name not in s.done.world.paused and has_role(s, f),
    "answers_alone": lambda s, f: any(isinstance(a, Applied | ReadDone) for a in s.done.answers),
    "sends_sale": lambda s, f: s.new.machine.data != s.old.machine.data and s.done.sent[0].entries,
    "sends_sales_again": lambda s, f: (
        len(s.done.sent[0].entries) == len(s.new.extra["sales"]) - s.new.extra["confirmed"] > 0
    ),
    "primary_heartbeat": lambda s, f: [(m.dst, m.entries) for m in s.done.sent] == [(f["to"], ())],
    "shop_refuses": reason,
    "stays_in_role": lambda s, f: s.old.is_leader == s.new.is_leader and has_role(s, f) and not s.done.answers,
}
CHECKS["takes_over_after"] = CHECKS["takes_over"]
CHECKS["erases"] = CHECKS["deletes"]
CHECKS |= CHECKS_OF_RELATIVES


def is_true(fact: Fact, before: World, action: Action, done: Transition) -> bool:
    """Whether a stated fact matches the states before and after the step."""
    try:
        return bool(CHECKS[fact.kind](Step(before, action, done, fact.server), fact.data))
    except (IndexError, KeyError, AttributeError, TypeError):  # it names something that does not exist
        return False


def untold(facts: tuple[Fact, ...], before: World, action: Action, done: Transition) -> list[str]:
    """Important changes that no fact mentions."""
    kinds = {fact.kind for fact in facts}
    old, new = before.servers.get(action.actor), done.world.servers.get(action.actor)
    if old is None or new is None or action.verb in ("crash", "restart", "wipe", "boot"):
        return []
    missing = []
    leads = {kind for kind in kinds if kind.startswith("leads_") or kind == "leads"}
    if new.current_term != old.current_term and not (leads or kinds & {"new_term", "campaigns", "keeps_leading"}):
        missing.append("term")
    if new.is_leader and not old.is_leader and not leads:
        missing.append("leader")
    if old.is_leader and not new.is_leader and "steps_down" not in kinds:
        missing.append("no longer leader")
    step = Step(before, action, done, action.actor)
    told = [tuple(fact.data["entries"]) for fact in facts if fact.kind.startswith("commits")]
    learns = {"learns_commit", "learns_one_commit", "believes_commit", "misreads_commit", "takes_snapshot"}
    if told != [commit[:2] for commit in step.commits]:
        missing.append("commit")
    if new.commit_index > old.commit_index and not told and not kinds & learns:
        missing.append("learnt commit")
    log = {
        "deletes",
        "erases",
        "deletes_needlessly",
        "stores",
        "stores_from",
        "appends_noop",
        "takes_snapshot",
        "compacts",
        "appends_command",
        "appends_for_later",
    }
    if new.log != old.log and not kinds & (log | {"appends_configuration", "appends_joint", *CHANGES_OF_LOG}):
        missing.append("log")
    return missing


def shown_rule(before: World, action: Action, done: Transition) -> str:
    """A kind of fact whose rule belongs to the most important change of a step. '' if no change is important."""
    s = Step(before, action, done, action.actor)
    old, new = s.old, s.new
    if old is None or new is None or action.verb in ("crash", "restart", "wipe", "boot"):
        return ""
    if s.commits:
        if old.is_leader and not new.is_leader and s.name not in new.configuration.voters:
            return "is_removed"
        due = {
            "commits_old_term"
            if new.log.term(last) < old.current_term and c.has_quorum(s.stores(last))
            else ("commits_joint" if c.old else "commits")
            for _, last, c in s.commits
        }
        return next(rule for rule in ("commits_joint", "commits_old_term", "commits") if rule in due)
    if new.is_leader and not old.is_leader:
        if old.configuration.has_quorum(votes_of(s)) > old.configuration.has_quorum(first_votes(s)):
            return "votes_twice"
        if old.configuration.old:
            return "leads_joint"
        return "leads" if old.configuration.has_quorum(votes_of(s)) else "leads_without_majority"
    votes = type(s.m).__name__ == "RequestVote" and answer(s, True)
    if votes and s.first_vote(s.name) not in (None, s.m.src):
        return "votes_twice"
    if old.is_leader and new.is_leader and old.current_term != new.current_term:
        return "keeps_leading"
    if old.is_leader and not new.is_leader:
        return "lost_majority" if action.verb == "check_quorum" else "steps_down"
    if votes:
        return "votes"
    if type(s.m).__name__ == "AppendEntries" and new.log != old.log:
        if s.m.term < old.current_term and "refuse older terms" in before.behaviour.rules_off:
            return "obeys_old_leader"
        if any(old.log.entry(i) != new.log.entry(i) for i, _ in old.log if i <= new.log.last_index):
            return "deletes"
        return "deletes_needlessly" if len(new.log) < len(old.log) else "stores"
    return ""


__all__ = ["CHECKS", "is_true", "shown_rule", "untold"]
