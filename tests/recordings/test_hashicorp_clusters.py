"""Logs of real clusters of Consul, Nomad, Vault and hashicorp/raft, compared with what their servers said."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable
from itertools import combinations
from pathlib import Path

import pytest

from raft_lab import replay
from raft_lab.recordings import Replay
from recordings.hashicorp_samples import Sample, samples

SAMPLES = samples()
VERDICTS = {"healthy": "clear", "shutdown": "clear", "leader-restarted": "clear"}  # all other runs show trouble
WITHOUT_MAJORITY = ("majority-lost", "followers-killed", "addresses-changed")


def sampled(*runs: str, usually: str = "") -> pytest.MarkDecorator:
    """Give a test the samples of these runs, or all samples. Those that do not end with `usually` are repetitions."""
    return pytest.mark.parametrize(
        "sample",
        [
            pytest.param(sample, id=name, marks=() if name.endswith(usually) else pytest.mark.repetition)
            for name, sample in SAMPLES.items()
            if not runs or name.partition(".")[0] in runs
        ],
    )


def with_names(text: str) -> str:
    """Replace addresses, old and new, and the names of logs with the names of their servers."""
    return re.sub(r"192\.0\.2\.1?([123]):\d+|[Tt]he server in srv(\d)\.log", r"srv\1\2", text)


def summary(run: Replay) -> str:
    return with_names(str(run).splitlines()[0])


def leaders(run: Replay) -> dict[int, str]:
    return {term: with_names(leader) for term, leader, _ in run.reigns()}


def leader_at_end(run: Replay) -> str | None:
    match = re.search(
        r"When these logs end, (\S+) leads|The last leader that these logs name is (\S+?)\.? ", f"{summary(run)} "
    )
    return match[1] or match[2] if match else None


@sampled()
def test_the_report_agrees_with_the_servers(sample: Sample, tmp_path: Path):
    run = replay(sample.write(tmp_path))
    assert leaders(run) == sample.leaders
    assert run.verdict == VERDICTS.get(sample.name.partition(".")[0], "trouble")
    assert "etcdctl" not in str(run)
    if not sample.name.startswith("shutdown.library"):  # the library writes nothing about its shutdown
        assert leader_at_end(run) == sample.leader_at_end
        assert ("When these logs end" in summary(run)) == (bool(sample.leader_at_end) and "library" not in sample.name)
        assert all(server in summary(run) for server in sample.down_at_end)


@sampled(*WITHOUT_MAJORITY)
def test_a_lost_majority_is_in_the_summary(sample: Sample, tmp_path: Path):
    run = replay(sample.write(tmp_path))
    assert re.search(r"Since \d\d:\d\d:\d\d, these logs show no majority", summary(run))
    assert "! No leader is known for" in str(run)


@sampled("majority-regained")
def test_a_majority_that_is_back_is_reported_as_over(sample: Sample, tmp_path: Path):
    assert re.search(r"From \S+ to \S+, these logs show no majority", summary(replay(sample.write(tmp_path))))


def test_servers_that_have_moved_are_named_with_both_addresses(tmp_path: Path):
    _, second, _ = SAMPLES["addresses-changed.nomad-json"].write(tmp_path)
    said = str(replay(second))
    assert "has old addresses (192.0.2.2:4647) for servers that now run elsewhere: 192.0.2.12:4647." in said


@pytest.mark.slow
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
            assert "no majority" in summary(run)
        if sample.name.startswith(("healthy", "shutdown")):
            assert run.verdict != "trouble"
        if any(path.stem == sample.leader_at_end for path in some):
            assert leader_at_end(run) == sample.leader_at_end
        for fewer, earlier in runs.items():
            if fewer < some:
                assert leaders(earlier).items() <= leaders(run).items()
                assert "show no majority" in summary(run) or "show no majority" not in summary(earlier)
                assert run.verdict == "trouble" or earlier.verdict != "trouble" or not sample.down_at_end


def replay_changed(sample: Sample, folder: Path, change: Callable[[list[str]], Iterable[str]]) -> Replay:
    """Replay a sample after changing the lines of each server."""
    for server, text in sample.logs().items():
        (folder / f"{server}.log").write_text("\n".join(change(text.splitlines())))
    return replay(folder)


def only(pattern: str) -> Callable[[list[str]], Iterable[str]]:
    return lambda lines: (line for line in lines if re.search(pattern, line))


def test_logs_that_never_name_their_writers_still_show_a_lost_majority(tmp_path: Path):
    run = replay_changed(SAMPLES["majority-lost.nomad-json"], tmp_path, only("entering|timeout|failed to make|won"))
    assert "no majority: the server in srv3.log got no answer from" in str(run).splitlines()[0]
    assert leader_at_end(run) is None


@sampled("healthy", "leader-killed", "majority-lost", usually="json")
def test_logs_with_only_warnings_show_whether_the_majority_is_lost(sample: Sample, tmp_path: Path):
    run = replay_changed(sample, tmp_path, only('WARN|ERROR|"warn"|"error"'))
    assert ("no majority" in summary(run)) == (sample.leader_at_end is None)
    assert "no leader is known" not in summary(run)


def without_times(lines: list[str]) -> list[str]:
    return [re.sub(r"^ *\d{4}-\S+ ", "", line) for line in lines]


def test_without_times_the_order_of_the_files_keeps_no_dead_leader_in_office(tmp_path: Path):
    assert leader_at_end(replay_changed(SAMPLES["majority-lost.vault-text"], tmp_path, without_times)) is None


@pytest.mark.parametrize("change", [reversed, without_times])
def test_the_temporary_raft_of_a_new_vault_has_no_reign(change, tmp_path: Path):
    sample = SAMPLES["healthy.vault-text"]
    assert leaders(replay_changed(sample, tmp_path, change)) == sample.leaders


def test_a_leader_that_was_restarted_does_not_lead(tmp_path: Path):
    sample = SAMPLES["leader-restarted.library-text"]
    sample.write(tmp_path)
    assert leader_at_end(replay(tmp_path / f"{sample.leaders[2]}.log")) is None


@pytest.mark.parametrize("name", [name for name in SAMPLES if name.endswith("library-text")])
def test_text_and_json_of_one_run_give_the_same_facts(name: str, tmp_path: Path):
    from_text = replay(SAMPLES[name].write(tmp_path))
    from_json = replay(SAMPLES[name.replace("text", "json")].write(tmp_path))
    assert from_json.verdict == from_text.verdict
    if not name.startswith("addresses-changed"):  # in JSON, a server that nobody reaches never names its new address
        assert with_names(str(from_json)) == with_names(str(from_text))


@pytest.mark.slow
@sampled("healthy", "leader-killed", "majority-lost", usually="json")
def test_joined_logs_give_the_same_facts(sample: Sample, tmp_path: Path):
    separate = replay(sample.write(tmp_path))
    joined = tmp_path / "all.log"
    joined.write_text("".join(sample.logs().values()))
    for run in (replay(joined), replay(sample.path)):
        assert leaders(run) == sample.leaders
        assert run.verdict == separate.verdict
        assert leader_at_end(run) == sample.leader_at_end


@sampled("leader-killed", usually="json")
def test_the_librarys_own_lines_are_enough_to_name_the_leaders(sample: Sample, tmp_path: Path):
    run = replay_changed(sample, tmp_path, only('^(?!.*(?:DEBUG|"debug")).*raft[:"]'))
    hosts = [leader.partition(":")[0] for _, leader, _ in run.reigns()[-2:]]
    assert hosts == [f"192.0.2.{server[-1]}" for server in sample.leaders.values()]
