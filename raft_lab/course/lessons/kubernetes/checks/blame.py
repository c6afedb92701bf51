"""What the check of an elector tells its workbench."""

from typing import Literal, NamedTuple


class Blame(NamedTuple):
    """What has ended a run.

    Attributes:
        pod: the name of the pod that did it.
        deed: whether it has sent a request, set a deadline, or only waited.
        request: that request.
        renewed_at_s: when the Lease had last changed before it. Infinity stands for a change that may still come.
    """

    pod: str
    deed: Literal["request", "deadline", "waiting"]
    request: object = None
    renewed_at_s: float = 0
