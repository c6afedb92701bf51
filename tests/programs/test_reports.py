"""A report leads to the faulty line, and fits a terminal."""

import pytest

from raft_lab import Cluster, check_linearizable, fuzz, program
from raft_lab.check.counterexample import Counterexample
from raft_lab.check.fuzz.recovery.liveness import ANSWERS, PROGRESS
from raft_lab.histories.models import machine
from raft_lab.sim import Violation
from raft_lab.tools.programs.attempts import Attempt
from raft_lab.tools.programs.levels import LEVELS
from raft_lab.tools.programs.reporting.cost import cost_of
from raft_lab.tools.programs.scenarios.catalog import scenarios_of
from raft_lab.tools.programs.scenarios.results import ScenarioResult

STANDSTILL = "Enough servers are running and connected, but after this run, nothing happens."


def run_of(cluster, invariant="Something", reason="It went wrong."):
    start, *steps = cluster.history
    return Counterexample(start.world, tuple(step.action for step in steps), Violation(invariant, reason), False)


def second_vote(server):
    cluster = Cluster(3, server=server)
    cluster.timeout("S2"), cluster.timeout("S3"), cluster.deliver("S2", "S3")
    return run_of(cluster)


def in_one_line(report):
    return " ".join(str(report).split())


def test_the_last_step_is_followed_by_its_lines(python):
    lines = str(second_vote(program(*python, "votes-twice"))).splitlines()
    assert lines[lines.index("  In step 3, S3 read and wrote:") :][1:4] == [
        '      from S2  {"type": "request_vote", "last_log_index": 0, "last_log_term": 0,',
        '                "term": 1}',
        '      to S2    {"type": "request_vote_res", "term": 1, "vote_granted": true}',
    ]


@pytest.mark.slow
def test_the_lines_are_bounded_and_printable(script):
    junk = 'json.dumps({"dest": "S2", "body": {"type": "\\x1b[2J", "a": "x" * 10**5, "b": [1] * 10**4, "z": 7}})'
    code = 'print("\\x1b" * 999, file=sys.stderr); '
    code += f'print(*[{junk}] * 50 * ("timeout" in line), done, sep="\\n", flush=True)'
    cluster = Cluster(3, server=program(script(code)))
    cluster.timeout("S1")
    lines = str(run_of(cluster)).splitlines()
    assert len(lines) < 50
    assert all(line.isprintable() and len(line) <= 80 for line in lines)
    assert '"b": [… 9997 more, 1, 1, 1], "z": 7}' in in_one_line("\n".join(lines))
    assert "… and 46 more lines" in "\n".join(lines)


@pytest.mark.slow
def test_the_step_at_which_a_program_fails_is_told(script):
    cluster = Cluster(3, server=program(script('assert "timeout" not in line; print(done, flush=True)')))
    [timeout] = [action for action in cluster.enabled() if action.verb == "timeout" and action.actor == "S1"]
    run = Counterexample(cluster.world, (timeout,), Violation("No Handler Fails", "It ended."), False)
    assert str(run).endswith("1. S1's election timer runs out. The program fails here.")


def test_a_traceback_keeps_its_lines(go):
    code, marker = "    " + "x" * 90 + '["granted"]', " " * 94 + "^^^^^^^^^^^"
    run = run_of(Cluster(3, server=program(*go)), "No Handler Fails", f"It printed:\n{code}\n{marker}")
    assert str(run).splitlines() == ["The program fails. It printed:", code, marker]


def test_without_progress_the_report_shows_what_repeats_and_who_is_stuck(go):
    cluster = Cluster(3, server=program(*go, "never-backs-up"))
    cluster.timeout("S1"), cluster.deliver_all(), cluster.propose("set x 1", "S1"), cluster.drop("S1", "S3")
    cluster.deliver_all(), cluster.timeout("S2"), cluster.deliver_all()
    attempt = Attempt(LEVELS[1], 1, run_of(cluster, PROGRESS, STANDSTILL))
    repeated = in_one_line(attempt).partition("steps like these repeat:")[2]
    assert 'S3 answers without "success" ("conflictIndex": 1). It had no entry 1.' in repeated
    assert "S1 receives" not in repeated
    assert "S3 read and wrote:" in repeated
    assert "S3 follower term 2 commit 0 an empty log" in repeated
    assert repeated.endswith("S3 is stuck: S2's log up to entry 2 never gets there.")
    number, text = repeated.split(". ")[:2]
    assert attempt.whole_run.cluster().history[int(number)].sentence.text.startswith(text)
    assert ".whole_run.lab()" in attempt._repr_html_()


@pytest.mark.slow
@pytest.mark.parametrize(
    ("old", "new", "goal", "ending"),
    [
        (
            "self.commit = index\n",
            "pass\n",
            PROGRESS,
            "is stuck: it never commits entry 2, which is stored by S1, S2 and S3.",
        ),
        (
            '"leader_commit": self.commit',
            '"leader_commit": 0',
            PROGRESS,
            "S2 and S3 are stuck: only other servers ever commit entry 2.",
        ),
        ("self.send(client, **result)", "pass", ANSWERS, "it has committed its whole log, but the client still waits."),
    ],
)
def test_each_way_to_be_stuck_is_named(changed, old, new, goal, ending):
    cluster = Cluster(3, server=changed(old, new))
    cluster.timeout("S1"), cluster.deliver_all()
    assert in_one_line(run_of(cluster, goal, STANDSTILL)).endswith(ending)


def test_a_report_lists_the_scenarios_and_tells_the_story_of_its_run(go):
    run, scenario = second_vote(program(*go, "votes-twice")), scenarios_of(LEVELS[0])[0]
    results = (
        ScenarioResult("Short"),
        ScenarioResult("Rare", not_reached="S1 did not win."),
        ScenarioResult(scenario.name, run),
    )
    attempt = Attempt(LEVELS[0], 0, run, scenarios=results)
    assert str(attempt).splitlines()[:4] == [
        '✗ Level 1, elections: The rule "Something" is broken: It went wrong.',
        "",
        f"  ✓ Short   ✗ {scenario.name}",
        "  ○ Rare (not reached: S1 did not win)",
    ]
    assert f'comes from the scenario "{scenario.name}". Its plan: {scenario.story} 1. ' in in_one_line(attempt)
    assert attempt.whole_run == run


@pytest.mark.slow
@pytest.mark.usefixtures("one_scenario")
def test_a_notebook_can_play_the_steps_without_progress(script):
    report = fuzz(program(script("print(done, flush=True)")), level=1)
    assert report.counterexample.actions == ()
    assert report.whole_run.actions[0].verb == "timeout"
    assert ".whole_run.lab()" in report._repr_html_()


def test_a_notebook_shows_a_report_as_text_and_not_as_markup():
    attempt = Attempt(LEVELS[0], 0, failure="It wrote <b>.")
    assert repr(attempt) == "✗ Level 1, elections: It wrote <b>."
    assert "&lt;b&gt;" in attempt._repr_html_()


def test_a_command_costs_two_requests_and_two_replies_and_a_share_of_the_last_heartbeat(go):
    cost = cost_of(program(*go), LEVELS[1])
    assert cost.messages == 4 + 4 / 20
    assert f"send 4.2 messages and {cost.bytes:.0f} bytes per command" in str(Attempt(LEVELS[1], 50, cost=cost))


@pytest.mark.slow
def test_longer_messages_cost_more_bytes(python, changed):
    padded = changed('type="append_entries",', 'type="append_entries", pad="12345678901",')
    added = len(',"pad":"12345678901"') * (2 + 2 / 20)
    assert cost_of(padded, LEVELS[1]).bytes == pytest.approx(cost_of(program(*python), LEVELS[1]).bytes + added)


def test_there_is_no_cost_without_commands(go, script):
    assert cost_of(program(*go), LEVELS[0]) is None
    assert cost_of(program(script("print(done, flush=True)")), LEVELS[1]) is None


def test_a_stale_read_is_explained_by_a_write_of_the_same_key(python):
    server = program(*python, "followers-read")
    cluster = Cluster(3, server=server)
    cluster.timeout("S1")
    cluster.deliver_all()
    cluster.partition(["S1", "S2"], ["S3"])
    for command in ("set x 1", "set y 2"):
        cluster.propose(command)
        cluster.deliver_all()
    cluster.propose("get x", "S3")
    assert "but set x 1 by" in check_linearizable(cluster.operations, machine(server)).reason
