"""A presenter's remote tells each widget's story, one thing per press, and then leaves the widget at either end."""

from collections.abc import Iterator

import pytest

from browser.driver import Page, expect
from raft_lab import Cluster, examine, play
from raft_lab.course import practice
from raft_lab.course.examining.examination import picture_for
from raft_lab.course.lessons.relatives.pictures.pair import side_by_side
from raft_lab.course.lessons.relatives.pictures.quorum_grid import quorum_grid
from raft_lab.course.scenes import clients, incident, kubernetes, replication, tour
from raft_lab.view.widget import Widget
from view.gallery import Shown

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("fast_animations")]

MOST_PRESSES = 60
ADD_NEIGHBOURS = """() => {
  for (const place of ["afterbegin", "beforeend"]) {
    const neighbour = Object.assign(document.createElement("div"), { className: "rl-screen" });
    neighbour.requestFullscreen = async () => void (window.hasLeft = true);
    document.body.insertAdjacentElement(place, neighbour);
  }
}"""


class Talk(Shown):
    """A widget that fills the screen, between two neighbours."""

    def __init__(self, page: Page, widget: Widget) -> None:
        super().__init__(page, widget)
        self.click(page.get_by_role("button", name="Full screen"))
        expect(self.root).to_have_attribute("data-full-screen", "true")
        page.evaluate(ADD_NEIGHBOURS)

    @property
    def caption(self) -> str:
        return " ".join(" ".join(self.root.locator(".rl-caption").all_inner_texts()).split())

    def leaves_with(self, key: str) -> bool:
        """Press a key, and return whether a neighbour gets the screen. The kernel does not answer yet."""
        self.page.evaluate("window.hasLeft = false")
        self.page.keyboard.press(key)
        return self.page.evaluate("hasLeft")

    def captions(self, key: str) -> list[str]:
        """Press a key until a neighbour gets the screen, and return the caption before each press."""
        captions = []
        for _ in range(MOST_PRESSES):
            captions.append(self.caption)
            if self.leaves_with(key):
                return captions
            self.settle()
        raise AssertionError(f"{key} never leaves the widget")


@pytest.fixture
def projector(blank_page: Page) -> Iterator[Page]:
    blank_page.set_viewport_size({"width": 1280, "height": 720})
    yield blank_page
    blank_page.evaluate("document.fullscreenElement && document.exitFullscreen()")


@pytest.mark.at_night(4)
@pytest.mark.sample(2)
@pytest.mark.parametrize(
    ("scene", "ending"),
    [
        (tour.two_majorities, "S3 would have to vote twice."),
        (tour.memory_and_disk, "the same seats as the whole log"),
        (tour.the_same_crash_twice, "Two tickets. One seat."),
        (kubernetes.the_leader_is_cut_off, "2 + 10 is less than 15."),
        (kubernetes.a_pause_uses_up_the_gap, "a pause that is too long."),
        (replication.a_little_later, "S5 still erases Ben’s order, but he has no ticket yet"),
        (kubernetes.the_fence, "The printer refuses pod-a"),
        (replication.why_one_comparison_is_enough, "identical up to entry 3."),
        (lambda: play(3), "no customer is cheated."),
    ],
)
def test_each_press_tells_something_new_and_can_be_taken_back(projector: Page, scene, ending: str) -> None:
    talk = Talk(projector, scene())

    story = talk.captions("PageDown")

    assert ending in story[-1]
    assert len(set(story)) == len(story)
    assert talk.captions("PageUp") == story[::-1]
    assert talk.captions("PageDown") == story


@pytest.mark.at_night(5)
@pytest.mark.sample(1)
@pytest.mark.parametrize(
    "scene",
    [
        lambda: quorum_grid(2),
        lambda: side_by_side({"one": Cluster(3), "other": Cluster(3)}),
        lambda: practice(seed=1),
        lambda: picture_for(examine("5 6 7 / 5 8 / 5 8")),
        clients.a_reply_reaches_s1,
        incident.checkout_hangs,
        incident.the_mailer_reconnects,
        kubernetes.the_demo_of_the_talk,
        kubernetes.three_pods_and_a_printer,
        lambda: play(16),
        play,
    ],
)
def test_the_remote_leaves_a_widget_at_both_ends(projector: Page, scene) -> None:
    talk = Talk(projector, scene())
    assert talk.captions("PageDown")
    assert talk.captions("PageUp")


@pytest.mark.sample(1)
@pytest.mark.parametrize("scene", [kubernetes.three_pods_and_a_printer, lambda: play(3)])
def test_presses_wait_for_a_slow_kernel(projector: Page, scene) -> None:
    talk = Talk(projector, scene())
    assert not any(talk.leaves_with(key) for key in ("PageDown", "PageDown", "PageUp", "PageDown"))
    assert projector.evaluate("model.sent.length") == 1


def test_a_puzzle_does_not_hold_up_the_talk(projector):
    talk = Talk(projector, Cluster(3).lab(goal=lambda cluster: cluster.leader == "S2"))

    assert talk.leaves_with("PageDown")


def test_a_lab_without_a_story_does_not_hold_up_a_talk_that_has_led_to_it(projector):
    talk = Talk(projector, Cluster(3).lab())
    talk.root.evaluate(
        "(root, html) => root.parentElement.insertAdjacentHTML('beforebegin', html)",
        "<div class=prose><h2>Title</h2></div>",
    )
    projector.keyboard.press("PageUp")
    expect(talk.root.locator(".rl-slide")).to_have_text("Title")
    projector.keyboard.press("PageDown")

    assert talk.leaves_with("PageDown")
