"""Each question in a lesson's lab has a run that stops at a step that shows the answer."""

from __future__ import annotations

import ast
import json
import re
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

import raft_lab
from raft_lab import Cluster
from raft_lab.course import question
from raft_lab.course.claims import CLAIMS
from raft_lab.course.exercises.puzzle import RunExercise
from raft_lab.course.questions import questions
from raft_lab.grading.register import GRADED
from raft_lab.raft import Candidate, Leader
from raft_lab.sim import World, scenarios
from raft_lab.view.lab.ask import asked

LESSONS = Path(__file__).parents[2] / "lessons"
ASKED_IN_A_LAB = re.compile(r'ask=question\("([\w-]+)"\)')
PUZZLES = [task.exercise.puzzle for task in GRADED.values() if isinstance(task.exercise, RunExercise)]
WITHOUT_A_RUN = {"05-lease"}  # its answer is about clocks, whose speeds cannot change during a run


def code_cells(lesson: Path) -> list[str]:
    cells = json.loads(lesson.read_text(encoding="utf-8"))["cells"]
    return ["".join(cell["source"]) for cell in cells if cell["cell_type"] == "code"]


def asked_in_labs() -> set[str]:
    cells = (cell for lesson in LESSONS.glob("*.ipynb") for cell in code_cells(lesson))
    return {name for cell in cells for name in ASKED_IN_A_LAB.findall(cell)}


def cluster_of(name: str) -> Cluster:
    """Return the cluster about which the lesson asks a question, by running the cell that asks it."""
    names: dict[str, Any] = {**{word: getattr(raft_lab, word) for word in raft_lab.__all__}, "scenarios": scenarios}
    for cell in code_cells(next(LESSONS.glob(f"{name[:2]}-*.ipynb"))):
        if not ASKED_IN_A_LAB.search(cell):
            continue
        *set_up, last = ast.parse(cell).body
        is_wanted = name in ASKED_IN_A_LAB.findall(cell)
        # A cell can use a function that the cell of an earlier question defines.
        needed = [statement for statement in set_up if is_wanted or isinstance(statement, ast.FunctionDef)]
        exec(ast.unparse(ast.Module(needed, [])), names)
        if is_wanted:
            owner, _ = ast.unparse(last).split(".lab(")
            cluster: Cluster = eval(owner, names)
            return cluster
    raise LookupError(name)


def before(cluster: Cluster) -> World:
    assert cluster.now.parent is not None
    return cluster.now.parent.world


def leaders(cluster: Cluster) -> dict[str, int]:
    return {name: cluster[name].current_term for name in cluster if cluster[name].is_leader}


def has_just_won(cluster: Cluster, server: str | None) -> bool:
    return server is not None and cluster[server].is_leader and not before(cluster).server(server).is_leader


def has_just_erased(cluster: Cluster, server: str, word: str) -> bool:
    return word in str(list(before(cluster).server(server).log)) and word not in str(list(cluster[server].log))


def has_just_committed(cluster: Cluster, server: str) -> bool:
    return before(cluster).server(server).commit_index < cluster[server].commit_index == cluster[server].log.last_index


def votes(cluster: Cluster, server: str) -> int:
    role = cluster[server].role
    return len(role.votes) if isinstance(role, Candidate) else 0


def copies(cluster: Cluster, index: int) -> set[str]:
    """Return the servers that have S1's entry at this index."""
    return {name for name in cluster if cluster[name].log.matches(index, cluster["S1"].log.term(index))}


def waits_with(cluster: Cluster, index: int, servers: set[str]) -> bool:
    """Return whether S1 knows that exactly these servers have its entry, and has not committed it."""
    role = cluster["S1"].role
    assert isinstance(role, Leader)
    confirmed = {name for name, progress in role.progress.items() if progress.match_index >= index}
    return copies(cluster, index) == confirmed | {"S1"} == servers and cluster["S1"].commit_index < index


def answered_reads(cluster: Cluster) -> list[bool]:
    reads = (operation for operation in cluster.operations.operations if "read" in str(operation))
    return [operation.result is not None for operation in reads]


def ever_led(cluster: Cluster, server: str) -> bool:
    return any(step.world.server(server).is_leader for step in cluster.history)


SHOWS_THE_ANSWER: dict[str, Callable[[Cluster], bool]] = {
    "01-cut": lambda c: has_just_won(c, c.leader) and len(set(leaders(c).values())) == 2 and "S1" in leaders(c),
    "01-ben": lambda c: has_just_erased(c, "S1", "Ben") and c["S1"].current_term == 2 and not c.violations,
    "01-split": lambda c: votes(c, "S1") == votes(c, "S2") == 2 and not c.messages and c["S1"].current_term == 1,
    "01-criteria": lambda c: has_just_won(c, "S1") and not ever_led(c, "S3"),
    "01-away": lambda c: has_just_won(c, c.leader) and not ever_led(c, "S5"),
    "02-two-copies": lambda c: has_just_erased(c, "S2", "Ben") and c.leader == "S5",
    "02-check": lambda c: c.now.action.actor == "S2" and c["S2"].log == before(c).server("S2").log,  # type: ignore[union-attr]
    "02-figure-7": lambda c: before(c).server("d").log.last_term == 7 and c["d"].log.last_term == 8,
    "02-figure-8": lambda c: waits_with(c, 2, {"S1", "S2", "S3"}) and len(copies(c, 3)) < 3,
    "02-own-term": lambda c: c["S5"].current_term > 4 and 0 < votes(c, "S5") < 3 and not c.leader,
    "03-first": lambda c: c["S3"].log.snapshot.machine.data == {"x": "3", "y": "2"},
    "03-behind": lambda c: before(c).server("S3").log.last_index < c["S3"].log.snapshot.last_included_index,
    "03-tail": lambda c: before(c).server("S3").log.last_index == 5 and c["S3"].log.last_index == 3,
    "03-power": lambda c: c["S3"].last_applied >= 2 and "Ben" in str(c["S3"].log.entry(2)) and not ever_led(c, "S3"),
    "03-wipe": lambda c: has_just_erased(c, "S1", "Ben") and c.leader == "S3",
    "04-four": lambda c: waits_with(c, 3, {"S1", "S2"}) and c["S1"].commit_index == 2 and not c.messages,
    "04-learners": lambda c: has_just_committed(c, "S1") and copies(c, c["S1"].commit_index) == {"S1", "S2", "S4"},
    "04-first": lambda c: has_just_won(c, "S4") and leaders(c) == {"S2": 2, "S4": 2},
    "04-joint": lambda c: waits_with(c, c["S1"].log.last_index, {"S1", "S4", "S5"}),
    "04-leader": lambda c: has_just_committed(c, "S1") and before(c).server("S1").is_leader and not c["S1"].is_leader,
    "04-comeback": lambda c: has_just_won(c, "S1") and c["S1"].current_term == 3,
    "05-first": lambda c: answered_reads(c) == [False],
    "05-confirm": lambda c: answered_reads(c) == [False, True],
    "05-new-leader": lambda c: answered_reads(c) == [True] and c["S2"].commit_index == c["S2"].log.last_index,
    "05-unknown": lambda c: has_just_committed(c, "S1") and "Alice" in str(list(c["S1"].log)),
    "05-twice": lambda c: has_just_committed(c, "S2") and c["S2"].machine.data["x"] == "1",
}


def test_every_question_in_a_lab_is_checked_here() -> None:
    assert asked_in_labs() - WITHOUT_A_RUN <= set(SHOWS_THE_ANSWER)
    assert {name for name in questions() if questions()[name].decision} == {*SHOWS_THE_ANSWER, *CLAIMS}


@pytest.mark.parametrize("name", SHOWS_THE_ANSWER)
def test_the_run_stops_at_a_step_that_shows_the_answer(name: str) -> None:
    cluster, decision = cluster_of(name), question(name).decision
    assert decision is not None
    assert "route" in asked(cluster, question(name))

    decision.run(cluster)

    assert SHOWS_THE_ANSWER[name](cluster), cluster.history[-5:]
    assert decision.server in ("", *cluster.servers)
    assert any(cluster[server].log.last_index >= decision.index for server in cluster)


@pytest.mark.parametrize("name", CLAIMS)
def test_the_attack_on_a_claim_is_recorded_and_its_hint_is_no_guess(name: str) -> None:
    encoded = asked(CLAIMS[name].begin(), question(name))

    assert "route" in encoded
    assert [answer["is_hint"] for answer in encoded["answers"]] == [False, False, True]


@pytest.mark.parametrize("name", SHOWS_THE_ANSWER)
def test_the_run_solves_no_puzzle(name: str) -> None:
    run, world = question(name).deciding_run, cluster_of(name).world
    assert run is not None
    for puzzle in PUZZLES:
        cluster = puzzle.begin()
        if cluster.world == world:
            run(cluster)
            assert not all(puzzle.check(cluster).reached)


def test_a_question_about_another_cluster_is_asked_without_a_run() -> None:
    assert "decision" not in asked(Cluster(3), question("01-ben"))
