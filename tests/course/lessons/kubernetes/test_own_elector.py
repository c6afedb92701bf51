"""`two_pods_run` really runs an elector, and its chart follows the reader's changes."""

import pytest

from course.printed_elector import PRINTED_ELECTOR
from lessons.cells import changed, run_alone
from raft_lab import RaftLabError

pytestmark = pytest.mark.tools
WAIT = "yield Pause(retry_period * 1_000_000)"


def chart_after(old, new):
    return str(run_alone(changed(PRINTED_ELECTOR, old, new)))


@pytest.mark.slow
def test_one_pod_wins_and_stops_before_its_successor_starts():
    chart = str(run_alone(PRINTED_ELECTOR))

    assert chart.startswith("In this run, the two pods never work at once.")
    assert "pod-a works from 0.0 to 26.3 s" in chart
    assert "pod-b works from 32.3 to 45.0 s" in chart


@pytest.mark.slow
def test_without_compare_and_swap_both_pods_work_although_etcd_names_one():
    chart = chart_after("[unchanged]", "[]")

    assert chart.startswith("Two pods lead: both work for 12 s.")
    assert "The Lease names pod-b from 0.0 to 45.0 s" in chart


@pytest.mark.slow
@pytest.mark.parametrize(
    ("old", "new", "verdict"),
    [
        ("2, 10, 15", "2, 20, 15", "Two pods lead"),
        ("pass  #", "pod.work_until(deadline := pod.clock() + 12)  #", "Two pods lead"),
        (" or now - seen_at > lease_duration", "", "In these 45 s, only pod-a works."),
        ("pod.work_until(deadline)", "pass", "In these 45 s, no pod works."),
    ],
)
def test_the_verdict_follows_the_code(old, new, verdict):
    assert chart_after(old, new).startswith(verdict)


@pytest.mark.slow
def test_a_leader_whose_renewal_succeeds_too_late_exits():
    read = 'lease = (yield Range("lease"))'
    freeze_once = "yield Pause(10_500_000 if 1 < pod.clock() < 3 else 1)"

    chart = chart_after(read, f"{freeze_once}; {read}")

    assert "pod-a works from 0.0 to 12.0 s" in chart
    assert chart.count("pod-a works") == 1


@pytest.mark.slow
def test_the_work_ends_when_the_elector_returns():
    assert "pod-a works from 0.0 to 2.0 s" in chart_after(WAIT, f"{WAIT}; return")


@pytest.mark.parametrize(
    ("old", "new", "words"),
    [
        (WAIT, "yield Pause(2)", "counts microseconds"),
        (WAIT, "import time; time.sleep(2)", "does not move the pods' simulated clocks"),
        (WAIT, "while True: pass", "Which loop never ends"),
        (WAIT, "yield 2", "yields 2. Yield a request"),
        ("[unchanged]", "[unchange]", "pod-a fails: NameError.*line"),
        ("(EtcdError, Unknown)", "KeyError", "catch EtcdError and Unknown"),
        ("work_until(deadline)", "work_until(None)", "takes a time in seconds"),
        ("elector(pod)", "elector()", "takes one argument"),
        ("run(elector)", "run(elector(None))", "Pass its name"),
    ],
)
def test_a_mistake_is_explained(old, new, words):
    with pytest.raises(RaftLabError, match=words):
        chart_after(old, new)
