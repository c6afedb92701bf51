"""Logs that no run can produce are refused with a reason, and those of real runs never are."""

import pytest

from raft_lab import Cluster, Paxos, Server, with_quorums, without
from raft_lab.check.fuzz.generation.random_run import RandomRun
from raft_lab.check.fuzz.mixes import Mix
from raft_lab.sim.given_logs.contradictions import why_impossible

TWO_LEADERS = {"S1": [(1, "a"), (2, "b")], "S2": [(2, "c")]}
OLD_LINE = "raft-lab:2;3;seed=0;logs=S1:1.a,2.b|S2:2.c;step:26;wait:3087;end=a0b962"


@pytest.mark.parametrize(
    ("logs", "expected"),
    [
        ({"S1": [2, 1]}, ("terms", ("S1",), (2,), 1)),
        ({"S1": [1, 3], "S2": [2, 3]}, ("matching", ("S1", "S2"), (2, 2), 3)),
        ({"S1": [1, 1, 2], "S2": [1, 2, 3]}, ("leaders", ("S1", "S2"), (3, 2), 2)),
        ({"S1": [1, 2, 3], "S2": [1, 1, 2]}, ("leaders", ("S1", "S2"), (2, 3), 2)),
        ({"S1": [1, 2, 3, 4], "S2": [1, 1, 3]}, ("matching", ("S1", "S2"), (3, 3), 3)),
        ({"S1": [3, 3, 2, 1]}, ("terms", ("S1",), (3,), 2)),
    ],
)
def test_a_reason_names_the_entries_that_show_it(logs, expected):
    [reason] = why_impossible(logs)
    assert reason[:4] == expected
    assert reason.kind == "terms" or all(f"entry {index} " in reason.sentence for index in reason.indexes)
    with pytest.raises(ValueError, match="no run can produce"):
        Cluster(3, logs={name: [(term, "a") for term in terms] for name, terms in logs.items()})


@pytest.mark.parametrize(
    "server", [Paxos, without(Server, "one vote per term"), with_quorums(Server, elect=1, commit=3)]
)
def test_in_other_servers_a_term_may_begin_at_two_indexes(server):
    assert Cluster(3, server=server, logs=TWO_LEADERS)["S2"].log.last_term == 2


@pytest.mark.slow
def test_the_logs_of_real_runs_have_no_reason_against_them():
    mix = Mix("many leaders", weights={"timeout": 2, "isolate": 1}, sizes=(3, 5), options=("slow disk",))
    for seed in range(8):
        for world, _, _ in RandomRun(seed, mix=mix).steps(300):
            logs = {name: [entry.term for _, entry in state.log] for name, state in world.servers.items()}
            assert why_impossible(logs) == []


def test_a_run_that_was_shared_with_such_logs_still_opens(tmp_path):
    cluster = Cluster.from_share(OLD_LINE)
    assert (cluster.differs, cluster.share()) == ("", OLD_LINE.replace("raft-lab:2", "raft-lab:4"))
    cluster.save(tmp_path / "run.json")
    assert Cluster.load(tmp_path / "run.json").world == cluster.world
