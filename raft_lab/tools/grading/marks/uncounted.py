"""Tell the instructor if students have started the capstone or a challenge, but it is not graded."""

from collections.abc import Collection, Iterator, Sequence

from raft_lab.course.lessons.declaration import Task
from raft_lab.tools.grading.marks.drafts import begun
from raft_lab.tools.grading.marks.shown import records_of
from raft_lab.tools.grading.register import Course
from raft_lab.tools.grading.submissions.submission import Submission


def remarks_on_uncounted(handed_in: Sequence[Submission], graded: Collection[str], course: Course) -> Iterator[str]:
    """Yield a remark that says how to count each such task that was started and is not among the `graded` ones.

    It does not belong in a student's result, where it would add a column to the table of an earlier assignment.
    """
    for task in course.tasks.values():
        if task.name in course.default_tasks or task.is_extra or task.name in graded:
            continue
        if count := sum(_has_started(submission, task, course) for submission in handed_in):
            lesson = course.short_name(task.lesson)
            started = f"was started in {count} of {len(handed_in)} submissions, but it is not counted. To grade it,"
            if task.is_challenge:
                yield f"Lesson {lesson}'s challenge {started} name {task.name} among the assignment's exercises."
            else:
                yield (
                    f"The capstone {started} name {lesson} among the assignment's lessons, "
                    f"or {task.name} among its exercises."
                )


def _has_started(submission: Submission, task: Task, course: Course) -> bool:
    notebooks = submission.notebooks_with(task, course)
    return any(begun(task.name, notebook, course) or records_of(task, notebook) for notebook in notebooks)
