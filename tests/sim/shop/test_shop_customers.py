"""Who hears which answer."""

from raft_lab import Cluster, Server, Shop, Ticket, with_rules
from raft_lab.sim import scenarios
from raft_lab.sim.scenarios import Director
from raft_lab.sim.shop.customers import Status


def statuses(cluster: Cluster, customer: str) -> list[Status]:
    return [visit.status for visit in cluster.world.customers.visits[customer]]


def ben_waits_at_s1() -> Director:
    """S1 and S2 have Ben's order, but S1 does not know that."""
    cluster = scenarios.led(3, Shop)
    cluster.order("Ben")
    return Director(cluster).deliver("S1", "S2").lose_all()


def test_the_ticket_comes_in_the_step_in_which_the_leader_answers():
    cluster = scenarios.led(3, Shop)
    cluster.order("Ben")
    before = cluster.deliver("S1", "S2").world.customers
    assert before.tickets() == []
    after = cluster.deliver("S2", "S1").world.customers
    assert [visit.ticket for visit in after.told_since(before)] == [Ticket("14", "Ben")]
    assert cluster.deliver_all().world.customers.told_since(after) == []


def test_a_follower_refuses():
    cluster = scenarios.led(3, Shop)
    cluster.order("Ben", server="S2")
    visit = cluster.world.customers.latest("Ben")
    assert (visit.status, visit.answer) == (Status.REFUSED, "S2 is not the leader")


def test_a_customer_does_not_hear_another_leader_or_a_follower():
    cluster = ben_waits_at_s1().elect("S2", "S1", "S3").heartbeat("S2").heartbeat("S2").cluster
    assert cluster["S1"].machine.data == {"seat14": "Ben"}
    assert statuses(cluster, "Ben") == [Status.WAITING]


def test_he_hears_his_server_if_it_leads_again():
    director = ben_waits_at_s1().elect("S2", "S1").lose_all()
    cluster = director.elect("S1", "S3").heartbeat("S1").cluster
    assert cluster.world.customers.tickets("Ben") == [Ticket("14", "Ben")]


def test_but_not_after_it_has_crashed():
    director = ben_waits_at_s1().attempt("crash", "S1").attempt("restart", "S1")
    cluster = director.elect("S1", "S2").heartbeat("S1").cluster
    assert cluster["S1"].machine.data == {"seat14": "Ben"}
    assert statuses(cluster, "Ben") == [Status.CUT_OFF]


def test_nor_after_he_has_gone_to_another_server():
    director = ben_waits_at_s1()
    director.cluster.order("Ben", server="S2")
    assert statuses(director.heartbeat("S1").cluster, "Ben") == [Status.LEFT, Status.REFUSED]


def test_he_does_not_get_the_answer_to_the_entry_that_replaced_his():
    cluster = scenarios.healed_partition()
    cluster.run(500)
    cluster.transfer_leadership("S1")
    cluster.run(500)
    assert cluster.leader == "S1"
    assert statuses(cluster, "Ben") == [Status.WAITING]


def test_he_can_wait_for_two_seats_at_one_server():
    cluster = scenarios.led(3, Shop)
    cluster.order("Ben", 14)
    cluster.order("Ben", 15)
    cluster.deliver_all()
    assert [ticket.seat for ticket in cluster.world.customers.tickets("Ben")] == ["14", "15"]


def test_he_hears_an_answer_whose_entry_goes_into_a_snapshot_at_once():
    class Tidy(Shop):
        compact_above = 0

    cluster = scenarios.led(3, Tidy)
    cluster.order("Ben")
    cluster.deliver_all()
    assert len(cluster["S1"].log) == 0
    assert statuses(cluster, "Ben") == [Status.ANSWERED]


def test_questions_are_answered_by_leaders_and_by_followers_that_may():
    cluster = scenarios.led(3, with_rules(Shop, "follower reads"))
    cluster.ask("Cleo")
    cluster.deliver_all()
    cluster.order("Ben")
    cluster.deliver_all()
    cluster.ask("Cleo", server="S2")
    cluster.deliver_all()
    assert [visit.answer for visit in cluster.world.customers.visits["Cleo"]] == ["free", "sold"]


def test_it_makes_no_difference_who_came_first():
    def diary(*customers: str):
        cluster = Cluster(3, server=Shop)
        for customer in customers:
            cluster.order(customer, server="S1")
        return cluster.world.customers

    assert diary("Ben", "Cleo") == diary("Cleo", "Ben")
    assert list(diary("Cleo", "Ben").visits) == ["Cleo", "Ben"]


def test_the_diary_lasts_as_long_as_the_servers_are_a_shop():
    cluster = ben_waits_at_s1().cluster
    assert cluster.switch("pre-vote", on=True).world.customers.latest("Ben")
    assert not cluster.swap(Server).world.customers
