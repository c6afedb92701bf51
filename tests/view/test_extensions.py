"""Copying JupyterLab's extensions into the user's home, and what charts show without them."""

from __future__ import annotations

import errno
import shutil
from pathlib import Path

import plotly.graph_objects as go
import plotly.io
import pytest

from raft_lab import Cluster, RaftLabError, Timing
from raft_lab.course import sweep
from raft_lab.view import extensions
from raft_lab.view.extensions import copy_extensions

NAMES = [
    "@jupyter-widgets/jupyterlab-manager",
    "anywidget",
    "jupyterlab-plotly",
    "raft-lab-anchors",
    "raft-lab-lessons",
]


@pytest.fixture
def own_folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """The folder in which JupyterLab looks for the user's own extensions."""
    monkeypatch.setenv("JUPYTER_DATA_DIR", str(tmp_path))
    return tmp_path / "labextensions"


def contents(folder: Path) -> dict[Path, int]:
    """Return the size of each file below a folder."""
    return {path: path.stat().st_size for path in folder.rglob("*") if path.is_file()}


def test_all_extensions_are_copied(own_folder: Path, capsys: pytest.CaptureFixture[str]) -> None:
    copy_extensions()

    assert sorted(path.parent.relative_to(own_folder).as_posix() for path in own_folder.rglob("package.json")) == NAMES
    assert str(own_folder) in capsys.readouterr().out


def test_a_second_call_replaces_older_copies(own_folder: Path) -> None:
    copy_extensions()
    fresh = contents(own_folder)
    (own_folder / "anywidget" / "package.json").write_text("{}", encoding="utf-8")
    (own_folder / "anywidget" / "old.js").touch()

    copy_extensions()

    assert contents(own_folder) == fresh


def test_a_full_disk_is_named_and_leaves_the_old_copies(own_folder: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def full(*_: object) -> None:
        raise OSError(errno.ENOSPC, "No space left on device")

    copy_extensions()
    before = contents(own_folder)
    monkeypatch.setattr(shutil, "copyfile", full)

    with pytest.raises(RaftLabError, match="No space left on device"):
        copy_extensions()
    assert contents(own_folder) == before


def test_extensions_that_pip_installed_for_the_user_stay(own_folder: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    copy_extensions()
    before = contents(own_folder)
    monkeypatch.setattr(extensions, "jupyter_path", lambda _: [str(own_folder)])

    copy_extensions()

    assert contents(own_folder) == before


def test_a_missing_extension_is_named_with_its_package(own_folder: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(extensions, "jupyter_path", lambda _: [])
    with pytest.raises(RaftLabError, match="Install jupyterlab_widgets"):
        copy_extensions()


@pytest.mark.slow
def test_every_chart_has_a_text_for_pages_that_cannot_draw_it(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(plotly.io.renderers, "default", "plotly_mimetype")
    cluster = Cluster(3)

    for chart in (cluster.timeline(), sweep({"usual": Timing()}, trials=1).figure):
        shown = chart._repr_mimebundle_()
        assert isinstance(chart, go.Figure)
        assert shown.keys() == {"application/vnd.plotly.v1+json", "text/html", "text/plain"}
        assert "copy_extensions()" in shown["text/plain"]
        assert "copy_extensions()" in shown["text/html"]  # JupyterLab prefers this to the text


def test_on_colab_a_chart_is_drawn_in_the_way_of_colab(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(plotly.io.renderers, "default", "colab")
    assert Cluster(3).timeline()._repr_mimebundle_().keys() == {"text/html"}
