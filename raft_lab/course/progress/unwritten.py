"""The tasks from which a student's Raft grows, and what it does in place of a method that is not written yet."""

from dataclasses import replace
from typing import Any

from raft_lab.raft import AppendEntries, Command, Log, Server, Snapshot, State

METHODS: dict[str, dict[str, tuple[str, ...]]] = {
    "01": {
        "start-election": ("on_election_timeout",),
        "higher-term": ("observe_term",),
        "request-vote": ("on_request_vote",),
        "tally": ("on_request_vote_reply",),
        "heartbeats": ("replicate", "follow"),
        "up-to-date": ("log_is_up_to_date",),
    },
    "02": {
        "send-entries": ("on_client_request", "send_append_entries"),
        "append-entries": ("on_append_entries",),
        "append-reply": ("on_append_entries_reply",),
        "commit-rule": ("advance_commit_index",),
    },
    "03": {"persist": ("persist",), "compact": ("on_compact",), "install-snapshot": ("on_install_snapshot",)},
    "04": {"has-quorum": ("has_quorum",), "leave-joint": ("after_commit",)},
    "05": {"answer-reads": ("answer_reads",), "sessions": ("apply_in_session",)},
}
"""The methods of each task, by lesson and in order. Lesson 01 needs them without importing the later lessons."""


class Unwritten(Server):
    """The methods that must do a little, because an earlier task could not show its result otherwise."""

    def nothing(self, *_: object) -> None:
        """Stand in for any other method."""

    def log_is_up_to_date(self, last_log_index: int, last_log_term: int) -> bool:
        """Accept every log."""
        return True

    def send_append_entries(self, peer: str) -> None:
        """Send a heartbeat without entries."""
        self.send(AppendEntries(self.id, peer, self.current_term, self.log.last_index, self.log.last_term, (), 0))

    def on_append_entries(self, m: AppendEntries) -> None:
        """Take the message as a heartbeat, and store nothing."""
        if m.term < self.current_term:
            self.refuse_term(m)
        else:
            self.follow(m.src)

    def has_quorum(self, servers: Any) -> bool:
        """Know the majorities of one list, but none of a joint configuration."""
        return not self.configuration.is_joint and self.configuration.has_quorum(servers)

    def apply_in_session(self, known: object, command: Command) -> Any:
        """Apply every command, even a repeated one."""
        data, reply = self.apply(self.machine.data, command.op)
        self.machine = replace(self.machine, data=data)
        return reply


class WithoutADisk(Server):
    """Servers that have no `persist` yet, when that is the task. Until then, the lab saves what Figure 2 says."""

    @classmethod
    def crashed(cls, state: State) -> State:
        """Return the state of a server that has never run."""
        return super().crashed(State(state.id, 0, None, Log(Snapshot(state.log.snapshot.configuration))))
