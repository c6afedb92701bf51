"""Wait in the queue of a lock or an election, and notice when the wait would never end.

While a cell waits, no other cell runs. So if another client of the same notebook holds the lock, and keeps its lease
alive, nobody can release it.
"""

from raft_lab.kv.clients.clients import Clients
from raft_lab.kv.clients.process import Process
from raft_lab.kv.protocol.keys import shown
from raft_lab.kv.protocol.responses import LeaseKeepAliveResponse
from raft_lab.sim import ActionRefused


def wait_in_queue(clients: Clients, waiter: Process, name: str | bytes) -> None:
    """Let time pass until the process `waiter`, which has asked for the lock or the election `name`, has ended.

    Raises:
        ActionRefused: its turn does not come.
    """
    since_us = clients.now_us
    try:
        clients.run_until(lambda: waiter.done or _waits_in_vain(clients, waiter, since_us))
    except ActionRefused as error:
        raise ActionRefused(f"this client has not got its turn for {name!r}: {error}") from None
    if waiter.watch is not None and not waiter.done:
        raise ActionRefused(
            f"this client cannot get its turn for {name!r}, because another client came first and keeps its lease "
            f"alive. That client has the key {shown(waiter.watch.request.key)}. Let it give way first: end its `with` "
            "block for a lock, or call resign() for an election"
        )


def _waits_in_vain(clients: Clients, waiter: Process, since_us: int) -> bool:
    """Return whether the key before the waiter was renewed during the wait, and no program could delete it."""
    watch = waiter.watch
    if watch is None or watch.server is None:
        return False
    key_before = clients.cluster[watch.server].machine.data.keys.get(watch.request.key)
    if key_before is None:
        return False
    users_processes = [process for process in clients.processes if clients._belongs_to_user(process.caller)]
    only_wait_and_renew = all(process._library_program in ("acquire", "keep_alive") for process in users_processes)
    return only_wait_and_renew and any(_has_renewed(process, key_before.lease, since_us) for process in users_processes)


def _has_renewed(process: Process, lease: int, since_us: int) -> bool:
    call = process.caller.call
    if call is None or call.begun_us < since_us or not isinstance(call.outcome, LeaseKeepAliveResponse):
        return False
    return call.outcome.id == lease and call.outcome.ttl > 0
