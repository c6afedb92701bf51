"""An extension of Jupyter's server that replaces its log with two lines: the address, and how to stop.

Only the server knows its port and its token, so `raft-lab lessons` cannot print them itself.
"""

import atexit
import logging
import os
from typing import Any

from raft_lab.cli.output import say

VARIABLE = "_RAFT_LAB_GREETING"
"""The extension acts only if this is set. A server that a user starts in one of our terminals keeps its usual log."""


def _jupyter_server_extension_points() -> list[dict[str, str]]:
    return [{"module": __name__}]


def _load_jupyter_server_extension(server: Any) -> None:
    if not os.environ.pop(VARIABLE, ""):
        return

    def is_news(record: logging.LogRecord) -> bool:
        """Jupyter's paragraph of addresses and an ordinary stop count as critical, so no level hides them."""
        if record.funcName in ("launch_browser", "_signal_stop"):
            return False
        return record.levelno < logging.CRITICAL or server.local_url not in record.getMessage()

    server.log.addFilter(is_news)
    _encrypt_connections(server.kernel_manager)
    server.io_loop.call_later(0, _greet, server)  # after the callback that opens the port, which can fail


def _encrypt_connections(kernels: Any) -> None:
    """Use encryption if Jupyter offers it, and the user has not decided. Otherwise, each kernel prints a warning."""
    import zmq

    is_decided = "transport_encryption" in str(kernels.config)
    if kernels.has_trait("transport_encryption") and zmq.has("curve") and not is_decided:
        kernels.transport_encryption = "auto"


def _greet(server: Any) -> None:
    say(f"If no browser opens, go to {server.public_url}")
    keys = "Ctrl-C" if os.name == "nt" else "Ctrl-C twice in a row"
    say(f"Leave this terminal open. To stop, press {keys}.")
    atexit.register(say, "\nJupyterLab has stopped.")  # its question has left a line open
    # Warnings at the start are about settings, such as a missing password. Later ones are about ordinary requests.
    server.log_level = logging.ERROR
