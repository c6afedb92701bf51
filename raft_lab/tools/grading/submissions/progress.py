"""Find what a notebook says about its shifts and predictions. All of it may be damaged, or edited by hand."""

import json
import re
from collections.abc import Iterator
from functools import cache
from itertools import chain
from typing import Any, NamedTuple

from raft_lab.course.copies.notebook_files import is_still
from raft_lab.course.progress import outline
from raft_lab.course.progress.notebooks import ticks_of
from raft_lab.tools.grading.register import SHIFTS

PROGRESS_CELL = ("",)
"""The `names` of the cell that stands for a notebook's progress once it is read. No real cell has an empty name."""

_SHIFT = re.compile(r"\bpractice\(\W{1,2}(\w+)\W{1,2}\)")
_KEY_OF_A_SHIFT = re.compile(r"(lesson|part)_\d\d_shift_\w{1,100}")
_MAX_QUESTION_CHARS = 300


class Progress(NamedTuple):
    """What one notebook has saved.

    Attributes:
        keys: those of the shifts' ticks and journals.
        unsaved: the shifts whose cells were run or cleared, but whose progress the notebook lacks. If any of
            its progress is damaged, these are all its shifts.
        guesses: whether each prediction of part 1 was right, by its question.
    """

    keys: list[str]
    unsaved: list[str]
    guesses: dict[str, bool]


def shifts_in(code: str) -> list[str]:
    """Return the names of the shifts that some code opens, such as "shift-voter"."""
    return [f"shift-{role}" for role in _SHIFT.findall(code) if f"shift-{role}" in SHIFTS]


def progress_in(notebook: dict[str, Any], cells: list[dict[str, Any]]) -> str:
    """Return a notebook's `Progress` as a comment, or '' if it has none."""
    ticks = ticks_of(notebook, even_if_cleared=True)
    progress = Progress(sorted(filter(_KEY_OF_A_SHIFT.fullmatch, ticks)), [], {})
    on_the_site = [keys for cell in cells if isinstance(keys := _value_at(cell, "metadata", "raft_lab_ticks"), list)]
    is_damaged = not all(map(_is_a_key, chain(ticks, *on_the_site)))
    is_part_1 = True
    for cell in cells:
        is_part_1 = is_part_1 and not str(cell.get("id")).endswith("-part-2")
        outputs = cell["outputs"] if isinstance(cell.get("outputs"), list) else []
        states = list(widgets_in(outputs, notebook))
        is_cleared = not (outputs or on_the_site)  # the site removes a shift's stored picture
        was_run = cell.get("execution_count") or not all(map(is_still, outputs))
        is_saved = any(map(_has_saved_progress, states))
        if cell.get("cell_type") == "code" and (is_damaged or ((is_cleared or was_run) and not is_saved)):
            progress.unsaved.extend(shifts_in(str(cell.get("source"))))
        if is_part_1:
            progress.guesses.update(filter(None, map(_guess_in, states)))
    return f"# {json.dumps(progress)}" if any(progress) else ""


def _is_a_key(key: object) -> bool:
    """Return whether this may be the key of a tick on the course's map, or of a step towards one."""
    return isinstance(key, str) and _known_keys().fullmatch(key) is not None


@cache
def _known_keys() -> re.Pattern[str]:
    items = [item for stop in outline.stops() for item in (*stop.items, *stop.earlier_goals)]
    return re.compile("|".join(rf"{item.key}|{item.part('').key}\w+" for item in items))


def _has_saved_progress(state: dict[str, Any]) -> bool:
    ticks = state.get("_ticks")
    return bool(state.get("is_personal")) and isinstance(ticks, dict) and all(one is True for one in ticks.values())


def progress_from(comment: str) -> Progress:
    """Read what `progress_in` has returned."""
    return Progress(*json.loads(comment.removeprefix("#")))


def widgets_in(outputs: object, notebook: dict[str, Any]) -> Iterator[dict[str, Any]]:
    """Yield the saved state of each widget in a cell's outputs."""
    for output in outputs if isinstance(outputs, list) else ():
        model = _value_at(output, "data", "application/vnd.jupyter.widget-view+json", "model_id")
        saved = _value_at(notebook, "metadata", "widgets", "application/vnd.jupyter.widget-state+json", "state")
        if isinstance(state := _value_at(saved, str(model), "state"), dict):
            yield state


def _guess_in(state: dict[str, Any]) -> tuple[str, bool] | None:
    """Return the question of a lab or a picture, and whether the guess was right, once the outcome was shown."""
    question, is_right = _value_at(state, "_memory", "question"), _value_at(state, "_memory", "has_guessed_right")
    if not (isinstance(question, dict) and "result" in question):  # a picture saves its guess in other places
        question = _value_at(state, "data", "question")
        is_right = _value_at(state, "_memory", "guess", "mark", "isRight")
    if isinstance(text := _value_at(question, "text"), str) and isinstance(is_right, bool):
        return text[:_MAX_QUESTION_CHARS].encode(errors="replace").decode(), is_right
    return None


def _value_at(value: Any, *keys: str) -> Any:
    """Return the value under these keys in nested JSON objects, or None."""
    for key in keys:
        value = value.get(key) if isinstance(value, dict) else None
    return value
