"""One step makes the README and the manual lead to the publisher's repository."""

from __future__ import annotations

import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[1]
SCRIPT = Path(".github", "set_address.py")

pytestmark = [
    pytest.mark.slow,
    pytest.mark.skipif(not (ROOT / SCRIPT).exists(), reason="a source distribution has no folder .github"),
]


@pytest.fixture
def checkout(tmp_path: Path) -> Path:
    """A copy of the pages."""
    for file in [ROOT / SCRIPT, ROOT / "README.md", *(ROOT / "lessons").rglob("*.md")]:
        copy = tmp_path / file.relative_to(ROOT)
        copy.parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(file, copy)
    return tmp_path


def set_address(checkout: Path, name: str) -> subprocess.CompletedProcess[str]:
    """Run the step from another folder, with a Python that has no packages."""
    command = [sys.executable, "-S", checkout / SCRIPT, name]
    return subprocess.run(command, cwd=checkout / "lessons", capture_output=True, text=True, check=False)


def pages(checkout: Path) -> dict[Path, str]:
    return {page: page.read_bytes().decode() for page in checkout.rglob("*.md")}


def test_all_links_lead_to_the_publisher(checkout: Path) -> None:
    said = set_address(checkout, "ada/raft").stdout

    assert "Changed README.md" in said
    readme, installing = (pages(checkout)[checkout / page] for page in ("README.md", "lessons/manual/installing.md"))
    for page in (readme, installing):
        assert "(https://ada.github.io/raft/)" in page
        assert "(https://mybinder.org/v2/gh/ada/raft/HEAD?urlpath=lab%2Ftree%2Flessons%2F00-start-here.ipynb)" in page
    assert "`https://github.com/ada/raft`" in installing


@pytest.mark.parametrize("first", ["ada/raft", "Ada/ada.github.io", "ada/raft.js", "mboye/raft"])
def test_a_fork_gets_the_same_pages_as_if_it_were_the_first(checkout: Path, first: str) -> None:
    set_address(checkout, "ben/course")
    wanted = pages(checkout)

    set_address(checkout, first)
    assert not any("ben/course" in text or "ben.github.io" in text for text in pages(checkout).values())
    set_address(checkout, "ben/course")

    assert pages(checkout) == wanted
    assert "github.com/mboye/raft-talk" in wanted[checkout / "README.md"]


def test_the_owners_main_site_has_no_path(checkout: Path) -> None:
    set_address(checkout, "ada/ada.github.io")
    assert "(https://ada.github.io/)" in pages(checkout)[checkout / "README.md"]


@pytest.mark.parametrize(
    "address",
    [
        "ada/raft",
        "https://github.com/ada/raft/",
        "git@github.com:ada/raft.git",
        "ssh://git@github.com/ada/raft.git",
        "HTTP://www.GitHub.com/ada/raft.GIT ",
        "https://github.com/ada/raft?tab=readme-ov-file#install",
        "https://github.com/ada/raft/blob/main/README.md",
        "https://github.com/ada/raft/settings/pages",
        "https://ada@github.com/ada/raft.git",
    ],
)
def test_a_second_run_changes_nothing_however_the_address_is_written(checkout: Path, address: str) -> None:
    set_address(checkout, "ada/raft")
    assert set_address(checkout, address).stdout == "The pages already lead to github.com/ada/raft.\n"


def test_line_endings_and_all_other_text_stay(checkout: Path) -> None:
    page = checkout / "lessons" / "manual" / "mine.md"
    page.write_bytes("→ Here.<!-- address --><!-- /address --> There.\r\n".encode())
    set_address(checkout, "ada/raft")
    wanted = "→ Here.<!-- address --> It is `https://github.com/ada/raft`.<!-- /address --> There.\r\n"
    assert page.read_bytes().decode() == wanted


@pytest.mark.parametrize(
    "name", ["ada", "ada/raft.", "ada/my raft", "ada/..", "YOU/YOUR-FORK", "https://example.org/ada/raft"]
)
def test_a_wrong_name_changes_nothing(checkout: Path, name: str) -> None:
    before = pages(checkout)
    result = set_address(checkout, name)
    assert result.returncode == 2
    assert "such as ada/raft-course" in result.stderr
    assert pages(checkout) == before


def test_a_line_may_be_wrapped_between_the_marks(checkout: Path) -> None:
    readme = checkout / "README.md"
    set_address(checkout, "ada/raft")
    readme.write_bytes(readme.read_bytes().replace(b"Direct links: ", b"Direct links:\n"))
    set_address(checkout, "ben/course")
    assert "ada/raft" not in pages(checkout)[readme]


def test_a_mark_without_its_partner_is_named_and_nothing_changes(checkout: Path) -> None:
    (checkout / "lessons" / "manual" / "mine.md").write_text("Here.<!-- address --> There.\n")
    before = pages(checkout)
    result = set_address(checkout, "ada/raft")
    assert result.returncode == 1
    assert "lessons/manual/mine.md" in result.stderr
    assert pages(checkout) == before


def test_no_page_needs_this_step() -> None:
    texts = [ROOT / "README.md", *ROOT.glob("lessons/*.ipynb"), *ROOT.glob("lessons/**/*.md")]
    assert [file.name for file in texts if re.search(r"OWNER[/.]", file.read_text("utf-8"))] == []
