"""Servers that only copy each other's data, to show what Raft is for. They elect no leader and keep no log."""

from typing import ClassVar

from raft_lab.raft import AppendEntries, Command, Entry, Server
from raft_lab.raft.state import Applied, ClientRequest


class Copy(Server):
    """A server that is not Raft: it carries out every command at once and passes it on. A crash takes all its data."""

    promises: ClassVar[frozenset[str]] = frozenset()  # the names of the invariants to check: none of Raft's holds

    def may_campaign(self) -> bool:
        """Return False, because no copy leads the others."""
        return False

    def on_client_request(self, request: ClientRequest) -> None:
        """Carry out a client's command, and send it to the other copies."""
        command = Command(request.op)
        reply = self.apply_command(command)
        # Copies use Raft's messages and answers. They have no log and no terms, so all indexes and terms are 0.
        self.answer(Applied(index=0, command=command, reply=reply))
        entries = (Entry(term=0, value=command),)
        for peer in self.peers:
            self.send(
                AppendEntries(
                    self.id, peer, term=0, prev_log_index=0, prev_log_term=0, entries=entries, leader_commit=0
                )
            )

    def on_append_entries(self, m: AppendEntries) -> None:
        """Carry out the commands of another copy."""
        for entry in m.entries:
            if isinstance(entry.value, Command):
                self.apply_command(entry.value)
