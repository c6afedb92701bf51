"""The small cell that closes a lesson or its first part: its ticks, the way on, and the whole map behind a fold."""

from dataclasses import replace
from html import escape

from raft_lab.course.folders import folder_of, lesson_folders
from raft_lab.course.progress import folder, look, map_html, places
from raft_lab.course.progress.map_html import Card, Summary

_GAME = next(folder.notebook[:2] for folder in lesson_folders() if folder.outline.get("has_the_game"))
_PROOF = "13"
_ABOUT_LOGS = ("01", "02")  # the lessons whose practice is in that one
_PAGES = {"figure-2.md": "all rules", "glossary.md": "the glossary"}


def draw(lesson: Card, cards: tuple[Card, ...], summary: Summary) -> str:
    """Return the end of a lesson as HTML. `cards` and `summary` are those of the whole map."""
    following = lesson_after(lesson, cards)
    button = look.button(following.address, way_on(following)) if following else ""
    notes = [_more_to_do(lesson, cards), map_html.age_of(summary)]
    return _frame(headline(lesson), lesson, notes, button, cards, summary)


def draw_part_1(lesson: Card, cards: tuple[Card, ...], summary: Summary) -> str:
    """Return the end of a first part as HTML. It leads to the second part, and to the next lesson."""
    buttons = look.button(places.address_of_part_2(lesson.stop.notebook), way_to_part_2(lesson))
    if following := first_part_after(lesson, cards):
        buttons += look.button(following.address, way_past_part_2(following), is_primary=False)
    buttons = f'<div style="display:flex;flex-wrap:wrap;gap:8px">{buttons}</div>'
    return _frame(headline_of_part_1(lesson), part_1_of(lesson), [map_html.age_of(summary)], buttons, cards, summary)


def _frame(title: str, lesson: Card, notes: list[str], buttons: str, cards: tuple[Card, ...], summary: Summary) -> str:
    quiet = "".join(f'<div style="{look.QUIET};margin-top:4px">{note}</div>' for note in notes if note)
    return (
        f'<div class="raft-lab-closing" style="{look.FRAME};padding:10px 16px">'
        '<div style="display:flex;flex-wrap:wrap;align-items:center;gap:8px 16px">'
        f'<div style="flex:1 1 280px"><div style="font-size:16px;font-weight:700">{escape(title)}</div>'
        f"{_items(lesson)}{quiet}{map_html.warnings_of(summary)}</div>{buttons}</div>"
        '<details style="margin-top:6px"><summary style="cursor:pointer">Map of the whole course</summary>'
        f"{map_html.draw(cards, summary)}</details></div>"
    )


def headline(lesson: Card) -> str:
    """Say how far the student is in a lesson."""
    if lesson.possible_points:
        return f"Lesson {lesson.stop.number}: {lesson.points:g} of {lesson.possible_points:g} points"
    return f"End of lesson {lesson.stop.number}"


def headline_of_part_1(lesson: Card) -> str:
    """Say which part ends here."""
    return f"Lesson {lesson.stop.number}: end of part 1"


def part_1_of(lesson: Card) -> Card:
    """Return a lesson with only the tasks of its first part. None of them is extra there."""
    by_name = {item.name: item for item in lesson.stop.items}
    items = tuple(by_name[name] for name in lesson.stop.part_1)
    return replace(lesson, stop=replace(lesson.stop, items=items, extra=()))


def way_to_part_2(lesson: Card) -> str:
    """Return the words that lead from a lesson's first part to its second."""
    return f"Go on to part 2 ({lesson.stop.parts[-1]} min)"


def way_past_part_2(following: Card) -> str:
    """Return the words that lead from a first part straight to the next lesson."""
    return f"Or skip to {following.stop.name}, part 1"


def first_part_after(lesson: Card, cards: tuple[Card, ...]) -> Card | None:
    """Return the student's next lesson of the short course. The capstone would need the second parts."""
    following = lesson_after(lesson, cards)
    return following if following and following.stop.has_two_parts else None


def lesson_after(lesson: Card, cards: tuple[Card, ...]) -> Card | None:
    """Return the student's next lesson of the course. From its last lesson on, that is the capstone."""
    later = [card for card in cards if card.address and card.stop.number > lesson.stop.number]
    return next((card for card in later if not card.stop.is_optional or _has_the_capstone(card)), None)


def _has_the_capstone(card: Card) -> bool:
    return any(item.task and item.task.is_capstone for item in card.stop.items)


def way_on(following: Card) -> str:
    """Return the words that lead to the next lesson. The further lessons have no order, so none of them is next."""
    return f"{'The capstone' if following.stop.is_optional else 'Next'}: {following.stop.name}"


def _items(lesson: Card) -> str:
    """Return the lesson's tasks and goals with their ticks. An open task links to its heading."""
    parts = ""
    for item in lesson.stop.items:
        address = places.address_of(item) if item.task and item not in lesson.done else ""
        parts += (
            '<span style="display:inline-flex;align-items:center;gap:5px">'
            f"{map_html.sign_of(item, lesson)}{look.link(address, escape(lesson.title_of(item)))}</span>"
        )
    return f'<div style="display:flex;flex-wrap:wrap;gap:4px 16px;margin-top:4px">{parts}</div>'


def _more_to_do(lesson: Card, cards: tuple[Card, ...]) -> str:
    """Return links to the levels of the game that lack the lesson's rules, to practice, and to the pages to look up."""
    from raft_lab.game import LEVELS

    addresses = {card.stop.number: card.address for card in cards}
    links = []
    levels = [str(level.number) for level in LEVELS if level.lesson == int(lesson.stop.number)]
    if len(levels) > 1 and addresses[_GAME]:
        links.append(look.link(addresses[_GAME], f"break these rules in levels {', '.join(levels)} of the game"))
    practice = places.address_of_practice(lesson.stop.notebook)
    if not practice and lesson.stop.number in _ABOUT_LOGS:
        practice = places.address_of_practice(folder_of(_PROOF).notebook)
    if practice:
        links.append(look.link(practice, "practise with new logs"))
    home = folder.beside_the_notebooks()
    links += [look.link(page, words) for page, words in _PAGES.items() if home and (home / page).is_file()]
    return f"More: {' · '.join(links)}" if links else ""
