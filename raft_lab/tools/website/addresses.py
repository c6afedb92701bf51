"""The address on the site of each file that readers get."""

from pathlib import Path, PurePosixPath

from raft_lab.base.instructors_pages import INSTRUCTORS_PAGE
from raft_lab.base.lessons_folder import CONTENTS, FREE_PLAY, MANUAL

IN_THE_HEADER = {CONTENTS: "manual", INSTRUCTORS_PAGE: "teach"}
"""The manual's pages to which the site's header links, with the names of their pages on the site."""


def page_in_manual(file: str) -> str:
    """Return the name on the site, without a suffix, for one of the manual's pages."""
    return f"{MANUAL}-{PurePosixPath(file).stem}"


def addresses_in(folder: Path) -> dict[str, str]:
    """Return the address of each file in the site's folder `files`, by its path there.

    An instructor's own `manual.md` or `teach.md` takes the place in the header. Our page then gets another address.
    """
    addresses = {}
    for path in sorted(folder.rglob("*.*")):
        file = path.relative_to(folder).as_posix()
        if path.suffix not in (".ipynb", ".md") or file.startswith("skeletons/"):
            addresses[file] = f"files/{file}"
        elif path.parent == folder:
            addresses[file] = f"{path.stem}.html"
        elif file in IN_THE_HEADER and not (folder / f"{IN_THE_HEADER[file]}.md").exists():
            addresses[file] = f"{IN_THE_HEADER[file]}.html"
        else:
            addresses[file] = f"{page_in_manual(file)}.html"
    return addresses | {FREE_PLAY: "play.html"}
