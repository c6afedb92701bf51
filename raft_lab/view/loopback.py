"""Serve a widget's page to browsers on this machine, and push every change to it (server-sent events)."""

import contextlib
import json
import threading
import time
from html import escape
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

import traitlets

from raft_lab.base.browser import refuse_in_browser
from raft_lab.base.peers import can_tell_users, is_from_owner
from raft_lab.view.assets import bundle
from raft_lab.view.payload import Json
from raft_lab.view.widget import Widget

LOOPBACK = "127.0.0.1"
SEND_EVERY_S = 0.1  # how often the server sends the state, or else a sign of life
_SIGN_OF_LIFE = b":\n\n"  # a comment, which browsers ignore. Sending it fails once the page is closed


class PageWidget(Widget):
    """A widget whose page can also be opened in a browser tab of its own.

    Attributes:
        page_title: the title of that tab.
        script: the path of the widget's script in `static/`, without an ending.
        seen: what the page shows, as JSON.
    """

    page_title = ""
    script = ""
    seen: Any = traitlets.Dict().tag(sync=True)
    _server: ThreadingHTTPServer | None = None

    def serve(self, port: int = 0) -> str:
        """Also serve the page to browsers on this machine, until `close()` is called. Linux refuses other users.

        Args:
            port: the port to listen on; 0 picks a free one. It is ignored if the page is already being served.

        Returns:
            The address of the page, such as "http://127.0.0.1:8000/".

        Raises:
            RaftLabError: if Python itself runs in a browser tab, which cannot open ports.
            OSError: if the port cannot be opened.
        """
        refuse_in_browser("open a port", "The page is also in the notebook. To open a port, install raft_lab.")
        if self._server is None:

            class Handler(_Handler):
                widget = self

            self._server = ThreadingHTTPServer((LOOPBACK, port), Handler)
            Handler.is_private = can_tell_users(self._server.socket)
            threading.Thread(target=self._server.serve_forever, daemon=True).start()
        return f"http://{LOOPBACK}:{self._server.server_port}/"

    def close(self) -> None:
        """Remove the widget from the notebook, and stop serving the page."""
        if self._server is not None:
            server = self._server
            self._server = None  # this ends the streams of events
            server.shutdown()
            server.server_close()
        super().close()

    def _refresh(self) -> None:
        """Show the current state in the notebook and on every open page."""
        self.seen = self._content()

    def _content(self) -> Json:
        """Return what the page must show now."""
        raise NotImplementedError

    def _over_http(self, path: str) -> str | None:
        """Return JSON for another path of the page's server, or None if there is no such path."""
        return None


class _Handler(BaseHTTPRequestHandler):
    widget: PageWidget
    is_private: bool

    def do_GET(self) -> None:
        """Send the page or its changes. Refuse other host names, which a foreign website can make a browser send."""
        host_name, _, _ = self.headers.get("Host", "").rpartition(":")
        if host_name not in (LOOPBACK, "localhost"):
            self.send_error(403, "This page is available only on the machine that serves it")
        elif self.is_private and not is_from_owner(self.connection):
            self.send_error(403, "This page belongs to another user of this machine")
        elif self.path == "/":
            self._respond("text/html; charset=utf-8", self._page())
        elif self.path == "/events":
            with contextlib.suppress(ConnectionError):
                self._stream()
        elif (answer := self.widget._over_http(self.path)) is not None:
            self._respond("application/json", answer)
        else:
            self.send_error(404, "This page does not exist; start at /")

    def _page(self) -> str:
        """Return a page with the widget's script, whose function `followServer` fills it."""
        script = bundle(f"{self.widget.script}.js").replace("export default { initialize, render };", "")
        return (
            f'<!doctype html><html lang="en"><meta charset="utf-8"><title>{escape(self.widget.page_title)}</title>'
            '<meta name="viewport" content="width=device-width"><link rel="icon" href="data:,">'
            "<style>:root { color-scheme: light dark; } body { margin: 4px; }</style>"
            f'<body data-served><script type="module">{script}\nfollowServer(document.body);</script></body>'
            "</html>"
        )

    def _respond(self, content_type: str, body: str = "") -> None:
        """Send the headers of an answer, and its beginning. It ends when the connection is closed."""
        self.send_response(200)
        self.send_header("Content-Type", content_type)
        self.send_header("Cache-Control", "no-store")
        self.end_headers()
        self.wfile.write(body.encode())

    def _stream(self) -> None:
        self._respond("text/event-stream")
        last_sent = None
        while self.widget._server is not None:
            state = self.widget.seen
            if state is last_sent:
                self.wfile.write(_SIGN_OF_LIFE)
            else:
                self.wfile.write(f"data: {json.dumps(state)}\n\n".encode())
                last_sent = state
            time.sleep(SEND_EVERY_S)

    def log_message(self, format: str, *args: Any) -> None:
        """Log nothing, because it would appear in the notebook."""
