"""Tell apart the Raft groups of a program that runs several. Each group has its own terms and its own leader."""

import re
from collections.abc import Sequence
from itertools import combinations, pairwise

from raft_lab.tools.replay.grouping import grouped
from raft_lab.tools.replay.members import is_member_id
from raft_lab.tools.replay.observation import ReplayError
from raft_lab.tools.replay.readers.etcd_lines import EtcdLine, LineKind
from raft_lab.tools.replay.sorting.joined_files import by_stream

MAX_GROUPS = 20
_FIELDS = ("channel", "region_id", "group", "group_id", "shard", "shard_id", "range")
_IN_TEXT = re.compile(rf"(?<![\w-])({'|'.join(_FIELDS)})=\"?([\w.-]{{1,100}})")
_SHORTEST_RESTART_US = 200_000
_LINES_BETWEEN_STARTS = range(2, 10)  # equal lines next to each other are copies
_MAX_GROUPS_COMPARED = 100
_REMEDY = "Replay the lines of one group at a time."


def by_group(lines: Sequence[EtcdLine]) -> dict[str, list[EtcdLine]]:
    """Return the lines of each group that they name, such as "shard 3". The other lines are under "".

    Raises:
        ReplayError: there are too many groups, or the lines seem to mix groups that they do not name.
    """
    groups = grouped(lines, _group_of)
    if len(groups.keys() - {""}) > MAX_GROUPS:
        raise ReplayError(f"these logs name more than {MAX_GROUPS} Raft groups, which is the limit. {_REMEDY}")
    if starts := _starts_of_different_groups(groups.get("", [])):
        raise ReplayError(
            f"these logs seem to mix several Raft groups: one process starts two ({starts[0].source}; "
            f"{starts[1].source}). No name of a group was recognized, so their terms cannot be compared. {_REMEDY}"
        )
    return groups


def _group_of(line: EtcdLine) -> str:
    if line.kind is LineKind.TROUBLE:
        return ""  # trouble concerns the whole process
    for name in _FIELDS:
        if name in line.fields:
            return f"{name.removesuffix('_id')} {line.fields[name]}"
    match = _IN_TEXT.search(line.text)
    return f"{match[1].removesuffix('_id')} {match[2]}" if match else ""


def _starts_of_different_groups(lines: Sequence[EtcdLine]) -> tuple[EtcdLine, EtcdLine] | None:
    """Return two starts in one stream that cannot belong to one group. etcd itself has long ids, and one group."""
    starts = by_stream(line for line in lines if line.kind is LineKind.STARTS and not is_member_id(line.member))
    for in_stream in starts.values():
        for first, second in pairwise(in_stream):
            if _is_too_soon_for_restart(first, second):
                return first, second
        for first, second in combinations(in_stream[:_MAX_GROUPS_COMPARED], 2):
            if _peers(first) and _peers(second) and _peers(first).isdisjoint(_peers(second)):
                return first, second
    return None


def _is_too_soon_for_restart(first: EtcdLine, second: EtcdLine) -> bool:
    if first.member != second.member or first.time_us is None or second.time_us is None:
        return False
    is_soon = abs(second.time_us - first.time_us) < _SHORTEST_RESTART_US
    return is_soon and second.source.line - first.source.line in _LINES_BETWEEN_STARTS


def _peers(start: EtcdLine) -> set[str]:
    return set(start.parts["peers"].split(",")) - {""}
