"""`examine`: its answers about typed-in logs are true, and each has a run that shows it."""

import random
from itertools import combinations_with_replacement

import pytest

from course import log_model
from raft_lab import Cluster, RaftLabError, Server, UnknownName, examine, without
from raft_lab.check.fuzz.generation.random_run import RandomRun
from raft_lab.check.fuzz.mixes import Mix
from raft_lab.course.examining.examination import picture_for
from raft_lab.sim.given_logs.contradictions import why_impossible
from raft_lab.sim.given_logs.past import MAX_ENTRIES

FIGURE_7 = """
    leader: 1 1 1 4 4 5 5 6 6 6
    (a)     1 1 1 4 4 5 5 6 6
    (b)     1 1 1 4
    (c)     1 1 1 4 4 5 5 6 6 6 6
    (d)     1 1 1 4 4 5 5 6 6 6 7 7
    (e)     1 1 1 4 4 4 4
    (f)     1 1 1 2 2 2 3 3 3 3 3
"""


def logs_of(cluster):
    return [tuple(entry.term for _, entry in cluster[name].log) for name in cluster]


def check_runs(answer, logs):
    """Check that the engine shows each answer, without breaking an invariant."""
    assert logs_of(answer.cluster) == list(logs)
    for name, log in zip(answer.cluster, logs, strict=True):
        assert (answer.election(name).leader == name) == (name in answer.winners)
        if lost := answer.can_be_lost[name]:
            after = answer.loss(name)
            assert all(other[: lost[0]] != log[: lost[0]] for other in logs_of(after))
            assert after.violations == []


# Known questions


@pytest.mark.parametrize("log", [(1, 2), (2,), (1, 3), (5, 6, 7)])
def test_a_single_log_can_occur_even_if_it_skips_a_term(log):
    answer = examine([log])
    assert answer.can_occur
    check_runs(answer, [log])


def test_figure_7():
    answer = examine(FIGURE_7, down="leader")
    assert (answer.can_occur, answer.winners) == (True, ["a", "c", "d"])
    assert answer.votes["d"] == list("abcdef")
    assert answer.election("d").leader == "d"
    assert answer.safe["d"] == list(range(1, 10))
    assert answer.can_be_lost["e"] == [6, 7]


def test_in_figure_8_an_entry_on_a_majority_is_safe_only_once_a_newer_one_is():
    assert examine("1 2 4 / 1 2 / 1 2 / 1 / 1 3").can_be_lost["S2"] == [2]
    assert examine("1 2 4 / 1 2 4 / 1 2 4 / 1 / 1 3").safe["S1"] == [1, 2, 3]


def test_some_logs_need_a_leader_without_a_no_op():
    answer = examine("1 1 2 2 / 1 1 2 2 / 1 3")
    assert (answer.can_occur, answer.can_occur_with_no_ops) == (True, False)
    assert "Can these logs occur? Only without no-ops." in str(answer)
    assert answer.cluster.modified == "without no-op"


def test_impossible_logs_get_a_reason_and_no_history():
    answer = examine("1 2 / 1 3 / 4")
    assert answer.can_occur is False
    assert "The leader of term 4 won with an empty log. It needed 2 of 3 votes, but S1 and S2 refuse" in str(answer)
    with pytest.raises(RaftLabError, match="no known run"):
        _ = answer.cluster


def test_an_entry_can_be_lost_although_every_possible_winner_has_it():
    answer = examine("2 / 1 3 / 1 1 4")
    assert (answer.winners, answer.can_be_lost["S3"]) == (["S2", "S3"], [1, 2, 3])
    assert "first S3 can win, and shorten other logs. Then S1 can win" in str(answer)
    assert answer.loss("S3").leader == "S1"


def test_an_entry_that_can_be_lost_may_also_be_committed_unless_no_leader_can_have_it():
    text = " ".join(str(examine("3 4 / 3 3 / 3 5 / 3 5 5 / 3")).split())
    assert "can also keep and commit entry 2 of S1; or entry 2 of S3; or entries 2 and 3 of S4." in text
    assert "No later leader can have or commit entry 2 of S2." in text


def test_an_unknown_log_may_be_any():
    assert examine("1 / 2").can_occur is False
    answer = examine("1 / 2 / ?")
    assert (answer.can_occur, answer.winners, answer.safe) == (True, None, None)
    assert examine("1 1 / 1 / ?", down="S3").election("S1").leader == "S1"


def test_a_history_has_the_leaders_that_the_question_names():
    assert "Term 2: S3 wins" in str(examine("1 2 / 1 3 / 1 3", leaders={2: "S3"}))
    assert examine("1 / - / -", leaders={1: "S2"}).can_occur is False  # only a later leader could erase its entry
    just_elected = examine("1 1 / 1 / 1", leaders={2: "S2"})
    assert (just_elected.cluster.leader, just_elected.can_occur_with_no_ops) == ("S2", False)


def test_by_default_a_term_is_led_by_a_server_that_has_its_entries():
    assert "Term 3: S2 wins" in str(examine("1 1 2 2 2 2 4 / 1 1 1 3 / 1 1 2 2 2 / 1 / 1 1 2 2 2 2"))


def test_a_reason_names_an_election_only_if_that_is_the_obstacle():
    answer = examine("1 2 5 / 1 4 / 1 1 / 1 4 / 1 2 2")
    assert answer.can_occur is False
    assert "The leader of term 5" not in str(answer)


def test_the_history_can_be_rewound_and_continued():
    cluster = examine("5 6 7 / 5 8 / 5 8").cluster
    cluster.run(200)
    assert logs_of(cluster) == [(5, 8)] * 3
    cluster.back(len(cluster.history))
    assert logs_of(cluster) == [()] * 3


@pytest.mark.parametrize("logs", [[[1]] * 10, [[1] * 41, [], []], [[201], [], []]], ids=["logs", "entries", "term"])
def test_beyond_the_limits_the_answer_is_unknown(logs):
    answer = examine(logs)
    assert answer.can_occur is None
    assert "S1" in answer.winners
    assert "Unknown.\n  The search takes at most" in answer._repr_mimebundle_()["text/plain"]


def test_the_picture_has_a_button_for_each_reason():
    sections = picture_for(examine("5 6 7 / 5 8 / 5 8")).sections
    labels = [[story["label"] for story in section["stories"]] for section in sections]
    assert labels == [["Show how"], ["S1", "S2", "S3"], ["Show why"], ["S1"]]


# The ways to write logs


@pytest.mark.parametrize(
    "written",
    [
        "1 1 2 / 1 / -",
        "1,1,2; 1; []",
        "\ufeffS1: 1 1 2\r\n\r\nS2: 1\r\nS3:",
        "index: 1 2 3\nS1 1 1 2\nS2 1\nS3 -",
        "S1 = [1, 1, 2]\nS2 = [1]\nS3 = []",
        "S1 (follower):\t1\xa01 2 / S2: 1 / S3: (empty)",
        "   1 2 3\nS1 1 1 2\nS2 1\nS3 -",
        "[[1, 1, 2], [1], []]",
        [[1, 1, 2], [1], []],
        ["1 1 2", "1", ""],
        {"S1": (1, 1, 2), "S2": "1", "S3": []},
        {1: [1, 1, 2], 2: [1], 3: []},
    ],
)
def test_the_form_of_the_logs_does_not_matter(written):
    assert str(examine(written)) == str(examine("1 1 2 / 1 / -"))


@pytest.mark.parametrize(
    ("written", "why"),
    [
        ("567 / 58 / 58", 'can be one term or several. Write "5 6 7"'),
        ("1 / / 1", 'For an empty log, write "-"'),
        ("1 x / 1", "'x' in '1 x' is not a term"),
        ("1 1 2, 1 1, 1", "may separate entries or logs"),
        ("0 1 / 1", "a term is a number from 1"),
        ("a: 1 / a: 2", "two logs have the name 'a'"),
        ("index: 10 11\nS1: 3 3", "logs begin at index 1"),
        ([1, 1, 2], "Write a list of logs"),
        ("", "there are no logs"),
        ([[1]] * 26, "at most 25 logs"),
    ],
)
def test_unclear_logs_are_refused(written, why):
    with pytest.raises(ValueError, match=why):
        examine(written)


def test_a_server_that_is_down_casts_no_vote():
    assert examine("S1 (down): 1 2 / 1 / -").winners == examine("1 2 / 1 / -", down=["S1"]).winners == ["S2"]
    with pytest.raises(UnknownName, match="there is no server 'S4'"):
        examine("1 / 1 / 1", down="S4")


# Cluster(logs=…)


@pytest.mark.parametrize("logs", ["1 1 2 / 1 1 / 1", {"S1": [1, 1, 2], "S2": [1, 1], "S3": [1]}])
def test_bare_terms_make_as_many_servers_as_logs(logs):
    assert logs_of(Cluster(logs=logs)) == [(1, 1, 2), (1, 1), (1,)]
    assert logs_of(Cluster(4, logs=logs)) == [(1, 1, 2), (1, 1), (1,), ()]


def test_logs_with_commands_keep_their_five_servers_but_warn():
    with pytest.warns(UserWarning, match="five servers, and S4 and S5 will start without entries"):
        cluster = Cluster(logs={"S1": [(1, "a")], "S2": [(1, "a")], "S3": []})
    assert len(cluster.servers) == 5


def test_a_cluster_warns_about_logs_that_its_servers_cannot_get():
    with pytest.warns(UserWarning, match='examine."1 2 / 1 3 / 4".'):
        Cluster(3, logs={"S1": [(1, "a"), (2, "b")], "S2": [(1, "a"), (3, "c")], "S3": [(4, "d")]})
    with pytest.warns(UserWarning, match="only if a new leader appends no entry"):
        Cluster(logs="1 1 2 2 / 1 1 2 2 / 1 3")
    Cluster(logs="1 1 2 2 / 1 1 2 2 / 1 3", without=["no-op"])  # a warning would fail this test


# Against a model that shares no code, and against real runs

BY_HAND = [pytest.mark.nightly, pytest.mark.at_night(0)]  # these take minutes, so they need --every-case


@pytest.mark.slow
@pytest.mark.parametrize(
    ("servers", "terms", "longest"),
    [
        (2, 3, 2),
        pytest.param(3, 3, 2, marks=pytest.mark.slow),
        pytest.param(3, 4, 3, marks=BY_HAND),
        pytest.param(4, 3, 2, marks=pytest.mark.nightly),
        pytest.param(5, 3, 2, marks=BY_HAND),
    ],
)
def test_all_small_sets_agree_with_a_plain_enumeration(servers, terms, longest):
    with_no_ops, without_them = (log_model.all_reachable(servers, terms, longest + 1, flag) for flag in (True, False))
    single = [log for n in range(longest + 1) for log in combinations_with_replacement(range(1, terms + 1), n)]
    for logs in combinations_with_replacement(sorted(single), servers):
        answer = examine(logs)
        assert (answer.can_occur_with_no_ops, answer.can_occur) == (logs in with_no_ops, logs in without_them), logs
        names = list(answer.votes)
        assert answer.winners == [
            n for n, log in zip(names, logs, strict=True) if log_model.can_win(log, logs, servers)
        ]
        if why_impossible(dict(zip(names, logs, strict=True))):
            continue
        for name, log in {log: (name, log) for name, log in zip(names, logs, strict=True)}.values():
            assert len(answer.safe[name]) + len(answer.can_be_lost[name]) == len(log), logs
            if servers <= 3:  # the model is too slow for more
                assert len(answer.safe[name]) == log_model.safe_length(logs, log), logs
        if answer.can_occur:
            check_runs(answer, logs)


def logs_of_random_runs(count):
    """Yield different sets of logs from runs with many leaders, each with whether those leaders had no-ops."""
    weights = {"timeout": 2.5, "isolate": 1, "drop": 4, "propose": 1.0, "read": 0}
    mix = Mix("many leaders", weights=weights, sizes=(3, 4, 5, 5, 7), rules=("one entry a message",))
    seen = set()
    for seed in range(10 * count):
        has_no_ops = seed % 2 == 0
        run = RandomRun(seed, Server if has_no_ops else without(Server, "no-op"), mix)
        for _ in run.steps(random.Random(seed).randrange(100, 500)):
            pass
        logs = tuple(tuple(entry.term for _, entry in state.log) for state in run.world.servers.values())
        if len(set(logs)) > 1 and max(map(len, logs)) <= MAX_ENTRIES and logs not in seen:
            seen.add(logs)
            yield logs, has_no_ops, run.world.ghosts.committed
        if len(seen) == count:
            return
    raise AssertionError("the runs have too few different logs")


@pytest.mark.parametrize(
    "count", [pytest.param(12, marks=pytest.mark.slow), pytest.param(100, marks=pytest.mark.nightly)]
)
def test_the_logs_of_random_runs_can_occur_and_their_committed_entries_are_safe(count):
    for logs, has_no_ops, committed in logs_of_random_runs(count):
        answer = examine(logs)
        assert answer.can_occur, logs
        assert answer.can_occur_with_no_ops or not has_no_ops, logs
        assert max(map(len, answer.safe.values())) >= committed.last_index, logs
        check_runs(answer, logs)


@pytest.mark.parametrize(
    ("logs", "words"),
    [
        ("1 1 / 1 1 / 1 / 1", "Entry 2 cannot be lost, but is not committed yet"),
        ("1 1 1 / 1 1", "Entry 3 cannot be lost, but is not committed yet"),
        ("1 1 1 / 1", "Entries 2 and 3 cannot be lost, but are not committed yet"),
        ("1 1 / 1 1 / 1 1 / 1", "No other entry is committed yet"),
    ],
)
def test_half_of_the_servers_keep_an_entry_safe_but_do_not_commit_it(logs, words):
    assert words in str(examine(logs))
