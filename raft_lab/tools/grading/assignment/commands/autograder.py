"""Grade one upload in Gradescope's autograder.

Only Gradescope knows whose work it is, and when it came. So the class list, the deadlines and the corrections do not
apply. If the grade would wait, the student gets the feedback, but no score. The assignment's folder is only read.
"""

import tempfile
from dataclasses import replace
from pathlib import Path

from raft_lab.base.files import refuse_unwritable
from raft_lab.base.values import FrozenMap
from raft_lab.tools.grading.assignment.arithmetic.doubts import settled
from raft_lab.tools.grading.assignment.commands.updating import Facts, Machines, marks_for, remarks_on, remarks_on_seed
from raft_lab.tools.grading.assignment.publishing.outputs import stage_gradescope
from raft_lab.tools.grading.assignment.publishing.transaction import Transaction
from raft_lab.tools.grading.assignment.received.downloads import Download
from raft_lab.tools.grading.assignment.received.hand_ins import hand_ins
from raft_lab.tools.grading.assignment.settings.settings import Settings
from raft_lab.tools.grading.register import Course
from raft_lab.tools.grading.scores import ScoredResults
from raft_lab.tools.grading.submissions.one_student import ME


def facts_of_upload(upload: Path, settings: Settings, course: Course, folder: Path) -> Facts:
    """Read one student's files for the assignment in a folder."""
    anonymous = replace(
        settings, class_list="", group_work=False, deadline=None, late=None, extensions=FrozenMap(), corrections=()
    )
    work = hand_ins(
        [Download(upload, ME)],
        course,
        settings.assigned(course),
        settings.program,
        roster=None,
        stamps=settings.stamps,
        version=settings.version,
    )
    return Facts(anonymous, course, work, folder)


def grade_upload(facts: Facts, results_folder: Path, machines: Machines) -> tuple[ScoredResults, list[str]]:
    """Write Gradescope's results.json. Return the grade, and remarks for the instructor."""
    refuse_unwritable(results_folder, folder=True)
    remarks = [*remarks_on(facts), *remarks_on_seed(facts.settings)]
    marked, about_marking = marks_for(facts, None, machines._replace(workers=1, shows_progress=False))
    results = settled(facts.scored(marked.results), import_anyway=(), leave_out=())
    with tempfile.TemporaryDirectory(prefix="raft-lab-") as staging, Transaction(Path(staging)) as transaction:
        stage_gradescope(transaction, results_folder, results, ME)
        transaction.commit()
    return results, [*remarks, *about_marking]
