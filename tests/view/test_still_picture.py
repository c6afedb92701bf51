"""The picture that Python draws of a cluster, for places without widgets."""

from collections.abc import Callable
from xml.etree import ElementTree

import pytest

from browser.driver import Browser
from raft_lab import Cluster
from raft_lab.sim import scenarios
from raft_lab.view import palette, picture

OUTSIDE_OR_OVERLAPPING = """() => {
  const whole = document.querySelector("svg").getBoundingClientRect();
  const texts = [...document.querySelectorAll("text")].filter((text) => !text.closest("defs"));
  const boxes = texts.map((text) => text.getBoundingClientRect());
  const isOutside = (box) => box.left < whole.left || box.right > whole.right || box.bottom > whole.bottom;
  const overlap = (a, b) =>
    a.left < b.right - 1 && b.left < a.right - 1 && a.top < b.bottom - 5 && b.top < a.bottom - 5;
  const isBad = (box) => isOutside(box) || boxes.some((other) => other !== box && overlap(box, other));
  return texts.filter((_, number) => isBad(boxes[number])).map((text) => text.textContent);
}"""


def words_in(cluster: Cluster) -> list[str]:
    root = ElementTree.fromstring(picture.svg(cluster))
    return [text.text or "" for text in root.iter("{http://www.w3.org/2000/svg}text")]


def led(servers: int | list[str]) -> Cluster:
    cluster = Cluster(servers)
    cluster.timeout(cluster.servers[0])
    cluster.deliver_all()
    return cluster


def with_long_words() -> Cluster:
    cluster = led([f"eu-west-1a-etcd-{number}" for number in range(3)])
    cluster.crash("eu-west-1a-etcd-2")
    for number in range(10):
        cluster.propose(f"set {'W' * 40}{number} {'m' * 40}")
        cluster.deliver_all()
    cluster.compact("eu-west-1a-etcd-1")
    return cluster


def in_pieces() -> Cluster:
    cluster = led(25)
    cluster.propose("set x 1")
    servers = list(cluster.servers)
    cluster.partition(servers[:1], servers[1:3], servers[3:11], servers[11:])
    return cluster


def test_two_leaders_have_their_counts_and_one_ticket() -> None:
    cluster = scenarios.two_leaders_one_ticket()
    words = words_in(cluster)
    assert {"2 of 5", "needs 3", "3 of 5", "enough", "partition", cluster.now.sentence.headline} <= set(words)
    assert words.count("SEAT") == 1
    assert palette.ALARM not in picture.svg(cluster)


def test_a_broken_promise_gets_its_stamp() -> None:
    words = words_in(scenarios.sold_twice())
    assert {"SOLD TWICE", "Two tickets. One seat."} <= set(words)
    assert words.count("SEAT") == 2


def test_a_joint_configuration_has_two_groups_and_two_counts() -> None:
    assert {"Old list", "New list", "old: 3 of 3", "new: 1 of 3"} <= set(words_in(scenarios.moving_house()))


def test_a_cut_link_is_named_and_does_not_tear_the_floor() -> None:
    cluster = Cluster(3)
    cluster.cut("S1", "S2")
    words = words_in(cluster)
    assert "Links cut: S1→S2." in words
    assert "partition" not in words


def test_long_names_stay_apart_and_short_logs_say_where_they_end() -> None:
    assert {"…etcd-0", "…etcd-1", "…etcd-2", "ends at entry 1", "snapshot"} <= set(words_in(with_long_words()))


def test_the_picture_is_small_enough_to_be_saved_with_every_lab() -> None:
    assert len(picture.svg(scenarios.two_leaders_one_ticket()).encode()) < 17_000


@pytest.mark.sample(2)
@pytest.mark.parametrize(
    "run", [lambda: Cluster(1), scenarios.sold_twice, scenarios.moving_house, with_long_words, in_pieces]
)
def test_no_words_overlap_or_leave_the_picture(browser: Browser, run: Callable[[], Cluster]) -> None:
    with browser.new_context() as context:
        page = context.new_page()
        page.set_content(picture.svg(run()))
        assert page.evaluate(OUTSIDE_OR_OVERLAPPING) == []
