"""Collect the rules of lessons 01 to 07 on one page: `python -m lessons.rules_page` in `tests`.

A rule is a quotation that begins with its bold name. A lesson's closing table may say what goes wrong without it.
"""

import re

import nbformat

from lessons.cells import COURSE
from lessons.originals import STORED

PAGE = STORED / "manual" / "course-rules.md"
RULE = re.compile(r"(?m)^> \*\*(?P<name>[^*]+)\.\*\* .*$")
ROW = re.compile(r"(?m)^\| (.+?) \| (.+?) \|$")
INTRODUCTION = """\
# All rules of the course

This list collects the rules of lessons 01 to 07, so it gives their answers away. To revise, read a rule, and explain \
what goes wrong without each of its parts. Its lesson has the whole argument. A sign such as §5.2 names a section of \
[the Raft paper](https://raft.github.io/raft.pdf)."""


def section_of(cells, file_name):
    """Return the paragraphs for one lesson."""
    texts = [cell.source for cell in cells if cell.cell_type == "markdown"]
    closing = "".join(cell.source for cell in cells if cell.id.endswith("-revise"))
    harms = {name.strip("*"): harm for name, harm in ROW.findall(closing)}
    title = texts[0].splitlines()[0].removeprefix("# ").replace(" ·", "")
    paragraphs = [f"## {title}", f"These rules are from [lesson {file_name[:2]}](../{file_name})."]
    for rule in RULE.finditer("\n".join(texts)):
        harm = harms.get(rule["name"])
        paragraphs.append(rule[0].removeprefix("> "))
        if harm:
            paragraphs.append(f"> *Without it:* {harm}")
    return paragraphs


def rules_page():
    sections = [section_of(nbformat.read(lesson, as_version=4).cells, lesson.name) for lesson in COURSE]
    return "\n\n".join([INTRODUCTION, *(paragraph for section in sections for paragraph in section)]) + "\n"


if __name__ == "__main__":
    PAGE.write_text(rules_page(), encoding="utf-8")
