"""Pages with nothing but text: the manual, the page for instructors, and one for each Markdown file of the course."""

import re
from collections.abc import Collection, Mapping, Sequence
from pathlib import Path

import jinja2

from raft_lab import raft
from raft_lab.website.lesson_pages import Lesson
from raft_lab.website.prose import Prose, coloured
from raft_lab.website.site import HERE, Site

_GUIDE_TO_THE_CODE = "figure-2"
"""The text that asks its readers to open files of `raft_lab.raft`."""
_NAME_OF_A_FILE = re.compile(r"`(\w+\.py)`")


def write_texts(site: Site, folder: Path, lessons: Sequence[Lesson], pages: Collection[str]) -> None:
    """Write the pages. A file `manual.md` or `teach.md` in the folder replaces ours.

    Args:
        site: the site.
        folder: the folder with the Markdown files that the public may read.
        lessons: the site's lessons.
        pages: see `Prose`.
    """
    texts = {}
    for page in ("manual", "teach"):
        template = jinja2.Template((HERE / f"templates/{page}.md").read_text(encoding="utf-8"))
        texts[page] = template.render(site.shared, lessons=lessons, pages=pages)
    texts |= {path.stem: path.read_text(encoding="utf-8") for path in sorted(folder.glob("*.md"))}

    for page, text in texts.items():
        prose = Prose(pages, _write_code(site, text) if page == _GUIDE_TO_THE_CODE else {})
        html = prose.to_html(text)
        section = "teach" if page == "teach" else "manual"
        site.write(page, "text.html", title=prose.title or page, headings=prose.headings, text=html, section=section)


def _write_code(site: Site, guide: str) -> Mapping[str, str]:
    """Write a page for each file of our Raft that the guide names. Return their addresses, by the files' names."""
    addresses = {}
    for name in sorted(set(_NAME_OF_A_FILE.findall(guide))):
        file = Path(raft.__file__).with_name(name)
        if file.is_file():
            code = coloured(file.read_text(encoding="utf-8"))
            page = f"code-{file.stem}"
            site.write(
                page, "code.html", title=name, headings=[], code=code, guide=_GUIDE_TO_THE_CODE, section="manual"
            )
            addresses[name] = f"{page}.html"
    return addresses
