"""How the process of a pod starts, pauses and ends, to the millisecond.

Each message takes 10 ms. So a pod that starts alone has read at 20 ms, has created the lease at 40 ms, and has renewed
it at 60 ms. It then sends a renewal and a write every 1020 ms.
"""

import numpy as np
import pytest

from kube.worlds import MS, SECOND, quiet, steady
from raft_lab import ActionRefused, Cluster, UnknownName
from raft_lab.kube import Electors, Get, Patch, Settings
from raft_lab.kube.pods.guarded import Turn, Write
from raft_lab.kube.pods.pod import EPOCH_US, PodClock, PodView
from raft_lab.kv import KVServer
from raft_lab.sim.actions import Arguments

LEASE = ("leases", "default", "demo")


def leading(**options):
    """Return electors at 500 ms, whose pod "a" leads."""
    electors = steady(**options)
    electors.start("a")
    electors.run(0.5)
    return electors


def events(electors, since_ms=0):
    return [(event.us / MS, event.what) for event in electors.timeline.events if event.us >= since_ms * MS]


def periods(electors, what, who="a"):
    return [(one.begin_us / MS, one.end_us and one.end_us / MS) for one in electors.timeline.intervals(what, who)]


def sent_ms(electors, to="api", pod="a"):
    return [call.sent_us / MS for call in electors.network.calls if (call.pod, call.to) == (pod, to)]


def test_a_pod_leads_works_and_ends_when_it_is_asked_to():
    electors = leading()
    electors.run(1)
    electors.stop("a")
    electors.run(1)

    assert events(electors) == [
        (0, "starts"),
        (40, "OnNewLeader 'a'"),
        (40, "a became leader"),
        (40, "OnStartedLeading, acquired at resourceVersion 2"),
        (1500, "is asked to stop"),
        (1500, "a stopped leading"),
        (1500, "OnStoppedLeading"),
        (1500, "ends"),
    ]
    assert [event.what for event in electors.timeline.events if event.is_exit] == ["ends"]
    assert periods(electors, "works") == periods(electors, "believes") == [(40, 1500)]
    assert periods(electors, "down") == [(1500, None)]
    assert (sent_ms(electors), sent_ms(electors, "store")) == ([0, 20, 40, 1060], [40, 1060])
    assert electors.guarded.writes == [Write(4, 2, 2, "a", 1), Write(6, 2, 2, "a", 2)]
    assert not any(call.given_up for call in electors.network.calls)
    assert (electors["a"].threads, str(electors["a"])) == ([], "a: ended")


@pytest.mark.parametrize(
    ("action", "state", "event"), [("crash", "crashed", "crashes"), ("delete", "deleted", "is deleted")]
)
def test_a_killed_process_sends_nothing_more_but_what_it_has_sent_arrives(action, state, event):
    electors = leading()
    electors.run(0.565)
    getattr(electors, action)("a")
    electors.run(2)

    assert (electors["a"].state, electors["a"].threads, events(electors, 100)) == (state, [], [(1065, event)])
    assert (electors.workers, electors.believers, electors.leader) == ((), (), None)
    assert not electors.timeline.events[-1].is_exit
    assert [(call.given_up, call.answered_us) for call in electors.network.calls[4:]] == [(True, 1070 * MS)] * 2
    assert periods(electors, "works") == [(40, 1065)]


def test_a_pod_that_is_asked_to_stop_does_not_wait_for_an_answer():
    electors = steady()
    electors.start("a")
    electors.run(0.005)
    electors.stop("a")
    electors.run(1)
    assert events(electors)[-1] == (5, "ends")
    assert [call.given_up for call in electors.network.calls] == [True]


def test_a_leader_sends_nothing_after_its_renew_deadline():
    electors = leading(request_timeout=0, work_every=0)
    electors.cut("a")
    electors.run(6)
    assert sent_ms(electors) == [0, 20, 40, 1060]  # the read that would follow the failed update is never sent
    assert events(electors)[-1] == (5060, "ends")


def test_the_work_ends_after_its_time_to_stop_while_the_release_still_hangs():
    electors = leading(time_to_stop=0.25, release_on_cancel=True, request_timeout=1, work_every=0)
    electors.cut("a")
    electors.stop("a")
    electors.run(2)
    assert periods(electors, "works") == [(40, 750)]
    assert events(electors)[-1] == (1500, "ends")


# Restarts


@pytest.mark.parametrize(("restart_after", "down"), [(None, [(500, None)]), (0, []), (0.3, [(500, 800)])])
def test_a_process_is_replaced_after_the_time_in_its_settings(restart_after, down):
    electors = leading(restart_after=restart_after)
    electors.crash("a")
    electors.run(0.5)
    assert periods(electors, "down") == down
    assert electors["a"].starts == (1 if restart_after is None else 2)


@pytest.mark.parametrize(
    ("actions", "state", "starts"),
    [
        (["delete"], "deleted", 1),
        (["crash", "delete"], "deleted", 1),
        (["crash", "restart"], "running", 2),
        (["delete", "start"], "running", 2),
        (["stop"], "running", 2),
    ],
)
def test_a_planned_restart_gives_way_to_what_the_user_does(actions, state, starts):
    electors = leading(restart_after=0.1)
    for action in actions:
        getattr(electors, action)("a")
    electors.run(0.2)
    assert (electors["a"].state, electors["a"].starts) == (state, starts)


def test_a_new_process_keeps_the_identity_the_settings_and_the_cuts():
    electors = steady()
    assert electors.start("a", identity="me", speed=2, offset=-3) is electors["a"]
    electors.cut("a", way="back")
    electors.crash("a")
    pod = electors.restart("a", work_every=7)

    assert pod is electors["a"]
    assert (pod.identity, pod.settings.speed, pod.settings.work_every, pod.cuts) == ("me", 2, 7, {("api", "back")})
    assert (pod.clock.speed, pod.clock.wall_us()) == (2, EPOCH_US - 3 * SECOND)
    assert (electors.start("b").settings, electors["b"].cuts) == (electors.settings, set())
    electors.delete("a")
    assert electors.timeline.now("cut") == ()


def test_a_jump_of_the_wall_clock_ends_with_the_process_but_its_offset_stays():
    """Saved runs depend on this: their pods run again, and must write the same times into the lease."""
    electors = steady()
    electors.start("a", offset=3)
    electors.set_clock("a", step=60)
    assert electors["a"].clock.wall_us() == EPOCH_US + 63 * SECOND
    electors.crash("a")
    assert electors.restart("a").clock.wall_us() == EPOCH_US + 3 * SECOND


def test_a_unique_identity_counts_the_starts():
    electors = steady(unique_identity=True)
    assert electors.start("a").identity == "a_1"
    electors.crash("a")
    assert electors.restart("a").identity == "a_2"
    electors.run(0.1)
    assert (electors.lease.holder_identity, electors.believers, electors["a"].turn.who) == ("a_2", ("a",), "a_2")


# Pauses and clocks


def test_a_paused_leader_believes_and_has_the_job_but_does_not_work():
    electors = leading()
    electors.pause("a", 2)
    electors.run(1)
    assert (electors.leader, electors.believers, electors.workers) == ("a", ("a",), ())
    with pytest.raises(ActionRefused, match="a does not work"):
        electors.write("a")
    with pytest.raises(ActionRefused, match="a is already running"):
        electors.start("a")
    electors.run(1.5)

    assert events(electors, 100) == [(500, "is paused for 2 s"), (2500, "resumes")]
    assert (periods(electors, "paused"), periods(electors, "works")) == ([(500, 2500)], [(40, 500), (2500, None)])
    assert (periods(electors, "believes"), periods(electors, "down")) == ([(40, None)], [])
    assert (sent_ms(electors)[3:], sent_ms(electors, "store")[1:]) == ([2500], [2500])


@pytest.mark.parametrize(("work_every", "order"), [(0.5, ["store", "api"]), (1.5, ["api", "store"])])
def test_after_a_pause_the_thread_that_was_due_first_runs_first(work_every, order):
    electors = leading(work_every=work_every)
    electors.pause("a", 2)
    electors.run(2.005)
    assert [call.to for call in electors.network.calls[4:]] == order


def test_a_short_pause_does_not_move_the_next_renewal():
    electors = leading()
    electors.pause("a", 0.1)
    electors.run(1)
    assert sent_ms(electors)[3:] == [1060]


@pytest.mark.parametrize(("second_pause", "end_ms"), [(2, 2600), (0.2, 800)])
def test_a_second_pause_replaces_the_first(second_pause, end_ms):
    electors = leading(work_every=0)
    electors.pause("a", 1)
    electors.run(0.1)
    electors.pause("a", second_pause)
    electors.run(2.1)
    assert [ms for ms, what in events(electors) if what == "resumes"] == [end_ms]


def test_a_pause_can_end_early_and_its_end_revives_no_crashed_pod():
    electors = leading()
    electors.pause("a", 1)
    electors.run(0.1)
    electors.resume("a")
    assert (electors.workers, periods(electors, "paused")) == (("a",), [(500, 600)])
    electors.pause("a", 0.1)
    electors.crash("a")
    electors.run(1)
    assert electors["a"].state == "crashed"
    with pytest.raises(ActionRefused, match="a is not paused: it is crashed"):
        electors.resume("a")


@pytest.mark.parametrize(("speed", "renews_ms"), [(2, 780), (0.5, 1620)])
def test_a_new_speed_applies_to_the_rest_of_a_wait(speed, renews_ms):
    electors = leading(work_every=0)  # 560 ms of its sleep are left
    electors.set_clock("a", speed=speed)
    electors.run(1.2)
    assert (sent_ms(electors)[3], electors["a"].settings.speed) == (renews_ms, speed)
    assert events(electors, 100) == []


def test_steps_of_the_wall_clock_add_up_and_change_only_the_record():
    electors = leading(offset=1)
    electors.set_clock("a", step=10)
    electors.set_clock("a", step=-3)
    electors.run(1)
    assert (electors.lease.acquire_time_us, electors.lease.renew_time_us) == (
        EPOCH_US + 1000 * MS,
        EPOCH_US + 9060 * MS,
    )


def test_a_clock_changes_its_speed_without_a_jump():
    real_us = 100
    clock = PodClock(lambda: real_us, speed=2)
    real_us = 110
    assert (clock.now_us(), clock.wall_us(), clock.real_us(131)) == (120, EPOCH_US + 120, 116)
    clock.run_at(0.5)
    real_us = 130
    assert (clock.now_us(), clock.real_us(131)) == (130, 132)


def test_pods_pause_for_different_random_times():
    electors = leading(jitter=None, work_every=0)
    electors.start("b")
    electors.start("c")
    electors.run(2.3)
    pauses_ms = {sent_ms(electors, pod=pod)[1] - 520 for pod in "bc"}
    assert len(pauses_ms) == 2
    assert all(1000 < ms < 2200 for ms in pauses_ms)


# Turns and writes


@pytest.mark.parametrize(("fencing", "token"), [("none", 5), ("resourceVersion", 5), ("leaseTransitions", 1)])
def test_the_leader_is_the_worker_that_acquired_the_lease_last(fencing, token):
    electors = leading(fencing=fencing, work_every=0)
    electors.ask(Patch(*LEASE, {"spec": {"holderIdentity": ""}}))  # revision 4
    electors.start("b")
    electors.run(0.1)
    assert (electors.workers, electors.leader) == (("a", "b"), "b")
    assert electors["b"].turn == Turn("b", version=5, token=token)

    electors.write("b")
    electors.write("b")
    electors.run(0.1)
    assert electors.guarded.writes == [Write(7, token, 5, "b", 1), Write(8, token, 5, "b", 2)]
    electors.write("a")
    electors.run(0.1)
    late = electors.guarded.writes[2:] if fencing == "none" else electors.guarded.rejected
    assert [(write.who, write.turn, write.number) for write in late] == [("a", 2, 1)]


# What users can ask


def test_the_pods_as_they_were_at_an_earlier_step():
    electors = steady()
    before = electors.cluster.now.id
    electors.run(0.1)
    electors.start("a", identity="me", speed=2)
    started = electors.cluster.now.id
    electors.run(0.2)
    electors.start("b")
    electors.run(0.1)
    electors.pause("a", 1)
    electors.cut("b")
    electors.run(0.1)

    assert electors.seen_at(before) == ()
    assert electors.seen_at(started) == (PodView("a", "me", "running", False, False, "", None, False, None),)
    assert electors.seen_at(electors.cluster.now.id) == (
        PodView("a", "me", "paused", True, True, "me", observed_us=160 * MS, cut=False, answer=None),
        PodView("b", "b", "running", False, False, "me", observed_us=320 * MS, cut=True, answer=None),
    )
    step, pods = electors.views[-1]
    assert electors.seen_at(step) == pods


def test_a_paused_sidecar_does_not_answer():
    electors = leading(kind="sidecar")
    assert electors["a"].answer == electors.seen_at(electors.cluster.now.id)[0].answer == '{"name":"a"}'
    electors.pause("a", 1)
    assert (electors["a"].answer, electors["a"].believes) == (None, True)


def test_a_wrong_name_gets_advice_that_fits():
    def refusal(name):
        with pytest.raises(UnknownName) as error:
            electors[name]
        return str(error.value)

    electors = steady()
    assert "there is no pod None; the pods are: none yet" in refusal(None)
    assert repr(electors) == "<Electors of default/demo: no pods>"
    pod = electors.start("a")
    assert repr(electors) == "<Electors of default/demo: a: running>"
    assert "give the pod's name, 'a'" in refusal(pod)
    assert "there is no pod ['a']" in refusal(["a"])
    assert "no pod leads now; call electors.run_until" in refusal(None)
    electors.run(0.1)
    assert "there is no pod None; the pods are: a" in refusal(None)
    electors.crash("a")
    electors.cluster.crash("S1")
    assert "no pod leads now; in etcd, too few servers" in refusal(None)


def test_run_until_stops_at_the_first_step_at_which_its_condition_is_true():
    electors = steady()
    with pytest.raises(ActionRefused, match=r"in 120 s .*\(no pod has been started\); act on a pod first"):
        electors.run_until(lambda: False)
    assert electors.now_us == 120 * SECOND  # etcd has a heartbeat every 10 s
    electors.run_until(lambda: electors.now_us == 130 * SECOND, seconds=10)  # true at the last moment

    electors.start("a")
    electors.run_until(lambda: electors.leader)
    assert electors.now_us == 130_040 * MS
    electors.cluster.crash("S1")
    with pytest.raises(ActionRefused, match="; in etcd, too few servers"):
        electors.run_until(lambda: False, seconds=0.1)


def test_a_listener_hears_of_steps_until_it_is_removed():
    electors, heard = steady(), []
    remove = electors.on_change(lambda: heard.append(electors.now_us))
    electors.step()
    remove()
    electors.step()
    assert (heard, electors.now_us) == ([10 * SECOND], 20 * SECOND)


# Arguments


def test_the_election_has_its_own_namespace_lock_and_guarded_key():
    electors = leading(namespace="shop", election="cashier", lock="configmaps")
    assert electors.ask(Get("configmaps", "shop", "cashier"))["kind"] == "ConfigMap"
    assert electors.ask(Get("namespaces", "", "shop"))["kind"] == "Namespace"
    assert (electors.guarded.key, electors.lease.holder_identity) == ("guarded/shop/cashier", "a")
    assert Electors(electors.cluster, namespace="shop").settings == Settings()  # the namespace may exist


def test_the_tape_has_the_version_of_client_go_and_the_plain_arguments_that_differ_from_the_defaults():
    electors = quiet(election="demo", fencing="resourceVersion", lease_duration=np.int64(18))
    [given] = electors.cluster.now.action.how.by_place
    assert given == {"client_go": "0.38", "fencing": "resourceVersion", "lease_duration": 18}
    assert type(given["lease_duration"]) is int
    electors.fail_api(seconds=np.int64(3))
    assert electors.code() == "electors.fail_api(seconds=3)"


@pytest.mark.parametrize(
    ("arguments", "words"),
    [
        ({"cluster": "pod-a"}, "Electors takes a number of pods"),
        ({"latency": 0.1}, "latency is the shortest and the longest"),
        ({"latency": (0.1,)}, "latency is the shortest and the longest"),
        ({"latency": (0.1, 0.2, 0.3)}, "latency is the shortest and the longest"),
        ({"faults": {"error": 0.1}}, "faults must be a Faults"),
        ({"election": 1}, "election and namespace are names"),
        ({"namespace": None}, "election and namespace are names"),
    ],
)
def test_an_argument_of_the_wrong_type_is_explained(arguments, words):
    with pytest.raises(TypeError, match=words):
        Electors(**{"cluster": Cluster(1, server=KVServer), **arguments})


def test_a_pod_needs_a_name_and_a_saved_run_can_only_contain_actions():
    electors = steady()
    with pytest.raises(TypeError, match="must be text such as 'pod-a', not ''"):
        electors.start("")
    with pytest.raises(ActionRefused, match="pods cannot 'save'"):
        electors.obey("save", Arguments())


def test_a_request_can_be_sent_without_waiting():
    electors = leading()
    reading = electors.send(Get(*LEASE))
    assert not reading.done
    electors.run(0.001)
    assert reading.result["spec"]["holderIdentity"] == "a"
