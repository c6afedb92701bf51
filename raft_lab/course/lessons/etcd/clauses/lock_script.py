"""Play a run about a lock and its lease. A panel's time axis shows both, as the members have stored them."""

from collections.abc import Callable, Iterator
from itertools import groupby

from raft_lab.course.clauses.panel_facts import Bar, BarKind, Stopwatches
from raft_lab.course.lessons.etcd.clauses.store_script import STORE_COLOUR, StoreScript
from raft_lab.kv.store.store import GrantedLease
from raft_lab.sim import World
from raft_lab.sim.leading import newest_leader

BENS_LEASE = 1
"""The id of the lease that the axis shows."""


_SECOND_US = 1_000_000
_DOWN = "down"


class LockScript(StoreScript):
    """A script in which Ben's worker takes the key "lock" at 0 s."""

    key = (
        "A box is a key, with the revision that last wrote it. "
        "White bars: Ben’s lease, from each renewal on. Blue bars: who has the lock in etcd."
    )

    def stopwatches(self) -> Stopwatches:
        lanes = {f"{member}’s lock": member for member in self.members} or {"lock": self.cluster.leader}
        locks = [bar for lane, member in lanes.items() for bar in self._lock_bars(lane, member)]
        return Stopwatches((*self._lease_bars(), *locks), self._now_s, "s")

    @property
    def _now_s(self) -> float:
        return self.cluster.time_ms / 1000

    def _periods[T](self, fact: Callable[[World], T]) -> list[tuple[T, float, float]]:
        """Return each value that a fact has had so far, with the seconds at which it began and ended."""
        changes = [
            (value, next(steps).schedule.now_us / _SECOND_US)
            for value, steps in groupby(self.cluster.history, lambda step: fact(step.world))
        ]
        ends = [*(start for _, start in changes[1:]), self._now_s]
        return [(value, start, end) for (value, start), end in zip(changes, ends, strict=True)]

    def _lease_bars(self) -> Iterator[Bar]:
        """Yield a bar for each renewal. The last one reaches to the deadline, unless the lease has ended before it."""
        periods = self._periods(_bens_lease)
        *earlier, (lease, start, end) = [(lease, start, end) for lease, start, end in periods if lease]
        for deadline_us, group in groupby(earlier, lambda period: period[0].deadline_us):
            same = list(group)
            if deadline_us == lease.deadline_us:  # only its keys have changed since
                start = same[0][1]
            else:
                yield Bar("lease", "", same[0][1], same[-1][2])
        deadline = lease.deadline_us / _SECOND_US
        is_gone = periods[-1][0] is None
        if is_gone and end < deadline:
            yield Bar("lease", "ended early", start, end)
        else:
            yield Bar("lease", "with key" if lease.keys else "key not attached", start, deadline)

    def _lock_bars(self, lane: str, member: str) -> Iterator[Bar]:
        def holder(world: World) -> str:
            keys: dict[str, str] = world.servers[member].machine.data.shown()
            return _DOWN if member in world.crashed else keys.get("lock", "")

        for name, start, end in self._periods(holder):
            if name:
                yield Bar(lane, name, start, end, BarKind.FAULT if name == _DOWN else BarKind.WORK, STORE_COLOUR)


def _bens_lease(world: World) -> GrantedLease | None:
    """Return Ben's lease as the leader knows it. Between two leaders, ask S2, which is the next one."""
    member = newest_leader(world) or world.servers["S2"]
    lease: GrantedLease | None = member.machine.data.leases.get(BENS_LEASE)
    return lease
