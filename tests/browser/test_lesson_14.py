"""Lesson 14 in a real JupyterLab, as a student works through it."""

from browser.driver import Page, expect
from browser.jupyter import Jupyter
from browser.walking import Lesson
from course.pages import PLAIN
from raft_lab.course.lessons.answer_cells import between

ANSWER = "l14-raft-answer"


def test_a_student_writes_raft_and_opens_the_shop(page: Page, jupyter: Jupyter) -> None:
    lesson = Lesson(page, jupyter, "14-your-raft")
    draft = lesson.source(ANSWER)
    expect(lesson.lab_in(ANSWER).root.get_by_role("img", name="Stage 1, the voter: failed")).to_be_visible()
    expect(lesson.cell("l14-compare-pages")).to_contain_text("stays closed")

    lesson.rewrite(ANSWER, between(draft, f"{PLAIN}\ndel Raft.on_client_request"))
    expect(lesson.cell(ANSWER)).to_contain_text("Next is stage 3, the leader.")

    lesson.rewrite(ANSWER, between(draft, PLAIN))
    lesson.run_cell("l14-night-lab")
    expect(lesson.lab_in("l14-night-lab").root).to_contain_text("on your code alone")
    lesson.run_cell("l14-compare-pages")
    for title in ("Your page", "Our page"):
        listing = lesson.cell("l14-compare-pages").get_by_role("region", name=title, exact=True)
        expect(listing).to_contain_text("class Raft")
    assert lesson.errors() == []
