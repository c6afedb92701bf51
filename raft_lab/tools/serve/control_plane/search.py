"""Find the writes of Kubernetes in Raft's logs."""

from typing import NamedTuple

from raft_lab import Command, Entry
from raft_lab.kv import DeleteRange, Put, Txn
from raft_lab.sim import World

MAX_FOUND = 3


class Write(NamedTuple):
    """A log entry that puts or deletes a key, and the servers that have it."""

    position: int
    term: int
    verb: str
    key: str
    servers: list[str]


def find_writes(world: World, words: str) -> list[Write]:
    """Return the latest entries, in any log, that have these words in their key or their value."""
    spellings = {text.encode(errors="replace").lower() for text in (words, words.lower(), words.upper())}
    found: dict[tuple[int, int], Write] = {}
    for name, state in world.servers.items():
        for index, entry in state.log:
            request = _request_in(entry)
            if request is None:
                continue
            text = (request.key + b" " + getattr(request, "value", b"")).lower()
            if any(spelling in text for spelling in spellings):
                verb = "puts" if isinstance(request, Put) else "deletes"
                write = Write(index, entry.term, verb, request.key.decode(errors="replace"), [])
                found.setdefault((index, entry.term), write).servers.append(name)
    return [found[entry_id] for entry_id in sorted(found)[-MAX_FOUND:]]


def _request_in(entry: Entry) -> Put | DeleteRange | None:
    """Return what an entry asks etcd to write. The API server wraps each write in a transaction."""
    match entry.value:
        case Command(op=(Put() | DeleteRange()) as request):
            return request
        case Command(op=Txn(success=((Put() | DeleteRange()) as request, *_))):
            return request
    return None
