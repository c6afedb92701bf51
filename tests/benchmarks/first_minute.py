"""Time one of the README's commands in fresh clones with empty caches, beside an earlier commit.

    python -m benchmarks.first_minute COMMIT [lessons | test] [--rounds 3] [--python python3]

The two take turns. The processor time includes all processes that the command has waited for. `lessons` is stopped
once JupyterLab has served the tour. Folders that contain uv are taken out of PATH, since most students lack it.
"""

import argparse
import os
import shutil
import subprocess
import tempfile
import time
import urllib.request
from pathlib import Path

from browser.jupyter import free_port

ROOT = Path(__file__).parents[2]


def await_the_tour(port, process):
    while process.poll() is None:
        try:
            urllib.request.urlopen(f"http://127.0.0.1:{port}/api/contents/00-start-here.ipynb?token=bench").close()
            return
        except OSError:
            time.sleep(0.2)
    raise SystemExit("JupyterLab did not start.")


def measure(commit, python, name, home):
    checkout, log, port = home / "clone", home / "terminal.log", free_port()
    subprocess.run(["git", "clone", "--quiet", ROOT, checkout], check=True)
    subprocess.run(["git", "checkout", "--quiet", commit], cwd=checkout, check=True)
    own = ("PIP_CACHE_DIR", "UV_CACHE_DIR", "XDG_CACHE_HOME", "JUPYTER_CONFIG_DIR", "JUPYTER_DATA_DIR")
    path = os.pathsep.join(folder for folder in os.get_exec_path() if not shutil.which("uv", path=folder))
    variables = os.environ | {name: str(home / name) for name in own} | {"PATH": path, "JUPYTER_TOKEN": "bench"}
    command = [python, "raft_lab", name, *(["--no-browser", f"--port={port}"] if name == "lessons" else [])]

    before = os.times()
    with (
        log.open("wb") as said,
        subprocess.Popen(command, cwd=checkout, env=variables, stdout=said, stderr=said) as run,
    ):
        if name == "lessons":
            await_the_tour(port, run)
        else:
            run.wait()
        seconds = os.times().elapsed - before.elapsed
        lines = log.read_text(encoding="utf-8").splitlines()
        run.terminate()
    used = sum(os.times()[2:4]) - sum(before[2:4])
    return f"{commit:10}{used:6.1f} s of processor time,{seconds:6.1f} s in all,{len(lines):4} lines: {lines[-1]:.70}"


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("commit")
    parser.add_argument("command", choices=("lessons", "test"), nargs="?", default="lessons")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--python", default="python3")
    options = parser.parse_args()
    for commit in [options.commit, "HEAD"] * options.rounds:
        with tempfile.TemporaryDirectory() as home:
            print(measure(commit, options.python, options.command, Path(home)), flush=True)


if __name__ == "__main__":
    main()
