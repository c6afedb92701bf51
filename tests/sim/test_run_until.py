"""`run_until` returns when the user can go on, and raises an error if that time will not come."""

import copy

import pytest

from raft_lab import ActionRefused, Cluster, Paxos, Server, UnknownName
from raft_lab.sim.copies import Copy


def led(servers: int = 3, **options) -> Cluster:
    cluster = Cluster(servers, **options)
    cluster.elect("S1")
    cluster.run(100)
    return cluster


def failure_of(cluster: Cluster, *request, **options) -> str:
    """Return the error of a wait, which must come long before `max_steps`."""
    before = cluster.now.id
    with pytest.raises(ActionRefused) as error:
        cluster.run_until(*request, **options)
    assert cluster.now.id - before < 1000
    return str(error.value)


# --- Writes and reads -----------------------------------------------------------------------------------


@pytest.mark.parametrize("options", [{}, {"servers": 1}, {"server": Paxos}, {"rules": ["slow disk"]}], ids=str)
def test_after_the_wait_the_result_is_there(options):
    cluster = led(**options)
    for expected in ("a", "aa"):
        write = cluster.propose("add x a")
        end = cluster.run_until(write)
        assert (write.result, write.is_answered) == (expected, True)
        assert cluster.run_until(write) is end
    read = cluster.read()
    cluster.run_until(read)
    assert read.data == {"x": "aa"}


def test_a_server_without_raft_needs_no_wait():
    cluster = Cluster(2, server=Copy)
    write = cluster.propose("set x 1", "S1")
    assert cluster.run_until(write) is write.step


def test_a_write_can_outlive_its_leader():
    cluster = led()
    write = cluster.propose("set x 1")
    cluster.crash("S1")
    cluster.run_until(write)
    assert (write.status, write.result, write.is_answered) == ("committed", "1", False)


@pytest.mark.parametrize("limit", [None, 5000])
def test_a_refusal_shows_its_reason(limit):
    cluster = led()
    cluster.reconfigure(remove={"S3"})
    change = cluster.reconfigure(remove={"S2"})
    for request in (change, cluster.propose("a", "S2"), cluster.read("S2"), cluster.transfer_leadership("S1")):
        assert request.reply.reason in repr(request)
        assert request.reply.reason in failure_of(cluster, request, at_most_ms=limit)
    assert cluster.time_ms == 100


@pytest.mark.parametrize("limit", [None, 5000])
def test_a_lost_write_is_an_error(limit):
    cluster = led()
    cluster.partition({"S1"})
    write = cluster.propose("set x 1")
    failure_of(cluster, write, at_most_ms=limit)
    assert write.status == "lost"


def test_likely_slips_lead_to_the_right_call():
    cluster = led()
    with pytest.raises(ValueError, match="seq=1"):
        cluster.propose("set x 1", client="alice")
    with pytest.raises(UnknownName, match=r"read\.data"):
        cluster.read("x")
    with pytest.raises(TypeError, match="goto"):
        cluster.at(300)


def test_a_write_without_an_open_session_is_an_error():
    cluster = led()
    assert "alice" in failure_of(cluster, cluster.propose("set x 1", client="alice", seq=1))


def test_with_a_time_limit_a_stuck_write_stays_pending():
    cluster = led(2)
    cluster.crash("S2")
    write = cluster.propose("set x 1")
    assert "S2" in failure_of(cluster, write)
    cluster.run_until(write, at_most_ms=200)
    assert (write.status, cluster.time_ms) == ("pending", 300)


@pytest.mark.parametrize("fault", [Cluster.crash, Cluster.pause, Cluster.partition])
def test_a_read_that_will_get_no_answer_is_an_error(fault):
    cluster = led()
    read = cluster.read()
    fault(cluster, "S1")
    failure_of(cluster, read)


def test_a_read_is_not_forgotten_while_a_follower_writes_to_its_disk():
    cluster = led(rules=["slow disk", "follower reads"])
    cluster.propose("set x 1")
    cluster.run_until(lambda: cluster["S2"].disk is not None)
    read = cluster.read("S2")
    cluster.run_until(read)
    assert read.status == "done"


def test_a_request_must_belong_to_the_present_run():
    cluster = led()
    write = cluster.propose("set x 1")
    with pytest.raises(ValueError, match="another cluster"):
        copy.copy(cluster).run_until(write)
    with pytest.raises(ValueError, match=r"run_until\(write\)"):
        cluster.run_until([write])
    cluster.back()
    with pytest.raises(ValueError, match=rf"goto\({write.step.id}\)"):
        cluster.run_until(write)


def test_committed_means_the_latest_such_command():
    cluster = led()
    for _ in range(3):
        cluster.propose("add x a")
        cluster.run_until(committed="add x a")
    assert cluster["S1"].machine.data == {"x": "aaa"}
    refused = cluster.propose("add x a", "S2")
    assert refused.reply.reason in failure_of(cluster, committed="add x a")


def test_a_command_that_was_sent_to_every_server_is_committed_by_the_leader():
    cluster = led()
    writes = [cluster.propose("set x 1", name) for name in cluster]
    cluster.run_until(committed="set x 1")
    assert [write.status for write in writes] == ["committed", "rejected", "rejected"]


def test_a_leader_that_is_elected_again_answers_in_the_handle_as_in_the_table():
    cluster = led()
    write = cluster.propose("set x 1")
    cluster.drop("S1")
    cluster.timeout("S2")
    cluster.deliver("S2", "S1", "RequestVote")
    cluster.drop("S2")
    cluster.elect("S1")
    cluster.run_until(write)
    assert (write.is_answered, cluster.tables.operations.status[0]) == (True, "answered")


# --- Members and transfers ------------------------------------------------------------------------------


def test_a_change_is_joint_until_the_new_list_alone_is_committed():
    cluster = led(5)
    change = cluster.reconfigure(remove={"S5"})
    cluster.run_until(lambda: cluster.world.ghosts.committed.configuration.is_joint)
    assert (change.status, change.is_answered, "joint" in repr(change)) == ("pending", False, True)
    assert "joint" in change._repr_mimebundle_()["text/html"]
    cluster.run_until(change)
    assert (change.status, change.is_answered, "joint" in repr(change)) == ("committed", True, False)
    assert not cluster.world.ghosts.committed.configuration.is_joint


def test_the_next_leader_finishes_a_joint_change():
    cluster = led(5)
    change = cluster.reconfigure(remove={"S5"})
    cluster.run_until(lambda: cluster.world.ghosts.committed.configuration.is_joint)
    cluster.crash("S1")
    cluster.drop("S1")
    cluster.run_until(change)
    assert (change.status, change.is_answered) == ("committed", False)


@pytest.mark.parametrize("single", [False, True])
@pytest.mark.parametrize("server", [Server, type("Eager", (Server,), {"compact_above": 0})])
def test_each_change_can_follow_the_one_before(server, single):
    cluster = led(server=server)
    for change in ({"learners": {"S4"}}, {"add": {"S4"}}, {"remove": {"S1"}}, {"remove": {"S2"}}):
        cluster.run_until(cluster.reconfigure(**change, single=single))
    assert cluster[cluster.leader].configuration.voters == {"S3", "S4"}


def test_a_learner_that_is_down_is_not_waited_for():
    cluster = led()
    change = cluster.reconfigure(learners={"S4"})
    cluster.crash("S4")
    cluster.run_until(change, max_steps=30)
    assert change.status == "committed"


def test_a_transfer_that_was_given_up_stays_so():
    cluster = led()
    cluster.crash("S2")
    first = cluster.transfer_leadership("S2")
    failure_of(cluster, first)
    cluster.restart("S2")
    second = cluster.transfer_leadership("S2")
    assert (first.status, second.status) == ("given up", "pending")
    cluster.run_until(second)
    assert (first.status, second.status, cluster.leader) == ("given up", "done", "S2")


# --- Leaders --------------------------------------------------------------------------------------------

MUTE = [("S1", "S2"), ("S1", "S3")]
DEAF = [("S2", "S1"), ("S3", "S1")]


def with_cuts(cuts, rules=()) -> Cluster:
    cluster = led(rules=rules)
    for link in cuts:
        cluster.cut(*link)
    return cluster


@pytest.mark.parametrize(("cuts", "rules"), [(MUTE + DEAF, []), (MUTE, []), (DEAF, ["check-quorum"])])
def test_a_leader_that_is_cut_off_is_replaced(cuts, rules):
    cluster = with_cuts(cuts, rules)
    cluster.run_until(leader=True)
    assert cluster.leader in ("S2", "S3")
    cluster.run_until(cluster.propose("set x 1"))


@pytest.mark.parametrize("cuts", [DEAF, [*MUTE, ("S2", "S3")], MUTE[:1]])
def test_a_leader_counts_if_it_can_work_or_nobody_will_replace_it(cuts):
    cluster = with_cuts(cuts)
    before = cluster.now
    assert cluster.run_until(leader=True) is before
    assert cluster.branches == [before]


def test_a_write_to_a_leader_that_hears_nobody_is_an_error():
    cluster = with_cuts(DEAF)
    failure_of(cluster, cluster.propose("set x 1"))


# --- Durations and refusals -----------------------------------------------------------------------------


@pytest.mark.parametrize("method", [Cluster.run, Cluster.wait, Cluster.stall])
def test_a_duration_has_exactly_one_unit(method):
    cluster = Cluster(3)
    method(cluster, 10)
    method(cluster, ms=20)
    method(cluster, seconds=0.03)
    for units in ({}, {"ms": 1, "seconds": 1}):
        with pytest.raises(TypeError, match=rf"cluster\.{method.__name__} .*seconds="):
            method(cluster, **units)
    for seconds in (-1, "2", float("nan"), True):
        with pytest.raises(ActionRefused, match="of seconds"):
            method(cluster, seconds=seconds)
    assert cluster.time_ms == 60


def test_a_refused_election_leaves_no_step_and_tells_nobody():
    cluster, heard = Cluster(3), []
    planned = cluster.crash("S2")
    cluster.back()
    cluster.on_change(lambda: heard.append(cluster.now))
    with pytest.raises(ActionRefused):
        cluster.elect("S1", voters=[])
    assert (heard, cluster.branches) == ([], [planned])
    assert cluster.forward() is planned


def test_an_election_that_is_repeated_uses_the_steps_on_the_tape():
    cluster = Cluster(3)
    victory = cluster.elect("S1")
    cluster.goto(0)
    assert (cluster.elect("S1"), len(cluster.branches)) == (victory, 1)


def test_a_refused_goto_does_not_change_the_way_forward():
    cluster = Cluster(3)
    other = cluster.crash("S1")
    cluster.back()
    present = cluster.crash("S2")
    cluster.driver = object()
    with pytest.raises(ActionRefused):
        cluster.goto(other)
    assert cluster.tape.onward(cluster.tape.start) is present


def test_a_misspelt_kind_of_message_gets_the_list_of_kinds():
    with pytest.raises(ValueError, match=r"InstallSnapshot, .* not 'installsnapshot'"):
        led().run_until("installsnapshot")


def test_it_stops_when_a_kind_of_message_is_in_flight():
    cluster = led()
    cluster.crash("S3")
    cluster.run_until(cluster.propose("set x 1"))
    cluster.run(100)
    cluster.compact("S1")
    cluster.restart("S3")
    step = cluster.run_until("InstallSnapshot")
    assert "InstallSnapshot" in [type(message).__name__ for message in step.transition.sent]
    assert cluster["S3"].log.snapshot.last_included_index == 0
