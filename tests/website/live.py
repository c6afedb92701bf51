"""Build the live pages without JupyterLite, and serve them. `python -m website.live FOLDER [NUMBER ...]` builds them.

The compiled Python is kept between builds, so a build after a change to a script or a template is quick.
"""

import contextlib
import functools
import gzip
import hashlib
import mimetypes
import shutil
import sys
import tempfile
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import unquote, urlsplit

from lessons.originals import LESSONS
from raft_lab.tools.website import publishing
from raft_lab.tools.website.python import pyodide

CACHE = Path(tempfile.gettempdir(), "raft-lab-test-packs")
PREFIX = "/raft/"
COMPRESSED = {".html", ".js", ".mjs", ".css", ".json", ".svg", ".wasm"}
"""What GitHub Pages compresses."""


def build(folder: Path, numbers=(), lessons: Path = LESSONS, repository: str = "ada/course", edit=None) -> Path:
    """Write a site with some lessons, or with all, into a folder. `edit` may first change its copies of them."""
    folder.mkdir(parents=True, exist_ok=True)
    shutil.rmtree(folder / "files", ignore_errors=True)
    notebooks = publishing._chosen_notebooks(lessons, numbers)
    publishing._copy_lessons(lessons, notebooks, folder / "files", repository, offer_answers=True)
    if edit:
        edit(folder / "files")
    publishing.write_live_pages(folder, folder / "files", pyodide.core(), repository, CACHE)
    return folder


@functools.lru_cache(maxsize=1024)
def _compressed(content: bytes) -> bytes:
    return gzip.compress(content, compresslevel=6)


class Server(ThreadingHTTPServer):
    """Serves a site below a prefix and with gzip, as GitHub Pages does.

    Attributes:
        address: that of the site.
        sites: the folder of each site on this server, by its prefix.
        sent: the path and the size of each file that it has sent.
        refused: texts. A path that contains one of them gets the status 403.
        dropped: texts. The server hangs up on a path that contains one of them, as if the network were down.
        gate: paths in python/ wait until this event is set. It is set at first.
    """

    request_queue_size = 64

    def __init__(self, site: Path, port: int = 0) -> None:
        super().__init__(("127.0.0.1", port), _Handler)
        self.sites = {PREFIX: site}
        self.address = f"http://127.0.0.1:{self.server_port}{PREFIX}"
        self.sent: list[tuple[str, int]] = []
        self.refused: list[str] = []
        self.dropped: list[str] = []
        self.gate = threading.Event()
        self.gate.set()

    def compress_ahead(self) -> None:
        """Compress all files now, so that a measurement does not include the server's work."""
        for file in self.sites[PREFIX].rglob("*"):
            if file.suffix in COMPRESSED:
                _compressed(file.read_bytes())


class _Handler(BaseHTTPRequestHandler):
    server: Server

    def do_GET(self):
        path = unquote(urlsplit(self.path).path)
        prefix = max((prefix for prefix in self.server.sites if path.startswith(prefix)), key=len, default=PREFIX)
        site, path = self.server.sites[prefix], path.removeprefix(prefix)
        if any(text in path for text in self.server.dropped):
            return
        file = site / (f"{path}index.html" if not path or path.endswith("/") else path)
        if path.startswith("python/"):
            self.server.gate.wait()
        with contextlib.suppress(ConnectionError):
            if any(text in path for text in self.server.refused):
                self.send_error(403)
            elif file.resolve().is_relative_to(site.resolve()) and file.is_file():
                self._send(path, file)
            else:
                self.send_error(404)

    def _send(self, path, file):
        content = file.read_bytes()
        tag = f'"{hashlib.sha256(content).hexdigest()}"'
        if self.headers["If-None-Match"] == tag:
            self.send_response(304)
            self.end_headers()
            return
        self.send_response(200)
        self.send_header("ETag", tag)
        self.send_header("Content-Type", mimetypes.guess_type(file)[0] or "application/octet-stream")
        self.send_header("Cache-Control", "max-age=600")
        if file.suffix in COMPRESSED:
            content = _compressed(content)
            self.send_header("Content-Encoding", "gzip")
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        self.server.sent.append((path, len(content)))
        self.wfile.write(content)

    def log_message(self, *_):
        pass


@contextlib.contextmanager
def serving(site: Path, port: int = 0) -> Iterator[Server]:
    with Server(site, port) as server:
        threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.01}, daemon=True).start()
        try:
            yield server
        finally:
            server.gate.set()
            server.shutdown()


if __name__ == "__main__":
    build(Path(sys.argv[1]), sys.argv[2:])
