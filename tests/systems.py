"""What differs between Windows and other systems.

Skip a test on Windows only if Windows lacks a feature that the test is about, and name that feature.
"""

import ctypes
import errno
import os
import sys

import pytest

ON_WINDOWS = sys.platform == "win32"

needs_fifos = pytest.mark.skipif(ON_WINDOWS, reason="Windows has no pipes in its file system")
needs_a_sandbox = pytest.mark.skipif(ON_WINDOWS, reason="Windows has no fork, which the grader needs to run code")
needs_symbolic_links = pytest.mark.skipif(ON_WINDOWS, reason="Windows gives ordinary users no symbolic links")

WARN_OF_DEFAULT_ENCODING = {"PYTHONWARNDEFAULTENCODING": "1", "PYTHONWARNINGS": "ignore::EncodingWarning"}
REQUIRE_PORTABLE_CODE = """\
import multiprocessing, warnings
multiprocessing.set_start_method("spawn", force=True)
warnings.filterwarnings("error", category=EncodingWarning, module="raft_lab|__main__")
del multiprocessing, warnings
"""
"""In a process with the variables above, this makes our code fail if it relies on `fork` or on the default encoding.

Windows would choose cp1252, and often garble a text without any error.
"""


def no_such_file() -> str:
    """Return what the system answers if a file is missing. Windows answers in the user's language."""
    return ctypes.FormatError(errno.ENOENT).rstrip(". ") if ON_WINDOWS else os.strerror(errno.ENOENT)
