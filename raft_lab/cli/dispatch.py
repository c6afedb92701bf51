"""The command `raft-lab`: its arguments, and a small function for each subcommand. The other folders do the work."""

import argparse
import contextlib
import io
import json
import os
import shutil
import signal
import subprocess
import sys
import sysconfig
import tomllib
from collections.abc import Callable, Sequence
from importlib.util import find_spec
from pathlib import Path
from typing import Any

from raft_lab import MODELS, Cluster, History, RaftLabError, __version__
from raft_lab.base.files import write_whole
from raft_lab.base.terminal import own_command, pip_install, shell_command
from raft_lab.check.fuzz.mixes import MIXES
from raft_lab.cli import fuzz as fuzzing
from raft_lab.cli.serve import run as _serve, say, whole_number
from raft_lab.histories.readings import judge

_PACKAGE = Path(__file__).resolve().parents[1]
_TEXTS = tomllib.loads((_PACKAGE / "cli/help.toml").read_text(encoding="utf-8"))  # what `--help` says, by command
_NOT_LESSONS = {"__pycache__", ".ipynb_checkpoints"}
_WORKSPACE = "raft-lab"
_OPENING = f"/lab/workspaces/{_WORKSPACE}/tree/00-start-here.ipynb"


def checkout_lessons() -> Path | None:
    """Return the lessons folder beside the package, if this is a checkout of the repository."""
    root = _PACKAGE.parent
    return root / "lessons" if (root / "lessons").is_dir() and (root / "pyproject.toml").is_file() else None


def copy_lessons(source: Path, dest: Path) -> list[Path]:
    """Copy the lessons to `dest`. Return the files that were there already, which are kept as they are."""
    kept = []
    for file in sorted(source.rglob("*")):
        inside = file.relative_to(source)
        if not file.is_file() or _NOT_LESSONS.intersection(inside.parts):
            continue
        target = dest / inside
        if target.exists():
            kept.append(inside)
        else:
            target.parent.mkdir(parents=True, exist_ok=True)
            shutil.copyfile(file, target)
    return kept


def jupyterlab_command(folder: Path, options: argparse.Namespace) -> list[str]:
    """Return the command that opens JupyterLab on `folder`, with this same Python."""
    command = [sys.executable, "-m", "jupyterlab", str(folder), f"--LabApp.default_url={_OPENING}"]
    if options.no_browser:
        command.append("--no-browser")
    if options.port is not None:
        command.append(f"--port={options.port}")
    if hasattr(os, "geteuid") and os.geteuid() == 0 and "--allow-root" not in options.more:
        say("You are root, as is usual in containers, so JupyterLab starts with --allow-root.")
        command.append("--allow-root")
    return [*command, *options.more]


def prepare_workspace() -> None:
    """Create JupyterLab's workspace for the lessons, with the file browser closed, unless there is one already.

    JupyterLab keeps the user's own changes in it. Other workspaces and all settings stay as they are.
    """
    from jupyter_core.paths import jupyter_config_dir

    folder = os.environ.get("JUPYTERLAB_WORKSPACES_DIR") or Path(jupyter_config_dir(), "lab", "workspaces")
    file = Path(folder, f"{_WORKSPACE}-6a5e.jupyterlab-workspace")  # the name that JupyterLab gives it
    layout = {"layout-restorer:data": {"left": {"collapsed": True}}}
    with contextlib.suppress(OSError):  # if it cannot be written, the file browser is open
        if not file.exists():
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_text(json.dumps({"data": layout, "metadata": {"id": _WORKSPACE}}), encoding="utf-8")


def jupyterlab_environment() -> dict[str, str]:
    """Return the environment for JupyterLab, with our defaults for its settings. The user's own settings win.

    JupyterLab does not ask whether to fetch news, in a window that covers the first lesson. Its terminals and cells
    find `raft-lab`, even if nobody has activated its environment.
    """
    ours = {"JUPYTER_CONFIG_PATH": str(_PACKAGE), "PATH": sysconfig.get_path("scripts")}
    return os.environ | {name: os.pathsep.join(filter(None, [own, os.environ.get(name)])) for name, own in ours.items()}


def _lessons_at(dest: Path | None) -> Path:
    checkout = checkout_lessons()
    if checkout and dest is None:
        return checkout
    source, dest = checkout or _PACKAGE / "_lessons", dest or Path("lessons")
    if not source.is_dir():
        raise RaftLabError("the lessons are missing from this installation; install raft_lab again")
    if dest.exists() and not dest.is_dir():
        raise RaftLabError(f"{dest} is a file; choose a folder for the lessons")
    kept = copy_lessons(source, dest)
    say(f"The lessons are in {dest.resolve()}.")
    if kept:
        say(f"These files already existed and were not changed: {', '.join(map(str, kept))}.")
    return dest


def _become(command: list[str]) -> int:
    """Turn into JupyterLab, so that Ctrl-C and signals are its own; where that is not possible, wait for it."""
    if os.name == "posix":
        os.execve(command[0], command, jupyterlab_environment())  # noqa: S606  our own interpreter
    signal.signal(signal.SIGINT, signal.SIG_IGN)  # we would kill JupyterLab while it ends its kernels
    return subprocess.call(command, env=jupyterlab_environment())  # noqa: S603  our own interpreter


def _lessons(options: argparse.Namespace) -> int:
    if find_spec("jupyterlab") is None:
        raise RaftLabError(f"JupyterLab is not installed; install it with: {pip_install('jupyterlab')}")
    folder = _lessons_at(options.dest)
    prepare_workspace()
    return _become(jupyterlab_command(folder, options))


def _check_history(options: argparse.Namespace) -> int:
    """`raft-lab check-history`: 0 if linearizable, 1 if not, 2 if it cannot be judged, 3 if the budget ran out."""
    try:
        if options.budget < 1:
            raise RaftLabError("--budget must be at least 1 step")
        _keep(options.file, options.picture)
        history = History.load(options.file)
        verdict = judge(history, options.model or "", options.initial, options.budget)
        say(f"{history}\n{verdict}")
        if options.picture:
            from raft_lab.view.histories.picture import page

            say(f"The picture is at {write_whole(options.picture, page(history, verdict))}.")
    except Exception as error:  # also an unexpected one: Python would end with 1, and scripts take that for a verdict
        known = isinstance(error, RaftLabError | OSError)
        sys.stderr.write(f"raft-lab: {'' if known else f'{type(error).__name__}: '}{error}\n")
        return 2
    return {True: 0, False: 1, None: 3}[verdict.linearizable]


def _export(options: argparse.Namespace) -> None:
    from raft_lab.view.lab import page

    output = options.output or options.file.with_suffix(".html")
    _keep(options.file, output)
    say(f"The page is {page.save(output, Cluster.load(options.file), title=options.title)}.")


def _keep(given: Path, output: Path | None) -> None:
    """Refuse to write a result over the file that it was made from."""
    if output is not None and output.exists() and given.exists() and output.samefile(given):
        raise RaftLabError(f"the result would replace {given}: choose another file for it")


def _fuzz(options: argparse.Namespace) -> int:
    """`raft-lab fuzz`: 0 if nothing went wrong, 1 if something did, 3 if only a single step differs from Raft."""
    _keep(Path((options.server or "").rpartition(":")[0] or options.server or ""), options.save)
    if options.server and not fuzzing.names_a_class(options.server):
        from raft_lab.cli import program as command

        return command.run(options, say)
    if options.level:
        raise RaftLabError("--level is for programs, as in --server ./my-raft --level 1")
    code, told = fuzzing.run(options)
    say(told)
    return code


def _replay(options: argparse.Namespace) -> int:
    """`raft-lab replay`: 0 if no rule of Raft was broken, 1 if one was, 2 if the logs cannot be read."""
    from raft_lab.recordings.replaying import replay

    page = options.output
    if page and page.is_file() and b"<html" not in page.read_bytes()[:1000]:
        raise RaftLabError(f"{page} already exists and is not a web page; choose another file for -o")
    run = replay(*options.files)
    say(str(run))
    if options.output:
        say(f"The page is {run.lab().save_html(options.output)}.")
    return int(bool(run.violations))


def _grade(options: argparse.Namespace) -> None:
    from raft_lab.cli import grade as grading

    say(grading.run(options))


def _site(options: argparse.Namespace) -> None:
    from raft_lab.website.publishing import publish

    source = getattr(options, "from") or checkout_lessons() or _PACKAGE / "_lessons"
    notebooks = publish(source, options.folder, options.lessons, options.pyodide, options.repository)
    say(f"{options.folder} has a site with {len(notebooks)} lesson{'s' if len(notebooks) > 1 else ''}. To view it:")
    say(shell_command(sys.executable, "-m", "http.server", "--bind", "127.0.0.1", "--directory", options.folder))


def _assign(options: argparse.Namespace) -> None:
    from raft_lab.grading.assign import assign

    lessons = checkout_lessons() or _PACKAGE / "_lessons"
    made = assign(lessons, options.out, options.lessons, options.seed, say=say)
    count = sum(path.is_relative_to(options.out / "source") for path in made)
    chosen = ("--lessons", ",".join(options.lessons)) if options.lessons else ()
    seed = ("--seed", options.seed) if options.seed else ()
    grading = ("grade", "SUBMISSIONS", "--out", "grades.csv", "--reports", "reports/", *chosen, *seed)
    say(
        f"{count} lesson{'s' if count > 1 else ''} with exercises: students' copies in {options.out / 'students'}, "
        f"nbgrader's in {options.out}.\nTo grade the submissions: {own_command(*grading)}"
    )


def _lesson_numbers(text: str) -> list[str]:
    """Read numbers with commas between them; 1 is 01."""
    return [one.zfill(2) if one.isdigit() else one for one in map(str.strip, text.split(",")) if one]


def build_parser() -> argparse.ArgumentParser:
    """Declare all commands. The sentences that `--help` prints are in `help.toml`."""
    parser = argparse.ArgumentParser(prog="raft-lab", description="Learn distributed consensus by running it.")
    parser.add_argument("--version", action="version", version=f"raft-lab {__version__}")
    commands = parser.add_subparsers(dest="command", required=True)

    lessons, told = _command(commands, "lessons", _lessons)
    lessons.add_argument("dest", type=Path, nargs="?", metavar="FOLDER", help=told["dest"])
    lessons.add_argument("--no-browser", action="store_true", help=told["--no-browser"])
    lessons.add_argument("--port", type=int, metavar="N", help=told["--port"])

    fuzz, told = _command(commands, "fuzz", _fuzz)
    fuzz.add_argument("--seeds", type=int, metavar="N", help=told["--seeds"])
    fuzz.add_argument("--seed", type=int, metavar="K", help=told["--seed"])
    fuzz.add_argument("--actions", type=int, default=400, metavar="N", help=told["--actions"])
    fuzz.add_argument("--server", metavar="CLASS|PROGRAM", help=told["--server"])
    fuzz.add_argument("--level", type=whole_number(1, 6), metavar="N", help=told["--level"])
    fuzz.add_argument("--without", action="append", default=[], metavar="RULE", help=told["--without"])
    fuzz.add_argument("--rules", action="append", default=[], metavar="RULE", help=told["--rules"])
    fuzz.add_argument("--mix", choices=sorted(MIXES), help=told["--mix"])
    fuzz.add_argument("--findings", type=int, default=5, metavar="N", help=told["--findings"])
    fuzz.add_argument("--workers", type=int, default=1, metavar="N", help=told["--workers"])
    fuzz.add_argument("--save", type=Path, metavar="RUN.json", help=told["--save"])

    check_history, told = _command(commands, "check-history", _check_history)
    check_history.add_argument("file", type=Path, metavar="FILE")
    check_history.add_argument("--model", choices=sorted(MODELS), help=told["--model"])
    check_history.add_argument("--initial", metavar="VALUE", help=told["--initial"])
    check_history.add_argument("--budget", type=int, default=1_000_000, metavar="N", help=told["--budget"])
    check_history.add_argument("--picture", type=Path, metavar="PAGE.html", help=told["--picture"])

    export, told = _command(commands, "export", _export)
    export.add_argument("file", type=Path, metavar="FILE")
    export.add_argument("-o", "--output", type=Path, metavar="PAGE.html", help=told["--output"])
    export.add_argument("--title", default="", help=told["--title"])

    replay, told = _command(commands, "replay", _replay)
    replay.add_argument("files", type=Path, nargs="+", metavar="FILE", help=told["files"])
    replay.add_argument("-o", "--output", type=Path, metavar="PAGE.html", help=told["--output"])

    site, told = _command(commands, "site", _site)
    site.add_argument("folder", type=Path, metavar="FOLDER", help=told["folder"])
    site.add_argument("--lessons", type=_lesson_numbers, default=[], metavar="01,02", help=told["--lessons"])
    site.add_argument("--from", type=Path, metavar="NOTEBOOKS", help=told["--from"])
    site.add_argument("--pyodide", type=Path, metavar="FOLDER", help=told["--pyodide"])
    site.add_argument("--repository", default="", metavar="OWNER/REPO", help=told["--repository"])

    assign, told = _command(commands, "assign", _assign)
    assign.add_argument("out", type=Path, metavar="OUT", help=told["out"])
    assign.add_argument("--lessons", type=_lesson_numbers, default=[], metavar="01,04", help=told["--lessons"])
    assign.add_argument("--seed", type=int, default=0, metavar="N", help=told["--seed"])
    assign.add_argument("--no-instructors-page", action="store_true", help=told["--no-instructors-page"])

    grade, told = _command(commands, "grade", _grade)
    grade.add_argument("folder", type=Path, metavar="SUBMISSIONS")
    grade.add_argument("--out", type=Path, metavar="GRADES.csv", help=told["--out"])
    grade.add_argument("--reports", type=Path, metavar="FOLDER", help=told["--reports"])
    grade.add_argument("--failures", type=Path, metavar="TABLE.csv", help=told["--failures"])
    grade.add_argument("--gradescope", type=Path, metavar="FOLDER", help=told["--gradescope"])
    grade.add_argument("--roster", type=Path, metavar="CLASS.csv", help=told["--roster"])
    grade.add_argument("--gradebook", type=Path, metavar="HOMEWORK.csv", help=told["--gradebook"])
    grade.add_argument("--feedback", type=Path, metavar="FOLDER", help=told["--feedback"])
    grade.add_argument("--deadline", default="", metavar="2026-10-05T23:59", help=told["--deadline"])
    grade.add_argument("--latest", action="store_true", help=told["--latest"])
    grade.add_argument("--group-work", action="store_true", help=told["--group-work"])
    grade.add_argument("--corrections", type=Path, metavar="FILE.csv", help=told["--corrections"])
    grade.add_argument("--keep", type=Path, metavar="FOLDER", help=told["--keep"])
    grade.add_argument("--exercises", metavar="A,B", help=told["--exercises"])
    grade.add_argument("--lessons", type=_lesson_numbers, metavar="01,04", help=told["--lessons"])
    grade.add_argument("--program", action="append", default=[], metavar="NAME", help=told["--program"])
    grade.add_argument("--levels", metavar="1,2,3", help=told["--levels"])
    grade.add_argument("--seed", type=int, default=0, metavar="N", help=told["--seed"])
    grade.add_argument("--student", metavar="NAME", help=told["--student"])
    grade.add_argument("--workers", type=int, metavar="N", help=told["--workers"])
    grade.add_argument("--dask", metavar="ADDRESS", help=told["--dask"])

    serve = commands.add_parser("serve", help=_TEXTS["serve"]["help"])
    protocols = serve.add_subparsers(dest="protocol", required=True)

    etcd, told = _command(protocols, "etcd", _serve)
    etcd.add_argument("--servers", type=whole_number(1, 9), default=3, metavar="N", help=told["--servers"])
    etcd.add_argument("--port", type=whole_number(0, 65_535), default=2379, metavar="N", help=told["--port"])
    etcd.add_argument("--host", default="127.0.0.1", metavar="ADDRESS", help=told["--host"])
    etcd.add_argument("--data-dir", type=Path, metavar="FOLDER", help=told["--data-dir"])

    kubernetes, told = _command(protocols, "kubernetes", _serve)
    kubernetes.add_argument("--servers", type=whole_number(1, 9), default=3, metavar="N", help=told["--servers"])
    kubernetes.add_argument("--port", type=whole_number(0, 65_535), default=0, metavar="N", help=told["--port"])
    kubernetes.add_argument("--host", default="127.0.0.1", metavar="ADDRESS", help=told["--host"])
    kubernetes.add_argument("--etcd", default="", metavar="HOST:PORT", help=told["--etcd"])
    kubernetes.add_argument("--kubeconfig", type=Path, metavar="FILE", help=told["--kubeconfig"])
    return parser


def _command(commands: Any, name: str, run: Callable[..., object]) -> tuple[argparse.ArgumentParser, dict[str, str]]:
    """Add a command. Return its parser, and the texts about its arguments."""
    texts = _TEXTS[name]
    about = {part: texts[part] for part in ("help", "description", "epilog") if part in texts}
    layout = argparse.RawDescriptionHelpFormatter if "description" in texts else argparse.HelpFormatter
    command: argparse.ArgumentParser = commands.add_parser(name, formatter_class=layout, **about)
    command.set_defaults(run=run)
    return command, texts


def main(argv: Sequence[str] | None = None) -> int:
    """Run the command, and return its exit code."""
    words = list(sys.argv[1:] if argv is None else argv)
    end = words.index("--") if "--" in words else len(words)
    for stream in (sys.stdout, sys.stderr):
        if isinstance(stream, io.TextIOWrapper):
            stream.reconfigure(errors="replace")  # Windows cannot write every character to a file
    parser = build_parser()
    options = parser.parse_args(words[:end])
    options.more = words[end + 1 :]
    if options.more and options.command != "lessons":
        parser.error(f"raft-lab {options.command} accepts no arguments after --")
    try:
        return int(options.run(options) or 0)
    except KeyboardInterrupt as stopped:  # a command may have put into it how to go on
        sys.stderr.write(f"raft-lab: interrupted{stopped}\n")
        return 130
    except RaftLabError as error:
        sys.stderr.write(f"raft-lab: {error}\n")
        return getattr(error, "exit_code", 1)
    except OSError as error:
        told = f"{error.filename}: {error.strerror}" if error.filename and error.strerror else str(error)
        sys.stderr.write(f"raft-lab: {told}\n")
        return 1
