"""`raft-lab fuzz`: test a class in Python, or a program in any language, in runs with many faults."""

import argparse
import contextlib
import importlib
import importlib.util
import re
import signal
import sys
from collections.abc import Iterator, Sequence
from concurrent.futures import Executor
from dataclasses import replace
from pathlib import Path
from types import ModuleType
from typing import TYPE_CHECKING

from raft_lab.base.defaults import Default
from raft_lab.base.errors import HandlerError, RaftLabError
from raft_lab.base.file_kinds import OWN_PAGE, OWN_RUN
from raft_lab.base.files import refuse_to_replace
from raft_lab.base.terminal import own_command
from raft_lab.check.fuzz.arguments import DEFAULT_FINDINGS, DEFAULT_SEEDS
from raft_lab.check.fuzz.generation.relatives import RELATIVES_MIXES
from raft_lab.check.fuzz.mixes import LEAD, MIXES
from raft_lab.cli.argument_types import Commands, whole_number
from raft_lab.cli.output import INTERRUPTED, say
from raft_lab.raft import Server
from raft_lab.sim.switches.switching import switched, with_quorums

if TYPE_CHECKING:
    from raft_lab.check.counterexample import Counterexample
    from raft_lab.check.fuzz.report import Finding, FuzzReport
    from raft_lab.tools.programs.attempts import Attempt
    from raft_lab.tools.programs.server import Program

_DEFAULT_ACTIONS = 400

# Exit codes
_NOTHING_FOUND = 0
_RUN_WENT_WRONG = 1
_ONLY_DOUBTS = 3

_DEFAULT_WORKERS = Default(1)  # a program gets all cores instead


def add_command(commands: Commands) -> None:
    """Declare the command and its arguments."""
    parser = commands.add_parser(
        "fuzz",
        help="ask whether a changed Raft is still safe, or test a program",
        epilog=(
            "Exit codes: 0 if nothing went wrong; 1 if a run went wrong, a program failed a level, or the test could "
            "not be made; 130 after Ctrl-C. For a class, 3 means that it differs from Raft, in a single step or in an "
            "inner rule, or that the answer is undecided, but no run shows harm."
        ),
    )
    parser.set_defaults(run=run)
    _add_common_options(parser)
    _add_options_for_programs(parser.add_argument_group("only for a program"))
    _add_options_for_classes(parser.add_argument_group("only for a class, or for our own Raft"))


def _add_common_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument(
        "--server",
        metavar="CLASS|PROGRAM",
        help=(
            "your own server: a class, as file.py:Class or module:Class (such as raft_lab:Paxos), or a program in "
            "any language, such as ./my-raft (see lessons/manual/write-your-own-raft.md)"
        ),
    )
    parser.add_argument(
        "--seeds",
        type=int,
        metavar="N",
        help=f"how many random runs (default: up to {DEFAULT_SEEDS}, or 1 with --seed; for a program, 50 per level)",
    )
    parser.add_argument(
        "--seed",
        type=int,
        metavar="K",
        help="the seed of the first run; for a program, that of the levels (default: 0)",
    )
    parser.add_argument(
        "--workers",
        default=_DEFAULT_WORKERS,
        type=int,
        metavar="N",
        help=(
            "how many processes share the runs; the result is the same for any number "
            "(default: 1; for a program, one for each core, up to 16)"
        ),
    )
    parser.add_argument(
        "--save",
        type=Path,
        metavar="RUN.json",
        help="save the run that the report shows, or a web page that plays it if you name PAGE.html",
    )


def _add_options_for_programs(group: "argparse._ArgumentGroup") -> None:
    group.add_argument(
        "--level",
        type=whole_number(1, 7),
        metavar="N",
        help="try only this level (default: one after the other, until the program fails one)",
    )
    group.add_argument(
        "--as-graded",
        action="store_true",
        help="run the program as `raft-lab grade` does: from a copy of its folder, and with fewer rights",
    )


def _add_options_for_classes(group: "argparse._ArgumentGroup") -> None:
    group.add_argument(
        "--actions", type=int, default=_DEFAULT_ACTIONS, metavar="N", help="actions per run (default: %(default)s)"
    )
    group.add_argument("--without", action="append", default=[], metavar="RULE", help="turn off a rule or a clause")
    group.add_argument("--rules", action="append", default=[], metavar="RULE", help="turn this optional rule on")
    group.add_argument("--elect", type=int, metavar="N", help="how many votes make a leader; also give --commit")
    group.add_argument("--commit", type=int, metavar="N", help="how many copies commit an entry; also give --elect")
    group.add_argument(
        "--size",
        type=int,
        metavar="N",
        help="how many servers every run starts with (default: each run chooses; with quorums, elect + commit - 1)",
    )
    group.add_argument(
        "--mix",
        choices=sorted([*MIXES, *RELATIVES_MIXES, LEAD]),
        help=(
            f"the kind of runs; those of {LEAD} go on after an inner rule has broken, and search for harm "
            f"(default: {LEAD} for a changed Raft; otherwise, each run picks one)"
        ),
    )
    group.add_argument(
        "--findings",
        type=int,
        default=DEFAULT_FINDINGS,
        metavar="N",
        help=(
            "stop after this many findings, and print each with the command that repeats its run "
            "(default: %(default)s, or the first harm in a changed Raft)"
        ),
    )
    group.add_argument(
        "--details",
        action="store_true",
        help="also print the seeds, the counts, and a single step in which the class differs from Raft",
    )


def run(options: argparse.Namespace) -> int:
    """Test our own Raft, or the class or program that `--server` names."""
    if any(count is not None and count < 1 for count in (options.seeds, options.workers)):
        raise RaftLabError("--seeds and --workers must be at least 1")
    if options.save:
        refuse_to_replace(options.save, OWN_PAGE if _names_a_page(options.save) else OWN_RUN)
    if options.server and not _names_a_class(options.server):
        return _fuzz_program(options)
    if options.level:
        raise RaftLabError("--level is for programs, as in --server ./my-raft --level 1")
    if options.as_graded:
        raise RaftLabError("--as-graded is for programs, as in --server ./my-raft --as-graded")
    return _fuzz_class(options)


def _names_a_page(file: Path) -> bool:
    return file.suffix.lower() == ".html"


def _save(failed_run: "Counterexample", file: Path, how_to_load: str) -> str:
    """Write a run, or the web page that plays it. Return a sentence on how to open the file."""
    if _names_a_page(file):
        page = failed_run.lab(title=str(failed_run.violation)).save_html(file)
        return f"The web page that plays this run is {page}."
    failed_run.cluster().save(file)
    return how_to_load


def _names_a_class(server: str) -> bool:
    """Return whether this is meant as the name of a class, and not as a program.

    Besides "mine.py:Mine", the incomplete "mine.py:" and "Mine" count, so that `load_server` can explain the mistake.
    """
    looks_like_a_class = re.search(r":\w*$|^[A-Z]\w*$", server) is not None
    return looks_like_a_class and not Path(server).is_file()


# --- Classes ---


def _fuzz_class(options: argparse.Namespace) -> int:
    """Make the runs, print the report, and return the exit code."""
    from raft_lab.check.fuzz.answer import answer_in_words

    report = _random_runs(options)
    text = f"{answer_in_words(report)}\n{_details(options, report)}".rstrip()
    if options.save and report.counterexample is not None:
        advice = f"The run is saved in {options.save}. Open it with Cluster.load."
        text += f"\n{_save(report.counterexample, options.save, advice)}"
    say(text)
    return _exit_code(report)


def _details(options: argparse.Namespace, report: "FuzzReport") -> str:
    """Return the seeds and counts if the user has asked for them, and otherwise say how to ask."""
    if report.failure:
        return ""
    if not options.details and options.findings is DEFAULT_FINDINGS:
        return f"--details adds seeds and counts{', and a step that differs from Raft' if report.difference else ''}."
    # In a terminal, a finding shows the command that repeats it, instead of Python code.
    findings = tuple(replace(finding, code=_command_to_repeat(options, finding)) for finding in report.findings)
    single_step = [report.difference.in_a_report()] if report.difference else []
    return "\n".join(["", *single_step, replace(report, findings=findings).summary()])


def _random_runs(options: argparse.Namespace) -> "FuzzReport":
    from raft_lab.check.fuzz.runs import fuzz

    count = _number_of_runs(options)
    # Only if `fuzz` gets a number does it check single steps and play the stories. With --seed, it makes just the runs.
    seeds = count if options.seed is None else range(options.seed, options.seed + count)
    server = _class_to_test(options)
    with _worker_pool(options) as pool:
        try:
            return fuzz(
                server,
                seeds,
                options.actions,
                mix=options.mix,
                findings=options.findings,
                executor=pool,
                progress=_shows_progress(),
                size=options.size,
            )
        except ValueError as error:
            raise RaftLabError(str(error)) from None


def _class_to_test(options: argparse.Namespace) -> type[Server]:
    server = Server if options.server is None else load_server(options.server)
    if (options.elect is None) != (options.commit is None):
        raise RaftLabError("give both --elect and --commit, or neither")
    if options.elect is not None:
        server = with_quorums(server, elect=options.elect, commit=options.commit)
    return switched(server, off=options.without, on=options.rules)


def _number_of_runs(options: argparse.Namespace) -> int:
    if options.seeds is not None:
        return int(options.seeds)
    return DEFAULT_SEEDS if options.seed is None else 1


def _shows_progress() -> bool:
    return sys.stderr.isatty()


@contextlib.contextmanager
def _worker_pool(options: argparse.Namespace) -> Iterator[Executor | None]:
    """Yield the worker processes, or None if this process makes all runs itself."""
    from concurrent.futures import ProcessPoolExecutor

    if options.workers == 1:
        yield None
        return
    classes_to_import = [] if options.server is None else [options.server]  # our own `Server` needs no import
    pool = ProcessPoolExecutor(options.workers, initializer=prepare_worker, initargs=(classes_to_import,))
    try:
        yield pool
    finally:
        pool.shutdown(cancel_futures=True)


def prepare_worker(classes: Sequence[str]) -> None:
    """Import the classes that a worker will need, and let only the parent process react to Ctrl-C."""
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    for place in classes:
        load_server(place)


def _command_to_repeat(options: argparse.Namespace, finding: "Finding") -> str:
    words = ["fuzz", "--seed", str(finding.seed), "--actions", str(options.actions)]
    if options.server:
        words += ["--server", options.server]
    if mix := LEAD if finding.follows_lead else options.mix:
        words += ["--mix", mix]
    for flag, number in _sizes(options).items():
        words += [flag, str(number)]
    for rule in options.without:
        words += ["--without", rule]
    for rule in options.rules:
        words += ["--rules", rule]
    return own_command(*words)


def _sizes(options: argparse.Namespace) -> dict[str, int]:
    """Return the sizes of the quorums and of the cluster that the user has given, by their flags."""
    sizes = {"--elect": options.elect, "--commit": options.commit, "--size": options.size}
    return {flag: number for flag, number in sizes.items() if number is not None}


def _exit_code(report: "FuzzReport") -> int:
    from raft_lab.check.fuzz.answer import is_all_clear

    if report.interrupted:
        return INTERRUPTED
    if (report.findings or report.failure) and not is_all_clear(report):
        return _RUN_WENT_WRONG
    return _NOTHING_FOUND if is_all_clear(report) and not report.is_wrong else _ONLY_DOUBTS


def load_server(place: str) -> type[Server]:
    """Return the class at "module:Class" or "file.py:Class". This runs the code in that module or file.

    Raises:
        RaftLabError: the code cannot be imported, or has no such subclass of `Server`.
    """
    where, _, name = place.rpartition(":")
    if not where or not name:
        raise RaftLabError(f"name a server as module:Class or file.py:Class, not {place!r}")
    if where.lower().endswith(".ipynb"):
        raise RaftLabError(f"copy the class from {where} into a file such as mine.py, and name it mine.py:{name}")
    try:
        module = _import_file(Path(where)) if where.lower().endswith(".py") else importlib.import_module(where)
    except (Exception, SystemExit) as error:
        raise RaftLabError(f"{where} cannot be imported ({type(error).__name__}: {error})") from error
    server = getattr(module, name, None)
    if not (isinstance(server, type) and issubclass(server, Server)):
        raise RaftLabError(f"{where} has no subclass of Server called {name}")
    return server


def _import_file(path: Path) -> ModuleType:
    """Import a file as a module. Its name is the same in each process, so that workers can unpickle its classes."""
    name = f"raft_lab_file_{path.stem}"
    if name in sys.modules and getattr(sys.modules[name], "__file__", None) == str(path.resolve()):
        return sys.modules[name]
    spec = importlib.util.spec_from_file_location(name, path.resolve())
    assert spec is not None
    assert spec.loader is not None
    module = importlib.util.module_from_spec(spec)
    sys.modules[name] = module
    try:
        spec.loader.exec_module(module)
    except BaseException:
        del sys.modules[name]
        raise
    return module


# --- Programs ---


def _fuzz_program(options: argparse.Namespace) -> int:
    """Test a program with the user's own rights, or with the grader's restrictions."""
    if _has_options_for_classes(options):
        raise RaftLabError(
            "--actions, --details, --findings, --mix, --rules and --without are for classes, not for a program"
        )
    if _sizes(options):
        raise RaftLabError("--elect, --commit and --size are for classes, not for a program")
    failed = _rehearse(options) if options.as_graded else _try_levels(_load_program(options.server), options)
    return _NOTHING_FOUND if failed is None else _RUN_WENT_WRONG


def _rehearse(options: argparse.Namespace) -> "Attempt | None":
    """Try the levels under the grader's restrictions. Return the attempt that fails, if any."""
    from raft_lab.tools.grading.levels.dry_run import about_the_rehearsal, hint_after, rehearsed

    with rehearsed(options.server) as server:
        say(about_the_rehearsal())
        failed = _try_levels(server, options)
        if failed is not None:
            say(hint_after(str(failed)))
    return failed


def _try_levels(server: "type[Program]", options: argparse.Namespace) -> "Attempt | None":
    """Try one level after the other, and print each result. Return the attempt that fails, if any."""
    from raft_lab.tools.programs.level_reports import chosen_attempts

    workers = None if options.workers is _DEFAULT_WORKERS else options.workers  # None means all cores
    results = chosen_attempts(server, options.level, options.seed, options.seeds, workers=workers)
    with contextlib.closing(results):  # this stops the workers, also after Ctrl-C
        for result in results:
            say(str(result))
            failed_run = result.whole_run
            if failed_run and options.save:
                advice = f"Open this run with Cluster.load({str(options.save)!r}, {server.__name__})."
                say(_save(failed_run, options.save, advice))
            elif failed_run:
                say(f"To watch this run in a browser: {_command_to_watch(options, result.level.number)}")
            if not result.passed:
                return result
    return None


def _load_program(place: str) -> "type[Program]":
    """Return the class of servers that run this program. If that fails, add advice to the error."""
    from raft_lab.tools.programs.starting import program

    try:
        return program(place)
    except HandlerError as error:
        advice = "lessons/manual/write-your-own-raft.md says what a program must do."
        if place.endswith(".py"):
            advice += f" To test a class instead, write {place}:Class."
        raise RaftLabError(f"{error}\n{advice}") from None


def _has_options_for_classes(options: argparse.Namespace) -> bool:
    return bool(
        options.mix
        or options.rules
        or options.without
        or options.actions != _DEFAULT_ACTIONS
        or options.findings != DEFAULT_FINDINGS
        or options.details
    )


def _command_to_watch(options: argparse.Namespace, level: int) -> str:
    words = ["fuzz", "--server", options.server, "--level", str(level)]
    if options.seed:
        words.append(f"--seed={options.seed}")
    if options.seeds:
        words.append(f"--seeds={options.seeds}")
    if options.as_graded:
        words.append("--as-graded")
    return own_command(*words, "--save", "run.html")
