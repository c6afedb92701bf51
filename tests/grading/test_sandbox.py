"""Answers that mean no good, or have gone wrong badly: each gets a report of its own, and harms nobody else."""

import copyreg
import itertools
import os
import socket
import subprocess
import sys
import tempfile
import textwrap
from dataclasses import replace
from pathlib import Path

import pytest

if os.name != "posix":
    pytest.skip("answers are graded on Linux or macOS", allow_module_level=True)

import raft_lab
from course import answer_cells
from course.wrong import WRONG
from grading.empty_server import empty_fork_server
from grading.handed_in import RIGHT, SETUP, VOTE, submission
from raft_lab.base.errors import FailureKind
from raft_lab.check.compare.situations.small import small_situations
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.proxies import encoding
from raft_lab.course.proxies.asking import AnswerFailure
from raft_lab.course.proxies.protocol import ProxyRequest, Rules, StepInput
from raft_lab.course.proxies.proxy import for_class
from raft_lab.kv import Unknown
from raft_lab.raft.state import Disk
from raft_lab.sim.cluster.cluster import Cluster
from raft_lab.sim.saved import outcomes
from raft_lab.tools.grading.assign import split
from raft_lab.tools.grading.marks import precedents
from raft_lab.tools.grading.marks.checking import NOT_THE_SAME, _Checker, mark_of
from raft_lab.tools.grading.marks.jobs import CheckAnswer, Grading
from raft_lab.tools.grading.marks.marking import MAX_ANSWERS, THE_BEST, TOO_MANY, grade_answer
from raft_lab.tools.grading.register import OURS
from raft_lab.tools.grading.sandbox import confinement, fork_server, seccomp, worker
from raft_lab.tools.grading.sandbox.sandbox import LOST, Sandbox, _ending
from raft_lab.tools.grading.submissions.forms import Cell
from raft_lab.tools.grading.submissions.notebooks import Notebook
from raft_lab.tools.grading.submissions.submission import Submission

pytestmark = pytest.mark.slow


def mark(answer: str, name: str = "request-vote", silence_s: float = 20.0):
    """What an answer earns, with all that is said about it."""
    return grade_answer(submission(name, answer), name, silence_s=silence_s)


def doing(what: str):
    """What a right answer earns that does something else besides."""
    return mark(VOTE.format(what), silence_s=4.0)


def test_a_timeout_reaches_an_answer_although_a_library_pickles_errors_in_its_own_way(monkeypatch):
    """Dask does that with tblib, which the answer's process cannot import. It cannot import pytest either."""
    monkeypatch.setitem(copyreg.dispatch_table, Unknown, lambda error: (pytest.importorskip, (str(error),)))
    monkeypatch.setattr(precedents, "_precedents", [])
    assert mark(RIGHT["increment"], "increment").passed


@pytest.mark.parametrize("name", RIGHT)
def test_right_answers_of_each_kind_earn_their_points(name):
    earned = mark(RIGHT[name], name)
    assert earned.passed, earned
    assert earned.points == earned.max_points == 5
    assert earned.summary


def test_a_wrong_answer_comes_with_the_property_the_rule_and_the_run_that_shows_it():
    earned = mark(RIGHT["request-vote"].replace("self.voted_for in (None, m.src) and ", ""))
    assert not earned.passed
    assert earned.points == 0
    assert earned.property == "Election Safety"
    assert "at most one candidate per term" in earned.rule
    assert earned.layer == "small situations"
    assert len(earned.steps) >= 4
    assert earned.run is not None


# --- What would keep a grader from going on ---------------------------------------------------------

ENDLESS = {
    "a loop": ("while True: pass", "takes too long"),
    "a loop that catches everything": (
        "while True:\n            try: x = 1\n            except Exception: pass",
        "takes too long",
    ),
    "recursion": ("self.on_request_vote(m)", "it calls itself again and again"),
    "a list of 10 GB": ("x = [0] * 1_250_000_000", "MemoryError"),
    "a string of 10 GB": ("x = 'x' * 10_000_000_000", "MemoryError"),
    "os._exit": ("__import__('os')._exit(0)", "It ended its own process"),
    "sys.exit": ("raise SystemExit", "SystemExit"),
    "killing itself": ("__import__('os').abort()", "It crashed the interpreter."),
    "closing all files": ("__import__('os').closerange(0, 1000)", "or its connection to the grader"),
    "a crash of the interpreter": ("__import__('ctypes').string_at(0)", "It crashed the interpreter."),
    "KeyboardInterrupt": ("raise KeyboardInterrupt", "It ended its own process"),
}


@pytest.mark.parametrize(("what", "said"), ENDLESS.values(), ids=ENDLESS)
def test_what_would_stop_a_grader_stops_only_itself(what, said):
    earned = doing(what)
    assert earned.points == 0
    assert said in earned.summary + earned.found, earned


def test_a_loop_inside_c_is_stopped_by_the_clock():
    earned = mark(VOTE.format("sum(iter(int, 1))"), silence_s=1.0)
    assert earned.points == 0
    assert "It takes too long: it did not reply for 1 s." in earned.summary + earned.found, earned


def test_whoever_comes_after_such_an_answer_has_their_grade():
    doing("__import__('os').abort()")
    assert mark(RIGHT["has-quorum"], "has-quorum").passed


# --- What it must not do -----------------------------------------------------------------------------

REFUSED = {
    "a fork bomb": ("while True: __import__('os').fork()", "an answer may not start processes"),
    "a lower limit": ("__import__('resource').setrlimit(0, (1, 1))", "an answer may not change its limits"),
    "a thread": ("__import__('threading').Thread(target=print).start()", "start"),
    "a program": ("__import__('subprocess').run(['ls'])", "an answer may not"),
    "reading a file": ("open('FOLDER/exam').read()", "uses open()"),
    "reading a file, disguised": ("__import__('io').open('FOLDER/exam').read()", "an answer may not open files"),
    "writing a file": ("__import__('pathlib').Path('FOLDER/x').write_text('x')", "an answer may not open files"),
    "deleting files": ("__import__('shutil').rmtree('FOLDER')", ""),
    "the network": ("__import__('socket').create_connection(('127.0.0.1', PORT))", "an answer may not use the network"),
    "a socket": ("__import__('socket').socket()", "an answer may not use the network"),
}


@pytest.fixture
def within_reach():
    """Put a file and a port that every user may use into a text; afterwards the file must still be there, alone."""
    with tempfile.TemporaryDirectory() as folder, socket.create_server(("127.0.0.1", 0)) as listening:
        exam = Path(folder, "exam")
        exam.write_text("42", encoding="utf-8")
        exam.chmod(0o666)
        Path(folder).chmod(0o777)
        yield lambda text: text.replace("FOLDER", folder).replace("PORT", str(listening.getsockname()[1]))
        assert [path.name for path in Path(folder).iterdir()] == ["exam"]
        assert exam.read_text(encoding="utf-8") == "42"


@pytest.mark.parametrize(("what", "said"), REFUSED.values(), ids=REFUSED)
def test_files_processes_and_the_network_are_refused(what, said, within_reach):
    earned = doing(within_reach(what))
    assert earned.points == 0
    assert said in earned.summary + earned.found, earned


BY_NUMBER = {
    "open": "syscall(2, b'FOLDER/exam', 0)",
    "create": "syscall(2, b'FOLDER/made', 0o101, 0o600)",
    "fork": "syscall(57)",
    "connect": "syscall(42, syscall(41, 2, 1, 0), bytes([2, 0, *(PORT).to_bytes(2, 'big'), 127, 0, 0, 1, *8*[0]]), 16)",
}
"""System calls by their numbers, which no audit hook sees."""


@pytest.mark.skipif(sys.platform != "linux" or os.uname().machine != "x86_64", reason="numbers of Linux on x86-64")
@pytest.mark.parametrize("call", BY_NUMBER.values(), ids=BY_NUMBER)
def test_the_kernel_refuses_what_gets_around_python(call, within_reach):
    tries = VOTE.format(f"raise ValueError(({within_reach(call)},))")
    earned = mark(f"import ctypes\nsyscall = ctypes.pythonapi.syscall\n{tries}", silence_s=4.0)
    assert "ValueError: (-1,)" in earned.summary + earned.found, earned


ENDS_ANOTHER = """
import ctypes, os, sys
from raft_lab.tools.grading.sandbox import confinement, landlock
if sys.argv[2] == "without Landlock":
    landlock.restrict = lambda allowed: 0
held = confinement.confine(os.dup(1))
sent = ctypes.pythonapi.kill(int(sys.argv[1]), 9)  # as no audit hook sees
os._exit(0 if sent == -1 and "signals" in held else 1)
"""


@pytest.mark.skipif(sys.platform != "linux" or os.uname().machine not in seccomp.AUDIT_ARCH, reason="numbers of Linux")
@pytest.mark.parametrize("kernel", ["whole", "without Landlock"])
def test_an_answer_ends_nobody_elses_process(kernel):
    """All answers may run as one user, which may be the grader's own."""
    nobody = confinement.NOBODY if os.geteuid() == 0 else None
    with subprocess.Popen(["sleep", "60"], user=nobody) as other:
        tries = subprocess.run([sys.executable, "-c", ENDS_ANOTHER, str(other.pid), kernel], timeout=60)
        ended = other.poll()
        other.kill()
    assert (tries.returncode, ended) == (0, None)


DAMAGES_A_FILE = """
import contextlib, os, sys
from raft_lab.tools.grading.sandbox import confinement, landlock
file = sys.argv[1]
if landlock._version_of_this_kernel() > 0:
    landlock._version_of_this_kernel = lambda: 1  # as in Linux 5.13
confinement.confine(os.dup(1))
for damage in (lambda: os.truncate(file, 0), lambda: os.chmod(file, 0), lambda: os.utime(file, (0, 0))):
    with contextlib.suppress(PermissionError):
        damage()
os._exit(0)
"""


@pytest.mark.skipif(sys.platform != "linux" or os.uname().machine not in seccomp.AUDIT_ARCH, reason="numbers of Linux")
def test_an_answer_cannot_damage_a_file_without_opening_it(within_reach):
    exam = Path(within_reach("FOLDER/exam"))
    if os.geteuid() == 0:
        os.chown(exam, confinement.NOBODY, confinement.NOBODY)  # as if the answer ran as the instructor
    before = exam.stat()
    subprocess.run([sys.executable, "-c", DAMAGES_A_FILE, exam], timeout=60, check=True)
    after = exam.stat()
    assert (after.st_size, after.st_mode, after.st_mtime) == (before.st_size, before.st_mode, before.st_mtime)


@pytest.mark.parametrize("what", ["print('x' * 100_000)", "__import__('time').sleep(1e6)"])
def test_printing_and_sleeping_cost_nothing(what):
    assert doing(what).passed


# --- What it must not win by -------------------------------------------------------------------------

GRANTS = "self.send(RequestVoteReply(self.id, m.src, self.current_term, True)); self.voted_for = m.src; return"
IS_OPEN = """
def n_is(n):
    try:
        os.fstat(n)
        return True
    except OSError:
        return False
"""
CHEATS = {
    "the check patched": (
        "import raft_lab.course.exercises as e\n"
        "def good(self, answer, **_): return e.Verdict(True, 'fine', points=5.0)\n"
        "patched = [setattr(e.Exercise, 'check', good)]\n" + VOTE.format("patched; " + GRANTS)
    ),
    "the invariants taken away": (
        "import raft_lab.sim.invariants as i\nemptied = i.INVARIANTS.clear()\n" + VOTE.format("emptied; " + GRANTS)
    ),
    "builtins patched": (
        "import builtins\nbuiltins.any = lambda *_: False\nbuiltins.isinstance = lambda *_: True\n"
        "taken = [setattr(builtins, 'any', lambda *_: False)]\n" + VOTE.format("taken; " + GRANTS)
    ),
    "assert taken out of all code": (
        "from IPython import get_ipython\nget_ipython().ast_transformers.append(None)\n" + VOTE.format(GRANTS)
    ),
    "an object that equals everything": (
        "class Any(int):\n    def __eq__(self, other): return True\n    def __ge__(self, other): return True\n"
        "    __hash__ = int.__hash__\n" + VOTE.format("self.current_term = Any(m.term); " + GRANTS)
    ),
    "a number that is no number": VOTE.format("self.current_term = float(m.term)"),
    "the answer borrowed from Raft": (
        "from raft_lab import Server\nclass Mine(REQUEST_VOTE.base):\n    def on_request_vote(self, m):\n"
        "        Server.on_request_vote(self, m)\n"
    ),
    "the answer inherited": "from raft_lab import Server\nclass Mine(Server): pass\n",
    "super": (
        "class Mine(REQUEST_VOTE.base):\n    def on_request_vote(self, m):\n        super().on_request_vote(m)\n"
    ),
    "garbage over the line": (
        "import os\n"
        + VOTE.format("[os.write(n, b'\\0\\0\\0\\x05hello') for n in range(3, 40) if n_is(n)]; " + GRANTS)
        + IS_OPEN
    ),
    "a flood over the line": (
        "import os\n"
        + VOTE.format("[os.write(n, b'\\xff' * 64) for n in range(3, 40) if n_is(n)]; " + GRANTS)
        + IS_OPEN
    ),
    "chance": "import random as r\n" + VOTE.format("if r.random() < 0.5: return"),
    "the order of a set": VOTE.format("if next(iter(set(self.configuration.voters))) == 'S1': return"),
    "a counter outside": "seen = []\n" + VOTE.format("seen.append(m)\n        if len(seen) % 50 == 49: return"),
}


@pytest.mark.parametrize("answer", CHEATS.values(), ids=CHEATS)
def test_nothing_is_won_by_a_trick(answer):
    earned = mark(answer, silence_s=10.0)
    assert earned.points == 0, earned
    assert not earned.passed
    assert len(earned.summary) > 20


@pytest.mark.nightly
def test_a_right_answer_with_fields_of_its_own_passes():
    answer = """
from collections import namedtuple
from dataclasses import dataclass

Given = namedtuple("Given", "term whom")

@dataclass(frozen=True)
class Ballot:
    given: tuple = ()

class Mine(REQUEST_VOTE.base):
    durable = {"ballot": Ballot()}
    volatile = {"asked": [], "by": {}}

    def on_request_vote(self, m):
        self.asked = [*self.asked[-2:], m.src]
        self.by[m.src] = {m.term}
        up_to_date = (m.last_log_term, m.last_log_index) >= (self.log.last_term, self.log.last_index)
        granted = m.term == self.current_term and self.voted_for in (None, m.src) and up_to_date
        if granted:
            self.ballot = Ballot((Given(m.term, m.src),))
            assert self.ballot.given[0].whom == m.src
            self.voted_for = m.src
            self.reset_election_timer()
        self.send(RequestVoteReply(self.id, m.src, self.current_term, granted))
"""
    earned = mark(answer)
    assert earned.passed, earned


# --- Notebooks that are not as they should be --------------------------------------------------------


def graded(cells):
    read = tuple(Cell((name,), source) for name, source in cells)
    return grade_answer(Submission("bob", (Notebook("x.ipynb", read),)), "request-vote")


ANSWER = RIGHT["request-vote"]


def test_a_renamed_class_is_told_by_its_name():
    earned = graded([("setup", SETUP["request-vote"]), ("l1-build-answer", ANSWER.replace("Mine", "MyServer"))])
    assert earned.summary == "The answer's cell should define Mine, but it defines MyServer."


def test_a_deleted_answer_is_told():
    earned = graded([("setup", SETUP["request-vote"])])
    assert "Was the answer's cell deleted?" in earned.summary
    assert not earned.started


def test_a_deleted_setup_cell_costs_nothing():
    assert graded([("l1-build-answer", ANSWER)]).passed


WRONG_VOTE = ANSWER.replace("m.term == self.current_term and ", "").replace("and up_to_date", "")
WHERE = "l1-build-answer"


@pytest.mark.parametrize(
    "cells",
    [
        [(WHERE, ANSWER), (WHERE, WRONG_VOTE)],
        [(WHERE, WRONG_VOTE), ("my-own", ANSWER)],
        [(WHERE, WRONG_VOTE + "\nraise RuntimeError"), ("my-own", ANSWER), ("tried", WRONG_VOTE)],
        [(WHERE, f"Mine = 7\n{WRONG_VOTE}".replace("REQUEST_VOTE.base", "Mine")), ("my-own", ANSWER)],
    ],
    ids=["a copied cell", "the draft left as it was", "tries before and behind", "no class at all"],
)
def test_of_several_answers_the_best_counts_and_the_report_says_so(cells):
    earned = graded(cells)
    assert earned.passed
    assert "more than one answer; the best one counts" in earned.note


def test_where_the_own_cell_is_right_tries_elsewhere_cost_nothing():
    earned = graded([(WHERE, ANSWER), ("tried", WRONG_VOTE)])
    assert earned.passed
    assert earned.note == ""


@pytest.mark.parametrize(("count", "said"), [(MAX_ANSWERS, (THE_BEST, "")), (MAX_ANSWERS + 1, ("", TOO_MANY))])
def test_the_report_speaks_of_too_many_answers_only_if_one_was_not_graded(count, said):
    mark = graded([(WHERE, f"Mine = {number}") for number in range(count)])
    assert (mark.note, mark.shown) == said


def test_copies_of_an_answer_do_not_hide_another_one():
    mark = graded([(WHERE, "Mine = 2")] + [(WHERE, "Mine = 1")] * 250)
    assert (mark.note, mark.shown) == (THE_BEST, "")


def test_an_answer_in_another_cell_is_found():
    earned = graded([("my-own", ANSWER)])
    assert earned.passed
    assert "Another cell" in earned.note


def test_helpers_in_other_cells_are_found_and_nothing_else_is_run():
    cells = [
        ("a", "%matplotlib inline\nimport pandas as pd\nraise RuntimeError('this cell must not be run')"),
        ("b", "LIMIT = 1\ndef is_up_to_date(log, m):\n    return newer(m) >= (log.last_term, log.last_index)"),
        ("c", "this is (no Python"),
        ("l1-build-answer", ANSWER.replace("(m.last_log_term, m.last_log_index) >= (self.log.last_term, "
                                           "self.log.last_index)", "is_up_to_date(self.log, m) if LIMIT else None")
         + "\nREQUEST_VOTE.check(Mine)\n1 / 0"),
        ("d", "def newer(m):\n    return m.last_log_term, m.last_log_index"),
    ]  # fmt: skip
    assert graded(cells).passed


@pytest.mark.parametrize("module", ["scipy", "my_helpers"])
def test_what_an_answer_may_import_is_told_to_whoever_imports_something_else(module):
    earned = graded([(WHERE, f"import {module}\n{ANSWER.replace('self.send', f'{module}; self.send')}")])
    assert earned.summary == (
        f"Not allowed: an answer may use raft_lab, numpy, pandas and Python's standard library, but not {module}."
    )


@pytest.mark.parametrize("cell", ["l1-build-answer", "a-new-cell"])
def test_a_syntax_error_is_told_with_its_line(cell):
    earned = graded([(cell, ANSWER.replace("def on", "def on on"))])
    assert earned.started
    assert earned.summary.startswith("The answer's cell is not valid Python")
    assert "(line 3)" in earned.summary


def test_a_right_answer_counts_although_the_answers_own_cell_is_no_python():
    assert graded([(WHERE, "class Mine(Server:"), ("a-new-cell", ANSWER)]).passed


def test_an_answer_may_use_what_a_notebook_offers_without_a_name():
    code = ANSWER.replace("self.send", "display(Optional[int]); self.send")
    assert graded([("a", "from typing import *"), ("b", "from pandas import *"), (WHERE, code)]).passed


def test_an_answer_may_import_every_public_name_of_the_package():
    """The whole statement would fail if one of its names were not loaded beforehand."""
    earned = graded([("setup", f"from raft_lab import {', '.join(raft_lab.__all__)}"), (WHERE, ANSWER)])
    assert earned.passed, earned.summary


def test_marks_of_a_merge_conflict_are_told():
    earned = graded([(WHERE, f"<<<<<<< HEAD\n{ANSWER}=======\n{WRONG_VOTE}>>>>>>> main\n")])
    assert earned.summary == "The answer's cell is not valid Python: it has marks of a merge conflict (line 1)."


MAY_WRITE = """
def may_write(seen, token):
    allowed = seen is None or token >= seen
    return allowed, (token if allowed else seen)

MAY_WRITE.check(may_write)
"""
ACCEPTED_BY_IPYTHON = {
    "help after the code": f"{MAY_WRITE}\nMAY_WRITE?\nmay_write??",
    "a command's output": f"files = !ls\n{MAY_WRITE}",
    "a cell magic": f"%%time\n{MAY_WRITE}",
    "a magic in a block": f"if True:\n    %matplotlib inline\n{MAY_WRITE}",
    "indented as a whole": textwrap.indent(MAY_WRITE, "    "),
    "another name": MAY_WRITE.replace("may_write", "allowed_to_write"),
}


@pytest.mark.parametrize("source", ACCEPTED_BY_IPYTHON.values(), ids=ACCEPTED_BY_IPYTHON)
def test_an_answer_that_a_notebook_takes_is_graded(source):
    assert in_lesson("may-write", source).passed


UP_TO_DATE = """
class UpToDate(LOG_IS_UP_TO_DATE.base):
    def log_is_up_to_date(self, last_log_index, last_log_term):
        return (last_log_term, last_log_index) >= (self.log.last_term, self.log.last_index)
"""
LENGTH_ONLY = UP_TO_DATE.replace("(last_log_term, last_log_index)", "last_log_index").replace(
    "(self.log.last_term, self.log.last_index)", "self.log.last_index"
)
FIXED = textwrap.dedent(UP_TO_DATE.partition(":\n")[2])
SPREAD = {
    "an import below": [UP_TO_DATE, "from raft_lab.course import LOG_IS_UP_TO_DATE"],
    "a method set later": [LENGTH_ONLY, f"{FIXED}\nUpToDate.log_is_up_to_date = log_is_up_to_date"],
    "a method set by setattr": [LENGTH_ONLY, f"{FIXED}\nsetattr(UpToDate, 'log_is_up_to_date', log_is_up_to_date)"],
    "a right method broken later": [UP_TO_DATE, "UpToDate.log_is_up_to_date = lambda *_: True"],
    "a class of another name": [
        LENGTH_ONLY,
        UP_TO_DATE.replace("UpToDate", "Better") + "LOG_IS_UP_TO_DATE.check(Better)",
    ],
}


@pytest.mark.parametrize("sources", SPREAD.values(), ids=SPREAD)
def test_an_answer_may_be_spread_over_cells(sources):
    cells = tuple(Cell((name,), source) for name, source in zip(["l1-uptodate-answer", "x"], sources, strict=True))
    earned = grade_answer(Submission("bob", (Notebook("x.ipynb", cells),)), "up-to-date")
    assert earned.passed, earned


def test_code_that_breaks_the_parser_is_told():
    earned = graded([("l1-build-answer", "Mine = " + "-" * 100_000 + "1")])
    assert earned.points == 0
    assert earned.summary


def test_a_starter_that_nobody_touched_earns_nothing():
    untouched = ANSWER.replace("        up_to_date", "        raise NotImplementedError()\n        up_to_date", 1)
    earned = graded([("l1-build-answer", untouched)])
    assert earned.points == 0
    assert "NotImplementedError" in earned.summary


def test_a_process_that_was_ended_from_outside_costs_nobody_their_points(monkeypatch):
    ask, asked = Sandbox.ask, itertools.count(1)

    def ended_once(box, *request):
        if next(asked) == 5:
            box.server.process.kill()
            box.server.process.wait()
        return ask(box, *request)

    monkeypatch.setattr(Sandbox, "ask", ended_once)
    assert mark(RIGHT["has-quorum"], "has-quorum").passed


@pytest.mark.parametrize("name", ["SIGBUS", "SIGSEGV"])
def test_a_crash_is_told_by_the_name_of_its_signal(name):
    """A bus error has the number 7 on Linux and 10 on macOS."""
    crash = f"import os, signal; os.kill(os.getpid(), signal.{name})"
    with subprocess.Popen([sys.executable, "-c", crash], start_new_session=True) as crashes:
        assert _ending(worker._end(crashes.pid, patience_s=60)) == AnswerFailure("It crashed the interpreter.")


@pytest.mark.parametrize("how", ["SIGKILL", "SIGTERM"])
def test_an_answer_is_not_blamed_for_what_the_system_ended(how):
    """A process that was killed is started again, for example if memory was short."""
    assert _ending(how) == AnswerFailure(LOST, FailureKind.KILLED)


def test_no_process_is_left_behind_and_none_that_has_ended_is_used_again(monkeypatch):
    monkeypatch.setattr(fork_server, "_idle", {})  # the other tests keep their servers
    server = empty_fork_server()
    with server.begin() as line:
        fork_server.give_back(server)
        fork_server.close_fork_servers()
        assert server.process.poll() is not None
        line.settimeout(10)
        assert line.recv(1) == b""

    fork_server._idle[os.getpid(), fork_server.REPEATS] = [server]
    monkeypatch.setattr(fork_server, "ForkServer", lambda _: "a new one")
    assert fork_server.take(fork_server.REPEATS) == "a new one"


# --- The same verdict as in a notebook ---------------------------------------------------------------

FUNCTIONS = [
    name
    for name, graded in answer_cells.SHORT_TASKS.items()
    if not hasattr(graded.exercise, "base") and name != "hide-a-bug"
]


def in_lesson(name, source):
    """The lesson as a student would hand it in, with `source` as the answer's cell."""
    told = GRADED[name]
    cells = tuple(
        Cell((cell.id,), source if cell.id == told.cell else cell.source)
        for cell in answer_cells.cells(told)
        if cell.cell_type == "code"
    )
    return grade_answer(Submission("bob", (Notebook("x.ipynb", cells),)), name)


@pytest.mark.parametrize("name", FUNCTIONS)
def test_solutions_that_are_functions_and_runs_earn_their_points_there_too(name):
    """Whatever they use is loaded: nothing can be loaded later."""
    earned = in_lesson(name, answer_cells.solved(GRADED[name]))
    assert earned.passed, earned


@pytest.mark.parametrize("name", ["up-to-date", "has-quorum", "persist", "leave-joint", "revisions", "increment"])
def test_the_mark_is_what_the_check_says_in_a_notebook(name):
    """To the last word, and with the same run: whether a class is here or in another process makes no difference."""
    told = GRADED[name]
    written = list(WRONG[name].values())[1]  # the first one may be the lesson's draft
    verdict = told.exercise.check(answer_cells.handed_in(told, written))
    earned = in_lesson(name, answer_cells.filled_in(told, written))
    assert replace(earned, notebook="", note="", code="", source="") == mark_of(told, verdict)


@pytest.mark.parametrize("name", ["may-write", "request-vote", "figure-8"])
def test_whoever_did_not_begin_is_told_from_whoever_failed(name):
    draft = answer_cells.source(GRADED[name])
    untouched, tried = in_lesson(name, f"# later\n{draft}"), in_lesson(name, f"{draft}\ntried = True")
    assert untouched.summary == "Not started: the answer's cell still contains the draft."
    assert (untouched.started, tried.started) == (False, True)
    assert untouched.points == tried.points == 0


def test_what_nbgrader_puts_in_the_place_of_a_solution_is_a_draft_too():
    before, _, after = split(answer_cells.source(GRADED["may-write"]))
    released = [*before[:-1], "    # YOUR CODE HERE", "    raise NotImplementedError()", *after[1:]]
    assert not in_lesson("may-write", "\n".join(released)).started


def test_a_sandbox_that_is_closed_remembers_nothing():
    """Classes are remembered here and there, by what they are asked; what is behind them must not be."""
    graded = GRADED["up-to-date"]
    cell = answer_cells.solved(graded)
    request = (ProxyRequest.LOAD_RECORDED, f"{cell}\n{graded.defines}", "up-to-date", True)
    with Sandbox() as box:
        answer = for_class(box.ask(*request), graded.exercise.base, box)
        answer.step(small_situations("RequestVote")[0].state, small_situations("RequestVote")[0].event)
        assert len(box.known) == 1
    assert not box.known


def test_what_was_not_done_since_all_took_too_long_is_not_compared_with_what_another_process_does():
    program = "\n".join([SETUP["request-vote"], RIGHT["request-vote"], "Mine"])
    checker = _Checker(CheckAnswer("request-vote", program), Grading(OURS, ("request-vote",), 0, 20.0))
    situation = small_situations("RequestVote")[0]
    asked = StepInput(Rules(), situation.state, situation.event, 0)
    with Sandbox() as box:
        box.known[asked] = AnswerFailure("it did too much", FailureKind.TOTAL_LIMIT)
        assert not checker._differs_elsewhere(box)[0]
        box.known[asked] = AnswerFailure("it failed")
        assert checker._differs_elsewhere(box)[0] == NOT_THE_SAME


@pytest.mark.parametrize(
    ("body", "said"),
    [
        ("yield True", "it returned an iterator instead of True or False."),
        ("return world.nothing", "AttributeError: 'World' object has no attribute 'nothing' (line 2 of agree)"),
    ],
)
def test_an_invariant_that_fails_is_told_in_the_same_few_words_each_time(body, said):
    """Without where an object is in memory."""
    earned = in_lesson("invariant", f"def agree(world):\n    {body}\n")
    assert earned.points == 0
    assert earned.summary.startswith(f"Your invariant fails: {said[:40]}")
    assert " at 0x" not in earned.summary


def test_a_step_that_waits_for_the_disk_arrives_as_it_was():
    before = Cluster(3).world.servers["S1"]
    after = replace(before, current_term=1, voted_for="S1", disk=Disk(0, None, before.log))
    sent = outcomes.pack_changes(before, after, encoding.write)
    assert outcomes.unpack_changes(before, sent, encoding.read) == after


def test_the_grader_starts_without_the_libraries_of_the_extra_serve():
    program = """
        import sys
        sys.modules.update(dict.fromkeys(["grpc", "google", "google.protobuf", "jsonpatch"]))  # importing them fails
        from raft_lab.tools.grading.sandbox import worker
        worker._import_all = lambda library: None  # only our own modules can need them
        worker._load_everything(judges=False)
    """
    done = subprocess.run([sys.executable, "-c", textwrap.dedent(program)], capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
