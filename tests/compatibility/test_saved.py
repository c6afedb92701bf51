"""What users saved with an earlier version opens completely. README.md says how the files were made."""

from __future__ import annotations

import dataclasses
import json
import shutil
from pathlib import Path

import pytest

from compatibility.facts import Counting, facts, history_facts, stored
from compatibility.releases import RELEASES, release
from raft_lab import Cluster, History, Model, check_linearizable
from raft_lab.kube import Electors
from raft_lab.kv import KVServer, etcd
from raft_lab.kv.rebuilding import as_rebuilt, is_rebuilt
from raft_lab.sim.actions import ACTIONS
from raft_lab.tools.grading.reporting.reports import student_page
from raft_lab.tools.grading.results import Result, Results
from raft_lab.tools.serve.journal import Journal

VERSIONS = [release(name) / "saved" for name in RELEASES]
SAVED = VERSIONS[0]
RUNS = sorted(path for path in (SAVED / "runs").glob("*.json") if path.stem != "shared")


def saved(version: Path, name: str) -> Path:
    """Return a file that a version has saved. If an earlier version saved the same, only that one has it."""
    candidates = (folder / name for folder in reversed(VERSIONS[: VERSIONS.index(version) + 1]))
    return next(path for path in candidates if path.exists())


def each_version_with(pattern: str) -> pytest.MarkDecorator:
    """Repeat a test for each version that has saved something else than those before it."""
    versions = [version for version in VERSIONS if any(version.glob(pattern))]
    return pytest.mark.parametrize("version", versions, ids=short)


def all_runs() -> list[tuple[Path, str]]:
    files = (path for version in VERSIONS for path in sorted(version.glob("runs/*.json")))
    return [(path.parents[1], path.stem) for path in files if path.stem != "shared"]


def all_lines() -> list[tuple[Path, str]]:
    """Return each different share line once, as its version and its name."""
    first: dict[str, tuple[Path, str]] = {}
    for version in VERSIONS:
        for name, line in lines_of(version).items():
            first.setdefault(line, (version, name))
    return list(first.values())


def lines_of(version: Path) -> dict[str, str]:
    return json.loads(saved(version, "runs/shared.json").read_text(encoding="utf-8"))


def short(value: Path | str) -> str:
    """Name a version after its release."""
    return value.parent.name if isinstance(value, Path) else value


@pytest.mark.parametrize(("version", "name"), all_runs(), ids=short)
def test_a_run_has_the_same_steps_and_states(version: Path, name: str) -> None:
    cluster = Cluster.load(saved(version, f"runs/{name}.json"), Counting)
    assert list(facts(cluster)) == saved(version, f"runs/{name}.txt").read_text(encoding="utf-8").splitlines()


@pytest.mark.slow
@pytest.mark.parametrize(("version", "name"), all_lines(), ids=short)
def test_a_shared_line_leads_where_the_saved_run_stands(version: Path, name: str) -> None:
    cluster = Cluster.from_share(lines_of(version)[name], Counting)
    assert cluster.world == Cluster.load(saved(version, f"runs/{name}.json"), Counting).world


def test_a_shared_run_across_regions_takes_the_same_time() -> None:
    """Latencies came later than the saved runs. The distances between regions are part of such a run."""
    line = (
        "raft-lab:1;3;seed=2;regions=S1:Frankfurt,S2:Virginia,S3:Tokyo;set_latency:S1:S2:20000:yes;step:7;"
        "set_latency:S1:S3:400000;propose:S2:set+x+1;step:10;set_latency:S1:S2:0;step:5;end=20c4aa"
    )
    cluster = Cluster.from_share(line)
    assert (cluster.differs, cluster.schedule.now_us) == ("", 368_848)


def test_the_saved_runs_hold_every_action_of_that_version() -> None:
    verbs = {step["verb"] for path in RUNS for step in json.loads(path.read_text(encoding="utf-8"))["steps"]}
    assert len(verbs) == 26
    assert verbs <= {"swap", *(action.verb for action in ACTIONS)}


@pytest.mark.slow
@each_version_with("pods/*")
def test_pods_open_with_everything_that_happened_to_them_and_go_on(version: Path) -> None:
    line = saved(version, "pods/line.txt").read_text(encoding="utf-8")
    for pods in (Electors.load(saved(version, "pods/run.json")), Electors.from_share(line)):
        events = saved(version, "pods/events.txt").read_text(encoding="utf-8").splitlines()
        assert (pods.cluster.differs, list(map(str, pods.timeline.events))) == ("", events)
        pods.run(10)
        assert pods.workers == ("b",)


def test_a_data_folder_has_the_same_logs_and_members(tmp_path: Path) -> None:
    shutil.copytree(SAVED / "data", tmp_path, dirs_exist_ok=True)
    with Journal(tmp_path) as journal:
        world = journal.open(Cluster(3, server=KVServer)).world
    assert not any(map(is_rebuilt, world.servers.values()))
    for state in world.servers.values():  # the folder does not contain that note
        world = world.with_state(as_rebuilt(state))
    assert list(stored(world)) == (SAVED / "data" / "facts.txt").read_text(encoding="utf-8").splitlines()
    assert journal.peers == {"S1": ("http://127.0.0.1:2380",)}


@each_version_with("history/store.json")
@pytest.mark.parametrize(("name", "model", "count"), [("cluster", None, 4), ("store", etcd(), 2)])
def test_a_history_is_still_judged(version: Path, name: str, model: Model | None, count: int) -> None:
    history = History.load(saved(version, f"history/{name}.json"))
    assert len(history.operations) == count
    assert check_linearizable(history, model).linearizable


@each_version_with("history/*.txt")
@pytest.mark.parametrize("name", ["cluster", "store", "faulty"])
def test_a_history_has_the_same_operations_and_marks(version: Path, name: str) -> None:
    history = History.load(saved(version, f"history/{name}.json"))
    expected = saved(version, f"history/{name}.txt").read_text(encoding="utf-8").splitlines()
    assert list(history_facts(history)) == expected


@each_version_with("grades/*")
def test_grades_are_the_same_and_make_reports(version: Path) -> None:
    results = Results(tuple(Result.load(saved(version, f"grades/results/{name}.json")) for name in ("alice", "bob")))
    assert results.csv() == saved(version, "grades/grades.csv").read_text(encoding="utf-8")
    for result in results.results:
        text = saved(version, f"grades/results/{result.student}.json").read_text(encoding="utf-8")
        for mark, written in zip(result.marks, json.loads(text)["marks"], strict=True):
            assert json.loads(json.dumps(dataclasses.asdict(mark))).items() >= written.items()
        assert result.student in student_page(result)


def test_the_run_in_a_saved_grade_still_plays(browser, tmp_path: Path) -> None:
    result = Result.load(SAVED / "grades" / "results" / "alice.json")
    (tmp_path / "alice.html").write_text(student_page(result), encoding="utf-8")
    page, errors = browser.new_page(), []
    page.on("pageerror", lambda error: errors.append(str(error)))
    page.goto((tmp_path / "alice.html").as_uri())
    page.locator("details > summary").first.click()
    page.locator(".raft-lab svg").first.wait_for(state="attached")
    assert errors == []
