"""Print a sample of verdicts, grades and exit codes as JSON, without their sentences. Run it in an empty folder."""

import contextlib
import io
import json
import sys
from collections.abc import Iterator
from pathlib import Path

from course import answer_cells
from grading.handed_in import RIGHT, VOTE, hand_in
from programs.mistakes import built
from raft_lab import Cluster, program, replay
from raft_lab.cli.dispatch import main
from raft_lab.course.declarations.graded import GRADED
from raft_lab.kube import can_two_work
from raft_lab.tools.grading import grade
from raft_lab.tools.grading.results import Results
from raft_lab.tools.programs.level_mixes import LEVELS
from raft_lab.tools.programs.levels import attempt

Decisions = Iterator[tuple[str, object]]

TESTS = Path(__file__).parents[1]
ANSWERS = {
    "right": ("increment", RIGHT["increment"]),
    "wrong": ("increment", RIGHT["increment"].replace("count + 1", "count + 2")),
    "retrying": ("increment", "def increment(key):\n    while True:\n        yield Range(key)"),
    "slow": ("increment", "def increment(key):\n    for _ in range(10**6):\n        pass\n    yield Range(key)"),
    "undefined": ("increment", "def increment(key):\n    yield helper(key)"),
    "looping": ("request-vote", VOTE.format("while True: pass")),
    "recursive": ("request-vote", VOTE.format("self.on_request_vote(m)")),
}
LEADER = {"server": "S1", "term": 1, "role": "leader", "servers": 3, "log": [{"term": 1}], "commit": 0}
FOLLOWER = {**LEADER, "server": "S2", "role": "follower"}
LOGS = {
    "healthy": [LEADER, FOLLOWER],
    "two-leaders": [LEADER, {**LEADER, "server": "S2"}],
    "deleted": [LEADER, FOLLOWER, {**LEADER, "commit": 1}, {**FOLLOWER, "log": []}],
}


def exit_code(*words: object) -> int:
    with contextlib.redirect_stdout(io.StringIO()):
        return main([str(word) for word in words])


def of_checks() -> Decisions:
    for name in ("may-write", "up-to-date", "commit-rule"):
        task = GRADED[name]
        for version, cell in (("draft", answer_cells.source(task)), ("solution", answer_cells.solved(task))):
            verdict = task.exercise.check(answer_cells.answer(task, cell))
            broken = verdict.counterexample and verdict.counterexample.violation.invariant
            names_customer = verdict.harm.startswith("Ben")
            yield f"{name} {version}", (verdict.passed, verdict.points, verdict.layer, broken, names_customer)


def of_the_grader() -> Decisions:
    for student, (exercise, answer) in ANSWERS.items():
        hand_in(Path("class"), student, {exercise: answer})
    yield (
        "grade",
        exit_code("assign", "hw", "--exercises=increment", "--seed=0")
        or exit_code("grade", "hw", "class", "--workers=1"),
    )
    results = grade("class", exercises=["increment", "request-vote"], progress=False).results
    for result in results:
        [mark] = (mark for mark in result.marks if mark.started)
        yield f"grade {result.student}", (mark.points, mark.layer, mark.property, mark.needs_a_look())
    yield "reasons to check", len(Results(results).to_check())


def of_logs() -> Decisions:
    for name, states in LOGS.items():
        lines = [json.dumps({"time": 100 * number, **state}) + "\n" for number, state in enumerate(states)]
        Path(f"{name}.log").write_text("".join(lines), encoding="utf-8")
    real = (TESTS / "recordings").glob("*/followers-killed.*-json.log.gz")
    for path in (*Path().glob("*.log"), *real):
        run = replay(path)
        problems = [(problem.invariant, problem.sources) for problem in run.violations]
        yield f"replay {path.name}", (run.verdict.name, problems, exit_code("replay", path))


def of_leases() -> Decisions:
    for durations in ("15,10,2", "10,15,2"):
        yield f"lease {durations}", exit_code("lease", durations)
    yield "two leaders work", can_two_work().possible


def of_programs() -> Decisions:
    for mistakes in ([], ["votes-twice"]):
        result = attempt(program(*built("python", None), *mistakes), LEVELS[0], runs=1, workers=1)
        yield f"level 1 {mistakes}", (result.passed, [scenario.passed for scenario in result.scenarios])
    Path("silent.py").write_text("", encoding="utf-8")
    yield "fuzz", exit_code("fuzz", "--server=silent.py", "--level=1", "--workers=1")


def of_links() -> Decisions:
    saved = json.loads((TESTS / "compatibility" / "links.json").read_text(encoding="utf-8"))
    for name, example in saved.items():
        cluster = Cluster.from_share(f"https://example.org/play.html#{example['link']}")
        yield f"link {name}", (bool(cluster.differs), cluster.leaders, len(cluster.violations))


if __name__ == "__main__":
    decisions: dict[str, object] = {}
    for part in (of_links, of_logs, of_leases, of_programs, of_the_grader, of_checks):
        decisions.update(part())
    sentences = [str(Cluster(3).timeout("S1").sentence), GRADED["may-write"].exercise.check(None).summary]
    json.dump({"decisions": decisions, "sentences": sentences}, sys.stdout)
