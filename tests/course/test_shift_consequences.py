"""In a shift, the picture agrees with the verdict, and each wrong option says what follows from it."""

import re

import pytest

from course.shift_students import STUDENTS
from raft_lab.course.clauses.script import owner_in
from raft_lab.course.problems.dice import Dice
from raft_lab.course.shifts.dealing import Dealer, Decision, known_decisions
from raft_lab.course.shifts.encoding import encode_decision, encode_struck_run
from raft_lab.course.shifts.roles import ROLES, role_named
from raft_lab.course.shifts.server_role import Arrival
from raft_lab.raft import AppendEntries, Entry
from raft_lab.sim.shop.server import Shop

pytestmark = pytest.mark.slow

HARMLESS = ("Safe, but", "Wrong.")  # a delay, or a broken rule that happens to cheat nobody
HARMED = re.compile(r"customer|Ben|Cleo|Dan|Eva|Mia")


def dealt(name, trap_id, seed=1):
    role = role_named(name)
    return next(known_decisions(role, next(trap for trap in role.traps if trap.id == trap_id), Dice(seed)))


def options_of(decision):
    return {option["label"]: option for option in encode_decision(decision)["options"]}


def check_the_consequences(decision):
    encoded = encode_decision(decision)
    for option in (option for option in encoded["options"] if not option["is_right"]):
        is_safe = option["consequence"].startswith(HARMLESS)
        assert is_safe or HARMED.search(option["consequence"])
        if option["clause"]:
            strip = encoded["strips"][option["clause"]]
            assert strip["breaks_a_promise"] != is_safe
            assert strip["blame"].startswith("Safe") == is_safe
            assert set(re.findall(r"Blue ring: (?:you, )?(S\d)", strip["key"])) <= {decision.sight.you}


def check_the_picture(decision):
    """What the picture shows must lead to the right decision, and must still be true after it."""
    sight, situation = decision.sight, decision.situation
    assert STUDENTS[decision.role.name](sight) == decision.role.decide(situation)
    if decision.role.name == "read":
        assert "seat 14: free" in sight.facts
        assert not owner_in(situation.handled_by(Shop).state)
        assert not any(slip.words.endswith("14") and not slip.is_pending for slip in sight.log)
        assert all(slip.words == "no-op" or ": seat" in slip.words for slip in sight.log)


@pytest.mark.sample(2, per="name")
@pytest.mark.parametrize("seed", range(20))
@pytest.mark.parametrize("name", ROLES)
def test_each_deal_has_a_true_picture_and_names_the_harm_of_each_unsafe_option(name, seed):
    role = role_named(name)
    for decision in (Dealer([role], seed).deal(), dealt(name, role.traps[seed % len(role.traps)].id, seed)):
        check_the_picture(decision)
        check_the_consequences(decision)


@pytest.mark.parametrize("name", ROLES)
def test_the_first_meeting_of_a_trap_shows_its_own_run(name):
    role = role_named(name)
    for trap in role.traps:
        if meeting := role.first_meeting(trap):
            decision = Decision(role, trap, meeting.situation, meeting)
            check_the_picture(decision)
            check_the_consequences(decision)
            assert {one["clause"] for one in options_of(decision).values() if one["is_trapped"]} == {trap.clause}


@pytest.mark.parametrize(
    ("name", "trap_id", "is_safe", "clause"),
    [
        ("voter", "old-term", False, "One vote per term: one candidate"),
        ("voter", "shorter-log", False, "The election restriction: the longer log"),
        ("voter", "shorter-newer-log", True, ""),
        ("voter", "equal-logs", True, "The election restriction: equal logs"),
        ("follower", "gap", False, ""),
        ("follower", "new-leader", True, ""),
        ("follower", "matching-older-entries", False, "Delete only at a conflict: no other reason"),
        ("follower", "conflict", False, "Delete only at a conflict: all later entries"),
        ("leader", "unconfirmed-entries", False, "The commit rule: a majority"),
        ("leader", "older-entry", False, "The commit rule: its own term"),
        ("leader", "own-copy", True, ""),
        ("snapshot", "snapshot-beyond-log", True, ""),
        ("snapshot", "conflicting-last-entry", True, ""),
        ("joint", "only-new-list", False, ""),
        ("joint", "only-old-list", True, ""),
        ("read", "no-own-commit", False, "ReadIndex: an entry of its own term"),
        ("worker", "other-buyer", False, ""),
        ("pod", "short-silence", False, ""),
        ("pod", "clock-behind", False, "Taking over: its own clock"),
        ("pod", "clock-ahead", True, "Taking over: after a silence"),
    ],
)
def test_a_mistake_is_called_safe_only_if_it_cheats_nobody(name, trap_id, is_safe, clause):
    mistake = next(option for option in options_of(dealt(name, trap_id)).values() if option["is_trapped"])
    assert (mistake["consequence"].startswith(HARMLESS), mistake["clause"]) == (is_safe, clause)


@pytest.mark.parametrize("trap_id", ["only-old-list", "list-without-you", "only-new-list", "merged-lists"])
def test_a_commit_without_a_majority_of_each_list_is_never_called_safe(trap_id):
    assert "safe" not in options_of(dealt("joint", trap_id))["Commit"]["consequence"].lower()


@pytest.mark.parametrize("name", ["voter", "leader", "joint"])
def test_a_strip_never_has_the_name_of_another_mistake_below_it(name):
    role = role_named(name)
    shown_by = {trap.clause: trap.belief for trap in role.traps if trap.clause}
    for trap in role.traps:
        for option in options_of(dealt(name, trap.id)).values():
            if option["clause"]:
                is_own = shown_by[option["clause"]] == trap.belief and (option["is_right"] or option["is_trapped"])
                assert (trap.belief in option["moral"]) == is_own
                assert option["moral"]


@pytest.mark.parametrize("trap_id", ["only-new-list", "merged-lists"])
def test_the_joint_shift_replays_a_commit_only_with_the_same_lists_and_copies(trap_id):
    for decision in (dealt("joint", trap_id, seed) for seed in range(8)):
        copies = [(len(group.have), len(group.servers)) for group in decision.sight.groups]
        assert bool(options_of(decision)["Commit"]["clause"]) == (copies == [(1, 3), (3, 5)])


def test_a_shop_that_stays_closed_is_not_called_slow():
    [strip] = encode_decision(dealt("voter", "equal-logs"))["strips"].values()
    assert "closed" in strip["blame"]
    assert "slow" not in strip["blame"]


def test_committing_even_more_in_figure_8_shows_harm_too():
    role = role_named("leader")
    trap = next(trap for trap in role.traps if trap.id == "older-entry")
    options = options_of(Decision(role, trap, role.first_meeting(trap).situation))
    assert options["Commit entries 2 and 3"]["clause"] == "The commit rule: a majority"
    assert "erase Ben’s order" in options["Commit entries 2 and 3"]["consequence"]


def test_an_older_entry_that_no_rival_can_erase_is_not_called_unsafe():
    """S1 leads term 3. Its entry 4 is from term 2, and on two of three servers. Entry 5 is its unconfirmed no-op."""
    role = role_named("leader")
    situation = next(role.situations(Dice(31)))
    assert [slip.term for slip in role.sight(situation).log] == [1, 2, 2, 2, 3]
    older, no_op = (role.consequence(situation, option) for option in role.options(situation)[-2:])
    assert older.words.startswith("Wrong. No rival can erase it")
    assert no_op.words.startswith("A customer’s order can replace entry 5.")


def test_a_voter_that_has_only_no_ops_is_not_told_of_a_lost_order():
    decisions = (dealt("voter", "longer-older-log", seed) for seed in range(20))
    decision = next(one for one in decisions if not any(slip.customer for slip in one.sight.log))
    assert "replace a committed entry" in options_of(decision)["Vote"]["consequence"]


def test_a_reply_that_sells_mias_seat_is_never_dealt():
    role = role_named("read")
    situations = [situation for seed in range(60) for situation in role.situations(Dice(seed))]
    assert not any(owner_in(situation.handled_by(Shop).state) for situation in situations)


def test_a_follower_with_the_snapshots_last_entry_may_follow_figure_13():
    options = options_of(dealt("snapshot", "matching-last-entry"))
    assert [label for label, option in options.items() if not option["is_right"]] == ["Load it, and drop the log"]


def test_a_snapshot_beyond_the_log_says_why_both_ways_of_loading_it_are_right():
    decision = dealt("snapshot", "snapshot-beyond-log")
    assert [label for label, option in options_of(decision).items() if not option["is_right"]] == ["Change nothing"]
    assert "no later entries to keep" in encode_decision(decision)["reason"]


@pytest.mark.parametrize("seed", range(10))
def test_entries_kept_after_a_conflicting_snapshot_change_no_vote_and_are_replaced(seed):
    class KeepsAll(Shop):
        def keeps_tail(self, snapshot):
            return True

    before, install = situation = dealt("snapshot", "conflicting-last-entry", seed).situation
    mixed = situation.handled_by(KeepsAll).state
    assert (mixed.log.last_index, mixed.log.last_term) == (before.log.last_index, before.log.last_term)

    end, term = install.snapshot.last_included_index, install.snapshot.last_included_term
    append = AppendEntries(install.src, install.dst, install.term, end, term, (Entry(install.term, None),), end)
    repaired = Arrival(mixed, append).handled_by(Shop).state
    assert [(index, entry.term) for index, entry in repaired.log] == [(end + 1, install.term)]


def test_the_reader_keeps_their_name_in_a_strip():
    clause = "The election restriction: equal logs"
    [strip] = encode_decision(dealt("voter", "equal-logs"))["strips"].values()
    assert strip["panels"][1]["headline"] == "S2 refuses S3."
    assert "from S2 has reached S3" in strip["panels"][1]["description"]
    assert encode_struck_run(clause)["panels"][1]["headline"] == "S3 refuses S2."
