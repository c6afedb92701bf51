"""List the attributes that users can reach from the results of `replay` and `lease_report`.

The lists `names.txt` miss those of classes that no `__init__` exports, such as a lease report's stories.
`python -m compatibility.reachable` prints the list.
"""

from collections.abc import Iterator, Mapping
from enum import Enum
from pathlib import Path
from tempfile import TemporaryDirectory

from raft_lab import replay
from raft_lab.kube import lease_report

LEASE_LOG = Path(__file__).parents[1] / "lease" / "client_go_logs" / "refused.log"
RAFT_LOG = """\
{"time": 1, "server": "S1", "term": 1, "role": "leader"}
{"time": 2, "server": "S2", "term": 1, "role": "leader"}
[ERROR] the disk has failed
"""
NOT_FOLLOWED = ("cluster", "tables", "overlaps", "settings")  # `names.txt` has their classes, or they need pandas


def reachable() -> set[str]:
    """Return paths such as `replay.coverage.files[].name`."""
    with TemporaryDirectory() as folder:
        Path(folder, "run.log").write_text(RAFT_LOG, encoding="utf-8")
        Path(folder, "unreadable.log").write_bytes(bytes(range(256)))
        return {*_paths("replay", replay(folder)), *_paths("lease_report", lease_report(LEASE_LOG, "15/10/2"))}


def _paths(path: str, value: object) -> Iterator[str]:
    if type(value).__module__.startswith("raft_lab") and not isinstance(value, Enum):
        for name in dir(value):
            is_from_tuple = isinstance(value, tuple) and hasattr(tuple, name)
            if not name.startswith("_") and not is_from_tuple:
                yield f"{path}.{name}"
                if name not in NOT_FOLLOWED:
                    yield from _paths(f"{path}.{name}", getattr(value, name))
    elif isinstance(value, Mapping | list | tuple):
        for item in value.values() if isinstance(value, Mapping) else value:
            yield from _paths(f"{path}[]", item)


if __name__ == "__main__":
    print("\n".join(sorted(reachable())))
