"""A wrong counter's race is drawn on lanes, with the line at which each client waits."""

import pytest

from browser.driver import expect
from course.answer_cells import handed_in
from raft_lab.course import INCREMENT
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.lessons.etcd.milestones import _gets_and_puts
from raft_lab.course.pictures.lanes.parts import Bar, Mark, Message
from raft_lab.course.pictures.lanes.programs import Followed
from view.gallery import Shown

pytestmark = pytest.mark.slow

ONCE = """
found = yield Range(key)
count, seen = (int(found.kvs[0].value), found.kvs[0].mod_revision) if found.kvs else (0, 0)
response = yield Txn([mod_revision(key) == seen], [Put(key, str(count + 1))])
"""
IN_A_HELPER = """
def attempt():
    found = yield Range(key)
    count, seen = (int(found.kvs[0].value), found.kvs[0].mod_revision) if found.kvs else (0, 0)
    try:
        return (yield Txn([mod_revision(key) == seen], [Put(key, str(count + 1))])).succeeded
    except Exception:
        return False

while not (yield from attempt()):
    pass
"""


def picture_of(body):
    answer = handed_in(GRADED["increment"], body)
    return INCREMENT._picture_of(INCREMENT.check(answer), answer, 0)


def waiting_line(step):
    return dict(step.turn.listing)[step.turn.waits_at].strip()


def test_a_counter_without_a_retry_is_refused_and_then_ends():
    picture = picture_of(ONCE)
    refused, ended = picture.steps[picture.start :]

    assert (refused.lane, ended.lane, ended.turn.request) == ("c2", "c2", "")
    assert waiting_line(refused).startswith("response = yield Txn")
    assert "count = 0" in refused.turn.variables
    assert refused.turn.request == "txn if mod(visits) = 0 then {put visits 1}"
    assert [(bar.words, bar.look) for bar in picture.parts if isinstance(bar, Bar) and bar.lane == "etcd"] == [
        ("no key", "off"),
        ("1", "harmful"),
    ]


def test_a_write_that_has_timed_out_arrives_after_its_timeout_and_a_helper_shows_its_own_lines():
    picture = picture_of(IN_A_HELPER)
    [timeout] = [part for part in picture.parts if isinstance(part, Mark) and part.words == "timeout"]
    late = next(part for part in picture.parts if isinstance(part, Message) and part.words.startswith("put 1"))

    assert late.begin <= timeout.begin < late.end - 1
    assert waiting_line(picture.steps[1]).startswith("return (yield Txn")


def test_an_endless_counter_is_drawn_but_an_error_keeps_its_listing():
    assert len(picture_of("while True:\n    yield Range(key)").steps) == 40
    assert picture_of("yield Range(key)\n1 / 0") is None


def test_our_own_program_shows_its_request_but_no_lines():
    program = Followed(_gets_and_puts, "visits")
    next(program)

    assert program.turn == ("get visits", (), (), 0, ())


def test_the_keys_and_a_click_choose_the_step(blank_page):
    root = Shown(blank_page, picture_of(ONCE)).root
    line = root.locator(".pic-line[aria-current]")
    expect(line).to_contain_text("yield Txn")

    root.locator(".rl-main").focus()
    for _ in range(3):
        blank_page.keyboard.press("ArrowLeft")
    expect(line).to_contain_text("yield Range")
    expect(root.locator(".pic-code")).to_contain_text("c2 waits")

    root.locator("svg.rl-art").click(position={"x": 60, "y": 100})
    expect(root.locator(".pic-code")).to_contain_text("c1 waits")
