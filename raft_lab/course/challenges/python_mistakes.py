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
_BYTES = "A value from etcd is bytes, and bytes never equal a str. Call .decode() on the value before you compare it."
_TEXT = r"""(pod\.name\b(?!\.)|(?<![\w"'])("[^"]*"|'[^']*')(?!\.))"""


def advice_on(answer: object) -> str:
    """Return a sentence about the first line with such a mistake, or ''."""
    for code in student_code(answer).codes.values():
        numbers = {line - back for _, _, line in code.co_lines() if line for back in (0, 1)}  # `global` runs no code
        lines = {n: linecache.getline(code.co_filename, n).partition("#")[0].strip() for n in sorted(numbers)}
        patterns = {_bytes_compared_with_text("\n".join(lines.values())): _BYTES, **_ADVICE}
        for number, text in lines.items():
            for pattern, advice in patterns.items():
                if re.match(pattern, text):
                    return f"Also look at line {number}. {advice}"
    return ""


def _bytes_compared_with_text(source: str) -> str:
    """Return a pattern for a line that compares a str with a key's value, or with a variable that has only that."""
    variables = re.findall(r"^(\w+)(?:, \w+)? = [^,\n]*\.value(?:,|$)", source, re.MULTILINE)
    undecoded = [rf"\b{name}" for name in variables if f"{name} = {name}.decode(" not in source]
    value = "(" + "|".join([r"\.value", *undecoded]) + r")\b(?![.(])"
    return rf".*({value} *([=!]=|(not )?in [(\[{{]) *{_TEXT}|{_TEXT} *[=!]= *[\w.\[\]]*{value})"
