"""A card shows code letter for letter, and sets off only what Python takes for a keyword or a comment."""

import re
from html import unescape

from raft_lab.course.exercises.feedback.coloured_code import code_as_html

CODE = r'''
    def vote(self, m):
        """Grant it,

        if a < b."""
        reason = "say \" if # not"
        match m:  # <b>
            case None:
                return m is not reason'''


def test_each_line_keeps_its_text() -> None:
    rows = re.findall(r"<div [^>]*>(.*?)</div>", code_as_html(CODE))
    assert [unescape(re.sub(r"</?span[^>]*>", "", row)).rstrip() for row in rows] == CODE.split("\n")
    assert "<b>" not in "".join(rows)


def test_keywords_and_comments_are_set_off_but_nothing_in_a_string() -> None:
    spans = re.findall(r"<span [^>]*>(.*?)</span>", code_as_html(CODE))
    prose = ['"""Grant it,', 'if a &lt; b."""']
    assert spans == ["def", *prose, "match", "# &lt;b&gt;", "case", "None", "return", "is", "not"]
