"""Write today's versions of all packages into `binder/requirements.txt`: `python -m tested_versions` in `tests`.

The list is written only if no laptop needs a compiler for it. `--keep` changes as few versions as possible.
Run `.ci/run` before you commit the result. Only that makes them tested versions.
"""

import argparse
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import needs
from environments import uv
from raft_lab.first_command.installers import TESTED_VERSIONS, UV
from raft_lab.first_command.pythons import TESTED_PYTHONS

ROOT = Path(__file__).parents[1]
HEADING = """\
# The versions with which raft_lab is tested. Binder installs them, and `python3 raft_lab` keeps to them.
# Written by `python -m tested_versions` in the folder tests.
"""
ONLY_ON_BINDER = """
notebook; sys_platform != 'emscripten'  # Binder's image has it, and each version needs its own version of JupyterLab
nbgitpuller; sys_platform != 'emscripten'  # for links to homework
"""
HELD_BACK = """
argon2-cffi-bindings<26  # later versions have no wheel for Intel Macs
nbconvert<7.18  # later versions need turbohtml, which has none for Intel Macs and for Windows on ARM
"""
WINDOWS_ON_ARM = "aarch64-pc-windows-msvc"
PLATFORMS = (
    *("x86_64-pc-windows-msvc", WINDOWS_ON_ARM),
    *("x86_64-apple-darwin", "aarch64-apple-darwin"),
    *("x86_64-manylinux_2_28", "aarch64-manylinux_2_28"),
)
LAPTOPS = [(platform, python) for platform in PLATFORMS for python in TESTED_PYTHONS]


def missing_wheels(versions: Path, platform: str, python: str) -> str:
    """Return uv's complaint if the README's commands cannot install these versions from wheels, and otherwise ''."""
    needs.package("uv")
    extras = [] if platform == WINDOWS_ON_ARM else ["--extra=quick-test"]  # grpcio has no wheel for it
    command = [sys.executable, "-m", "uv", "pip", "compile", "--quiet", "pyproject.toml", "-", *extras]
    command += ["--constraint", versions.as_uri(), "--only-binary=:all:", f"--python={sys.executable}"]
    command += [f"--python-platform={platform}", f"--python-version={python}"]
    done = subprocess.run(command, cwd=ROOT, input=UV, capture_output=True, encoding="utf-8", check=False)
    return f"Python {python} on {platform}: {done.stderr}" if done.returncode else ""


def resolve(output: Path, *arguments: str | Path) -> str:
    """Return versions that fit together on all systems: those that `output` has already, and otherwise the newest."""
    oldest = f"--python-version={TESTED_PYTHONS[0]}"
    options = ("--quiet", "--universal", "--no-header", "--no-annotate", oldest, "--output-file", output)
    uv("pip", "compile", ROOT / "pyproject.toml", *arguments, *options)
    return output.read_text(encoding="utf-8")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--keep", action="store_true")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        for_binder, held_back = Path(folder, "binder.in"), Path(folder, "held-back.in")
        for_tests, for_users = Path(folder, "tests.txt"), Path(folder, "users.txt")
        for_binder.write_text(ONLY_ON_BINDER, encoding="utf-8")
        held_back.write_text(HELD_BACK, encoding="utf-8")
        if options.keep:
            shutil.copy(ROOT / TESTED_VERSIONS, for_tests)
        # We can test only versions that the tests' tools allow.
        resolve(for_tests, for_binder, "--extra=test", "--constraint", held_back)
        versions = resolve(for_users, for_binder, "--extra=serve", "--constraint", for_tests)
        for laptop in LAPTOPS:
            if complaint := missing_wheels(for_users, *laptop):
                sys.exit(f"{complaint}\nNothing was written. If a new version lacks a wheel, add it to HELD_BACK.")
    (ROOT / TESTED_VERSIONS).write_text(HEADING + versions, encoding="utf-8")


if __name__ == "__main__":
    main()
