"""Notice that the logs of a user's own Raft may end without a majority.

Such logs say nothing about connections. They show only which servers have stopped, and which ones are candidates.
"""

from collections.abc import Iterator, Sequence

from raft_lab.base.words import inflected, names
from raft_lab.tools.replay.observation import LoggedRole, Observation

_LONG_US = 5_000_000
_MANY_ELECTIONS = 10  # of one server, to which no other server reacts


def lost_majority(lines: Sequence[Observation]) -> Iterator[str]:
    """Yield a hint if most servers have stopped, or may have. The lines are in the order of their times."""
    own_lines = [line for line in lines if line.reported.is_from_own_program]
    members = next((line.reported.members for line in reversed(own_lines) if line.reported.members), frozenset[str]())
    named = {line.server for line in own_lines}
    size = len(members) or max(len(named), *(line.reported.cluster_size or 0 for line in own_lines), 3)
    of_members = [line for line in own_lines if line.server in (members or named)]
    if hint := _about_stopped_servers(of_members, size) or _about_silent_servers(own_lines, size):
        yield f"! {hint}"


def _about_stopped_servers(lines: Sequence[Observation], size: int) -> str:
    """Say that at least half of the logs end with a stop. It is no problem if all do, as at the end of a test."""
    stops: dict[str, Observation] = {}  # in the order in which the servers stopped
    for line in lines:
        if line.reported.is_down:
            stops.setdefault(line.server, line)
        else:
            stops.pop(line.server, None)
    can_be_spared = (size - 1) // 2
    if len(stops) <= can_be_spared or all(line.server in stops for line in lines):
        return ""
    last = list(stops.values())[-1].source
    return f"The logs of {names(sorted(stops))} end with a crash or a stop (last: {last}). Does a majority still run?"


def _about_silent_servers(lines: Sequence[Observation], size: int) -> str:
    """Say that a minority asks for votes until the logs end, while the other servers write nothing."""
    last_lines = {line.server: line for line in lines}
    candidates = sorted(server for server, line in last_lines.items() if _asks_for_votes(line))
    silent = sorted(last_lines.keys() - candidates)
    if not candidates or not silent or len(candidates) > size / 2:
        return ""
    last_of_others = max(index for index, line in enumerate(lines) if line.server not in candidates)
    requests = [line for line in lines[last_of_others + 1 :] if _asks_for_votes(line)]
    elections = len({line.reported.term for line in requests})
    is_long = len(requests) > 1 and requests[-1].sort_time_us - requests[0].sort_time_us >= _LONG_US
    if not is_long and elections < _MANY_ELECTIONS:
        return ""
    return (
        f"From {requests[0].source} to the end, the lines show {names(candidates)} as "
        f"{inflected(len(candidates), 'a candidate', 'candidates')}, and no state of {names(silent)}. "
        "Is a server down or stuck, or is the network cut?"
    )


def _asks_for_votes(line: Observation) -> bool:
    return line.reported.role is LoggedRole.CANDIDATE and not line.reported.is_down
