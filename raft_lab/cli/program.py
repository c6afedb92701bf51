"""The command `raft-lab fuzz` for a program."""

import argparse
from collections.abc import Callable

from raft_lab.base.errors import HandlerError, RaftLabError
from raft_lab.base.terminal import own_command
from raft_lab.programs.levels import LEVELS, RUNS, attempt, supported
from raft_lab.programs.starting import program


def run(options: argparse.Namespace, say: Callable[[str], None]) -> int:
    """Try one level after the other until the program fails one. Return the exit code."""
    if (
        options.mix
        or options.rules
        or options.without
        or (options.workers, options.actions, options.findings) != (1, 400, 5)
    ):
        raise RaftLabError("for a program, the only options are --level, --seed, --seeds and --save")
    if options.seeds is not None and options.seeds < 1:
        raise RaftLabError("--seeds must be at least 1")
    try:
        server = program(options.server)
    except HandlerError as error:
        of_class = f" To test a class instead, write {options.server}:Class." if options.server.endswith(".py") else ""
        raise RaftLabError(f"{error}\nlessons/write-your-own-raft.md says what a program must do.{of_class}") from None
    for level in [LEVELS[options.level - 1]] if options.level else supported(server):
        done = attempt(server, level, options.seed or 0, options.seeds or RUNS)
        say(str(done))
        if run := done.whole_run:
            if options.save is None:
                given = [f"--{name}={vars(options)[name]}" for name in ("seed", "seeds") if vars(options)[name]]
                again = ("--server", options.server, "--level", level.number, *given, "--save", "run.html")
                say(f"To watch this run in a browser: {own_command('fuzz', *again)}")
            elif options.save.suffix.lower() == ".html":
                say(f"The page that plays this run is {run.lab(title=str(run.violation)).save_html(options.save)}.")
            else:
                run.cluster().save(options.save)
                say(f"Open this run with Cluster.load({str(options.save)!r}, {server.__name__}).")
        if not done.passed:
            return 1
    return 0
