"""A student has used `my-lessons` with an earlier version, and loses nothing by an update. See `make_copy.py`."""

import json
import shutil

import pytest

from compatibility.coursework import progress_in
from compatibility.releases import release, releases_with
from lessons.originals import LESSONS
from lessons.using import reword
from raft_lab.course.copies.working_copy import WorkingCopy

TOUR, SOLVED, ANNOTATED, *UNTOUCHED = sorted(file.name for file in LESSONS.glob("[0-9][0-9]-*.ipynb"))
USED = [TOUR, SOLVED, ANNOTATED]
RELEASES = releases_with("saved/my-lessons/*")
NEW = "This sentence is new."


@pytest.fixture(scope="module")
def originals(tmp_path_factory):
    """Today's lessons, each of which differs from its earlier editions."""
    folder = shutil.copytree(LESSONS, tmp_path_factory.mktemp("today") / "lessons")
    for file in folder.glob("*.ipynb"):
        reword(file, NEW)
    return folder


@pytest.fixture(params=RELEASES)
def old(request):
    return release(request.param) / "saved" / "my-lessons"


@pytest.fixture
def copy(old, originals, tmp_path):
    return WorkingCopy(shutil.copytree(old, tmp_path / "copy"), originals)


def work_in(folder):
    files = [*(folder / name for name in (*USED, "notes.md")), *folder.glob("my_raft/**/*.*")]
    return {file.relative_to(folder): file.read_bytes() for file in files}


def assert_same_progress(folder, old):
    then = json.loads(old.with_suffix(".json").read_bytes())
    assert progress_in(folder, list(then["answers"])) == then


def test_the_ledger_still_tells_used_files_from_untouched_ones(old):
    copy = WorkingCopy(old, LESSONS)
    names = sorted(file.name for pattern in ("*.ipynb", "*.md") for file in old.glob(pattern))
    assert list(filter(copy.has_work_in, names)) == [*USED, "notes.md"]


@pytest.mark.slow
@pytest.mark.parametrize("old", [RELEASES[0], RELEASES[-1]], indirect=True)
def test_an_update_renews_only_untouched_lessons_and_starting_over_keeps_all_work(copy, old):
    news = copy.update()

    untouched = [*UNTOUCHED, *(file.name for file in old.glob("free-play.ipynb"))]  # earlier releases lack it
    assert (news.renewed, news.outdated, news.damaged) == (untouched, USED, [])
    assert all(NEW.encode() in (copy.folder / name).read_bytes() for name in untouched)
    assert work_in(copy.folder) == work_in(old)

    for name in USED:
        kept_as = copy.start_over(name)
        assert (copy.folder / kept_as).read_bytes() == (old / name).read_bytes()
        assert NEW.encode() in (copy.folder / name).read_bytes()
    assert_same_progress(copy.folder, old)


@pytest.mark.slow
def test_saved_labs_and_outputs_alone_give_the_same_progress(copy, old):
    shutil.rmtree(copy.folder / "my_raft")
    copy.update()
    assert_same_progress(copy.folder, old)
