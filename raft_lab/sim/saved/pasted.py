"""Find a share line in what people paste: a quoted e-mail, a chat message, or a piece of Python."""

import re

_CLOSING_MARKS = {'"': '"', "'": "'", "`": "`", "“": "”", "„": "“", "‘": "’", "«": "»"}  # by opening quotation mark
_OPENING_MARK_AT_END = re.compile(
    rf"""
    ([{"".join(_CLOSING_MARKS)}])
    (?:(?<=```)\w*)?   # a block of code may name its language
    [\s>]*\Z
    """,
    re.VERBOSE,
)
_EMAIL_QUOTE = re.compile(r"[ \t]*>")
_PUNCTUATION_AFTER_END = re.compile(r"(;end=[0-9a-f]+)[.,!?)>*]+\Z")
_MAX_INTRODUCTION_CHARS = 1000  # characters before the line


def line_in(text: str, beginning: str) -> str:
    """Return the line that starts with `beginning`, without white space and without what surrounds it.

    If there is no such line, return the whole text without white space.
    """
    start = text.find(beginning, 0, _MAX_INTRODUCTION_CHARS)
    if start == -1:  # not found
        start = 0
    introduction, line = text[:start], text[start:]
    line = _without_email_quotes(line, introduction)
    line = "".join(line.split())
    if opening := _OPENING_MARK_AT_END.search(introduction):
        line = _up_to_closing_mark(line, opening[1])
    return _PUNCTUATION_AFTER_END.sub(r"\1", line)


def _without_email_quotes(line: str, introduction: str) -> str:
    """Remove the ">" after each line break, but only if the first row has them, too.

    In a line that was merely wrapped, a ">" at the beginning of a row can be part of "S1>S2".
    """
    _, _, first_row = introduction.rpartition("\n")
    if not _EMAIL_QUOTE.match(first_row):
        return line
    depth = first_row.count(">")
    return re.sub(rf"\n(?:[ \t]*>){{1,{depth}}}", "", line)


def _up_to_closing_mark(line: str, opening: str) -> str:
    """Return what is inside the quotation marks. Join neighboring strings first, as Python does with "a" "b"."""
    closing = _CLOSING_MARKS[opening]
    between_strings = rf"{closing}[+\\]?{opening}"  # as in "a""b", "a"+"b" and "a"\"b"
    not_three_marks = rf"(?=[^{closing}])(?<!```)"  # three marks in a row end the text instead
    joined = re.sub(between_strings + not_three_marks, "", line)
    return joined.partition(closing)[0]
