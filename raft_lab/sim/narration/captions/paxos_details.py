"""What fills the gaps of captions.toml for servers that run Paxos."""

from collections.abc import Iterable

from raft_lab.base.words import names
from raft_lab.raft import AppendEntries, Entry, messages as rpc
from raft_lab.sim.narration.captions.details import ServerDetails, entry_name
from raft_lab.sim.narration.facts.commands import operation_of
from raft_lab.sim.narration.facts.paxos_elections import news_in
from raft_lab.sim.narration.facts.server_step import entry_at, log_on_disk
from raft_lab.sim.narration.wording import Entries


class PaxosDetails(ServerDetails):
    """The details of a step in which a server of Paxos handles an event."""

    # Votes

    @property
    def is_behind_and_gets_log(self) -> bool:
        """Whether it sends its log to a candidate that Raft would refuse."""
        return self.candidate_is_behind and any(fact.kind == "vote_carries_log" for fact in self._facts)

    @property
    def news_for_candidate(self) -> str:
        """The commands in its vote that the candidate does not have, if they are one or two."""
        votes = [m for m in self._step.outgoing() if isinstance(m, rpc.VoteWithEntries)]
        if not votes or votes[0].dst not in self._after.servers:
            return ""
        return self._commands_among(news_in(votes[0], self._after.servers[votes[0].dst].log.after(0)).values())

    @property
    def news_in_vote(self) -> str:
        """The commands in the vote that has arrived which it does not have, if they are one or two."""
        return self._commands_among(news_in(self._message, self._step.old.log.after(0)).values())

    def _commands_among(self, entries: Iterable[Entry]) -> str:
        called = [entry_name(entry, self._words) for entry in entries if operation_of(entry.value) is not None]
        return names(called) if len(called) == len(set(called)) <= 2 and called else ""

    # A new leader's choice

    @property
    def winner(self) -> str:
        """The entry that it has chosen."""
        return entry_name(self._step.new.log.entry(self._lead.data["index"]), self._words)

    @property
    def loser(self) -> str:
        """The entry that it has not chosen."""
        return entry_name(self._lead.data["rival_entry"], self._words)

    # Entries that change

    @property
    def commands(self) -> str:
        """The commands in all entries that have changed like those of the leading fact, if they are one or two."""
        return self._commands_among(self._changed_commands)

    @property
    def _changed_commands(self) -> list[Entry]:
        runs = [fact.data["entries"] for fact in self._facts if fact.kind == self._lead.kind]
        entries = (entry for run in runs for entry in self._entries_in(run))
        return [entry for entry in entries if operation_of(entry.value) is not None]

    def _entries_in(self, run: Entries) -> tuple[Entry, ...]:
        return self._step.new.log.after(run.first - 1, run.last - run.first + 1)

    @property
    def those(self) -> str:
        """The pronoun for these commands."""
        return "them" if len(self._changed_commands) > 1 else "it"

    @property
    def renewed(self) -> str:
        """The commands in the entries of the leading fact, if they are one or two."""
        return self._commands_among(self._entries_in(self._entries))

    @property
    def is_proposed_again(self) -> bool:
        """Whether the entries of the leading fact now have the term of the leader that has sent them."""
        return isinstance(self._message, AppendEntries) and self._message.term == self._lead.data["term"]

    @property
    def kept(self) -> str:
        """What the server has kept after the entries of the message: its commands, or else its indexes."""
        entries = next((fact.data["entries"] for fact in self._facts if fact.kind == "keeps_rest"), None)
        if entries is None:
            return ""
        return self._commands_among(self._entries_in(entries)) or str(entries)

    # Copies

    @property
    def copies(self) -> str:
        """How many servers have the entry on their disks: "2 of 5". It is '' if others have it with another term."""
        if not self._index:
            return ""
        own = self._step.new.log.entry(self._index)
        if any(entry.value == own.value and entry.term != own.term for entry in self._entries_on_disks):
            return ""
        return self.copies_with_term

    @property
    def copies_with_term(self) -> str:
        """How many servers have the entry with the same term."""
        if not self._index:
            return ""
        return f"{self._entries_on_disks.count(self._step.new.log.entry(self._index))} of {len(self._after.servers)}"

    @property
    def entry_term(self) -> int | str:
        """The term of the entry."""
        return self._step.new.log.term(self._index) if self._index else ""

    @property
    def _entries_on_disks(self) -> list[Entry]:
        entries = (entry_at(log_on_disk(state), self._index) for state in self._after.servers.values())
        return [entry for entry in entries if entry is not None]
