"""Notebooks of simulated students, who really play the shifts of a first part.

notebook = played(prep / "students" / "01-leader-election.ipynb", beliefs={"old-term"})
notebook.save(downloads / "ada.ipynb")
"""

import copy
import json
from collections.abc import Collection
from pathlib import Path
from typing import Any, NamedTuple
from unittest import mock

from raft_lab.course import practice
from raft_lab.course.progress import answers
from raft_lab.course.shifts.widget import Shift
from raft_lab.tools.grading.submissions.progress import shifts_in

VIEW = "application/vnd.jupyter.widget-view+json"
STATE = "application/vnd.jupyter.widget-state+json"


class Played(NamedTuple):
    """A student's notebook, and the truth about it.

    Attributes:
        notebook: its JSON.
        met: the ids of the traps that the student has met.
        missed: those that the student missed at the first attempt.
        finished: the shifts that the student has finished.
    """

    notebook: dict[str, Any]
    met: set[str]
    missed: set[str]
    finished: set[str]

    def save(self, path: Path) -> Path:
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(json.dumps(self.notebook, indent=1), encoding="utf-8")
        return path


def played(
    handed_out: Path,
    beliefs: Collection[str] = (),
    *,
    decisions: int | None = None,
    repeats: bool = False,
    on_site: bool = False,
    seed: int = 0,
) -> Played:
    """Play all shifts of a notebook. The student follows a false belief until its trap has corrected her.

    Args:
        handed_out: the students' copy of a lesson.
        beliefs: the ids of the traps whose false beliefs she has.
        decisions: after how many decisions she leaves each shift, or None if she finishes it.
        repeats: whether she plays a finished shift once more, and then misses every trap.
        on_site: whether the notebook is a download from the site, and not saved by JupyterLab.
        seed: chooses the situations.
    """
    result = Played(json.loads(handed_out.read_text(encoding="utf-8")), set(), set(), set())
    answers.memory.clear()
    states = {}
    for cell in result.notebook["cells"]:
        for name in shifts_in("".join(cell["source"])) if cell["cell_type"] == "code" else ():
            with mock.patch("raft_lab.course.shifts.widget.opening_seed", return_value=seed):
                shift = practice(name.removeprefix("shift-"))
            met, missed = _play(shift, beliefs, decisions)
            result.met.update(met)
            result.missed.update(missed)
            if shift.data["decision"] is None:
                result.finished.add(name)
                if repeats:
                    shift._handle_custom_msg({"do": "again"}, [])
                    _play(shift, met, None)
            states[name] = {"state": copy.deepcopy(shift.get_state(["_ticks", "is_personal", "data"]))}
            shift.close()
            cell["outputs"] = []
            if not on_site:
                cell["execution_count"] = len(states)
                data = {VIEW: {"model_id": name, "version_major": 2, "version_minor": 0}, "text/plain": "Your shift"}
                cell["outputs"] = [{"output_type": "display_data", "data": data, "metadata": {}}]
    if on_site:
        ticks = {"raft_lab_ticks": sorted(answers.memory.achievements)}
        progress = {"cell_type": "markdown", "id": "your-progress-30", "source": "## Your progress", "metadata": ticks}
        result.notebook["cells"].append(progress)
    else:
        result.notebook["metadata"]["widgets"] = {STATE: {"state": states, "version_major": 2, "version_minor": 0}}
    answers.memory.clear()
    return result


def _play(shift: Shift, beliefs: Collection[str], decisions: int | None) -> tuple[set[str], set[str]]:
    """Decide as the browser would. Return the traps that were met, and those that were missed."""
    met: set[str] = set()
    missed: set[str] = set()
    made = 0
    while (decision := shift._decision) and made != decisions:
        trap = decision.trap
        is_misled = trap.id in beliefs and trap.id not in met
        chosen = trap.believer(decision.situation) if is_misled else decision.role.decide(decision.situation)
        option = [option.result for option in decision.options].index(chosen)
        shift._handle_custom_msg({"do": "decide", "number": shift.data["decision"]["number"], "option": option}, [])
        met.add(trap.id)
        if is_misled:
            missed.add(trap.id)
        made += 1
    return met, missed
