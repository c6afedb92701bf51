"""Each check notices every small change to a right answer, except those that survivors.toml lists with a reason.

If a new mutant survives, first ask whether it is wrong. If so, the check needs more situations.
"""

import tomllib
from functools import partial
from pathlib import Path

import pytest

from course import answer_cells, from_empty
from course.blind import with_blind_answers
from course.right import RIGHT
from raft_lab.course.declarations.graded import GRADED

SURVIVORS = tomllib.loads(Path(__file__).with_name("survivors.toml").read_text(encoding="utf-8"))
ANSWERS = [(name, title) for name, answers in SURVIVORS.items() for title in answers]


def survivors_of(name, title):
    from raft_lab.tools.grading.own.mutants import mutants_of, passes

    task = GRADED[name]
    answers = {"solution": task.solution} | with_blind_answers("right", RIGHT)[name]
    code = answers.get(title) or from_empty.written(name, "right")[title]["code"]
    mutants = mutants_of(answer_cells.source(task), code)
    assert mutants
    checks = {mutant: partial(task.exercise.check, answer_cells.answer(task, mutant.cell)) for mutant in mutants}
    return [str(mutant) for mutant, check in checks.items() if passes(check)]


@pytest.mark.sample(2)
@pytest.mark.slow
@pytest.mark.parametrize(("name", "title"), ANSWERS)
@pytest.mark.tools
def test_only_mutants_that_are_right_survive(name, title):
    listed = [change for changes in SURVIVORS[name][title].values() for change in changes]
    assert sorted(survivors_of(name, title)) == sorted(listed)


def test_every_task_has_its_solution_and_another_answer_mutated():
    """A puzzle has no code, and a mutant of a hidden bug is just another bug."""
    assert SURVIVORS.keys() == {name for name, task in answer_cells.SHORT_TASKS.items() if task.defines != "my_run"} - {
        "hide-a-bug"
    }
    assert all("solution" in answers and len(answers) > 1 for answers in SURVIVORS.values())


@pytest.mark.slow
@pytest.mark.tools
def test_only_the_code_between_the_marks_is_changed():
    from raft_lab.tools.grading.own.mutants import mutants_of

    draft = "def f(a):\n    a += 1\n    # YOUR CODE\n    pass\n    # END OF YOUR CODE"
    assert [str(mutant) for mutant in mutants_of(draft, "return a < 3")] == [
        "line 1: return a < 3 → pass",
        "line 1: a < 3 → a <= 3",
        "line 1: a < 3 → a > 3",
        "line 1: a < 3 → a != 3",
        "line 1: a < 3 → a < 4",
        "line 1: a < 3 → a < 2",
    ]
