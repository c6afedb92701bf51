"""Define what random runs consist of: how often each action happens, which rules are on, and how many servers run.

A `Mix` is a family of runs. Each run draws its own `RunSettings`, which leave out some faults and make others rare or
frequent. This is swarm testing: a uniform mixture of everything hides mistakes that only appear in quiet periods.
"""

import tomllib
from collections.abc import Mapping
from dataclasses import field
from pathlib import Path
from typing import Any

from raft_lab.base.values import FrozenMap, Value
from raft_lab.raft.rules import RULES
from raft_lab.sim.schedule import Timing, draw

_TABLES = tomllib.loads(Path(__file__).with_name("mixes.toml").read_text(encoding="utf-8"))
SCENARIOS: list[str] = _TABLES["scenarios"]  # the scenarios in which a run may start, by name


class Mix(Value):
    """A family of random runs."""

    name: str  # for `fuzz(mix=…)`
    weights: Mapping[str, float] = field(default_factory=FrozenMap)  # how often actions are tried, if not as `usual`
    rules: tuple[str, ...] = ()  # optional rules that are on in every run
    options: tuple[str, ...] = ()  # optional rules that are on in three of ten runs
    sizes: tuple[int, ...] = (1, 3, 3, 3, 4, 5)  # the numbers of servers that a run may start with
    staged: int = 0  # how many of a hundred runs start in the middle of a scenario
    clocks: bool = False  # whether time passes, so that leases are reliable: timers keep their time, and clocks drift
    must: tuple[str, ...] = ()  # what has to happen in a larger campaign; otherwise it proves little
    # What clients ask for. `RandomRun` fills in the braces, mostly with the numbers of actions.
    commands: tuple[str, ...] = ("set x {digit}", "add x {digit}")
    goal: str = "Progress"  # what must happen once enough servers are healed; see liveness.py
    scenarios: tuple[str, ...] = tuple(SCENARIOS)  # the scenarios in which the `staged` runs may start

    def __post_init__(self) -> None:
        object.__setattr__(self, "weights", FrozenMap(self.weights))


class RunSettings(Value):
    """The settings of one run."""

    servers: int
    rules: tuple[str, ...]
    weights: Mapping[str, float]  # how often each kind of action is tried
    reordering: float  # how often a message overtakes others
    timing: Timing | None  # clocks and their speeds, if time passes in this run

    @classmethod
    def drawn(cls, mix: Mix, *key: object) -> "RunSettings":
        """Draw the settings of the run that `key` names."""

        def one_of(purpose: str, choices: Any) -> Any:
            return choices[draw(*key, "weather", purpose) % len(choices)]

        weights = {**_TABLES["usual"], **mix.weights}
        for kind, weight in weights.items():
            weights[kind] = weight * one_of(kind, _TABLES["factors"].get(kind, (1,)))
        servers = one_of("servers", mix.sizes)
        options = tuple(rule for rule in mix.options if one_of(f"rule {rule}", range(10)) < 3)
        timing = None
        if mix.clocks:
            names = [f"S{number}" for number in range(1, servers + 1)]
            timing = Timing(speeds=FrozenMap({name: one_of(f"clock {name}", (0.95, 1, 1, 1.05)) for name in names}))
        reordering = one_of("reordering", (0.0, 0.1, 0.6))
        return cls(servers, mix.rules + options, FrozenMap(weights), reordering, timing)


def _mix(name: str, row: dict[str, Any], groups: Mapping[str, list[str]]) -> Mix:
    """Return the mix that a table of `mixes.toml` describes."""
    must = [event for word in row.get("must", ()) for event in (groups[word[1:]] if word[0] == "@" else [word])]
    every = [rule.name for rule in RULES if rule.optional]
    options = every if row.get("options") == "all" else row.get("options", ())
    lists = {key: tuple(value) for key, value in row.items() if isinstance(value, list)}
    return Mix(**{**row, **lists, "name": name, "must": tuple(must), "options": tuple(options)})


MIXES: Mapping[str, Mix] = {name: _mix(name, row, _TABLES["groups"]) for name, row in _TABLES["mixes"].items()}
SWARM, LEASES, LEASES_AND_CHANGES = MIXES["swarm"], MIXES["leases"], MIXES["leases and changes"]
COSTS: Mapping[str, str] = _TABLES["costs"]  # the bound of a search that allows each kind of action
