"""Run a program until our standard input closes: `python leash.py FOLDER PROGRAM ARGUMENT…`.

The operating system closes that pipe however our parent ends. FOLDER is then deleted, unless it is ''.
"""

import os
import shutil
import signal
import subprocess
import sys
import threading


def run(folder: str, command: list[str]) -> int:
    """Return the program's exit code."""
    program = subprocess.Popen(command, stdin=subprocess.DEVNULL)  # noqa: S603  our parent has chosen it
    is_released = threading.Event()

    def wait_for_parent() -> None:
        os.read(sys.stdin.fileno(), 1)
        is_released.set()
        program.kill()

    signal.signal(signal.SIGTERM, lambda *_: program.kill())
    threading.Thread(target=wait_for_parent, daemon=True).start()
    code = program.wait()
    if folder and is_released.is_set():
        shutil.rmtree(folder, ignore_errors=True)
    return code


if __name__ == "__main__":
    sys.exit(run(sys.argv[1], sys.argv[2:]))
