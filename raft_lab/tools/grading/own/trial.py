"""Try an instructor's tasks before they are handed out or graded: solutions pass, drafts fail, and nothing leaks."""

import ast
import linecache
import os
from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import replace
from functools import partial
from itertools import islice
from types import FunctionType
from typing import Any

from raft_lab.base.errors import RaftLabError
from raft_lab.base.words import in_points
from raft_lab.course.declarations.answer_cells import solved
from raft_lab.course.exercises.check_modes import without_records
from raft_lab.course.exercises.choice import Choice
from raft_lab.course.exercises.exercise import Exercise
from raft_lab.course.exercises.function import Case, FunctionExercise
from raft_lab.course.exercises.puzzle import Puzzle, RunExercise
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.course.homework import Declaration
from raft_lab.course.lessons.declaration import Task
from raft_lab.tools.grading.marks.drafts import handed_out
from raft_lab.tools.grading.marks.marking import grade_answer
from raft_lab.tools.grading.own.declared import blaming
from raft_lab.tools.grading.own.loading import OwnCourse, read_tasks
from raft_lab.tools.grading.own.mutants import Mutant, mutants_of, passes
from raft_lab.tools.grading.own.solutions import has_solution, revealing_cells
from raft_lab.tools.grading.register import Course
from raft_lab.tools.grading.results import Mark
from raft_lab.tools.grading.submissions.forms import Cell
from raft_lab.tools.grading.submissions.notebooks import Notebook
from raft_lab.tools.grading.submissions.submission import Submission

_STEPS_OF_PLAY = 300  # how long the clock runs, to see whether it solves a puzzle by itself
_MAX_MUTANTS = 200  # the most changes that are tried for one solution
_PATIENCE_S = 10.0  # how long to wait for one reply from a mutant
_MAX_SURVIVORS = 10  # each needs a whole check


def try_out(own: OwnCourse, lessons: Collection[str], seed: int, say: Callable[[str], object]) -> None:
    """Try the instructor's tasks in these lessons, with the students' seed and with `seed`. `say` gets the results.

    Raises:
        MistakeInTasks: a task cannot be handed out as it is.
    """
    course = own.course
    tasks = [task for task in course.tasks.values() if task.lesson in lessons and not task.is_ours]
    checked = [task for task in tasks if not isinstance(task.exercise, Choice)]
    for task in checked:
        with blaming(own.path, own.declarations[task.name].line, f"{task.name}: "), without_records():
            _refuse_another_start(task, own.declarations[task.name])
            _try_as_in_a_notebook(task, course, {0, seed})
            _try_wrong_answers(task, course, own.declarations[task.name].wrong, {0, seed})
            _refuse_leak(task, own)
            if isinstance(task.exercise, RunExercise) and _is_solved_by_the_clock(task.exercise):
                line = own.declarations[task.name].line
                say(f"{own.path}, line {line}: students can solve {task.name} by pressing Play.")
    for lesson in sorted(course.handouts.keys() & set(lessons)):
        for number, reason in revealing_cells(lesson, own):
            say(f"Warning: students get cell {number} of your notebook for {lesson}, although {reason}.")
    if os.name == "posix":  # last, because the sandbox is slow to start
        for task in checked:
            with blaming(own.path, own.declarations[task.name].line, f"{task.name}: "):
                _try_in_the_sandbox(task, course, seed)
    for task in course.tasks.values():
        if task.lesson in lessons and (not task.is_ours or task.other_points is not None):
            say(_in_a_line(task))
    for task in checked:
        line = own.declarations[task.name].line
        with blaming(own.path, line, f"{task.name}: "):
            if unnoticed := _unnoticed_changes(task, course, seed):
                say(f"{own.path}, line {line}: {unnoticed}")


def try_before_grading(file: str | os.PathLike[str] | Course | None, names: Collection[str], seed: int) -> None:
    """Try the checks of these tasks again, because their file may have changed since they were handed out.

    If `file` is not the name of a file of tasks, there is nothing to try.

    Raises:
        MistakeInTasks: a check refuses its solution, or accepts its draft. Its grades would be wrong.
    """
    if file is None or isinstance(file, Course):
        return
    own = read_tasks(file)
    for name, declaration in own.declarations.items():
        if name in names and not isinstance(declaration.check, Choice):
            with blaming(own.path, declaration.line, f"{name}: "), without_records():
                _try_as_in_a_notebook(own.course.tasks[name], own.course, {seed})


def solution_passes(task: Task, course: Course, seed: int) -> bool:
    """Return whether a task's check accepts its solution with this seed."""
    cell = solved(task, handed_out(task.name, course).answer_cell)
    try:
        with without_records():
            return task.exercise.check(_answer_in(cell, task, "solution"), seed=seed).passed
    except (Exception, SystemExit):  # for an instructor's task, `try_out` explains the error
        return False


def _in_a_line(task: Task) -> str:
    line = f"{task.lesson}: {task.name}, {in_points(task.points)}"
    if isinstance(task.exercise, Exercise) and not task.is_ours:
        line += f", compared with Raft in {task.exercise.compares:,} situations"
    return line


def _refuse_another_start(task: Task, declaration: Declaration) -> None:
    """Check that a puzzle begins for the students where it does in the instructor's file."""
    if not (isinstance(task.exercise, RunExercise) and isinstance(declaration.check, Puzzle)):
        return
    if task.exercise.puzzle.begin().world != declaration.check.begin().world:
        raise RaftLabError(
            "the puzzle would begin elsewhere for the students. Make the whole cluster inside `begin`, without chance"
        )


def _try_as_in_a_notebook(task: Task, course: Course, seeds: Collection[int]) -> None:
    cell = handed_out(task.name, course).answer_cell
    solution = _answer_in(solved(task, cell), task, "solution")
    for seed in sorted(seeds):
        verdict = _verdict_on(solution, task, seed)
        if not verdict.passed:
            raise RaftLabError(f"the solution does not pass with the seed {seed}:\n{verdict}")
    if isinstance(task.exercise, RunExercise):
        puzzle = task.exercise.puzzle
        if puzzle.check(puzzle.begin()).solved:
            raise RaftLabError("the puzzle is already solved when it begins")
        return
    draft = _answer_in(cell, task, "draft")
    if any(_verdict_on(draft, task, seed).passed for seed in seeds):
        raise RaftLabError("the draft already passes. Leave more to the students, or let the check try more")


def _try_wrong_answers(task: Task, course: Course, wrong: Sequence[str], seeds: Collection[int]) -> None:
    for number, code in enumerate(wrong, 1):
        cell = solved(replace(task, solution=code), handed_out(task.name, course).answer_cell)
        answer = _answer_in(cell, task, f"wrong answer {number}")
        for seed in sorted(seeds):
            if _verdict_on(answer, task, seed).passed:
                raise RaftLabError(f"the wrong answer {number} passes with the seed {seed}. Let the check try more")


def _unnoticed_changes(task: Task, course: Course, seed: int) -> str:
    """Name the small changes to the solution that still pass. Return '' if there are none."""
    if isinstance(task.exercise, RunExercise) or os.name != "posix":
        return ""
    draft = handed_out(task.name, course).answer_cell
    mutants = mutants_of(draft, task.solution)
    spread = mutants[:: 1 + (len(mutants) - 1) // _MAX_MUTANTS] if mutants else []
    survivors = (mutant for mutant in spread if passes(partial(_mark_of, mutant, task, course, seed)))
    lines = [f"  solution, {mutant}" for mutant in islice(survivors, _MAX_SURVIVORS)]
    if not lines:
        return ""
    if len(lines) == _MAX_SURVIVORS:
        lines.append("  There may be more.")
    heading = f"the check of {task.name} does not notice these changes. If one is a mistake, let the check try more."
    return "\n".join([heading, *lines])


def _mark_of(mutant: Mutant, task: Task, course: Course, seed: int) -> Mark:
    """Check a mutant in the sandbox, because a changed loop may never end, or fill the memory."""
    notebook = Notebook(f"{task.lesson}.ipynb", (Cell((task.cell,), mutant.cell),))
    return grade_answer(Submission("a changed solution", (notebook,)), task.name, seed, _PATIENCE_S, course)


def _verdict_on(answer: Any, task: Task, seed: int) -> Verdict:
    """Check an answer. Refuse a case that returns something other than a text, since False would count as right."""
    exercise = task.exercise
    if not isinstance(exercise, FunctionExercise):
        return exercise.check(answer, seed=seed)
    odd_results: list[object] = []

    def watched(case: Case, function: Callable[..., Any]) -> str:
        result: object = case(function)
        if not isinstance(result, str | None):
            odd_results.append(result)
        return result if isinstance(result, str) else ""

    def watched_cases(seed: int) -> Iterator[Case]:
        return (partial(watched, case) for case in exercise.cases(seed))

    verdict = replace(exercise, cases=watched_cases).check(answer, seed=seed)
    if odd_results:
        raise RaftLabError(
            f'a case returns {odd_results[0]!r:.60}. It must return a sentence that says what is wrong, or ""'
        )
    return verdict


def _answer_in(cell: str, task: Task, kind: str) -> Any:
    """Run an answer's cell, without the import of its check and the call in its last line."""
    file = f"<{kind} of {task.name}>"
    names = {"__name__": "__main__", task.called: task.exercise}
    linecache.cache[file] = (len(cell), None, cell.splitlines(keepends=True), file)  # for error messages
    try:
        *definitions, _ = ast.parse(cell.removeprefix(f"from {task.module} import {task.called}"), file).body
        exec(compile(ast.Module(definitions, []), file, "exec", dont_inherit=True), names)  # noqa: S102
        return names[task.defines]
    except SyntaxError as error:
        raise RaftLabError(f"the {kind} is not valid Python ({error.msg}): {(error.text or '').strip()}") from None
    except Exception as error:
        raise RaftLabError(f"the {kind} cannot be run: {type(error).__name__}: {error}") from None


def _refuse_leak(task: Task, own: OwnCourse) -> None:
    """Check that no module for students has the solution's code, and that its own has no other right answer."""
    advice = "Let the check test what the result must be like, or compare it with examples"
    for handout in own.course.handouts.values():
        if has_solution(handout.checks, task):
            raise RaftLabError(f"a check contains the solution, so students would get it. {advice}")
    for name, value in own.checks[task.lesson].items():
        is_own_code = isinstance(value, FunctionType | type) and value.__module__ == task.module
        if is_own_code and task.exercise.check(value).passed:
            raise RaftLabError(f"a check uses {name}, which is a right answer, so students would get it. {advice}")


def _is_solved_by_the_clock(exercise: RunExercise) -> bool:
    cluster = exercise.puzzle.begin()
    try:
        cluster.step(_STEPS_OF_PLAY)
    except RaftLabError:  # nothing more happens in this cluster
        return False
    return exercise.puzzle.check(cluster).solved


def _try_in_the_sandbox(task: Task, course: Course, seed: int) -> None:
    cell = Cell((task.cell,), solved(task, handed_out(task.name, course).answer_cell))
    submission = Submission("the model solution", (Notebook(f"{task.lesson}.ipynb", (cell,)),))
    mark = grade_answer(submission, task.name, seed, course=course)
    if not mark.passed:
        raise RaftLabError(
            f"the solution passes in a notebook, but not in the grader, where it runs in another process and gets "
            f"only plain values and those of raft_lab: {mark.summary}"
        )
