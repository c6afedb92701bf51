"""Point to a mistake in Python that can make a sound design fail. It is only advice, and never changes a verdict."""

import linecache
import re

from raft_lab.guard.student_code import student_code

_ADVICE = {  # by how the line begins
    r"(Pause|Txn|Put)\(.*\)$|\w+ = WatchCreate\(": "A request or a pause does nothing until you yield it.",
    r"for \w+ in watch:": "To wait for a watch's responses, write (yield watch).",
    r"except( Exception)?( as \w+)?:": "This also hides your own typos. Catch only the errors that you expect.",
    r"global ": "A global variable keeps its value from the check's earlier runs.",
}


def advice_on(answer: object) -> str:
    """Return a sentence about the first line with such a mistake, or ''."""
    for code in student_code(answer).codes.values():
        for number in sorted({line for _, _, line in code.co_lines() if line}):
            for nearby in (number - 1, number):  # `global` runs no code of its own
                text = linecache.getline(code.co_filename, nearby).partition("#")[0].strip()
                for pattern, advice in _ADVICE.items():
                    if re.match(pattern, text):
                        return f"Also look at line {nearby}. {advice}"
    return ""
