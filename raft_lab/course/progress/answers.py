"""Remember a student's answers: the latest one that was checked, and the latest one that passed.

Drafts last as long as the kernel. What has passed is also saved in `my_raft`. If that fails, the check still gives its
verdict, and the map says what could not be saved.
"""

import ast
import contextlib
import functools
import linecache
import re
import sys
from pathlib import Path
from types import ModuleType
from typing import Any

from raft_lab.base.browser import on_a_page
from raft_lab.base.errors import RaftLabError, TraceError
from raft_lab.course.copies.notebook_files import source_of
from raft_lab.course.copies.shipped import shipped_code
from raft_lab.course.exercises.allowed import RECORDED
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.course.lessons.declaration import task_of
from raft_lab.course.missing_cells import EarlierCellNeeded
from raft_lab.course.progress import carrying, folder, notebooks, outline, places, saving
from raft_lab.course.progress.outline import Item
from raft_lab.course.progress.saving import Achievement, Unusable
from raft_lab.course.records.old_paths import with_new_paths


class Memory:
    """What has happened in this kernel.

    Attributes:
        latest: the answer that was checked last, by the `id` of its exercise.
        failing: the `id` of each exercise whose latest answer has failed.
        passed: the answer that passed last, by the key of its item, or by the name of an instructor's own task.
        achievements: everything that was achieved, by its key.
        unsaved: why an achievement could not be saved, by its key.
        wrong_answers: a fingerprint of each wrong answer, by the name of its task and the capstone's stage.
        offered: the names of our methods that a verdict has offered as its answer.
        failing_runs: the run of the latest wrong answer, by its exercise.
        own_file: the text of `my_raft.py` and its ledger, if no folder is kept; see `own_raft/keeping.py`.
        loans: the helpers that answers have got from that file; see `own_raft/lending.py`.
        lender: the text of that file, if the latest answer has got helpers from it.
        restored: the downloads whose ticks are in `my_raft`, each with the time of its last change.
        other_folders: the student's other folders `my_raft`, or None before the search.
        is_offering: whether the running cell will end with the offer to bring those in.
    """

    def __init__(self) -> None:
        self.clear()

    def clear(self) -> None:
        """Forget everything, as a restart of the kernel does."""
        self.latest: dict[int, tuple[object, Any]] = {}  # with the exercise, so that its id is not used again
        self.failing: set[int] = set()
        self.passed: dict[str, Any] = {}
        self.achievements: dict[str, Achievement] = {}
        self.unsaved: dict[str, str] = {}
        self.wrong_answers: dict[str, set[object]] = {}
        self.offered: set[str] = set()
        self.failing_runs: dict[object, Any] = {}
        self.own_file: tuple[str, dict[str, list[str]]] | None = None
        self.loans: list[Any] = []
        self.lender = ""
        self.restored: set[tuple[Path, int]] = set()
        self.other_folders: list[Path] | None = None
        self.is_offering = False


memory = Memory()


def remember(exercise: object, answer: Any, verdict: Verdict) -> None:
    """Remember an answer that was checked. If it has passed, it gets its tick and is saved in `my_raft`.

    Args:
        exercise: the exercise or puzzle.
        answer: a class or a function, or the line of a puzzle's run.
        verdict: the result of the check. Code is saved from its `record`.
    """
    memory.latest[id(exercise)] = (exercise, answer)
    memory.failing.discard(id(exercise))
    if not verdict.passed:
        memory.failing.add(id(exercise))
    stages = getattr(verdict, "stages_passed", 0)  # only the capstone has them
    item = outline.item_of(exercise) if verdict.passed or stages else None
    if item and not verdict.passed:
        keep_tick(item.part(f"stage {stages}"))
        return
    if item is None:
        if verdict.passed and (task := task_of(exercise)):  # an instructor's own task is not on the map
            memory.passed[task.name] = answer
        return
    memory.passed[item.key] = answer
    if isinstance(answer, str):
        notebook = folder.running_notebook()
        _keep(item, Achievement(item.key, line=answer, solved_in=notebook.name if notebook else ""))
    else:
        program = verdict.record.program if verdict.record else ""
        _keep(item, Achievement(item.key, module=program and module_for(item, answer, program)))


def stages_passed(capstone: Item) -> int:
    """Return the highest stage of the capstone that a page has passed without passing all, or 0."""
    numbers = (key.rpartition("_stage_")[2] for key in way_towards(capstone))
    return max((int(number) for number in numbers if re.fullmatch("[1-4]", number)), default=0)


def tick(lesson: int | str, name: str) -> None:
    """Give a tick for a goal that the reader has reached in a lab. A second call changes nothing.

    Args:
        lesson: the lesson's number.
        name: the goal's name, as `lesson.toml` lists it for that lesson.

    Raises:
        ValueError: if the lesson has no such goal.
    """
    keep_tick(outline.goal(lesson, name))


def keep_tick(item: Item) -> None:
    """Remember and save that a goal, or a part of one, is reached."""
    _keep(item, Achievement(item.key))


def way_towards(goal: Item) -> set[str]:
    """Return the keys of all parts of a goal that are reached, and its own if it is. See `journal.py`.

    A part's key says everything, so it counts even if its file is damaged. What only a notebook has is saved now.
    """
    prefix = goal.part("").key
    keys = {key for key in memory.achievements if key.startswith(prefix)}
    if my_raft := folder.my_raft(goal.notebook):
        restore_downloads(my_raft)
        saved = saving.ticks_beginning(my_raft, prefix)
        noted = {key for notebook in folder.copies_of_lesson(goal.notebook) for key in notebooks.ticks_in(notebook)}
        for key in noted - saved - keys:
            if re.fullmatch(rf"{prefix}[a-z0-9_]{{1,100}}", key):  # it becomes the name of a file
                _keep(goal, Achievement(key))
                keys.add(key)
        keys |= saved
    return keys | {goal.key} if isinstance(achieved(goal), Achievement) else keys


def _keep(item: Item, achievement: Achievement) -> None:
    key = achievement.key
    memory.achievements[key] = achievement
    memory.unsaved.pop(key, None)
    if my_raft := folder.my_raft(item.notebook):
        try:
            saving.save(my_raft, achievement)
        except TraceError as error:
            memory.unsaved[key] = str(error)


def achieved(item: Item) -> Achievement | Unusable | None:
    """Return what the student has achieved for an item, or why its file does not count. This runs no code."""
    if item.key in memory.achievements:
        return memory.achievements[item.key]
    my_raft = folder.my_raft(item.notebook)
    if my_raft is None:
        return None
    if saving.load(my_raft, item.key) is None:
        restore_downloads(my_raft)
    saved = saving.load(my_raft, item.key)
    # A file with code may have been edited on purpose, so only a damaged tick is restored.
    is_damaged_tick = saved is Unusable.CHANGED and is_puzzle(item)
    if saved and not is_damaged_tick:
        return saved
    # A notebook has its own record of what was achieved in it, perhaps on another computer.
    for notebook in folder.copies_of_lesson(item.notebook):
        if achievement := _achieved_in(notebook, item):
            with contextlib.suppress(TraceError):  # the notebook still has it
                saving.save(my_raft, achievement)
            return achievement
    return saved


def restore_downloads(my_raft: Path) -> list[carrying.Files]:
    """Add the ticks of the downloads that lie among the notebooks. Return the files of each, the newest first."""
    downloads = carrying.downloads_beside(my_raft)
    for file, files in downloads.items():
        if (edition := (file, carrying.modified_at(file))) not in memory.restored:
            memory.restored.add(edition)
            with contextlib.suppress(TraceError):  # the download still has them
                carrying.add_ticks(my_raft, files)
    return list(downloads.values())


def _achieved_in(notebook: Path, item: Item) -> Achievement | None:
    record = notebooks.recorded_in(notebook).get(item.name)
    if record is None:
        return Achievement(item.key) if item.task is None and item.key in notebooks.ticks_in(notebook) else None
    if is_puzzle(item):
        return Achievement(item.key, line=record.line, solved_in=notebook.name)
    return Achievement(item.key, module=_as_module(item, record.program))


def is_puzzle(item: Item) -> bool:
    """Return whether an item is solved in a lab, and not with code."""
    return item.task is None or hasattr(item.task.exercise, "puzzle")


def _statements(program: str) -> list[ast.stmt]:
    try:
        return ast.parse(program).body
    except (SyntaxError, ValueError, RecursionError, MemoryError):
        return []


def module_for(item: Item, answer: Any, program: str = "") -> str:
    """Return an answer as a module that defines `answer`, in the student's own words if that is possible.

    Args:
        item: its task.
        answer: its class or function.
        program: its record, if a check has already made one.

    Raises:
        RaftLabError: it cannot be written as code.
    """
    from raft_lab.course.records.own_words import in_own_words  # a tick needs none of this
    from raft_lab.course.records.program import program_of
    from raft_lab.course.records.sources import CannotRecord

    try:
        program = program or program_of(answer)
    except CannotRecord as error:
        raise RaftLabError(f"Your answer to “{item.title}” cannot be written as code, because {error}.") from None
    if not (item.task and item.task.is_capstone):  # a page needs more names than its class uses
        program = in_own_words(answer, program, _comments_of_drafts(item.notebook), memory.lender)
    return _as_module(item, program)


@functools.cache
def _comments_of_drafts(notebook: str) -> frozenset[str]:
    cells = [source_of(cell) for name, cell in shipped_code(notebook).items() if name.endswith("-answer")]
    return frozenset(line.strip() for cell in cells for line in cell.split("\n") if line.lstrip().startswith("#"))


def saved_module(item: Item) -> tuple[str, str]:
    """Return the module of the answer that has passed, and ''. Without one, return '', and why if there was one."""
    achievement = achieved(item)
    if achievement is None:
        return "", ""
    if isinstance(achievement, Achievement) and achievement.module:
        return with_new_paths(achievement.module), ""
    if item.key not in memory.passed:
        return "", why_missing(item)
    try:
        module = module_for(item, memory.passed[item.key])  # outside a notebook, a check makes no record
    except RaftLabError as error:
        return "", str(error)
    memory.achievements[item.key] = Achievement(item.key, module=module)
    return module, ""


def _as_module(item: Item, program: str) -> str:
    """Return a program as a module that defines `answer`, or '' if it does not end with an expression."""
    statements = _statements(program)
    if not (statements and isinstance(statements[-1], ast.Expr)):
        return ""
    lines = program.split("\n")
    last = statements[-1].lineno - 1
    lines[last] = f"answer = {lines[last]}"
    docstring = f'"""{item.title}. This is my answer from lesson {item.notebook[:2]} of the Raft course."""'
    return "\n".join([docstring, "", *lines])


def passed_answer(exercise: object) -> Any:
    """Return the student's latest answer that passed, also on an earlier day. Return None if there is none.

    For a puzzle, that is the line of its run. For other exercises, this runs the code that was saved.

    Args:
        exercise: the exercise or puzzle.

    Raises:
        RaftLabError: if the saved code no longer runs.
    """
    item = outline.item_of(exercise)
    achievement = achieved(item) if item else None
    if item is None or not isinstance(achievement, Achievement):
        return None
    if is_puzzle(item):
        return achievement.line or None
    if not achievement.module:
        return memory.passed.get(item.key)
    # The saved code is what passed. Later cells may have changed the helpers that the kernel's own class uses.
    try:
        return _run(achievement)
    except Exception as error:
        if item.key in memory.passed:
            return memory.passed[item.key]
        why = f"Your saved answer to “{item.title}” no longer runs ({type(error).__name__}: {error})"
        raise EarlierCellNeeded(f"{why}. {_how_to_check(item)}") from None


@functools.lru_cache(maxsize=64)
def _run(achievement: Achievement) -> Any:
    """Run a saved answer in a module of its own, so that the names in different answers do not meet."""
    file = f"<{folder.NAME}/{achievement.key}.py>"
    source = f"\n{with_new_paths(achievement.module)}"  # the file has its stamp in line 1
    linecache.cache[file] = (len(source), None, source.splitlines(keepends=True), file)  # for error messages
    name = f"{RECORDED}.{achievement.key}"
    module = sys.modules[name] = ModuleType(name)
    exec(compile(source, file, "exec", dont_inherit=True), vars(module))  # noqa: S102  the student's own code
    return module.answer


def my_answer(exercise: object) -> Any:
    """Return your answer to an exercise: the one that you checked last in this notebook, even if it is wrong.

    If you have checked none since the kernel started, return the one that passed earlier. It is kept in the folder
    `my_raft` beside your notebooks.

    Args:
        exercise: the exercise, such as `MAY_WRITE`.

    Raises:
        EarlierCellNeeded: a `RaftLabError`, if you have no answer yet. The message says which cell to run.
        RaftLabError: if `exercise` is not an exercise of the course.

    Example:
        >>> from raft_lab.course import MAY_WRITE, my_answer
        >>> def may_write(seen, token):
        ...     return True, token
        >>> MAY_WRITE.check(may_write).passed
        False
        >>> my_answer(MAY_WRITE)(2, 1)
        (True, 1)
    """
    if id(exercise) in memory.latest:
        _, answer = memory.latest[id(exercise)]
        return answer
    item = outline.item_of(exercise)
    if item is None:
        raise RaftLabError(f"give an exercise of the course, such as REQUEST_VOTE, not {exercise!r:.60}")
    answer = passed_answer(exercise)
    if answer is None:
        afterwards = "" if on_a_page() else " Then run this cell again."
        raise EarlierCellNeeded(f"{why_missing(item)} {_how_to_check(item)}{afterwards}")
    return answer


def why_missing(item: Item) -> str:
    """Return a sentence that says why there is no answer to run."""
    file = item.key if on_a_page() else f"{item.key} in {folder.NAME}"
    match achieved(item):
        case Unusable.CHANGED:
            return f"The file {file} was edited or damaged, so “{item.title}” needs a new check."
        case Unusable.NEWER:
            return f"A newer version of raft_lab wrote the file {file}."
        case Achievement():
            return f"Your answer to “{item.title}” has passed, but its code could not be saved."
    who = "This lab" if on_a_page() else "This cell"
    return f"{who} needs your answer to “{item.title}”."


def _how_to_check(item: Item) -> str:
    """Return a sentence that names the lesson, the heading and the cell of an exercise."""
    place = f"In lesson {item.notebook[:2]}"
    if heading := places.heading_of(item):
        place += f", under “{heading}”"
    if item.task is None or is_puzzle(item):
        return f"{place}, solve the puzzle in the lab."
    if on_a_page():
        return f"{place}, press Check below the code that defines {item.task.defines}."
    return f"{place}, run the cell that defines {item.task.defines}."
