"""Each scenario ends in the state that its docstring describes.

A log is written as the terms of its entries, so "112" has two entries of term 1 and one of term 2. Every new leader
appends a no-op.
"""

import inspect

import pytest

from raft_lab import Cluster, Configuration, Server, Shop, with_rules, without
from raft_lab.raft import base
from raft_lab.sim import scenarios
from raft_lab.sim.actions import Deliver, Propose, Read, Timeout
from raft_lab.sim.copies import Copy
from sim.summaries import commands, in_flight, logs, proposed, roles

NAMES = [name for name in scenarios.__all__ if inspect.isfunction(getattr(scenarios, name))]


def played(name: str, server: type[Server] | None = None) -> Cluster:
    """Return a scenario, with its own default class unless one is given."""
    scenario = getattr(scenarios, name)
    return scenario() if server is None else scenario(server=server)


def apart(side: str, other: str) -> set[tuple[str, str]]:
    """Return the links that a partition between these servers cuts."""
    return {link for a in side.split() for b in other.split() for link in ((a, b), (b, a))}


FIGURE_7 = "11144556668 111445566 1114 11144556666 111445566677 1114444 11122233333"

# The roles, the logs, and the last index that any server has committed
ENDINGS = {
    # Elections
    "led": ("L1 F1 F1 F1 F1", "1 1 1 1 1", 1),
    "voting_criteria": ("F2 F2 F2", "112 112 1", 0),
    "split_vote": ("C1 C1 F0 F0", "- - - -", 0),
    "two_candidates": ("L1 F1 C1", "1 - -", 0),
    "vote_crash_vote": ("L1 F1 C1", "1 - -", 0),
    "unsynced_vote": ("C1 F1 L1", "- - 1", 0),
    "stale_leader": ("L1 F1 F1 F1 F1", "1 1 1 1 1", 1),
    "old_leader_meets_new_term": ("F2 F1 L2 F2 F2", "1 1 12 1 1", 1),
    "committed_without_s3": ("L1 F1 F1", "11 11 1", 2),
    "leader_completeness": ("F4 F4 C4", "11 11 1", 2),  # S3 tries three times
    "longer_but_older": ("F2 L3 F3", "11111 123 123", 3),
    "long_old_log_campaigns": ("C5 F5 F5", "11111 123 123", 3),
    "asymmetric_partition": ("F4 F4 C4", "1 1 1", 1),
    "deaf_leader": ("L1 F1 F1", "11 11 11", 1),
    # Replication
    "figure_7": ("L8 F8 F8 F7 F7 F8 F8", FIGURE_7, 0),
    "figure_7_start": ("L8 F8 F8 F7 F7 F8 F8", FIGURE_7, 0),
    "figure_8_start": ("L4 F4 F4 F3 -3", "124 12 1 1 13", 0),
    "figure_8": ("-4 F5 F5 F5 L5", "124 135 135 1 135", 3),
    "figure_8_committed": ("L4 F6 F6 F6 C6", "124 124 124 1 13", 3),
    "figure_8_of_three": ("L4 F4 F3", "124 1 13", 0),
    "log_conflict": ("L3 F3 F3", "133 133 1", 3),
    "log_conflict_start": ("L4 F3 F4", "134 122 1", 0),
    "divergent_logs": ("L4 F4 F4", "134 134 134", 3),
    "late_short_request": ("L1 F1 F0", "11 11 -", 2),
    "two_commands_on_their_way": ("L1 F1 F1 F1 F1", "111 1 1 1 1", 1),
    # Clients
    "x_is_old": ("L1 F1 F1 F1 F1", "11 11 11 11 11", 2),
    "accepted_and_gone": ("L1 F1 F1 F1 F1", "11 11 11 11 11", 2),
    "deposed": ("L1 F1 L2 F2 F2", "11 11 1122 1122 1122", 4),
    "old_reign": ("L1 F1 L2 F2 F2", "11 11 1122 1122 1122", 4),
    "stale_read": ("L1 F1 L2 F2 F2", "11 11 1122 1122 1122", 4),
    "new_leader": ("L1 L2 F2", "11 112 1", 2),
    "just_elected": ("-1 L2 F2", "11 112 1", 2),
    "read_of_a_new_leader": ("L1 L2 F2", "11 112 1", 2),
    "with_a_session": ("L1 F1 F1", "111 111 111", 3),
    "duplicate_command": ("L1 F1 F1", "1111 1111 1111", 4),
    "answer_lost": ("-1 L2 F2", "111 1112 1112", 4),
    # Members
    "before_the_move": ("L1 F1 F1", "11 11 11", 2),
    "ready_to_grow": ("L1 F1 F1 F1 F1", "11 11 11 11 11", 2),
    "half_joint": ("F1 F1 F1 F1 F1", "111 11 11 111 111", 2),
    "half_switched": ("F1 F1 F1 F1 F1", "111 11 11 111 111", 2),
    "joint_consensus_split": ("F2 L2 F2 C2 F2", "111 112 11 111 111", 2),
    "two_changes_at_once": ("L1 F1 F1 F0 F0", "11 1 1 - -", 1),
    "two_single_changes": ("L1 L2 F2 F2 F1", "111 112 11 11 111", 2),
    "two_changes_meet": ("F1 L2 F2 F2 F1", "111 112 11 11 111", 2),  # Raft refuses the second change
    "single_server_bug": ("L3 L2 F3 F3 F3", "1113 112 1113 1113 1113", 4),
    "disruptive_server": ("F3 F3 F3 C3", "111 111 111 1", 3),
    # Snapshots
    "needs_snapshot": ("L1 F1 F1", "ssss 1111 ssss", 4),
    "snapshot_of_the_talk": ("L3 F3 F3", "ssss 1123 1123", 4),
    "snapshot_of_the_talk_start": ("L3 F3 F3", "1123 1123 112", 4),
    "stray_tail": ("L2 F2 F1", "sss 222 11111", 3),
    "stray_tail_start": ("L2 F2 F1", "sss 222 11111", 3),
    "snapshot_over_a_stray_tail": ("L2 F2 F2", "sss 222 sss", 3),
    # The shop
    "cable_start": ("L0 F0", "- -", 0),
    "two_leaders_one_ticket": ("L1 F1 L2 F2 F2", "11 11 122 122 122", 3),
    "healed_partition": ("L1 F1 L2 F2 F2", "11 11 122 122 122", 3),
    "figure_8_with_orders": ("-4 F5 F5 F5 L5", "11224 1122 1122 1133 11335", 2),
    "moving_house": ("F1 F1 L1 F1 F1", "1111 1111 1111 111 111", 2),
}

MINORITY = apart("S1 S2", "S3 S4 S5")
CUTS = {
    **dict.fromkeys(["stale_leader", "deposed", "old_reign", "stale_read", "two_leaders_one_ticket"], MINORITY),
    **dict.fromkeys(["half_joint", "half_switched", "joint_consensus_split"], apart("S1 S4 S5", "S2 S3")),
    "accepted_and_gone": apart("S1", "S2 S3 S4 S5"),
    "asymmetric_partition": {("S1", "S3"), ("S2", "S3")},
    "deaf_leader": {("S2", "S1"), ("S3", "S1")},
    "disruptive_server": {("S1", "S4")},
    "sold_twice": apart("S1", "S2"),
    "stale_lease_read": apart("S1", "S2 S3"),
}

ALL_IS_QUIET = """
    led voting_criteria stale_leader committed_without_s3 longer_but_older x_is_old accepted_and_gone new_leader
    just_elected with_a_session duplicate_command before_the_move ready_to_grow half_joint half_switched
    two_changes_at_once two_single_changes two_changes_meet needs_snapshot snapshot_of_the_talk
    snapshot_over_a_stray_tail healed_partition
"""
IN_FLIGHT = {
    **{name: [] for name in ALL_IS_QUIET.split()},
    "figure_7_start": [f"L>{follower} [11]" for follower in "abcdef"],
    "figure_8_start": ["S1>S2 [3]", "S1>S3 [3]", "S1>S4 [3]"],
    "figure_8_of_three": ["S1>S2 [2]"],
    "log_conflict_start": ["S1>S2 [3]", "S1>S3 [3]"],
    "two_commands_on_their_way": ["S1>S2 [2, 3]", "S1>S3 [2]"],
    "snapshot_of_the_talk_start": ["S1>S3 [4]"],
    "stray_tail": ["S1>S2 []", "S1>S3 InstallSnapshot"],
    "stray_tail_start": ["S1>S3 InstallSnapshot"],
    "two_leaders_one_ticket": ["S1>S3 [2]", "S3>S4 []", "S3>S5 []"],
    "figure_8_with_orders": ["S5>S3 [3, 4, 5]"],
    "moving_house": ["S3>S5 [3, 4]"],
    "deposed": ["S3>S1 [3, 4]", "S3>S2 [3, 4]"],  # its last heartbeats cannot cross the partition
}


# A server, its commands in the standard state machine, and its commands in a shop
COMMANDS = [
    ("committed_without_s3", "S2", "set x 1", "buy 14 Ben"),
    ("returning_server", "S2", "set x 1", "buy 14 Ben"),
    ("deaf_leader", "S2", "set x 1", "buy 14 Ben"),
    ("quorum_loss", "S5", "set x 1", "buy 14 Ben"),
    ("longer_but_older", "S1", "a, b, c, d, e", "buy 7 Mia, buy 14 Ben, buy 8 Mia, buy 15 Ben, buy 9 Mia"),
    ("longer_but_older", "S2", "a, f", "buy 7 Mia, buy 14 Cleo"),
    ("figure_8_start", "S1", "first", "buy 7 Mia, buy 14 Ben"),
    ("figure_8_start", "S5", "first", "buy 7 Mia, buy 14 Cleo"),
    ("figure_8_of_three", "S1", "first, old", "buy 7 Mia, buy 14 Ben"),
    ("figure_8_of_three", "S3", "first, other", "buy 7 Mia, buy 14 Cleo"),
    ("divergent_logs", "S2", "a, c", "buy 7 Mia, buy 14 Cleo"),
    ("late_short_request", "S2", "set x 1", "buy 14 Ben"),
    ("far_leader", "S2", "set x 1, set x 2", "buy 14 Ben, buy 15 Cleo"),
    ("two_commands_on_their_way", "S1", "set x 1, set x 2", "buy 14 Ben, buy 15 Cleo"),
    ("old_reign", "S3", "set x old, set x new", "buy 15 Cleo, buy 14 Ben"),
    ("deposed", "S3", "set x old, set x new", "buy 15 Cleo, buy 14 Ben"),
    ("stale_lease_read", "S2", "set x old, set x new", "buy 15 Cleo, buy 14 Ben"),
    ("new_leader", "S2", "set x 1", "buy 14 Ben"),
    ("duplicate_command", "S1", "hello, add x 1, add x 1", "hello, buy any Dan, buy any Dan"),
    ("before_the_move", "S3", "set x 1", "buy 14 Ben"),
    ("two_datacentres", "S5", "set x 1, set x 2", "buy 14 Ben, buy 15 Cleo"),
    ("needs_snapshot", "S2", "set x 1, set x 2, set x 3", "buy 14 Ben, buy 7 Mia, buy 15 Dan"),
    ("stray_tail", "S2", "set x 1, set x 2", "buy 14 Ben, buy 7 Mia"),
    (
        "stray_tail",
        "S3",
        ", ".join(f"set stray {n}" for n in range(4)),
        "buy 14 Cleo, buy 15 Dan, buy 16 Noor, buy 17 Noor",
    ),
]


def assert_commands(cluster: Cluster, name: str, is_shop: bool) -> None:
    for scenario, server, plain, orders in COMMANDS:
        if scenario == name:
            assert ", ".join(commands(cluster, server)) == (orders if is_shop else plain)


@pytest.mark.parametrize("name", NAMES)
def test_a_scenario_ends_with_the_leaders_logs_links_and_messages_of_its_story(name):
    cluster = played(name)
    assert cluster.world.cuts == CUTS.get(name, set())
    assert_commands(cluster, name, is_shop=False)
    if name in ENDINGS:
        assert (roles(cluster), logs(cluster), cluster.world.ghosts.committed.last_index) == ENDINGS[name]
    if name in IN_FLIGHT:
        assert in_flight(cluster) == IN_FLIGHT[name]


# --- The class that a scenario gets ---------------------------------------------------------------------


class Kiosk(Shop):
    """A shop that no scenario has as its default."""


class TakesOrders(Server):
    takes_orders = True


@pytest.mark.parametrize("name", NAMES)
def test_a_scenario_uses_the_class_that_it_gets_and_gives_a_shop_orders(name):
    server = type("Mine", (Copy,), {}) if name in ("only_copy", "three_copies") else Shop
    if name.startswith(("copies_with", "snapshot_of_the_talk", "log_conflict")):  # their commands are not orders
        server = TakesOrders
    cluster = played(name, server)
    assert base(cluster.world.behaviour) is server
    assert_commands(cluster, name, is_shop=True)
    if name in ENDINGS and name not in ("cable_start", "half_switched"):  # their defaults are not Raft
        assert (roles(cluster), logs(cluster)) == ENDINGS[name][:2]


def test_a_class_that_takes_orders_gets_them_as_commands_of_the_standard_state_machine():
    assert commands(scenarios.committed_without_s3(TakesOrders), "S1") == ["set seat14 Ben"]
    assert commands(scenarios.with_a_session(TakesOrders), "S1") == ["hello", "add bill +€40"]


def test_standard_raft_handles_the_steps_before_the_one_that_tests_a_class():
    for server, standard in ((TakesOrders, Server), (Kiosk, Shop)):
        *earlier, last = scenarios.committed_without_s3(server).history
        assert ({step.world.behaviour for step in earlier}, last.world.behaviour) == ({standard}, server)
    assert played("committed_without_s3").now.action.verb == "deliver"


# --- What the tables do not show ------------------------------------------------------------------------


@pytest.mark.parametrize(
    "name", ["led", "x_is_old", "with_a_session", "before_the_move", "ready_to_grow", "stale_leader"]
)
def test_every_server_has_applied_all_entries(name):
    assert all(state.last_applied == state.log.last_index for state in played(name).world.servers.values())


@pytest.mark.parametrize("name", ["deposed", "answer_lost", "healed_partition"])
def test_the_followers_of_the_new_leader_know_what_is_committed(name):
    of_term_2 = [state for state in played(name).world.servers.values() if state.current_term == 2]
    assert all(state.commit_index == state.log.last_index for state in of_term_2)


@pytest.mark.parametrize(
    ("name", "votes"),
    [
        ("voting_criteria", ["S1", "S1", "S1"]),
        ("two_candidates", ["S1", "S1", "S3"]),
        ("vote_crash_vote", ["S1", "S1", "S3"]),
        ("unsynced_vote", ["S1", "S3", "S3"]),
        ("figure_7", ["L", "L", "L", None, None, "L", "L"]),
    ],
)
def test_who_has_voted_for_whom(name, votes):
    assert [state.voted_for for state in played(name).world.servers.values()] == votes


@pytest.mark.parametrize("name", ["two_candidates", "vote_crash_vote"])
def test_s2_refuses_the_second_candidate(name):
    answer = played(name).now.action.message
    assert (answer.src, answer.dst, answer.vote_granted) == ("S2", "S3", False)


def test_the_logs_of_figure_7_name_the_index_and_term_of_each_entry():
    assert commands(played("figure_7"), "b") == ["1.1", "2.1", "3.1", "4.4"]


def test_the_figures_of_the_talk_have_its_commands():
    three = ["Command 1", "Command 2", "Command 3"]
    assert commands(played("voting_criteria"), "S2") == three
    assert commands(played("log_conflict_start"), "S2") == three
    assert commands(played("log_conflict_start"), "S1") == commands(played("log_conflict"), "S2")
    assert commands(played("log_conflict"), "S2") == ["Command 1", "Command 2X"]
    assert played("snapshot_of_the_talk")["S1"].log.snapshot.machine.data == {"x": "3", "y": "2"}
    assert played("snapshot_of_the_talk_start")["S3"].machine.data == {"x": "3", "y": "2"}


@pytest.mark.parametrize(
    ("name", "first_logs"),
    [
        ("log_conflict", "1 122 1"),
        ("divergent_logs", "13 12 13"),
        ("snapshot_of_the_talk", "112 112 112"),
        ("longer_but_older", "11111 12 12"),
        ("two_datacentres", "- - -"),
    ],
)
def test_the_logs_with_which_a_scenario_begins(name, first_logs):
    assert logs(Cluster.at(played(name).tape.start.world)) == first_logs


def test_the_conflicting_entry_of_a_shop_is_bens_order():
    cluster = played("divergent_logs", Shop)
    assert commands(Cluster.at(cluster.tape.start.world), "S2") == ["buy 7 Mia", "buy 14 Ben"]
    assert cluster["S2"].last_applied == 3


@pytest.mark.parametrize("server", [None, Shop])
def test_in_figure_8_a_majority_has_the_old_entry_before_it_is_overwritten(server):
    cluster = played("figure_8", server)
    last_crash = [step for step in cluster.history if step.action and step.action.verb == "crash"][-1]
    assert logs(Cluster.at(last_crash.world)) == "124 12 12 1 13"
    assert last_crash.world.network == {}


def test_the_late_request_has_only_the_first_entry_and_would_cost_a_careless_follower_the_second():
    late = played("late_short_request").now.action.message
    assert (late.dst, late.prev_log_index, len(late.entries)) == ("S2", 0, 1)
    assert logs(scenarios.late_short_request(without(Server, "truncate only at a conflict"))) == "11 1 -"


def test_the_returning_server_has_a_higher_term_and_lacks_the_command():
    cluster = played("returning_server")
    assert (cluster.time_ms, cluster.leader, logs(cluster)) == (1500, "S1", "11 11 11 11 1")
    assert cluster["S5"].current_term >= 1 + 1500 // 300


def test_the_deaf_leader_keeps_its_followers_for_two_seconds():
    assert played("deaf_leader").time_ms == 2000


def test_without_a_majority_the_command_waits_until_a_server_restarts():
    cluster = played("quorum_loss")
    [asked] = [step for step in cluster.history if isinstance(step.action, Propose)]
    [restart] = [step for step in cluster.history if step.action and step.action.verb == "restart"]
    assert (len(cluster.servers), len(asked.world.crashed), len(cluster.world.crashed)) == (5, 3, 2)
    assert restart.schedule.now_us - asked.schedule.now_us == 400_000
    assert restart.world.ghosts.committed.last_index < 2 == cluster.world.ghosts.committed.last_index


def test_the_far_leader_has_the_timeouts_of_etcd_and_hands_over_to_frankfurt():
    cluster = played("far_leader")
    timing = cluster.schedule.timing
    assert (timing.election_timeout_us, timing.heartbeat_us) == ((1_000_000, 2_000_000), 100_000)
    assert list(timing.regions.values()) == ["Sydney", "Frankfurt", "Frankfurt", "London", "London"]
    assert (len(cluster.servers), cluster.world.ghosts.leader_of) == (5, {1: "S1", 2: "S2"})
    [transfer] = [step for step in cluster.history if step.action and step.action.verb == "transfer_leadership"]
    assert transfer.world.ghosts.committed.last_index == 2


@pytest.mark.parametrize(
    ("name", "deaf", "timeouts"), [("asymmetric_partition", "S3", 3), ("disruptive_server", "S4", 2)]
)
def test_sticky_servers_keep_their_leader_although_a_deaf_server_campaigns(name, deaf, timeouts):
    cluster = getattr(scenarios, name)(with_rules(Server, "leader stickiness"))
    actions = [step.action for step in cluster.history]
    assert (cluster.leader, cluster["S1"].current_term, actions.count(Timeout(deaf))) == ("S1", 1, timeouts)


@pytest.mark.parametrize(("name", "asked", "other"), [("stale_read", "S1", "S2"), ("read_of_a_new_leader", "S2", "S3")])
def test_a_read_still_waits_after_one_follower_has_answered(name, asked, other):
    cluster = played(name)
    [read] = [step.action for step in cluster.history if isinstance(step.action, Read)]
    assert (read.server, cluster.world.waiting_reads()) == (asked, {read.id})
    assert isinstance(cluster.now.action, Deliver)
    assert (cluster.now.action.message.src, cluster.now.action.message.dst) == (other, asked)
    assert str(played(name, Shop).world.customers).splitlines()[-1] == f"Mia at {asked}, ask 14: waiting"


def test_a_slow_clock_makes_a_lease_read_stale():
    cluster = played("stale_lease_read")
    [answer] = cluster.now.transition.answers
    assert (answer.data, cluster[cluster.leader].machine.data) == ({"x": "old"}, {"x": "new"})
    assert (len(cluster.servers), cluster.schedule.timing.speeds) == (3, {"S1": 0.4})
    assert str(played("stale_lease_read", Shop).world.customers).splitlines()[-1] == "Mia at S1, ask 14: free"


@pytest.mark.parametrize("name", ["with_a_session", "duplicate_command", "answer_lost"])
def test_the_first_command_of_the_session_is_applied_once(name):
    cluster = played(name)
    machine = cluster[cluster.leader].machine
    assert (machine.data, machine.sessions["alice"].seq) == ({"x": "1"}, 1)


def members(voters: str, old: str = "", learners: str = "") -> Configuration:
    return Configuration(frozenset(voters.split()), frozenset(old.split()), frozenset(learners.split()))


@pytest.mark.parametrize(
    ("name", "server", "configuration"),
    [
        ("ready_to_grow", "S5", members("S1 S2 S3", learners="S4 S5")),
        ("half_joint", "S4", members("S1 S4 S5", old="S1 S2 S3")),
        ("joint_consensus_split", "S4", members("S1 S4 S5", old="S1 S2 S3")),
        ("half_switched", "S4", members("S1 S2 S3 S4 S5")),
        ("two_changes_at_once", "S1", members("S1 S2 S3", learners="S4")),
        ("two_single_changes", "S5", members("S1 S2 S3 S4 S5")),
        ("two_single_changes", "S2", members("S1 S2 S3 S4", learners="S5")),
        ("disruptive_server", "S1", members("S1 S2 S3")),
        ("disruptive_server", "S4", members("S1 S2 S3 S4")),
        ("two_datacentres", "S5", members("S4 S5 S6")),
        ("moving_house", "S5", members("S3 S4 S5", old="S1 S2 S3")),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_the_members_that_a_server_knows(name, server, configuration):
    assert played(name)[server].configuration == configuration


def test_switching_at_once_keeps_the_learners():
    assert scenarios.ready_to_grow(scenarios.SwitchesAtOnce)["S1"].configuration.learners == {"S4", "S5"}


def test_the_new_datacenter_commits_the_second_command():
    cluster = played("two_datacentres")
    assert (len(cluster.servers), cluster[cluster.leader].machine.data) == (6, {"x": "2"})


def test_without_the_fix_of_2015_the_second_leader_commits_its_change():
    cluster = scenarios.two_changes_meet(without(Server, "own-term commit before a single-server change"))
    assert (logs(cluster), cluster["S2"].commit_index) == ("111 1122 1122 11 111", 4)
    assert cluster["S3"].configuration == members("S2 S3 S4", learners="S5")


def test_the_customers_of_figure_8_want_the_same_seat():
    cluster = played("figure_8_with_orders")
    assert proposed(cluster) == ["buy 7 Mia", "buy 20 Ben", "buy 20 Cleo"]
    assert cluster.world.behaviour is Shop  # the rule that it needs for a while is off again
    with_the_rule = with_rules(Shop, "one entry a message")
    assert {step.world.behaviour for step in played("figure_8_with_orders", with_the_rule).history} == {with_the_rule}


@pytest.mark.parametrize("name", ["two_leaders_one_ticket", "moving_house"])
def test_a_scene_stops_while_its_messages_are_halfway(name):
    cluster = played(name)
    [wait] = [step for step in cluster.history if step.action and step.action.verb == "wait"]
    due_ms = wait.parent.schedule.next(wait.parent.world).at_us / 1000
    assert cluster.time_ms == due_ms // 2 > 0


def test_a_starting_point_has_no_history_and_names_a_class_only_in_a_comment():
    cluster = scenarios.led(2, Shop)
    assert (len(cluster.tape), cluster.seed) == (1, 1)
    assert cluster.origin == "cluster = scenarios.led(2)  # with Shop"
    assert played("x_is_old", Shop).origin == "cluster = scenarios.x_is_old()  # with Shop"
