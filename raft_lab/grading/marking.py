"""Grade one answer of a notebook. The check runs here, the answer in a process of its own."""

import contextlib
import functools
import gc
import hashlib
import itertools
import re
import sys
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from raft_lab import HandlerError
from raft_lab.compare.purity import as_bag
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.course.lessons.declaration import Task
from raft_lab.grading.drafts import begun
from raft_lab.grading.programs import judge
from raft_lab.grading.register import GRADED, POINTS
from raft_lab.grading.results import TOO_LATE, Mark
from raft_lab.grading.sandbox import protocol
from raft_lab.grading.sandbox.asking import NO_ANSWER, Ended
from raft_lab.grading.sandbox.fork_server import JUDGES, REPEATS
from raft_lab.grading.sandbox.proxy import verdict_on
from raft_lab.grading.sandbox.sandbox import LOST, SILENCE_S, SILENT, Sandbox
from raft_lab.grading.shown import records_of, results_shown
from raft_lab.grading.submission import Notebook, Submission
from raft_lab.programs.machine import MachineFault, refuse_shortage
from raft_lab.raft import Outcome

SELDOM = (100_000, 50, 50)  # the garbage collector's thresholds while an answer is graded
MOST_ANSWERS = 10  # the most different answers of one student to one exercise that are graded, latest first
MOST_LOADED = 200  # the most answers that are compared, of which most may be equal
MOST_CODE = 20_000  # the most characters of an answer that are compared with other students' answers
THE_BEST = "There is more than one answer; the best one counts."
TOO_MANY = f"There are more answers than the {MOST_ANSWERS} that were graded, so an instructor should look at them."
IN_FILES = "The exercise is in more than one file; the best answer counts."
THE_LATEST = "The exercise was handed in more than once; the latest answer on time counts."
FROM_THE_RECORD = "This is the code that the notebook's check recorded. The cells do not define the same answer now."
_OR_THE_ANSWER = "If this always happens at the same answer, move that file away and grade it by hand"
_START_AGAIN = "Finished results are kept, and the same command continues from there"
RECHECKED = 500  # how many steps are repeated in a new process, in which sets have another order
_ADDRESS = re.compile(" at 0x[0-9a-f]+")  # an object's address in memory, which differs each time
ENDLESS = "Comes to an End"  # the property that an answer breaks if it never ends or stops replying
_ENDLESS = ("without an end", "takes too long")
_TWICE = (
    "In two processes, it {} different things for the same {}. A {}: no random numbers, clock or globals, and not the "
    "order of a set (use sorted(…), min(…) or max(…))."
)
NOT_THE_SAME = _TWICE.format("did", "state and event", "handler may use nothing but self and the message")
NOT_THE_SAME_VALUE = _TWICE.format("returned", "arguments", "function may use nothing but its arguments")


def key_of(submission: Submission, names: Collection[str], seed: int) -> str:
    """Return a text that differs whenever the result may differ."""
    parts = [submission.digest(), grader_version(), str(seed), *sorted(names)]
    return hashlib.sha256("\n".join(parts).encode()).hexdigest()


@functools.cache
def grader_version() -> str:
    """Return a text that differs between versions of this package: a hash of its code and tables."""
    package = Path(__file__).parents[1]
    total = hashlib.sha256()
    for path in sorted((*package.rglob("*.py"), *package.rglob("*.toml"))):
        total.update(str(path.relative_to(package)).encode() + b"\0" + path.read_bytes())
    return total.hexdigest()[:16]


@contextlib.contextmanager
def _seldom_collecting() -> Iterator[None]:
    """Collect garbage less often, because the collector would scan all recorded steps again and again."""
    usual = gc.get_threshold()
    gc.set_threshold(*SELDOM)
    try:
        yield
    finally:
        gc.set_threshold(*usual)


@_seldom_collecting()
def grade_answer(submission: Submission, exercise: str, seed: int = 0, silence_s: float = SILENCE_S) -> Mark:
    """Grade an answer; its problems go into the mark. `silence_s` limits each reply, even in an endless loop of C."""
    graded = GRADED.get(exercise)  # None for a level
    notebooks = _with_answers(submission, graded) if graded else [one for one in submission.notebooks if one.files]
    if not notebooks:
        return _nothing_handed_in(submission, exercise)
    written = [one for one in notebooks if not graded or begun(exercise, one) or _shows_a_result(graded, one)]
    if not written:
        said = "Not started: the answer's cell still contains the draft."
        return Mark(exercise, 0.0, POINTS[exercise], False, said, notebook=notebooks[0].name, started=False)
    if not (counting := submission.counting(written)):
        return Mark(exercise, 0.0, POINTS[exercise], False, TOO_LATE, notebook=written[0].name)
    counting.sort(key=lambda notebook: notebook.handed_in, reverse=True)
    try:
        in_code = _different_marks(exercise, counting, seed, silence_s)
        best = max(in_code, key=lambda mark: mark.points)
        if graded and not best.passed:
            best = max([best, *_marks_of_records(graded, counting, seed, silence_s)], key=lambda mark: mark.points)
    except MachineFault as fault:
        raise MachineFault(f"{fault}. Grading stopped at {exercise} of {submission.student}. {_START_AGAIN}") from None

    if len(in_code) == MOST_ANSWERS and not best.passed:
        several = TOO_MANY
    elif len(counting) < sum(not notebook.too_late for notebook in written):
        several = THE_LATEST
    elif len(counting) > 1:
        several = IN_FILES
    else:
        several = THE_BEST if len(in_code) > 1 else ""
    best = replace(best, note=f"{best.note} {several}".strip())
    return _compared_with_output(best, graded, counting) if graded else best


def _with_answers(submission: Submission, task: Task) -> list[Notebook]:
    """Return the notebooks that may contain an answer, judging by their code or by their output."""
    by_code = submission.notebooks_with(task)
    return by_code + [one for one in submission.notebooks if one not in by_code and _shows_a_result(task, one)]


def _shows_a_result(task: Task, notebook: Notebook) -> bool:
    return bool(records_of(task, notebook)) or any(shown.points for shown in results_shown(task, notebook))


def _nothing_handed_in(submission: Submission, exercise: str) -> Mark:
    """Return the mark of a student who has no file for this exercise, or none that could be read."""
    if unread := [notebook for notebook in submission.notebooks if not notebook.cells and notebook.trouble]:
        its_own = [one for one in unread if exercise in GRADED and GRADED[exercise].lesson in one.name.lower()]
        return Mark(exercise, 0.0, POINTS[exercise], False, unreadable((its_own or unread)[0]))
    said = "Nothing was handed in for this exercise."
    if others := ", ".join(notebook.name for notebook in submission.notebooks if notebook.cells):
        said = f"Nothing was handed in for this exercise, only {others[:200]}."
    return Mark(exercise, 0.0, POINTS[exercise], False, said, started=False)


def _different_marks(exercise: str, notebooks: Sequence[Notebook], seed: int, silence_s: float) -> list[Mark]:
    """Mark the different answers in the cells of these notebooks, or these programs, until one passes."""
    known: dict[str, Mark] = {}

    def marks(notebook: Notebook) -> Iterator[Mark]:
        if exercise in GRADED:
            yield from _Marking(GRADED[exercise], notebook, seed, silence_s, known).marks()
        else:
            mark = replace(mark_of(exercise, judge(notebook.files, exercise, seed)), notebook=notebook.name)
            yield known.setdefault(f"{notebook.name} {notebook.handed_in}", mark)

    for mark in itertools.islice(itertools.chain.from_iterable(map(marks, notebooks)), MOST_LOADED):
        if mark.passed or len(known) == MOST_ANSWERS:
            break
    return list(known.values())


def _marks_of_records(task: Task, notebooks: Sequence[Notebook], seed: int, silence_s: float) -> Iterator[Mark]:
    """Mark the different answers that checks have recorded in these notebooks, until one passes."""
    programs: dict[str, Notebook] = {}
    for notebook in notebooks:
        for record in records_of(task, notebook):
            if record.program:
                programs.setdefault(record.program, notebook)
    for program, notebook in itertools.islice(programs.items(), MOST_ANSWERS):
        mark = next(_Marking(task, notebook, seed, silence_s, {}, recorded=program).marks())
        yield replace(mark, note=FROM_THE_RECORD)
        if mark.passed:
            return


def _compared_with_output(mark: Mark, task: Task, notebooks: Sequence[Notebook]) -> Mark:
    """Add a remark and the student's code to a mark if the notebooks show a better result."""
    if mark.passed:
        return mark
    own_cells = (cell.source for notebook in notebooks for cell in notebook.cells if task.cell in cell.names)
    mark = replace(mark, source=mark.source or next(own_cells, "")[:MOST_CODE])
    better = [shown for notebook in notebooks for shown in results_shown(task, notebook) if shown.points > mark.points]
    records = [record for notebook in notebooks for record in records_of(task, notebook)]
    warned = [record for record in records if record.warning]
    if better:
        remark = f"The notebook shows “{better[0].words}”, so an instructor should look at this answer."
        records = [record for record in better[0].cell.records if record.task == task.name]
    elif warned or (records and not mark.points):  # the cell did not display its verdict
        remark = "The notebook's check gave this answer points, so an instructor should look at it."
    else:
        return mark
    if records and records[0].warning:
        remark += f" The student was warned that the grader may not be able to run it, because {records[0].warning}"
    if records and _is_newer(records[0].python):
        remark += f" The student used Python {records[0].python}, which is newer than the grader's."
    checked = next((record.program for record in records if record.program), better[0].cell.source if better else "")
    return replace(mark, shown=remark, checked=checked[:MOST_CODE], started=True)


def _is_newer(python: str) -> bool:
    """Return whether a version of Python, such as "3.13", is newer than this one."""
    return tuple(map(int, re.findall("[0-9]+", python))) > sys.version_info[:2]


def unreadable(notebook: Notebook) -> str:
    """Return why a notebook could not be read, in a sentence."""
    end = "" if notebook.trouble.endswith("?") else "."
    return f"{notebook.name} could not be read{' completely' * bool(notebook.cells)}: {notebook.trouble}{end}"


@dataclass
class _Marking:
    """Marks the answers to one exercise in the cells of one notebook, or one answer that a check has recorded."""

    graded: Task
    notebook: Notebook
    seed: int
    silence_s: float
    known: dict[str, Mark]  # the marks of the student's other answers, by their code; see `do_load`
    recorded: str = ""  # the program to mark instead of the cells
    answers: int = 1
    which: int = 0  # the number of the answer that is marked now
    code: str = ""
    source: str = ""

    @property
    def request(self) -> tuple[Any, ...]:
        if self.recorded:
            return "load_recorded", self.recorded, self.graded.name
        return "load", [(cell.names, cell.source) for cell in self.notebook.cells], self.graded.name, self.which

    def marks(self) -> Iterator[Mark]:
        """Yield a mark for each place in the notebook where the answer is defined."""
        while self.which < self.answers:
            self.digest = f"{self.notebook.name} {self.which}"
            mark = self.mark()
            if mark.summary == LOST or mark.summary.startswith(SILENT):  # the machine may have been busy or asleep
                mark = self.mark()
            if mark.summary == LOST:
                raise MachineFault(f"{LOST}. {_OR_THE_ANSWER}")
            if not mark.passed and any(words in one for words in _ENDLESS for one in (mark.summary, mark.found)):
                mark = replace(mark, property=ENDLESS)
            summary, found = (_ADDRESS.sub("", one) for one in (mark.summary, mark.found))
            mark = replace(mark, notebook=self.notebook.name, summary=summary, found=found)
            mark = replace(mark, code=self.code, source=self.source)
            yield self.known.setdefault(self.digest, mark)
            self.which += 1

    def mark(self) -> Mark:
        """Check one answer, and repeat some of its steps in another process."""
        with Sandbox(JUDGES, self.silence_s) as box:
            try:
                about = box.ask(*self.request, True)
                if not isinstance(about, dict):
                    return self.refused(NO_ANSWER)
                self.answers = there if isinstance(there := about.get("answers"), int) else 1
                self.code = str(about.get("fingerprint", ""))[:MOST_CODE]
                self.source = str(about.get("source", ""))[:MOST_CODE].encode(errors="replace").decode()
                self.digest = str(about.get("digest", self.digest))[:100]
                if self.digest in self.known:
                    return self.known[self.digest]
                mark = mark_of(self.graded, verdict_on(self.graded, about, box, self.seed))
                mark = replace(mark, started=about.get("started") is not False)
                if why := box.trouble or self._differs_elsewhere(box):
                    return self.refused(why)
                return replace(mark, note=str(about.get("note", ""))[:200])
            except (Ended, HandlerError) as error:
                return self.refused(str(error))
            except MachineFault:
                raise
            except Exception as error:  # an error in the check must not affect other marks
                refuse_shortage(error)
                return self.refused(f"The check itself failed, which is a bug in raft_lab: {error!r}"[:300])

    def refused(self, why: str) -> Mark:
        """Return a mark without points that gives the reason."""
        return Mark(self.graded.name, 0.0, self.graded.exercise.points, False, why)

    def _differs_elsewhere(self, box: Sandbox) -> str:
        """Repeat a sample in a process whose sets have another order. Return what to say if results differ, or ''."""
        repeats, why = box.repeats, NOT_THE_SAME_VALUE
        if not repeats:
            stride = max(1, len(box.known) // RECHECKED)
            recorded = list(box.known.items())[::stride]
            sample = {at: it for at, it in recorded if not (isinstance(it, str) and it.startswith(protocol.TOO_LONG))}
            if not sample:
                return ""
            repeats, why = [lambda other: other.does(sample, to_the_end=True, are_alike=_are_alike)], NOT_THE_SAME
        with Sandbox(REPEATS, self.silence_s) as other:
            other.ask(*self.request, False)
            return "" if all(repeat(other) for repeat in repeats) else why


def _are_alike(one: Outcome | str | None, other: Outcome | str | None) -> bool:
    """Compare two outcomes as a notebook's check does. Messages may leave in any order, such as that of a set."""
    if isinstance(one, str) or isinstance(other, str):
        return one == other
    return as_bag(one) == as_bag(other)


def mark_of(graded: Task | str, verdict: Verdict) -> Mark:
    """Return the mark for a verdict. It contains the run that breaks the answer, ready to play."""
    name = graded if isinstance(graded, str) else graded.name
    odd, run = verdict.difference, verdict.counterexample
    return Mark(
        name, verdict.points, POINTS[name], verdict.passed, verdict.summary, verdict.layer,
        verdict.states, run.violation.invariant if run and not verdict.passed else "",
        *((odd.rule, odd.situation, odd.expected, odd.found) if odd else ("", "", "", "")),
        tuple(line.strip() for line in run.sentences()) if run else (),
        _recorded(run) if run else None, verdict.looked,
    )  # fmt: skip


def _recorded(run: Any) -> Mapping[str, Any]:
    from raft_lab.view.lab import page

    cluster = run.cluster()
    cluster.goto(0)
    return page.recording(cluster, title=str(run.violation))
