"""The command `raft-lab fuzz`: its arguments and its output."""

import argparse
import re
import signal
import sys
from collections.abc import Sequence
from concurrent.futures import ProcessPoolExecutor
from dataclasses import replace
from importlib import import_module, util
from pathlib import Path

from raft_lab.base.errors import RaftLabError
from raft_lab.base.terminal import own_command
from raft_lab.check.fuzz.runs import FuzzReport, fuzz
from raft_lab.raft import Server, switched


def run(options: argparse.Namespace) -> tuple[int, str]:
    """Return the exit code and the text to print."""
    count = options.seeds if options.seeds is not None else 1 if options.seed is not None else 100
    if count < 1 or options.workers < 1:
        raise RaftLabError("--seeds and --workers must be at least 1")
    places = [] if options.server is None else [options.server]
    server = switched(load_server(options.server) if places else Server, off=options.without, on=options.rules)
    seeds = count if options.seed is None else range(options.seed, options.seed + count)
    has_bar = sys.stderr.isatty()
    pool = None
    if options.workers > 1:
        pool = ProcessPoolExecutor(options.workers, initializer=prepare_worker, initargs=(places,))
    try:
        report = fuzz(
            server, seeds, options.actions, mix=options.mix, findings=options.findings, executor=pool, progress=has_bar
        )
    except ValueError as error:
        raise RaftLabError(str(error)) from None
    finally:
        if pool:
            pool.shutdown(cancel_futures=True)
    findings = tuple(replace(finding, code=_again(options, finding.seed)) for finding in report.findings)
    told = str(replace(report, findings=findings))
    if report.difference and has_bar:
        told = told.removeprefix(f"{report.difference.in_a_report()}\n")  # `fuzz` has printed it already
    small = report.counterexample
    if options.save and small is not None:
        small.cluster().save(options.save)
        told += f"\nThe shortest run is saved in {options.save}. Open it with Cluster.load."
    return _exit_code(report), told


def _exit_code(report: FuzzReport) -> int:
    """Return the code that `raft-lab fuzz --help` explains. After Ctrl-C, it is the same as for all other commands."""
    if report.interrupted:
        return 130
    if report.findings or report.failure or report.counterexample is not None:
        return 1
    if report.difference:
        return 3
    return 0


def _again(options: argparse.Namespace, seed: int) -> str:
    """Return the command that repeats one run."""
    words = ["fuzz", "--seed", str(seed), "--actions", str(options.actions)]
    for name in ("server", "mix"):
        words += [f"--{name}", getattr(options, name)] if getattr(options, name) else []
    for name in ("without", "rules"):
        words += [word for rule in getattr(options, name) for word in (f"--{name}", rule)]
    return own_command(*words)


def names_a_class(place: str) -> bool:
    """Return whether this is meant as the name of a class, and not as a program."""
    return bool(re.search(r":\w*$|^[A-Z]\w*$", place)) and not Path(place).is_file()


def load_server(place: str) -> type[Server]:
    """Return the class at "module:Class" or "file.py:Class", or raise a `RaftLabError`. This runs the code there."""
    where, _, name = place.rpartition(":")
    if not where or not name:
        raise RaftLabError(f"name a server as module:Class or file.py:Class, not {place!r}")
    if where.lower().endswith(".ipynb"):
        raise RaftLabError(f"copy the class from {where} into a file such as mine.py, and name it mine.py:{name}")
    try:
        module = _file(Path(where)) if where.lower().endswith(".py") else import_module(where)
    except (Exception, SystemExit) as error:
        raise RaftLabError(f"{where} cannot be imported ({type(error).__name__}: {error})") from error
    found = getattr(module, name, None)
    if not (isinstance(found, type) and issubclass(found, Server)):
        raise RaftLabError(f"{where} has no subclass of Server called {name}")
    return found


def prepare_worker(places: Sequence[str]) -> None:
    """Import the classes that a worker will need, and let only the parent process react to Ctrl-C."""
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    for place in places:
        load_server(place)


def _file(path: Path) -> object:
    """Import a file as a module. Its name allows workers to find it when they unpickle a class from it."""
    name = f"raft_lab_file_{path.stem}"
    if name in sys.modules and getattr(sys.modules[name], "__file__", None) == str(path.resolve()):
        return sys.modules[name]
    spec = util.spec_from_file_location(name, path.resolve())
    assert spec is not None
    assert spec.loader is not None
    module = sys.modules[name] = util.module_from_spec(spec)
    try:
        spec.loader.exec_module(module)
    except BaseException:
        del sys.modules[name]
        raise
    return module
