"""Pyodide's core is downloaded once, checked against its hash, and kept in a cache."""

from __future__ import annotations

import base64
import hashlib
import io
import os
import tarfile
from pathlib import Path

import pytest

from raft_lab.tools.website.errors import CannotPublish
from raft_lab.tools.website.python import pyodide
from website.live import serving

PACKAGE = f"pyodide/-/pyodide-{pyodide.VERSION}.tgz"


@pytest.fixture
def registry(tmp_path, monkeypatch) -> Path:
    """Return the folder of a registry with a tiny Pyodide. The cache is empty, and npm has no settings."""
    package = tmp_path / "registry" / PACKAGE
    package.parent.mkdir(parents=True)
    with tarfile.open(package, "w:gz") as archive:
        for name in pyodide.CORE_FILES:
            member = tarfile.TarInfo(f"package/{name}")
            member.size = len(name)
            archive.addfile(member, io.BytesIO(name.encode()))
    digest = base64.b64encode(hashlib.sha512(package.read_bytes()).digest()).decode()
    monkeypatch.setattr(pyodide, "INTEGRITY", f"sha512-{digest}")
    monkeypatch.setattr(pyodide, "_DEFAULT_REGISTRY", "none")
    monkeypatch.setattr(pyodide.platformdirs, "user_cache_path", lambda *_, **__: tmp_path / "cache")
    for name in [name for name in os.environ if name.lower().startswith("npm_config_")]:
        monkeypatch.delenv(name)
    monkeypatch.setenv("NPM_CONFIG_USERCONFIG", str(tmp_path / "npmrc"))
    monkeypatch.chdir(tmp_path)
    return tmp_path / "registry"


def test_the_core_is_downloaded_once_and_repaired_from_the_cache(registry, tmp_path):
    with serving(registry) as server:
        (tmp_path / "npmrc").write_text(
            f'; registry=x\r\n@other:registry=x\r\nregistry = "{server.address}"\r\n', "utf-8-sig"
        )
        folder = pyodide.core(None)
    (folder / "pyodide.mjs").write_text("damaged")
    assert pyodide.core(None) == folder
    assert [(folder / name).read_text() for name in pyodide.CORE_FILES] == [*pyodide.CORE_FILES]


def test_a_failed_download_says_why_and_stores_nothing(registry, tmp_path, monkeypatch):
    with serving(registry) as server:
        monkeypatch.setenv("npm_config_registry", server.address)
        (registry / PACKAGE).write_text("Please sign in to the hotel's network.")
        with pytest.raises(CannotPublish, match="has the wrong hash"):
            pyodide.core(None)
        (registry / PACKAGE).unlink()
        with pytest.raises(CannotPublish, match="got the answer 404"):
            pyodide.core(None)
    with pytest.raises(CannotPublish, match=r"Are you offline\? .* --pyodide"):
        pyodide.core(None)
    assert not any(path.is_file() for path in (tmp_path / "cache").rglob("*"))


def test_a_copy_must_be_complete_and_another_version_gets_a_warning(tmp_path):
    (tmp_path / "pyodide-lock.json").touch()
    with pytest.raises(CannotPublish, match=r"has no pyodide\.mjs"):
        pyodide.core(tmp_path)
    for name in pyodide.CORE_FILES:
        (tmp_path / name).touch()
    assert pyodide.core(tmp_path) == tmp_path
    assert "no package.json" in pyodide.version_warning(tmp_path)
    (tmp_path / "package.json").write_text('{"version": "314.0.1"}')
    assert "has Pyodide 314.0.1" in pyodide.version_warning(tmp_path)
    (tmp_path / "package.json").write_text(f'{{"version": "{pyodide.VERSION}"}}')
    assert pyodide.version_warning(tmp_path) == ""
