"""Let students run their program as the grader will: from a copy of its files, and with the same few rights."""

import contextlib
import os
from collections.abc import Iterator
from pathlib import Path

from raft_lab.base.errors import HandlerError, RaftLabError
from raft_lab.tools.grading.levels.confined import RESTRICTIONS, confined_copy, mentions_a_refusal, unprotected_programs
from raft_lab.tools.grading.sandbox.limits import Protection
from raft_lab.tools.grading.submissions.program_files import files_to_hand_in
from raft_lab.tools.programs.server import Program
from raft_lab.tools.programs.starting import command_of, refuse_source_code, started

_RESTRICTED = "Your program runs as in grading: from a copy of its folder, and with fewer rights."


@contextlib.contextmanager
def rehearsed(place: str) -> Iterator[type[Program]]:
    """Yield a class of servers that run the program in the file `place` under the grader's restrictions.

    Raises:
        RaftLabError: this is Windows, `place` is not one file that can run, or the program does not start properly.
    """
    if os.name != "posix":
        raise RaftLabError("--as-graded needs Linux or macOS, as the grader does; on Windows, use WSL")
    if not os.path.isfile(place):  # noqa: PTH113  unlike `Path.is_file`, it accepts any text
        command_of(place)  # this explains a missing file or a folder
        raise RaftLabError("the grader runs one file without arguments, so --as-graded needs a file such as ./my-raft")
    refuse_source_code(place)
    with confined_copy(files_to_hand_in(Path(place))) as copy:
        if Protection.FILES in unprotected_programs():
            _make_read_only(copy.folder)
        runner = copy.runner()
        try:
            yield started(runner, [place])
        except HandlerError as error:
            told = copy.without_its_path(str(error))
            raise RaftLabError(f"{told}\n{hint_after(told)}") from None
        finally:
            runner.stop()


def about_the_rehearsal() -> str:
    """Say which restrictions apply on this machine."""
    if missing := unprotected_programs():
        return (
            f"{_RESTRICTED} But this system cannot fully limit: {', '.join(missing)}. "
            "So a program that passes here may still fail with a grader on Linux 6.2 or later."
        )
    return _RESTRICTED


def hint_after(failure: str) -> str:
    """Say what the restrictions may have to do with a failure, given the text that describes it."""
    if mentions_a_refusal(failure):
        return RESTRICTIONS
    return f"If the program passes without --as-graded, look for the cause here. {RESTRICTIONS}"


def _make_read_only(folder: Path) -> None:
    """Catch the most common mistake, a file written beside the program, even if the kernel does not confine it."""
    for path in (folder, *folder.rglob("*")):
        path.chmod(0o500)
