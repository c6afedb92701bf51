"""Whatever happens to real logs: no healthy run gets a ✗, no broken one an all-clear, and nothing is dropped silently.

More variants: `RAFT_LAB_VARIANTS=2000 pytest --nightly -n 2 tests/replay/test_mishandled_logs.py`
"""

from __future__ import annotations

import json
import os
import subprocess
from collections.abc import Iterator
from pathlib import Path
from random import Random
from typing import NamedTuple

import pytest

from raft_lab import replay
from raft_lab.tools.replay import Replay
from replay.hashicorp_samples import samples
from replay.mishandling import Handed, Logs, mishandled, untouched
from replay.variants import recorded

pytestmark = pytest.mark.slow


COUNT = int(os.environ.get("RAFT_LAB_VARIANTS", "30"))
HERE = Path(__file__).parent
ALL_CLEARS = ("✓", "no trouble", "nothing that needs repair")


class Run(NamedTuple):
    """The logs of a run, and what we know because we made it happen.

    Attributes:
        keeps_rules: no server has broken a rule of Raft.
        ends_well: nothing is damaged or down when the logs end.
    """

    name: str
    logs: Logs
    keeps_rules: bool
    ends_well: bool


def runs_of_etcd() -> Iterator[Run]:
    for path in sorted((HERE / "etcd_clusters").iterdir()):
        logs = {name: [line.text for line in log] for name, log in recorded(path).items()}
        is_healthy = path.name.startswith(("elections.", "members."))
        yield Run(path.name, logs, keeps_rules=is_healthy, ends_well=is_healthy)

    for path in sorted((HERE / "etcd_endings").iterdir()):
        logs = {name: [line.text for line in log] for name, log in recorded(path).items()}
        yield Run(
            path.name,
            logs,
            keeps_rules=True,
            ends_well=path.name.startswith(("quiet.", "rolling-restart.", "majority-returns.")),
        )


def runs_of_hashicorp() -> Iterator[Run]:
    for name, sample in samples().items():
        logs = {f"{server}.log": text.splitlines() for server, text in sample.logs().items()}
        is_whole = bool(sample.leader_at_end) and not sample.down_at_end and not sample.misplaced
        yield Run(name, logs, keeps_rules=True, ends_well=is_whole or name.startswith("shutdown."))


def runs_of_a_student(program: Path) -> Iterator[Run]:
    for bug, seed in [("", 1), ("", 2), ("", 4), ("forgets-vote", 0), ("votes-for-all", 1), ("never-deletes", 3)]:
        command = [program, "-seed", str(seed), "-bug", bug, "-lasts", "2000" if bug else "800"]
        logs: Logs = {}
        for line in subprocess.run(command, capture_output=True, text=True, check=not bug).stdout.splitlines():
            logs.setdefault(f"s{json.loads(line)['server']}.log", []).append(line)
        yield Run(f"{bug or 'correct'} {seed}", logs, keeps_rules=not bug, ends_well=not bug)


def leading_terms(answer: Replay) -> set[int]:
    return {term for part in (answer, *answer.others) for term, _, _ in part.reigns()}


def faults_of(answer: Replay, run: Run, handed: Handed, before: Replay) -> Iterator[str]:
    """Yield what is wrong with the answer about mishandled logs. `before` is the answer about the untouched ones."""
    report = str(answer)
    if run.keeps_rules and (answer.verdict == "broken" or "✗" in report):
        yield "it accuses"
    may_reassure = run.ends_well and not handed.errors and not handed.hidden
    if not may_reassure and (answer.verdict == "clear" or any(words in report for words in ALL_CLEARS)):
        yield "it reassures"

    counted = sum(file.lines for file in answer.coverage.files)
    if counted != handed.lines:
        yield f"it counts {counted} of {handed.lines} lines"
    yield from (f"it does not name {name}" for name in handed.hidden if name not in report)
    quoted = "\n".join([report, *(wording.text for wording in answer.coverage.unexplained)])
    yield from (f"it drops the error about the {word}" for word in handed.errors if word not in quoted)

    if not handed.hidden:  # all facts are still there
        if leading_terms(answer) != leading_terms(before):
            yield f"it finds leaders of the terms {leading_terms(answer)}, and not {leading_terms(before)}"
        if answer.verdict not in right_verdicts(before.verdict, handed):
            yield f"its verdict is {answer.verdict}, and not {before.verdict}"


def right_verdicts(before: str, handed: Handed) -> set[str]:
    """Return the verdicts that may follow. Only the inserted errors are new facts."""
    if "a panic" in handed.changes and before in ("clear", "unknown"):
        return {"trouble", "unknown"}
    return {"unknown"} if handed.errors and before == "clear" else {before}


def faults_in_variants(runs: list[Run], count: int, folder: Path) -> list[str]:
    answers_before: dict[str, Replay] = {}
    faults = []
    for seed in range(count):
        run = Random(f"run {seed}").choice(runs)
        if run.name not in answers_before:
            answers_before[run.name] = replay(untouched(run.logs).write(folder / run.name))
        handed = mishandled(run.logs, seed)
        answer = replay(handed.write(folder / str(seed)))
        case = f"{run.name}, seed {seed} ({', '.join(handed.changes)})"
        faults += [f"{case}: {fault}" for fault in faults_of(answer, run, handed, answers_before[run.name])]
    return faults


@pytest.mark.nightly
def test_logs_of_etcd(tmp_path):
    faults = faults_in_variants([*runs_of_etcd()], COUNT, tmp_path)
    assert not faults, "\n".join(faults)


@pytest.mark.nightly
def test_logs_of_nomad_and_its_library(tmp_path):
    faults = faults_in_variants([*runs_of_hashicorp()], COUNT, tmp_path)
    assert not faults, "\n".join(faults)


def test_logs_of_a_students_raft(program, tmp_path):
    faults = faults_in_variants([*runs_of_a_student(program)], COUNT // 3, tmp_path)
    assert not faults, "\n".join(faults)
