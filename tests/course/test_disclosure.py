"""The workbench gives no answer away."""

import base64
import inspect
import json
import subprocess
import sys
import zlib

import pytest

from course.answer_cells import LESSONS, filled_in, solved
from course.student import copy_lessons, new_kernel
from raft_lab import Cluster, Server, as_server, one_page
from raft_lab.course.capstone.stages import STAGES, names_up_to
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.declarations.nbgrader_cells import with_nbgrader_cells
from raft_lab.course.exercises.feedback.outputs import appendix_of
from raft_lab.guard.tracing.disclosure import ANSWERS, NO_ANSWERS_FILE, NO_ANSWERS_VARIABLE, Disclosure, disclosure_of
from raft_lab.tools.grading.students_pages import pages_for_students

pytestmark = pytest.mark.slow

UP_TO_DATE = GRADED["up-to-date"]
ELSEWHERE = {"persist": "crashed", "persistent": "crashed", "on_any_message": "observe_term"}  # the engine's names
METHODS = [getattr(Server, name) for name in sorted(ANSWERS) if hasattr(Server, name)]


@pytest.fixture
def home(tmp_path, monkeypatch):
    """Return a folder in which lesson 01 is running."""
    monkeypatch.setenv("JPY_SESSION_NAME", str(tmp_path / f"{UP_TO_DATE.lesson}.ipynb"))
    return copy_lessons(tmp_path, "01")


def assign(file):
    lesson = json.loads((LESSONS / f"{UP_TO_DATE.lesson}.ipynb").read_text(encoding="utf-8"))
    file.write_text(json.dumps(with_nbgrader_cells(lesson, UP_TO_DATE.lesson)), encoding="utf-8")


def disclosures():
    return {disclosure_of(function.__code__) for function in (*METHODS, one_page.Raft.on_request_vote)}


def test_every_method_that_a_task_asks_for_is_an_answer():
    asked = {name for task in GRADED.values() for name in getattr(task.exercise, "missing", ())}
    asked |= {*names_up_to(len(STAGES)), GRADED["choose"].defines}
    assert {ELSEWHERE.get(name, name) for name in asked} <= ANSWERS


def test_a_script_and_an_own_notebook_show_everything(home, monkeypatch):
    assert disclosures() == {Disclosure.OPEN}
    (home / "mine.ipynb").write_text('{"cells": []}', encoding="utf-8")
    monkeypatch.setenv("JPY_SESSION_NAME", str(home / "mine.ipynb"))
    with new_kernel(home):
        assert disclosures() == {Disclosure.OPEN}


def test_a_lesson_folds_an_answer_until_its_verdict_offers_it(home):
    with new_kernel(home) as kernel:
        kernel.run(filled_in(UP_TO_DATE, "return True"))
        assert disclosures() == {Disclosure.FOLDED}
        kernel.run(solved(UP_TO_DATE))
        assert disclosure_of(Server.log_is_up_to_date.__code__) is Disclosure.OPEN
        assert disclosure_of(Server.tally.__code__) is Disclosure.FOLDED


@pytest.mark.parametrize(
    "place", ["assignment", "beside an assignment", "unknown notebook", "Colab", "file", "variable"]
)
def test_where_no_answer_is_offered_all_are_withheld_even_after_a_pass(home, monkeypatch, place):
    if place == "file":
        (home / NO_ANSWERS_FILE).touch()
    elif place == "variable":
        monkeypatch.setenv(NO_ANSWERS_VARIABLE, "1")
    elif place == "Colab":
        (home / f"{UP_TO_DATE.lesson}.ipynb").unlink()
    else:
        assign(home / (f"{UP_TO_DATE.lesson}.ipynb" if place == "assignment" else "homework.ipynb"))
    if place == "unknown notebook":
        monkeypatch.delenv("JPY_SESSION_NAME")
    with new_kernel(home) as kernel:
        kernel.run(solved(UP_TO_DATE))
        assert disclosures() == {Disclosure.WITHHELD}


def unpacked(data):
    """Return all texts in a widget's data, also those that are compressed."""
    if isinstance(data, dict | list | tuple):
        return "\n".join(map(unpacked, data.values() if isinstance(data, dict) else data))
    try:
        return unpacked(json.loads(zlib.decompress(base64.b64decode(data))))
    except (zlib.error, ValueError, TypeError):
        return str(data)


def long_lines_of(*functions):
    lines = (line.partition("  #")[0].strip() for each in functions for line in inspect.getsource(each).splitlines())
    return {line for line in lines if len(line) > 40 and "self." in line}


def test_an_assignment_has_none_of_their_text_in_lines_why_a_widget_or_a_saved_output(home):
    assign(home / f"{UP_TO_DATE.lesson}.ipynb")
    with new_kernel(home) as kernel:
        kernel.run(filled_in(UP_TO_DATE, "return True"))
        verdict = kernel.shell.user_ns["_"]
        texts = [kernel.text, verdict._content(), appendix_of(verdict)]
        clusters = [verdict._shown.cluster, Cluster(3), Cluster(3, server=as_server(one_page.Raft))]
        for cluster in clusters[1:]:
            cluster.run_until(leader=True)
            cluster.run_until(cluster.propose("set x 1"))
            texts += [str(cluster.why(cluster.leader, field)) for field in ("commit_index", "voted_for", "role")]
        for cluster in clusters:
            texts += [str(step.lines) for step in cluster.history]
        widgets = [unpacked(cluster.lab(show="code").get_state()) for cluster in clusters]  # notebooks save a part
    shown = "\n".join([*texts, *widgets])
    assert "return True" in widgets[0]
    assert "on_request_vote" in shown
    assert [line for line in long_lines_of(*METHODS, one_page.Raft) if line in shown] == []


def test_a_new_notebook_and_a_script_beside_an_assignment_withhold_everything(home, monkeypatch):
    assign(home / "homework.ipynb")
    (home / "Untitled.ipynb").write_text('{"cells": []}', encoding="utf-8")
    monkeypatch.setenv("JPY_SESSION_NAME", str(home / "Untitled.ipynb"))
    with new_kernel(home):
        assert disclosures() == {Disclosure.WITHHELD}

    (home / "figure-2.md").touch()
    script = home / "scratch" / "try.py"
    script.parent.mkdir()
    lines = [
        "from raft_lab import Cluster",
        "cluster = Cluster(3)",
        "cluster.timeout('S1')",
        "print(cluster.now.lines)",
    ]
    script.write_text("\n".join(lines), encoding="utf-8")
    printed = subprocess.run([sys.executable, script], cwd=home.parent, capture_output=True, check=True).stdout
    assert b"on_election_timeout" in printed
    assert b"self.voted_for = self.id" not in printed


def test_a_handouts_figure_2_has_all_rules_but_leads_to_no_code():
    original = (LESSONS / "figure-2.md").read_text(encoding="utf-8")
    figure = pages_for_students(LESSONS, [], [], about_teaching=False)["figure-2.md"]
    assert figure.count("> **") == original.count("> **")
    assert not [pointer for pointer in ("Server.", ".py", "??", "raft_lab", "our code") if pointer in figure]
