"""Add today's pages and anchors to published_anchors.json. Before a release, run `python -m manual.published_anchors`.

The generated pages are listed without anchors. These follow public names, which `tests/compatibility` keeps.
"""

import json
from pathlib import Path

from manual.links import page_at, pages_of_the_manual
from manual.reference.pages import stored_pages

FILE = Path(__file__).with_suffix(".json")
ROOT = FILE.parents[2]

if __name__ == "__main__":
    published = json.loads(FILE.read_text(encoding="utf-8"))
    manual = [ROOT / "lessons" / "manual" / page for page in pages_of_the_manual()]
    for page in [ROOT / "README.md", *sorted(ROOT.glob("lessons/*.md")), *manual]:
        name = page.relative_to(ROOT).as_posix()
        anchors = set() if page.name in stored_pages() else page_at(page).anchors
        published[name] = sorted(anchors.union(published.get(name, ())))
    lines = ",\n".join(f"  {json.dumps(name)}: {json.dumps(anchors)}" for name, anchors in published.items())
    FILE.write_text(f"{{\n{lines}\n}}\n", encoding="utf-8")
