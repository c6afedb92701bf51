"""A cluster of programs can do what any other can: step, go back, branch, explain, and be saved."""

import pytest

from raft_lab import ActionRefused, Cluster, HandlerError, RaftLabError, check_linearizable, explore, program
from raft_lab.histories.models import machine
from raft_lab.tools.programs.processes.input_history import NotRepeatable


def with_a_value(server):
    cluster = Cluster(3, server=server)
    cluster.run_until(leader=True)
    assert cluster.propose("set x 1").status == "pending"
    cluster.run(200)
    return cluster


@pytest.mark.parametrize("language", [pytest.param("go", marks=pytest.mark.external), "python"])
def test_programs_elect_a_leader_and_answer_clients(language, request):
    server = program(*request.getfixturevalue(language))
    cluster = with_a_value(server)
    cluster.crash(cluster.leader)
    cluster.run_until(leader=True)
    cluster.propose("get x")
    cluster.run(200)
    assert [operation.result for operation in cluster.operations.operations] == ["ok", "1"]
    assert check_linearizable(cluster.operations, machine(server)).linearizable
    told = " ".join(str(step.sentence) for step in cluster.history)
    assert "becomes leader of term 1 with votes from" in told
    assert 'answers a client: "1"' in told
    assert not cluster.violations


@pytest.mark.slow
def test_going_back_restores_processes_and_their_disks(python):
    cluster = with_a_value(program(*python))
    before, leader = cluster.now.id, cluster.leader
    for value in ("2", "3"):
        cluster.goto(before)
        cluster.propose(f"set x {value}")
        cluster.crash(leader)
        cluster.restart(leader)
        assert [str(entry.value) for _, entry in cluster[leader].log] == ["no-op", "set x 1", f"set x {value}"]


def test_a_wiped_program_has_lost_its_files(python):
    cluster = with_a_value(program(*python))
    cluster.crash("S2")
    cluster.wipe("S2")
    assert (cluster["S2"].current_term, cluster["S2"].log.last_index) == (0, 0)


def test_a_saved_run_opens_without_the_program_and_goes_on_with_it(go, tmp_path):
    cluster = with_a_value(program(*go))
    cluster.crash("S2"), cluster.restart("S2"), cluster.compact(cluster.leader), cluster.step(7)
    cluster.save(tmp_path / "run.json")
    alone = Cluster.load(tmp_path / "run.json")
    assert not alone.differs
    assert [str(step) for step in alone.history] == [str(step) for step in cluster.history]
    with pytest.raises(HandlerError, match="give this run its program"):
        alone.step(5)
    again, shared = Cluster.load(tmp_path / "run.json", program(*go)), Cluster.from_share(cluster.share(), program(*go))
    for one in (cluster, again, shared):
        one.step(30)
    assert again.world.servers == shared.world.servers == cluster.world.servers


def test_what_a_program_does_not_support_is_not_offered(changed):
    server = changed(", supports=SUPPORTS", "")
    cluster = with_a_value(server)
    assert not {"read", "compact", "check_quorum"} & {action.verb for action in cluster.enabled()}
    assert cluster.lab().options["rules"] == ""
    with pytest.raises(ActionRefused, match="does not support compact"):
        cluster.compact("S1")
    assert cluster.propose("add x 1").status == "rejected"
    with pytest.raises(ValueError, match="use fuzz"):
        explore(cluster)
    with pytest.raises(RaftLabError, match="its own rules"):
        Cluster(3, server=server, rules=["pre-vote"])
    with pytest.raises(RaftLabError, match="empty disk"):
        Cluster(3, server=server, logs={"S1": [(1, "set x 1")]})


def test_the_first_difference_of_a_repeated_run_is_named(changed):
    cluster = Cluster(3, server=changed('type="request_vote",', 'type="request_vote", luck=os.getpid(),'))
    cluster.timeout("S1"), cluster.timeout("S1")
    cluster.back()
    cluster.crash("S1")
    with pytest.raises(NotRepeatable, match=r'S1 read .*election_timeout.* it first wrote .*"luck": \d+}, but the sec'):
        cluster.restart("S1")


def test_what_a_program_prints_belongs_to_its_step(changed):
    cluster = Cluster(3, server=changed("        self.save()\n", "        print('got', m['type'], file=sys.stderr)\n"))
    cluster.timeout("S1")
    assert repr(cluster["S1"].extra["program"]) == "printed: got election_timeout"


@pytest.mark.slow
def test_a_server_restarts_however_long_it_was_down(python, monkeypatch):
    monkeypatch.setattr("raft_lab.tools.programs.processes.input_history.MAX_CACHED_RESPONSES", 40)
    cluster = with_a_value(program(*python))
    follower = next(name for name in ("S1", "S2") if name != cluster.leader)
    log = cluster[follower].log
    cluster.crash(follower)
    cluster.run(2000)
    cluster.restart(follower)
    assert cluster[follower].log == log
