"""A newcomer sees the way in the list of files, and finds a place for free play."""

import json
import shutil

import pytest

from compatibility.releases import release, releases_with
from lessons.originals import LESSONS
from raft_lab.base.lessons_folder import FREE_PLAY, SIGNPOSTS
from raft_lab.course.copies.notebook_files import source_of
from raft_lab.course.copies.shipped import shipped_code
from raft_lab.course.copies.working_copy import WorkingCopy
from raft_lab.course.progress.outline import stops
from raft_lab.view.lab.encoding.frames import frame

pytestmark = pytest.mark.slow


def made_by(cell_id):
    """Run a cell of the notebook for free play, and return its variables."""
    cells, names = shipped_code("free-play"), {}
    for cell in dict.fromkeys(("free-lab", cell_id)):
        exec(source_of(cells[cell]), names)
    return names


def test_each_signpost_names_its_lessons_and_comes_just_before_them():
    files = sorted(file.name for file in LESSONS.iterdir())
    groups = [stop for stop in stops() if stop.has_two_parts], [stop for stop in stops() if stop.is_optional]
    for signpost, group in zip(SIGNPOSTS, groups, strict=True):
        assert signpost.startswith(f"{group[0].number} to {group[-1].number} ")
        assert files[files.index(signpost) + 1] == f"{group[0].notebook}.ipynb"


def test_the_tours_first_cell_shows_the_way():
    top = source_of(json.loads((LESSONS / "00-start-here.ipynb").read_bytes())["cells"][0])
    assert [fact for fact in ("two parts", "08 to 14 are optional", f"]({FREE_PLAY})") if fact not in top] == []


def test_an_earlier_copy_gets_the_signposts_and_free_play(tmp_path):
    old = release(releases_with("saved/my-lessons/*")[-1]) / "saved" / "my-lessons"
    WorkingCopy(shutil.copytree(old, tmp_path / "copy"), LESSONS).update()
    assert [name for name in (*SIGNPOSTS, FREE_PLAY) if not (tmp_path / "copy" / name).is_file()] == []


@pytest.mark.parametrize(
    ("cell", "name"), [("free-lab", "cluster"), ("free-split-lab", "split"), ("free-rule-lab", "broken")]
)
def test_each_lab_of_free_play_is_a_shop_with_customers(cell, name):
    shown = frame(made_by(cell)[name].now)
    assert "shop" in shown
    assert shown["clients"]["Ben"]["is_customer"]


def test_the_third_crash_is_one_too_many():
    cluster = made_by("free-lab")["cluster"]
    for has_new_leader in (True, True, False):
        cluster.crash(cluster.leader)
        cluster.run(2000)
        assert bool(cluster.leader) == has_new_leader


def test_the_leader_that_is_cut_off_loses_bens_order():
    split = made_by("free-split-lab")["split"]
    old = split.leader
    split.propose("buy 14 Ben")
    split.run(2000)
    assert split.leader != old
    assert "buy 14 Ben" in [getattr(entry.value, "op", "") for _, entry in split[old].log]
    split.heal()
    split.run(2000)
    assert "buy 14 Ben" not in [getattr(entry.value, "op", "") for _, entry in split[old].log]


def test_without_the_rule_the_recipe_sells_a_seat_twice():
    broken = made_by("free-rule-lab")["broken"]
    follower = "S1" if broken.leader != "S1" else "S2"
    broken.crash(follower)
    broken.propose("buy 14 Ben")
    broken.run(500)
    broken.restart(follower)
    broken.timeout(follower)
    broken.run(500)
    broken.propose("buy 14 Cleo")
    broken.run(500)
    assert "One Ticket per Seat" in [violation.invariant for _, violation in broken.violations]
