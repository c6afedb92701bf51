"""Every link, picture and anchor in the project's pages leads somewhere, and so does each page that a message names."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from compatibility.releases import RELEASES, release
from manual.links import broken_links, page_at, pages_of_the_manual, problem_with

pytestmark = pytest.mark.slow

ROOT = Path(__file__).parents[2]
LESSONS = ROOT / "lessons"
MANUAL = LESSONS / "manual"
TEMPLATES = (
    ROOT / "raft_lab" / "tools" / "website" / "templates"
)  # tests/website follows the links of the finished site
OLD_LESSONS = ROOT / "tests" / "browser" / "saved"
COMPATIBILITY = ROOT / "tests" / "compatibility" / "README.md"
PLACEHOLDER = re.compile(r"NN|NAME|VERSION|COURSE|SITE|my_raft")
NOT_OURS = {"my_raft", ".ipynb_checkpoints", "__pycache__", "node_modules"}


def files(folders: str, suffixes: str) -> list[Path]:
    found = [path for folder in folders.split() for path in (ROOT / folder).rglob("*")]
    ours = [path for path in found if not NOT_OURS.intersection(path.relative_to(ROOT).parts)]
    return sorted(path for path in ours if path.suffix in suffixes.split())


def name_of(path: Path) -> str:
    return path.relative_to(ROOT).as_posix()


TEXTS = [*sorted(ROOT.glob("*.md")), *files("lessons raft_lab tests binder .github", ".md .ipynb")]
PAGES = [path for path in TEXTS if not path.is_relative_to(TEMPLATES)]


@pytest.mark.parametrize("page", PAGES, ids=name_of)
def test_the_links_of_a_page_lead_somewhere(page: Path) -> None:
    assert broken_links(page, ROOT, LESSONS if page.parent == OLD_LESSONS else None) == []


@pytest.mark.parametrize("page", PAGES, ids=name_of)
def test_the_files_that_a_page_names_exist(page: Path) -> None:
    paths = [code for code in page_at(page).code if re.fullmatch(r"(lessons|raft_lab|tests)/[\w./-]*", code)]
    ours = [path for path in paths if "my_raft" not in path and "NN" not in path]
    assert [path for path in ours if problem_with(path, ROOT, ROOT)] == []


FOR_MAINTAINERS = [page for page in files("raft_lab", ".md") if page.stem in ("README", "CONTRIBUTING")]
SOURCE_PATH = re.compile(r"([a-z_][\w-]*/)+|([\w.-]+/)*[\w-][\w.-]*\.(py|pyi|toml|js|ts|css|proto)|[\w/]+/\w+\.html")


@pytest.mark.parametrize("page", [*FOR_MAINTAINERS, COMPATIBILITY], ids=name_of)
def test_the_short_paths_on_a_page_for_maintainers_exist(page: Path) -> None:
    """A path may begin beside the page, in the package, or in a folder that the page has named before."""
    folders = {ROOT, ROOT / "raft_lab", page.parent}
    missing = []
    for path in page_at(page).code:
        if SOURCE_PATH.fullmatch(path) and not PLACEHOLDER.search(path):
            found = [folder / path for folder in folders if (folder / path).exists()]
            folders.update(target if target.is_dir() else target.parent for target in found)
            if not found:
                missing.append(path)
    assert missing == []


def wrong_pages_in(source: Path) -> list[str]:
    """Return the pages that a source file names although they do not exist, or have moved."""
    text = source.read_text(encoding="utf-8")
    from_root = re.findall(r"(?<![\w/])lessons/[\w/-]+\.md(?:#[\w-]+)?", text)
    from_here = re.findall(r"(?<![\w/])\.\./[\w./-]+\.md(?:#[\w-]+)?", text) if source.is_relative_to(LESSONS) else []
    by_name = re.findall(r"\b[Ss]ee (?:manual/)?([\w-]+\.md)\b", text)
    return [
        *(path for path in from_root if problem_with(path, ROOT, ROOT)),
        *(path for path in from_here if problem_with(path, source.parent, ROOT)),
        *(name for name in by_name if name not in [page.name for page in TEXTS]),
    ]


def test_the_pages_that_the_source_names_exist() -> None:
    sources = files("raft_lab lessons binder .github", ".py .js .toml .html .go .java .rs .yml .ipynb")
    assert [f"{name_of(source)}: {page}" for source in sources for page in wrong_pages_in(source)] == []


def test_the_contents_list_every_page_of_the_manual() -> None:
    indexes = {"": MANUAL / "README.md", "reference/": MANUAL / "reference" / "python.md"}
    listed = {folder + address for folder, index in indexes.items() for address in page_at(index).addresses}
    assert set(pages_of_the_manual()) - listed - {"README.md"} == set()


def test_the_pages_that_the_last_released_notebooks_link_to_still_exist() -> None:
    notebooks = release(RELEASES[-1]).glob("lessons/*.ipynb")
    linked = {address for path in notebooks for address in page_at(path).addresses if re.match(r"[\w/-]+\.md", address)}

    assert linked
    assert [address for address in linked if problem_with(address, LESSONS, ROOT)] == []


OTHER_PAGE = '# Votes & `terms`\n## Again\n## Again\n<a id="old"></a>\n\n```sh\n# no heading\n```\n'


@pytest.mark.parametrize(
    ("markdown", "problem"),
    [
        ("[a](other.md#votes--terms) [b](other.md#again-1) [c](other.md#old) [d](#here)\n# Here", None),
        ("[a](https://raft.github.io/raft.pdf) `[b](nothing.md)`", None),
        ("[a](nothing.md)", "no such file"),
        ("[a](Other.md)", "no such file"),
        ("| a |\n|---|\n| [b](nothing.md) |", "no such file"),
        ("[a][b]\n\n[b]: nothing.md", "no such file"),
        ('<img src="nothing.png" alt="Nothing">', "no such file"),
        ("[a](other.md#Again)", "no such anchor"),
        ("[a](other.md#no-heading)", "no such anchor"),
        ("[a](#again)", "no such anchor"),
        ("[a](../other.md)", "no path inside"),
        ("[a]()", "no path inside"),
        ("[a](https:/raft.github.io)", "no address on the web"),
        ("[a][undefined]", "makes no link"),
        ("![](other.md)", "no description"),
    ],
)
def test_a_broken_link_is_reported(markdown: str, problem: str | None, tmp_path: Path) -> None:
    (tmp_path / "other.md").write_text(OTHER_PAGE, encoding="utf-8")
    (tmp_path / "page.md").write_text(markdown, encoding="utf-8")

    found = broken_links(tmp_path / "page.md", tmp_path)

    assert len(found) == (1 if problem else 0)
    assert all(problem in sentence for sentence in found)
