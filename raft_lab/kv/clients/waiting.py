"""Notice when a program waits for a change that cannot come, and say why.

While a cell waits, no other cell runs. So only three things can change the store: the programs that are running, the
entries that are not committed yet, and the leases that expire. If none of these can end a wait, it is hopeless.
"""

from raft_lab.kv.clients.concurrency import queue_prefix
from raft_lab.kv.clients.forwarding import ForwardingCaller, leader_for, reaches
from raft_lab.kv.clients.members import members_of
from raft_lab.kv.clients.process import Process
from raft_lab.kv.clients.replaying import Replaying
from raft_lab.kv.clients.watch import Watch, committed_store
from raft_lab.kv.protocol.keys import prefix_end, shown
from raft_lab.kv.store.store import GrantedLease, Store
from raft_lab.raft import State
from raft_lab.sim import ActionRefused
from raft_lab.sim.leading import can_work, newest_leader
from raft_lab.sim.world import World

MAX_STEPS = 100_000
"""How many steps a call waits at most."""

_LONGEST_PAUSE_US = 5_000_000  # between two looks, for clusters whose elections are all started by hand
_ROOM_FOR_CALM = 2  # a cluster may need fewer steps a second later on, when its requests have been answered


class Lookout:
    """Finds out whether the process `waiter` waits for a watch in vain.

    It looks at the cluster once in two election timeouts. A message that is on its way may still bring the change, so
    a wait is hopeless only if two looks in a row find a cause, under the same leader.
    """

    def __init__(self, clients: Replaying, waiter: Process) -> None:
        self._clients = clients
        self._waiter = waiter
        self._steps = 0
        self._last_look = (0, clients.now_us)  # after how many steps, and when
        self._reach_us = 0  # how much time the remaining steps can cover at most
        self._suspected_in_term: int | None = None

    def is_over(self) -> bool:
        """Return whether the process has ended. Call this before each step.

        Raises:
            ActionRefused: the wait is hopeless, or has had all its steps.
        """
        if self._waiter.done:
            return True
        self._steps += 1
        cause, watch, name = self._look(), self._waiter.watch, self._waiter._queue_name
        if watch is not None and name is not None and self._steps >= MAX_STEPS:
            cause = f"After {MAX_STEPS:,} steps, the key {shown(watch.request.key)} is still ahead in the queue"
            cause = _key_without_lease(name, watch, committed_store(self._clients.heard.world)) or cause
        if watch is None or not cause:
            return False
        if name is None:
            raise ActionRefused(f"this program waits in vain for its {watch.request}. {cause}")
        raise ActionRefused(f"this client does not get its turn for {name!r}. {cause}")

    def _look(self) -> str:
        """Look at the cluster if that is due. Return why the wait is hopeless, or ''."""
        now = self._clients.heard
        steps_then, then_us = self._last_look
        passed_us = now.schedule.now_us - then_us
        _, election_timeout_us = now.schedule.timing.election_timeout_us
        if passed_us < min(2 * election_timeout_us, _LONGEST_PAUSE_US):
            return ""
        self._last_look = (self._steps, now.schedule.now_us)
        at_this_pace_us = (MAX_STEPS - self._steps) * passed_us // (self._steps - steps_then)
        self._reach_us = _ROOM_FOR_CALM * at_this_pace_us
        cause = self._find_cause(now.world)
        term = now.world.ghosts.committed.last_term
        is_confirmed = term == self._suspected_in_term
        self._suspected_in_term = term if cause else None
        return cause if is_confirmed else ""

    def _find_cause(self, world: World) -> str:
        watch = self._waiter.watch
        if watch is None or not all(map(_only_waits_or_renews, self._programs_that_count())):
            return ""
        leader = newest_leader(world)
        if leader is None or not can_work(leader, world):
            obstacle = world._obstacle_to_election()
            return f"Nothing can be committed: {obstacle}" if obstacle else ""
        if leader.last_applied < leader.log.last_index:
            return ""
        if silence := _why_silent(watch, leader, world):
            return f"Its watch gets no changes, because {silence}"
        store: Store = leader.machine.data
        name = self._waiter._queue_name
        if watch.revision < store.revision:
            return ""
        blocked = "" if name is None else _key_without_lease(name, watch, store)
        if blocked and all(map(_only_queues_or_renews, self._programs_that_count())):
            return blocked  # no expiry can help, because none of these programs would delete that key
        if self._will_a_watched_key_expire(leader):
            return ""
        if name is None:
            return "No other program is running, and none of these keys will expire soon"
        return blocked or self._why_lease_stays(watch.request.key, leader)

    def _programs_that_count(self) -> list[Process]:
        """Return the processes that could end the wait. Pods never rest, but they leave locks and elections alone."""
        clients = self._clients
        if clients.elections and self._waiter._queue_name is not None:
            return [process for process in clients.processes if clients._belongs_to_user(process.caller)]
        return clients.processes

    def _will_a_watched_key_expire(self, leader: State) -> bool:
        """Return whether an expiry will wake any program in time. That program could then end this wait."""
        watches = [process.watch for process in self._programs_that_count() if process.watch is not None]
        for lease in leader.machine.data.leases.values():
            is_watched = any(_is_in_range(key, watch) for key in lease.keys for watch in watches)
            if is_watched and not self._is_kept_alive(lease, leader) and self._left_us(lease, leader) < self._reach_us:
                return True
        return False

    def _left_us(self, lease: GrantedLease, leader: State) -> int:
        """Return how long a lease lasts from now on. Its deadline is by the leader's clock."""
        timing = self._clients.heard.schedule.timing
        return timing.lasts(leader.id, lease.deadline_us - timing.local(leader.id, self._clients.now_us))

    def _is_kept_alive(self, lease: GrantedLease, leader: State) -> bool:
        """Return whether a lease's next renewal is due before it expires, and can reach the leader."""
        expires_us = self._clients.now_us + self._left_us(lease, leader)
        for process in self._clients.processes:
            if process._renewed_lease == lease.id and process.wakes_us is not None and process.wakes_us < expires_us:
                member = process.caller.member if isinstance(process.caller, ForwardingCaller) else None
                if leader_for(self._clients.heard.world, member) == leader.id:
                    return True
        return False

    def _why_lease_stays(self, watched_key: bytes, leader: State) -> str:
        """Say why the lease of the key before the waiter does not end."""
        store: Store = leader.machine.data
        watched = store.keys.get(watched_key)
        if watched is None:
            return ""
        lease = store.leases[watched.lease]
        if self._is_kept_alive(lease, leader):
            return (
                f"The key {shown(watched_key)} is ahead in the queue, and its lease is kept alive forever. A lock "
                "becomes free when its `with` block ends, and an election when its leader calls resign()"
            )
        return (
            f"The key {shown(watched_key)} is ahead in the queue, and its lease lasts another "
            f"{self._left_us(lease, leader) / 1e6:,.0f} s. That takes more than the {MAX_STEPS:,} steps for which a "
            "call waits. Revoke that lease, or delete the key"
        )


def _key_without_lease(name: str | bytes, watch: Watch, store: Store) -> str:
    """Name a key that is ahead in the queue of a lock or an election, and never expires. Return '' if there is none."""
    prefix, watched = queue_prefix(name), store.keys.get(watch.request.key)
    for kv in store.keys.between(prefix, prefix_end(prefix)):
        if not kv.lease and watched is not None and kv.create_revision <= watched.create_revision:
            return (
                f"The key {shown(kv.key)} is ahead in the queue, and has no lease, so it never expires. Every key "
                f"that begins with {shown(prefix)} is part of the queue. Delete that key, or choose another name"
            )
    return ""


def _only_queues_or_renews(process: Process) -> bool:
    return process._queue_name is not None or process._renewed_lease is not None


def _only_waits_or_renews(process: Process) -> bool:
    return process.watch is not None or process._renewed_lease is not None


def _is_in_range(key: bytes, watch: Watch) -> bool:
    return watch._begin <= key and (watch._end is None or key < watch._end)


def _why_silent(watch: Watch, leader: State, world: World) -> str:
    """Return why a watch cannot hear what the leader commits, or ''."""
    member = watch.server or watch.servers[0]
    if member not in members_of(world):
        return f"{member} is not a member of the cluster"
    if standstill := world.standstill(member):
        return standstill
    has_missed_a_change = watch.revision < leader.machine.data.revision
    if has_missed_a_change and not reaches(world, member, leader.id):
        return f"its member {member} is cut off from the leader, {leader.id}. Call cluster.heal() first"
    return ""
