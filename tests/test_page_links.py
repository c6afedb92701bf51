"""A copy of a page loses its links to the files that were not copied, and nothing else."""

import pytest

from raft_lab.base.instructors_pages import ABOUT_TEACHING, NOT_FOR_STUDENTS
from raft_lab.base.lessons_folder import CONTENTS, original_lessons
from raft_lab.base.page_links import entry_in, links_in, without_dead_entries, without_dead_links

pytestmark = pytest.mark.slow

PAGE = "manual/page.md"


def is_there(file: str) -> bool:
    return file == "manual/here.md"


def test_links_are_found_by_their_paths_among_the_lessons():
    text = "[a](here.md#top), ![b](../images/b%20c.png), [`d[0]`](../../README.md), [e](#e), [f](https://example.org)"
    assert [(link.file, link.anchor) for link in links_in(text, PAGE)] == [
        ("manual/here.md", "#top"),
        ("images/b c.png", ""),
        ("../README.md", ""),
    ]


def test_a_dead_link_leaves_its_words():
    assert without_dead_links("[a](here.md) or [*b*\nc](gone.md#top)", PAGE, is_there) == "[a](here.md) or *b*\nc"


def test_code_that_looks_like_a_link_stays():
    text = "`checks[0](run)`\n\n- Or:\n\n  ```python\n  checks[1](run)\n  ```\n"
    assert without_dead_links(text, PAGE, is_there) == text


def test_contents_lose_dead_entries_and_emptied_sections():
    contents = "# Title\n## One\n- [a](here.md)\n- [b](gone.md)\n## Two\n| page |\n|---|\n| [c](gone.md) |\n"
    assert without_dead_entries(contents, PAGE, is_there) == "# Title\n## One\n- [a](here.md)\n"


def test_the_pages_that_assignments_leave_out_are_those_that_the_manual_lists_for_instructors():
    contents = (original_lessons() / CONTENTS).read_text(encoding="utf-8")
    section = contents.partition("## For instructors\n")[2].partition("\n## ")[0]
    entries = filter(None, (entry_in(line, CONTENTS) for line in section.splitlines()))
    listed = {entry.file.removeprefix("manual/") for entry in entries}
    in_the_first_section = {"teaching.md", "grading.md"}
    assert (listed | in_the_first_section) - set(NOT_FOR_STUDENTS) == set(ABOUT_TEACHING)
