"""What some checks and scenes of lessons 07 and 08 tell their reader."""

import json
from pathlib import Path

import pytest

from course.kernel import Kernel
from manual.examples import examples_of
from raft_lab.course.scenes import breaking

pytestmark = pytest.mark.slow

GUIDE = Path(__file__).parents[2] / "lessons" / "manual" / "questions.md"
TRUSTS_THE_LEADERS_CLOCK = """
from raft_lab.course import MAY_TAKE_OVER

def may_take_over(record, observed_at, now):
    return now > record.renew_time_us + record.lease_duration_seconds * 1_000_000

MAY_TAKE_OVER.check(may_take_over)"""


def test_an_elector_that_trusts_the_leaders_clock_is_shown_both_clocks():
    with Kernel() as kernel:
        shown = json.dumps(kernel.run(TRUSTS_THE_LEADERS_CLOCK)["outputs"])
    for fact in ("3,600 s behind", "4_000_000_000 (4,000 s)", "two leaders"):
        assert fact in shown


def test_ravis_test_finds_no_problem_in_a_server_that_lacks_a_rule():
    assert "40 seats sold, 0 problems" in str(breaking.ravis_test("The election restriction"))


def test_the_page_that_a_cell_loads_can_be_edited_and_checked():
    [load] = [each.code for each in examples_of(GUIDE.read_text(encoding="utf-8")) if "%load" in each.code]
    with Kernel() as kernel:
        kernel.run(load)
        forgetful = kernel.shell.rl_next_input.replace('"current_term", "voted_for", "log"', '"current_term", "log"')
        kernel.run(f"{forgetful}\nfrom raft_lab import as_server, fuzz\nfuzz(as_server(Raft), progress=False)")
    assert "one term has two leaders" in kernel.text
