"""What happens when an answer has passed in a notebook: it joins the file, and its verdict says so."""

from raft_lab.base.errors import RaftLabError
from raft_lab.course.exercises.verdict import Verdict, with_remark
from raft_lab.course.own_raft import keeping
from raft_lab.course.own_raft.layers import FILE
from raft_lab.course.own_raft.sections import Section

_KEEPS_ITS_POINTS = "Your answer keeps its points."


def after_joining(verdict: Verdict, section: Section) -> Verdict:
    """Put the answer that has just passed into the file. Return its verdict, with what the student must know."""
    try:
        file = keeping.own_file(just_passed=section)
        if section in file.left_out:
            return with_remark(verdict, f"{_KEEPS_ITS_POINTS} {file.left_out[section]}")
        file.run()
        is_edited = file.is_edited(section)
    except RaftLabError as error:
        return with_remark(verdict, f"{_KEEPS_ITS_POINTS} {error}")
    notes = file.notes.get(section, [])
    if is_edited:
        notes = [
            f"You have changed “{section.heading}” in {FILE}, and that version stays. To put this cell's answer there, "
            "delete the lines under that heading, and check again."
        ]
    return with_remark(verdict, " ".join(notes))
