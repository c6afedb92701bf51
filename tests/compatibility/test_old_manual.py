"""What the manual of the last release shows can still be imported, unless `versions.md` has an upgrade step."""

import importlib
import re

import pytest

from compatibility.releases import RELEASES, release

pytestmark = pytest.mark.slow

MANUAL = release(RELEASES[-1]) / "saved" / "my-lessons" / "manual"
PAGES = [page.read_text(encoding="utf-8") for page in sorted(MANUAL.rglob("*.md")) if page.name != "versions.md"]
IMPORTS = re.findall(r"(?m)^(?:>>> )?from (raft_lab[\w.]*) import ([\w, ]+)$", "\n".join(PAGES))


def has(module, name):
    return hasattr(importlib.import_module(module), name) or importlib.util.find_spec(f"{module}.{name}")


def test_every_import_works():
    imports = {(module, name.split()[0]) for module, names in IMPORTS for name in names.split(",")}

    assert len(imports) > 100
    assert sorted((module, name) for module, name in imports if not has(module, name)) == []
