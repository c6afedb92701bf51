"""Pages that show the files of our Raft."""

import re
from collections.abc import Mapping
from pathlib import Path

from raft_lab import raft
from raft_lab.tools.website.content.prose import coloured
from raft_lab.tools.website.site import Site

GUIDE_TO_THE_CODE = "figure-2.md"
"""The text that asks its readers to open files of `raft_lab.raft`."""
_NAME_OF_A_FILE = re.compile(r"`(\w+\.py)`")


def write_code(site: Site, guide: str) -> Mapping[str, str]:
    """Write a page for each file of our Raft that the guide names. Return their addresses, by the files' names."""
    addresses = {}
    for name in sorted(set(_NAME_OF_A_FILE.findall(guide))):
        file = Path(raft.__file__).with_name(name)
        if file.is_file():
            code = coloured(file.read_text(encoding="utf-8"))
            page = f"code-{file.stem}"
            guide_page = Path(GUIDE_TO_THE_CODE).stem
            site.write(page, "code.html", title=name, headings=[], code=code, guide=guide_page, section="manual")
            addresses[name] = f"{page}.html"
    return addresses
