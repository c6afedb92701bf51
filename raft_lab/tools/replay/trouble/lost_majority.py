"""Notice that the logs of a user's own Raft end without a majority.

Such logs say nothing about connections, so `ending.py` has no symptoms to go by. They show only which servers have
stopped, and which ones ask for votes in vain.
"""

from collections.abc import Iterator, Sequence

from raft_lab.base.words import names
from raft_lab.tools.replay.observation import LoggedRole, Observation

_LONG_US = 5_000_000
_MANY_ELECTIONS = 10  # of one server, to which no other server reacts


def lost_majority(lines: Sequence[Observation]) -> Iterator[str]:
    """Yield a finding if most servers have stopped, or may have. The lines are in the order of their times."""
    own_lines = [line for line in lines if line.server and line.reported.is_from_own_program and not line.is_hearsay]
    if finding := _about_stopped_servers(own_lines) or _about_silent_servers(own_lines):
        yield f"! {finding}"


def _cluster_size(lines: Sequence[Observation]) -> int:
    members = next((line.reported.members for line in reversed(lines) if line.reported.members), None)
    if members:
        return len(members)
    named = {line.server for line in lines}
    return max(len(named), *(line.reported.cluster_size or 0 for line in lines), 3)


def _about_stopped_servers(lines: Sequence[Observation]) -> str:
    """Say since when at most half of the servers run. It is no problem if all of them stop, as at the end of a test."""
    last_lines = {line.server: line for line in lines}
    stops: dict[str, Observation] = {}  # in the order in which the servers stopped
    for line in lines:
        if line.reported.is_down:
            stops.setdefault(line.server, line)
        else:
            stops.pop(line.server, None)
    if members := next((line.reported.members for line in reversed(lines) if line.reported.members), None):
        last_lines = {server: line for server, line in last_lines.items() if server in members}
        stops = {server: line for server, line in stops.items() if server in members}
    size = _cluster_size(lines)
    can_be_spared = (size - 1) // 2
    if len(stops) <= can_be_spared or len(stops) == len(last_lines):
        return ""
    since = list(stops.values())[can_be_spared].source
    return f"There is no majority after {since}: of {size} servers, {names(sorted(stops))} have stopped."


def _about_silent_servers(lines: Sequence[Observation]) -> str:
    """Say that a minority asks for votes until the logs end, while the other servers write nothing."""
    last_lines = {line.server: line for line in lines}
    candidates = sorted(server for server, line in last_lines.items() if _asks_for_votes(line))
    silent = sorted(last_lines.keys() - candidates)
    if not candidates or not silent or len(candidates) > _cluster_size(lines) / 2:
        return ""
    last_of_others = max(index for index, line in enumerate(lines) if line.server not in candidates)
    requests = [line for line in lines[last_of_others + 1 :] if _asks_for_votes(line)]
    elections = len({line.reported.term for line in requests})
    is_long = len(requests) > 1 and requests[-1].sort_time_us - requests[0].sort_time_us >= _LONG_US
    if not is_long and elections < _MANY_ELECTIONS:
        return ""
    return (
        f"From {requests[0].source} to the end, {names(candidates)} asked for votes in vain, and {names(silent)} "
        "reported no state. Either there is no majority, or the network is cut between these servers."
    )


def _asks_for_votes(line: Observation) -> bool:
    reported = line.reported
    return not reported.is_down and (reported.role is LoggedRole.CANDIDATE or reported.asks_for_votes)
