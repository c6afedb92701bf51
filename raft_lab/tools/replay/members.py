"""Recognize the members of a cluster, and find their names. Most lines of etcd's log contain only ids."""

import re
from collections.abc import Sequence
from itertools import pairwise

from raft_lab.tools.replay.grouping import grouped
from raft_lab.tools.replay.observation import Observation
from raft_lab.tools.replay.readers.hashicorp_names import IN_LOG, NO_ADDRESS
from raft_lab.tools.replay.symptoms import SymptomKind

MEMBER_ID = re.compile("[0-9a-f]{6,16}")
_ADDRESS = re.compile(r"\S+:\d+")
_NO_NAME = "default"  # what etcd calls a member without --name


def is_member_id(name: str) -> bool:
    """Return whether this is the id of a member of etcd. Where a line's member is unknown, its file's name is used."""
    return MEMBER_ID.fullmatch(name) is not None


def is_hashicorp_server(name: str) -> bool:
    """Return whether `readers/hashicorp_names.py` gave this name to a server of Consul, Nomad or Vault."""
    address, _, _ = name.partition(IN_LOG)
    return address == NO_ADDRESS or _ADDRESS.fullmatch(address) is not None


def is_anonymous(server: str) -> bool:
    """Return whether a server is known only by its log. Other logs may mention it under its address."""
    return IN_LOG in server


def is_member(name: str) -> bool:
    """Return whether this is the id or the address of a member, and not only the name of a file or a stream."""
    return is_member_id(name) or is_hashicorp_server(name)


def names_of(lines: Sequence[Observation]) -> dict[str, str]:
    """Return the names of etcd's members by their ids."""
    known = _names_by_address(lines) | _stated_names(lines)
    of_ids = {member: name for member, name in known.items() if is_member_id(member)}
    return _unambiguous_names(of_ids, grouped(lines, lambda line: line.writer))


def _unambiguous_names(names_by_id: dict[str, str], logs: dict[str, list[Observation]]) -> dict[str, str]:
    """Return the names by id. If ids share a name, mark the old ones, or leave out all if they run at the same time."""
    oldest_first = sorted(names_by_id, key=lambda member: logs[member][0].sort_time_us if member in logs else 0)
    names: dict[str, str] = {}
    for name, ids in grouped(oldest_first, lambda member: names_by_id[member]).items():
        # A member that joins again gets a new id. But ids that run at the same time are different members, which their
        # common name cannot tell apart.
        successors = pairwise(logs[member] for member in ids if member in logs)
        if all(old[-1].sort_time_us <= new[0].sort_time_us for old, new in successors):
            *old_ids, current_id = ids
            names.update(dict.fromkeys(old_ids, f"{name} (old id)"))
            names[current_id] = name
    return names


def _stated_names(lines: Sequence[Observation]) -> dict[str, str]:
    """Return the names that members call themselves.

    A name without an id may be another member's, if their lines were pasted together. So a name from the beginning of
    a start counts only if the next line with an id belongs to a start, too.
    """
    names: dict[str, str] = {}
    starting: dict[str, str] = {}
    for line in lines:
        clue = line.symptoms.get(SymptomKind.NAMED)
        if clue and clue.detail != _NO_NAME:
            found = starting if SymptomKind.BEGINS in line.symptoms else names
            found[clue.member or line.writer] = clue.detail
        elif line.server:
            name = starting.pop(line.writer, "")
            if name and SymptomKind.STARTS in line.symptoms:
                names[line.writer] = name
    return names


def _names_by_address(lines: Sequence[Observation]) -> dict[str, str]:
    """Return names by ids, where one line gives the id for an address, and `--initial-cluster` gives the name."""
    id_at: dict[str, str] = {}
    name_at: dict[str, str] = {}
    for line in lines:
        if clue := line.symptoms.get(SymptomKind.ADDRESS):
            id_at[clue.detail] = clue.member or line.writer
        if clue := line.symptoms.get(SymptomKind.CLUSTER):
            for pair in clue.detail.split(","):
                name, _, address = pair.partition("=")
                name_at[address] = name
    return {id_at[address]: name for address, name in name_at.items() if address in id_at}
