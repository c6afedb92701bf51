"""Logs of real clusters of Consul, Nomad, Vault and hashicorp/raft, compared with what their servers said."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable
from itertools import combinations
from pathlib import Path

import pytest

from raft_lab import replay
from raft_lab.tools.replay import Replay
from replay.hashicorp_samples import Sample, marked, samples, words

pytestmark = pytest.mark.slow

SAMPLES = samples()
VERDICTS = {"healthy": "clear", "shutdown": "clear", "leader-restarted": "clear"}  # all other runs show trouble
WITHOUT_MAJORITY = ("majority-lost", "followers-killed", "addresses-changed")


def sampled(*runs: str, usually: str = "") -> pytest.MarkDecorator:
    """Give a test the samples of these runs, or all samples. Those that do not end with `usually` are repetitions."""
    return pytest.mark.parametrize(
        "sample",
        [
            pytest.param(sample, id=name, marks=() if name.endswith(usually) else pytest.mark.nightly)
            for name, sample in SAMPLES.items()
            if not runs or name.partition(".")[0] in runs
        ],
    )


def with_names(text: str) -> str:
    """Replace addresses, old and new, and the names of logs with the names of their servers."""
    text = re.sub(r"(srv\d)\.log shows attempts", r"\1 logged attempts", text)
    return re.sub(r"192\.0\.2\.1?([123]):\d+|(?:(?:a|the) server in |(?<=lines of ))srv(\d)\.log", r"srv\1\2", text)


def summary(run: Replay) -> str:
    """Return the first part of the report: who led, and the calculations."""
    return with_names(words(str(run).partition("\n\n")[0]))


def leaders(run: Replay) -> dict[int, str]:
    return {term: with_names(leader) for term, leader, _ in run.reigns()}


def printed_leaders(run: Replay) -> list[tuple[str, str]]:
    return re.findall(r"(?:Term (\d+)|Unknown term): (\S+) led", summary(run))


def true_leaders(sample: Sample) -> list[tuple[str, str]]:
    return [(str(term), leader) for term, leader in sample.leaders.items()]


@pytest.mark.sample(19)
@sampled()
def test_the_report_agrees_with_the_servers(sample: Sample, tmp_path: Path):
    run = replay(sample.write(tmp_path))
    assert leaders(run) == sample.leaders
    assert run.verdict == VERDICTS.get(sample.name.partition(".")[0], "trouble")
    assert "etcdctl" not in str(run)
    assert printed_leaders(run) == true_leaders(sample)
    if sample.leader_at_end:
        assert all(server in with_names(marked(run)) for server in sample.down_at_end)


@pytest.mark.sample(7)
@sampled(*WITHOUT_MAJORITY, "majority-regained")
def test_without_a_majority_the_report_begins_with_the_candidacies(sample: Sample, tmp_path: Path):
    candidates = re.findall(r"(srv\d) logged attempts to get elected from", summary(replay(sample.write(tmp_path))))
    assert set(candidates) - set(sample.down_at_end)


def test_a_majority_that_is_back_ends_the_wait_for_a_leader(tmp_path: Path):
    run = replay(SAMPLES["majority-regained.nomad-text"].write(tmp_path))
    assert "srv1 logged at 23:50:30 that it had lost its leader, and 9.9 s later that it had one" in summary(run)


def test_a_server_that_has_moved_is_not_named_by_its_later_address():
    assert str(replay(SAMPLES["addresses-changed.nomad-json"].path)).startswith("Term 2: srv2 led")


@pytest.mark.sample(8)
@sampled(usually="json")
def test_more_logs_never_give_a_worse_answer(sample: Sample, tmp_path: Path):
    """Fewer logs may end too early to show the truth. But what they do show is neither false nor lost among more."""
    files = sample.write(tmp_path)
    running = {path for path in files if path.stem not in sample.down_at_end}
    runs = {frozenset(some): replay(some) for count in (1, 2, 3) for some in combinations(files, count)}
    for some, run in runs.items():
        assert not run.violations
        assert leaders(run).items() <= sample.leaders.items()
        assert run.verdict != "clear" or len(some) == len(files)
        if not some.isdisjoint(running) and sample.name.startswith(WITHOUT_MAJORITY):
            assert "logged attempts to get elected" in summary(run)
        if sample.name.startswith(("healthy", "shutdown")):
            assert run.verdict != "trouble"
        if any(path.stem == sample.leader_at_end for path in some):
            assert printed_leaders(run)[-1] == true_leaders(sample)[-1]
        for fewer, earlier in runs.items():
            if fewer < some:
                assert leaders(earlier).items() <= leaders(run).items()
                assert run.verdict == "trouble" or earlier.verdict != "trouble" or not sample.down_at_end


def replay_changed(sample: Sample, folder: Path, change: Callable[[list[str]], Iterable[str]]) -> Replay:
    """Replay a sample after changing the lines of each server."""
    for server, text in sample.logs().items():
        (folder / f"{server}.log").write_text("\n".join(change(text.splitlines())))
    return replay(folder)


def only(pattern: str) -> Callable[[list[str]], Iterable[str]]:
    return lambda lines: (line for line in lines if re.search(pattern, line))


def test_logs_that_never_name_their_writers_still_show_their_candidacies(tmp_path: Path):
    run = replay_changed(SAMPLES["majority-lost.nomad-json"], tmp_path, only("entering|timeout|failed to make|won"))
    assert "srv3.log shows attempts to get elected" in words(run)
    assert run.verdict == "trouble"


@sampled("healthy", "leader-killed", "majority-lost", usually="json")
def test_logs_with_only_warnings_show_trouble_only_if_requests_fail(sample: Sample, tmp_path: Path):
    run = replay_changed(sample, tmp_path, only('WARN|ERROR|"warn"|"error"'))
    has_failed_requests = sample.down_at_end or "vault" in sample.name  # Vault adds a server before that one listens
    assert run.verdict == ("trouble" if has_failed_requests else "unknown")
    assert {leader for _, leader in printed_leaders(run)} <= set(sample.leaders.values())


def without_times(lines: list[str]) -> list[str]:
    return [re.sub(r"^ *\d{4}-\S+ ", "", line) for line in lines]


def test_without_times_nothing_is_said_about_durations(tmp_path: Path):
    run = replay_changed(SAMPLES["majority-lost.vault-text"], tmp_path, without_times)
    assert "logged attempts to get elected (" in summary(run)
    assert "later" not in summary(run)


@pytest.mark.parametrize("change", [reversed, without_times])
def test_the_temporary_raft_of_a_new_vault_has_no_reign(change, tmp_path: Path):
    sample = SAMPLES["healthy.vault-text"]
    assert leaders(replay_changed(sample, tmp_path, change)) == sample.leaders


@pytest.mark.parametrize("name", [name for name in SAMPLES if name.endswith("library-text")])
def test_text_and_json_of_one_run_give_the_same_facts(name: str, tmp_path: Path):
    from_text = replay(SAMPLES[name].write(tmp_path))
    from_json = replay(SAMPLES[name.replace("text", "json")].write(tmp_path))
    assert from_json.verdict == from_text.verdict
    if not name.startswith("addresses-changed"):  # in JSON, a server that nobody reaches never names its new address
        assert summary(from_json) == summary(from_text)


@pytest.mark.sample(4)
@sampled("healthy", "leader-killed", "majority-lost", usually="json")
def test_joined_logs_give_the_same_facts(sample: Sample, tmp_path: Path):
    separate = replay(sample.write(tmp_path))
    joined = tmp_path / "all.log"
    joined.write_text("".join(sample.logs().values()))
    for run in (replay(joined), replay(sample.path)):
        assert leaders(run) == sample.leaders
        assert run.verdict == separate.verdict
        assert printed_leaders(run) == true_leaders(sample)


@sampled("leader-killed", usually="json")
def test_the_librarys_own_lines_are_enough_to_name_the_leaders(sample: Sample, tmp_path: Path):
    run = replay_changed(sample, tmp_path, only('^(?!.*(?:DEBUG|"debug")).*raft[:"]'))
    hosts = [leader.partition(":")[0] for _, leader, _ in run.reigns()[-2:]]
    assert hosts == [f"192.0.2.{server[-1]}" for server in sample.leaders.values()]
