"""The table of versions names the commit of each version, and the archives are those of these commits."""

import re
import subprocess
from pathlib import Path

import pytest

import needs
from compatibility.releases import RELEASES
from raft_lab import __version__

pytestmark = pytest.mark.external

ROOT = Path(__file__).parents[2]
PAGE = (ROOT / "lessons" / "manual" / "reference" / "versions.md").read_text(encoding="utf-8")
TODAY, *EARLIER = re.findall(r"(?m)^\| (\d+\.\d+\.\d+) \| (.*) \|$", PAGE)


def test_the_table_begins_with_todays_version():
    assert (__version__, "the branch `main`") == TODAY


def test_the_last_version_that_ends_in_0_is_frozen():
    assert next(commit for version, commit in EARLIER if version.endswith(".0")) == RELEASES[-1]


@pytest.mark.parametrize(("version", "commit"), EARLIER)
def test_a_commit_has_its_version(version, commit):
    def git(*arguments):
        return subprocess.run(
            [needs.program("git"), *arguments], cwd=ROOT, capture_output=True, encoding="utf-8"
        ).stdout

    if git("rev-parse", "--is-shallow-repository").strip() != "false":
        pytest.skip("This copy of the repository has no history.")
    assert f'__version__ = "{version}"' in git("show", f"{commit}:raft_lab/__init__.py")
