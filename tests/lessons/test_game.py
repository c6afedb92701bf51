"""What lesson 12 says of the game is true."""

import pytest

from lessons.cells import changed, run_alone, source_of
from raft_lab.course.scenes import breaking
from raft_lab.game import LEVELS

pytestmark = pytest.mark.slow


def test_an_extra_tool_lowers_the_par_of_the_readers_own_level():
    assert run_alone(source_of("l12-own-run")).play.level.par == LEVELS[3].par - 1


def test_the_search_misses_the_broken_shop_until_it_gets_the_tools_that_the_text_names(capsys):
    run_alone(source_of("l12-proof-run"))
    assert capsys.readouterr().out.count("no line of up to 5 moves wins") == 2

    run_alone(changed(source_of("l12-proof-run"), 'term",))', 'term",), tools=("cut",), pauses=1)'))
    assert capsys.readouterr().out.count("no line of up to 5 moves wins") == 1


@pytest.mark.parametrize(
    ("scene", "rule"), [(breaking.patch_1, "one vote per term"), (breaking.patch_2, "durable vote")]
)
def test_older_copies_of_lesson_08_get_the_level_with_ravis_patch(scene, rule):
    assert scene().play.level.missing_rule.name == rule
