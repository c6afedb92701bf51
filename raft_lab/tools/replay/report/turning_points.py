"""Find the lines that an old leader wrote before the next election. The report quotes them in place of a reason."""

from collections.abc import Iterable

from raft_lab.tools.replay.observation import LoggedRole, Observation
from raft_lab.tools.replay.symptoms import SymptomKind

MAX_TURNING_POINTS = 6
_SHORTLY_BEFORE_US = 30_000_000
_TELLING = frozenset((SymptomKind.STOPS, SymptomKind.HANDOVER, SymptomKind.LATE, SymptomKind.CUT_OFF))


def turning_points(lines: Iterable[Observation]) -> list[Observation]:
    """Return the latest shutdowns, handovers, late heartbeats and step-downs that came shortly before a new leader.

    If an old leader logged none of these, return the line in which it starts again.
    """
    points: list[Observation] = []
    leader, term = "", 0
    latest: dict[SymptomKind, Observation] = {}
    silent_leaders = set()
    for line in lines:
        if line.reported.role is LoggedRole.LEADER and line.reported.term_or(0) > term:
            points += (old for old in latest.values() if line.sort_time_us - old.sort_time_us <= _SHORTLY_BEFORE_US)
            leader, term = line.server, line.reported.term_or(0)
            latest = {}
            silent_leaders.add(leader)
        if leader and leader in (line.writer, line.server) and (kinds := _TELLING & line.symptoms.keys()):
            latest[min(kinds)] = line
            silent_leaders.discard(leader)
        if SymptomKind.STARTS in line.symptoms and line.writer in silent_leaders:
            points.append(line)
            silent_leaders.remove(line.writer)
    return points[-MAX_TURNING_POINTS:]
