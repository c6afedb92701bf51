"""Give each rule on the page of all rules its card.

The card takes the place of the rule's paragraph once `static/manual/rule_cards.js` has loaded it. So the search, and a
reader without scripts, still find the words. A card brings all its strips, and this page never starts Python.
"""

import re

from raft_lab import course
from raft_lab.base.lessons_folder import MANUAL
from raft_lab.course.clauses.catalogue import CourseRule, course_rules
from raft_lab.tools.website.content.prose import Prose
from raft_lab.tools.website.site import Site, recorded

PAGE_OF_ALL_RULES = f"{MANUAL}/course-rules.md"


def with_cards(site: Site, text: str) -> str:
    """Write the cards' data, and return the page's HTML with a place for each card."""
    previous_lesson = ""
    for rule in course_rules():
        beginning = Prose({}).to_html(f"**{rule.name}.**").partition("</p>")[0]
        paragraph = re.search(f"{re.escape(beginning)}.*?</p>", text, re.DOTALL)
        if paragraph:
            # An open card shows what the others can do, and has the button for full screen with which a talk begins.
            path = _write_card(site, rule, is_open=rule.lesson != previous_lesson)
            place = f'<div class="cell rule-card" data-recorded="{path}"><div class="prose">{paragraph[0]}</div></div>'
            # The card interrupts the page's prose, whose styles must not reach into a widget.
            text = text.replace(paragraph[0], f'</div>{place}<div class="prose">')
            previous_lesson = rule.lesson
    # A talk stops at each quotation, but "Without it" would only repeat the card before it.
    return text.replace("<blockquote>", '<div class="rule-harm">').replace("</blockquote>", "</div>")


def _write_card(site: Site, rule: CourseRule, *, is_open: bool) -> str:
    """Write a card that does not offer the lab, and return the path of its file."""
    card = course.rule(rule.name_of(rule.clauses[0]) if is_open else rule.name)
    card.data = card.data | {"clauses": [clause | {"has_lab": False} for clause in card.data["clauses"]]}
    return site.add_outputs(recorded(card))
