"""The programs of clients that a live cluster has accepted, and whose results it has not reported yet."""

from collections.abc import Callable

from raft_lab import Cluster
from raft_lab.kv.clients.clients import Clients
from raft_lab.kv.clients.process import Process

Callback = Callable[[Process], None]
"""Called with a process when its program has ended or was refused."""


class RunningPrograms:
    """Keeps each process with its callback. Use it only on the live thread."""

    def __init__(self, cluster: Cluster, clients: Clients) -> None:
        self._cluster = cluster
        self._clients = clients
        self._not_started: list[Process] = []
        self._callbacks: dict[Process, Callback] = {}

    @property
    def has_new(self) -> bool:
        """Whether some programs are waiting to be started."""
        return bool(self._not_started)

    def add(self, process: Process, callback: Callback) -> None:
        """Accept a program. It starts with the next call of `start_new`."""
        self._not_started.append(process)
        self._callbacks[process] = callback

    def start_new(self) -> None:
        """Start the programs that are waiting."""
        new = self._not_started
        self._not_started = []
        self._clients.catch_up()
        for process in new:
            self._clients.begin(process)

    def ended(self) -> list[Process]:
        """Return the processes whose results can be reported."""
        return [process for process in self._callbacks if process.done]

    def report(self, ended: list[Process]) -> None:
        """Call the callbacks of processes that have ended, unless they were stopped in the meantime."""
        for process in ended:
            callback = self._callbacks.pop(process, None)
            if callback is not None:
                callback(process)

    def stop(self, process: Process) -> None:
        """Stop a program without calling its callback."""
        with self._cluster.lock:
            self._not_started = [other for other in self._not_started if other is not process]
            self._callbacks.pop(process, None)
            self._clients.stop(process)

    def refuse(self, process: Process, error: Exception) -> None:
        """End a program with an error, and call its callback."""
        callback = self._callbacks[process]
        self.stop(process)
        process.error = error
        process.done = True
        callback(process)

    def all(self) -> list[Process]:
        """Return all processes whose results have not been reported."""
        return list(self._callbacks)
