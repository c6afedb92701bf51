"""List all small situations: a state that a server can be in, and one event that can happen to it.

Handlers may rely on what is true in every run of Raft, so most situations come from runs of Raft itself (`reached.py`).
A few are made by hand (`rare.py`).
"""

import functools
from collections.abc import Callable, Iterable

from raft_lab.check.compare.situations.rare import rare_situations
from raft_lab.check.compare.situations.reached import reached
from raft_lab.check.compare.situations.situation import Situation, kind_of, size
from raft_lab.check.search.renaming import renamer
from raft_lab.raft.server import Server
from raft_lab.raft.state import Receive

KINDS = (
    "RequestVote", "RequestVoteReply", "PreVote", "PreVoteReply", "AppendEntries", "AppendEntries over a snapshot",
    "AppendEntriesReply", "InstallSnapshot", "InstallSnapshotReply", "TimeoutNow", "ElectionTimeout",
    "HeartbeatTimeout", "ClientRequest", "ReadRequest", "ChangeConfiguration", "TransferLeadership", "Compact",
    "Silence", "QuorumTimeout", "DiskWritten", "Restart", "Crash",
)  # fmt: skip
"""The kinds of events that can happen to a server."""
_ALL_NAMES = tuple(f"S{number}" for number in range(1, 10))


@functools.cache
def small_situations(*kinds: str) -> tuple[Situation, ...]:
    """Return all small situations of these kinds, the smallest first."""
    return tuple(situation for situation in all_small_situations() if kind_of(situation) in kinds)


@functools.cache
def all_small_situations() -> Iterable[Situation]:
    """Return the small situations of all kinds, the smallest first."""
    return sorted(dict.fromkeys([*situations_of(Server), *handmade_situations()]), key=size)


@functools.cache
def handmade_situations() -> tuple[Situation, ...]:
    """Return the few small situations that need no search."""
    return tuple(rare_situations())


def situations_of(server: type[Server]) -> Iterable[Situation]:
    """Return the situations that servers of a class get into, each of them once, and renamed to happen to S1."""
    return dict.fromkeys(map(_with_standard_names, reached(server)))


def _with_standard_names(situation: Situation) -> Situation:
    """Return the same situation with other names: it happens to S1, and messages come from S2."""
    server = situation.state.id
    sender = situation.event.message.src if isinstance(situation.event, Receive) else None
    if server == "S1" and sender in (None, "S2"):
        return situation
    return _renamer(server, sender, situation.state.configuration.members)(situation)


@functools.cache
def _renamer(server: str, sender: str | None, members: tuple[str, ...]) -> Callable[[Situation], Situation]:
    """Return a function that numbers the servers in this order: the server itself, the sender if any, all others."""
    # A state can also name servers that are no longer members, such as its leader. They need names of their own, too.
    names = [name for name in dict.fromkeys((server, sender, *members, *_ALL_NAMES)) if name is not None]
    return renamer({name: f"S{number}" for number, name in enumerate(names, start=1)})
