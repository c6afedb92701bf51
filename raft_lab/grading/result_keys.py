"""Tell whether a saved result is still valid. Its key is a hash of everything that the result depends on."""

import functools
import hashlib
from collections.abc import Collection
from pathlib import Path

from raft_lab.grading.register import OURS, Course
from raft_lab.grading.submission import Submission


def key_of(submission: Submission, exercises: Collection[str], seed: int, course: Course = OURS) -> str:
    """Return a text that differs whenever the result may differ."""
    parts = [submission.digest(), grader_version(), course.version, str(seed), *sorted(exercises)]
    return hashlib.sha256("\n".join(parts).encode()).hexdigest()


@functools.cache
def grader_version() -> str:
    """Return a text that differs between versions of this package: a hash of its code and tables."""
    package = Path(__file__).parents[1]
    total = hashlib.sha256()
    for path in sorted((*package.rglob("*.py"), *package.rglob("*.toml"))):
        total.update(str(path.relative_to(package)).encode() + b"\0" + path.read_bytes())
    return total.hexdigest()[:16]
