"""On the site, too, the verdicts of lesson 06 show the student's lines at work."""

import pytest

import needs
from browser.driver import expect
from raft_lab.course.declarations.graded import GRADED
from website import live
from website.reader import PATIENCE_MS, Bench

pytestmark = pytest.mark.nightly


@pytest.fixture
def live_site(tmp_path):
    needs.package("deno")
    return live.build(tmp_path / "site", ["06"], live.LESSONS, repository="")


def test_the_store_runs_in_the_workbench_and_races_are_drawn_beside_the_code(open_page):
    page = open_page("06-etcd.html")
    store, counter = (Bench(page, GRADED[task].cell) for task in ("revisions", "increment"))
    store.write(GRADED["revisions"].solution)
    store.run()
    expect(store.root.locator(".rl-wb-code")).to_contain_text("for op in ops", timeout=PATIENCE_MS)

    for body, waiting in [('yield Put(key, "1")', "yield Put"), (GRADED["increment"].solution, "yield Range")]:
        counter.write(body)
        counter.run()
        expect(counter.root.locator(".rl-wb-row:has-text('waits here')")).to_contain_text(waiting, timeout=PATIENCE_MS)
