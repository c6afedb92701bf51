"""The election lab in a browser, with a fake kernel."""

from __future__ import annotations

import json
import re
from typing import Any

import pytest

from browser.driver import expect
from raft_lab.kube.api.requests import Delete, Patch
from raft_lab.kube.pods.electors import Electors
from raft_lab.view.elections.frames import ElectionRecording
from raft_lab.view.elections.requests import perform
from view.lab_page import LIGHT, LabPage
from view.test_electors_lab import elected

pytestmark = pytest.mark.browser

SECOND = 1_000_000


class Picture:
    """An election on screen."""

    def __init__(self, lab: LabPage, electors: Electors, css: str = LIGHT, width: int = 1000) -> None:
        self.lab = lab
        self.page = lab.page
        self.electors = electors
        self.recording = ElectionRecording(electors)
        lab.show_widget("elections/electors.js", {"picture": self.recording.whole()}, css, width)

    def told(self) -> None:
        """Let the kernel send its news."""
        self.lab.kernel_says(type="news", news=self.recording.news())
        self.page.wait_for_function("now => { const { dataset } = document.querySelector('.rl-electors'); "
                                    "return dataset.now === now && dataset.shown === now; }",
                                    arg=str(self.electors.now_us))  # fmt: skip

    def look(self, seconds: float) -> None:
        """Click into the timeline, in a run of less than a minute."""
        chart = self.page.locator(".re-lanes")
        window = max(20, self.electors.now_us / SECOND / 0.94)
        chart.click(position={"x": seconds / window * chart.bounding_box()["width"], "y": 5})

    @property
    def sentence(self) -> str:
        return " ".join(self.lab.text(".rl-caption [aria-live]").split())

    def pod(self, name: str) -> Any:
        return self.page.get_by_role("group", name=name, exact=True)

    def hat(self, pod: str) -> str:
        return str(self.pod(pod).locator(".re-hat").text_content())

    def bars(self, what: str) -> int:
        return int(self.page.locator(f".re-bar[data-what={what}]").count())


def paused(fencing: str = "resourceVersion") -> tuple[Electors, float]:
    """A leader that was paused for 30 s and resumed 5 s ago. Also return when it resumed."""
    electors = elected(fencing)
    electors.pause(str(electors.leader), 30)
    electors.run(35)
    return electors, electors.now_us / SECOND - 5


def test_two_workers_at_once_are_said_drawn_and_named(lab: LabPage) -> None:
    electors, woke = paused()
    picture = Picture(lab, electors)
    first, second = sorted(electors.workers)

    old, new = sorted(pod.turn.version for pod in electors.pods.values() if pod.turn)
    refuses = f"The resource refuses the writes of {electors.guarded.rejected[-1].who}."
    assert picture.sentence == f"{first} and {second} work at the same time. {refuses}"
    clash = lab.page.locator('.re-clash[data-what="works"]')
    assert str(clash.locator("text").text_content()).startswith("2 pods work for ")
    assert " worked at the same time, from " in str(clash.locator("title").text_content())
    assert lab.page.locator('.re-lanes .re-mark[data-what="rejected"]').count() == len(electors.guarded.rejected) > 0
    refused = lab.page.locator('.re-mark-text[data-what="rejected"]')
    assert refused.text_content() == f"refused: token {old} is older than {new}"
    assert lab.page.locator('.re-hot[data-what="works"]').count() == 2

    picture.look(woke - 1)
    assert "work at the same time" not in picture.sentence
    assert clash.count() == 0


def test_each_server_of_etcd_shows_its_own_term(lab: LabPage) -> None:
    electors = elected()
    old_leader = str(electors.cluster.leader)
    electors.cluster.crash(old_leader)
    electors.run(5)
    Picture(lab, electors)
    for name, server in electors.cluster.world.servers.items():
        words = "✕ crashed" if name == old_leader else f"term {server.current_term}"
        assert lab.text(f'[data-at="{name}"] .re-server-term') == words


def test_a_jump_to_another_run_ends_the_request_on_screen(lab: LabPage) -> None:
    other_run = ElectionRecording(paused()[0]).whole()
    Picture(lab, elected())
    lab.page.locator('.re-lanes .re-mark[data-what="update"]').last.dispatch_event("pointerdown")
    lab.page.wait_for_selector(".re-packet")
    lab.page.evaluate("picture => model.set('picture', picture)", other_run)
    assert lab.page.locator(".re-packet").count() == 0
    assert lab.page.locator(".rl-caption [aria-live]").get_attribute("aria-live") == "polite"


def test_a_fence_that_refuses_nothing_is_not_said_to_refuse(lab: LabPage) -> None:
    electors = elected("leaseTransitions")
    electors.pause(str(electors.leader), 25)
    electors.run(8)
    electors.ask(Delete("leases", "default", "demo"))  # so the next leader counts from 0 again
    electors.run(20)
    assert Picture(lab, electors).sentence.endswith("The resource accepts the writes of both.")
    working = [span["text"] for span in ElectionRecording(electors).whole()["open"] if span["what"] == "works"]
    assert working == ["token 0", "token 0"]


def test_without_a_majority_of_servers_it_says_that_no_pod_can_take_the_lease(lab: LabPage) -> None:
    electors = elected()
    named = f"Nobody works. The record still names {electors.leader}."
    electors.crash(str(electors.leader))
    electors.run(16)
    for server in electors.cluster.servers[:2]:
        electors.cluster.crash(server)
    electors.run(16)
    picture = Picture(lab, electors)
    assert picture.sentence == f"{named} No pod can take over while etcd cannot store anything."
    waiting = [name for name, pod in electors.pods.items() if pod.lives]
    assert ["cannot take over" in picture.pod(name).inner_text() for name in waiting] == [True, True]


def test_a_new_speed_of_a_clock_does_not_change_the_past(lab: LabPage) -> None:
    electors = elected()
    name = next(name for name in electors.pods if name != electors.leader)
    electors.run(10)
    picture = Picture(lab, electors)
    picture.look(10)
    words = picture.pod(name).locator(".re-note")
    expect(words).to_have_text(re.compile(r"1[0-5]\.. s left"))

    electors.set_clock(name, speed=0.5)
    electors.run(10)
    picture.told()
    expect(words).to_have_text(re.compile(r"2[0-9]\.. s left"))
    picture.look(10)
    expect(words).to_have_text("")
    assert picture.hat(name) == "waits"


def test_before_its_start_a_pod_has_no_buttons(lab: LabPage) -> None:
    picture = Picture(lab, elected())
    lab.page.locator(".rl-electors").press("Home")
    pod = picture.pod("pod-a")
    assert pod.locator(".re-note").inner_text() == "not started"
    assert all(button.is_disabled() for button in [*pod.get_by_role("button").all(), lab.button("Crash leader")])


def test_it_opens_with_the_time_at_which_two_pods_worked(lab: LabPage) -> None:
    electors, woke = paused()
    electors.run(20)
    (overlap,) = electors.overlaps()
    Picture(lab, electors)
    times = f"from {woke:.1f} s to {overlap.end_us / SECOND:.1f} s"
    assert lab.text(".re-lately") == f"{overlap.first} and {overlap.second} worked at the same time, {times}"


def test_a_write_of_another_client_is_drawn_and_named(lab: LabPage) -> None:
    electors = elected()
    place = ("leases", electors.namespace, electors.election)
    electors.ask(Patch(*place, {"spec": {"holderIdentity": "intruder"}}, "merge"))
    electors.run(0.5)  # the servers hear of a commit with the next heartbeat
    picture = Picture(lab, electors)
    titles = lab.page.locator('.re-lanes .re-mark[data-what="other"] title')
    revision = electors.leases[-1].revision
    assert [text[7:] for text in titles.all_text_contents()] == [
        f"kubectl writes intruder into the record (resourceVersion {revision})"
    ]
    assert lab.page.locator('.re-mark-text[data-what="other"]').text_content() == "kubectl"
    assert lab.text(".re-client") == "kubectl"

    electors.ask(Delete(*place))
    electors.run(0.5)  # the servers hear of a commit with the next heartbeat
    picture.told()
    assert "kubectl deletes the record" in titles.all_text_contents()[1]
    assert lab.text(".re-record").endswith("There is no record yet.")


@pytest.mark.tools
def test_the_button_says_pause_while_time_passes_by_itself(lab: LabPage) -> None:
    from raft_lab.tools.serve.live import Live

    electors = elected()
    picture = Picture(lab, electors)
    play = lab.page.locator(".rl-main")
    expect(play).to_have_text("Play")

    with Live(electors.cluster) as live:
        lab.kernel_says(type="news", news=picture.recording.news())
        expect(play).to_have_text("Pause")
        play.click()
        asked = lab.sent("live")
        assert asked == [{"do": "live", "paused": True, "quiet": True}]
        perform(electors, asked[0])
        assert live.paused
        lab.kernel_says(type="news", news=picture.recording.news())
        expect(play).to_have_text("Play")


@pytest.mark.tools
def test_a_live_cluster_cannot_be_changed_in_its_past(lab: LabPage) -> None:
    from raft_lab.tools.serve.live import Live

    electors = elected()
    with Live(electors.cluster, speed=0.01):
        picture = Picture(lab, electors)
        assert lab.button("Back").count() == 0
        picture.look(3)
        assert str(lab.text(".re-lately")).endswith("You are looking at the past. Press Now to go on.")
        assert picture.pod("pod-b").get_by_role("button", name="Crash").is_disabled()


def test_the_record_is_that_of_the_time_one_looks_at(lab: LabPage) -> None:
    electors, _ = paused()
    old, new = electors.leases[0].record, electors.leases[-1].record
    assert old
    assert new
    picture = Picture(lab, electors)
    holder = lab.page.locator('.re-record tr:has-text("holderIdentity") .re-field-text')

    assert holder.text_content() == new.holder_identity
    lab.page.get_by_text("All fields of the record").click()
    assert lab.text(".re-key") == "/registry/leases/default/demo"
    assert json.loads(lab.text(".re-value"))["spec"]["leaseTransitions"] == 1

    picture.look(5)
    assert holder.text_content() == old.holder_identity
    assert "5.0 s of" in lab.text(".re-when")

    lab.button("Now").click()
    assert holder.text_content() == new.holder_identity
    picture.look(1.1)
    assert picture.sentence == "Nobody leads yet. There is no record."


def test_whoever_looks_back_is_left_there_until_time_goes_on(lab: LabPage) -> None:
    electors, _ = paused()
    picture = Picture(lab, electors)
    picture.look(5)
    past = picture.sentence
    assert str(lab.text(".re-lately")).endswith("A change here begins a new branch.")

    lab.kernel_says(type="news", news=picture.recording.news())  # the answer to its greeting, late
    lab.wait(400)
    assert picture.sentence == past
    electors.run(1)
    picture.told()
    assert picture.sentence != past
    assert "begins a new branch" not in str(lab.text(".re-lately"))


def test_every_button_is_a_wish(lab: LabPage) -> None:
    electors = elected()
    picture = Picture(lab, electors)
    pod = picture.pod("pod-a")
    assert lab.sent() == [{"do": "hello"}]
    clicks = [
        (lambda: lab.button("Run 10 s").click(), {"do": "run", "seconds": 10}),
        (lambda: lab.button("Next leader").click(), {"do": "until_leader"}),
        (lambda: pod.get_by_role("button", name="Pause").click(), {"do": "pause", "pod": "pod-a", "seconds": 7}),
        (lambda: pod.get_by_role("button", name="Crash").click(), {"do": "crash", "pod": "pod-a"}),
        (lambda: pod.get_by_role("button", name="Cut").click(), {"do": "cut", "pod": "pod-a"}),
        (lambda: pod.get_by_role("combobox").select_option("2"), {"do": "clock", "pod": "pod-a", "speed": 2}),
        (lambda: lab.button("Crash leader").click(), {"do": "crash_server"}),
    ]
    lab.button("More").click()
    lab.page.get_by_role("spinbutton").fill("7")
    for click, wish in clicks:
        click()
        assert lab.sent()[-1] == wish
        picture.told()


def test_a_button_says_what_it_undoes(lab: LabPage) -> None:
    electors = elected()
    picture = Picture(lab, electors)
    electors.crash("pod-a")
    electors.cut("pod-b")
    electors.pause("pod-c", 20)
    electors.cluster.crash(str(electors.cluster.leader))
    picture.told()

    for pod, name, verb in (("pod-a", "Restart", "restart"), ("pod-b", "Mend", "mend"), ("pod-c", "Resume", "resume")):
        button = picture.pod(pod).get_by_role("button", name=name)
        assert not button.get_attribute("title")  # the explanation of the other button
        button.click()
        assert lab.sent()[-1] == {"do": verb, "pod": pod}
        picture.told()
    assert picture.pod("pod-a").get_by_role("button", name="Pause").is_disabled()
    lab.page.get_by_role("button", name="Restart S").click()
    assert lab.sent()[-1] == {"do": "restart_servers"}


def test_a_lost_answer_is_asked_for_again(lab: LabPage) -> None:
    Picture(lab, elected())
    lab.button("Run 10 s").click()
    lab.wait(4500)
    assert lab.sent()[-1] == {"do": "all"}
    assert lab.text(".rl-silent").startswith("The kernel has not answered yet.")
    lab.button("Run 1 s").click()
    assert lab.sent()[-1] == {"do": "run", "seconds": 1}


def test_a_patient_host_gets_no_complaint_and_no_second_request(lab: LabPage) -> None:
    Picture(lab, elected())
    lab.page.evaluate("model.is_patient = true")
    lab.button("Run 10 s").click()
    lab.wait(60_000)
    assert lab.sent()[-1] == {"do": "run", "seconds": 10}
    assert lab.text(".rl-notice") == ""


def test_play_asks_for_one_piece_after_another_until_it_is_stopped(lab: LabPage) -> None:
    electors = elected()
    picture = Picture(lab, electors)
    lab.button("Play").click()
    for _ in range(3):
        lab.page.wait_for_function(
            "n => model.sent.filter(m => m.do === 'run').length > n", arg=len(lab.sent("run")) - 1
        )
        asked = len(lab.sent("run"))
        electors.run(0.5)
        picture.told()
        lab.page.wait_for_function("n => model.sent.filter(m => m.do === 'run').length > n", arg=asked)
    lab.page.locator(".rl-main").click()
    asked = len(lab.sent("run"))
    electors.run(0.5)
    picture.told()
    lab.wait(1000)
    assert len(lab.sent("run")) == asked


def test_keys_work_only_inside_and_fields_keep_theirs(lab: LabPage) -> None:
    electors, _ = paused()
    Picture(lab, electors)
    lab.page.keyboard.press(".")
    assert lab.sent("run") == []
    lab.page.locator(".rl-electors").focus()
    lab.page.keyboard.press(".")
    assert lab.sent()[-1] == {"do": "run", "seconds": 1}
    lab.page.keyboard.press("Home")
    assert lab.page.locator(".rl-electors").get_attribute("data-shown") == "0"
    lab.page.keyboard.press("ArrowRight")
    assert int(lab.page.locator(".rl-electors").get_attribute("data-shown")) > 0
    asked = len(lab.sent())
    lab.button("More").click()
    lab.page.get_by_role("spinbutton").focus()
    lab.page.keyboard.press("t")
    assert len(lab.sent()) == asked


def test_a_refusal_stays_until_something_else_is_asked_for(lab: LabPage) -> None:
    electors = elected()
    picture = Picture(lab, electors)
    lab.button("Next leader").click()
    lab.kernel_says(type="refused", text="pod-a leads and renews its lease")
    picture.told()
    assert lab.text(".rl-alert") == "pod-a leads and renews its lease."
    lab.button("Run 1 s").click()
    assert lab.text(".rl-alert") == ""


def test_without_a_kernel_one_can_look_and_nothing_else(lab: LabPage) -> None:
    electors, _ = paused()
    picture = Picture(lab, electors)
    lab.page.evaluate("model.closed = true")
    lab.button("Run 1 s").click()
    assert lab.button("Run 1 s").is_disabled()
    assert picture.pod("pod-a").get_by_role("button", name="Crash").is_disabled()
    picture.look(5)
    assert "leads, and works" in picture.sentence
    lab.button("Play").click()  # plays what was recorded
    lab.page.wait_for_function("Number(document.querySelector('.rl-electors').dataset.shown) > 5.4e6")
    lab.page.locator(".rl-main").click()


def test_other_pods_are_another_picture(lab: LabPage) -> None:
    electors = elected()
    picture = Picture(lab, electors)
    electors.start("pod-d")
    whole = ElectionRecording(electors).whole()
    lab.page.evaluate("picture => { model.state.picture = picture; model.emit('change:picture'); }", whole)
    assert picture.pod("pod-d").count() == 1
    assert lab.page.locator(".rl-electors").count() == 1


def test_one_who_wants_stillness_sees_the_end_at_once(lab: LabPage) -> None:
    electors = elected()
    picture = Picture(lab, electors)
    electors.run(10)
    lab.kernel_says(type="news", news=picture.recording.news())
    assert int(lab.page.locator(".rl-electors").get_attribute("data-shown")) == electors.now_us


def test_what_a_standby_sees_is_drawn_in_the_row_of_the_api_server(lab: LabPage) -> None:
    electors = elected()
    electors.run(10)
    Picture(lab, electors)

    api_row = lab.page.locator(".re-head", has_text="API server").bounding_box()
    sightings = [mark.bounding_box() for mark in lab.page.locator(".re-lanes .re-mark[data-what=saw]").all()]
    assert sightings
    assert all(api_row["y"] <= box["y"] <= api_row["y"] + api_row["height"] for box in sightings)
