"""Questions for the parts of `can_two_work`."""

from typing import Any

from raft_lab.kube import Settings
from raft_lab.kube.search.question import Allowed, Patience, Question


def asked(lease: float = 15, deadline: float = 10, retry: float = 2, /, **options: Any) -> Question:
    """Return the question with these arguments of `can_two_work`. `waits` stands for a student's `may_take_over`."""
    allowed = Allowed(**{name: options.pop(name) for name in Allowed._fields if name in options})
    fence, waits = options.pop("fence", None), options.pop("waits", ())
    settings = Settings(lease_duration=lease, renew_deadline=deadline, retry_period=retry, **options)
    return Question(settings, allowed, fence, (lambda *_: False) if waits else None, tuple(map(Patience, waits)))


def keeps_the_newest(seen: int | None, token: int) -> tuple[bool, int]:
    """A correct fence."""
    is_allowed = seen is None or token >= seen
    return is_allowed, token if is_allowed else seen
