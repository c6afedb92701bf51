"""A student plays a puzzle of a quiz in a real JupyterLab, and saves with the keyboard."""

import pytest

from browser.driver import expect
from raft_lab.game.personal.puzzle import PersonalPuzzle
from raft_lab.tools.grading.quiz.answers import answer_in
from raft_lab.tools.grading.quiz.secret import Secret
from raft_lab.tools.grading.submissions.notebooks import read_notebook

pytestmark = pytest.mark.browser

CODE = Secret(b"key").sealed(PersonalPuzzle.read("old-leader||ticket:Ben:S2"), "ada", 1)


def test_the_shortcut_saves_a_solution_while_the_focus_is_in_the_game(open_notebook):
    notebook = open_notebook(f'from raft_lab.course import quiz_puzzle\n\nquiz_puzzle(moves="", code="{CODE}")')
    game = notebook.page.locator(".rl-game")
    game.locator('[data-move="timer S2"]').click()
    expect(game).to_contain_text("Still to do")
    game.locator("[data-customer=Ben]").click()
    game.locator("[data-place=S2]").click()
    expect(game).to_contain_text("Solved. Save the notebook")

    game.focus()
    with notebook.page.expect_response(lambda response: response.request.method == "PUT" and ".ipynb" in response.url):
        notebook.page.keyboard.press("ControlOrMeta+s")

    assert answer_in(read_notebook(notebook.path), 1).lines == ["timer S2, Ben to S2"]
