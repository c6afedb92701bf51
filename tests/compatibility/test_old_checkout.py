"""Version 1.2 saved a reader's work into the checkout's `lessons/`. After an update, all of it is in their copy."""

import contextlib
import itertools
import json
import re
import shutil

import pytest

from compatibility.releases import release
from course.student import copy_lessons, new_kernel
from journeys.checkouts import commit, git
from lessons.using import cell_in, editing, reword, solve
from raft_lab.course import course_map
from raft_lab.course.copies import editor_settings, working_copy
from raft_lab.course.copies.committed import how_to_restore
from raft_lab.course.copies.notebook_files import markdown_cell, source_of
from raft_lab.course.copies.working_copy import WorkingCopy

pytestmark = pytest.mark.external

OLD = release("6ffd0607")
TOUR, SOLVED, ANNOTATED, UNTOUCHED = sorted(file.name for file in OLD.glob("originals/0[0-3]-*"))
PLAYED = [{"output_type": "stream", "name": "stdout", "text": ["SOLD TWICE"]}]


@pytest.fixture(scope="module")
def used_checkout(tmp_path_factory):
    """A clone of that version, with work in it. Its repository has moved on to today's lessons."""
    upstream, clone = tmp_path_factory.mktemp("upstream"), tmp_path_factory.mktemp("clone")
    (upstream / "lessons").mkdir()
    for name in (TOUR, SOLVED, ANNOTATED, UNTOUCHED):
        shutil.copy(OLD / "originals" / name, upstream / "lessons")
    (upstream / ".gitignore").write_text("my_raft/\n/my-lessons/\n", encoding="utf-8")
    git(upstream, "init")
    commit(upstream, "Version 1.2")
    git(clone, "clone", upstream, ".")
    copy_lessons(upstream / "lessons", "00", "01", "02", "03")
    commit(upstream, "Today")

    lessons = clone / "lessons"
    with editing(lessons / TOUR) as tour:
        cell_in(tour, "start-backup-lab").update(outputs=PLAYED, execution_count=1)
    solve(lessons / SOLVED, "up-to-date")
    reword(lessons / ANNOTATED, "My note.")
    (lessons / "notes.md").write_bytes("Café".encode("cp1252"))
    shutil.copytree(OLD / "saved" / "progress", lessons / "my_raft")
    return clone


@pytest.fixture
def checkout(used_checkout, tmp_path):
    return shutil.copytree(used_checkout, tmp_path / "checkout")


def start(checkout):
    copy = WorkingCopy(checkout / "my-lessons", checkout / "lessons")
    copy.bring_work_from(checkout / "lessons")
    return copy.update()


def files_in(folder):
    return {file.relative_to(folder): file.read_bytes() for file in folder.rglob("*") if file.is_file()}


def work_in(folder):
    tour, solved, annotated = (json.loads((folder / name).read_bytes()) for name in (TOUR, SOLVED, ANNOTATED))
    cells = (cell_in(tour, "start-backup-lab"), cell_in(solved, "l1-uptodate-answer"), annotated["cells"][0])
    with new_kernel(folder):
        ticks_and_points = repr(course_map())
    return (
        [(cell["source"], cell.get("outputs")) for cell in cells],
        (folder / "notes.md").read_bytes(),
        ticks_and_points,
    )


def copy_by_hand(checkout):
    shutil.copytree(checkout / "lessons", checkout / "my-lessons")
    git(checkout, "restore", "lessons")
    git(checkout, "pull")


def stash_as_the_manual_says(checkout):
    git(checkout, "pull", "--autostash", check=False)
    assert "<<<<<<<" in (checkout / "lessons" / TOUR).read_text(encoding="utf-8")


def commit_as_git_says(checkout):
    commit(checkout, "My work")
    git(checkout, "-c", "merge.conflictStyle=diff3", "pull", "--no-rebase", check=False)
    assert "|||||||" in (checkout / "lessons" / TOUR).read_text(encoding="utf-8")


@pytest.mark.parametrize("update", [copy_by_hand, stash_as_the_manual_says, commit_as_git_says])
def test_all_work_and_points_come_along_and_nothing_is_deleted(checkout, update):
    work = work_in(checkout / "lessons")
    update(checkout)
    originals = files_in(checkout / "lessons")

    news = start(checkout)

    assert work_in(checkout / "my-lessons") == work
    assert news.damaged == news.without_original == []
    is_known_to_be_untouched = update is not copy_by_hand  # only Git can tell, because that version kept no ledger
    expected = checkout / "lessons" if is_known_to_be_untouched else OLD / "originals"
    assert (checkout / "my-lessons" / UNTOUCHED).read_bytes() == (expected / UNTOUCHED).read_bytes()
    assert files_in(checkout / "lessons") == originals

    for advised in re.findall("`git (.+?)`", how_to_restore(checkout / "lessons")):
        git(checkout, *advised.split())
    git(checkout, "pull", "--no-rebase")
    start(checkout)
    assert work_in(checkout / "my-lessons") == work


@pytest.mark.parametrize("name", [SOLVED, ANNOTATED])
@pytest.mark.parametrize("update", [["--autostash"], ["--no-rebase"]], ids=["stash", "commit"])
def test_answers_and_notes_come_along_although_their_cells_have_moved(name, update, tmp_path):
    """Version 1.8 had lessons 01 and 02 in one part."""
    upstream, clone = tmp_path / "upstream", tmp_path / "clone"
    (upstream / "lessons").mkdir(parents=True)
    shutil.copy(release("0a8dc8af") / "originals" / name, upstream / "lessons")
    git(upstream, "init")
    commit(upstream, "Version 1.8")
    git(tmp_path, "clone", upstream, clone)
    copy_lessons(upstream / "lessons", name[:2])
    commit(upstream, "Today")
    with editing(clone / "lessons" / name) as notebook:
        work = []
        for answer in [cell for cell in notebook["cells"] if "nbgrader" in cell["metadata"]]:
            answer["source"] = source_of(answer).replace("# YOUR CODE", "# YOUR CODE\n        ...").splitlines(True)
            note = markdown_cell(f"note-{answer['id']}", f"My note on {answer['id']}.")
            notebook["cells"].insert(notebook["cells"].index(answer) + 1, note)
            work += [answer, note]
    if "--no-rebase" in update:
        commit(clone, "My work")
    git(clone, "pull", *update, check=False)

    news = start(clone)

    mine = json.loads((clone / "my-lessons" / name).read_bytes())
    assert news.damaged == news.without_original == []
    assert [source_of(cell_in(mine, cell["id"])) for cell in work] == [source_of(cell) for cell in work]
    assert len({cell["id"] for cell in mine["cells"]}) == len(mine["cells"])


def test_work_that_is_still_in_the_stash_is_named_and_comes_later(checkout):
    work = work_in(checkout / "lessons")
    git(checkout, "stash")
    git(checkout, "pull")
    assert start(checkout).stashed == [TOUR, SOLVED, ANNOTATED]

    git(checkout, "stash", "pop", check=False)

    assert start(checkout).stashed == []
    assert work_in(checkout / "my-lessons") == work


def test_notes_in_an_original_are_neither_lost_nor_taken_for_a_new_version(checkout):
    git(checkout, "restore", "lessons")
    git(checkout, "pull")
    for note in ("First note.", "Second note."):
        reword(checkout / "lessons" / SOLVED, note)
        start(checkout)
        git(checkout, "restore", "lessons")
        assert start(checkout) == working_copy.News()

    assert b"Second note." in (checkout / "my-lessons" / SOLVED).read_bytes()
    assert b"First note." in (checkout / "my-lessons" / "01-leader-election (old).ipynb").read_bytes()


def test_an_interruption_at_the_start_in_the_middle_or_at_the_end_changes_nothing(checkout, monkeypatch):
    stash_as_the_manual_says(checkout)
    for file in sorted((checkout / "lessons" / "my_raft").rglob("*.*"))[2:]:  # they are all copied in the same way
        file.unlink()
    start(checkout)
    uninterrupted = files_in(checkout / "my-lessons")

    last = len(uninterrupted)  # the ledger is written twice
    for allowed in (0, 1, last // 2, last - 1, last):
        shutil.rmtree(checkout / "my-lessons")
        with interrupted_after(allowed, monkeypatch):
            start(checkout)
        start(checkout)
        assert files_in(checkout / "my-lessons") == uninterrupted


@contextlib.contextmanager
def interrupted_after(files, monkeypatch):
    written, write_whole = itertools.count(), working_copy.write_whole

    def write(file, content):
        if next(written) == files:
            raise KeyboardInterrupt
        write_whole(file, content)

    with monkeypatch.context() as patch:
        patch.setattr(working_copy, "write_whole", write)
        patch.setattr(editor_settings, "write_whole", write)
        with pytest.raises(KeyboardInterrupt):
            yield
