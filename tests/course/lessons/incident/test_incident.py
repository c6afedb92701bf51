"""What lesson 10 says about broken links holds under any timing, and the logs are real."""

import pytest

from course.lessons.incident import outcomes as facts
from raft_lab import Cluster
from raft_lab.course.lessons.incident import runs
from raft_lab.course.lessons.incident.scenes import LOGS, MEMBER_NAMES, PRE_VOTE, case_of
from raft_lab.course.scenes import incident
from raft_lab.kv import KV, KVServer

BOTH_RULES = (*PRE_VOTE, "check-quorum")
LIKE_ETCD_3_4 = ("leader stickiness", "check-quorum")

under_several_seeds = pytest.mark.parametrize("seed", range(6))


@pytest.mark.slow
@under_several_seeds
@pytest.mark.parametrize("rules", [(), LIKE_ETCD_3_4], ids=["plain", "etcd-3.4"])
def test_without_pre_vote_a_flapping_member_deposes_the_leader_each_time(rules, seed):
    cluster = incident.one_member_cut_off(rules, seed)
    runs.link_returns_three_times(cluster)
    assert facts.is_deposed_three_times(cluster)


@pytest.mark.slow
@under_several_seeds
@pytest.mark.parametrize("rules", [PRE_VOTE, BOTH_RULES], ids=["pre-vote", "both"])
def test_with_pre_vote_a_flapping_member_disturbs_nobody(rules, seed):
    cluster = incident.one_member_cut_off(rules, seed)
    runs.link_returns_three_times(cluster)
    assert facts.keeps_its_leader(cluster)


@pytest.mark.parametrize("path", sorted(LOGS.glob("*.txt")), ids=lambda path: path.stem)
def test_a_case_quotes_each_line_of_its_log_with_names_in_place_of_ids(path):
    log = path.read_text(encoding="utf-8")
    for member_id, name in MEMBER_NAMES.items():
        log = log.replace(member_id, name)
    lines = case_of(path.stem)["lines"]

    for real, shown in zip(log.splitlines(), lines, strict=True):
        assert real.startswith(shown["writer"])
        assert shown["time"] in real
        assert real.endswith(shown["text"])
    assert any(line.get("is_clue") for line in lines)


@pytest.mark.parametrize("name", ["22-22", "04-23"])
@pytest.mark.tools
def test_the_lanes_end_in_the_terms_that_a_replay_finds(name):
    from raft_lab import replay

    replayed = replay(LOGS / f"{name}.txt")
    terms = {MEMBER_NAMES[member]: replayed.cluster[member].current_term for member in replayed.cluster}

    assert {member: state["term"] for member, state in case_of(name)["lines"][-1]["states"].items()} == terms
    assert not replayed.violations


@pytest.mark.slow
def test_the_mailers_storyboard_agrees_with_a_simulated_store():
    backed_up, *sales = incident.the_mailer_reconnects().storyboard["plain"]["sales"]
    cluster = Cluster(3, server=KVServer)
    cluster.run_until(leader=True)
    shop = KV(cluster, name="shop")
    shop.put(backed_up["seat"], backed_up["customer"])
    watch = KV(cluster, name="mailer").watch("2", prefix=True, revision=6)

    revisions = [shop.put(sale["seat"], sale["customer"]).revision for sale in sales]
    cluster.run(200)

    assert revisions == [sale["revision"] for sale in sales]
    assert [event.kv.value.decode() for event in watch] == [sale["customer"] for sale in sales if sale["is_mailed"]]
    assert not watch.ended


def test_the_restored_shop_remembers_mias_seat_but_sells_bens_again():
    cluster = incident.a_restore_from_the_backup().cluster
    for seat in (13, 14):
        assert not cluster.violations
        cluster.order("Eva", seat=seat)
        runs.run_until_answered(cluster, "Eva")

    assert facts.answers(cluster, "Eva")[0] == "sold out"
    assert [violation.invariant for _, violation in cluster.violations] == ["One Ticket per Seat"]
