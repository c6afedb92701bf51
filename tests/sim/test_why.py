"""`step.lines` and `cluster.why` state only facts of the run, and never change it."""

import ast
import inspect
import random
import re
import runpy
import sys

import pytest

from check.changes import edited_page, subclass
from course.pages import page_of
from raft_lab import Cluster, RaftLabError, Server, Shop, as_server, without
from raft_lab.course.capstone.stages import names_that_play
from raft_lab.guard.checks_at_work import checking
from raft_lab.guard.reading import UNKNOWN
from raft_lab.guard.tracing.evidence import values_of
from raft_lab.guard.tracing.fields import shown
from raft_lab.one_page import Raft, raft
from raft_lab.one_page.host import hosted
from raft_lab.sim.actions import Crash, Deliver, Timeout
from raft_lab.sim.why.endings import why_stuck
from raft_lab.sim.why.origins import why_value
from raft_lab.sim.why.stayed import why_not, why_stayed
from raft_lab.sim.why.steps import NO_CODE, trace_of, trace_of_action

VOTER = """
class Mine(Server):
    def on_request_vote(self, m):
        is_free = self.voted_for in (None, m.src)
        granted = m.term == self.current_term and is_free and is_fit(self.log, m)
        print("asked by", m.src)
        if granted:
            self.voted_for = m.src
        self.send(RequestVoteReply(self.id, m.src, self.current_term, granted))
"""
FITS = "def is_fit(log, m):\n    return m.last_log_index >= log.last_index\n"


def voter():
    return subclass(FITS + VOTER)


def rough_run(server, seed, steps=120):
    """Let time pass, with an order, a crash, a restart or a duplicate now and then."""
    dice, cluster = random.Random(seed), Cluster(3, server=server, seed=seed)
    while cluster.now.id < steps:
        cluster.step(dice.randint(1, 9))
        name = dice.choice(list(cluster))
        if name in cluster.world.crashed:
            cluster.restart(name)
        elif dice.random() < 0.2 and not cluster.world.crashed:
            cluster.crash(name)
        elif cluster[name].is_leader:
            cluster.propose(f"set x {cluster.now.id}", name)
        elif cluster.messages and dice.random() < 0.5:
            cluster.duplicate(dice.choice(list(cluster.messages)))
        else:
            cluster.timeout(name)
    return cluster


def value_in(state, key):
    """Read a field from a state alone, without a recording. Return `UNKNOWN` for what only a page knows."""
    name, _, part = key.removesuffix("]").partition("[")
    if name == "log" and part:
        return state.log.entry(int(part)) if 0 < int(part) <= state.log.last_index else None
    if name in ("next_index", "match_index") and state.is_leader and part:
        return getattr(state.role.progress[part], name)
    if name == "role":
        return type(state.role)
    return getattr(state, name) if name in ("current_term", "voted_for", "log", "commit_index") else UNKNOWN


def check_a_field(step, seen, hop):
    name, key = step.action.actor, seen.origin.name
    value = value_in(step.parent.world.servers[name], key)
    if value is UNKNOWN:
        return False
    path = step.parent.path()
    assert all(value_in(later.world.servers[name], key) in (value, UNKNOWN) for later in path[path.index(hop.step) :])
    if hop.step.parent is None:
        return False
    assert hop.step.action.actor == name
    if not isinstance(hop.step.action, Crash):
        field = re.split(r"\W", key)[0]
        is_in_the_role = field in ("next_index", "match_index") and hop.line.startswith("self.role = ")
        assert is_in_the_role or re.match(rf"(del )?self\.{field}\b", hop.line), hop
        if type(value) is int:
            assert f"`{value}`" in hop.words
    return True


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(3))
@pytest.mark.parametrize("make", [lambda: Server, voter, lambda: as_server(Raft)], ids=["engine", "subclass", "page"])
def test_each_hop_is_true(make, seed, capsys):
    fields = messages = 0
    for step in rough_run(make(), seed, steps=60).history:
        assert trace_of(step).obstacle in ("", NO_CODE)
        for _, seen in (pair for visit in trace_of(step).visits for pair in values_of(visit)):
            if seen.origin and seen.origin.visit is None:
                hop = why_value(step, seen)
                if seen.origin.kind == "field":
                    fields += check_a_field(step, seen, hop)
                else:
                    assert isinstance(step.action, Deliver)
                    assert step.action.message in hop.step.transition.sent
                    assert hop.line
                    messages += 1
    assert min(fields, messages) > 20


@pytest.mark.slow
@pytest.mark.parametrize("make", [lambda: Server, voter, lambda: as_server(Raft)], ids=["engine", "subclass", "page"])
def test_each_value_of_a_condition_agrees_with_the_way_that_python_took(make, capsys):
    visits = [visit for step in rough_run(make(), seed=7).history for visit in trace_of(step).visits]
    conditions = [visit for visit in visits if isinstance(visit.node, ast.If) and visit.node.test in visit.seen]
    known = [visit for visit in conditions if visit.seen[visit.node.test][0].value is not UNKNOWN]

    assert len(known) > 0.95 * len(conditions) > 100
    assert [visit.text for visit in known if bool(visit.seen[visit.node.test][0].value) != visit.truth] == []


def test_the_lines_have_values_prints_helpers_and_what_did_not_run(capsys):
    cluster = Cluster(3, server=voter())
    cluster.timeout("S1")
    cluster.timeout("S2")
    cluster.deliver("S1", "S3")
    first = str(cluster.now.lines)
    second = str(cluster.deliver("S2", "S3").lines)

    assert (
        "return m.last_log_index >= log.last_index  # m.last_log_index = 0; log.last_index = 0 → returns True" in first
    )
    assert "# self.voted_for = 'S1'; m.src = 'S2' → is_free = False" in second
    assert "prints: asked by S2" in second
    assert "self.voted_for = m.src  # did not run" in second
    assert "is_fit\n" not in second
    assert capsys.readouterr().out == "asked by S1\nasked by S2\n"


def test_why_names_the_step_and_quotes_the_line(capsys):
    cluster = Cluster(3, server=voter())
    cluster.timeout("S1")
    cluster.deliver_all()

    assert str(cluster.why("S2", "voted_for")) == (
        "In step 2, S2 set voted_for to 'S1', in line 10 of on_request_vote:\n    self.voted_for = m.src"
    )
    cluster.crash("S1")
    assert str(cluster.why("S1", "commit_index")).endswith("S1 lost its commit_index in a crash.")


def test_without_arguments_why_explains_the_first_violation():
    cluster = Cluster(3, server=without(Server, "one vote per term"))
    cluster.timeout("S1")
    cluster.timeout("S2")
    cluster.deliver("S1", "S3")
    step = cluster.deliver("S2", "S3")

    assert cluster.why().step is step
    assert "“Votes Stay” broke when S3 set voted_for to 'S2'" in str(cluster.why())


@pytest.mark.parametrize(
    ("arguments", "words"),
    [
        ((), "no invariant is broken"),
        (("S1",), "give the names"),
        (("S9", "log"), "S9"),
        (("S1", "comit_index"), "its fields are current_term"),
        (("S1", "log[x]"), "names no part"),
        (("S1", "next_index[S7]"), "S7"),
    ],
)
def test_a_question_that_makes_no_sense_is_refused(arguments, words):
    with pytest.raises(RaftLabError, match=words):
        Cluster(3).why(*arguments)


def stalled():
    cluster = Cluster(3, server=edited_page(("elif m.match_index > self", "elif m.match_index < self")))
    cluster.run_until(leader=True)
    cluster.step(12)
    return cluster


def test_a_stall_leads_to_the_condition_that_keeps_a_field_from_changing():
    cluster = stalled()

    hop = why_stuck(cluster.now)

    assert hop.line == "elif m.match_index < self.match_index[peer]:"
    assert "stayed, as the condition was false" in hop.words
    assert why_stayed(cluster.now, cluster.leader, "commit_index").line.startswith("if self.is_majority(")
    assert why_not(hop.step, *hop._skipped).line == hop.line


def test_tracing_leaves_global_variables_and_chance_alone():
    server = subclass(
        "import random\nSEEN = []\nclass Mine(Server):\n    def observe_term(self, m):\n"
        "        SEEN.append(random.random())\n        super().observe_term(m)\n"
    )
    cluster = Cluster(3, server=server)
    cluster.timeout("S1")
    step = cluster.deliver("S1", "S2")
    seen, chance, tracer = server.observe_term.__globals__["SEEN"], random.getstate(), sys.gettrace()
    before = list(seen)

    assert step.lines
    assert (seen, random.getstate(), sys.gettrace()) == (before, chance, tracer)


def test_a_step_that_now_does_something_else_says_so():
    server = subclass("class Mine(Server):\n    def next_election_term(self):\n        return self.current_term + 1\n")
    cluster = Cluster(3, server=server)
    with checking():  # so it has no recording
        step = cluster.timeout("S1")
    server.next_election_term = lambda self: 7

    assert step.lines == ()
    assert "now does something else" in str(step.lines)
    assert "cannot tell in which line" in str(cluster.why("S1", "current_term"))


@pytest.mark.parametrize("server", [Shop, as_server(Raft)], ids=["engine", "page"])
def test_where_answers_are_turned_off_ours_show_only_their_names_and_effects(server, monkeypatch):
    monkeypatch.setenv("RAFT_LAB_NO_ANSWERS", "1")
    cluster = Cluster(3, server=server)
    cluster.timeout("S1")
    step = cluster.deliver("S1", "S2")

    assert re.search(r"on_request_vote\n +\(Raft’s own code\)  # → voted_for = 'S1'", str(step.lines))
    assert "granted" not in str(step.lines)
    assert str(cluster.why("S2", "voted_for")) == "In step 2, S2 set voted_for to 'S1', in Raft’s own on_request_vote."


@pytest.mark.parametrize(
    ("value", "words"),
    [({"S2", "S1"}, "{'S1', 'S2'}"), ({"S2": 3}, "{'S2': 3}"), (10**7, "10_000_000"), ("x" * 99, ""), (object(), "")],
)
def test_a_value_is_shown_in_a_few_words_or_not_at_all(value, words):
    assert shown(value) == words


def test_no_value_is_read_too_early_or_taken_from_another_call():
    server = subclass(
        "class Mine(Server):\n    def next_election_term(self):\n        terms = [5, 6]\n"
        "        total = terms.pop() + len(terms)\n"
        "        best = dict(a=terms).get('a').sort(key=self.weight)\n"
        "        return total\n    def weight(self, term):\n        return 99\n"
    )
    values = {line.number: line.values for line in Cluster(3, server=server).timeout("S1").lines if line.number < 7}

    assert values[4] == "terms.pop() = 6; len(terms) = 1 → total = 7"
    assert "99" not in values[5]


def test_why_stays_on_its_branch_and_works_in_a_loaded_run(tmp_path):
    cluster = Cluster(3)
    cluster.timeout("S1")
    cluster.deliver("S1", "S3")
    cluster.goto(0)
    cluster.timeout("S2")
    vote = cluster.deliver("S2", "S3")
    cluster.deliver_all()
    cluster.save(tmp_path / "run.json")
    loaded = Cluster.load(tmp_path / "run.json")

    assert cluster.why("S3", "voted_for").step is vote
    assert str(loaded.why("S3", "voted_for")) == str(cluster.why("S3", "voted_for"))


def test_after_its_step_is_deleted_a_field_has_no_line():
    cluster = Cluster(3)
    cluster.step(300)

    assert cluster.let_go(keep=5)
    assert "already had this voted_for" in str(cluster.why("S3", "voted_for"))


def test_a_file_that_was_edited_after_its_import_shows_no_lines_of_the_new_text(tmp_path):
    file = tmp_path / "mine.py"
    source = "class Mine(Server):\n    def next_election_term(self):\n        return 3 + self.now\n"
    file.write_text(source, encoding="utf-8")
    server = runpy.run_path(str(file), {"Server": Server})["Mine"]
    file.write_text(source.replace("+", "-"), encoding="utf-8")

    lines = Cluster(3, server=server).timeout("S1").lines

    assert not any(line.function == "next_election_term" for line in lines)
    assert "`next_election_term`" in lines.obstacle


def test_the_engine_is_not_credited_with_what_a_page_does_for_it():
    source = inspect.getsource(raft).replace("> cluster_size / 2", "> 0")
    cluster = Cluster(3, server=hosted(page_of(source), only=names_that_play(3)))
    cluster.timeout("S1")
    cluster.deliver("S1", "S2")
    cluster.deliver("S2", "S1")

    assert cluster.why("S1", "commit_index").line == "self.commit_index = index"


def test_an_error_that_the_lab_finds_later_is_at_the_line_that_made_it():
    cluster = Cluster(3, server=edited_page(("self.votes = {self.id}", "self.log[0] = Entry(4, None)")))

    trace, effect = trace_of_action(cluster.world, Timeout("S1"))

    assert effect is None
    assert [visit.text.split()[0] for visit in trace.visits if visit.error] == ["self.log[0]"]
