"""Find the proposal that an applied command comes from, where its index and term do not tell.

A new Paxos leader gives old commands its own term. With unsafe quorums, two Raft leaders can share a term.
"""

from raft_lab.raft import Command, Entry
from raft_lab.sim import World
from raft_lab.sim.behaviour import Behaviour
from raft_lab.sim.invariants.promised import may_change_terms
from raft_lab.sim.traits import ServerTraits

_BEFORE_THE_RUN = ""  # in place of a leader's name


def terms_identify_commands(behaviour: Behaviour) -> bool:
    """Return whether an index and a term are enough to recognize a command of these servers."""
    return ServerTraits(behaviour).quorums.are_majorities and not may_change_terms(behaviour)


class ProposedEntries:
    """The entries that leaders have appended for clients, and those that were in the logs of the world `start`."""

    def __init__(self, start: World) -> None:
        self._by_index: dict[int, list[tuple[str, Entry]]] = {}
        for state in start.servers.values():
            for index, entry in state.log:
                self.add(_BEFORE_THE_RUN, index, entry)

    def add(self, leader: str, index: int, entry: Entry) -> None:
        """Record that this `leader` has appended the `entry` at `index`."""
        self._by_index.setdefault(index, []).append((leader, entry))

    def commands_after(self, index: int) -> list[Command]:
        """Return the commands after `index`, in order. Copies of a command at one index count once, in any term."""
        commands: list[Command] = []
        for later in sorted(later for later in self._by_index if later > index):
            here: list[Command] = []
            for _, entry in self._by_index[later]:
                if isinstance(entry.value, Command) and entry.value not in here:
                    here.append(entry.value)
            commands += here
        return commands

    def term_of_proposal(self, server: str, index: int, applied: Entry) -> int | None:
        """Return the term in which `server` accepted the command that is `applied` at `index`.

        Return None if another server accepted it, or may have. Two clients can send equal commands to different
        leaders, and then neither may get the other's answer.
        """
        origins = {
            (leader, entry.term)
            for leader, entry in self._by_index.get(index, [])
            if entry.value == applied.value and entry.term <= applied.term
        }
        in_the_same_term = {(leader, term) for leader, term in origins if term == applied.term}
        match list(in_the_same_term or origins):
            case [(leader, term)] if leader == server:
                return term
        return None
