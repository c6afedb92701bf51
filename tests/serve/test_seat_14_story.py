"""The story of real Kubernetes ends as its Raft deserves, and says what is true in any order.

Most tests replace Kubernetes with its requests to etcd. `browser/test_panel_of_kubernetes.py` plays the real one.
"""

import contextlib
import sys

import pytest

import needs
from course.pages import FINISHED, PLAIN, page_of
from raft_lab import as_server, without
from raft_lab.kv import DeleteRange, KVServer, Put, Range
from raft_lab.kv.clients.process import one_request
from raft_lab.tools import serve
from raft_lab.tools.serve.control_plane.running import KubectlAnswer
from raft_lab.tools.serve.control_plane.sale import ASK, FREE, ORDERS
from raft_lab.tools.serve.control_plane.seat import KEY, OWNER_FIELD
from serve.clusters import wait_until
from serve.story_player import next_offer, play_story, send, tickets
from serve.test_control_plane import install  # noqa: F401  a fixture

pytestmark = [pytest.mark.slow, pytest.mark.skipif(sys.platform != "linux", reason="the programs are made for Linux")]

CARELESS = PLAIN.replace(" and is_up_to_date", "")
TIMEOUT = KubectlAnswer("error: etcdserver: request timed out", False)


def etcd_on(source):
    return as_server(page_of(source), KVServer)


def imitated_kubectl(full_line):
    line = full_line.removesuffix(" --namespace=default")
    stored = (yield Range(KEY)).kvs
    if line == ASK:
        return KubectlAnswer(stored[0].value.removeprefix(OWNER_FIELD)[1:].decode(), True)
    if line == FREE:
        yield DeleteRange(KEY)
        return KubectlAnswer("deleted", True)
    if stored:
        return KubectlAnswer('configmaps "seat-14" already exists', False)
    owner = line.rpartition("=")[2].encode()
    yield Put(KEY, OWNER_FIELD + bytes([len(owner)]) + owner)
    return KubectlAnswer("configmap/seat-14 created", True)


@pytest.fixture
def start(install):  # noqa: F811
    """Return a function that opens a panel on these servers, without Kubernetes."""
    install()
    with contextlib.ExitStack() as closing:

        def open_panel(server=KVServer):
            panel = closing.enter_context(contextlib.closing(serve.real_kubernetes(server)))
            panel._plane.kubectl = lambda line, on_output: panel._plane.live.run(imitated_kubectl(line))
            return panel

        yield open_panel


def type_in(panel, line):
    send(panel, do="kubectl", text=line)
    return next_offer(panel)


def votes(seen):
    return "".join(server["vote"][:1] for server in seen["frame"]["servers"])


def write_other_keys(panel, count):
    for number in range(count):
        panel._plane.live.run(one_request(Put("lease", str(number))))


@pytest.mark.external
def test_without_one_line_real_kubernetes_sells_the_seat_twice():
    needs.program("kube-apiserver")
    with contextlib.closing(serve.real_kubernetes(etcd_on(CARELESS))) as panel:
        assert panel._plane.kubectl("config set-context --current --namespace=kube-public").succeeded
        frame = play_story(panel)["frame"]

    assert [card["says"] for card in frame["cards"]] == ["configmap/seat-14 created"] * 2
    assert frame["record"]["value"] == "Cleo"
    assert [server["erased"]["customer"] for server in frame["servers"] if server["erased"]] == ["Ben", "Ben"]


@pytest.mark.parametrize("is_page", [True, False])
def test_a_right_raft_refuses_cleo_again_and_again(start, is_page):
    panel = start(etcd_on(PLAIN) if is_page else KVServer)
    for _ in range(2):
        seen = play_story(panel)
        assert (tickets(seen), votes(seen), seen["move"]["label"]) == (["Ben"], "✕✕", "Play again")
        assert not panel.cluster.world.crashed
        send(panel, **seen["move"]["request"])
        assert tickets(next_offer(panel)) == []


def test_the_engine_without_the_rule_sells_twice_even_if_the_candidate_has_missed_a_term(start):
    panel = start(without(KVServer, "election restriction"))
    play_story(panel, until="Cut the power")
    leader = panel.cluster.leader
    send(panel, do="crash", name=leader)
    send(panel, do="restart", name=leader)

    seen = play_story(panel)
    assert (tickets(seen), votes(seen), seen["move"]["label"]) == (["Ben", "Cleo"], "✓✓", "")

    panel.cluster.compact(panel.cluster.leader)  # a snapshot does not bring Ben's order back
    servers = send(panel, do="look")["frame"]["servers"]
    assert {entry["customer"] for server in servers for entry in server["entries"]} == {"Cleo"}


@pytest.mark.parametrize("is_right", [True, False])
def test_after_the_end_the_caption_and_the_badges_follow_the_reader(start, is_right):
    panel = start(etcd_on(PLAIN if is_right else CARELESS))
    assert "seat 14" in play_story(panel)["frame"]["headline"]

    leader = panel.cluster.leader
    seen = send(panel, do="crash", name=leader)
    assert (seen["frame"]["headline"], votes(seen)) == (f"{leader} is down.", "")
    assert seen["has_moved_on"]
    wait_until(lambda: panel.cluster.leader)
    assert send(panel, do="look")["frame"]["reason"].startswith(f"{panel.cluster.leader} is the leader")

    assert "scheduler-b was killed" in send(panel, do="kill", name="scheduler-b")["frame"]["headline"]
    panel.cluster.restart(leader)
    assert send(panel, do="look")["frame"]["headline"] == "All servers are running."


def test_another_order_after_the_end_gets_the_caption_of_the_sale(start):
    panel = start()
    play_story(panel)
    assert type_in(panel, ORDERS["Cleo"])["frame"]["headline"].startswith("Kubernetes refuses Cleo")
    assert play_story(panel)["frame"]["reason"].endswith("The owner is Ben.")


@pytest.mark.parametrize(("succeeded", "words"), [(True, "has succeeded"), (False, "did not report success")])
def test_after_the_end_the_caption_follows_a_command(start, succeeded, words):
    panel = start()
    play_story(panel)
    panel._plane.kubectl = lambda line, on_output: KubectlAnswer("", succeeded)
    send(panel, do="kubectl", text="get pods")
    wait_until(lambda: not panel._seen["console"]["is_running"])

    assert (panel._seen["frame"]["headline"], votes(panel._seen)) == (f"“get pods” {words}.", "")


def test_a_page_that_does_not_save_its_log_is_not_blamed_for_its_votes(start):
    seen = play_story(start(etcd_on(PLAIN.replace(', "log"', ""))))

    assert "The log must survive a crash" in seen["move"]["words"]
    assert seen["frame"]["reason"].startswith("The power cut erased")


def test_a_page_that_applies_slowly_shows_its_progress(start):
    panel = start(etcd_on(FINISHED["figure-2"]))
    write_other_keys(panel, 40)
    follower = min(set(panel.cluster.servers) - {panel.cluster.leader})
    with panel._refreshing, panel.cluster.lock:
        send(panel, do="crash", name=follower)
        move = send(panel, do="restart", name=follower)["move"]

    assert "is building its data from its log.* It has applied 0 of" in move["words"]
    assert next_offer(panel)["move"]["label"].startswith("Crash")


def test_the_advice_wakes_a_paused_server(start):
    panel = start()
    panel.cluster.pause("S2")

    assert tickets(play_story(panel)) == ["Ben"]
    assert not panel.cluster.world.paused


def test_an_order_that_no_server_has_missed_tests_nothing(start):
    panel = start(etcd_on(CARELESS))
    assert type_in(panel, ORDERS["Ben"])["move"]["label"] == "Free the seat"
    send(panel, do="cut the power")
    seen = type_in(panel, ORDERS["Cleo"])
    assert (votes(seen), seen["move"]["is_ending"]) == ("", False)

    assert tickets(play_story(panel)) == ["Ben", "Cleo"]


def test_a_seat_that_was_deleted_in_between_is_not_sold_twice(start):
    panel = start()
    play_story(panel, until="Order for Cleo")
    panel._plane.live.run(one_request(DeleteRange(KEY)))
    assert tickets(type_in(panel, ORDERS["Cleo"])) == ["Cleo"]
    assert tickets(play_story(panel)) == ["Ben"]


def test_a_timeout_is_neither_a_ticket_nor_a_refusal(start):
    panel = start()
    play_story(panel, until="Order for Cleo")
    panel._plane.kubectl = lambda line, on_output: TIMEOUT
    seen = type_in(panel, ORDERS["Cleo"])

    _, cleo = seen["frame"]["cards"]
    assert (cleo["seat"], cleo["is_refused"], seen["move"]["label"]) == (0, False, "Order for Cleo")
    assert seen["frame"]["reason"] == TIMEOUT.text


def test_a_page_that_fails_in_the_election_shows_its_line(start):
    panel = start(etcd_on(PLAIN.replace(" and is_up_to_date", " and (is_up_to_date or 1 / 0)")))
    assert "of on_request_vote" in play_story(panel)["error"]


def test_a_follower_that_is_far_behind_is_said_to_catch_up(start):
    panel = start()
    play_story(panel, until="Order for Ben")
    [sleeper] = panel.cluster.world.crashed
    write_other_keys(panel, 12)
    with panel._refreshing, panel.cluster.lock:  # no message arrives meanwhile
        assert f"{sleeper} is catching up" in send(panel, do="restart", name=sleeper)["move"]["words"]


def test_the_advice_names_the_most_urgent_repair(start):
    panel = start()
    send(panel, do="kill", name="scheduler-a")
    assert send(panel, do="kill", name="scheduler-b")["move"]["label"] == "Start scheduler-a"

    send(panel, do="crash", name="S1")
    wait_until(lambda: panel.cluster.leader)
    write_other_keys(panel, 1)
    panel.cluster.partition({"S1"})
    assert send(panel, do="look")["move"]["label"] == "Mend the cables"
    assert send(panel, do="crash", name="S2")["move"]["label"] == "Restart S2"  # its log is newer than S1's
    panel._plane.live.pause()
    assert send(panel, do="look")["move"]["label"] == "Resume"

    assert tickets(play_story(panel)) == ["Ben"]
