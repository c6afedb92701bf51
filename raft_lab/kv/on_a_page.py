"""What etcd needs beyond a log, if its Raft is a page: `as_server(Raft, KVServer)`.

A page knows only commands. So for a strong read, and to extend or end leases, etcd becomes one of the page's clients:
it calls `on_client_request`, and waits until the page applies the entry. The page alone decides when that happens.
"""

from collections.abc import Callable
from dataclasses import replace
from typing import Any, ClassVar

from raft_lab.kv.protocol.requests import Barrier, LeaseExpire, LeaseExtend
from raft_lab.kv.rebuilding import begin_rebuilding, continue_rebuilding
from raft_lab.raft import Leader, Outcome, Server, State
from raft_lab.raft.omissions import STRONG_READS
from raft_lab.raft.state import Applied, ClientRequest, HeartbeatTimeout, PendingRead, ReadDone, ReadRequest
from raft_lab.sim.earlier_rules import Edition

_NO_ROUND = 0  # such a read waits for an entry, and not for a round of heartbeats


class EtcdOnAPage(Server):
    """Runs before and after each of the page's handlers. It never touches the log, the commit index or a message."""

    leaves_out: ClassVar = {STRONG_READS: ""}  # a page alone has none
    _notes_the_leader: ClassVar = True  # members forward requests, and a page need not remember its leader

    # server.py defines these
    _edition: ClassVar[Edition]
    has_leases_due: Callable[[], bool]
    _must_extend_leases: Callable[[], bool]
    _may_refuse_renewal: Callable[[object], bool]

    def _handle(self, event: Any) -> None:
        was_leader, committed_before = isinstance(self.role, Leader), self.commit_index
        if was_leader and isinstance(event, ClientRequest) and self._may_refuse_renewal(event.op):
            self._propose(LeaseExpire())
        super()._handle(event)
        # A new leader may refuse commands at first. Then ask it again after each commit and each heartbeat.
        is_time_to_ask = not was_leader or self.commit_index > committed_before or isinstance(event, HeartbeatTimeout)
        if is_time_to_ask and self._must_extend_leases():
            self._propose(LeaseExtend())
        if isinstance(event, HeartbeatTimeout) and isinstance(self.role, Leader):
            if self.has_leases_due():
                self._propose(LeaseExpire())
            elif self._has_entries_in_limbo():
                self._propose(Barrier())
        self._serve_reads()
        self._answers = [answer for answer in self._answers if not _is_about_a_barrier(answer)]

    def _has_entries_in_limbo(self) -> bool:
        """Return whether a leader without a no-op cannot apply its log. Watches and leases would wait for a client."""
        return self.last_applied < self.log.last_index and self.log.last_term < self.current_term

    def _propose(self, op: LeaseExpire | LeaseExtend | Barrier) -> None:
        """Give the page a command. No client waits to hear whether it was accepted."""
        earlier_answers, self._answers = self._answers, []
        super()._handle(ClientRequest(op))
        self._answers = earlier_answers + [answer for answer in self._answers if isinstance(answer, Applied)]

    # Restarts. The page's host replaces these two methods of `KVServer`.

    @classmethod
    def crashed(cls, state: State) -> State:
        after = super().crashed(state)
        return after if cls._edition < Edition.V1_6 else begin_rebuilding(state, after)

    def _outcome(self, before: State) -> Outcome:
        return continue_rebuilding(before, super()._outcome(before))

    # Strong reads

    def on_read_request(self, read: ReadRequest) -> None:
        """Leaders: let a strong read wait for the next entry.

        If that entry is committed, this server still led when the read arrived, and has applied all earlier commits.
        An entry that is already in the log would not prove this: its copies may have been confirmed long ago.
        """
        if read.how == "local" or not isinstance(self.role, Leader):
            super().on_read_request(read)
            return
        pending = PendingRead(read.id, _NO_ROUND, index=self.log.last_index + 1)
        self.role = replace(self.role, reads=(*self.role.reads, pending))

    def _serve_reads(self) -> None:
        """Answer the reads whose entry is applied. The others share one barrier, so that a slow page keeps up."""
        waiting = self._answer_ready_reads()
        if waiting and waiting[0].index > self.log.last_index:
            self._propose(Barrier())
            waiting = self._answer_ready_reads()  # a cluster of one commits at once
            if waiting and waiting[0].index > self.log.last_index:  # the page has refused, so the clients must retry
                self._keep_reads(())

    def _answer_ready_reads(self) -> tuple[PendingRead, ...]:
        """Answer what can be answered, and return the other reads, with the oldest first."""
        if not isinstance(self.role, Leader) or not self.role.reads:
            return ()
        reads = [read for read in self.role.reads if read.round == _NO_ROUND]  # others are from before a swap
        for read in reads:
            if read.index <= self.last_applied:
                self.answer(ReadDone(read.id, self.last_applied, self.machine.data))
        waiting = tuple(read for read in reads if read.index > self.last_applied)
        self._keep_reads(waiting)
        return waiting

    def _keep_reads(self, reads: tuple[PendingRead, ...]) -> None:
        if isinstance(self.role, Leader):
            self.role = replace(self.role, reads=reads)

    def answer_reads(self) -> None:
        """Do nothing. If the engine plays a handler that the page lacks, it must not count rounds for a read."""


def _is_about_a_barrier(answer: object) -> bool:
    return isinstance(answer, Applied) and isinstance(answer.command.op, Barrier)
