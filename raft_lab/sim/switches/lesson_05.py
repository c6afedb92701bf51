"""The clauses of lesson 05's rules, on reads and sessions, and the servers that lack them."""

from dataclasses import replace
from typing import Any

from raft_lab.base.values import NEVER, FrozenMap
from raft_lab.raft import Command, Message, Server
from raft_lab.raft.clients import ANSWERED
from raft_lab.raft.machine import Machine, Session
from raft_lab.raft.messages import AppendEntriesReply, InstallSnapshotReply
from raft_lab.raft.state import Follower, Leader, Progress
from raft_lab.sim.shop.promises import PAID_TWICE, TOLD_FREE, TWO_TICKETS
from raft_lab.sim.switches.clause_text import ClauseText, Line

# ReadIndex


class CountsAnyRound(Server):
    """Takes every reply for one to its latest round of heartbeats."""

    def hear(self, m: AppendEntriesReply | InstallSnapshotReply) -> Progress | None:
        return super().hear(replace(m, round=self.role.round) if isinstance(self.role, Leader) else m)


_READ_INDEX = (
    ClauseText(name="a round of heartbeats", words="a majority has replied in its term", struck="read-index round"),
    ClauseText(
        name="an entry of its own term",
        words="first commits an entry of its own term",
        struck="own-term commit before a read",
    ),
    ClauseText(name="a new round", words="sent after the read arrived", struck=CountsAnyRound, protects=TOLD_FREE),
)


# Lease reads


class NeverUsesItsLease(Server):
    """Sends a round of heartbeats for every read."""

    def may_use_lease(self) -> bool:
        return False


class UsesItsLeaseAtOnce(Server):
    """Uses a lease before it has committed an entry of its own term."""

    def may_use_lease(self) -> bool:
        return self.is_sticky() and self.has_lease()


class CountsFromTheReply(Server):
    """Counts its lease from the arrival of a reply."""

    def hear(self, m: AppendEntriesReply | InstallSnapshotReply) -> Progress | None:
        return super().hear(m if m.sent_at == NEVER else replace(m, sent_at=self.now))


class OutlastsThePromises(Server):
    """Has a lease of twice the usual minimum election timeout."""

    lease_us = 300_000


class ForgetsItsPromise(Server):
    """Votes right after a restart."""

    def on_restart(self) -> None:
        super().on_restart()
        if isinstance(self.role, Follower):
            self.role = replace(self.role, in_touch=False)


class PromisesForOneTerm(Server):
    """Ends its promise when it hears of a higher term."""

    def observe_term(self, m: Message) -> None:
        term = self.current_term
        super().observe_term(m)
        if self.current_term > term and isinstance(self.role, Follower):
            self.role = replace(self.role, in_touch=False)


class KeepsLeaseInATransfer(Server):
    """Goes on using its lease after it has sent TimeoutNow."""

    def hand_over_when_ready(self) -> None:
        super().hand_over_when_ready()
        if isinstance(self.role, Leader):
            self.role = replace(self.role, asked_over=False)


_LEASE_READS = (
    ClauseText(
        name="answering from memory",
        words="may answer from memory",
        struck=NeverUsesItsLease,
        caveat='This matters only for reads with how="lease", which need “leader stickiness”.',
    ),
    ClauseText(
        name="an entry of its own term",
        words="has committed an entry of its own term",
        struck=UsesItsLeaseAtOnce,
        protects=TOLD_FREE,
        caveat='This matters only for reads with how="lease", which need “leader stickiness”.',
    ),
    ClauseText(
        name="counting from the sending",
        words="from the sending",
        struck=CountsFromTheReply,
        protects=TOLD_FREE,
        caveat='This matters only for reads with how="lease", which need “leader stickiness”.',
    ),
    ClauseText(
        name="ending in time",
        words="ends before their promises",
        struck=OutlastsThePromises,
        protects=TOLD_FREE,
        caveat='With this switch off, a lease for reads with how="lease" lasts 300 ms, whatever the timeouts are.',
    ),
    ClauseText(
        name="surviving a restart",
        words="a restart",
        struck=ForgetsItsPromise,
        protects=TOLD_FREE,
        caveat='This matters only for reads with how="lease", which need “leader stickiness”.',
    ),
    ClauseText(
        name="surviving a new term",
        words="a new term",
        struck=PromisesForOneTerm,
        protects=TOLD_FREE,
        caveat='This matters only for reads with how="lease", which need “leader stickiness”.',
    ),
    ClauseText(
        name="ending at a transfer",
        words="must end the lease",
        struck=KeepsLeaseInATransfer,
        protects=TOLD_FREE,
        caveat='This matters only for reads with how="lease", which need “leader stickiness”.',
    ),
    ClauseText(
        name="equal clock speeds",
        words="at nearly the same speed",
        struck=Line("Timing()", 'Timing(speeds={"S1": 0.5})', "In a cluster’s timing:"),
        protects=TOLD_FREE,
        caveat='This matters only for reads with how="lease", which need “leader stickiness”.',
    ),
)


# Sessions


class OnlyLeadersRemember(Server):
    """Notes a command's number only if it is the leader when it applies that command."""

    def remember(self, machine: Machine, command: Command, reply: Any) -> Machine:
        if isinstance(self.role, Leader):
            return super().remember(machine, command, reply)
        return super().remember(machine, replace(command, seq=0), None)


class StoresNoReply(Server):
    """Remembers a command's number, but not its reply."""

    def remember(self, machine: Machine, command: Command, reply: Any) -> Machine:
        return super().remember(machine, command, ANSWERED if command.seq else reply)


class ExecutesOlderNumbers(Server):
    """Skips only a repeat of a client's latest number."""

    def was_applied(self, session: Session, command: Command) -> bool:
        return command.seq == session.seq


class LeavesOutTheSessions(Server):
    """Takes snapshots without the table of sessions."""

    def on_compact(self) -> None:
        super().on_compact()
        snapshot = self.log.snapshot
        self.log = self.log.compact(replace(snapshot, machine=replace(snapshot.machine, sessions=FrozenMap())))


_SESSIONS = (
    ClauseText(name="no second execution", words="without executing the command", struck="session de-duplication"),
    ClauseText(
        name="on every server", words="Every server's state machine", struck=OnlyLeadersRemember, protects=PAID_TWICE
    ),
    ClauseText(name="storing the reply", words="and its reply", struck=StoresNoReply),
    ClauseText(
        name="older numbers", words="never executes an older number", struck=ExecutesOlderNumbers, protects=PAID_TWICE
    ),
    ClauseText(
        name="in snapshots", words="Snapshots include this table", struck=LeavesOutTheSessions, protects=TWO_TICKETS
    ),
)


# Sessions expire


class ExpiresByItsOwnClock(Server):
    """Takes the time at which it applies a command for that command's time."""

    def _log_time(self, _command: Command) -> int:
        return self.now


class ReopensSessions(Server):
    """Opens a new session for a command whose session it does not know."""

    def apply_command(self, command: Command) -> Any:
        if command.client:
            super().apply_command(replace(command, seq=0))  # this leaves a session alone that is still open
        return super().apply_command(command)


_EXPIRY = (
    ClauseText(
        name="by the log alone",
        words="from the log alone",
        struck=ExpiresByItsOwnClock,
        protects=TWO_TICKETS,
        caveat="Each state machine then notes another time, so “State Is the Fold” breaks even without a session.",
    ),
    ClauseText(name="unknown sessions", words="refuse a command", struck=ReopensSessions, protects=PAID_TWICE),
)


CLAUSES = {"ReadIndex": _READ_INDEX, "Lease reads": _LEASE_READS, "Sessions": _SESSIONS, "Sessions expire": _EXPIRY}
