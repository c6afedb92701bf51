"""Tell whether a saved result is still valid. Its key is a hash of everything that the result depends on."""

import functools
import hashlib
import sys
from collections.abc import Collection
from dataclasses import astuple

from raft_lab.base.lessons_folder import PACKAGE
from raft_lab.tools.grading.marks.jobs import CheckAnswer, Grading, JudgeProgram
from raft_lab.tools.grading.register import OURS, Course
from raft_lab.tools.grading.submissions.submission import Submission


def hand_in_key(submission: Submission, seed: int, course: Course = OURS) -> str:
    """Return a text that differs whenever one of a submission's marks may differ."""
    return hash_of(submission.digest(), grader_version(), course.version, course.has_earlier_drafts, seed)


def result_key(hand_in: str, exercises: Collection[str]) -> str:
    """Return the key of the marks for these exercises, given the `hand_in_key`."""
    return hash_of(hand_in, sorted(exercises))


def check_key(job: CheckAnswer | JudgeProgram, grading: Grading) -> str:
    """Return a text that differs whenever a check's outcome may differ.

    An instructor's check is made from the module of its lesson alone, so changes to other lessons do not matter.
    """
    course = grading.course
    task = course.tasks.get(job.exercise)
    own_checks = course.handouts[task.lesson].checks if task and task.lesson in course.handouts else ""
    return hash_of(astuple(job), grader_version(), own_checks, course.points[job.exercise], grading.seed)


def hash_of(*parts: object) -> str:
    """Return a hash of texts, bytes, numbers and sequences of these."""
    return hashlib.sha256(ascii(parts).encode()).hexdigest()


@functools.cache
def grader_version() -> str:
    """Return a text that differs between versions of this package: a hash of its code and tables.

    It also differs between minor versions of Python, because a newer one can run answers that an older one refuses.
    """
    total = hashlib.sha256(repr(sys.version_info[:2]).encode())
    for path in sorted((*PACKAGE.rglob("*.py"), *PACKAGE.rglob("*.toml"))):
        total.update(path.relative_to(PACKAGE).as_posix().encode() + b"\0" + path.read_bytes())
    return total.hexdigest()[:16]
