"""The lecture shows the class's frequent mistakes, and names nobody."""

from dataclasses import replace

import pytest

from raft_lab.tools.grading.reporting.lecture import lecture_page
from raft_lab.tools.grading.reporting.misconceptions import misconceptions
from raft_lab.tools.grading.results import TOO_LATE, Mark, Result, Results

ONCE = "A server votes only once per term."
OLD_LOG = "A server refuses a candidate with an older log."
CODE = """\
class Mine(REQUEST_VOTE.base):
    def on_request_vote(self, m):
        self.voted_for = m.src
"""


def wrong(rule=ONCE, source=CODE, **fields):
    mark = Mark("request-vote", 0, 5, passed=False, summary="Two leaders.", rule=rule, source=source, code=source)
    return replace(mark, notebook="01.ipynb", property="Election Safety", **fields)


def class_of(**marks):
    return Results(tuple(Result(name, key=name, marks=(mark,)) for name, mark in marks.items()))


def test_mistakes_are_grouped_by_their_rule_and_not_by_their_harm():
    results = class_of(Ada=wrong(OLD_LOG), Ben=wrong(), Cleo=wrong(), Dan=wrong(summary=TOO_LATE))
    assert [(one.rule, list(one.marks)) for one in misconceptions(results)] == [
        (ONCE, ["Ben", "Cleo"]),
        (OLD_LOG, ["Ada"]),
    ]


def test_a_mistake_of_one_student_gets_no_slide():
    page = lecture_page(class_of(Zelda=wrong(OLD_LOG), Ben=wrong(), Cleo=wrong()), "Homework 1")
    assert "self.voted_for = m.src" in page
    assert ONCE in page
    assert OLD_LOG not in page


@pytest.mark.parametrize(
    "signature",
    [
        "# by Zelda",
        '"""Zelda wrote this."""',
        'print("Zelda was here")',
        "zeldas_vote = m.src",
        "self.ZeldaSaysYes = True",
        'assert m.src, f"ask Zelda about {m}"',
        "student_number = 4471123",
        "def helper(zelda=1): pass",
        "import zelda_helpers",
        "import math as zelda",
        "self.helper(zelda=1)",
        "zelda_helper(m)",
        "m.zelda",
        "global zelda",
        "try: pass\n        except KeyError as zelda: pass",
    ],
)
def test_no_word_of_the_authors_own_is_shown(signature):
    signed = wrong(source=f"{CODE}        {signature}\n")
    page = lecture_page(class_of(Zelda=signed, Ben=signed), "Homework 1")
    assert "self.voted_for = m.src" in page
    assert "zelda" not in page.lower()
    assert "4471123" not in page


def test_a_line_that_friends_share_names_none_of_them():
    signed = wrong(source=f'{CODE}        ZELDA_team = bokafor = "Li Wu", 4471123\n')
    page = lecture_page(class_of(**dict.fromkeys(["Zelda", "Ben Okafor", "Li Wu"], signed)), "Homework 1")
    assert "name_1 = name_2 = (&#39;…&#39;, ...)" in page


@pytest.mark.parametrize("line", ["self.wait(m.term * 1000000)", "log.extend(m.entries)", "count = [m].count(m)"])
def test_the_code_keeps_its_meaning(line):
    answer = wrong(source=f"{CODE}        {line}\n")
    assert line in lecture_page(class_of(Zelda=answer, Ben=answer), "Homework 1")


def test_a_harmless_habit_is_listed_but_gets_no_slide():
    habit = wrong(summary="It is safe.\nRemark: It refuses a repeated request.", passed=True)
    results = class_of(Zelda=habit, Ben=habit)
    assert [(len(one.marks), one.has_passed) for one in misconceptions(results)] == [(2, True)]
    assert lecture_page(results, "Homework 1") == ""


def test_an_answer_is_not_shown_if_its_verdict_quotes_the_author():
    signed = wrong(source=f'{CODE}        self.role = "Zelda"\n', summary="The role is 'Zelda'.")
    assert lecture_page(class_of(Zelda=signed, Ben=signed), "Homework 1") == ""
