"""The ✓ in the notebook is the grade: a check records the answer that passed, or warns the student at once."""

import logging
import os
import sys
from pathlib import Path

import nbformat
import pytest
from nbconvert import HTMLExporter

from course import answer_cells
from course.careful import CAREFUL
from course.kernel import Kernel
from grading.handed_in import notebook
from raft_lab import Log
from raft_lab.course.declarations.graded import GRADED, called
from raft_lab.course.exercises.record import Record, records_in
from raft_lab.course.records.program import program_of, run_program
from raft_lab.course.records.recording import MAY_GET_NO_POINTS
from raft_lab.kv import KeyValue
from raft_lab.tools.grading.assignment.arithmetic.scoring import scored
from raft_lab.tools.grading.assignment.settings.settings import Settings
from raft_lab.tools.grading.marks.marking import FROM_THE_RECORD, grade_answer
from raft_lab.tools.grading.register import OURS
from raft_lab.tools.grading.reporting.reports import class_page, student_page
from raft_lab.tools.grading.results import Mark, Result
from raft_lab.tools.grading.submissions.forms import code_cells
from raft_lab.tools.grading.submissions.notebooks import Notebook
from raft_lab.tools.grading.submissions.submission import Submission

pytestmark = [pytest.mark.slow, pytest.mark.skipif(os.name != "posix", reason="answers are graded on Linux or macOS")]

CHECK = "MAY_WRITE.check(may_write)"
FENCE = """
def may_write(seen, token):
    allowed = %s
    return allowed, token if allowed else seen
"""
RIGHT = FENCE % "seen is None or token >= seen"


@pytest.fixture
def kernel(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.syspath_prepend(tmp_path)
    with Kernel() as kernel:
        kernel.run("from raft_lab import *\nfrom raft_lab.course import *")
        yield kernel


def graded(task: str, *cells: dict, name: str = "homework.ipynb", saved: str = "") -> Mark:
    read = code_cells(name, (saved or notebook(list(cells))).encode())
    return grade_answer(Submission("ada", (Notebook(name, read),)), task)


def only_the_output(cell: dict) -> dict:
    """The student has replaced the code, and deleted all other cells."""
    return cell | {"source": "# done"}


ODD_FENCES = {
    "a helper from a deleted cell": "def is_new(seen, token):\n    return token >= (seen or 0)\n"
    + FENCE % "is_new(seen, token)",
    "one of two lambdas on a line": "old, new = (lambda s, t: t < s), (lambda s, t: t >= s)\n"
    + FENCE % "new(seen or 0, token)",
    "a lambda that a lambda made": "at_least = lambda least: lambda s, t: t - s >= least\nnew = at_least(0)\n"
    + FENCE % "new(seen or 0, token)",
    "two closures with the same names": """
def above(margin):
    def test(seen, token):
        return token >= (seen or 0) + margin
    return test
same, newer = above(0), above(1)
"""
    + FENCE % "newer(seen, token) or same(seen, token)",
    "a helper whose name was used again": """
def helper(seen, token):
    return token >= (seen or 0)
first = helper
def helper(seen, token):
    return first(seen, token)
"""
    + FENCE % "helper(seen, token)",
    "a value from a file": "open('first', 'w').write('0')\nFIRST = int(open('first').read())\n"
    + FENCE % "token >= (seen or FIRST)",
    "a default value that has changed since": """
first = 0
def is_new(seen, token, first=first, *, margin=first):
    return token >= (seen or first) + margin
first = 99
"""
    + FENCE % "is_new(seen, token)",
    "a decorator that counts and logs to a file": """
import functools, logging
log = logging.getLogger("fence")
log.addHandler(logging.FileHandler("fence.log", delay=True))
def counted(function):
    calls = 0
    @functools.wraps(function)
    def wrapper(*arguments):
        nonlocal calls
        calls += 1
        log.debug("call %d", calls)
        return function(*arguments)
    return wrapper
@counted"""
    + RIGHT,
    "a cache and a partial": """
from functools import cache, partial
import operator
@cache
def compare(how, seen, token):
    return how(token, seen or 0)
is_new = partial(compare, operator.ge)
"""
    + FENCE % "is_new(seen, token)",
    "a dataclass, an enum and a named tuple": """
from dataclasses import dataclass, field
from enum import IntEnum
from typing import NamedTuple
class Age(IntEnum):
    OLD = 0
    NEW = 1
    @property
    def counts(self):
        return self is Age.NEW
class Decision(NamedTuple):
    allowed: bool
    highest: int = 0
@dataclass(frozen=True)
class Fence:
    first: int = 0
    ages: dict = field(default_factory=lambda: {True: Age.NEW, False: Age.OLD})
    def age(self, seen, token):
        return self.ages[token >= (seen or self.first)]
FENCE = Fence()
def may_write(seen, token):
    return Decision(FENCE.age(seen, token).counts, max(seen or 0, token))
""",
    "an object that can be called": """
from collections import Counter, deque
class Fence:
    def __init__(self):
        self.calls, self.latest = Counter(), deque(maxlen=3)
    def __call__(self, seen, token):
        self.calls[token] += 1
        self.latest.append(token)
        return token >= (seen or 0), max(seen or 0, token)
may_write = Fence()
""",
    "a pattern and a generic class": """
import re
from typing import Generic, TypeVar
NUMBER = re.compile(r"\\d+")
class Box(Generic[TypeVar("T")]):
    first = 0
"""
    + FENCE % "bool(NUMBER.match(str(token))) and token >= (seen or Box.first)",
    "an array": "import numpy as np\nSIGNS = np.array([-1, 1])\n" + FENCE % "SIGNS @ [seen or 0, token] >= 0",
    "a table that is printed": "import pandas as pd\n"
    + FENCE % "(token < 40 or bool(str(pd.DataFrame([{'a': token}]).to_dict()))) and token >= (seen or 0)",
    "a timed cell": "%%time" + RIGHT,
    "annotations with names that are gone": "class Token(int): pass\n"
    "def may_write(seen: Token | None, token: Token):\n    return token >= (seen or 0), max(seen or 0, token)\n"
    "del Token",
}


@pytest.mark.sample(5)
@pytest.mark.parametrize("way", ODD_FENCES)
def test_a_function_is_graded_although_its_cells_are_gone(kernel, way):
    kernel.run(ODD_FENCES[way])
    assert kernel.error is None
    mark = graded("may-write", only_the_output(kernel.run(CHECK)))
    assert kernel.text.startswith("✓"), kernel.text
    assert MAY_GET_NO_POINTS not in kernel.text
    assert (mark.points, mark.note, mark.shown) == (3, FROM_THE_RECORD, "")


@pytest.mark.nightly
def test_a_class_is_graded_as_it_was_put_together(kernel):
    kernel.run("""
class Lengths(LOG_IS_UP_TO_DATE.base):
    volatile = {"asked": 0}
    def log_is_up_to_date(self, index, term):
        return index >= self.__length
    @property
    def __length(self):
        return self.log.last_index
def traced(method):
    return lambda self, *arguments: method(self, *arguments)
class Mine(Lengths):
    @traced
    def log_is_up_to_date(self, index, term):
        return self.is_later(term) if term != self.log.last_term else super().log_is_up_to_date(index, term)
""")
    kernel.run("Mine.is_later = lambda self, term: term > self.log.last_term")
    mark = graded("up-to-date", only_the_output(kernel.run("LOG_IS_UP_TO_DATE.check(Mine);")))
    assert [record.warning for record in kernel.records] == [""]
    assert mark.points == 2


def test_an_answer_may_come_from_a_file_that_is_not_handed_in(kernel):
    Path("my_fence.py").write_text(RIGHT, encoding="utf-8")
    cell = kernel.run(f"from my_fence import may_write\nprint({CHECK})")
    del sys.modules["my_fence"]
    assert graded("may-write", cell).points == 3


@pytest.mark.parametrize(
    "last", ["LEFT_BEHIND_RUN.check(LEFT_BEHIND.check(cluster).way)", "LEFT_BEHIND.check(cluster).points"]
)
def test_a_solved_puzzle_counts_although_its_line_was_never_pasted(kernel, last):
    kernel.run("LEFT_BEHIND = LEFT_BEHIND_RUN.puzzle")
    kernel.run(f"{GRADED['left-behind'].solution}\ncluster = LEFT_BEHIND.begin()\ncluster.follow_way(my_run)")
    assert graded("left-behind", kernel.run(last)).points == 3


@pytest.mark.parametrize("without_code", [False, True])
def test_the_record_survives_in_a_web_page(kernel, without_code):
    kernel.run(RIGHT)
    cells = [kernel.run("'<pre>'", "before"), only_the_output(kernel.run(f"display('first'); {CHECK}"))]
    page, _ = HTMLExporter(exclude_input=without_code).from_notebook_node(nbformat.reads(notebook(cells), 4))
    assert graded("may-write", name="homework.html", saved=page).points == 3


@pytest.mark.parametrize(
    "hidden", [f"%%capture\nverdict = {CHECK}", f"{CHECK}\nraise ValueError"], ids=["captured", "before an error"]
)
def test_the_answer_is_recorded_although_its_verdict_is_not_shown(kernel, hidden):
    kernel.run(RIGHT)
    assert graded("may-write", kernel.run(hidden)).points == 3


def test_a_verdict_that_another_cell_shows_contains_the_record(kernel):
    kernel.run(f"{RIGHT}verdict = {CHECK}")
    assert graded("may-write", kernel.run("verdict._ipython_display_()")).points == 3


def test_an_answer_may_set_up_a_log_file_itself(kernel, monkeypatch):
    monkeypatch.setattr(logging.root, "handlers", [logging.NullHandler()])  # as after its first call
    answer = RIGHT.replace("    allowed =", "    logging.basicConfig(filename='debug.log')\n    allowed =")
    assert graded("may-write", kernel.run(f"import logging{answer}{CHECK}")).points == 3


def test_a_wrong_answer_is_not_recorded(kernel):
    kernel.run(FENCE % "True" + CHECK)
    assert kernel.records == []


NOT_RECORDED = {
    "uses concurrent, but the grader lets": "from concurrent.futures import ThreadPoolExecutor"
    + FENCE % "ThreadPoolExecutor(1).submit(max, seen or 0, token).result() == token",
    "because it uses concurrent": """
def in_a_thread(*arguments):
    import math, concurrent.futures
    return concurrent.futures.ThreadPoolExecutor(1).submit(*arguments).result()"""
    + FENCE % "in_a_thread(max, seen or 0, token) == token",
    "has changed Log.is_new, which": "Log.is_new = 0" + FENCE % "token >= (seen or Log.is_new)",
    "an answer may not open files": "import codecs\nopen('first', 'w').write('0')"
    + FENCE % "token >= (seen or int(read('first')))"
    + "def read(name):\n    with codecs.open(name) as file:\n        return file.read()",
    "has changed KeyValue.is_new": "from raft_lab.kv import KeyValue\n"
    "KeyValue.is_new = staticmethod(lambda seen, token: token >= (seen or 0))" + FENCE % "KeyValue.is_new(seen, token)",
    "the source code of may_write cannot be found": f"exec({RIGHT!r})",
    "a generator, which cannot be written as code (in the variable numbers)": "numbers = (n for n in range(10**9))"
    + FENCE % "next(numbers) >= 0 and token >= (seen or 0)",
    "have more than 100,000 characters": "TABLE = list(range(200_000))" + FENCE % "token >= (seen or TABLE[0])",
    "has changed Log.is_new": "Log.is_new = lambda seen, token: token >= (seen or 0)"
    + FENCE % "Log.is_new(seen, token)",
}


@pytest.mark.sample(3)
@pytest.mark.parametrize("why", NOT_RECORDED)
def test_the_student_is_warned_at_once_and_the_instructor_sees_the_code(kernel, why):
    kernel.run(NOT_RECORDED[why])
    cell = kernel.run(CHECK)
    for changed in (Log, KeyValue):
        if hasattr(changed, "is_new"):
            del changed.is_new
    assert MAY_GET_NO_POINTS in kernel.text
    assert why in kernel.text
    mark = graded("may-write", cell)
    assert mark.points == 0
    assert why in mark.shown
    assert "may_write" in mark.checked


def test_the_notebook_warns_of_a_result_that_cannot_reach_the_grader(kernel):
    kernel.run(
        "def may_write(seen, token):\n    top = max(seen() if seen else 0, token)\n    return token == top, lambda: top"
    )
    kernel.run(CHECK)
    assert "a trial of the grader ended with" in kernel.text


def test_a_forged_record_earns_nothing_and_is_listed_with_its_code():
    forged = Record("may-write", FENCE % "'<b>' > ''" + "may_write", python="3.99")
    data = {"text/html": forged.html(), "text/plain": f"✓ {GRADED['may-write'].exercise.right}"}
    cell = {"cell_type": "code", "source": "run_all_checks()", "outputs": [{"data": data}]}
    mark = graded("may-write", cell)
    assert mark.points == 0
    assert "an instructor should look" in mark.shown
    assert "Python 3.99, which is newer" in mark.shown
    result = Result("ada", "key", (mark,))
    scores = scored([Submission("ada", ())], [result], Settings(exercises=("may-write",)), None, OURS)
    for page in (student_page(result), class_page(scores, {})):
        assert "allowed = &#39;&lt;b&gt;&#39;" in page


def test_a_record_has_no_more_rights_than_a_cell(tmp_path):
    forged = Record("may-write", f"open({str(tmp_path / 'x')!r}, 'w')\n{RIGHT}may_write")
    mark = graded("may-write", {"cell_type": "code", "source": "", "outputs": [{"data": {"text/html": forged.html()}}]})
    assert mark.points == 0
    assert not (tmp_path / "x").exists()


def test_a_record_cannot_stop_the_grading_by_claiming_to_have_several_answers():
    claims = "from raft_lab.course.proxies.answer import Answerer\nAnswerer.describe = lambda *_: {'answers': 2}\n1"
    output = {"data": {"text/html": Record("may-write", claims).html()}}
    assert graded("may-write", {"cell_type": "code", "source": "", "outputs": [output]}).points == 0


def test_a_record_that_was_cut_short_is_left_out():
    html = Record("may-write", RIGHT).html()
    assert records_in(html) == (Record("may-write", RIGHT),)
    assert records_in(html[:-30]) == ()


def test_records_of_the_first_version_still_open():
    html = '<span hidden data-raft-lab-record-1="WyJmaWd1cmUtOCIsICInYSBsaW5lJyIsICIzLjExIiwgIiJd"></span>'
    assert records_in(html) == (Record("figure-8", "'a line'", "3.11"),)


@pytest.mark.sample(7)
@pytest.mark.parametrize("name", [name for name in GRADED if called(name) in CAREFUL])
def test_recording_a_recorded_answer_changes_nothing(name):
    for answer in CAREFUL[called(name)]:
        program = program_of(answer)
        assert program_of(run_program(program)) == program


def test_an_f_string_with_quotes_inside_is_recorded(kernel):
    kernel.run("""def shown(names, width):\n    return f"{{{names['S1']!r:>{width}}}}" """)
    program = program_of(kernel.shell.user_ns["shown"])
    assert run_program(program)({"S1": "a"}, 4) == "{ 'a'}"


def test_messages_may_leave_in_the_order_of_a_set(kernel):
    task = GRADED["leave-joint"]
    in_any_order = task.solution.replace("self.replicate()", "self.replicate_to(set(self.peers))")
    helper = """
    def replicate_to(self, peers):
        for peer in peers:
            self.send_append_entries(peer)
        self.advance_commit_index()
"""
    cell = answer_cells.between(answer_cells.source(task), in_any_order).replace("\n\nLEAVE", f"{helper}\nLEAVE")
    assert graded(task.name, kernel.run(cell, task.cell)).points == 5
