"""Tell whether a saved result is still valid. Its key is a hash of everything that the result depends on."""

import functools
import hashlib
from collections.abc import Collection

from raft_lab.base.lessons_folder import PACKAGE
from raft_lab.tools.grading.register import OURS, Course
from raft_lab.tools.grading.submissions.submission import Submission


def key_of(submission: Submission, exercises: Collection[str], seed: int, course: Course = OURS) -> str:
    """Return a text that differs whenever the result may differ."""
    parts = [submission.digest(), grader_version(), course.version, str(seed), *sorted(exercises)]
    return hashlib.sha256("\n".join(parts).encode()).hexdigest()


@functools.cache
def grader_version() -> str:
    """Return a text that differs between versions of this package: a hash of its code and tables."""
    total = hashlib.sha256()
    for path in sorted((*PACKAGE.rglob("*.py"), *PACKAGE.rglob("*.toml"))):
        total.update(str(path.relative_to(PACKAGE)).encode() + b"\0" + path.read_bytes())
    return total.hexdigest()[:16]
