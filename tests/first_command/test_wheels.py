"""No laptop needs a compiler for the tested versions."""

import pytest

from raft_lab.first_command.installers import TESTED_VERSIONS
from tested_versions import LAPTOPS, ROOT, missing_wheels

pytestmark = pytest.mark.external


@pytest.mark.sample(1, per="platform")
@pytest.mark.parametrize(("platform", "python"), LAPTOPS)
def test_all_packages_have_wheels(platform, python):
    assert missing_wheels(ROOT / TESTED_VERSIONS, platform, python) == ""


def test_a_version_without_a_wheel_is_named(tmp_path):
    versions = tmp_path / "versions.txt"
    versions.write_text("pandas==2.2.0", encoding="utf-8")  # it is older than this Python
    assert "pandas" in missing_wheels(versions, "aarch64-apple-darwin", "3.14")
