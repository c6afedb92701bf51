"""Times in the API's objects: RFC 3339 in the JSON, and microseconds since 1970 in Python."""

import re
from datetime import UTC, datetime, timedelta

from raft_lab.kube.api.errors import ApiError, bad_request

_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
_TIME = re.compile(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.(?P<decimals>\d+))?(Z|[+-]\d\d:\d\d)")


def parse_time(text: str, *, micro: bool = False) -> int:
    """Return a time such as "2026-11-23T07:44:38Z" as microseconds since 1970, or raise an `ApiError`.

    With `micro`, it must be a MicroTime, which has exactly six decimals: "2026-11-23T07:44:38.000000Z".
    """
    match = _TIME.fullmatch(text)
    if match is None or (micro and len(match["decimals"] or "") != 6):
        raise _cannot_parse(text, micro)
    try:
        # Python reads up to six decimals; Go reads nine and rounds down.
        time = datetime.fromisoformat(re.sub(r"(\.\d{6})\d+", r"\1", text))
        return (time - _EPOCH) // timedelta(microseconds=1)
    except (ValueError, OverflowError):
        raise _cannot_parse(text, micro) from None


def _cannot_parse(text: str, micro: bool) -> ApiError:
    go_layout = "2006-01-02T15:04:05.000000Z07:00" if micro else "2006-01-02T15:04:05Z07:00"
    return bad_request(f'parsing time "{text}" as "{go_layout}": cannot parse "{text}"')


def print_time(us: int) -> str:
    """Format a time in UTC, rounded down to seconds."""
    return f"{_EPOCH + timedelta(seconds=us // 1_000_000):%Y-%m-%dT%H:%M:%SZ}"


def print_micro_time(us: int) -> str:
    """Format a time in UTC, with microseconds."""
    return f"{_EPOCH + timedelta(microseconds=us):%Y-%m-%dT%H:%M:%S.%fZ}"
