"""Which invariants are checked for a class, how a search reports that, and how the list `INVARIANTS` changes."""

import pytest

from raft_lab import INVARIANTS, Paxos, RaftLabError, Server, Shop, invariant, with_quorums, without
from raft_lab.sim.invariants import Invariants, Scope
from raft_lab.sim.invariants.alarms import ANY_PROMISE, alarm_of, risk_of, risks
from raft_lab.sim.invariants.of_raft import RAFT_INVARIANTS
from raft_lab.sim.invariants.promised import (
    check_promised,
    is_users_own,
    known_names,
    may_change_terms,
    not_promised_by,
    promised_by,
    promised_by_scope,
    standard_by_scope,
)
from raft_lab.sim.invariants.registry import Reason, listed_in
from raft_lab.sim.invariants.summary import what_was_checked
from sim.made_up_states import BY_NAME, Program

RAFT = [known.name for known in RAFT_INVARIANTS]
FLEXIBLE = with_quorums(Server, elect=2, commit=3)


class OwnProgram(Server):
    def apply(self, data, op):
        return data, op


def promising(*names, server=Server):
    return type("Mine", (server,), {"promises": set(names)})


def checked(behaviour, also=()):
    return {known.name for known in promised_by(behaviour, also)}


@pytest.fixture(autouse=True)
def _as_before():
    before = list(INVARIANTS)
    yield
    INVARIANTS[:] = before


def test_other_quorums_replace_only_the_invariant_about_a_majority_of_votes():
    assert checked(FLEXIBLE) ^ checked(Server) == {"Elected by a Majority", "Elected by a Quorum"}
    assert checked(promising("One Vote", server=FLEXIBLE)) == {"One Vote"}
    assert promised_by(Server) == list(RAFT_INVARIANTS)


def test_a_users_program_is_compared_between_servers_and_not_with_a_second_run():
    second_runs = {"State Is the Fold", "Snapshot Is the Prefix", "Stored Reply"}
    assert checked(OwnProgram) ^ checked(Server) == {"Same Data", *second_runs}
    assert checked(OwnProgram, also=["Stored Reply"]) & second_runs == {"Stored Reply"}
    assert not_promised_by(OwnProgram) == []
    assert checked(without(OwnProgram, "no-op")) == checked(Server)


def test_a_search_can_add_an_invariant_of_consensus_to_any_class():
    assert checked(Server, also=["Same Commands"]) == {*RAFT, "Same Commands"}


def test_only_the_standard_choice_ignores_changes_to_the_list():
    before = promised_by_scope(Server)
    assert {scope: len(group) for scope, group in before.items() if not group} == {Scope.WORLD: 0}
    mine = invariant("Mine", bool)
    assert (is_users_own(mine), is_users_own(INVARIANTS[0]), is_users_own(BY_NAME["Same Data"])) == (True, False, False)
    assert promised_by_scope(Server) == before | {Scope.WORLD: (mine,)}
    assert promised_by_scope(Server) is promised_by_scope(Server)
    assert standard_by_scope(Server) == before
    assert checked(promising("Mine")) == {"Mine"}


def test_a_frozen_set_of_promises_is_checked_like_any_other():
    with pytest.raises(ValueError, match=r"lists 'Abc', but no invariant has that name\. INVARIANTS and"):
        promised_by(type("Mine", (Server,), {"promises": frozenset({*BY_NAME, "Xyz", "Abc"})}))


def test_commands_may_change_their_terms_in_paxos_and_if_a_class_promises_only_the_same_commands():
    assert may_change_terms(Paxos)
    assert may_change_terms(promising("One Vote", server=Paxos))
    assert may_change_terms(promising("Same Commands"))
    for server in (Server, promising("One Vote"), promising("Same Commands", "State Machine Safety")):
        assert not may_change_terms(server)


def test_a_search_takes_one_name_or_several():
    assert known_names("One Vote") == {"One Vote"}
    names = ["Same Commands", "Same Data", "Sold Means Sold", "No Errors"]
    assert known_names(iter(names), "No Errors") == set(names)
    for wrong in ("No Errors", 7):
        with pytest.raises(ValueError, match=f"no invariant called {wrong!r}"):
            known_names(wrong)


@pytest.mark.parametrize(
    ("name", "server", "advice"),
    [
        ("Sold Means Sold", Server, "use Shop in place of Server"),
        ("Same Data", Server, "ask for 'State Is the Fold'"),
        ("Elected by a Majority", FLEXIBLE, "ask for 'Elected by a Quorum'"),
        ("Elected by a Majority", promising("One Vote"), "add that name to its promises"),
        ("Commit Rule", promising("One Vote", server=FLEXIBLE), "add that name to its promises"),
        ("Log Matching", promising("One Vote", server=FLEXIBLE), "add that name to its promises"),
        ("Log Matching", Paxos, "Paxos is not Raft"),
        ("Log Matching", promising(), "Mine is not Raft"),
    ],
)
def test_a_search_for_an_invariant_that_would_go_unchecked_is_refused(name, server, advice):
    with pytest.raises(ValueError, match=advice):
        check_promised([name], server)


def test_a_search_may_ask_for_whatever_is_checked():
    check_promised(["Sold Means Sold"], Shop)
    check_promised(["Same Data", "State Is the Fold"], OwnProgram)
    check_promised(["One Vote", "Same Commands"], promising("One Vote"))
    check_promised(["One Vote"], promising(server=Program))  # a program has checks of its own


def summary(*names):
    server = promising(*names)
    return what_was_checked(server, promised_by(server)).splitlines()


def test_a_summary_names_up_to_ten_of_rafts_invariants_and_counts_more():
    assert summary(*RAFT) == []
    assert summary(*RAFT[1:]) == [
        f"Checked: {len(RAFT) - 1} of Raft's invariants.",
        "Not checked, because Mine does not promise it: Election Safety.",
    ]
    assert summary(*RAFT[2:])[1] == "Not checked, because Mine does not promise them: Election Safety, One Vote."
    assert summary("Same Commands", *RAFT[:10])[0] == f"Checked: Same Commands, {', '.join(RAFT[:10])}."
    assert summary("Same Commands", *RAFT[:11])[0] == "Checked: Same Commands, 11 of Raft's invariants."


def test_a_summary_says_if_none_of_rafts_invariants_was_checked():
    none_of_raft = "Not checked: Raft's invariants, because Mine promises none of them."
    assert summary("Same Commands") == ["Checked: Same Commands.", none_of_raft]
    assert summary() == ["Checked: nothing.", none_of_raft]


def test_an_invariant_is_removed_by_its_name_or_as_itself():
    first, second, third = RAFT_INVARIANTS[:3]
    listed = Invariants([first, second, third])
    listed.remove(second.name)
    listed.remove(third)
    assert listed == [first]
    for gone in (third, third.name):
        with pytest.raises(ValueError, match=f"no invariant called {third.name!r};"):
            listed.remove(gone)


def test_a_users_invariant_replaces_only_the_one_with_the_same_name():
    invariant("B", bool)
    added = [invariant(name, id) for name in "ACB"]
    assert [*RAFT_INVARIANTS, *added] == INVARIANTS
    for name, holds in ((7, bool), ("Mine", True)):
        with pytest.raises(TypeError, match="needs a name and a function"):
            invariant(name, holds)


def test_a_users_invariant_answers_with_a_truth_value():
    assert invariant("Mine", lambda _: 1).ask(None) is None
    assert invariant("Mine", lambda _: 0).ask(None) == "it is false after this action."
    with pytest.raises(RaftLabError, match="returned '' instead of True or False"):
        invariant("Mine", lambda _: "").ask(None)


def test_a_declared_invariant_has_its_docstring_as_statement_and_gives_its_first_reason():
    listed = []

    @listed_in(listed, "Lease", Scope.STEP, "§1", alarm=alarm_of("Lease"))
    def check(reasons):
        """Two lines
        become one."""
        yield from reasons

    [declared] = listed
    assert (declared.statement, declared.reasons, declared.matters(None)) == ("Two lines become one.", check, True)
    assert (declared.ask(["first", "second"]), declared.ask([])) == ("first", None)


def test_a_reason_names_each_server_once():
    assert Reason("text", ["S2", None, "S1", "S2"]).servers == ("S2", "S1")


def test_each_of_our_invariants_has_its_own_alarm_and_a_users_has_a_general_one():
    assert ANY_PROMISE not in map(alarm_of, [*BY_NAME, *checked(Shop)])
    assert (alarm_of("Mine"), risk_of("Mine")) == (ANY_PROMISE, risks()["unknown"])
    assert risk_of("Fresh Reads") == risks()["stale_read"]
