"""Notice what the reader does after the story's last move, whether in the panel or in a cell."""

from typing import Literal, NamedTuple

from raft_lab.tools.serve.control_plane.sale import KubectlCall


class Conditions(NamedTuple):
    """What the reader can change, apart from the data.

    Attributes:
        faults: the crashed servers, the paused servers, and the cut cables.
        term: the term of Raft's leader, or None if there is no leader.
        stopped: the schedulers that do not run.
        killed: those of them that the reader has killed.
    """

    faults: tuple[object, ...]
    term: int | None
    stopped: frozenset[str]
    killed: frozenset[str]


class Epilogue:
    """Chooses the subject of the caption after the story has ended.

    Attributes:
        subject: what the reader has acted on last, or None while the caption still explains the ending.
    """

    def __init__(self, conditions: Conditions) -> None:
        self.subject: KubectlCall | Literal["servers", "schedulers"] | None = None
        self._conditions = conditions

    def follow(self, now: Conditions) -> None:
        """Turn to the part that has changed."""
        before, self._conditions = self._conditions, now
        # A scheduler can exit by itself after the power cut. That must not replace the explanation of the ending.
        have_schedulers_changed = now.stopped != before.stopped if self.subject else now.killed != before.killed
        if (now.faults, now.term) != (before.faults, before.term):
            self.subject = "servers"
        elif have_schedulers_changed:
            self.subject = "schedulers"
