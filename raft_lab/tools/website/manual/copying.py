"""Copy the manual among the files that a site's readers get.

It is always the manual of this raft_lab, because that is the one that runs on the site.
"""

import posixpath
import shutil
from pathlib import Path, PurePosixPath

from raft_lab.base.instructors_pages import NOT_FOR_STUDENTS
from raft_lab.base.lessons_folder import MANUAL, REFERENCE, original_lessons
from raft_lab.base.page_links import Link, links_in, with_links


def public_pages() -> list[str]:
    """Return the paths of the manual's pages that give no answer away."""
    lessons = original_lessons()
    paths = [path for folder in (MANUAL, REFERENCE) for path in sorted((lessons / folder).glob("*.md"))]
    return [path.relative_to(lessons).as_posix() for path in paths if path.name not in NOT_FOR_STUDENTS]


def copy_manual(target: Path, repository: str) -> None:
    """Add the manual, its pictures and its skeletons to a folder that has all other files for readers.

    Args:
        target: the folder. No file in it is replaced.
        repository: its name on GitHub, such as "ada/raft", or "".
    """
    source = original_lessons()
    texts = {page: (source / page).read_text(encoding="utf-8") for page in public_pages()}
    linked = {link.file for page, text in texts.items() for link in links_in(text, page)}
    for file in linked:
        if file.startswith(("images/", "skeletons/")) and (source / file).is_file() and not (target / file).exists():
            (target / file).parent.mkdir(parents=True, exist_ok=True)
            shutil.copyfile(source / file, target / file)

    def rewritten(link: Link) -> str:
        is_outside = link.file.startswith("..")
        is_there = link.file in texts or (not is_outside and (target / link.file).is_file())
        return link.markdown if is_there else _instead_of(link, repository)

    (target / REFERENCE).mkdir(parents=True, exist_ok=True)
    for page, text in texts.items():
        if not (target / page).exists():
            (target / page).write_text(with_links(text, page, rewritten), encoding="utf-8")


def _instead_of(link: Link, repository: str) -> str:
    """Return the Markdown that takes the place of a link to a file that the site lacks."""
    in_repository = posixpath.normpath(f"lessons/{link.file}")
    if PurePosixPath(link.file).name in NOT_FOR_STUDENTS:
        return f"{link.words} (in the repository: `{in_repository}`)"
    if repository and not link.file.endswith(".ipynb"):  # a lesson was left out on purpose
        return f"[{link.words}](https://github.com/{repository}/blob/HEAD/{in_repository}{link.anchor})"
    return link.words
