"""A student on Binder solves a task, takes the notebooks home, and brings them to a new server."""

import shutil
import sys

import pytest

from browser import binder
from browser.driver import expect
from journeys.bytecode import share_bytecode
from journeys.visits import STORY_OF_THE_SHOP, visiting

pytestmark = [
    pytest.mark.external,
    pytest.mark.skipif(sys.platform != "linux", reason="Binder's environment can be built only on Linux"),
]


def download(visit, file):
    with visit.page.expect_download() as downloading:
        visit.page.locator(".jp-NotebookPanel-toolbar:visible").get_by_text("Download", exact=True).click()
    downloading.value.save_as(file)
    return file


def upload(visit, file):
    with visit.page.expect_file_chooser() as choosing:
        visit.page.get_by_role("button", name="Upload Files").first.click()
    choosing.value.set_files(file)
    expect(visit.page.locator(".jp-DirListing-item", has_text=file.name)).to_be_visible()


def test_ticks_come_back_with_an_upload(browser, tmp_path):
    image = binder.build(tmp_path, with_uv=True)
    as_built = shutil.copytree(image.home, tmp_path / "as built")

    with image.launch() as jupyter, visiting(browser, jupyter) as visit:
        visit.expect_in_front("lessons/00-start-here.ipynb")
        expect(visit.page.locator(".jp-Cell").first).to_contain_text("Ada sells concert seats")
        visit.click_still("start-backup-lab")
        visit.make_moves("start-backup-lab", *STORY_OF_THE_SHOP)
        visit.await_autosave()
        tour = download(visit, tmp_path / "00-start-here (1).ipynb")
        visit.open("lessons/01-leader-election.ipynb")
        visit.solve("up-to-date")
        lesson = download(visit, tmp_path / "01-leader-election (1).ipynb")

    share_bytecode(image.home / "raft_lab", as_built / "raft_lab")
    shutil.rmtree(image.home)  # Binder forgets everything
    as_built.rename(image.home)

    with image.launch() as jupyter, visiting(browser, jupyter) as visit:
        visit.expect_in_front("lessons/00-start-here.ipynb")
        assert "✓" not in visit.map()
        upload(visit, tour)
        upload(visit, lesson)
        visit.open(f"lessons/{lesson.name}")
        visit.run_cell("l1-map")
        expect(visit.cell("l1-map")).to_contain_text("Lesson 01: 2 of 12 points")
        assert visit.map().splitlines()[0].endswith("✓·")

        visit.open(f"lessons/{tour.name}")
        visit.page.get_by_role("button", name="Trust…").click()
        visit.page.locator(".jp-Dialog").get_by_text("Trust", exact=True).click()
        expect(visit.lab_in("start-backup-lab").root).to_contain_text("SOLD TWICE")
