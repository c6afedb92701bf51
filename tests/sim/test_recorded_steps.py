"""The lines of a step are those of its run. They are whole, and looking at them runs nothing of the user's."""

import importlib
import os
import re
import subprocess
import sys
import textwrap

import pytest
from IPython.display import display

from check.changes import edited_page, subclass
from raft_lab import Cluster, HandlerError, Server
from raft_lab.guard.checks_at_work import checking
from raft_lab.guard.printing import searching
from raft_lab.guard.side_effects import changes_only_its_server
from raft_lab.guard.tracing.disclosure import NO_ANSWERS_VARIABLE
from raft_lab.sim.actions import Timeout
from raft_lab.sim.why.steps import REPEATED, recording_of, trace_of, trace_of_action
from raft_lab.view.workbench.functions import FunctionTable
from raft_lab.view.workbench.step_code import encode_code


def server_with(body, above="", members=""):
    """Return a class whose handler of a timeout has these lines."""
    handler = textwrap.indent(textwrap.dedent(body).strip(), " " * 8)
    members = textwrap.indent(textwrap.dedent(members), " " * 4)
    return subclass(f"{above}\nclass Mine(Server):\n{members}\n    def on_election_timeout(self):\n{handler}")


def timed_out(*texts, **more):
    cluster = Cluster(3, server=server_with(*texts, **more))
    cluster.timeout("S1")
    return cluster


def values_in(text, cluster):
    [line] = (line for line in cluster.now.lines if text in line.text)
    return line.values


def globals_of(cluster):
    return cluster.world.behaviour.on_election_timeout.__globals__


def blocks_of(step):
    table = FunctionTable()
    return [table.encoded[each["function"]] | each for each in encode_code(step, trace_of(step), table)["blocks"]]


# The values are those of the run


def test_an_old_step_keeps_its_globals_and_its_helpers():
    cluster = timed_out("allowed = helper() < LIMIT", "LIMIT = 5\ndef helper():\n    return 1")

    globals_of(cluster).update(LIMIT=900, helper=lambda: 2)

    assert values_in("allowed", cluster) == "helper() = 1; LIMIT = 5 → allowed = True"
    assert values_in("return 1", cluster) == "→ returns 1"


@pytest.mark.parametrize(
    ("body", "values"),
    [
        ("x = any(v > 2 for v in [3, 1, 0, 7])", "v = 3 → x = True"),
        ("x = [p for p in self.peers if p != 'S2']", "p = 'S2', then 'S3' → x = ['S3']"),
        (
            "x = [t for t in (5, 0, 0) if t > self.current_term]",
            "t = 5, then 0, then 0; self.current_term = 0 → x = [5]",
        ),
        ("x = (self.commit_index for _ in 'a')\nself.current_term = 50\nsum(x)", "_ = 'a'; self.commit_index = 0"),
        ("x = (self.current_term for _ in 'a')\nself.current_term = 50\nsum(x)", "_ = 'a'; self.current_term = 50"),
        (
            "x = len([p for p in self.peers if p > 'S2'])",
            "len([p for p in self.peers if p > 'S2']) = 1; p = 'S2', then 'S3' → x = 1",
        ),
        ("x = (term := self.current_term + 1) * 2", "self.current_term = 0 → term = 1; x = 2"),
        ("x = [1]\ny = x\ny.append(2)", "→ x = [1]"),
    ],
)
def test_a_line_shows_the_rounds_and_the_inputs_that_python_had(body, values):
    assert values_in("x = ", timed_out(body)) == values


def test_a_line_shows_what_the_run_printed(capsys):
    cluster = timed_out("print(next(NUMBERS))", "NUMBERS = iter([41, 42])")

    assert [line.printed for line in cluster.now.lines] == ["41"]
    assert capsys.readouterr().out == "41\n"


def test_why_finds_a_change_inside_a_list_of_lists():
    body = "self.rows[0][0] = 5\nself.rows.append([9])\nself.rows[1][0] = 7"
    cluster = timed_out(body, members="volatile = {'rows': [[0], [0]]}")

    lines = [cluster.why("S1", key).line for key in ("rows[0]", "rows[2]", "rows[1]", "rows")]

    assert lines == [*body.splitlines(), "self.rows[1][0] = 7"]


def test_a_reloaded_module_shows_its_new_code_and_old_steps_keep_the_old(tmp_path, monkeypatch):
    monkeypatch.syspath_prepend(tmp_path)
    monkeypatch.setattr(sys, "dont_write_bytecode", True)
    steps = []
    for value in (1, 20):
        source = (
            f"from raft_lab import Server\nclass E(Server):\n    def on_election_timeout(self):\n        a = {value}\n"
        )
        (tmp_path / "edited_server.py").write_text(source, encoding="utf-8")
        steps.append(Cluster(3, server=importlib.reload(importlib.import_module("edited_server")).E).timeout("S1"))
    del sys.modules["edited_server"]

    assert [step.lines[0].text.strip() for step in steps] == ["a = 1", "a = 20"]


def test_a_method_that_is_added_later_is_recorded():
    cluster = timed_out("pass")
    cluster.world.behaviour.on_restart = server_with("term = 3").on_election_timeout

    cluster.crash("S2")

    assert [line.values for line in cluster.restart("S2").lines] == ["→ term = 3"]


def test_a_function_without_source_runs_and_is_named():
    cluster = timed_out("self.current_term = hidden()", "exec(compile('def hidden(): return 4', 'gone', 'exec'))")

    assert cluster["S1"].current_term == 4
    assert "`hidden`" in cluster.now.lines.obstacle


# The listing is whole

BRANCHES = """
    match len(self.peers):
        case 0: self.current_term = 10
        case count if count > 5:
            self.current_term = 20
        case _:
            self.current_term = 30
    try:
        self.log.term(9)
    except KeyError:
        pass
    except IndexError:
        pass
    if self.commit_index:
        term = 1
    else:
        term = 2
    if term:
        term = 3
    else:
        term = 4
"""


def test_the_listing_has_each_case_except_and_else():
    lines = timed_out(BRANCHES).now.lines
    ran = {line.text.strip(): line.values for line in lines}

    assert ran["case 0: self.current_term = 10"] == "→ does not fit"
    assert ran["case count if count > 5:"] == "count = 2 → fits, but the guard is false; count = 2"
    assert {"case _:", "except IndexError:", "else:"} <= ran.keys()
    assert [text.strip() for line in lines for text in line.skipped] == [
        *("self.current_term = 20", "except KeyError:", "pass", "term = 1", "else:", "term = 4")
    ]


def test_the_workbench_knows_which_case_except_and_else_ran():
    [block] = blocks_of(timed_out(BRANCHES).now)
    ran = [(row["text"].strip(), block["lines"].get(str(row["statement"]))) for row in block["rows"]]
    openers = [
        (text.split()[0], line and line.get("truth", "ran")) for text, line in ran if text[:2] in ("ca", "ex", "el")
    ]

    assert openers == [
        *(("case", False), ("case", False), ("case", True)),
        *(("except", None), ("except", "ran"), ("else:", "ran"), ("else:", None)),
    ]


def test_each_call_of_a_method_is_listed_by_itself():
    step = timed_out(
        "self.add([1, 2])\nself.add([])", members="def add(self, terms):\n for t in terms:\n  self.current_term += t"
    ).now

    assert [(line.call, line.values) for line in step.lines if "for t" in line.text] == [
        ("call 1 of 2", "terms = [1, 2] → t = 1, then 2"),
        ("call 2 of 2", "terms = []"),
    ]
    assert [len(call["lines"]) for call in blocks_of(step)[1]["each_call"]] == [2, 1]


def test_a_round_whose_value_is_too_large_is_not_dropped():
    assert (
        values_in("y = x", timed_out("for x in (self.send, None):\n    y = x")) == "x = …, then None → y = …, then None"
    )


IN_IPYTHON = """
from IPython.core.interactiveshell import InteractiveShell
from raft_lab import Cluster, HandlerError

CELL = '''from raft_lab import Server
class Mine(Server):
    def on_election_timeout(self):
        x = 1 // self.id.count("1")
'''
shell = InteractiveShell.instance()
for top in ("", "\\n\\n", "%%time\\n", "\\n%%time\\n\\n"):
    shell.run_cell(top + CELL, store_history=True)
    cluster = Cluster(3, server=shell.user_ns["Mine"])
    print(cluster.timeout("S1").lines[0])
    try:
        cluster.timeout("S2")
    except HandlerError as error:
        print(error)
"""


@pytest.mark.slow
def test_lines_and_errors_have_the_editors_numbers(tmp_path):
    environment = os.environ | {"IPYTHONDIR": str(tmp_path)}
    printed = subprocess.check_output([sys.executable, "-c", IN_IPYTHON], env=environment, encoding="utf-8")

    assert re.findall(r"line (\d+) of on_election_timeout: x = 1", printed) == [*"44", *"66", *"55", *"77"]


# No look changes the user's data

COUNTING = {
    "global": ("global N\nN += 1", "N = 0", ""),
    "namespace": ("STATS.n += 1", "import types\nSTATS = types.SimpleNamespace(n=0)", ""),
    "list": ("SEEN.append(1)", "SEEN = []", ""),
    "alias": ("seen = SEEN\nseen.append(1)", "SEEN = []", ""),
    "bound method": ("note(1)", "note = [].append", ""),
    "list in a table": ("SEEN['S1'].append(1)", "SEEN = {'S1': []}", ""),
    "class attribute": ("type(self).n += 1", "", "n = 0"),
    "new class attribute": ("type(self).n = 1", "", ""),
    "list of the class": ("self.seen.append(1)", "", "seen = []"),
    "alias of a class": ("stats = Stats\nstats.n += 1", "class Stats:\n    n = 0", ""),
    "setattr": ("setattr(Stats, 'n', 1)", "class Stats:\n    pass", ""),
    "default": ("note()", "def note(seen=[]):\n    seen.append(1)", ""),
    "nonlocal": (
        "note()",
        "def make(n):\n    def note():\n        nonlocal n\n        n += 1\n    return note\nnote = make(0)",
        "",
    ),
    "lambda": ("note()", "SEEN = []\nnote = lambda: SEEN.append(1)", ""),
    "chance": ("random.random()", "import random", ""),
    "imported chance": ("import random", "", ""),
    "iterator": ("next(NUMBERS)", "import itertools\nNUMBERS = itertools.count()", ""),
    "file": ("open('log.txt', 'a')", "", ""),
    "alias of its own class": ("kind = type(self)\nkind.n = 1", "", ""),
    "list of a helper's class": (
        "Stats().note()",
        "class Stats:\n    seen = []\n    def note(self): self.seen += [1]",
        "",
    ),
    "list in an enum": ("Kind.ONE.value.append(1)", "import enum\nclass Kind(enum.Enum):\n    ONE = []", ""),
    "helper with a built-in's name": ("sum(SEEN)", "SEEN = []\ndef sum(seen):\n    seen.append(1)", ""),
}


@pytest.mark.parametrize("name", COUNTING)
def test_a_handler_that_may_change_more_than_its_server_is_recognized(name):
    assert not changes_only_its_server(server_with(*COUNTING[name]))


@pytest.mark.parametrize(
    "parts",
    [
        ("self.seen.append(LIMIT)\nprint(math.sqrt(4))", "import math\nLIMIT = 5", "volatile = {'seen': []}"),
        ("self.current_term = RANKS[self.id] + len(RANKS)", "RANKS = {'S1': 1}", ""),
        (
            "self.role = replace(Follower(), leader_id=Kind.ONE.name)",
            "import enum\nclass Kind(enum.Enum):\n    ONE = 1",
            "",
        ),
    ],
)
def test_a_handler_that_changes_only_its_server_is_recognized(parts):
    assert changes_only_its_server(server_with(*parts))


def test_a_handler_that_displays_something_is_not_repeated(monkeypatch):
    monkeypatch.setattr("builtins.display", display, raising=False)

    assert not changes_only_its_server(server_with("display(self.log)"))


def test_a_step_that_is_worked_out_in_advance_prints_and_logs_nothing(capsys, caplog):
    cluster = Cluster(3, server=server_with("print('now')\nlogging.getLogger().error('now')", "import logging"))

    [step] = cluster.foresee(1)

    assert (capsys.readouterr().out, caplog.text) == ("", "")
    assert step.lines[0].printed.strip() == "now"


@pytest.mark.parametrize(
    ("body", "above", "values"),
    [
        (
            "d = OrderedDict(a=1, b=2)\nd.move_to_end('a')\nlast = d",
            "from collections import OrderedDict",
            "→ last = {'b': 2, 'a': 1}",
        ),
        ("last = Kind(0)", "import enum\nclass Kind(enum.Flag):\n    ONE = 1", ""),
    ],
)
def test_an_ordered_dict_and_an_empty_flag_get_no_false_words(body, above, values):
    assert "".join(values_in("last =", timed_out(body, above)).partition("→")[1:]) == values


def test_the_page_changes_only_its_server():
    assert changes_only_its_server(edited_page())


def test_a_table_stops_being_harmless_when_it_gets_a_list():
    cluster = timed_out("SEEN.get(self.id, []).append(1)", "SEEN = {}")
    assert changes_only_its_server(cluster.world.behaviour)

    globals_of(cluster)["SEEN"]["S1"] = []

    assert not changes_only_its_server(cluster.world.behaviour)


@pytest.mark.slow
def test_no_look_runs_a_handler_that_counts(tmp_path):
    cluster = timed_out("SEEN.append(self.id)\nsuper().on_election_timeout()", "SEEN = []")
    for message in cluster.messages:
        cluster.drop(message)

    str(cluster.history[1].lines), cluster.why("S1", "current_term"), cluster.foresee(20)
    cluster.lab(show="code").save_html(tmp_path / "lab.html")

    assert globals_of(cluster)["SEEN"] == ["S1"]


def test_a_step_that_fails_shows_the_lines_of_that_attempt():
    cluster = Cluster(3, server=server_with("SEEN.append(1)\nx = None + len(SEEN)", "SEEN = []"))
    with pytest.raises(HandlerError):
        cluster.timeout("S1")
    before = list(globals_of(cluster)["SEEN"])

    trace, _ = trace_of_action(cluster.world, Timeout("S1"))

    assert [visit.error[:9] for visit in trace.visits] == ["", "TypeError"]
    assert globals_of(cluster)["SEEN"] == before


# Steps without a recording


@pytest.mark.parametrize("context", [checking, searching])
def test_a_step_of_a_check_or_a_search_is_repeated_and_says_so(context):
    with context():
        cluster = timed_out("self.current_term = 4")

    assert recording_of(cluster.now) is None
    assert (cluster.now.lines.obstacle, values_in("= 4", cluster)) == (REPEATED, "→ self.current_term = 4")


def test_a_step_of_a_loaded_file_is_repeated_and_says_so(tmp_path):
    cluster = timed_out("self.current_term = 4")
    cluster.save(tmp_path / "run.json")

    loaded = Cluster.load(tmp_path / "run.json", cluster.world.behaviour)

    assert (loaded.now.lines, loaded.now.lines.obstacle) == (cluster.now.lines, REPEATED)


def test_a_served_cluster_records_nothing():
    cluster = Cluster(3, server=server_with("pass"))
    cluster.driver = object()

    assert recording_of(cluster.timeout("S1")) is None


def test_our_own_step_is_repeated():
    step = Cluster(3, server=Server).timeout("S1")

    assert (recording_of(step), step.lines.is_repeated, step.lines.obstacle) == (None, True, "")


def test_a_repetition_with_another_outcome_is_not_shown():
    with checking():
        cluster = timed_out("self.current_term = TERM", "TERM = 4")
    globals_of(cluster)["TERM"] = 5

    assert not cluster.now.lines
    assert cluster.now.lines.obstacle


def test_a_step_without_a_recording_is_not_repeated_if_that_would_count_twice():
    with checking():
        cluster = timed_out(*COUNTING["list"])

    assert not cluster.now.lines
    assert cluster.now.lines.obstacle
    assert globals_of(cluster)["SEEN"] == [1]


def test_a_recording_shows_no_line_of_an_answer_that_is_withheld(monkeypatch):
    cluster = timed_out("self.commit_index = 0\nsuper().on_election_timeout()")
    monkeypatch.setenv(NO_ANSWERS_VARIABLE, "1")

    assert "RequestVote(" not in f"{cluster.now.lines}{blocks_of(cluster.now)}"
    assert "current_term" in str(cluster.now.lines)
