"""The order of the manual's pages, as its first page lists them."""

from collections.abc import Iterator, Mapping
from typing import NamedTuple

from raft_lab.base.lessons_folder import CONTENTS
from raft_lab.base.page_links import entry_in

_FOR_UNLISTED_PAGES = "More"


class ListedPage(NamedTuple):
    """A page in the manual's list of pages.

    Attributes:
        file: its path among the lessons.
        words: its name in the list.
        group: the heading under which it is listed, or "".
        parent: the path of the page that lists it, unless that is the first page; otherwise "".
    """

    file: str
    words: str
    group: str
    parent: str = ""


def entries_of(sources: Mapping[str, str], titles: Mapping[str, str]) -> list[ListedPage]:
    """Return an entry for each page. If a page is listed several times, the first place counts.

    A page such as `python.md` may list further pages such as `python-logs.md`, which then follow it.

    Args:
        sources: the Markdown of each page, by its path.
        titles: the title of each page, by its path.
    """
    entries = {CONTENTS: ListedPage(CONTENTS, "Contents", "")}
    in_contents = [entry for entry in _listed_in(sources[CONTENTS], CONTENTS) if entry.file in sources]
    others = sources.keys() - {entry.file for entry in in_contents}
    for entry in in_contents:
        entries.setdefault(entry.file, entry)
        for child in _listed_in(sources[entry.file], entry.file):
            if child.file in others and child.file.startswith(entry.file.removesuffix(".md")):
                entries.setdefault(child.file, ListedPage(child.file, child.words, entry.group, parent=entry.file))
    for file, title in titles.items():
        entries.setdefault(file, ListedPage(file, title, _FOR_UNLISTED_PAGES))
    return list(entries.values())


def _listed_in(source: str, page: str) -> Iterator[ListedPage]:
    group = ""
    for line in source.splitlines():
        if line.startswith("## "):
            group = line.removeprefix("## ")
        elif (link := entry_in(line, page)) and not link.anchor:
            yield ListedPage(link.file, link.words.replace("`", ""), group)
