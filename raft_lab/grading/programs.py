# mypy: disable-error-code="name-defined, attr-defined"
"""Judge a student's program at a level. It runs from a copy of its files, with few rights; see `confinement.py`."""

import functools
import os
import subprocess
import sys
import tempfile
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from raft_lab.base.errors import HandlerError, RaftLabError
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.grading.register import LEVEL_OF, POINTS
from raft_lab.grading.sandbox.protocol import DAMAGE
from raft_lab.programs import levels, lives, process, server
from raft_lab.programs.machine import MachineFault, refuse_full_disk, refuse_shortage
from raft_lab.programs.starting import command_of

if sys.platform != "win32":  # so mypy misses these names there; see the first line
    from raft_lab.grading.sandbox.confinement import NOBODY, confine_program, system_call_filter

_SYSTEM = "lib* bin usr/lib* usr/bin usr/share usr/local/lib etc/ld.so.cache etc/java* etc/ssl/*.cnf dev/*random"
_EMPTY = {".py": ["-c", ""], ".js": ["-e", ""], ".jar": ["-version"]}  # how to start an interpreter without a program
_KILLED = "ended with exit code -9"
_BAD_LUCK = (process.HANGS, "could not start", _KILLED)  # a busy machine can cause these
_ENVIRONMENT = {"PATH": "/usr/bin:/bin", "LANG": "C.UTF-8", "PYTHONHASHSEED": "0", "PYTHONUTF8": "1", "TMPDIR": "."}
_FOREIGN = " Was it built for the grader's system? If it is a script, does its #! line name an interpreter there?"


def judge(files: Sequence[tuple[str, bytes]], exercise: str, seed: int) -> Verdict:
    """Return the verdict on the first of these files. If this machine cannot run it, raise a `MachineFault`."""
    refuse_full_disk()
    with tempfile.TemporaryDirectory(prefix="raft-lab-") as home:
        copy = Path(home, "submission")
        for name, content in files:
            try:
                (copy / name).parent.mkdir(parents=True, exist_ok=True)
                (copy / name).write_bytes(content)
            except OSError as error:  # an archive can contain names that no folder can
                refuse_shortage(error)
        start, command = _starter(copy / files[0][0])
        for _ in range(2):
            runner, run = lives.Runner(command, start), None
            try:
                done = levels.attempt(server.Program.of(runner, "program"), LEVEL_OF[exercise], seed, levels.RUNS)
                if done.passed:
                    return Verdict(True, f"Nothing went wrong in {done.runs} runs.", points=POINTS[exercise])
                said = str(run.violation) if (run := done.counterexample) else done.failure
            except HandlerError as error:
                said = f"The program did not start properly. {error}{_FOREIGN * ('could not start' in str(error))}"
            except DAMAGE as error:  # one odd program must not stop the grading of a class
                said = f"The check itself failed, which is a bug in raft_lab: {error!r}"[:300]
            finally:
                runner.stop()
            if not any(words in said for words in _BAD_LUCK):
                break
        if _KILLED in said:  # twice, and a confined program cannot send a signal
            raise MachineFault("something else ended a program. If this machine is short of memory, use fewer workers")
        return Verdict(False, said.replace(f"{copy}/", ""), counterexample=run)


def _starter(file: Path) -> tuple[Any, list[str]]:
    """Return a replacement for `Popen` and the command for a program. Check that its interpreter starts."""
    try:
        file.chmod(0o700)
        _hand_over(file.parent, above=file.parents[1:2])
        first, *rest = command_of(str(file))
        memory = ["-Xms16m", "-Xmx512m", "-Djava.io.tmpdir=."] if "-jar" in rest else []  # its defaults are too large
        real = Path(first).resolve()
        homes = (real.parents[1], sys.prefix, sys.base_prefix)  # not as a whole: one may be a home folder
        own = [Path(home, part) for home in homes for part in ("lib", "lib64", "conf", "pyvenv.cfg")]
        needed = (file.parent, real, *own, *(path for pattern in _SYSTEM.split() for path in Path("/").glob(pattern)))
        start = functools.partial(_start, {path.resolve() for path in needed if path.exists()})
        if empty := _EMPTY.get(file.suffix.lower()):
            (folder := file.parents[1] / "trial" / "disk").mkdir(parents=True)
            trial = start([first, *memory, *empty], folder, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
            printed = trial.communicate()[0].decode(errors="replace")
            if trial.returncode:
                raise RaftLabError(f"{first} does not start with the rights of a student's program: {printed[-500:]}")
    except (RaftLabError, OSError) as error:
        raise MachineFault(f"this machine cannot run {file.name}: {error}") from None
    return start, [first, *memory, *rest]


def _start(readable: set[Path], command: Sequence[str], cwd: Path, **options: Any) -> "subprocess.Popen[bytes]":
    def confine() -> None:
        if confine_program(readable, calls) != missing:  # never run with more rights than the instructor is told
            os._exit(1)

    calls, missing = system_call_filter(True), unprotected_programs()
    _hand_over(cwd, above=cwd.parents[:2])  # `Process` has made these two
    return subprocess.Popen(command, cwd=cwd, preexec_fn=confine, **options | {"env": _ENVIRONMENT})  # noqa: S603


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

    def tell() -> None:
        os.write(1, " ".join(confine_program((), system_call_filter(True))).encode())
        os._exit(0)

    return subprocess.check_output(["/bin/sh"], preexec_fn=tell, text=True).split()
