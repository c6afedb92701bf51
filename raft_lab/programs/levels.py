"""The levels of a course. Each is a mix of faults, and its seed decides every run, so all machines agree.

`tests/programs` has a collection of wrong programs. It decides which mixes are good enough.
"""

from dataclasses import replace

from raft_lab.base.values import Value
from raft_lab.check.counterexample import Counterexample
from raft_lab.check.fuzz.liveness import ANSWERS, ELECTION, GOALS, PROGRESS, Recovery
from raft_lab.check.fuzz.mixes import Mix
from raft_lab.check.fuzz.runs import fuzz
from raft_lab.check.fuzz.stepper import Stepper
from raft_lab.programs.lives import NotRepeatable
from raft_lab.programs.machine import refuse_full_disk
from raft_lab.programs.server import Program

RUNS = 50  # how many runs a level has
ACTIONS = (0, 30, 60, 120, 200)  # the lengths of the runs; the last one repeats. Short ones are quick to shorten.

_NEVER = dict.fromkeys(("read", "silence", "check", "write", "propose", "crash", "restart"), 0)
_ELECTIONS = _NEVER | {"timeout": 2.0, "duplicate": 4.0, "drop": 3.0, "partition": 0.6, "lose": 5.0}
_REPLICATION = _NEVER | {"deliver": 25, "timeout": 0.4, "campaign": 3.0, "order": 3.0, "isolate": 1.0, "lose": 10.0}
_CRASHES = _REPLICATION | {"crash": 0.7, "restart": 3.0, "ambush": 100}
_CLIENTS = _REPLICATION | {"crash": 0.2, "restart": 2.0, "request": 0.5, "isolate": 0.7}
_WRITES = ("set x {number}",)
_REQUESTS = (*["set {key} {number}"] * 4, "get {key}", "get {key}", "get y", "cas {key} {latest} {number}")
_SIZES = (3, 3, 3, 4, 5, 5)


class Level(Value):
    """A kind of runs that a program must get through."""

    number: int
    mix: Mix
    needs: str = ""  # what a program must say that it supports

    def __str__(self) -> str:
        return f"Level {self.number}, {self.mix.name}"


def _mix(name: str, weights: dict[str, float], goal: str) -> Mix:
    return Mix(name, weights, sizes=_SIZES, commands=_REQUESTS if goal == ANSWERS else _WRITES, goal=goal)


LEVELS = (
    Level(1, _mix("elections", _ELECTIONS, ELECTION)),
    Level(2, _mix("replication", _REPLICATION, PROGRESS)),
    Level(3, _mix("crashes", _CRASHES, PROGRESS)),
    Level(4, _mix("clients", _CLIENTS, ANSWERS)),
    Level(5, _mix("snapshots", _CLIENTS | {"compact": 5.0, "crash": 0.8, "order": 1.5}, ANSWERS), "snapshots"),
    Level(6, _mix("members", _CLIENTS | {"boot": 0.3, "single": 1.2, "order": 1.5}, ANSWERS), "members"),
)


class Attempt(Value):
    """How a program did at a level."""

    level: Level
    runs: int  # how many runs were made
    counterexample: Counterexample | None = None  # a short run that goes wrong
    failure: str = ""  # why the level could not be judged

    @property
    def passed(self) -> bool:
        return not self.failure and self.counterexample is None

    def __str__(self) -> str:
        if self.passed:
            return f"✓ {self.level}: nothing went wrong in {self.runs} runs."
        short, whole = self.counterexample, self.whole_run
        if short is None or whole is None or short == whole:
            return f"✗ {self.level}: {self.failure or short}"
        steps, count = whole.sentences(), len(short.actions)
        reason = short.violation.reason if count else short.violation.reason.replace("after this run, ", "")
        later = ["Time passes without any more faults, and this is how it begins:", *steps[count : count + 12], "  …"]
        return "\n".join([f"✗ {self.level}: {reason}", *steps[:count], *later])

    @property
    def whole_run(self) -> Counterexample | None:
        """The run that goes wrong. If it leads to no progress, it includes the steps that show this."""
        run = self.counterexample
        if run is None or run.violation.invariant not in GOALS:
            return run
        stepper = Stepper(run.start)
        for action in run.actions:
            stepper.perform(action)
        return replace(run, actions=(*run.actions, *Recovery(stepper, run.violation.invariant).in_vain[:200]))


def attempt(server: type[Program], level: Level, seed: int = 0, runs: int = RUNS) -> Attempt:
    """Make the runs of a level, until one goes wrong. If this machine has a fault, raise a `MachineFault`."""
    assert server.runner is not None
    if level.needs and level.needs not in server.supports:
        return Attempt(level, 0, failure=f'The program does not say "supports": ["{level.needs}"] in its `done`.')
    try:
        for number in range(runs):
            actions = ACTIONS[min(number, len(ACTIONS) - 1)]
            report = fuzz(server, [seed * 1_000_000 + number], actions, mix=level.mix, progress=False)
            if report.interrupted:
                raise KeyboardInterrupt
            if report.counterexample or number % 20 == 2:  # repeating every run would take twice as long
                server.runner.repeat()
            server.runner.stop()
            if report.counterexample:
                refuse_full_disk()
                return Attempt(level, number + 1, report.counterexample)
    except NotRepeatable as error:
        refuse_full_disk()
        return Attempt(level, 0, failure=str(error))
    return Attempt(level, runs)


def supported(server: type[Program]) -> list[Level]:
    """Return the levels that a program can try."""
    return [level for level in LEVELS if level.needs in ("", *server.supports)]
