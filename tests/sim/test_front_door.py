"""What a student finds on a cluster with only Tab and `?`."""

import inspect
import math
import re
from dataclasses import replace

import numpy as np
import pytest
from IPython.core.completer import IPCompleter, provisionalcompleter

from raft_lab import ActionRefused, Cluster, Timing, UnknownName
from raft_lab.view.lab import Lab
from raft_lab.view.lab.ask import QUESTIONS
from raft_lab.view.lab.options import LabOptions
from raft_lab.view.lab.parts import PARTS, chosen_parts

PLUMBING = {"as_one_change", "driver", "lock", "tape", "tell", "was_live"}


@pytest.mark.slow
def test_tab_offers_what_users_need_and_no_plumbing():
    completer = IPCompleter(namespace={"cluster": Cluster(3)})
    with provisionalcompleter():
        offered = {completion.text.rpartition(".")[2] for completion in completer.completions("cluster.", 8)}

    assert {"lab", "time_ms", "tables", "partition", "propose", "now"} <= offered
    assert not offered & PLUMBING


def test_what_tab_does_not_offer_still_works():
    assert set(dir(Cluster(3))) & {"lab", *PLUMBING} == {"lab"}
    assert all(hasattr(Cluster(3), name) for name in PLUMBING)


def test_lab_has_the_arguments_of_the_widget():
    def defaults(function):
        parameters = inspect.signature(function).parameters.values()
        return {one.name: one.default for one in parameters if one.kind is one.KEYWORD_ONLY}

    assert defaults(Cluster.lab) == defaults(Lab.__init__)
    assert list(LabOptions.__annotations__) == list(defaults(Lab.__init__))


def test_the_help_of_lab_names_every_part_and_question():
    text = " ".join(Cluster.lab.__doc__.split())

    assert re.findall(r'- "([\w-]+)":', text) == list(PARTS)
    assert all(f'"{question}"' in text for question in QUESTIONS)
    assert re.findall(r'"(\w+)"', re.search(r"open with; by default, (.*?)\.", text)[1]) == chosen_parts(None)


def test_a_goal_can_be_a_plain_condition():
    cluster = Cluster(3)
    lab = cluster.lab(goal=lambda cluster: cluster.leader is not None)
    assert (lab.progress["solved"], lab.progress["summary"]) == (False, "The goal is not reached yet.")

    cluster.run_until(leader=True)
    assert (lab.progress["solved"], lab.progress["summary"]) == (True, "The goal is reached.")


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ({"goal": "leader"}, "goal is a function"),
        ({"goal": lambda: True}, "such as lambda cluster:"),
        ({"goal": lambda cluster: "S1"}, "returns True, False or"),
        ({"show": True}, "a list of names"),
        ({"show": {"logs": False}}, "a list of names"),
        ({"play": "no"}, "play is True or False"),
    ],
)
def test_lab_says_what_an_argument_should_have_been(options, message):
    with pytest.raises(TypeError, match=message):
        Cluster(3).lab(**options)


def test_the_time_is_in_milliseconds_and_goes_back_with_the_run():
    cluster = Cluster(3)
    early = cluster.run(12.5)
    cluster.run(100)
    assert (early.time_ms, cluster.time_ms) == (12.5, 112.5)

    cluster.goto(early)
    assert cluster.time_ms == 12.5


@pytest.mark.parametrize(
    ("in_ms", "in_us"),
    [
        ({"election_timeout_ms": (300, 600)}, {"election_timeout_us": (300_000, 600_000)}),
        ({"election_timeout_ms": np.array([300, 300.5])}, {"election_timeout_us": (300_000, 300_500)}),
        ({"heartbeat_ms": 20.25}, {"heartbeat_us": 20_250}),
        ({"latency_ms": (1, 2), "answer_ms": (3, 4)}, {"latency_us": (1000, 2000), "answer_us": (3000, 4000)}),
        ({"disk_ms": (4, 4)}, {"disk_us": (4000, 4000)}),
    ],
)
def test_timeouts_in_milliseconds_are_the_same_setting_and_can_be_shared(in_ms, in_us):
    assert Timing(**in_ms) == Timing(**in_us)
    cluster = Cluster(3, timing=Timing(**in_ms), rules=["slow disk"])
    assert Cluster.from_share(cluster.share()).schedule.timing == Timing(**in_us)


@pytest.mark.parametrize(
    ("settings", "message"),
    [
        ({"election_timeout_ms": 300}, "two numbers of milliseconds"),
        ({"election_timeout_ms": (600, 300)}, r"shortest time first: \(300, 600\)"),
        ({"latency_ms": (0, 5)}, "from 0.001 up"),
        ({"latency_ms": (1, math.inf)}, "two numbers of milliseconds"),
        ({"heartbeat_ms": math.nan}, "one number of milliseconds"),
        ({"heartbeat_ms": 10**400}, "one number of milliseconds"),
        ({"heartbeat_ms": True}, "one number of milliseconds"),
    ],
)
def test_an_impossible_duration_is_refused_by_its_name(settings, message):
    with pytest.raises(ValueError, match=message):
        Timing(**settings)


def test_a_timing_can_be_changed_in_milliseconds():
    assert replace(Timing(heartbeat_ms=20, loss=0.1), heartbeat_ms=30) == Timing(heartbeat_us=30_000, loss=0.1)


def test_all_messages_has_a_row_for_each_copy_and_says_what_became_of_it():
    cluster = Cluster(3)
    cluster.timeout("S1")
    cluster.duplicate("S1", "S2")
    cluster.drop("S1", "S3")
    arrival = cluster.step()

    table = cluster.tables.all_messages

    assert sorted(table[["kind", "src", "dst", "fate", "step"]].itertuples(index=False, name=None)) == [
        ("RequestVote", "S1", "S2", "delivered", 1),
        ("RequestVote", "S1", "S2", "in flight", 2),
        ("RequestVote", "S1", "S3", "lost", 1),
        ("RequestVoteReply", "S2", "S1", "in flight", 4),
    ]
    assert list(table[table.fate == "delivered"].ended_ms) == [arrival.time_ms]
    assert table[table.fate == "in flight"].ended_ms.isna().all()


def test_all_messages_agrees_with_the_steps_of_an_unreliable_run_on_the_present_branch():
    cluster = Cluster(5, timing=Timing(loss=0.2, duplication=0.2))
    cluster.run(2000)
    cluster.back(100)
    cluster.crash("S1")
    cluster.run(500)

    fates = cluster.tables.all_messages.fate.value_counts()
    actions = cluster.tables.events.action.value_counts()

    assert fates["delivered"] == actions["deliver"]
    assert fates["lost"] == actions["drop"]
    assert fates.get("in flight", 0) == len(cluster.messages)


def test_the_tables_list_themselves():
    listed = re.findall(r"^  (\w+) ", repr(Cluster(3).tables), flags=re.MULTILINE)

    public = [name for name in dir(Cluster(3).tables) if not name.startswith("_")]
    assert sorted([*listed, "of_remaining_steps"]) == public


def test_a_refused_change_of_members_starts_no_server():
    cluster = Cluster(3)
    before = cluster.run_until(leader=True)

    with pytest.raises(ActionRefused, match="name"):
        cluster.reconfigure(learners={"S4", "S5 "})

    assert cluster.now is before


def test_removing_an_unknown_server_lists_the_servers():
    cluster = Cluster(3)
    cluster.run_until(leader=True)

    with pytest.raises(UnknownName, match="no server 'S9'; the servers are S1, S2, S3"):
        cluster.reconfigure(remove="S9")


def test_the_code_of_a_run_has_the_exact_delay():
    cluster = Cluster(3)
    cluster.timeout("S1")
    cluster.delay("S1", "S2", ms=1234.567)

    assert cluster.code().endswith("ms=1234.567)")
