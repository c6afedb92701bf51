"""Compare `can_two_work` and `lease_report` with real copies of client-go's elector, on the lab's API server.

python -m benchmarks.client_go                  # about three minutes, mostly waiting
python -m benchmarks.client_go --keep FOLDER    # also keep the program and the copies' logs

It needs Go and an installed client-go. On Debian 13: `sudo apt install golang-go golang-k8s-client-go-dev`. Elsewhere,
set GOPATH to a folder that has it. The exit code is 1 if a row disagrees. The copies run in real time, so repeat such a
row on a quiet machine before you believe it.

Measured with client-go 0.32.3 on two cores: all 25 rows agree. The copies overlapped for each of the 9 "Yes", and for
none of the 7 "Never". Each of the 6 outage figures was exact to half a second, and all 12 takeovers were in range.
"""

import argparse
import asyncio
import os
import signal
import subprocess
import sys
import tempfile
from collections.abc import Awaitable, Callable
from dataclasses import dataclass, field
from itertools import count
from pathlib import Path
from typing import Any, NamedTuple
from urllib.parse import urlsplit

from benchmarks.client_go import attacks
from benchmarks.client_go.copies import Copy
from raft_lab import Cluster
from raft_lab.kube import Settings, can_two_work, scenarios
from raft_lab.kv import KVServer
from raft_lab.tools import serve
from raft_lab.tools.lease import figures

QUESTIONS: list[tuple[tuple[float, float, float], dict[str, Any], dict[str, int]]] = [
    ((15, 10, 2), {}, {"cuts": 1}),
    ((6, 4, 1), {}, {"cuts": 1}),
    ((6, 5, 2), {}, {"cuts": 1}),
    ((6, 4, 1), {"release_on_cancel": True}, {"cuts": 1}),
    ((8, 4, 1), {"release_on_cancel": True}, {"cuts": 1}),
    ((6, 4, 1), {"request_timeout": 0}, {"cuts": 1}),
    ((2.9, 2.6, 0.2), {}, {"cuts": 1}),
    ((2, 1.8, 0.1), {}, {"cuts": 1}),
    ((3, 1.5, 0.1), {}, {"cuts": 1}),
    ((6, 4, 1), {"time_to_stop": 2}, {"cuts": 1}),
    ((8, 4, 1), {"time_to_stop": 2}, {"cuts": 1}),
    ((6, 4, 1), {}, {"cuts": 2}),
    ((10, 4, 1), {}, {"cuts": 2}),
    ((6, 4, 1), {}, {"pauses": 1}),
    ((6, 4, 1), {"release_on_cancel": True, "time_to_stop": 2}, {"cuts": 0}),
    ((6, 4, 1), {"time_to_stop": 2}, {"cuts": 0}),
]
FOR_FIGURES = Settings(lease_duration=9, renew_deadline=6, retry_period=2)
MARGIN_S = 0.5  # how far from a figure the outages are that test it
PATIENCE_S = 90
AT_ONCE = 6  # pairs of copies


class Row(NamedTuple):
    question: str
    ours: str
    real: str
    agrees: bool


@dataclass
class Bench:
    """Runs each attack on a new pair of copies, with a Lease of its own."""

    program: Path
    api_port: int
    numbers: count = field(default_factory=count)
    places: asyncio.Semaphore = field(default_factory=lambda: asyncio.Semaphore(AT_ONCE))

    async def run(self, settings: Settings, attack: Callable[..., Awaitable[Any]], *arguments: Any) -> Any:
        lease = f"{attack.__name__.replace('_', '-')}-{next(self.numbers)}"
        pair = attacks.Pair(self.program, lease, settings, Copy("a", self.api_port), Copy("b", self.api_port))
        async with self.places:
            try:
                return await asyncio.wait_for(attack(pair, *arguments), PATIENCE_S)
            finally:
                await pair.leader.close()
                await pair.standby.close()


def attacks_with(cuts: int = 0, pauses: int = 0) -> list[Callable[..., Awaitable[float]]]:
    if pauses:
        return [attacks.pause]
    one_cut = [attacks.cut_after_a_renewal, attacks.hold_the_first_reply]
    return {0: [attacks.shut_down], 1: one_cut, 2: [*one_cut, attacks.delay_a_reply_and_cut]}[cuts]


async def overlap_row(bench: Bench, question: tuple[Any, ...], possible: bool | None) -> Row:
    (lease, deadline, retry), options, faults = question
    settings = Settings(lease_duration=lease, renew_deadline=deadline, retry_period=retry, **options)
    overlap = max([await bench.run(settings, attack) for attack in attacks_with(**faults)])
    asked = ", ".join(
        [f"{lease}/{deadline}/{retry}", *(f"{name}={value}" for name, value in (options | faults).items())]
    )
    ours = {True: "Yes", False: "Never", None: "Unknown"}[possible]
    return Row(asked, ours, f"both work for {overlap:.1f} s" if overlap else "no overlap", possible == (overlap > 0))


async def outage_row(bench: Bench, how: str, bound: str) -> Row:
    """Try outages just below and just above a figure, at the moment for which that figure is exact."""
    seconds = getattr(figures.outages(FOR_FIGURES)[how], bound)
    after = FOR_FIGURES.retry_period - 0.2 if bound == "always_survived" else 0
    shorter, longer = seconds - MARGIN_S, seconds + MARGIN_S
    survived = [await bench.run(FOR_FIGURES, attacks.survives, how, length, after) for length in (shorter, longer)]
    words = ["survives" if outcome else "gives up in" for outcome in survived]
    real = f"{words[0]} {shorter:g} s, {words[1]} {longer:g} s"
    return Row(f"9/6/2, the API server {how}, {bound}", f"{seconds:g} s", real, survived == [True, False])


async def takeover_row(bench: Bench, signal_number: signal.Signals, *, releases: bool) -> Row:
    settings = FOR_FIGURES.with_changes({"release_on_cancel": releases})
    shortest, longest = (figures.takeover_after_release if releases else figures.takeover_after_crash)(settings)
    measured = [await bench.run(settings, attacks.takeover, signal_number, after) for after in (0, 0.6, 1.2, 1.8)]
    agrees = shortest <= min(measured) and max(measured) <= longest + MARGIN_S
    asked = f"9/6/2, takeover after {signal_number.name}, release_on_cancel={releases}"
    return Row(asked, f"{shortest:g} to {longest:g} s", f"{min(measured):.1f} to {max(measured):.1f} s", agrees)


async def compare(bench: Bench, answers: list[bool | None]) -> list[Row]:
    rows = [overlap_row(bench, *pair) for pair in zip(QUESTIONS, answers, strict=True)]
    rows += [outage_row(bench, how, bound) for how in figures.outages(FOR_FIGURES) for bound in figures.Outage._fields]
    rows += [
        takeover_row(bench, signal.SIGKILL, releases=False),
        takeover_row(bench, signal.SIGTERM, releases=False),
        takeover_row(bench, signal.SIGTERM, releases=True),
    ]
    return await asyncio.gather(*rows)


def build(folder: Path) -> Path:
    """Compile elector.go with the installed client-go. Nothing is downloaded."""
    program = folder.resolve() / "elector"
    environment = {"GOPATH": "/usr/share/gocode", **os.environ, "GO111MODULE": "off", "GOTOOLCHAIN": "local"}
    source = Path(__file__).with_name("elector.go")
    subprocess.run(["go", "build", "-o", program, source], env=environment, check=True)
    return program


def main() -> int:
    """Print a table with one row for each comparison."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--keep", type=Path, metavar="FOLDER", help="a folder for the program and the logs")
    keep = parser.parse_args().keep
    answers = [can_two_work(*durations, **options, **faults).possible for durations, options, faults in QUESTIONS]
    with tempfile.TemporaryDirectory() as temporary:
        program = build(keep or Path(temporary))
        with serve.kubernetes(Cluster(1, server=KVServer, timing=scenarios.CALM)) as api:
            rows = asyncio.run(compare(Bench(program, int(urlsplit(api.url).port or 0)), answers))
    for row in rows:
        print(f"{row.question:60} {row.ours:12} {row.real:36} {'agrees' if row.agrees else 'DISAGREES'}")
    return 0 if all(row.agrees for row in rows) else 1


if __name__ == "__main__":
    sys.exit(main())
