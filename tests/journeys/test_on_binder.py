"""A student on Binder solves a task, takes the notebooks home, and brings them to a new server."""

import contextlib
import json
import re
import shutil
import sqlite3
import sys
import sysconfig
from pathlib import Path
from urllib.parse import parse_qs, quote, urlsplit

import pytest

import needs
from browser import binder, busy_kernel
from browser.driver import expect
from browser.jupyter import LESSONS
from browser.notebook import close_notebooks
from compatibility.coursework import rows_in
from journeys.bytecode import share_bytecode
from journeys.checkouts import commit, git
from journeys.visits import visiting
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.progress.notebooks import recorded_in

pytestmark = [
    pytest.mark.external,
    pytest.mark.skipif(sys.platform != "linux", reason="Binder's environment can be built only on Linux"),
]
ELECTION = "01-leader-election.ipynb"
_STAYS = ("raft_lab", "tests", ".local")
"""No visit changes the first two folders, and the last one has the files of the running server."""
OFFER = "Compare with our answer"


def download(visit, file):
    with visit.page.expect_download() as downloading:
        visit.page.locator(".jp-NotebookPanel-toolbar:visible").get_by_text("Download my work").click()
    downloading.value.save_as(file)
    return file


def upload(visit, file):
    with visit.page.expect_file_chooser() as choosing:
        visit.page.get_by_role("button", name="Upload Files").first.click()
    choosing.value.set_files(file)
    expect(visit.page.locator(".jp-DirListing-item", has_text=file.name)).to_be_visible()


def forget_everything(image):
    """Do what Binder does between two sessions. A running JupyterLab can go on."""
    for path in image.home.iterdir():
        if path.is_dir() and path.name not in _STAYS:
            shutil.rmtree(path)
        elif path.is_file():
            path.unlink()
    shutil.copytree(image.folder / "as built", image.home, dirs_exist_ok=True)
    for file in image.home.glob(".local/share/jupyter/nbsignatures.db"):  # it says which notebooks Jupyter trusts
        with contextlib.closing(sqlite3.connect(file)) as signatures, signatures:
            signatures.execute("DELETE FROM nbsignatures")


@pytest.fixture(scope="module")
def built(tmp_path_factory, pytestconfig):
    """Binder's image. Only nightly tests use its Kubernetes. With `--every-case`, pip installs it, as on Binder."""
    is_nightly = pytestconfig.getoption("--nightly") or "nightly" in pytestconfig.getoption("-m")
    with_uv = not pytestconfig.getoption("--every-case")
    image = binder.build(tmp_path_factory.mktemp("binder"), with_uv=with_uv, with_conda=is_nightly)
    share_bytecode(binder.ROOT / "raft_lab", image.home / "raft_lab")
    for packages in image.prefix.glob("lib/python3.??/site-packages"):
        share_bytecode(Path(sysconfig.get_path("purelib")), packages)
    shutil.copytree(image.home, image.folder / "as built", ignore=shutil.ignore_patterns(*_STAYS))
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
        visit.rewrite("l1-first-lab", "from raft_lab import Cluster; Cluster(3).timeline()")
        expect(visit.cell("l1-first-lab").locator(".js-plotly-plot")).to_be_visible()
        download(visit, tmp_path / "class" / "ada" / "01-leader-election (1).ipynb")

    image.run(image.prefix / "bin" / "raft-lab", "grade", homework, tmp_path / "class")
    [ada] = rows_in(homework / "grades.csv")
    assert "no points yet" not in ada["remarks"]  # none of our notes counts as her answer
    assert float(ada["points"]) == GRADED["up-to-date"].points + GRADED["tally"].points


def test_ticks_come_back_with_an_upload(browser, image, tmp_path):
    with image.launch() as jupyter, visiting(browser, jupyter) as visit:
        visit.expect_in_front("lessons/00-start-here.ipynb")
        expect(visit.page.locator(".jp-Cell").first).to_contain_text("Ada sells concert seats")
        visit.open("lessons/07-kubernetes.ipynb")
        visit.solve("may-write")
        visit.await_autosave()
        close_notebooks(visit.page)
        visit.open("lessons/01-leader-election.ipynb")
        visit.solve("up-to-date")
        expect(visit.page.get_by_text(OFFER)).to_have_count(1)
        lesson = download(visit, tmp_path / "01-leader-election (1).ipynb")
        assert list(recorded_in(lesson)) == ["up-to-date"]

        visit.await_autosave()
        close_notebooks(visit.page)
        jupyter.stop_kernels()
        forget_everything(image)
        assert not list(image.home.rglob("my_raft"))

        upload(visit, lesson)
        visit.open(f"lessons/{lesson.name}")
        visit.run_cell("l1-map")
        expect(visit.cell("l1-map")).to_contain_text("Lesson 01: 2 of 19 points")
        expect(visit.page.get_by_text("Jupyter news")).to_have_count(0)
        assert (image.home / "lessons/my_raft/ticks/lesson_07_may_write.py").exists()

        visit.page.set_viewport_size({"width": 390, "height": 844})
        expect(visit.page.locator(".raft-lab-download:visible")).to_be_in_viewport(ratio=1)


@pytest.mark.nightly
def test_repo2docker_would_do_nothing_that_we_leave_out():
    assert {path.name for path in (binder.ROOT / "binder").iterdir() if path.is_file()} == binder.KNOWN_FILES


@pytest.mark.nightly
def test_all_packages_fit_together(built):
    assert built.run(built.python, "-m", "pip", "check") == "No broken requirements found.\n"


@pytest.mark.nightly
def test_the_kernel_keeps_answering_while_labs_send_messages(built):
    assert built.run(built.python, busy_kernel.__file__) == busy_kernel.ALL_ANSWERED + "\n"


@pytest.mark.nightly
def test_the_capstone_finds_the_programs_of_kubernetes(built):
    code = "from raft_lab.tools.serve.control_plane.programs import find_programs; print(*find_programs().values())"
    assert {Path(path).parent for path in built.run(built.python, "-c", code).split()} == {built.prefix / "bin"}


@pytest.mark.nightly
def test_kubectl_is_installed_and_reaches_the_lab(built):
    if binder.MAMBA is None:
        needs.missing("Binder's kubectl needs micromamba, mamba or conda")
    program = (
        "import subprocess, sys\n"
        "from raft_lab.tools import serve\n"
        "from raft_lab.kube import scenarios\n"
        "with serve.kubernetes(scenarios.three_pods().cluster) as k8s:\n"
        "    options = ['--kubeconfig', k8s.kubeconfig, '--cache-dir', 'cache']\n"
        "    subprocess.run([sys.prefix + '/bin/kubectl', *options, 'get', 'leases', '-o', 'name'], check=True)\n"
    )
    assert built.run(built.python, "-c", program) == "lease.coordination.k8s.io/demo\n"


@pytest.mark.nightly
@pytest.mark.parametrize("name", sorted(path.stem for path in LESSONS.glob("*.ipynb")))
def test_each_lesson_reminds_students_to_download_it_and_is_otherwise_the_same(built, name):
    original, on_binder = (
        json.loads((folder / f"{name}.ipynb").read_text(encoding="utf-8"))["cells"]
        for folder in (LESSONS, built.folder / "as built" / "lessons")
    )
    notes = [cell for cell in on_binder if "**Download my work**" in "".join(cell["source"])]
    breaks = [cell for cell in original if cell["id"].endswith(("-break", "-part-1-map"))]

    assert [cell for cell in on_binder if cell not in notes] == original
    assert (on_binder[0] in notes) == (name != "00-start-here")
    assert notes[-1] == on_binder[-2]
    assert len([note for note in notes if note != on_binder[0]]) == 1 + len(breaks)
