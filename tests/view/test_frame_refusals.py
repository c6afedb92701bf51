"""What frames say to clients who do not get what they came for."""

import pytest

from raft_lab import ActionRefused, Cluster, PrimaryAndBackup, Shop
from raft_lab.sim import scenarios
from raft_lab.view.lab import requests
from raft_lab.view.lab.encoding import frames
from raft_lab.view.lab.encoding.clients import encode_layer


def words_of(cluster: Cluster) -> dict[str, str]:
    return {name: client["words"] for name, client in encode_layer(cluster.now)["clients"].items()}


def test_a_sold_out_seat_and_the_wrong_server_read_differently():
    cluster = scenarios.led(3, Shop)
    cluster.order("Ben")
    cluster.order("Cleo")
    cluster.deliver_all()
    cluster.order("Dan", server="S2")
    assert words_of(cluster) == {"Ben": "has his ticket", "Cleo": "is told “sold out”", "Dan": "is told to try S1"}


def test_a_server_that_knows_no_leader_names_none():
    cluster = Cluster(3, server=Shop)
    cluster.order("Ben", server="S2")
    assert words_of(cluster) == {"Ben": "finds no leader"}


def test_a_restarted_primary_knows_no_primary():
    cluster = Cluster(2, server=PrimaryAndBackup)
    cluster.crash("S1")
    cluster.restart("S1")
    cluster.order("Ben", server="S1")
    assert words_of(cluster)["Ben"] == "finds no primary"


def test_ben_and_cleo_make_room_for_the_readers_own_customers():
    cluster = Cluster(2, server=PrimaryAndBackup)
    cluster.order("Sam", seat=3)
    assert words_of(cluster) == {"Sam": "has a ticket"}


def test_nobody_is_asked_about_an_entry_of_a_server_without_a_log():
    with pytest.raises(ActionRefused, match="S1 has no log entries"):
        Cluster(2, server=PrimaryAndBackup).lab(ask="will this commit?")


def test_the_slip_of_a_ticket_check_says_where_the_customer_is():
    assert Shop.vocabulary.slip("show 15 Finn") == ("Finn", "at the door")


@pytest.mark.parametrize(("seat", "op"), [("014", "buy 14 Ben"), ("Any", "buy any Ben")])
def test_the_labs_form_spells_seats_as_python_does(seat, op):
    assert requests.action(scenarios.led(3, Shop).now, "order", ["Ben", seat, ""]).op == op


def test_a_customer_with_a_ticket_is_not_said_to_get_none():
    cluster = scenarios.led(1, Shop)
    cluster.order("Cleo", 15)
    cluster.order("Ben", 14)
    cluster.order("Ben", 15)
    assert words_of(cluster)["Ben"] == "does not get seat 15"


def test_a_read_names_the_server_that_is_confirmed():
    cluster = scenarios.led(3, Shop)
    cluster.ask("Ben")
    assert encode_layer(cluster.now)["clients"]["Ben"]["copies"]["about"] == "S1 is confirmed by"
    cluster.deliver_all()
    assert encode_layer(cluster.now)["clients"]["Ben"]["copies"]["about"] == "S1 was confirmed by"


def test_a_second_crash_does_not_turn_a_sale_into_a_pending_order():
    log = frames.frame(scenarios.figure_8_with_orders().now)["servers"]["S1"]["log"]
    assert [entry.get("outcome") for entry in log.values() if "customer" in entry] == ["sold", None]


def test_without_a_leader_the_members_are_those_in_the_best_log_of_a_running_server():
    cluster = scenarios.led(3)
    cluster.reconfigure(remove={"S3"})
    cluster.crash("S1")
    assert frames.frame(cluster.now)["quorum"]["old"] == []
    cluster.restart("S1")
    assert frames.frame(cluster.now)["quorum"]["old"] == ["S1", "S2", "S3"]


def test_only_the_entry_of_a_ticket_check_has_a_noun():
    cluster = scenarios.led(1, Shop)
    cluster.order("Ben")
    cluster.propose("show 14 Ben")
    log = frames.frame(cluster.now)["servers"]["S1"]["log"]
    assert [entry.get("noun") for entry in log.values()] == [None, None, "ticket check"]
