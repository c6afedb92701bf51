"""Turn the class's frequent mistakes into slides for the next lecture. They name nobody, and work offline.

A trap of a shift gets a decision to vote on, time to discuss, the answer, and the harm. A mistake in code gets the code
with a question for the room, and then the run in which it goes wrong. Both come from the saved marks, so no student's
code runs.
"""

import json
from collections import Counter
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from raft_lab.course.shifts.encoding import encode_struck_run
from raft_lab.tools.grading.marks.drafts import handed_out
from raft_lab.tools.grading.reporting.anonymous_code import Vocabulary, anonymous, names_in, words_of
from raft_lab.tools.grading.reporting.beliefs import Tally, commonest_beliefs
from raft_lab.tools.grading.reporting.misconceptions import Misconception, misconceptions
from raft_lab.tools.grading.reporting.templating import rendered, style_of
from raft_lab.tools.grading.results import Mark, Results

MIN_STUDENTS = 2  # one student's mistake would point at that student
MAX_MISTAKES = 5
MAX_LINES = 24  # more do not fit on a slide
_LAB_HEIGHT = 521  # in pixels, as in a notebook on a laptop; a slide scales it


class _Example(NamedTuple):
    """A mistake in a task, with the answer that shows it and that answer's anonymous code."""

    task_title: str
    mistake: Misconception
    mark: Mark
    code: str


def beliefs_on_slides(results: Results) -> list[Tally]:
    """Return the traps on which the room votes."""
    return [tally for tally in commonest_beliefs(results) if len(tally.missed) >= MIN_STUDENTS]


def lecture_page(results: Results, title: str) -> str:
    """Return the slides as HTML, or '' if no trap was missed often, and no frequent mistake fits on a slide."""
    beliefs = beliefs_on_slides(results)
    examples = list(_examples(results))[:MAX_MISTAKES]
    return slides_page(title, beliefs, examples) if beliefs or examples else ""


def slides_page(title: str, tallies: Sequence[Tally], examples: Sequence[_Example] = ()) -> str:
    """Return the slides for these traps and mistakes as HTML. A trap that nobody has met is shown without a count."""
    from raft_lab.view.lab import page

    body = rendered(
        "lecture.html",
        title=title,
        tallies=tallies,
        examples=examples,
        strip_of=encode_struck_run,
        lab_height=_LAB_HEIGHT,
    )
    saved_runs = [example.mark.run for example in examples if example.mark.run]
    runs = [{**run, "title": ""} for run in saved_runs]  # it is the slide's heading
    options = {"show": ["logs"], "height": _LAB_HEIGHT}
    return page.with_runs(f"{title}: what can go wrong?", body, runs, style=style_of("lecture.css"), options=options)


def _examples(results: Results) -> Iterator[_Example]:
    for mistake in misconceptions(results):
        is_frequent = len(mistake.marks) >= MIN_STUDENTS and not mistake.has_passed
        if not is_frequent or mistake.exercise not in results.course.tasks:
            continue
        if example := _best_example(mistake, _vocabulary(results, mistake.exercise)):
            yield _Example(results.course.title_of(mistake.exercise), mistake, *example)


def _vocabulary(results: Results, exercise: str) -> Vocabulary:
    by_hand_in = {result.key: result for result in results.results}  # the members of a group count once
    counts = words_of(mark.source for one in by_hand_in.values() for mark in one.marks if mark.exercise == exercise)
    task = [*handed_out(exercise, results.course).cells, results.course.tasks[exercise].solution]
    return Vocabulary(
        of_the_task=words_of(task),
        shared={word for word, count in counts.items() if count > MIN_STUDENTS},
        names=names_in(result.student for result in results.results),
    )


def _best_example(mistake: Misconception, vocabulary: Vocabulary) -> tuple[Mark, str] | None:
    """Prefer an answer that has a run, then the most frequent one, and then one that needs few replacements."""
    frequency = Counter(mark.code for mark in mistake.marks.values())
    candidates = []
    for mark in mistake.marks.values():
        shown = anonymous(mark.source, vocabulary) if mark.rule else None
        if shown is None or not 0 < len(shown.code.splitlines()) <= MAX_LINES:
            continue
        verdict = json.dumps([mark.summary, mark.situation, mark.expected, mark.found, mark.run], ensure_ascii=False)
        if shown.replaced.isdisjoint(words_of([verdict])):  # a verdict can quote what the code has stored or returned
            rank = mark.run is None, -frequency[mark.code], len(shown.replaced), len(shown.code), shown.code
            candidates.append((rank, (mark, shown.code)))
    return min(candidates, key=lambda candidate: candidate[0])[1] if candidates else None
