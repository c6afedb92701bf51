"""The election lab without a browser: the messages to the browser, and its requests."""

from __future__ import annotations

import json
from typing import Any

import pytest

from kube.writes import interleaved
from raft_lab import Cluster
from raft_lab.kube import scenarios
from raft_lab.kube.pods.electors import Electors
from raft_lab.kv import KVServer
from raft_lab.sim.timing import Timing
from raft_lab.view.elections import ElectorsLab
from raft_lab.view.elections.frames import ElectionRecording
from raft_lab.view.elections.still import svg

pytestmark = pytest.mark.slow

SECOND = 1_000_000
QUIET = Timing(heartbeat_us=250_000, election_timeout_us=(1 * SECOND, 2 * SECOND))


def elected(fencing: str = "resourceVersion", **settings: Any) -> Electors:
    """Three pods, one of which leads."""
    cluster = Cluster(3, server=KVServer, seed=7, timing=QUIET)
    cluster.run_until(leader=True)
    electors = Electors(cluster, fencing=fencing, **settings)
    for name in ("pod-a", "pod-b", "pod-c"):
        electors.start(name)
    electors.run(5)
    return electors


class Shown:
    """A lab that keeps its messages."""

    def __init__(self, electors: Electors) -> None:
        self.lab = ElectorsLab(electors)
        self.said: list[Any] = []
        self.lab.send = lambda content, buffers=None: self.said.append(content)

    def asks(self, **wish: Any) -> Any:
        """Send a request, and return the last message of the answer."""
        self.lab._receive(None, wish, None)
        return self.said[-1]


def spans(picture: Any, lane: str, what: str) -> list[tuple[float, float | None]]:
    found = [span for span in [*picture["spans"], *picture["open"]] if (span["lane"], span["what"]) == (lane, what)]
    return [(span["from"] / SECOND, span["to"] and span["to"] / SECOND) for span in found]


def marks(picture: Any, lane: str, *what: str) -> list[Any]:
    return [mark for mark in picture["marks"] if mark["lane"] == lane and mark["what"] in what]


def test_a_pause_is_seen_from_the_pod_down_to_the_refused_write() -> None:
    electors = elected()
    old = str(electors.leader)
    paused = electors.now_us / SECOND
    electors.pause(old, 30)
    electors.run(40)

    picture = ElectionRecording(electors).whole()

    new = str(electors.leader)
    assert new != old
    first, second = spans(picture, old, "works")
    assert first[1] == pytest.approx(paused)
    assert second == (pytest.approx(paused + 30), pytest.approx(paused + 40))  # RenewDeadline after it woke
    assert spans(picture, old, "paused") == [(pytest.approx(paused), pytest.approx(paused + 30))]
    assert spans(picture, new, "works")[0][1] is None
    assert {mark["lane"] for mark in picture["marks"] if mark["what"] == "rejected"} == {old}
    assert [mark["short"] for mark in marks(picture, "api", "take")] == [old, new]
    assert picture["versions"][-1]["holder"] == new
    assert json.loads(picture["versions"][-1]["stored"])["spec"]["holderIdentity"] == new
    assert ["leaseTransitions", "1"] in [field[:2] for field in picture["versions"][-1]["fields"]]


def test_news_put_together_are_the_whole() -> None:
    electors = elected()
    recording, lists = ElectionRecording(electors), ("spans", "marks", "versions")
    told = recording.whole()
    told = {**told, **{name: list(told[name]) for name in lists}}
    electors.cut(str(electors.leader))
    for _ in range(6):
        electors.run(5)
        news = recording.news()
        told = {**news, **{name: told[name] + news[name] for name in lists}}

    at_once = ElectionRecording(electors).whole()

    for name in lists:
        assert sorted(map(str, told[name])) == sorted(map(str, at_once[name]))
    others = [key for key in at_once if key not in (*lists, "replaces", "script")]
    assert {key: told[key] for key in others} == {key: at_once[key] for key in others}
    assert (told["replaces"], at_once["replaces"]) == (False, True)
    assert [mark["at"] for mark in at_once["marks"]] == sorted(mark["at"] for mark in at_once["marks"])


def test_a_write_without_a_majority_of_servers_is_not_told_as_taken() -> None:
    electors = elected(fencing="none")
    for _ in range(2):
        electors.cluster.crash(electors.cluster.leader or "S1")
        electors.run(5)
    electors.run(15)

    picture = ElectionRecording(electors).whole()

    worker = electors.guarded.writes[0].who
    assert len(marks(picture, worker, "accepted")) == len(electors.guarded.writes)
    assert any("no leader" in mark["text"] for mark in marks(picture, worker, "lost"))


def test_a_leader_that_has_crashed_sees_nothing() -> None:
    electors = elected()
    leader = str(electors.leader)
    electors.crash(leader)
    electors.run(5)
    assert marks(ElectionRecording(electors).whole(), leader, "saw") == []


def test_it_knows_who_led_the_servers_and_who_was_down() -> None:
    electors = elected()
    old = str(electors.cluster.leader)
    crashed = electors.now_us / SECOND
    electors.cluster.crash(old)
    electors.run(10)
    electors.cluster.restart(old)
    electors.run(1)

    picture = ElectionRecording(electors).whole()

    new = str(electors.cluster.leader)
    assert spans(picture, old, "leads")[0][1] == pytest.approx(crashed)
    assert spans(picture, old, "crashed") == [(pytest.approx(crashed), pytest.approx(crashed + 10))]
    assert spans(picture, new, "leads")[-1][1] is None
    assert len(marks(picture, "raft", "crash")) == 1


def test_each_attempt_to_write_the_record_knows_how_far_it_got() -> None:
    electors = elected()
    leader, first = str(electors.leader), str(electors.cluster.leader)
    follower, gone = (server for server in electors.cluster.servers if server != first)
    electors.cluster.crash(gone)
    electors.run(4)
    renewed = electors.now_us
    electors.cut(leader)
    electors.run(4)
    attempts = [mark for mark in ElectionRecording(electors).whole()["marks"] if mark["way"] is not None]

    assert {mark["what"] for mark in attempts} == {"take", "refused", "update", "lost"}  # all three wanted to create it
    assert [mark["way"] for mark in attempts if mark["what"] == "refused"] == [["api", first]] * 2
    assert [mark["way"] for mark in attempts if mark["what"] == "update"][-1] == ["api", first, follower]
    assert {tuple(mark["way"]) for mark in attempts if mark["at"] > renewed} == {()}


@pytest.mark.at_night(3)
@pytest.mark.sample(2)
@pytest.mark.parametrize(
    ("wish", "code"),
    [
        ({"do": "run", "seconds": 2}, "electors.run(2)"),
        ({"do": "pause", "pod": "pod-a", "seconds": 3}, "electors.pause('pod-a', 3)"),
        ({"do": "crash", "pod": "pod-a"}, "electors.crash('pod-a')"),
        ({"do": "cut", "pod": "pod-a"}, "electors.cut('pod-a')"),
        ({"do": "clock", "pod": "pod-a", "speed": 2}, "electors.set_clock('pod-a', speed=2)"),
    ],
)
def test_a_click_is_a_line_of_python(wish: dict[str, Any], code: str) -> None:
    by_hand, by_code = elected(), elected()

    news = Shown(by_hand).asks(**wish)
    exec(code, {"electors": by_code})
    by_hand.run(20)
    by_code.run(20)

    assert news["news"]["code"] == news["news"]["script"] == code
    assert by_hand.timeline.intervals() == by_code.timeline.intervals()


def test_one_click_waits_for_another_leader() -> None:
    electors = elected()
    shown, old = Shown(electors), electors.leader
    electors.crash(str(old))
    shown.asks(do="until_leader")
    assert electors.leader not in (None, old)
    assert electors.now_us - electors.timeline.intervals("works")[-1].begin_us > 1_000_000  # its bar has a width


def test_what_client_go_calls_back_is_told_in_words() -> None:
    electors = elected()
    told = {mark["text"] for mark in ElectionRecording(electors).whole()["marks"] if mark["what"] == "event"}
    leader = electors.leader
    assert f"{leader} leads, and starts to work (OnStartedLeading); acquired at resourceVersion 2" in told
    assert {f"{pod} learns that {leader} leads (OnNewLeader)" for pod in electors.pods} <= told


def test_next_leader_is_refused_while_nothing_hinders_the_one_who_leads() -> None:
    electors = elected()
    shown, before, leader = Shown(electors), electors.cluster.now, electors.leader

    refused = shown.asks(do="until_leader")

    assert refused["text"] == f"60 s later, {leader} still leads. Crash, pause or cut off {leader} first."
    assert electors.cluster.now is before
    for wish in ({"do": "hello"}, {"do": "run", "seconds": 1}, {"do": "crash", "pod": leader}):
        shown.asks(**wish)
        (run,) = shown.lab._whole()["runs"]
        assert run["tip"] == shown.lab._whole()["run"]  # so that the browser offers no other run


def test_next_leader_is_refused_without_a_majority_of_servers() -> None:
    electors = elected()
    electors.crash(str(electors.leader))
    for server in electors.cluster.servers[:2]:
        electors.cluster.crash(server)
    before = electors.now_us

    refused = Shown(electors).asks(do="until_leader")

    assert refused["text"] == "60 s later, nobody leads, because S1 and S2 have crashed. Restart them."
    assert electors.now_us == before


@pytest.mark.parametrize("seconds", [-5, 601])
def test_a_pause_of_no_sensible_length_is_refused_with_what_to_do(seconds: int) -> None:
    refused = Shown(elected()).asks(do="pause", pod="pod-a", seconds=seconds)

    assert refused["text"] == f"a pause cannot last {seconds} s: enter a number above 0 and up to 600"


@pytest.mark.parametrize(
    "wish",
    [
        *({"do": "run", "seconds": seconds} for seconds in (0, -1, 1e9, "1", None)),
        {"do": "crash", "pod": "nobody"},
        {"do": "pause", "pod": "pod-a"},
        {"do": "__init__", "pod": "pod-a"},
        {},
    ],
)
def test_what_cannot_be_done_is_refused_and_nothing_happens(wish: dict[str, Any]) -> None:
    electors = elected()
    before = electors.now_us
    assert Shown(electors).asks(**wish)["type"] == "refused"
    assert electors.now_us == before


def test_code_moves_the_picture_also_where_no_time_goes_on() -> None:
    electors = elected()
    shown = Shown(electors)
    electors.pause("pod-a", 10)
    assert [span for span in shown.said[-1]["news"]["open"] if span["what"] == "paused"]
    electors.run(1)
    assert shown.said[-1]["news"]["now_us"] == electors.now_us


def test_one_click_runs_until_a_pod_has_tried_to_write_the_record() -> None:
    electors = elected()
    shown, leader = Shown(electors), str(electors.leader)

    news = shown.asks(do="next_request")["news"]
    assert [mark["what"] for mark in news["marks"] if mark["way"]] == ["update"]

    electors.cut(leader)
    news = shown.asks(do="next_request")["news"]
    assert [(mark["what"], mark["pod"]) for mark in news["marks"] if mark["way"] is not None] == [("lost", leader)]

    for pod in electors.pods:
        electors.crash(pod)
    assert shown.asks(do="next_request")["text"] == "no pod is running, so there are no requests. Restart a pod"


def test_a_browser_that_missed_an_answer_gets_the_whole_picture() -> None:
    shown = Shown(elected())
    shown.asks(do="run", seconds=1)
    news = shown.asks(do="all")["news"]
    assert news["replaces"]
    assert news == {**shown.lab._whole(), "replaces": True}


def test_a_click_in_the_past_changes_it_and_begins_a_new_run() -> None:
    electors = elected()
    electors.run(15)
    shown, old, end = Shown(electors), str(electors.leader), electors.cluster.now
    shown.asks(do="hello")

    news = shown.asks(do="crash", pod=old, at=12_300_000)["news"]

    assert (news["now_us"], news["replaces"]) == (12_300_000, True)
    assert spans(news, old, "down") == [(12.3, None)]
    assert max(mark["at"] for mark in news["marks"]) == 12_300_000
    assert news["runs"] == [
        {"tip": end.id, "title": "the first branch"},
        {"tip": news["run"], "title": f"began at 12.3 s: electors.crash({old!r})"},
    ]

    again = elected()
    again.run(15)
    exec(news["script"], {"electors": again})
    assert again.timeline.intervals() == electors.timeline.intervals()

    news = shown.asks(do="visit", step=end.id)["news"]
    assert (news["now_us"], news["run"]) == (end.schedule.now_us, end.id)
    assert spans(news, old, "down") == []


def test_a_click_in_the_past_that_is_refused_changes_nothing() -> None:
    electors = elected()
    shown, end = Shown(electors), electors.cluster.now
    assert shown.asks(do="restart", pod="pod-a", at=3_000_000)["type"] == "refused"
    assert electors.cluster.now is end
    assert [run["tip"] for run in shown.lab._whole()["runs"]] == [end.id]


@pytest.mark.tools
def test_clicks_on_a_live_cluster_are_lines_of_python_too() -> None:
    from raft_lab.tools.serve.live import Live

    electors = elected()
    shown = Shown(electors)
    with Live(electors.cluster, speed=0.01):
        shown.asks(do="crash", pod="pod-a")
        news = shown.asks(do="cut", pod="pod-b")["news"]
    assert news["script"].splitlines() == ["electors.crash('pod-a')", "electors.cut('pod-b')"]


def test_undo_takes_back_the_latest_action_with_everything_after_it() -> None:
    electors = elected()
    shown, before = Shown(electors), electors.now_us
    shown.asks(do="crash", pod=electors.leader)
    shown.asks(do="run", seconds=10)
    news = shown.asks(do="undo")["news"]
    assert news["now_us"] == before
    assert not [span for span in news["open"] if span["what"] == "down"]


def test_the_same_actions_at_the_same_times_are_one_run() -> None:
    shown = Shown(elected())
    for wish in ("crash", "run", "undo", "crash", "run"):
        shown.asks(do=wish, **({"pod": "pod-a"} if wish == "crash" else {"seconds": len(shown.said)}))
    assert len(shown.lab._whole()["runs"]) == 1
    shown.asks(do="undo")
    assert len(shown.asks(do="crash", pod="pod-b")["news"]["runs"]) == 2


def test_the_picture_follows_when_code_goes_to_another_time() -> None:
    electors = elected()
    shown = Shown(electors)
    shown.asks(do="hello")
    electors.goto(2)
    past = shown.said[-1]["news"]["now_us"]
    assert past == pytest.approx(2 * SECOND, rel=0.01)
    assert shown.asks(do="run", seconds=1)["news"]["now_us"] == past + SECOND


def test_a_pod_whose_processes_have_names_of_their_own_has_one_row() -> None:
    electors = elected(unique_identity=True)
    leader = str(electors.leader)

    picture = ElectionRecording(electors).whole()

    assert electors.leases[-1].record is not None
    assert electors.leases[-1].record.holder_identity == f"{leader}_1"
    assert picture["versions"][-1]["holder"] == leader
    assert len(spans(picture, leader, "named")) == 1


def test_one_can_come_back_to_the_present_and_go_on() -> None:
    electors = elected()
    now = electors.now_us
    electors.cluster.goto(5)
    electors.to_present()
    assert electors.now_us == now
    electors.run(1)


def test_without_widgets_there_are_words_and_a_drawing() -> None:
    electors = elected("none")
    electors.pause(str(electors.leader), 20)
    electors.run(35)

    bundle = electors._repr_mimebundle_()

    lines = bundle["text/plain"].splitlines()
    assert [line[:7] for line in lines[1:4]] == ["pod-a |", "pod-b |", "pod-c |"]
    assert sum("p" in line.partition("|")[2] for line in lines[1:4]) == 1
    assert any(line.startswith("Two pods work at the same time: ") for line in lines)
    assert bundle["image/svg+xml"].startswith("<svg")
    assert bundle["image/svg+xml"].count("two work") == len(electors.overlaps("works"))


def test_only_electors_can_be_shown() -> None:
    with pytest.raises(TypeError, match="shows Electors"):
        ElectorsLab(Cluster(3))  # type: ignore[arg-type]


OWN = {"lease_duration": 6, "renew_deadline": 4, "retry_period": 1, "clock": 1, "pause": 20}


def test_own_lease_settings_are_tried_in_a_run_of_their_own() -> None:
    electors = elected()
    shown = Shown(electors)
    before = electors.now_us

    shown.asks(do="try", **OWN)

    picture = shown.lab._whole()
    assert picture["result"].endswith("Two pods worked at the same time for 4.0 s.")
    assert (electors.now_us, shown.lab.electors is electors) == (before, False)


def test_own_lease_settings_keep_the_fence() -> None:
    shown = Shown(scenarios.three_pods(fencing="resourceVersion"))

    shown.asks(do="try", **OWN)

    guarded = shown.lab.electors.guarded
    assert guarded.rejected
    assert not interleaved(guarded)
    assert shown.lab._whole()["code"].endswith('fencing="resourceVersion")')


def test_own_settings_that_make_no_sense_are_refused_and_the_run_stays() -> None:
    electors = elected()
    shown = Shown(electors)
    assert "must be greater" in shown.asks(do="try", **{**OWN, "renew_deadline": 9})["text"]
    assert shown.asks(do="try", **{**OWN, "pause": None})["text"] == "pause must be a number, such as 30"
    assert shown.lab.electors is electors


def test_pictures_show_the_name_in_the_lease_until_a_pod_writes_another_however_old_it_is() -> None:
    electors = elected(restart_after=None)
    leader = str(electors.leader)
    electors.crash(leader)
    electors.run_until(leader=True)
    *_, renewal = (version for version in electors.leases if version.writer == leader)
    takeover = electors.leases[electors.leases.index(renewal) + 1]
    assert takeover.us > renewal.us + 15 * SECOND

    picture = ElectionRecording(electors).whole()
    in_chart = electors.timeline().data[0]

    assert [end_s for _, end_s in spans(picture, leader, "named")] == [takeover.us / SECOND]
    assert not spans(picture, leader, "may")
    assert in_chart.base[0] + in_chart.x[0] == pytest.approx(takeover.us / SECOND)
    assert "valid" not in f"{in_chart} {svg(electors)}"
