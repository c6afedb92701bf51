"""Level 7: a request that arrives twice takes effect once, and gets the same result."""

import pytest

from programs.mistakes import MISTAKES
from raft_lab import Cluster, check_linearizable, history_of, program
from raft_lab.tools.programs.level_mixes import LEVELS, levels_for
from raft_lab.tools.programs.levels import attempt
from raft_lab.tools.programs.scenarios.catalog import play, scenarios_of

LEVEL = LEVELS[6]
SCENARIOS = {scenario.name: scenario for scenario in scenarios_of(LEVEL)}
TWICE = 'alice\'s request 2, "set x 7", took effect twice'
NO_RESULT = "None of these copies gets a result"
FINDINGS = {  # for each mistake, a scenario that finds it, and what the report says
    "no-client-table": ("An answer is lost", TWICE),
    "refuses-sessions": ("An answer is lost", NO_RESULT),
    "never-answers-copies": ("An answer is lost", NO_RESULT),
    "recomputes-answer": ("An answer is lost", 'got two different results: "ok" in step'),
    "forgets-failed-requests": ("An answer is lost", 'got two different results: "another value" in step'),
    "one-row-for-all-clients": ("Two copies before the commit", ""),
    "checks-only-at-append": ("Two copies before the commit", TWICE),
    "applies-older-copies": ("A late copy of an older request", 'request 1, "set x 7", took effect twice'),
    "table-only-at-leader": ("A retry at the next leader", TWICE),
    "table-not-in-snapshot": ("A retry after a snapshot", TWICE),
    "restarts-without-table": ("A retry after a snapshot", TWICE),
    "installs-without-table": ("A retry at a server that installed a snapshot", TWICE),
    "snapshot-shares-table": ("A request after the snapshot", "get y"),
}


def test_every_mistake_of_the_level_is_listed():
    assert FINDINGS.keys() == {name for name, (level, _) in MISTAKES.items() if level == 7}


@pytest.mark.sample(4)
@pytest.mark.parametrize(
    "language", [pytest.param("go", marks=pytest.mark.external), pytest.param("python", marks=pytest.mark.nightly)]
)
@pytest.mark.parametrize("mistake", FINDINGS)
def test_a_scenario_finds_a_mistake(mistake, language, request):
    name, words = FINDINGS[mistake]
    run = play(SCENARIOS[name], program(*request.getfixturevalue(language), mistake), shorten=False).counterexample
    assert words in run.violation.reason


def test_a_stale_read_is_not_called_a_request_that_took_effect_twice(go):
    run = play(SCENARIOS["A request after the snapshot"], program(*go, "snapshot-shares-table"), shorten=False)
    assert "twice" not in run.counterexample.violation.reason


@pytest.mark.parametrize("name", ["Two copies before the commit", "A new leader inherits the first copy"])
def test_later_copies_do_not_cover_up_a_second_write(go, name):
    assert play(SCENARIOS[name], program(*go, "no-client-table"), shorten=False).counterexample


@pytest.mark.slow
def test_a_request_must_not_get_the_answer_to_an_older_one(changed):
    answers_latest_address = (
        'others = [src for index, (_, src) in self.waiting.items() if self.entry(index)["command"].get("client_id")]\n'
        "                self.send(others[0] if others else client, **result)"
    )
    server = changed("self.send(client, **result)", answers_latest_address)
    assert play(SCENARIOS["A late copy of an older request"], server, shorten=False).counterexample


APPENDS_ONLY_FIRST_COPIES = """\
        if self.was_applied(m):
            return self.send(src, **self.sessions[m["client_id"]][1])
        for index in range(self.applied + 1, self.last + 1):
            if self.role == "leader" and "client_id" in m and self.entry(index)["command"] == m:
                self.waiting[index] = self.term_at(index), src
                return None
"""


@pytest.mark.slow
def test_a_program_may_answer_copies_without_appending_them(changed):
    server = changed("        reads_here =", f"{APPENDS_ONLY_FIRST_COPIES}        reads_here =")
    assert [name for name, scenario in SCENARIOS.items() if not play(scenario, server).passed] == []


@pytest.mark.slow
def test_a_program_that_never_takes_a_snapshot_does_not_pass(changed):
    server = changed("def on_compact(self, src, m):\n", "def on_compact(self, src, m):\n        return\n")
    run = play(SCENARIOS["A retry after a snapshot"], server, shorten=False).counterexample
    assert run.violation.invariant == "Snapshots Are Taken"


def test_the_level_needs_snapshots_but_not_members(changed):
    assert LEVEL in levels_for({"snapshots", "retries"})
    assert LEVEL not in levels_for({"snapshots", "members"})
    done = attempt(changed("supports=SUPPORTS", 'supports=["retries"]'), LEVEL)
    assert 'does not say "supports": ["snapshots"]' in done.failure


def led_by_s1(server):
    cluster = Cluster(3, server=server)
    cluster.timeout("S1")
    cluster.deliver_all()
    return cluster


def ask(cluster, command, server="S1", **session):
    proposal = cluster.propose(command, server, **session)
    cluster.deliver_all()
    return proposal


def test_only_a_program_that_says_so_gets_requests_with_a_session(changed):
    cluster = led_by_s1(changed("supports=SUPPORTS", 'supports=["snapshots"]'))
    assert '"supports": ["retries"]' in ask(cluster, "set x 1", client="alice", seq=1).reply.reason


def test_a_session_of_a_program_is_not_opened(go):
    assert "begin with seq=1" in ask(led_by_s1(program(*go)), "set x 1", client="alice", seq=0).reply.reason


@pytest.mark.parametrize(("mistake", "is_right"), [("", True), ("no-client-table", False)])
def test_copies_are_one_operation_also_in_a_saved_run(go, tmp_path, mistake, is_right):
    cluster = led_by_s1(program(*go, mistake))
    ask(cluster, "set x 1", client="alice", seq=1)
    ask(cluster, "set x 2")
    ask(cluster, "set x 1", client="alice", seq=1)
    ask(cluster, "get x")
    cluster.save(tmp_path / "run.json")
    for run in (cluster, Cluster.load(tmp_path / "run.json")):
        assert [str(operation) for operation in history_of(run).operations] == ["set x 1", "set x 2", "get x"]
        assert check_linearizable(run).linearizable is is_right
        run.lab()


def test_error_11_speaks_only_for_the_copy_that_it_answers(go):
    cluster = led_by_s1(program(*go, "read-index"))  # its followers do not forward requests, but refuse them
    assert ask(cluster, "set x 1", "S2", client="alice", seq=1).status == "rejected"
    assert history_of(cluster).operations[0].failed
    cluster.propose("set x 1", "S1", client="alice", seq=1)
    assert ask(cluster, "set x 1", "S3", client="alice", seq=1).status == "rejected"
    ask(cluster, "get x")
    assert [operation.result for operation in history_of(cluster).operations] == ["ok", "1"]
    assert check_linearizable(cluster)


@pytest.mark.slow
@pytest.mark.parametrize(("refused", "is_right"), [("len(self.log) == 1", True), ("True", False)])
def test_a_request_must_not_take_effect_if_all_its_copies_are_refused(changed, refused, is_right):
    waits = "self.waiting[self.last + 1] = self.term, src"
    refuses = f'self.send(src, type="error", code=11) if "client_id" in m and {refused} else None'
    cluster = led_by_s1(changed(waits, f"{refuses}; {waits}"))
    for _ in range(2):
        cluster.propose("set x 1", "S1", client="alice", seq=1)
    ask(cluster, "get x")
    assert check_linearizable(cluster).linearizable is is_right


@pytest.mark.parametrize(("design", "values"), [("read-index", ["1", "2"]), ("forwarding", ["1"])])
def test_a_copy_of_a_read_may_return_the_old_value_or_a_newer_one(go, design, values):
    cluster = led_by_s1(program(*go, design))
    for value in "12":
        ask(cluster, f"set x {value}")
        ask(cluster, "get x", client="alice", seq=1)
    assert [operation.result for operation in history_of(cluster).operations if operation.kind == "get"] == values
    assert check_linearizable(cluster)


def test_the_answer_to_a_late_copy_is_ignored(go):
    cluster = led_by_s1(program(*go))  # it answers an older copy with the result of the latest request
    ask(cluster, "set x 1", client="alice", seq=1)
    ask(cluster, "cas x 5 6", client="alice", seq=2)
    ask(cluster, "set x 1", client="alice", seq=1)
    assert [operation.result for operation in history_of(cluster).operations] == ["ok", "another value"]
