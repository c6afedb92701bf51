"""Answers that are the same apart from names and layout look equal, and no others do."""

from __future__ import annotations

import ast
import json
import os
from collections.abc import Iterable
from dataclasses import replace
from pathlib import Path

import pytest

from grading.handed_in import RIGHT, hand_in
from grading.term_files import succeed, write_assignment
from lessons.originals import LESSONS
from raft_lab.course.declarations.graded import GRADED
from raft_lab.tools.grading.assign import for_instructors
from raft_lab.tools.grading.reporting.similar import PUBLISHED, Equal, equal_to_published, published, same_answers
from raft_lab.tools.grading.results import Mark, Result, Results
from raft_lab.tools.grading.sandbox.answer_process import predefined_names
from raft_lab.tools.grading.sandbox.definitions import find
from raft_lab.tools.grading.sandbox.fingerprint import fingerprint
from raft_lab.tools.grading.submissions.forms import code_cells

pytestmark = pytest.mark.slow


ANSWER = '''
class Mine(REQUEST_VOTE.base):
    def on_request_vote(self, m):
        """Vote once."""
        free = self.voted_for in (None, m.src)
        granted = free and self.is_new(m)  # not yet
        self.send(RequestVoteReply(self.id, m.src, self.current_term, granted))

    def is_new(self, m):
        term = m.last_log_term
        return (term, m.last_log_index) >= (self.log.last_term, self.log.last_index)
'''
SAME = """
from raft_lab import RequestVoteReply

class Voter(REQUEST_VOTE.base):
    # my own work
    def fresh(me, request):
        last = request.last_log_term
        return (last, request.last_log_index) >= (me.log.last_term, me.log.last_index)

    def on_request_vote(me, request):
        unused = me.voted_for in (
            None,
            request.src,
        )
        ok = unused and me.fresh(request)
        me.send(RequestVoteReply(me.id, request.src, me.current_term, ok))
"""


def print_of(code: str) -> str:
    return fingerprint(ast.parse(code).body)


def test_names_layout_comments_and_the_order_of_methods_do_not_matter() -> None:
    assert print_of(SAME) == print_of(ANSWER)


def test_everything_else_matters() -> None:
    for old, new in (
        (">=", ">"),
        ("m.last_log_term", "m.term"),
        ("(term, m.last_log_index)", "(m.last_log_index, term)"),
        ("granted)", "free)"),
        ("def on_request_vote", "def on_timeout"),
        ("None", "0"),
    ):
        assert print_of(ANSWER.replace(old, new)) != print_of(ANSWER), new


def test_the_code_itself_is_not_changed() -> None:
    body = ast.parse(ANSWER).body
    before = ast.dump(body[0])
    fingerprint(body)
    assert ast.dump(body[0]) == before


TASKS = ("request-vote", "append-entries", "revisions")


def answers(student: str, codes: Iterable[str]) -> Result:
    marks = (Mark(task, 0, 5, False, "", code=code.strip("-")) for task, code in zip(TASKS, codes, strict=True))
    return Result(student, f"key of {student}", tuple(marks))


def a_class(size: int = 40, **written: str) -> Results:
    """Students who all write something else, except for the given ones: each letter is an answer, "-" is none."""
    others = [answers(f"student {number}", [f"own {number}"] * len(TASKS)) for number in range(size)]
    return Results((*others, *(answers(student, codes) for student, codes in written.items())))


def test_students_with_the_same_rare_answers_are_listed_together() -> None:
    assert same_answers(a_class(ada="abc", bob="abc", carol="abc", dan="a--", eve="xyz")) == [
        ([*TASKS], ["ada", "bob", "carol"])
    ]


def test_one_exercise_alone_and_common_answers_say_nothing() -> None:
    assert same_answers(a_class(ada="a--", bob="a--", carol="xyz")) == []
    everyone = {f"s{number}": "abc" for number in range(30)}
    assert same_answers(a_class(30, **everyone)) == []


def test_the_published_solutions_are_recognised() -> None:
    ada = answers("ada", map(published, TASKS))
    assert same_answers(Results((*a_class().results, ada))) == [([*TASKS], [PUBLISHED, "ada"])]


@pytest.mark.parametrize("copies", [1, 17, 250])
def test_answers_that_equal_the_published_one_are_counted_however_many_there_are(copies: int) -> None:
    copiers = (answers(f"copier {number}", [published(TASKS[0]), "own", "-"]) for number in range(copies))
    results = Results((*a_class(300 - copies).results, *copiers))
    assert equal_to_published(results) == [Equal("request-vote", copies, 300)]


@pytest.mark.skipif(os.name != "posix", reason="answers are graded on Linux or macOS")
def test_the_class_page_shows_the_count(tmp_path: Path) -> None:
    lesson = GRADED["increment"].lesson
    solved = for_instructors(json.loads((LESSONS / f"{lesson}.ipynb").read_text(encoding="utf-8")), lesson)
    own = RIGHT["increment"].replace("count + 1", "1 + count")
    hand_in(tmp_path / "class", "cy", {"increment": own})
    for student in ("ada", "bob"):
        (tmp_path / "class" / f"{student}.ipynb").write_text(json.dumps(solved))
    succeed("grade", write_assignment(tmp_path / "hw1", exercises=["increment"]), tmp_path / "class")
    page = (tmp_path / "hw1/reports/index.html").read_text(encoding="utf-8")
    assert "Equal answers do not prove copying" in page
    assert ">2 of 3</td>" in page.partition("Answers that equal the published one")[2].partition("</table>")[0]


def test_the_members_of_a_group_are_not_listed_for_their_common_work() -> None:
    ada = answers("ada", "abc")
    assert same_answers(Results((*a_class().results, ada, replace(ada, student="bob")))) == []


@pytest.mark.parametrize("lesson", dict.fromkeys(task.lesson for task in GRADED.values()))
def test_a_published_solution_in_a_notebook_is_recognised(lesson: str) -> None:
    solved = for_instructors(json.loads((LESSONS / f"{lesson}.ipynb").read_text(encoding="utf-8")), lesson)
    cells = code_cells("solved.ipynb", json.dumps(solved).encode())
    for task in (task for task in GRADED.values() if task.lesson == lesson):
        found = find(cells, task, predefined_names())
        assert fingerprint(statement.node for statement in found.answers[0].depends) == published(task.name)
