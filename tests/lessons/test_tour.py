"""The tour stands by itself, and spoils no lesson."""

import re

import nbformat
import pytest

from lessons.cells import LESSONS, TOUR, code_cells, with_its_scenes
from raft_lab.course.scenes import tour
from sim.told import S3

pytestmark = pytest.mark.slow

TEXT = "\n".join(cell.source for cell in nbformat.read(TOUR, as_version=4).cells if cell.cell_type == "markdown")


def questions_of(lesson):
    return {
        name for cell in code_cells(lesson) for name in re.findall(r'"(\d\d-[\w-]+)"', with_its_scenes(cell.source))
    }


def test_it_links_to_each_lesson_of_the_course_and_asks_none_of_their_questions():
    assert [lesson.name for lesson in LESSONS[1:8] if f"({lesson.name})" not in TEXT] == []
    assert questions_of(TOUR) == {"00-two", "00-votes"}
    assert not any(questions_of(TOUR) & questions_of(lesson) for lesson in LESSONS[1:])


@pytest.mark.parametrize(
    ("obey", "ending"),
    [
        (lambda leader, own: leader >= own, "✓ S3 refused S1"),
        (lambda leader, own: not leader < own, "✓"),
        (lambda leader, own: leader == own, "✓ *Your line works, but only because"),
        (lambda leader, own: True, "✗ S3 obeyed"),
        (lambda leader, own: leader <= own, "✗ S3 obeyed"),
        (lambda leader, own: leader > own, "✗ In term 2, your rule *refuses"),
        (lambda leader, own: leader < own, "✗ In term 2, your rule still *obeys the leader of term 1"),
        (lambda leader, own: leader != 1 or own == 1, "✗ In term 3, your rule still *obeys the leader of term 2"),
    ],
)
def test_the_verdict_on_the_readers_line_and_its_run_agree(obey, ending):
    lab = tour.try_rule(obey)
    story = lab.options["tour"]
    for number in range(len(story["moves"])):
        lab._session.receive({"do": "move", "number": number})

    assert story["ending"].startswith(ending)
    buyers = {ticket.customer for ticket in lab.cluster.world.customers.tickets()}
    second_buyer = {"Ben"} if ending == "✗ S3 obeyed" else {"Dan"} if obey(2, 2) else set()
    assert buyers == {"Cleo", *second_buyer}


def test_the_caption_says_that_a_refusing_follower_lacks_the_order():
    lab = tour.try_rule(lambda leader, own: leader > own)
    for number in range(2):
        lab._session.receive({"do": "move", "number": number})
    assert S3.does_not_store(index=4).is_in(lab.cluster.now.sentence)


def test_a_line_without_return_gets_a_message():
    with pytest.raises(TypeError, match="must return True or False, but it returned None"):
        tour.try_rule(lambda leader, own: None)
