"""`fuzz` answers "Someone changes this rule. Is it still safe?" in its first line."""

import re
from dataclasses import replace
from functools import cache

import pytest

from bugs.catalogue import CATALOGUE
from check.broken import VotesTwice
from check.changes import CHANGES, assert_has_the_right_answer, changed, edited_page
from raft_lab import (
    RULES,
    Cluster,
    Leader,
    RequestVote,
    Server,
    Shop,
    as_server,
    explore,
    fuzz,
    shrink,
    with_rules,
    without,
)
from raft_lab.base.values import FrozenMap
from raft_lab.check.directed_runs import beyond, directed, restarts, troubles
from raft_lab.check.fuzz import performing, what_if
from raft_lab.check.fuzz.arguments import make_plan
from raft_lab.check.fuzz.generation import performances
from raft_lab.check.fuzz.generation.random_run import scenario
from raft_lab.check.fuzz.pace import worst_delay
from raft_lab.check.harm import HARMS, HarmCheck
from raft_lab.check.stale_reads import Performed
from raft_lab.one_page import Raft
from raft_lab.raft.state import Rejected

MAJORITY = "return len(servers) > cluster_size / 2"
LOG_CHECK = "self.log[prev].term != m.prev_log_term"
NO_KNOWN_HARM = "a tail must fit the snapshot"  # see raft_lab/check/README.md


@cache
def ask(server, seeds=1):
    """Ask with only one random run, so that the directed runs must find the answer."""
    return fuzz(server, seeds, progress=False)


def first_line(report):
    return str(report).splitlines()[0]


def words_beside_the_run(report):
    return sum(len(line.split()) for line in str(report).splitlines() if not re.match(r"  \d", line))


# --- The five answers --------------------------------------------------------------------------------------------


def test_not_safe_comes_with_a_short_run_that_ends_in_the_harm():
    report = ask(without(Server, "durable vote"))
    lines = str(report).splitlines()
    assert lines[0] == "Not safe: one term has two leaders."
    assert "Election Safety is broken: S1 and S3 both became leader of term 1." in lines
    assert "Tried 1 directed run." in lines
    assert len(report.counterexample.actions) == 8
    assert report.counterexample.violation in report.counterexample.cluster().now.violations
    assert "seed" not in "".join(lines[:-1])
    assert "seed -1:" in report.summary()


@pytest.mark.slow
def test_waiting_for_all_servers_gets_stuck(only_directed_runs):
    only_directed_runs(troubles.one_down)
    report = fuzz(edited_page((MAJORITY, "return len(servers) == cluster_size")), 1, 20, progress=False)
    assert first_line(report) == "Gets stuck: enough servers are running, but they elect no leader."
    assert report.counterexample.cluster().world.crashed == {"S3"}
    assert words_beside_the_run(report) <= 120


@pytest.mark.slow
def test_waiting_for_the_heartbeat_is_slower(only_directed_runs):
    class Unhurried(Server):
        def sends_at_once(self, peer):
            return False

    only_directed_runs(troubles.at_work)
    delay = worst_delay(make_plan(Unhurried, 0, None, None))
    assert delay.trouble == "A leader is at work, and nothing fails."
    assert delay.ms - delay.usual_ms > 20  # about half of a heartbeat interval, or more
    assert worst_delay(make_plan(without(Server, "durable vote"), 0, None, None)) is None


class RefusesChanges(Server):
    def on_change_configuration(self, wanted):
        self.answer(Rejected(self.leader_id, "the members are fixed"))


class IgnoresChanges(Server):
    def on_change_configuration(self, wanted):
        pass


@pytest.mark.slow
@pytest.mark.parametrize("server", [RefusesChanges, IgnoresChanges])
def test_a_change_of_members_that_never_happened_is_not_measured(server, only_directed_runs):
    only_directed_runs(troubles.followers_leave)
    assert worst_delay(make_plan(server, 0, None, None)) is None


@pytest.mark.slow
def test_a_broken_inner_rule_is_no_verdict(only_directed_runs):
    only_directed_runs(directed.second_campaign)
    follows = "self.leader_id = leader"
    clears = fuzz(edited_page((follows, f"{follows}; self.voted_for = None")), 1, 20, progress=False)
    notes = fuzz(edited_page((follows, f"{follows}; self.voted_for = leader")), 1, 20, progress=False)
    assert first_line(notes) == "No harm found."
    assert "that is no proof" in str(notes)
    assert first_line(clears) == "Not safe: one term has two leaders."


@pytest.mark.slow
def test_a_broken_rule_without_harm_is_undecided_if_safety_rests_on_it(only_directed_runs):
    only_directed_runs(beyond.snapshot_over_a_stray_tail)
    report = fuzz(without(Server, NO_KNOWN_HARM), 1, 0, progress=False)
    assert first_line(report).startswith("Undecided: no run did harm")
    assert report.counterexample.violation.invariant == "Log Terms"


def test_code_that_fails_is_undecided(only_directed_runs):
    only_directed_runs(troubles.calm)
    report = fuzz(edited_page((MAJORITY, "return len(servers) > size / 2")), 1, 20, progress=False)
    assert first_line(report) == "Undecided: the code fails before anyone can tell."
    assert "size" in report.counterexample.violation.reason


def test_runs_that_the_user_has_chosen_stop_at_an_inner_rule_and_say_so():
    report = fuzz(VotesTwice, [0], progress=False)
    assert first_line(report).startswith("Undecided: a run breaks one of Raft's inner rules")


def test_runs_in_which_nothing_happens_give_no_all_clear(monkeypatch):
    monkeypatch.setattr("raft_lab.check.fuzz.playing._Game._check_the_end", lambda _game: None)
    assert first_line(fuzz(Server, 1, 0, progress=False)) == "Undecided: no run got as far as a commit."


def test_a_class_that_promises_nothing_gets_no_all_clear():
    class Careless(Server):
        promises = frozenset()

    assert first_line(fuzz(Careless, [0], 20, progress=False)).startswith("Undecided: the class promises no invariant")


class Misspelled(Server):
    def may_comit(self, index):
        return True


class Misnamed(Server):
    max_entries_per_message = 1

    def should_count(self, index):
        return True


class Haste:
    def may_commit(self, index):
        return True


class MixedInTooLate(Server, Haste):
    pass


class HastyPage(Haste, Raft):
    """A page has no method `may_commit`."""


@pytest.mark.slow
@pytest.mark.filterwarnings("ignore:.*has no effect")
@pytest.mark.parametrize(
    ("server", "hint"),
    [
        (Misspelled, "Did you mean may_commit?"),
        (Misnamed, "Misnamed.should_count has no effect"),
        (MixedInTooLate, "MixedInTooLate overrides no method or setting of Server."),
        (as_server(HastyPage), "HastyPage overrides no method or setting of Raft."),
    ],
)
def test_the_all_clear_warns_of_a_change_that_never_ran(server, hint):
    verdict, slip, *_ = str(fuzz(server, [0, 1], 100, progress=False)).splitlines()

    assert verdict == "No harm found, but the class may not do what you meant."
    assert hint in slip


def test_a_helper_beside_a_real_change_is_no_slip():
    class Careful(Server):
        def may_commit(self, index):
            if self.is_final(index):
                return True
            return None

        def is_final(self, index):
            return self.log.term(index) == self.current_term

    assert first_line(fuzz(Careful, [0, 1], 100, progress=False)) == "No harm found."


@pytest.mark.slow
def test_a_forgotten_return_is_named_below_the_verdict():
    class Forgetful(Server):
        def may_commit(self, index):
            super().may_commit(index)

    verdict, slip, *_ = str(fuzz(Forgetful, [0], 20, progress=False)).splitlines()

    assert verdict.startswith("Gets stuck")
    assert slip == 'Forgetful.may_commit must return a result, but has no "return" with a value.'


@pytest.mark.slow
def test_a_lease_that_is_too_long_gets_a_run_that_shows_the_harm(only_directed_runs):
    class LongLease(Server):
        lease_us = 900_000

    only_directed_runs(restarts.busy_readers)
    report = fuzz(LongLease, progress=False)

    assert first_line(report).startswith("Not safe")
    assert report.counterexample.cluster().now.violations


def test_an_interrupted_search_gives_no_all_clear(monkeypatch):
    def interrupt(*_arguments):
        raise KeyboardInterrupt

    monkeypatch.setattr(performing.DirectedRunPlayer, "play", interrupt)
    report = fuzz(without(Server, "no-op"), progress=False)
    assert (first_line(report), report.interrupted) == ("Undecided: the search was interrupted.", True)


def test_a_search_says_that_it_does_not_judge_progress():
    assert "does not judge progress" in str(explore(Cluster(3), term=1))


# --- What it finds -----------------------------------------------------------------------------------------------

NECESSARY = [rule.name for rule in RULES if rule.protects and rule.name != NO_KNOWN_HARM]


@pytest.mark.slow
@pytest.mark.parametrize(
    "rule", [pytest.param(rule, marks=[pytest.mark.nightly] * (rule == "disk before answer")) for rule in NECESSARY]
)
def test_each_necessary_rule_gets_a_run_with_real_harm(rule):
    report = ask(without(Server, rule))
    assert first_line(report).startswith("Not safe")
    run = report.counterexample
    assert run.violation.invariant in HARMS
    assert run.violation.invariant in {violation.invariant for violation in run.cluster().now.violations}
    assert words_beside_the_run(report) <= 120


@pytest.mark.slow
def test_a_mistake_that_our_no_op_hides_is_found_without_it(only_directed_runs):
    only_directed_runs(*(story.play for story in directed.DIRECTED_RUNS[:5]))
    report = fuzz(edited_page((LOG_CHECK, f"m.entries and {LOG_CHECK}")), 1, progress=False)
    assert first_line(report).endswith("in a run without the no-op.")
    assert "does not show whether your code is safe with the no-op" in str(report).splitlines()[1]


@pytest.mark.slow
def test_a_run_keeps_only_the_optional_rules_that_it_needs(only_directed_runs):
    only_directed_runs(restarts.takeover)
    report = fuzz(without(Server, "disk before answer"), progress=False)
    assert first_line(report) == "Not safe with an optional rule: one term has two leaders, in a run with “slow disk”."
    assert "safe with the no-op" not in str(report)


@pytest.mark.slow
def test_a_read_by_the_clock_is_not_blamed_for_clocks_that_stand_still(only_directed_runs):
    class ReadsByLease(with_rules(Server, "leader stickiness")):
        def is_confirmed(self, read, confirmed):
            return (self.now >= 0 and self.has_lease()) or super().is_confirmed(read, confirmed)

    only_directed_runs(restarts.busy_readers)
    answer = first_line(fuzz(ReadsByLease, 1, 20, progress=False))
    assert answer == "Undecided: no run did harm, but the class takes a shortcut."


class SameShop(Shop):
    """Its state machine replies None to some commands."""

    def may_commit(self, index):
        return super().may_commit(index)


class ForgetsOtherSessions(Server):
    def remember(self, machine, command, reply):
        return super().remember(replace(machine, sessions=FrozenMap()), command, reply)


class WaitsForItsNoOp(Server):
    def on_client_request(self, request):
        if isinstance(self.role, Leader) and not self.has_committed_in_its_term():
            self.answer(Rejected(self.id, "try again"))
        else:
            super().on_client_request(request)


def has_heard_lately(server):
    return server.heard is not None and server.now - server.heard < 100_000


def note_the_time(server):
    server.heard = server.now


class StickyByTheClock(Server):
    volatile = {"heard": None}

    def follow(self, leader):
        super().follow(leader)
        note_the_time(self)

    def ignores(self, m):
        return isinstance(m, RequestVote) and not m.disrupt and has_heard_lately(self)


@pytest.mark.slow
@pytest.mark.parametrize("server", [SameShop, WaitsForItsNoOp, StickyByTheClock])
def test_another_correct_design_is_not_accused(server, only_directed_runs, monkeypatch):
    monkeypatch.setattr(what_if, "single_step_difference", lambda _server: None)  # it takes seconds
    only_directed_runs(troubles.leader_down, troubles.leader_leaves)
    assert first_line(fuzz(server, 1, 50, progress=False)) == "No harm found."


def test_ending_a_session_sooner_than_raft_is_no_harm():
    cluster = Cluster(1, server=ForgetsOtherSessions)
    cluster.timeout("S1")
    for client, seq in (("ada", 0), ("ben", 0), ("ada", 1)):
        cluster.propose("add x 1", client=client, seq=seq)
    step = cluster.now
    assert "Stored Reply" in {violation.invariant for violation in step.violations}
    assert (
        HarmCheck(ForgetsOtherSessions).of_last_action([Performed(step.parent.world, step.action, step.transition)])
        == []
    )


@pytest.mark.slow
def test_a_page_is_not_blamed_for_an_error_that_it_has_only_without_its_no_op(only_directed_runs):
    only_directed_runs(directed.rivals)
    heartbeat = 'what they have not confirmed (§5.2)."""'
    assert (
        first_line(fuzz(edited_page((heartbeat, f"{heartbeat}\n        self.append(None)")), 1, 20, progress=False))
        == "No harm found."
    )


def test_a_page_without_as_server_is_refused_with_that_advice():
    with pytest.raises(ValueError, match=r"write fuzz\(as_server\(Raft\)\)"):
        fuzz(Raft)


UNSAFE = {name: change for name, change in CHANGES.items() if change["label"] == "unsafe"}


@pytest.mark.nightly
@pytest.mark.parametrize("name", [name for name, change in UNSAFE.items() if change.get("is_undecided")])
def test_an_unsafe_change_without_a_known_run_is_undecided(name):
    """test_departures.py takes the unsafe changes for which `fuzz` finds a run."""
    assert_has_the_right_answer(name, fuzz(changed(name), progress=False))


@pytest.mark.nightly
@pytest.mark.parametrize("name", [name for name in CHANGES if name not in UNSAFE][::8])
def test_another_change_is_not_accused(name):
    report = fuzz(changed(name), progress=False)
    assert_has_the_right_answer(name, report)
    assert words_beside_the_run(replace(report, lead="")) <= 120  # a shortcut's step takes the place of a run


@pytest.mark.nightly
@pytest.mark.parametrize("bug", [bug for bug in CATALOGUE if bug.layer in ("explore", "shrink")], ids=repr)
def test_a_known_bug_of_safety_gets_no_all_clear(bug):
    assert first_line(ask(bug.server)).startswith(("Not safe", "Gets stuck", "Undecided"))


@pytest.mark.slow
def test_no_story_accuses_raft(monkeypatch):
    monkeypatch.setattr(performances, "can_play_directed_runs", lambda _server: True)
    report = what_if.what_if(make_plan(with_rules(Server, "commit notice"), 0, None, None), [0], 1, None, False)
    assert report.search.beginnings > 100
    assert (first_line(report), report.findings) == ("No harm found.", ())


# --- What programs rely on ---------------------------------------------------------------------------------------


def test_the_code_of_a_finding_repeats_its_story():
    server = without(Server, "election restriction")
    (finding,) = ask(server).findings
    assert finding.code == "fuzz(without(Server, 'election restriction'), seeds=[-2], actions=400, mix='lead')"
    assert fuzz(server, [finding.seed], mix="lead", progress=False).findings == (finding,)


def test_shrinking_keeps_the_harm():
    run = ask(without(Server, "later term before longer log")).counterexample
    assert shrink(run).violation == run.violation


def test_a_class_that_cannot_play_a_scenario_skips_it():
    class NeverWins(Server):
        def tally(self):
            pass

    assert scenario("late_short_request", NeverWins) is None
