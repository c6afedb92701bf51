"""Remember which run each output shows, so that a command with other outputs cannot overwrite it unawares.

A command may write reports/ alone today, and together with grades.csv tomorrow. These two share no folder of results.
So each output with points has a hidden file beside it, such as `.reports.origin`. That file says nothing of the seed's
value, and it is outside the folders that students get.
"""

import os
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from raft_lab.base.files import relative_path
from raft_lab.earlier.grade_options.last_run import GradingRun
from raft_lab.tools.grading.assignment.publishing.outputs import Outputs
from raft_lab.tools.grading.assignment.publishing.transaction import Transaction
from raft_lab.tools.grading.json_format import DAMAGE, JsonFormat

FORMAT = JsonFormat("raft_lab origin", version=1)


class _Origin(NamedTuple):
    """The run that an output shows, and the path from there to that command's main output."""

    run: GradingRun
    main: str


class Origins:
    """Where the present content of a command's outputs came from.

    Args:
        outputs: what the command will write.
        only: if just some students are graded, their names.
    """

    def __init__(self, outputs: Outputs, only: list[str] | None) -> None:
        self._outputs = outputs
        self._only = only
        self._folders = [path for path in (outputs.reports, outputs.feedback) if path]
        # Gradescope's autograder grades one student in a new folder, and needs no record of that.
        if outputs.gradescope and (not only or _file_for(outputs.gradescope).exists()):
            self._folders.append(outputs.gradescope)
        self._paths = [path for path in (outputs.table, outputs.gradebook, *self._folders) if path]
        self._known = {path: origin for path in self._paths if _has_content(path) and (origin := _read(path))}

    def is_from_another_command(self, path: Path | None) -> bool:
        """Return whether an output was last written by a command with another main output."""
        return path in self._known and self._known[path].main != self._main_from(path)

    def replaced_runs(self) -> Iterator[tuple[Path, GradingRun]]:
        """Yield each output whose origin is known, with the part of its run that the command would replace."""
        # Deleting the main output is the way to drop something on purpose, also from the outputs that came with it.
        starts_again = not (self._outputs.main and self._outputs.main.exists())
        for path, origin in self._known.items():
            run = origin.run.of(self._only) if self._only and path in self._folders else origin.run
            if run.work and (self.is_from_another_command(path) or not starts_again):
                yield path, run

    def remarks(self) -> Iterator[str]:
        """Name the outputs whose earlier points are not known. Those of the table can always be read."""
        for path in self._paths:
            if path == self._outputs.table or not _has_content(path):
                continue
            if self.is_from_another_command(path):
                yield f"{path} was last written by a command with other outputs, so its changes are not listed."
            elif path not in self._known:
                yield (
                    f"It is not known how the earlier content of {path} was graded. "
                    "Check that this command has all your submissions and corrections, your seed and your deadline."
                )

    def stage(self, transaction: Transaction, run: GradingRun) -> None:
        """Record that the outputs now show this run."""
        for path in self._paths:
            shown, main = run, self._main_from(path)
            if self._only and path in self._folders:
                shown = run.of(self._only)
                if path in self._known:  # the other students' files stay
                    shown = self._known[path].run.updated_by(shown)
                    main = "" if self.is_from_another_command(path) else main
            file = _file_for(path)
            if not file.parent.exists() or os.access(file.parent, os.W_OK):
                without_seed = shown._replace(rules={})
                transaction.write(file, FORMAT.text({"main": main, "run": without_seed._asdict()}))

    def _main_from(self, path: Path) -> str:
        """Return the path from an output to the main one. It is relative, since all outputs may be moved together."""
        assert self._outputs.main is not None
        return relative_path(self._outputs.main.resolve(), path.resolve())


def _file_for(output: Path) -> Path:
    return output.parent / f".{output.name}.origin"


def _has_content(output: Path) -> bool:
    return any(output.iterdir()) if output.is_dir() else output.exists()


def _read(output: Path) -> _Origin | None:
    with suppress(OSError, *DAMAGE):
        content = FORMAT.fields_in(_file_for(output).read_bytes())
        return _Origin(GradingRun(**content["run"]), content["main"])
    return None
