"""Bring an assignment's folder up to date, after a new download, a new class list, an edit or a correction.

Every command computes the whole table from all facts. So the table never depends on the order of the commands.
"""

import re
from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from datetime import datetime
from pathlib import Path
from typing import NamedTuple

from raft_lab.base.errors import RaftLabError
from raft_lab.base.terminal import own_command, own_name
from raft_lab.base.words import printable
from raft_lab.tools.grading.assignment.arithmetic.correcting import corrections_by_mark
from raft_lab.tools.grading.assignment.arithmetic.doubts import Decisions, name_of, names_of, settled
from raft_lab.tools.grading.assignment.arithmetic.lateness import Deadlines
from raft_lab.tools.grading.assignment.commands.file_names import (
    FEEDBACK,
    GRADEBOOK,
    GRADES,
    LECTURE,
    MISTAKES,
    REMARKS,
    REPLACED,
    REPORTS,
    RESULT_TABLES,
)
from raft_lab.tools.grading.assignment.commands.handed_out import refuse_tasks_that_students_lack
from raft_lab.tools.grading.assignment.commands.list_changes import list_changes
from raft_lab.tools.grading.assignment.commands.old_folders import lessons_of_last_grading
from raft_lab.tools.grading.assignment.commands.own_copy import edited_originals
from raft_lab.tools.grading.assignment.commands.students_folder import StudentsFolder
from raft_lab.tools.grading.assignment.commands.updating import (
    CHANGES,
    SAVED,
    SKIPPED,
    Facts,
    Machines,
    marks_for,
    name_in_table,
    remarks_on,
    remarks_on_seed,
    remarks_on_uncertain_marks,
)
from raft_lab.tools.grading.assignment.commands.wrong_folder import STUDENTS
from raft_lab.tools.grading.assignment.publishing.changed_on_platform import PlatformGrades
from raft_lab.tools.grading.assignment.publishing.changes import (
    Changes,
    keep_edits_of_gradebook,
    lines_only_in,
    record_changes,
    typed_points,
)
from raft_lab.tools.grading.assignment.publishing.edits import OwnCells
from raft_lab.tools.grading.assignment.publishing.last_table import SAVED_TABLE, Table, last_table, rows_of
from raft_lab.tools.grading.assignment.publishing.outputs import BYTE_ORDER_MARK, Outputs, gradescope_files, stage
from raft_lab.tools.grading.assignment.publishing.own_files import refuse_foreign_files
from raft_lab.tools.grading.assignment.publishing.releasing import feedback_now, with_feedback
from raft_lab.tools.grading.assignment.publishing.renaming import new_names, under_new_names
from raft_lab.tools.grading.assignment.publishing.transaction import Transaction
from raft_lab.tools.grading.assignment.publishing.typed_points import TOTAL, Typed, with_typed_points
from raft_lab.tools.grading.assignment.publishing.waiting_table import (
    WAITING,
    entries_in,
    refuse_unfitting,
    waiting_table,
)
from raft_lab.tools.grading.assignment.received import held
from raft_lab.tools.grading.assignment.received.downloads import all_downloads
from raft_lab.tools.grading.assignment.received.hand_ins import hand_ins
from raft_lab.tools.grading.assignment.settings.settings import SETTINGS_FILE, Correction, free_name_for_class_list
from raft_lab.tools.grading.assignment.settings.settings_file import read_text, settings_in, unchecked_settings_in
from raft_lab.tools.grading.assignment.settings.settings_text import (
    with_correction,
    with_entry,
    with_setting,
    without_weights,
)
from raft_lab.tools.grading.classroom.dates import zoned
from raft_lab.tools.grading.classroom.earlier_names import EarlierNames
from raft_lab.tools.grading.classroom.finding import find_student, lasting_name, students_meant
from raft_lab.tools.grading.classroom.newer_list import merged
from raft_lab.tools.grading.classroom.roster import Roster
from raft_lab.tools.grading.classroom.tables import in_utf_8
from raft_lab.tools.grading.grader import Marked
from raft_lab.tools.grading.long_lists import listed
from raft_lab.tools.grading.own.pitfalls import advice_on
from raft_lab.tools.grading.reporting import gradebook
from raft_lab.tools.grading.reporting.gradebook_column import NoGradebook, column_for
from raft_lab.tools.grading.reporting.reports import page_name
from raft_lab.tools.grading.scores import ScoredResults, is_held_back
from raft_lab.tools.grading.waiting import Kind, Wait
from raft_lab.tools.grading.written.page import WRITTEN_PAGE
from raft_lab.tools.grading.written.table import WRITTEN, WrittenTable

_OUR_COPY = re.compile(r"class(-\d+)?\.csv")  # as `free_name_for_class_list` names it
_COLUMNS_TO_READ = {  # those that only inform the instructor; () stands for all
    MISTAKES: (),
    SKIPPED: (),
    GRADES: ("remarks", "unread"),
    WAITING: ("otherwise", "why"),
}
_MAX_NAMES = 10  # in a remark


class Update(NamedTuple):
    """What one command does to an assignment.

    Attributes:
        facts: what the grades follow from.
        marked: how many answers had to run.
        results: the new grades.
        before: the last table.
        changes: how the grades differ from it.
        outputs: where they are.
        has_new_tables: whether any table or the class list gets another text, even if no points change.
        news: remarks that the last command did not make.
        old_remarks: remarks that it did make, and that still apply.
        about_gradebook: what to know before importing the gradebook, or why there is none.
        has_new_class_list: whether this command has brought a class list.
        new_marks: how many written answers have just got their points.
        unmarked: how many still need them.
        accepted: the doubts that this command's --import-anyway has ended, each after its student's name.
        last_minute: until when a file can earn points, if that is known.
    """

    facts: Facts
    marked: Marked
    results: ScoredResults
    before: Table
    changes: Changes
    outputs: Outputs
    has_new_tables: bool
    news: list[str]
    old_remarks: list[str]
    about_gradebook: list[str]
    has_new_class_list: bool
    new_marks: int
    unmarked: int
    accepted: list[tuple[str, Wait]]
    last_minute: datetime | None

    @property
    def waiting(self) -> int:
        """How many students' grades wait."""
        return sum(bool(result.waits) for result in self.results.results)


class Assignment:
    """An assignment's folder during one command. Its methods stage their changes, and the caller commits them.

    The `encoding` applies to class lists and to written.csv, if they are not in UTF-8.

    Attributes:
        folder: the folder.
        settings: what its assignment.toml says, including the staged changes.
        course: its tasks.
    """

    def __init__(self, folder: Path, transaction: Transaction, encoding: str = "") -> None:
        self.folder = folder
        self._encoding = encoding
        self._transaction = transaction
        self._news = list(edited_originals(folder))
        self._new_class_list: Path | None = None
        self._has_other_class_list = False
        self._renamed: dict[str, str] = {}
        self._written: WrittenTable | None = None
        self._decisions = Decisions()
        self._corrected: list[tuple[str, str]] = []
        self._accepted: list[tuple[str, Wait]] = []
        refuse_foreign_files((folder / name for name in REPLACED), folder / SAVED)
        transaction.watch(folder / SETTINGS_FILE)
        self._text = read_text(folder)
        self.settings = settings_in(self._text, folder / SETTINGS_FILE)
        self.course = self.settings.course(folder)
        self._names = EarlierNames(folder / SAVED / "names.json")
        self._roster = None
        if self.settings.class_list:
            file = folder / self.settings.class_list
            transaction.watch(file)
            self._roster = self._names.applied_to(Roster(file, encoding=encoding))
            if encoding and _OUR_COPY.fullmatch(self.settings.class_list):
                transaction.write(file, in_utf_8(file, encoding))
        if self.settings.names_no_tasks and not self.settings.handed_out and (folder / GRADES).exists():
            self._keep_lessons_of_last_grading()
        refuse_tasks_that_students_lack(self.settings, self.course, folder)
        StudentsFolder.read(folder / STUDENTS, folder / SAVED, self.settings.written).save(transaction, folder / SAVED)

    def _keep_lessons_of_last_grading(self) -> None:
        """Write these lessons into the settings. The weights of other lessons' tasks had no effect, and go."""
        if lessons := lessons_of_last_grading(self.settings, self.course, self.facts().hand_ins):
            self._edit_settings(with_setting(self._text, "lessons", lessons))
            unused = self.settings.points.keys() - self.settings.assigned(self.course)
            self._edit_settings(without_weights(self._text, unused))
            self._news.append(f"{SETTINGS_FILE} now names the lessons of the last grading: {', '.join(lessons)}.")

    def replace_class_list(self, file: Path) -> None:
        """Use a newer class list from now on. Students whom it lacks keep their rows."""
        is_in_an_assignment = (file.parent / SAVED / SAVED_TABLE).exists()
        if is_in_an_assignment and file.name in RESULT_TABLES:
            raise RaftLabError(f"{file} is a result of grading. --roster needs the class list from your platform.")
        name = self.settings.class_list
        if not _OUR_COPY.fullmatch(name):  # other assignments may share that file, so it stays as it is
            name = free_name_for_class_list(file, self.folder)
        if self._roster:
            newer = merged(self._roster, file, self._encoding)
            kept = self.folder / self.settings.class_list
            self._news += list_changes(self._roster, newer, file, kept, self.settings.deadline)
            self._renamed = newer.renamed
            roster, content = newer.roster, newer.content
        else:
            roster, content = Roster(file, encoding=self._encoding), in_utf_8(file, self._encoding)
            self._news.append(f"The class list is now in {self.folder / name}.")
        self._transaction.write(self.folder / name, content)
        if self.settings.class_list != name:
            self._edit_settings(with_setting(self._text, "class_list", name))
        self._has_other_class_list = not self._roster or self._roster.rows != roster.rows
        self._roster = self._names.applied_to(roster, self._renamed)
        self._new_class_list = file

    def facts(self, new_downloads: Sequence[Path] = (), student: str = "", handed_in: str = "") -> Facts:
        """Keep copies of the new downloads, and read all downloads. `all_downloads` explains the arguments."""
        folder, settings, roster = self.folder, self.settings, self._roster
        if settings.group_work and not (roster and roster.groups):
            raise RaftLabError(f"{folder / SETTINGS_FILE} has group_work, so the class list needs a column Group.")
        if student and not roster:  # the student may be new, so only a likely misspelling stops the command
            known = last_table(folder / SAVED, folder / CHANGES, folder / GRADES).rows
            student = name_in_table(student, None, known, new_downloads)
        downloads = all_downloads(
            folder, new_downloads, self._transaction, roster, student, handed_in, self._new_class_list, self._encoding
        )
        if not downloads and not (self._new_class_list or (folder / GRADES).exists()):
            command = own_command("grade", folder, "submissions.zip")
            raise RaftLabError(f"{folder} has no submissions yet. Name their zip file or folder, as in: {command}")
        tasks = settings.assigned(self.course)
        cache = folder / SAVED / "read"
        work = hand_ins(
            downloads,
            self.course,
            tasks,
            settings.program,
            roster,
            cache,
            settings.stamps,
            settings.times,
            settings.version,
        )
        if work.without_worksheet and self._new_class_list and not new_downloads:  # the list may have their times
            return self.facts(work.without_worksheet)
        facts = Facts(settings, self.course, work, folder)
        facts = facts._replace(held=held.held_since(self._transaction, folder / SAVED, facts.hand_ins))
        refuse_foreign_files((folder / REPORTS / page_name(name) for name in facts.students()), folder / SAVED)
        if not settings.written:
            return facts
        refuse_foreign_files([folder / WRITTEN_PAGE], folder / SAVED)
        self._transaction.watch(folder / WRITTEN)
        weights, tables = settings.max_points(self.course), (folder / WRITTEN, folder / SAVED / WRITTEN)
        facts = facts.with_old_ids("".join(file.read_text("latin-1") for file in tables if file.is_file()))
        self._written = WrittenTable(*tables, facts.written_answers(), weights, self._encoding)
        self._news += self._written.remarks
        return facts._replace(given=self._written.given)

    def take_entries(self) -> None:
        """Move what the instructor has entered in waiting.csv into the settings. Call this before `facts`."""
        folder, roster = self.folder, self._roster
        self._transaction.watch(folder / WAITING)
        entries = entries_in(folder / WAITING, self._encoding)
        students = last_table(folder / SAVED, folder / CHANGES, folder / GRADES).rows if entries else {}
        for entry in entries:
            student = find_student(entry.student, roster, students)
            name = lasting_name(student, roster)
            refuse_unfitting(entry, name, self.settings, folder / WAITING)
            if entry.points is not None:
                self._refuse_unknown(entry.task)
                comment = printable(" ".join(entry.comment.split()))
                self._save(Correction(name, entry.task, entry.points, comment, entry.answers), student, students)
            if entry.handed_in:
                self._edit_settings(with_entry(self._text, "times", f"{name} {entry.hand_in}", entry.handed_in))
            if entry.extension:
                due = zoned(entry.extension, self.settings.zone)
                self._edit_settings(with_entry(self._text, "extensions", name, due))
        if entries:
            self._news.append(f"Your entries in {WAITING} are now in {SETTINGS_FILE}.")

    def release_answers(self) -> None:
        """Let the feedback explain the mistakes from now on."""
        self._edit_settings(with_setting(self._text, "release_answers", value=True))

    def show_solutions(self) -> None:
        """Let the feedback show our answers, unless a deadline or a late day is still to come."""
        self._edit_settings(with_setting(self._text, "show_solutions", value=True))

    def decide(self, decisions: Decisions) -> None:
        """Have `grade` settle the doubts that it finds, and save that in the settings."""
        self._decisions = decisions

    def grade(self, facts: Facts, machines: Machines, student: str = "", gradescope: Path | None = None) -> Update:
        """Stage the grades that follow from the facts.

        With `student`, that student's uncertain marks are made again, and Gradescope gets only that student's result.
        """
        remarks = remarks_on(facts)
        return self._update(facts, self._marks(facts, machines, student), remarks, student, gradescope)

    def correct(self, correction: Correction) -> tuple[Update, str]:
        """Stage a correction, and the grades that follow. Also return the student's name in the table."""
        task = correction.task
        self._refuse_unknown(task)
        facts = self.facts()
        roster, students = facts.roster, facts.students()
        student = find_student(correction.student, roster, students)
        only_this = replace(self.settings, corrections=(correction,))
        corrections_by_mark(only_this, roster, students, self.course)  # this refuses impossible points

        marked = self._marks(facts, Machines())
        results = facts._replace(settings=only_this).scored(marked.results).results
        mark = next(mark for one in results if one.student == student for mark in one.marks if mark.exercise == task)
        lasting = replace(correction, student=lasting_name(student, roster), answers=mark.account.all_answers)
        if self._save(lasting, student, students):
            self._news.append("This replaces your earlier correction.")
        facts = facts._replace(settings=self.settings)
        return self._update(facts, marked, remarks_on(facts)), student

    def _refuse_unknown(self, task: str) -> None:
        weights = self.settings.max_points(self.course)
        if task not in weights:
            raise RaftLabError(f"No task {task!r} counts in this assignment; {advice_on(task, weights, 'tasks')}")

    def _save(self, correction: Correction, student: str, students: Collection[str]) -> bool:
        """Stage a correction for one of the `students` in the table. Return whether it replaces another."""
        replaced = [
            earlier
            for earlier in self.settings.corrections
            if earlier.task == correction.task and students_meant(earlier.student, self._roster, students) == [student]
        ]
        self._edit_settings(with_correction(self._text, correction, replaced))
        self._corrected.append((student, correction.task))
        return bool(replaced)

    def _edit_settings(self, text: str) -> None:
        self._text = text
        self.settings = unchecked_settings_in(text, self.folder / SETTINGS_FILE)
        self._transaction.write(self.folder / SETTINGS_FILE, text)

    def _marks(self, facts: Facts, machines: Machines, student: str = "") -> Marked:
        marked, remarks = marks_for(facts, self.folder / SAVED, machines, [student] if student else [])
        self._news += remarks
        return marked

    def _update(
        self, facts: Facts, marked: Marked, remarks: list[str], student: str = "", gradescope: Path | None = None
    ) -> Update:
        folder, transaction, roster = self.folder, self._transaction, facts.roster
        outputs, about_gradebook = self._outputs(gradescope)
        results = facts.scored(marked.results)
        saved, log = folder / SAVED, folder / CHANGES
        before, renamed = self._with_new_names(last_table(saved, log, outputs.table), results, roster)
        if roster:
            transaction.write(self._names.file, self._names.text())
        typed = typed_points(outputs.table, last_table(saved, log, outputs.table).rows, rows_of(results, self.settings))
        if self._written:
            typed += map(Typed._make, self._written.disputed_points(results))
        if roster and outputs.gradebook:
            typed += self._typed_into_gradebook(results, roster)
        results = with_typed_points(transaction, saved, results, typed, self._corrected, renamed)
        if roster and outputs.gradebook:
            results = self._settled_with_platform(results, roster, renamed)
            results = gradebook.as_on_platform(roster, results, outputs.title)
            about_gradebook = gradebook.remarks(roster, results, outputs.title)
        else:
            results = self._settled(results)
        remarks = [*remarks, *remarks_on_uncertain_marks(facts, marked)]
        deadlines = Deadlines(self.settings, roster, facts.students())
        last_minute = deadlines.last_minute()
        feedback = feedback_now(self.settings, deadlines)
        results = with_feedback(results, feedback)
        has_new_input = self._remember("feedback.txt", feedback)
        has_new_input |= self._has_other_class_list
        if self._written:
            has_new_input |= self._stage_written_answers(self._written, results)
            remarks += self._written.overruled(results)
        remarks += remarks_on_seed(self.settings)

        changes = record_changes(
            transaction, results, self.settings, saved=saved, log=log, table=outputs.table, renamed=renamed
        )
        tables = outputs.tables(results, roster)
        self._news += self._about_new_title(before)
        has_new_tables = has_new_input or any(_text_in(file) != text for file, text in tables.items())
        self._news += keep_edits_of_gradebook(
            transaction, folder / GRADEBOOK, tables.get(folder / GRADEBOOK, ""), saved
        )
        skipped = facts.handed_in.skipped_table() if facts.handed_in.skipped else ""
        tables |= {folder / SKIPPED: skipped, folder / WAITING: waiting_table(results)}
        self._refuse_to_lose_edits(tables, results, gradescope, student)
        about_pages = stage(transaction, outputs, results, roster, student)
        for file in {folder / GRADEBOOK, folder / FEEDBACK} - {outputs.gradebook, outputs.feedback_zip}:
            has_new_tables |= file.exists()
            self._write_or_remove(file, "")  # it would have outdated points
        for file in (folder / SKIPPED, folder / WAITING):
            self._write_or_remove(file, tables[file])

        old = self._save_remarks(remarks)
        new = [remark for remark in remarks if remark not in old]
        news = [*self._news, *changes.remarks, *new, *about_pages]
        return Update(
            facts,
            marked,
            results,
            before,
            changes,
            outputs,
            has_new_tables,
            news,
            old,
            about_gradebook,
            has_new_class_list=bool(self._new_class_list),
            new_marks=self._written.new_marks if self._written else 0,
            unmarked=self._written.waiting(results) if self._written else 0,
            accepted=self._accepted,
            last_minute=last_minute,
        )

    def _refuse_to_lose_edits(
        self, tables: dict[Path, str], results: ScoredResults, gradescope: Path | None, student: str
    ) -> None:
        """Check the cells whose edits we neither take in nor copy. Pages and the zip file have seals instead."""
        cells = OwnCells(self._transaction, self.folder / SAVED)
        for name, columns in _COLUMNS_TO_READ.items():
            cells.replace_table(self.folder / name, tables[self.folder / name], only=columns)
        if gradescope:
            files = gradescope_files(gradescope, results, student).items()
            cells.replace_exports(gradescope, {name: result.gradescope(results.course) for name, result in files})
        cells.save()

    def _typed_into_gradebook(self, results: ScoredResults, roster: Roster) -> list[Typed]:
        """Return the grades that differ from those that we wrote. A spreadsheet may also have changed other cells."""
        file, ours, title = self.folder / GRADEBOOK, self.folder / SAVED / GRADEBOOK, self.settings.title
        written = set(gradebook.totals_in(lines_only_in(ours, file), roster, results, title))
        present = gradebook.totals_in(lines_only_in(file, ours), roster, results, title)
        return [Typed(student, TOTAL, total) for student, total in present if (student, total) not in written]

    def _settled_with_platform(self, results: ScoredResults, roster: Roster, renamed: dict[str, str]) -> ScoredResults:
        """Add a doubt for each foreign grade on the platform, and apply the decisions. Excused students never wait."""
        title = self.settings.title
        excused = gradebook.excused_in(roster, column_for(roster, title))
        without_excused = (replace(one, waits=()) if one.student in excused else one for one in results.results)
        results = replace(results, results=tuple(without_excused))
        platform = PlatformGrades(self.folder / SAVED, renamed)
        without_work = [result.student for result in results.results if not result.has_submission]
        platform.see(gradebook.present_grades(roster, title), without_work)
        ours = gradebook.new_grades(roster, results, title)
        foreign = {student: platform.endangered_by(student, grade) for student, grade in ours.items()}
        waits = [(student, _about_foreign(grades)) for student, grades in foreign.items() if grades]
        results = self._settled(results.with_waits(waits))
        imported = {
            one.student: ours[one.student] for one in results.results if one.student in ours and not is_held_back(one)
        }
        self._transaction.write(platform.file, platform.text_after(imported))
        return results

    def _decided(self, results: ScoredResults) -> tuple[tuple[str, ...], tuple[str, ...]]:
        """Return the present doubts to import anyway, and those to leave out."""
        settings, new = self.settings, self._decisions
        anyway = names_of(results, new.import_anyway, new.student)
        left_out = names_of(results, new.leave_out, new.student)
        if not new.student:  # a decision for the whole class is about those who still wait
            opposed = {
                *set(anyway).intersection(settings.leave_out),
                *set(left_out).intersection(settings.import_anyway),
            }
            anyway, left_out = ([name for name in names if name not in opposed] for names in (anyway, left_out))
            if students := sorted({name.rpartition(": ")[0] for name in opposed}):
                self._news.append(
                    f"Your earlier decision still counts for {listed(students, _MAX_NAMES)}. "
                    "To change it, add --student NAME. "
                    f"For all of them, first delete import_anyway or leave_out in {self.folder / SETTINGS_FILE}."
                )
        anyway += [name for name in settings.import_anyway if name not in left_out]
        left_out += [name for name in settings.leave_out if name not in anyway]
        present = names_of(results, list(Kind))
        return tuple(name for name in present if name in anyway), tuple(name for name in present if name in left_out)

    def _settled(self, results: ScoredResults) -> ScoredResults:
        """Apply the instructor's decisions, and stage them. One whose doubt has gone is forgotten."""
        anyway, left_out = self._decided(results)
        new = set(anyway).difference(self.settings.import_anyway)
        self._accepted = [
            (one.student, wait) for one in results.results for wait in one.waits if name_of(wait, one) in new
        ]
        for key, names in (("import_anyway", anyway), ("leave_out", left_out)):
            if names != getattr(self.settings, key):
                self._edit_settings(with_setting(self._text, key, names))
        return settled(results, anyway, left_out)

    def _with_new_names(
        self, last: Table, results: ScoredResults, roster: Roster | None
    ) -> tuple[Table, dict[str, str]]:
        """Return the last table with today's names. Also return the new names, by the old ones."""
        rows = rows_of(results, self.settings)
        renamed = new_names(last.rows, rows, roster, self._renamed) if roster else {}
        if unannounced := [f"{old} is now {new}" for old, new in renamed.items() if old not in self._renamed]:
            self._news.append(f"The table has other names: {listed(unannounced, _MAX_NAMES)}.")
        return last._replace(rows=under_new_names(last.rows, rows, renamed)), renamed

    def _stage_written_answers(self, table: WrittenTable, results: ScoredResults) -> bool:
        """Stage written.csv and its spare copy. Return whether they differ from those of the last command."""
        text = table.text(results)
        if not table.is_up_to_date(text):
            self._transaction.write(self.folder / WRITTEN, BYTE_ORDER_MARK + text)
        self._transaction.write(self.folder / SAVED / WRITTEN, text)
        return text != _text_in(self.folder / SAVED / WRITTEN)

    def _save_remarks(self, remarks: list[str]) -> list[str]:
        """Stage the file of remarks. Return those that the last command has already made."""
        said = _text_in(self.folder / REMARKS)
        text = "".join(f"{remark}\n" for remark in remarks)
        self._write_or_remove(self.folder / REMARKS, text)
        self._remember(REMARKS, text)  # only this copy tells our file from another
        return [remark for remark in remarks if f"{remark}\n" in said]

    def _remember(self, name: str, text: str) -> bool:
        """Stage a text for the next command. Return whether the last command has left another."""
        file = self.folder / SAVED / name
        self._transaction.write(file, text)
        return _text_in(file) not in ("", text)

    def _about_new_title(self, before: Table) -> Iterator[str]:
        """Remember the title. Yield a remark if it has changed, since hw1/ may have been copied as hw2/."""
        file, title = self.folder / SAVED / "title.txt", self.settings.title
        earlier = _text_in(file)
        self._transaction.write(file, title)
        if earlier not in ("", title) and any(row.cells for row in before.rows.values()):
            yield (
                f'The downloads and corrections of "{earlier}" now count for "{title}". '
                f"If this is another assignment, make a new folder with `{own_name()} assign` instead."
            )

    def _outputs(self, gradescope: Path | None) -> tuple[Outputs, list[str]]:
        """Return the outputs that the class list allows. If it allows no gradebook, also return the reason."""
        folder, roster = self.folder, self._roster
        outputs = Outputs(
            self.settings.title, folder / GRADES, folder / REPORTS, folder / MISTAKES, folder / LECTURE, gradescope
        )
        if not roster:
            return outputs, []
        if roster.platform:
            outputs = outputs._replace(feedback_zip=folder / FEEDBACK)
        try:
            column_for(roster, outputs.title)
        except NoGradebook as why:
            return outputs, [f"There is no {GRADEBOOK}: {why}"]
        return outputs._replace(gradebook=folder / GRADEBOOK), []

    def _write_or_remove(self, file: Path, text: str) -> None:
        if text:
            self._transaction.write(file, BYTE_ORDER_MARK + text)
        elif file.exists():
            self._transaction.remove(file)


def _about_foreign(grades: tuple[str, ...]) -> Wait:
    why = f"The platform has a grade that we did not give: {', '.join(grades)}."
    return Wait(Kind.PLATFORM, grades, why, "--leave-out keeps that grade")


def _text_in(file: Path) -> str:
    return file.read_text(encoding="utf-8", errors="replace") if file.is_file() else ""
