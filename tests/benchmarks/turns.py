"""Run one program in several checkouts. Their processes take turns of 0.1 s, so a busy machine slows all alike."""

import os
import signal
import subprocess
import sys
import tempfile
from collections.abc import Sequence
from contextlib import ExitStack, suppress
from pathlib import Path

HERE = Path(__file__).parents[2]
TURN_S = 0.1


def in_turns(checkouts: Sequence[Path], program: str, *arguments: str) -> list[str]:
    """Return what the program prints with the package of each checkout. It can also import the tests of this one."""
    with ExitStack() as stack:
        outputs = [stack.enter_context(tempfile.TemporaryFile("w+", encoding="utf-8")) for _ in checkouts]
        processes = []
        for checkout, output in zip(checkouts, outputs, strict=True):
            path = os.pathsep.join([str(checkout), str(HERE / "tests")])
            environment = os.environ | {"PYTHONPATH": path, "PYTHONUTF8": "1"}
            command = [sys.executable, "-c", program, *arguments]
            process = subprocess.Popen(command, cwd=checkout, env=environment, stdout=output)
            stack.callback(process.kill)
            process.send_signal(signal.SIGSTOP)
            processes.append(process)
        while running := [process for process in processes if process.poll() is None]:
            for process in running:
                process.send_signal(signal.SIGCONT)
                with suppress(subprocess.TimeoutExpired):
                    process.wait(TURN_S)
                process.send_signal(signal.SIGSTOP)
        for process, output in zip(processes, outputs, strict=True):
            if process.returncode:
                raise subprocess.CalledProcessError(process.returncode, process.args)
            output.seek(0)
        return [output.read() for output in outputs]
