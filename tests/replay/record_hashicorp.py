"""Record the logs of real clusters of Consul, Nomad and Vault, and of the library hashicorp/raft on its own.

Run it on Linux in the folder tests/, with a program, and the names of runs if you want only some:

    python -m replay.record_hashicorp /path/to/nomad
    python -m replay.record_hashicorp /path/to/vault healthy majority_lost

    GO111MODULE=off GOPATH=/usr/share/gocode go build -o library replay/hashicorp_server.go
    python -m replay.record_hashicorp ./library

conda-forge has Consul 1.7.3, Nomad 1.11.3 and Vault 2.0.1. Debian's packages golang-github-hashicorp-raft-dev and
golang-github-hashicorp-raft-boltdb-dev have the library in version 1.1.2, which has no pre-vote yet.

Each run becomes a file in `hashicorp_clusters/`, named after what happened, the program and the format. Its lines are
in the order in which the servers wrote them, and begin with a server's name, as `docker compose logs` prints them. No
line is left out. The library writes one run in both formats; the others need a run for each. `truth.json` has what the
servers themselves answered when they were asked who leads. `hashicorp_samples.py` loads all this.

The servers listen only on loopback addresses. In the files, srv1 has the address 192.0.2.1, and so on.
"""

from __future__ import annotations

import gzip
import json
import random
import subprocess
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from signal import SIGKILL, SIGTERM
from tempfile import TemporaryDirectory
from threading import Thread
from typing import IO, Any

from replay.hashicorp_programs import PROGRAMS
from replay.hashicorp_samples import CLUSTERS, SERVERS, TRUTH
from replay.record_etcd import MAX_WAIT_S, eventually

_UNUSED_HOST = 9  # no server listens at the address that ends in this number
_RUNS_AT_ONCE = 3


class Recorded:
    """A cluster whose servers run as separate processes.

    Attributes:
        lines: what the servers wrote, by format.
        leaders: the leader of each term, as far as it was asked for.
        misplaced: a server that the others look for at a wrong address.
        has_moved: whether the servers start at new addresses.
    """

    def __init__(self, program: Path, form: str, folder: Path) -> None:
        self.lines: dict[str, list[str]] = {}
        self.leaders: dict[int, str] = {}
        self.misplaced = ""
        self.has_moved = False
        self.network = f"127.{random.randrange(100, 250)}.{random.randrange(100, 250)}."
        self.running: dict[str, subprocess.Popen[str]] = {}
        self._executable, self._form = program, form
        self._program = PROGRAMS[program.name](folder, form)
        self._readers: list[Thread] = []

    def start(self, *names: str) -> None:
        is_library = self._executable.name == "library"
        listed_hosts = {name: self._listed_host(name) for name in SERVERS}
        for name in names:
            process = subprocess.Popen(
                [self._executable, *self._program.arguments(name, self._host(name), listed_hosts)],
                cwd=self._program.folder, env={}, text=True,
                stdout=subprocess.PIPE, stderr=subprocess.PIPE if is_library else subprocess.STDOUT,
            )  # fmt: skip
            self.running[name] = process
            outputs = {"json": process.stdout, "text": process.stderr} if is_library else {self._form: process.stdout}
            for form, output in outputs.items():
                self._readers.append(Thread(target=self._read, args=(name, output, self.lines.setdefault(form, []))))
                self._readers[-1].start()
        self._program.after_start([self._host(name) for name in names])

    def _host(self, name: str) -> str:
        return f"{self.network}{'1' if self.has_moved else ''}{name[-1]}"

    def _listed_host(self, name: str) -> str:
        return f"{self.network}{_UNUSED_HOST}" if name == self.misplaced else self._host(name)

    def _read(self, name: str, output: IO[str], lines: list[str]) -> None:
        with output:
            lines.extend(f"{name}  | {line}" for line in output)

    def stop(self, *names: str, signal: int = SIGKILL) -> None:
        for name in names:
            self.running[name].send_signal(signal)
        for name in names:
            self.running.pop(name).wait(MAX_WAIT_S)

    def close(self) -> None:
        self.stop(*self.running)
        for reader in self._readers:
            reader.join()

    def current_leader(self) -> str | None:
        """Return the server that says that it leads, if there is one."""
        for name in self.running:
            if term := self._program.term_as_leader(self._host(name)):
                self.leaders[term] = name
                return name
        return None

    def leader(self) -> str:
        """Wait for a leader, let it work for a while, and return its name."""
        eventually(self.current_leader)
        time.sleep(4)
        return eventually(self.current_leader)

    def followers(self) -> list[str]:
        return sorted(self.running.keys() - {self.leader()})


def healthy(cluster: Recorded) -> None:
    """Three servers start and elect a leader."""
    cluster.leader()


def follower_killed(cluster: Recorded) -> None:
    """A follower is killed, and the leader goes on."""
    cluster.stop(cluster.followers()[0])
    cluster.leader()


def leader_killed(cluster: Recorded) -> None:
    """The leader is killed, and the others elect a new one."""
    cluster.stop(cluster.leader())
    cluster.leader()


def leader_restarted(cluster: Recorded) -> None:
    """The leader is killed, and starts again after the others have elected a new one."""
    leader = cluster.leader()
    cluster.stop(leader)
    cluster.leader()
    cluster.start(leader)
    time.sleep(12)  # the new leader waits up to 10 s between its attempts


def majority_lost(cluster: Recorded) -> None:
    """The leader is killed, and then its successor. The last server asks for votes in vain."""
    cluster.stop(cluster.leader())
    cluster.stop(cluster.leader())
    time.sleep(12)


def followers_killed(cluster: Recorded) -> list[str]:
    """Both followers are killed. The leader steps down, and asks for votes in vain."""
    followers = cluster.followers()
    cluster.stop(*followers)
    time.sleep(10)
    return followers


def majority_regained(cluster: Recorded) -> None:
    """Both followers are killed, and start again after 10 s."""
    cluster.start(*followers_killed(cluster))
    cluster.leader()
    time.sleep(6)


def shutdown(cluster: Recorded) -> None:
    """All servers are shut down in an orderly way, at the same time."""
    cluster.leader()
    cluster.stop(*SERVERS, signal=SIGTERM)


def wrong_address(cluster: Recorded) -> None:
    """srv3 runs, but the first list of voters has it at 192.0.2.9. Only the library takes such a list."""
    cluster.leader()
    time.sleep(8)


def addresses_changed(cluster: Recorded) -> None:
    """All servers are shut down, and start again at 192.0.2.11 and so on. They look for each other in vain."""
    shutdown(cluster)
    cluster.has_moved = True
    cluster.start(*SERVERS)
    time.sleep(10)


RUNS = (
    healthy, follower_killed, leader_killed, leader_restarted, majority_lost, followers_killed, majority_regained,
    shutdown, wrong_address, addresses_changed,
)  # fmt: skip


def record(run: Callable[[Recorded], object], program: Path, form: str) -> dict[str, Any]:
    """Save the lines of a new cluster to which this happens. Return the truth about it, by the names of the samples."""
    with TemporaryDirectory() as folder:
        cluster = Recorded(program, form, Path(folder))
        if run is wrong_address:
            cluster.misplaced = SERVERS[-1]
        try:
            cluster.start(*SERVERS)
            run(cluster)
            truth = {
                "leader_at_end": cluster.current_leader(),
                "leaders": cluster.leaders,
                "down_at_end": sorted({*SERVERS} - cluster.running.keys()),
                "misplaced": cluster.misplaced,
            }
            # The logs end here, so they do not show how the remaining servers are killed.
            texts = {written_as: "".join(lines) for written_as, lines in cluster.lines.items() if cluster.running}
        finally:
            cluster.close()

    truths = {}
    for written_as, lines in cluster.lines.items():
        text = texts.get(written_as, "".join(lines)).replace(cluster.network, "192.0.2.").replace(folder, "/var/lib")
        name = f"{run.__name__.replace('_', '-')}.{program.name}-{written_as}"
        (CLUSTERS / f"{name}.log.gz").write_bytes(gzip.compress(text.encode(), mtime=0))
        print(f"{name}: {len(text.splitlines())} lines", flush=True)
        truths[name] = truth
    return truths


def main(program: Path, *wanted: str) -> None:
    forms = ("both",) if program.name == "library" else ("text", "json")
    runs = [run for run in RUNS if not wanted or run.__name__ in wanted]
    if program.name != "library":
        runs = [run for run in runs if run is not wrong_address]
    with ThreadPoolExecutor(_RUNS_AT_ONCE) as pool:
        for recording in [pool.submit(record, run, program, form) for run in runs for form in forms]:
            new = recording.result()
            old = json.loads(TRUTH.read_text()) if TRUTH.exists() else {}
            rows = [f"{json.dumps(name)}: {json.dumps(truth)}" for name, truth in sorted((old | new).items())]
            TRUTH.write_text("{\n" + ",\n".join(rows) + "\n}\n")


if __name__ == "__main__":
    main(Path(sys.argv[1]).resolve(), *sys.argv[2:])
