"""A question that is put together wrongly says so at once, and not when a lab shows it."""

import pytest

from raft_lab.view.questions import Decision, Option, Question

pytestmark = pytest.mark.slow


def test_answers_are_options():
    with pytest.raises(TypeError, match="each answer is an Option"):
        Question("Who wins?", ("S1", "S2"))


def test_a_bare_function_is_no_decision():
    with pytest.raises(TypeError, match="is a Decision"):
        Question("Who wins?", (Option("S1", True, "It is first."),), lambda cluster: cluster.step())


@pytest.mark.parametrize("arguments", [(None,), (print, 2), (print, "S1", "2")])
def test_a_decision_needs_a_function_a_name_and_a_number(arguments):
    with pytest.raises(TypeError, match="a decision looks like"):
        Decision(*arguments)
