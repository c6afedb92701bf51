"""The links that lead to a level, and challenge a friend."""

import random
from dataclasses import replace

import pytest

from raft_lab.game import LEVELS, Level, Play
from raft_lab.game.links import MAX_LINK_CHARS, MAX_MOVES_IN_LINK, BadLink, link_to, read_link

pytestmark = pytest.mark.slow

SHARED_LINKS = {
    "0;v1t1s11e2s22": "tear S1, Ben to S1, timer S2, Cleo to S2",
    "2;v1t1e2s12s21": "tear S1, timer S2, Ben to S2, Noor to S1",
    "4;v1s11r2r3e2s22": "Ben to S1, restart S2, restart S3, timer S2, Cleo to S2",
    "7;v1t23s11h1e2s22": "tear S2 S3, Ben to S1, S1 moves house, timer S2, Cleo to S2",
    "8;v1t1s11e2s22js31e1": "tear S1, Ben to S1, timer S2, Cleo to S2, join, Dan to S1, timer S1",
    "10;v1c23e2p0e3s12s23": "cut S2-S3, timer S2 pause 0, timer S3, Ben to S2, Cleo to S3",
    "13;v1t3s11jl2e2s22": "tear S3, Ben to S1, join, late S2, timer S2, Cleo to S2",
    "14;v1e1e1p6t1s23e3": "timer S1, timer S1 pause 6, tear S1, Cleo to S3, timer S3",
    "15;v1t13s11e1s22d21": "tear S1 S3, Ben to S1, timer S1, Cleo to S2, S2 dismisses S1",
}
"""People have sent such links to each other, so they must keep their meaning."""
FIRST_WIN = "0;v1t1s11e2s22"


def line_behind(link: str) -> str:
    win = read_link(link).win
    assert win is not None
    return win.line


@pytest.mark.parametrize("link", SHARED_LINKS)
def test_a_link_that_was_shared_keeps_its_moves(link: str) -> None:
    assert line_behind(link) == SHARED_LINKS[link]


@pytest.mark.parametrize("level", LEVELS[:-1], ids=lambda level: level.number)
def test_each_level_has_a_link_of_letters_and_digits(level: Level) -> None:
    link = link_to(Play(level, level.solution))
    assert link.replace(";", "", 1).isalnum()
    assert (read_link(link).level, line_behind(link)) == (level, level.solution)


def test_a_link_can_name_only_a_level() -> None:
    assert read_link("16") == (LEVELS[16], None)


@pytest.mark.parametrize(
    "sent", ["0%3Bv1t1s11e2s22", "0;V1T1S11E2S22", f"{FIRST_WIN}).", f"{FIRST_WIN}%20", f"{FIRST_WIN}!"]
)
def test_a_link_survives_what_chat_programs_do_to_it(sent: str) -> None:
    assert line_behind(sent) == LEVELS[0].solution


def test_a_link_that_is_cut_within_its_moves_is_refused() -> None:
    for length in range(len("0;v"), len(FIRST_WIN)):
        with pytest.raises(BadLink, match="damaged or incomplete"):
            read_link(FIRST_WIN[:length])


@pytest.mark.parametrize(
    ("link", "message"),
    [
        ("3;v1t1s11e2s22", "damaged"),  # these moves win only level 0
        ("0;v0t1s11e2s22", "damaged"),
        ("0;v1t1s11e2s22j", "damaged"),
        ("0;v1t1p0s11e2s22", "damaged"),
        ("0;v1" + "e1" * MAX_MOVES_IN_LINK + "t1s11e2s22", "damaged"),
        ("<img src=x>", "damaged"),
        ("17", "no level"),
        ("0;v2t1", "later version"),
        ("0;v2:another-format", "later version"),
        ("0;v1" + "j" * MAX_LINK_CHARS, "too long"),
    ],
)
def test_a_bad_link_gets_a_short_message(link: str, message: str) -> None:
    with pytest.raises(BadLink, match=message):
        read_link(link)


def test_a_garbled_link_is_refused_or_really_wins() -> None:
    dice = random.Random(1)
    for link in list(SHARED_LINKS) * 10:
        place = dice.randrange(len(link))
        try:
            win = read_link(link[:place] + dice.choice("0123;pvgjst%é") + link[place + 1 :]).win
        except BadLink:
            continue
        assert win is None or win.won


def test_only_a_short_win_of_our_own_levels_has_a_link() -> None:
    level = LEVELS[0]
    longest = "timer S1, " * (MAX_MOVES_IN_LINK - 4) + level.solution
    assert line_behind(link_to(Play(level, longest))) == longest
    assert link_to(Play(level, f"timer S1, {longest}")) == ""
    assert link_to(Play(level, "tear S1")) == ""
    assert link_to(Play(replace(level, number=None), level.solution)) == ""
