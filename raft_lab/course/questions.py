"""The prediction questions of the lessons. Their texts are in each lesson's `questions.toml`.

Answers are shuffled, because authors tend to write the right one in the same place. A question whose answers have a
natural order, such as numbers or "True" and "False", keeps it with `ordered = true`. A lesson has few questions, so the
shuffle can favour one place by chance. In that case, `right_place = 2` makes a shuffled question's right answer second.

The question before an experiment has `waits_for_chart = true`: its guess is marked only when the reader has seen the
chart.

An answer can be shown on the student's cluster. Then it has either `show`, the name of a function in `runs.py`, or
`way`, the actions of a share line. An answer with `hint = true` only asks for help.

A question that is asked inside a lab has a table `decision`, with the fields of a `Decision`. Its `run` is the name of
a function in `runs.py`. Without that table, the run of the right answer illustrates it.

Such a function gets the cluster at the step at which the question is asked. The run of a `decision` stops at the step
that shows the right answer. Where that is simply what happens next, it only lets time pass, so that Step and Play reach
the same step. The run of an answer's `show` plays what would follow from that answer.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from functools import cache, partial
from typing import TYPE_CHECKING, Any

from raft_lab.course.folders import folder_of, lesson_folders
from raft_lab.sim import Cluster
from raft_lab.sim.schedule import draw
from raft_lab.view.questions import Decision, Option as Option, Question as Question

if TYPE_CHECKING:
    from raft_lab.view.quiz import Quiz


@cache
def questions() -> dict[str, Question]:
    """Return all questions by name."""
    return {name: question(name) for folder in lesson_folders() for name in folder.read("questions.toml")}


def _table_of(name: str) -> dict[str, Any]:
    try:  # reading only the lesson's own file lets its first lab open sooner
        return dict(folder_of(str(name)).read("questions.toml")[name])
    except KeyError:
        raise ValueError(f"there is no question {name!r}; there are {', '.join(questions())}") from None


def _read_question(name: str, table: dict[str, Any]) -> Question:
    answers = table["answers"] if table.get("ordered") else _shuffled_answers(name, table)
    options = tuple(_read_option(name, **answer) for answer in answers)
    return Question(_in_one_line(table["question"]), options, _read_decision(name, table, options))


def _shuffled_answers(name: str, table: dict[str, Any]) -> list[dict[str, Any]]:
    answers = sorted(table["answers"], key=lambda answer: draw(name, answer["text"]))  # the same order for everyone
    if place := table.get("right_place"):
        right = next(answer for answer in answers if answer.get("right"))
        answers.remove(right)
        answers.insert(place - 1, right)
    return answers


def _read_decision(name: str, table: dict[str, Any], options: tuple[Option, ...]) -> Decision | None:
    if fields := table.get("decision"):
        return Decision(**{**fields, "run": _run_of(name, fields["run"])})
    run = next(option.run for option in options if option.right)
    return Decision(run, is_example=True) if run else None


def _read_option(
    name: str, text: str, because: str, *, right: bool = False, hint: bool = False, show: str = "", way: str = ""
) -> Option:
    """Return an answer to the question `name`. The other arguments are its keys in the TOML file."""
    run: Callable[[Cluster], object] | None = None
    if show:
        run = _run_of(name, show)
    elif way:
        run = partial(_follow, way)
    return Option(_in_one_line(text), right, _in_one_line(because), run, is_hint=hint)


def _run_of(name: str, function: str) -> Callable[[Cluster], object]:
    """Return a function from the runs of the lesson that asks the question `name`."""
    run: Callable[[Cluster], object] = getattr(folder_of(name).load("runs"), function)
    return run


def _follow(way: str, cluster: Cluster) -> None:
    cluster.follow_way(f"raft-lab-way:1;{way}")


def _from_the_start(asked: Question) -> Question:
    """Return the question with runs that begin at step 0. Unlike a lab, a quiz does not know where it was asked."""
    options = (
        replace(option, run=partial(_run_scenario, option.run)) if option.run else option for option in asked.options
    )
    return replace(asked, options=tuple(options))


def _run_scenario(scenario: Callable[[Cluster], object], cluster: Cluster) -> None:
    """Run a scenario from step 0. What the student did before stays as a branch."""
    cluster.goto(0)
    scenario(cluster)


def _in_one_line(text: str) -> str:
    return " ".join(text.split())


def question(name: str) -> Question:
    """Return a question of the lessons, to ask it inside a lab: `cluster.lab(ask=question("01-stopwatches"))`.

    Args:
        name: the question's name, which begins with the number of its lesson.

    Raises:
        ValueError: if there is no such question. The message lists all names.

    Example:
        >>> from raft_lab.course import question
        >>> [option.text for option in question("01-stopwatches").options]
        ['S1', 'S2', 'S3']
    """
    return _read_question(name, _table_of(name))


def ask(name: str | Question, cluster: Cluster | None = None) -> Quiz:
    """Return a widget that asks a question of the lessons, and explains the answer that you click.

    The question before an experiment keeps your guess until you have seen the chart.

    Args:
        name: the question's name, which begins with the number of its lesson; or a `Question` of your own.
            Import yours from a module, so that the cell does not show its answer.
        cluster: the cluster that the question is about. Answers can then show on it the runs that they lead to.

    Raises:
        ValueError: if there is no such question. The message lists all names.

    Example:
        >>> from raft_lab.course import ask
        >>> quiz = ask("01-stopwatches")  # a notebook shows it at the end of a cell
        >>> [answer["text"] for answer in quiz.answers]
        ['S1', 'S2', 'S3']
    """
    from raft_lab.view.quiz import Quiz

    if isinstance(name, Question):
        return Quiz(_from_the_start(name), cluster)
    waits_for_chart = _table_of(name).get("waits_for_chart", False)
    return Quiz(_from_the_start(question(name)), cluster, waits_for_chart=waits_for_chart)
