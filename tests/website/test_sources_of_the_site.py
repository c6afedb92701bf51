"""If the build cannot reach a source, it names that source."""

import json
import os
import shutil
import socket

import pytest

import needs
from course.answer_cells import LESSONS
from raft_lab.tools.website.errors import CannotPublish
from raft_lab.tools.website.publishing import publish
from raft_lab.tools.website.python import pyodide

pytestmark = pytest.mark.slow


@pytest.fixture
def core(monkeypatch):
    """Return Pyodide's core. From then on, every request goes to a proxy on a closed port."""
    needs.package("jupyterlite_pyodide_kernel")
    folder = pyodide.core()
    for name in [name for name in os.environ if name.lower().endswith("_proxy")]:
        monkeypatch.delenv(name)
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        for name in ("http_proxy", "https_proxy"):
            monkeypatch.setenv(name, f"http://127.0.0.1:{closed.getsockname()[1]}")
        monkeypatch.setattr("urllib.request._opener", None)  # it remembers the proxies of its first request
        yield folder


@pytest.mark.usefixtures("core")
def test_the_build_names_the_cdn_and_so_does_the_manual(tmp_path):
    with pytest.raises(CannotPublish, match=r"^cannot download https://cdn\.jsdelivr\.net/.* --pyodide$"):
        publish(LESSONS, tmp_path / "site", ["00"])
    assert "| `cdn.jsdelivr.net` |" in (LESSONS / "manual" / "hosting.md").read_text(encoding="utf-8")


def test_the_build_names_the_index_of_packages_without_a_traceback(core, tmp_path, monkeypatch):
    copy = shutil.copytree(core, tmp_path / "pyodide")
    lock = json.loads((copy / "pyodide-lock.json").read_text(encoding="utf-8"))
    (copy / "pyodide-lock.json").write_text(json.dumps({**lock, "packages": {}}), encoding="utf-8")
    index = f"{os.environ['http_proxy']}/simple"
    for name, value in {"UV_DEFAULT_INDEX": index, "UV_NO_CACHE": "1", "UV_HTTP_RETRIES": "0"}.items():
        monkeypatch.setenv(name, value)

    with pytest.raises(CannotPublish, match="packages could not be looked up") as failure:
        publish(LESSONS, tmp_path / "site", ["00"], copy)

    assert index in str(failure.value)
    assert "PyLockError" not in str(failure.value)
