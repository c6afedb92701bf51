"""Each of an instructor's files gets a page of its own, whatever its name is."""

from pathlib import Path

import pytest

from raft_lab.tools.website.content.page_names import published_names, with_published_links

pytestmark = pytest.mark.slow


def test_a_file_is_renamed_only_if_its_page_is_taken_or_has_no_address():
    expected = {
        "week 1.ipynb": "week 1.ipynb",
        "Play.ipynb": "Play-2.ipynb",
        "lab #2?.ipynb": "lab -2-.ipynb",
        "manual.ipynb": "manual-2.ipynb",
        "manual.md": "manual.md",
        "manual-logs.md": "manual-logs-2.md",
        "index.md": "index-2.md",
        "week 1.md": "week 1-2.md",
    }
    assert published_names(map(Path, expected)) == expected


def test_links_follow_a_file_that_was_renamed():
    names = {"play.ipynb": "play-2.ipynb", "a.md": "a.md"}
    text = "[1](./play.ipynb#top) [2](a.md) [3](replay.ipynb) play.ipynb"
    assert with_published_links(text, names) == "[1](play-2.ipynb#top) [2](a.md) [3](replay.ipynb) play.ipynb"
