"""Write results as web pages: one for each student, with the runs that broke an answer, and one for the class.

The pages work offline, and everything that a student wrote appears in them as plain text.
"""

from collections import Counter
from collections.abc import Mapping, Sequence
from html import escape
from os import PathLike
from pathlib import Path
from typing import Any
from urllib.parse import quote

from raft_lab.base.files import write_whole
from raft_lab.course.exercises.verdict import EXPLORATION, WALKS
from raft_lab.grading.names import file_name
from raft_lab.grading.register import title_of
from raft_lab.grading.results import LEFT_OUT, UNREAD, Mark, Result, Results
from raft_lab.grading.similar import BY_CHANCE, equal_to_published, same_answers

FEW = 5  # the class page hides longer lists of names until they are opened
_ALL = "The table of <code>--out</code> counts all lessons, unless you choose some with <code>--lessons</code>."
_LOOK = """These notebooks could not be read, or show a better result than the grade. Perhaps your seed found a rare
mistake, or the answer could not be recorded. If a grade is wrong, correct it with <code>--corrections</code>."""
_SAME = """Apart from names and layout, these students gave the same answers, and few others did. They may have worked
together or used the same source, or it is a coincidence. Let them explain their code."""
_MISTAKE = "<th>Exercise</th><th>Property or rule</th><th>Caught by</th><th>Students</th><th>Who</th>"
_COUNTED = {EXPLORATION: "states", WALKS: "actions"}
_STYLE = Path(__file__).with_suffix(".css").read_text(encoding="utf-8")


def student_page(result: Result) -> str:
    """Return one student's report as HTML."""
    from raft_lab.view.lab import page

    runs: list[dict[str, Any]] = []
    there = {mark.exercise: _section(mark, runs) for mark in result.marks if mark.started or mark.notebook}
    links = {name: f"<a href='#{escape(name)}'>{escape(title_of(name))}</a>" for name in there}
    unread = "".join(f"<p><strong>{escape(line)}</strong></p>" for line in (*result.unread, *result.remarks))
    rows = "".join(
        f"<tr><td>{_sign(mark)}</td><td>{links.get(mark.exercise) or escape(title_of(mark.exercise))}</td>"
        f"<td class='points'>{_of(mark.points, mark.max_points)}</td></tr>"
        for mark in result.marks
    )
    body = f"""<div class="report">
<h1>{escape(result.student)}: {_of(result.points, result.max_points)} points</h1>
{unread}<table><tr><th></th><th>Exercise</th><th>Points</th></tr>{rows}</table>
{"".join(there.values())}
</div>"""
    return page.with_runs(f"{result.student}: Raft", body, runs, style=_STYLE)


def _section(mark: Mark, runs: list[dict[str, Any]]) -> str:
    parts = [f"<h2>{_sign(mark)} {escape(title_of(mark.exercise))}: {_of(mark.points, mark.max_points)}</h2>"]
    parts += [f"<p><strong>{escape(one)}</strong></p>" for one in (mark.corrected or mark.shown, mark.summary) if one]
    if mark.situation:
        differs = f"{escape(mark.situation)}<br>{escape(mark.expected)} {escape(mark.found)}"
        parts.append(f"<blockquote>{differs}</blockquote>")
    if mark.rule:
        parts.append(f"<p><em>{escape(mark.rule)}</em></p>")
    if mark.steps:
        steps = "".join(f"<li>{escape(step.split('. ', 1)[-1])}</li>" for step in mark.steps)
        parts.append(f"<p>This run shows the mistake:</p><ol>{steps}</ol>")
    if mark.run is not None:
        parts.append(f'<details><summary>Play this run</summary><div data-run="{len(runs)}"></div></details>')
        runs.append(dict(mark.run))
    if not mark.passed:
        parts.append(_code(mark))
    caught = f"Caught by {mark.layer}, after {mark.states:,} {_COUNTED.get(mark.layer, 'of them')}."
    caught = "" if mark.passed or not mark.layer else caught
    asides = (mark.looked, mark.note, caught, mark.notebook and f"From {mark.notebook}.")
    parts += [f"<p class='aside'>{escape(aside)}</p>" for aside in asides if aside]
    kind = "passed" if mark.passed else "failed"
    return f'<section class="{kind}" id="{escape(mark.exercise)}">' + "".join(parts) + "</section>"


def _code(mark: Mark) -> str:
    """Return the student's code. It is folded, unless the notebook shows a better result than the grade."""
    versions = {"The code that was graded": mark.source}
    if mark.checked != mark.source:
        versions["The code that the notebook checked"] = mark.checked
    opened = " open" if mark.shown else ""
    return "".join(
        f"<details{opened}><summary>{title}</summary><pre tabindex='0'>{escape(code)}</pre></details>"
        for title, code in versions.items()
        if code
    )


def _to_check(results: Results, links: Mapping[str, str]) -> str:
    """Return the part of the class page that lists unreadable files, and results that the grades do not explain."""
    parts = []
    for result in results.results:
        who = _who([result.student], links)
        parts += [f"<section><h3>{who}</h3><p>{escape(reason)}</p></section>" for reason in result.unread]
        for mark in result.marks:
            if mark.shown and not mark.corrected:
                heading = f"<h3>{who}: {escape(title_of(mark.exercise))}, {_of(mark.points, mark.max_points)}</h3>"
                results_of_both = f"<p>{escape(mark.shown)}</p><p>The grader says: {escape(mark.summary)}</p>"
                parts.append(f"<section>{heading}{results_of_both}{_code(mark)}</section>")
    return f"<h2>Check by hand</h2><p>{_LOOK}</p>{''.join(parts)}" if parts else ""


def class_page(results: Results, links: Mapping[str, str]) -> str:
    """Return the class page: what to look at, mistakes and points. `links` lead to the students' reports."""
    from raft_lab.view.lab import page

    counted = results.handed_in()
    left_out = "" if counted is results else f"<p>{LEFT_OUT} {_ALL}</p>"
    mistakes = {one: who for one, who in counted.mistakes().items() if one[0] != UNREAD and one[1] != "not started"}
    same = [
        f"<td>{escape(', '.join(map(title_of, names)))}</td><td class='who'>{_who(students, links)}</td>"
        for names, students in same_answers(counted)
    ]
    heads = "".join(f"<th class='upright' title='{escape(title_of(n))}'>{escape(n)}</th>" for n in counted.exercises)
    passed = Counter(mark.exercise for result in counted.results for mark in result.marks if mark.passed)
    sums = "".join(f"<td class='points'>{passed[name]}</td>" for name in counted.exercises)
    rows = "".join(_row(counted, result, links) for result in counted.results)
    body = f"""<div class="report">
<h1>{sum(bool(result.key) for result in results.results)} submissions</h1>
{left_out}
{_to_check(counted, links)}
{_table("The same answers", _SAME, "<th>Exercises</th><th>Who</th>", same)}
{_published_table(counted)}
{_table("Mistakes", "The most frequent mistakes of each exercise come first.", _MISTAKE, _rows(mistakes, links))}
<h2>Points</h2>
<p>A dash means that the student has not started the exercise.</p>
<table><thead><tr><th>Student</th>{heads}<th>Points</th></tr></thead>
<tr><th>Passed by</th>{sums}<td></td></tr>{rows}</table>
</div>"""
    return page.with_runs("Grades", body, [], style=_STYLE)


def _published_table(results: Results) -> str:
    """Return a table that counts the answers that equal the published ones, or nothing if there are none."""
    text = f"Names, comments and layout are ignored. {BY_CHANCE}"
    head = "<th>Exercise</th><th>Equal answers</th><th>Length of the solution</th>"
    rows = [
        f"<td>{escape(title_of(count.task))}</td><td class='points'>{count.equal} of {count.answers}</td>"
        f"<td class='points'>{count.length}</td>"
        for count in equal_to_published(results)
    ]
    return _table("Answers that equal the published one", text, head, rows)


def _table(title: str, text: str, head: str, rows: Sequence[str]) -> str:
    """Return a table with a title and an explanation, or nothing if it has no rows."""
    lines = "".join(f"<tr>{row}</tr>" for row in (head, *rows))
    return f"<h2>{title}</h2><p>{text}</p><table>{lines}</table>" if rows else ""


def _rows(mistakes: Mapping[tuple[str, str, str], Sequence[str]], links: Mapping[str, str]) -> list[str]:
    """Return the rows of a table of mistakes. Only the first mistake of an exercise names the exercise."""
    before = [UNREAD, *(exercise for exercise, _, _ in mistakes)]
    return [
        f"<td>{escape(title_of(exercise)) * (exercise != above)}</td><td>{escape(reason)}</td><td>{escape(layer)}</td>"
        f"<td class='points'>{len(students)}</td><td class='who'>{_who(students, links)}</td>"
        for above, ((exercise, reason, layer), students) in zip(before, mistakes.items(), strict=False)
    ]


def _who(students: Sequence[str], links: Mapping[str, str]) -> str:
    names = (f'<a href="{escape(links[one])}">{escape(one)}</a>' if one in links else escape(one) for one in students)
    if len(students) <= FEW:
        return ", ".join(names)
    return f"<details><summary>{escape(students[0])} and {len(students) - 1} more</summary>{', '.join(names)}</details>"


def _row(results: Results, result: Result, links: Mapping[str, str]) -> str:
    points = {mark.exercise: f"{mark.points:g}" if mark.started else "–" for mark in result.marks}
    cells = "".join(f"<td class='points'>{points.get(exercise, '0')}</td>" for exercise in results.exercises)
    total = _of(result.points, result.max_points)
    return f"<tr><td>{_who([result.student], links)}</td>{cells}<td class='points'>{total}</td></tr>"


def _sign(mark: Mark) -> str:
    return "✓" if mark.passed else "✗" if mark.started else "–"


def _of(points: float, most: float) -> str:
    return f"{points:g} of {most:g}"


def write_reports(results: Results, folder: str | PathLike[str]) -> Path:
    """Write a page for each student, and index.html for the class. Each file appears complete or not at all."""
    into = Path(folder)
    into.mkdir(parents=True, exist_ok=True)
    for result in results.handed_in().results:
        write_whole(into / f"{file_name(result.student)}.html", student_page(result))
    links = {result.student: quote(f"{file_name(result.student)}.html") for result in results.results}
    return write_whole(into / "index.html", class_page(results, links))


def write_gradescope(results: Results, folder: str | PathLike[str], *, alone: bool = False) -> Path:
    """Write Gradescope's `results.json` into a folder for each student, or, if a student is `alone`, into `folder`."""
    for result in results.results:
        place = Path(folder, "" if alone else file_name(result.student))
        place.mkdir(parents=True, exist_ok=True)
        write_whole(place / "results.json", result.gradescope())
    return Path(folder)
