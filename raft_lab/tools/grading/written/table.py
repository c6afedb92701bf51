"""Read and write `written.csv`, in which the instructor gives points and comments for written answers.

A spreadsheet may sort this table, and change its delimiter, its encoding and its numbers. So a line is known only by
its id, and only its points and its comment count. All other cells are there to be read, and are written again.

An empty cell never takes a mark back, because the file may be an older copy, or that of a second marker. Such marks
come from a copy of the last table.
"""

import re
import textwrap
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from pathlib import Path

from raft_lab.base.errors import RaftLabError
from raft_lab.base.words import counted, in_points, printable
from raft_lab.tools.grading.classroom.tables import as_quoted_csv, delimiter_of, number, read_table, unescaped
from raft_lab.tools.grading.long_lists import listed
from raft_lab.tools.grading.scores import ScoredMark, ScoredResults, WrittenAnswer
from raft_lab.tools.grading.written.answers import AnswerId, Given

WRITTEN = "written.csv"

_COLUMNS = ("student", "question", "answer", "points", "out of", "comment", "note", "id")
_NEEDED_COLUMNS = ("id", "points", "comment")
_ID = re.compile(r"w([0-9a-f]{8})x([0-9a-f]{8})")  # the letters keep a spreadsheet from taking it for a number
_SPREADSHEETS_ERROR = re.compile(r"#(NAME\?|VALUE!|WERT!|REF!|DIV/0!|N/A)|Err:\d{3}")
_LIKE_A_FORMULA = re.compile(r"""(^|;)(?=[ "]*[=+@-])""", re.MULTILINE)
_WORKBOOKS = (".xlsx", ".xls", ".ods", ".numbers")
_ANSWER_WIDTH = 90  # characters; a spreadsheet breaks no lines by itself
_MAX_ANSWER_CHARS = 30_000  # a cell in Excel takes little more
_MAX_NAMES = 5
_NOT_COUNTED = "This answer does not count now."

Line = dict[str, str]
"""The cells of a line, by the titles of their columns."""


class WrittenTable:
    """The table of written answers during one command.

    Args:
        file: the path of written.csv, which need not exist.
        last_copy: the path of the table as the last command left it.
        answers: the question and the sender of each answer in the downloads.
        max_points: what each question is worth.

    Attributes:
        given: the points and comments of all answers, including those that are no longer in the downloads.
        new_marks: how many answers have points for the first time.
        remarks: sentences for the instructor about the file.

    Raises:
        RaftLabError: the file is no such table, or it is not clear which points it gives to which answer.
    """

    def __init__(
        self, file: Path, last_copy: Path, answers: Mapping[AnswerId, tuple[str, str]], max_points: Mapping[str, float]
    ) -> None:
        self._file = file
        self._answers = answers
        self._as_read = _read_lines(file)
        self._lines = self._by_id(self._as_read)
        earlier = self._by_id(_read_lines(last_copy), is_ours=True)
        was_marked = {answer for answer, line in earlier.items() if line["points"]}
        self.new_marks = sum(bool(line["points"]) and one not in was_marked for one, line in self._lines.items())
        self.remarks = [*self._restore_marks(earlier), *self._about_workbooks()]
        self._follow_renamed_students()
        self.given = {
            answer: self._given_in(line, max_points.get(answers[answer][0]) if answer in answers else None)
            for answer, line in self._lines.items()
            if line["points"]
        }

    # Reading

    def _by_id(self, lines: Iterable[Line], is_ours: bool = False) -> dict[AnswerId, Line]:
        """Return the lines by their ids. Of equal ids, as in two markers' joined tables, the one with points counts."""
        found: dict[AnswerId, Line] = {}
        answered = set(self._answers.values())
        for line in lines:
            if not (match := _ID.fullmatch(line["id"].lower())):
                if line["points"]:
                    raise self._mistake(line, "has points, but no id. Use `raft-lab correct` for such points")
                continue
            answer = AnswerId(*match.groups())
            if not is_ours and answer in self._answers and _is_misplaced(line, self._answers[answer], answered):
                raise self._mistake(line, "has the id of another line. Undo the sorting, and sort all columns together")
            other = found.get(answer)
            if other and line["points"] and other["points"] and number(line["points"]) != number(other["points"]):
                raise self._mistake(line, "is there twice, with different points")
            if not other or (line["points"] and not other["points"]):
                found[answer] = line
        return found

    def _restore_marks(self, earlier: Mapping[AnswerId, Line]) -> Iterator[str]:
        restored = []
        for answer, old in earlier.items():
            line = self._lines.get(answer, old | {"points": "", "comment": ""})
            if line["points"] or not (old["points"] or old["comment"]):
                continue
            self._lines[answer] = line | {"points": old["points"], "comment": line["comment"] or old["comment"]}
            if old["points"]:
                restored.append(old["student"])
        if restored:
            yield (
                f"{self._file} lacked your earlier points for {listed(restored, _MAX_NAMES)}. "
                "They still count, and are back in it. To change them, type other points."
            )

    def _follow_renamed_students(self) -> None:
        """Give an answer the line of the same text, if that line's own answer is gone. Its student has a new name."""
        without_answer = defaultdict(list)
        for answer, line in self._lines.items():
            if answer not in self._answers and line["points"]:
                without_answer[answer.of_text].append(answer)
        for answer in self._answers:
            candidates = without_answer[answer.of_text]
            marks = {(number(self._lines[one]["points"]), self._lines[one]["comment"]) for one in candidates}
            if len(marks) == 1 and not self._lines.get(answer, {}).get("points"):
                self._lines[answer] = self._lines.pop(candidates.pop())

    def _given_in(self, line: Line, max_points: float | None) -> Given:
        points = number(line["points"])
        if points is None:
            raise self._mistake(line, f"has {line['points']!r:.40} as its points. Write a number such as 2 or 1.5")
        if max_points is not None and points > max_points:
            raise self._mistake(line, f"gives {in_points(points)}, but the question is worth {max_points:g}")
        if _SPREADSHEETS_ERROR.fullmatch(line["comment"]):
            raise self._mistake(line, f"has the comment {line['comment']}. Begin a comment with a word, not a sign")
        return Given(points, printable(" ".join(line["comment"].split())))

    def _mistake(self, line: Line, problem: str) -> RaftLabError:
        where = printable(" and ".join(filter(None, [line["student"][:60], line["question"][:40]])) or line["id"][:40])
        return RaftLabError(f"In {self._file}, the line for {where or 'an answer'} {problem}.")

    def _about_workbooks(self) -> Iterator[str]:
        if not self._file.exists():
            return
        for workbook in map(self._file.with_suffix, _WORKBOOKS):
            if workbook.exists() and workbook.stat().st_mtime > self._file.stat().st_mtime:
                yield f"{workbook} is newer than {self._file}, but it is not read. Save it as CSV, under that name."

    # Writing

    def text(self, results: ScoredResults) -> str:
        """Return the table for these results. It keeps the instructor's order, delimiter and further columns."""
        header = list(self._as_read[0] if self._as_read else _COLUMNS)
        delimiter = delimiter_of(self._file, _weight_in_header) if self._as_read else ","
        has_decimal_commas = delimiter == ";" or any("," in line["points"] for line in self._as_read)

        lines = {
            answer: line | {"note": _NOT_COUNTED}
            for answer, line in self._lines.items()
            if line["points"] or line["comment"]
        }
        new_lines = self._lines_for(results)
        for answer, cells in new_lines.items():
            lines[answer] = self._lines.get(answer, {}) | cells
        rows = [header]
        for answer in dict.fromkeys([*self._lines, *new_lines]):
            if answer in lines:
                line = lines[answer] | {"id": f"w{answer.of_sender}x{answer.of_text}"}
                for column in ("points", "out of"):  # in some languages, a spreadsheet takes 1.5 for a day in May
                    line[column] = re.sub("[.,]", "," if has_decimal_commas else ".", line.get(column, ""))
                rows.append([line.get(column, "") for column in header])
        return as_quoted_csv(rows, delimiter)

    def is_up_to_date(self, text: str) -> bool:
        """Return whether the file already has the cells of this `text`. It may still be open in a spreadsheet."""
        if not self._as_read:
            return False
        rows = [list(self._as_read[0]), *(list(line.values()) for line in self._as_read)]
        return text == as_quoted_csv(rows, delimiter_of(self._file, _weight_in_header))

    def waiting(self, results: ScoredResults) -> int:
        """Return how many answers need points."""
        return sum(
            answer not in self.given and not all(mark.corrected for _, mark in uses)
            for answer, uses in _uses_of_answers(results).items()
        )

    def overruled(self, results: ScoredResults) -> Iterator[str]:
        """Yield a remark if the table has points that do not count, because a correction gives others."""
        students = [
            uses[0][0].sender
            for answer, uses in _uses_of_answers(results).items()
            if answer in self.given
            and all(mark.corrected and mark.points != self.given[answer].points for _, mark in uses)
        ]
        if students:
            yield f"Your corrections count instead of the points in {WRITTEN} for: {listed(students, _MAX_NAMES)}."

    def _lines_for(self, results: ScoredResults) -> dict[AnswerId, Line]:
        """Return our own cells for each answer that may count."""
        given_by_sender = {answer.of_sender: given for answer, given in self.given.items()}
        lines = {}
        for answer, uses in _uses_of_answers(results).items():
            written, mark = min(uses, key=lambda use: use[0].days_late)
            notes = []
            if all(mark.corrected for _, mark in uses):
                notes.append(f"Your correction gives {in_points(mark.points)}, and counts instead of this line.")
            elif written.percent_off:
                notes.append(f"{counted(written.days_late, 'day')} late. grade takes off {written.percent_off:g}%.")
            if answer not in self.given and (other := given_by_sender.get(answer.of_sender)):
                notes.append(f"Another version of this answer has {in_points(other.points)}.")
            lines[answer] = {
                "student": written.sender,
                "question": mark.exercise,
                "answer": _as_cell(written.text),
                "out of": f"{mark.max_points:g}",
                "note": " ".join(notes),
            }
        return lines


def _uses_of_answers(results: ScoredResults) -> dict[AnswerId, list[tuple[WrittenAnswer, ScoredMark]]]:
    """Return the marks for which each answer may count, question by question. A group's answer has several."""
    marks = [mark for result in results.results if not result.is_excused for mark in result.marks]
    uses = defaultdict(list)
    for question in results.exercises:
        for mark in marks:
            for written in mark.written_answers if mark.exercise == question else ():
                uses[AnswerId.of(question, written.sender, written.text)].append((written, mark))
    return uses


def _read_lines(file: Path) -> list[Line]:
    """Return the lines of a table. Each has all of our columns, after those of the file."""
    if not file.exists():
        return []
    header, *rows = read_table(file, _weight_in_header)
    titles = [title.casefold() if _weight_in_header(title) else title for title in header]
    for column in _NEEDED_COLUMNS:
        if titles.count(column) != 1:
            raise RaftLabError(
                f"{file} needs exactly one column called {column}. If your spreadsheet shows all in one column, import "
                "the file with the comma as its delimiter. For a new table with your earlier marks, rename this one."
            )
    lines = [dict(zip(titles, map(unescaped, row), strict=True)) for row in rows]
    return [line | {column: "" for column in _COLUMNS if column not in line} for line in lines]


def _weight_in_header(cell: str) -> int:
    return cell.casefold() in _COLUMNS


def _is_misplaced(line: Line, own: tuple[str, str], answered: set[tuple[str, str]]) -> bool:
    """Return whether a line names the question and student of another answer. A spreadsheet may also damage a name."""
    named = line["question"], line["student"]
    return named != own and named in answered


def _as_cell(answer: str) -> str:
    """Return an answer in short lines, and in a form that no spreadsheet takes for a formula, a number or a date.

    If a spreadsheet expects another delimiter, a new cell begins with each line, and after each semicolon.
    """
    paragraphs = (printable(" ".join(line.split())) for line in answer[:_MAX_ANSWER_CHARS].splitlines())
    text = "\n".join(textwrap.fill(paragraph, _ANSWER_WIDTH) for paragraph in paragraphs if paragraph)
    return _LIKE_A_FORMULA.sub("\\1\N{NO-BREAK SPACE}", f"“{text}”")
