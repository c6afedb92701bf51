"""Define the levels of a course. Each is a mix of faults, and its seed decides every run, so all machines agree.

`tests/programs` has a collection of wrong programs. It decides which mixes are good enough. The kinds of actions are
explained in `check/fuzz/generation/random_actions.py`.
"""

from collections.abc import Collection

from raft_lab.base.values import Value
from raft_lab.check.fuzz.mixes import Mix
from raft_lab.check.fuzz.recovery.liveness import ANSWERS, ELECTION, PROGRESS

# The weights of the levels. `_OFF` switches off the usual kinds of actions that no program, or not every level, has.
_OFF = dict.fromkeys(("read", "silence", "check", "write", "propose", "crash", "restart"), 0)
_ELECTIONS = _OFF | {"timeout": 2.0, "duplicate": 4.0, "drop": 3.0, "partition": 0.6, "lose": 5.0}
_REPLICATION = _OFF | {"deliver": 25, "timeout": 0.4, "campaign": 3.0, "order": 3.0, "isolate": 1.0, "lose": 10.0}
_CRASHES = _REPLICATION | {"crash": 0.7, "restart": 3.0, "ambush": 100}
_CLIENTS = _REPLICATION | {"crash": 0.2, "restart": 2.0, "request": 0.5, "isolate": 0.7}
_SNAPSHOTS = _CLIENTS | {"compact": 5.0, "crash": 0.8, "order": 1.5}
_MEMBERS = _CLIENTS | {"boot": 0.3, "single": 1.2, "order": 1.5}
_RETRIES = _SNAPSHOTS | {"retry": 4.0, "order": 0.7, "request": 0, "campaign": 4.0}

_ONLY_WRITES = ("set x {number}",)
_ALL_REQUESTS = (*["set {key} {number}"] * 4, "get {key}", "get {key}", "get y", "cas {key} {latest} {number}")
# A `cas` that is carried out twice gives itself away, because the second result differs.
_RETRIED_REQUESTS = ("set x {number}", "set x {number}", "cas x {latest} {number}", "cas x {latest} {number}", "get x")
_SIZES = (3, 3, 3, 4, 5, 5)


class Level(Value):
    """A family of runs that a program must get through.

    Attributes:
        number: its place in the course, from 1 on.
        mix: its faults, commands and goal.
        needs: the feature that a program must say it supports, or '' if there is none.
    """

    number: int
    mix: Mix
    needs: str = ""

    def lacking(self, features: Collection[str]) -> list[str]:
        """Return the features that this level needs, and that are not among a program's `features`."""
        needed = ("snapshots", "retries") if self.needs == "retries" else (self.needs,)
        return [feature for feature in needed if feature and feature not in features]

    def __str__(self) -> str:
        return f"Level {self.number}, {self.mix.name}"


def _mix(name: str, weights: dict[str, float], goal: str) -> Mix:
    commands = _ALL_REQUESTS if goal == ANSWERS else _ONLY_WRITES
    return Mix(name, weights, sizes=_SIZES, commands=commands, goal=goal)


LEVELS = (
    Level(1, _mix("elections", _ELECTIONS, ELECTION)),
    Level(2, _mix("replication", _REPLICATION, PROGRESS)),
    Level(3, _mix("crashes", _CRASHES, PROGRESS)),
    Level(4, _mix("clients", _CLIENTS, ANSWERS)),
    Level(5, _mix("snapshots", _SNAPSHOTS, ANSWERS), needs="snapshots"),
    Level(6, _mix("members", _MEMBERS, ANSWERS), needs="members"),
    Level(7, Mix("retries", _RETRIES, sizes=_SIZES, commands=_RETRIED_REQUESTS, goal=ANSWERS), needs="retries"),
)


def levels_for(features: Collection[str]) -> list[Level]:
    """Return the levels that a program with these features can try."""
    return [level for level in LEVELS if not level.lacking(features)]
