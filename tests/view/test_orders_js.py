"""Acting in the shop: the order form, the menus of customers and servers, and the scissors."""

from __future__ import annotations

import pytest

from raft_lab import Cluster
from raft_lab.sim import scenarios
from raft_lab.view.lab import requests
from raft_lab.view.lab.encoding import frames
from raft_lab.view.lab.parts import USUAL
from view.lab_page import LabPage, Recorded

pytestmark = pytest.mark.browser


def show(lab: LabPage, cluster: Cluster) -> Cluster:
    lab.show(Recorded(cluster), options={"show": list(USUAL)})
    return cluster


def perform_last_click(lab: LabPage, cluster: Cluster) -> None:
    """Do what the kernel does with the lab's latest request."""
    act = lab.sent("act")[-1]
    step = cluster.perform(requests.action(cluster.now, act["verb"], act["args"]))
    lab.kernel_says(type="steps", steps=[frames.encode_step(step)], cursor=step.id, total=step.id + 1)


def test_in_the_shop_an_order_form_takes_the_place_of_the_command(lab: LabPage) -> None:
    cluster = show(lab, scenarios.cable_start())
    assert not lab.button("Propose").is_visible()
    lab.page.get_by_label("Seat", exact=True).fill("12")
    lab.button("Order").click()
    assert lab.sent("act")[0]["args"] == ["Ben", "12", ""]
    perform_last_click(lab, cluster)
    assert lab.page.get_by_label("Customer", exact=True).input_value() == "Cleo"
    lab.button("More").click()
    assert lab.button("Propose").is_visible()


def test_when_all_have_ordered_the_form_suggests_a_customer_who_lacks_the_seat(lab: LabPage) -> None:
    cluster = scenarios.cable_start()
    for customer, seat in (("Ben", 12), ("Cleo", 13), ("Mia", 14), ("Ben", 15)):
        cluster.order(customer, seat)
        cluster.deliver_all()
    show(lab, cluster)
    lab.button("Order").click()
    assert lab.sent("act")[0]["args"] == ["Cleo", "15", ""]


def test_a_customer_can_order_at_any_server(lab: LabPage) -> None:
    show(lab, scenarios.two_leaders_one_ticket())
    lab.page.locator('.rl-client[data-client="Ben"]').press("Enter")
    assert lab.page.get_by_role("menuitem").all_inner_texts() == [f"Order seat 14 at S{n}" for n in range(1, 6)]
    lab.page.get_by_role("menuitem").nth(2).click()
    assert [(act["verb"], act["args"]) for act in lab.sent("act")] == [("order", ["Ben", "14", "S3"])]


def test_a_server_offers_orders(lab: LabPage) -> None:
    show(lab, scenarios.cable_start())
    lab.server("S1").press("Enter")
    lab.page.get_by_role("menuitem", name="Order seat 14 for Cleo").click()
    assert lab.sent("act")[0]["args"] == ["Cleo", "14", "S1"]


def test_a_terminal_has_a_menu_of_facts(lab: LabPage) -> None:
    cluster = scenarios.led(3)
    cluster.propose("set x 1")
    show(lab, cluster)
    lab.page.locator(".rl-client").press("Enter")
    assert "set x 1" in lab.text(".rl-facts")
    assert lab.page.get_by_role("menuitem").count() == 0


def test_the_scissors_cut_the_cable_in_one_step_and_mend_it_in_another(lab: LabPage) -> None:
    cluster = show(lab, scenarios.cable_start())
    for cuts in (2, 0):
        lab.page.locator(".rl-scissors").press("Enter")
        perform_last_click(lab, cluster)
        assert len(cluster.world.cuts) == cuts
