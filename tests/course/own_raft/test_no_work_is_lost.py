"""A student edits `my_raft.py` by hand, runs all cells again, works in two notebooks, and upgrades."""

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
