"""The levels find the mistakes of the collection, and raise no alarm about correct programs.

For all mistakes, and with more runs: `pytest tests/programs --nightly`.
"""

import re
import shutil
import subprocess
from pathlib import Path

import pytest

import needs
from manual.examples import examples_of, missing_line
from programs.mistakes import MISTAKES
from raft_lab import Cluster, check_linearizable, fuzz, program
from raft_lab.cli.dispatch import main
from raft_lab.tools.programs.level_mixes import LEVELS
from raft_lab.tools.programs.levels import attempt
from sim.told import S1, S2, S3, S4, S5

SKELETONS = Path(__file__).parents[2] / "lessons" / "skeletons"
QUICK = ("votes-twice", "no-timer-reset", "candidate-gives-up", "always-truncates", "commits-old-terms", "forgets-vote")
QUICK += ("never-backs-up", "leader-reads-locally", "snapshot-has-own-term", "removed-leader-stays")
IN_CI = ("candidate-gives-up", "forgets-vote")
REPETITION = pytest.mark.nightly


@pytest.mark.parametrize(
    "mistake", [name if name in IN_CI else pytest.param(name, marks=REPETITION) for name in MISTAKES]
)
def test_its_level_finds_a_mistake(mistake, go):
    done = attempt(program(*go, mistake), LEVELS[MISTAKES[mistake][0] - 1])
    assert done.counterexample is not None
    assert str(done).startswith(f"✗ Level {done.level.number}")
    assert mistake not in QUICK or len(done.counterexample.actions) < 20


@pytest.mark.parametrize(
    ("level", "language", "runs"),
    [
        *(pytest.param(LEVELS[number - 1], "go", 3, marks=pytest.mark.external) for number in (1, 3, 6)),
        *(pytest.param(level, "go", 20, marks=REPETITION) for level in LEVELS),
        *(pytest.param(level, "python", 2, marks=REPETITION) for level in LEVELS[-2:]),
    ],
    ids=str,
)
def test_a_correct_program_passes(level, language, runs, request):
    done = attempt(program(*request.getfixturevalue(language)), level, seed=1, runs=runs)
    assert done.passed, done


@pytest.mark.nightly
def test_a_level_does_not_ask_for_what_later_ones_need(python):
    assert attempt(program(*python, "forgets-vote"), LEVELS[1], runs=5).passed
    assert attempt(program(*python, "followers-read"), LEVELS[2], runs=5).passed


@pytest.mark.slow
def test_a_program_that_never_answers_does_not_pass_as_linearizable(without_scenarios, changed):
    done = attempt(changed("self.send(client, **result)", "pass"), LEVELS[3])
    assert 'for "get y" never gets a result' in done.counterexample.violation.reason


@pytest.mark.nightly
def test_figure_2_may_be_followed_to_the_letter(changed):
    careful = 'self.commit = max(self.commit, min(m["leader_commit"], limit))'
    literal = 'self.commit = min(m["leader_commit"], match) if m["leader_commit"] > self.commit else self.commit'
    assert attempt(changed(careful, literal), LEVELS[1], runs=8).passed


def test_fuzz_takes_a_program_and_finds_the_same_each_time(go):
    first, second = (fuzz(program(*go, "votes-twice"), 6, 100, findings=1, progress=False) for _ in range(2))
    assert "voted for" in str(first) or "changed its vote" in str(first)
    assert str(first) == str(second)


@pytest.mark.nightly
@pytest.mark.parametrize(
    ("commands", "made"),
    [
        ([], "raft.py"),
        pytest.param(["go build -o my-raft raft.go"], "./my-raft", marks=pytest.mark.external),
        pytest.param(
            ["javac -d classes Raft.java", "jar cfe raft.jar Raft -C classes ."], "raft.jar", marks=pytest.mark.external
        ),
        pytest.param(["rustc --edition 2021 -O -o my-raft raft.rs"], "./my-raft", marks=pytest.mark.external),
    ],
    ids=["Python", "Go", "Java", "Rust"],
)
def test_a_skeleton_starts_and_fails_the_first_level(commands, made, tmp_path, monkeypatch, capsys):
    page = (SKELETONS.parent / "manual" / "write-your-own-raft.md").read_text(encoding="utf-8")
    monkeypatch.chdir(shutil.copytree(SKELETONS, tmp_path / "mine"))
    for command in commands:
        assert f"`{command}`" in page
        needs.program(command.split()[0])
        subprocess.run(command.split(), check=True)
    assert main(["fuzz", "--server", made, "--save", "run.html"]) == 1
    said = capsys.readouterr().out
    assert said.startswith("✗ Level 1, elections: Enough servers are running and connected")
    assert "no leader is elected" in " ".join(said.split())
    assert Path("run.html").exists()
    if made == "raft.py":
        [shown] = [example.output for example in examples_of(page) if example.output]
        assert missing_line(shown, said) is None


@pytest.mark.slow
def test_an_interrupted_level_is_not_passed(one_scenario, python, monkeypatch):
    def interrupt(*_):
        raise KeyboardInterrupt

    monkeypatch.setattr("raft_lab.check.fuzz.generation.random_run.RandomRun.choose", interrupt)
    with pytest.raises(KeyboardInterrupt):
        attempt(program(*python), LEVELS[0])


@pytest.mark.slow
def test_a_second_done_is_named_and_not_taken_for_a_mistake_in_raft(changed):
    again = 'self.out += self.out[-1:] * (m["type"] == "request_vote")\n        print("'
    assert "wrote more after `done`" in attempt(changed('print("', again), LEVELS[0]).failure


@pytest.mark.nightly
@pytest.mark.parametrize("command", ["None", "json.dumps(command)"])
def test_commands_may_have_any_form(without_scenarios, changed, command):
    shown = (
        f'[{{"term": term, "command": {command}}} for term, command in ((e["term"], e["command"]) for e in self.log)]'
    )
    assert attempt(changed('"log": self.log', f'"log": {shown}'), LEVELS[4], runs=6).passed


@pytest.mark.slow
def test_a_restart_is_described_by_what_the_program_has_kept(one_scenario, python):
    told = str(attempt(program(*python, "forgets-term"), LEVELS[2]))
    assert "restarts as a follower in term 0" in told
    assert not any(server.crashes().text in told for server in (S1, S2, S3, S4, S5))


@pytest.mark.nightly
def test_a_server_crashes_right_after_it_has_replaced_entries(changed):
    lazy = (
        "if (text := json.dumps([term, vote, log, self.snapshot])) and (mark := (term, vote, len(log))) != self.saved:"
    )
    code = "text = json.dumps([term, vote, log, self.snapshot])\n        if text != self.saved:"
    code += '\n            with open(DISK, "w", encoding="utf-8") as file:\n                file.write(text)'
    saves = f"{lazy}\n            open(DISK, 'w').write(text)\n            text = mark"
    reason = attempt(changed(code, saves), LEVELS[2]).counterexample.violation.reason
    assert re.fullmatch(
        r"Before its crash, S\d's entry \d+ was .* of term \d+, but it restarted with .* of term \d+\.", reason
    )


STEPS_DOWN = '            if BUG != "never-steps-down":\n'
TELLS_WAITING_CLIENTS = """\
            for _, client in self.waiting.values():
                self.send(client, type="error", code={code})
            self.waiting = {{}}
"""


def write_that_outlives_its_leader(server):
    """S1 steps down while a client waits. S2 commits that client's write, and another client reads it."""
    cluster = Cluster(3, server=server)
    cluster.timeout("S1")
    cluster.deliver_all()
    cluster.propose("set x 1", "S1")
    cluster.deliver("S1", "S2")
    cluster.drop("S2", "S1")
    cluster.timeout("S2")
    cluster.deliver_all()
    cluster.propose("get x", "S2")
    cluster.deliver_all()
    return cluster


@pytest.mark.slow
@pytest.mark.parametrize(("code", "is_allowed"), [(11, False), (14, False), (0, True), (13, True), (1000, True)])
def test_a_definite_error_is_held_to_its_promise_whenever_it_comes(changed, code, is_allowed):
    server = changed(STEPS_DOWN, TELLS_WAITING_CLIENTS.format(code=code) + STEPS_DOWN)
    assert bool(check_linearizable(write_that_outlives_its_leader(server))) is is_allowed


def test_the_story_and_the_verdict_point_to_the_error_that_broke_its_promise(changed):
    cluster = write_that_outlives_its_leader(changed(STEPS_DOWN, TELLS_WAITING_CLIENTS.format(code=11) + STEPS_DOWN))
    assert any("sends a client an error, which promises" in str(step) for step in cluster.history)
    assert check_linearizable(cluster).reason.endswith("c1's set x 1 was refused, so it must not take effect.")


@REPETITION
def test_level_4_finds_an_error_11_that_comes_too_soon(changed):
    done = attempt(changed(STEPS_DOWN, TELLS_WAITING_CLIENTS.format(code=11) + STEPS_DOWN), LEVELS[3])
    assert done.counterexample.violation.invariant == "Linearizability"


@pytest.mark.nightly
def test_a_late_error_11_is_right_once_another_entry_was_applied_in_its_place(changed):
    answers = "                self.send(client, **result)\n"
    refuses = '            elif client:\n                self.send(client, type="error", code=11)\n'
    assert attempt(changed(answers, answers + refuses), LEVELS[3], runs=4).passed
