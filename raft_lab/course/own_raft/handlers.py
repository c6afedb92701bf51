"""What a student's file borrows for the tasks that they have not passed yet."""

from typing import Any

from raft_lab.raft.beyond_figure_2 import BeyondFigure2

BORROWED: Any = object()
"""What the file says in place of a function of lessons 06 and 07. The lab then runs ours."""


class Handlers(BeyondFigure2):
    """The base of `MyRaft`. It has the helpers that the tasks offer, and our answers, for the tasks that you skip."""

    def persist(self) -> dict[str, Any]:
        """Return the fields that are on disk at the end of a step, before any message leaves (Figure 2)."""
        return {"current_term": self.current_term, "voted_for": self.voted_for, "log": self.log}
