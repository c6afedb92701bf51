"""The map of the course: what a student has done, and where to continue."""

import time
from collections.abc import Sequence
from dataclasses import replace

from raft_lab.base.browser import on_a_page
from raft_lab.course.exercises.withholding import tasks_in
from raft_lab.course.progress import answers, closing, folder, map_html, outline, places
from raft_lab.course.progress.map_html import Card, Summary
from raft_lab.course.progress.outline import Item, Stop
from raft_lab.course.progress.saving import Achievement, Unusable


class CourseMap:
    """The lessons of the course with your ticks, as they were when `course_map` was called. A notebook displays it.

    Attributes:
        cards: the lessons, in the order of their numbers.
        summary: where to continue, and the totals.
    """

    def __init__(self, cards: Sequence[Card], summary: Summary) -> None:
        self.cards = tuple(sorted(cards, key=lambda card: card.stop.number))
        self.summary = summary

    def __repr__(self) -> str:
        lines = [_line(card) for card in self.cards if not card.stop.is_optional]
        lines += ["Optional:", *(_line(card) for card in self.cards if card.stop.is_optional)]
        return "\n".join([*lines, self.summary.headline, self.summary.totals, *self.summary.warnings])

    def _repr_html_(self) -> str:
        return map_html.draw(self.cards, self.summary)


class _EndOfLesson(CourseMap):
    """The map in its small form, which shows the ticks of one lesson."""

    def __init__(self, cards: Sequence[Card], summary: Summary, lesson: Card) -> None:
        super().__init__(cards, summary)
        self._lesson = lesson

    def __repr__(self) -> str:
        lesson = self._lesson
        lines = _ticks(lesson)
        if following := closing.lesson_after(lesson, self.cards):
            lines.append(closing.way_on(following))
        return "\n".join([closing.headline(lesson), *lines, *self.summary.warnings])

    def _repr_html_(self) -> str:
        return closing.draw(self._lesson, self.cards, self.summary)


class _EndOfPart1(_EndOfLesson):
    """The same for the first of a lesson's two parts."""

    def __repr__(self) -> str:
        lesson = self._lesson
        lines = [*_ticks(closing.part_1_of(lesson)), closing.way_to_part_2(lesson)]
        if following := closing.first_part_after(lesson, self.cards):
            lines.append(closing.way_past_part_2(following))
        return "\n".join([closing.headline_of_part_1(lesson), *lines, *self.summary.warnings])

    def _repr_html_(self) -> str:
        return closing.draw_part_1(self._lesson, self.cards, self.summary)


def _ticks(card: Card) -> list[str]:
    return [f"{'✓' if item in card.done else '·'} {card.title_of(item)}" for item in card.stop.items]


def _line(card: Card) -> str:
    ticks = "".join("✓" if item in card.done else "·" for item in card.stop.items)
    return f"{card.stop.number} {card.stop.title:<20}{ticks}".rstrip()


def course_map(lesson: int | str | None = None, *, part: int | None = None) -> CourseMap:
    """Return a map of the course, with your ticks and points, the minutes of each lesson, and where to continue.

    Your progress is kept in the folder `my_raft` beside the notebooks. The points are those of your own checks; in a
    course, your instructor's grader decides.

    Args:
        lesson: the number of a lesson, such as "01". Then you see only its ticks, and the map is folded.
        part: 1 at the end of that lesson's first part. It then leads to part 2, and to the next lesson.

    Raises:
        ValueError: if there is no such lesson or part.

    Example:
        >>> from raft_lab.course import course_map
        >>> [card.stop.title for card in course_map().cards[:3]]
        ['Start here', 'Leader election', 'Log replication']
        >>> end_of_lesson = course_map("01")  # as in the last cell of lesson 01
    """
    stops = outline.stops()
    addresses = [places.address_of_lesson(stop.notebook) for stop in stops]
    # If no lesson is found, this notebook is a renamed copy, or a preview. Then no lesson is more absent than another.
    cards = [_card(stop, address, any(addresses)) for stop, address in zip(stops, addresses, strict=True)]
    if lesson is None and part is None:
        return CourseMap(cards, _summary(cards))
    card = next((card for card in cards if card.stop.number == str(lesson).zfill(2)), None)
    if card is None:
        raise ValueError(f"there is no lesson {lesson!r}; the lessons are {stops[0].number} to {stops[-1].number}")
    if part not in (None, *range(1, len(card.stop.parts) + 1)):
        raise ValueError(f"lesson {card.stop.number} has no part {part!r}")
    ending = _EndOfPart1 if part == 1 and card.stop.has_two_parts else _EndOfLesson
    return ending(cards, _summary(cards), card)


def _card(stop: Stop, address: str, has_other_lessons: bool) -> Card:
    """Return a lesson with the student's ticks.

    A notebook may lack a challenge, or a goal of an earlier edition. So these are on the card only if they have a tick.
    The same goes for a task with code that the student's copy lacks, because that is older, or an assignment.
    """
    cells = {task for copy in folder.copies_of_lesson(stop.notebook) for task in tasks_in(copy)}
    if any(item.name in cells for item in stop.items):
        lacking = [item for item in stop.items if not answers.is_puzzle(item) and item.name not in cells]
        stop = replace(stop, items=tuple(item for item in stop.items if item not in lacking or _with_a_tick([item])))
    challenges = tuple(item for item in stop.items if item.task and item.task.is_challenge)
    usual = (item for item in stop.items if item not in challenges)
    stop = replace(stop, items=(*usual, *_with_a_tick(challenges + stop.earlier_goals)))
    done = _with_a_tick(stop.items)
    card = Card(stop, done, address, is_absent=has_other_lessons and not address)
    capstone = next((item for item in card.missing if item.task and item.task.is_capstone), None)
    if not (passed := capstone and answers.stages_passed(capstone)):
        return card
    from raft_lab.course.capstone.stages import POINTS_PER_STAGE, STAGES  # a web page loads these only on demand

    return replace(card, stages=tuple(stage.name for stage in STAGES[:passed]), stage_points=POINTS_PER_STAGE * passed)


def _with_a_tick(items: Sequence[Item]) -> tuple[Item, ...]:
    return tuple(item for item in items if isinstance(answers.achieved(item), Achievement))


def _summary(cards: Sequence[Card]) -> Summary:
    counted = [card for card in cards if card.is_begun or not card.is_absent]
    points = sum(card.points for card in counted)
    possible = sum(card.possible_points for card in counted)
    ticks = sum(len(card.done) for card in counted)
    items = sum(len(card.stop.items) for card in counted)
    handlers = outline.handlers().values()
    done = {item.key for card in cards for item in card.done}
    current, following = _where_to_continue(_path(cards))
    return Summary(
        current=current,
        following=following,
        address=places.address_of(current.missing[0]) if current and current.is_begun else "",
        headline=_headline(current, cards),
        totals=f"You have {ticks} of {items} ticks, and {points:g} of {possible:g} points.",
        handlers=(sum(item.key in done for item in handlers), len(handlers)),
        as_of=time.strftime("%d %b %Y, %H:%M").lstrip("0"),
        warnings=_warnings(cards),
    )


def _path(cards: Sequence[Card]) -> list[Card]:
    """Return the lessons of the course. If the student was given only further ones, return those."""
    course = [card for card in cards if not card.stop.is_optional]
    return list(cards) if all(card.is_absent for card in course) else course


def _where_to_continue(cards: Sequence[Card]) -> tuple[Card | None, Card | None]:
    """Return the first unfinished lesson from the furthest one that the student has begun, and the next one after it.

    So an exercise that was skipped comes up again only at the end.
    """
    file = folder.running_notebook()
    running = file.stem if file else ""
    begun = [number for number, card in enumerate(cards) if card.is_begun or card.stop.notebook == running]
    furthest = max(begun, default=0)
    ahead = [card for card in cards[furthest:] if card.is_open]
    if not ahead:
        return next((card for card in cards if card.is_open), None), None
    current, *later = ahead
    is_begun = bool(begun) and current is cards[furthest]
    return current, later[0] if later and is_begun else None


def _headline(current: Card | None, cards: Sequence[Card]) -> str:
    if current is None:
        return _last_headline(cards)
    if not current.is_begun:
        return f"Next: {current.stop.question}"
    left = current.missing
    more = f", and {len(left) - 1} more" if len(left) > 1 else ""
    return f"Still open in lesson {current.stop.number}: “{left[0].title}”{more}"


def _last_headline(cards: Sequence[Card]) -> str:
    if all(card.is_finished or card.stop.is_optional for card in cards):
        return "You have finished the course."
    if any(card.is_open for card in cards):
        return "You have finished lessons 00 to 07, as far as you have them here."
    return "You have finished all lessons that you have here."


def _warnings(cards: Sequence[Card]) -> tuple[str, ...]:
    warnings = []
    if answers.memory.unsaved:
        why = next(iter(answers.memory.unsaved.values()))
        warnings.append(f"Some ticks could not be saved, and may be gone when this kernel stops: {why}.")
    for card in cards:
        missing = (item for item in card.stop.items if item not in card.done)
        warnings += [answers.why_missing(item) for item in missing if isinstance(answers.achieved(item), Unusable)]
    if len(warnings) > 2:
        where = "files" if on_a_page() else f"in {folder.NAME}"
        return (*warnings[:2], f"{len(warnings) - 2} more {where} cannot be used.")
    return tuple(warnings)
