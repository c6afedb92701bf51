"""A student on Binder solves a task, takes the notebooks home, and brings them to a new server."""

import re
import shutil
import sys
from urllib.parse import parse_qs, quote, urlsplit

import pytest

from browser import binder
from browser.driver import expect
from compatibility.coursework import rows_in
from journeys.bytecode import share_bytecode
from journeys.checkouts import commit, git
from journeys.visits import STORY_OF_THE_SHOP, visiting
from raft_lab.course.lessons.graded import GRADED
from raft_lab.course.progress.notebooks import recorded_in

pytestmark = [
    pytest.mark.external,
    pytest.mark.skipif(sys.platform != "linux", reason="Binder's environment can be built only on Linux"),
]
ELECTION = "01-leader-election.ipynb"
OFFER = "Compare with our answer"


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


def forget_everything(image):
    """Do what Binder does between two sessions."""
    as_built = image.folder / "as built"
    share_bytecode(image.home / "raft_lab", as_built / "raft_lab")
    shutil.rmtree(image.home)
    shutil.copytree(as_built, image.home)


@pytest.fixture(scope="module")
def built(tmp_path_factory):
    image = binder.build(tmp_path_factory.mktemp("binder"), with_uv=True)
    shutil.copytree(image.home, image.folder / "as built")
    return image


@pytest.fixture
def image(built):
    forget_everything(built)
    return built


@pytest.fixture
def homework(image, tmp_path):
    """An assignment whose folder for students is a repository."""
    folder = tmp_path / "hw1"
    image.run(image.prefix / "bin" / "raft-lab", "assign", folder, "--lessons", "01", "--written")
    git(folder / "students", "init")
    commit(folder / "students", "Publish the homework")
    return folder


def path_in_the_guides_link(repository):
    """Return where Binder sends a student who opens the guide's link, with our repository in place of GitHub's."""
    guide = (binder.ROOT / "lessons" / "manual" / "hosting.md").read_text(encoding="utf-8")
    [link] = re.findall(r"https://\S+git-pull\S+", guide)
    [path] = parse_qs(urlsplit(link).query)["urlpath"]
    before, after = path.split("https%3A%2F%2Fgithub.com/YOU/hw1")
    return f"/{before}{quote(repository.as_uri())}{after}"


def test_only_the_clone_of_an_assignment_withholds_our_answers(image, homework, tmp_path):
    other = tmp_path / "other"
    git(tmp_path, "init", other)
    shutil.copy(image.home / "lessons" / ELECTION, other)
    commit(other, "Keep a lesson")

    for repository, is_assigned in ((other, False), (homework / "students", True)):
        image.run("env", f"HOME={image.home}", "git", "clone", repository)
        assert (image.home / "lessons" / "no-answers.txt").exists() == is_assigned
        assert (image.home / "lessons" / "manual" / "lecture-notes.md").exists() != is_assigned
    assert "six hours" in (image.home / "students" / ELECTION).read_text(encoding="utf-8")


@pytest.mark.nightly
def test_a_link_opens_an_assignment_and_its_download_is_graded(browser, image, homework, tmp_path):
    path = path_in_the_guides_link(homework / "students")
    with image.launch() as jupyter, visiting(browser, jupyter, path) as visit:
        visit.expect_in_front(f"homework/{ELECTION}")
        expect(visit.cell("binder-start")).to_contain_text("six hours")
        visit.solve("up-to-date")
        expect(visit.page.get_by_text(OFFER)).to_have_count(0)
        kept = download(visit, tmp_path / ELECTION)
        visit.open(f"lessons/{ELECTION}")
        visit.solve("up-to-date")
        expect(visit.page.get_by_text(OFFER)).to_have_count(0)

    forget_everything(image)

    with image.launch() as jupyter, visiting(browser, jupyter, path) as visit:
        visit.expect_in_front(f"homework/{ELECTION}")
        visit.await_autosave()
        visit.page.locator(".lm-DockPanel-tabBar .jp-mod-current .lm-TabBar-tabCloseIcon").click()
        upload(visit, kept)
        with visit.page.expect_response(lambda answer: answer.request.method == "PUT" and ELECTION in answer.url):
            visit.page.locator(".jp-Dialog").get_by_text("Overwrite", exact=True).click()
        visit.open(f"homework/{ELECTION}")
        visit.solve("tally")
        download(visit, tmp_path / "class" / "ada" / "01-leader-election (1).ipynb")

    image.run(image.prefix / "bin" / "raft-lab", "grade", homework, tmp_path / "class")
    [ada] = rows_in(homework / "grades.csv")
    assert "no points yet" not in ada["remarks"]  # none of our notes counts as her answer
    assert float(ada["points"]) == GRADED["up-to-date"].points + GRADED["tally"].points


def test_ticks_come_back_with_an_upload(browser, image, tmp_path):
    with image.launch() as jupyter, visiting(browser, jupyter) as visit:
        visit.expect_in_front("lessons/00-start-here.ipynb")
        expect(visit.page.locator(".jp-Cell").first).to_contain_text("Ada sells concert seats")
        visit.click_still("start-backup-lab")
        visit.make_moves("start-backup-lab", *STORY_OF_THE_SHOP)
        visit.await_autosave()
        tour = download(visit, tmp_path / "00-start-here (1).ipynb")
        visit.open("lessons/01-leader-election.ipynb")
        visit.solve("up-to-date")
        expect(visit.page.get_by_text(OFFER)).to_have_count(1)
        lesson = download(visit, tmp_path / "01-leader-election (1).ipynb")
    assert list(recorded_in(lesson)) == ["up-to-date"]

    forget_everything(image)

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
