"""The demo application of the talk: which pod answers, what the page says, and what happens after a crash."""

from __future__ import annotations

import json
import urllib.error
import urllib.request
from collections.abc import Iterator
from typing import Any

import pytest

from raft_lab import Cluster
from raft_lab.course.lessons.kubernetes.pictures.demo import Demo
from raft_lab.kube import scenarios
from raft_lab.kube.pods.electors import Electors
from raft_lab.sim.errors import UnknownName
from view.lab_page import LIGHT, LabPage

pytestmark = pytest.mark.slow


@pytest.fixture
def electors() -> Electors:
    electors = scenarios.demo_of_2019()
    electors.run(5)
    return electors


@pytest.fixture
def demo(electors: Electors) -> Iterator[Demo]:
    demo = Demo(electors)
    yield demo
    demo.close()


def test_the_pods_answer_in_turn_and_say_whether_they_lead(demo: Demo) -> None:
    assert [str(demo.get()) for _ in range(4)] == [
        "pod-a, the leader",
        "pod-b, not the leader (that is pod-a)",
        "pod-c, not the leader (that is pod-a)",
        "pod-a, the leader",
    ]
    assert [demo.electors[name].answer for name in ("pod-a", "pod-c")] == ['{"name":"pod-a"}'] * 2


def test_when_the_leader_is_killed_the_others_answer_and_later_one_of_them_leads(demo: Demo) -> None:
    demo.electors.crash("pod-a")
    answers = [demo.reload() for _ in range(17)]

    assert {answer.pod for answer in answers} == {"pod-b", "pod-c"}
    assert not any(answer.is_leader for answer in answers[:7])  # the lease is 10 s
    assert any(answer.is_leader for answer in answers[10:])


def test_a_container_that_starts_again_under_its_name_leads_at_once(demo: Demo) -> None:
    demo.electors.crash("pod-a")
    demo.electors.run(2)
    demo.electors.restart("pod-a")
    demo.electors.run(0.5)
    assert str(demo.get("pod-a")) == "pod-a, the leader"


def test_one_who_is_cut_off_says_that_it_leads_until_it_hears_otherwise(demo: Demo) -> None:
    """The sidecar's requests have no deadline, so it waits until the answer comes."""
    demo.electors.cut("pod-a")
    demo.electors.run(20)
    assert {str(demo.get(pod)) for pod in ("pod-a", "pod-b", "pod-c")} >= {"pod-a, the leader"}
    assert sum(demo.get(pod).is_leader for pod in ("pod-a", "pod-b", "pod-c")) == 2

    demo.electors.mend("pod-a")
    demo.electors.run(10)
    assert not demo.get("pod-a").is_leader


def test_while_the_servers_elect_nobody_notices(demo: Demo) -> None:
    demo.electors.cluster.crash(str(demo.electors.cluster.leader))
    assert "pod-a, the leader" in {str(demo.reload()) for _ in range(12)}
    assert demo.electors.timeline.intervals("believes", "pod-a")[-1].end_us is None


def test_a_pod_that_stands_still_does_not_answer_and_without_pods_nobody_does(demo: Demo) -> None:
    demo.electors.pause("pod-b", 60)
    assert str(demo.get("pod-b")) == "pod-b does not answer"
    for name in ("pod-a", "pod-b", "pod-c"):
        demo.electors.crash(name)
    assert str(demo.get()) == "503: no pod can answer"
    with pytest.raises(UnknownName, match="there is no pod 'pod-x'"):
        demo.get("pod-x")


def test_the_record_is_the_annotation_of_the_talk(demo: Demo) -> None:
    record = dict(demo.state["record"])
    assert list(record)[:5] == [
        "holderIdentity",
        "leaseDurationSeconds",
        "acquireTime",
        "renewTime",
        "leaderTransitions",
    ]
    assert (record["holderIdentity"], record["leaderTransitions"]) == ('"pod-a"', "0")
    assert demo.state["kind"] == "Endpoints"


def test_it_is_served_on_this_machine_too(demo: Demo) -> None:
    def load(path: str) -> Any:
        with urllib.request.urlopen(demo.serve() + path, timeout=30) as answer:
            return answer.headers["Content-Type"], answer.read().decode()

    assert load("pod-b") == ("application/json", '{"name":"pod-a"}')
    assert [json.loads(load("answer")[1])["text"] for _ in range(2)] == [
        "pod-a, the leader",
        "pod-b, not the leader (that is pod-a)",
    ]
    assert "<title>Who leads?</title>" in load("")[1]
    with pytest.raises(urllib.error.HTTPError, match="404"):
        load("pod-x")


def test_what_a_click_asks_for_is_done_or_said(demo: Demo) -> None:
    told: list[Any] = []
    demo.send = lambda content, buffers=None: told.append(content)
    demo._receive(None, {"do": "reload", "n": 1}, None)
    assert demo.state["answers"][-1]["text"] == "pod-a, the leader"
    demo._receive(None, {"do": "crash", "pod": "pod-a"}, None)
    assert demo.state["pods"][0]["state"] == "crashed"
    demo._receive(None, {"do": "crash", "pod": "pod-a"}, None)
    assert demo.state["said"].startswith("pod-a is not running")
    assert told == [{"type": "done", "heard": number} for number in (1, 0, 0)]


def test_the_page_goes_back_with_its_cluster_and_goes_on_from_there(demo: Demo) -> None:
    demo.get()
    cluster, then = demo.electors.cluster, demo.state
    back = cluster.now.id
    demo.electors.run(1)
    demo.electors.crash("pod-a")
    demo.electors.run(15)
    demo.get()
    late = demo.state
    assert late["pods"][0]["state"] == "crashed"

    cluster.goto(back)
    assert demo.state == then
    demo.electors.to_present()
    assert demo.state == late

    cluster.goto(back)
    demo._receive(None, {"do": "crash", "pod": "pod-b"}, None)
    assert [pod["state"] for pod in demo.state["pods"]] == ["running", "crashed", "running"]
    demo.electors.run(20)
    assert demo.state["answers"] == then["answers"]  # the later one belongs to another branch


def test_without_widgets_it_says_who_says_what(demo: Demo) -> None:
    demo.get()
    bundle: Any = demo._repr_mimebundle_()
    words = (bundle[0] if isinstance(bundle, tuple) else bundle)["text/plain"]
    assert words.splitlines()[:2] == ["pod-a, the leader", 'pod-a: {"name":"pod-a"}']


def test_it_shows_electors_only() -> None:
    with pytest.raises(TypeError, match="shows Electors"):
        Demo(Cluster(3))  # type: ignore[arg-type]


# In the browser


def shown(lab: LabPage, demo: Demo, theme: str = LIGHT) -> None:
    lab.show_widget("course/lessons/kubernetes/static/demo/demo.js", {"seen": demo.state}, theme, 860)


def test_the_page_says_who_answered(lab: LabPage, demo: Demo) -> None:
    shown(lab, demo)
    assert lab.text(".rl-headline") == "No pod has been asked yet."
    for _ in range(2):
        demo.get()
        lab.page.evaluate("state => { model.set('seen', state); }", demo.state)

    assert lab.text(".rd-says") == "Hello from pod-b, not the leader (that is pod-a)."
    assert lab.text(".rl-headline") == "pod-b asked its sidecar for the leader."
    assert lab.text(".rl-caption-reason") == 'The answer was {"name":"pod-a"}.'
    assert lab.page.locator(".rd-strip li").all_text_contents() == ["a★", "b"]
    assert lab.page.locator(".re-pod").first.locator(".re-hat").text_content() == "leads"


def test_its_buttons_are_wishes(lab: LabPage, demo: Demo) -> None:
    shown(lab, demo)
    pod = lab.page.get_by_role("group", name="pod-a")
    lab.button("Reload").click()
    lab.button("Reload").click()  # one at a time
    assert lab.sent() == [{"do": "reload"}]
    lab.kernel_says(type="done")
    for name, wish in (
        ("Kill pod-a", {"do": "crash", "pod": "pod-a"}),
        ("Cut off", {"do": "cut", "pod": "pod-a"}),
        ("Pause 20 s", {"do": "pause", "pod": "pod-a", "seconds": 20}),
    ):
        pod.get_by_role("button", name=name).click()
        assert lab.sent()[-1] == wish
    lab.button("Kill the Raft leader").click()
    assert lab.sent()[-1] == {"do": "crash_server"}
