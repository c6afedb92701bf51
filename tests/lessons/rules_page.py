"""Write the page of all rules from the catalogue: `python -m lessons.rules_page` in `tests`."""

import nbformat

from lessons.cells import COURSE
from lessons.originals import STORED
from raft_lab.course.clauses.catalogue import course_rules
from raft_lab.course.pictures.strips.strip import strips_of

PAGE = STORED / "manual" / "course-rules.md"
INTRODUCTION = """\
# All rules of the course

This list collects the rules of lessons 01 to 07, so it gives their answers away. To revise, read a rule, and explain \
what goes wrong without each of its parts. Its lesson has the whole argument. A sign such as §5.2 names a section of \
[the Raft paper](https://raft.github.io/raft.pdf).

`course.rule` takes each name in the tables below, and shows its run. `course.run_of` hands that run over to \
you, if a lab can show it. To strike out a clause of Raft in your own cluster, pass that name to `without`. \
[The reference](reference/rules.md) lists all switches."""


def quotation_of(rule):
    """Return a rule's paragraph. The site finds it by its beginning."""
    return f"**{rule.name}.** {rule.text}" + (f" ({rule.source})" if rule.source else "")


def paragraphs_of(rule):
    yield quotation_of(rule)
    yield f"> *Without it:* {rule.without}"
    rows = [
        f"| `{rule.name_of(clause)}` | {clause.words} | {strips_of(rule, clause).struck.headline} {clause.reason} |"
        for clause in rule.clauses
    ]
    yield "\n".join(["| clause | its words | without it |", "|---|---|---|", *rows])


def rules_page():
    paragraphs = [INTRODUCTION]
    for lesson in COURSE:
        number = lesson.name[:2]
        title = nbformat.read(lesson, as_version=4).cells[0].source.splitlines()[0]
        paragraphs += [f"#{title.replace(' ·', '')}", f"These rules are from [lesson {number}](../{lesson.name})."]
        paragraphs += [
            paragraph for rule in course_rules() if rule.lesson == number for paragraph in paragraphs_of(rule)
        ]
    return "\n\n".join(paragraphs) + "\n"


if __name__ == "__main__":
    PAGE.write_text(rules_page(), encoding="utf-8")
