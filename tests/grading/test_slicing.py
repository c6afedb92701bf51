"""What an answer depends on among the statements of a notebook, and what is left out."""

import ast

import pytest

from raft_lab.tools.grading.sandbox.slicing import Slicer


def needed(notebook: str, value: str = "answer") -> list[str]:
    """The statements on which a value at the end of a notebook depends. Cells are separated by empty lines."""
    slicer = Slicer({"REQUEST_VOTE", "Cluster"})
    for number, cell in enumerate(notebook.strip().split("\n\n")):
        slicer.add(number, ast.parse(cell).body)
    found = slicer.needed(ast.parse(value, mode="eval").body, len(slicer.statements))
    return [ast.unparse(statement.node) for statement in found]


@pytest.mark.parametrize(
    "notebook",
    {
        "an item is set": "answer = {}\nanswer['unit'] = 1",
        "a method changes it": "answer = []\nanswer.append(1)",
        "a loop changes it": "answer = 1\nfor _ in range(6):\n    answer *= 10",
        "a loop changes each of several": "other = {}\nanswer = {}\nfor one in (answer, other):\n    one['x'] = 1",
        "a function changes it": "answer = []\n\ndef note(one):\n    answer.append(one)\n\nnote(1)",
        "a function assigns it": "answer = 1\n\ndef begin():\n    global answer\n    answer = 2\n\nbegin()",
        "a decorator registers it": "answer = {}\n\ndef known(f):\n    answer['f'] = f\n\n@known\ndef f():\n    pass",
        "its method is a decorator": "answer = Rules()\n\n@answer.register\ndef f():\n    pass",
        "it is annotated afterwards": "answer = 1\nanswer: int",
        "a star import replaces it": "answer = 1\nfrom math import *",
        "setattr changes it": "class answer:\n    pass\nsetattr(answer, 'limit', 3)",
        "another name for it": "answer = {}\nsame = answer\nsame['x'] = 1",
        "a definition inside a condition": "answer = 1\nif answer:\n    answer = 2",
        "a helper that is defined later": "def answer():\n    return helper()\n\ndef helper():\n    return 1",
    }.items(),
    ids=lambda case: case[0],
)
def test_everything_that_may_change_a_value_is_needed(notebook):
    _, code = notebook
    wanted = [ast.unparse(node) for node in ast.parse(code).body if "other = " not in ast.unparse(node)]
    assert [one for one in needed(code) if "other = " not in one] == wanted


def test_a_builtin_is_not_replaced_by_a_variable_further_down():
    slicer = Slicer(())
    slicer.add(0, ast.parse("answer = max(1, 2)").body)
    slicer.add(1, ast.parse("max = 3").body)
    assert [statement.cell for statement in slicer.needed(ast.Name("answer"), 1)] == [0]


def test_labs_checks_and_replaced_values_are_left_out():
    notebook = """
limit = 1

class answer(REQUEST_VOTE.base):
    broken = True

limit = 2

class answer(REQUEST_VOTE.base):
    limit = limit
REQUEST_VOTE.check(answer)
print(answer.limit)

cluster = Cluster(3, server=answer)
cluster.run(1_000)
cluster.lab()
"""
    assert needed(notebook) == ["limit = 2", "class answer(REQUEST_VOTE.base):\n    limit = limit"]


@pytest.mark.parametrize("lookup", ["globals().get('door')", "'door' in globals()", "locals()['door']"])
def test_looking_up_a_name_defines_no_unknown_names(lookup):
    assert needed(f"door = {lookup}\n\nanswer = unknown") == ["answer = unknown"]


@pytest.mark.parametrize("code", ["globals()['unknown'] = globals().get('a')", "globals().update(a)", "exec(a)"])
def test_a_statement_that_may_define_an_unknown_name_is_needed(code):
    assert needed(f"{code}\n\nanswer = unknown") == [code, "answer = unknown"]
