"""A request in the election lab: it arrives, the record changes, and then the answer returns."""

from __future__ import annotations

from typing import Any

import pytest

from raft_lab.view.elections.requests import perform
from view.lab_page import LabPage
from view.test_electors_lab import elected
from view.test_electors_lab_js import Picture

pytestmark = pytest.mark.browser

WATCH = """async () => { // let the picture move, 50 ms a frame, and note what is on screen until its requests are gone
  const all = (selector) => [...document.querySelectorAll(selector)];
  const seen = [];
  for (let frames = 0; frames < 2000; frames++) {
    await clock.run(50);
    const moment = {
      words: all(".re-lately")[0].textContent,
      isNew: all(".re-record tr").some((row) => row.textContent === "renewTime0.0 s ago"),
      packets: all(".re-packet").length,
      lost: all("[data-label=lost]").length,
    };
    if (JSON.stringify(moment) !== JSON.stringify(seen.at(-1))) seen.push(moment);
    if (moment.packets === 0 && seen.some(({ packets }) => packets)) return seen;
  }
  throw new Error("no request has come and gone");
}"""


@pytest.fixture(autouse=True)
def _stopped_clock(blank_page: Any) -> None:
    blank_page.evaluate("clock.speed = 0")


def follow(lab: LabPage, picture: Picture, button: str = "Next request") -> list[dict[str, Any]]:
    """Press a button, and return what was on screen until nothing moved any more."""
    lab.button(button).click()
    perform(picture.electors, lab.sent()[-1])
    lab.kernel_says(type="news", news=picture.recording.news())
    return lab.page.evaluate(WATCH)


def test_a_renewal_is_followed_to_the_followers_and_back(lab_in_motion: LabPage) -> None:
    electors = elected()
    picture = Picture(lab_in_motion, electors)
    pod, leader = electors.leader, electors.cluster.leader
    first, second = (server for server in electors.cluster.servers if server != leader)

    moving = [moment for moment in follow(lab_in_motion, picture) if moment["packets"]]

    assert [(moment["words"], moment["packets"], moment["isNew"]) for moment in moving] == [
        (f"{pod} asks the API server to write a new renewTime, unless someone else has written since.", 1, False),
        (f"The API server passes it on to {leader}, the leader of etcd's servers.", 1, False),
        (f"{leader} sends it to its followers, as an entry for their logs.", 2, False),
        (f"{first} and {second} have stored it. With {leader}, that is a majority: the record changes.", 2, False),
        (f"{leader} answers that it is done.", 1, True),
        (f"The API server tells {pod} that it is stored. Its lease starts over.", 1, True),
    ]


def test_a_request_that_does_not_get_through_ends_on_its_way(lab_in_motion: LabPage) -> None:
    electors = elected()
    electors.cut(str(electors.leader))
    seen = follow(lab_in_motion, Picture(lab_in_motion, electors))

    assert [(moment["packets"], moment["lost"]) for moment in seen if moment["packets"]] == [(1, 0), (1, 1)]
    assert seen[-1]["words"] == f"{electors.leader}'s update does not get through."
    assert not any(moment["isNew"] for moment in seen)
