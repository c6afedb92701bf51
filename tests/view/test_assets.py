"""Joining the browser's scripts into one module."""

from __future__ import annotations

import base64
import re
import zlib
from pathlib import Path
from typing import Any

import pytest

from raft_lab.view import assets


def test_each_script_has_its_own_scope(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, blank_page: Any) -> None:
    write(
        tmp_path, "lab/lab.js", 'import { one } from "../tabs/one.js";\nconst SIZE = 2;\nwindow.sizes = [one, SIZE];\n'
    )
    write(tmp_path, "tabs/one.js", "const SIZE = 1;\nexport const one = SIZE;\n")
    monkeypatch.setattr(assets, "STATIC", tmp_path)
    assert blank_page.evaluate(f"() => {{ {assets.bundle('lab/lab.js')} return window.sizes; }}") == [1, 2]


def test_a_packed_script_has_no_jsdoc(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    code = "const a = /** @type {number} */ (1);\n/** @type {number} */ const b = 2;\n"
    write(tmp_path, "lab/lab.js", f"/** One line. */\n{code}  /**\n   * Several lines.\n   */\nconst c = 3;\n")
    monkeypatch.setattr(assets, "STATIC", tmp_path)
    [packed] = re.findall(r'unpack\("(.*)"\)', assets.Script("lab/lab.js").packed)
    assert zlib.decompress(base64.b64decode(packed)).decode() == f"const scripts = {{}};\n{code}const c = 3;\n"


def write(folder: Path, path: str, text: str) -> None:
    (folder / path).parent.mkdir(exist_ok=True)
    (folder / path).write_text(text, encoding="utf-8")
