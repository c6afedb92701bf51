"""Prepare the real logs of lesson 10 for `log_reading_picture`: shorten each line, and add what it means."""

import re
import tomllib
from pathlib import Path

from raft_lab.view.payload import Json

LOGS = Path(__file__).parents[1] / "logs"
"""Excerpts from the logs of a real etcd 3.4."""

MEMBERS = ("etcd-0", "etcd-1", "etcd-2")

MEMBER_NAMES = {
    "64dcbc6263bb73dd": "etcd-0",
    "d6701df659ff4559": "etcd-0",  # after it has joined again with a new disk
    "933abbb2d27e407e": "etcd-1",
    "7e32ef612e608551": "etcd-2",
}
"""The names of the members in those logs, by their IDs."""

_LINE = re.compile(r"(?P<writer>\S+) +\| \S+ (?P<time>\d\d:\d\d:\d\d)\S* (?:INFO: |[WI] \| )?(?P<text>.*)")
_NEW_ROLE = re.compile(r"(?:became (?P<role>\w+)|elected leader \S+) at term (?P<term>\d+)")


def case_of(name: str) -> Json:
    """Return the task, the lines and the faults of a log, such as "22-22"."""
    case = tomllib.loads(Path(__file__).with_name("incident_logs.toml").read_text(encoding="utf-8"))[name]
    log = (LOGS / f"{name}.txt").read_text(encoding="utf-8")
    for member_id, member in MEMBER_NAMES.items():
        log = log.replace(member_id, member)

    lines = []
    states: Json = {}
    for line, note in zip(_LINE.finditer(log), case["notes"], strict=True):
        if change := _NEW_ROLE.search(line["text"]):
            state = {"role": change["role"] or "follower", "term": int(change["term"])}
            states = {**states, line["writer"]: state}
        lines.append({**line.groupdict(), **note, "states": states})
    return {"task": case["task"], "members": list(MEMBERS), "lines": lines, "faults": case["faults"]}
