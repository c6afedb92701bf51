"""What a notebook shows together with a verdict. None of it counts for the result, and the grader keeps none of it."""

from dataclasses import dataclass, field
from typing import NamedTuple

from raft_lab.sim import Cluster


class InTheFile(NamedTuple):
    """What a verdict says about the student's file; see `own_raft/passing.py`.

    Attributes:
        notes: sentences on what the student may not expect, such as why the answer has not joined the file; or ''.
        place: HTML with a link to the answer's section, or ''.
        fold: HTML that shows that section on request, or ''.
    """

    notes: str = ""
    place: str = ""
    fold: str = ""


@dataclass(frozen=True)
class Presentation:
    """The run below a verdict, and what a notebook adds to its words.

    Attributes:
        cluster: the run for the workbench, or None; see `feedback/workbench.py`.
        widget: a milestone's chart, the workbench of programs, or None; see `course/pictures/programs/`.
        milestone: what works now, or ''; see `own_raft/milestones.py`.
        news: sentences about an edit, or about lines that never ran; or ''.
        way_out: HTML with our answer, folded, or ''; see `way_out.py`.
        in_the_file: what has become of the answer in the student's file.
    """

    cluster: Cluster | None = None
    widget: object = None
    milestone: str = ""
    news: str = ""
    way_out: str = ""
    in_the_file: InTheFile = field(default_factory=InTheFile)

    @property
    def has_a_run(self) -> bool:
        """Whether a run with the student's lines follows the card."""
        return self.cluster is not None or self.widget is not None
