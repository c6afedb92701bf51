"""The pages of the site: the first page, and one for each lesson and for each Markdown file."""

import re
import shutil
import tempfile
from collections.abc import Sequence
from pathlib import Path

import mistune
from pygments import formatters, highlight, lexers

from raft_lab.view.picture.cards import AWNING, AWNING_STRIPES
from raft_lab.view.picture.pen import CROWN
from raft_lab.website import story
from raft_lab.website.recording import record
from raft_lab.website.site import HERE, TEXTS, Site

_MARKDOWN = mistune.create_markdown(escape=False, plugins=["table"])
_DRAWINGS = {"awning": AWNING, "stripes": AWNING_STRIPES, "crown": CROWN}
_LINK_TO_A_PAGE = re.compile(r'<a href="([\w-]+)\.(?:ipynb|md)[^"]*">(.*?)</a>')


def write_pages(site: Site, lessons: Path) -> None:
    """Write the first page, and a page for each notebook and Markdown file. This runs the notebooks.

    Args:
        site: the site.
        lessons: the folder with the notebooks and Markdown files.

    Raises:
        CannotPublish: if a cell of a notebook fails.
    """
    notebooks = sorted(lessons.glob("*.ipynb"))
    texts = {path.stem: path.read_text(encoding="utf-8") for path in lessons.glob("*.md")}
    pages = [*(path.stem for path in notebooks), *texts]
    site.shared["markdown"] = lambda text: _markdown_to_html(text, pages)
    home_files = _home_files(lessons)

    titles = {}
    for path in notebooks:
        with tempfile.TemporaryDirectory(prefix="raft-lab-reader-") as home:
            for name, text in home_files.items():
                Path(home, name).write_text(text, encoding="utf-8")
            cells = record(path, site, Path(home))
        titles[path.stem] = _first_heading("\n".join(cell.source for cell in cells)) or path.stem
        site.write(
            path.stem,
            "lesson.html",
            title=titles[path.stem],
            cells=cells,
            add_outputs=site.add_outputs,
            home_files=home_files,
            python=_python_to_html,
        )
    for page, text in texts.items():
        site.write(page, "text.html", title=_first_heading(text) or page, text=text)
    shutil.copy(HERE / "preview.png", site.folder)
    site.write("index", "front.html", titles=titles, drawings=_DRAWINGS, frames=story.frames(TEXTS["story"]))


def _home_files(lessons: Path) -> dict[str, str]:
    """Return what a reader's folder has at first: an empty file for each lesson's page, and the lessons' modules."""
    pages = {f"{path.stem}.html": "" for path in sorted(lessons.glob("*.ipynb"))}
    return pages | {path.name: path.read_text(encoding="utf-8-sig") for path in sorted(lessons.glob("*.py"))}


def _first_heading(markdown: str) -> str:
    heading = re.search(r"^# (.*)", markdown, flags=re.MULTILINE)
    return heading[1] if heading else ""


def _markdown_to_html(markdown: str, pages: Sequence[str]) -> str:
    """Return Markdown as HTML whose links lead to pages. Links to lessons that were left out become text."""

    def relink(link: re.Match[str]) -> str:
        page, text = link.groups()
        return f'<a href="{page}.html">{text}</a>' if page in pages else text

    html = _LINK_TO_A_PAGE.sub(relink, str(_MARKDOWN(markdown)))
    html = html.replace("[ ]", "☐")
    html = html.replace('href="skeletons/', 'href="files/skeletons/')
    return html.replace("<table>", '<table tabindex="0">')  # so that the keyboard can scroll a wide table


def _python_to_html(code: str) -> str:
    return highlight(code, lexers.get_lexer_by_name("python"), formatters.HtmlFormatter(nowrap=True))
