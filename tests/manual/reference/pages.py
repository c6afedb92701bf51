"""All pages of the reference, by file name."""

from functools import cache
from pathlib import Path

from manual.reference import catalogs, commands, limits, python

REFERENCE = Path(__file__).parents[3] / "lessons" / "manual" / "reference"
COMMAND = "cd tests && python -m renew"
NOTICE = f"<!-- This page is generated from the code. Do not edit it, but run: {COMMAND} -->"


@cache
def generated_pages() -> dict[str, str]:
    """Return the pages as the code describes them now."""
    pages = python.pages() | {
        "commands.md": commands.page(),
        "all-limits.md": limits.page(),
        "rules.md": catalogs.rules_page(),
        "invariants.md": catalogs.invariants_page(),
        "scenarios.md": catalogs.scenarios_page(),
    }
    return {name: "\n\n".join([*filter(None, blocks), NOTICE]) + "\n" for name, blocks in pages.items()}


def stored_pages() -> dict[str, str]:
    """Return the generated pages that are in the manual."""
    texts = {path.name: path.read_text(encoding="utf-8") for path in sorted(REFERENCE.glob("*.md"))}
    return {name: text for name, text in texts.items() if NOTICE in text}
