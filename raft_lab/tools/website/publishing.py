"""Publish the lessons as a static site, where they run in the reader's browser without a server.

The pages (content/pages.py) have live labs, with a small Python of their own. JupyterLite adds the full notebook
(python/jupyterlite.py), and a service worker keeps both for use without a network (offline.py).
"""

import re
import shutil
import sys
import tempfile
from collections.abc import Collection, Mapping
from importlib.util import find_spec
from pathlib import Path

from raft_lab.base.errors import RaftLabError
from raft_lab.base.files import Unreadable, read_whole, refuse_unwritable
from raft_lab.base.instructors_pages import FORMER_INSTRUCTORS_PAGE, INSTRUCTORS_PAGE, NOT_FOR_STUDENTS
from raft_lab.base.lessons_folder import FREE_PLAY, SIGNPOSTS
from raft_lab.base.terminal import pip_install
from raft_lab.course.copies.notebook_files import Json, text_of
from raft_lab.course.copies.unused import notebook_to_hand_out, notebooks_to_hand_out
from raft_lab.course.exercises.withholding import is_assigned
from raft_lab.guard.tracing.disclosure import NO_ANSWERS_FILE, are_turned_off
from raft_lab.tools.grading.own.used_files import UsedFiles
from raft_lab.tools.grading.submissions.forms import MADE_BY_ASSIGN
from raft_lab.tools.website.content.page_names import published_names, with_published_links
from raft_lab.tools.website.content.written import with_cells_for_answers
from raft_lab.tools.website.errors import CannotPublish
from raft_lab.tools.website.manual.copying import copy_manual
from raft_lab.tools.website.offline import write_service_worker
from raft_lab.tools.website.python.jupyterlite import build_lite
from raft_lab.tools.website.python.pyodide import check_cdn, core
from raft_lab.tools.website.python.wheel import build_wheel

_KERNEL = {"display_name": "Python (Pyodide)", "language": "python", "name": "python"}
"""JupyterLite's name for its kernel. With another one, a cell that runs early asks people to choose a kernel."""


def publish(
    lessons: Path,
    out: Path,
    wanted: Collection[str] = (),
    pyodide: Path | None = None,
    repository: str = "",
    offer_answers: bool = False,
) -> list[Path]:
    """Write the site into a new or empty folder.

    Args:
        lessons: the folder with the lessons, or with the students' copies that `raft-lab assign` makes. The site
            gets none of your outputs, and the original lessons get their drafts back.
        out: the folder to write to.
        wanted: lessons by number ("01"). If empty, all notebooks in the folder.
        pyodide: a folder with Pyodide and its packages, which then becomes part of the site. Otherwise its core is
            downloaded for the pages, and the full notebook loads Pyodide from its CDN.
        repository: its name on GitHub, such as "ada/raft", for links to Binder and to its files, and for the picture in
            link previews.
        offer_answers: whether an exercise offers our answer to a reader who is stuck. A site with an assigned notebook
            never does.

    Returns:
        The notebooks in `lessons` that were published.

    Raises:
        CannotPublish: if JupyterLite is missing or fails, Pyodide cannot be downloaded, a cell fails, or an argument
            is wrong. The message says what to do.
        TraceError: if `out` cannot be written.
    """
    _check_installation()
    _check_arguments(out, repository)
    notebooks = _chosen_notebooks(lessons, wanted)
    pyodide_core = core(pyodide)
    if pyodide is None:
        check_cdn()
    with tempfile.TemporaryDirectory(prefix="raft-lab-site-") as folder:
        work = Path(folder)
        _copy_lessons(lessons, notebooks, work / "files", repository, offer_answers)
        packages = {
            "wheels": [str(build_wheel(work / "wheel"))],
            "specs": ["nbformat", "plotly"],  # Pyodide itself has the others
            "prefetch_extra": ["raft-lab"],
        }
        build_lite(work, pyodide, packages)

        write_live_pages(work / "site", work / "files", pyodide_core, repository)
        _copy_whole(work / "site", out)
    return notebooks


def write_live_pages(folder: Path, lessons: Path, pyodide: Path, repository: str, cache: Path | None = None) -> None:
    """Write all of the site but JupyterLite. `Site` explains the arguments."""
    # These modules need the packages of the extra [site].
    from raft_lab.tools.website.content.pages import write_pages
    from raft_lab.tools.website.site import Site

    write_pages(Site(folder, pyodide, repository, cache), lessons)
    write_service_worker(folder)


def _check_installation() -> None:
    if find_spec("jupyterlite_pyodide_kernel") is None:
        raise CannotPublish(f"JupyterLite is missing: {pip_install('raft_lab[site]')}")
    for module in ("deno", "math_core"):
        if find_spec(module) is None:
            raise CannotPublish(f"{module} is missing: {pip_install('raft_lab[site]')}")


def _check_arguments(out: Path, repository: str) -> None:
    if not re.fullmatch(r"([\w-]+/[\w.-]+)?", repository):
        raise CannotPublish(f"name the repository as YOU/YOUR-FORK, not {repository!r}")
    if out.exists() and not out.is_dir():
        raise CannotPublish(f"{out} is a file; name a folder")
    if out.exists() and any(out.iterdir()):
        raise CannotPublish(f"{out} is not empty; name another folder, or empty it")
    refuse_unwritable(out, folder=True)


def _chosen_notebooks(lessons: Path, wanted: Collection[str]) -> list[Path]:
    notebooks = [path for path in notebooks_to_hand_out(lessons, _remark) if path.name != FREE_PLAY]
    if not notebooks:
        raise CannotPublish(f"there are no notebooks in {lessons}")
    if not wanted:
        return notebooks
    by_number = {path.name.split("-")[0]: path for path in notebooks}
    for number in wanted:
        if number not in by_number:
            raise CannotPublish(f"there is no lesson {number!r}; there are {', '.join(by_number)}")
    return [by_number[number] for number in sorted(wanted)]


def _copy_modules(notebook: Json, lessons: Path, target: Path) -> None:
    """Copy the modules that `assign` has handed out with a notebook. Only that command can tell them from solutions."""

    def why_private(name: str, code: str) -> str:
        if "/" in name:
            return "it is in a package"
        return "" if code.startswith(MADE_BY_ASSIGN) else "it does not come from `raft-lab assign`"

    used = UsedFiles(notebook, lessons, why_private)
    for name in used.given:
        if name.endswith(".py"):
            shutil.copy(lessons / name, target)
    for name, reason in used.left_out.items():
        if name.endswith(".py"):
            _remark(f"The site does not get {name}, because {reason}.")


def _copy_lessons(
    lessons: Path, notebooks: list[Path], target: Path, repository: str = "", offer_answers: bool = False
) -> None:
    """Copy what readers may see into a new folder: the chosen notebooks, their checks, all pages and skeletons."""
    target.mkdir()
    for path in lessons.glob("checks_*.py"):
        module = re.compile(re.escape(path.stem).encode() + rb"\b")
        if any(module.search(notebook.read_bytes()) for notebook in notebooks):  # other homework may not be out yet
            shutil.copy(path, target)
    if (lessons / "skeletons").is_dir():
        shutil.copytree(lessons / "skeletons", target / "skeletons")
    texts = [path for path in sorted(lessons.glob("*.md")) if path.name not in (*NOT_FOR_STUDENTS, *SIGNPOSTS)]
    notebooks = [*notebooks, *lessons.glob(FREE_PLAY)]  # it gets no page, but the full notebooks link to it
    names = published_names([*notebooks, *texts])
    for path in texts:
        (target / names[path.name]).write_text(_with_public_links(_read_page(path), names), encoding="utf-8")
    for path in notebooks:
        try:
            notebook = with_cells_for_answers(notebook_to_hand_out(path, _remark))
        except RaftLabError as error:
            raise CannotPublish(str(error)) from None
        _copy_modules(notebook, lessons, target)
        notebook["metadata"]["kernelspec"] = _KERNEL
        (target / names[path.name]).write_text(_with_public_links(text_of(notebook), names), encoding="utf-8")
    if not offer_answers or are_turned_off(lessons) or any(is_assigned(path) for path in notebooks):
        (target / NO_ANSWERS_FILE).write_text("On this site, verdicts do not offer our answers.\n", encoding="utf-8")
    copy_manual(target, repository)


def _remark(text: str) -> None:
    sys.stderr.write(f"{text}\n")


def _read_page(path: Path) -> str:
    try:
        return read_whole(path)
    except Unreadable as why:
        raise CannotPublish(f"{path} cannot be read: {why}") from None


def _with_public_links(text: str, names: Mapping[str, str]) -> str:
    """Return a file's text with links to the files' `names`, and to the public page for instructors."""
    return with_published_links(text, {**names, FORMER_INSTRUCTORS_PAGE: INSTRUCTORS_PAGE})


def _copy_whole(site: Path, out: Path) -> None:
    """Copy the site so that `out` gets all of it or nothing: first beside `out`, and then rename the copy."""
    unfinished = out.resolve().with_name(f".{out.resolve().name}.part")
    try:
        shutil.copytree(site, unfinished)
        if out.exists():
            out.rmdir()
        unfinished.replace(out)
    finally:
        shutil.rmtree(unfinished, ignore_errors=True)
