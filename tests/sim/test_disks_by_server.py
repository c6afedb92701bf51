"""Disks can differ by server, and no setting of a `Timing` is ignored in silence."""

import pytest

from raft_lab import Cluster, Timing, TraceError, as_server
from raft_lab.one_page import Raft


def after_a_write(*slow_servers):
    cluster = Cluster(3, timing=Timing(disk_ms=dict.fromkeys(slow_servers, (200, 300))), rules=["slow disk"])
    cluster.elect("S1")
    cluster.run(300)
    cluster.propose("set x 1")
    cluster.run(100)
    return cluster


@pytest.mark.parametrize(
    ("slow_servers", "is_quick"), [([], True), (["S1"], True), (["S2"], True), (["S1", "S2"], False)]
)
def test_a_write_is_quick_while_a_majority_has_quick_disks(slow_servers, is_quick):
    assert ("x" in after_a_write(*slow_servers)["S1"].machine.data) == is_quick


def test_the_disks_are_in_files_lines_links_and_code(tmp_path):
    cluster = after_a_write("S2", "S3")
    cluster.save(tmp_path / "run.json")
    names = {"Cluster": Cluster, "Timing": Timing}
    exec(cluster.code(), names)
    shared = map(Cluster.from_share, [cluster.share(), cluster.share(site="https://example.org")])
    for again in (Cluster.load(tmp_path / "run.json"), names["cluster"], *shared):
        assert (again.world, again.schedule) == (cluster.world, cluster.schedule)


def test_a_link_limits_the_time_of_each_disk():
    cluster = Cluster(3, timing=Timing(disk_ms={"S2": (1, 1e12)}), rules=["slow disk"])
    with pytest.raises(TraceError):
        cluster.share(site="https://example.org")


@pytest.mark.parametrize("setting", ["disk_ms", "disk_us"])
@pytest.mark.parametrize("disks", [{"S2": 200}, {"S2": (3, 2)}, {"S2": (0, 1)}, {"S2": None}, {2: (1, 2)}], ids=str)
def test_an_impossible_disk_is_refused(setting, disks):
    with pytest.raises(ValueError, match=setting):
        Timing(**{setting: disks})


ALL_IN_TOKYO = {"S1": "Tokyo", "S2": "Tokyo", "S3": "Tokyo"}


@pytest.mark.parametrize(
    ("timing", "arguments", "named"),
    [
        (Timing(disk_ms=(20, 30)), {}, r"rules=\['slow disk'\]"),
        (Timing(disk_ms={"S2": (20, 30)}), {"rules": ["pre-vote"]}, r"rules=\['pre-vote', 'slow disk'\]"),
        (Timing(disk_ms=(20, 30)), {"server": as_server(Raft)}, "as_server"),
        (Timing(disk_ms={"s2": (20, 30)}), {"rules": ["slow disk"]}, "'s2'"),
        (Timing(speeds={"s1": 2}), {}, "names 's1', but the servers"),
        (Timing(regions={"S1": "Tokyo"}), {}, "S2, S3"),
        (Timing(regions=ALL_IN_TOKYO, latency_ms=(1, 2)), {}, "latency_ms"),
        (Timing(regions=ALL_IN_TOKYO, answer_ms=(1, 2)), {}, "answer_ms"),
    ],
)
def test_a_setting_without_an_effect_is_refused(timing, arguments, named):
    with pytest.raises(ValueError, match=named):
        Cluster(3, timing=timing, **arguments)
    with pytest.raises(ValueError, match=named):
        Cluster.at(Cluster(3, **arguments).world, timing=timing)


def test_a_server_that_joins_later_can_get_its_own_disk():
    cluster = Cluster(3, rules=["slow disk"])
    cluster.boot("S4")
    assert "S4" in Cluster.at(cluster.world, timing=Timing(disk_ms={"S4": (200, 300)})).schedule.timing.disk_us


@pytest.mark.parametrize("setting", ["disk_us=200000-300000", "speeds=S9:2", "regions=S1:Tokyo"])
def test_an_old_line_with_a_setting_without_an_effect_still_opens_and_has_code(setting):
    cluster = Cluster.from_share(f"raft-lab:1;3;{setting};step:30")
    usual = Cluster.from_share("raft-lab:1;3;step:30")
    assert (cluster.world, cluster.time_ms) == (usual.world, usual.time_ms)
    names = {"Cluster": Cluster}
    exec(cluster.code(), names)
    assert names["cluster"].world == usual.world
