"""When k3s restarts, it runs a temporary etcd before the real one. The lines here are made up."""

import json

import pytest

from raft_lab import replay
from raft_lab.tools.replay import Replay
from replay.marked_lines import marked

pytestmark = pytest.mark.slow

A, B = "a1a1a1a1a1a1a1a1", "b2b2b2b2b2b2b2b2"
DATA, COPY = "/srv/k3s/server/db/etcd", "/srv/k3s/server/db/etcd-tmp"


def zap(second: int, message: str, level: str = "info", **fields: object) -> str:
    fields = {name.replace("_", "-"): value for name, value in fields.items()}
    return json.dumps({"level": level, "ts": f"2026-02-01T09:00:{second:02}.000Z", "msg": message, **fields})


def starts(second: int, folder: str, *, is_forced: bool = False) -> list[str]:
    return [
        zap(second, "starting an etcd server", name="kiwi", data_dir=folder, force_new_cluster=is_forced),
        zap(second, f"newRaft {A} [peers: [], term: 4, commit: 9, applied: 0, lastindex: 9]"),
    ]


def forces(folder: str) -> list[str]:
    return [*starts(1, folder, is_forced=True), zap(2, f"{A} became leader at term 5")]


CLOSES = zap(3, "closed etcd server", data_dir=COPY)
FOLLOWS = zap(6, f"{A} elected leader {B} at term 5")


@pytest.fixture
def replayed(tmp_path):
    def replay_lines(*lines: str) -> Replay:
        (tmp_path / "k3s.log").write_text("\n".join(lines) + "\n", encoding="utf-8")
        return replay(tmp_path)

    return replay_lines


@pytest.mark.parametrize("between", [[CLOSES, *starts(4, DATA)], [CLOSES], starts(4, DATA)])
def test_the_temporary_etcd_is_neither_a_leader_nor_a_new_cluster(replayed, between):
    run = replayed(*forces(COPY), *between, FOLLOWS)
    assert [reign[:2] for reign in run.reigns()] == [(5, B)]
    assert (run.verdict, marked(run)) == ("unknown", "")


def test_a_forced_start_on_the_real_data_is_reported(replayed):
    assert "force-new-cluster=true" in marked(replayed(*forces(DATA)))


def test_a_crash_of_the_temporary_etcd_is_reported(replayed):
    assert "page 7 is torn" in marked(replayed(*forces(COPY), "panic: page 7 is torn"))


def test_a_warning_of_the_temporary_etcd_is_quoted(replayed):
    run = replayed(*forces(COPY), zap(2, "slow fdatasync", "warn", took="3s"), CLOSES, *starts(4, DATA), FOLLOWS)
    assert "slow fdatasync" in marked(run)


def test_a_restart_does_not_show_that_another_member_is_back(replayed):
    loses = zap(5, "peer became inactive (message send to peer failed)", "warn", peer_id=B, error="EOF")
    run = replayed(*starts(1, DATA), loses, *starts(40, DATA))
    assert run.verdict == "trouble"
    assert "peer became inactive" in marked(run)
