"""The pages of the site: the first page, and one for each lesson and for each Markdown file."""

import shutil
from collections.abc import Mapping
from pathlib import Path

from raft_lab.base.lessons_folder import FREE_PLAY
from raft_lab.tools.website.addresses import addresses_in
from raft_lab.tools.website.content.front import write_front_pages
from raft_lab.tools.website.content.lesson_pages import read_lesson, write_lessons
from raft_lab.tools.website.content.playground import write_playground
from raft_lab.tools.website.content.prose import Prose
from raft_lab.tools.website.manual.pages import is_in_manual, write_manual
from raft_lab.tools.website.site import HERE, Site


def write_pages(site: Site, folder: Path) -> None:
    """Write the first page, and a page for each notebook and Markdown file. This runs the notebooks.

    Args:
        site: the site.
        folder: the folder with the notebooks and Markdown files.

    Raises:
        CannotPublish: if a cell of a notebook fails, or its words for its page do not fit.
    """
    addresses = addresses_in(folder)
    lessons = [read_lesson(path, addresses) for path in sorted(folder.glob("*.ipynb")) if path.name != FREE_PLAY]
    write_lessons(site, lessons, folder)
    write_manual(site, folder, addresses)
    write_texts(site, folder, addresses)
    titles = {lesson.name: lesson.title for lesson in lessons}
    shutil.copy(HERE / "preview.png", site.folder)
    site.write("notebook", "notebook.html", title="Full notebook", titles=titles)
    write_front_pages(site, titles)
    write_playground(site)


# --- A page for each Markdown file that is not in the manual, such as an instructor's own ---


def write_texts(site: Site, folder: Path, addresses: Mapping[str, str]) -> None:
    """Write the pages.

    Args:
        site: the site.
        folder: the folder with the Markdown files that the public may read.
        addresses: see `addresses_in`.
    """
    for path in sorted(folder.glob("*.md")):
        if is_in_manual(path.name):
            continue
        prose = Prose(addresses, path.name)
        text = prose.to_html(path.read_text(encoding="utf-8"))
        page = path.stem
        section = "teach" if page == "teach" else "manual"
        site.write(page, "text.html", title=prose.title or page, headings=prose.headings, text=text, section=section)
