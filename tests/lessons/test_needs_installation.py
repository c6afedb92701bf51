"""Cells that need an installation say so in a browser tab, and do nothing else there."""

from __future__ import annotations

import sys
from pathlib import Path
from typing import Any

import nbformat
import pytest

import raft_lab.view.site  # noqa: F401

pytestmark = pytest.mark.slow

LESSONS = Path(__file__).parents[2] / "lessons"


@pytest.mark.parametrize("lesson", ["06-etcd", "07-kubernetes"])
@pytest.mark.tools
def test_they_do_not_fail_in_a_tab(
    lesson: str, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    cells = nbformat.read(LESSONS / f"{lesson}.ipynb", as_version=4).cells
    names: dict[str, Any] = {}
    monkeypatch.setattr(sys, "platform", "emscripten")  # the package has been imported for the real platform

    for cell in cells:
        if "needs-installation" in cell.metadata.get("tags", []):
            exec(cell.source, names)

    assert capsys.readouterr().out == "A browser tab cannot open ports. You can skip this section.\n"
