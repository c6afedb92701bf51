"""The names under which an instructor's notebooks and Markdown files are published.

A file's page has the name of the file. So that name must be free, and must not mean anything special in an address.
"""

import re
from collections.abc import Iterable, Mapping
from pathlib import Path
from urllib.parse import quote

from raft_lab.tools.website.addresses import page_in_manual
from raft_lab.tools.website.manual.copying import public_pages

_OUR_PAGES = ("index", "game", "play", "embed", "notebook")
_REPLACEABLE_BY_TEXTS = ("manual.md", "teach.md")
_SPECIAL_IN_ADDRESSES = re.compile(r"[#?%:\\]")


def published_names(files: Iterable[Path]) -> dict[str, str]:
    """Return each file's name on the site, by its own name. If two files need the same page, the first one gets it."""
    taken = {*_OUR_PAGES, *(Path(name).stem for name in _REPLACEABLE_BY_TEXTS)}
    taken |= {page_in_manual(page).casefold() for page in public_pages()}
    names = {}
    for file in files:
        stem = page = _SPECIAL_IN_ADDRESSES.sub("-", file.stem)
        number = 1
        while page.casefold() in taken and file.name not in _REPLACEABLE_BY_TEXTS:  # some disks ignore letter case
            number += 1
            page = f"{stem}-{number}"
        taken.add(page.casefold())
        names[file.name] = page + file.suffix
    return names


def with_published_links(text: str, names: Mapping[str, str]) -> str:
    """Return a file's text in which Markdown's links lead to the names of `published_names`."""
    renamed = {quote(own): quote(published) for own, published in names.items() if own != published}
    return re.sub(r"(?<=\]\()(?:\./)?([^)#\s]+)", lambda link: renamed.get(link[1], link[0]), text)
