"""Direct a cluster: choose which messages arrive, and skip the steps that its handlers make impossible."""

import contextlib
import functools
from collections.abc import Callable, Mapping
from dataclasses import replace
from typing import Self

from raft_lab.raft import Message, Server
from raft_lab.raft.messages import is_of_kind
from raft_lab.sim import step_notes
from raft_lab.sim.cluster.cluster import Cluster
from raft_lab.sim.errors import ActionRefused
from raft_lab.sim.shop.orders import Order
from raft_lab.sim.traits import ServerTraits


class Director:
    """Runs a story on a cluster, and skips the steps that the cluster's handlers make impossible.

    Every method returns the director, so that calls can be chained.

    Args:
        cluster: the cluster to direct.

    Attributes:
        cluster: that cluster.

    Example:
        >>> from raft_lab import Cluster
        >>> from raft_lab.sim.scenarios import Director
        >>> cluster = Director(Cluster(3)).elect("S1", "S2").lose_to("S3").heartbeat("S1").cluster
        >>> cluster.leader, cluster["S1"].commit_index
        ('S1', 1)
    """

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster

    def deliver(self, src: str, dst: str, kind: str | None = None) -> Self:
        """Deliver the oldest matching message that can arrive and is not held, if any. Then let all disks write.

        Args:
            src: its sender.
            dst: its receiver.
            kind: the name of its class, such as "RequestVote". None means any kind.
        """
        for message in self.cluster._free_to_arrive():
            if (message.src, message.dst) == (src, dst) and is_of_kind(message, kind):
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
        """Deliver a message, and then the oldest message in the other direction, which is usually its reply.

        Args:
            src: the sender of the message.
            dst: its receiver, which replies.
            kind: the name of the message's class, such as "RequestVote". None means any kind.
            times: how often to do this.
        """
        for _ in range(times):
            self.deliver(src, dst, kind).deliver(dst, src)
        return self

    def lose_all(self, which: Callable[[Message], bool] = lambda _: True) -> Self:
        """Lose messages in flight.

        Args:
            which: gets each message, and returns whether to lose it. By default, all are lost.
        """
        for message in self.cluster.messages:
            if which(message):
                self.cluster.drop(message)
        return self

    def lose_to(self, dst: str) -> Self:
        """Lose every message in flight to one server.

        Args:
            dst: the name of that server.
        """
        return self.lose_all(lambda m: m.dst == dst)

    def elect(self, candidate: str, *voters: str, tries: int = 3) -> Self:
        """Let a server start elections until it leads.

        Args:
            candidate: the name of that server.
            *voters: the servers that receive its requests.
            tries: how many elections it starts at most.

        Raises:
            ActionRefused: the candidate cannot start an election, for example because it has crashed.
        """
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
        """Let a server send heartbeats if it leads, and deliver everything that is in flight.

        Args:
            leader: the name of that server.
        """
        self.attempt("heartbeat", leader)
        self.cluster.deliver_all()
        return self

    def order(self, customer: str, seat: int | str, server: str, *, otherwise: str = "") -> Self:
        """Let a customer order a seat; see `order_for` for the command.

        Args:
            customer: the customer's name.
            seat: the number of the seat.
            server: the server that gets the order.
            otherwise: the command for servers that take no orders, if it is not "set seat14 Ben" or the like.
        """
        self.cluster.propose(order_for(self.cluster, customer, seat, otherwise=otherwise), server)
        return self

    def say(self, headline: str, reason: str = "") -> Self:
        """Make the present step a key step: a lab that tells this run stops there, and shows your caption.

        Up to your last key step, the lab adds none of its own. Saved runs do not keep these captions.

        Args:
            headline: what has happened since the previous key step, in a few words.
            reason: why, in one to three sentences.

        Raises:
            TypeError: one of them is not a string.
        """
        if not (isinstance(headline, str) and isinstance(reason, str)):
            raise TypeError('a caption has two texts, as in say("S2 wins.", "S3 has voted for it.")')
        step_notes.captions[self.cluster.now] = (headline, reason)
        return self

    def attempt(self, what: str, *args: object, **options: object) -> Self:
        """Call a method of the cluster, unless it is impossible now.

        Args:
            what: the name of the method, such as "crash".
            *args: its positional arguments.
            **options: its keyword arguments.
        """
        with contextlib.suppress(ActionRefused):
            getattr(self.cluster, what)(*args, **options)
        return self


def order_for(cluster: Cluster, customer: str, seat: int | str, *, otherwise: str = "") -> str:
    """Return the command with which a customer orders a seat from this cluster.

    It is "buy 14 Ben" for a `Shop`, and "set seat14 Ben" for the standard state machine. A scenario that programs know
    with another command passes that as `otherwise`. Then only a `Shop`, or a class with `takes_orders = True`, gets the
    order.
    """
    if cluster.world.is_shop:
        return str(Order("buy", str(seat), customer))
    if otherwise and not ServerTraits(cluster.world.behaviour).takes_orders:
        return otherwise
    return str(Order("set", str(seat), customer))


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


def from_now_on(cluster: Cluster, *, expecting: str = "", origin: str = "") -> Cluster:
    """Return a cluster whose step 0 is the present step of this one. Its lab can still show how that came about.

    Args:
        cluster: the cluster on which a scene was set up.
        expecting: a customer to draw at the shop's door, or ''.
        origin: the Python code that creates the new cluster.
    """
    world = cluster.world
    if expecting:
        world = replace(world, ghosts=world.ghosts.with_customers(world.customers.expecting(expecting)))
    scene = Cluster.at(world, seed=cluster.seed, timing=cluster.schedule.timing, origin=origin)
    step_notes.prologues[scene.now] = cluster.now
    return scene


def starting_point[**P](scenario: Callable[P, Cluster]) -> Callable[P, Cluster]:
    """Return the scenario without its history: its end becomes step 0, and the next move is the student's."""

    @functools.wraps(scenario)
    def prepared(*arguments: P.args, **options: P.kwargs) -> Cluster:
        cluster = scenario(*arguments, **options)
        origin = _call_as_code(scenario.__name__, arguments, options)
        return from_now_on(cluster, origin=origin)

    return prepared


def _call_as_code(scenario: str, arguments: tuple[object, ...], options: Mapping[str, object]) -> str:
    """Return the call of a scenario as Python code. A class is only named in a comment: readers may lack it."""
    numbers = [str(argument) for argument in arguments if isinstance(argument, int)]
    numbers += [f"{name}={value}" for name, value in options.items() if isinstance(value, int)]
    code = f"cluster = scenarios.{scenario}({', '.join(numbers)})"
    for argument in (*arguments, *options.values()):
        if isinstance(argument, type):
            code += f"  # with {argument.__name__}"
    return code
