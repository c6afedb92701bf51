"""Write the card's rules into the lessons: `python -m lessons.strips` in `tests`, or with a lesson's number after it.

A text cell with the id `l2-rule-9` gets the strip of rule 9, and `l1-rule-5-6` gets two strips. A strip is a quotation,
so it still stands out on GitHub, which removes its styles. JupyterLab removes CSS variables, so its colours are fixed,
and suit both themes. For a rule that is not on the card, copy a strip and leave out the number. The cell
`l14-stage-2` gets the instructions and the rules for that stage of the capstone.

Without a number, the command also rewrites the quotations in figure-2.md. The rest of that page is written by hand.
"""

import re
import sys

import nbformat

from lessons.cells import LESSONS
from raft_lab.course.capstone.briefs import brief_of
from raft_lab.course.card.contents import contents
from raft_lab.game import LEVELS

FIGURE_2 = LESSONS[0].with_name("figure-2.md")
OPENING = (
    '<blockquote class="rule-strip" style="margin:10px 0;padding:12px 16px 0;border:2px solid #2b83ba;'
    'border-radius:12px;background-color:rgba(43,131,186,0.09)">'
)
BADGE = '<b style="margin-right:4px;padding:2px 8px;border-radius:6px;background-color:#00639b;color:#fff">'


def numbers_in(cell):
    """Return the numbers of the rules that a cell's id asks for."""
    match = re.fullmatch(r"l\d+-rule-(\d+(?:-\d+)*)", cell.id)
    return [int(number) for number in match[1].split("-")] if match else []


def strip(rule):
    """Return the Markdown that states a rule in a lesson."""
    notes = [f"Helps to keep **{rule.keeps}**" if rule.keeps else "Keeps the shop selling", f"Paper, {rule.section}"]
    if level := next((level for level in LEVELS if rule.switch in level.board.without), None):
        notes.append(f"Break it: level {level.number} of the game")
    statement = f"{BADGE}Rule {rule.number}:</b> **{rule.name}.** {rule.exact}"
    return f"{OPENING}\n\n{statement}\n\n{' · '.join(notes)}\n\n</blockquote>"


def strips(numbers):
    """Return the text of a cell that states these rules."""
    return "\n\n".join(strip(contents().rules[number - 1]) for number in numbers)


def instructions(stage):
    """Return the text of a cell that says what to write in a stage of the capstone, and recalls its rules."""
    brief = brief_of(stage)
    parts = [f"- **`{code}`**<br>{duty}" for code, duty in brief.write.items()]
    rules = [f"{BADGE}Rule {rule.number}:</b> {rule.exact}" for rule in brief.rules]
    return "\n\n".join(["\n".join(parts), OPENING, *rules, "</blockquote>"])


def current_text(cell):
    """Return the text that a cell's id asks for, or '' if the cell is written by hand."""
    if match := re.fullmatch(r"l14-stage-(\d)", cell.id):
        return instructions(int(match[1]))
    return strips(numbers_in(cell))


def write_strips(lesson):
    """Bring the strips in the notebook at this path up to date."""
    notebook = nbformat.read(lesson, as_version=4)
    cells = [cell for cell in notebook.cells if current_text(cell)]
    for cell in cells:
        cell.source = current_text(cell)
    if cells:
        nbformat.write(notebook, lesson)


def with_current_quotations(page):
    """Return the text of figure-2.md with the card's words. Each quotation is found by its beginning."""
    card = contents()
    quotations = {
        "**What may go wrong:**": card.may_go_wrong,
        "**What may not:**": card.may_not,
        "**The result.**": f"{card.consistency} {card.progress}",
    }
    for rule in card.rules:
        quotations[f"**Rule {rule.number}:"] = f"{rule.name}.** {rule.exact} ({rule.section})"
    for promise in card.promises:
        quotations[f"**{promise.name}.**"] = f"{promise.exact} (From {promise.rests_on}.)"
    for beginning, rest in quotations.items():
        page, count = re.subn(rf"(?m)^> {re.escape(beginning)}.*", f"> {beginning} {rest}", page)
        assert count == 1, f"figure-2.md needs exactly one quotation that begins with {beginning}"
    return page


if __name__ == "__main__":
    for path in LESSONS:
        if path.name.startswith(tuple(sys.argv[1:]) or ""):
            write_strips(path)
    if not sys.argv[1:]:
        FIGURE_2.write_text(with_current_quotations(FIGURE_2.read_text(encoding="utf-8")), encoding="utf-8")
