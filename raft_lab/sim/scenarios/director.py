"""Direct a cluster: choose which messages arrive, and skip the steps that its handlers make impossible."""

import contextlib
import functools
from collections.abc import Callable
from typing import ParamSpec, Self

from raft_lab.raft import Message, Server
from raft_lab.sim.cluster.cluster import Cluster
from raft_lab.sim.errors import ActionRefused

_P = ParamSpec("_P")


class Director:
    """Runs a story on a cluster. Every method returns the director, so that calls can be chained."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster

    def deliver(self, src: str, dst: str, kind: str | None = None) -> Self:
        """Deliver the oldest message from `src` to `dst` (of this kind, if given) that can arrive, if there is one."""
        for message in self.cluster.messages:
            fits = (message.src, message.dst) == (src, dst) and kind in (None, type(message).__name__)
            if fits and self.cluster.world.blocked(message) is None:
                self.cluster.deliver(message)
                break
        return self.write()

    def write(self) -> Self:
        """Finish all pending writes to disks (rule "slow disk")."""
        for name in self.cluster.servers:
            if self.cluster[name].disk is not None and name not in self.cluster.world.crashed:
                self.cluster.write_disk(name)
        return self

    def ask(self, src: str, dst: str, kind: str | None = None, times: int = 1) -> Self:
        """Deliver a message and then the reply to it, and do this `times` times."""
        for _ in range(times):
            self.deliver(src, dst, kind).deliver(dst, src)
        return self

    def lose_all(self, which: Callable[[Message], bool] = lambda _: True) -> Self:
        """Lose every message in flight, or those for which `which` is true."""
        for message in self.cluster.messages:
            if which(message):
                self.cluster.drop(message)
        return self

    def lose_to(self, dst: str) -> Self:
        """Lose every message in flight to `dst`."""
        return self.lose_all(lambda m: m.dst == dst)

    def elect(self, candidate: str, *voters: str, tries: int = 3) -> Self:
        """Let `candidate` start elections until it leads. Only `voters` receive its requests."""
        for _ in range(tries):
            if self.cluster[candidate].is_leader:
                break
            self.cluster.timeout(candidate)
            self.write()
            for kind in ("PreVote", "RequestVote"):
                for voter in voters:
                    self.ask(candidate, voter, kind)
        return self

    def heartbeat(self, leader: str) -> Self:
        """Let `leader` send heartbeats if it leads, and deliver everything that is in flight."""
        self.attempt("heartbeat", leader)
        self.cluster.deliver_all()
        return self

    def attempt(self, what: str, *args: object, **options: object) -> Self:
        """Call the method `what` of the cluster, unless it is impossible now."""
        with contextlib.suppress(ActionRefused):
            getattr(self.cluster, what)(*args, **options)
        return self


def led_by_s1(servers: int, server: type[Server], *, seed: int = 1) -> Cluster:
    """Return a cluster in which all servers have just elected S1."""
    cluster = Cluster(servers, seed=seed, server=server)
    Director(cluster).elect("S1", *cluster.servers[1:])
    cluster.deliver_all()
    return cluster


def continued_by(server: type[Server], cluster: Cluster) -> Cluster:
    """Return `cluster`, with `server` handling all further events. Everything before that is always standard Raft."""
    if server is not Server:
        cluster.swap(server)
    return cluster


def committed(cluster: Cluster, *commands: str) -> Cluster:
    """Let S1 commit these commands and all that it has appended before, and tell all servers."""
    for command in commands:
        cluster.propose(command, "S1")
    cluster.deliver_all()
    return Director(cluster).heartbeat("S1").cluster


def starting_point(scenario: Callable[_P, Cluster]) -> Callable[_P, Cluster]:
    """Return the scenario without its history: its end becomes step 0, and the next move is the student's."""

    @functools.wraps(scenario)
    def prepared(*arguments: _P.args, **options: _P.kwargs) -> Cluster:
        cluster = scenario(*arguments, **options)
        numbers = ", ".join(str(one) for one in arguments if isinstance(one, int))
        servers = [one.__name__ for one in (*arguments, *options.values()) if isinstance(one, type)]
        origin = f"cluster = scenarios.{scenario.__name__}({numbers})"
        origin += "".join(f"  # with {name}" for name in servers)
        return Cluster.at(cluster.world, seed=cluster.seed, timing=cluster.schedule.timing, origin=origin)

    return prepared
