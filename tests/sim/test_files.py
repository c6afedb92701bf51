"""Saved runs as people, Windows and crashed programs leave them."""

from __future__ import annotations

import codecs
import gzip
import json
import subprocess
import sys
from pathlib import Path

import pytest

from raft_lab import Cluster
from raft_lab.base.errors import TraceError
from raft_lab.base.files import write_whole
from raft_lab.kv import KVServer
from raft_lab.sim.saved.class_table import SERVERS, load_class


def saved(folder: Path) -> Path:
    cluster = Cluster(3)
    cluster.crash("S1")
    return Path(cluster.save(folder / "run.json") or folder / "run.json")


@pytest.mark.parametrize(
    "changed",
    [
        lambda text: codecs.BOM_UTF8 + text.encode(),
        lambda text: json.dumps(json.loads(text), indent=2).replace("\n", "\r\n").encode(),
    ],
    ids=["byte-order mark", "Windows line ends"],
)
def test_a_run_opens_however_it_was_saved_again(changed, tmp_path):
    file = saved(tmp_path)
    file.write_bytes(changed(file.read_text(encoding="utf-8")))
    assert Cluster.load(file).world.crashed == {"S1"}


def test_a_compressed_run_is_named(tmp_path):
    file = saved(tmp_path)
    file.write_bytes(gzip.compress(file.read_bytes()))
    with pytest.raises(TraceError, match="compressed with gzip; unpack it first"):
        Cluster.load(file)


def test_a_file_is_replaced_once_no_other_program_has_it_open(monkeypatch, tmp_path):
    """On Windows, virus scanners and Excel keep others from replacing a file."""
    replace, tries = Path.replace, []

    def refused_twice(draft: Path, target: Path) -> Path:
        tries.append(target)
        if len(tries) < 3:
            raise PermissionError(13, "Access is denied")
        return replace(draft, target)

    monkeypatch.setattr(Path, "replace", refused_twice)
    write_whole(tmp_path / "grades.csv", "new")
    assert (tmp_path / "grades.csv").read_text(encoding="utf-8") == "new"


@pytest.mark.slow
@pytest.mark.parametrize("name", SERVERS)
def test_a_run_of_our_own_server_classes_opens_by_itself(name, tmp_path):
    if name == "PrimaryAndBackup":  # it has two servers, and none of Raft's rules
        cluster = Cluster(2, server=load_class(name))
        cluster.timeout("S2")
    elif name.startswith("OnePage"):  # its other rules are in its own code
        cluster = Cluster(3, server=load_class(name), rules=["one entry a message"])
        cluster.swap(load_class(name), without=["session de-duplication"])
    else:
        cluster = Cluster(3, server=load_class(name), rules=["pre-vote"])
        rule = "log consistency check" if "Paxos" in name else "durable vote"  # Paxos need not remember its vote
        cluster.swap(load_class(name), without=[rule])
    cluster.save(tmp_path / "run.json")
    for again in (Cluster.load(tmp_path / "run.json"), Cluster.from_share(cluster.share())):
        assert again.world == cluster.world


def test_a_class_of_yours_is_not_taken_for_one_of_ours_with_the_same_name(tmp_path):
    yours = type("KVServer", (KVServer,), {"volatile": {"visits": 0}})
    cluster = Cluster(3, server=yours)
    cluster.save(tmp_path / "run.json")
    for load, saved in ((Cluster.load, tmp_path / "run.json"), (Cluster.from_share, cluster.share())):
        with pytest.raises(TraceError, match="it needs the handlers of your KVServer"):
            load(saved)
        assert load(saved, yours).world.behaviour is yours


@pytest.mark.slow
def test_a_new_process_opens_a_run_of_the_etcd_store(tmp_path):
    cluster = Cluster(3, server=KVServer)
    cluster.run_until(leader=True)
    cluster.propose("put price 12")
    cluster.save(tmp_path / "run.json")
    program = "import sys; from raft_lab import Cluster; print(Cluster.load(sys.argv[1]).now)"
    done = subprocess.run([sys.executable, "-c", program, str(tmp_path / "run.json")], capture_output=True, text=True)
    assert done.stdout == f"{cluster.now}\n"


def test_a_file_does_not_repeat_a_state_machine_that_follows_from_the_log(tmp_path):
    def machines_saved_after(writes):
        cluster = Cluster(3)
        cluster.run_until(leader=True)
        for number in range(writes):
            cluster.propose(f"set x {number}")
            cluster.run(100)
        cluster.save(tmp_path / "run.json")
        return (tmp_path / "run.json").read_text(encoding="utf-8").count('"machine"')

    assert machines_saved_after(writes=3) == machines_saved_after(writes=1)
