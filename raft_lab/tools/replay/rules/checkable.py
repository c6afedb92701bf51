"""Decide which rules of Raft a set of logs is enough to check."""

import re
from collections.abc import Iterable, Sequence

from raft_lab.base.words import names
from raft_lab.sim.recording import COMMIT_RULE, MAJORITY, Recorded, recorded
from raft_lab.tools.replay.observation import Observation
from raft_lab.tools.replay.sorting.times import SECOND_US

_NUMBERED_SERVER = re.compile(r"S\d{1,9}")


def behaviour_of(
    lines: Sequence[Observation], servers: Sequence[str], members: frozenset[str], size: int
) -> type[Recorded]:
    """Return the behaviour of recorded servers, which lists the rules that these lines can check.

    Args:
        lines: the lines of the run.
        servers: the servers that write lines or get votes.
        members: the members of the cluster. Empty if no line lists them.
        size: how many servers the cluster has. 0 if no line says so.
    """
    show_log = {line.server for line in lines if line.reported.log is not None}
    show_vote = {line.server for line in lines if line.reported.vote is not None}
    have_committed = {line.server for line in lines if line.reported.commit_index}
    if not show_log or not have_committed <= show_log:
        return recorded(knows_logs=False)
    if obstacle := _why_majorities_are_unknown(lines, servers, members, size):
        note = f"{obstacle} Majorities were not checked: they need the logs of all servers, in order."
        return recorded(knows_logs=True, note=note)

    majority_rules = []
    if show_vote == set(servers):
        majority_rules.append(MAJORITY)
    if show_log == set(servers):
        majority_rules.append(COMMIT_RULE)
    return recorded(knows_logs=True, majorities=tuple(majority_rules))


def _why_majorities_are_unknown(
    lines: Sequence[Observation], servers: Sequence[str], members: frozenset[str], size: int
) -> str:
    """Say why these lines do not show what a majority did. Return '' if they do show it."""
    expected = set(servers)
    if members:
        expected.update(members)
    else:  # no line lists the members, so guess them from the names
        expected.update(_gaps_in_numbering(servers))
    without_lines = expected - {line.server for line in lines if not line.is_hearsay}
    if without_lines:
        return f"No lines were recognized from {names(in_natural_order(without_lines))}."
    if _may_lack_servers(len(servers), size):
        return f"These logs name only {names(servers)}."
    if not times_show_order(lines):
        return "The times of these logs do not show the order of lines in different files."
    return ""


def _may_lack_servers(named: int, size: int) -> bool:
    """Return whether the cluster may have more servers than the logs name. `size` is 0 if no line gives it."""
    if size:
        return size > named
    return named == 1 or named % 2 == 0  # clusters usually have 3, 5 or 7 servers


def _gaps_in_numbering(servers: Sequence[str]) -> list[str]:
    """Return the names that are missing between these: if there are S0, S3 and S4, then S1 and S2 probably exist."""
    numbers = {int(name[1:]) for name in servers if _NUMBERED_SERVER.fullmatch(name)}
    if len(numbers) < len(servers):
        return []  # some names are not numbered
    if max(numbers) - min(numbers) >= 2 * len(numbers):
        return []  # numbers that are this far apart are not consecutive; they may be ports
    return [f"S{number}" for number in range(min(numbers), max(numbers)) if number not in numbers]


def times_show_order(lines: Sequence[Observation]) -> bool:
    """Return whether the times show the order of lines in different files. Whole seconds, or no times, do not."""
    clocks = {line.clock for line in lines}
    return len(clocks) < 2 or any(line.sort_time_us % SECOND_US for line in lines)


def in_natural_order(servers: Iterable[str]) -> list[str]:
    """Sort names so that S2 comes before S10."""
    return sorted(servers, key=lambda name: (len(name), name))
