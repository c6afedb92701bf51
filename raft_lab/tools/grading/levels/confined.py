# mypy: disable-error-code="name-defined, attr-defined"
"""Run a student's program from a copy of its files, with few rights; see `sandbox/confinement.py`.

The grader does this, and so do students who rehearse with `raft-lab fuzz --as-graded`.
"""

import contextlib
import functools
import io
import os
import re
import subprocess
import sys
import tempfile
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from raft_lab.base.errors import RaftLabError
from raft_lab.tools.programs.processes.input_history import Runner
from raft_lab.tools.programs.processes.machine import MachineFault, refuse_full_disk, refuse_shortage
from raft_lab.tools.programs.processes.process import Start
from raft_lab.tools.programs.starting import command_of

if sys.platform != "win32":  # so mypy misses these names there; see the first line
    from raft_lab.tools.grading.sandbox.confinement import NOBODY, confine_program
    from raft_lab.tools.grading.sandbox.seccomp import system_call_filter

_SYSTEM_FILES = (  # what programs and their interpreters may read, as patterns below /
    "lib*",
    "bin",
    "usr/lib*",
    "usr/bin",
    "usr/share",
    "usr/local/lib",
    "etc/ld.so.cache",
    "etc/java*",
    "etc/ssl/*.cnf",
    "dev/*random",
)
_ENVIRONMENT = {"PATH": "/usr/bin:/bin", "LANG": "C.UTF-8", "PYTHONHASHSEED": "0", "PYTHONUTF8": "1", "TMPDIR": "."}
_JAVA_OPTIONS = ["-Xms16m", "-Xmx512m", "-Djava.io.tmpdir=."]  # by default, Java takes more memory than it may have
_TRIAL_ARGUMENTS = {".py": ["-c", ""], ".js": ["-e", ""], ".jar": ["-version"]}  # to start only the interpreter

RESTRICTIONS = (
    "In grading, a program may write only in its working directory, and not beside its own file. So write to stderr, "
    "or to a path without a folder. It can read its own files, but it cannot start processes or use the network."
)
_REFUSAL = re.compile(r"permission denied|not permitted|AccessDenied|read-only file system", re.IGNORECASE)


class ConfinedCopy(NamedTuple):
    """A copy of a program, ready to run.

    Attributes:
        folder: where the copy is.
        command: the words that start it.
        start: a replacement for `Popen` that confines its process. It can be sent to a worker.
    """

    folder: Path
    command: list[str]
    start: Start

    def runner(self) -> Runner:
        """Return a new runner, which remembers nothing about the program."""
        return Runner(self.command, self.start)

    def without_its_path(self, text: str) -> str:
        """Remove the temporary folder from the paths in a text, since it differs each time."""
        return text.replace(f"{self.folder}/", "")


@contextlib.contextmanager
def confined_copy(files: Sequence[tuple[str, bytes]]) -> Iterator[ConfinedCopy]:
    """Copy a program into a temporary folder, and delete that afterwards.

    Args:
        files: the name and content of the program, followed by those of the files beside it.

    Raises:
        MachineFault: this machine cannot run the program, which is not the student's fault.
    """
    refuse_full_disk()
    with tempfile.TemporaryDirectory(prefix="raft-lab-") as home:
        folder = Path(home, "submission")
        _write_files(files, folder)
        program_name, _ = files[0]
        start, command = _starter(folder / program_name)
        yield ConfinedCopy(folder, command, start)


def mentions_a_refusal(text: str) -> bool:
    """Return whether a text about a failed program has the words with which the system refuses something."""
    return _REFUSAL.search(" ".join(text.split())) is not None  # the text may be wrapped


def _write_files(files: Sequence[tuple[str, bytes]], folder: Path) -> None:
    for name, data in files:
        try:
            (folder / name).parent.mkdir(parents=True, exist_ok=True)
            (folder / name).write_bytes(data)
        except OSError as error:  # skip the file: an archive can contain names that no folder can
            refuse_shortage(error)


def _starter(file: Path) -> tuple[Start, list[str]]:
    """Prepare a program to run confined, and check that its interpreter starts that way.

    Returns:
        A replacement for `Popen` that confines its process, and the command that starts the program.
    """
    home = file.parent.parent  # the temporary folder that `confined_copy` has made
    try:
        file.chmod(0o700)
        _hand_over(file.parent, above=[home])
        executable, *arguments = command_of(str(file))
        interpreter = [executable, *_JAVA_OPTIONS] if "-jar" in arguments else [executable]
        start = functools.partial(_start, _readable_paths(file, Path(executable).resolve()))
        if trial_arguments := _TRIAL_ARGUMENTS.get(file.suffix.lower()):
            _try_interpreter(start, interpreter + trial_arguments, folder=home / "trial" / "disk")
    except (RaftLabError, OSError) as error:
        raise MachineFault(f"this machine cannot run {file.name}: {error}") from None
    return start, interpreter + arguments


def _readable_paths(program: Path, executable: Path) -> set[Path]:
    """Return what a program may read: its own folder, its interpreter, and the system's libraries."""
    paths = [program.parent, executable]
    for installation in (executable.parents[1], sys.prefix, sys.base_prefix):
        # Allow only parts of it, because it may be someone's home folder.
        paths += [Path(installation, part) for part in ("lib", "lib64", "conf", "pyvenv.cfg")]
    for pattern in _SYSTEM_FILES:
        paths += Path("/").glob(pattern)
    return {path.resolve() for path in paths if path.exists()}


def _try_interpreter(start: Start, command: Sequence[str], folder: Path) -> None:
    """Raise a `RaftLabError` if an interpreter fails even without a program. That must not cost a student points."""
    folder.mkdir(parents=True)
    trial = start(command, folder, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    output, _ = trial.communicate()
    if trial.returncode:
        last_words = output.decode(errors="replace")[-500:]
        raise RaftLabError(f"{command[0]} does not start with the rights of a student's program: {last_words}")


def _start(readable: set[Path], command: Sequence[str], cwd: Path, **options: Any) -> "subprocess.Popen[bytes]":
    """Start a confined process that may write only in `cwd`. The other arguments after `readable` are `Popen`'s."""
    call_filter = system_call_filter(for_program=True)
    known_gaps = unprotected_programs()

    def confine() -> None:
        if confine_program(readable, call_filter) != known_gaps:  # never run with more rights than the instructor knows
            os._exit(1)

    _hand_over(cwd, above=cwd.parents[:2])  # the caller has made these two folders, too
    if os.geteuid() == 0 and isinstance(errors := options.get("stderr"), io.IOBase):
        os.fchown(errors.fileno(), NOBODY, NOBODY)  # so that the program can open it as /dev/stderr
    options["env"] = _ENVIRONMENT
    return subprocess.Popen(command, cwd=cwd, preexec_fn=confine, **options)  # noqa: S603


def _hand_over(folder: Path, above: Sequence[Path]) -> None:
    """If the grader is root, give a folder to the user as whom programs run, and let it pass the folders `above`."""
    if os.geteuid() == 0:
        for path in above:
            path.chmod(0o711)
        for path in (folder, *folder.rglob("*")):
            os.lchown(path, NOBODY, NOBODY)


@functools.cache
def unprotected_programs() -> list[str]:
    """Return what this machine's system does not protect from a program, by trying it."""

    def report_and_exit() -> None:
        missing = confine_program((), system_call_filter(for_program=True))
        os.write(1, " ".join(missing).encode())
        os._exit(0)

    # The child process exits before the shell would start.
    return subprocess.check_output(["/bin/sh"], preexec_fn=report_and_exit, text=True).split()
