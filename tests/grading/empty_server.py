"""A fork server for tests about its life and end. A real one loads libraries for seconds."""

import subprocess
from unittest import mock

from raft_lab.tools.grading.sandbox.fork_server import REPEATS, ForkServer

_WITHOUT_LOADING = """
import runpy, sys
from raft_lab.tools.grading.sandbox import worker

worker._load_everything = lambda judges: None
runpy.run_module(sys.argv.pop(1), run_name="__main__")
"""


def empty_fork_server() -> ForkServer:
    """Start a fork server that has loaded nothing for answers."""

    def start(command, popen=subprocess.Popen, **options):
        place = command.index("-m")
        return popen([*command[:place], "-c", _WITHOUT_LOADING, *command[place + 1 :]], **options)

    with mock.patch.object(subprocess, "Popen", start):
        return ForkServer(REPEATS)
