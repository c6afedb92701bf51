"""Write the card's words into the quotations of figure-2.md: `python -m lessons.figure_2` in `tests`.

The rest of that page is written by hand.
"""

import re

from lessons.cells import LESSONS
from raft_lab.course.card.contents import contents

FIGURE_2 = LESSONS[0].with_name("figure-2.md")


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
    FIGURE_2.write_text(with_current_quotations(FIGURE_2.read_text(encoding="utf-8")), encoding="utf-8")
