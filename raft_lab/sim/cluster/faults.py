"""What the network does with messages, and how servers and links fail and recover."""

from collections.abc import Iterable
from numbers import Integral
from typing import Any

from raft_lab.raft.messages import MESSAGE_TYPES, Message
from raft_lab.sim import actions
from raft_lab.sim.arguments import microseconds, server_set, shown
from raft_lab.sim.cluster.simulation import Simulation
from raft_lab.sim.errors import ActionRefused
from raft_lab.sim.tape import Step


class Faults(Simulation):
    """Messages are named by their two ends, and by their kind where that is not enough."""

    def deliver(self, message: Message | str, dst: str | None = None, kind: str | None = None) -> Step:
        """Deliver a message: one of `cluster.messages`, or the one from one server to another (of a kind, if given)."""
        return self.perform(actions.Deliver(self._find(message, dst, kind)))

    def drop(self, message: Message | str, dst: str | None = None, kind: str | None = None) -> Step:
        """Lose a message, named as for `deliver`."""
        return self.perform(actions.Drop(self._find(message, dst, kind)))

    def duplicate(self, message: Message | str, dst: str | None = None, kind: str | None = None) -> Step:
        """Put a second copy of a message in flight, named as for `deliver`."""
        return self.perform(actions.Duplicate(self._find(message, dst, kind)))

    def hold(self, message: Message | str, dst: str | None = None, kind: str | None = None) -> Step:
        """Keep a message in flight until it is released or delivered by hand. It is named as for `deliver`."""
        return self.perform(actions.Hold(self._find(message, dst, kind)))

    def release(self, message: Message | str, dst: str | None = None, kind: str | None = None) -> Step:
        """Let a held message arrive again when it is due. It is named as for `deliver`."""
        return self.perform(actions.Release(self._find(message, dst, kind)))

    def delay(self, message: Message | str, dst: str | None = None, kind: str | None = None, *, ms: float = 20) -> Step:
        """Let a message, named as for `deliver`, arrive `ms` milliseconds later than it would have."""
        us = microseconds(ms, "delay")
        return self.perform(actions.Delay(self._find(message, dst, kind), us))

    def deliver_all(self, limit: int = 1000) -> Step:
        """Deliver all messages that can arrive, oldest first, and the replies to them, until none is left.

        If there are still more after `limit` messages, raise `ActionRefused`.
        """
        if not isinstance(limit, Integral):
            raise ActionRefused(
                f"deliver_all takes the largest number of messages to deliver, not {shown(limit)}. "
                "To deliver a single message, use cluster.deliver('S1', 'S2')"
            )
        with self.as_one_change():
            delivered = 0
            while ready := [m for m in self.messages if self.world.blocked(m) is None]:
                if delivered >= limit:
                    raise ActionRefused(f"{limit} messages were delivered and there are still more; raise the limit?")
                self.deliver(ready[0])
                delivered += 1
            return self.now

    def crash(self, server: str) -> Step:
        """Stop the server. It loses everything that is not on its disk."""
        return self.perform(actions.Crash(server))

    def restart(self, server: str) -> Step:
        """Start a crashed server again, from what is on its disk."""
        return self.perform(actions.Restart(server))

    def wipe(self, server: str) -> Step:
        """Start a crashed server again under its old name, but with an empty disk. Committed entries can then be lost.

        To replace the server safely, remove it and add a new one: `cluster.reconfigure`.
        """
        return self.perform(actions.Wipe(server))

    def pause(self, server: str) -> Step:
        """Let the server stand still until `wake`, as in a garbage-collection pause. The others go on."""
        return self.perform(actions.Pause(server))

    def wake(self, server: str) -> Step:
        """Let a paused server go on where it stopped. What was due in the meantime now happens late."""
        return self.perform(actions.Wake(server))

    def cut(self, src: str, dst: str) -> Step:
        """Break the link from `src` to `dst`. The other direction is not affected."""
        return self.perform(actions.Cut(src, dst))

    def mend(self, src: str, dst: str) -> Step:
        """Repair the link from `src` to `dst`."""
        return self.perform(actions.Mend(src, dst))

    def set_latency(self, src: str, dst: str, ms: float | None, *, one_way: bool = False) -> Step:
        """Make a link slow or fast: from now on, messages between the two servers take `ms` milliseconds.

        With `ms=None`, they take the cluster's usual time again. `one_way` changes only those from `src` to `dst`.
        Messages that are already in flight keep their time.
        """
        us = 0 if ms is None else max(1, microseconds(ms, "set_latency"))
        return self.perform(actions.SetLatency(src, dst, us, bool(one_way)))

    def partition(self, *groups: Iterable[str]) -> Step:
        """Divide the network into groups that cannot reach each other. Servers that are not named form one more group.

        For example `cluster.partition({"S1", "S2"}, {"S3", "S4", "S5"})`, or just `cluster.partition({"S1"})`.
        The groups may also be given as one list: `cluster.partition([["S1"], ["S2", "S3"]])`.
        """
        given = [self._members(group) for group in groups]
        if len(given) == 1 and any(_is_group(member) for member in given[0]):
            given = [self._members(group) for group in given[0]]
        for group in given:
            for name in group:
                self.world.server(name)
        sides = tuple(frozenset(group) for group in given)
        rest = frozenset(self.servers).difference(*sides)
        return self.perform(actions.Partition((*sides, rest) if rest else sides))

    def _members(self, group: Any) -> list[Any]:
        """Return what one argument of `partition` contains."""
        if isinstance(group, str):
            return sorted(server_set(group, self.servers))
        if not _is_group(group):
            raise ActionRefused("a partition takes groups of servers: cluster.partition({'S1', 'S2'}, {'S3'})")
        return list(group)

    def heal(self) -> Step:
        """Repair all links."""
        return self.perform(actions.Heal())

    def _find(self, message: Message | str, dst: str | None, kind: str | None) -> Message:
        """Return the message in flight that the arguments of `deliver` mean."""
        if isinstance(message, MESSAGE_TYPES):
            if dst not in (None, message.dst):
                raise ActionRefused(f"this message goes to {message.dst}, and cannot be sent to {shown(dst)} instead")
            return message
        kinds = [message_type.__name__ for message_type in MESSAGE_TYPES]
        kind = getattr(kind, "__name__", kind)  # the class is as good as its name
        if kind is not None and kind not in kinds:
            raise ActionRefused(f"there is no kind of message {shown(kind)}; the kinds are {', '.join(kinds)}")
        if dst is None and kind is None:
            example = "cluster.deliver('S1', 'S2')"
            raise ActionRefused(f"name one of cluster.messages, or its two servers: {example}, not {shown(message)}")
        for name in (message, dst):
            self.world.server(name)  # type: ignore[arg-type]
        found = [m for m in dict.fromkeys(self.messages) if (m.src, m.dst) == (message, dst)]
        found = [m for m in found if kind in (None, type(m).__name__)]
        if len(found) == 1:
            return found[0]
        wanted = f"{kind or 'message'} from {message} to {dst}"
        if not found:
            raise ActionRefused(f"no {wanted} is in flight; cluster.messages lists those that are")
        listed = "; ".join(map(str, found))
        raise ActionRefused(f"{len(found)} different messages match {wanted}; choose one of them: {listed}")


def _is_group(value: object) -> bool:
    return isinstance(value, Iterable) and not isinstance(value, str)
