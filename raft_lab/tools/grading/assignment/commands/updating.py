"""Turn the facts of an assignment into grades. `folder.py` and `autograder.py` take these steps.

Grading can take hours. So `remarks_on` first checks all that can be checked, and only then does `marks_for` run the
answers that have no saved mark. The rest is arithmetic.
"""

import os
from collections import Counter
from collections.abc import Collection, Iterator, Mapping, Sequence
from concurrent.futures import Executor
from contextlib import contextmanager
from itertools import product
from pathlib import Path, PurePosixPath
from typing import NamedTuple, Self

from raft_lab.base.errors import RaftLabError
from raft_lab.base.values import FrozenMap
from raft_lab.tools.grading.assignment.arithmetic.doubts import Circumstances
from raft_lab.tools.grading.assignment.arithmetic.remarks import remarks_before_grading
from raft_lab.tools.grading.assignment.arithmetic.scoring import owners_of, scored, sender_of, students_in_table
from raft_lab.tools.grading.assignment.commands.students_folder import StudentsFolder
from raft_lab.tools.grading.assignment.commands.wrong_folder import STUDENTS
from raft_lab.tools.grading.assignment.received.hand_ins import HandIns
from raft_lab.tools.grading.assignment.settings.settings import SETTINGS_FILE, Settings
from raft_lab.tools.grading.classroom.finding import find_student, similar_students, students_meant
from raft_lab.tools.grading.classroom.roster import Roster
from raft_lab.tools.grading.grader import Marked, mark_all
from raft_lab.tools.grading.marks.uncounted import remarks_on_uncounted
from raft_lab.tools.grading.marks.unknown_tasks import unknown_tasks_of_class
from raft_lab.tools.grading.own.trial import try_before_grading
from raft_lab.tools.grading.quiz.marking import mark_quiz
from raft_lab.tools.grading.quiz.owners import Owners
from raft_lab.tools.grading.quiz.secret import read_secret
from raft_lab.tools.grading.register import SHIFTS, Course
from raft_lab.tools.grading.results import Result
from raft_lab.tools.grading.sandbox.consent import has_consent, refuse_unprotected, remember_consent
from raft_lab.tools.grading.sandbox.fork_server import NOT_HERE
from raft_lab.tools.grading.scores import ScoredResults
from raft_lab.tools.grading.seeds import failed_tasks, unfair_tasks, warnings_about, with_doubted_failures
from raft_lab.tools.grading.submissions.left_out import Reason
from raft_lab.tools.grading.submissions.names import plain
from raft_lab.tools.grading.submissions.submission import Submission
from raft_lab.tools.grading.workers import start_workers
from raft_lab.tools.grading.written.answers import AnswerId, Given, text_in
from raft_lab.tools.grading.written.wording import own_words

SAVED = ".saved"
CHANGES = "changes.csv"
SKIPPED = "skipped.csv"
CHANGE_THE_SEED = f"Write another long random number as the seed into {SETTINGS_FILE} before you rely on the grades."


class Facts(NamedTuple):
    """All that the grades depend on.

    Attributes:
        settings: what the instructor has decided.
        course: the tasks.
        handed_in: the students' files, and the class list.
        home: the folder that the paths in the settings are relative to. For a quiz, this is where its secret is.
        given: the instructor's points for written answers.
        old_ids: the written answers whose ids do not depend on their pictures.
        held: since when we have held each hand-in, by its id.
    """

    settings: Settings
    course: Course
    handed_in: HandIns
    home: Path
    given: Mapping[AnswerId, Given] = FrozenMap()
    old_ids: Collection[AnswerId] = ()
    held: Mapping[str, str] = FrozenMap()

    @property
    def roster(self) -> Roster | None:
        """The class list, if there is one."""
        return self.handed_in.roster

    @property
    def hand_ins(self) -> list[Submission]:
        """The hand-ins of all students."""
        return [hand_in for own in self.handed_in.by_student.values() for hand_in in own]

    def owners(self) -> dict[str, list[str]]:
        """Return who gets the points for each name on the hand-ins."""
        return owners_of(self.hand_ins, self.roster, self.settings.group_work)

    def students(self) -> list[str]:
        """Return the names in the table."""
        return students_in_table(self.owners(), self.roster)

    def written_answers(self) -> dict[AnswerId, tuple[str, str]]:
        """Return the question and the sender of each written answer, whether or not it counts."""
        return {answer: (name, sender) for answer, name, sender, _ in self._texts()}

    def with_old_ids(self, ids: str) -> Self:
        """Keep those of a table's `ids` that were made without pictures, unless one fits different pictures."""
        old = {new: AnswerId.of(name, sender, own_words(text, ())) for new, name, sender, text in self._texts()}
        versions = Counter(old.values())
        saved = (one for new, one in old.items() if one.of_text in ids and new.in_table not in ids)
        return self._replace(old_ids={one for one in saved if versions[one] == 1})

    def _texts(self) -> Iterator[tuple[AnswerId, str, str, str]]:
        for hand_in, (name, question) in product(self.hand_ins, self.settings.written.items()):
            sender = sender_of(hand_in, self.roster)
            if text := text_in(hand_in, sender, name, question, self.old_ids):
                yield AnswerId.of(name, sender, text), name, sender, text

    def scored(self, marked: Sequence[Result]) -> ScoredResults:
        """Return the grades that follow from the result of each hand-in."""
        handout = StudentsFolder.read(self.home / STUDENTS, self.home / SAVED, self.settings.written)
        work = self.handed_in
        known = Circumstances(
            self.held,
            work.doubtful_times,
            work.may_be_earlier,
            work.missing_uploads,
            self._skipped_by_student(set(handout.files)),
            set(handout.lines),
        )
        return scored(
            self.hand_ins,
            marked,
            self.settings,
            self.roster,
            self.course,
            self.given,
            handout.wording,
            known,
            self.old_ids,
        )

    def _skipped_by_student(self, handed_out: Collection[str]) -> dict[str, list[str]]:
        """Return the skipped files that students have made. Many hand in the whole folder that they were given."""
        by_student: dict[str, list[str]] = {}
        for _, sender, file, reason in self.handed_in.skipped:
            if sender and reason is not Reason.HIDDEN and PurePosixPath(file).name not in handed_out:
                owners = self.roster.owners(sender, self.settings.group_work) if self.roster else []
                for student in owners or [sender]:
                    by_student.setdefault(student, []).append(file)
        return {student: list(dict.fromkeys(files)) for student, files in by_student.items()}


class Machines(NamedTuple):
    """Where answers run. No grade depends on this.

    Attributes:
        workers: the number of processes, or None for one on each core.
        dask: the address of a Dask cluster that runs them instead.
        shows_progress: whether to show a progress bar.
        without_sandbox: whether the instructor now accepts that the sandbox may be incomplete there.
    """

    workers: int | None = None
    dask: str | None = None
    shows_progress: bool = True
    without_sandbox: bool = False


def name_in_table(asked: str, roster: Roster | None, known: Collection[str], paths: Sequence[Path]) -> str:
    """Return the row for the work in `paths`: that of a `known` or listed student, or else a new one.

    Raises:
        RaftLabError: the name fits several students, or seems to be misspelled.
    """
    if students_meant(asked, roster, known):
        return find_student(asked, roster, known)
    is_in_a_path = any(plain(asked) in plain(path.absolute().name) for path in paths)
    may_be_misspelled = known and paths and not is_in_a_path
    if may_be_misspelled and (similar := similar_students(asked, roster, known)):
        raise RaftLabError(
            f'No student is called "{asked}". Did you mean {" or ".join(similar)}? '
            "If this is a new student, put the name into that of the file or folder."
        )
    return asked


def remarks_on(facts: Facts) -> list[str]:
    """Return what the instructor should know about the files, their times and their tasks.

    Raises:
        RaftLabError: an extension or a correction does not fit the class.
    """
    settings, course, hand_ins = facts.settings, facts.course, facts.hand_ins
    return [
        *facts.handed_in.remarks,
        *remarks_before_grading(hand_ins, settings, facts.roster, course),
        *unknown_tasks_of_class(hand_ins, course),
        *remarks_on_uncounted(hand_ins, settings.assigned(course), course),
    ]


def remarks_on_seed(settings: Settings) -> Iterator[str]:
    """Warn if the assignment has the public seed."""
    if not settings.seed and not settings.quiz:
        yield f"The seed in {SETTINGS_FILE} is 0, so students could try the very same cases."


def marks_for(
    facts: Facts, saved: Path | None, machines: Machines, students: Collection[str] = ()
) -> tuple[Marked, list[str]]:
    """Return the marks of all hand-ins, and remarks on how they were made. New marks are added to those in `saved`.

    For the `students` in the table whom the instructor has asked about, uncertain marks are made again.
    """
    settings = facts.settings
    if settings.quiz:
        return _marks_for_quiz(facts, machines)
    exercises = [name for name in settings.max_points(facts.course) if name not in settings.written]
    remarks = []
    if saved and machines.without_sandbox:
        remember_consent(saved, machines.dask)
    without_sandbox = has_consent(saved, machines.dask) if saved else machines.without_sandbox

    @contextmanager
    def start() -> Iterator[Executor | None]:
        if SHIFTS.keys() >= set(exercises):  # no student's code runs, so this needs no sandbox
            yield None
            return
        if os.name != "posix" and not machines.dask:
            raise RaftLabError(NOT_HERE)
        if settings.own_tasks:
            try_before_grading(facts.home / settings.own_tasks, exercises, settings.seed)
        with start_workers(machines.workers, machines.dask, for_programs=bool(settings.program)) as workers:
            where = "the cluster's workers" if machines.dask else "this machine"
            if missing := workers.missing_limits():
                if not without_sandbox:
                    refuse_unprotected(missing, where)
                remarks.append(f"On {where}, students' code runs without limits on: {', '.join(missing)}.")
            yield workers.pool

    check_again = [name for name, owners in facts.owners().items() if any(owner in students for owner in owners)]
    try:
        marked = mark_all(
            facts.hand_ins,
            exercises,
            facts.course,
            settings.seed,
            saved,
            start,
            progress=machines.shows_progress,
            check_again=check_again,
            without_sandbox=without_sandbox,
        )
    except KeyboardInterrupt:
        advice = f"; finished results are in {saved}, and the same command continues from there" if saved else ""
        raise KeyboardInterrupt(advice) from None  # the command prints this after the word "interrupted"
    failed = failed_tasks(marked.results, facts.course)
    if unfair := list(unfair_tasks(settings.seed, failed, saved / "fair-seeds" if saved else None)):
        remarks += warnings_about(settings.seed, unfair, CHANGE_THE_SEED)
        marked = marked._replace(results=[with_doubted_failures(result, unfair) for result in marked.results])
    return marked, remarks


def remarks_on_uncertain_marks(facts: Facts, marked: Marked) -> Iterator[str]:
    """Say whose marks may be the computer's fault, and how to have them checked again."""
    owners = facts.owners()
    if students := sorted({owners[name][0] for name in marked.uncertain}):
        yield (
            f"These students have an answer that timed out, crashed or was not repeatable: {', '.join(students)}. "
            "If the computer was busy or asleep, grade with --student NAME, which checks such answers again."
        )


def _marks_for_quiz(facts: Facts, machines: Machines) -> tuple[Marked, list[str]]:
    """Replay all moves. That takes seconds, so it needs neither workers nor saved marks."""
    assert facts.roster is not None
    owners = Owners(facts.roster, read_secret(facts.home), facts.home)
    results = mark_quiz(facts.hand_ins, owners, facts.roster, machines.shows_progress)
    return Marked(results, answers=0, different=0), list(owners.remarks())
