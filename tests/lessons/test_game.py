"""The lessons lead to the levels that lack their rules, and what lesson 12 says of the game is true."""

import re

import nbformat
import pytest

from lessons.cells import LESSONS, code_cells, run_alone
from raft_lab.course.scenes import breaking
from raft_lab.game import LEVELS

pytestmark = pytest.mark.slow

BY_NUMBER = {int(lesson.name[:2]): lesson for lesson in LESSONS}
GAME = BY_NUMBER[12]
CELLS = {cell.id: cell.source for cell in nbformat.read(GAME, as_version=4).cells}


def levels_of(lesson):
    return [level.number for level in LEVELS if level.lesson == lesson]


def numbers_in(text):
    return [int(number) for number in re.findall(r"\d+", text)]


@pytest.mark.parametrize("lesson", sorted(BY_NUMBER.keys() - {0, 12}))
def test_a_lesson_names_the_levels_of_its_rules_and_no_others(lesson):
    text = BY_NUMBER[lesson].read_text(encoding="utf-8")
    named = re.findall(rf"[Ll]evels? ([\d, and]+) of \[the game\]\({GAME.name}\)", text)
    assert numbers_in(" ".join(named)) == levels_of(lesson)


@pytest.mark.parametrize("lesson", sorted({level.lesson for level in LEVELS} - {0}))
def test_one_cell_opens_the_first_of_them_and_offers_the_others(lesson):
    """The cell works even if the student has not been given the game's notebook."""
    [cell] = [cell for cell in code_cells(BY_NUMBER[lesson]) if "raft_lab.play(" in cell.source]
    assert numbers_in(cell.source) == levels_of(lesson)
    assert run_alone(cell.source).play.level is LEVELS[levels_of(lesson)[0]]


def test_the_game_leads_back_to_the_lesson_of_each_level():
    rows = re.findall(r"\]\((\S+\.ipynb)\) \| (.*) \|", CELLS["l12-break"])
    assert {notebook: numbers_in(levels) for notebook, levels in rows} == {
        BY_NUMBER[level.lesson].name: levels_of(level.lesson) for level in LEVELS
    }


def test_an_extra_tool_lowers_the_par_of_the_readers_own_level():
    assert run_alone(CELLS["l12-own-run"]).play.level.par == LEVELS[3].par - 1


def test_the_search_misses_the_broken_shop_until_it_gets_the_tools_that_the_text_names(capsys):
    run_alone(CELLS["l12-proof-run"])
    assert capsys.readouterr().out.count("no line of up to 5 moves wins") == 2

    [tools] = re.findall(r"`(tools=.*?)`", CELLS["l12-proof-why"])
    run_alone(CELLS["l12-proof-run"].replace('term",))', f'term",), {tools})'))
    assert capsys.readouterr().out.count("no line of up to 5 moves wins") == 1


@pytest.mark.parametrize(
    ("scene", "rule"), [(breaking.patch_1, "one vote per term"), (breaking.patch_2, "durable vote")]
)
def test_older_copies_of_lesson_08_get_the_level_with_ravis_patch(scene, rule):
    assert scene().play.level.missing_rule.name == rule
