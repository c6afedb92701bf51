"""Declare an instructor's own lesson and its tasks. `tools/grading/own/` turns these declarations into a course."""

import inspect
import re
from collections.abc import Callable, Sequence
from textwrap import dedent
from typing import Any

from raft_lab.base.values import Value
from raft_lab.course.exercises.choice import MAX_OPTIONS, Choice
from raft_lab.course.exercises.exercise import Exercise
from raft_lab.course.exercises.function import FunctionExercise
from raft_lab.course.exercises.puzzle import Puzzle
from raft_lab.sim import Cluster

_NAME = re.compile(r"[a-z0-9]+(-[a-z0-9]+)*")
_MAX_NAME_CHARS = 40  # a cell's id contains the name, and may have 64 characters


class Declaration(Value):
    """One task, as an instructor has written it.

    Attributes:
        name: its name in tables of results.
        title: its heading in the notebook and in reports.
        text: what students read, in Markdown.
        check: the exercise, the puzzle, or the options of a question.
        solution: the code between a draft's marks, a puzzle's line or function, or the letters of the right options.
        line: the line of the file's top-level statement that declared it.
        draft: the code with which students begin an exercise.
        wrong: code for the place between the marks that must not pass.
        explanation: what a student's report says about a question.
    """

    name: str
    title: str
    text: str
    check: Exercise | FunctionExercise | Puzzle | Choice
    solution: str | Callable[[Cluster], object]
    line: int
    draft: str = ""
    wrong: tuple[str, ...] = ()
    explanation: str = ""


class Homework:
    """A lesson of your own, with its tasks. Write it into a file, and give that to `--tasks`.

    `raft-lab assign` makes a notebook of it, and `raft-lab grade` grades that. Students get neither your file nor its
    solutions. The guide lessons/manual/your-own-lesson.md has a complete example.

    Args:
        name: the name of the students' notebook, and of the lesson in `--lessons`, such as "homework-1".
        title: the notebook's heading. By default, it is the name.
        notebook: a notebook that you have written, relative to your file. It keeps its own heading. A task replaces the
            cell that says only "TASK: " and its name. The other tasks follow at the end.

    Attributes:
        declarations: the tasks, in the order in which they were added.
        line: the line of the file in which this lesson is created.

    Raises:
        ValueError: the name has other characters than small letters, digits and hyphens, or more than 40.

    Example:
        >>> from raft_lab.course import Homework
        >>> homework = Homework("homework-1", "Majorities")
        >>> text = "How many may crash?"
        >>> homework.question("four", "Four servers", text, options=["1", "2"], right="1")
        >>> homework
        <Homework homework-1: four>
    """

    def __init__(self, name: str, title: str = "", *, notebook: str = "") -> None:
        self.name = _checked_name(name)
        self.title = title or name
        self.notebook = str(notebook)
        self.declarations: list[Declaration] = []
        self.line = _line_in_the_file()

    def __repr__(self) -> str:
        return f"<Homework {self.name}: {', '.join(task.name for task in self.declarations) or 'no tasks'}>"

    def exercise(
        self,
        name: str,
        title: str,
        text: str,
        *,
        check: Exercise | FunctionExercise,
        draft: str,
        solution: str,
        wrong: Sequence[str] = (),
    ) -> None:
        """Add a task in which students write a class of servers, or a function.

        Args:
            name: its name in tables of results, such as "pre-vote".
            title: its heading.
            text: what students read above their cell, in Markdown.
            check: what checks the answer, and has its points. It must be a variable of your file. Students can read it.
            draft: the code with which students begin. They write between its lines "# YOUR CODE" and
                "# END OF YOUR CODE". The class or function around these marks is the answer.
            solution: the lines that replace those between the marks.
            wrong: other such lines, which the check must refuse. `raft-lab assign` tries them.

        Raises:
            TypeError: an argument is of the wrong kind.
            ValueError: the name is not allowed.
        """
        if not isinstance(check, Exercise | FunctionExercise):
            raise TypeError(f"check must be an Exercise or a FunctionExercise, not {type(check).__name__}")
        mistakes = tuple(
            _block(answer, "each wrong answer") for answer in ([wrong] if isinstance(wrong, str) else wrong)
        )
        self._add(name, title, text, check, _block(solution, "solution"), draft=_block(draft, "draft"), wrong=mistakes)

    def puzzle(
        self, name: str, title: str, text: str, *, check: Puzzle, solution: str | Callable[[Cluster], object]
    ) -> None:
        """Add a task that students solve by clicking in a lab.

        Args:
            name: its name in tables of results.
            title: its heading.
            text: what students read above the lab, in Markdown.
            check: the puzzle, which has the points. It must be a variable of your file. Students can read it.
            solution: a function that solves it on the cluster that it gets, or the line that a solved lab shows.

        Raises:
            TypeError: an argument is of the wrong kind.
            ValueError: the name is not allowed.
        """
        if not isinstance(check, Puzzle):
            raise TypeError(f"check must be a Puzzle, not {type(check).__name__}")
        if not (isinstance(solution, str) or callable(solution)):
            raise TypeError("solution must be a function that takes a cluster, or the line that a solved lab shows")
        self._add(name, title, text, check, solution)

    def question(
        self,
        name: str,
        title: str,
        text: str,
        *,
        options: Sequence[str],
        right: str | Sequence[str],
        points: float = 1.0,
        explanation: str = "",
    ) -> None:
        """Add a multiple-choice question. Students learn only from their reports whether they were right.

        Args:
            name: its name in tables of results.
            title: its heading.
            text: the question, in Markdown.
            options: the possible answers, in the order in which students see them.
            right: the text of the right option. With a list of texts, students must choose exactly these.
            points: how many points the right answer earns.
            explanation: what the report tells each student who has answered.

        Raises:
            TypeError: an argument is of the wrong kind.
            ValueError: the name is not allowed, options are equal, too few or too many, or `right` is not among them.
        """
        choice = Choice(_checked_options(options), takes_several=isinstance(right, list | tuple | set), points=points)
        right_texts = list(right) if choice.takes_several else [right]
        if not right_texts or any(option not in choice.options for option in right_texts):
            raise ValueError(f"right must repeat the text of an option, or be a list of such texts; it is {right!r}")
        letters = "".join(letter for letter, option in choice.by_letter.items() if option in right_texts)
        self._add(name, title, text, choice, letters, explanation=" ".join(_block(explanation, "explanation").split()))

    def _add(
        self,
        name: str,
        title: str,
        text: str,
        check: Exercise | FunctionExercise | Puzzle | Choice,
        solution: str | Callable[[Cluster], object],
        **more: Any,
    ) -> None:
        words = _checked_name(name), _block(title, "title"), _block(text, "text")
        self.declarations.append(Declaration(*words, check, solution, _line_in_the_file(), **more))


def _checked_name(name: str) -> str:
    if not (isinstance(name, str) and _NAME.fullmatch(name) and len(name) <= _MAX_NAME_CHARS) or name.isdigit():
        raise ValueError(
            f"{name!r} cannot be a name: use up to {_MAX_NAME_CHARS} small letters, digits and hyphens, as in 'week-1'"
        )
    return name


def _checked_options(options: Sequence[str]) -> tuple[str, ...]:
    if not isinstance(options, list | tuple) or not all(isinstance(option, str) for option in options):
        raise TypeError("options must be a list of texts, such as ['1', '2']")
    if not 2 <= len(options) <= MAX_OPTIONS or len(set(options)) < len(options):
        raise ValueError(f"a question needs 2 to {MAX_OPTIONS} different options")
    return tuple(options)


def _block(text: str, argument: str) -> str:
    """Return a text without the indentation and the empty lines that triple quotes add."""
    if not isinstance(text, str):
        raise TypeError(f"{argument} must be a text in quotes, not {type(text).__name__}")
    return dedent(text).strip("\n").rstrip()


def _line_in_the_file() -> int:
    """Return the line of the top-level statement that is running, even if it has called a function."""
    frame = inspect.currentframe()
    while frame and frame.f_code.co_name != "<module>":
        frame = frame.f_back
    return frame.f_lineno if frame else 0
