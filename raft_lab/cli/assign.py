"""`raft-lab assign`: create the notebooks for students, and those for nbgrader; or a quiz; or a sheet to print."""

import argparse
from pathlib import Path

from raft_lab.base.errors import RaftLabError
from raft_lab.base.lessons_folder import original_lessons
from raft_lab.base.terminal import own_command
from raft_lab.base.words import counted, inflected
from raft_lab.cli.argument_types import Commands, add_tasks_option, lesson_numbers, whole_number
from raft_lab.cli.output import refuse_to_overwrite, say


def add_command(commands: Commands) -> None:
    """Declare the command and its arguments."""
    parser = commands.add_parser(
        "assign",
        help="create assignments: notebooks for students, and source notebooks for nbgrader",
        epilog=(
            "The source notebooks contain the solutions. Give students only OUT/students or the notebooks that "
            "nbgrader generates, and keep the rest of OUT to yourself."
        ),
    )
    parser.set_defaults(run=run)
    parser.add_argument(
        "out",
        type=Path,
        metavar="OUT",
        help=(
            "the folder to write to, which may contain earlier assignments: no file is overwritten; with "
            "nbgrader, its course directory"
        ),
    )
    parser.add_argument(
        "--lessons", type=lesson_numbers, default=[], metavar="01,04", help="the lessons to include (default: all)"
    )
    add_tasks_option(parser)
    parser.add_argument(
        "--seed",
        type=int,
        default=0,
        metavar="N",
        help="the seed for graded checks, or for --sheet; students do not see it",
    )
    parser.add_argument(
        "--quiz", action="store_true", help="instead of lessons, make a quiz in which each student has other puzzles"
    )
    parser.add_argument("--roster", type=Path, metavar="CLASS.csv", help="the class list for --quiz")
    parser.add_argument(
        "--sheet",
        type=whole_number(1, 100),
        metavar="QUESTIONS",
        help="instead of lessons, make a sheet to print with this many questions about logs, and its key",
    )
    parser.add_argument(
        "--no-instructors-page", action="store_true", help="not needed: students never get the pages for instructors"
    )


def run(options: argparse.Namespace) -> int:
    """Write the notebooks, and say how to grade them later."""
    from raft_lab.tools.grading.assign import assign, without_exercises

    if options.sheet:
        return _assign_sheet(options)
    if options.quiz or options.roster:
        return _assign_quiz(options)
    files = assign(original_lessons(), options.out, options.lessons, options.seed, tasks=options.tasks, say=say)
    count = sum(file.is_relative_to(options.out / "source") for file in files if file.suffix == ".ipynb")
    lessons = inflected(count, "lesson")
    for_students = options.out / "students"
    ungraded = without_exercises(original_lessons(), options.lessons)
    graded = [lesson for lesson in options.lessons if lesson not in ungraded]
    if ungraded:
        say(f"Students get {', '.join(ungraded.values())} in {for_students}, with nothing to hand in.")
        if not graded:
            return 0
    say(f"{count} {lessons} with exercises: students' copies in {for_students}, nbgrader's in {options.out}.")
    if not options.lessons:
        say("Students get the capstone, too. It counts only if you assign and grade it with --lessons 14.")
    say(f"To grade the submissions: {_grade_command(options, graded)}")
    return 0


def _assign_sheet(options: argparse.Namespace) -> int:
    from raft_lab.tools.grading.quiz.printed import write_sheet

    if options.lessons or options.tasks or options.quiz or options.roster:
        raise RaftLabError("--sheet makes its own questions: leave out --lessons, --tasks, --quiz and --roster")
    files = write_sheet(options.out, options.sheet, options.seed)
    say(f"The sheet with {counted(options.sheet, 'question')} is {files.sheet}. Open it in a browser, and print it.")
    say(f"Its key is {files.key}. Keep it private.")
    say("Anyone who guesses the seed can make the key. For an exam, use a long random number as --seed.")
    return 0


def _assign_quiz(options: argparse.Namespace) -> int:
    from raft_lab.tools.grading.classroom.class_list import ClassList
    from raft_lab.tools.grading.quiz.handing_out import KEY, assign_quiz, sheets_of_others
    from raft_lab.tools.grading.quiz.owners import HANDOUT, SHEETS
    from raft_lab.tools.grading.quiz.secret import FILE_NAME

    if not (options.quiz and options.roster):
        raise RaftLabError("a quiz needs both --quiz and --roster CLASS.csv")
    if options.lessons or options.tasks or options.seed:
        raise RaftLabError("--quiz makes its own puzzles and its own secret: leave out --lessons, --tasks and --seed")
    out = options.out
    for written in (HANDOUT, KEY):
        refuse_to_overwrite(options.roster, out / written)
    try:
        sheets = assign_quiz(ClassList(options.roster), out, progress=True)
    except KeyboardInterrupt:
        raise KeyboardInterrupt("; finished sheets are kept, and the same command continues from there") from None

    new = sum(sheet.is_new for sheet in sheets)
    say(f"Sheets in {out / SHEETS}: {len(sheets)}, of which {new} {inflected(new, 'is', 'are')} new.")
    if others := sheets_of_others(sheets, out):
        say(
            f"These sheets belong to nobody on this class list, so {HANDOUT} and {KEY} leave them out: "
            f"{', '.join(file.name for file in others)}. If that is wrong, run the command again with the whole class."
        )
    say(f"Give each student only their own sheet. {out / HANDOUT} says who gets which.")
    say(f"Keep {out / KEY} and {out / FILE_NAME} private. Without the secret, you cannot grade the quiz.")
    words = ["--quiz", out, "--roster", options.roster, "--out", "grades.csv", "--reports", "reports/"]
    say(f"To grade the submissions: {own_command('grade', 'SUBMISSIONS', *words)}")
    return 0


def _grade_command(options: argparse.Namespace, lessons: list[str]) -> str:
    words = ["grade", "SUBMISSIONS", "--out", "grades.csv", "--reports", "reports/"]
    if options.tasks:
        words += ["--tasks", str(options.tasks)]
    if lessons:
        words += ["--lessons", ",".join(lessons)]
    if options.seed:
        words += ["--seed", str(options.seed)]
    return own_command(*words)
