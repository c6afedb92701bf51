"""What frames say about clients, tickets and disasters, in short stories."""

from __future__ import annotations

import gc
import sys
import weakref
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from raft_lab import INVARIANTS, Cluster, PrimaryAndBackup, Server, Shop, Timing, invariant
from raft_lab.base.values import FrozenMap
from raft_lab.course.lessons.compaction.scenes import MosShop
from raft_lab.kv import KV, KVServer
from raft_lab.sim import ActionRefused, UnknownName, scenarios
from raft_lab.sim.copies import Copy
from raft_lab.sim.switches.switching import with_rules
from raft_lab.view.lab import requests
from raft_lab.view.lab.client_requests.client_record import record_of
from raft_lab.view.lab.client_requests.leaving import LINGER_STEPS, MAX_ENDED_CLIENTS
from raft_lab.view.lab.encoding import frames

pytestmark = pytest.mark.slow

RAFT_PROGRAM = Path(__file__).parents[1] / "programs" / "raft.py"


def led(size: int = 3, server: type[Server] = Server, **options: Any) -> Cluster:
    cluster = Cluster(size, server=server, **options)
    cluster.timeout("S1")
    cluster.deliver_all()
    return cluster


def shown(cluster: Cluster) -> dict[str, Any]:
    return frames.frame(cluster.now)


def states(cluster: Cluster) -> dict[str, str]:
    return {name: client["state"] for name, client in shown(cluster).get("clients", {}).items()}


def counts(client: dict[str, Any]) -> list[tuple[str, int, int]]:
    return [(count["name"], count["have"], len(count["members"])) for count in client["copies"]["counts"]]


def steps_with(mark: str, cluster: Cluster) -> list[dict[str, Any]]:
    return [sent for sent in map(frames.encode_step, cluster.now.path()) if mark in sent["marks"]]


# the scenes


def test_ben_and_cleo_stand_before_a_primary_until_each_has_ordered():
    cluster = Cluster(2, server=PrimaryAndBackup)
    assert states(cluster) == {"Ben": "idle", "Cleo": "idle"}
    cluster.order("Ben")
    assert states(cluster) == {"Ben": "served", "Cleo": "idle"}


def test_a_cut_cable_sells_one_seat_twice():
    cluster = scenarios.sold_twice()
    frame = shown(cluster)
    assert frame["disaster"]["victims"] == ["Ben", "Cleo"]
    assert frame["disaster"]["reason"].startswith("Neither server crashed.")
    assert frame["servers"]["S1"]["thought"] == ["S2 is silent.", "I keep selling."]
    assert frame["servers"]["S2"]["thought"] == ["S1 is silent.", "I take over."]
    assert frame["servers"]["S2"]["note"] == "was backup"
    assert frame["servers"]["S2"]["latest"]["lines"] == ["Cleo", "seat 14"]
    assert [sent["actor"] for sent in steps_with("leader", cluster)] == ["S2"]


def test_a_double_sale_after_a_crash_does_not_blame_silence():
    cluster = Cluster(2, server=PrimaryAndBackup)
    cluster.order("Ben")
    cluster.crash("S1")
    cluster.timeout("S2")
    cluster.order("Cleo")
    assert shown(cluster)["disaster"]["reason"] == "S1 sold seat 14 to Ben, and S2 sold it to Cleo."


def test_two_leaders_give_one_ticket():
    clients = shown(scenarios.two_leaders_one_ticket())["clients"]
    assert (counts(clients["Ben"]), clients["Ben"]["tickets"]) == ([("", 2, 5)], [])
    assert (counts(clients["Cleo"]), clients["Cleo"]["tickets"]) == ([("", 3, 5)], ["14"])


def test_figure_8_says_why_a_majority_is_not_enough():
    ben = shown(scenarios.figure_8_with_orders())["clients"]["Ben"]
    assert (ben["state"], counts(ben)) == ("at risk", [("", 3, 5)])
    assert ben["copies"]["why"] == "A majority, but not committed. S5 leads without it."


def test_an_overwritten_order_is_lost_and_no_disaster():
    cluster = scenarios.healed_partition()
    cluster.run(500)
    assert states(cluster) == {"Ben": "lost", "Cleo": "served"}
    assert "disaster" not in shown(cluster)


def test_a_move_counts_the_old_and_the_new_members():
    assert counts(shown(scenarios.moving_house())["clients"]["Ben"]) == [("old", 3, 3), ("new", 1, 3)]


@pytest.mark.parametrize("scene", [scenarios.sold_twice, scenarios.two_leaders_one_ticket, scenarios.moving_house])
def test_a_run_that_begins_in_the_middle_finds_its_customers_in_the_diary(scene):
    cluster = scene()
    resumed = Cluster.resume(cluster.world, cluster.schedule)
    assert shown(resumed)["clients"] == shown(cluster)["clients"]
    assert ("disaster" in shown(resumed)) == ("disaster" in shown(cluster))


# orders of the standard machine


def test_a_later_set_takes_the_seat_without_a_disaster():
    cluster = led()
    for customer in ("Ben", "Cleo"):
        cluster.propose(f"set seat14 {customer}")
        cluster.deliver_all()
    frame = shown(cluster)
    assert (frame["clients"]["Ben"]["tickets"], frame["clients"]["Ben"]["words"]) == ([], "lost the seat to Cleo")
    assert frame["clients"]["Cleo"]["tickets"] == ["14"]
    assert "disaster" not in frame


def test_two_copies_that_sell_at_once_leave_two_tickets_even_after_they_have_talked():
    cluster = Cluster(2, server=Copy)
    cluster.propose("set seat14 Ben", "S1")
    cluster.propose("set seat14 Cleo", "S2")
    cluster.deliver_all()
    frame = shown(cluster)
    assert [client["tickets"] for client in frame["clients"].values()] == [["14"], ["14"]]
    assert frame["disaster"]["stamp"] == "SOLD TWICE"
    assert frame["servers"]["S1"]["latest"]["customer"] == "Cleo"


@pytest.mark.parametrize(("server", "order"), [(Server, "set seat14"), (Shop, "buy 14")])
def test_a_disaster_grows_from_a_lost_commit_to_two_tickets(server, order):
    cluster = led(server=server, without=["election restriction"])
    cluster.partition({"S2"})
    cluster.propose(f"{order} Ben")
    cluster.deliver_all()
    for message in cluster.messages:
        cluster.drop(message)
    cluster.heal()
    cluster.crash("S1")
    cluster.restart("S1")
    cluster.timeout("S2")
    cluster.deliver_all()
    cluster.propose(f"{order} Cleo")
    cluster.deliver_all()
    stamps = [frames.frame(cluster.tape[sent["id"]])["disaster"]["stamp"] for sent in steps_with("violation", cluster)]
    assert list(dict.fromkeys(stamps)) == ["COMMIT LOST", "SALE ERASED", "SOLD TWICE"]
    assert shown(cluster)["disaster"]["victims"] == ["Ben", "Cleo"]


def test_a_repeated_order_that_is_charged_twice_names_its_victim():
    cluster = led(server=Shop, without=["session de-duplication"])
    cluster.propose("open", client="till", seq=0)
    for _ in range(2):
        cluster.order("Ben", seat="any", client="till", seq=1)
        cluster.deliver_all()
    frame = shown(cluster)
    assert (frame["disaster"]["stamp"], frame["disaster"]["victims"]) == ("PAID TWICE", ["Ben"])
    assert frame["clients"]["Ben"]["tickets"] == ["14", "15"]
    assert frame["servers"]["S1"]["log"]["4"]["outcome"] == "seat 15"


def test_a_deposed_leader_that_calls_a_sold_seat_free_names_its_victim():
    cluster = led(server=Shop, without=["read-index round"])
    cluster.partition({"S1"})
    cluster.timeout("S2")
    cluster.deliver_all()
    cluster.order("Ben")
    cluster.deliver_all()
    cluster.ask("Cleo", server="S1")
    frame = shown(cluster)
    assert (frame["disaster"]["stamp"], frame["disaster"]["victims"]) == ("STALE ANSWER", ["Cleo"])
    assert frame["clients"]["Cleo"]["words"] == "is told “free”"


def test_a_stale_answer_by_lease_blames_the_lease():
    cluster = led(server=with_rules(Shop, "leader stickiness"), seed=2, timing=Timing(speeds=FrozenMap({"S1": 0.4})))
    cluster.partition({"S1"})
    cluster.run_until(lambda c: c.leader not in (None, "S1"))
    cluster.order("Ben", seat=14)
    cluster.run_until(committed="buy 14 Ben")
    cluster.ask("Noor", seat=14, server="S1", how="lease")
    disaster = shown(cluster)["disaster"]
    assert (disaster["stamp"], disaster["headline"]) == ("STALE ANSWER", "A replaced leader trusts its lease.")
    assert disaster["reason"].startswith("By its own clock, S1 still has a lease. So it tells Noor that seat 14")


def test_a_users_invariant_is_a_disaster_without_victims():
    invariant("Few Terms", lambda world: world.servers["S1"].current_term < 1)
    try:
        disaster = shown(led())["disaster"]
    finally:
        INVARIANTS.remove("Few Terms")
    assert (disaster["headline"], disaster["victims"]) == ("“Few Terms” is broken.", [])


def test_each_server_says_what_came_of_the_orders_that_it_has_applied():
    cluster = led(server=Shop)
    cluster.order("Ben")
    cluster.order("Cleo")
    cluster.run(100)
    cluster.crash("S3")
    logs = {name: server["log"] for name, server in shown(cluster)["servers"].items()}
    assert [entry.get("outcome") for entry in logs["S2"].values()] == [None, "sold", "sold out"]
    assert [entry.get("outcome") for entry in logs["S3"].values()] == [None, "sold", "sold out"]
    cluster.restart("S3")
    assert [entry.get("outcome") for entry in shown(cluster)["servers"]["S3"]["log"].values()] == [None, None, None]


def test_showing_a_run_does_not_call_a_users_handlers_again():
    calls = []

    class Counting(Server):
        def apply_command(self, command):
            calls.append(command)
            return super().apply_command(command)

    cluster = led(server=Counting)
    cluster.propose("set seat14 Ben")
    cluster.deliver_all()
    calls.clear()
    assert shown(cluster)["servers"]["S1"]["log"]["2"]["outcome"] == "sold"
    assert not calls


# other clients


def test_nameless_clients_reuse_their_names_and_leave():
    cluster = led()
    cluster.propose("set x 1")
    cluster.propose("set x 2")
    cluster.deliver_all()
    cluster.read()
    assert states(cluster) == {"client 2": "served", "client 1": "waiting"}
    assert "shop" not in shown(cluster)
    cluster.step(2 * LINGER_STEPS)
    assert states(cluster) == {}


def test_clients_beyond_six_are_counted():
    cluster = led()
    for number in range(9):
        cluster.propose(f"set x {number}")
    assert (len(shown(cluster)["clients"]), shown(cluster)["more_clients"]) == (6, 3)


def test_a_client_of_etcd_has_its_name():
    cluster = Cluster(3, server=KVServer)
    KV(cluster, name="pod-a").put("/lock", "pod-a")
    client = shown(cluster)["clients"]["pod-a"]
    assert (client["request"], client["answer"], client["is_customer"]) == ("put /lock pod-a", "OK", False)


@pytest.mark.tools
def test_a_program_answers_its_client():
    from raft_lab.tools.programs import program

    cluster = led(server=program([sys.executable, str(RAFT_PROGRAM)]))
    cluster.propose("set seat14 Ben")
    assert states(cluster) == {"client 1": "waiting"}
    cluster.deliver_all()
    assert shown(cluster)["clients"]["client 1"]["answer"] == "ok"


def test_a_card_knows_its_region_and_the_last_command_in_its_snapshot():
    cluster = led(timing=Timing(regions={"S1": "Tokyo", "S2": "London", "S3": "London"}))
    cluster.propose("set x 1")
    cluster.deliver_all()
    cluster.compact("S1")
    server = shown(cluster)["servers"]["S1"]
    assert (server["region"], server["latest"]["lines"], server["log"]) == ("Tokyo", ["x", "= 1"], {})


@pytest.mark.parametrize(("server", "copies"), [(Shop, 3), (MosShop, 2)])
def test_a_snapshot_counts_as_a_copy_of_an_order_only_if_it_contains_the_seat(server, copies):
    cluster = led(server=server)
    cluster.order("Ben", seat=14)
    cluster.deliver_all()
    cluster.compact("S1")
    assert shown(cluster)["clients"]["Ben"]["copies"]["counts"][0]["have"] == copies


def test_the_count_is_about_the_seat_once_a_snapshot_has_replaced_the_order():
    cluster = led(server=Shop)
    cluster.order("Ben", seat=14)
    cluster.deliver_all()
    assert shown(cluster)["clients"]["Ben"]["copies"]["about"] == "Ben’s order is on"
    cluster.compact("S1")
    assert shown(cluster)["clients"]["Ben"]["copies"]["about"] == "Ben’s seat is on"


def test_an_unknown_ticket_is_refused_in_words_that_fit_the_picture():
    cluster = led(1, Shop)
    cluster.propose("show 14 Ben")
    frame = shown(cluster)
    assert frame["clients"]["Ben"]["words"] == "is turned away"
    assert [entry.get("outcome") for entry in frame["servers"]["S1"]["log"].values()] == [None, "refused"]


# long runs


def test_a_story_forgets_old_clients():
    cluster = led(1)
    for number in range(3 * MAX_ENDED_CLIENTS):
        cluster.propose("open", client=f"user {number}", seq=0)
    story = record_of(cluster.now)
    assert len(story.requests) == len(story.ranks) == MAX_ENDED_CLIENTS


def test_customers_stay_when_old_steps_are_deleted():
    cluster = led()
    cluster.propose("set seat14 Ben")
    cluster.run(200)
    recording = frames.Recording(cluster)
    recording.steps()
    old_step = weakref.ref(cluster.tape[3])
    assert cluster.tape.let_go(cluster.now.parent, cluster.now)
    assert recording.steps()[0]["frame"]["clients"]["Ben"]["tickets"] == ["14"]
    gc.collect()
    assert old_step() is None


# the browser's orders


@pytest.mark.parametrize(("server", "op"), [(Server, "set seat14 Ben"), (Shop, "buy 14 Ben")])
def test_an_order_without_a_server_goes_to_the_leader(server, op):
    action = requests.action(led(server=server).now, "order", ["Ben", "14", ""])
    assert (action.server, action.op) == ("S1", op)


@pytest.mark.parametrize("server", [Server, Shop])
@pytest.mark.parametrize(
    "args",
    [
        *(["", "14", ""], ["Ben", "", ""], ["Ben", "1 4", ""], ["B\nen", "14", ""], ["B" * 99, "14", ""]),
        *(["Ben", "\x00", ""], ["Ben", 14, ""], ["Ben", "14"], ["Ben", "14", "S9"], ["Ben", "1" * 99, ""]),
    ],
)
def test_a_bad_order_is_refused(server, args):
    cluster = led(server=server)
    with pytest.raises((ActionRefused, UnknownName)):
        cluster.perform(requests.action(cluster.now, "order", args))


def test_an_order_needs_a_leader_or_a_server():
    with pytest.raises(ActionRefused, match="no leader"):
        requests.action(Cluster(3).now, "order", ["Ben", "14", ""])


def test_cleo_stays_after_bens_order_if_she_can_turn_to_a_second_leader():
    cluster = scenarios.led(3, Shop)
    cluster.partition({"S1"})
    cluster.run_until(lambda: cluster["S2"].is_leader)

    cluster.order("Ben", seat=14, server="S1")

    assert states(cluster) == {"Ben": "waiting", "Cleo": "idle"}


def test_an_expected_customer_is_shown_before_she_asks():
    world = led(server=Shop).world
    cluster = Cluster.at(replace(world, ghosts=world.ghosts.with_customers(world.customers.expecting("Mia"))))
    assert list(shown(cluster)["clients"]) == ["Mia"]
    cluster.ask("Mia", seat=14, server="S1", how="local")
    assert shown(cluster)["clients"]["Mia"]["words"] == "is told “free”"
