"""Match the answers with the lines of `written.csv`, in which the instructor gives points and comments.

A spreadsheet may sort this table, and change its delimiter and its numbers. So a line is known only by
its id, and only its points and its comment count. All other cells are there to be read, and are written again.

An empty cell never takes a mark or a comment back, because the file may be an older copy, or that of a second marker.
They then come from a copy of the last table. If a mark is changed, its id gets the earlier points as a suffix, such as
r1.5. A line with fewer suffixes than in the last table is from an older copy, and so is a table that lacks marks.
Then the newer mark stays.
"""

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from pathlib import Path

from raft_lab.base.errors import RaftLabError
from raft_lab.base.terminal import own_name
from raft_lab.base.words import counted, in_points, printable
from raft_lab.tools.grading.classroom.tables import number
from raft_lab.tools.grading.long_lists import listed
from raft_lab.tools.grading.scores import ScoredMark, ScoredResults, WrittenAnswer
from raft_lab.tools.grading.written.answers import AnswerId, Given
from raft_lab.tools.grading.written.sheet import Line, as_text_cell, read_sheet

WRITTEN = "written.csv"

_ID = re.compile(r"w([0-9a-f]{8})x([0-9a-f]{8})(?:r[\d.]+)*")
_SPREADSHEETS_ERROR = re.compile(r"#(NAME\?|VALUE!|WERT!|REF!|DIV/0!|N/A)|Err:\d{3}")
_MAX_NAMES = 5
_NO_COMMENT = "-"
_WITHOUT_ID = f"Delete that line. If an answer has no line, give its points with `{own_name()} correct`"
_NOT_COUNTED = "This answer does not count now."


class WrittenTable:
    """The table of written answers during one command.

    Args:
        file: the path of written.csv, which need not exist.
        last_copy: the path of the table as the last command left it.
        answers: the question and the sender of each answer in the downloads.
        max_points: what each question is worth.
        encoding: that of `file`, if it is not in UTF-8.

    Attributes:
        given: the points and comments of all answers, including those that are no longer in the downloads.
        new_marks: how many answers have points for the first time.
        remarks: sentences for the instructor about the file.
        disputed: points from an older copy that an answer has never had. They do not count, but may be meant to.

    Raises:
        RaftLabError: the file is no such table, or it is not clear which points it gives to which answer.
    """

    def __init__(
        self,
        file: Path,
        last_copy: Path,
        answers: Mapping[AnswerId, tuple[str, str]],
        max_points: Mapping[str, float],
        encoding: str = "",
    ) -> None:
        self._file = file
        self._answers = answers
        self._sheet = read_sheet(file, encoding)
        self._lines = self._by_id(self._sheet.lines)
        earlier = self._by_id(read_sheet(last_copy).lines, is_ours=True)
        newly_marked = [one for one, line in self._lines.items() if line["points"] and not _has_points(earlier, one)]
        self.new_marks = len(answers.keys() & newly_marked)
        self.disputed: dict[AnswerId, float] = {}
        lacks_marks = any(old["points"] and not _has_points(self._lines, one) for one, old in earlier.items())
        self.remarks = [*self._sheet.remarks, *self._restore_marks(earlier)]
        self.remarks += self._keep_newer_marks(earlier, is_older_copy=lacks_marks)
        if foreign := sum(one not in answers and one not in earlier for one in newly_marked):
            self.remarks.append(f"{file} has points for {counted(foreign, 'answer')} that no download has.")
        self._follow_renamed_students(earlier)
        self.given = {
            answer: self._given_in(line, max_points.get(answers[answer][0]) if answer in answers else None)
            for answer, line in self._lines.items()
            if line["points"]
        }

    # Reading

    def _by_id(self, lines: Iterable[Line], is_ours: bool = False) -> dict[AnswerId, Line]:
        """Return the lines by their ids. Of equal ids, as in two markers' joined tables, the filled cells count."""
        found: dict[AnswerId, Line] = {}
        answered = set(self._answers.values())
        for line in lines:
            if not (match := _ID.fullmatch(line["id"].lower())):
                if line["points"]:
                    raise self._mistake(line, f"has the points {line['points']:.20}, but no id. {_WITHOUT_ID}")
                continue
            answer = AnswerId(*match.groups())
            if not is_ours and answer in self._answers and _is_misplaced(line, self._answers[answer], answered):
                raise self._mistake(line, "has the id of another line. Undo the sorting, and sort all columns together")
            other = found.get(answer)
            if other and line["points"] and other["points"] and number(line["points"]) != number(other["points"]):
                raise self._mistake(line, "is there twice, with different points")
            found[answer] = line | {column: cell for column, cell in (other or {}).items() if cell}
        return found

    def _restore_marks(self, earlier: Mapping[AnswerId, Line]) -> Iterator[str]:
        restored = []
        for answer, old in earlier.items():
            line = self._lines.get(answer, old | {"points": "", "comment": ""})
            if lost := {column: old[column] for column in ("points", "comment") if old[column] and not line[column]}:
                self._lines[answer] = line | lost
                restored.append(old["student"])
        if restored:
            yield (
                f"{self._file} lacked your earlier points or comments for {listed(restored, _MAX_NAMES)}. "
                f"They still count, and are back in it. To remove a comment, replace it with {_NO_COMMENT}"
            )

    def _keep_newer_marks(self, earlier: Mapping[AnswerId, Line], is_older_copy: bool) -> Iterator[str]:
        kept = []
        for answer, old in earlier.items():
            if not old["points"]:
                continue
            line, history = self._lines[answer], _history_in(old)
            points = number(line["points"])
            has_other_points = points != number(old["points"])
            has_changed = has_other_points or old["comment"] not in ("", line["comment"])
            if is_older_copy or len(_history_in(line)) < len(history):
                self._lines[answer] = line | {"id": old["id"]}
                if has_changed:
                    self._lines[answer] |= {"points": old["points"], "comment": old["comment"]}
                    kept.append(old["student"])
                if has_other_points and points is not None and points not in map(number, history):
                    self.disputed[answer] = points
            elif has_changed:
                self._lines[answer] = line | {"id": f"{line['id']}r{number(old['points']):g}"}
        if kept:
            yield (
                f"{self._file} was an older copy, so your newer marks stay for {listed(kept, _MAX_NAMES)}. "
                "To change them, open that file again."
            )

    def _follow_renamed_students(self, earlier: Mapping[AnswerId, Line]) -> None:
        """Give an answer the line of the same text, if that line's answer has just gone. Its student has a new name."""
        without_answer = defaultdict(list)
        for answer, line in self._lines.items():
            was_counted = earlier.get(answer, line)["note"] != _NOT_COUNTED
            if answer not in self._answers and line["points"] and was_counted:
                without_answer[answer.of_text].append(answer)
        for answer in self._answers:
            candidates = without_answer[answer.of_text]
            marks = {(number(self._lines[one]["points"]), self._lines[one]["comment"]) for one in candidates}
            if len(marks) == 1 and not _has_points(self._lines, answer):
                self._lines[answer] = self._lines.pop(candidates.pop())

    def _given_in(self, line: Line, max_points: float | None) -> Given:
        points = number(line["points"])
        if points is None:
            raise self._mistake(line, f"has {line['points']!r:.40} as its points. Write a number such as 2 or 1.5")
        if max_points is not None and points > max_points:
            raise self._mistake(line, f"gives {in_points(points)}, but the question is worth {max_points:g}")
        if _SPREADSHEETS_ERROR.fullmatch(line["comment"]):
            raise self._mistake(line, f"has the comment {line['comment']}. Begin a comment with a word, not a sign")
        if line["comment"] == _NO_COMMENT:
            return Given(points)
        return Given(points, printable(" ".join(line["comment"].split())))

    def _mistake(self, line: Line, problem: str) -> RaftLabError:
        """Return the error for a line. It names the line by its cells, since an answer can span many lines of text."""
        known = [cell for cell in (line["student"][:60], line["question"][:40]) if cell]
        name = " and ".join(known) or line["id"][:40]
        which = f"the line for {printable(name)}" if name else "a line"
        return RaftLabError(f"In {self._file}, {which} {problem}.")

    # Writing

    def text(self, results: ScoredResults) -> str:
        """Return the table for these results. It keeps the instructor's order, delimiter and further columns."""
        lines = {
            answer: line | {"note": _NOT_COUNTED}
            for answer, line in self._lines.items()
            if line["points"] or line["comment"]
        }
        new_lines = self._lines_for(results)
        for answer, cells in new_lines.items():
            lines[answer] = self._lines.get(answer, {}) | cells
        in_order = [answer for answer in dict.fromkeys([*self._lines, *new_lines]) if answer in lines]
        return self._sheet.text_with(lines[one] | {"id": _id_of(one, lines[one])} for one in in_order)

    def is_up_to_date(self, text: str) -> bool:
        """Return whether the file already has the cells of this `text`. It may still be open in a spreadsheet."""
        return self._sheet.is_regular and text == self._sheet.text_with(self._sheet.lines)

    def waiting(self, results: ScoredResults) -> int:
        """Return how many answers need points."""
        return sum(
            answer not in self.given and not all(mark.corrected for _, mark in uses)
            for answer, uses in uses_of_answers(results).items()
        )

    def disputed_points(self, results: ScoredResults) -> Iterator[tuple[str, str, float]]:
        """Yield the student, the question and the points for all that is `disputed`."""
        for result in results.results:
            for mark in result.marks:
                answers = (AnswerId.of(mark.exercise, one.sender, one.text) for one in mark.written_answers)
                for answer in self.disputed.keys() & answers:
                    yield result.student, mark.exercise, self.disputed[answer]

    def overruled(self, results: ScoredResults) -> Iterator[str]:
        """Yield a remark if the table has points that do not count, because a correction gives others."""
        students = [
            uses[0][0].sender
            for answer, uses in uses_of_answers(results).items()
            if answer in self.given
            and all(mark.corrected and mark.points != self.given[answer].points for _, mark in uses)
        ]
        if students:
            yield f"Your corrections count instead of the points in {WRITTEN} for: {listed(students, _MAX_NAMES)}."

    def _lines_for(self, results: ScoredResults) -> dict[AnswerId, Line]:
        """Return our own cells for each answer that may count."""
        given_by_sender = {answer.of_sender: given for answer, given in self.given.items()}
        lines = {}
        for answer, uses in uses_of_answers(results).items():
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
                "answer": as_text_cell(written.own_words),
                "out of": f"{mark.max_points:g}",
                "note": " ".join(notes),
            }
        return lines


def uses_of_answers(results: ScoredResults) -> dict[AnswerId, list[tuple[WrittenAnswer, ScoredMark]]]:
    """Return the marks for which each answer may count, question by question. A group's answer has several."""
    marks = [mark for result in results.results if not result.is_excused for mark in result.marks]
    uses = defaultdict(list)
    for question in results.exercises:
        for mark in marks:
            if mark.exercise != question:
                continue
            for written in mark.written_answers:
                uses[AnswerId.of(question, written.sender, written.text)].append((written, mark))
    return uses


def _history_in(line: Line) -> list[str]:
    """Return the points that a line's answer had before each change of its mark."""
    return line.get("id", "").lower().split("r")[1:]


def _id_of(answer: AnswerId, line: Line) -> str:
    return "r".join([answer.in_table, *_history_in(line)])


def _has_points(lines: Mapping[AnswerId, Line], answer: AnswerId) -> bool:
    return answer in lines and bool(lines[answer]["points"])


def _is_misplaced(line: Line, own: tuple[str, str], answered: set[tuple[str, str]]) -> bool:
    """Return whether a line names the question and student of another answer. A spreadsheet may also damage a name."""
    named = line["question"], line["student"]
    return named != own and named in answered
