"""Every page that passes the capstone carries etcd and its pods, and it is really the page that decides."""

import pytest

from course.pages import DESIGNS, FINISHED, HABITS, PLAIN, edited, page_of
from kv.load import Load
from kv.test_faults import verdict
from one_page.written_pages import SAFE, page_with
from raft_lab import ActionRefused, Cluster, Command, as_server
from raft_lab.kube import Electors
from raft_lab.kube.scenarios import CALM
from raft_lab.kv import KV, EtcdError, KVServer, Put, version
from raft_lab.kv.protocol.requests import Barrier, LeaseExpire, LeaseGrant
from raft_lab.one_page import Raft
from raft_lab.raft.state import Applied, ReadDone, Rejected
from raft_lab.sim.narration.narrator import narrate
from sim.explanation_facts import is_true

IN_OTHER_STYLES = {f"{name} style": source for name, source in FINISHED.items()}
RIGHT_PAGES = [*DESIGNS, *HABITS, *IN_OTHER_STYLES, *SAFE]
COMMITS_AT_ONCE = ["self.is_majority(copies) and self.log => self.log"]


def right_page(name):
    if name in SAFE:
        return page_with(*SAFE[name])
    return page_of(IN_OTHER_STYLES.get(name) or edited(DESIGNS.get(name, [name])))


def in_ci(*chosen, of):
    return [pytest.param(name, marks=pytest.mark.slow if name in chosen else pytest.mark.nightly) for name in of]


def led_by_s1(page=Raft, size=3):
    cluster = Cluster(size, server=as_server(page, KVServer), timing=CALM)
    cluster.elect("S1")
    cluster.run(300)
    return cluster


def barriers_in(log):
    return [index for index, entry in log if isinstance(entry.value, Command) and entry.value.op == Barrier()]


def answered_reads(cluster):
    return [one.id for step in cluster.history for one in step.transition.answers if isinstance(one, ReadDone)]


@pytest.mark.parametrize("name", in_ci("figure-2", "lazy", "forgets-leader", of=RIGHT_PAGES))
def test_a_right_page_carries_keys_leases_watches_and_pods(name):
    cluster = led_by_s1(right_page(name))
    store = KV(cluster)
    watch = store.watch("seat")
    assert store.txn(version("seat") == 0, Put("seat", "Ben")).succeeded

    cluster.crash("S1")
    assert store.get("seat").kvs[0].value == b"Ben"
    cluster.restart("S1")

    store.put("seat", "Cleo", lease=store.lease(2))
    store.wait(3)
    assert store.get("seat").kvs == ()
    assert [event.type for event in watch] == ["PUT", "PUT", "DELETE"]
    assert {cluster[server].leader_id for server in cluster} == {cluster.leader}  # so each can forward a request

    electors = Electors(cluster)
    for pod in ("pod-a", "pod-b"):
        electors.start(pod, lease_duration=6, renew_deadline=4, retry_period=1)
        electors.run(2)
    assert electors.leader == "pod-a"
    electors.delete("pod-a")
    electors.run_until(lambda: electors.leader == "pod-b", seconds=15)
    assert (list(electors.overlaps()), cluster.violations) == ([], [])


@pytest.mark.at_night(7)
@pytest.mark.parametrize("name", in_ci("figure-2", of=["ours", *DESIGNS, *IN_OTHER_STYLES]))
@pytest.mark.parametrize("seeds", [[1], pytest.param(range(2, 8), marks=pytest.mark.nightly)])
def test_under_random_faults_the_clients_see_one_history(name, seeds):
    for seed in seeds:
        assert verdict(Load(seed, page=right_page(name), clients=3, requests=20).go()) == ""


@pytest.mark.slow
def test_they_do_not_if_the_page_commits_too_early():
    load = Load(1, page=page_of(edited(COMMITS_AT_ONCE)), clients=3, requests=20)
    assert "Not linearizable" in verdict(load.go())


def test_a_read_waits_for_an_entry_that_came_after_it():
    cluster = led_by_s1()
    cluster.read("S1", name="early")
    cluster.read("S1", name="late")
    cluster.read("S1", name="later")
    assert (barriers_in(cluster["S1"].log), answered_reads(cluster)) == ([2], [])

    cluster.run_until(lambda: cluster["S1"].commit_index == 2)
    assert (barriers_in(cluster["S1"].log), answered_reads(cluster)) == ([2, 3], ["early"])

    cluster.run(100)
    assert answered_reads(cluster) == ["early", "late", "later"]
    for step in cluster.history[1:]:
        move = step.parent.world, step.action, step.transition
        assert all(is_true(fact, *move) for fact in narrate(*move).facts), step.sentence.text


def test_a_leader_that_is_cut_off_answers_no_read_unless_its_page_commits_alone():
    for page, answered in ((Raft, []), (page_of(edited(COMMITS_AT_ONCE)), ["r"])):
        cluster = led_by_s1(page)
        cluster.partition({"S1"})
        cluster.read("S1", name="r")
        cluster.run(500)
        assert answered_reads(cluster) == answered


def test_a_page_does_not_answer_a_read_that_the_engine_has_not_confirmed():
    cluster = Cluster(3, server=KVServer)
    cluster.elect("S1")
    cluster.run(100)
    cluster.partition({"S1"})
    cluster.read("S1", name="r")
    cluster.swap(as_server(Raft, KVServer))
    cluster.read("S1", name="next")
    cluster.run(100)
    assert answered_reads(cluster) == []


def test_a_single_server_reads_at_once():
    cluster = Cluster(1, server=as_server(Raft, KVServer))
    store = KV(cluster)
    store.put("seat", "Ben")
    before_ms = cluster.time_ms
    assert (store.get("seat").kvs[0].value, cluster.time_ms) == (b"Ben", before_ms)


@pytest.mark.parametrize(("commits_both_at_once", "index"), [(False, 2), (True, 3)])
def test_a_write_behind_a_barrier_neither_delays_the_read_nor_needs_another_barrier(commits_both_at_once, index):
    cluster = led_by_s1()
    cluster.read("S1", name="r")
    for message in cluster.messages if commits_both_at_once else ():
        cluster.drop(message)
    cluster.propose(Put("seat", "Ben"))

    cluster.deliver_all()

    [read] = [one for step in cluster.history for one in step.transition.answers if isinstance(one, ReadDone)]
    assert (read.index, barriers_in(cluster["S1"].log), cluster["S1"].role.reads) == (index, [2], ())


def test_a_page_that_drops_commands_serves_no_read():
    page = page_of(PLAIN.replace("self.append(command)", "self.on_heartbeat_timeout()"))
    cluster = led_by_s1(page)
    with pytest.raises(EtcdError, match="timed out"):
        KV(cluster).get("seat")
    assert cluster["S1"].role.reads == ()  # otherwise, each retry would leave one behind


def test_after_a_power_cut_a_page_without_a_no_op_fills_the_store_again():
    cluster = led_by_s1(right_page("figure-2"))
    KV(cluster).put("seat", "Ben")
    for server in cluster:
        cluster.crash(server)
        cluster.restart(server)
    cluster.run(5000)
    assert [cluster[server].machine.data.shown() for server in cluster] == [{"seat": "Ben"}] * 3


def test_a_stale_read_needs_no_barrier_and_a_follower_sends_a_strong_one_to_the_leader():
    cluster = led_by_s1(right_page("forgets-leader"))

    cluster.read("S1", how="local", name="stale")
    cluster.read("S2", name="strong")

    assert (barriers_in(cluster["S1"].log), answered_reads(cluster)) == ([], ["stale"])
    assert [(type(answer), answer.leader_id) for answer in cluster.now.transition.answers] == [(Rejected, "S1")]


def test_clients_hear_nothing_of_a_barrier_but_still_get_the_answers_of_its_step():
    cluster = led_by_s1()
    cluster.propose(Put("seat", "Ben"))
    written = cluster.now.id
    cluster.read("S1", name="early")
    cluster.read("S1", name="late")  # its barrier is proposed in the step that answers the first read

    cluster.deliver_all()

    answers = [answer for step in cluster.history[written + 1 :] for answer in step.transition.answers]
    assert [(type(answer), answer.index) for answer in answers] == [(Applied, 2), (ReadDone, 3), (ReadDone, 4)]
    assert cluster["S1"].role.reads == ()


@pytest.mark.parametrize(("size", "answered"), [(1, [LeaseExpire()]), (3, [])])
def test_a_lease_ends_with_one_entry_at_the_leaders_next_heartbeat(size, answered):
    cluster = led_by_s1(size=size)
    cluster.propose(LeaseGrant(2, 7))
    cluster.deliver_all()
    cluster.heartbeat("S1")
    cluster.stall(2000)
    cluster.read("S1", how="local")
    assert cluster["S1"].log.last_index == 2

    step = cluster.heartbeat("S1")
    cluster.heartbeat("S1")

    assert [entry.value.op for entry in cluster["S1"].log.after(2)] == [LeaseExpire()]
    assert [answer.command.op for answer in step.transition.answers] == answered


@pytest.mark.parametrize(("has_old_entry", "barriers"), [(True, [3]), (False, [])])
def test_a_leader_without_a_no_op_adds_one_barrier_if_it_cannot_apply_its_log(has_old_entry, barriers):
    cluster = led_by_s1(right_page("figure-2"))
    cluster.propose(Put("seat", "Ben"))
    cluster.deliver_all()
    cluster.heartbeat("S1")
    if has_old_entry:  # S2 gets this entry, but does not hear that it is committed
        cluster.propose(Put("seat", "Cleo"))
    cluster.deliver_all()
    cluster.elect("S2")

    cluster.heartbeat("S2")
    cluster.heartbeat("S2")

    assert barriers_in(cluster["S2"].log) == barriers


def test_without_a_no_op_a_terms_first_entry_can_be_a_write_of_the_history():
    cluster = led_by_s1(right_page("figure-2"))
    cluster.propose(Put("seat", "Ben"))
    cluster.deliver_all()

    assert [operation.argument for operation in KV(cluster).history().operations] == [Put("seat", "Ben")]


def test_what_a_page_cannot_do_is_refused_with_the_reason():
    cluster = led_by_s1()
    with pytest.raises(ActionRefused, match="fixed members"):
        cluster.reconfigure({"S1", "S2"})
    with pytest.raises(ActionRefused, match="no snapshots"):
        cluster.compact("S1")


def test_a_saved_run_with_barriers_opens_again(tmp_path):
    cluster = led_by_s1()
    KV(cluster).get("seat")
    cluster.save(tmp_path / "run.json")
    assert Cluster.load(tmp_path / "run.json", as_server(Raft, KVServer)).world == cluster.world
