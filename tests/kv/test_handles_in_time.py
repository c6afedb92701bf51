"""Leases, watches, locks and elections describe the present step, and are copied and saved with their cluster."""

import copy
import pickle

import numpy as np
import pytest

from kv.quiet import QUIET, quiet_cluster
from raft_lab import ActionRefused, Cluster, UnknownName
from raft_lab.kv import KV, Clients, EtcdError, KVServer, Pause, Put, value
from raft_lab.kv.clients import concurrency
from raft_lab.kv.clients.call import Patience
from raft_lab.kv.clients.starters import LibraryCall


@pytest.fixture
def cluster():
    cluster = Cluster(1, server=KVServer, timing=QUIET)
    cluster.elect("S1")
    return cluster


@pytest.fixture
def store(cluster):
    return KV(cluster)


def values_in(watch):
    return [event.kv.value for event in watch]


# Going back


def test_a_write_works_after_going_back_into_the_previous_one():
    cluster = quiet_cluster()
    store = KV(cluster, member="S1")
    store.put("x", "1")
    cluster.back()

    store.put("x", "2")

    assert store.get("x").kvs[0].value == b"2"


def test_a_lease_can_be_kept_alive_and_let_go_again_after_going_back(cluster, store):
    lease = store.lease(2)
    store.put("x", lease=lease)
    for act, keys_left in [(lease.keep_alive, 1), (lease.let_go, 0)]:
        here = cluster.now
        for _ in range(2):
            cluster.goto(here)
            act()
            store.wait(4)
            assert store.get("x").count == keys_left
    assert len(cluster.branches) == 1


@pytest.mark.parametrize("end", [lambda cluster: cluster.goto(1), lambda cluster: cluster.run(3000)])
def test_a_handle_leaves_a_later_lease_with_the_same_id_alone(end, cluster, store):
    old = store.lease(2)
    end(cluster)
    new = store.lease(60)

    assert (old.id, old.time_to_live().ttl, old.keep_alive_once()) == (new.id, -1, 0)
    for use in (old.revoke, lambda: store.put("x", lease=old)):
        with pytest.raises(EtcdError, match="lease not found"):
            use()
    assert new.time_to_live().ttl == 60


def test_the_renewals_of_an_ended_lease_do_not_keep_the_next_one_alive():
    store = KV(cluster := quiet_cluster())
    old = KV(cluster, member="S2").lease(2).keep_alive()
    cluster.crash("S2")
    store.wait(3)
    new = store.lease(2)

    cluster.restart("S2")
    store.wait(5)

    assert (new.id, new.time_to_live().ttl) == (old.id, -1)


def test_a_candidate_has_its_turn_exactly_between_its_victory_and_its_resignation(cluster, store):
    election = store.election("boss")
    before = cluster.now
    turn = election.campaign("mia")
    elected = cluster.now
    election.resign()

    cluster.goto(before)
    assert election.turn is None
    cluster.goto(elected)
    assert (election.turn, election.proclaim("still mia")) == (turn, True)


def test_a_watch_is_canceled_from_its_step_on(cluster, store):
    watch = store.watch("x")
    watching = cluster.now
    watch.cancel()
    store.put("x", "unheard")

    cluster.back()
    cluster.forward()
    assert (watch.ended, values_in(watch)) == (True, [])

    cluster.goto(watching)
    store.put("x", "heard")
    assert (watch.ended, values_in(watch)) == (False, [b"heard"])


def test_a_watch_hears_nothing_before_its_step_and_joins_another_branch_where_that_begins(cluster, store):
    start = cluster.now
    store.put("x", "earlier")
    just_before = cluster.now
    watch = store.watch("x")

    cluster.goto(start)
    cluster.goto(just_before)
    assert values_in(watch) == []

    store.put("x", "elsewhere")
    store.wait(1)
    cluster.back()
    assert values_in(watch) == [b"elsewhere"]


def test_a_program_that_cancels_a_watch_does_so_again_without_a_new_step(cluster, store):
    watch = store.watch("x")

    def program():
        yield Put("x", "1")
        yield Pause(1000)
        watch.cancel()
        yield Put("x", "2")

    store.run(program())
    end = cluster.now
    cluster.goto(0)
    cluster.goto(end)

    assert (values_in(watch), cluster.branches) == ([b"1"], [end])


def test_a_process_has_no_result_before_its_start(cluster):
    clients = Clients(cluster)
    before = cluster.now
    process = clients.start(concurrency.leader("boss"))
    clients.finish(process)

    cluster.goto(before)

    assert not process.done
    with pytest.raises(ActionRefused, match="gone back"):
        clients.finish(process)


# Refusals and mistakes


def test_a_refused_call_leaves_nothing_behind(cluster, store):
    def fails_at_once():
        yield Put("x", 1 / 0)

    steps = len(cluster.tape)
    with pytest.raises(ZeroDivisionError):
        store.run(fails_at_once())
    with pytest.raises(UnknownName, match="S1"):
        store.watch("x", member="s1")

    assert (len(cluster.tape), Clients(cluster).processes, Clients(cluster).watches) == (steps, [], [])


def test_others_still_hear_the_step_in_which_a_program_fails(store):
    def fails_later():
        yield Put("x", "1")
        raise ValueError("a mistake")

    watch = store.watch("x")
    with pytest.raises(ValueError, match="a mistake"):
        store.run(fails_later())

    assert values_in(watch) == [b"1"]


@pytest.mark.parametrize("earlier_calls", range(3))  # they decide which member the waiting client watches
def test_a_client_waits_for_a_lock_as_long_as_a_program_may_release_it(earlier_calls):
    store = KV(cluster := quiet_cluster())
    for _ in range(earlier_calls):
        store.get("x")
    turn = store.election("door", ttl=3).campaign("")

    def release_later():
        yield Pause(5_000_000)
        yield from concurrency.release(turn)

    Clients(cluster).start(release_later())
    with KV(cluster).lock("door"):
        assert 5000 < cluster.time_ms < 6000


# Copies and files


@pytest.mark.parametrize("way", ["file", "line"])
def test_a_saved_lease_is_still_renewed_and_a_saved_watch_stays_canceled(way, cluster, store, tmp_path):
    watch = store.watch("door/", prefix=True)
    with store.lock("door"):
        store.ask(watch)
        watch.cancel()
    store.election("boss", ttl=2).campaign("mia")
    cluster.save(tmp_path / "run.json", with_clients=True)

    if way == "file":
        opened = Cluster.load(tmp_path / "run.json")
    else:
        opened = Cluster.from_share(cluster.share(with_clients=True))
    opened.run(5000)

    assert KV(opened).election("boss").leader().value == b"mia"
    assert [(len(watch), watch.ended) for watch in Clients(opened).watches] == [(1, True)]


@pytest.mark.parametrize("call", [LibraryCall("open", ("a file",)), LibraryCall("keep_alive", (1, "a text"))])
def test_a_file_can_start_only_our_programs_with_fitting_arguments(call):
    with pytest.raises(ActionRefused, match="there is no program"):
        call()


@pytest.mark.parametrize("copied", [copy.deepcopy, lambda handles: pickle.loads(pickle.dumps(handles))])
def test_copied_handles_belong_to_a_copy_of_the_cluster(copied, store):
    lease = store.lease(2).keep_alive()
    watch = store.watch("x")
    store.put("x", "1", lease=lease)

    other_store, other_lease, other_watch = copied((store, lease, watch))
    other_lease.let_go()
    other_store.wait(4)
    store.wait(4)

    assert [event.type for event in other_watch] == ["PUT", "DELETE"]
    assert [event.type for event in watch] == ["PUT"]


def test_a_copied_process_goes_on_in_the_copy(cluster):
    process = Clients(cluster).start(concurrency.leader("boss"))
    other_cluster, other_process = copy.deepcopy((cluster, process))

    other_cluster.run(1)

    assert (other_process.done, process.done) == (True, False)


def test_a_write_to_a_copied_store_leaves_the_original_alone(store):
    copy.copy(store).put("x", "1")

    assert store.get("x").count == 0


def test_a_clients_patience_is_shared_with_its_run(cluster):
    Clients(cluster, Patience(deadline_us=90_000))
    cluster.crash("S1")
    with pytest.raises(EtcdError):
        KV(cluster).get("x")

    opened = Cluster.from_share(cluster.share(with_clients=True))

    assert (opened.time_ms, Clients(opened).processes) == (90, [])


def test_the_code_of_a_run_imports_its_requests(cluster, store):
    with store.lock("door"):
        store.txn(value("x") != "1", Put("x", "2"))
    cluster.crash(np.str_("S1"))
    variables = {}

    exec(f"from raft_lab import Cluster, KVServer, Timing\n{cluster.code()}", variables)

    assert variables["cluster"].world == cluster.world


# Members


@pytest.mark.parametrize("member", [None, "S2"])
def test_a_new_watch_does_not_report_a_write_that_its_member_has_yet_to_apply(member):
    store = KV(quiet_cluster())
    store.put("x", "old")

    watch = store.watch("x", member=member)
    store.put("x", "new")
    store.wait(1)

    assert (watch.server, values_in(watch)) == (member or "S1", [b"new"])


def test_a_new_watch_hears_new_writes_after_a_broken_raft_has_lost_old_ones():
    store = KV(cluster := quiet_cluster())
    cluster.switch("election restriction", on=False)
    cluster.partition({"S3"})
    store.put("x", "lost")
    cluster.deliver_all()
    cluster.crash("S1")
    cluster.heal()
    cluster.elect("S3")
    cluster.run(100)

    watch = store.watch("x")
    KV(cluster).put("x", "new")

    assert values_in(watch) == [b"new"]


def test_a_client_can_ask_a_member_that_is_just_joining():
    cluster = quiet_cluster()
    cluster.reconfigure(learners={"S4"})

    assert KV(cluster, member="S4").put("x").revision == 2


def test_a_watch_begins_at_its_clients_member():
    assert KV(quiet_cluster(), member="S3").watch("x").server == "S3"


@pytest.mark.parametrize("fault", [lambda cluster: cluster.partition({"S1"}), lambda cluster: cluster.pause("S1")])
def test_a_watch_stays_at_a_leader_that_has_been_replaced(fault):
    store = KV(cluster := quiet_cluster())
    watch = store.watch("x")
    fault(cluster)
    cluster.elect("S2")

    store.put("x", "1")

    assert (watch.server, values_in(watch)) == ("S1", [])


def test_a_client_whose_only_member_is_cut_off_loses_its_lease():
    store = KV(cluster := quiet_cluster())
    store.put("x", lease=KV(cluster, member="S2").lease(2).keep_alive())

    cluster.partition({"S2"})
    store.wait(3)

    assert store.get("x").count == 0


def test_a_new_store_keeps_its_leases_while_the_majority_is_down():
    store = KV(3)
    store.put("x", lease=store.lease(2))
    followers = [name for name in store.cluster if name != store.cluster.leader]

    for act, seconds in [(store.cluster.crash, 3), (store.cluster.restart, 1)]:
        for name in followers:
            act(name)
        store.wait(seconds)

    assert store.get("x").count == 1


def test_clients_and_watches_follow_when_all_members_are_replaced():
    cluster = Cluster(1, server=KVServer)
    store, at_s1 = KV(cluster), KV(cluster, member="S1")
    store.put("x", "1")
    watch = store.watch("x")
    cluster.reconfigure(learners={"S2"})
    cluster.run(100)
    cluster.reconfigure({"S2"})
    cluster.run(600)
    KV(cluster).put("x", "2")

    assert store.get("x", serializable=True).kvs[0].value == b"2"  # S1 still runs, and has "1"
    assert (watch.server, values_in(watch)) == ("S2", [b"2"])
    with pytest.raises(EtcdError, match="S1, which is not a member"):
        at_s1.get("x")


# Programs that do not behave


def test_a_write_counts_after_a_program_that_cannot_repeat_its_requests(cluster, store):
    store.run(Put(key) for key in "xyz")  # after the first time, its keys are used up
    cluster.back()
    cluster.forward()

    assert store.put("new").revision == 5


def test_a_copy_does_not_raise_an_old_mistake_again(store):
    def fails_later():
        yield Put("x", "1")
        raise ValueError("a mistake")

    with pytest.raises(ValueError, match="a mistake"):
        store.run(fails_later())

    assert copy.copy(store).get("x").count == 1


@pytest.mark.parametrize("slip", [lambda _: None, lambda _: 0.5, lambda store: store.put("x")])
def test_a_program_that_yields_no_request_is_told_what_to_yield(slip, store):
    def program():
        yield slip(store)

    with pytest.raises(TypeError, match=r"yield.*Put"):
        store.run(program())
