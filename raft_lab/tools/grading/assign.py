"""Make assignments from the lessons: copies for students, and copies for instructors, which are sources for nbgrader.

    OUT/students/01-leader-election.ipynb             the lesson with its drafts, and the pages that it links to
    OUT/students/manual/                              the pages of the manual that these lessons need
    OUT/students/checks_homework_1.py                 the checks of an instructor's own lesson; also in its source
    OUT/students/my_labs.py, ring.png                 the modules and pictures that a lesson uses; also in its source
    OUT/students/.vscode/settings.json                keeps each question in view in VS Code
    OUT/source/01-leader-election/….ipynb             for nbgrader, with solutions and hidden seeds
    OUT/nbgrader_config.py

Both copies get the cells that nbgrader needs (`course/declarations/nbgrader_cells.py`), so either grader can grade
either of them. nbgrader removes everything between its delimiters from the students' copies. So in an instructor's
copy the draft is a comment in front of the solution.
"""

import json
import re
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import filterfalse
from os import PathLike
from pathlib import Path
from typing import Any

from raft_lab.base.errors import RaftLabError
from raft_lab.base.files import file_named, refuse_unwritable, write_whole
from raft_lab.base.instructors_pages import FORMER_INSTRUCTORS_PAGE, LINK
from raft_lab.base.lessons_folder import MANUAL
from raft_lab.course.copies.editor_settings import add_editor_settings
from raft_lab.course.copies.notebook_files import Json, text_of
from raft_lab.course.copies.shipped import shipped_lessons
from raft_lab.course.copies.unused import is_named_like_a_lesson, notebooks_to_hand_out
from raft_lab.course.declarations.answer_cells import BEGIN as BEGIN, END as END, solved as solved, split as split
from raft_lab.course.declarations.nbgrader_cells import with_nbgrader_cells
from raft_lab.course.exercises.choice import Choice
from raft_lab.course.lessons.declaration import Task
from raft_lab.course.progress.folder import NAME as PROGRESS
from raft_lab.tools.grading.assignment.settings.settings import SETTINGS_FILE
from raft_lab.tools.grading.handout import lesson_for_students, own_lesson, places_in, tasks_in, with_own_tasks
from raft_lab.tools.grading.marks.choices import right_letters
from raft_lab.tools.grading.own.loading import OwnCourse, read_tasks
from raft_lab.tools.grading.own.solutions import files_for, files_for_own
from raft_lab.tools.grading.own.trial import try_out
from raft_lab.tools.grading.own.used_files import UsedFiles
from raft_lab.tools.grading.parts import file_for
from raft_lab.tools.grading.privacy import kept_private
from raft_lab.tools.grading.register import ADDED_IN_2_1, OURS, Course
from raft_lab.tools.grading.seeds import warnings_about
from raft_lab.tools.grading.stamps import stamped, stamps_in
from raft_lab.tools.grading.students_pages import OUR_PAGES, pages_for_students
from raft_lab.tools.grading.written.questions import with_questions

_HIDDEN_SEED = re.compile(r'# BEGIN HIDDEN TESTS\\n[\s",]*seed = (\d+)')  # as it is written below, in JSON
PAGE_ON_PROGRAMS = "manual/write-your-own-raft.md"
WHERE_TO_UNPACK = "where-to-unpack.md"
_ONE_FOLDER = """\
# Keep all homework in one folder

Put these files into the folder that has your earlier homework for this course, if there is one. Your Raft grows there,
in `my_raft`, and each lesson runs what you have written before.

A handout never contains `my_raft`. If your folder already has a notebook of the same name, keep yours.
"""
CONFIG = """\
# Made by `raft-lab assign`. See https://nbgrader.readthedocs.io
c = get_config()
c.CourseDirectory.course_id = "raft"
c.ExecutePreprocessor.timeout = 300  # seconds per cell; the slowest lesson needs a few
"""


def assign(
    lessons: Path,
    out: Path,
    wanted: Collection[str] = (),
    seed: int = 0,
    page: bool = False,
    *,
    tasks: str | PathLike[str] | None = None,
    say: Callable[[str], object] = lambda _: None,
    written: Mapping[str, Mapping[str, str]] | None = None,
    challenges: Collection[str] = (),
    stamp: str = "",
    part: int = 0,
) -> list[Path]:
    """Write the students' and the instructors' copies of lessons into a course folder.

    Only missing files are written. So one folder can serve for a whole term, no edit is ever lost, and repeating an
    interrupted call completes it. Students also get the modules and pictures that the notebooks use, except for
    modules with solutions. Git ignores the folder, and only you can read the instructors' copies.

        assign(Path("lessons"), Path("course"), ["01"], seed=20260901)

    Args:
        lessons: the folder with the lessons. Of the originals, students get your text, but never your answers or
            outputs. They get a code cell that you have changed or added only if it has the tag `hand-out`. A task that
            you have deleted stays deleted, and one of your `tasks` replaces a cell that says "TASK: " and its name.
        out: the course folder, which may contain earlier assignments.
        wanted: numbers ("01") or names. If it is empty, students get all lessons, even those without exercises.
            The capstone gets a source for nbgrader only if it is named.
        seed: chooses the random cases of the checks in the instructors' copies. Students' copies use 0.
            If one of our solutions fails with it, `say` gets a warning.
        page: whether students also get the manual's guides on teaching and grading, except those with answers.
        tasks: a Python file with your own lessons, and with other points for ours; see `raft_lab.course.Homework`.
        say: is called with each remark about your tasks, your changes, and files that were there already.
        written: questions that students answer in words, such as `{"01-leader-election": {"why": "Why vote only
            once?"}}`. Only the students' copies get them. To grade them, name them in the settings' `[written]`.
        challenges: the names of the challenges that count, such as `["chunks"]`. The copies lack all others.
        stamp: eight hexadecimal digits that mark the students' notebooks as those of one assignment.
        part: 1 or 2 to hand out only that part of lessons 01 to 07. nbgrader then gets no copies.

    Returns:
        All files of the assignment, including those that were there already.

    Raises:
        RaftLabError: a lesson is unknown or damaged, or is in `out` with another seed, or `out` cannot be written.
            Or one of your tasks has a mistake, such as a solution that fails. Nothing is written then.
    """
    _refuse_odd_numbers(seed, part)
    out = file_named(out)
    refuse_unwritable(out, folder=True)
    if tasks is not None and file_named(tasks).resolve().is_relative_to((out / "students").resolve()):
        raise RaftLabError(f"{tasks} has your solutions, and students get that folder. Move the file out of it")
    own = None if tasks is None else read_tasks(tasks)
    course = own.course if own else OURS
    known = [name for name, task in course.tasks.items() if task.is_challenge]
    if not set(challenges).issubset(known):
        raise RaftLabError(f"`challenges` must be a list of names from {', '.join(known)}, but it is {challenges!r}")
    notebooks, handed_out = _notebooks(lessons, wanted, part, course.handed_out(challenges), say)
    texts = _texts_by_path(lessons, out, notebooks, wanted, seed, page, own, handed_out, say)
    if part:
        texts = _for_one_part(texts, out, part)
    for lesson, questions in (written or {}).items():
        copy = out / "students" / file_for(lesson, part)
        if copy not in texts:
            raise RaftLabError(f"`written` has questions for {lesson!r}, but no assigned notebook has that name")
        texts[copy] = text_of(with_questions(json.loads(texts[copy]), questions))
    for copy in texts.keys() & {out / "students" / file_for(lesson, part) for lesson in course.lessons}:
        texts[copy] = _with_stamp(texts[copy], copy, stamp, part)
    for path in filterfalse(Path.is_file, texts):  # check all files before the first one is written
        refuse_unwritable(path)
    for name in challenges:
        _refuse_copies_without(course.tasks[name], out, part)
    graded = _graded(lessons, wanted, course)
    if own:
        try_out(own, {*graded, *(course.tasks[name].lesson for name in handed_out.places)}, seed, say)
    checked = [task for name in graded for task in _with_tasks_of(notebooks.get(name), name, handed_out).tasks.values()]
    _warn_about_seed(seed, checked, out, say)

    kept = [str(path) for path, text in texts.items() if _differs(path, text)]
    with kept_private(out):
        for path, text in texts.items():
            _write_if_missing(path, text)
        _write_if_missing(out / "students" / WHERE_TO_UNPACK, _ONE_FOLDER)
        if not part:
            _write_if_missing(out / "nbgrader_config.py", CONFIG)
    add_editor_settings(out / "students")
    if kept:
        say(
            f"These files differ from what `assign` would write now, and were kept as they are: {', '.join(kept)}. "
            "To get a new copy of one, move it away and run this command again."
        )
    _warn_about_leftovers(out, say)
    return list(texts)


def assign_program(lessons: Path, out: Path) -> None:
    """Write what students need for a Raft of their own: the manual with `PAGE_ON_PROGRAMS`, and the skeletons."""
    for name, content in pages_for_students(lessons, [], [PAGE_ON_PROGRAMS], about_teaching=False).items():
        _write_if_missing(out / "students" / name, content)


def seed_in_sources(out: Path, names: Collection[str], course: Course) -> int | None:
    """Return the seed of the first of these lessons that has a source for nbgrader in `out`, or None."""
    for name in names:
        source = _source_of(name, out)
        needs_seed = any(not isinstance(task.exercise, Choice) for task in course.tasks_of(name))
        if needs_seed and source.is_file():
            hidden = _HIDDEN_SEED.search(_present_text(source))
            return int(hidden[1]) if hidden else 0
    return None


def _refuse_odd_numbers(seed: int, part: int) -> None:
    if seed < 0:
        raise RaftLabError("the seed must not be negative")
    if part not in (0, 1, 2):
        raise RaftLabError(f"`part` must be 1 or 2, but it is {part!r}")


def _notebooks(
    lessons: Path, wanted: Collection[str], part: int, course: Course, say: Callable[[str], object]
) -> tuple[dict[str, Json], Course]:
    """Return the wanted lessons by name, and the course that knows where the instructor's own tasks stand."""
    names = _graded(lessons, wanted, course)
    ours = [name for name in names if name not in course.handouts]
    files = [lessons / f"{name}.ipynb" for name in (*ours, *without_exercises(lessons, wanted).values())]
    if not wanted:
        files += notebooks_to_hand_out(lessons, say)
    notebooks = {file.stem: lesson_for_students(file, part, say) for file in sorted(set(files))}
    course = course.with_places(places_in(notebooks, course))
    notebooks = {name: with_own_tasks(notebook, course) for name, notebook in notebooks.items()}
    own = {name: own_lesson(name, course) for name in names if name in course.handouts}
    return notebooks | {name: notebook for name, notebook in own.items() if notebook}, course


def _with_tasks_of(notebook: Json | None, lesson: str, course: Course) -> Course:
    """Return a course with only the tasks that the notebook of a lesson has."""
    present = tasks_in(notebook, course) if notebook else []
    tasks = [task for name, task in course.tasks.items() if name in present and course.lesson_of(name) == lesson]
    return replace(course, tasks={task.name: replace(task, lesson=lesson) for task in tasks})


def _for_one_part(texts: Mapping[Path, str | bytes], out: Path, part: int) -> dict[Path, str | bytes]:
    """Return only the students' files, and name their notebooks after the part."""
    kept = {path: text for path, text in texts.items() if path.is_relative_to(out / "students")}
    return {
        path.with_name(file_for(path.stem, part)) if path.suffix == ".ipynb" else path: text
        for path, text in kept.items()
    }


def _with_stamp(text: str | bytes, copy: Path, stamp: str, part: int) -> str | bytes:
    """Return the text for a students' notebook. A `copy` that is there already keeps its own stamp, or has none."""
    if copy.is_file():
        stamp = min(stamps_in([_present_text(copy)]), default="")
    return text_of(stamped(json.loads(text), stamp, with_shifts=part == 1)) if stamp else text


def _source_of(lesson: str, out: Path) -> Path:
    return out / "source" / lesson / f"{lesson}.ipynb"


def without_exercises(lessons: Path, wanted: Collection[str]) -> dict[str, str]:
    """Return the names of the wanted lessons that have nothing to grade, by what `wanted` calls them."""
    found = {}
    for path in sorted(lessons.glob("[0-9][0-9]-*.ipynb")):
        for called in (path.stem, OURS.short_name(path.stem)):
            if called in wanted and path.stem not in OURS.lessons and is_named_like_a_lesson(path.stem):
                found[called] = path.stem
    return found


def _graded(lessons: Path, wanted: Collection[str], course: Course) -> list[str]:
    """Return the names of the wanted lessons that get a source for nbgrader."""
    ungraded = without_exercises(lessons, wanted)
    others = [lesson for lesson in wanted if lesson not in ungraded]
    if wanted and not others:
        return []
    return course.chosen(others)


def _warn_about_seed(seed: int, tasks: Sequence[Task], out: Path, say: Callable[[str], object]) -> None:
    advice = (
        f"Choose another seed, write it into {out / SETTINGS_FILE} if you have that file, move {out / 'source'} away, "
        "and assign again with the new seed. Students can keep their notebooks."
    )
    for warning in warnings_about(seed, tasks, advice):
        say(warning)


def _warn_about_leftovers(out: Path, say: Callable[[str], object]) -> None:
    """Name the files among the students' copies that give answers away."""
    old_page = out / "students" / FORMER_INSTRUCTORS_PAGE
    if old_page.exists():
        say(f"Remove {old_page} before you hand out the folder. It may contain the answers to the exam questions.")
    progress = out / "students" / PROGRESS
    if progress.exists():
        say(f"Remove {progress} before you hand out the folder. It has the answers that passed in these notebooks.")


def _texts_by_path(
    lessons: Path,
    out: Path,
    notebooks: Mapping[str, Json],
    wanted: Collection[str],
    seed: int,
    page: bool,
    own: OwnCourse | None,
    course: Course,
    say: Callable[[str], object],
) -> dict[Path, str | bytes]:
    """Return all files of an assignment with these `notebooks`. The other arguments are those of `assign`."""
    names = [name for name in _graded(lessons, wanted, course) if name in notebooks]
    ours = {name: notebook for name, notebook in notebooks.items() if name not in course.handouts}
    for_students = _for_students(lessons, ours, () if wanted else OUR_PAGES, page, course)
    unlinked = {file.name for file in lessons.glob("*.md")} - {*OUR_PAGES, *for_students}
    if unlinked and not wanted:
        say(f"These files are left out, because no lesson links to them: {', '.join(sorted(unlinked))}.")
    texts = {out / "students" / name: text for name, text in for_students.items()}
    for name in names:
        notebook = _without_newer_tasks(notebooks[name], out / "students" / file_for(name, 0))
        source, present = _source_of(name, out), _with_tasks_of(notebook, name, course)
        _refuse_another_seed(source, seed_in_sources(out, [name], course), seed)
        if name in course.handouts:
            texts[out / "students" / source.name] = text_of(with_nbgrader_cells(notebooks[name], name, present.tasks))
        for home in {name, *(course.tasks[task].lesson for task in present.tasks)} & course.handouts.keys():
            for folder in (out / "students", source.parent):
                texts[folder / f"{course.handouts[home].module}.py"] = course.handouts[home].checks
        texts[source] = text_of(for_instructors(notebook, name, seed, present))

    used = {name: files_for(name, notebook, lessons, own) for name, notebook in ours.items()}
    used |= {name: files_for_own(name, own) for name in names if own and name in course.handouts}
    for name, used_files in used.items():
        for remark in _about_files(name, used_files, [file.relative_to(out).as_posix() for file in texts]):
            say(remark)
        _add_files(used_files, out / "students", texts)
        if name in names:
            _add_files(used_files, _source_of(name, out).parent, texts)
    return texts


def _without_newer_tasks(notebook: Json, copy: Path) -> Json:
    """Leave out the tasks that the students' `copy` is too old to have, or nbgrader would count them as unsolved."""
    if not copy.is_file():
        return notebook
    text = _present_text(copy)
    lacking = {task.cell for task in OURS.tasks.values() if task.name in ADDED_IN_2_1 and task.called not in text}
    return {**notebook, "cells": [cell for cell in notebook["cells"] if cell["id"] not in lacking]}


def _add_files(used: UsedFiles, target: Path, texts: dict[Path, str | bytes]) -> None:
    for name, content in used.given.items():
        if texts.setdefault(target / name, content) != content:
            raise RaftLabError(f"students get another file with the name {name}, so rename {used.folder / name}")


def _about_files(lesson: str, used: UsedFiles, planned: Collection[str]) -> Iterator[str]:
    """Say which files come with a lesson, and which do not. The `planned` ones are in the assignment anyway."""
    if added := [name for name in used.given if f"students/{name}" not in planned]:
        yield f"With {lesson}, students get these files, and can read them: {', '.join(added)}."
    reasons = dict(used.left_out)
    others = used.others
    if lesson in shipped_lessons():  # these link to other lessons, and to pages for instructors
        ours = {*OUR_PAGES, *(f"{name}.ipynb" for name in shipped_lessons())}
        others = {name for name in others - ours if not name.startswith(f"{MANUAL}/")}
    reasons |= dict.fromkeys(sorted(others), "it is neither a picture nor imported. If they need it, copy it yourself")
    reasons |= dict.fromkeys(sorted(used.unknown), f"there is no such module in {used.folder.absolute()}")
    for name, reason in reasons.items():
        if f"students/{name}" not in planned:
            sentence = f"{lesson} uses {name}, but students do not get it, because {reason}."
            yield f"Warning: {sentence} The cells that need it will not work." if name in used.left_out else sentence


def _write_if_missing(path: Path, content: str | bytes) -> None:
    if not path.exists():
        path.parent.mkdir(parents=True, exist_ok=True)
        write_whole(path, content)


def _for_students(
    lessons: Path, notebooks: Mapping[str, Json], pages: Sequence[str], page: bool, course: Course
) -> dict[str, str | bytes]:
    """Return the students' copies of these notebooks and pages, and all that they need with them, by path."""
    copies = {}
    for name, notebook in notebooks.items():
        text = text_of(with_nbgrader_cells(notebook, name, _with_tasks_of(notebook, name, course).tasks))
        copies[f"{name}.ipynb"] = text if page else _without_link_for_instructors(text)
    return {**copies, **pages_for_students(lessons, copies.values(), pages, about_teaching=page)}


def _without_link_for_instructors(text: str) -> str:
    """Search only the lines that name a page, because the pattern is very slow in a notebook's encoded pictures."""
    return "\n".join(LINK.sub("", line) if ".md" in line else line for line in text.split("\n"))


def _differs(path: Path, content: str | bytes) -> bool:
    """Return whether the course folder has this file with another content."""
    if not path.exists():
        return False
    return (path.read_bytes() if isinstance(content, bytes) else _present_text(path)) != content


def _present_text(path: Path) -> str:
    """Return the text of a file in the course folder, whichever line ends Git or an editor gave it."""
    return path.read_text(encoding="utf-8-sig", errors="replace")


def _refuse_copies_without(challenge: Task, out: Path, part: int) -> None:
    """Check that no copy from an earlier call lacks a challenge, whose points would then be out of reach."""
    copies = (out / "students" / file_for(challenge.lesson, part), _source_of(challenge.lesson, out))
    if lacking := [str(copy) for copy in copies if copy.is_file() and challenge.called not in _present_text(copy)]:
        raise RaftLabError(
            f"the challenge {challenge.name} is missing from {' and '.join(lacking)}. "
            "Move these files away, run this command again, and give students the new notebook"
        )


def _refuse_another_seed(source: Path, earlier: int | None, seed: int) -> None:
    """Check that an instructor's copy from an earlier call has this seed, so that both graders use the same one."""
    if earlier not in (None, seed):
        raise RaftLabError(
            f"{source} was made with the seed {earlier}, not {seed}. To keep it, use --seed {earlier}. "
            "To change the seed, move that file away first"
        )


def for_instructors(notebook: dict[str, Any], lesson: str, seed: int = 0, course: Course = OURS) -> dict[str, Any]:
    """Return a lesson as a source for nbgrader, with solutions between nbgrader's delimiters, and hidden seeds."""
    notebook = with_nbgrader_cells(notebook, lesson, course.tasks)
    by_id = {cell["id"]: cell for cell in notebook["cells"]}
    by_grade_id = {cell["metadata"].get("nbgrader", {}).get("grade_id"): cell for cell in notebook["cells"]}
    for task in course.tasks_of(lesson):
        answer = by_id[task.cell]
        answer["source"] = solved(task, "".join(answer["source"])).splitlines(keepends=True)
        points = by_grade_id[f"{task.name}-points"]
        points["source"] = _with_hidden_test(task, "".join(points["source"]), seed).splitlines(keepends=True)
    return notebook


def _with_hidden_test(task: Task, cell: str, seed: int) -> str:
    """Add to the cell with a task's points what nbgrader hides from students: the seed, or a question's answer."""
    if isinstance(task.exercise, Choice):
        test = f'assert {task.called}.letters_in({task.defines}) == "{right_letters(task)}"'
        return f"{cell}\n# BEGIN HIDDEN TESTS\n{test}\n# END HIDDEN TESTS"
    if not seed:
        return cell
    call = re.sub(r"\.check\((\w+)\)", r".check(\1, seed=seed)", cell)
    return f"seed = 0\n# BEGIN HIDDEN TESTS\nseed = {seed}\n# END HIDDEN TESTS\n{call}"
