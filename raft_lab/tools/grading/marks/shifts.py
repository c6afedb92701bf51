"""Mark a shift. Its progress is read as data, so no code of the student runs.

A journal only grows, so the progress in all files of a hand-in is merged. A shift earns its points when that journal
has passed every trap. If there is a sign that the files do not tell the whole story, the mark gets a doubt.
"""

from collections import ChainMap
from collections.abc import Sequence
from dataclasses import replace

from raft_lab.course.progress.outcomes import outcomes_in
from raft_lab.course.shifts.roles import role_named
from raft_lab.tools.grading.register import SHIFTS
from raft_lab.tools.grading.results import SKIPPED, Doubt, Guess, Mark, TrapMark
from raft_lab.tools.grading.submissions.notebooks import Notebook
from raft_lab.tools.grading.submissions.submission import Submission

_NOT_SAVED = (
    "{file} does not show how the shift went: it was exported, cleared, damaged, or saved without its widgets. "
    "The student should run the shift's cell again in JupyterLab, save the notebook, and hand in the .ipynb file."
)
_ONLY_THE_TICK = "{file} says that the shift is finished, but lacks some of its decisions."


def mark_of_shift(blank: Mark, submission: Submission) -> Mark:
    """Return the mark for a shift. `blank` is that of a student who has no file for it."""
    name = blank.exercise
    goal = SHIFTS[name]
    files = [file for file in submission.notebooks if file.has_shift(name) or _traps_in([file], name)]
    traps = _traps_in(files, name)
    mark = blank
    if files:
        furthest = min(files, key=lambda file: _traps_left(_traps_in([file], name), name))
        mark = replace(blank, notebook=furthest.name, traps=traps, started=bool(traps), guesses=_guesses(files, name))
        if not _traps_left(traps, name):
            return replace(mark, points=mark.max_points, passed=True, summary="The shift is finished.")
        passed = f"{sum(trap.is_passed for trap in traps)} of {len(_ids_of(name))} traps are passed"
        summary = f"The shift is not finished: {passed}." if traps else "Not started: the shift has no decision."
        mark = replace(mark, summary=summary)

    for file in submission.notebooks:
        is_export = file.name.lower().endswith((".py", ".html", ".htm")) and file.has_shift(name)
        if goal.key in file.progress.keys or any(f"✓ {goal.title}" in cell.shown for cell in file.cells):
            remark = _ONLY_THE_TICK
        elif name in file.progress.unsaved or (is_export and not traps) or _has_unknown_keys(file, name):
            remark = _NOT_SAVED
        else:
            continue
        return replace(mark, shown=remark.format(file=file.name), doubt=Doubt.UNSAVED, started=True, notebook=file.name)
    for file in submission.skipped:
        if not _traps_left(_traps_in([*files, file], name), name):
            return replace(mark, shown=f"{SKIPPED} The file is {file.name}.", doubt=Doubt.SKIPPED, started=True)
    return mark


def _ids_of(shift: str) -> list[str]:
    return [trap.id for trap in role_named(shift.removeprefix("shift-")).traps]


def _traps_in(files: Sequence[Notebook], shift: str) -> tuple[TrapMark, ...]:
    """Return how each trap went according to the journal. The tick alone would call every trap passed."""
    goal = SHIFTS[shift]
    prefix = goal.part("").key
    keys = {key for file in files for key in file.progress.keys if key.startswith(prefix)}
    outcomes = outcomes_in(keys, goal, _ids_of(shift))
    return tuple(TrapMark(trap, outcome.was_right_at_first, not outcome.owed) for trap, outcome in outcomes.items())


def _has_unknown_keys(file: Notebook, shift: str) -> bool:
    """Return whether a shift's journal has an entry that says nothing about any of its traps."""
    goal, traps = SHIFTS[shift], _ids_of(shift)
    own = [key for key in file.progress.keys if key.startswith(goal.part("").key)]
    return not all(outcomes_in([key], goal, traps) for key in own)


def _traps_left(traps: Sequence[TrapMark], shift: str) -> int:
    return len(_ids_of(shift)) - sum(trap.is_passed for trap in traps)


def _guesses(files: Sequence[Notebook], shift: str) -> tuple[Guess, ...]:
    """Return a lesson's predictions for its first shift, and none for another."""
    if shift != next(name for name, goal in SHIFTS.items() if goal.notebook == SHIFTS[shift].notebook):
        return ()
    guesses = ChainMap(*(file.progress.guesses for file in files if file.has_shift(shift)))
    return tuple(Guess(*guess) for guess in guesses.items())
