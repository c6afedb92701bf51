"""`replay` accepts safe habits of a user's own Raft, and asks if the lines do not show whether a vote matters."""

import json

import pytest

from raft_lab import replay

pytestmark = pytest.mark.slow

CAMPAIGNS = ["S1 1 candidate S1", "S2 1 candidate S2"]
S1_WINS = [*CAMPAIGNS, "S3 1 follower S1", "S1 1 leader S1"]
S3_SWITCHES = ["S1 3 candidate S1", "S2 3 candidate S2", "S3 3 follower S1", "S3 3 follower S2", "S2 3 leader S2"]


def findings(folder, states, one_file=True):
    """Replay states such as "S3 1 follower S1": server, term, role and vote. Return the broken rules and the report.

    The vote "-" stands for no vote, and the role "-" for a line that names no role.
    """
    size = max(3, len({state.split()[0] for state in states}))
    for number, state in enumerate(states, start=1):
        server, term, role, vote = state.split()
        line = {"time": 20 * number, "server": server, "term": int(term), "log": [], "servers": size}
        if role != "-":
            line["role"] = role
        with (folder / f"{'all' if one_file else server}.log").open("a", encoding="utf-8") as file:
            print(json.dumps({**line, "vote": None if vote == "-" else vote}), file=file)
    run = replay(sorted(folder.iterdir()))
    return {problem.invariant for problem in run.violations}, " ".join(str(run).split())


@pytest.mark.parametrize("one_file", [True, False])
@pytest.mark.parametrize(
    "then",
    [
        pytest.param(["S2 1 follower S1"], id="a loser notes the leader"),
        pytest.param(["S4 1 follower S2", "S4 1 follower S1"], id="a loser's voter notes the leader"),
        pytest.param(["S2 1 follower -"], id="a loser clears its own vote"),
        pytest.param(["S2 1 follower S2", "S2 1 - -"], id="it does so in a line of its own"),
        pytest.param(
            ["S2 2 candidate S2", "S1 2 follower S1", "S3 2 follower S1", "S3 2 follower S2", "S2 2 leader S2"],
            id="an old vote stays until the next",
        ),
    ],
)
def test_a_name_that_nobody_can_count_is_no_vote(tmp_path, then, one_file):
    _, report = findings(tmp_path, [*S1_WINS, *then], one_file)
    assert "is broken" not in report


@pytest.mark.parametrize(
    "states",
    [
        pytest.param([*S1_WINS, "S3 1 follower S2"], id="for the loser"),
        pytest.param([*S1_WINS, "S3 1 follower -"], id="for nobody"),
        pytest.param([*CAMPAIGNS, "S3 1 follower S2", "S3 1 follower S1", "S1 1 leader S1"], id="for the later winner"),
        pytest.param([*CAMPAIGNS, "S3 1 follower -", "S2 1 follower -"], id="a candidate that has not lost"),
        pytest.param([*S1_WINS, "S2 2 follower -", *S3_SWITCHES], id="a program that clears old votes"),
    ],
)
def test_a_changed_vote_is_still_proven(tmp_path, states):
    broken, _ = findings(tmp_path, states)
    assert "Votes Stay" in broken


@pytest.mark.parametrize("rest", [[], ["S1 1 candidate S1", "S1 1 leader S1"]], ids=["no log", "another clock"])
def test_it_is_a_question_if_the_time_of_the_victory_is_unknown(tmp_path, rest):
    broken, report = findings(tmp_path, ["S2 1 candidate S2", "S4 1 follower S2", "S4 1 follower S1", *rest], False)
    assert not broken
    assert "Had S1 already won term 1?" in report


def test_it_is_a_question_if_no_line_names_a_role(tmp_path):
    broken, report = findings(tmp_path, ["S1 1 - S1", "S2 1 - S2", "S3 1 - S1", "S2 1 - S1"])
    assert not broken
    assert "Had S1 already won term 1?" in report


def test_it_is_a_question_if_an_old_vote_names_a_server_that_campaigns_again(tmp_path):
    broken, report = findings(tmp_path, [*S1_WINS, *S3_SWITCHES])
    assert not broken
    assert "Did S3 grant S1 its vote in term 3?" in report


def test_it_is_a_question_if_a_candidates_log_does_not_show_whether_it_lost(tmp_path):
    broken, report = findings(tmp_path, ["S2 2 - S2", "S2 2 - -", "S2 2 - S1"])
    assert not broken
    assert "already won term 2?" in report


@pytest.mark.parametrize(
    ("change", "verdict"),
    [
        ({}, "unknown"),  # no rule is broken, but these two lines are too few for an all-clear
        ({"log": [[1, "a"]]}, "broken"),
        ({"commit": 2, "applied": 1}, "broken"),
        ({"commit": 0}, "unknown"),
        ({"applied": 1}, "question"),  # if both indexes fall, an excerpt may lack the line of a restart
    ],
    ids=str,
)
def test_only_the_commit_index_may_go_back(tmp_path, change, verdict):
    first = {"time": 1, "server": "S2", "term": 1, "log": [[1, "a"], [1, "b"]], "commit": 2, "applied": 2}
    second = {**first, "time": 2, "commit": 1, **change}
    (tmp_path / "run.log").write_text(f"{json.dumps(first)}\n{json.dumps(second)}\n", encoding="utf-8")
    assert replay(tmp_path / "run.log").verdict == verdict


@pytest.mark.parametrize(("committed_in_term_1", "broken_rules"), [(1, []), (0, ["Commit Rule"])])
def test_replay_lets_a_leader_repeat_only_an_earlier_commit(tmp_path, committed_in_term_1, broken_rules):
    start = {"term": 0, "role": "follower", "vote": None, "log": [], "commit": 0, "servers": 3}
    lines = [
        *({"server": server, **start} for server in ("S1", "S2", "S3")),
        {"server": "S1", "term": 1, "role": "candidate", "vote": "S1"},
        {"server": "S2", "term": 1, "vote": "S1"},
        {"server": "S1", "role": "leader", "log": [[1, "x=1"]]},
        {"server": "S2", "log": [[1, "x=1"]]},
        {"server": "S1", "commit": committed_in_term_1},
        {"server": "S2", "term": 2, "role": "candidate", "vote": "S2"},
        {"server": "S1", "term": 2, "role": "follower", "vote": "S2"},
        {"server": "S2", "role": "leader"},
        {"server": "S2", "commit": 1},
    ]
    path = tmp_path / "run.log"
    path.write_text("\n".join(json.dumps({"time": 100 * n, **line}) for n, line in enumerate(lines)), encoding="utf-8")
    assert [violation.invariant for violation in replay(path).violations] == broken_rules
