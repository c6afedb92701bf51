"""The class `Cluster`: create a cluster, and look at it."""

from collections.abc import Iterable, Mapping, Sequence
from typing import TYPE_CHECKING, Any

from raft_lab.base.slips import warn
from raft_lab.raft import Server, switched
from raft_lab.sim.arguments import (
    EntryLike,
    check_timing,
    first_world,
    origin_code,
    plain_number,
    rule_names,
    server_names,
)
from raft_lab.sim.cluster.faults import Faults
from raft_lab.sim.cluster.requests import Requests
from raft_lab.sim.cluster.saving import Saving
from raft_lab.sim.schedule import Schedule, Timing

_INSTEAD_OF_SETTING = {  # what to do instead of assigning to an attribute that a cluster does not have
    "timing": "Create the cluster with it: Cluster(3, timing=Timing(…))",
    "loss": "Create the cluster with it: Cluster(3, timing=Timing(loss=…))",
    "logs": "Create the cluster with them: Cluster(3, logs=…)",
    "server": "Use cluster.swap(MyServer)",
    "rules": "Use cluster.switch('pre-vote', on=True)",
    "without": "Use cluster.switch('election restriction', on=False)",
}


class Cluster(Requests, Faults, Saving):
    """Raft servers that can be stepped, rewound, branched, broken and repaired.

    Every method that changes something adds a step to the tape and returns it. A step prints as one sentence.
    An action that is impossible now raises `ActionRefused` and changes nothing.

    Args:
        servers: the number of servers (named S1, S2, …), or their names.
        seed: chooses all timeouts and latencies.
        timing: durations, how often the network loses or duplicates messages, and in which regions the servers are.
        server: the class with the servers' handlers; a subclass of `Server`.
        rules: names of optional rules to turn on, such as "pre-vote"; `RULES` lists them.
        without: names of rules to turn off, such as "election restriction", to see what they are for.
        logs: for each server, the entries in its log at the start, as (term, command) pairs. All servers then
            start in the highest term of these entries.
    """

    def __init__(
        self,
        servers: int | Iterable[str] = 5,
        *,
        seed: int = 0,
        timing: Timing | None = None,
        server: type[Server] = Server,
        rules: Iterable[str] = (),
        without: Iterable[str] = (),
        logs: Mapping[str, Sequence[EntryLike]] | None = None,
    ) -> None:
        names = server_names(servers)
        seed = plain_number(seed)
        if not isinstance(seed, int):
            raise ValueError(f"the seed must be a whole number, not {seed!r}")
        if not isinstance(timing, Timing | None):
            raise ValueError(f"timing must be a Timing such as Timing(loss=0.1), not {timing!r}")
        if not (isinstance(server, type) and issubclass(server, Server)):
            raise ValueError(f"server must be a subclass of Server, not {server!r}")
        server = switched(server, on=rule_names(rules), off=rule_names(without))
        world = first_world(names, server, logs or {})
        schedule = Schedule.begin(world, seed, timing or Timing())
        check_timing(schedule.timing, names)
        super().__init__(world, schedule, origin_code(world, schedule))

    if not TYPE_CHECKING:  # with this method, mypy would accept assignments to any attribute

        def __setattr__(self, name: str, value: Any) -> None:
            if name in _INSTEAD_OF_SETTING and type(self) is Cluster:
                warn(f"Assigning to cluster.{name} does not change how the cluster runs. {_INSTEAD_OF_SETTING[name]}.")
            object.__setattr__(self, name, value)

    def lab(self, **options: Any) -> Any:
        """Show this cluster as a live picture with controls."""
        from raft_lab.view.lab.widget import Lab

        return Lab(self, **options)

    @property
    def tables(self) -> Any:
        """The cluster as pandas DataFrames: `.servers`, `.logs`, `.messages`, `.events`."""
        from raft_lab.view.tables import Tables

        return Tables(self)

    @property
    def operations(self) -> Any:
        """The requests of clients and the answers to them, up to the present step, as a `History`."""
        from raft_lab.histories.recorder import history_of

        return history_of(self)

    def timeline(self) -> Any:
        """Draw the role and term of each server over time, as a plotly figure."""
        from raft_lab.view.charts import timeline

        return timeline(self)

    def _repr_mimebundle_(self, **_: Any) -> Any:
        from raft_lab.view.picture import mimebundle

        return mimebundle(self)

    def __repr__(self) -> str:
        led = f"{self.leader} leads term {self[self.leader].current_term}" if self.leader else "no leader"
        differs = f". {self.differs}" if self.differs else ""
        return f"<Cluster of {len(self.servers)} at step {self.now.id}: {led}{differs}>"
