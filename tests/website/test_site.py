"""Publishing the site: what it contains, and what is refused."""

from __future__ import annotations

import email
import re
import sys
import zipfile

import pytest
from packaging.requirements import Requirement

import needs
from raft_lab import RaftLabError
from raft_lab.tools.website import publishing
from raft_lab.tools.website.python.wheel import build_wheel
from raft_lab.tools.website.static_files import SITE_STATIC, minified
from raft_lab.view.assets import bundle
from website.live import LESSONS


@pytest.mark.slow
def test_the_readers_files_have_the_lessons_checks_but_nothing_for_instructors(tmp_path):
    notebook = (LESSONS / "00-start-here.ipynb").read_bytes().replace(b"import raft_lab", b"import checks_homework")
    (tmp_path / "homework.ipynb").write_bytes(notebook)
    for name in ("checks_homework.py", "checks_home.py", "checks_next_week.py", "my_tasks.py", "for-instructors.md"):
        (tmp_path / name).touch()
    publishing._copy_lessons(tmp_path, [tmp_path / "homework.ipynb"], tmp_path / "files")
    copied = {path.name for path in (tmp_path / "files").glob("*.*")}
    assert copied == {"checks_homework.py", "homework.ipynb", "no-answers.txt"}
    assert "for-instructors" not in (tmp_path / "files" / "homework.ipynb").read_text(encoding="utf-8")


@pytest.mark.slow
def test_a_page_from_windows_is_published(tmp_path):
    (tmp_path / "mine.md").write_bytes("# Café\r\n".encode("utf-8-sig"))
    publishing._copy_lessons(tmp_path, [], tmp_path / "files")
    assert (tmp_path / "files" / "mine.md").read_text(encoding="utf-8") == "# Café\n"


def test_a_page_in_an_unknown_encoding_is_named(tmp_path):
    (tmp_path / "mine.md").write_bytes("# Café\r\n".encode("cp1252"))
    with pytest.raises(RaftLabError, match=r"mine\.md cannot be read: it is not text in UTF-8"):
        publishing._copy_lessons(tmp_path, [], tmp_path / "files")


def test_link_previews_have_their_picture(live_site):
    assert 'content="https://ada.github.io/course/preview.png"' in (live_site / "index.html").read_text("utf-8")
    assert (live_site / "preview.png").is_file()


@pytest.mark.slow
def test_the_wheel_needs_what_any_cell_may_need(tmp_path):
    with zipfile.ZipFile(build_wheel(tmp_path / "wheel")) as wheel:
        names = wheel.namelist()
        [metadata] = [wheel.read(name).decode() for name in names if name.endswith("/METADATA")]
    assert "raft_lab/view/lab/parts.toml" in names
    assert not any("__pycache__" in name for name in names)
    needs = [Requirement(line) for line in email.message_from_string(metadata).get_all("Requires-Dist")]
    in_a_tab = {need.name for need in needs if not need.marker or need.marker.evaluate({"sys_platform": "emscripten"})}
    libraries = {"lazy-loader", "nbformat", "pandas", "plotly", "pygments", "pyyaml", "rpds-py", "tqdm"}
    assert in_a_tab == {"anywidget", "ipython", "ipywidgets", "traitlets", *libraries}


def test_without_the_minifier_scripts_are_published_as_they_are(monkeypatch):
    monkeypatch.setitem(sys.modules, "minify", None)
    script = SITE_STATIC / "worker.js"
    assert minified(script) == bundle(script).encode()


def test_publishing_does_not_ask_for_the_minifier(monkeypatch):
    monkeypatch.setattr(publishing, "find_spec", lambda module: None if module == "minify" else object())
    publishing._check_installation()


@pytest.mark.external
def test_the_minifier_makes_scripts_smaller():
    needs.package("minify")
    script = SITE_STATIC / "worker.js"
    without_spaces = re.sub(r"\s(?=\W)|(?<=\W)\s", "", bundle(script))  # the bundler alone cannot get below this
    assert len(minified(script)) < len(without_spaces)
