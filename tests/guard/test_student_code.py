"""All code that a student's class can run is found, however it is written, and found again after a name has changed."""

from dataclasses import dataclass

import pytest

from raft_lab import Server
from raft_lab.guard.student_code import enclosing_variables, student_code


def first_helper():
    return 1


def second_helper():
    return 2


def test_two_generator_expressions_on_one_line_are_both_followed():
    def answer(items):
        return sum(first_helper() for _ in items) + sum(second_helper() for _ in items)

    assert {first_helper, second_helper} <= set(student_code(answer).functions)


def test_two_lambdas_on_one_line_are_both_examined():
    class WithTable(Server):
        table = (lambda m: m.src, lambda m: m.dst)

    assert {"src", "dst"} <= student_code(WithTable).names


def test_a_variable_of_an_enclosing_function_can_get_another_value():
    helper = first_helper

    def answer():
        return helper()

    assert set(student_code(answer).functions) == {answer, first_helper}
    helper = second_helper
    assert set(student_code(answer).functions) == {answer, second_helper}


def test_a_variable_of_an_enclosing_function_can_get_its_first_value_later():
    def answer():
        return helper()

    assert student_code(answer).functions == (answer,)
    assert enclosing_variables(answer) == {}
    helper = first_helper
    assert set(student_code(answer).functions) == {answer, first_helper}
    assert enclosing_variables(answer) == {"helper": first_helper}


def test_a_class_that_defines_equality_is_examined():
    class Comparable(Server):
        __hash__ = None  # as Python sets it in every class that defines only __eq__

        def __eq__(self, other):
            return self.id == other.id

        def may_campaign(self):
            return first_helper()

    assert first_helper in student_code(Comparable).functions


@pytest.mark.parametrize("frozen", [False, True])
def test_a_callable_that_cannot_be_hashed_is_examined_by_its_class(frozen):
    @dataclass(frozen=frozen)
    class Answer:
        seen: list

        def __call__(self):
            return first_helper()

    assert first_helper in student_code(Answer([])).functions
