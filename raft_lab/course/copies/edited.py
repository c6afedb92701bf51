"""Choose the originals to hand out, and tell an instructor about edited lessons that students do not get.

After `pip install .`, the package has its own copy of the lessons, which later edits in the checkout do not reach.
"""

import json
from collections.abc import Callable, Iterable, Iterator
from importlib import metadata
from pathlib import Path
from urllib.parse import urlsplit
from urllib.request import url2pathname

from raft_lab.base.lessons_folder import LEDGER, PACKAGE, default_copy, is_repository, original_lessons
from raft_lab.course.copies import shipped
from raft_lab.course.copies.fingerprints import fingerprint_of_file
from raft_lab.course.copies.working_copy import WorkingCopy


def lessons_to_hand_out(say: Callable[[str], object]) -> Path:
    """Return the lessons of the checkout that the user is in, if they fit this raft_lab, and else the installed ones.

    If a checkout has other lessons than the installed ones, `say` is told which of them students get.
    """
    installed = original_lessons()
    around = next(filter(is_repository, (Path.cwd(), *Path.cwd().parents)), None)
    checkout = around or _installed_from()
    if checkout is None:
        return installed
    lessons = checkout / "lessons"
    if lessons.resolve() == installed.resolve():
        return installed
    its_record = checkout / shipped.FILE.resolve().relative_to(PACKAGE.parent)
    has_our_code = fingerprint_of_file(its_record) == fingerprint_of_file(shipped.FILE)
    if around and has_our_code:
        say(f"Students get the lessons in {lessons}.")
        return lessons
    if _differ(lessons, installed):
        advice = "run this command in that checkout" if has_our_code else "install raft_lab again from that checkout"
        say(f"Students get the installed lessons, which differ from those in {lessons}. To hand out those, {advice}.")
    return installed


def _installed_from() -> Path | None:
    """Return the checkout from which pip has copied this raft_lab, if that is still there."""
    for distribution in metadata.distributions(name="raft_lab", path=[str(PACKAGE.parent)]):
        address = urlsplit(json.loads(distribution.read_text("direct_url.json") or "{}").get("url", ""))
        if address.scheme == "file" and is_repository(folder := Path(url2pathname(address.path))):
            return folder
    return None


def _differ(lessons: Path, installed: Path) -> bool:
    notebooks = lessons.glob("*.ipynb")
    return any(fingerprint_of_file(file) != fingerprint_of_file(installed / file.name) for file in notebooks)


def about_rewording_in_the_copy(originals: Path, names: Iterable[str]) -> Iterator[str]:
    """Warn an instructor who has edited these notebooks in the folder that the first command opens."""
    folder = default_copy()
    if not (folder / LEDGER).is_file():
        return
    copy = WorkingCopy(folder, originals)
    for name in names:
        if (originals / name).is_file() and copy.is_reworded(name):
            yield f"Students get {originals / name}. Your copy in {folder} has other text, which they do not get."
