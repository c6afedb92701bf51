"""Divide the nightly tests into jobs by subject. On two cores, all jobs together may take two hours.

    pytest --job grading

A job runs only what CI leaves out. `scheduling.py` begins with the functions that run nowhere else, so that a job which
is cut short has lost only repetitions.

PYTEST_DONT_REWRITE: other modules import this plugin before pytest does.
"""

from pathlib import Path

import pytest

TESTS = Path(__file__).parent
JOBS = {
    "check": ("check", "bugs", "compare", "search"),
    "course": ("course", "lessons"),
    "grading": ("grading",),
    "programs": ("programs",),
    "logs-and-leases": ("replay", "lease"),
    "served": ("serve",),
    "site": ("website",),
    "browser": ("browser", "journeys", "view"),
    "others": (".",),
}
"""A file belongs to the first job that names it, or a folder above it. `.github/workflows/nightly.yml` starts each."""


def job_of(file: Path) -> str:
    return next((job for job, paths in JOBS.items() if any(file.is_relative_to(TESTS / path) for path in paths)), "")


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.getgroup("raft_lab").addoption("--job", choices=JOBS, help="run only the nightly tests of this job")


@pytest.hookimpl(tryfirst=True)  # before `changed.py` chooses its tests
def pytest_configure(config: pytest.Config) -> None:
    if not config.getoption("--job"):
        return
    has_paths = config.args_source is pytest.Config.ArgsSource.ARGS
    if has_paths or config.getoption("--changed") or config.getoption("--since"):
        raise pytest.UsageError(
            "--job chooses the tests. For the nightly tests of a path or a change, write -m nightly."
        )
    config.option.nightly = True


def pytest_ignore_collect(collection_path: Path, config: pytest.Config) -> bool | None:
    job = config.getoption("--job")
    if job and collection_path.match("test_*.py") and job_of(collection_path) != job:
        return True
    return None  # other plugins may still ignore it
