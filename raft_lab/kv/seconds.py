"""The store and the pods count a bare number as seconds, as etcd and Kubernetes do. A cluster counts milliseconds."""

import functools
from collections.abc import Callable
from numbers import Real
from typing import Any, cast

from raft_lab.base.defaults import Default
from raft_lab.base.usage_warnings import is_called_by_user, warn
from raft_lab.sim.durations import duration_us

MAX_SECONDS = 1_000_000
_LOOKS_LIKE_MS = 500  # and any larger number


def in_seconds(call: str, *, ms: float | None, seconds: float | None, may_be_zero: bool = False) -> float:
    """Return a time in seconds. If it was given in seconds, the caller must check it. See `duration_us`."""
    if ms is None and seconds is not None:
        return seconds
    if isinstance(seconds, Default):
        seconds = None
    return duration_us(call, ms=ms, seconds=seconds, may_be_zero=may_be_zero) / 1_000_000


def as_argument(seconds: float) -> str:
    """Return a duration as the argument of a call that causes no warning."""
    return f"{seconds:.12g}" if seconds < _LOOKS_LIKE_MS else f"seconds={seconds:.12g}"


def counts_seconds[Method: Callable[..., Any]](method: Method) -> Method:
    """Make a method warn if its last argument has no unit, and is so large that it may be meant as milliseconds."""

    @functools.wraps(method)
    def warn_and_call(*by_place: Any, **by_name: Any) -> Any:
        number = by_place[-1]
        if isinstance(number, Real) and _LOOKS_LIKE_MS <= float(number) < MAX_SECONDS and is_called_by_user():
            warn(
                f"Here, {method.__name__} counts seconds, so {number} is about {float(number) / 60:.0f} minutes. "
                f"Name the unit that you mean: ms={number} or seconds={number}. "
                "If this call takes too long, press Ctrl-C or Jupyter's stop button."
            )
        return method(*by_place, **by_name)

    return cast("Method", warn_and_call)
