"""Write the manual's pages."""

import re
from collections.abc import Iterator, Mapping
from pathlib import Path
from urllib.parse import quote

from raft_lab.base.instructors_pages import ABOUT_TEACHING
from raft_lab.base.lessons_folder import MANUAL
from raft_lab.tools.website.content.code_pages import GUIDE_TO_THE_CODE, write_code
from raft_lab.tools.website.content.prose import words_in
from raft_lab.tools.website.manual.navigation import entries_of
from raft_lab.tools.website.manual.prose import ManualProse
from raft_lab.tools.website.manual.rule_cards import PAGE_OF_ALL_RULES, with_cards
from raft_lab.tools.website.site import Site

_BESIDE_THE_LESSONS = ("glossary.md", GUIDE_TO_THE_CODE)
_HEADING = re.compile(r'<h\d id="([^"]*)">(.*?)</h\d>', re.DOTALL)
_END_OF_A_CELL = re.compile(r"</t[dh]>")


def is_in_manual(file: str) -> bool:
    """Return whether the site shows a file as a page of the manual."""
    return file.startswith(f"{MANUAL}/") or file in _BESIDE_THE_LESSONS


def write_manual(site: Site, folder: Path, addresses: Mapping[str, str]) -> None:
    """Write the manual's pages, and the index for its search.

    Args:
        site: the site.
        folder: the folder with the files that the public may read.
        addresses: see `addresses_in`.
    """
    pages = [file for file in addresses if is_in_manual(file)]
    sources = {file: (folder / file).read_text(encoding="utf-8") for file in pages}
    proses = {
        file: ManualProse(addresses, file, write_code(site, source) if file == GUIDE_TO_THE_CODE else {})
        for file, source in sources.items()
    }
    texts = {file: prose.to_html(sources[file]) for file, prose in proses.items()}
    titles = {file: prose.title or Path(file).stem for file, prose in proses.items()}
    entries = entries_of(sources, titles)
    sections: list[dict[str, str]] = []
    for entry in entries:
        sections += sections_of(texts[entry.file], titles[entry.file], quote(addresses[entry.file]))
    index = site.add_json("assets/manual-index.json", sections)

    neighbours = [None, *entries, None]
    for position, entry in enumerate(entries):
        has_cards = entry.file == PAGE_OF_ALL_RULES
        site.write(
            addresses[entry.file].removesuffix(".html"),
            "manual.html",
            title=titles[entry.file],
            headings=proses[entry.file].headings,
            text=with_cards(site, texts[entry.file]) if has_cards else texts[entry.file],
            has_cards=has_cards,
            section="teach" if Path(entry.file).name in ABOUT_TEACHING else "manual",
            current=entry,
            entries=entries,
            previous=neighbours[position],
            next=neighbours[position + 2],
            addresses=addresses,
            index=index,
        )


# --- The index in which static/manual/search.js looks for words ---


def sections_of(text: str, title: str, address: str) -> Iterator[dict[str, str]]:
    """Yield a `ManualSection` (see types.d.ts) for a page's beginning, and for each heading.

    Args:
        text: the page's text, as HTML.
        title: its title.
        address: its address.
    """
    beginning, *rest = _HEADING.split(text)
    yield {"page": title, "heading": title, "address": address, "text": _plain(beginning)}
    for anchor, heading, body in zip(rest[::3], rest[1::3], rest[2::3], strict=True):
        yield {"page": title, "heading": _plain(heading), "address": f"{address}#{anchor}", "text": _plain(body)}


def _plain(text: str) -> str:
    return " ".join(words_in(_END_OF_A_CELL.sub(" ·", text)).split())
