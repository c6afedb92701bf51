"""The clauses of lesson 03's rules, on disks and snapshots, and the servers that lack them."""

from dataclasses import replace
from typing import ClassVar

from raft_lab.base.values import FrozenMap
from raft_lab.raft import Leader, Log, Message, Server, Snapshot, State
from raft_lab.raft.messages import InstallSnapshot
from raft_lab.raft.state import Progress
from raft_lab.sim.shop.promises import TWO_TICKETS
from raft_lab.sim.switches.clause_text import ClauseText

# Save before you send


_ONLY_WITH_A_SLOW_DISK = "In the lab, a write takes no time. So this matters only if you also turn on “slow disk”."


class ForgetsItsTerm(Server):
    """Restarts in the term of its last entry."""

    @classmethod
    def crashed(cls, state: State) -> State:
        after_crash = super().crashed(state)
        return replace(after_crash, current_term=after_crash.log.last_term)


class ForgetsItsLog(Server):
    """Restarts with its snapshot, but without any entries."""

    @classmethod
    def crashed(cls, state: State) -> State:
        after_crash = super().crashed(state)
        return replace(after_crash, log=Log(after_crash.log.snapshot))


class CountsItsUnsavedCopy(Server):
    """As a leader, counts its own copy of an entry before that is on disk."""

    def durable_index(self) -> int:
        return self.log.last_index


class RestartsAsLeader(Server):
    """If it crashes as a leader, goes on leading the same term after its restart."""

    durable: ClassVar = {"was_leader": False}
    was_leader: bool

    @classmethod
    def crashed(cls, state: State) -> State:
        return super().crashed(replace(state, extra=state.extra.with_item("was_leader", state.is_leader)))

    def on_restart(self) -> None:
        super().on_restart()
        if self.was_leader:
            self.role = Leader(FrozenMap(dict.fromkeys(self.peers, Progress(self.log.last_index + 1))))

    def note_match(self, peer: str, match_index: int) -> None:
        super().note_match(peer, min(match_index, self.log.last_index))  # a reply can confirm an entry that it has lost


_SAVING = (
    ClauseText(name="its vote", words="its vote", struck="durable vote", protects=TWO_TICKETS),
    ClauseText(
        name="its term",
        words="its current term",
        struck=ForgetsItsTerm,
        protects=TWO_TICKETS,
        caveat="With this switch off, a server restarts in the term of its last entry.",
    ),
    ClauseText(name="its log", words="its log", struck=ForgetsItsLog, protects=TWO_TICKETS),
    ClauseText(name="saving first", words="before it sends", struck="disk before answer", protects=TWO_TICKETS),
    ClauseText(
        name="its own copy",
        words="or copy",
        struck=CountsItsUnsavedCopy,
        protects=TWO_TICKETS,
        caveat=_ONLY_WITH_A_SLOW_DISK,
    ),
    ClauseText(
        name="restarting as a follower",
        words="as a follower",
        struck=RestartsAsLeader,
        protects=TWO_TICKETS,
        caveat="Its strip needs “slow disk”. Without that, a restarted leader can still give a stale read.",
    ),
)


# Take a snapshot


class LeavesOutTheSeats(Server):
    """Puts no new sales into a snapshot."""

    def on_compact(self) -> None:
        previous = self.log.snapshot
        super().on_compact()
        self.log = self.log.compact(replace(self.log.snapshot, machine=previous.machine))


class CutsTheWholeLog(Server):
    """Lets a snapshot replace all its entries, although its state machine has only the applied ones."""

    def on_compact(self) -> None:
        self.commit_index = self.last_applied = self.log.last_index
        super().on_compact()


class StampsItsCurrentTerm(Server):
    """Gives a snapshot its current term, instead of the term of the last entry in it."""

    def on_compact(self) -> None:
        previous = self.log.snapshot
        super().on_compact()
        if self.log.snapshot is not previous:
            self.log = self.log.compact(replace(self.log.snapshot, last_included_term=self.current_term))


class KeepsTheFirstList(Server):
    """Puts no new list of servers into a snapshot."""

    def on_compact(self) -> None:
        previous = self.log.snapshot
        super().on_compact()
        self.log = self.log.compact(replace(self.log.snapshot, configuration=previous.configuration))
        if isinstance(self.role, Leader):
            self.adopt_configuration()


class SavesTheLatestList(Server):
    """Puts the latest list of servers into a snapshot, even if that comes from a later entry."""

    def on_compact(self) -> None:
        super().on_compact()
        self.log = self.log.compact(replace(self.log.snapshot, configuration=self.log.configuration))


_TAKING = (
    ClauseText(name="the state machine", words="the state machine", struck=LeavesOutTheSeats, protects=TWO_TICKETS),
    ClauseText(name="only applied entries", words="only applied entries", struck=CutsTheWholeLog, protects=TWO_TICKETS),
    ClauseText(name="the last term", words="and term", struck=StampsItsCurrentTerm, protects=TWO_TICKETS),
    ClauseText(name="the list of servers", words="the list of servers", struck=KeepsTheFirstList, protects=TWO_TICKETS),
    ClauseText(
        name="the list at that entry", words="at that entry", struck=SavesTheLatestList, protects="Leader Completeness"
    ),
)


# Install a snapshot


class SendsNoSnapshot(Server):
    """Sends the first entries that it still has, in place of its snapshot."""

    def send(self, message: Message) -> None:
        if isinstance(message, InstallSnapshot):
            prev = message.snapshot.last_included_index
            message = self._entries_message(message.dst, prev, self._entries_to_send(prev))
        super().send(message)


class InstallsOldSnapshots(Server):
    """Installs a snapshot even if it already knows more."""

    def on_install_snapshot(self, m: InstallSnapshot) -> None:
        if m.term == self.current_term:
            self.commit_index = 0  # so every snapshot looks like news
        super().on_install_snapshot(m)

    def keeps_tail(self, snapshot: Snapshot) -> bool:
        has_deleted_that_entry = snapshot.last_included_index < self.log.snapshot.last_included_index
        return not has_deleted_that_entry and super().keeps_tail(snapshot)


class KeepsItsOwnTable(Server):
    """Stores a snapshot, but does not load its state machine."""

    def on_install_snapshot(self, m: InstallSnapshot) -> None:
        machine = self.machine
        super().on_install_snapshot(m)
        self.machine = machine


class DeletesEveryTail(Server):
    """Deletes its whole log whenever it installs a snapshot."""

    def keeps_tail(self, _snapshot: Snapshot) -> bool:
        return False


class RepliesOnlyToNews(Server):
    """Does not reply to a snapshot that changes nothing."""

    def on_install_snapshot(self, m: InstallSnapshot) -> None:
        if m.term == self.current_term and m.snapshot.last_included_index <= self.commit_index:
            self.follow(m.src)
        else:
            super().on_install_snapshot(m)


_INSTALLING = (
    ClauseText(name="sending it", words="it sends its snapshot", struck=SendsNoSnapshot),
    ClauseText(name="old snapshots", words="changes nothing", struck=InstallsOldSnapshots, protects=TWO_TICKETS),
    ClauseText(
        name="loading it", words="loads the snapshot's state machine", struck=KeepsItsOwnTable, protects=TWO_TICKETS
    ),
    ClauseText(
        name="keeping later entries", words="keeps the later entries", struck=DeletesEveryTail, protects=TWO_TICKETS
    ),
    ClauseText(name="always replying", words="in every case", struck=RepliesOnlyToNews),
)


CLAUSES = {"Save before you send": _SAVING, "Take a snapshot": _TAKING, "Install a snapshot": _INSTALLING}
