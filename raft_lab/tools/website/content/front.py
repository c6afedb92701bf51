"""The first page, with the first level of the game and the cards of the lessons, and the page of the whole game."""

import json
from collections.abc import Mapping
from typing import NamedTuple

from raft_lab.course.progress.outline import stops
from raft_lab.game import LEVELS
from raft_lab.tools.website.game_answers import recorded_answers
from raft_lab.tools.website.kernel.widgets import kind_of
from raft_lab.tools.website.site import TEXTS, Site
from raft_lab.view.game.widget import Game

_LESSON_OF_THE_GAME = "12-sell-seat-14-twice"


class Card(NamedTuple):
    """What the first page says about a lesson. For an instructor's own lesson, it knows only the page and the title.

    Attributes:
        page: the name of its page, without ".html".
        title: its heading.
        number: its two digits, which choose its picture.
        sentence: what happens in it.
        duration: about how long it takes, in words.
        ticks: the keys of the ticks that the map of the course shows for it.
        needed: the keys of those that finish it.
        is_optional: whether the course can be finished without it.
    """

    page: str
    title: str
    number: str = ""
    sentence: str = ""
    duration: str = ""
    ticks: tuple[str, ...] = ()
    needed: tuple[str, ...] = ()
    is_optional: bool = False


def write_front_pages(site: Site, titles: Mapping[str, str]) -> None:
    """Write index.html and game.html.

    Args:
        site: the site.
        titles: the titles of its lessons in their order, by the names of their pages.
    """
    recording = json.dumps(recorded_answers(), ensure_ascii=False, separators=(",", ":"))
    game = {"kind": kind_of(Game), "recording": site.add("assets/game-answers.json", recording.encode())}
    safe_or_not = f"{_LESSON_OF_THE_GAME}.html#safe-or-not" if _LESSON_OF_THE_GAME in titles else ""
    cards = cards_for(titles)
    site.write("index", "front.html", game=game, safe_or_not=safe_or_not, cards=cards, level_count=len(LEVELS))
    site.write("game", "game.html", game=game, safe_or_not=safe_or_not, **TEXTS["game"])


def cards_for(titles: Mapping[str, str]) -> list[Card]:
    """Return the cards of some lessons, which are given as in `write_front_pages`."""
    return [_card_of(page, title) for page, title in titles.items()]


def _card_of(page: str, title: str) -> Card:
    for stop in stops():
        if stop.notebook == page:
            sentence = TEXTS["lessons"][stop.number]
            ticks = tuple(item.key for item in stop.items if not (item.task and item.task.is_challenge))
            needed = tuple(item.key for item in stop.needed if item.key in ticks)
            return Card(page, title, stop.number, sentence, stop.duration(), ticks, needed, stop.is_optional)
    return Card(page, title)
