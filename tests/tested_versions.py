"""Write today's versions of all packages into `binder/requirements.txt`: `python -m tested_versions` in `tests`.

Run `.ci/run all` before you commit the result. Only that makes them tested versions.
"""

import tempfile
from pathlib import Path

from environments import uv
from raft_lab.__main__ import OLDEST_PYTHON, TESTED_VERSIONS

ROOT = Path(__file__).parents[1]
HEADING = """\
# The versions with which raft_lab is tested. Binder installs them, and `python3 raft_lab` keeps to them.
# Written by `python -m tested_versions` in the folder tests.
"""
ONLY_ON_BINDER = "notebook; sys_platform != 'emscripten'"
"""Binder's image has this package, and each of its versions needs its own version of JupyterLab."""


def resolve(output: Path, *arguments: str | Path) -> str:
    """Return the newest versions that fit together, on all systems and without download addresses."""
    oldest = "--python-version={}.{}".format(*OLDEST_PYTHON)
    options = ("--quiet", "--universal", "--no-header", "--no-annotate", oldest, "--output-file", output)
    uv("pip", "compile", ROOT / "pyproject.toml", *arguments, *options)
    return output.read_text(encoding="utf-8")


def main() -> None:
    with tempfile.TemporaryDirectory() as folder:
        for_binder, for_tests = Path(folder, "binder.in"), Path(folder, "tests.txt")
        for_binder.write_text(ONLY_ON_BINDER, encoding="utf-8")
        resolve(for_tests, for_binder, "--extra=test")  # we can test only versions that the tests' tools allow
        versions = resolve(Path(folder, "users.txt"), for_binder, "--extra=serve", "--constraint", for_tests)
    (ROOT / TESTED_VERSIONS).write_text(HEADING + versions, encoding="utf-8")


if __name__ == "__main__":
    main()
