"""Clusters, stores and pods all take a duration as `ms=` or as `seconds=`."""

from raft_lab.sim.arguments import MAX_SECONDS, microseconds, plain_number, shown
from raft_lab.sim.errors import ActionRefused


def duration_us(call: str, *, ms: float | None, seconds: float | None, may_be_zero: bool = False) -> int:
    """Return a duration in microseconds. The user must have given it in exactly one of the two units.

    Args:
        call: what the user has called, such as "cluster.run". Errors show it.
        ms: the duration in milliseconds, or None.
        seconds: the duration in seconds, or None.
        may_be_zero: whether 0 is allowed.

    Raises:
        TypeError: both units were given, or neither.
        ActionRefused: the number is not a possible duration.
    """
    if (ms is None) == (seconds is None):
        raise TypeError(f"{call} takes exactly one duration, such as ms=500 or seconds=2")
    method = call.rpartition(".")[2]
    if ms is not None:
        return microseconds(ms, method, may_be_zero=may_be_zero)
    number = plain_number(seconds)
    is_a_duration = type(number) in (int, float) and number >= 0
    if not is_a_duration or (number == 0 and not may_be_zero):
        lowest = "from 0 up" if may_be_zero else "above 0"
        raise ActionRefused(f"{method} takes a number of seconds {lowest}, not {shown(seconds)}")
    if number >= MAX_SECONDS:
        raise ActionRefused(f"{method} takes fewer than {MAX_SECONDS:,} seconds, not {shown(seconds)}")
    return int(round(number * 1_000_000, 0))
