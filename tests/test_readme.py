"""The README's commands, links, pictures and figures are right. `tests/manual` follows its links to other pages."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from packaging.requirements import Requirement

from raft_lab.course.progress.outline import stops

ROOT = Path(__file__).parents[1]
LESSONS = ROOT / "lessons"
MANUAL = LESSONS / "manual"
README = (ROOT / "README.md").read_text(encoding="utf-8")
ENGINES_PAGE = (ROOT / "raft_lab" / "raft" / "README.md").read_text(encoding="utf-8")
INSTALLING = (MANUAL / "installing.md").read_text(encoding="utf-8")
CHARACTERS_ON_GITHUB = 88  # longer lines of code are cut off at the edge


def block_after(marker: str, page: str = README) -> str:
    """Return the fenced block that follows a marker."""
    found = re.search(re.escape(marker) + r"\s*```\w+\n(.*?)\n```", page, flags=re.DOTALL)
    assert found, f"there is no command after {marker}"
    return found[1]


def section(heading: str) -> str:
    """Return the README's text from this heading to the next one of its level."""
    _, found, rest = README.partition(f"\n## {heading}\n")
    assert found, f"README.md has no section {heading!r}"
    return rest.partition("\n## ")[0]


def test_the_first_command_and_the_tests_are_those_that_ci_runs() -> None:
    assert block_after("<!-- first command -->") == "python3 raft_lab lessons"
    assert block_after("<!-- tests -->") == "python3 raft_lab test"
    script = ROOT / ".ci" / "run"
    if script.exists():  # a source distribution lacks it
        assert "\n    python3 raft_lab test ||" in script.read_text(encoding="utf-8")


@pytest.mark.slow
def test_the_example_gives_what_its_picture_and_caption_say() -> None:
    shown = []
    exec(block_after("## Drive a cluster from Python"), {"display": lambda *values: shown.extend(values)})
    lab, table, chart = shown

    assert [ticket.customer for ticket in lab.cluster.world.customers.tickets()] == ["Ben"]
    assert list(table.leader) == ["nobody", "S2", "nobody", "S5"]
    assert f"closed the shop for {table.duration_ms[2]:.0f} ms" in README
    assert chart.data


def test_no_command_is_cut_off() -> None:
    lines = "".join(re.findall(r"(?s)```\w+\n(.*?)```", README)).splitlines()
    assert max(map(len, lines)) <= CHARACTERS_ON_GITHUB


@pytest.mark.parametrize("subject", ["election", "replication", "compaction", "membership", "store", "pods"])
def test_each_subject_has_its_picture_beside_the_link_to_its_guide(subject: str) -> None:
    [cell] = [cell for cell in section("The lessons").split("|") if f"(lessons/manual/{subject}.md)" in cell]
    assert f"lessons/images/lesson-{subject}.png" in cell


def lines_in(*patterns: str) -> int:
    return sum(file.read_bytes().count(b"\n") for pattern in patterns for file in ROOT.glob(f"raft_lab/{pattern}"))


@pytest.mark.slow
def test_the_sizes_are_true() -> None:
    in_order = re.findall(r"(?m)^\d\. \[`(\w+\.py)`\]", ENGINES_PAGE)
    assert (in_order[0], len(in_order)) == ("figure_2.py", 8)
    assert lines_in("raft/figure_2.py") < 300
    assert lines_in(*(f"raft/{name}" for name in in_order)) < 1200
    assert f"the whole folder has about {round(lines_in('raft/*.py'), -3):,}" in ENGINES_PAGE
    assert f"about {with_two_digits(lines_of_code('.'))} lines" in README


def lines_of_code(*folders: str) -> int:
    return lines_in(*(f"{folder}/**/*.{kind}" for folder in folders for kind in ("py", "js", "css")))


def with_two_digits(number: int) -> str:
    return f"{float(f'{number:.2g}'):,.0f}"


@pytest.mark.slow
def test_the_groups_on_the_map_have_each_folder_once_and_their_sizes_are_true() -> None:
    the_map = (ROOT / "raft_lab" / "README.md").read_text(encoding="utf-8")
    rows = re.findall(r"(?m)^\| [\w ]+ \| (`.*`) \| ([\d,]+) \|$", the_map)
    groups = {tuple(re.findall(r"`(\w+)/`", folders)): lines for folders, lines in rows}
    with_code = [path.name for path in (ROOT / "raft_lab").iterdir() if path.is_dir() and lines_of_code(path.name)]
    assert sorted(folder for group in groups for folder in group) == sorted(with_code)
    for group, lines in groups.items():
        stated = int(lines.replace(",", ""))
        assert lines == with_two_digits(stated)
        assert stated == pytest.approx(lines_of_code(*group), rel=0.05), group  # what two digits can promise


def test_each_method_on_the_engines_page_is_in_its_file() -> None:
    rows = re.findall(r"\| `(\w+)` \| \[(\w+\.py)\]", ENGINES_PAGE)
    assert len(rows) > 10
    assert [
        name for name, file in rows if f"def {name}(" not in (ROOT / "raft_lab/raft" / file).read_text("utf-8")
    ] == []


def test_it_is_short() -> None:
    assert len(README.split()) <= 800


def test_the_line_for_colab_installs_what_all_lessons_need() -> None:
    [asked] = map(Requirement, re.findall(r'%pip install "(.*?)"', INSTALLING.replace("ADDRESS", "https://a.org/b")))
    assert (asked.name, asked.extras) == ("raft_lab", {"serve"})
    assert asked.url.startswith("git+https://")


def test_it_lists_every_lesson_after_the_tour_in_order() -> None:
    listed = re.findall(r"\(lessons/([\w-]+\.ipynb)\)", section("The lessons"))
    assert listed == [f"{stop.notebook}.ipynb" for stop in stops()[1:]]
    optional = re.findall(r"\(lessons/(\d\d)", section("The lessons").partition("**Go further,**")[2])
    assert optional == [stop.number for stop in stops() if stop.is_optional]


def test_the_hours_are_those_of_the_course() -> None:
    [hours] = re.findall(
        r"\*\*course\*\* \| \| \*\*(\d+ to \d+ hours)", (MANUAL / "teaching.md").read_text(encoding="utf-8")
    )
    assert hours in section("The lessons")


def figures_in(page: str) -> dict[str, list[str]]:
    """Return the bold figures of each table row that begins with a link, by the anchor to which it leads."""
    rows = re.findall(r"(?m)^\| \[[^]]+\]\([^)]*#([\w-]+)\)(.*)", page)
    return {anchor: re.findall(r"\*\*(.+?)\*\*", rest) for anchor, rest in rows}


def test_each_figure_is_the_one_on_the_page_of_measurements() -> None:
    measured = figures_in((MANUAL / "measurements.md").read_text(encoding="utf-8"))
    claimed = figures_in(section("How fast it is"))
    assert claimed
    assert all(claimed.values())
    assert claimed == {anchor: measured.get(anchor) for anchor in claimed}


@pytest.mark.parametrize("picture", re.findall(r"!\[.*\)", README), ids=lambda line: line.rpartition("/")[2][:-1])
def test_a_picture_has_a_visible_caption(picture: str) -> None:
    assert re.search(re.escape(picture) + r"\n\n\*[^*]+\*\n", README)


def test_the_pictures_load_quickly() -> None:
    sizes = [(ROOT / picture).stat().st_size for picture in re.findall(r"lessons/images/[\w.-]+", README)]
    assert max(sizes) < 500_000
    assert sum(sizes) < 1_500_000
