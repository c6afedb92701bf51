"""The check of the capstone."""

from typing import Any

from raft_lab.course.capstone.page_answer import PageAnswer
from raft_lab.course.capstone.stages import POINTS_PER_STAGE, STAGES
from raft_lab.course.capstone.verdict import CapstoneVerdict
from raft_lab.course.exercises.checking import checks_an_answer


class Capstone:
    """The exercise in which students write all of Raft, in five stages."""

    points = POINTS_PER_STAGE * len(STAGES)
    praise = "Your Raft passes all five stages"

    @checks_an_answer
    def check(self, answer: Any, *, seed: int = 0) -> CapstoneVerdict:
        """Return how many stages pass."""
        page = answer if isinstance(answer, PageAnswer) else PageAnswer(answer)
        return CapstoneVerdict(False, page.refusal() or "The stages cannot be checked yet.")
