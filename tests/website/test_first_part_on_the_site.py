"""A student plays an assigned first part on the site, and hands in its download."""

import pytest

import needs
from browser.notebook import LAPTOP
from browser.practising import decide
from grading.term_files import lines_of, succeed
from website import live
from website.test_progress_journey import Tab

pytestmark = [pytest.mark.browser, pytest.mark.nightly]


def test_a_download_gets_its_points_once_the_shift_is_finished(browser, tmp_path):
    needs.package("deno")
    succeed("assign", tmp_path / "prep", "--lessons", "01", "--part", 1)
    site = live.build(tmp_path / "site", lessons=tmp_path / "prep" / "students")
    with (
        live.serving(site) as server,
        browser.new_context(viewport=LAPTOP, reduced_motion="reduce", service_workers="block") as context,
    ):
        context.set_default_timeout(90_000)
        tab = Tab(context, f"{server.address}01-leader-election.html")
        shift = tab.scroll_to("shift", "l1-shift-voter")
        for student, decisions in (("halfway", 3), ("finished", 5)):
            for _ in range(decisions):
                decide(shift, tab.shift_data, is_right=True)
            tab.download(tmp_path / "in" / f"{student}.ipynb")

    assert "wait" not in succeed("grade", tmp_path / "prep", tmp_path / "in")
    points = {row["student"]: row["points"] for row in lines_of(tmp_path / "prep" / "grades.csv")}
    assert points == {"finished": "2", "halfway": "0"}
