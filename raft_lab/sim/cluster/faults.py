"""What the network does with messages, and how servers and links fail and recover."""

from collections.abc import Iterable
from numbers import Integral
from typing import Any

from raft_lab.raft.messages import Envelope, Message, is_of_kind
from raft_lab.raft.own_messages import USUAL_KINDS, handler_of, is_own, own_kinds
from raft_lab.sim import actions
from raft_lab.sim.arguments import microseconds, server_set, shown
from raft_lab.sim.cluster.simulation import Simulation
from raft_lab.sim.errors import ActionRefused, UnknownName
from raft_lab.sim.flights import on_open_links
from raft_lab.sim.floods import FLOOD, stop_if_endless
from raft_lab.sim.tape import Step


class Faults(Simulation):
    """The methods of `Cluster` that deliver or disturb messages, and that break or repair servers and links."""

    def deliver(self, message: Message | str, dst: str | None = None, kind: str | None = None) -> Step:
        """Let a message arrive now. The clock does not move.

        Args:
            message: one of `cluster.messages`, or the name of the server that sent it.
            dst: the name of its recipient, if the sender was named.
            kind: its kind, such as "RequestVote", if several messages are on their way between the two.

        Raises:
            ActionRefused: no such message is in flight, or several are, or its recipient cannot be reached.
            UnknownName: there is no such server.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> _ = cluster.timeout("S1")
            >>> cluster.deliver("S1", "S2")
            step 2: S2 moves to term 1 and votes for S1.
        """
        return self.perform(actions.Deliver(self._find(message, dst, kind)))

    def drop(self, message: Message | str, dst: str | None = None, kind: str | None = None) -> Step:
        """Let the network lose a message. With names, it loses all messages in flight that match them.

        Args:
            message: one of `cluster.messages`, or the name of the server that sent it.
            dst: the name of its recipient, if the sender was named; by default, any.
            kind: its kind, such as "RequestVote"; by default, any.

        Raises:
            ActionRefused: a message or its recipient is given, but no such message is in flight.
            UnknownName: there is no such server.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> _ = cluster.timeout("S1")
            >>> cluster.drop("S1", "S2")
            step 2: S1's vote request is lost on its way to S2.
            >>> _ = cluster.drop("S1")
            >>> cluster.messages
            []
        """
        if isinstance(message, str):
            self._check_sender(message)
            kind = self._name_of_kind(kind)
            matching = [m for m in self.messages if m.src == message and dst in (None, m.dst) and is_of_kind(m, kind)]
            if dst is None or len(set(matching)) > 1:  # of several copies of one message, only one is lost
                with self.as_one_change():
                    for lost in matching:
                        self.perform(actions.Drop(lost))
                    return self.now
        return self.perform(actions.Drop(self._find(message, dst, kind)))

    def duplicate(self, message: Message | str, dst: str | None = None, kind: str | None = None) -> Step:
        """Put a second copy of a message in flight.

        Args:
            message: one of `cluster.messages`, or the name of the server that sent it.
            dst: the name of its recipient, if the sender was named.
            kind: its kind, such as "RequestVote", if several messages are on their way between the two.

        Raises:
            ActionRefused: no such message is in flight, or several are.
            UnknownName: there is no such server.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> _ = cluster.timeout("S1")
            >>> cluster.duplicate("S1", "S2")
            step 2: The network makes a second copy of S1's vote request for S2.
        """
        return self.perform(actions.Duplicate(self._find(message, dst, kind)))

    def hold(self, message: Message | str, dst: str | None = None, kind: str | None = None) -> Step:
        """Keep a message in flight until it is released or delivered by hand.

        Args:
            message: one of `cluster.messages`, or the name of the server that sent it.
            dst: the name of its recipient, if the sender was named.
            kind: its kind, such as "RequestVote", if several messages are on their way between the two.

        Raises:
            ActionRefused: no such message is in flight, or several are.
            UnknownName: there is no such server.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> _ = cluster.timeout("S1")
            >>> cluster.hold("S1", "S2")
            step 2: S1's vote request will not reach S2 until you release it.
        """
        return self.perform(actions.Hold(self._find(message, dst, kind)))

    def release(self, message: Message | str, dst: str | None = None, kind: str | None = None) -> Step:
        """Let a held message arrive again when it is due.

        Args:
            message: one of `cluster.messages`, or the name of the server that sent it.
            dst: the name of its recipient, if the sender was named.
            kind: its kind, such as "RequestVote", if several messages are on their way between the two.

        Raises:
            ActionRefused: no such message is in flight, or several are.
            UnknownName: there is no such server.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> _ = cluster.timeout("S1")
            >>> _ = cluster.hold("S1", "S2")
            >>> cluster.release("S1", "S2")
            step 3: S1's vote request continues on its way to S2.
        """
        return self.perform(actions.Release(self._find(message, dst, kind)))

    def delay(self, message: Message | str, dst: str | None = None, kind: str | None = None, *, ms: float = 20) -> Step:
        """Let a message arrive later than it would have.

        Args:
            message: one of `cluster.messages`, or the name of the server that sent it.
            dst: the name of its recipient, if the sender was named.
            kind: its kind, such as "RequestVote", if several messages are on their way between the two.
            ms: by how many milliseconds.

        Raises:
            ActionRefused: no such message is in flight, or several are.
            UnknownName: there is no such server.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> _ = cluster.timeout("S1")
            >>> cluster.delay("S1", "S2", ms=100)
            step 2: S1's vote request will reach S2 100 ms later.
        """
        us = microseconds(ms, "delay")
        return self.perform(actions.Delay(self._find(message, dst, kind), us))

    def deliver_all(self, limit: int = 1000) -> Step:
        """Deliver all messages that can arrive, oldest first, and the replies to them, until none is left.

        The clock does not move, so no timer runs out meanwhile. Held messages stay in flight. So do those that cannot
        reach their server now: they can still arrive after a `restart` or `heal`.

        Args:
            limit: the largest number of messages to deliver.

        Raises:
            ActionRefused: there are still more after `limit` messages, or the servers flood each other with messages.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> _ = cluster.timeout("S1")
            >>> _ = cluster.deliver_all()
            >>> cluster.leader
            'S1'
        """
        if not isinstance(limit, Integral):
            raise ActionRefused(
                f"deliver_all takes the largest number of messages to deliver, not {shown(limit)}. "
                "To deliver a single message, use cluster.deliver('S1', 'S2')"
            )
        with self.as_one_change():
            delivered = 0
            while ready := self._free_to_arrive():
                if delivered and delivered % FLOOD == 0:
                    stop_if_endless(ready, self.now)
                if delivered >= limit:
                    raise ActionRefused(f"{limit} messages were delivered and there are still more; raise the limit?")
                self.deliver(ready[0])
                delivered += 1
            return self.now

    def _free_to_arrive(self) -> list[Message]:
        """Return the messages in flight that can reach their server and are not held, oldest first."""
        flights = on_open_links(self.schedule.flights, lambda src, dst: not self.world._why_closed(src, dst))
        return [flight.message for flight in flights if not flight.held]

    def crash(self, server: str) -> Step:
        """Stop a server. It loses everything that is not on its disk.

        The messages that it has already sent can still arrive. To lose those, too, call `cluster.drop("S1")`.

        Args:
            server: the name of a server.

        Raises:
            ActionRefused: it has already crashed.
            UnknownName: there is no such server.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> cluster.crash("S1")
            step 1: S1 crashes. Its term, vote and log are safe on disk. It forgets all the rest.
        """
        return self.perform(actions.Crash(server))

    def restart(self, server: str) -> Step:
        """Start a crashed server again, from what is on its disk.

        Messages that are still in flight can reach it, even if they were sent before the restart.

        Args:
            server: the name of a server.

        Raises:
            ActionRefused: it is running.
            UnknownName: there is no such server.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> _ = cluster.crash("S1")
            >>> cluster.restart("S1")
            step 2: S1 restarts as a follower in term 0, with no entries in its log.
        """
        return self.perform(actions.Restart(server))

    def wipe(self, server: str) -> Step:
        """Start a crashed server again under its old name, but with an empty disk. Committed entries can then be lost.

        To replace the server safely, remove it and add a new one: `cluster.reconfigure`.

        Args:
            server: the name of a server.

        Raises:
            ActionRefused: it is running.
            UnknownName: there is no such server.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> _ = cluster.crash("S1")
            >>> cluster.wipe("S1")
            step 2: S1 has lost its disk and starts again under its old name. It has forgotten its term, its vote and
            its log.
        """
        return self.perform(actions.Wipe(server))

    def pause(self, server: str) -> Step:
        """Let a server stand still until `wake`, as in a garbage-collection pause. The others go on.

        Args:
            server: the name of a server.

        Raises:
            ActionRefused: it has crashed, or is already paused.
            UnknownName: there is no such server.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> cluster.pause("S1")
            step 1: S1 is paused, for example by a long garbage collection. It keeps its state, and its messages and
            timers wait.
        """
        return self.perform(actions.Pause(server))

    def wake(self, server: str) -> Step:
        """Let a paused server go on where it stopped. What was due in the meantime now happens late.

        Args:
            server: the name of a server.

        Raises:
            ActionRefused: it is not paused.
            UnknownName: there is no such server.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> _ = cluster.pause("S1")
            >>> cluster.wake("S1")
            step 2: S1 wakes up and goes on where it stopped, in term 0.
        """
        return self.perform(actions.Wake(server))

    def cut(self, src: str, dst: str) -> Step:
        """Break a link in one direction. To break both, cut twice, or use `partition`.

        Args:
            src: the server whose messages no longer arrive.
            dst: the server at which they no longer arrive.

        Raises:
            ActionRefused: the link is already cut.
            UnknownName: there is no such server.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> cluster.cut("S1", "S2")
            step 1: The link from S1 to S2 is cut. The other direction still works.
        """
        return self.perform(actions.Cut(src, dst))

    def mend(self, src: str, dst: str) -> Step:
        """Repair a link in one direction. `heal` repairs all links.

        Args:
            src: the server whose messages arrive again.
            dst: the server at which they arrive again.

        Raises:
            ActionRefused: the link is not cut.
            UnknownName: there is no such server.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> _ = cluster.cut("S1", "S2")
            >>> cluster.mend("S1", "S2")
            step 2: The link from S1 to S2 works again.
        """
        return self.perform(actions.Mend(src, dst))

    def set_latency(self, src: str, dst: str, ms: float | None, *, one_way: bool = False) -> Step:
        """Make a link slow or fast from now on. Messages that are already in flight keep their time.

        Args:
            src: the server at one end.
            dst: the server at the other end.
            ms: how many milliseconds messages take. With None, they take the cluster's usual time again.
            one_way: whether to change only the direction from `src` to `dst`.

        Raises:
            ActionRefused: `ms` is not a possible duration.
            UnknownName: there is no such server.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> cluster.set_latency("S1", "S2", ms=100)
            step 1: New messages between S1 and S2 take 100 ms.
        """
        # In the action, 0 means the usual time. So a tiny latency must not be rounded down to it.
        us = 0 if ms is None else max(1, microseconds(ms, "set_latency"))
        return self.perform(actions.SetLatency(src, dst, us, bool(one_way)))

    def partition(self, *groups: Iterable[str]) -> Step:
        """Divide the network into groups that cannot reach each other, until `heal`.

        Args:
            *groups: the names of the servers in each group. Servers that are not named form one more group. The groups
                may also be given as one list: `cluster.partition([["S1"], ["S2", "S3"]])`.

        Raises:
            ActionRefused: there would be only one group, or a server is in two.
            UnknownName: there is no such server.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(5)
            >>> cluster.partition({"S1", "S2"})
            step 1: The network splits into {S1, S2} and {S3, S4, S5}. Only {S3, S4, S5} can still form a majority.
        """
        given = [self._names_in_group(group) for group in groups]
        is_list_of_groups = len(given) == 1 and any(_is_group(member) for member in given[0])
        if is_list_of_groups:
            given = [self._names_in_group(group) for group in given[0]]
        sides = [frozenset(self.world.server(name).id for name in group) for group in given]
        if rest := frozenset(self.servers).difference(*sides):
            sides.append(rest)
        return self.perform(actions.Partition(tuple(sides)))

    def _names_in_group(self, group: Any) -> list[Any]:
        """Return what one argument of `partition` contains."""
        if isinstance(group, str):
            return sorted(server_set(group, self.servers))
        if not _is_group(group):
            raise ActionRefused("a partition takes groups of servers: cluster.partition({'S1', 'S2'}, {'S3'})")
        return list(group)

    def heal(self) -> Step:
        """Repair all links. This ends a partition.

        Raises:
            ActionRefused: no link is broken.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> _ = cluster.partition({"S1"})
            >>> cluster.heal()
            step 2: All links work again.
        """
        return self.perform(actions.Heal())

    def _find(self, message: Message | str, dst: str | None, kind: str | None) -> Message:
        """Return the message in flight that the arguments of `deliver` mean."""
        if isinstance(message, Envelope):  # one of Raft's messages, or of a program's own types
            if dst not in (None, message.dst):
                raise ActionRefused(f"this message goes to {message.dst}, and cannot be sent to {shown(dst)} instead")
            if kind is not None and not is_of_kind(message, getattr(kind, "__name__", kind)):
                raise ActionRefused(f"the kind of this message is {type(message).__name__}, and not {shown(kind)}")
            return message
        if dst is None:
            example = "as two arguments such as 'S1', 'S2'"
            raise ActionRefused(f"name one of cluster.messages, or its two servers {example}, not {shown(message)}")
        return self._only_message(message, dst, self._name_of_kind(kind))

    def _only_message(self, src: Any, dst: Any, kind: str | None) -> Message:
        """Return the one message in flight from `src` to `dst`, of this kind if one is given. Copies count once."""
        self.world.server(src)  # these raise an error for an unknown name
        self.world.server(dst)
        flights = on_open_links(self.schedule.flights, lambda *link: link == (src, dst))
        on_this_link = dict.fromkeys(flight.message for flight in flights)
        matching = [message for message in on_this_link if is_of_kind(message, kind)]
        if len(matching) == 1:
            return matching[0]
        wanted = f"{kind or 'message'} from {src} to {dst}"
        if not matching:
            raise ActionRefused(f"no {wanted} is in flight; cluster.messages lists those that are")
        listed = "; ".join(map(str, matching))
        raise ActionRefused(f"{len(matching)} different messages match {wanted}; choose one of them: {listed}")

    def _check_sender(self, name: str) -> None:
        """Raise `UnknownName` unless this is a server. For the kind of a message, say how to drop that."""
        senders = [m.src for m in self.messages if type(m).__name__ == name]
        if senders and name not in self.world.servers:
            raise UnknownName(f"name the sender first, as in cluster.drop({senders[0]!r}, kind={name!r})")
        self.world.server(name)

    def _name_of_kind(self, kind: Any) -> str | None:
        """Return the name of a kind of message that was given by its name or as a class. None stays None."""
        name: str | None = getattr(kind, "__name__", kind)
        if name in (None, *USUAL_KINDS):
            return name
        own = {cls.__name__ for cls in own_kinds() if hasattr(self.world.behaviour, handler_of(cls.__name__))}
        own |= {type(message).__name__ for message in self.world.network if is_own(message)}
        names = [*USUAL_KINDS, *sorted(own)]
        if name not in names:
            raise ActionRefused(f"there is no kind of message {shown(name)}; the kinds are {', '.join(names)}")
        return name


def _is_group(value: object) -> bool:
    return isinstance(value, Iterable) and not isinstance(value, str)
