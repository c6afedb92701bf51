"""Wait in the queue of a lock or an election, and notice when the wait would never end.

While a cell waits, no other cell runs. So if another client of the same notebook holds the lock, and keeps its lease
alive, nobody can release it.
"""

from raft_lab.kv.clients.clients import Clients
from raft_lab.kv.clients.process import Process
from raft_lab.kv.clients.watch import committed_store
from raft_lab.kv.protocol.keys import shown
from raft_lab.kv.protocol.responses import LeaseKeepAliveResponse
from raft_lab.sim import ActionRefused


def wait_in_queue(clients: Clients, waiter: Process, name: str | bytes) -> None:
    """Let time pass until the process `waiter`, which has asked for the lock or the election `name`, has ended.

    Raises:
        ActionRefused: its turn does not come.
    """
    quiet_since_us = clients.now_us

    def is_over() -> bool:
        nonlocal quiet_since_us
        if _can_a_program_release(clients):
            quiet_since_us = clients.now_us
        return waiter.done or _was_key_before_renewed(clients, waiter, quiet_since_us)

    try:
        clients.run_until(is_over)
    except ActionRefused as error:
        raise ActionRefused(f"this client has not got its turn for {name!r}: {error}") from None
    if waiter.watch is not None and not waiter.done:
        raise ActionRefused(
            f"{name!r} is taken, and this client would wait forever. The key {shown(waiter.watch.request.key)} is "
            "ahead in the queue, and its lease is kept alive. A lock becomes free when its `with` block ends, and an "
            "election when its leader calls resign()"
        )


def _can_a_program_release(clients: Clients) -> bool:
    """Return whether a user's program is running that does more than wait in a queue or renew a lease."""
    users_processes = (process for process in clients.processes if clients._belongs_to_user(process.caller))
    return any(process._library_program not in ("acquire", "keep_alive") for process in users_processes)


def _was_key_before_renewed(clients: Clients, waiter: Process, since_us: int) -> bool:
    """Return whether the key before the waiter is still there, after a renewal of its lease since this time.

    Any deletion that was sent earlier is before that renewal in the log, so it cannot be on its way.
    """
    if waiter.watch is None:
        return False
    key_before = committed_store(clients.cluster.world).keys.get(waiter.watch.request.key)
    if key_before is None:
        return False
    return any(_has_renewed(process, key_before.lease, since_us) for process in clients.processes)


def _has_renewed(process: Process, lease: int, since_us: int) -> bool:
    call = process.caller.call
    if call is None or call.begun_us <= since_us or not isinstance(call.outcome, LeaseKeepAliveResponse):
        return False
    return call.outcome.id == lease and call.outcome.ttl > 0
