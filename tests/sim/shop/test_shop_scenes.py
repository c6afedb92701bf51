"""The six scenes end at their moments, and can be saved and shared without passing a class."""

import pytest

from raft_lab import Cluster, Command, Server, Shop
from raft_lab.sim import scenarios
from raft_lab.sim.actions import Deliver, Heal, Wait
from raft_lab.sim.saved.values import encode
from raft_lab.sim.shop.promises import TWO_TICKETS

SCENES = [
    scenarios.cable_start,
    scenarios.sold_twice,
    scenarios.two_leaders_one_ticket,
    scenarios.figure_8_with_orders,
    scenarios.healed_partition,
    scenarios.moving_house,
]


def ops(entries) -> list[str]:
    return [entry.value.op for entry in entries if isinstance(entry.value, Command)]


def servers_with(cluster: Cluster, op: str) -> list[str]:
    return [name for name in cluster if op in ops(entry for _, entry in cluster[name].log)]


def in_flight(cluster: Cluster) -> list[tuple[str, str, list[str]]]:
    return [(message.src, message.dst, ops(message.entries)) for message in cluster.messages]


def holders(cluster: Cluster) -> list[str]:
    return [ticket.customer for ticket in cluster.world.customers.tickets()]


def test_the_last_step_of_sold_twice_breaks_the_promise():
    cluster = scenarios.sold_twice()
    assert [(step, violation.invariant) for step, violation in cluster.violations] == [(cluster.now, TWO_TICKETS)]
    assert in_flight(cluster) == [("S2", "S1", ["buy 14 Cleo"])]


def test_two_leaders_hand_out_one_ticket():
    cluster = scenarios.two_leaders_one_ticket()
    assert [name for name in cluster if cluster[name].is_leader] == ["S1", "S3"]
    assert servers_with(cluster, "buy 14 Ben") == ["S1", "S2"]
    assert [cluster[name].machine.data for name in ("S3", "S4", "S5")] == [{"seat14": "Cleo"}] * 3
    assert in_flight(cluster) == [("S1", "S3", ["buy 14 Ben"]), ("S3", "S4", []), ("S3", "S5", [])]
    assert isinstance(cluster.now.action, Wait)
    assert holders(cluster) == ["Cleo"]


def test_in_figure_8_an_order_on_a_majority_is_overwritten_next():
    cluster = scenarios.figure_8_with_orders()
    assert [cluster[name].current_term for name in cluster] == [4, 5, 5, 5, 5]
    assert servers_with(cluster, "buy 20 Ben") == ["S1", "S2", "S3"]
    assert servers_with(cluster, "buy 20 Cleo") == ["S4", "S5"]
    assert holders(cluster) == ["Mia"]
    assert isinstance(cluster.step().action, Deliver)
    assert servers_with(cluster, "buy 20 Cleo") == ["S3", "S4", "S5"]
    cluster.run(200)
    assert holders(cluster) == ["Mia", "Cleo"]
    assert cluster.violations == []


def test_healing_erases_the_order_that_was_never_confirmed():
    cluster = scenarios.healed_partition()
    assert cluster.now.action == Heal()
    assert servers_with(cluster, "buy 14 Ben") == ["S1", "S2"]
    cluster.run(200)
    assert servers_with(cluster, "buy 14 Ben") == []
    assert holders(cluster) == ["Cleo"]


def test_during_the_move_ben_waits_for_a_second_new_member():
    cluster = scenarios.moving_house()
    assert all(cluster[name].configuration.is_joint for name in cluster)
    assert servers_with(cluster, "buy 14 Ben") == ["S1", "S2", "S3"]
    assert in_flight(cluster) == [("S3", "S5", ["buy 14 Ben"])]
    assert holders(cluster) == []
    cluster.step(2)
    assert holders(cluster) == ["Ben"]


def test_without_the_shop_the_orders_are_plain_commands():
    assert scenarios.two_leaders_one_ticket(Server)["S3"].machine.data == {"seat14": "Cleo"}


@pytest.mark.slow
@pytest.mark.parametrize("scene", SCENES)
def test_a_scene_opens_from_a_file_and_from_a_line(scene, tmp_path):
    cluster = scene()
    cluster.save(tmp_path / "run.json")
    for copy in (Cluster.load(tmp_path / "run.json"), Cluster.from_share(cluster.share())):
        assert copy.world == cluster.world
        assert len(copy.violations) == len(cluster.violations)
        assert copy.differs == ""


@pytest.mark.parametrize("scene", [scenarios.sold_twice, scenarios.two_leaders_one_ticket])
def test_a_scene_that_was_opened_can_be_saved_as_a_page(scene, tmp_path):
    page = Cluster.from_share(scene().share()).lab().save_html(tmp_path / "run.html")
    assert page.read_text(encoding="utf-8").lower().startswith("<!doctype html>")


@pytest.mark.parametrize("scene", SCENES)
def test_a_run_that_starts_in_the_middle_keeps_its_diary(scene, tmp_path):
    cluster = Cluster.at(scene().world)
    cluster.save(tmp_path / "run.json")
    assert Cluster.load(tmp_path / "run.json").world == cluster.world


def test_questions_sessions_and_first_logs_are_saved_and_shared(tmp_path):
    cluster = Cluster(3, server=Shop, without=["read-index round"], logs={"S1": [(1, "buy 7 Mia")]})
    cluster.run_until(leader=True)
    cluster.propose("hello", client="mary", seq=0)
    cluster.order("Mary Ann", "any", client="mary", seq=1)
    for _ in range(2):
        cluster.ask("Zoë")
        cluster.run(100)
    cluster.save(tmp_path / "run.json")
    Cluster.at(cluster.world).save(tmp_path / "end.json")
    for name in ("run.json", "end.json"):
        assert Cluster.load(tmp_path / name).world == cluster.world
    assert Cluster.from_share(cluster.share()).world == cluster.world


def test_files_of_other_clusters_do_not_mention_customers():
    assert "customers" not in encode(scenarios.two_leaders_one_ticket(Server).world.ghosts)
