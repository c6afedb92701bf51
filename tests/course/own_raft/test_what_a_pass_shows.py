"""A pass leads to its place in the file, and the folder becomes a small project."""

import re
import subprocess
import sys

import pytest

from course.student import copy_lessons, new_kernel, solve
from raft_lab.course.exercises.feedback.card import card_of
from raft_lab.course.exercises.feedback.outputs import appendix_of
from raft_lab.course.own_raft.companions import README, write_companions
from raft_lab.course.own_raft.excerpts import count_lines, sections_as_html
from raft_lab.course.own_raft.sections import BY_TASK
from raft_lab.course.own_raft.text import layout

pytestmark = pytest.mark.slow

COMPANIONS = ("README.md", "picture.svg", "test_my_raft.py")
README_OF_2_1 = """\
# My Raft

Each Python file here is an answer of yours that passed its check. The folder `ticks` has the puzzles that you solved
and the goals that you reached. The map of the course reads these files, and the finale of lesson 05 runs your code.

To change an answer, edit its cell in the lesson and run it. A file that you edit here no longer counts as passed.

To continue on another computer, copy this folder along with your notebooks.
To start over, clear the outputs of your notebooks, save them, restart their kernels, and delete this folder.
"""


def html_of_a_pass(kernel, task):
    solve(kernel, task)
    verdict = kernel.shell.user_ns["_"]
    return card_of(verdict) + appendix_of(verdict)


def with_a_voter(body):
    method = f"    def log_is_up_to_date(self, last_log_index, last_log_term):\n        {body}"
    return layout.with_section(layout.blank(), BY_TASK["up-to-date"], method)


def test_a_pass_links_to_its_heading_shows_only_its_own_code_and_leaves_a_test_that_runs(tmp_path):
    with new_kernel(copy_lessons(tmp_path, "01")) as kernel:
        solve(kernel, "start-election")
        html = html_of_a_pass(kernel, "tally")
    home = tmp_path / "my_raft"
    [index] = re.findall(r'href="my_raft/my_raft.py#line=(\d+)"', html)
    assert BY_TASK["tally"].heading in (home / "my_raft.py").read_text(encoding="utf-8").split("\n")[int(index)]
    assert "2 of 22" in html
    assert "on_election_timeout" not in html
    assert all((home / name).exists() for name in COMPANIONS)
    subprocess.run([sys.executable, "test_my_raft.py"], cwd=home, check=True, capture_output=True)


def test_a_note_on_the_file_is_no_remark_on_the_answer(tmp_path):
    with new_kernel(copy_lessons(tmp_path, "01")) as kernel:
        solve(kernel, "start-election")
        (tmp_path / "my_raft" / "my_raft.py").write_text("def (", encoding="utf-8")
        html = html_of_a_pass(kernel, "tally")
    assert "line 1" in html
    assert "A remark" not in html
    assert "#line=" not in html


def test_the_students_lines_stay_text_and_only_their_statements_count():
    text = with_a_voter("# <img src=x>\n        return 1 < 2")
    assert "<img" not in sections_as_html(text, [BY_TASK["up-to-date"]])
    assert count_lines(text, BY_TASK.values()) == 1


@pytest.mark.sample(1)
@pytest.mark.parametrize("name", COMPANIONS)
def test_an_edited_companion_stays(tmp_path, name):
    write_companions(tmp_path, layout.blank())
    edited = (tmp_path / name).read_text(encoding="utf-8").replace("Ben", "Bea", 1)
    (tmp_path / name).write_text(edited, encoding="utf-8")
    write_companions(tmp_path, with_a_voter("return False"))
    assert (tmp_path / name).read_text(encoding="utf-8") == edited


@pytest.mark.parametrize("body", ["return False", "return 1 / 0"])
def test_the_picture_follows_the_file_even_if_no_leader_is_elected(tmp_path, body):
    pictures = set()
    for text in (layout.blank(), with_a_voter(body)):
        write_companions(tmp_path, text)
        pictures.add((tmp_path / "picture.svg").read_text(encoding="utf-8"))
    assert len(pictures) == 2


@pytest.mark.parametrize(("addition", "is_replaced"), [("", True), ("My notes.\n", False)])
def test_the_readme_of_2_1_is_replaced_only_if_it_is_untouched(tmp_path, addition, is_replaced):
    (tmp_path / "README.md").write_text(README_OF_2_1 + addition, encoding="utf-8", newline="\r\n")
    write_companions(tmp_path, layout.blank())
    assert (tmp_path / "README.md").read_text(encoding="utf-8").startswith(README) == is_replaced
