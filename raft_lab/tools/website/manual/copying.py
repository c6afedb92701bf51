"""Copy the manual among the files that a site's readers get.

It is always the manual of this raft_lab, because that is the one that runs on the site.
"""

import posixpath
import re
import shutil
from pathlib import Path, PurePosixPath

from raft_lab.base.instructors_pages import NOT_FOR_STUDENTS
from raft_lab.base.lessons_folder import MANUAL, REFERENCE, original_lessons
from raft_lab.base.page_links import Link, links_in, with_links
from raft_lab.tools.website.github import address_on_github_pages

_SIGNPOSTS = ("write-your-own-raft.md", "your-own-raft.md")
"""These pages lead from the addresses that other sites may link to, into the manual."""
_LINK_WITH_PLACEHOLDER = re.compile(r"\[([^\[\]]*)\]\(https://[^)\s]*\bOWNER\b[^)\s]*\)")


def public_pages() -> list[str]:
    """Return the paths of the manual's pages that give no answer away."""
    lessons = original_lessons()
    paths = [path for folder in (MANUAL, REFERENCE) for path in sorted((lessons / folder).glob("*.md"))]
    return [path.relative_to(lessons).as_posix() for path in paths if path.name not in NOT_FOR_STUDENTS]


def copy_manual(target: Path, repository: str) -> None:
    """Add the manual, its pictures and its skeletons to a folder that has all other files for readers.

    Args:
        target: the folder. No file in it is replaced.
        repository: OWNER/REPO on GitHub, or "".
    """
    source = original_lessons()
    texts = {page: (source / page).read_text(encoding="utf-8") for page in (*public_pages(), *_SIGNPOSTS)}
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
            (target / page).write_text(_with_address(with_links(text, page, rewritten), repository), encoding="utf-8")


def _instead_of(link: Link, repository: str) -> str:
    """Return the Markdown that takes the place of a link to a file that the site lacks."""
    in_repository = posixpath.normpath(f"lessons/{link.file}")
    if PurePosixPath(link.file).name in NOT_FOR_STUDENTS:
        return f"{link.words} (in the repository: `{in_repository}`)"
    if repository and not link.file.endswith(".ipynb"):  # a lesson was left out on purpose
        return f"[{link.words}](https://github.com/{repository}/blob/HEAD/{in_repository}{link.anchor})"
    return link.words


def _with_address(text: str, repository: str) -> str:
    """Fill in the repository where a page has a placeholder. Without a repository, remove the links that have one."""
    if not repository:
        return _LINK_WITH_PLACEHOLDER.sub(r"\1", text)
    text = text.replace("https://OWNER.github.io/REPO/", address_on_github_pages(repository))
    for start in ("github.com/", "mybinder.org/v2/gh/"):
        text = text.replace(f"{start}OWNER/REPO", start + repository)
    return text
