"""Parts of sentences that the captions of several kinds of episodes share."""

from collections.abc import Collection, Iterable

from raft_lab.base.words import inflected, names
from raft_lab.raft import Configuration, Log, Noop, State
from raft_lab.sim.narration.captions.details import entry_name
from raft_lab.sim.narration.facts.server_step import entry_at
from raft_lab.sim.narration.machine_words import words_of
from raft_lab.sim.narration.wording import Entries
from raft_lab.sim.world import World

_MAX_ENTRIES_NAMED = 2
_MAX_ENTRIES_READ = 20  # a faulty handler can claim any index
_MAX_NAME_CHARS = 30
_MAX_SERVERS_NAMED = 7


def listed(servers: Collection[str]) -> str:
    """Return "S1 and S2", or only the number of many servers."""
    in_order = sorted(servers, key=lambda name: (len(name), name))  # S2 comes before S10
    return names(in_order) if len(servers) <= _MAX_SERVERS_NAMED else f"{len(servers)} servers"


def they(servers: Collection[str], singular: str, plural: str) -> str:
    """Return some servers with the fitting form of a verb, such as "S1 and S2 have"."""
    return f"{listed(servers)} {inflected(len(servers), singular, plural)}"


def sentences(parts: Iterable[str]) -> str:
    """Join sentences, and leave out those that are empty or repeated."""
    return " ".join(dict.fromkeys(part for part in parts if part))


def numbered(indexes: range) -> str:
    """Return "entry 2" or "entries 2 to 4"."""
    return str(Entries(indexes[0], indexes[-1]))


def contents(log: Log, indexes: range, world: World) -> str:
    """Return what is in a few entries, such as "Ben's order". If they have no short names, return their numbers."""
    if len(indexes) > _MAX_ENTRIES_READ:
        return numbered(indexes)
    entries = [entry_at(log, index) for index in indexes]
    words = words_of(world.behaviour)
    named = [entry_name(entry, words) if entry else "" for entry in entries if not (entry and entry.value == Noop())]
    are_short = all(0 < len(name) <= _MAX_NAME_CHARS for name in named)
    if are_short and 0 < len(set(named)) == len(named) <= _MAX_ENTRIES_NAMED:
        return names(named)
    return numbered(indexes)


def log_end(index: int, term: int) -> str:
    """Return the end of a sentence about a log, given its last entry."""
    return f"ends with entry {index} from term {term}" if index else "is empty"


def voters_of(configuration: Configuration) -> str:
    """Return the voters, and during a change both groups."""
    if configuration.is_joint:
        return f"{listed(configuration.old)} (old), and {listed(configuration.voters)} (new)"
    return listed(configuration.voters) or "no server"


def own_list(name: str, world: World) -> str:
    """Say with which voters a server counts, or return '' if all members have the same simple list."""
    configuration = world.servers[name].configuration
    lists = {(state.configuration.old, state.configuration.voters) for state in world.servers.values()}
    if sum(bool(voters) for _, voters in lists) <= 1 and not configuration.is_joint:
        return ""
    return f"The voters on {name}'s list are {voters_of(configuration)}."


def unsettled_term(leader: State) -> str:
    """Say that a leader has committed no entry of its own term, or return '' if it may have."""
    entry = entry_at(leader.log, leader.commit_index)
    if leader.commit_index == 0 or (entry and entry.term < leader.current_term):
        return f"{leader.id} has not committed an entry of its own term yet."
    return ""
