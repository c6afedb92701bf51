"""Servers with a safe change that strikes no clause. `safe.toml` has the argument for each."""

from collections.abc import Callable
from dataclasses import replace

from raft_lab.base.values import FrozenMap
from raft_lab.raft.log import Command, Entry, Noop
from raft_lab.raft.messages import AppendEntries
from raft_lab.raft.state import Applied, ChangeConfiguration, ClientRequest, Follower, Leader, PendingRead, Progress
from raft_lab.sim.shop.server import Shop


class SkipsATerm(Shop):
    """A candidate raises its term by two."""

    def next_election_term(self) -> int:
        return self.current_term + 2


class StartsAtIndexOne(Shop):
    """A new leader sets each follower's next index to 1."""

    def become_leader(self) -> None:
        self.log = self.log.append(Entry(self.current_term, Noop()))
        progress = Progress(next_index=1, round_end=self.log.last_index)
        self.role = Leader(FrozenMap(dict.fromkeys(self.peers, progress)))
        self.replicate()


class WaitsForAllCopies(Shop):
    """A leader commits an entry when all voters have confirmed it."""

    def quorum_min(self, value: Callable[[str], int]) -> int:
        if value != self.match_index:  # reads still need only a majority
            return super().quorum_min(value)
        return min(map(value, self.configuration.voters | self.configuration.old))


class DeletesAtAFailedCheck(Shop):
    """A follower deletes the entry that fails the consistency check, and all later ones."""

    def refuse_entries(self, m: AppendEntries) -> None:
        super().refuse_entries(m)
        if m.prev_log_index <= self.log.last_index:
            self.log = self.log.truncate(m.prev_log_index)


class RestartsInANewTerm(Shop):
    """A server restarts in the next term, so it never uses a saved vote."""

    def on_restart(self) -> None:
        super().on_restart()
        self.current_term += 1
        self.voted_for = None


class StepsDownDuringAChange(Shop):
    """A leader steps down as soon as it has sent the first entry of a membership change."""

    def on_change_configuration(self, wanted: ChangeConfiguration) -> None:
        last_index = self.log.last_index
        super().on_change_configuration(wanted)
        if self.log.last_index > last_index:
            self.role = Follower()


class ReadsThroughTheLog(Shop):
    """A leader appends a no-op for each read, and answers when it is committed."""

    def begin_read(self, role: Leader, id: str, follower: str = "") -> None:
        self.log = self.log.append(Entry(self.current_term, Noop()))
        # Round 0 needs no replies, so the read waits only for its index.
        pending = PendingRead(id, round=0, index=self.log.last_index, follower=follower)
        self.role = replace(role, reads=(*role.reads, pending))
        self.replicate_new_entry()


class ReadsBeforeItsNoOp(Shop):
    """A read does not wait for a new leader's no-op if all earlier entries are known to be committed."""

    def may_take_read_index(self) -> bool:
        return super().may_take_read_index() or self.log.matches(self.commit_index + 1, self.current_term)


class AnswersRetriesItself(Shop):
    """Any server answers a retry from its own table of sessions."""

    def on_client_request(self, request: ClientRequest) -> None:
        session = self.machine.sessions.get(request.client)
        if session is not None and 0 < request.seq == session.seq:
            command = Command(request.op, request.client, request.seq, self.now)
            self.answer(Applied(index=0, command=command, reply=session.reply))  # the retry gets no entry
        else:
            super().on_client_request(request)
