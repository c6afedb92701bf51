"""In a notebook, a slip gets the reader's own line and a short message, and the advice in it can be followed."""

import sys

import pytest

from course.kernel import Kernel
from raft_lab import Cluster, RaftLabError
from raft_lab.base.short_errors import shorten_errors_in_notebooks
from raft_lab.kube import scenarios


@pytest.fixture
def error_of():
    """Return a function that runs a cell, and returns the lines of the error that the notebook shows."""
    with Kernel() as kernel:
        shown = []
        kernel.shell._showtraceback = lambda _kind, _error, lines: shown.append(lines)
        shorten_errors_in_notebooks()
        kernel.run("from raft_lab import Cluster, Server\ncluster = Cluster(3)")
        yield lambda code: kernel.run(code) and shown.pop()


def test_a_refusal_shows_the_readers_line_and_tb_shows_everything(error_of):
    assert error_of("cluster.run(10)\ncluster.crash('S9')") == [
        "Line 2: cluster.crash('S9')",
        "UnknownName: there is no server 'S9'; the servers are S1, S2, S3",
        "For the whole traceback, run %tb.",
    ]
    assert "world.py" in "".join(error_of("%tb"))


def test_a_wrong_argument_is_as_short_and_names_the_readers_function(error_of):
    *places, message, _ = error_of("def trial():\n    cluster.run_until()\ntrial()")
    assert places == ["Line 3: trial()", "Line 2, in trial: cluster.run_until()"]
    assert message.startswith("ValueError: run_until waits for one thing")


def test_a_line_in_the_readers_own_file_is_shown_with_its_name(error_of, tmp_path, monkeypatch):
    (tmp_path / "my_attack.py").write_text("def go(cluster):\n    cluster.crash('S9')\n", encoding="utf-8")
    monkeypatch.syspath_prepend(tmp_path)
    assert (
        error_of("import my_attack; my_attack.go(cluster)")[1] == "Line 2 of my_attack.py, in go: cluster.crash('S9')"
    )


def test_a_name_that_is_taken_for_a_server_leads_to_its_state(error_of):
    assert "cluster['S1']" in error_of("[server.log for server in cluster.servers]")[-2]
    assert "cluster[" not in "".join(error_of("'any text'.log"))


def test_a_wrong_column_leads_to_the_right_ones(error_of):
    assert "'dst'" in error_of("cluster.tables.all_messages.to")[-2]


def test_a_failed_handler_shows_its_own_line(error_of):
    code = "class Mine(Server):\n    def on_request_vote(self, m):\n        1 / 0\nCluster(3, server=Mine).run(1000)"
    assert error_of(code)[1] == "Line 3, in on_request_vote: 1 / 0"


@pytest.mark.parametrize(
    "code", ["raise ValueError('mine')", "import json; json.loads('')", "Cluster.crash(None, 'S1')"]
)
def test_other_errors_keep_their_traceback(error_of, code):
    assert "Traceback" in "".join(error_of(code))


@pytest.mark.parametrize("slip", [lambda c: c.crash(c.leader), lambda c: c.propose("set x 1")])
@pytest.mark.parametrize(
    ("fault", "advice"),
    [
        (lambda c: c.crash("S1"), "call cluster.run_until(leader=True) first"),
        (lambda c: (c.crash("S1"), c.crash("S2")), "S1 has crashed; restart it first: cluster.restart('S1')"),
        (lambda c: (c.pause("S2"), c.crash("S3")), "S2 is paused; wake it first: cluster.wake('S2')"),
        (lambda c: (c.partition({"S2"}), c.crash("S1")), "call cluster.heal()"),
    ],
)
def test_waiting_for_a_leader_is_advised_only_if_one_can_be_elected(slip, fault, advice):
    cluster = Cluster(3)
    fault(cluster)
    with pytest.raises(RaftLabError) as raised:
        slip(cluster)
    assert advice in str(raised.value)
    assert ("run_until" in str(raised.value)) == ("run_until" in advice)


def test_pods_are_not_advised_to_wait_while_etcd_has_no_majority():
    electors = scenarios.three_pods()
    electors.crash(electors.leader)
    electors.cluster.crash("S1")
    electors.cluster.crash("S2")
    for slip in (
        lambda: electors.crash(electors.leader),
        lambda: electors.run_until(lambda: electors.leader, seconds=1),
    ):
        with pytest.raises(RaftLabError, match=r"in etcd, too few servers are running.*restart\('S1'\)"):
            slip()


def test_an_error_is_shown_even_if_ipython_has_renamed_its_formatter():
    shown = []
    with Kernel() as kernel:
        kernel.shell.showtraceback = lambda *_, **__: shown.append(sys.exception())
        shorten_errors_in_notebooks()
        del kernel.shell.InteractiveTB
        kernel.run("from raft_lab import Cluster\nCluster(3).crash('S9')")
    assert "there is no server 'S9'" in str(shown[0])


def test_an_interrupted_check_is_one_line(error_of):
    code = "from raft_lab.course import MAY_WRITE\ndef may_write(seen, token):\n    raise KeyboardInterrupt\n"
    assert error_of(code + "MAY_WRITE.check(may_write)") == [
        "You stopped the check, so there is no verdict. To repeat it, run the cell again."
    ]
