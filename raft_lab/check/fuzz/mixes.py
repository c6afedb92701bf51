"""Define what random runs consist of: how often each action happens, which rules are on, and how many servers run.

A `Mix` is a family of runs. Each run draws its own `RunSettings`, which leave out some faults and make others rare or
frequent. This is swarm testing: a uniform mixture of everything hides mistakes that only appear in quiet periods.

The order of weights, sizes, options and scenarios is part of what a seed means. If you change it, every run changes.
"""

from collections.abc import Mapping, Sequence
from dataclasses import field

from raft_lab.base.values import FrozenMap, Value
from raft_lab.check.fuzz.recovery.liveness import PROGRESS
from raft_lab.sim.arguments import server_names
from raft_lab.sim.schedule import draw
from raft_lab.sim.timing import Timing

SCENARIOS = (
    "asymmetric_partition", "divergent_logs", "duplicate_command", "figure_7", "figure_8", "joint_consensus_split",
    "late_short_request", "leader_completeness", "log_conflict", "long_old_log_campaigns", "needs_snapshot",
    "old_leader_meets_new_term", "old_reign", "read_of_a_new_leader", "single_server_bug",
    "snapshot_over_a_stray_tail", "two_changes_at_once",
)  # fmt: skip
"""The scenarios in which a run may start, at any step. Random actions would take much longer to get there."""

LEAD = "lead"  # the name of the runs that search for harm (see what_if.py); it is not in `MIXES`

USUAL_COMMANDS = ("set x {digit}", "add x {digit}")

USUAL_WEIGHTS = {
    "deliver": 14.0,
    "timeout": 0.8,
    "heartbeat": 1.2,
    "propose": 1.5,
    "read": 0.5,
    "drop": 1.0,
    "duplicate": 0.7,
    "crash": 0.35,
    "restart": 0.6,
    "cut": 0.3,
    "partition": 0.15,
    "heal": 0.5,
    "write": 4.0,
    "silence": 0.5,
    "check": 0.5,
}
"""How often each kind of action is tried, relative to the others. `generation/random_actions.py` explains all kinds."""

_FACTORS: dict[str, tuple[float, ...]] = {
    **dict.fromkeys(("drop", "duplicate", "crash", "cut", "partition"), (0, 0.3, 1, 1)),
    **dict.fromkeys(("compact", "transfer", "session", "read"), (0, 0.5, 1, 2)),
    **dict.fromkeys(("boot", "learner", "joint", "single"), (0, 1, 1, 2)),
    **dict.fromkeys(("heartbeat", "propose"), (0.5, 1, 1, 2)),
    "timeout": (0.3, 1, 1, 3),
    "deliver": (0.5, 1, 1, 3),
    "lose": (0, 1, 1),
}
"""Each run multiplies the weight of these kinds by one of their factors. A factor of 0 leaves the kind out."""

_CLOCK_SPEEDS = (0.95, 1, 1, 1.05)  # clocks drift by the maximum that leases allow
_REORDERING = (0.0, 0.1, 0.6)


class Mix(Value):
    """A family of random runs, for `fuzz(mix=…)`. `MIXES` has the built-in ones.

    Attributes:
        name: what reports call it. Together with the seed, the name decides all random numbers of a run.
        weights: how often each kind of action is tried, where that differs from `USUAL_WEIGHTS`. A weight of 0 leaves
            the kind out. The module `random_actions` lists the kinds.
        rules: the optional rules that are on in every run.
        options: the optional rules that are on in three of ten runs.
        sizes: the numbers of servers with which a run may start. Repeat a number to make it more likely.
        staged: how many of a hundred runs start in the middle of a scenario.
        clocks: whether time passes. Timers then run out only when they are due, and clocks drift. Leases need this.
        must: the events that should happen in a larger campaign. The report lists those that never did.
        commands: what clients ask for. In a command, `{number}` becomes the number of the action, `{digit}` its last
            digit, `{latest}` the number of the latest "set", and `{key}` becomes y early in the run and x later.
            In a `Shop`, orders for seats replace the default commands.
        goal: what must happen once enough servers are healed: "A Leader Is Elected", "Progress" or
            "Clients Get Answers".
        scenarios: the names of the scenarios in which the `staged` runs may start. Without any, every run starts with
            a new cluster.

    Example:
        >>> from raft_lab import Server, fuzz
        >>> from raft_lab.check.fuzz.mixes import Mix
        >>> no_crashes = Mix("no crashes", weights={"crash": 0}, sizes=(3,), must=("crash",))
        >>> fuzz(Server, seeds=2, actions=50, mix=no_crashes, progress=False).runs
        2
    """

    name: str
    weights: Mapping[str, float] = field(default_factory=FrozenMap)
    rules: tuple[str, ...] = ()
    options: tuple[str, ...] = ()
    sizes: tuple[int, ...] = (1, 3, 3, 3, 4, 5)
    staged: int = 0
    clocks: bool = False
    must: tuple[str, ...] = ()
    commands: tuple[str, ...] = USUAL_COMMANDS
    goal: str = PROGRESS
    scenarios: tuple[str, ...] = SCENARIOS

    def __post_init__(self) -> None:
        object.__setattr__(self, "weights", FrozenMap(self.weights))


class RunSettings(Value):
    """The settings of one run.

    Attributes:
        servers: how many servers it starts with.
        rules: the optional rules that are on.
        weights: how often each kind of action is tried.
        reordering: the chance that a message overtakes others.
        timing: clocks and their speeds, or None if no time passes in this run.
    """

    servers: int
    rules: tuple[str, ...]
    weights: Mapping[str, float]
    reordering: float
    timing: Timing | None

    @classmethod
    def drawn(cls, mix: Mix, *key: object) -> "RunSettings":
        """Draw the settings of the run that `key` names. Each choice has its own random number."""

        def choose[T](purpose: str, choices: Sequence[T]) -> T:
            return choices[draw(*key, "weather", purpose) % len(choices)]

        weights = {**USUAL_WEIGHTS, **mix.weights}
        for kind in weights:
            if kind in _FACTORS:
                weights[kind] *= choose(kind, _FACTORS[kind])
        servers = choose("servers", mix.sizes)
        options = tuple(rule for rule in mix.options if choose(f"rule {rule}", range(10)) < 3)
        timing = None
        if mix.clocks:
            speeds = {name: choose(f"clock {name}", _CLOCK_SPEEDS) for name in server_names(servers)}
            timing = Timing(speeds=FrozenMap(speeds))
        return cls(servers, mix.rules + options, FrozenMap(weights), choose("reordering", _REORDERING), timing)


# Groups of events for `Mix.must`. `coverage.py` says when each of them happens.
_BASICS = ("leader elected", "leader deposed", "committed", "conflict truncated", "read answered", "crash")
_ELECTIONS = ("election repeated", "candidate conceded", "vote refused by log")
_REPLICATION = ("older entry committed with a newer one", "refused by log", "refused by term", "snapshot installed")
_MEMBERS = ("joint configuration entered", "joint configuration left", "single change")
_FAULTS = ("restart", "drop", "duplicate", "cut", "partition", "heal")

# fmt: off
SWARM = Mix(
    "swarm",
    weights={
        "session": 1.0, "compact": 0.4, "transfer": 0.15, "boot": 0.1, "learner": 0.5, "joint": 0.4, "single": 0.3,
        "timeout": 1.2, "silence": 1.5,
    },
    options=(
        "pre-vote", "leader stickiness", "check-quorum", "one entry a message", "slow disk", "batching",
        "commit notice", "follower reads",
    ),
    sizes=(1, 2, 3, 3, 3, 3, 4, 5, 5, 6, 7),
    staged=25,
    must=(
        *_BASICS, *_ELECTIONS, *_REPLICATION, *_MEMBERS, *_FAULTS, "candidate ignored", "pre-vote won",
        "majority of an older entry not committed", "learner promoted", "configuration rolled back", "handed over",
        "duplicate answered", "read waited", "crash that lost a write",
    ),
)
"""Runs that together contain every kind of event. Each run has some of them."""

LEASES = Mix(
    "leases",
    weights={
        "lease": 4.0, "stall": 1.0, "transfer": 0.15, "heartbeat": 2.5, "timeout": 4.0, "silence": 6.0, "read": 0.2,
        "crash": 0.25, "partition": 0.6, "heal": 0.3,
    },
    rules=("leader stickiness",),
    options=("pre-vote", "check-quorum", "slow disk", "follower reads"),
    sizes=(3, 3, 5),
    clocks=True,
    must=(*_BASICS, "lease read answered at once", "lease read that waited", "handed over", "stall"),
)
"""Runs with lease reads, in which time passes and clocks drift."""

LEASES_AND_CHANGES = Mix(
    "leases and changes",
    weights={
        **LEASES.weights, "lease": 3.0, "transfer": 1.0, "session": 1.5, "compact": 0.4, "learner": 0.4, "joint": 0.3,
        "single": 0.2,
    },
    rules=LEASES.rules,
    options=LEASES.options,
    sizes=LEASES.sizes,
    clocks=True,
    must=(
        *_BASICS, "lease read answered at once", "handed over", "stall", "duplicate answered",
        "joint configuration entered",
    ),
)
"""The same with sessions, snapshots and membership changes. State machines must not depend on any server's clock."""

_ON_REQUEST = (  # `fuzz` uses these only if you name them
    Mix(
        "plain",
        weights={
            "timeout": 1.4, "session": 0.7, "compact": 0.4, "transfer": 0.15, "boot": 0.1, "learner": 0.5,
            "joint": 0.4, "single": 0.3,
        },
        sizes=(3, 3, 3, 4, 5, 5, 7),
        must=(
            *_BASICS, *_ELECTIONS, *_REPLICATION, *_MEMBERS, *_FAULTS, "read refused", "handed over",
            "duplicate answered",
        ),
    ),
    Mix(
        "small messages",
        weights={"propose": 3.0, "compact": 0.8, "crash": 0.5},
        rules=("one entry a message",),
        must=(
            *_BASICS, "majority of an older entry not committed", "snapshot installed", "snapshot ignored", "compact",
        ),
    ),
    Mix(
        "slow disk",
        weights={"write": 1.6, "crash": 0.9, "restart": 1.4, "compact": 0.4},
        rules=("slow disk",),
        must=(*_BASICS, "write_disk", "crash that lost a write", "vote that was lost", "compact", "answer that waited"),
    ),
    Mix(
        "undisturbed",
        weights={"silence": 2.0, "check": 1.0, "transfer": 0.4, "timeout": 1.5},
        rules=("pre-vote", "leader stickiness", "check-quorum"),
        must=(
            *_BASICS, "pre-vote granted", "pre-vote refused", "pre-vote won", "candidate ignored",
            "no quorum: stepped down", "quorum: stayed", "handed over", "transfer given up",
        ),
    ),
    Mix(
        "members",
        weights={
            "boot": 0.3, "learner": 1.2, "joint": 1.0, "single": 0.8, "compact": 0.5, "transfer": 0.2,
            "heartbeat": 2.0, "partition": 0.3, "timeout": 1.6, "heal": 0.8,
        },
        must=(
            *_BASICS, *_MEMBERS, "boot", "learner added", "learner promoted", "configuration rolled back",
            "change refused", "leader left", "snapshot installed",
        ),
    ),
    Mix(
        "clients",
        weights={"session": 3.0, "read": 3.0, "compact": 0.6, "heartbeat": 2.0},
        rules=("check-quorum", "follower reads"),
        must=(
            *_BASICS, "session opened", "duplicate answered", "command of no session", "snapshot installed",
            "read waited", "read answered by a follower",
        ),
    ),
    Mix(
        "everything",
        weights={
            "boot": 0.2, "learner": 0.8, "joint": 0.7, "single": 0.5, "compact": 0.5, "transfer": 0.3, "session": 2.5,
            "silence": 4.0, "check": 0.3, "timeout": 3.0, "heartbeat": 2.0, "write": 20.0, "deliver": 40.0, "drop": 0.6,
        },
        rules=("pre-vote", "leader stickiness", "check-quorum", "slow disk", "one entry a message"),
        must=(
            *_BASICS, "write_disk", "crash that lost a write", "pre-vote won", "candidate ignored",
            "no quorum: stepped down", "handed over", "joint configuration entered", "joint configuration left",
            "learner promoted", "snapshot installed", "duplicate answered",
        ),
    ),
)
# fmt: on

MIXES: Mapping[str, Mix] = {mix.name: mix for mix in (SWARM, LEASES, LEASES_AND_CHANGES, *_ON_REQUEST)}
