"""Run a real cluster of etcd on this machine, cause failures in it, and collect what its members write."""

from __future__ import annotations

import json
import shutil
import signal
import subprocess
import time
from collections.abc import Callable
from pathlib import Path
from threading import Thread
from typing import Any

from kv.real_etcd import local_url

MAX_WAIT_S = 30  # for anything that a cluster does


class Recorded:
    """A cluster whose members run as separate processes. `lines` is what they wrote."""

    def __init__(self, programs: Path, logger: str, folder: Path) -> None:
        self.lines: list[str] = []
        self._programs, self._logger, self.folder = programs, logger, folder
        self._urls = {f"etcd-{number}": (local_url(), local_url()) for number in range(3)}
        self._running: dict[str, subprocess.Popen[str]] = {}
        self._readers: list[Thread] = []

    def start(self, *names: str, state: str = "existing") -> None:
        members = ",".join(f"{name}={peers}" for name, (_, peers) in self._urls.items())
        for name in names:
            clients, peers = self._urls[name]
            process = subprocess.Popen(
                ["etcd", f"--name={name}", f"--data-dir={name}.etcd", f"--logger={self._logger}",
                 f"--listen-client-urls={clients}", f"--advertise-client-urls={clients}",
                 f"--listen-peer-urls={peers}", f"--initial-advertise-peer-urls={peers}",
                 f"--initial-cluster={members}", f"--initial-cluster-state={state}"],
                executable=self._programs / "etcd", cwd=self.folder, env={},
                stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True,
            )  # fmt: skip
            self._running[name] = process
            self._readers.append(Thread(target=self._read, args=(name, process)))
            self._readers[-1].start()

    @property
    def names(self) -> list[str]:
        return [*self._urls]

    @property
    def running(self) -> list[str]:
        return [*self._running]

    def _read(self, name: str, process: subprocess.Popen[str]) -> None:
        assert process.stderr
        for line in process.stderr:
            self.lines.append(f"{name}  | {line}")

    def stop(self, *names: str, kill: bool = False) -> None:
        for name in names:
            self._running[name].send_signal(signal.SIGKILL if kill else signal.SIGTERM)
        for name in names:
            self.stops_by_itself(name)

    def stops_by_itself(self, name: str) -> None:
        self._running[name].wait(MAX_WAIT_S)
        del self._running[name]

    def has_exited(self, name: str) -> bool:
        return self._running[name].poll() is not None

    def pause(self, *names: str, seconds: float) -> None:
        for name in names:
            self._running[name].send_signal(signal.SIGSTOP)
        time.sleep(seconds)
        for name in names:
            self._running[name].send_signal(signal.SIGCONT)

    def close(self) -> None:
        for process in self._running.values():
            process.send_signal(signal.SIGCONT)
            process.kill()
            process.wait(MAX_WAIT_S)
        for reader in self._readers:
            reader.join()

    def ctl(self, *arguments: str) -> str:
        endpoints = ",".join(self._urls[name][0] for name in self._running)
        command = [self._programs / "etcdctl", f"--endpoints={endpoints}", *arguments]
        done = subprocess.run(
            command, env={"ETCDCTL_API": "3"}, capture_output=True, text=True, timeout=MAX_WAIT_S, check=False
        )
        return done.stdout

    def write(self) -> None:
        """Write three keys."""
        for number in range(3):
            eventually(lambda number=number: "OK" in self.ctl("put", f"key{number}", "value"))

    def leader(self) -> str:
        """Return the leader's name, once all running members agree."""

        def agreed() -> str | None:
            status = json.loads(self.ctl("endpoint", "status", "--write-out=json") or "[]")
            names = {clients: name for name, (clients, _) in self._urls.items()}
            ids = {one["Status"]["header"]["member_id"]: names[one["Endpoint"]] for one in status}
            leaders = {one["Status"].get("leader") for one in status}
            return ids.get(leaders.pop()) if len(leaders) == 1 and len(status) == len(self._running) else None

        return eventually(agreed)

    def followers(self) -> list[str]:
        leader = self.leader()
        return sorted(self._running.keys() - {leader})

    def member_id(self, name: str) -> str:
        peers = self._urls[name][1]
        return next(line.split(",")[0] for line in self.ctl("member", "list").splitlines() if peers in line)

    def move_leader(self, name: str) -> None:
        """Hand leadership over to this member."""
        member_id = self.member_id(name)
        eventually(lambda: self.ctl("move-leader", member_id) and self.leader() == name)

    def add(self, name: str) -> None:
        """Add a member as a learner, and promote it when it has caught up."""
        self._urls[name] = (local_url(), local_url())
        added = ("member", "add", name, f"--peer-urls={self._urls[name][1]}", "--learner")
        eventually(lambda: self.ctl(*added))
        self.start(name)
        eventually(lambda: "promoted" in self.ctl("member", "promote", self.member_id(name)))

    def remove(self, name: str) -> None:
        member_id = self.member_id(name)
        eventually(lambda: self.ctl("member", "remove", member_id))
        self.stops_by_itself(name)
        del self._urls[name]

    def wipe(self, *names: str) -> None:
        time.sleep(1.5)  # in etcd's text format, the times of most lines are whole seconds
        for name in names:
            shutil.rmtree(self.folder / f"{name}.etcd")


def eventually(question: Callable[[], Any]) -> Any:
    """Ask until there is an answer."""
    deadline = time.monotonic() + MAX_WAIT_S
    while time.monotonic() < deadline:
        if answer := question():
            return answer
        time.sleep(0.1)
    raise TimeoutError(question)
