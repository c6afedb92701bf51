"""Find the lines that an old leader wrote before the next election. The report quotes them in place of a reason."""

from collections.abc import Iterable

from raft_lab.tools.replay.observation import LoggedRole, Observation
from raft_lab.tools.replay.symptoms import SymptomKind

MAX_TURNING_POINTS = 6
_SHORTLY_BEFORE_US = 30_000_000
_TELLING = frozenset((SymptomKind.STOPS, SymptomKind.HANDOVER, SymptomKind.LATE, SymptomKind.CUT_OFF))


def turning_points(lines: Iterable[Observation]) -> list[Observation]:
    """Return the latest shutdowns, handovers, late heartbeats and step-downs that came shortly before a new leader."""
    points: list[Observation] = []
    leader, term = "", 0
    latest: dict[SymptomKind, Observation] = {}
    for line in lines:
        if line.reported.role is LoggedRole.LEADER and line.reported.term_or(0) > term:
            points += (old for old in latest.values() if line.sort_time_us - old.sort_time_us <= _SHORTLY_BEFORE_US)
            leader, term = line.server, line.reported.term_or(0)
            latest = {}
        if leader in (line.writer, line.server) and leader:
            latest.update(dict.fromkeys(sorted(_TELLING & line.symptoms.keys()), line))
    return points[-MAX_TURNING_POINTS:]
