"""What a student's Raft does in place of the methods of later tasks, in a lab that ends at an earlier one."""

from collections.abc import Iterable
from dataclasses import replace
from typing import Any

from raft_lab.course.own_raft.handlers import Handlers
from raft_lab.course.own_raft.sections import Section
from raft_lab.raft import AppendEntries, Command


class Unwritten(Handlers):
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

    def persist(self) -> dict[str, Any]:
        """Save what Figure 2 says, until that is the task."""
        return Handlers.persist(self)

    def forget(self) -> dict[str, Any]:
        """Stand in for `persist` when that is the task."""
        return {}

    def has_quorum(self, servers: Any) -> bool:
        """Know the majorities of one list, but none of a joint configuration."""
        return not self.configuration.is_joint and self.configuration.has_quorum(servers)

    def apply_in_session(self, known: object, command: Command) -> Any:
        """Apply every command, even a repeated one."""
        data, reply = self._run_program(self.machine.data, command.op)
        self.machine = replace(self.machine, data=data)
        return reply


def stubs_for(sections: Iterable[Section]) -> dict[str, Any]:
    """Return the methods that stand in for these sections, of which the first is the next task."""
    names = [name for section in sections for name in section.names]
    stubs = {name: vars(Unwritten).get(name, Unwritten.nothing) for name in names}
    if names[:1] == ["persist"]:
        stubs["persist"] = Unwritten.forget
    return stubs
