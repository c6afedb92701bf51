"""Lesson 13 in a real JupyterLab, as a student works through it."""

import re

import pytest

from browser.driver import Locator, Page, expect
from browser.jupyter import Jupyter
from browser.walking import Lesson
from raft_lab.course import practice

pytestmark = pytest.mark.browser


def press(cell: Locator, *names: str) -> None:
    for name in names:
        cell.get_by_role("button", name=re.compile(rf"^{name}\b")).press("Enter")


def test_a_student_stops_a_trick_builds_the_proof_and_practises(page: Page, jupyter: Jupyter) -> None:
    lesson = Lesson(page, jupyter, "13-prove-it")

    tricks = lesson.cell("l13-tricks-picture")
    press(tricks, "One vote per term")
    expect(tricks).to_contain_text("Nobody is asked for a second vote.")
    press(tricks, "A majority elects")
    tricks.get_by_role("switch").press("Space")
    expect(tricks).to_contain_text("Seat 14 is sold twice.")

    lines = lesson.cell("l13-lines-picture")
    for move, times in (("Move down: So the winner", 3), ("Move down: The winner’s log", 3), ("Move up: Suppose", 1)):
        for _ in range(times):
            press(lines, move)
    press(lines, "Check")
    for rules in ([14], [6], [2, 4, 10], [8], [7, 9, 12]):
        press(lines, *(f"Rule {rule}" for rule in rules), "Check")
    expect(lines).to_contain_text("line 5 keeps it true")

    questions = lesson.cell("l13-practice-mixed")
    drill = practice("win")._drills["win"]  # it has the same seed as the kernel's; see tests/conftest.py
    for _ in range(len(drill.traps.owed) - 1):
        drill.add_question()
    press(questions, "Who can win")
    for waiting in drill.waiting:
        terms = [str(term) for row in waiting.problem.shown.rows for term in row.log]
        expect(questions.locator(".pr-row .pr-entry")).to_have_text(terms, timeout=60_000)
        questions.get_by_role("radio").nth(waiting.problem.answer).check()
        press(questions, "Find out", "Next question")
    expect(questions.get_by_role("img", name="finished")).to_be_visible()

    lesson.run_cell("l13-map")
    for goal in ("Practice: who can win", "Find the witness", "Prove Leader Completeness"):
        expect(lesson.cell("l13-map").get_by_title(f"{goal}: done").first).to_be_visible()
    assert lesson.errors() == []
