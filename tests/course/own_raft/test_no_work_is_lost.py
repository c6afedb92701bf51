"""A student edits `my_raft.py` by hand, runs all cells again, works in two notebooks, and upgrades."""

import runpy
import shutil
import subprocess
import sys

import pytest

from compatibility.releases import release
from course.answer_cells import filled_in
from course.student import copy_lessons, new_kernel, solve
from raft_lab import Cluster, RaftLabError, course
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.own_raft import keeping
from raft_lab.course.own_raft.sections import BY_TASK
from raft_lab.course.own_raft.text import layout
from raft_lab.course.progress.answers import memory

pytestmark = pytest.mark.slow

LINE = "return (last_log_term, last_log_index) >= (self.log.last_term, self.log.last_index)"
ANOTHER_WAY = "return not (last_log_term, last_log_index) < (self.log.last_term, self.log.last_index)"


@pytest.fixture
def file(tmp_path):
    """The file of a student who has passed one task."""
    with new_kernel(copy_lessons(tmp_path, "01", "07")) as kernel:
        solve(kernel, "up-to-date")
    return tmp_path / "my_raft/my_raft.py"


def edit(file, old, new):
    text = file.read_text(encoding="utf-8")
    assert old in text
    file.write_text(text.replace(old, new), encoding="utf-8")
    return file.read_text(encoding="utf-8")


def next_day(file):
    return new_kernel(file.parents[1])


def elects_a_leader():
    cluster = Cluster(3, server=course.my_shop())
    cluster.run(1000)
    return cluster.leader is not None


def test_plain_python_can_import_the_file(file):
    program = (
        "from my_raft import *; from raft_lab import *; c = Cluster(3, server=MyShop); c.elect('S1'); print(c.leader)"
    )
    done = subprocess.run([sys.executable, "-c", program], cwd=file.parent, capture_output=True, text=True, check=True)
    assert done.stdout == "S1\n"


def test_an_edit_runs_at_once_but_changes_no_tick(file):
    with next_day(file):
        assert elects_a_leader()
        edit(file, LINE, "return False")
        assert not elects_a_leader()
        assert "up-to-date" in [item.name for card in course.course_map().cards for item in card.done]


def test_an_edit_survives_when_all_cells_run_again(file):
    edited = edit(file, LINE, f"{LINE}  # terms first!")
    with next_day(file) as kernel:
        solve(kernel, "up-to-date")
        assert "that version stays" in kernel.text
    assert file.read_text(encoding="utf-8") == edited
    assert not (file.parent / "earlier").exists()


def test_a_new_answer_replaces_an_edit_and_says_where_that_is_kept(file):
    edited = edit(file, LINE, f"{LINE}  # terms first!")
    with next_day(file) as kernel:
        kernel.run(filled_in(GRADED["up-to-date"], ANOTHER_WAY))
        assert "my_raft/earlier/my_raft_1.py" in kernel.text
    assert ANOTHER_WAY in file.read_text(encoding="utf-8")
    assert (file.parent / "earlier/my_raft_1.py").read_text(encoding="utf-8") == edited


def test_a_wrong_answer_changes_nothing(file):
    before = file.read_bytes()
    with next_day(file) as kernel:
        kernel.run(filled_in(GRADED["up-to-date"], "return True"))
        assert "✗" in kernel.text
        assert elects_a_leader()
    assert file.read_bytes() == before


def test_a_file_with_a_syntax_error_gets_its_line_and_the_answer_joins_after_the_repair(file):
    broken = edit(file, LINE, "return 1 +")
    number = broken.split("\n").index("        return 1 +") + 1
    with next_day(file) as kernel:
        solve(kernel, "tally")
        assert "✓" in kernel.text
        assert f"my_raft.py has a mistake in line {number}" in kernel.text
        with pytest.raises(RaftLabError, match=f"line {number}"):
            course.my_shop()
    assert file.read_text(encoding="utf-8") == broken

    edit(file, "return 1 +", LINE)
    with next_day(file):
        assert "on_request_vote_reply" in course.my_shop().written


def test_a_deleted_file_comes_back_from_the_answers_that_have_passed(file):
    before = file.read_bytes()
    file.unlink()
    with next_day(file):
        assert course.my_shop().written == ("log_is_up_to_date",)
    assert file.read_bytes() == before


@pytest.mark.parametrize("ledger", ["", "[]", '{"format": 1, "sections": {"up-to-date": 3}}'])
def test_without_its_ledger_no_edit_is_lost(file, ledger):
    edited = edit(file, LINE, f"{LINE}  # terms first!")
    (file.parent / keeping.LEDGER).write_text(ledger, encoding="utf-8")
    with next_day(file):
        course.my_shop()
    assert file.read_text(encoding="utf-8") == edited


def test_a_file_that_an_editor_of_windows_has_saved_counts_as_unchanged(file):
    file.write_bytes(b"\xef\xbb\xbf" + file.read_bytes().replace(b"\n", b"\r\n"))
    with next_day(file) as kernel:
        kernel.run(filled_in(GRADED["up-to-date"], ANOTHER_WAY))
        assert elects_a_leader()
    assert ANOTHER_WAY in file.read_text(encoding="utf-8")
    assert not (file.parent / "earlier").exists()


def test_notebooks_that_pass_at_once_all_get_into_the_file(file):
    tasks = ["start-election", "may-write", "may-take-over"]
    program = (
        "import sys, pathlib; from course.student import new_kernel, solve\n"
        "with new_kernel(pathlib.Path(sys.argv[1])) as kernel:\n"
        "    print(flush=True, file=sys.__stdout__); sys.__stdin__.readline(); solve(kernel, sys.argv[2])"
    )
    commands = [[sys.executable, "-c", f"import sys; sys.path[:0] = {sys.path}\n{program}"] for _ in tasks]
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
    kernels = [
        subprocess.Popen([*each, file.parents[1], task], **pipes) for each, task in zip(commands, tasks, strict=True)
    ]
    for kernel in kernels:
        kernel.stdout.readline()
    for kernel in kernels:
        kernel.stdin.write(b"\n")
        kernel.stdin.flush()
    for kernel in kernels:
        kernel.communicate()
        assert kernel.returncode == 0

    text = file.read_text(encoding="utf-8")
    assert all("not mine yet" not in layout.text_of(text, BY_TASK[task]) for task in [*tasks, "up-to-date"])


def test_a_folder_of_version_2_1_converts_and_keeps_its_files(tmp_path):
    home = shutil.copytree(release("0eb9f62ac") / "saved/my-lessons", tmp_path / "my-lessons")
    old_files = {path: path.read_bytes() for path in (home / "my_raft").rglob("lesson_*")}
    with new_kernel(home):
        assert "on_request_vote_reply" in course.my_shop().written
        assert elects_a_leader()
    assert "def on_request_vote_reply(self, m):" in (home / "my_raft/my_raft.py").read_text(encoding="utf-8")
    assert {path: path.read_bytes() for path in old_files} == old_files


def up_to_date_with(helper):
    """Return a cell for the first task of these tests, which has a function above its class."""
    line = "return fits((last_log_term, last_log_index), (self.log.last_term, self.log.last_index))"
    return f"{helper}\n{filled_in(GRADED['up-to-date'], line)}"


def may_write_with(helper):
    line = "return (True, token) if seen is None or fits(token, seen) else (False, seen)"
    return f"{helper}\n{filled_in(GRADED['may-write'], line)}"


FITS = "def fits(new, old):\n    return new >= old"
FITS_PAIRS = "def fits(new, old):\n    return new[:2] >= old[:2]"


@pytest.mark.parametrize("own_copy", [FITS, ""])
def test_a_new_version_of_a_shared_helper_does_not_change_another_answer(file, own_copy):
    for cell in (up_to_date_with(FITS), may_write_with(own_copy), up_to_date_with(FITS_PAIRS)):
        with next_day(file) as kernel:
            kernel.run(cell)
            assert "✓" in kernel.text
    assert "new[:2] >= old[:2]" in file.read_text(encoding="utf-8")
    assert runpy.run_path(str(file))["may_write"](2, 1) == (False, 2)
    assert not (file.parent / "earlier").exists()


def test_a_new_version_of_a_lent_helper_reaches_the_answer_that_is_checked_again(file):
    better = "def fits(new, old):\n    return not new < old"
    for cell in (up_to_date_with(FITS), may_write_with(""), up_to_date_with(better), may_write_with("")):
        with next_day(file) as kernel:
            kernel.run(cell)
    assert file.read_text(encoding="utf-8").count("def fits") == 1
    assert better in file.read_text(encoding="utf-8")


def test_a_kernel_that_is_still_open_does_not_bring_back_its_older_answer(file):
    with next_day(file) as kernel:
        solve(kernel, "up-to-date")
        older = dict(memory.achievements)
    with next_day(file) as kernel:
        kernel.run(filled_in(GRADED["up-to-date"], ANOTHER_WAY))
    with next_day(file):
        memory.achievements = older
        course.my_shop()
    assert ANOTHER_WAY in file.read_text(encoding="utf-8")


def test_an_emptied_section_is_filled_again_although_its_helper_is_still_there(file):
    with next_day(file) as kernel:
        kernel.run(up_to_date_with(FITS))
        before = file.read_text(encoding="utf-8")
        lines = before.split("\n")
        section = layout.lines_of(before, BY_TASK["up-to-date"].heading)
        file.write_text("\n".join(lines[: section.start + 1] + lines[section.stop :]), encoding="utf-8")
        kernel.run(up_to_date_with(FITS))
    assert file.read_text(encoding="utf-8") == before


def test_a_save_that_stopped_before_the_ledger_is_no_edit(file):
    (file.parent / keeping.LEDGER).unlink()
    with next_day(file) as kernel:
        course.my_shop()
        solve(kernel, "up-to-date")
        assert "You have changed" not in kernel.text


def test_after_borrowing_an_unchanged_cell_says_that_ours_still_runs(file):
    with next_day(file) as kernel:
        course.borrow(course.LOG_IS_UP_TO_DATE)
        solve(kernel, "up-to-date")
        assert "still borrows our answer" in kernel.text


def test_a_pass_comes_back_after_an_editor_has_saved_an_old_text_over_it(file):
    in_the_editor = file.read_text(encoding="utf-8").replace(LINE, f"{LINE}  # terms first!")
    with next_day(file) as kernel:
        solve(kernel, "may-write")
        file.write_text(in_the_editor, encoding="utf-8")
        course.my_shop()
    assert "def may_write" in file.read_text(encoding="utf-8")
    assert "# terms first!" in file.read_text(encoding="utf-8")
    assert not (file.parent / "earlier").exists()
