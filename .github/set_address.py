"""Add direct links to your site and to Binder, in the README and the manual.

    python3 .github/set_address.py YOU/YOUR-FORK        # on Windows, type py instead of python3

The pages mark the places with comments, such as `<!-- links --><!-- /links -->`. Run it again in a fork, or after you
have renamed the repository. It needs only Python.
"""

import argparse
import re
import sys
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parents[1]
PLACEHOLDER = "YOU/YOUR-FORK"
NAME = r"\w[\w-]*/[\w.-]+?"
GITHUB = r"(?:https?://|ssh://)?(?:[\w-]+@|www\.)?github\.com[/:]"
PLACE_IN_IT = r"/(?:tree|blob|settings|actions)\b.*|/"
FIRST_LESSON = "urlpath=lab%2Ftree%2Flessons%2F00-start-here.ipynb"


def repository(text: str) -> str:
    """Return a name such as "ada/raft-course" from that form, or from the repository's address."""
    address = rf"(?:{GITHUB})?({NAME})(?:\.git)?(?:{PLACE_IN_IT})?(?:[?#].*)?"
    found = re.fullmatch(address, text.strip(), re.ASCII | re.IGNORECASE)
    if not found or found[1].endswith((".", "/.git")) or found[1] == PLACEHOLDER:
        raise argparse.ArgumentTypeError(f"{text!r} is not the name of a repository on GitHub, such as ada/raft-course")
    return found[1]


def site_of(name: str) -> str:
    """Return where GitHub Pages publishes the site of a repository."""
    owner, _, repo = name.partition("/")
    if repo.lower() == f"{owner}.github.io".lower():  # the owner's main site has no path
        return f"https://{owner}.github.io/"
    return f"https://{owner}.github.io/{repo}/"


def addressed(page: str, name: str) -> str:
    """Return the page with the sentences for this repository between its marks, in place of any earlier ones.

    Raises:
        ValueError: a mark lacks its partner.
    """
    binder = f"https://mybinder.org/v2/gh/{name}/HEAD?{FIRST_LESSON}"
    sentences = {
        "links": f"Direct links: **[the course's site]({site_of(name)})** and **[Binder]({binder})**.",
        "address": f"It is `https://github.com/{name}`.",
    }
    for mark, sentence in sentences.items():
        start, end = f"<!-- {mark} -->", f"<!-- /{mark} -->"
        page, pairs = re.subn(f"{start}[^<]*{end}", f"{start} {sentence}{end}", page)
        if page.count(start) != pairs or page.count(end) != pairs:
            raise ValueError(f"each {start} needs its {end} after it")
    return page


def changed_pages(name: str) -> dict[Path, bytes]:
    """Return the new content of each page that changes, or exit if a page's marks are damaged."""
    changed = {}
    for page in [CHECKOUT / "README.md", *sorted((CHECKOUT / "lessons" / "manual").glob("*.md"))]:
        before = page.read_bytes().decode("latin-1")  # keeps every byte, whatever the encoding and the line endings
        try:
            after = addressed(before, name)
        except ValueError as problem:
            sys.exit(f"In {page.relative_to(CHECKOUT).as_posix()}, {problem}. Nothing was changed.")
        if after != before:
            changed[page] = after.encode("latin-1")
    return changed


def main() -> None:
    """Change the pages, and name those that have changed."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("repository", type=repository, metavar=PLACEHOLDER, help="its name on GitHub, or its address")
    new = parser.parse_args().repository
    if b"<!-- links -->" not in (CHECKOUT / "README.md").read_bytes():
        sys.exit("README.md lacks the mark <!-- links --><!-- /links -->. Nothing was changed.")
    report = []
    for page, content in changed_pages(new).items():
        page.write_bytes(content)
        report.append(f"Changed {page.relative_to(CHECKOUT).as_posix()}")
    if report:
        report.append(f"The pages now lead to github.com/{new} and {site_of(new)}. Commit and push them.")
    else:
        report.append(f"The pages already lead to github.com/{new}.")
    sys.stdout.write("\n".join(report) + "\n")


if __name__ == "__main__":
    main()
