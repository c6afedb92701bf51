"""What frames say to clients who do not get what they came for."""

import pytest

from raft_lab import ActionRefused, Cluster, PrimaryAndBackup, Shop
from raft_lab.sim import scenarios
from raft_lab.view.lab import requests
from raft_lab.view.lab.clients import encode_layer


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
