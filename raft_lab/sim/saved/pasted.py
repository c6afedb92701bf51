"""Find a share line in what people paste: a quoted e-mail, a chat message, or a piece of Python."""

import re

_CLOSING = {'"': '"', "'": "'", "`": "`", "“": "”", "„": "“", "‘": "’", "«": "»"}  # quotation marks, by opening mark
_OPENING = re.compile(f"([{''.join(_CLOSING)}])(?:(?<=```)\\w*)?[\\s>]*\\Z")  # a code block may name its language
_QUOTED = re.compile(r"^[ \t]*(?:>[ \t]*)+", re.MULTILINE)
_LONGEST_INTRODUCTION = 1000  # characters before the line


def line_in(text: str, beginning: str) -> str:
    """Return the line that starts with `beginning`, without white space and without what surrounds it.

    If there is no such line, return the whole text without white space.
    """
    start = text.find(beginning, 0, _LONGEST_INTRODUCTION)
    before, line = text[: max(start, 0)], text[max(start, 0) :]
    if _QUOTED.match(before.rpartition("\n")[2]):
        # Only then: in a line that was merely wrapped, ">" can be part of "S1>S2".
        depth = before.rpartition("\n")[2].count(">")
        line = re.sub(rf"\n(?:[ \t]*>){{1,{depth}}}", "", line)
    line = "".join(line.split())
    if opening := _OPENING.search(before):
        closing = _CLOSING[opening[1]]
        line = re.sub(f"{closing}[+\\\\]?{opening[1]}(?=[^{closing}])(?<!```)", "", line)  # Python joins such strings
        line = line.partition(closing)[0]
    return re.sub(r"(;end=[0-9a-f]+)[.,!?)>*]+\Z", r"\1", line)  # the end of a sentence
