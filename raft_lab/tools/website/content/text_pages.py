"""A page for each Markdown file that is not in the manual, such as an instructor's own."""

from collections.abc import Mapping
from pathlib import Path

from raft_lab.tools.website.content.prose import Prose
from raft_lab.tools.website.manual.pages import is_in_manual
from raft_lab.tools.website.site import Site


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
