"""The stage: the five scenes of the shop, and what cards, links, messages and clients show."""

from __future__ import annotations

from collections.abc import Collection
from typing import Any

import pytest

from raft_lab import Cluster, Server, Shop
from raft_lab.raft import Snapshot
from raft_lab.sim import scenarios
from raft_lab.sim.scenarios import Director
from view import sample_tapes
from view.lab_page import LabPage, Recorded

pytestmark = pytest.mark.browser

RING = {"show": ["ring"]}


def words(lab: LabPage, selector: str = ".rl-stage") -> list[str]:
    return [text for text in lab.page.locator(f"{selector} text").all_text_contents() if text]


def client(name: str) -> str:
    return f'[data-client="{name}"]'


def server(name: str) -> str:
    return f'.rl-server[data-server="{name}"]'


def mood(lab: LabPage, name: str) -> str:
    return lab.page.locator(f"{client(name)} [data-face]").last.get_attribute("data-mood")


def centre(lab: LabPage, selector: str) -> tuple[float, float]:
    box = lab.page.locator(selector).first.bounding_box()
    return box["x"] + box["width"] / 2, box["y"] + box["height"] / 2


def led_shop(size: int = 3) -> Cluster:
    cluster = Cluster(size, server=Shop)
    cluster.timeout("S1")
    cluster.deliver_all()
    return cluster


# The scenes


def test_a_seat_that_is_sold_twice_has_a_stamp_and_two_shocked_owners(lab: LabPage) -> None:
    lab.show(Recorded(scenarios.sold_twice()), options=RING)
    assert words(lab, ".rl-stamp") == ["SOLD TWICE"]
    assert words(lab, ".rl-ticket") == ["SEAT", "14", "SEAT", "14"]
    assert [mood(lab, "Ben"), mood(lab, "Cleo")] == ["shocked", "shocked"]
    assert words(lab, server("S2")) == ["S2", "was backup", "Cleo", "seat 14", "primary"]
    assert words(lab, ".rl-scissors") == ["cable cut"]

    lab.button("Back").click()
    assert words(lab, ".rl-stamp") == []
    assert words(lab, ".rl-ticket") == ["SEAT", "14"]


def test_of_two_leaders_only_the_one_with_a_majority_hands_out_a_ticket(lab: LabPage) -> None:
    lab.show(Recorded(scenarios.two_leaders_one_ticket()), options=RING)
    assert lab.page.locator(".rl-server .rl-awning").count() == 2
    assert words(lab, client("Ben")) == [
        "Ben’s order is on",
        "2 of 5",
        "needs 3",
        "S1",
        "S2",
        "majority",
        "Ben",
        "waits",
    ]
    assert words(lab, f"{client('Cleo')} .rl-count")[:2] == ["3 of 5", "enough"]
    assert words(lab, ".rl-ticket") == words(lab, f"{client('Cleo')} .rl-ticket") == ["SEAT", "14"]
    assert "partition" in words(lab)
    assert lab.page.locator(".rl-stage[data-loud]").count() == 0


def test_in_figure_8_a_majority_says_why_it_is_not_enough(lab: LabPage) -> None:
    lab.show(Recorded(scenarios.figure_8_with_orders()), options={"show": ["large-logs"]})
    assert words(lab, ".rl-count")[:2] == ["3 of 5", "but…"]
    assert " ".join(words(lab, ".rl-why")) == "A majority, but not committed. S5 leads without it."
    assert mood(lab, "Ben") == "worried"


def test_an_erased_order_is_torn_until_the_next_step(lab: LabPage) -> None:
    cluster = scenarios.healed_partition()
    healed = cluster.now
    cluster.run_until(lambda now: "Cleo" in str(now["S1"].log.entry(now["S1"].log.last_index)))
    erased = cluster.now
    cluster.heartbeat("S3")
    lab.show(Recorded(cluster), cursor=erased.id, options=RING)
    assert words(lab, ".rl-stage .rl-torn") == ["Ben", "seat 14"]
    assert words(lab, f"{server('S1')} .rl-slip") == ["Cleo", "seat 14"]
    lab.button("Step").click()
    assert words(lab, ".rl-stage .rl-torn") == []
    while lab.step > healed.id:
        lab.button("Back").click()
    assert "partition healed" in words(lab)


def test_during_a_move_each_group_has_its_outline_and_its_count(lab: LabPage) -> None:
    lab.show(Recorded(scenarios.moving_house()), options=RING)
    assert words(lab, '.rl-group-count[data-group="old"] .rl-count')[:2] == ["3 of 3", "enough"]
    assert words(lab, '.rl-group-count[data-group="new"] .rl-count')[:2] == ["1 of 3", "needs 2"]
    assert members_of(lab, "old") == ["S1", "S2", "S3"]
    assert members_of(lab, "new") == ["S3", "S4", "S5"]


def test_six_servers_and_a_customer_stay_low_beside_a_task(lab: LabPage) -> None:
    cluster = scenarios.before_the_move(Shop)
    cluster.reconfigure(learners={"S4", "S5", "S6"})
    cluster.run(200)
    lab.show(Recorded(cluster), width=760, options=RING)
    assert lab.page.locator(".rl-stage").bounding_box()["height"] < 400
    assert "Ben" in words(lab, client("Ben"))

    cluster.reconfigure(voters={"S4", "S5", "S6"})
    lab.show(Recorded(cluster), width=760, options=RING)
    assert lab.page.locator(".rl-stage").last.bounding_box()["height"] < 500


class _CountsOneList(Server):
    def has_quorum(self, servers: Collection[str]) -> bool:
        return len(self.configuration.voters & set(servers)) > len(self.configuration.voters) / 2


def test_a_second_leader_of_a_term_shows_its_votes_in_each_group(lab: LabPage) -> None:
    cluster = scenarios.half_joint(_CountsOneList)
    Director(cluster).elect("S2", "S3", tries=1).elect("S4", "S1", "S5", tries=1)
    lab.show(Recorded(cluster), options=RING)
    assert "Old list: votes for S4" in words(lab)
    assert words(lab, '.rl-group-count[data-group="old"] .rl-count')[:2] == ["1 of 3", "needs 2"]


def members_of(lab: LabPage, group: str) -> list[str]:
    """Return the servers whose cards are inside the outline of a group."""
    box = lab.page.locator(f'.rl-outline[data-group="{group}"]').bounding_box()
    names = lab.page.locator(".rl-server").evaluate_all("cards => cards.map((card) => card.dataset.server)")
    places = {name: centre(lab, f"{server(name)} .rl-card") for name in names}
    return [
        name for name, (x, y) in places.items() if 0 < x - box["x"] < box["width"] and 0 < y - box["y"] < box["height"]
    ]


@pytest.mark.at_night(3)
@pytest.mark.sample(5)
@pytest.mark.parametrize("width", [1100, 660, 390])
@pytest.mark.parametrize(
    ("old", "new"), [("123", "12345"), ("12345", "135"), ("12", "45"), ("135", "234"), ("1234", "156")]
)
def test_the_outlines_contain_exactly_their_members(lab: LabPage, old: str, new: str, width: int) -> None:
    old_voters, new_voters = [f"S{number}" for number in old], [f"S{number}" for number in new]
    cluster = Cluster(old_voters)
    cluster.timeout("S1")
    cluster.deliver_all()
    if joiners := set(new_voters) - set(old_voters):
        cluster.reconfigure(learners=joiners)
        cluster.run(200)
    cluster.boot("S9")
    cluster.reconfigure(new_voters)
    lab.show(Recorded(cluster), width=width, options=RING)
    assert sorted(members_of(lab, "old")) == old_voters
    assert sorted(members_of(lab, "new")) == new_voters


def test_without_the_shop_a_client_is_a_terminal(lab: LabPage) -> None:
    cluster = Cluster(3)
    cluster.timeout("S1")
    cluster.deliver_all()
    cluster.propose("set /lock pod-a")
    lab.show(Recorded(cluster), options=RING)
    assert words(lab, ".rl-figure")[1:] == ["$ set /lock pod-a", "no answer yet"]
    assert words(lab, f"{server('S1')} .rl-slip") == ["/lock", "= pod-a"]
    assert lab.page.locator(".rl-stage :is(.rl-awning, [data-face], .rl-ticket)").count() == 0


# Cards


def test_long_names_stand_inside_their_cards_without_what_all_have_in_common(lab: LabPage) -> None:
    names = ["eu-west-1a-etcd-0", "eu-west-1a-etcd-1", "eu-west-1a-etcd-2"]
    lab.show(Recorded(Cluster(names)))
    assert lab.page.locator(".rl-server-name").all_text_contents() == ["…etcd-0", "…etcd-1", "…etcd-2"]
    labels = [lab.said_of(name) for name in names]
    assert [label.split(",")[0] for label in labels] == names  # said, and shown to the mouse, as a whole


def sockets(lab: LabPage, selector: str) -> str:
    """Return a majority as text: ● counts, ✗ has refused, and | is the line to reach."""
    signs = """parts => parts.map((part) => [part.getBoundingClientRect().x,
      part.matches(".rl-finish") ? "|" : part.dataset.counts === "true" ? "●"
        : part.children.length > 1 ? "✗" : "○"])"""
    found = lab.page.locator(f"{selector} :is(.rl-socket, .rl-finish)").evaluate_all(signs)
    return "".join(sign for _, sign in sorted(found))


def test_votes_fill_sockets_up_to_the_line(lab: LabPage) -> None:
    cluster = Cluster(5, seed=1)
    cluster.timeout("S2")
    for follower in ("S1", "S3"):
        cluster.deliver("S2", follower)
        cluster.deliver(follower, "S2")
    cluster.step()
    lab.show(Recorded(cluster), cursor=1, options=RING)
    seen = [sockets(lab, server("S2"))]
    while lab.step < cluster.now.id:
        lab.button("Step").click()
        seen.append(sockets(lab, server("S2")))
    assert list(dict.fromkeys(seen)) == ["●○○|○○", "●●○|○○", "●●●|○○", ""]
    assert words(lab, f"{server('S2')} .rl-slip") == ["no-op"]


def test_a_refused_vote_is_crossed_out_until_the_next_election(lab: LabPage) -> None:
    toy = sample_tapes.ballots()
    toy.timeout("S3")
    lab.show(toy, options=RING)
    assert sockets(lab, server("S3")) == "●○○|○○"
    lab.button("Back").click()
    assert sockets(lab, server("S3")) == "●●○|○✗"


def test_a_late_refusal_of_an_earlier_term_is_not_crossed_out(lab: LabPage) -> None:
    cluster = Cluster(5, seed=1)
    cluster.timeout("S2")
    cluster.timeout("S1")
    cluster.deliver("S1", "S2")
    cluster.timeout("S1")
    cluster.deliver("S2", "S1", "RequestVoteReply")
    lab.show(Recorded(cluster), options=RING)
    assert sockets(lab, server("S1")) == "●○○|○○"


def test_a_read_fills_its_majority_as_heartbeats_are_answered(lab: LabPage) -> None:
    cluster = led_shop(5)
    cluster.ask("Mia", 14)
    cluster.deliver("S1", "S4")
    cluster.deliver("S4", "S1")
    lab.show(Recorded(cluster), options=RING)
    assert words(lab, f"{client('Mia')} .rl-socket") == ["S1", "S4"]


def test_a_crash_does_not_take_the_tick_from_a_sale(lab: LabPage) -> None:
    cluster = led_shop()
    cluster.order("Ben")
    cluster.deliver_all()
    cluster.crash("S1")
    lab.show(Recorded(cluster), options=RING)
    assert words(lab, server("S1")) == ["S1", "✕ crashed", "Ben", "seat 14"]
    assert lab.page.locator(f"{server('S1')} .rl-slip[data-committed]").count() == 1


def test_learners_paused_servers_and_slow_disks_say_so(lab: LabPage) -> None:
    cluster = led_shop()
    cluster.reconfigure(learners={"S4"})
    cluster.deliver_all()
    cluster.boot("S5")
    cluster.pause("S2")
    cluster.switch("slow disk", on=True)
    cluster.order("Ben")
    lab.show(Recorded(cluster), options=RING)
    hats = lab.page.locator(".rl-server .rl-role").all_text_contents()
    assert hats == ["leader", "paused follower", "follower", "learner", "not a member"]
    assert "writes to disk" in words(lab, server("S1"))


def test_on_a_small_card_an_order_that_is_sold_out_does_not_look_like_a_sale(lab: LabPage) -> None:
    cluster = led_shop(9)
    for customer in ("Ben", "Cleo"):
        cluster.order(customer, 14)
        cluster.deliver_all()
    lab.show(Recorded(cluster), options=RING)
    assert lab.page.locator(f'{server("S1")} [data-face="Cleo"]').get_attribute("data-mood") == "sad"


def lose_all_messages(cluster: Cluster) -> None:
    for message in list(cluster.messages):
        cluster.drop(message)


def test_an_order_that_a_snapshot_replaces_is_torn(lab: LabPage) -> None:
    cluster = led_shop()
    cluster.partition(["S1"], ["S2", "S3"])
    cluster.order("Cleo", 15, "S1")
    cluster.timeout("S2")
    cluster.deliver_all()
    cluster.order("Mia", 16, "S2")
    cluster.deliver_all()
    lose_all_messages(cluster)
    cluster.compact("S2")
    cluster.heal()
    cluster.heartbeat("S2")
    cluster.run_until(lambda now: now["S1"].log.snapshot.last_included_index > 0)
    lab.show(Recorded(cluster), options=RING)
    assert words(lab, ".rl-stage .rl-torn") == ["Cleo", "seat 15"]


def test_the_count_of_a_new_leader_names_no_server_that_it_has_not_heard_from(lab: LabPage) -> None:
    cluster = led_shop(5)
    cluster.reconfigure({"S3", "S4", "S5"})
    for follower in ("S2", "S3", "S4", "S5"):
        cluster.deliver("S1", follower)
    lose_all_messages(cluster)
    cluster.crash("S1")
    cluster.timeout("S5")
    for voter in ("S2", "S3", "S4"):
        cluster.deliver("S5", voter)
    cluster.drop("S2", "S5")
    for voter in ("S3", "S4"):
        cluster.deliver(voter, "S5")
    lab.show(Recorded(cluster), options=RING)
    assert words(lab, ".rl-group-count .rl-socket") == ["S5", "S5"]


@pytest.mark.parametrize(("show", "customers"), [([], 0), (["commands"], 2), (["everything"], 2)])
def test_idle_customers_appear_only_where_the_reader_can_send_them(
    lab: LabPage, show: list[str], customers: int
) -> None:
    lab.show(Recorded(led_shop()), options={"show": show})
    assert lab.page.locator(".rl-client").count() == customers


def test_only_servers_that_no_leader_can_reach_show_a_large_stopwatch(lab: LabPage) -> None:
    lab.show(Recorded(Cluster(3, server=Shop)), options=RING)
    assert lab.page.locator(f"{server('S1')} circle.rl-timer").count() == 1
    assert lab.page.locator(f"{server('S1')} .rl-hat .rl-timer").count() == 0

    for cluster in (led_shop(), scenarios.cable_start()):
        lab.show(Recorded(cluster), options=RING)
        assert "no orders" in words(lab, server("S1"))
        assert "no orders" in words(lab, server("S2"))

    for cluster in (led_shop(), scenarios.cable_start()):
        cluster.crash("S1")
        lab.show(Recorded(cluster), options=RING)
        card = lab.page.locator(server("S2")).last
        assert (card.locator("circle.rl-timer").count(), card.locator(".rl-hat .rl-timer").count()) == (1, 0)


def test_an_order_in_a_premature_snapshot_is_not_shown_as_committed(lab: LabPage) -> None:
    class Hasty(Server):
        def on_compact(self):
            log = self.log
            self.log = log.compact(Snapshot(log.configuration, log.last_index, log.last_term, self.machine))

    cluster = scenarios.led(3)
    cluster.swap(Hasty)
    cluster.checks_invariants = False
    cluster.propose("set seat14 Ben")
    cluster.compact("S1")
    lab.show(Recorded(cluster), options=RING)

    assert "pending" in lab.said_of("S1")


# Links and messages


def test_the_cross_on_a_cable_that_works_one_way_is_not_under_the_scissors(lab: LabPage) -> None:
    cluster = led_shop(2)
    cluster.cut("S1", "S2")
    lab.show(Recorded(cluster), options=RING)
    cross = lab.page.locator(".rl-stage .rl-cut").bounding_box()
    scissors = lab.page.locator(".rl-scissors .rl-halo").bounding_box()
    assert cross["x"] + cross["width"] < scissors["x"]


def shown_links(lab: LabPage) -> list[str]:
    return lab.page.locator(".rl-link[data-shown]").evaluate_all("links => links.map((link) => link.ariaLabel)")


def test_only_a_leaders_links_are_drawn_and_those_that_are_cut_or_slow(lab: LabPage) -> None:
    cluster = led_shop(4)
    cluster.cut("S3", "S2")
    cluster.set_latency("S3", "S4", 100)
    lab.show(Recorded(cluster))
    assert shown_links(lab) == [
        *("link S1–S2", "link S1–S3", "link S1–S4"),
        *("link S2–S3, cut from S3 to S2", "link S3–S4, latency 100 ms"),
    ]
    assert words(lab, ".rl-links") == ["100 ms"]


def test_a_message_stays_on_its_side_of_the_tear_and_ends_in_a_cross(lab: LabPage) -> None:
    cluster = led_shop()
    cluster.partition(["S1"], ["S2", "S3"])
    cluster.order("Ben")
    cluster.drop("S1", "S2")
    lab.show(Recorded(cluster))
    gap = lab.page.locator(".rl-gap").bounding_box()
    sender_x, _ = centre(lab, f"{server('S1')} .rl-card")
    for selector in ('[data-to="S3"] .rl-token', ".rl-loss path"):
        assert sender_x < centre(lab, selector)[0] < gap["x"] + gap["width"]
    assert lab.page.locator('[data-to="S3"] [data-face="Ben"]').count() == 1
    lab.button("Back").click()
    assert lab.page.locator(".rl-loss").count() == 0


def test_the_tail_of_a_message_points_to_its_sender(lab: LabPage) -> None:
    lab.show(sample_tapes.election())
    messages = lab.page.locator("[data-message].rl-message").evaluate_all(
        "all => all.map((one) => ({ ...one.dataset }))"
    )
    assert messages
    for message in messages:
        selector = f'.rl-message[data-message="{message["message"]}"]'
        (x, y), (tail_x, tail_y) = centre(lab, f"{selector} .rl-token"), centre(lab, f"{selector} .rl-tail")
        from_x, from_y = centre(lab, f"{server(message['from'])} .rl-card")
        to_x, to_y = centre(lab, f"{server(message['to'])} .rl-card")
        assert (tail_x - x) * (to_x - from_x) + (tail_y - y) * (to_y - from_y) < 0


def test_a_customer_who_does_not_stand_at_her_server_names_it(lab: LabPage) -> None:
    lab.show(Recorded(scenarios.two_leaders_one_ticket()), width=740, options=RING)
    assert words(lab, f"{client('Cleo')} .rl-figure")[-2:] == ["Cleo", "bought at S3"]


def test_the_focus_stays_in_the_picture_when_its_message_arrives(lab: LabPage) -> None:
    cluster = led_shop(2)
    cluster.order("Ben")
    cluster.deliver("S1", "S2")
    lab.show(Recorded(cluster), cursor=cluster.now.parent.id)
    lab.page.locator(".rl-stage [data-message]").focus()
    lab.page.keyboard.press("ArrowRight")
    assert lab.page.evaluate("document.activeElement.dataset.server") == "S2"


def test_a_screen_reader_hears_what_a_client_waits_for(lab: LabPage) -> None:
    lab.show(Recorded(scenarios.two_leaders_one_ticket()), options=RING)
    assert lab.said_of("Ben") == (
        "Ben waits. Request to S1: buy 14 Ben. Ben’s order is on 2 of 5, 3 needed; so far S1, S2."
    )


# Motion

ANIMATIONS = """() => Object.fromEntries(document.querySelector(".rl-stage").getAnimations({ subtree: true })
  .map(({ effect }) => [effect.target.classList[0], [effect.getTiming().delay, effect.getTiming().duration]]))"""


def animations_of_last_step(lab: LabPage, cluster: Cluster) -> dict[str, Any]:
    """Step to the present, and return the delay and the duration of each animation, by the class of what moves."""
    lab.show(Recorded(cluster), cursor=cluster.now.parent.id, options=RING)
    lab.page.evaluate(f"""() => new MutationObserver(() => {{ window.started ??= ({ANIMATIONS})(); }})
      .observe(document.querySelector(".rl-servers"), {{ subtree: true, childList: true, characterData: true }})""")
    lab.button("Step").click()
    return lab.page.wait_for_function("window.started").json_value()


def sale() -> Cluster:
    cluster = led_shop()
    cluster.order("Ben")
    cluster.deliver("S1", "S2")
    cluster.deliver("S2", "S1")
    return cluster


def test_a_disaster_arrives_after_half_a_second_of_stillness(lab_in_motion: LabPage) -> None:
    started = animations_of_last_step(lab_in_motion, scenarios.sold_twice())
    assert [started[part][0] for part in ("rl-art", "rl-burst", "rl-stamp")] == [500, 500, 500]


def test_with_reduced_motion_nothing_moves(lab: LabPage) -> None:
    assert animations_of_last_step(lab, sale()) == {}
    assert words(lab, ".rl-ticket") == ["SEAT", "14"]
