"""A file leaves out the data of a read if they follow from the log. Each read still comes back as it was."""

import pytest

from raft_lab import KV, Cluster, Electors, Server
from raft_lab.kv import KVServer
from raft_lab.raft.state import ReadDone


def answers(cluster):
    return [step.transition.answers for step in cluster.tape if step.transition.answers]


def reads(cluster):
    return [answer.data for step in answers(cluster) for answer in step if isinstance(answer, ReadDone)]


def writes_and_reads(server):
    cluster = Cluster(3, server=server)
    cluster.elect("S1")
    for number in range(2):
        cluster.run_until(cluster.propose(f"set x {number}"))
        cluster.run_until(cluster.read())
    return cluster


def store_with_reads(count, server=KVServer):
    store = KV(Cluster(3, server=server))
    for number in range(count):
        store.put(f"k{number}", "v")
        store.get("k0")
    return store.cluster


def idle_pods(seconds):
    pods = Electors(3)
    pods.run(seconds=seconds)
    return pods.cluster


class Patient(KVServer):
    max_entries_per_message = 1


@pytest.mark.slow
@pytest.mark.parametrize("make", [store_with_reads, idle_pods, lambda count: store_with_reads(count, Patient)])
def test_four_times_the_run_gives_a_file_of_four_times_the_size(make, tmp_path):
    short, long = tmp_path / "short.json", tmp_path / "long.json"
    make(15).save(short)
    cluster = make(60)
    cluster.save(long)
    loaded = Cluster.load(long, Patient)
    assert long.stat().st_size < 4.5 * short.stat().st_size
    assert (answers(loaded), loaded.differs) == (answers(cluster), "")


def test_stale_reads_come_back_after_snapshots_crashes_and_going_back(tmp_path):
    cluster = writes_and_reads(Server)
    cluster.partition({"S3"})
    cluster.compact("S2")
    cluster.run_until(cluster.propose("set x 2"))
    cluster.read("S3", how="local")
    cluster.crash("S3")
    cluster.restart("S3")
    cluster.read("S3", how="local")
    cluster.back(3)
    cluster.read("S1", how="local")
    cluster.save(tmp_path / "run.json")
    assert [data.get("x") for data in reads(Cluster.load(tmp_path / "run.json"))] == ["0", "1", "1", None, "2"]


def test_a_wrong_read_stays_wrong_after_its_class_is_repaired(tmp_path):
    class Mine(Server):
        def on_read_request(self, read):
            self.answer(ReadDone(read.id, self.last_applied, self.machine.data.with_item("x", "wrong")))

    writes_and_reads(Mine).save(tmp_path / "run.json")
    del Mine.on_read_request
    assert reads(Cluster.load(tmp_path / "run.json", Mine)) == [{"x": "wrong"}, {"x": "wrong"}]


def test_reads_stay_as_they_were_if_a_class_gets_its_own_state_machine(tmp_path):
    class Mine(Server):
        pass

    writes_and_reads(Mine).save(tmp_path / "run.json")
    Mine.apply = lambda self, data, op: ({"x": "other"}, None)
    loaded = Cluster.load(tmp_path / "run.json", Mine)
    assert reads(loaded) == [{"x": "0"}, {"x": "1"}]
    assert loaded.differs


def test_the_reads_of_your_own_state_machine_keep_their_data(tmp_path):
    class Mine(Server):
        def apply(self, data, op):
            return {"count": data.get("count", 0) + 1}, None

    writes_and_reads(Mine).save(tmp_path / "run.json")
    del Mine.apply
    loaded = Cluster.load(tmp_path / "run.json", Mine)
    assert reads(loaded) == [{"count": 1}, {"count": 2}]
