"""An extension that makes Jupyter's server pass on a kernel's messages at once.

A kernel says "busy" before each answer. With Nagle's algorithm, the server holds the answer back until the browser has
acknowledged that message. If clicks follow each other quickly, Linux delays this acknowledgement by 40 ms.

`jupyter_server_config.d` enables the extension, for `raft-lab lessons` and on Binder. Other servers do not read it.
"""

from typing import Any

_CONNECTION_CLASS = "kernel_websocket_connection_class"


def _jupyter_server_extension_points() -> list[dict[str, str]]:
    return [{"module": __name__}]


def _load_jupyter_server_extension(server: Any) -> None:
    """Switch off Nagle's algorithm between the server and the browser, in the class of connections that is in use."""
    settings = server.web_app.settings
    usual_connection: Any = settings[_CONNECTION_CLASS]

    class ConnectionWithoutDelay(usual_connection):  # type: ignore[misc]
        def connect(self) -> Any:
            self.websocket_handler.set_nodelay(True)
            return super().connect()

    settings[_CONNECTION_CLASS] = ConnectionWithoutDelay
