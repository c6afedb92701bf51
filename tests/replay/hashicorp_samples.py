"""Load the logs of real clusters that use hashicorp/raft. `record_hashicorp.py` says what happened in each."""

from __future__ import annotations

import gzip
import json
import re
from pathlib import Path
from typing import NamedTuple

CLUSTERS = Path(__file__).with_name("hashicorp_clusters")
TRUTH = CLUSTERS / "truth.json"
SERVERS = ("srv1", "srv2", "srv3")


class Sample(NamedTuple):
    """A recorded run, and what its servers answered when they were asked.

    Attributes:
        name: what happened, the program and the format, such as "leader-killed.nomad-json".
        leaders: the leader of each term.
        leader_at_end: who leads when the logs end, if anyone does.
        down_at_end: the servers that do not run then.
        misplaced: a server that runs, but that the others look for at 192.0.2.9. Otherwise empty.
    """

    name: str
    leaders: dict[int, str]
    leader_at_end: str | None
    down_at_end: list[str]
    misplaced: str

    @property
    def path(self) -> Path:
        """The file with the lines of all servers, as `docker compose logs` prints them."""
        return CLUSTERS / f"{self.name}.log.gz"

    def logs(self) -> dict[str, str]:
        """Return what each server wrote."""
        logs = dict.fromkeys(SERVERS, "")
        for line in gzip.decompress(self.path.read_bytes()).decode().splitlines(keepends=True):
            server, text = line.split("  | ", 1)
            logs[server] += text
        return logs

    def write(self, folder: Path) -> list[Path]:
        """Write a file for each server, such as srv1.log, and return their paths."""
        for server, text in self.logs().items():
            (folder / f"{server}.log").write_text(text, encoding="utf-8")
        return [folder / f"{server}.log" for server in SERVERS]


def words(run: object) -> str:
    """Return a report without its line breaks."""
    return " ".join(str(run).split())


def marked(run: object) -> str:
    """Return the quotations that a report marks with "!", without their line breaks."""
    return words(" ".join(re.findall(r"(?m)^! .*(?:\n   .*)*", str(run))))


def samples() -> dict[str, Sample]:
    """Return all recorded runs by their names."""
    found = {}
    for name, truth in json.loads(TRUTH.read_text()).items():
        leaders = {int(term): leader for term, leader in truth.pop("leaders").items()}
        found[name] = Sample(name, leaders, **truth)
    return found
