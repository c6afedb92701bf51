"""Recording changes nothing that code does, and each value that it keeps is the one that Python computed."""

import contextlib
import io
import pdb
import runpy
import sys
import threading
import traceback
from collections import defaultdict

import pytest

from check.changes import edited_page, subclass
from guard.random_python import plain_and_witness, random_function, run_as_cell
from raft_lab import Cluster
from raft_lab.guard.tracing.building import TraceBuilder, trace_from
from raft_lab.guard.tracing.listing import lines_of
from raft_lab.guard.tracing.recording import record
from raft_lab.guard.tracing.sites import Listener, SiteKind
from raft_lab.guard.tracing.twins import twins_for

SEEDS = [
    pytest.param(range(5), id="a few"),
    pytest.param(range(5, 80), id="more", marks=pytest.mark.slow),
    pytest.param(range(80, 2000), id="many", marks=pytest.mark.nightly),
]
ARGUMENTS = [(1, 2), (0, 3), (5, -1)]


def all_that_happens(cell, arguments):
    """Return the result or the error of a cell's function, its side effects, and what it prints."""
    cell["effects"].clear()
    with contextlib.redirect_stdout(io.StringIO()) as printed:
        try:
            result = cell["run"](*arguments)
        except Exception as error:
            places = traceback.extract_tb(error.__traceback__)
            result = repr(error), [(each.name, each.lineno, each.colno, each.end_colno) for each in places]
    return result, list(cell["effects"]), printed.getvalue()


def true_values(witness, arguments):
    """Return the values of each marked expression in order, each as Python prints it at that moment."""
    values = defaultdict(list)

    def tell(value, *place):
        values[place].append(repr(value))
        return value

    all_that_happens(run_as_cell(witness, tell=tell), arguments)
    return values


def is_constant(source, line, start, end):
    """Return whether an expression has only numbers. Python works it out beforehand, and no listing shows it."""
    return not any(map(str.isalpha, source.splitlines()[line - 1][start:end]))


def recorded_values(trace):
    values = defaultdict(list)
    pairs = [(node, seen) for visit in trace.visits for node, rounds in visit.seen.items() for seen in rounds]
    for node, seen in sorted(pairs, key=lambda pair: pair[1].moment):
        values[node.lineno, node.col_offset, node.end_col_offset].append(seen.text)
    return values


def lines_that_a_debugger_sees(cell, arguments):
    lines = []

    def on_event(frame, event, _):
        if frame.f_code.co_name != "run":
            return None
        if event == "line" and lines[-1:] != [frame.f_lineno]:
            lines.append(frame.f_lineno)
        return on_event

    earlier = sys.gettrace()
    sys.settrace(on_event)
    try:
        all_that_happens(cell, arguments)
    finally:
        sys.settrace(earlier)
    return lines


@pytest.mark.parametrize("seeds", SEEDS)
def test_random_python_does_the_same_and_shows_its_true_values(seeds):
    compared = 0
    for seed in seeds:
        plain, witness = plain_and_witness(random_function(seed))
        cell = run_as_cell(plain)
        for arguments in ARGUMENTS:
            usual = all_that_happens(cell, arguments)
            with record(cell["run"]) as recorder:
                assert all_that_happens(cell, arguments) == usual, (seed, plain)
            trace = trace_from(recorder.recording())
            recorded, true = recorded_values(trace), true_values(witness, arguments)
            for place, values in true.items():
                if is_constant(plain, *place):
                    continue
                short = [text if len(text) <= 60 else "" for text in values]
                texts = [text.replace("_", "") for text in recorded[place]]  # long numbers are grouped
                assert texts == short, (seed, place, plain)
                compared += len(values)
            assert lines_of(trace).obstacle == ""
    assert compared > 30 * len(seeds)


@pytest.mark.parametrize("seeds", SEEDS)
def test_a_debugger_stops_at_the_same_lines_of_random_python(seeds):
    for seed in seeds:
        plain, _ = plain_and_witness(random_function(seed))
        cell = run_as_cell(plain)
        usual = lines_that_a_debugger_sees(cell, ARGUMENTS[0])
        with record(cell["run"]):
            assert set(lines_that_a_debugger_sees(cell, ARGUMENTS[0])) == set(usual), (seed, plain)


@pytest.mark.external
def test_coverage_finds_the_same_lines_in_random_python(tmp_path):
    coverage = pytest.importorskip("coverage")

    def covered(path, cell, context):
        measuring = coverage.Coverage(data_file=None, config_file=False, include=[str(path)])
        with measuring.collect(), context:
            happened = all_that_happens(cell, ARGUMENTS[0])
        return happened, measuring.analysis(str(path))[2]

    for seed in range(5):
        path = tmp_path / f"random_{seed}.py"
        path.write_text(plain_and_witness(random_function(seed))[0], encoding="utf-8")
        cell = runpy.run_path(str(path))
        assert covered(path, cell, record(cell["run"])) == covered(path, cell, contextlib.nullcontext())


def test_each_thread_records_only_its_own_call():
    cell = run_as_cell("def run(name, meeting):\n    meeting.wait(10)\n    print(name)\n    meeting.wait(10)\n")
    original, meeting, printed = cell["run"].__code__, threading.Barrier(3), {}

    def recording(name):
        with record(cell["run"]) as recorder:
            cell["run"](name, meeting)
        printed[name] = [visit.printed for visit in trace_from(recorder.recording()).visits]

    threads = [threading.Thread(target=recording, args=[name]) for name in ("one", "two")]
    for thread in threads:
        thread.start()
    cell["run"]("unrecorded", meeting)
    for thread in threads:
        thread.join()

    assert printed == {"one": ["", "one\n", ""], "two": ["", "two\n", ""]}
    assert cell["run"].__code__ is original


def test_a_page_with_a_lambda_in_a_field_gets_the_states_of_its_plain_code():
    server = edited_page(
        ("        self.commit_index = 0", "        self.rank = None\n        self.commit_index = 0"),
        ("        self.current_term += 1", "        self.current_term += 1\n        self.rank = lambda term: term + 1"),
    )
    cluster = Cluster(3, server=server)
    before = cluster.world

    step = cluster.timeout("S1")

    assert any("self.rank = lambda" in line.text for line in step.lines)
    assert step.world.servers == step.action.perform(before, 0).world.servers


def test_a_look_from_a_debuggers_prompt_shows_the_lines():
    cluster = Cluster(3)
    cluster.timeout("S1")
    typed, shown = io.StringIO("p str(cluster.now.lines)\ncontinue\n"), io.StringIO()

    pdb.Pdb(stdin=typed, stdout=shown, nosigint=True, readrc=False).runcall(lambda cluster: None, cluster)

    assert "self.current_term = 1" in shown.getvalue()
    assert "self.current_term = 1" in str(cluster.now.lines)


def test_closures_private_names_and_super_work_in_a_twin():
    server = subclass(
        "def make(step):\n"
        "    class Mine(Server):\n"
        "        __extra = 3\n"
        "        def next_election_term(self):\n"
        "            return super().next_election_term() + self.__extra + step\n"
        "    return Mine\n"
        "Mine = make(10)"
    )
    step = Cluster(3, server=server).timeout("S1")

    assert step.world.servers["S1"].current_term == 14
    assert "self.__extra = 3; step = 10 → returns 14" in str(step.lines)


def test_a_listener_can_flip_a_condition_and_skip_a_line():
    cell = run_as_cell("def run(a):\n    if a > 0:\n        return 'big'\n    a = 7\n    return a\n")

    class Switching(Listener):
        def value(self, site, value):
            return not value if site.kind is SiteKind.TEST else value

        def begin(self, site):
            return site.text != "a = 7"

    with twins_for(cell["run"]).heard_by(Switching()):
        assert cell["run"](1) == 1
    assert cell["run"](1) == "big"


def test_a_line_knows_the_lines_that_it_depends_on():
    cell = run_as_cell("def run(a):\n    b = a\n    c = 5\n    if a > 9:\n        return 0\n    return b + 1\n")
    with record(cell["run"]) as recorder:
        cell["run"](1)

    last = trace_from(recorder.recording()).visits[-1]

    assert ([each.text.strip() for each in last.sources], [each.number for each in last.controls()]) == (["b = a"], [4])


ELECTOR = """
def read():
    return (yield "read")
def elector(clock):
    while True:
        try:
            now = clock()
            revision = yield from read()
            seen_at = now + revision
        except TimeoutError:
            seen_at = None
        yield seen_at
"""


def test_a_value_of_a_generator_leads_to_its_line_in_an_earlier_turn():
    elector, builder = run_as_cell(ELECTOR)["elector"], TraceBuilder()
    with record(elector):
        program = elector(iter([100, 200]).__next__)
    turns = []
    for turn in (program.__next__, lambda: program.send(7), program.__next__, lambda: program.throw(TimeoutError())):
        with record(elector) as recorder:
            turn()
        turns.append(builder.add(recorder.recording()))

    [now, revision] = (rounds[0] for rounds in list(turns[1][0].seen.values())[:2])
    assert (now.value, now.origin.visit.text.strip(), now.origin.visit in turns[0]) == (100, "now = clock()", True)
    assert (revision.value, revision.origin.name) == (7, "revision")
    assert [visit.text.strip() for visit in turns[3]] == ["except TimeoutError:", "seen_at = None", "yield seen_at"]
