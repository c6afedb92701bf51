"""Each clause is needed: its script does no harm with the whole rule, and the promised harm without the clause.

Playing a script also checks each caption's fact, in `ClauseScript.moment`.
"""

import functools
from dataclasses import replace

import pytest

from raft_lab import Cluster, Shop
from raft_lab.course.clauses.catalogue import course_rules
from raft_lab.course.clauses.clause import OwnHarm, UsualHarm
from raft_lab.course.clauses.script import ClauseScript, PanelCaption
from raft_lab.course.clauses.twins import play, play_both
from raft_lab.raft import base
from raft_lab.sim.shop.harms import harms
from raft_lab.sim.shop.promises import PROMISES, TWO_TICKETS
from raft_lab.sim.switches.names import switch_named

pytestmark = pytest.mark.slow

CLAUSES = [(rule, clause) for rule in course_rules() for clause in rule.clauses]
TEN_SECONDS = 10


def each_clause(harm=None, that=lambda _: True):
    chosen = [(rule, clause) for rule, clause in CLAUSES if harm in (None, clause.harm) and that(clause)]
    return pytest.mark.parametrize(("rule", "clause"), chosen, ids=[rule.name_of(clause) for rule, clause in chosen])


@functools.cache
def twins(rule, clause):
    return play_both(rule, clause, patience_s=TEN_SECONDS)


@each_clause()
def test_with_the_clause_nothing_breaks(rule, clause):
    cluster = twins(rule, clause).whole.cluster

    assert (cluster.violations, harms(cluster.world)) == ([], [])


@each_clause(that=lambda clause: isinstance(clause.harm, OwnHarm))
def test_a_script_finds_its_own_harm_only_without_the_clause(rule, clause):
    assert [script.is_harmed for script in twins(rule, clause)] == [False, True]


@each_clause(that=lambda clause: clause.protects in PROMISES)
def test_the_shops_own_checker_finds_the_same_harm(rule, clause):
    assert clause.protects in [harm.invariant for harm in harms(twins(rule, clause).struck.cluster.world)]


@each_clause(that=lambda clause: isinstance(clause.harm, UsualHarm))
def test_with_the_clause_the_shop_sells(rule, clause):
    cluster = twins(rule, clause).whole.cluster

    assert [ticket.seat for ticket in cluster.world.customers.tickets()].count("14") == 1


@each_clause(UsualHarm.SOLD_TWICE)
def test_without_the_clause_seat_14_is_sold_twice(rule, clause):
    [harm] = harms(twins(rule, clause).struck.cluster.world)

    assert (harm.invariant, harm.victims, harm.seat) == (TWO_TICKETS, ("Ben", "Cleo"), "14")


@each_clause(UsualHarm.CLOSED)
def test_without_the_clause_no_server_sells_for_ten_seconds_although_a_majority_is_connected(rule, clause):
    script = twins(rule, clause).struck
    cluster = Cluster.at(script.cluster.world)
    running = [name for name in cluster.servers if name not in cluster.world.crashed]
    for number, name in enumerate(running):
        cluster.order(f"Fan{number}", seat=number + 1, server=name)
    cluster.run(1000)

    assert script.waited_ms("Ben") >= 1000 * TEN_SECONDS
    assert cluster.world.customers.tickets() == script.moments[0].step.world.customers.tickets()
    assert not script.has_ticket("Ben")
    assert not cluster.world._obstacle_to_election()


@each_clause(UsualHarm.NO_ANSWER)
def test_without_the_clause_a_leader_takes_bens_order_and_gives_no_answer_for_ten_seconds(rule, clause):
    whole, struck = twins(rule, clause)
    cluster = Cluster.at(struck.cluster.world)
    cluster.run(seconds=TEN_SECONDS)
    visit = cluster.world.customers.latest("Ben")

    assert whole.has_ticket("Ben")
    assert (visit.index > 0, visit.status) == (True, "waiting")


@each_clause(UsualHarm.OLD_ANSWER)
def test_without_the_clause_cleo_hears_that_bens_seat_is_free(rule, clause):
    whole, struck = twins(rule, clause)

    assert struck.has_ticket("Ben")
    assert (whole.answer_to("Cleo"), struck.answer_to("Cleo")) == ("sold", "free")


@each_clause(UsualHarm.LONG_WAIT)
def test_without_the_clause_ben_waits_at_least_an_election_timeout_longer(rule, clause):
    whole, struck = twins(rule, clause)

    assert struck.has_ticket("Ben")
    assert struck.waited_ms("Ben") > whole.waited_ms("Ben") + 150


@each_clause(that=lambda clause: clause.is_switch)
def test_the_two_runs_differ_in_one_switch_only(rule, clause):
    whole, struck = (script.cluster.world.behaviour for script in twins(rule, clause))

    assert base(whole) is base(struck) is Shop
    assert not whole.rules_off
    assert {*whole.rules_on} ^ {*struck.rules_on, *struck.rules_off} == {switch_named(rule.name_of(clause)).name}


@each_clause()
def test_the_moves_do_not_depend_on_which_run_the_script_is_in(rule, clause):
    class WithTheWholeRulesCaptions(clause.director):
        def __init__(self, cluster, _is_struck, patience_s):
            super().__init__(cluster, True, patience_s)

        def moment(self, whole, _struck=None):
            return super().moment(whole)

    whole = twins(rule, clause).whole.cluster
    misled = play(rule, replace(clause, director=WithTheWholeRulesCaptions), is_struck=False, patience_s=TEN_SECONDS)

    assert [repr(step.action) for step in misled.cluster.history] == [repr(step.action) for step in whole.history]


@each_clause(UsualHarm.LONG_WAIT)
def test_with_the_clause_the_leader_is_not_unseated_just_after_the_strip_ends(rule, clause):
    cluster = play_both(rule, clause).whole.cluster
    leader = cluster[cluster.leader]

    cluster.run(3000)

    assert (cluster.leader, cluster[leader.id].current_term) == (leader.id, leader.current_term)


@each_clause()
def test_a_clause_is_one_part_of_its_rule_and_has_three_to_five_moments(rule, clause):
    whole, struck = twins(rule, clause)

    assert rule.text.count(clause.words) == 1
    assert "," not in clause.name
    assert 3 <= len(whole.moments) == len(struck.moments) <= 5


@each_clause(that=lambda clause: clause.director is ClauseScript)
def test_a_run_without_a_clause_can_be_saved_shared_and_linked(rule, clause, tmp_path):
    cluster = play_both(rule, clause).struck.cluster
    cluster.save(tmp_path / "run.json")

    for again in (Cluster.load(tmp_path / "run.json"), Cluster.from_share(cluster.share(site="https://example.org"))):
        assert (again.differs, again.world) == ("", cluster.world)


def test_an_arrow_without_its_message_stops_the_script():
    script = ClauseScript(Cluster(3, server=Shop), is_struck=False, patience_s=1).elect("S1", "S2")
    script.moment(PanelCaption("S2 votes.", "", fact=True, arrow=("S2", "S1")))

    with pytest.raises(AssertionError, match="S2 votes again"):
        script.moment(PanelCaption("S2 votes again.", "", fact=True, arrow=("S2", "S1")))


def test_a_caption_whose_fact_is_false_stops_the_script():
    script = ClauseScript(Cluster(3, server=Shop), is_struck=True, patience_s=1)

    with pytest.raises(AssertionError, match="S1 leads"):
        script.moment(
            PanelCaption("Nobody leads.", "", fact=True), PanelCaption("S1 leads.", "", fact=script.leads("S1"))
        )
