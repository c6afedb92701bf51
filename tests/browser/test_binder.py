"""The lessons in Binder's environment. `journeys/test_on_binder.py` follows a student there."""

from __future__ import annotations

import json
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

import needs
from browser import binder, busy_kernel
from browser.driver import Page, expect
from browser.jupyter import LESSONS, Jupyter
from browser.walking import Lesson

pytestmark = [
    pytest.mark.nightly,
    pytest.mark.external,
    pytest.mark.skipif(sys.platform != "linux", reason="Binder's environment can be built only on Linux"),
]

NAMES = sorted(path.stem for path in LESSONS.glob("*.ipynb"))


@pytest.fixture(scope="module")
def image(tmp_path_factory: pytest.TempPathFactory) -> binder.Image:
    return binder.build(tmp_path_factory.mktemp("binder"))


@pytest.fixture(scope="module")
def jupyter(chromium_path: Path, image: binder.Image) -> Iterator[Jupyter]:
    """Binder's JupyterLab, instead of the one that the other tests share."""
    with image.launch() as running:
        yield running


def test_repo2docker_would_do_nothing_that_we_leave_out() -> None:
    assert {path.name for path in (binder.ROOT / "binder").iterdir() if path.is_file()} == binder.KNOWN_FILES


def test_all_packages_fit_together(image: binder.Image) -> None:
    assert image.run(image.python, "-m", "pip", "check") == "No broken requirements found.\n"


def test_the_kernel_keeps_answering_while_labs_send_messages(image: binder.Image) -> None:
    assert image.run(image.python, busy_kernel.__file__) == busy_kernel.ALL_ANSWERED + "\n"


@pytest.mark.parametrize("name", NAMES)
def test_each_lesson_reminds_students_to_download_it_and_is_otherwise_the_same(image: binder.Image, name: str) -> None:
    original, on_binder = (
        json.loads((folder / f"{name}.ipynb").read_text(encoding="utf-8"))["cells"]
        for folder in (LESSONS, image.home / "lessons")
    )
    notes = [cell for cell in on_binder if "**Download**" in "".join(cell["source"])]
    breaks = [cell for cell in original if cell["id"].endswith(("-break", "-part-1-map"))]

    assert [cell for cell in on_binder if cell not in notes] == original
    assert (on_binder[0] in notes) == (name != "00-start-here")
    assert notes[-1] == on_binder[-2]
    assert len([note for note in notes if note != on_binder[0]]) == 1 + len(breaks)


def test_the_first_lesson_plays_can_be_downloaded_and_draws_charts(
    own_page: Page, page: Page, jupyter: Jupyter
) -> None:
    lesson = Lesson(page, jupyter, "00-start-here")

    lab = lesson.lab_in("start-two-lab")
    lab.server("S1").press("Enter")
    page.get_by_role("menuitem", name="Restart", exact=True).click()
    assert lab.press_step_until_a_leader_shows()

    expect(lesson.cell("binder-end")).to_contain_text("Binder does not keep your work.")
    with page.expect_download() as download:
        page.locator(".jp-NotebookPanel-toolbar").get_by_text("Download", exact=True).click()
    assert download.value.suggested_filename == "00-start-here.ipynb"
    expect(page.get_by_text("Jupyter news")).to_have_count(0)

    lesson.rewrite("start-two-lab", "from raft_lab import Cluster; Cluster(3).timeline()")
    expect(lesson.cell("start-two-lab").locator(".js-plotly-plot")).to_be_visible()


def test_the_capstone_finds_the_programs_of_kubernetes(image: binder.Image) -> None:
    code = "from raft_lab.tools.serve.control_plane.programs import find_programs; print(*find_programs().values())"
    assert {Path(path).parent for path in image.run(image.python, "-c", code).split()} == {image.prefix / "bin"}


def test_kubectl_is_installed_and_reaches_the_lab(image: binder.Image) -> None:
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
    assert image.run(image.python, "-c", program) == "lease.coordination.k8s.io/demo\n"


@pytest.mark.parametrize("name", NAMES)
def test_a_lesson_runs_and_the_kernel_still_answers(own_page: Page, page: Page, jupyter: Jupyter, name: str) -> None:
    lesson = Lesson(page, jupyter, name)

    cells = [cell for cell in lesson.save()["cells"] if cell["cell_type"] == "code" and cell["source"]]
    assert [cell["id"] for cell in cells if cell["execution_count"] is None] == []
    first_lab = next(cell for cell in cells if "widget-view+json" in json.dumps(cell["outputs"]))
    expect(lesson.cell(first_lab["id"]).locator(".raft-lab").first).to_be_visible()
    assert lesson.value("1 + 1") == 2
