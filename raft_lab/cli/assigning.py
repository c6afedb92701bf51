"""`raft-lab assign`: hand out notebooks, a quiz or a program, and save the settings. `assign.py` has the arguments."""

import argparse
import os
import secrets
from collections.abc import Collection, Iterator, Mapping
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from raft_lab.base.errors import RaftLabError
from raft_lab.base.files import file_named
from raft_lab.base.terminal import own_command
from raft_lab.base.words import counted, in_points, inflected, names
from raft_lab.cli.argument_types import NO_SEED, comma_separated
from raft_lab.cli.output import refuse_to_overwrite, say
from raft_lab.course.copies.edited import about_rewording_in_the_copy, lessons_to_hand_out
from raft_lab.tools.grading.assign import PAGE_ON_PROGRAMS, assign, assign_program, seed_in_sources, without_exercises
from raft_lab.tools.grading.assignment.commands.creating import Plan, lessons_of, plan_for
from raft_lab.tools.grading.assignment.commands.old_folders import convert_old_files
from raft_lab.tools.grading.assignment.commands.own_copy import clashing_files, edited_copies, edited_originals
from raft_lab.tools.grading.assignment.commands.updating import CHANGE_THE_SEED
from raft_lab.tools.grading.assignment.commands.wrong_folder import refuse_part_of_assignment
from raft_lab.tools.grading.assignment.settings.settings import SETTINGS_FILE, level_numbers
from raft_lab.tools.grading.classroom.class_list import ClassList
from raft_lab.tools.grading.classroom.dates import in_words, read_deadline
from raft_lab.tools.grading.classroom.deadlines import MOODLES_TIME
from raft_lab.tools.grading.own.loading import course_of
from raft_lab.tools.grading.parts import file_for
from raft_lab.tools.grading.privacy import kept_private
from raft_lab.tools.grading.quiz.handing_out import KEY, assign_quiz, sheets_of_others
from raft_lab.tools.grading.quiz.owners import HANDOUT, SHEETS
from raft_lab.tools.grading.quiz.paper import LESSON_ON_CLIENTS, write_papers
from raft_lab.tools.grading.quiz.printed import write_sheet
from raft_lab.tools.grading.quiz.secret import FILE_NAME
from raft_lab.tools.grading.register import FIRST_PARTS
from raft_lab.tools.grading.reporting.gradebook_column import NoGradebook, about_the_column
from raft_lab.tools.grading.seeds import warnings_about
from raft_lab.tools.grading.written.answers import is_asked_in
from raft_lab.tools.grading.written.questions import questions_by_lesson

_ALL = "all"  # a value of --lessons

# Names of options
_FOR_CODE = ("part", "exercises", "written", "program", "levels", "partial_credit", "group_work")
_FOR_GRADING = (*_FOR_CODE, "quiz", "paper", "roster", "deadline", "title", "latest")


def run(options: argparse.Namespace) -> None:
    """Write the students' files and then the settings, and say what to do next."""
    for name in ("out", "roster", "tasks"):  # on Windows, no shell replaces a ~
        if path := getattr(options, name):
            setattr(options, name, file_named(path))
    for remark in convert_old_files(options.out, options.encoding or ""):
        say(remark)
    if options.sheet:
        _assign_sheet(options)
        return
    if options.paper and not _has_puzzles(options):
        _assign_paper_alone(options)
        return
    _check_options(options)
    options.wants_all = options.lessons == [_ALL]
    if options.wants_all:
        options.lessons = _all_lessons(options)
    ungraded = _lessons_without_tasks(options)
    graded = [lesson for lesson in options.lessons if lesson not in ungraded]
    if ungraded and not (graded or options.exercises):
        _refuse(options, _FOR_GRADING, "these lessons have nothing to grade")
        _write_notebooks(options.out, options.lessons, options.tasks)
    else:
        plan = plan_for(
            options.out,
            _settings_in(options, graded),
            options.roster,
            options.tasks,
            options.written or (),
            options.encoding or "",
        )
        if plan.unsaved:
            _add_notebooks(plan, options, graded)
        else:
            _carry_out(plan, options)
    if not options.tasks:
        for remark in edited_originals(options.out):
            say(remark)
    elif not options.tasks.resolve().is_relative_to(options.out.resolve()):
        for remark in edited_copies(options.out):
            say(remark)
    if ungraded:
        say(f"Students get {', '.join(ungraded.values())} in {options.out / 'students'}, with nothing to hand in.")


# --- Options ---


def _check_options(options: argparse.Namespace) -> None:
    if options.seed < 0:
        raise RaftLabError("the seed must not be negative")
    if options.program:
        _refuse(options, ("lessons", "part", "exercises", "written"), "--program is graded by --levels")
    if options.quiz:
        if not options.roster:
            raise RaftLabError("a quiz needs both --quiz and --roster CLASS.csv")
        _refuse(options, ("lessons", "tasks", "seed", *_FOR_CODE), "--quiz makes its own puzzles and its own secret")
        for written in (HANDOUT, KEY):
            refuse_to_overwrite(options.roster, options.out / written)


def _refuse(options: argparse.Namespace, forbidden: tuple[str, ...], why: str) -> None:
    if flags := [f"--{name.replace('_', '-')}" for name in forbidden if getattr(options, name)]:
        raise RaftLabError(f"{why}: leave out {names(flags)}")


def _all_lessons(options: argparse.Namespace) -> list[str]:
    """Return what --lessons calls each lesson that has tasks, except for the capstone. With --part, it needs parts."""
    course = course_of(options.tasks)
    lessons = [lesson for lesson in course.chosen([]) if course.tasks_of(lesson)]
    return [course.short_name(lesson) for lesson in lessons if lesson in FIRST_PARTS or not options.part]


def _lessons_without_tasks(options: argparse.Namespace) -> dict[str, str]:
    """Return the names of the chosen lessons that have nothing to grade, by what --lessons calls them."""
    course = course_of(options.tasks)
    own = {name: name for name in options.lessons if name in course.handouts and not course.tasks_of(name)}
    return without_exercises(lessons_to_hand_out(say=lambda _: None), options.lessons) | own


def _settings_in(options: argparse.Namespace, lessons: list[str]) -> dict[str, Any]:
    """Return the fields of `Settings` that the options name. Of the lessons, only those with tasks are given."""
    fields = {
        "lessons": tuple(lessons),
        "part": options.part,
        "exercises": tuple(comma_separated(options.exercises or "")),
        "program": tuple(options.program),
        "levels": level_numbers(options.levels),
        "partial_credit": options.partial_credit,
        "quiz": options.quiz,
        "title": " ".join((options.title or "").split()),
        "deadline": read_deadline(options.deadline) if options.deadline else None,
        "counts": "latest" if options.latest else None,
        "group_work": options.group_work,
    }
    given = {key: value for key, value in fields.items() if value}
    if options.seed is not NO_SEED:
        given["seed"] = options.seed
    return given


# --- Handing out ---


def _carry_out(plan: Plan, options: argparse.Namespace) -> None:
    """Hand out the files, and only then save the settings. So a folder that has settings is always complete."""
    if plan.settings.quiz:
        about_files = _hand_out_quiz(plan, options.paper)
    elif plan.settings.program:
        about_files = _hand_out_program(plan)
    else:
        about_files = _hand_out_notebooks(plan, options)
    plan.save()
    say("\n".join([*plan.remarks, *_overview(plan), *about_files, *_next_steps(plan)]))


def _hand_out_notebooks(plan: Plan, options: argparse.Namespace) -> list[str]:
    settings, course = plan.settings, plan.course
    lessons = lessons_of(settings, course)
    wanted = [] if options.wants_all and not settings.part else [*options.lessons, *settings.lessons, *lessons]
    seed = _seed_for_nbgrader(plan, options, lessons)
    written = questions_by_lesson(settings.written, lessons)
    counting = settings.max_points(course)
    tasks = [task for name, task in course.tasks.items() if course.lesson_of(name) in lessons]
    tasks = [task for task in tasks if course.is_in_part(task.name, settings.part)]
    challenges = [task.name for task in tasks if task.is_challenge and task.name in counting]
    stamp = next(iter(settings.stamps), "")
    _write_notebooks(plan.folder, wanted, plan.tasks, seed, written, challenges, stamp, settings.part)

    lines = [_what_to_give(plan)]
    for lesson, questions in written.items():
        notebook = plan.folder / "students" / file_for(lesson, settings.part)
        for name, text in questions.items():
            if is_asked_in(notebook, name, text):
                lines.append(f"Lesson {course.short_name(lesson)} ends with the question {name}: {text}")
            else:
                lines.append(
                    f"{notebook} lacks the question {name} as {SETTINGS_FILE} words it. "
                    "Unless you have reworded it in that notebook, delete the notebook, and run this command again."
                )
    if not wanted:
        lines.append("Students get the capstone, too. It counts only if you assign it with --lessons 14.")
    if gone := [name for name in settings.chosen(course) if name not in settings.handed_out]:
        lines.append(f"You have deleted these tasks, so they do not count: {', '.join(gone)}.")
    uncounted = [task for task in tasks if task.name not in counting]
    uncounted = [task for task in uncounted if task.is_challenge or task.name in settings.handed_out]
    if left_out := [task.name for task in uncounted if task.is_challenge]:
        lines.append(f"Challenges are left out, unless --exercises names them: {', '.join(left_out)}.")
    if extra := [task.name for task in uncounted if task.is_extra]:
        lines.append(f"An extra task earns no points, unless --exercises names it: {', '.join(extra)}.")
    if others := [task.name for task in uncounted if not (task.is_challenge or task.is_extra)]:
        lines.append(f"Tell students that these tasks in their notebooks do not count: {', '.join(others)}.")
    if weights := [f"{name} = {points:g}" for name, points in counting.items() if points != course.points.get(name)]:
        lines.append(f"Tell students these points, which their notebooks do not show: {', '.join(weights)}.")
    if seed != settings.seed:
        lines.append(f"nbgrader's notebooks in {plan.folder / 'source'} keep their earlier seed.")
        lines += warnings_about(settings.seed, [task for task in tasks if task.name in counting], CHANGE_THE_SEED)
    return lines


def _write_notebooks(
    out: Path,
    wanted: Collection[str],
    tasks: Path | None,
    seed: int = 0,
    written: Mapping[str, Mapping[str, str]] | None = None,
    challenges: Collection[str] = (),
    stamp: str = "",
    part: int = 0,
) -> None:
    originals = lessons_to_hand_out(say)
    files = assign(
        originals,
        out,
        wanted,
        seed,
        tasks=tasks,
        say=say,
        written=written,
        challenges=challenges,
        stamp=stamp,
        part=part,
    )
    notebooks = sorted({file.name for file in files if file.suffix == ".ipynb"})
    for remark in about_rewording_in_the_copy(originals, notebooks):
        say(remark)


def _add_notebooks(plan: Plan, options: argparse.Namespace, graded: list[str]) -> None:
    """Add notebooks to the folder of another assignment, as a course directory of nbgrader needs it."""
    seed = _seed_for_nbgrader(plan, options, course_of(plan.tasks).chosen(graded or plan.settings.lessons))
    wanted = [] if options.wants_all else options.lessons or lessons_of(plan.settings, plan.course)
    _write_notebooks(plan.folder, wanted, plan.tasks, seed)
    say(f"The students' copies are in {plan.folder / 'students'}, and nbgrader's in {plan.folder / 'source'}.")
    say(
        f"{plan.folder / SETTINGS_FILE} was not changed, and differs from this command in: {', '.join(plan.unsaved)}. "
        "To change that assignment, edit the file. For another assignment, name a new folder."
    )
    words = []
    for flag, value in (("--tasks", plan.tasks), ("--lessons", ",".join(graded)), ("--seed", seed)):
        if value:
            words += [flag, str(value)]
    say(f"To grade these notebooks without nbgrader, first run: {own_command('assign', 'NEW_FOLDER', *words)}")


def _seed_for_nbgrader(plan: Plan, options: argparse.Namespace, lessons: list[str]) -> int:
    """Return the seed that the options name, or else the one that these lessons have already, or else the folder's."""
    earlier = seed_in_sources(plan.folder, lessons, plan.course) if options.seed is NO_SEED else None
    return plan.settings.seed if earlier is None else earlier


def _hand_out_program(plan: Plan) -> list[str]:
    assign_program(lessons_to_hand_out(say), plan.folder)
    file = " or ".join(plan.settings.program)
    return [_what_to_give(plan), f"Tell students to start with {PAGE_ON_PROGRAMS}, and to hand in {file}."]


def _hand_out_quiz(plan: Plan, last_lesson_on_paper: int | None) -> list[str]:
    out = plan.folder
    assert plan.class_list is not None
    try:
        with kept_private(out):
            sheets = assign_quiz(plan.class_list, out, progress=True)
    except KeyboardInterrupt:
        raise KeyboardInterrupt("; finished sheets are kept, and the same command continues from there") from None

    new = sum(sheet.is_new for sheet in sheets)
    lines = [f"Sheets in {out / SHEETS}: {len(sheets)}, of which {new} {inflected(new, 'is', 'are')} new."]
    if others := sheets_of_others(sheets, out):
        lines.append(
            f"These sheets belong to nobody on this class list, so {HANDOUT} and {KEY} leave them out: "
            f"{', '.join(file.name for file in others)}. If that is wrong, run the command again with the whole class."
        )
    lines.append(f"Give each student only their own sheet. {out / HANDOUT} says who gets which.")
    lines.append(f"Keep {out / KEY} and {out / FILE_NAME} private. Without the secret, you cannot grade the quiz.")
    if last_lesson_on_paper:
        lines += _hand_out_papers(plan.class_list, out, last_lesson_on_paper)
    elif any(out.glob("paper-*.html")):
        lines.append("The sheets on paper are as they were. If your class has changed, run this again with --paper.")
    return lines


def _has_puzzles(options: argparse.Namespace) -> bool:
    """Return whether an exam on paper comes with puzzles. A quiz that has them already keeps them."""
    return bool(options.quiz) and (options.paper >= LESSON_ON_CLIENTS or (options.out / SHEETS).exists())


def _assign_paper_alone(options: argparse.Namespace) -> None:
    if not options.roster:
        raise RaftLabError("--paper needs --roster CLASS.csv")
    _refuse(options, ("lessons", "tasks", "seed", *_FOR_CODE, "deadline", "title", "latest"), "this exam is on paper")
    class_list = ClassList(options.roster, encoding=options.encoding or "")
    refuse_part_of_assignment(options.out)
    with kept_private(options.out):
        say("\n".join(_hand_out_papers(class_list, options.out, options.paper)))
    if options.quiz:
        say(f"There are no puzzles, because they need lesson {LESSON_ON_CLIENTS:02}. To add them, leave out --paper.")


def _hand_out_papers(class_list: ClassList, out: Path, last_lesson: int) -> Iterator[str]:
    files = write_papers(class_list, out, last_lesson)
    yield f"The sheets on paper are in {files.sheet}, for the whole class. Open that file in a browser, and print it."
    yield f"Keep their key, {files.key}. You mark them by hand, and grading does not count their points."


def _assign_sheet(options: argparse.Namespace) -> None:
    _refuse(options, ("lessons", "tasks", *_FOR_GRADING), "--sheet makes its own questions")
    seed = secrets.randbits(64) if options.seed is NO_SEED else options.seed
    files = write_sheet(options.out, options.sheet, seed)
    say(f"The sheet with {counted(options.sheet, 'question')} is {files.sheet}. Open it in a browser, and print it.")
    say(f"Its key is {files.key}. Keep it private.")
    if options.seed is not NO_SEED:
        say("Anyone who guesses your seed can make the key. For an exam, leave out --seed, to get a random one.")


# --- What the instructor reads ---


def _overview(plan: Plan) -> Iterator[str]:
    settings, course = plan.settings, plan.course
    points = settings.max_points(course)
    if settings.quiz:
        content = f"is a quiz: {counted(len(points), 'puzzle')}"
    elif settings.program:
        content = f"is a program: {counted(len(points), 'level')}"
    else:
        lessons = [course.short_name(lesson) for lesson in lessons_of(settings, course)]
        part = f"part {settings.part} of " if settings.part else ""
        content = f"has {part}{inflected(len(lessons), 'lesson')} {names(lessons)}: {counted(len(points), 'task')}"
    total = sum(points.values())
    students = f", {counted(len(plan.class_list.people), 'student')}" if plan.class_list else ""
    yield f"{settings.title} {content}, {in_points(total)}{students}."
    yield f"It is due on {in_words(settings.deadline)}." if settings.deadline else "It has no deadline."
    if plan.class_list:
        try:
            yield from about_the_column(plan.class_list, settings.title, total)
        except NoGradebook as why:
            yield f"Before you grade: {why}"


def _what_to_give(plan: Plan) -> str:
    sentence = f"Give students the folder {plan.folder / 'students'}{os.sep}."
    if not (plan.settings.quiz or plan.settings.program):
        sentence += " They put all homework into one course folder, where their Raft grows."
        sentence += _about_notebooks_given_before(plan.folder)
    if plan.settings.seed:
        return f"{sentence} Keep the rest private: it has your secret seed."
    return f"{sentence} Keep the rest private. The seed 0 is public: students' own checks try the same cases."


def _about_notebooks_given_before(folder: Path) -> str:
    """Name the notebooks that an assignment beside this one has, too. Unpacking them would replace students' work."""
    folder = folder.resolve()
    own = {file.name for file in folder.glob("students/*.ipynb")}
    earlier = (file for file in folder.parent.glob("*/students/*.ipynb") if file.parents[1] != folder)
    if clash := next((file for file in sorted(earlier) if file.name in own), None):
        return f" But {clash.parents[1].name} has a {clash.name}, too. Students must rename that one first."
    return ""


def _next_steps(plan: Plan) -> Iterator[str]:
    if plan.tasks:
        yield _about_own_tasks(plan.tasks, plan.folder / plan.settings.own_tasks)
        yield from clashing_files(plan.tasks, plan.folder)
    yield f"To set a late penalty or other points, edit {plan.folder / SETTINGS_FILE}."
    if plan.settings.deadline and plan.settings.deadline < datetime.now(UTC):
        yield "The deadline has already passed. If that is a mistake, change it in that file."
    inputs = ["DOWNLOAD.zip"]
    if plan.class_list and MOODLES_TIME in plan.class_list.titles:
        yield "When you download the submissions, download the worksheet again. It says when each student handed in."
        inputs += ["--roster", "WORKSHEET.csv"]
    yield f"To grade the submissions: {own_command('grade', plan.folder, *inputs)}"


def _about_own_tasks(original: Path, used: Path) -> str:
    if used.samefile(original):
        return f"Grading reads your tasks from {original}, so leave that file where it is."
    return f"Grading uses {used}, a copy of {original}. From now on, edit the copy."
