"""Where the clock stops: at a time, at a goal, at the limit of steps, and when waiting is of no use."""

import pytest

from raft_lab import ActionRefused, Cluster, Paxos, Server, Timing, TraceError, with_quorums
from raft_lab.sim.actions import Propose, Timeout, Wait
from raft_lab.sim.cluster import long_runs
from raft_lab.sim.cluster.long_runs import expected_steps, why_too_long, with_progress

EXACT = {"latency_ms": (10, 10), "election_timeout_ms": (100, 100)}


def led(servers: int = 3, **options) -> Cluster:
    cluster = Cluster(servers, **options)
    cluster.elect("S1")
    cluster.deliver_all()
    return cluster


@pytest.mark.parametrize(
    ("ms", "actions"), [(99.999, [Wait(99_999)]), (100, [Timeout("S1")]), (100.001, [Timeout("S1"), Wait(1)])]
)
def test_a_run_includes_what_is_due_at_its_very_end(ms, actions):
    cluster = Cluster(1, timing=Timing(**EXACT))
    assert cluster.run(ms) is cluster.now
    assert [step.action for step in cluster.history[1:]] == actions
    cluster.goto(0)
    cluster.run_until(lambda: False, at_most_ms=ms)
    assert cluster.now.id == len(actions)


def test_many_steps_are_one_change_for_a_listener():
    cluster, heard = Cluster(3), []
    stop = cluster.on_change(lambda: heard.append(cluster.now))
    ends = [cluster.step(3), cluster.run(30), cluster.elect("S1") and cluster.now, cluster.deliver_all()]
    cluster.deliver_all()  # nothing is in flight, so nothing changes
    ends.append(cluster.name("quiet"))
    with cluster.as_one_change(told=False):
        cluster.heartbeat("S1")
    ends.append(cluster.drop("S1"))
    stop()
    stop()
    cluster.step()
    assert heard == ends


def test_the_steps_that_are_foreseen_are_those_that_then_happen():
    cluster = Cluster(3)
    cluster.stall(400)
    foreseen = cluster.foresee(4)
    assert (len(cluster.tape), cluster.foresee(0)) == (2, [])
    cluster.step(4)
    assert [(s.id, s.action, s.timed, s.world, s.schedule) for s in foreseen] == [
        (s.id, s.action, s.timed, s.world, s.schedule) for s in cluster.history[2:]
    ]
    cluster.back()
    assert cluster.foresee(4) == []
    assert Cluster.at(Cluster(1).crash("S1").world).foresee(4) == []


class OneRequest:
    """A client that wants to send a command at a fixed time."""

    def __init__(self, at_us):
        self.turn = at_us, Propose("S1", "a")

    def next(self):
        return self.turn


@pytest.mark.parametrize(("at_us", "is_first"), [(99_999, True), (100_000, True), (100_001, False)])
def test_a_client_goes_first_unless_a_server_is_due_earlier(at_us, is_first):
    cluster = Cluster(1, timing=Timing(**EXACT))
    cluster.clients = client = OneRequest(at_us)
    assert cluster.next_due() == (client.turn if is_first else (100_000, Timeout("S1")))
    assert len(cluster.foresee(3)) == (0 if is_first else 1)
    cluster.crash("S1")
    assert cluster.next_due() == client.turn
    client.turn = None
    assert cluster.next_due() is None


def test_a_wait_that_is_no_duration_is_refused_as_such_even_if_something_is_due():
    cluster = Cluster(1)
    with pytest.raises(ActionRefused, match="only moves forward"):
        cluster.perform(Wait(10**16))


def test_if_all_servers_are_paused_the_refusal_says_which_to_wake():
    cluster = Cluster(2)
    cluster.pause("S2")
    cluster.pause("S1")
    with pytest.raises(ActionRefused, match=r"wake a paused server \(S1, S2\)"):
        cluster.step()


# --- The limit of steps ---------------------------------------------------------------------------------


def test_a_run_may_have_exactly_as_many_steps_as_its_limit():
    cluster = Cluster(1)
    assert cluster.step_limit == 500_000
    cluster.step_limit = 1
    cluster.step_limit = 5.0
    cluster.step(2)
    with pytest.raises(ActionRefused, match="would have about 6 steps, but its limit is 5"):
        cluster.step(4)
    assert cluster.step(3).id == 5

    cluster.goto(0)  # steps that are on the tape need no room
    with pytest.raises(ActionRefused, match="reached its limit of 5"):
        cluster.step(6)
    assert (cluster.now.id, cluster.step(5).id) == (0, 5)
    cluster.driver = object()  # a cluster that is served deletes its old steps instead
    assert cluster.step().id == cluster.goto(6).id == 6


def test_a_step_by_hand_on_the_tape_makes_no_room_for_a_timed_one():
    cluster = Cluster(1)
    cluster.step_limit = 1
    cluster.timeout("S1")
    cluster.back()
    with pytest.raises(ActionRefused, match="reached its limit"):
        cluster.step()


@pytest.mark.parametrize(("kept", "expected", "advice"), [(0, 1234, "2_000"), (500_000, 1, "1_000_000"), (40, 4, "90")])
def test_the_suggested_limit_is_a_round_number_near_twice_the_need(kept, expected, advice):
    assert why_too_long(kept, expected, 10).endswith(f"cluster.step_limit = {advice}")


ONE_SECOND = {
    # 20 heartbeats: each is a timer, a message to each other server, and the replies
    "all is well": ([], 20 * (1 + 4 + 4)),
    "two are down": (["crash S4", "crash S5"], 20 * (1 + 4 + 2)),
    "one is paused": (["pause S5"], 20 * (1 + 3 + 3)),
    # Nothing happens for up to 300 ms.
    "the leader is down": (["crash S1"], 14 * (1 + 4 + 3)),
    # A server starts an election every 225 ms on average, and replies are not certain.
    "three are down": (["crash S3", "crash S4", "crash S5"], 2 * 4 * (1 + 4)),
    "a link is cut": (["cut S1 S2"], 20 * (1 + 4)),
    "all stand still": ([f"pause S{n}" for n in range(1, 6)], 0),
}


@pytest.mark.parametrize(("calls", "steps"), ONE_SECOND.values(), ids=ONE_SECOND)
def test_the_steps_of_a_second_are_estimated_from_heartbeats_or_elections(calls, steps):
    cluster = led(5)
    for method, *names in map(str.split, calls):
        getattr(cluster, method)(*names)
    assert expected_steps(cluster.now, 1_000_000) == steps


def test_if_in_doubt_the_estimate_is_too_low():
    half = led(4)
    half.crash("S3")
    half.crash("S4")
    assert expected_steps(half.now, 900_000) == 2 * 4 * 4
    assert expected_steps(led(timing=Timing(loss=1e-9)).now, 900_000) == 3 * 4 * 3
    assert expected_steps(led(timing=Timing(speeds={"S2": 0.5})).now, 900_000) == 9 * 5
    assert expected_steps(Cluster(3).now, 100_000) == 0
    slow = Cluster(3, timing=Timing(speeds={"S2": 0.5}))
    assert expected_steps(slow.now, 900_000) == 3 * 5  # the first 600 ms may be quiet


def test_a_progress_bar_skips_no_step(monkeypatch, capsys):
    monkeypatch.setattr(long_runs, "MAX_STEPS_WITHOUT_BAR", 3)
    assert (list(with_progress(range(3), 3)), capsys.readouterr().err) == ([0, 1, 2], "")
    assert list(with_progress(range(5), 5)) == [0, 1, 2, 3, 4]
    assert "3/5" in capsys.readouterr().err


# --- Goals ----------------------------------------------------------------------------------------------


def test_a_goal_may_be_reached_at_once_or_with_the_last_allowed_step():
    cluster = Cluster(1)
    assert cluster.run_until(leader=False).id == cluster.run_until(leader=False, at_most_ms=5).id == 0
    assert cluster.run_until(leader=True, max_steps=1).id == 1


@pytest.mark.parametrize("goal", [{}, {"leader": 1}, {"leader": ["S1"]}], ids=str)
def test_a_goal_must_be_given_and_be_of_the_right_kind(goal):
    with pytest.raises(ValueError, match=r"waits for one thing|leader is True, False or"):
        Cluster(1).run_until(**goal)


@pytest.mark.parametrize(("server", "followers"), [(Server, 2), ((4, 2), 1), ((2, 4), 1)], ids=str)
def test_a_leader_is_awaited_until_the_smaller_quorum_knows_it(server, followers):
    cluster = Cluster(5, server=Server if server is Server else with_quorums(Server, elect=server[0], commit=server[1]))
    cluster.elect("S1")
    cluster.run_until(leader="S1")
    assert sum(cluster[name].leader_id == "S1" for name in cluster) == 1 + followers


def test_followers_of_an_earlier_term_of_the_same_leader_do_not_count():
    cluster = led(5)
    cluster.crash("S1")
    cluster.restart("S1")
    victory = cluster.elect("S1", voters=["S2", "S3"])
    assert cluster["S4"].leader_id == cluster["S5"].leader_id == "S1"
    assert cluster.run_until(leader=True).id > victory.id + 1


@pytest.mark.parametrize(
    ("server", "word"), [(Server, "majority"), (with_quorums(Server, elect=3, commit=2), "quorum")]
)
def test_waiting_for_a_leader_is_refused_at_once_if_too_few_servers_run(server, word):
    cluster = Cluster(3, server=server)
    cluster.elect("S1")
    cluster.drop("S1")
    cluster.crash("S2")
    before = cluster.crash("S3")
    with pytest.raises(ActionRefused, match=f"until you change something. S1 leads, but no {word} knows it"):
        cluster.run_until(leader=True)
    assert cluster.now is before
    before = cluster.crash("S1")
    with pytest.raises(ActionRefused, match=r"until you change something\. An election needs"):
        cluster.run_until(leader=True)
    assert cluster.now is before


def refusal(cluster: Cluster, *condition, **goal) -> str:
    with pytest.raises(ActionRefused) as caught:
        cluster.run_until(*condition, max_steps=1, **goal)
    return str(caught.value)


def test_a_late_goal_names_the_latest_of_twenty_commands_that_has_failed():
    cluster = led(2)
    assert "raise max_steps" in refusal(cluster, lambda: False)
    cluster.propose("a", "S2")
    cluster.propose("b", "S2")
    for _ in range(19):
        cluster.propose("c")
    assert "'b' from step" in refusal(cluster, lambda: False)
    assert "'rejected': the server refused it" in refusal(cluster, lambda: False)
    cluster.propose("b")
    assert "raise max_steps" in refusal(cluster, lambda: False)


def test_of_an_awaited_command_only_its_last_proposal_counts():
    cluster = led()
    cluster.propose("a", "S2")
    cluster.propose("a")
    cluster.propose("b", "S2")
    assert "raise max_steps" in refusal(cluster, committed="a")
    assert "'b'" not in refusal(cluster, leader="S2")


@pytest.mark.parametrize("server", [Server, Paxos])
def test_a_command_is_awaited_as_long_as_a_log_or_a_message_has_it(server):
    cluster = led(server=server)
    cluster.propose("a")
    cluster.crash("S1")
    cluster.wipe("S1")
    assert "no server has the command" not in refusal(cluster, committed="a")
    cluster.back()
    cluster.drop("S1")
    assert "no server has the command 'a'" in refusal(cluster, committed="a")


def test_a_command_is_awaited_if_a_client_or_a_field_of_your_own_may_have_it():
    assert "no server has" not in refusal(
        led(server=type("Mine", (Server,), {"volatile": {"queue": []}})), committed="a"
    )
    cluster = led()
    cluster.clients = OneRequest(10**9)
    assert "no server has" not in refusal(cluster, committed="a")


def test_a_command_is_awaited_if_only_a_vote_has_told_a_paxos_candidate_of_it():
    cluster = led(5, server=Paxos)
    cluster.propose("a")
    cluster.drop("S1")
    cluster.timeout("S2")
    cluster.deliver("S2", "S1")
    cluster.deliver("S1", "S2")
    cluster.crash("S1")
    cluster.wipe("S1")
    assert "no server has" not in refusal(cluster, committed="a")
    assert "no server has" in refusal(cluster, committed="b")


def test_handing_over_is_not_suggested_if_any_leader_will_do():
    cluster = Cluster(5)
    cluster.elect("S1")
    assert "transfer_leadership" not in refusal(cluster, leader=True)
    with pytest.raises(ActionRefused, match="a whole number above 0"):
        cluster.run_until(leader=True, max_steps=0)


def test_a_live_run_is_not_shared_with_its_clients_if_they_would_not_repeat_it():
    cluster = led(1)
    cluster.was_live = True
    assert cluster.share(with_clients=True)
    cluster.clients = OneRequest(5)
    cluster.step()
    assert cluster.share()
    with pytest.raises(TraceError, match="clients would not do the same again"):
        cluster.share(with_clients=True)
    cluster.was_live = False
    assert cluster.share(with_clients=True)
